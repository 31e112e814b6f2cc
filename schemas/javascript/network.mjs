// Ask the nodes of a network, and believe only what its voters have signed.
//
// A question is a function that asks one node, and checks its answer. If that
// fails, the next node gets the question. A refusal has no proof, so it counts
// only if a quorum of the voters gives the same one.
import {setTimeout as sleep} from "node:timers/promises";
import {
  NoAnswer,
  OtherHistory,
  Pruned,
  Refused,
  Unproved,
  verify,
} from "./errors.mjs";
import {
  Members,
  TooFewSigners,
  changeIn,
  loadChanges,
  membersPath,
  statementOf,
  storeChanges,
} from "./members.mjs";
import {Malformed, decode, hex, pack, same} from "./messages.mjs";
import {openBlock, openHeader, openReceiptProof} from "./proofs.mjs";
/** @import {Messages} from "#messages" */
/** @import {Fields} from "./codec.mjs" */
/** @import {Feed} from "./feed.mjs" */
/** @import {Genesis, Server} from "./genesis.mjs" */
/** @import {Links, Proof} from "./links.mjs" */

/**
 * @template Answer
 * @typedef {(node: Server) => Promise<Answer>} Question
 */

export const PAUSE_MS = 100; // after all nodes were asked in vain
const AVOID_MS = 30000; // a node that has failed, or was slow, is asked last for so long
const HEDGE_MS = 250; // plus the link's time for an answer
export const SEARCH_MS = 60000; // between searches for changes of the members
const SEARCH_SOON_MS = 10000; // the same, if too few voters have answered
export const WAIT_MS = 1000; // a node waits so long for the next block
const WARN_MS = 5000; // a call without a time limit then says why it waits
const REMIND_MS = 60000;
const LATE_MS = 10000; // a node may have held back a block of this age

/**
 * @param {Error} error
 * @returns {boolean}
 */
export const isFalse = (error) =>
  error instanceof Unproved || error instanceof Malformed;

/** @param {number} height */
const otherHistory = (height) =>
  new OtherHistory(
    `block ${height} of the nodes ` +
      "is not the one that you have; read the blocks again from an earlier height",
  );

/** @param {string} text */
export const warn = (text) => process.emitWarning(text, "PerchWarning");

/**
 * Say why a stream that waits for the block at `height` stays silent.
 * @param {number} height
 * @param {number} newest
 */
export function warnIfAhead(height, newest) {
  if (height > newest + 1)
    warn(
      `the stream waits for block ${height}, but the newest block is ${newest}. ` +
        "The height belongs to another network, or the nodes were restored " +
        "from a backup; read from a lower height",
    );
}

/**
 * Return a function that says, now and then, why a call without a deadline waits.
 * @param {number} deadline
 * @returns {(cause: string) => void}
 */
export function outageReporter(deadline) {
  let warnAt = performance.now() + WARN_MS;
  return (cause) => {
    if (deadline < Infinity || performance.now() < warnAt) return;
    warn(`the client waits, and keeps trying. ${cause}`);
    warnAt = performance.now() + REMIND_MS;
  };
}

/**
 * The place of a reader of blocks.
 * @typedef {object} ReaderPlace
 * @property {number} height of the next block
 * @property {Uint8Array | null} parent of the next block
 * @property {number} [latest] the highest time of those that were read, or 0
 * @property {Set<string>} [restored] the keys of the nodes whose last block is
 *   lower than these, but later
 * @property {Set<string>} [lacking] the keys of the nodes that lack the block
 *   before the next one
 */

// Each `deadline` is a value of performance.now().
export class Network {
  height = 0; // of the newest block that was proved
  #searchAt = -Infinity;
  #hedgeMs = HEDGE_MS; // see #race
  #hasSeenChange = false; // then the search asks every node
  /** @type {Map<string, number>} */
  #avoided = new Map(); // until when, by key
  /** @type {Map<string, Promise<unknown>>} */
  #shared = new Map();
  /** @type {{members?: Members, hash?: Uint8Array}} */
  #certified = {}; // the last header whose signatures checkReceipt has verified

  /**
   * @param {Genesis} genesis
   * @param {Links} links
   */
  constructor(genesis, links) {
    this.genesis = genesis;
    this.links = links;
    this.members = loadChanges(new Members(genesis));
  }

  /** @param {number} deadline */
  isOver(deadline) {
    return this.links.isClosed || performance.now() > deadline;
  }

  // ---- one node after another ----

  /** @param {number} turn The position of the first node. */
  inOrder(turn = 0) {
    const nodes = [...this.members.nodes.values()],
      now = performance.now();
    const first = turn % nodes.length;
    /** @param {Server} server */
    const from = ({key}) => Math.max(now, this.#avoided.get(hex(key)) ?? 0);
    // A handshake that is slower than another node's may never end.
    const hasLink = nodes.some((node) => this.links.isConnected(node));
    /** @param {Server} server */
    const late = (server) => Number(hasLink && this.links.isConnecting(server));
    return [...nodes.slice(first), ...nodes.slice(0, first)].sort(
      (a, b) => from(a) - from(b) || late(a) - late(b),
    );
  }

  /**
   * @param {Server} server
   * @param {Error} [error]
   */
  #avoid({name, key}, error) {
    const now = performance.now();
    if (
      isFalse(error) &&
      !(error instanceof TooFewSigners) &&
      (this.#avoided.get(hex(key)) ?? 0) <= now
    )
      warn(`the node ${name} sent ${error.message}`);
    this.#avoided.set(hex(key), now + AVOID_MS);
  }

  /**
   * Ask all nodes in turn, in rounds, until the caller has enough. After each
   * node, yield the round's answers, and whether the round is over. `prepare`
   * runs before each round. With `width`, the nodes race, which is for short
   * messages only.
   * @template Answer
   * @param {Question<Answer>} question
   * @param {number} deadline
   * @param {() => void | Promise<void>} prepare
   * @returns {AsyncGenerator<[Answer[], boolean]>}
   */
  async *#survey(question, deadline, prepare, width = 0, turn = 0) {
    const problems = new Map();
    const summary = () =>
      [...problems].map(([name, why]) => `${name}: ${why}`).join("; ");
    const report = outageReporter(deadline);
    for (;;) {
      await prepare();
      const answers = [],
        refusals = new Map(),
        nodes = this.inOrder(turn);
      let count = 0;
      for await (const attempt of this.#race(question, nodes, width)) {
        const {node, answer, error} = attempt;
        problems.set(
          node.name,
          error?.message ?? "it answers, but too few others agree",
        );
        if (!error) answers.push(answer);
        if (error instanceof Refused) refusals.set(hex(node.key), error);
        const isLast = ++count === nodes.length;
        yield [answers, isLast];
        if (isLast) this.throwAgreed(refusals);
        if (this.isOver(deadline)) throw new NoAnswer(summary());
      }

      report(summary());
      this.links.allowSlowLinks(nodes);
      await sleep(PAUSE_MS);
    }
  }

  /**
   * Ask the first `width` nodes at once, and yield the attempts as they end. If the
   * answers are late, ask one more node (a hedged request). A slow answer still
   * counts, because all nodes are slow behind a satellite link. With the width 0,
   * ask one node after another.
   * @template Answer
   * @param {Question<Answer>} question
   * @param {Server[]} nodes
   * @param {number} width
   */
  async *#race(question, nodes, width) {
    const left = [...nodes],
      running = new Map(),
      began = new Map();
    /** @param {Server} node */
    const age = (node) => performance.now() - began.get(node);
    let answers = 0,
      isLate = false,
      askedAt = 0;
    try {
      while (left.length + running.size > 0) {
        const lacking = Math.max(1, width - answers) - running.size;
        for (const node of left.splice(0, isLate ? 1 : lacking)) {
          began.set(node, (askedAt = performance.now()));
          running.set(node, this.#attempt(question, node));
        }
        let timer;
        const hedge = new Promise((end) => {
          const ms = askedAt + this.#hedgeMs - performance.now();
          if (width && left.length) timer = setTimeout(end, Math.max(0, ms));
        });
        const done = await Promise.race([...running.values(), hedge]);
        clearTimeout(timer);
        isLate = !done;
        if (isLate) continue;

        running.delete(done.node);
        // Only the quickest of several counts, so no node can lengthen the wait.
        if (!done.error && ++answers === 1 && width > 1)
          this.#hedgeMs = HEDGE_MS + age(done.node);
        yield done;
      }
    } finally {
      for (const node of running.keys())
        if (age(node) >= this.#hedgeMs) this.#avoid(node);
    }
  }

  /**
   * Ask one node. Throw only an error that is not this node's fault.
   * @template Answer
   * @param {Question<Answer>} question
   * @param {Server} node
   */
  async #attempt(question, node) {
    try {
      return {node, answer: await question(node)};
    } catch (error) {
      if (
        !(error instanceof NoAnswer || error instanceof Refused) &&
        !isFalse(error)
      )
        throw error;
      this.#avoid(node, error);
      return {node, error};
    }
  }

  /**
   * Let callers share a request that is under way. Only those that ask the same
   * node do, so a node cannot delay or deceive the callers of another one.
   * @template Answer
   * @param {Server} node
   * @param {string} subject
   * @param {() => Promise<Answer>} ask
   * @returns {Promise<Answer>}
   */
  #share(node, subject, ask) {
    const key = `${hex(node.key)} ${subject}`;
    if (!this.#shared.has(key))
      this.#shared.set(
        key,
        ask().finally(() => this.#shared.delete(key)),
      );
    return /** @type {Promise<Answer>} */ (this.#shared.get(key));
  }

  /** @param {Map<string, Refused>} refusals */
  throwAgreed(refusals) {
    for (const refusal of refusals.values())
      if (
        this.members.isQuorum(
          [...refusals.keys()].filter(
            (key) => refusals.get(key).code === refusal.code,
          ),
        )
      )
        throw refusal;
  }

  /**
   * Ask the present nodes one after another, and yield as #survey does.
   * @template Answer
   * @param {Question<Answer>} question
   * @param {number} deadline
   * @param {number} turn
   */
  inTurn(question, deadline, turn, width = 0) {
    const follow = () => this.follow(deadline);
    return this.#survey(question, deadline, follow, width, turn);
  }

  /**
   * Return the first answer that passes the question's checks.
   * @template Answer
   * @param {Question<Answer>} question
   * @param {number} deadline
   * @returns {Promise<Answer>}
   */
  async first(question, deadline, turn = 0, width = 0) {
    for await (const [answers] of this.inTurn(question, deadline, turn, width))
      if (answers.length > 0) return answers[0];
  }

  /**
   * Like first(), for a short exchange that a slow node must not delay.
   * @template Answer
   * @param {Question<Answer>} question
   * @param {number} deadline
   */
  quickest(question, deadline) {
    return this.first(question, deadline, 0, 1);
  }

  /**
   * True if these nodes can vouch that there is nothing newer. Even where no
   * node may lie, a second one is asked if it is up.
   * @param {{key: string}[]} answers
   * @param {boolean} isOver
   * @param {Members} [later]
   */
  #areEnough(answers, isOver, later) {
    const keys = new Set(answers.map(({key}) => key));
    return this.members.includeHonest(keys, later) && (keys.size > 1 || isOver);
  }

  /** The number of answers that are always enough. */
  get witnesses() {
    return Math.max(2, this.genesis.maxFaulty + 1);
  }

  /**
   * Return the answer to a tx_query on which more than max-faulty voters agree,
   * with the span of blocks that all of them have searched.
   * @param {Fields} query
   * @param {number} deadline
   */
  async confirmedStatus(query, deadline) {
    /** @type {Map<string, Messages["tx_status"]>} */
    const claims = new Map();
    /** @param {Messages["tx_status"]} status */
    const outcome = (status) =>
      pack("tx_status", {...status, as_of: 0, as_of_time: 0, since: 0});
    /** @param {Server} node */
    const ask = async (node) => {
      const status = await this.links.ask(node, "tx_query", "tx_status", query);
      const voters = this.members.weights;
      claims.set(hex(node.key), status);
      const equal = [...claims].filter(
        ([key, each]) =>
          voters.has(key) && same(outcome(each), outcome(status)),
      );
      if (equal.length < Math.min(this.genesis.maxFaulty + 1, voters.size))
        return null;

      /** @param {"as_of" | "as_of_time" | "since"} name */
      const all = (name) => equal.map(([, each]) => Number(each[name]));
      return {
        ...status,
        as_of: Math.min(...all("as_of")),
        as_of_time: Math.min(...all("as_of_time")),
        since: all("since").includes(0) ? 0 : Math.max(...all("since")),
      };
    };
    for await (const [answers] of this.#survey(ask, deadline, () =>
      this.follow(deadline),
    ))
      if (answers.at(-1)) return answers.at(-1);
  }

  // ---- changes of the members ----

  get isSearchDue() {
    return performance.now() >= this.#searchAt || this.#hasSeenChange;
  }

  /**
   * Apply all changes of the members, if a search is due.
   * @param {number} deadline
   */
  async follow(deadline) {
    if (!this.isSearchDue) return;
    for (let changed; (changed = await this.#nextChange(deadline));) {
      this.#adopt(loadChanges(changed));
      try {
        storeChanges(this.members);
      } catch ({code}) {
        warn(
          `${membersPath(this.genesis)} cannot be written (${code}). Let ` +
            "this program write it: the nodes of the genesis may be gone " +
            "one day",
        );
      }
    }
    this.#hasSeenChange = false;
  }

  /** @param {Members} members */
  #adopt(members) {
    if (members.height > this.members.height) this.members = members;
  }

  /**
   * No node can invent a change, but one can hide it, or send the one after it.
   * So take the earliest that several voters send.
   * @param {number} deadline
   */
  async #nextChange(deadline) {
    const known = this.members;
    /** @param {Server} node */
    const ask = async (node) => {
      try {
        return known.after(
          await this.links.ask(node, "change_query", "certified", {
            after: known.height,
          }),
        );
      } catch (error) {
        if (error instanceof Refused && error.code === "not_found") return null;
        throw error;
      }
    };

    // The user may copy the file with a reset at any time.
    for await (const [answers, isOver] of this.#survey(
      async (node) => ({key: hex(node.key), changed: await ask(node)}),
      deadline,
      () => this.#adopt(loadChanges(this.members)),
      this.witnesses + 1, // one may be silent
    )) {
      const shown = answers
        .filter(({changed}) => changed)
        .sort((a, b) => a.changed.height - b.changed.height);
      if (this.members !== known) return this.members;
      if (shown.length > 0 && this.#areEnough(shown, isOver, shown[0].changed))
        return shown[0].changed;
      if (answers.length === 0) continue;

      // Too few voters must not block a stop: go on with the known members.
      const isSettled = shown.length === 0 && this.#areEnough(answers, isOver);
      if (isOver || (isSettled && !this.#hasSeenChange)) {
        this.#searchAt =
          performance.now() + (isSettled ? SEARCH_MS : SEARCH_SOON_MS);
        return null;
      }
    }
  }

  // ---- certificates ----

  /**
   * @param {number} height
   * @param {Uint8Array} statement
   * @param {Messages["certified"]["signatures"]} signatures
   */
  #verify(height, statement, signatures) {
    try {
      this.members.verify(statement, signatures);
    } catch (error) {
      if (error instanceof TooFewSigners) this.#hasSeenChange = true;
      throw error;
    }
    this.height = Math.max(this.height, height);
  }

  /**
   * Return the voters' statement about the block at a height.
   * @param {Server} node
   * @param {number} height
   */
  async certifiedStatement(node, height) {
    const certificate = await this.links.ask(
      node,
      "certificate_query",
      "certificate",
      {height, voter_set: this.members.inQuery},
    );
    const statement = decode("vote_statement", certificate.statement);
    verify(
      statement.chain === this.genesis.chain && statement.height === height,
      "the certificate of another block",
    );
    this.#verify(height, certificate.statement, certificate.signatures);
    return statement;
  }

  /**
   * @param {Server} node
   * @param {number} height
   */
  certifiedBlock(node, height) {
    return this.#share(node, `block ${height}`, async () => {
      const certified = await this.links.ask(
        node,
        "certified_query",
        "certified",
        {height, voter_set: this.members.inQuery},
      );
      return this.openCertified(certified);
    });
  }

  /** @param {Messages["certified"]} certified */
  openCertified(certified) {
    const block = openBlock(this.genesis, certified.block);
    this.#verify(
      block.height,
      statementOf(block, certified),
      certified.signatures,
    );
    return block;
  }

  /**
   * Verify that a final block has this receipt.
   * @param {Uint8Array} receipt
   * @param {Proof} proof
   */
  checkReceipt(receipt, proof) {
    const headers = openReceiptProof(this.genesis, receipt, proof);
    const [{height}] = headers,
      last = headers.at(-1);

    // The callers of a batch get the same signatures.
    const {members, hash} = this.#certified;
    if (members !== this.members || !same(hash, last.hash)) {
      this.#verify(height, statementOf(last, proof), proof.signatures);
      this.#certified = {members: this.members, hash: last.hash};
    }
    this.height = Math.max(this.height, height);
  }

  /**
   * Return a height that includes all that was final before this call.
   * @param {number} deadline
   */
  async finalHeight(deadline) {
    /** @param {Server} node */
    const ask = async (node) => {
      const head = await this.links.ask(node, "head_query", "head", {fresh: 1});
      if (head.final_height > this.height)
        await this.certifiedStatement(node, head.final_height);
      return {key: hex(node.key)};
    };
    for await (const [answers, isOver] of this.#survey(
      ask,
      deadline,
      () => this.follow(deadline),
      this.witnesses,
    ))
      if (this.#areEnough(answers, isOver)) return this.height;
  }

  /**
   * Return the time of the block at finalHeight(). A head's time has no proof,
   * and a whole block is slow on a narrow link.
   * @param {number} deadline
   */
  async finalTime(deadline) {
    const height = await this.finalHeight(deadline);
    const query = {from: height, headers_max: 1};
    return this.quickest(async (node) => {
      const [{hash}, {headers}] = await Promise.all([
        this.certifiedStatement(node, height),
        this.links.ask(node, "headers_query", "headers", query),
      ]);
      if (headers.length === 0) throw new NoAnswer(`it lacks block ${height}`);
      const header = openHeader(this.genesis, headers[0].header);
      verify(
        same(header.hash, hash),
        "a block that the voters have not signed",
      );
      return Number(header.time);
    }, deadline);
  }

  // ---- blocks ----

  /**
   * Throw OtherHistory if the last block of a node is in place of one that was
   * read. Each block is later than its parent, unless the authority has
   * corrected a time that was ahead of all clocks. A lying node can show a
   * block from before that, so a later time needs several nodes.
   *
   * Warn once if an honest node's chain ends below the place.
   * @param {Server} node
   * @param {ReaderPlace} place
   */
  async #checkEnd(
    node,
    {height, parent, latest, restored, lacking = new Set()},
  ) {
    // A node that is cut off from the others refuses this.
    const head = await this.links.ask(node, "head_query", "head", {fresh: 1});
    if (head.height + 1 < height && !this.members.includeHonest(lacking)) {
      lacking.add(hex(node.key));
      if (this.members.includeHonest(lacking)) warnIfAhead(height, head.height);
    }

    if (
      !parent ||
      same(parent, head.final_hash) ||
      head.final_height === 0 ||
      head.final_height >= height
    )
      return;

    const last = await this.certifiedBlock(node, head.final_height);
    verify(last.height === head.final_height, "another block");
    if (latest > 0 && latest < last.time && last.time <= Date.now())
      restored.add(hex(node.key));
    if (
      last.height === height - 1
        ? !same(last.hash, parent)
        : this.members.includeHonest(restored)
    )
      throw otherHistory(last.height);
  }

  /**
   * Return some blocks from a place on. Each has the hash of the one before, so
   * the certificate of the last one proves all.
   * @param {Server} node
   * @param {ReaderPlace} place
   */
  async nextBlocks(node, place) {
    const {height} = place;
    // On a connection, only one next_query can wait.
    const answer = await this.#share(node, `next ${height}`, () =>
      this.links.ask(node, "next_query", "blocks", {
        from: height,
        blocks_max: 256,
        wait: WAIT_MS,
      }),
    );
    const blocks = answer.blocks.map((data) => openBlock(this.genesis, data));
    if (blocks.length === 0) {
      await this.#checkEnd(node, place);
      return [];
    }

    verify(
      blocks.every((block, i) =>
        i === 0
          ? block.height === height
          : same(block.parent, blocks[i - 1].hash),
      ),
      "blocks that do not follow each other",
    );
    const statement = await this.certifiedStatement(node, blocks.at(-1).height);
    verify(
      same(statement.hash, blocks.at(-1).hash),
      "a block that the voters have not signed",
    );
    return blocks;
  }

  /**
   * Return the error for a deleted block. A node must prove its oldest block, so
   * a liar cannot name one that no node has.
   * @param {number} height
   */
  async #pruned(height) {
    /** @param {Server} node */
    const ask = async (node) => {
      const head = await this.links.ask(node, "head_query", "head", {});
      const place = {
        height: head.first_height,
        parent: /** @type {null} */ (null),
      };
      if (
        place.height <= height ||
        (await this.nextBlocks(node, place)).length === 0
      )
        throw new NoAnswer("it lacks the block that it reports as its oldest");
      return place.height;
    };
    for await (const [firsts, isOver] of this.#survey(ask, Infinity, () => {}))
      if (isOver)
        return firsts.length > 0
          ? new Pruned(height, Math.min(...firsts))
          : null;
  }

  /**
   * @param {ReaderPlace} place
   * @param {number} turn
   */
  readAll(place, turn) {
    return this.first(
      (node) => this.nextBlocks(node, place),
      Infinity,
      turn,
    ).catch(async (error) => {
      throw (
        (error.code === "not_found" && (await this.#pruned(place.height))) ||
        error
      );
    });
  }

  /**
   * Yield all blocks from a height on, or those that a feed selects.
   * @param {number} height
   * @param {Uint8Array | null} parent
   * @param {Feed} [feed]
   */
  async *blocks(height, parent, feed) {
    let turn = 0;
    /** @type {ReaderPlace} */
    let place = {
      height,
      parent,
      latest: 0,
      restored: new Set(),
      lacking: new Set(),
    };
    for (;;) {
      const blocks = await (feed?.read(place, turn) ??
        this.readAll(place, turn));
      if (blocks.length === 0 || blocks.at(-1).time < Date.now() - LATE_MS)
        turn++; // so no node can hold blocks back

      for (const block of blocks) {
        const isNext = block.height === place.height;
        if (isNext && place.parent && !same(place.parent, block.parent))
          throw otherHistory(place.height - 1);
        if (block.height > this.members.height && changeIn(block))
          this.#hasSeenChange = true;
        place = {
          height: block.height + 1,
          parent: block.hash,
          latest: Math.max(place.latest, block.time),
          restored: new Set(),
          lacking: new Set(),
        };
        yield block;
      }
    }
  }
}
