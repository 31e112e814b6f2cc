// What a text in the search field can mean. People paste whole lines of the
// wallet's output, and type numbers as the page prints them.
import {cutSearch} from "../../common/api.js";
import {otherChain, short} from "../../common/model.js";
import {number, say} from "../../common/words.js";
/** @import {NetworkState} from "../../common/model.js" */
/** @import {Place} from "./address.js" */

/**
 * The readings of a text. Digits alone can be a height, a prefix and a name.
 * @typedef {object} Query
 * @property {string} [id] of a reservation or a transaction
 * @property {string} [hash] of a block
 * @property {number} [height]
 * @property {string} [prefix] the first digits of an id or a hash
 * @property {string} [name] of a port or an aircraft
 */

/** @typedef {{place: Place, label: () => string}} Match */

const WHOLE = /(?<![\da-z])(?:0x)?([\da-f]{64}|[\da-f]{32})(?![\da-z])/;
const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/;
const HEIGHT = /^#?\s*(\d{1,15}|\d{1,3}(?:[,. ]\d{3}){1,4})$/;
const PREFIX = /^(?:0x)?([\da-f]{4,63})(\.\.\.)?$/;

/**
 * Remove a word before a height.
 * @param {string} text in lower case
 */
function withoutLabel(text) {
  const labels = ["block", "height", say("Block"), say("height")];
  const label = labels.find((word) => text.startsWith(word.toLowerCase()));
  return label ? text.slice(label.length).replace(/^[\s:]+/, "") : text;
}

/**
 * @param {string} typed
 * @returns {Query}
 */
export function parseQuery(typed) {
  const name = typed
    .normalize("NFKC")
    .replace(/\p{Cf}/gu, "") // the page isolates the direction of names
    .replace(/^[\s"'`]+|[\s"'`,;]+$/g, "");
  const text = name.toLowerCase();
  if (text === "") return {};

  const whole = WHOLE.exec(text)?.[1] ?? UUID.exec(text)?.[0];
  if (whole?.length === 64) return {hash: whole};
  if (whole) return {id: whole.replaceAll("-", "")};

  /** @type {Query} */
  const query = {};
  const digits = HEIGHT.exec(withoutLabel(text))?.[1];
  const [, prefix, dots] = PREFIX.exec(text) ?? [];
  if (digits) query.height = Number(digits.replace(/\D/g, ""));
  if (prefix) query.prefix = prefix;
  if (!dots && (!digits || /^[\da-z]+$/.test(text)))
    query.name = cutSearch(name);
  return query;
}

/**
 * Return the chains as the page draws them, the server's own first.
 * @param {NetworkState} state
 * @returns {NetworkState[]}
 */
export const chainsOf = (state) => [state, otherChain(state)].filter(Boolean);

/**
 * Return what the page has with this prefix, or with this whole hash. No index
 * has prefixes.
 * @param {NetworkState} state
 * @param {string} prefix
 * @returns {Match[]}
 */
export function matchesOnPage(state, prefix) {
  /** @type {Map<string, Match>} */
  const found = new Map();
  /**
   * @param {string | null} id
   * @param {Place} place
   * @param {Match["label"]} label
   */
  const offer = (id, place, label) =>
    id?.startsWith(prefix) && found.set(id, {place, label});
  /** @param {string | null} id */
  const offerReservation = (id) =>
    offer(id, {reservation: id}, () => say("Reservation {0}", id));

  for (const tree of chainsOf(state)) {
    const chain = tree === state ? undefined : tree.network.chain;
    for (const {hash, height} of tree.blocks.values()) {
      if (hash.startsWith(short(prefix)))
        found.set(hash, {
          place: {
            block: height,
            chain,
            hash: prefix.length > 10 ? prefix : hash,
          },
          label: () => `${say("Block {0}", number(height))} (${hash}…)`,
        });
    }
  }

  for (const id of state.reservations.keys()) offerReservation(id);
  for (const {height, transactions} of state.details.values()) {
    for (const {id, ops} of transactions) {
      offer(id, {block: height, tx: id}, () => say("Transaction {0}", id));
      ops.forEach((op) => offerReservation(op.reservation));
    }
  }
  return [...found.values()];
}
