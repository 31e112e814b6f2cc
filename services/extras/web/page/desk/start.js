// Decide whether a port may start an aircraft. In any doubt, it may.
//
// A start is excluded only if a fresh answer of the server shows that
// - no reservation of the aircraft has an open request to take off, or a take-off
//   clearance whose outcome the port has not reported, and
// - no request to take off that this browser has signed can still take effect.
//
// The rule is about the aircraft, so it covers other legs and other devices. It is
// independent of the reason that the page shows.
import {recall, remember} from "./memory.js";
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Row} from "./flight_list.js" */

/** @typedef {Answer<"flights/ID">} FlightAnswer */

/**
 * A request to take off that this browser has signed.
 * @typedef {object} SignedTakeOff
 * @property {string} id
 * @property {string} reservation
 * @property {string} aircraft
 * @property {number} version the one that it names
 * @property {number} validUntil
 * @property {number} [height] of its verified block
 */

/**
 * @typedef {Partial<Row> & {reservation: string, stage: "signed"
 *   | "asked" | "cleared"}} PossibleStart
 */

export const CLOCK_MS = 5000; // the tolerated difference between two clocks
const SIGNED_MAX = 64; // requests expire in seconds, so older ones are irrelevant

/**
 * Return the requests of all tabs.
 * @returns {SignedTakeOff[]}
 */
export const signedTakeOffs = () =>
  JSON.parse(recall("localStorage", "take-offs")) ?? [];

/** @param {SignedTakeOff} request */
export function noteTakeOff(request) {
  const all = signedTakeOffs(),
    known = all.find(({id}) => id === request.id);
  if (!known || (request.height && !known.height)) {
    remember(
      "localStorage",
      "take-offs",
      JSON.stringify(
        [...all.filter((one) => one !== known), request].slice(-SIGNED_MAX),
      ),
    );
  }
}

/**
 * True if a request for this row can be cleared as a take-off.
 * @param {{movement?: string}} row
 * @returns {boolean}
 */
export const canTakeOff = (row) => row.movement !== "arrival";

/**
 * Return a ledger time up to which an answer has all final blocks.
 * @param {FlightAnswer} answer
 */
const confirmedUntil = ({as_of: {time}, now, age}) =>
  Math.max(time, Number.isFinite(age) ? now - age - CLOCK_MS : 0);

/**
 * True if the server has seen every clearance that a pad may still obey.
 * @param {FlightAnswer} answer
 * @returns {boolean}
 */
export const hasAllStarts = (answer) =>
  confirmedUntil(answer) >= answer.starts_known_from;

/**
 * True if an answer includes the effect of a request, or the request can have
 * none: the ledger refuses a version that has passed.
 * @param {SignedTakeOff} off
 * @param {FlightAnswer} answer
 */
const isSettled = ({reservation, version, validUntil, height}, answer) =>
  height <= answer.as_of.height ||
  (!height && validUntil <= confirmedUntil(answer)) ||
  (reservation === answer.flight.reservation &&
    version < answer.flight.version);

/**
 * @param {Row | SignedTakeOff} takeOff
 * @param {PossibleStart["stage"]} stage
 */
const staged = (takeOff, stage) => ({...takeOff, stage});

/**
 * Return the take-offs that may start the aircraft.
 * @param {FlightAnswer} answer
 * @param {Row[]} legs the rows of its flight; a pad can still obey the order
 *   for a take-off that has ended
 * @param {SignedTakeOff[]} signed
 * @returns {PossibleStart[]}
 */
export function possibleStarts(answer, legs, signed) {
  const {flight: row, take_offs: open} = answer;
  const rows = [
    row,
    ...legs.filter((leg) => leg.reservation !== row.reservation),
  ];
  const ordered = rows.filter(
    (leg) => leg.may_start_until > confirmedUntil(answer),
  );
  const unsettled = signed.filter(
    (request) =>
      !isSettled(request, answer) &&
      (request.aircraft === row.aircraft ||
        rows.some((leg) => leg.reservation === request.reservation)),
  );

  return [
    ...open.map((leg) => staged(leg, leg.asked > 0 ? "asked" : "cleared")),
    ...ordered.map((leg) => staged(leg, "cleared")),
    ...unsettled.map((request) => staged(request, "signed")),
  ];
}
