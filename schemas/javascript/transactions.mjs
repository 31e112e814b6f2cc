// Sign transactions, and find their outcome (schemas/protocol.md, section 6).
//
// A caller that gets Refused may book again. So that needs a certified receipt,
// or the word of a quorum that the transaction is in no block and cannot get
// into one. In all other cases the outcome is unknown.
import {randomBytes} from "node:crypto";
import {existsSync, readFileSync} from "node:fs";
import {
  NoAnswer,
  OutcomeUnknown,
  PerchError,
  Refused,
  verify,
} from "./errors.mjs";
import {writeDurably} from "./files.mjs";
import {h, hasSigned, signedBytes} from "./keys.mjs";
import {
  check,
  decode,
  hex,
  must,
  pack,
  rules,
  same,
  sentence,
  withIds,
} from "./messages.mjs";
import {transactionOf} from "./proofs.mjs";
/** @import {Messages} from "#messages" */
/** @import {Fields} from "./codec.mjs" */
/** @import {Server} from "./genesis.mjs" */
/** @import {Operation} from "./index.d.ts" */
/** @import {Identity} from "./keys.mjs" */
/** @import {Network} from "./network.mjs" */

/** @typedef {{data: Uint8Array, tx: Messages["tx"], hash: string}} Signed */

const VALID_MS = 60000; // a new transaction can get into a block for so long
const VALID_MAX_MS = 300000; // no block has a transaction longer before its valid_until
const UNKNOWN = 0,
  FINAL = 3; // of tx_status
const WAIT_FINAL = 2; // of submit
// Refusals of the transaction itself. Others are about the node that gives them.
const REJECTIONS = [
  "encoding",
  "expired",
  "key",
  "length",
  "replay",
  "role",
  "signature",
  "text",
  "version",
];
/** @type {Record<string, string>} */
const IN_VERSION_1 = {
  abort_take_off:
    "the aircraft may start: stay clear, and call cancel(). If " +
    "that is refused, ask the port to revoke the clearance",
  leave_early: "amend the flight, or wait for its window",
  end_flight: "cancel the landing an hour after its window",
  parked: "the operator can extend the landing",
};

// A node is certain that a transaction has no effect, now or later.
class Denied extends Refused {}

/**
 * @param {[string, Fields][]} operations
 * @returns {Messages["op"][]}
 */
export function encodeOperations(operations) {
  must(
    Array.isArray(operations) &&
      operations.every((each) => Array.isArray(each) && each.length === 2),
    "operations are an array of [name, fields]",
  );
  return operations.map(([name, given]) => {
    const rule = `op_${name}`,
      fields = withIds(rule, given);
    check(rule, fields);
    return {kind: rules[rule].op, body: pack(rule, fields)};
  });
}

/**
 * Decode and verify a signed transaction. `source` names it in errors.
 * @param {Uint8Array} network
 * @param {Uint8Array} data
 * @param {string} source
 * @returns {Signed}
 */
export function openSigned(network, data, source) {
  let envelope, tx;
  try {
    envelope = decode("envelope", data);
    tx = decode("tx", envelope.body);
  } catch (error) {
    throw new RangeError(
      `${source} has no valid transaction, but ${error.message}; restore it`,
    );
  }
  // Nodes would refuse a damaged copy, although a block has the original.
  must(
    envelope.signature.length === 64 &&
      hasSigned(
        tx.wallet,
        envelope.signature,
        signedBytes("tx", network, envelope.body),
      ),
    `${source} is damaged, or is for another network`,
  );
  return {data, tx, hash: hex(h(envelope.body))};
}

/**
 * @param {Messages["op"][]} ops
 * @param {string} name
 */
const hasOperation = (ops, name) =>
  ops.some(({kind}) => kind === rules[`op_${name}`].op);

/**
 * Return what to do while the outcome of these operations is unknown.
 * @param {Messages["op"][]} ops
 */
function adviceFor(ops) {
  if (hasOperation(ops, "request_clearance"))
    return "the aircraft may start: stay clear, and call abort() or resume()";
  if (hasOperation(ops, "abort_take_off"))
    return "the aircraft may start: stay clear, and call abort() again";
  return "do not book again: call resume()";
}

/**
 * @param {string} name
 * @param {string} code
 */
const textOf = (name, code) =>
  code === "malformed" && IN_VERSION_1[name]
    ? `protocol version 1 has no ${name}; ${IN_VERSION_1[name]}`
    : sentence(code);

/**
 * Sign operations. If the file exists, return its transaction instead.
 * @param {Identity} identity
 * @param {Messages["op"][]} ops
 * @param {string} file
 * @param {number} [validMs]
 * @returns {Signed}
 */
export function sign(identity, ops, file, validMs = VALID_MS) {
  const tx = {
    id: randomBytes(16),
    wallet: identity.key,
    ops,
    valid_until: Date.now() + validMs,
  };
  check("tx", tx);
  const data = identity.envelope("tx", pack("tx", tx));
  check("submit", {tx: data});
  if (file === undefined)
    return openSigned(identity.network, data, "the transaction");

  if (!existsSync(file)) writeDurably(file, data, {replace: false});
  const signed = openSigned(identity.network, readFileSync(file), file);
  must(
    same(
      pack("tx", signed.tx),
      pack("tx", {...signed.tx, wallet: identity.key, ops}),
    ),
    `${file} has another transaction; resume() returns its outcome, and a new ` +
      "one needs another file",
  );
  return signed;
}

/**
 * Submit a transaction to a node. Return its status, or throw Denied.
 * @param {Network} network
 * @param {Server} node
 * @param {Signed} signed
 */
async function askStatus({links}, node, {data, tx}) {
  const submit = () =>
    links
      .ask(node, "submit", "tx_status", {tx: data, wait: WAIT_FINAL})
      .catch((error) => {
        if (error instanceof Refused) return error;
        throw error;
      });

  let status = await submit();
  let refusal = new Refused("expired", sentence("expired"));
  if (status instanceof Refused) {
    // A node that is behind may lack the wallet's key. It refuses this query.
    await links.ask(node, "head_query", "head", {fresh: 1});
    const again = await submit();
    if (!(again instanceof Refused)) return again;
    refusal = again;
    status = await links.ask(node, "tx_query", "tx_status", {
      wallet: tx.wallet,
      id: tx.id,
    });
  }
  if (status.status !== UNKNOWN) return status;

  if (!REJECTIONS.includes(refusal.code)) throw refusal;
  if (status.since === 0 || status.since >= tx.valid_until - VALID_MAX_MS)
    throw new NoAnswer("it lacks old blocks that may have the transaction");
  if (refusal.code === "expired" && status.as_of_time < tx.valid_until)
    throw new NoAnswer(
      `${refusal.message} (only a later block can confirm this)`,
    );
  throw new Denied(refusal.code, refusal.text);
}

/**
 * @param {Network} network
 * @param {Server} node
 * @param {Signed} signed
 */
async function askOutcome(network, node, signed) {
  let status, block;
  try {
    status = await askStatus(network, node, signed);
    if (status.status !== FINAL)
      throw new NoAnswer("the transaction is not final yet");
    block = await network.certifiedBlock(node, status.height);
  } catch (error) {
    if (error instanceof Denied || !(error instanceof Refused)) throw error;
    throw new NoAnswer(error.message); // this says nothing about the transaction
  }

  const tx = block.txs[status.index],
    receipt = block.receipts[status.index];
  verify(tx && receipt, "a block without the transaction");
  const found = transactionOf(tx, receipt);
  verify(found.hash === signed.hash, "the receipt of another transaction");
  return found;
}

/**
 * Send a transaction until it is final. Return its granted operations.
 * @param {Network} network
 * @param {Signed} signed
 * @param {number} deadline
 * @returns {Promise<Operation[]>}
 */
export async function settle(network, signed, deadline) {
  const final = await network
    .first((node) => askOutcome(network, node, signed), deadline)
    .catch((error) => {
      if (error instanceof Denied) throw new Refused(error.code, error.text);
      if (!(error instanceof PerchError)) throw error;
      throw new OutcomeUnknown(
        "the outcome is not known yet, so " +
          `${adviceFor(signed.tx.ops)}. ${error.message}`,
        signed.data,
      );
    });

  if (final.code !== "granted")
    throw new Refused(final.code, sentence(final.code));
  for (const [i, {name, code, details}] of final.operations.entries())
    if (code !== "granted" && code !== "rolled_back")
      throw new Refused(code, textOf(name, code), details, i);
  return final.operations;
}
