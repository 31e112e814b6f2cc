// The staff's report that an aircraft stands on a pad (`placed`). It needs no lock and
// no reservation, so it also serves when the pad's sensor has missed a landing.
import {el} from "../../common/dom.js";
import {N_, say, settings} from "../../common/words.js";
import {clockOf} from "../local.js";
import {lastKnownShape} from "../stale.js";
import {operation} from "../wire.js";
import {bind, field, message, problem} from "./parts.js";
/** @import {Pad} from "#openapi" */
/** @import {Child} from "../../common/dom.js" */
/** @import {Verifier} from "../../common/verifier.js" */
/** @import {Task} from "./pads.js" */
/** @import {Reading} from "./parts.js" */

export const PLACE = N_("An aircraft stands here…");

/**
 * The id gets the ledger's form, so that the aircraft's take-off matches the report.
 * @param {string} port
 * @param {Task} task
 * @param {Verifier} verifier
 * @returns {Reading}
 */
export function readPlaced(port, {pad, aircraft: typed}, verifier) {
  let aircraft = typed.trim();
  try {
    if (aircraft) aircraft = verifier.aircraftId(aircraft, settings.language);
  } catch (error) {
    return problem("aircraft", error.message);
  }
  return {ops: [operation("placed", {port, pad, aircraft, by_person: 1})]};
}

/**
 * @param {Task} task
 * @param {Pad} pad
 * @param {() => void} redraw
 * @param {string} [wrong]
 * @returns {Child}
 */
export const placedFields = (task, {lock}, redraw, wrong) => [
  field(
    N_("Aircraft (empty: not known)"),
    bind(task, redraw, wrong).text("aircraft"),
  ),
  lock?.movement === "arrival" &&
    message(
      "warn",
      say(
        "{0} was cleared to land here. If you see that aircraft, use “It has landed…” below. If you see another, stop the pad first.",
        lock.aircraft,
      ),
    ),
];

/**
 * Say why a person's report keeps landings away from a pad, and what ends that.
 * @param {string} port
 * @param {Pad} pad
 * @param {boolean} isStale
 * @returns {Child}
 */
export function standingShape(port, {standing}, isStale) {
  if (!standing?.by_person) return null;

  const time = clockOf(port).moment(standing.time);
  return el(
    "p",
    {key: "standing", class: "standing"},
    lastKnownShape(isStale),
    standing.aircraft
      ? say("The staff reported {0} on this pad: {1}.", standing.aircraft, time)
      : say("The staff reported an aircraft on this pad: {0}.", time),
    " ",
    say(
      "No landing is cleared there until it takes off, or the pad is reported empty.",
    ),
  );
}
