// The flights of this tab's operator, kept up to date for all views.
import {ask, queryText} from "../common/api.js";
import {groupBy} from "../common/lists.js";
import {watchTopics} from "./link.js";
import {loadClock} from "./local.js";
import {hasKey} from "./party.js";
import {withToken} from "./session.js";
import {states} from "./wire.js";
/** @import {FlightChange, State} from "#openapi" */
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Failure} from "../common/api.js" */
/** @import {Op} from "./codec.mjs" */
/** @import {VerifiedBlock} from "./ledger.js" */
/** @import {Desk} from "./main.js" */
/** @import {Entry} from "./outbox.js" */
/** @import {OpReceipt, Receipt} from "./wire.js" */

/**
 * A reservation as /api/v1/flights has it: the server's word, without a proof.
 * proofOf() looks for one in a verified block.
 * @typedef {import("#openapi").Flight} Row
 */

/**
 * A flight, with the take-off first, or a single slot.
 * @typedef {{id: string, legs: Row[]}} Flight
 */

/**
 * An operation, and what became of it.
 * @typedef {Op & OpReceipt} OpOutcome
 */

/**
 * @typedef {object} Proof
 * @property {string} state
 * @property {string} [signer] the key that has got the grant
 * @property {{price: number, currency: string} | null} [price] null if the
 *   receipt lacks it
 */

/** @typedef {ReturnType<typeof openList>} FlightList */

const ROWS_MAX = 20000;
const AGAIN_MS = 2000; // after a failure
const ENDED = states.slice(states.indexOf("released"));
const ENDING = ["cancel", "end_flight"]; // they end a reservation as cancelled
const PRICED = ["reserve", "reservation", "amend"]; // their receipt has the whole price

/**
 * @param {{state?: State}} row
 * @returns {boolean}
 */
export const isLive = (row) => !ENDED.includes(row.state);

/**
 * The address names the half that ends last, so it works during the whole
 * flight.
 * @param {Flight} flight
 * @returns {string}
 */
export const pilotAddress = ({legs}) =>
  "#pilot?reservation=" + encodeURIComponent(legs.findLast(isLive).reservation);

/** @param {OpOutcome} outcome */
const isGrant = ({code, details}) =>
  code === "granted" && ["granted", "priced"].includes(details?.type);

/**
 * @param {{ops: Op[], receipt?: Receipt}} tx
 * @returns {OpOutcome[]}
 */
export const outcomesOf = ({ops, receipt}) =>
  receipt.ops.map((outcome, i) => ({...ops[i], ...outcome}));

/**
 * A landing loses its `pair` when its take-off ends, so an ended half may name
 * the other one alone.
 * @param {Map<string, Row>} rows
 * @returns {Flight[]}
 */
export function joinHalves(rows) {
  /** @type {Map<Row, Row>} */
  const halves = new Map();
  for (const row of rows.values()) {
    const other = rows.get(row.pair);
    if (
      other &&
      other !== row &&
      (other.pair === row.reservation ||
        (!isLive(row) && other.pair === null && !halves.has(other)))
    )
      halves.set(row, other).set(other, row);
  }

  /** @param {Row} row */
  const rank = ({movement}) => Number(movement !== "departure");
  /** @type {Map<string, Flight>} */
  const flights = new Map();
  for (const row of rows.values()) {
    const other = halves.get(row);
    const legs = (halves.get(other) === row ? [row, other] : [row]).sort(
      (a, b) => rank(a) - rank(b) || a.reservation.localeCompare(b.reservation),
    );
    flights.set(legs[0].reservation, {id: legs[0].reservation, legs});
  }
  return [...flights.values()].sort(
    (a, b) => a.legs[0].start - b.legs[0].start,
  );
}

/**
 * Return a proof if a receipt in the block grants this very window.
 * @param {VerifiedBlock} block
 * @param {Row} row
 * @param {string} [spare] the aircraft that has got the flight since then
 * @returns {Proof | null}
 */
function findGrant({txs}, row, spare) {
  const grant = txs
    .flatMap((tx) => outcomesOf(tx).map((op) => ({...op, signer: tx.wallet})))
    .findLast((op) => op.reservation === row.reservation && isGrant(op));
  const aircraft = spare ?? grant?.fields.aircraft;
  if (
    !grant ||
    (aircraft && aircraft !== row.aircraft) ||
    /** @type {const} */ (["port", "pad", "start", "end"]).some(
      (name) => grant.details[name] !== row[name],
    )
  )
    return null;
  const {state, price = 0, currency = ""} = grant.details;
  return {
    state: states[state],
    signer: grant.signer,
    price: PRICED.includes(grant.name) ? {price, currency} : null,
  };
}

/**
 * Return the aircraft to which the block gives a flight with these halves.
 * @param {VerifiedBlock} block
 * @param {string[]} ids
 * @returns {string | undefined}
 */
const findSpare = ({txs}, ids) =>
  txs
    .flatMap(outcomesOf)
    .findLast(
      (op) =>
        op.name === "reassign" && isGrant(op) && ids.includes(op.reservation),
    )?.fields.aircraft;

/**
 * @param {VerifiedBlock} block
 * @param {string[]} ids
 * @returns {Proof | null}
 */
function findCancel({txs}, ids) {
  return txs
    .flatMap(outcomesOf)
    .some(
      ({name, code, reservation}) =>
        ENDING.includes(name) &&
        code === "granted" &&
        ids.includes(reservation),
    )
    ? {state: "cancelled"}
    : null;
}

/**
 * Watch the operator's flights. Return a function that limits this to the
 * aircraft of a reservation, until its signal is aborted.
 * @param {Desk} desk
 * @param {() => void} changed
 * @returns {(id: string, signal: AbortSignal) => void}
 */
function watchFlights(desk, changed) {
  const watch = watchTopics(changed);
  /** @type {Map<AbortSignal, string>} */
  const chosen = new Map();
  const renew = () =>
    watch(
      chosen.size > 0
        ? [...chosen.values()]
        : ["flights/" + desk.party.key.hex],
    );

  renew();
  return (id, signal) => {
    chosen.set(signal, "flight/" + id);
    signal.addEventListener("abort", () => chosen.delete(signal) && renew());
    renew();
  };
}

/** @param {Desk} desk */
function openList(desk) {
  /** @type {Set<() => void>} */
  const watchers = new Set();
  /** @type {Map<string, Proof | null | undefined>} */
  const proofs = new Map(); // by what the server claims; undefined: being checked
  /** @type {Map<string, Partial<Row>>} */
  const own = new Map(); // by id: what this tab's verified transactions have changed
  /** @type {Set<string>} */
  const ports = new Set(); // their clocks are loaded
  /** @type {Map<string, Row>} */
  let rows = new Map();
  /** @type {Map<string, Flight>} */
  let byId = new Map(); // by the id of each half
  /** @type {Map<string | null, Flight[]>} */
  let byAircraft = new Map();
  /** @type {string | null} */
  let cursor = null;
  /** @type {Promise<void> | null} */
  let loading = null;
  let isWanted = false;
  /**
   * @type {{flights: Flight[] | null, isComplete: boolean, problem: Failure |
   *   null}}
   */
  const list = {flights: null, isComplete: false, problem: null};

  const report = () => watchers.forEach((watcher) => watcher());

  /**
   * A server that is behind, or lies, must not undo what this tab has verified.
   * @param {Row} row
   * @returns {Row}
   */
  function correct(row) {
    const isCancelled = [row.reservation, row.pair].some(
      (id) => own.get(id)?.state === "cancelled",
    );
    const known = own.get(row.reservation);
    return isCancelled && isLive(row)
      ? {...row, ...own.get(row.pair), ...known, state: "cancelled"}
      : known?.version > row.version
        ? {...row, ...known}
        : row;
  }

  function rebuild() {
    list.flights = joinHalves(
      new Map([...rows].map(([id, row]) => [id, correct(row)])),
    );
    byId = new Map();
    for (const flight of list.flights)
      flight.legs.forEach(({reservation}) => byId.set(reservation, flight));
    byAircraft = groupBy(list.flights, ({legs}) => legs[0].aircraft);
    report();
  }

  async function loadPages() {
    let loaded = new Map(rows);
    let after = cursor;
    let hasChanged = false;
    /** @type {Answer<"flights">} */
    let answer;
    do {
      const {key} = desk.party;
      const query = queryText({operator: key.hex, ...(after && {after})});
      answer = await withToken(key, (options) =>
        ask("flights?" + query, options),
      );
      if (answer.begins) loaded = new Map();
      answer.flights.forEach((row) => loaded.set(row.reservation, row));
      hasChanged ||= answer.begins || answer.flights.length > 0;
      after = answer.next;
    } while (
      answer.more &&
      answer.flights.length > 0 &&
      loaded.size < ROWS_MAX
    );

    dropOldest(loaded);
    [rows, cursor] = [loaded, after];
    hasChanged ||= list.problem !== null;
    Object.assign(list, {isComplete: !answer.more, problem: null});
    if (hasChanged) rebuild();
  }

  /**
   * A page stays open for days.
   * @param {Map<string, Row>} loaded
   */
  function dropOldest(loaded) {
    for (const [id, row] of loaded) {
      if (loaded.size > ROWS_MAX / 2 && !isLive(row)) loaded.delete(id);
    }
    if (proofs.size > ROWS_MAX) proofs.clear();
  }

  function refresh() {
    isWanted = true;
    return (loading ??= load());
  }

  async function load() {
    while (isWanted) {
      isWanted = false;
      await loadPages().catch((error) => {
        list.problem = error;
        setTimeout(refresh, AGAIN_MS);
        isWanted = false;
        report();
      });
    }
    loading = null;
  }

  /** @param {Entry} entry */
  function takeEntry({wallet, state, ops, receipt, height}) {
    if (wallet !== desk.party.key.hex || state !== "granted") return;
    for (const op of outcomesOf({ops, receipt})) {
      if (op.name === "cancel") {
        own.set(op.reservation, {
          state: "cancelled",
          change: /** @type {FlightChange} */ ({height, time: Date.now()}),
        });
      } else if (["amend", "extend"].includes(op.name)) {
        const {pad, start, end, version} = op.details;
        own.set(op.reservation, {pad, start, end, version, granted_in: height});
      }
    }
    if (list.flights) rebuild();
    refresh();
  }

  /**
   * Return what a verified block proves about a row of a flight: null if it
   * proves nothing, or undefined until the watchers are called.
   * @param {Row} row
   * @param {Pick<Flight, "legs">} flight
   * @returns {Proof | null | undefined}
   */
  function proofOf(row, {legs}) {
    const isCancelled = row.state === "cancelled";
    const height = isCancelled ? row.change?.height : row.granted_in;
    const claim = [
      row.reservation,
      isCancelled,
      height,
      row.reassigned_in,
      row.port,
      row.pad,
      row.start,
      row.end,
      row.aircraft,
    ].join();
    const known = proofs.get(claim);
    if (known?.signer && !hasKey(desk.party, known.signer)) return null;
    if (proofs.has(claim)) return known;

    proofs.set(claim, undefined);
    desk.ledger
      .block(height)
      .then(async (block) => {
        const ids = legs.map((leg) => leg.reservation);
        if (isCancelled) return findCancel(block, ids);

        const spare =
          row.reassigned_in >= height
            ? findSpare(await desk.ledger.block(row.reassigned_in), [
                ...ids,
                row.pair,
              ])
            : undefined;
        return findGrant(block, row, spare);
      })
      .catch(
        /** @returns {null} */ ({code}) => {
          if (code !== "not_found")
            setTimeout(() => proofs.delete(claim) && report(), 5 * AGAIN_MS);
          return null;
        },
      )
      .then((proof) => {
        proofs.set(claim, proof);
        report();
      });
    return undefined;
  }

  /**
   * Load the clocks of these rows' ports. The watchers are called then.
   * @param {{port?: string}[]} legs
   */
  function needClocks(legs) {
    for (const {port} of legs.filter((leg) => !ports.has(leg.port))) {
      ports.add(port);
      loadClock(port).then(report, () => ports.delete(port));
    }
  }

  /** @type {Promise<void>} */
  const answered = new Promise((resolve) =>
    watchers.add(() => (list.flights || list.problem) && resolve()),
  );
  const loaded = () =>
    answered.then(() => list.flights ?? Promise.reject(list.problem));

  const focus = watchFlights(desk, refresh);
  desk.on("party", report);
  desk.outbox.watch(takeEntry);
  document.addEventListener("visibilitychange", refresh);
  refresh();

  return Object.assign(list, {
    proofOf,
    needClocks,
    loaded,
    refresh,
    focus,
    /** @param {() => void} watcher */
    watch: (watcher) => watchers.add(watcher),
    /** @param {string} id */
    rowOf: (id) => rows.get(id),
    /** @param {string} id */
    flightOf: (id) => byId.get(id),
    /** @param {string | null} aircraft */
    ofAircraft: (aircraft) => byAircraft.get(aircraft) ?? [],
  });
}

/** @type {FlightList | null} */
let opened = null;

/**
 * Return the one list of this tab:
 *   flights       in order of start; null until the first answer
 *   isComplete    false: the operator has more rows than a page keeps
 *   problem       the error of the last request, or null
 *   loaded()      a promise of `flights`, which fails until an answer has come
 *   refresh()     a promise that the list has been loaded again
 *   focus(id, signal)  meanwhile, other aircraft's flights may be a minute old
 *   watch(fn), rowOf(id), flightOf(id), ofAircraft(aircraft),
 *   proofOf(row, flight), needClocks(rows)
 * @param {Desk} desk
 * @returns {FlightList}
 */
export const flightList = (desk) => (opened ??= openList(desk));
