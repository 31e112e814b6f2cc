// Decisions about an aircraft in the air, without a DOM: whether it has lost its
// pad, and whether a dispatcher's choice of a place still holds.
/** @import {FlightChange, Pad, Reservation} from "#openapi" */

/** @typedef {Reservation & {change?: FlightChange, setback?: FlightChange}} Arrival */

/** @typedef {Pad & {isStopped: boolean}} LandingPad */

const EXPECTED = ["held", "confirmed", "cleared", "contingent"];
const RECALL_MS = 15 * 60000;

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
 * True if the operator can still say that a reported landing has not taken place.
 * Something has come onto the pad, and nothing has identified it as the aircraft.
 * @param {Reservation} row
 * @param {number} now
 * @returns {boolean}
 */
export const mayRecall = ({unidentified, state, on_pad, end}, now) =>
  Boolean(unidentified) &&
  (on_pad || state === "occupied" || state === "overstay"
    ? now < end + RECALL_MS
    : state === "contingent");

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
 * An immediate closure has begun, also if this device's clock is slow.
 * @param {Pad} pad
 * @param {number} time
 */
const isClosed = ({open, closures}, time) =>
  !open ||
  closures.some(
    ({planned, from, until}) => (!planned || from <= time) && time < until,
  );

/**
 * Return why a landing cannot use its pad: "stopped", "closed", "unusable", or null.
 * @param {Arrival} row
 * @param {LandingPad | undefined} pad
 * @param {number} now
 * @returns {string | null}
 */
export function padTrouble(row, pad, now) {
  if (!pad) return null;
  if (pad.isStopped) return "stopped";
  if (isClosed(pad, Math.max(now, row.start))) return "closed";

  // An aircraft that the staff have reported can leave before the slot begins.
  const isTaken = pad.blocked || (pad.standing?.by_person && now >= row.start);
  return isTaken || (pad.unusable && pad.unusable_until > now)
    ? "unusable"
    : null;
}

/**
 * Return why an aircraft in the air needs help now: "emergency", "no_pad",
 * "overdue", "no_slot", or null.
 * @param {Arrival} row
 * @param {LandingPad | undefined} pad
 * @param {number} now
 * @returns {string | null}
 */
export function distressOf(row, pad, now) {
  if (!isInAir(row)) return null;

  if (row.emergency) return "emergency";
  if (padTrouble(row, pad, now)) return "no_pad";
  if (now > Math.max(row.end, row.until)) return "overdue";
  return row.state === "contingent" ? "no_slot" : null;
}
