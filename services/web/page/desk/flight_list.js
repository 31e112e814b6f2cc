// The flights of this tab's operator, kept up to date for all views.
//
// A row is a reservation as /api/v1/flights has it: the server's word, without a
// proof. proofOf() looks for one in a verified block.
import {get} from "../common/api.js";
import {loadClock} from "./local.js";
import {states} from "./wire.js";

const ROWS_MAX = 20000;
const AGAIN_MS = 2000; // after a failure
const ENDED = states.slice(states.indexOf("released"));
const ENDING = ["cancel", "end_flight"]; // they end a reservation as cancelled
const PRICED = ["reserve", "reservation", "amend"]; // their receipt has the whole price

export const isLive = (row) => !ENDED.includes(row.state);

// The address names the half that ends last, so it works during the whole flight.
export const pilotAddress = ({legs}) =>
  "#pilot?reservation=" + encodeURIComponent(legs.findLast(isLive).reservation);

const isGrant = ({code, details}) =>
  code === "granted" && ["granted", "priced"].includes(details?.type);

// Return {name, fields, code, reservation, details} of each operation of a
// transaction.
export const outcomesOf = ({ops, receipt}) =>
  receipt.ops.map((outcome, i) => ({...ops[i], ...outcome}));

// Return flights: {id, legs}, the take-off first. A landing loses its `pair` when
// its take-off ends, so an ended half may name the other one alone.
function joinHalves(rows) {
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

  const rank = ({movement}) => Number(movement !== "departure");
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

// Return {state, price} if the operator's receipt in the block grants this very
// window, or null. price: {price, currency}, or null if the receipt lacks it.
function findGrant({txs}, wallet, row) {
  const grant = txs
    .filter((tx) => tx.wallet === wallet)
    .flatMap(outcomesOf)
    .findLast((op) => op.reservation === row.reservation && isGrant(op));
  if (
    !grant ||
    (grant.fields.aircraft && grant.fields.aircraft !== row.aircraft) ||
    ["port", "pad", "start", "end"].some(
      (name) => grant.details[name] !== row[name],
    )
  )
    return null;
  const {state, price = 0, currency = ""} = grant.details;
  return {
    state: states[state],
    price: PRICED.includes(grant.name) ? {price, currency} : null,
  };
}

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

function openList(desk) {
  const watchers = new Set();
  const proofs = new Map(); // by what the server claims; undefined: being checked
  const own = new Map(); // by id: what this tab's verified transactions have changed
  const ports = new Set(); // their clocks are loaded
  let rows = new Map(),
    cursor = null;
  let isLoading = false,
    isWanted = false;
  const list = {flights: null, isComplete: false, problem: null};

  const report = () => watchers.forEach((watcher) => watcher());

  // A server that is behind, or lies, must not undo what this tab has verified.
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
    report();
  }

  async function loadPages() {
    let loaded = new Map(rows),
      after = cursor,
      hasChanged = false,
      answer;
    do {
      answer = await get("flights", {
        operator: desk.party.hex,
        ...(after && {after}),
      });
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

  // A page stays open for days.
  function dropOldest(loaded) {
    for (const [id, row] of loaded) {
      if (loaded.size > ROWS_MAX / 2 && !isLive(row)) loaded.delete(id);
    }
    if (proofs.size > ROWS_MAX) proofs.clear();
  }

  async function refresh() {
    isWanted = true;
    if (isLoading) return;
    for (isLoading = true; isWanted;) {
      isWanted = false;
      await loadPages().catch((error) => {
        list.problem = error;
        setTimeout(refresh, AGAIN_MS);
        isWanted = false;
        report();
      });
    }
    isLoading = false;
  }

  function takeEntry({wallet, state, ops, receipt, height}) {
    if (wallet !== desk.party.hex || state !== "granted") return;
    for (const op of outcomesOf({ops, receipt})) {
      if (op.name === "cancel") {
        own.set(op.reservation, {
          state: "cancelled",
          change: {height, time: Date.now()},
        });
      } else if (["amend", "extend"].includes(op.name)) {
        const {pad, start, end, version} = op.details;
        own.set(op.reservation, {pad, start, end, version, granted_in: height});
      }
    }
    if (list.flights) rebuild();
    refresh();
  }

  // Return what a verified block proves about a row of a flight: {state, price},
  // null if it proves nothing, or undefined until the watchers are called.
  function proofOf(row, {legs}) {
    const isCancelled = row.state === "cancelled";
    const height = isCancelled ? row.change?.height : row.granted_in;
    const claim = [
      row.reservation,
      isCancelled,
      height,
      row.port,
      row.pad,
      row.start,
      row.end,
      row.aircraft,
    ].join();
    if (proofs.has(claim)) return proofs.get(claim);

    proofs.set(claim, undefined);
    desk.ledger
      .block(height)
      .then((block) =>
        isCancelled
          ? findCancel(
              block,
              legs.map((leg) => leg.reservation),
            )
          : findGrant(block, desk.party.hex, row),
      )
      .catch(({code}) => {
        if (code !== "not_found")
          setTimeout(() => proofs.delete(claim) && report(), 5 * AGAIN_MS);
        return null;
      })
      .then((proof) => {
        proofs.set(claim, proof);
        report();
      });
    return undefined;
  }

  // Load the clocks of these rows' ports. The watchers are called then.
  function needClocks(legs) {
    for (const {port} of legs.filter((leg) => !ports.has(leg.port))) {
      ports.add(port);
      loadClock(port).then(report, () => ports.delete(port));
    }
  }

  const answered = new Promise((resolve) =>
    watchers.add(() => (list.flights || list.problem) && resolve()),
  );
  const loaded = () =>
    answered.then(() => list.flights ?? Promise.reject(list.problem));

  desk.on("change", refresh);
  desk.outbox.watch(takeEntry);
  document.addEventListener("visibilitychange", refresh);
  refresh();

  return Object.assign(list, {
    proofOf,
    needClocks,
    loaded,
    watch: (watcher) => watchers.add(watcher),
    rowOf: (id) => rows.get(id),
    flightOf: (id) =>
      list.flights?.find(({legs}) =>
        legs.some((leg) => leg.reservation === id),
      ),
  });
}

let opened = null;

// Return the one list of this tab:
//   flights       in order of start; null until the first answer
//   isComplete    false: the operator has more rows than a page keeps
//   problem       the error of the last request, or null
//   loaded()      a promise of `flights`, which fails until an answer has come
//   watch(fn), rowOf(id), flightOf(id), proofOf(row, flight), needClocks(rows)
export const flightList = (desk) => (opened ??= openList(desk));
