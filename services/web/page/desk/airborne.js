// Decisions about an aircraft in the air, without a DOM: whether it has lost its
// pad, and whether a port's staff can safely offer it another place.
/** @import {FlightChange, Pad, Reservation} from "#openapi" */

/** @typedef {Reservation & {change?: FlightChange, setback?: FlightChange}} Arrival */

/** @typedef {Pad & {isStopped: boolean}} LandingPad */

const KEPT_MS = 5 * 60000; // as long as a controller keeps a pad after its own offer
const EXPECTED = ["held", "confirmed", "cleared", "contingent"];
const NO_EMERGENCY = ["close_pad", "go_around", "time"]; // causes of `contingent`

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
 * True if a new slot may end an emergency. A restarted server has no cause.
 * @param {Arrival} [row]
 * @returns {boolean}
 */
export const mayHaveEmergency = (row) =>
  row?.state === "contingent" &&
  (!row.change || row.change.cause === "declare_emergency");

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
  (!mayHaveEmergency(old) && mayHaveEmergency(row));

/**
 * An immediate closure has begun, also if this device's clock is slow.
 * @param {Pad} pad
 * @param {number} start
 * @param {number} [end]
 */
const isClosed = ({open, closures}, start, end = start) =>
  !open ||
  closures.some(
    ({planned, from, until}) => (!planned || from <= start) && end < until,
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
  return pad.blocked || pad.unusable_until > now ? "unusable" : null;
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

  const isContingent = row.state === "contingent",
    cause = isContingent && row.change?.cause;
  if (cause === "declare_emergency") return "emergency";
  if (padTrouble(row, pad, now) || cause === "close_pad") return "no_pad";
  if (cause === "time" || now > Math.max(row.end, row.until)) return "overdue";
  return isContingent ? "no_slot" : null;
}

/**
 * True if the port's staff may move a landing. An offer does not steer the aircraft,
 * and the controller keeps the old pad free for 5 minutes at most. So that pad
 * must be out of service. An emergency can have opened a closed pad, and only a stop
 * overrules the pilot.
 * @param {Arrival} row
 * @param {LandingPad | undefined} pad
 * @param {number} now
 * @returns {boolean}
 */
export function mayOffer(row, pad, now) {
  if (!pad || !isInAir(row)) return false;

  const isOrdinary =
    row.state === "confirmed" || NO_EMERGENCY.includes(row.change?.cause);
  return (
    pad.isStopped ||
    (isOrdinary && isClosed(pad, now, Math.max(now, row.start) + KEPT_MS))
  );
}
