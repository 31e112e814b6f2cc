// The time that an aircraft needs between two ports. The ledger has no speeds, so
// each browser keeps those that its user has entered.
import {number, say} from "../common/words.js";
import {DAY, HOUR, MINUTE, length} from "./local.js";
import {recall, remember} from "./memory.js";
/** @import {Port} from "#openapi" */

export const USUAL_KMH = 60; // of a delivery drone
const FASTEST_KMH = 150; // an aircraft without a speed gets a warning above this
const CLIMB_MS = MINUTE; // for the climb and the descent together
const UNKNOWN_MS = 15 * MINUTE; // for a round trip, or a port without a location
const EARTH_KM = 6371;

/**
 * Return an aircraft's cruise speed in km/h, or 0 if none was entered.
 * @param {string} aircraft
 * @returns {number}
 */
export const speedOf = (aircraft) =>
  Number(recall("localStorage", "speed " + aircraft));

/**
 * @param {string} aircraft
 * @param {number} kmh
 */
export const setSpeed = (aircraft, kmh) =>
  remember("localStorage", "speed " + aircraft, String(kmh));

/**
 * Return the great-circle distance in km, or NaN without both locations.
 * @param {Port} [from]
 * @param {Port} [to]
 */
function distance(from, to) {
  const [a, b, across] = [
    from?.latitude,
    to?.latitude,
    to?.longitude - from?.longitude,
  ].map((degrees) => (degrees * Math.PI) / 180);
  const haversine =
    Math.sin((b - a) / 2) ** 2 +
    Math.cos(a) * Math.cos(b) * Math.sin(across / 2) ** 2;
  return 2 * EARTH_KM * Math.asin(Math.sqrt(Math.min(1, haversine)));
}

/**
 * Propose the ms from a take-off to its landing, in whole minutes.
 * @param {string} aircraft
 * @param {Port} [from]
 * @param {Port} [to]
 * @returns {number}
 */
export function travelTime(aircraft, from, to) {
  const ms = (HOUR * distance(from, to)) / (speedOf(aircraft) || USUAL_KMH);
  return ms > 0
    ? Math.min(DAY, Math.ceil(ms / MINUTE) * MINUTE + CLIMB_MS)
    : UNKNOWN_MS;
}

/**
 * Return a warning if the aircraft cannot fly so far in so many ms, or else "".
 * @param {string} aircraft
 * @param {Port | undefined} from
 * @param {Port | undefined} to
 * @param {number} ms
 * @returns {string}
 */
export function speedWarning(aircraft, from, to, ms) {
  const km = distance(from, to),
    needed = Math.round((HOUR * km) / ms);
  return needed > (speedOf(aircraft) || FASTEST_KMH)
    ? say(
        "{0} km in {1} needs {2} km/h. Allow more time, or correct the " +
          "aircraft's speed in My flights.",
        number(km),
        length(ms),
        number(needed),
      )
    : "";
}
