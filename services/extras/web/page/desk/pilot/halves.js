// The two halves of the pilot's flight, and the half that the view follows.
//
// The answer about the followed half has both halves from one block. The operator's
// list can be older or newer, so it only contributes a half that has ended.
import {isLive} from "../flight_list.js";
/** @import {Row} from "../flight_list.js" */
/** @import {FlightAnswer} from "../start.js" */

/**
 * @param {Row[]} rows
 * @param {Row} [leg]
 */
const findEnded = (rows, leg) =>
  rows.find((row) => row.reservation === leg?.reservation && !isLive(row));

/**
 * Return the rows of a flight, with the take-off first.
 * @param {Pick<FlightAnswer, "flight" | "other"> | null} answer
 * @param {Row[]} listed the flight's rows in the operator's list
 * @returns {Row[]}
 */
export function legsOf(answer, listed) {
  if (!answer) return listed;
  const {flight: row, other} = answer;
  const named =
    other ?? listed.find((leg) => leg.reservation !== row.reservation);
  const half = findEnded(listed, named) ?? other;
  if (!half) return [row];
  return half.movement === "departure" ? [half, row] : [row, half];
}

/**
 * Return the half of a flight that the pilot needs next.
 * @param {Row[]} legs
 * @returns {Row | undefined}
 */
export const nextLeg = (legs) =>
  legs.find(
    (leg) => isLive(leg) && (leg.state !== "contingent" || leg === legs.at(-1)),
  ) ?? legs.at(-1);

/**
 * Return the id of the half to follow: the pilot's choice until that half is used.
 * @param {Row[]} legs
 * @param {Row[]} listed
 * @param {string} given the flight's last half. The ledger detaches an unreported
 *   take-off from it when the aircraft is known to fly
 * @param {string | null} chosen
 * @param {string | null} [awaited] the followed half, while its first answer is on its
 *   way. `legs` are then from the list, which may be too old to justify a turn
 * @returns {string}
 */
export function halfToFollow(legs, listed, given, chosen, awaited) {
  if (awaited && !chosen) return awaited;
  if (legs.every((leg) => leg.reservation !== given)) return given;
  const newest = legs.map((leg) => findEnded(listed, leg) ?? leg);
  const choice = newest.find(
    ({reservation, state}) => reservation === chosen && state !== "released",
  );
  return (choice ?? nextLeg(newest)).reservation;
}
