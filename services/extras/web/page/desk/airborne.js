// Decisions about an aircraft in the air, without a DOM: whether it needs
// help, and whether a dispatcher's choice of a place still holds.
/** @import {FlightChange, Reservation} from "#openapi" */

/** @typedef {Reservation & {change?: FlightChange, setback?: FlightChange}} Arrival */

const EXPECTED = ["held", "confirmed", "cleared", "contingent"];

/**
 * True for a landing after `end_flight`. The ledger keeps it for 3 hours,
 * only so that its pilot can still declare an emergency.
 * @param {Partial<Reservation>} row
 * @returns {boolean}
 */
export const isGivenUp = ({movement, presumed}) =>
  movement === "arrival" && Boolean(presumed);

/**
 * True if the ledger takes a go-around for this landing.
 * @param {Reservation} row
 * @returns {boolean}
 */
export const isInAir = (row) =>
  EXPECTED.includes(row.state) &&
  !row.on_pad &&
  (row.airborne || (row.state === "cleared" && row.movement === "arrival"));

/**
 * True if a landing has got another pad, a clearance or an emergency.
 * @param {Arrival} old
 * @param {Arrival} row
 * @returns {boolean}
 */
export const isOvertaken = (old, row) =>
  old.port !== row.port ||
  old.pad !== row.pad ||
  (old.state !== "cleared" && row.state === "cleared") ||
  (!old.emergency && Boolean(row.emergency));

/**
 * Return why an aircraft in the air needs help now: "emergency", "no_pad",
 * "overdue", "no_slot", or null.
 * @param {Arrival} row
 * @param {boolean} hasLostPad by the rule of shared/plan/landing_pad.h
 * @param {number} now
 * @returns {string | null}
 */
export function distressOf(row, hasLostPad, now) {
  if (!isInAir(row)) return null;

  if (row.emergency) return "emergency";
  if (hasLostPad) return "no_pad";
  if (now > Math.max(row.end, row.until)) return "overdue";
  return row.state === "contingent" ? "no_slot" : null;
}
