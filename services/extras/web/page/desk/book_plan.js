// The requests with which the booking view asks the planner: for a wish, and for the
// next best offer.
import {loadPort} from "../common/api.js";
import {closedText} from "./closed.js";
import {simulate} from "./dry_run.js";
import {flightList, isLive} from "./flight_list.js";
import {MINUTE} from "./local.js";
import {askPlanner, refusalOf} from "./plan/ask.js";
import {newFlightsOf} from "./plan/check.js";
import {openOperation} from "./wire.js";
/** @import {OperationFields} from "#messages" */
/** @import {PlanNote, Port} from "#openapi" */
/** @import {Desk} from "./main.js" */
/** @import {Offer, Refusal} from "./plan/ask.js" */

/**
 * @typedef {object} Wish
 * @property {{port: Port, pad: string}[]} stops two for a flight, one for a single
 *   slot. An empty pad is any pad
 * @property {number | null} start null for the soonest one
 * @property {number} travel
 * @property {number | null} length of each window; null for the port's own
 * @property {string} aircraft
 * @property {string} alternate a port's name, or ""
 * @property {boolean} isCarried people move the aircraft before and after the flight
 * @property {boolean} movesStop a neighbour may follow the flight to another pad
 */

/**
 * An offer of one transaction, with the windows that it reserves.
 * @typedef {Offer & {legs: OperationFields[], itinerary: string}} Booking
 */

/**
 * The planner's notes, or the ledger's refusal. `height`: of the refusal's block.
 * @typedef {Refusal & {notes?: PlanNote[], height?: number}} Obstacle
 */

/** @typedef {{offer: Booking | null, obstacle: Obstacle | null}} Proposal */

const DEMO_STEP_MS = 15000; // between soonest starts: a visitor wants to fly now
// Another time can end these obstacles.
const OF_TIME = [
  "slot_taken",
  "pad_closed",
  "past",
  "port_rule",
  "aircraft_busy",
];
// A new plan for the same time can end these.
const OUTDATED = ["price", "itinerary", "version"];

/**
 * Return a text that changes with the times and places of the aircraft's
 * flights.
 * @param {Desk} desk
 * @param {Wish} wish
 * @returns {string}
 */
export const itineraryOf = (desk, {aircraft}) =>
  String(
    flightList(desk)
      .ofAircraft(aircraft)
      .flatMap(({legs}) => legs.filter(isLive))
      .map(({reservation, pad, start, end}) => [reservation, pad, start, end]),
  );

/**
 * @param {Desk} desk
 * @param {Wish} wish
 * @param {number} start
 * @param {boolean} searches
 * @returns {Promise<Proposal>}
 */
async function propose(desk, wish, start, searches) {
  await flightList(desk).loaded();
  const itinerary = itineraryOf(desk, wish);
  const halves = wish.stops.map(({port, pad}, i) => ({
    port: port.name,
    pad,
    start: start + i * wish.travel,
    length_ms: wish.length,
  }));
  const offer = await askPlanner(desk, {
    action: "book",
    flights: [
      {aircraft: wish.aircraft, halves, alternate_port: wish.alternate},
    ],
    searches,
    step_ms: desk.isDemo && wish.start === null ? DEMO_STEP_MS : MINUTE,
    holds_nights: true,
    changes_pads: wish.movesStop,
    is_carried: wish.isCarried,
  });

  const [legs] =
    offer.ops.length === 1 ? newFlightsOf(offer.ops[0].map(openOperation)) : [];
  if (legs) return {offer: {...offer, legs, itinerary}, obstacle: null};
  const notes = offer.notes.filter(({level}) => level === "obstacle");
  return {
    offer: null,
    obstacle: notes.length > 0 ? {code: notes[0].word, notes} : offer.refused,
  };
}

/**
 * Return the obstacle that an offer has now, or null.
 * @param {Desk} desk
 * @param {Booking} offer
 * @returns {Promise<Obstacle | null>}
 */
export async function check(desk, {ops: [ops]}) {
  const refusal = refusalOf(desk, ops, (await simulate(desk, ops)).receipt);
  if (refusal?.code !== "pad_closed" || !refusal.leg) return refusal;
  const port = await loadPort(refusal.leg.port);
  return {...refusal, closure: closedText(port, refusal.leg)};
}

/**
 * Return the first offer from a start on that avoids an obstacle, or null.
 * @param {Desk} desk
 * @param {Wish} wish
 * @param {number} start
 * @param {Obstacle} obstacle
 * @returns {Promise<Booking | null>}
 */
export async function avoid(desk, wish, start, {code}) {
  if (![...OUTDATED, ...OF_TIME].includes(code)) return null;
  const same =
    OUTDATED.includes(code) && (await propose(desk, wish, start, false)).offer;
  return same || (await propose(desk, wish, start, true)).offer;
}

/**
 * With an obstacle, the offer is the next best, or null.
 * @param {Desk} desk
 * @param {Wish} wish
 * @returns {Promise<Proposal>}
 */
export async function plan(desk, wish) {
  if (wish.start === null)
    return propose(desk, wish, Math.floor(Date.now() / MINUTE) * MINUTE, true);

  const {offer, obstacle} = await propose(desk, wish, wish.start, false);
  return {
    obstacle,
    offer: obstacle ? await avoid(desk, wish, wish.start, obstacle) : offer,
  };
}
