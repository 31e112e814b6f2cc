// The desk's transactions and receipts as bytes. The codec follows the rules of
// schemas/messages.json, which perch-web serves.
//
// A message is an object here. Numbers are Numbers, and bytes are Uint8Arrays.
import {failure} from "../common/api.js";
import {createCodec, unpackEach as eachOf} from "./codec.mjs";
/** @import {DetailFields, Details, Messages, Operations} from "#messages" */
/** @import {State} from "#openapi" */
/** @import {Fields, FieldsOf, Op, Rule} from "./codec.mjs" */
/** @import {Key} from "./keys.js" */

/** @typedef {Messages["op"]} EncodedOp */

/**
 * The fields of a rule `detail_`, with the rest of its name as `type`.
 * @typedef {DetailFields & {type: keyof Details}} OpDetails
 */

/**
 * @typedef {{code: string, reservation: string, details: OpDetails | null}}
 *   OpReceipt
 */

/**
 * Codes are words, like "granted" or "slot_taken". The hash and the ids are
 * hexadecimal.
 * @typedef {{tx: string, code: string, ops: OpReceipt[]}} Receipt
 */

/** @typedef {{wallet: string, id: string, validUntil: number, ops: Op[]}} Tx */

const answer = await fetch(new URL("../messages.json", import.meta.url));
/**
 * @type {{rules: Record<string, Rule>, refusals: string[], states: State[]}}
 */
export const {rules, refusals, states} = await answer.json();
const codec = createCodec(rules);

// A block can take a transaction for 5 minutes at most. This leaves room for a
// clock that is slow or fast.
export const VALID_MS = 120000;
export const OPS_MAX = 64; // of a transaction

/**
 * @param {Uint8Array} bytes
 * @returns {string}
 */
export const hex = (bytes) =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");

/**
 * @param {string} text
 * @returns {Uint8Array<ArrayBuffer>}
 */
export function unhex(text) {
  if (!/^([0-9a-f]{2})*$/i.test(text))
    throw failure("encoding", "expected pairs of hexadecimal digits");
  return Uint8Array.from(text.match(/../g) ?? [], (two) => parseInt(two, 16));
}

/**
 * Run the codec. Its errors get the code "length" for a wrong size, or
 * "encoding".
 * @template Result
 * @param {() => Result} action
 */
function coded(action) {
  try {
    return action();
  } catch (error) {
    throw failure(
      error instanceof RangeError ? "length" : "encoding",
      error.message,
    );
  }
}

/**
 * Encode a message. Fields that are left out are 0 or empty.
 * @template {string} Name
 * @param {Name} rule
 * @param {Partial<FieldsOf<Name>>} fields
 */
const pack = (rule, fields) => coded(() => codec.pack(rule, fields));

/**
 * Decode a message. Its bytes are views of the given ones.
 * @template {keyof Messages} Name
 * @param {Name} rule
 * @param {Uint8Array} bytes
 * @returns {FieldsOf<Name>}
 */
export const unpack = (rule, bytes) => coded(() => codec.decode(rule, bytes));

/**
 * Split byte strings that follow each other, as in the file GENESIS.members.
 * @param {Uint8Array} bytes
 * @returns {Uint8Array[]}
 */
export const unpackEach = (bytes) => coded(() => [...eachOf(bytes)]);

// ---- transactions ----

/**
 * Return an `op`, for example operation("cancel", {reservation}).
 * @template {keyof Operations} Name
 * @param {Name} name
 * @param {Partial<Operations[Name]>} fields
 * @returns {EncodedOp}
 */
export const operation = (name, fields) => ({
  kind: /** @type {number} */ (rules["op_" + name].op),
  body: pack("op_" + name, /** @type {Fields} */ (fields)),
});

export const {openOperation} = codec;

/**
 * Return the details of the rule that fits, or null.
 * @param {Uint8Array} bytes
 * @returns {OpDetails | null}
 */
function openDetails(bytes) {
  const rule = codec.detailRule(bytes);
  try {
    return rule
      ? {
          type: /** @type {keyof Details} */ (rule.slice("detail_".length)),
          ...codec.decode(rule, bytes),
        }
      : null;
  } catch {
    return null;
  }
}

/**
 * @param {Uint8Array} bytes
 * @returns {Receipt}
 */
export function openReceipt(bytes) {
  /** @param {number} code */
  const word = (code) => refusals[code] ?? "unknown";
  const {tx, code, ops} = unpack("receipt", bytes);
  return {
    tx: hex(tx),
    code: word(code),
    ops: ops.map((op) => ({
      code: word(op.code),
      reservation: hex(op.reservation),
      details: openDetails(op.details),
    })),
  };
}

/**
 * Encode a `tx` with a new id. mode: 0 all operations or none, 1 each by
 * itself.
 * @param {string} wallet
 * @param {EncodedOp[]} ops
 * @param {number} [mode]
 * @param {number} [now]
 * @param {number} [validMs]
 * @returns {Uint8Array<ArrayBuffer>}
 */
export const unsignedTx = (
  wallet,
  ops,
  mode = 0,
  now = Date.now(),
  validMs = VALID_MS,
) =>
  pack("tx", {
    id: crypto.getRandomValues(new Uint8Array(16)),
    wallet: unhex(wallet),
    valid_until: Math.round(now) + validMs,
    mode,
    ops,
  });

/**
 * Sign bytes of a type, for the key's network (protocol.md, section 4).
 * @param {Key} key
 * @param {string} type
 * @param {Uint8Array} body
 */
export const signAs = (key, type, body) =>
  key.sign(
    Uint8Array.of(
      ...new TextEncoder().encode(`perch/1/${type}\0`),
      ...unhex(key.network),
      ...body,
    ),
  );

/**
 * Return a transaction in its envelope, as nodes store it (protocol.md, section
 * 4). key: of keys.js.
 * @param {Key} key
 * @param {Uint8Array} body
 * @returns {Promise<Uint8Array<ArrayBuffer>>}
 */
export async function signTx(key, body) {
  const signature = await signAs(key, "tx", body);
  return pack("envelope", {
    version: 1,
    type: rules.tx.message,
    sender: unhex(key.hex),
    body,
    signature,
  });
}

/**
 * Decode a signed transaction.
 * @param {Uint8Array} signed
 * @returns {Tx}
 */
export function openTx(signed) {
  const tx = unpack("tx", unpack("envelope", signed).body);
  return {
    wallet: hex(tx.wallet),
    id: hex(tx.id),
    validUntil: tx.valid_until,
    ops: tx.ops.map(openOperation),
  };
}
