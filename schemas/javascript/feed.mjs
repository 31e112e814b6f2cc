// Read only the blocks that concern a port or a company (schemas/protocol.md,
// section 5).
//
// A certificate does not prove that no block is missing, or that no restore has lost
// its block. So more than max-faulty voters must send the same blocks. If too few of
// them do, the reader takes all blocks for a while.
import {setTimeout as sleep} from "node:timers/promises";
import {Refused} from "./errors.mjs";
import {h} from "./keys.mjs";
import {Waits} from "./links.mjs";
import {decode, hex, same} from "./messages.mjs";
import {PAUSE_MS, WAIT_MS} from "./network.mjs";
/** @import {Server} from "./genesis.mjs" */
/** @import {Network, ReaderPlace} from "./network.mjs" */

/**
 * A node's answer: the subject's next blocks, with valid certificates.
 * @typedef {ReturnType<Network["openCertified"]>} Opened
 * @typedef {{node: Server, blocks: Opened[]}} Span
 */

const ADVANCE_MS = 30000; // an idle reader then moves on: nodes index only recent blocks
const FALLBACK_MS = 30000; // it reads all blocks for so long, and then tries the feed again

export class Feed {
  #advanceAt = performance.now() + ADVANCE_MS;
  #retryAt = -Infinity;
  #marker = 0; // a height: see #withMarker
  #isDue = false;

  /**
   * @param {Network} network
   * @param {() => {port?: string, company?: Uint8Array}} subject
   */
  constructor(network, subject) {
    this.network = network;
    this.links = network.links;
    this.subject = subject;
  }

  /**
   * Return the next blocks that concern the subject, and possibly others.
   * @param {ReaderPlace} place
   * @param {number} turn
   */
  async read(place, turn) {
    if (performance.now() < this.#retryAt)
      return this.network.readAll(place, turn);

    const blocks = await this.#readConfirmed(place, turn);
    if (!blocks) this.#retryAt = performance.now() + FALLBACK_MS;
    else if (blocks.length > 0)
      this.#advanceAt = performance.now() + ADVANCE_MS;
    return blocks ?? [];
  }

  /**
   * Return null if too few voters agree on the feed.
   * @param {ReaderPlace} place
   * @param {number} turn
   */
  async #readConfirmed(place, turn) {
    this.#marker = 0;
    this.#isDue = performance.now() >= this.#advanceAt;
    for await (const [answers, isOver] of this.network.inTurn(
      (node) => this.#ask(node, place),
      Infinity,
      turn,
    )) {
      const spans = answers.filter(Boolean);
      // One node's word is enough to wait on: the next turn asks another one.
      if (answers.length === 1 && spans[0]?.blocks.length === 0) return [];

      const blocks = spans.length > 0 ? this.#agreed(spans) : null;
      if (blocks || (isOver && answers.length > 0)) return blocks;
    }
  }

  /**
   * Return the first blocks of the last answer, as far as enough voters have
   * sent the same. Even where no node may lie, a second one must.
   * @param {Span[]} spans
   */
  #agreed(spans) {
    const voters = this.network.members.weights,
      last = spans.at(-1);
    const needed = Math.min(this.network.witnesses, voters.size);
    const sent = spans.filter(({node}) => voters.has(hex(node.key)));

    for (let count = Math.max(1, last.blocks.length); count > 0; count--) {
      /** @param {Span} span */
      const start = ({blocks}) =>
        blocks
          .slice(0, count)
          .map(({hash}) => hex(hash))
          .join();
      if (sent.filter((each) => start(each) === start(last)).length >= needed)
        return last.blocks.slice(0, count);
    }
    return null;
  }

  /**
   * Return null if the node has no feed that continues from this place: it lacks
   * older blocks, or has another history.
   * @param {Server} node
   * @param {ReaderPlace} place
   * @returns {Promise<Span | null>}
   */
  async #ask(node, {height, parent}) {
    let feed, hasParent;
    try {
      [feed, hasParent] = await Promise.all([
        this.#askFeed(node, height),
        !parent || this.#hasBlock(node, height - 1, parent),
      ]);
    } catch (error) {
      if (error instanceof Refused) return null;
      throw error;
    }
    if (!hasParent || feed.from !== height) return null;

    const blocks = feed.blocks.map((data) =>
      this.network.openCertified(decode("certified", data)),
    );
    return {
      node,
      blocks: await this.#withMarker(node, height, blocks, feed.next),
    };
  }

  /**
   * An idle reader moves on with any block: the first node's newest one.
   * @param {Server} node
   * @param {number} from
   * @param {Opened[]} blocks
   * @param {number} end
   */
  async #withMarker(node, from, blocks, end) {
    const isDue = this.#isDue && blocks.length === 0;
    const marker = this.#marker || (isDue ? end - 1 : 0);
    if (marker < from || marker >= (blocks[0]?.height ?? end)) return blocks;

    const block = await this.network.certifiedBlock(node, marker);
    this.#marker = marker;
    return [block];
  }

  /**
   * @param {Server} node
   * @param {number} from
   */
  async #askFeed(node, from) {
    /** @param {number} wait */
    const ask = (wait) =>
      this.links.ask(node, "feed_query", "feed", {
        from,
        wait,
        voter_set: this.network.members.inQuery,
        ...this.subject(),
      });
    try {
      return await ask(WAIT_MS);
    } catch (error) {
      if (!(error instanceof Waits)) throw error;
      await sleep(PAUSE_MS); // another stream waits on this connection now, so poll
      return ask(0);
    }
  }

  /**
   * @param {Server} node
   * @param {number} height
   * @param {Uint8Array} hash
   */
  async #hasBlock(node, height, hash) {
    const {headers} = await this.links.ask(node, "headers_query", "headers", {
      from: height,
      headers_max: 1,
    });
    return headers.length === 1 && same(h(headers[0].header), hash);
  }
}
