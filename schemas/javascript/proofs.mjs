// Check blocks and states against their hashes (schemas/protocol.md, section 8).
//
// A header proves all that these functions check. members.mjs checks that the
// voters have signed the header.
import {verify} from "./errors.mjs";
import {h} from "./keys.mjs";
import {
  decode,
  hex,
  nameOf,
  openDetails,
  openOperation,
  pack,
  refusal,
  same,
} from "./messages.mjs";
import {reservationOf} from "./values.mjs";
/** @import {Messages} from "#messages" */
/** @import {Genesis} from "./genesis.mjs" */
/** @import {Proof} from "./links.mjs" */

/** @typedef {ReturnType<typeof openBlock>} OpenBlock */

const SET_LEAVES_MAX = 7; // a larger set of reservations is split
const [BRANCH, HIDDEN, SHOWN] = [0, 1, 2]; // the parts of a window_proof
const LENGTH_MS_MAX = 24 * 3600 * 1000; // of a reservation that has not begun
const NOTHING = new Uint8Array();

/** @param {Uint8Array} item */
const leafOf = (item) => h(Buffer.of(0), item);

// ---- blocks ----

/** @param {Uint8Array[]} items */
function merkleRoot(items) {
  let nodes = items.map(leafOf);
  while (nodes.length > 1)
    // the last one of an odd number moves up as it is
    nodes = nodes.flatMap((node, i) =>
      i % 2
        ? []
        : [i + 1 < nodes.length ? h(Buffer.of(1), node, nodes[i + 1]) : node],
    );
  return nodes[0] ?? h();
}

/**
 * Return the fields of a header, and its `hash`.
 * @param {Genesis} genesis
 * @param {Uint8Array} data
 * @returns {Messages["header"] & {hash: Uint8Array}}
 */
export function openHeader(genesis, data) {
  const header = decode("header", data);
  verify(
    same(header.network, genesis.network) && header.chain === genesis.chain,
    "a block of another chain",
  );
  return {...header, hash: h(data)};
}

/**
 * Return the fields of a block and of its header, and its `hash`.
 * @param {Genesis} genesis
 * @param {Uint8Array} data
 */
export function openBlock(genesis, data) {
  const block = decode("block", data);
  const header = openHeader(genesis, block.header);
  for (const [items, root] of /** @type {const} */ ([
    ["txs", "tx_root"],
    ["receipts", "receipt_root"],
  ]))
    verify(
      same(merkleRoot(block[items]), header[root]),
      `a block whose ${items} are not its header's`,
    );
  return {...block, ...header};
}

/**
 * Return the headers of a proof: that of the receipt's block, and of the blocks
 * after it. The certificate of the last one proves all.
 * @param {Genesis} genesis
 * @param {Uint8Array} receipt
 * @param {Proof} proof
 */
export function openReceiptProof(genesis, receipt, proof) {
  const headers = proof.headers.map((data) => openHeader(genesis, data));
  verify(
    headers.slice(1).every(({parent}, i) => same(parent, headers[i].hash)),
    "headers that do not follow each other",
  );

  let node = leafOf(receipt);
  for (const [i, other] of proof.path.entries())
    node =
      (proof.sides >> i) & 1
        ? h(Buffer.of(1), other, node)
        : h(Buffer.of(1), node, other);
  verify(
    proof.sides >> proof.path.length === 0 &&
      same(node, headers[0].receipt_root),
    "a receipt that is not its header's",
  );
  return headers;
}

/**
 * @param {Uint8Array} wallet
 * @param {Messages["op"]} op
 * @param {Messages["op_receipt"]} result
 */
export function operationOf(wallet, op, result) {
  const {name: opened, fields} = openOperation(op);
  const name = opened === "unknown" ? opened : nameOf(op.kind);
  const code = refusal(result.code),
    details = openDetails(result.details);
  const isNew = code === "granted" && ["reserve", "reservation"].includes(name);
  return {
    name,
    fields,
    code,
    details,
    reservationId: hex(result.reservation),
    reservation: !isNew
      ? null
      : reservationOf({
          ...details,
          id: result.reservation,
          operator_key: wallet,
          movement: "movement" in fields ? fields.movement : 0,
        }),
  };
}

/**
 * @param {Uint8Array} signed
 * @param {Uint8Array} encodedReceipt
 */
export function transactionOf(signed, encodedReceipt) {
  const {body} = decode("envelope", signed);
  const tx = decode("tx", body),
    receipt = decode("receipt", encodedReceipt);
  const notRun = {code: receipt.code, reservation: NOTHING, details: NOTHING};
  return {
    id: hex(tx.id),
    hash: hex(h(body)),
    wallet: hex(tx.wallet),
    code: refusal(receipt.code),
    operations: tx.ops.map((op, i) =>
      operationOf(tx.wallet, op, receipt.ops[i] ?? notRun),
    ),
  };
}

/** @param {OpenBlock} block */
export const blockOf = (block) => ({
  height: block.height,
  hash: hex(block.hash),
  parent: hex(block.parent),
  time: new Date(block.time),
  proposer: hex(block.proposer),
  transactions: block.txs.map((tx, i) => transactionOf(tx, block.receipts[i])),
});

// ---- the state of a port ----

/**
 * Return the root of a tree over all ports, from a leaf and its path.
 * @param {Uint8Array} node
 * @param {Messages["proof"]} proof
 * @param {Uint8Array[]} path
 */
function climb(node, {index, count}, path) {
  verify(index < count, "a proof of a port that does not exist");
  while (count > 1) {
    verify(path.length >= 3, "a proof whose path is too short");
    node = h(...path.slice(0, index % 4), node, ...path.slice(index % 4, 3));
    [index, count, path] = [index >> 2, (count + 3) >> 2, path.slice(3)];
  }
  verify(path.length === 0, "a proof whose path is too long");
  return node;
}

/**
 * @param {Messages["proof"]} proof
 * @returns {Uint8Array}
 */
export function stateRoot(proof) {
  const count = Buffer.alloc(4);
  count.writeUInt32BE(proof.count);
  return h(
    Buffer.from("perch/state"),
    count,
    climb(leafOf(proof.port), proof, proof.path),
    climb(proof.live, proof, proof.live_path),
    proof.rest,
    pack("record_rekeys", proof.rekeys),
  );
}

/**
 * Each `start` is a BigInt, because operators on bits cut a Number to 32 bits.
 * @param {{start: bigint, hash: Uint8Array}[]} leaves
 * @returns {Uint8Array}
 */
function setHash(leaves) {
  if (leaves.length === 0) return Buffer.alloc(32);
  const spread = leaves[0].start ^ leaves.at(-1).start;
  if (leaves.length <= SET_LEAVES_MAX || spread === 0n)
    return h(Buffer.of(2), ...leaves.map((leaf) => leaf.hash));
  const shift = BigInt((spread.toString(2).length - 1) & ~1);
  return h(
    ...[0n, 1n, 2n, 3n].map((part) =>
      setHash(leaves.filter((leaf) => ((leaf.start >> shift) & 3n) === part)),
    ),
  );
}

/**
 * Return the key of an operator, as the port's hash still has it.
 * @param {Messages["proof"]} proof
 * @param {Uint8Array} key
 */
function hashedKey(proof, key) {
  for (const rekey of [...proof.rekeys.keys].reverse()) {
    if (rekey.from_port > proof.index) continue;
    if (same(key, rekey.key)) key = rekey.former;
    else if (same(key, rekey.former)) key = rekey.key;
  }
  return key;
}

/**
 * @param {Messages["proof"]} proof
 * @param {Messages["record_reservation"][]} reservations
 */
const leavesOf = (proof, reservations) =>
  reservations.map((record) => ({
    start: BigInt(record.start),
    hash: leafOf(
      pack("record_reservation", {
        ...record,
        operator_key: hashedKey(proof, record.operator_key),
      }),
    ),
  }));

/**
 * Return the value that `live` of a proof has for these reservations. They are
 * in order of start, then of id.
 * @param {Messages["proof"]} proof
 * @param {Messages["record_reservation"][]} reservations
 * @returns {Uint8Array}
 */
export const liveHash = (proof, reservations) =>
  setHash(leavesOf(proof, reservations));

/** @param {Messages["window_proof"]} window */
export const shownCount = ({parts}) =>
  parts.reduce((sum, part) => sum + Math.max(0, part - SHOWN), 0);

/**
 * Check that these are the reservations that a proof shows, and that it hides
 * none that overlaps [start, end).
 * @param {Messages["window_proof"]} window
 * @param {Messages["record_reservation"][]} records In order of start, then of id.
 * @param {{now: number, start: number, end: number}} times `now`: of its block.
 */
export function checkWindow(window, records, {now, start, end}) {
  const leaves = leavesOf(window.proof, records);
  const parts = [...window.parts],
    hashes = [...window.hashes];
  const mismatch = "reservations that do not match their proof";
  let at = 0;

  // A hidden set lies between the shown reservations beside it.
  const mayHide = () =>
    at > 0 &&
    (records[at - 1].start >= end ||
      (at < records.length &&
        records[at - 1].start >= now &&
        records[at].start < start - LENGTH_MS_MAX));

  /** @returns {Uint8Array} */
  function hashNext() {
    verify(parts.length > 0, mismatch);
    const part = parts.shift();
    if (part === BRANCH)
      return h(hashNext(), hashNext(), hashNext(), hashNext());
    if (part === HIDDEN) {
      verify(
        hashes.length > 0 && mayHide(),
        "a proof that hides a part of the window",
      );
      return hashes.shift();
    }
    const first = at;
    at += part - SHOWN;
    return setHash(leaves.slice(first, at));
  }

  verify(shownCount(window) === records.length, mismatch);
  verify(
    same(hashNext(), window.proof.live) && parts.length + hashes.length === 0,
    mismatch,
  );
}
