// Read the ledger's records of reservations and pads (schemas/contract.cddl).
import {same, states} from "./messages.mjs";
/** @import {Messages} from "#messages" */

/** @typedef {Messages["record_reservation"]} Booking */
/** @typedef {Messages["record_pad"]} PadRecord */

export const DEPARTURE = 1,
  ARRIVAL = 2; // movements

// The flags of a reservation.
export const AIRBORNE = 1,
  ON_PAD = 2,
  FLIGHT_ENDED = 8, // of a landing, after end_flight
  EMERGENCY = 1024,
  INSISTS = 2048,
  UNIDENTIFIED = 4096,
  WENT_AROUND = 8192;

/** @param {{state?: number, flags?: number}} record */
export const isOnPad = ({state, flags = 0}) =>
  ["occupied", "overstay"].includes(states[state]) || (flags & ON_PAD) !== 0;

/**
 * An unidentified landing stays on the ledger after its pad was vacated, so that
 * its pilot can recall it. Until then, it counts as a landing.
 * @param {{state?: number, flags?: number}} record
 */
export const hasLanded = ({state, flags = 0}) =>
  isOnPad({state, flags}) || (flags & UNIDENTIFIED) !== 0;

/**
 * True if a request waits for its clearance. An emergency is such a request.
 * @param {Booking} record
 */
export const isAsking = (record) =>
  record.asked !== 0 &&
  !isOnPad(record) &&
  states[record.state] ===
    (record.flags & EMERGENCY ? "contingent" : "confirmed");

/**
 * Return why a pad is out of service, for everybody or for one reservation, or
 * else "". A device's fault keeps no emergency in the air. An emergency that
 * insists also overrules the closures that began before it.
 * @param {PadRecord} pad
 * @param {number} now
 * @param {{flags: number, asked: number}} [record]
 */
export function hindranceOf(pad, now, {flags, asked} = {flags: 0, asked: 0}) {
  if (pad.stops.length > 0) return "stopped";
  if (now < pad.unusable_until && !(flags & EMERGENCY)) return "pad_unusable";

  const insisted = flags & INSISTS ? asked : 0;
  const isClosed =
    !(pad.open || insisted) ||
    pad.closures.some(
      ({from, until}) => insisted <= from && from <= now && now < until,
    );
  return isClosed ? "pad_closed" : "";
}

/**
 * Return the pad whose lock keeps a reservation from a clearance on `pad`. An
 * aircraft may have a lock on another pad of the group, and may renew its own.
 * Any of its landings renews the lock of a landing.
 * @param {Messages["record_port"]} port
 * @param {PadRecord} pad
 * @param {Booking} record
 */
export const lockedInWay = (port, pad, record) =>
  port.pads.find(({name, group, lock: [lock]}) => {
    if (!lock || group !== pad.group) return false;

    // The lock keeps an operator's former key, so its reservation counts, too.
    const isFor = same(lock.reservation, record.id);
    const isOwn = isFor || same(lock.operator_key, record.operator_key);
    const isRenewal =
      lock.movement === record.movement && (isFor || lock.movement === ARRIVAL);
    const isFree = name !== pad.name || isRenewal;
    return !(isOwn && isFree && lock.aircraft === record.aircraft);
  });
