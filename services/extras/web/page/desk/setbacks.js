// A setback is a change of a flight that its operator has not asked for. This file
// decides which setbacks still need the dispatcher, and has the words for them.
import {groupBy} from "../common/lists.js";
import {isolated, portName} from "../common/names.js";
import {N_, isVacated, say, sayWord} from "../common/words.js";
import {isGivenUp} from "./airborne.js";
import {closedText} from "./closed.js";
import {isLive} from "./flight_list.js";
import {isNight, isUnfinished} from "./legs.js";
import {HOUR, clockOf} from "./local.js";
import {unansweredText} from "./readiness.js";
/** @import {FlightChange, Port} from "#openapi" */
/** @import {Flight, Row} from "./flight_list.js" */
/** @import {Clock} from "./local.js" */

/**
 * Return a lost flight's slot at the port that has closed, and that port as it is now.
 * @type {(row: Row) => [Port?, Row?]}
 */
let closedSlotOf = () => [];

/** @param {typeof closedSlotOf} find */
export function explainClosures(find) {
  closedSlotOf = find;
}

/**
 * @param {Row[]} legs
 * @returns {string}
 */
export const routeOf = (legs) =>
  legs.map(({port}) => portName(port)).join(" → ");

/** @param {FlightChange} change */
function setbackWord({from, to, cause, moved}) {
  if (cause === "terminate") return "terminated";
  if (!isLive({state: to})) return cause === "close_pad" ? "closed" : to;
  if (cause === "end_emergency") return "emergency_ended";
  if (to === "contingent" && from !== "cleared")
    return cause === "revoke" ? "unblocked" : "contingent";
  return moved ? "moved" : from === "cleared" ? "withdrawn" : "changed";
}

/**
 * False if a leg has no setback, or has got another slot since then.
 * @param {Row} leg
 */
const isHit = ({setback, state, port, pad, start, end, emergency}) =>
  Boolean(setback) &&
  !(emergency && setbackWord(setback) !== "withdrawn") &&
  setback.port === port &&
  setback.pad === pad &&
  setback.start <= end &&
  start <= setback.end &&
  (setback.to !== "contingent" || state === "contingent");

/**
 * Return the leg with the flight's newest setback, or undefined. An ended leg
 * comes before one that was only changed by the same block.
 * @param {Flight} flight
 * @returns {Row | undefined}
 */
export const hitLeg = ({legs}) =>
  legs
    .filter((leg) => isHit(leg) && !isGivenUp(leg))
    .sort(
      (a, b) =>
        b.setback.height - a.setback.height ||
        Number(isLive(a)) - Number(isLive(b)),
    )[0];

/**
 * Like hitLeg(), but undefined after a later change, such as a new clearance. A move
 * lasts as long as its slot.
 * @param {Flight} flight
 * @returns {Row | undefined}
 */
export function currentHit(flight) {
  const hit = hitLeg(flight);
  return hit && (hit.setback.height === hit.change.height || hit.setback.moved)
    ? hit
    : undefined;
}

/**
 * Return a text that identifies the newest setback of a flight.
 * @param {Flight} flight
 * @returns {string}
 */
export const setbackKey = (flight) =>
  `${flight.id} ${hitLeg(flight).setback.height}`;

/**
 * Red means "act now": from an hour before the take-off until the flight's end.
 * @param {Flight} flight
 * @param {number} now
 * @returns {boolean}
 */
export const isUrgent = ({legs}, now) =>
  legs.some((leg) => leg.airborne && isUnfinished(leg)) ||
  (legs[0].start < now + HOUR &&
    (now < legs.at(-1).end || legs.some(isUnfinished)));

// ---- lost flights, and their rebookings ----

/**
 * True if a setback has ended a flight before its landing.
 * @param {Flight} flight
 * @returns {boolean}
 */
export function isLost(flight) {
  const hit = hitLeg(flight),
    last = flight.legs.at(-1);
  return (
    Boolean(hit) &&
    !isLive({state: hit.setback.to}) &&
    !flight.legs.some(isUnfinished) &&
    !(last.state === "released" || isVacated(last) || isGivenUp(last))
  );
}

/**
 * Return a text that a flight and its rebooking have in common.
 * @param {Flight} flight
 */
const originOf = ({legs}) =>
  JSON.stringify([legs[0].aircraft, legs[0].port, legs.length]);

/**
 * True if a flight has the destination of a lost flight, or has been diverted to the
 * lost flight's alternate.
 * @param {Flight} flight
 * @param {Flight} lost
 */
function hasDestinationOf({legs}, lost) {
  const [first, last, old] = [legs[0], legs.at(-1), lost.legs.at(-1)];
  const isDiverted =
    Boolean(last.setback?.moved) ||
    (first.cleared_in > 0 && last.granted_in > first.cleared_in);
  return (
    last.port === old.port || (last.port === old.alternate_port && isDiverted)
  );
}

/**
 * True if a take-off is on a later working day than a time.
 * @param {Row} takeOff
 * @param {number} start
 */
function isOnLaterDay(takeOff, start) {
  const {date} = clockOf(takeOff.port);
  return isNight({start}, takeOff) && date(start) !== date(takeOff.start);
}

/**
 * True if a flight of the same origin can be the rebooking of a lost flight; the ledger
 * does not link the two. It was booked after the loss, for the lost flight's working
 * day, or at most for the first day that was possible when it was booked.
 * @param {Flight} flight
 * @param {Flight} lost
 */
function canReplace(flight, lost) {
  const [takeOff] = flight.legs,
    [old] = lost.legs;
  const earliest = Math.max(
    old.start,
    takeOff.booked_at,
    ...lost.legs.map(({setback}) => setback?.closed_until ?? 0),
  );
  return (
    takeOff.booked_in > hitLeg(lost).setback.height &&
    hasDestinationOf(flight, lost) &&
    !isOnLaterDay(takeOff, earliest) &&
    !isOnLaterDay(old, takeOff.start)
  );
}

/**
 * Return the lost flights that have no rebooking. Each rebooking settles one loss, even
 * if it is cancelled or lost in turn: as in the planner, the nearest one before it.
 * @param {Flight[]} flights of one origin, in order of start
 */
function openLosses(flights) {
  let lost = flights.filter((one) => currentHit(one) && isLost(one));
  const booked = [...flights].sort(
    (a, b) => a.legs[0].booked_in - b.legs[0].booked_in,
  );
  for (const flight of booked) {
    const replaced = lost.filter((one) => canReplace(flight, one));
    const nearest =
      replaced.findLast(({legs}) => legs[0].start <= flight.legs[0].start) ??
      replaced[0];
    lost = lost.filter((one) => one !== nearest);
  }
  return lost;
}

/** @param {Flight[]} flights */
function findOpen(flights) {
  const hit = flights.filter(currentHit),
    lost = new Set(
      [...groupBy(flights, originOf).values()].flatMap(openLosses),
    );
  return {
    flights,
    clocks: new Map(hit.map(({legs: [{port}]}) => [port, clockOf(port)])),
    open: hit.filter((one) => lost.has(one) || one.legs.some(isUnfinished)),
  };
}

/** @type {{flights: Flight[], clocks: Map<string, Clock>, open: Flight[]} | undefined} */
let found; // each drawing asks, so the result is kept until its inputs change

/**
 * Return the flights whose setbacks are not settled. The user can dismiss any setback.
 * A loss is also settled by its rebooking.
 * @param {Flight[]} flights all of the operator, in order of start; a new array after
 *   each change
 * @param {Set<string>} dismissed results of setbackKey()
 * @returns {Flight[]}
 */
export function unsettledFlights(flights, dismissed) {
  if (
    found?.flights !== flights ||
    [...found.clocks].some(([port, clock]) => clock !== clockOf(port))
  )
    found = findOpen(flights);
  return found.open.filter((one) => !dismissed.has(setbackKey(one)));
}

/**
 * Return the unfinished flights of an earlier list that the server no longer lists. A
 * restarted server has no flight that ended before its start. A flight whose time is
 * over may have been flown, so it does not count.
 * @param {Flight[]} before
 * @param {(reservation: string) => Flight | undefined} flightOf in the current list
 * @param {number} now
 * @returns {Flight[]}
 */
export const vanishedFlights = (before, flightOf, now) =>
  before.filter(
    ({legs}) =>
      legs.some(isUnfinished) &&
      now < legs.at(-1).end &&
      !legs.some(({reservation}) => flightOf(reservation)),
  );

// ---- words ----

const SETBACKS = {
  preempted: N_("Displaced by a flight of higher priority. Book another time."),
  closed: N_("Revoked, because a pad was closed. Book another time or pad."),
  revoked: N_("The port or the authority has revoked the slot."),
  terminated: N_("The authority has ended the flight."),
  cancelled: N_(
    "Another party has ended the flight. Ask the authority for the reason.",
  ),
  expired: N_("The slot expired before it was confirmed or used."),
  no_show: N_("The slot has ended, because it was not used in time."),
  moved: N_("Moved to {0}, pad {1}: {2}."),
  withdrawn: N_("The clearance at {0} is revoked. Do not use it."),
  contingent: N_(
    "The flight has no regular slot at {0} any more. Call the port.",
  ),
  unblocked: N_(
    "{0} no longer keeps its pad free for this aircraft. Call the port.",
  ),
  emergency_ended: N_(
    "Another party has ended the emergency at {0}. If the aircraft is in the air, declare the emergency again, and call the port.",
  ),
  changed: N_("The port or the authority has changed the slot."),
};

/** @param {Row} row */
const isClosedOut = ({setback}) =>
  Boolean(setback?.closed_port) && setbackWord(setback) === "closed";

/** @param {FlightChange} setback */
const closureText = ({closed_port: port, reason}) =>
  port
    ? say(
        "Reason for the closure at {0}: {1}",
        portName(port),
        isolated(reason),
      )
    : say("Reason for the closure: {0}", isolated(reason));

/**
 * Describe a setback by the slot that it has hit, wherever the leg is now.
 * @param {Row} row
 * @returns {string}
 */
export function setbackText(row) {
  if (row.withdrawn)
    return say("The slot ended after its clearance was withdrawn.");
  if (row.unanswered) return unansweredText(row);

  const {setback} = row,
    {port, pad, start, end} = setback;
  const [closed, slot] = isClosedOut(row) ? closedSlotOf(row) : [];
  const closure = slot && closedText(closed, slot);
  if (closure) return `${say("Revoked.")} ${closure}`;

  const text = sayWord(
    SETBACKS,
    setbackWord(setback),
    portName(port),
    pad,
    clockOf(port).span(start, end),
  );
  return setback.reason ? `${text} ${closureText(setback)}` : text;
}

/**
 * Return the port that a setback's text says to call, if any.
 * @param {Row} row
 * @returns {string[]}
 */
export const portsToCall = ({setback}) =>
  ["contingent", "unblocked", "emergency_ended"].includes(setbackWord(setback))
    ? [setback.port]
    : [];
