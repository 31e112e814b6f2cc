// The explorer's requests, and the search that combines them.
import {get, wait} from "../../common/api.js";
import {short} from "../../common/model.js";
import {fullName} from "../../common/names.js";
import {number, say} from "../../common/words.js";
import {chainsOf, matchesOnPage, parseQuery} from "./query.js";
/** @import {Block} from "#openapi" */
/** @import {Answer} from "../../common/answers.d.ts" */
/** @import {Failure} from "../../common/api.js" */
/** @import {NetworkState} from "../../common/model.js" */
/** @import {Place} from "./address.js" */
/** @import {Match} from "./query.js" */

/**
 * The result of a search. Without a match, only a search that has neither a
 * failure nor a gap shows that the ledger has no such thing.
 * @typedef {object} Findings
 * @property {Match[]} matches
 * @property {Failure[]} failures
 * @property {number[]} pending heights of matching transactions that are not
 *   final; 0: in no block
 * @property {boolean} hasGaps older blocks were not searched, or a verified
 *   block contradicts a node's report
 */

/**
 * Gets the first matching transaction, if the search continues after it.
 * @typedef {(block: Block, place: Place) => void} OnEarlyMatch
 */

const TIMEOUT_MS = 15000; // the server waits 5 s for each node that it asks
const PATIENCE_MS = 300; // after that, a search does not wait for the evaluator
const PAGES_MAX = 16; // of a list from the evaluator
const TURNS_MAX = 2000; // of a search for an id: a faulty node could go on for ever
const HEIGHTS_MAX = 10; // blocks that are read for one id
const PORTS_MAX = 10;
export const LOG_DAYS = 7;

/**
 * Return the value of a request, or its error.
 * @template Value
 * @param {Promise<Value>} request
 * @returns {Promise<{value?: Value, error?: Failure}>}
 */
export const settle = (request) =>
  request.then(
    (value) => ({value}),
    (error) => ({error}),
  );

/** @param {Failure} error */
function ignoreNotFound(error) {
  if (error.code !== "not_found") throw error;
  return /** @type {null} */ (null);
}

/**
 * Return a verified block, or null if no final block has this height yet.
 * @param {number} height
 * @param {string} [chain]
 */
export const loadBlock = (height, chain) =>
  get(`blocks/${height}`, chain && {chain}, TIMEOUT_MS).catch(ignoreNotFound);

/**
 * Return a reservation in the state that the server has verified, or null if it
 * is not live.
 * @param {string} id
 */
export const loadLive = (id) =>
  get(`reservations/${id}`).then(
    ({as_of, reservations}) => ({as_of, flight: reservations[0]}),
    ignoreNotFound,
  );

/**
 * The same for a reservation that has ended since the server started. This
 * request costs more.
 * @param {string} id
 */
export const loadEnded = (id) => get(`flights/${id}`).catch(ignoreNotFound);

/**
 * @param {string} id
 * @returns {Promise<Answer<"history/ID">>} `next` is not 0 if it is too long
 */
export async function loadHistory(id) {
  let history = await get(`history/${id}`, undefined, TIMEOUT_MS);
  for (let pages = 1; history.next && pages < PAGES_MAX; pages++) {
    const page = await get(`history/${id}`, {next: history.next}, TIMEOUT_MS);
    history = {...page, changes: [...history.changes, ...page.changes]};
  }
  return history;
}

/** @param {string} id */
export const loadAircraft = (id) => get(`aircraft/${encodeURIComponent(id)}`);

/**
 * @param {string} id
 * @returns {Promise<Answer<"aircraft-log/ID">>} from LOG_DAYS ago on
 */
export async function loadAircraftLog(id) {
  const from = Date.now() - LOG_DAYS * 24 * 3600 * 1000;
  /** @param {string} next */
  const load = (next) =>
    get(`aircraft-log/${encodeURIComponent(id)}`, {from, next}, TIMEOUT_MS);

  let log = await load("");
  for (let pages = 1; log.next && pages < PAGES_MAX; pages++) {
    const page = await load(log.next);
    log = {...page, reservations: [...log.reservations, ...page.reservations]};
  }
  return log;
}

// ---- the search ----

/**
 * Yield the heights that a node reports for a hash or a transaction's id, each
 * with its verified block, or with null if that block is not final.
 * @param {Findings} found
 * @param {string} id
 * @param {string} [chain]
 */
async function* locate(found, id, chain) {
  /** @type {Set<number>} */
  const heights = new Set();
  const hasReservation = () => found.matches.some((m) => m.place.reservation);

  for (let turns = 0, next = 0; turns < TURNS_MAX; turns++) {
    const query = {next, ...(chain && {chain})};
    const part = await get(`locate/${id}`, query, TIMEOUT_MS);
    found.hasGaps ||= part.since !== 1;
    ({next} = part);

    for (const height of part.heights) {
      if (heights.has(height) || heights.size === HEIGHTS_MAX) continue;
      heights.add(height);
      const block = height > 0 ? await loadBlock(height, chain) : null;
      yield {height, block, isLastTurn: next === 0};
    }
    if (next === 0 || hasReservation()) return;
  }
  found.hasGaps = true;
}

/**
 * Only the verified block confirms a node's report. The search continues after
 * a match, because any party can use the id of another party's transaction.
 * @param {Findings} found
 * @param {string} id
 * @param {string} chain
 * @param {OnEarlyMatch} [onEarlyMatch]
 */
async function findTransaction(found, id, chain, onEarlyMatch) {
  for await (const {height, block, isLastTurn} of locate(found, id, chain)) {
    const signers = (block?.transactions ?? [])
      .filter((tx) => tx.id === id)
      .map((tx) => tx.operator ?? short(tx.wallet));
    const place = {block: height, chain, tx: id};
    const label = () =>
      say(
        "Transaction of {0} in block {1}",
        signers.join(", "),
        number(height),
      );

    if (!block) found.pending.push(height);
    else if (signers.length === 0) found.hasGaps = true;
    else {
      found.matches.push({place, label});
      if (!isLastTurn && found.matches.length === 1)
        onEarlyMatch?.(block, place);
    }
  }
}

/**
 * @param {Findings} found
 * @param {string} hash
 * @param {string} [chain]
 */
async function findHash(found, hash, chain) {
  for await (const {height, block} of locate(found, hash, chain)) {
    if (block?.hash === hash)
      found.matches.push({
        place: {block: height, chain},
        label: () => say("Block {0}", number(height)),
      });
    else if (block) found.hasGaps = true;
  }
}

/**
 * @param {Findings} found
 * @param {string} id
 */
async function findReservation(found, id) {
  const add = () =>
    found.matches.push({
      place: {reservation: id},
      label: () => say("Reservation {0}", id),
    });
  if (await loadLive(id)) return add();

  const {value: history, error} = await settle(loadHistory(id));
  if (history ? history.changes.length > 0 : await loadEnded(id)) return add();
  if (error) throw error;
  found.hasGaps ||= history.has_gaps;
}

/**
 * @param {Findings} found
 * @param {string} name
 */
async function findPorts(found, name) {
  const {ports} = await get("ports", {search: name, limit: PORTS_MAX});
  const exact = ports.filter((port) => port.name === name.toLowerCase());

  for (const port of exact.length > 0 ? exact : ports)
    found.matches.push({
      place: {port: port.name},
      label: () => say("Port {0}", fullName(port)),
    });
}

/**
 * @param {Findings} found
 * @param {string} name
 */
async function findAircraft(found, name) {
  const {value, error} = await settle(loadAircraft(name));
  if (error?.code === "encoding") return; // no aircraft can have this id
  if (error) throw error;

  const {aircraft, operator} = value;
  if (operator || (await loadAircraftLog(name)).reservations.length > 0)
    found.matches.push({
      place: {aircraft},
      label: () => say("Aircraft {0}", aircraft),
    });
}

/**
 * @param {NetworkState} state
 * @param {string} text
 * @param {OnEarlyMatch} [onEarlyMatch]
 * @returns {Promise<Findings>}
 */
export async function search(state, text, onEarlyMatch) {
  const {id, hash, height, prefix, name} = parseQuery(text);
  const trees = chainsOf(state);
  const chains = trees.map((tree, i) => (i > 0 ? tree.network.chain : ""));
  /** @type {Findings} */
  const found = {matches: [], failures: [], pending: [], hasGaps: false};
  const isOpen = () => found.matches.length + found.pending.length === 0;
  /** @param {Promise<unknown>} step */
  const attempt = (step) => step.catch((error) => found.failures.push(error));

  // A network with two chains has each transaction in both.
  /** @param {(chain: string) => Promise<void>} find */
  async function inChains(find) {
    for (const chain of chains) if (isOpen()) await attempt(find(chain));
  }

  // A step that needs the evaluator must not delay the matches of the others.
  const evaluated = attempt(
    id
      ? findReservation(found, id)
      : name
        ? findAircraft(found, name)
        : Promise.resolve(),
  );
  await Promise.race([evaluated, wait(PATIENCE_MS)]);

  if (id)
    await inChains((chain) => findTransaction(found, id, chain, onEarlyMatch));
  if (hash) await inChains((chain) => findHash(found, hash, chain));
  if (name) await attempt(findPorts(found, name));

  const reached = trees.findIndex((tree) => height > 0 && height <= tree.top);
  // Digits that are a height also begin many hashes.
  if (reached < 0 && (prefix || (hash && isOpen())))
    found.matches.push(...matchesOnPage(state, prefix ?? hash));
  if (reached >= 0 || (height > 0 && isOpen()))
    found.matches.push({
      place: {block: height, chain: chains[reached]},
      label: () => say("Block {0}", number(height)),
    });

  if (isOpen()) await evaluated;
  return found;
}
