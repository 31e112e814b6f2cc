// The members of a network, their certificates and their changes
// (schemas/protocol.md, section 8).
//
// Only the present voters count, also for old blocks: nodes sign those again. So
// the key of a former voter proves nothing.
import {readFileSync} from "node:fs";
import {packEach, unpackEach} from "./codec.mjs";
import {Unproved, verify} from "./errors.mjs";
import {writeDurably} from "./files.mjs";
import {h, hasSigned, signedBytes} from "./keys.mjs";
import {decode, hex, pack} from "./messages.mjs";
import {openBlock, transactionOf} from "./proofs.mjs";
/** @import {Messages, OperationFields} from "#messages" */
/** @import {Op} from "./codec.mjs" */
/** @import {Genesis, Server} from "./genesis.mjs" */
/** @import {OpenBlock} from "./proofs.mjs" */

const CHANGES = ["set_node", "set_weight", "slash", "reset_nodes"];
const REMOVED = 0,
  VOTER = 2; // roles of op_set_node

// The signatures are valid. The signers may be voters after a change.
export class TooFewSigners extends Unproved {}

/** @param {number[]} numbers */
const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

/**
 * Return the bytes that the signers of a proof have signed for a block.
 * @param {Pick<OpenBlock, "chain" | "height" | "hash" | "state_root">} block
 * @param {Pick<Messages["certified"], "round" | "voter_set">} proof
 * @returns {Uint8Array<ArrayBuffer>}
 */
export const statementOf = (
  {chain, height, hash, state_root},
  {round, voter_set},
) =>
  pack("vote_statement", {chain, height, hash, state_root, round, voter_set});

/**
 * @param {OpenBlock} block
 * @returns {Op | undefined}
 */
export function changeIn({txs, receipts}) {
  if (txs.length !== 1 || receipts.length !== 1) return undefined;
  return transactionOf(txs[0], receipts[0]).operations.find(
    ({code, name}) => code === "granted" && CHANGES.includes(name),
  );
}

// The members after the block `height`. A change makes a new object. Both maps
// are by key, in hex digits.
export class Members {
  height = 0;
  /** @type {Messages["certified"][]} */
  changes = []; // `certified` messages, the oldest first

  /**
   * @param {Genesis} genesis
   * @param {Iterable<[string, Server]>} [nodes]
   * @param {Iterable<[string, number]>} [weights]
   */
  constructor(
    genesis,
    nodes = genesis.nodes.map((node) => [hex(node.key), node]),
    weights = genesis.voters.map((key) => [key, 1]),
  ) {
    this.genesis = genesis;
    this.nodes = new Map(nodes);
    this.weights = new Map(weights); // of the voters
  }

  /** The id by which a vote names these voters. */
  get voterSet() {
    const voters = [...this.weights]
      .filter(([, weight]) => weight > 0)
      .map(([key, weight]) => key + weight.toString(16).padStart(8, "0"))
      .sort();
    return h(
      Buffer.from("perch/voters"),
      Buffer.from(voters.join(""), "hex"),
    ).subarray(0, 16);
  }

  /** The `voter_set` of a query. Nodes assume that of the genesis. */
  get inQuery() {
    return this.genesis.maxFaulty > 0 && this.changes.length > 0
      ? [this.voterSet]
      : [];
  }

  /** @param {string[]} keys */
  isQuorum(keys) {
    const weights = [...this.weights.values()].sort((a, b) => b - a);
    const total = sum(weights);
    const faulty = sum(weights.slice(0, this.genesis.maxFaulty));
    const needed = Math.min(total, Math.ceil((total + faulty + 1) / 2));
    return (
      sum([...new Set(keys)].map((key) => this.weights.get(key) ?? 0)) >=
      Math.max(1, needed)
    );
  }

  /**
   * True if these nodes include an honest one, or all voters. Any number of
   * learners may lie, so a node counts only if it votes now, or `later`.
   * @param {Set<string>} keys
   * @param {Members} later
   */
  includeHonest(keys, later = this) {
    if (this.genesis.maxFaulty === 0) return keys.size > 0;
    const voters = [...keys].filter(
      (key) => this.weights.has(key) || later.weights.has(key),
    );
    return (
      voters.length > this.genesis.maxFaulty ||
      [...this.weights.keys()].every((key) => keys.has(key))
    );
  }

  /**
   * Check that a statement proves a final block. Votes for a lost block can be
   * a quorum of other voters than those that they name.
   * @param {Uint8Array} statement
   * @param {Messages["certified"]["signatures"]} signatures
   */
  verify(statement, signatures) {
    this.#verifySignatures(statement, signatures);
    const [named] = decode("vote_statement", statement).voter_set;
    if (named && hex(named) !== hex(this.voterSet))
      throw new TooFewSigners("a certificate for other voters");
  }

  /**
   * Check that a quorum of the voters has signed a statement.
   * @param {Uint8Array} statement
   * @param {Messages["certified"]["signatures"]} signatures
   */
  #verifySignatures(statement, signatures) {
    const signers = signatures.map(({signer}) => hex(signer));
    verify(
      signers.every((key, i) => i === 0 || signers[i - 1] < key),
      "a certificate whose signers repeat, or are out of order",
    );
    const message = signedBytes("precommit", this.genesis.network, statement);
    verify(
      signatures.every(({signer, signature}) =>
        hasSigned(signer, signature, message),
      ),
      "a certificate with an invalid signature",
    );
    if (!this.isQuorum(signers))
      throw new TooFewSigners("a certificate by too few voters");
  }

  /**
   * Verify a change, and return the members after it. The voter that stays can
   * invent a reset, so only the user can vouch for one.
   * @param {Messages["certified"]} certified
   * @param {{mayReset?: boolean}} [options]
   * @returns {Members}
   */
  after(certified, {mayReset = false} = {}) {
    const block = openBlock(this.genesis, certified.block);
    const change = changeIn(block);
    verify(
      change && block.height > this.height,
      "a block that is no later change of the members",
    );

    const changed = new Members(this.genesis, this.nodes, this.weights);
    changed.#apply(change);
    changed.height = block.height;
    changed.changes = [...this.changes, certified];

    const isReset = change.name === "reset_nodes";
    const statement = statementOf(block, certified);
    // The voter that stays can lack the last change of the others.
    if (isReset) changed.#verifySignatures(statement, certified.signatures);
    else this.verify(statement, certified.signatures);
    verify(
      mayReset || !isReset,
      "a reset of the network; if the authority " +
        "confirms it, copy its file GENESIS.members to " +
        membersPath(this.genesis),
    );
    return changed;
  }

  /** @param {{name: string, fields: OperationFields}} change */
  #apply({name, fields}) {
    const {nodes, weights} = this;
    if (name === "slash") {
      weights.set(hex(decode("double_signing", fields.evidence).signer), 0);
      return;
    }

    const key = hex(fields.node);
    if (name === "set_weight") {
      weights.set(key, fields.weight);
    } else if (name === "reset_nodes") {
      verify(weights.has(key), "a reset to a node that is no voter");
      this.nodes = new Map([[key, nodes.get(key)]]);
      this.weights = new Map([[key, 1]]);
    } else {
      nodes.set(key, {
        name: fields.name,
        key: fields.node,
        request: fields.request,
      });
      weights.set(key, weights.get(key) ?? 1);
      if (fields.role !== VOTER) weights.delete(key);
      if (fields.role === REMOVED) nodes.delete(key);
    }
  }
}

// ---- the file GENESIS.members, which Perch's programs share ----

/**
 * @param {Genesis} genesis
 * @returns {string}
 */
export const membersPath = ({path, chain}) =>
  `${path}.members${chain ? `.${chain}` : ""}`;

/**
 * Apply the stored changes that are new.
 * @param {Members} members
 * @returns {Members}
 */
export function loadChanges(members) {
  const {genesis} = members;
  try {
    for (const data of unpackEach(readFileSync(membersPath(genesis)))) {
      const certified = decode("certified", data);
      if (openBlock(genesis, certified.block).height > members.height)
        members = members.after(certified, {mayReset: true});
    }
  } catch {
    // A missing or damaged part does no harm: the nodes have these changes, too.
  }
  return members;
}

/** @param {Members} members */
export function storeChanges({genesis, changes}) {
  const items = changes.map((certified) => pack("certified", certified));
  writeDurably(membersPath(genesis), packEach(items), {replace: true});
}
