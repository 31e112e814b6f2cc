// Sign several transactions with one signature (schemas/protocol.md, section 4).
import {h, hasSigned, signedBytes} from "./keys.mjs";
import {pack, rules} from "./messages.mjs";
/** @import {Messages} from "#messages" */
/** @import {Identity} from "./keys.mjs" */

const BATCH_MAX = 16;
const PATH_MAX = 4;
const TIME_LEFT_MS = 1000; // a transaction that has less does not wait
// An operator's bookings. All else may concern an aircraft that is about to move.
const MAY_WAIT = [
  "reserve",
  "confirm",
  "amend",
  "cancel",
  "join",
  "split",
  "register_aircraft",
  "describe_aircraft",
].map((name) => rules[`op_${name}`].op);
// The most bytes of a clearance file, as in shared/contract/clearance_file.c.
const FILE_BYTES = {fixed: 900, operation: 146, voter: 101, qrCode: 2864};

/** @param {Messages["op"][]} ops */
export const isUrgent = (ops) => ops.some(({kind}) => !MAY_WAIT.includes(kind));

/**
 * @param {Uint8Array} left
 * @param {Uint8Array} right
 */
const parentOf = (left, right) => h(Buffer.of(1), left, right);

/**
 * True if a wallet has signed a transaction, alone or in a batch.
 * @param {Uint8Array} network
 * @param {Uint8Array} wallet
 * @param {Messages["envelope"]} envelope
 */
export function isSignedBy(network, wallet, {body, signature}) {
  if (signature.length === 64)
    return hasSigned(wallet, signature, signedBytes("tx", network, body));

  const sides = signature[64],
    depth = (signature.length - 65) / 32;
  if (
    !Number.isInteger(depth) ||
    depth < 1 ||
    depth > PATH_MAX ||
    sides >> depth
  )
    return false;
  let root = h(body);
  for (let i = 0; i < depth; i++) {
    const other = signature.subarray(65 + 32 * i, 97 + 32 * i);
    root = (sides >> i) & 1 ? parentOf(other, root) : parentOf(root, other);
  }
  return hasSigned(
    wallet,
    signature.subarray(0, 64),
    signedBytes("joined", network, root),
  );
}

/**
 * Return the root of a Merkle tree, and extend the path of each leaf up to it.
 * @param {{hash: Uint8Array, sides: number, path: Uint8Array[]}[]} leaves
 * @returns {Uint8Array}
 */
function buildTree(leaves) {
  if (leaves.length === 1) return leaves[0].hash;
  const half = 1 << (31 - Math.clz32(leaves.length - 1));
  const left = buildTree(leaves.slice(0, half)),
    right = buildTree(leaves.slice(half));
  for (const [i, leaf] of leaves.entries()) {
    if (i >= half) leaf.sides |= 1 << leaf.path.length;
    leaf.path.push(i < half ? right : left);
  }
  return parentOf(left, right);
}

/**
 * Return the envelopes of up to BATCH_MAX encoded transactions.
 * @param {Identity} identity
 * @param {Uint8Array[]} bodies
 */
function signTogether(identity, bodies) {
  if (bodies.length === 1) return [identity.envelope("tx", bodies[0])];
  /** @type {Parameters<typeof buildTree>[0]} */
  const leaves = [];
  for (const body of bodies) leaves.push({hash: h(body), sides: 0, path: []});
  const signature = identity.sign("joined", buildTree(leaves));
  return leaves.map(({sides, path}, i) =>
    pack("envelope", {
      version: 1,
      type: rules.tx.message,
      sender: identity.key,
      body: bodies[i],
      signature: Buffer.concat([signature, Buffer.of(sides), ...path]),
    }),
  );
}

/**
 * True if a transaction may wait for others. The path to a batch's signature
 * must not cost a reservation its QR code.
 * @param {Messages["tx"]} tx
 * @param {number} bytes
 * @param {number} voters
 */
export function mayBatch({ops, valid_until}, bytes, voters) {
  const {fixed, operation, voter, qrCode} = FILE_BYTES;
  return (
    !isUrgent(ops) &&
    valid_until >= Date.now() + TIME_LEFT_MS &&
    fixed + bytes + operation * ops.length + voter * voters <= qrCode
  );
}

// Collects the transactions of one turn of the event loop.
export class Batcher {
  /** @type {{body: Uint8Array, take: (envelope: Uint8Array) => void}[]} */
  #waiting = [];

  /** @param {Identity} identity */
  constructor(identity) {
    this.identity = identity;
  }

  /**
   * Return the envelope of an encoded transaction.
   * @param {Uint8Array} body
   * @returns {Promise<Uint8Array>}
   */
  sign(body) {
    return new Promise((take) => {
      const count = this.#waiting.push({body, take});
      if (count === 1) setImmediate(() => this.flush());
      if (count === BATCH_MAX) this.flush();
    });
  }

  flush() {
    const batch = this.#waiting.splice(0);
    if (batch.length === 0) return;
    signTogether(
      this.identity,
      batch.map(({body}) => body),
    ).forEach((envelope, i) => batch[i].take(envelope));
  }
}
