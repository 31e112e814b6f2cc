// Final blocks, verified in this browser. The server only carries them: Perch's
// own code (../verifier.js) checks their certificates against the voters of the
// genesis, and against each change of the voters since then.
import {failure, loadBytes} from "../common/api.js";
import {loadVerifier} from "../common/verifier.js";
import {put, readAll, remove} from "./store.js";
import {hex, openReceipt, openTx, unpack, unpackEach} from "./wire.js";
/** @import {Verifier} from "../common/verifier.js" */
/** @import {Receipt, Tx} from "./wire.js" */

/** @typedef {ReturnType<typeof openLedger>} Ledger */

/**
 * @typedef {object} VerifiedBlock
 * @property {number} height
 * @property {number} time
 * @property {Uint8Array} certified
 * @property {(Tx & {hash: string, receipt: Receipt})[]} txs
 */

const VERIFIER = new URL("../verifier.wasm", import.meta.url);
// The row of the stored genesis, in the table "members".
const GENESIS = "genesis";
const BLOCKS_KEPT = 64;
const BLOCK_MS = 10000; // in the cache; after a restore, a height has another block
const MEMBERS_MS = 60000; // a removed voter's signature counts no longer than this

/**
 * Return a function that runs `action` once, or again after a failure.
 * @template Result
 * @param {() => Promise<Result>} action
 * @returns {() => Promise<Result>}
 */
function once(action) {
  /** @type {Promise<Result> | undefined} */
  let result;
  return () =>
    (result ??= action().catch((error) => {
      result = undefined;
      throw error;
    }));
}

/**
 * @param {Verifier} verifier
 * @param {Uint8Array} certified
 * @returns {VerifiedBlock}
 */
function openBlock(verifier, certified) {
  const {height, time, block} = verifier.openCertified(certified, Date.now());
  const {txs, receipts} = unpack("block", block);
  return {
    height,
    time,
    certified,
    txs: txs.map((signed, i) => {
      const receipt = openReceipt(receipts[i]);
      return {...openTx(signed), hash: receipt.tx, receipt};
    }),
  };
}

export function openLedger() {
  /** @type {Map<number, Promise<VerifiedBlock>>} */
  const blocks = new Map(); // promises by height, the oldest request first
  /** @type {Map<number, (certified: Uint8Array) => void>} */
  const awaited = new Map(); // by height: takes a block that is being fetched
  let membersAt = -Infinity;
  let isReset = false; // the server shows a reset that the user has not confirmed

  /** @type {Verifier | null} */
  let instance = null;
  const module = once(
    async () => (instance = await loadVerifier(await loadBytes(VERIFIER))),
  );
  const served = once(() => loadBytes("genesis"));

  // With the stored genesis, the desk finds its key before the server answers.
  const genesis = once(async () => {
    const stored = await readAll("members").then(
      (rows) => rows.find((row) => row.network === GENESIS),
      /** @returns {null} */ () => null,
    );
    if (stored) return stored.file;
    const file = await served();
    put("members", {network: GENESIS, file}).catch(() => {});
    return file;
  });

  // The keys and the verifier belong to one network, so another needs a new page.
  const checkGenesis = once(async () => {
    const [own, servers] = await Promise.all([genesis(), served()]);
    if (own.length === servers.length && own.every((b, i) => b === servers[i]))
      return;
    await remove("members", GENESIS);
    location.reload();
    throw failure("network", "the server has another network now");
  });

  // The id needs only a hash. A country's genesis takes longer to read.
  const id = once(async () => {
    checkGenesis().catch(() => {}); // network() waits for it, and tries again
    const [verifier, bytes] = await Promise.all([module(), genesis()]);
    return hex(verifier.hash(bytes));
  });

  const begin = once(async () => {
    const [known, verifier] = await Promise.all([id(), module()]);
    const {name} = verifier.setGenesis(await genesis());
    const trusted = (await readAll("members")).find(
      (row) => row.network === known,
    );
    if (trusted) verifier.applyMembers(trusted.file);
    return {id: known, name};
  });

  /** @param {Uint8Array} [changes] */
  async function followMembers(changes) {
    const verifier = await module();
    for (const change of unpackEach(changes ?? (await loadBytes("members")))) {
      try {
        verifier.applyChange(change);
      } catch (error) {
        isReset = error.code === "reset";
        if (error.code !== "parent")
          // it is applied already
          throw error;
      }
    }
    membersAt = Date.now();
  }

  /**
   * One node alone signs a reset, so only a file from the user can confirm it.
   * @param {Uint8Array} file
   */
  async function trustMembers(file) {
    const {id: known} = await begin();
    // A verifier of its own shows that the file is valid from its first change on.
    const fresh = await loadVerifier(await loadBytes(VERIFIER));
    fresh.setGenesis(await genesis());
    if (!(fresh.applyMembers(file).changed > 0))
      throw failure("encoding", "the file has no change of the members");
    await put("members", {network: known, file});
  }

  const network = once(async () => {
    const [names, changes] = await Promise.all([
      begin(),
      loadBytes("members"),
      checkGenesis(),
    ]);
    await followMembers(changes);
    return names;
  });

  const verifier = () => network().then(module);

  // A closed network shows its members only to enrolled keys. A new key needs
  // only the network's names.
  const names = () =>
    network().catch((error) => {
      if (error.code !== "sign_in") throw error;
      return checkGenesis().then(begin);
    });

  /**
   * Fetch the changes of the voters, unless the last fetch is recent.
   * @param {number} [ms]
   */
  async function renewMembers(ms = MEMBERS_MS / 2) {
    await network();
    if (Math.abs(Date.now() - membersAt) > ms) await followMembers();
  }

  /**
   * @param {number} height
   * @returns {Promise<Uint8Array>}
   */
  const fetchBlock = (height) =>
    new Promise((take, fail) => {
      awaited.set(height, take);
      loadBytes("certified/" + height).then(take, fail);
    }).finally(() => awaited.delete(height));

  /**
   * @param {number} height
   * @param {Uint8Array} [pushed]
   */
  async function loadBlock(height, pushed) {
    const [checker, certified] = await Promise.all([
      verifier(),
      pushed ?? fetchBlock(height),
    ]);
    await renewMembers(MEMBERS_MS);

    let block;
    try {
      block = openBlock(checker, certified);
    } catch (error) {
      if (error.code !== "signers") throw error;
      await followMembers();
      block = openBlock(checker, certified);
    }
    if (block.height !== height)
      throw failure("unproved", "the server has sent another block");
    return block;
  }

  /**
   * @param {number} height
   * @param {Uint8Array} [pushed] its bytes, if the server has sent them unasked
   * @returns {Promise<VerifiedBlock>}
   */
  function block(height, pushed) {
    if (!Number.isSafeInteger(height) || height < 1)
      return Promise.reject(failure("unproved", "the server names no block"));
    if (pushed) awaited.get(height)?.(pushed);
    let loaded = blocks.get(height);
    if (!loaded) {
      loaded = loadBlock(height, pushed);
      blocks.set(height, loaded);
      const drop = () => blocks.delete(height);
      loaded.then(() => setTimeout(drop, BLOCK_MS), drop);
    }
    const [oldest] = blocks.keys();
    if (blocks.size > BLOCKS_KEPT) blocks.delete(oldest);
    return loaded;
  }

  // These return promises:
  //   id()           the network id, hexadecimal
  //   network()      {id, name}
  //   module()       the verifier, perhaps without voters; it needs no enrolled key
  //   verifier()     the verifier, with the genesis and the present voters
  //   block(height)  a verified block
  //   renewMembers() so that the next block need not wait for the voters
  //   trustMembers(file)  keep a file GENESIS.members for the next load of the page
  return {
    id,
    network: names,
    module,
    verifier,
    block,
    renewMembers,
    trustMembers,
    isReset: () => isReset,
    // The result of module(). A key needs it, so it exists before a party's views.
    loaded: () => instance,
  };
}
