// The addresses of the explorer, like ?block=12&chain=side. An address is only
// the query of the page's URL, so it never has the demo's token.
import {el} from "../../common/dom.js";
/** @import {Child} from "../../common/dom.js" */

/**
 * What the explorer shows.
 * @typedef {object} Place
 * @property {string} [q] a search, as typed
 * @property {number} [block] a height
 * @property {string} [chain] the block's chain; none: that of the server
 * @property {string} [hash] the first digits of the block's hash
 * @property {string} [tx] the id of a transaction in the block
 * @property {string} [reservation] its id; with `block`: the transaction that
 *   has changed it there
 * @property {string} [cause] the operation that has made that change
 * @property {string} [aircraft]
 * @property {string} [port]
 */

/**
 * @param {Place} place
 * @returns {string}
 */
export const addressOf = (place) =>
  "?" +
  new URLSearchParams(
    Object.entries(place)
      .filter(([, value]) => value)
      .map(([name, value]) => [name, String(value)]),
  );

/**
 * Return the place of a URL's query, or null if it names none. A malformed
 * height or id becomes a search, which explains what is wrong.
 * @param {string} query
 * @returns {Place | null}
 */
export function placeOf(query) {
  const {q, block, chain, hash, tx, reservation, cause, aircraft, port} =
    Object.fromEntries(new URLSearchParams(query));
  /** @param {string} [text] */
  const lower = (text) => text?.toLowerCase();

  if (/^[1-9]\d{0,14}$/.test(block))
    return {
      block: Number(block),
      chain,
      hash: lower(hash),
      tx: lower(tx),
      reservation: lower(reservation),
      cause,
    };
  if (/^[\da-f]{32}$/i.test(reservation))
    return {reservation: lower(reservation)};
  if (aircraft) return {aircraft};
  if (port) return {port};

  const text = q || tx || reservation || block;
  return text ? {q: text} : null;
}

/**
 * Return the place of a text in the search field, or null. A pasted URL can
 * contain the demo's token, which must not become a part of an address.
 * @param {string} text
 * @returns {Place | null}
 */
export function placeOfText(text) {
  const address = /https?:\/\/\S+/i.exec(text)?.[0];
  if (!address) return text.trim() ? {q: text.trim()} : null;

  const url = URL.parse(address);
  return url && (placeOf(url.search) ?? {q: url.origin});
}

/**
 * Describe a link. explorer.js follows it without loading the page again.
 * @param {Place} place
 * @param {...Child} content
 * @returns {Child}
 */
export const link = (place, ...content) =>
  el("a", {href: addressOf(place)}, content);
