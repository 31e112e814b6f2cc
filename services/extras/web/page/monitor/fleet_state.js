// What each aircraft does, from its reservations. These decisions have no DOM.
import {distressOf, isGivenUp, isInAir} from "../desk/airborne.js";
/** @import {Reservation} from "#openapi" */

/**
 * The reservation that says most about an aircraft. isInAir: it may be. isOnPad: a
 * port has reported it there, or its pilot has asked to take off from there.
 * @typedef {{r: Reservation, doing: keyof typeof DOINGS, colour: string, isInAir:
 *   boolean, isOnPad: boolean}} Craft
 */

// The colour of each word. The most urgent word is first.
const DOINGS = {
  emergency: "red",
  no_pad: "red",
  overdue: "red",
  no_slot: "red",
  overstay: "red",
  maybe: "amber",
  holding: "amber",
  landing: "blue",
  taking_off: "blue",
  flying: "blue",
  waiting: "amber",
  on_pad: "grey",
  booked: "grey",
};
const ORDER = Object.keys(DOINGS);
const AHEAD_MS = 12 * 3600 * 1000; // the list has no room for a later take-off's date

/**
 * @param {Reservation} r
 * @param {Reservation | undefined} other the other half of its flight, if it is live
 * @param {boolean} hasLostPad
 * @param {number} now
 * @returns {Craft["doing"] | null}
 */
function doingOf(r, other, hasLostPad, now) {
  if (r.state === "overstay") return "overstay";
  if (r.state === "occupied" || r.on_pad) return "on_pad";
  if (isGivenUp(r)) return null;

  // A landing is protected from the clearance on, so the aircraft may not have left.
  if (isInAir(r) && other?.state !== "cleared") {
    const distress = /** @type {Craft["doing"]} */ (
      distressOf(r, hasLostPad, now)
    );
    if (distress) return distress;
    if (r.disputed || other?.unreported) return "maybe";
    if (r.state === "cleared") return "landing";
    return r.asked > 0 ? "holding" : "flying";
  }

  if (r.movement === "arrival") return null;
  if (r.state === "cleared") return "taking_off";
  if (r.state !== "confirmed" || r.unreported) return null;
  if (r.asked > 0) return "waiting";
  return r.aircraft && r.start < now + AHEAD_MS ? "booked" : null;
}

/**
 * Return each aircraft once, the most urgent one first. A slot that names no aircraft
 * counts only while it is in use.
 * @param {Map<string, Reservation>} reservations
 * @param {Set<string>} withoutPad the ids of the landings that have lost their pads
 * @param {number} now
 * @returns {Craft[]}
 */
export function fleetOf(reservations, withoutPad, now) {
  /** @param {Craft} craft */
  const rank = ({doing}) => ORDER.indexOf(doing);
  /** @type {Map<string, Craft>} */
  const found = new Map();

  for (const r of reservations.values()) {
    const other = reservations.get(r.pair);
    const doing = doingOf(r, other, withoutPad.has(r.reservation), now);
    if (!doing) continue;

    const isOnPad = ["overstay", "taking_off", "waiting", "on_pad"].includes(
      doing,
    );
    const isInAir = !isOnPad && doing !== "booked";
    const craft = {r, doing, colour: DOINGS[doing], isInAir, isOnPad};
    const key = r.aircraft || r.reservation;
    const had = found.get(key);
    if (!had || (rank(craft) - rank(had) || r.start - had.r.start) < 0)
      found.set(key, craft);
  }
  return [...found.values()].sort(
    (a, b) => rank(a) - rank(b) || a.r.start - b.r.start,
  );
}
