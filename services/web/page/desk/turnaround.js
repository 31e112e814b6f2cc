// Keep an aircraft's legs together. This file has no DOM and no requests.
//
// A take-off is on the pad of the landing before it, and that landing lasts until
// the take-off, less the port's buffers. A stop is this time on the ground.
import {isLive} from "./flight_list.js";
import {DAY, HOUR} from "./local.js";
import {unhex} from "./wire.js";
/** @import {OperationFields, Operations} from "#messages" */
/** @import {Port} from "#openapi" */
/** @import {FlightList, Row} from "./flight_list.js" */
/** @import {OpDetails} from "./wire.js" */

/**
 * One half of a flight. It has its `stop` if it holds a pad.
 * @typedef {Pick<Row, "port" | "pad" | "start" | "end" | "movement"> &
 *   Partial<Row> & {stop?: Stop}} Leg
 */

/**
 * The time on the ground before or after a flight, with both windows.
 * @typedef {object} Stop
 * @property {number} side 0: before the flight; 1: after it
 * @property {Row} row of the other flight
 * @property {number} start
 * @property {number} end
 * @property {boolean} [isTakeOff]
 */

/**
 * An operation without its price limits.
 * @typedef {object} Step
 * @property {keyof Operations} name
 * @property {OperationFields} fields
 * @property {Leg} [leg]
 * @property {Stop} [stop] the stop for which it holds a pad
 * @property {boolean} [isReturn] it only gives time back
 */

/**
 * The reason why operations are refused.
 * @typedef {object} Obstacle
 * @property {string} code
 * @property {Step} [step] the refused operation
 * @property {Leg} [leg]
 * @property {OpDetails | null} [details]
 * @property {Stop | null} [stop] the cause, if that is a stop
 * @property {string | null} [pad] a better pad for that stop
 * @property {number} [until]
 * @property {number} [height] of the block that has refused them
 */

/** @typedef {{word: string, row: Leg}} Note */

/**
 * A flight that is booked, moved or cancelled.
 * @typedef {object} FlightEdit
 * @property {Row[][]} flights the live rows of the aircraft's other flights
 * @property {Map<string, Port>} ports the flight's ports, by name
 * @property {Row[]} old the flight before the change; none: it did not exist
 * @property {Leg[]} legs the flight after the change
 * @property {boolean} [isCarried] people move the aircraft before and after the
 *   flight
 * @property {string | null} [movesStop] the id of a neighbour that may follow
 *   the flight to another pad
 */

/**
 * @typedef {object} Plan
 * @property {Step[]} first the steps before those of the flight
 * @property {Leg[]} legs with the landing's new end
 * @property {Step[]} last the steps after those of the flight
 * @property {Stop[]} stops
 * @property {Note[]} notes
 * @property {Obstacle | null} obstacle with an obstacle, nothing may be signed
 */

/** @typedef {{start: number, end: number}} Slot */

/**
 * @param {Leg} row
 * @returns {boolean}
 */
export const isOnPad = (row) =>
  row.on_pad || ["occupied", "overstay"].includes(row.state);
/** @param {Leg} row */
export const isPlanned = (row) =>
  ["held", "confirmed"].includes(row.state) && !row.airborne && !row.unreported;
/**
 * @param {Leg} a
 * @param {Leg} b
 */
export const isSamePad = (a, b) => a.port === b.port && a.pad === b.pad;
/** @param {Slot} slot */
const lengthOf = ({start, end}) => end - start;
/**
 * An aircraft can land before its window.
 * @param {Leg} row
 */
const beginOf = (row) =>
  isOnPad(row) ? Math.min(row.start, Date.now()) : row.start;

/**
 * @param {Stop} stop
 * @returns {boolean}
 */
export const canMove = ({row}) => isPlanned(row);

/**
 * Return the flights of an aircraft, except the one with the id `own`.
 * @param {FlightList} list
 * @param {string} aircraft
 * @param {string | null} [own]
 * @returns {Row[][]}
 */
export function flightsOf(list, aircraft, own = null) {
  /** @param {Leg} row */
  const counts = (row) =>
    isLive(row) &&
    aircraft &&
    row.aircraft === aircraft &&
    (isOnPad(row) || !["waitlisted", "contingent"].includes(row.state));
  return list
    .ofAircraft(aircraft)
    .filter(({id}) => id !== own)
    .map(({legs}) => legs.filter(counts))
    .filter((legs) => legs.length > 0);
}

/**
 * Return [the landing before, the take-off after] a time. Each can be null.
 * @param {Row[][]} flights
 * @param {number} time
 * @returns {(Row | null)[]}
 */
export function neighboursOf(flights, time) {
  const rows = flights.flat().sort((a, b) => beginOf(a) - beginOf(b));
  const before = rows.findLast((row) => beginOf(row) < time);
  const after = rows.find((row) => beginOf(row) >= time);
  return [
    before && (before.movement === "arrival" || isOnPad(before))
      ? before
      : null,
    after?.movement === "departure" ? after : null,
  ];
}

/**
 * Return the length that the operator has chosen for a window, without a
 * turnaround.
 * @param {Leg} row
 * @returns {number}
 */
export const ownLength = (row) =>
  Math.min(row.own_length || Infinity, lengthOf(row));

/**
 * Return the earliest end of a reservation before a take-off. A landing keeps a
 * window as long as that of the take-off.
 * @param {Leg} row
 * @param {Slot} takeOff
 * @returns {number}
 */
export const firstEnd = (row, takeOff) =>
  Math.min(
    row.end,
    isOnPad(row)
      ? Date.now()
      : row.movement === "arrival"
        ? row.start + lengthOf(takeOff)
        : Infinity,
  );

/**
 * Return until when other flights keep the aircraft from these legs, or 0.
 * @param {Row[][]} flights
 * @param {Slot[]} legs
 * @returns {number}
 */
export const busyUntil = (flights, legs) =>
  Math.max(
    0,
    ...flights
      .filter(
        ([first]) =>
          first.start < legs.at(-1).end ||
          (first.airborne &&
            !first.presumed &&
            !first.disputed &&
            legs.length === 2),
      )
      .map((rows) => firstEnd(rows.at(-1), legs[0]))
      .filter((end) => end > legs[0].start),
  );

// ---- operations ----

/**
 * @param {Leg} leg
 * @param {Slot & {pad: string}} slot
 * @param {number} [version]
 * @returns {Step}
 */
export const amendStep = (leg, {pad, start, end}, version = leg.version) => ({
  name: "amend",
  leg,
  fields: {reservation: unhex(leg.reservation), version, pad, start, end},
});

/**
 * Return the stop that has caused the refusal of a step, or null. If the slot
 * of its take-off is taken, a later take-off cannot help either.
 * @param {Step | undefined} step
 * @param {string} code
 * @returns {Stop | null}
 */
export const stopAtFault = (step, code) =>
  ((step?.stop?.isTakeOff ? code === "slot_taken" : code !== "price") &&
    step?.stop) ||
  null;

/**
 * Return the word for why a landing cannot last until `end`, or null.
 * @param {Leg} row
 * @param {number} end
 */
export function whyUnheld(row, end) {
  if (isOnPad(row) && row.until > end + 2 * DAY) return "parked";
  if (end - row.start > DAY) return "long";
  if (isOnPad(row)) return row.state === "occupied" ? null : "irregular";
  return row.state === "cleared" || (row.airborne && end > Date.now() + HOUR)
    ? "airborne"
    : null;
}

/**
 * @param {Pick<FlightEdit, "ports">} edit
 * @param {Leg} leg
 */
const buffersAt = ({ports}, {port}) =>
  ports.has(port) ? ports.get(port).before + ports.get(port).after : 0;

/**
 * @param {Pick<FlightEdit, "ports">} change
 * @param {Leg} landing
 * @param {Leg} takeOff
 */
export const isHeld = (change, landing, takeOff) =>
  Boolean(landing && takeOff) &&
  isSamePad(landing, takeOff) &&
  landing.end + buffersAt(change, landing) >= takeOff.start;

/**
 * An aircraft on the pad, or on its way there, still needs the time.
 * @param {FlightEdit} change
 * @param {Leg} landing
 * @param {Leg} takeOff
 */
function endWithout(change, landing, takeOff) {
  const end =
    isHeld(change, landing, takeOff) && isPlanned(landing)
      ? landing.start + ownLength(landing)
      : 0;
  return end > Date.now() ? end : landing.end;
}

/**
 * @param {Plan} plan
 * @param {Leg} row
 * @param {number} end
 */
function shorten(plan, row, end) {
  if (end >= row.end) return;
  plan.first.push({...amendStep(row, {...row, end}), isReturn: true});
  plan.notes.push({word: "returned", row: {...row, start: end}});
}

/**
 * Return true if the aircraft stays on one pad during a stop. `was`: the leg
 * before the change, if it had this neighbour.
 * @param {Plan} plan
 * @param {FlightEdit} change
 * @param {Stop} stop
 * @param {Leg} leg
 * @param {Leg} was
 */
function stays(plan, change, stop, leg, was) {
  const {side, row} = stop,
    isAtPort = row.port === leg.port;
  plan.stops[side] = stop;
  if (change.isCarried) return false;
  if (
    isSamePad(row, leg) ||
    (isAtPort && change.movesStop === row.reservation && canMove(stop))
  )
    return true;

  // The leg that leads to a later one may be booked next.
  if ((was && !isSamePad(row, was)) || (side === 1 && !isAtPort))
    plan.notes.push({word: "apart_" + side, row});
  else
    plan.obstacle ??= {
      code: "aircraft_elsewhere",
      leg,
      stop,
      pad: isAtPort && canMove(stop) ? leg.pad : null,
    };
  return false;
}

/**
 * @param {Plan} plan
 * @param {FlightEdit} change
 * @param {Row} row
 * @param {{was: Leg | null, follower: Leg | null}} options
 */
function arrangeBefore(plan, change, row, {was, follower}) {
  const [takeOff] = plan.legs,
    stop = {side: 0, row, start: row.start, end: takeOff.end};
  const until = Math.max(
    takeOff.start - buffersAt(change, row),
    firstEnd(row, takeOff),
  );
  if (!stays(plan, change, stop, takeOff, was)) {
    if (isPlanned(row) || row.state === "occupied")
      shorten(plan, row, Math.min(until, endWithout(change, row, follower)));
    return;
  }

  const why = until > row.end ? whyUnheld(row, until) : null;
  const held = {...row, pad: takeOff.pad, end: why ? row.end : until};
  if (!why && held.end + buffersAt(change, row) <= takeOff.start)
    takeOff.stop = {...stop, isTakeOff: true};
  plan.notes.push({word: why ?? "held_0", row: held});
  if (held.pad !== row.pad || (row.state === "held" && held.end > row.end)) {
    plan[held.end < row.end ? "first" : "last"].push({
      ...amendStep(row, held),
      stop,
    });
  } else if (held.end > row.end) {
    plan.last.push({
      name: "extend",
      leg: row,
      stop,
      fields: {reservation: unhex(row.reservation), end: held.end},
    });
  } else if (row.state !== "contingent") {
    shorten(plan, row, held.end);
  }
}

/**
 * @param {Plan} plan
 * @param {FlightEdit} change
 * @param {Row} row
 * @param {Leg} was
 */
function arrangeAfter(plan, change, row, was) {
  const landing = plan.legs.at(-1),
    until = row.start - buffersAt(change, row);
  const stop = {side: 1, row, start: landing.start, end: row.end};
  if (!stays(plan, change, stop, landing, was)) return;

  const why = whyUnheld(landing, until);
  if (!why && until > landing.end) Object.assign(landing, {end: until, stop});
  plan.notes.push({word: why ?? "held_1", row: landing});
  if (row.pad !== landing.pad)
    plan.last.push({...amendStep(row, {...row, pad: landing.pad}), stop});
}

/**
 * Plan the stops of a flight.
 * @param {FlightEdit} change
 * @returns {Plan}
 */
export function arrange(change) {
  const {flights, old, legs} = change;
  /** @param {Leg[]} halves */
  const around = (halves) =>
    neighboursOf(halves.length > 0 ? flights : [], halves[0]?.start).map(
      (row, side) =>
        halves.at(-side)?.movement === ["departure", "arrival"][side]
          ? row
          : null,
    );
  const [oldBefore, oldAfter] = around(old),
    [before, after] = around(legs);
  /** @type {Plan} */
  const plan = {
    first: [],
    legs: legs.map((leg) => ({...leg})),
    last: [],
    stops: [],
    notes: [],
    obstacle: null,
  };

  if (legs.length > 0 && isHeld(change, old.at(-1), oldAfter)) {
    const {start} = legs.at(-1),
      room = oldAfter.start - buffersAt(change, oldAfter) - start;
    plan.legs.at(-1).end =
      start +
      Math.min(
        ownLength(old.at(-1)),
        room >= lengthOf(oldAfter) ? room : Infinity,
      );
  }
  // Protocol version 1 would grant this. An aircraft in the air must land.
  const until =
    legs.length > 0 && !legs[0].airborne && busyUntil(flights, plan.legs);
  if (until)
    return {...plan, obstacle: {code: "aircraft_busy", leg: legs[0], until}};

  if (oldBefore && oldBefore !== before)
    shorten(plan, oldBefore, endWithout(change, oldBefore, old[0]));
  if (oldAfter && oldAfter !== after)
    plan.notes.push({word: "orphan", row: oldAfter});
  if (before) {
    const was = before === oldBefore ? old[0] : null;
    arrangeBefore(plan, change, before, {was, follower: was ?? after});
  }
  if (after)
    arrangeAfter(plan, change, after, after === oldAfter ? old.at(-1) : null);
  return plan;
}
