// Final blocks, verified in this browser. The server only carries them: Perch's
// own code (../verifier.js) checks their certificates against the voters of the
// genesis, and against each change of the voters since then.
import {failure, loadBytes} from "../api.js";
import {loadVerifier} from "../verifier.js";
import {hex, openReceipt, openTx, unpack, unpackEach} from "./wire.js";

const VERIFIER = new URL("../verifier.wasm", import.meta.url);
const BLOCKS_KEPT = 64;
const MEMBERS_MS = 60000; // a removed voter's signature counts no longer than this

// Return a function that runs `action` once, or again after a failure.
function once(action) {
  let result;
  return () => result ??= action().catch((error) => {
    result = undefined;
    throw error;
  });
}

function openBlock(verifier, certified) {
  const {height, time, block} = verifier.openCertified(certified, Date.now());
  const {txs, receipts} = unpack("block", block);
  return {height, time, certified, txs: txs.map((signed, i) => {
    const receipt = openReceipt(receipts[i]);
    return {...openTx(signed), hash: receipt.tx, receipt};
  })};
}

export function openLedger() {
  const blocks = new Map(); // promises by height, the oldest request first
  let changes = 0; // applied changes of the members
  let membersAt = -Infinity;

  const module = once(async () => loadVerifier(await loadBytes(VERIFIER)));
  const genesis = once(() => loadBytes("genesis"));

  // The id needs only a hash. A country's genesis takes longer to read.
  const id = once(async () => {
    const [verifier, bytes] = await Promise.all([module(), genesis()]);
    return hex(verifier.hash(bytes));
  });

  async function followMembers() {
    const verifier = await module();
    for (const change of unpackEach(await loadBytes("members")).slice(changes)) {
      verifier.applyChange(change);
      changes++;
    }
    membersAt = Date.now();
  }

  const network = once(async () => {
    const known = await id();
    const {name} = (await module()).setGenesis(await genesis());
    await followMembers();
    return {id: known, name};
  });

  const verifier = () => network().then(module);

  async function loadBlock(height) {
    const [checker, certified] =
      await Promise.all([verifier(), loadBytes("certified/" + height)]);
    if (Math.abs(Date.now() - membersAt) > MEMBERS_MS)
      await followMembers();

    let block;
    try {
      block = openBlock(checker, certified);
    } catch (error) {
      if (error.code !== "signers")
        throw error;
      await followMembers();
      block = openBlock(checker, certified);
    }
    if (block.height !== height)
      throw failure("unproved", "the server has sent another block");
    return block;
  }

  function block(height) {
    if (!Number.isSafeInteger(height) || height < 1)
      return Promise.reject(failure("unproved", "the server names no block"));
    if (!blocks.has(height)) {
      blocks.set(height, loadBlock(height));
      blocks.get(height).catch(() => blocks.delete(height));
    }
    if (blocks.size > BLOCKS_KEPT)
      blocks.delete(blocks.keys().next().value);
    return blocks.get(height);
  }

  // All four return promises.
  //   id()           the network id, hexadecimal
  //   network()      {id, name}
  //   verifier()     the verifier, with the genesis and the present voters
  //   block(height)  {height, time, certified, txs}. A transaction has the fields
  //                  of openTx(), its `hash`, and the `receipt` of openReceipt()
  return {id, network, verifier, block};
}
