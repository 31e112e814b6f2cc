// The list of forks, elections and alarms, newest first.
//
// The server reports a fork once, at the first block of the new branch. The
// fork stays one item: a reorganisation adds the nodes that abandoned a branch.
/** @import {Happening} from "#openapi" */
/** @import {HappeningType} from "./feed.js" */
/** @import {Stamped} from "./model.js" */

/**
 * A healed fork has `left`, `depth` and `losers`: the first block and the
 * length of the abandoned branch, and the nodes that had it.
 * @typedef {Happening & {kind: string, at: number, key?: string, losers?:
 *   string[], namesChain?: boolean}} News
 */

const NEWS_MAX = 60;

/**
 * Return a fork after a node has reverted its blocks up to the height `top`.
 * @param {News} fork
 * @param {string} node
 * @param {number} top
 * @returns {News}
 */
const healed = (fork, node, top) => ({
  ...fork,
  depth: Math.max(fork.depth ?? 0, top - fork.height + 1),
  losers: [...new Set([...(fork.losers ?? []), node])],
});

/**
 * @param {News[]} news
 * @param {News} item a reorganisation
 * @returns {News[]}
 */
function addReorganisation(news, item) {
  const {chain, node, left} = item;
  const height = item.above + 1;
  const top = item.above + item.depth;
  const forks = news.filter(
    (had) => had.kind === "fork" && had.chain === chain,
  );
  const open = forks.filter((fork) => !fork.losers && fork.height === height);
  const own =
    forks.find((fork) => fork.left === left) ??
    open.find((fork) => fork.hash === left) ??
    open.at(-1);

  // A fork within the abandoned branch ends with that branch.
  const inner = forks.filter(
    (fork) =>
      !fork.losers &&
      fork.node === node &&
      fork.height > height &&
      fork.height <= top,
  );
  const updated = news.map((had) => {
    if (had === own) return healed({...had, left}, node, top);
    return inner.includes(had) ? healed(had, node, top) : had;
  });

  // The fork can be older than the events that the page has received.
  return own
    ? updated
    : [healed({...item, kind: "fork", height}, node, top), ...updated];
}

/**
 * Return the list with an event. A repeated event changes nothing.
 * @param {News[]} news
 * @param {Stamped<[HappeningType, Happening]>} event
 * @param {boolean} hasTwoChains
 * @returns {News[]}
 */
export function addNews(news, {type, data, at}, hasTwoChains) {
  /** @type {News} */
  const item = {
    ...data,
    kind: type,
    at,
    key: [type, data.time, data.node, data.number].join(),
    namesChain: hasTwoChains && "chain" in data,
  };

  // The first connection to a node is no news.
  const isFirst =
    type === "node" &&
    item.up &&
    !news.some((had) => had.kind === "node" && had.node === item.node);
  if (isFirst || (type === "role" && item.role !== "leader")) return news;
  if (news.some((had) => had.key === item.key)) return news;

  const all =
    type === "reorganisation" ? addReorganisation(news, item) : [item, ...news];
  return all.slice(0, NEWS_MAX);
}
