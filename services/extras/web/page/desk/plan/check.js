// Refuse a plan that does more than its request asks for. The server makes the plan,
// and may lie, so this check reads the decoded operations, and none of the plan's
// claims about them. It sets bounds, and chooses nothing.
//
// This file has no DOM, requests or imports: tests/unit/extras/web/plan_check.mjs runs it.
/** @import {OperationFields} from "#messages" */
/** @import {Plan, PlanRequest, PlanWish, Port} from "#openapi" */
/** @import {Op} from "../codec.mjs" */
/** @import {Flight, Row} from "../flight_list.js" */
/** @import {Clock} from "../local.js" */

/** @typedef {Omit<PlanRequest, "wallet">} Request */

/**
 * The company's flights as the board shows them, in order of start.
 * @typedef {object} Known
 * @property {Flight[]} flights
 * @property {(row: Row) => boolean} isLive
 * @property {(port: string) => Pick<Clock, "date" | "time" | "at">} clockOf
 * @property {(port: string) => Pick<Port, "before" | "after" | "duration">} [portOf]
 *   excessOf() needs it for the port of each amended reservation
 * @property {(landing: {start: number}, takeOff: Row) => boolean} isNight
 */

/** @typedef {Pick<OperationFields, "aircraft" | "port" | "pad" | "start" | "end">} Window */

/**
 * It can copy a flight that may have got other times (`isVague`), or another
 * destination and alternate (`isDiverted`). Only the server has the booked ones.
 * @typedef {PlanWish & {isVague?: boolean, isDiverted?: boolean}} Wish
 */

/**
 * An operation, with the booked reservation that it names.
 * @typedef {Op & {row?: Row, flight?: Flight}} Step
 */

/**
 * @typedef {object} Case
 * @property {Request} request
 * @property {Step[][]} txs
 * @property {Step[]} steps of all transactions
 * @property {Set<Flight>} changeable
 * @property {Wish[]} wishes all flights that may be booked
 * @property {Row[]} before the live reservations
 * @property {Map<Row | Step, Window>} after those after the plan, and the new windows
 */

const MINUTE = 60000;
const DAY = 1440 * MINUTE;
const REPEATS_MAX = 400; // days from a flight to its last copy
const OPS_MAX = 64; // of a transaction
const ENDED_LISTED = 512; // ENDED_OWN_MAX of model/flight_index.h
const UNUSED = [
  "held",
  "confirmed",
  "cancelled",
  "revoked",
  "preempted",
  "expired",
];
const ANY_PRICE = 1e12;
const LIMITS = /** @type {const} */ ([
  "price_max",
  "hourly_max",
  "alternate_price_max",
  "alternate_hourly_max",
]);
// Each action can also `amend` and `extend`, for the turnarounds.
/** @type {Record<Request["action"], string[]>} */
const OPERATIONS = {
  book: ["reserve"],
  import: ["reserve", "cancel", "reassign", "split", "join"],
  repeat: ["reserve"],
  rebook: ["reserve"],
  delay: ["split", "join"],
  amend: [],
  cancel: ["cancel"],
  reassign: ["reassign"],
};

/** @param {Uint8Array} bytes */
const idOf = (bytes) =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
/** @param {{port?: string}[]} halves */
const routeOf = (halves) => halves.map(({port}) => port).join(" ");
/** @param {Row} row */
const hasSlot = ({state}) => state !== "waitlisted";
/** @param {Window} window */
const lengthOf = ({start, end}) => end - start;
/**
 * @param {Step[]} steps
 * @param {...string} names
 */
const named = (steps, ...names) =>
  steps.filter(({name}) => names.includes(name));

/**
 * @param {{reservation: string}} selected
 * @param {Known} known
 */
const flightWith = ({reservation}, {flights}) =>
  flights.find(({legs}) => legs.some((leg) => leg.reservation === reservation));

/**
 * True if each item can have a fitting place of its own. An earlier item gives up its
 * place if it finds another one (Kuhn's algorithm).
 * @template Item, Place
 * @param {Item[]} items
 * @param {Place[]} places
 * @param {(item: Item, place: Place) => boolean} fits
 */
function matchesAll(items, places, fits) {
  /** @type {Item[]} */
  const owners = [];
  /** @type {(item: Item, tried: Set<number>) => boolean} */
  const settle = (item, tried) => {
    let at = places.findIndex((place, i) => !owners[i] && fits(item, place));
    if (at < 0)
      at = places.findIndex(
        (place, i) =>
          !tried.has(i) && fits(item, place) && settle(owners[i], tried.add(i)),
      );
    if (at >= 0) owners[at] = item;
    return at >= 0;
  };
  return items.every((item) => settle(item, new Set()));
}

// ---- the request's bounds ----

/**
 * A row has only its last setback, and none from before its server's start.
 * @param {Flight} flight
 */
function mayBeDiverted({legs}) {
  const {state, version, airborne, setback, booked_in} = legs.at(-1);
  return (
    airborne ||
    !UNUSED.includes(state) ||
    (version > 1 && (Boolean(setback) || !booked_in))
  );
}

/**
 * True if two flights can have been booked for the same aircraft and ports.
 * @param {Flight} a
 * @param {Flight} b
 */
const isSameLine = (a, b) =>
  a.legs[0].aircraft === b.legs[0].aircraft &&
  a.legs[0].port === b.legs[0].port &&
  (routeOf(a.legs) === routeOf(b.legs) || [a, b].some(mayBeDiverted));

/**
 * Return the flights from a take-off until the end of each aircraft's working day.
 * @param {Row} first
 * @param {Known} known
 */
function restOfDay(first, {flights, clockOf, isNight}) {
  const {date} = clockOf(first.port);
  // The server can know a landing's take-off that it no longer lists.
  const from = first.start - (first.movement === "arrival" ? DAY / 4 : 0);
  /** @type {Map<string, Row>} */
  const landings = new Map(); // by aircraft
  return flights.filter(({legs}) => {
    const [{aircraft, start}] = legs;
    if (start < first.start) return start >= from;
    if (start > first.start + DAY) return false;
    const isIn =
      date(start) === date(first.start) ||
      !isNight(landings.get(aircraft) ?? first, {...first, start});
    if (isIn) landings.set(aircraft, legs.at(-1));
    return isIn;
  });
}

/**
 * Count to the nearest day, because a delay can cross midnight.
 * @param {Flight} model
 * @param {Flight} copy
 */
const daysBetween = (model, copy) =>
  Math.round((copy.legs[0].start - model.legs[0].start) / DAY);

/**
 * Return a flight's possible copies on later days. A delayed flight belongs to the
 * series of its first time, which only the server has.
 * @param {Flight} flight
 * @param {Known} known
 */
function seriesAfter(flight, {flights, clockOf}) {
  const [first] = flight.legs,
    {time} = clockOf(first.port);
  return flights
    .filter((one) => daysBetween(flight, one) > 0 && isSameLine(one, flight))
    .filter(
      ({legs}) =>
        time(legs[0].start) === time(first.start) ||
        first.version > 1 ||
        legs[0].version > 1,
    );
}

/**
 * True if two flights overlap, without their turnarounds.
 * @param {Flight} a
 * @param {Flight} b
 */
function overlap(a, b) {
  /** @param {Flight} flight */
  const endOf = ({legs}) => legs.at(-1).start + lengthOf(legs[0]);
  return a.legs[0].start < endOf(b) && b.legs[0].start < endOf(a);
}

/**
 * Return the flights that a swap takes from the other aircraft for a named flight.
 * @param {Request} request
 * @param {Flight} flight
 * @param {Known} known
 */
const otherSideOf = ({aircraft, scope}, flight, known) =>
  [
    ...known.flights.filter((one) => overlap(one, flight)),
    ...(scope === "day" ? restOfDay(flight.legs[0], known) : []),
  ].filter(({legs}) => legs[0].aircraft === aircraft);

/**
 * Return the flights that a request selects, whatever their state.
 * @param {Request} request
 * @param {Known} known
 * @returns {Flight[]}
 */
export function selectionOf(request, known) {
  const {selected = [], scope = "flight", is_series, swaps} = request;
  const ids = new Set(selected.map(({reservation}) => reservation));
  const chosen = known.flights
    .filter(({legs}) => legs.some(({reservation}) => ids.has(reservation)))
    .flatMap((flight) =>
      scope === "flight"
        ? flight
        : restOfDay(flight.legs[0], known).filter(
            ({legs}) =>
              scope === "fleet" || legs[0].aircraft === flight.legs[0].aircraft,
          ),
    );
  if (swaps && chosen.length > 0 && !selected[0].aircraft)
    chosen.push(
      ...otherSideOf(request, flightWith(selected[0], known), known).filter(
        (one) => !chosen.includes(one),
      ),
    );
  const later = is_series
    ? chosen.flatMap((one) => seriesAfter(one, known))
    : [];
  return [...new Set([...chosen, ...later])];
}

/**
 * @param {Flight} flight
 * @param {number} [shift]
 * @returns {Wish}
 */
function copyOf(flight, shift = 0) {
  const {legs} = flight;
  return {
    aircraft: legs[0].aircraft,
    halves: legs.map(({port, start}) => ({port, start: start + shift})),
    alternate_port: legs.at(-1).alternate_port,
    isVague: legs.some(
      ({state, setback}) => setback?.moved || !UNUSED.includes(state),
    ),
    isDiverted: mayBeDiverted(flight),
  };
}

/**
 * @param {Request} request
 * @param {Flight[]} models
 * @param {Known} known
 */
function repeatsOf({weekdays, last_date}, models, {clockOf}) {
  /**
   * @param {Flight} flight
   * @param {number} days
   */
  const dateAfter = ({legs: [{port, start}]}, days) =>
    new Date(Date.parse(clockOf(port).date(start)) + days * DAY);

  const copies = [];
  for (let days = 1; models.length > 0 && days < REPEATS_MAX; days++) {
    const day = dateAfter(models[0], days);
    if (day.getTime() > last_date) break;
    if (!(weekdays & (1 << ((day.getUTCDay() + 6) % 7)))) continue;
    for (const model of models) {
      const [{port, start}] = model.legs,
        {at, time} = clockOf(port);
      const date = dateAfter(model, days).toISOString().slice(0, 10);
      copies.push(
        copyOf(model, at(date, time(start)) + (start % 1000) - start),
      );
    }
  }
  return copies;
}

/**
 * True if a flight can be the corrected form of a booked flight. It keeps two of
 * these: the aircraft, the port of departure, the time.
 * @param {Flight} booked
 * @param {string} aircraft
 * @param {Window[]} halves
 */
const resembles = ({legs}, aircraft, halves) =>
  Math.abs(legs[0].start - halves[0].start) <= DAY &&
  [
    legs[0].aircraft === aircraft,
    legs[0].port === halves[0].port,
    legs[0].start === halves[0].start,
  ].filter(Boolean).length >= 2;

/**
 * Return the booked flights that a request may change, and those that it may book.
 * @param {Request} request
 * @param {Known} known
 * @returns {[Flight[], Wish[]]}
 */
function boundsOf(request, known) {
  const {action, flights} = request,
    selection = selectionOf(request, known);
  if (action === "repeat") return [[], repeatsOf(request, selection, known)];
  if (action === "rebook")
    return [
      [],
      selection
        .filter(({legs}) => !legs.some(known.isLive))
        .map((one) => copyOf(one)),
    ];
  if (action === "reassign") return [selection, []];
  if (request.changes !== "apply") return [selection, flights ?? []];

  const similar = known.flights.filter((one) =>
    flights.some((wish) => resembles(one, wish.aircraft, wish.halves)),
  );
  return [similar, flights];
}

// ---- the rules ----

/**
 * Return the halves of each flight or single slot that a transaction reserves.
 * @param {Op[]} tx
 * @returns {OperationFields[][]}
 */
export function newFlightsOf(tx) {
  /** @type {Map<number, OperationFields[]>} */
  const flights = new Map();
  named(tx, "reserve").forEach(({fields}, i) => {
    const key = fields.pair || -1 - i;
    flights.set(key, [...(flights.get(key) ?? []), fields]);
  });
  return [...flights.values()].map((halves) =>
    halves.sort((a, b) => a.movement - b.movement),
  );
}

/**
 * A server lists only its newest ended flights, and none from before its start. But
 * it plans with all. So add the ended flights that the new ones can stand for.
 * @param {Known} known
 * @param {Op[][]} txs
 * @returns {Known}
 */
function withUnlisted(known, txs) {
  const rows = known.flights.flatMap(({legs}) => legs);
  if (
    rows.every(({booked_in}) => booked_in !== 0) &&
    rows.filter((row) => !known.isLive(row)).length < ENDED_LISTED
  )
    return known;

  const ended = {state: "cancelled", version: 2};
  const unlisted = txs.flatMap(newFlightsOf).map((halves) => ({
    id: "",
    legs: halves.map(
      ({aircraft, port, start, alternate_port}) =>
        /** @type {Row} */ ({aircraft, port, start, alternate_port, ...ended}),
    ),
  }));
  const flights = [...known.flights, ...unlisted];
  return {
    ...known,
    flights: flights.sort((a, b) => a.legs[0].start - b.legs[0].start),
  };
}

/**
 * Return the start of an aircraft's next window, or 0. A turnaround ends there.
 * @param {Iterable<Window>} windows
 * @param {Window} landing
 */
function nextStart(windows, {aircraft, start}) {
  let next = 0;
  for (const one of windows)
    if (aircraft && one.aircraft === aircraft && one.start > start)
      next = Math.min(next || Infinity, one.start);
  return next;
}

/**
 * @param {Case} plan
 * @param {Wish} wish
 * @param {OperationFields[]} halves
 */
function fulfils({request, after}, wish, halves) {
  const shift = halves[0].start - wish.halves[0].start;
  const searches = request.searches || request.action === "rebook";
  const slack = wish.isVague ? DAY / 2 : 0;
  if (
    shift < -slack ||
    (shift > slack && !searches) ||
    halves.length !== wish.halves.length ||
    (wish.alternate_port && halves.at(-1).alternate_port === "")
  )
    return false;

  return halves.every((half, i) => {
    const {port, pad, start, length_ms} = wish.halves[i];
    return (
      half.aircraft === (wish.aircraft ?? "") &&
      (half.port === port || (i > 0 && wish.isDiverted)) &&
      Math.abs(half.start - start - shift) <= slack &&
      (!pad || wish.prefers_pads || half.pad === pad) &&
      (!length_ms ||
        !half.end ||
        lengthOf(half) === length_ms ||
        (i > 0 &&
          lengthOf(half) > length_ms &&
          half.end <= nextStart(after.values(), half))) &&
      (!half.tier || half.tier <= wish.tier) &&
      (!half.alternate_port ||
        (i > 0 && wish.isDiverted && !wish.alternate_port) ||
        (half.alternate_port === wish.alternate_port &&
          half.alternate_pad === (wish.alternate_pad || half.alternate_pad))) &&
      !half.wait &&
      !half.commitment?.length &&
      !half.sealed?.length
    );
  });
}

/**
 * A new flight keeps the tier and the alternate of the flight that it replaces. Return
 * its halves without those. A diverted flight has used up its alternate.
 * @param {Step[]} tx
 * @param {OperationFields[]} halves
 */
function withoutInherited(tx, halves) {
  const old = named(tx, "cancel")
    .filter(({flight}) => resembles(flight, halves[0].aircraft, halves))
    .map(({flight}) => flight);
  const rows = old.flatMap(({legs}) => legs);
  /** @param {string} port */
  const isInherited = (port) =>
    port
      ? rows.some((row) => row.alternate_port === port)
      : old.some(mayBeDiverted);
  return halves.map((half) => ({
    ...half,
    ...(rows.some(({tier}) => tier === half.tier) && {tier: 0}),
    ...(isInherited(half.alternate_port) && {alternate_port: null}),
  }));
}

/**
 * A series has on each day at most one copy of each selected flight.
 * @param {Case} plan
 * @param {Known} known
 */
function keepsToSeries({request, steps}, known) {
  const models = selectionOf({...request, is_series: false}, known);
  const changed = steps
    .filter(({name, fields, row}) =>
      name === "amend"
        ? fields.start !== row.start
        : ["cancel", "reassign"].includes(name),
    )
    .map(({flight}) => flight);

  const places = models.flatMap((model) =>
    Array.from(
      new Set(changed.map((one) => daysBetween(model, one))),
      (days) => ({model, days}),
    ),
  );
  return matchesAll(
    [...new Set(changed)],
    places,
    (one, {model, days}) =>
      daysBetween(model, one) === days && isSameLine(one, model),
  );
}

/**
 * Each new flight, and each flight that an import corrects, uses up one wish. A
 * corrected flight can keep its lengths.
 * @param {Case} plan
 */
function booksOnlyWishes(plan) {
  const {request, txs, steps, wishes, after} = plan;
  const corrected = steps
    .filter(
      ({name, fields, row}) =>
        request.action === "import" &&
        (name === "reassign" ||
          (name === "amend" && fields.start !== row.start)),
    )
    .map(({flight}) => flight);
  const booked = [
    ...txs.flatMap((tx) =>
      newFlightsOf(tx).map((halves) => withoutInherited(tx, halves)),
    ),
    ...[...new Set(corrected)].map(({legs}) =>
      legs.map((row) => ({...after.get(row), end: 0})),
    ),
  ];
  return matchesAll(booked, wishes, (halves, wish) =>
    fulfils(plan, wish, halves),
  );
}

/**
 * The server can drop a transaction. So a split flight is joined, and a cancelled
 * flight replaced, in the same transaction.
 * @param {Case} plan
 * @param {Step[]} tx
 */
function leavesWholeFlights({request: {action}}, tx) {
  const added = newFlightsOf(tx),
    cancelled = named(tx, "cancel");
  const isReplaced =
    action === "cancel" ||
    matchesAll(cancelled, added, ({flight}, halves) =>
      resembles(flight, halves[0].aircraft, halves),
    );
  const isJoined = named(tx, "split", "join").every(
    ({name, fields, flight}, i, all) =>
      name === "split"
        ? all.slice(i + 1).some((later) => later.flight === flight)
        : flight.legs.some((row) => row.reservation === idOf(fields.second)),
  );
  return isReplaced && isJoined;
}

/**
 * Each flight ends with the requested aircraft. In a swap, the flights that go to
 * the named aircraft can first pass through the stand-in.
 * @param {Case} plan
 * @param {Step} step
 * @param {Known} known
 */
function hasAskedAircraft({request, after}, {fields, row, flight}, known) {
  const {aircraft, swaps, stand_in, selected} = request,
    last = after.get(row)?.aircraft;
  if (!swaps) return fields.aircraft === (aircraft ?? last);

  const taker = selected[0].aircraft
    ? selected.find(({reservation}) =>
        flight.legs.some((leg) => leg.reservation === reservation),
      )?.aircraft
    : row.aircraft === aircraft
      ? flightWith(selected[0], known)?.legs[0].aircraft
      : aircraft;
  const passes = taker === aircraft && fields.aircraft === stand_in;
  return last === taker && (fields.aircraft === taker || passes);
}

/**
 * True if a transaction ends while the stand-in has a flight. The flight stays there
 * if the server drops the next transaction.
 * @param {Request} request
 * @param {Op[][]} txs
 */
export const restsWithStandIn = ({stand_in}, txs) =>
  txs.some((tx) => {
    const last = new Map(
      named(tx, "reassign").map(({fields}) => [
        idOf(fields.reservation),
        fields.aircraft,
      ]),
    );
    return [...last.values()].includes(stand_in);
  });

/**
 * True if a swap fits into one transaction. Like the planner, count each flight that
 * may pass through the stand-in twice.
 * @param {Case} plan
 */
function isShortSwap({request, steps, after}) {
  const given = [
    ...new Set(named(steps, "reassign").map(({flight}) => flight)),
  ];
  const passing = given.filter(
    ({legs}) => after.get(legs[0])?.aircraft === request.aircraft,
  );
  const resized = new Set(named(steps, "amend", "extend").map(({row}) => row));
  return given.length + passing.length + resized.size <= OPS_MAX;
}

/**
 * True if a step leaves a reservation's start, or gives it the requested start.
 * @param {Case} plan
 * @param {Step} step
 */
function hasAskedStart({request, changeable, after}, {fields, row, flight}) {
  if (fields.start === row.start) return true;
  if (!changeable.has(flight)) return false;
  if (request.action === "import")
    return fields.start === after.get(row)?.start;

  const movesAlone = request.action === "amend" || request.selected[0].start;
  return (
    fields.start === row.start + request.by_ms &&
    (movesAlone
      ? request.selected.some(
          ({reservation, start = row.start}) =>
            reservation === row.reservation && start === row.start,
        )
      : flight.legs.every((leg) => after.get(leg)?.start !== leg.start))
  );
}

/**
 * A flight that moves or changes its aircraft takes the pads of its new stops.
 * Other flights only give way, or follow it to a named pad, at the request's ports.
 * @param {Case} plan
 * @param {Step} step
 */
function hasAskedPad(
  {request, changeable, wishes, steps},
  {fields, row, flight},
) {
  if (fields.pad === row.pad) return true;
  if (changeable.has(flight) && request.action !== "cancel") {
    const half = request.action === "amend" ? 0 : flight.legs.indexOf(row);
    return fields.pad === (request.pads?.[half] || fields.pad);
  }
  const follows =
    request.pads?.includes(fields.pad) &&
    [...changeable][0]?.legs[0].aircraft === row.aircraft;
  return (
    (request.changes_pads || follows) &&
    [
      ...[...changeable].map(({legs}) => legs),
      ...wishes.map(({halves}) => halves),
      named(steps, "reserve").map(({fields}) => fields),
    ].some((halves) => halves.some(({port}) => port === row.port))
  );
}

/**
 * Return the reservations whose end may change: the request's own landings, and the
 * landing before each place in a day that gains or loses a flight.
 * @param {Case} plan
 */
function stopsOf({changeable, steps, wishes, before, after}) {
  const stops = new Set(
    before.filter((row) => row.movement !== "departure" || row.on_pad),
  );
  const own = [...changeable].flatMap(({legs}) => legs);
  const others = [...stops].filter((row) => hasSlot(row) && !own.includes(row));
  const places = [
    ...own,
    ...[...own, ...named(steps, "reserve")]
      .map((key) => after.get(key))
      .filter(Boolean),
    ...wishes.map(({aircraft, halves: [{start}]}) => ({aircraft, start})),
  ];
  return new Set([
    ...own.filter((row) => stops.has(row)),
    ...places.flatMap(({aircraft, start}) => {
      const day = others.filter((row) => aircraft && row.aircraft === aircraft);
      return [
        day.find((row) => row.on_pad || row.state === "occupied"),
        day.findLast((row) => row.start < start && row.movement === "arrival"),
      ];
    }),
  ]);
}

/**
 * A landing gives way to its aircraft's next take-off. Until its flight begins, it can
 * also give its turnaround back.
 * @param {Case} plan
 * @param {Step} step
 * @param {Known} known
 */
function earliestEnd({after}, {row, flight}, {portOf}) {
  const port = portOf(row.port),
    last = after.get(row) ?? row;
  const end =
    (nextStart(after.values(), last) || Infinity) - port.before - port.after;
  if (row.airborne || !UNUSED.includes(row.state)) return end;
  return Math.min(
    end,
    last.start + Math.min(port.duration, lengthOf(flight.legs[0])),
  );
}

/**
 * Return the least length that an import's rows give to a window.
 * @param {Wish[]} wishes
 * @param {Window} window
 * @param {Known} known
 */
const importedLength = (wishes, {aircraft, port, start}, {portOf}) =>
  Math.min(
    ...wishes
      .filter((wish) => wish.aircraft === aircraft)
      .flatMap(({halves}) => halves)
      .filter((half) => half.port === port && half.start === start)
      .map(({length_ms}) => length_ms || portOf(port).duration),
  );

/**
 * A window keeps its length, unless it is a turnaround, or the request has a length.
 * @param {Case} plan
 * @param {Known} known
 */
function hasAskedLengths(plan, known) {
  const {request, steps, changeable, wishes, before, after} = plan,
    stops = stopsOf(plan),
    slots = before.filter(hasSlot);
  return named(steps, "amend", "extend").every((step) => {
    const {fields, row, flight} = step,
      last = after.get(row) ?? row;
    const length = fields.end - (fields.start ?? last.start);
    if (length === lengthOf(row)) return true;
    const isAsked =
      request.action === "import"
        ? length > lengthOf(row) ||
          length >= importedLength(wishes, last, known)
        : length === request.length_ms;
    if (changeable.has(flight) && isAsked) return true;
    if (!stops.has(row)) return false;
    if (length < lengthOf(row))
      return fields.end >= earliestEnd(plan, step, known);
    const next = Math.max(
      nextStart(slots, row),
      nextStart(after.values(), last),
    );
    return fields.end <= next;
  });
}

/**
 * The limits must not permit a higher bill than the cost that the user reads first.
 * @param {Case} plan
 * @param {Plan["cost"]} cost
 */
function keepsCost({steps, before}, cost) {
  /** @type {Map<Row | Step, [string, number][]>} */
  const changes = new Map();
  /** @type {(row: Row) => [string, number]} */
  const refund = ({terms}) => [terms?.currency, -(terms?.price ?? 0)];
  for (const step of steps) {
    const {name, fields, row, flight} = step;
    /** @type {[string, number]} */
    const limit = [fields.currency, fields.price_max];
    if (LIMITS.some((one) => fields[one] >= ANY_PRICE)) return false;
    if (name === "reserve") changes.set(step, [limit]);
    if (name === "amend") changes.set(row, [refund(row), limit]);
    if (name === "extend")
      changes.set(row, [...(changes.get(row) ?? []), limit]);
    if (name === "cancel")
      for (const leg of flight.legs.filter((one) => before.includes(one)))
        changes.set(leg, [refund(leg)]);
  }

  const left = new Map(cost.map(({currency, more}) => [currency, more]));
  if (left.size < cost.length) return false;
  for (const [currency, price] of [...changes.values()].flat())
    left.set(currency, (left.get(currency) ?? 0) - price);
  return [...left.values()].every((rest) => rest >= 0);
}

/**
 * @param {Row[]} before
 * @param {Step[]} steps
 */
function windowsAfter(before, steps) {
  /** @type {Case["after"]} */
  const after = new Map();
  /** @type {(key: Row | Step, changes: Window) => void} */
  const change = (key, changes) => {
    const {aircraft, port, pad, start, end} = {...after.get(key), ...changes};
    after.set(key, {aircraft, port, pad, start, end});
  };
  before.filter(hasSlot).forEach((row) => change(row, row));
  for (const step of steps) {
    const {name, fields, row, flight} = step;
    if (name === "cancel") flight.legs.forEach((leg) => after.delete(leg));
    else if (name === "reassign")
      flight.legs.forEach((leg) => change(leg, fields));
    else change(row ?? step, fields);
  }
  return after;
}

/**
 * Return a word for the first thing that transactions do beyond a request, or null.
 * @param {Request} request
 * @param {Op[][]} ops of each transaction
 * @param {Plan["cost"]} cost
 * @param {Known} known
 * @returns {string | null}
 */
export function excessOf(request, ops, cost, known) {
  const allowed = ["amend", "extend", ...OPERATIONS[request.action]];
  if (ops.flat().some(({name}) => !allowed.includes(name))) return "operation";

  const live = known.flights.flatMap((flight) =>
    flight.legs.filter(known.isLive).map((row) => ({row, flight})),
  );
  const byId = new Map(live.map((one) => [one.row.reservation, one]));
  const txs = ops.map((tx) =>
    tx.map(
      /** @returns {Step} */ (op) =>
        op.name === "reserve"
          ? op
          : {
              ...op,
              ...byId.get(idOf(op.fields.reservation ?? op.fields.first)),
            },
    ),
  );
  const steps = txs.flat();
  if (steps.some(({name, row}) => name !== "reserve" && !row)) return "flight";

  const [flights, wishes] = boundsOf(
      request,
      request.action === "rebook" ? withUnlisted(known, txs) : known,
    ),
    changeable = new Set(flights);
  const before = live.map(({row}) => row),
    after = windowsAfter(before, steps);
  const plan = {request, txs, steps, changeable, wishes, before, after};
  const rules = {
    flight:
      (!request.is_series || keepsToSeries(plan, known)) &&
      named(steps, "cancel", "reassign", "split", "join").every(({flight}) =>
        changeable.has(flight),
      ),
    aircraft:
      named(steps, "reassign").every((step) =>
        hasAskedAircraft(plan, step, known),
      ) && !(restsWithStandIn(request, txs) && isShortSwap(plan)),
    time: named(steps, "amend").every((step) => hasAskedStart(plan, step)),
    pad: named(steps, "amend").every((step) => hasAskedPad(plan, step)),
    booking: booksOnlyWishes(plan),
    loss: txs.every((tx) => leavesWholeFlights(plan, tx)),
    length: hasAskedLengths(plan, known),
    price: keepsCost(plan, cost),
  };
  return Object.entries(rules).find(([, holds]) => !holds)?.[0] ?? null;
}
