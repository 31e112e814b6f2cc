// Predicates for an aircraft's legs, with which the board draws and warns.
import {isVacated} from "../common/words.js";
import {isGivenUp} from "./airborne.js";
import {isLive} from "./flight_list.js";
import {HOUR, clockOf} from "./local.js";
/** @import {Row} from "./flight_list.js" */

/**
 * One half of a flight, or a single slot. It need not be booked.
 * @typedef {Pick<Row, "port" | "pad" | "start" | "end" | "movement"> &
 *   Partial<Row>} Leg
 */

const NIGHT_MS = 4 * HOUR;
const LATE_MS = 3 * HOUR; // a landing before 03:00 belongs to the day before

/**
 * @param {Leg} leg
 * @returns {boolean}
 */
export const isOnPad = (leg) =>
  leg.on_pad || ["occupied", "overstay"].includes(leg.state);

/**
 * True if a live reservation shows as landed, whether or not its pad is empty again.
 * @param {Leg} leg
 * @returns {boolean}
 */
export const hasLanded = (leg) => isOnPad(leg) || isVacated(leg);

/**
 * @param {Leg} leg
 * @returns {boolean}
 */
export const isUnfinished = (leg) =>
  isLive(leg) && !isGivenUp(leg) && !isVacated(leg);

/** @param {Leg} leg */
export const isPlanned = (leg) =>
  ["held", "confirmed"].includes(leg.state) && !leg.airborne && !leg.unreported;

/**
 * True if a reservation leaves its aircraft on the pad.
 * @param {Leg} [leg]
 * @returns {boolean}
 */
export const isLanding = (leg) =>
  Boolean(leg) && (leg.movement === "arrival" || isOnPad(leg));

/**
 * @param {Leg} a
 * @param {Leg} b
 */
export const isSamePad = (a, b) => a.port === b.port && a.pad === b.pad;

/**
 * Return the length of a window without its turnaround.
 * @param {Leg} leg
 * @returns {number}
 */
export const ownLength = (leg) =>
  Math.min(leg.own_length || Infinity, leg.end - leg.start);

/**
 * True if an aircraft's working day ends between a landing and a take-off.
 * @param {{start: number}} landing
 * @param {{port: string, start: number}} takeOff
 * @returns {boolean}
 */
export const isNight = (landing, {port, start}) =>
  start - landing.start >= NIGHT_MS &&
  clockOf(port).date(start) !== clockOf(port).date(landing.start - LATE_MS);
