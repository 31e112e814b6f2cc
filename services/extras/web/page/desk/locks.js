// The ledger's rules about locks, without a DOM (shared/plan/locked.h has them in C).
//
// A controller sends no `clear` that it knows to be in vain, so no block need have a
// refusal. These functions find the cause of a wait in the port's record.
/** @import {Lock, Pad, Reservation} from "#openapi" */

const REPORT_MS = 120000; // a working port ends a lock so long after its clearance

/**
 * Return the time by which the port's report should have ended a lock.
 * @param {Lock} lock
 * @returns {number}
 */
export const reportDue = ({until}) => until + REPORT_MS;

/**
 * Return the pad whose lock keeps a flight from its clearance (refusal `locked`).
 * @param {Reservation} row
 * @param {Pad[]} pads those of its port
 * @returns {Pad | undefined}
 */
export function lockedPad(row, pads) {
  const own = pads.find(({name}) => name === row.pad);
  return pads.find((pad) => {
    const {lock, group} = pad;
    if (!lock || !own || group !== own.group) return false;

    const isOwn = lock.aircraft === row.aircraft && lock.wallet === row.wallet;
    const isRenewal =
      lock.movement === row.movement &&
      (lock.reservation === row.reservation || lock.movement === "arrival");
    return !isOwn || (pad === own && !isRenewal);
  });
}

/**
 * For the emergency of a flight that no port has seen leave: return the pad in another
 * group that such an emergency of its operator holds (refusal `unseen_emergency`).
 * @param {Reservation} row
 * @param {Pad[]} pads those of its port
 * @param {number} now
 * @returns {Pad | undefined}
 */
export function sharedPad(row, pads, now) {
  const own = pads.find(({name}) => name === row.pad);
  if (!own || !row.emergency || row.seen) return undefined;
  return pads.find(
    (pad) =>
      pad.lock?.unseen &&
      pad.lock.wallet === row.wallet &&
      pad.group !== own.group &&
      pad.open &&
      pad.stops.length === 0 &&
      pad.unusable_until <= now &&
      !pad.closures.some(({from, until}) => from <= now && now < until),
  );
}
