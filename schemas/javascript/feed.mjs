// Read only the blocks that concern a port or a company (schemas/protocol.md,
// section 5).
//
// A certificate proves each block of a feed, but not that none is missing. So the
// reader skips a block only if more than max-faulty voters have left it out. If too
// few of them serve the feed, it reads all blocks for a while.
import {setTimeout as sleep} from "node:timers/promises";
import {Refused, verify} from "./errors.mjs";
import {h} from "./keys.mjs";
import {Waits} from "./links.mjs";
import {decode, hex, same} from "./messages.mjs";
import {PAUSE_MS, WAIT_MS} from "./network.mjs";
/** @import {Server} from "./genesis.mjs" */
/** @import {Network, ReaderPlace} from "./network.mjs" */

/**
 * A node's answer: the subject's verified blocks below the height `end`.
 * @typedef {ReturnType<Network["openCertified"]>} Opened
 * @typedef {{node: Server, end: number, blocks: Opened[]}} Span
 */

const ADVANCE_MS = 30000; // an idle reader then moves on: nodes index only recent blocks
const FALLBACK_MS = 30000; // it reads all blocks for so long, and then tries the feed again

export class Feed {
  #advanceAt = performance.now() + ADVANCE_MS;
  #retryAt = -Infinity;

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
   * Return null if too few voters serve the feed.
   * @param {ReaderPlace} place
   * @param {number} turn
   */
  async #readConfirmed(place, turn) {
    for await (const [answers, isOver] of this.network.inTurn(
      (node) => this.#ask(node, place),
      Infinity,
      turn,
    )) {
      const spans = answers.filter(Boolean),
        end = this.#confirmedEnd(spans);
      const found = new Map(
        spans.flatMap(({blocks}) => blocks).map((each) => [each.height, each]),
      );
      const blocks = [...found.values()].filter(({height}) => height < end);

      // One node's word is enough to wait on: the next turn asks another one.
      const isFirst = answers.length === 1 && spans.length === 1;
      if (blocks.length > 0 || (found.size === 0 && (end > 0 || isFirst)))
        return blocks.sort((a, b) => a.height - b.height);
      if (isOver && answers.length > 0) return null;
    }
  }

  /**
   * Return the height up to which enough voters have answered, or 0. Even where
   * no node may lie, a second one must.
   * @param {Span[]} spans
   */
  #confirmedEnd(spans) {
    const voters = this.network.members.weights;
    const ends = spans
      .filter(({node}) => voters.has(hex(node.key)))
      .map(({end}) => end)
      .sort((a, b) => a - b);
    return ends.at(-Math.min(this.network.witnesses, voters.size)) ?? 0;
  }

  /**
   * Return null if the node has no feed that continues from this place: it runs
   * release 1.0, lacks older blocks, or has another history.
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

    const end = feed.next;
    const blocks = feed.blocks.map((data) =>
      this.network.openCertified(decode("certified", data)),
    );
    const isDue = performance.now() >= this.#advanceAt;
    if (blocks.length === 0 && end > height && isDue)
      blocks.push(await this.network.certifiedBlock(node, end - 1));
    verify(
      blocks.every((each) => height <= each.height && each.height < end),
      "a feed with a block outside its heights",
    );
    return {node, end, blocks};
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
