// The part of the ledger that a tab has: a few ports, and their reservations.
// A network can have thousands of ports and millions of reservations.
//
// Whole blocks keep the reservations up to date. If the stream skips some, the
// view asks for the changes at its ports.
import {get, wait} from "./api.js";
import {isWhole} from "./model.js";
/** @import {Port} from "#openapi" */
/** @import {Answer, Query} from "./answers.d.ts" */
/** @import {ModelEvent} from "./model.js" */

/** @typedef {Pick<Query<"ports">, "search" | "box" | "skip">} Search */

/** @typedef {Answer<"ports"> & {search?: Search}} LoadedPorts */

/**
 * @typedef {Pick<Answer<"reservations">, "as_of" | "reservations"> & {horizon?:
 *   number}} LoadedReservations
 */

/**
 * @typedef {{ports: LoadedPorts, reservations: LoadedReservations}} LoadedView
 */

export const PORTS_SHOWN = 32;
const MINUTE = 60 * 1000;
const AHEAD_MS = 75 * MINUTE;
const RENEW_MS = 10 * MINUTE; // the timetable shows the next hour
const PAUSE_MS = 200; // time between two loads, while somebody types
const CHANGES_MS = 500; // time between two questions for changes
const PORTS_MS = 3000; // the same for the pads, which any block can close
const AGAIN_MS = 3000; // the same after a failure
const ITEM_MS = 5; // more time for each reservation of an answer: 120 kB/s

/**
 * @param {{view: {total?: number}}} state
 * @returns {boolean}
 */
export const isLarge = (state) => state.view.total > PORTS_SHOWN;

/**
 * Return the parameter of a request for these ports.
 * @param {Port[]} ports
 * @returns {{port: string[]}}
 */
export const named = (ports) => ({port: ports.map((port) => port.name)});

/** @param {Search} search */
const getPorts = async (search) => ({
  ...(await get("ports", {...search, limit: PORTS_SHOWN})),
  search,
});

/**
 * Return the ports' reservations: all of a small network if one answer has room
 * for them, or else those that start before `horizon`. `as_of` is the block of
 * the first answer. The changes after that block bring the others up to date.
 * @param {LoadedPorts} ports
 * @returns {Promise<LoadedReservations>}
 */
async function getReservations({ports, total, as_of}) {
  if (ports.length === 0) return {as_of, reservations: []};
  const all = total <= PORTS_SHOWN && (await get("reservations", named(ports)));
  if (all && !all.more) return all;

  const query = {...named(ports), to: Date.now() + AHEAD_MS};
  const near = await get("reservations", query);
  for (let {next} = near; next;) {
    const part = await get("reservations", {...query, after: next});
    near.reservations.push(...part.reservations);
    ({next} = part);
  }
  return {...near, horizon: query.to};
}

/** @param {Search} search */
async function getView(search) {
  const ports = await getPorts(search);
  return {ports, reservations: await getReservations(ports)};
}

/**
 * onEvent(type, data): a `view`, `ports` or `changes` event for model.js. Return
 *   get(): load the view for a `start` event
 *   look(search): show other ports
 *   take(type, data): take the events that model.js gets
 * @param {(...event: ModelEvent) => void} onEvent
 */
export function createView(onEvent) {
  /** @type {Search} */
  let search = {};
  /** @type {LoadedPorts | null} */
  let shown = null;
  /** @type {number | undefined} */
  let horizon; // the answer with the ports; see above
  let height = 0; // the tab has all changes up to this block
  let newest = 0; // height of the last block that came
  let renewAt = Infinity,
    changesAt = 0,
    portsAt = 0;
  let reloadAt = 0; // earliest load in place of changes that are too many
  let lookedAt = 0;
  let starts = 0,
    isBusy = false;

  /** @param {LoadedView} view */
  function begin({ports, reservations}) {
    shown = ports;
    ({
      horizon,
      as_of: {height},
    } = reservations);
    renewAt = (ports.search ?? search) === search ? Date.now() + RENEW_MS : 0;
    reloadAt =
      Date.now() + AGAIN_MS + ITEM_MS * reservations.reservations.length;
    changesAt = 0;
    portsAt = Date.now() + PORTS_MS;
  }

  /** @param {() => boolean} isCurrent */
  async function loadView(isCurrent) {
    const view = await getView(search);
    if (!isCurrent()) return;
    begin(view);
    onEvent("view", view);
  }

  /** @param {() => boolean} isCurrent */
  async function loadChanges(isCurrent) {
    const answer = await get("changes", {
      ...named(shown.ports),
      from: height + 1,
      ...(horizon && {to: horizon}),
    });
    if (!isCurrent()) return;

    changesAt = Date.now() + CHANGES_MS + ITEM_MS * answer.changes.length;
    if (!answer.complete) {
      renewAt = Math.min(renewAt, reloadAt);
      changesAt = Infinity;
      return;
    }
    height = Math.max(height, answer.as_of.height);
    onEvent("changes", {height, changes: answer.changes});
  }

  /** @param {() => boolean} isCurrent */
  async function loadPorts(isCurrent) {
    const ports = await getPorts(shown.search ?? search);
    /** @param {LoadedPorts} ports */
    const text = ({total, found, ports: list}) =>
      JSON.stringify([total, found, list]);
    if (!isCurrent()) return;

    portsAt = Date.now() + PORTS_MS + text(ports).length / 20; // 20 kB/s
    if (String(named(ports.ports).port) !== String(named(shown.ports).port))
      renewAt = 0;
    else if (text(ports) !== text(shown)) onEvent("ports", ports);
    shown = {...ports, ports: renewAt === 0 ? shown.ports : ports.ports};
  }

  // Return the load that is due, or null.
  function next() {
    const now = Date.now();
    if (shown && now < lookedAt) renewAt = 0; // the clock was set back
    lookedAt = now;
    if (now >= renewAt) return loadView;
    if (shown?.ports.length > 0 && height < newest && now >= changesAt)
      return loadChanges;

    // A pad can become usable again without a block.
    const mayDiffer =
      shown?.as_of.height < newest ||
      shown?.ports.some((port) => port.without_pad.length > 0);
    return mayDiffer && now >= portsAt ? loadPorts : null;
  }

  async function work() {
    for (let load; !isBusy && (load = next()); isBusy = false) {
      const own = starts;
      isBusy = true;
      await load(() => own === starts).then(
        () => wait(PAUSE_MS),
        () => wait(AGAIN_MS),
      ); // stream.js says what is wrong
    }
  }

  /** @param {[...ModelEvent]} options */
  function take(...[type, data]) {
    if (type === "start") {
      starts++;
      begin(data);
      newest = height;
    } else if (type === "block") {
      newest = data.height;
      if (newest === height + 1 && isWhole(data)) height = newest;
    }
    work(); // the nodes' reports come every second
  }

  /** @param {Search} wanted */
  function look(wanted) {
    search = wanted;
    renewAt = 0;
    work();
  }

  return {get: () => getView(search), look, take};
}
