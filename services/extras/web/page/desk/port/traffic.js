// What happens on a pad now and next, and which part of a board is known. An empty
// lane tells the staff that they may walk there, so nothing unknown may count as free.
/** @import {Pad, Reservation} from "#openapi" */
/** @import {Period} from "../../common/api.js" */

/**
 * @typedef {object} Traffic
 * @property {"emergency" | "arrival" | "departure" | "overstay" | "occupied" |
 *   "inbound" | "due" | "nearby" | "waiting" | "free" | "unknown"} kind
 *   "arrival" and "departure": an aircraft may be moving there. "nearby": one uses the
 *   approach, for another pad of the group. "waiting": one may stand there until its
 *   take-off, which the ledger does not show, or after an incursion
 * @property {string | null} [aircraft] the aircraft that moves, stands or comes there
 * @property {Reservation} [next] the first movement that has not begun; it can be late
 * @property {number} [takenUntil] the lane must not look empty from now until then
 */

const SOON_MS = 10 * 60000;
// A list that ends earlier can lack the landing of an aircraft that is near already.
const SIGHT_MS = 60 * 60000;
const FRESH_MS = 90000; // the view asks each minute, also if nothing changes
const IN_APPROACH = ["emergency", "arrival", "departure", "due"];

/**
 * @param {Reservation} row
 * @returns {boolean}
 */
export const isOnPad = ({state, on_pad}) =>
  on_pad || state === "occupied" || state === "overstay";

/** @param {Reservation} row */
const isMoving = ({state, unreported}) => state === "cleared" || unreported;

/**
 * Return the traffic of a pad without that of its neighbours.
 * @param {Pad} pad
 * @param {Reservation[]} coming
 * @param {number} now
 * @returns {Traffic}
 */
function ownTraffic({name, lock, blocked, standing}, coming, now) {
  const rows = coming.filter(({pad}) => pad === name);
  const booked = rows.filter((row) => !isOnPad(row) && !isMoving(row));
  const emergency = rows.find((row) => row.emergency && !isOnPad(row)),
    moving = lock ?? rows.find(isMoving),
    staying = rows.find(isOnPad),
    inbound = booked.find(({airborne}) => airborne),
    [next] = booked;
  const soon = now + SOON_MS,
    stay = Math.max(next?.start ?? Infinity, soon);

  if (emergency)
    return {
      kind: "emergency",
      aircraft: emergency.aircraft,
      next,
      takenUntil: soon,
    };
  if (moving) {
    const kind = moving.movement === "arrival" ? "arrival" : "departure";
    return {kind, aircraft: moving.aircraft, next, takenUntil: soon};
  }
  if (staying) {
    const kind = staying.state === "overstay" ? "overstay" : "occupied";
    return {kind, aircraft: staying.aircraft, next, takenUntil: stay};
  }
  if (standing) {
    // A booked landing does not take this aircraft away.
    const takeOff = booked.find(({movement}) => movement !== "arrival");
    const takenUntil = Math.max(takeOff?.start ?? Infinity, soon);
    return {kind: "occupied", aircraft: standing.aircraft, next, takenUntil};
  }

  // The bar of a late movement lies in the past, and that of an early one far ahead.
  const isNow = next?.start <= now || booked.some(({asked}) => asked > 0);
  const mayStand = blocked || (next && next.movement !== "arrival");
  const takenUntil = isNow
    ? soon
    : mayStand
      ? (next?.start ?? Infinity)
      : undefined;
  if (isNow || next?.start <= soon)
    return {kind: "due", aircraft: inbound?.aircraft, next, takenUntil};
  if (inbound)
    return {kind: "inbound", aircraft: inbound.aircraft, next, takenUntil};
  return {kind: mayStand ? "waiting" : "free", next, takenUntil};
}

/**
 * @param {Pad} pad
 * @param {Pad[]} pads those of its port
 * @param {Reservation[]} coming the port's live reservations, in order of start
 * @param {number} until `coming` lacks reservations that start then or later
 * @param {number} now
 * @returns {Traffic}
 */
export function trafficOf(pad, pads, coming, until, now) {
  const own = ownTraffic(pad, coming, now);
  if (own.kind !== "free" && own.kind !== "waiting") return own;

  // An aircraft that stands on a neighbour must not hide its own take-off.
  const movements = coming.filter((row) => !isOnPad(row) || isMoving(row));
  const isNearby = pads.some(
    (other) =>
      pad.group &&
      other.group === pad.group &&
      IN_APPROACH.includes(
        ownTraffic({...other, standing: null}, movements, now).kind,
      ),
  );
  if (isNearby) return {...own, kind: "nearby"};
  return until > now + SIGHT_MS ? own : {...own, kind: "unknown"};
}

/**
 * Return a day that claims no more than is known now. An old answer still shows its
 * movements, but proves no pad free.
 * @template {{askedAt: number, known: Period, comingUntil: number}} Day
 * @param {Day} day
 * @param {boolean} isFollowed since the request, the page has missed no change
 * @param {number} now
 * @returns {Day & {isStale?: boolean}}
 */
export function aged(day, isFollowed, now) {
  const {askedAt, known} = day;
  if (isFollowed && Math.abs(now - askedAt) < FRESH_MS) return day;

  const until = Math.max(known.from, Math.min(known.until, askedAt, now));
  return {
    ...day,
    known: {from: known.from, until},
    comingUntil: 0,
    isStale: true,
  };
}

/**
 * Return the part of a period in which an answer of /api/v1/days has each movement.
 * @param {Period} period with its margins
 * @param {{start?: number, ended?: number}} query
 * @param {{next: {start: number} | null, ended_since: number}} answer
 * @param {number} now
 * @returns {Period}
 */
export function knownPart(period, {start = 0, ended}, answer, now) {
  const until = Math.min(period.until, answer.next?.start ?? Infinity);
  const from = Math.max(period.from, start, ended ? answer.ended_since : now);
  return {from: Math.min(from, until), until};
}
