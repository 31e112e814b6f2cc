// What happens on a pad now and next, and which part of a board is known. An empty
// lane tells the staff that they may walk there, so nothing unknown may count as free.
/** @import {Pad, Reservation} from "#openapi" */
/** @import {Period} from "../../common/api.js" */

/**
 * @typedef {object} Traffic
 * @property {"arrival" | "departure" | "overstay" | "occupied" | "due" | "inbound" |
 *   "free" | "unknown"} kind "arrival" and "departure": an aircraft may be moving there
 * @property {string | null} [aircraft] the aircraft that moves or stands there
 * @property {Reservation} [next] the first movement that has not begun; it can be late
 */

// An aircraft stands on its pad before its take-off, although the ledger may not show it.
const SOON_MS = 10 * 60000;

/**
 * @param {Reservation} row
 * @returns {boolean}
 */
export const isOnPad = ({state, on_pad}) =>
  on_pad || state === "occupied" || state === "overstay";

/** @param {Reservation} row */
const isMoving = ({state, unreported}) => state === "cleared" || unreported;

/**
 * @param {Pad} pad
 * @param {Reservation[]} coming the port's live reservations, in order of start
 * @param {number} until `coming` lacks reservations that start then or later
 * @param {number} now
 * @returns {Traffic}
 */
export function trafficOf({name, lock}, coming, until, now) {
  const rows = coming.filter(({pad}) => pad === name);
  const waiting = rows.filter((row) => !isOnPad(row) && !isMoving(row));
  const moving = lock ?? rows.find(isMoving),
    standing = rows.find(isOnPad),
    [next] = waiting;

  if (moving) {
    const kind = moving.movement === "arrival" ? "arrival" : "departure";
    return {kind, aircraft: moving.aircraft, next};
  }
  if (standing) {
    const kind = standing.state === "overstay" ? "overstay" : "occupied";
    return {kind, aircraft: standing.aircraft, next};
  }
  if (waiting.some(({airborne}) => airborne)) return {kind: "inbound", next};
  if (next?.start <= now + SOON_MS) return {kind: "due", next};
  return {kind: until > now + SOON_MS ? "free" : "unknown", next};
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
