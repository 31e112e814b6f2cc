// Sign transactions, and find their outcome (schemas/protocol.md, section 6).
//
// A caller that gets Refused may book again. So that needs a certified receipt,
// or the word of a quorum that the transaction is in no block and cannot get
// into one. In all other cases the outcome is unknown.
import {existsSync, readFileSync} from "node:fs";
import {isSignedBy, isUrgent, mayBatch} from "./batches.mjs";
import {
  NoAnswer,
  NotSent,
  OutcomeUnknown,
  PerchError,
  Refused,
  verify,
} from "./errors.mjs";
import {writeDurably} from "./files.mjs";
import {h, newId} from "./keys.mjs";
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
import {explain} from "./refusals.mjs";
/** @import {Messages} from "#messages" */
/** @import {Batcher} from "./batches.mjs" */
/** @import {Fields} from "./codec.mjs" */
/** @import {Server} from "./genesis.mjs" */
/** @import {Operation} from "./index.d.ts" */
/** @import {Identity} from "./keys.mjs" */
/** @import {Proof} from "./links.mjs" */
/** @import {Network} from "./network.mjs" */

/** @typedef {Messages["tx_status"] & {proof?: Proof}} Status */

/**
 * @typedef {object} Signed
 * @property {Uint8Array} data
 * @property {Messages["tx"]} tx
 * @property {string} hash
 * @property {boolean} [isUnsent] this call has signed it, and not sent it yet
 * @property {boolean} [isBatched]
 * @property {boolean} [isOver] its call has ended, so a late handshake sends nothing
 * @property {{node: Server, answer: ReturnType<typeof submit>}} [ahead]
 */

const PLANNED = /^(reserve|amend|extend|cancel|reassign|split|join)$/;
const PROTOCOL = 4; // the version of the ledger's rules that this package speaks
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
    const body = check(rule, fields);
    return {kind: rules[rule].op, body};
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
      {cause: error},
    );
  }
  // Nodes would refuse a damaged copy, although a block has the original.
  must(
    isSignedBy(network, tx.wallet, envelope),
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
  if (hasOperation(ops, "stop_pad"))
    return "the pad may not be stopped: stay clear, and call resume()";
  return "do not book again: call resume()";
}

/**
 * Sign operations. If the file exists, return its transaction instead.
 * @param {Batcher} batcher
 * @param {number} voters
 * @param {Messages["op"][]} ops
 * @param {string} file
 * @param {number} [validMs]
 * @returns {Promise<Signed>}
 */
export async function sign(batcher, voters, ops, file, validMs = VALID_MS) {
  const {identity} = batcher;
  const tx = {
    id: newId(),
    wallet: identity.key,
    mode: 0,
    ops,
    valid_until: Date.now() + validMs,
  };
  const body = pack("tx", tx);
  const unsent = {tx, hash: hex(h(body)), isUnsent: true};
  if (file === undefined && mayBatch(tx, body.length, voters))
    return {...unsent, data: await batcher.sign(body), isBatched: true};

  batcher.flush();
  const data = identity.envelope("tx", body);
  check("submit", {tx: data});
  if (file === undefined) return {...unsent, data};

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
  return {...signed, isUnsent: same(signed.data, data)};
}

/**
 * Return the operations as an evaluator would grant them now, or null if it
 * would refuse them. No node accepts the signature.
 * @param {import("./evaluator.mjs").Source} source
 * @param {Identity} identity
 * @param {[string, Fields][]} operations
 */
export async function dryRun(source, identity, operations) {
  const body = pack("tx", {
    id: newId(),
    wallet: identity.key,
    ops: encodeOperations(operations),
    valid_until: Date.now() + VALID_MS,
  });
  const tx = identity.envelope("tx", body, h(identity.network));
  const {receipt} = await source.ask("simulate", {tx});
  const results = transactionOf(tx, receipt).operations;
  return results.every(({code}) => code === "granted") ? results : null;
}

/**
 * Name the cause if operations were malformed because the network is older.
 * @param {Network} network
 * @param {Messages["op"][]} ops
 * @param {number} deadline
 */
async function checkProtocol(network, ops, deadline) {
  const status = await network
    .first(
      (node) => network.links.ask(node, "status_query", "status", {}),
      deadline,
    )
    .catch((error) => {
      if (!(error instanceof PerchError)) throw error;
    });
  const version = (status ? status.chains : [])
    .find(({chain}) => chain === network.genesis.chain)
    ?.numbers.find(({name}) => name === "protocol_version")?.value;
  if (version < PROTOCOL)
    throw new Refused(
      "protocol_version",
      (hasOperation(ops, "abort_take_off")
        ? "the aircraft may start: stay clear. "
        : "") +
        `the network has protocol version ${version}, and this package needs ` +
        `version ${PROTOCOL}; ask the authority to raise the version ` +
        "(run/docs/operating/upgrade.md)",
    );
}

/**
 * Return a node's answer or refusal.
 * @param {Network["links"]} links
 * @param {Server} node
 * @param {Signed} signed
 * @returns {Promise<Status | Refused>}
 */
async function submit(links, node, signed) {
  if (signed.isOver) throw new NoAnswer("the call has ended");
  // Retries go alone: a node refuses most of a bundle if it lacks the key.
  const mayBundle = signed.isBatched && signed.isUnsent;
  signed.isUnsent = false;
  return links
    .ask(
      node,
      "submit",
      "tx_status",
      {tx: signed.data, wait: WAIT_FINAL},
      mayBundle,
    )
    .catch((error) => {
      if (error instanceof Refused) return error;
      throw error;
    });
}

/**
 * Submit during the search for changes of the members, to save a round trip.
 * The answer is read and verified only after the search.
 * @param {Network} network
 * @param {Signed} signed
 */
async function submitAhead(network, signed) {
  const [node] = network.inOrder();
  await network.links.reach(node);
  if (!signed.isUnsent) return;
  signed.ahead = {node, answer: submit(network.links, node, signed)};
  await signed.ahead.answer;
}

/**
 * Submit a transaction to a node. Return its status, or throw Denied.
 * @param {Network} network
 * @param {Server} node
 * @param {Signed} signed
 * @returns {Promise<Status>}
 */
async function askStatus({links}, node, signed) {
  await links.reach(node);
  const {tx, ahead} = signed;
  signed.ahead = undefined;

  let status = await (ahead?.node === node
    ? ahead.answer
    : submit(links, node, signed));
  let refusal;
  if (status instanceof Refused) {
    // A node that is behind may lack the wallet's key. It refuses this query.
    await links.ask(node, "head_query", "head", {fresh: 1});
    const again = await submit(links, node, signed);
    if (!(again instanceof Refused)) return again;
    refusal = again;
    status = await links.ask(node, "tx_query", "tx_status", {
      wallet: tx.wallet,
      id: tx.id,
    });
  }
  if (status.status !== UNKNOWN) return status;

  refusal ??= new Refused("expired", sentence("expired"));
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
 * Verify the proof that came with a status.
 * @param {Network} network
 * @param {Signed} signed
 * @param {Status} status
 */
function provedOutcome(network, signed, {receipt, proof}) {
  network.checkReceipt(receipt, proof);
  verify(
    hex(decode("receipt", receipt).tx) === signed.hash,
    "the receipt of another transaction",
  );
  return transactionOf(signed.data, receipt);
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
    if (status.proof) return provedOutcome(network, signed, status);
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
  if (network.isSearchDue) submitAhead(network, signed).catch(() => {});
  // Bookings do not race, because their copies would add to the load of slow nodes.
  const width = isUrgent(signed.tx.ops) ? 1 : 0;
  const final = await network
    .first((node) => askOutcome(network, node, signed), deadline, 0, width)
    .finally(() => (signed.isOver = true))
    .catch((error) => {
      if (error instanceof Denied) throw new Refused(error.code, error.text);
      if (!(error instanceof PerchError)) throw error;
      if (signed.isUnsent)
        throw new NotSent(
          "the transaction was not sent by this call, so " +
            (hasOperation(signed.tx.ops, "abort_take_off")
              ? adviceFor(signed.tx.ops)
              : "repeat the same call") +
            `. ${error.message}`,
          signed.data,
        );
      throw new OutcomeUnknown(
        "the outcome is not known yet, so " +
          `${adviceFor(signed.tx.ops)}. ${error.message}`,
        signed.data,
      );
    });

  if (final.operations.some(({code}) => code === "malformed"))
    await checkProtocol(network, signed.tx.ops, deadline);
  if (final.code !== "granted")
    throw new Refused(final.code, sentence(final.code));
  for (const [i, op] of final.operations.entries())
    if (op.code !== "granted" && op.code !== "rolled_back")
      throw refusalOf(op, i);
  return final.operations;
}

/**
 * @param {Operation} op
 * @param {number | null} position
 */
export function refusalOf({name, fields, code, details}, position) {
  // A message names the version that was signed, and not the present one.
  const values = {...fields, ...details};
  if ("version" in fields) values.version = fields.version;
  const [text, textJa] = explain(code, name, values);
  return new Refused(code, text, details, position, textJa);
}

/**
 * @param {{name: string, body: string}} step
 * @returns {[string, Fields]}
 */
export function operationOf({name, body}) {
  must(
    PLANNED.test(name),
    `a plan has no operation ${name}; do not sign this one`,
  );
  return [name, decode(`op_${name}`, Buffer.from(body, "hex"))];
}
