// The list of take-offs and landings. common/movements.js decides its contents.
import {get} from "../common/api.js";
import {el, fill} from "../common/dom.js";
import {isBusy} from "../common/model.js";
import {movementsOf} from "../common/movements.js";
import {portName} from "../common/names.js";
import {named} from "../common/view.js";
import {N_, NC_, clock, number, say, sayWord} from "../common/words.js";
import {link} from "./explorer/address.js";
import {refusalText} from "./log.js";
/** @import {Port} from "#openapi" */
/** @import {Changes, NetworkState} from "../common/model.js" */
/** @import {Movement, Step} from "../common/movements.js" */
/** @import {Refusals} from "./sheet.js" */

const REACHES = [1000, 100, 10]; // blocks before the newest one
const AHEAD_MS = 60 * 1000; // a later slot has had no clearance yet

const STEPS = {
  requested: NC_("step", "requested"),
  emergency: NC_("step", "emergency"),
  refused: NC_("step", "refused"),
  cleared: NC_("step", "cleared"),
  expired: NC_("step", "expired"),
  revoked: NC_("step", "revoked"),
  aborted: NC_("step", "aborted"),
  went_around: NC_("step", "go-around"),
  ended: NC_("step", "ended"),
  departed: NC_("step", "took off"),
  landed: NC_("step", "landed"),
};
const STATUSES = {
  requested: NC_("movement", "Clearance requested"),
  emergency: N_("Emergency declared"),
  refused: NC_("movement", "Clearance refused"),
  expired: NC_("movement", "Clearance expired"),
  revoked: NC_("movement", "Clearance revoked"),
  aborted: NC_("movement", "Take-off aborted"),
  went_around: NC_("movement", "Went around"),
  ended: NC_("movement", "No clearance"),
  departed: NC_("movement", "Took off"),
  landed: NC_("movement", "Landed"),
  unknown: NC_("movement", "Outcome unknown"),
};
/** @type {Partial<Record<Movement["status"], string>>} */
const COLOURS = {
  emergency: "red",
  cleared: "blue",
  departed: "grey",
  landed: "grey",
  ended: "grey",
};
const PLACES = {
  departure: N_("Take-off from {0} {1}"),
  arrival: N_("Landing at {0} {1}"),
  any: N_("Take-off or landing at {0} {1}"),
};

/**
 * Return the recent changes at some ports. The server refuses a list that is too
 * long, so a busy network has a shorter past.
 * @param {Port[]} ports
 * @param {number} first height of the first block that is needed
 * @param {number} height of the newest block
 * @returns {Promise<Changes["changes"]>}
 */
export async function loadPastChanges(ports, first, height) {
  for (const reach of REACHES) {
    const {complete, changes} = await get("changes", {
      ...named(ports),
      from: Math.max(first, height - reach),
      to: Date.now() + AHEAD_MS,
    });
    if (complete) return changes;
  }
  return [];
}

/** @param {Movement} movement */
function statusText({status, last}) {
  if (status !== "cleared") return sayWord(STATUSES, status);
  return last.movement === "arrival"
    ? say("Cleared to land")
    : say("Cleared to take off");
}

/** @param {Step} step */
const stepShape = ({kind, height, time}) =>
  el(
    "li",
    {title: say("In block {0}", number(height)) + ", " + clock(time, true)},
    sayWord(STEPS, kind) + " ",
    link({block: height}, "#" + height),
  );

/**
 * @param {Movement} movement
 * @param {Refusals} refusals
 */
function rowShape(movement, refusals) {
  const {key, reservation, status, steps, last} = movement;
  const warning = last.incursion
    ? say("The aircraft had no clearance.")
    : last.refusal && refusalText(last.refusal, refusals);

  return el(
    "li",
    {key, class: last.incursion ? "red" : (COLOURS[status] ?? "amber")},
    el("b", {class: "cut"}, last.aircraft || say("unknown")),
    el("strong", {}, statusText(movement)),
    link(
      {reservation},
      sayWord(PLACES, last.movement, portName(last.port), last.pad),
    ),
    el("time", {}, clock(last.time, true)),
    el("ol", {}, steps.map(stepShape)),
    warning && el("p", {}, warning),
  );
}

/** @param {NetworkState} state */
function gapText(state) {
  if (isBusy(state))
    return say("The network is busy, so this list is incomplete.");
  return state.stepsFrom > 1
    ? say("Steps before block #{0} may be missing.", state.stepsFrom)
    : say("Each step shows the number of its block.");
}

/**
 * @param {HTMLElement} section
 * @param {NetworkState} state
 * @param {number} now
 * @param {Refusals} refusals
 */
export function drawMovements(section, state, now, refusals) {
  const rows = movementsOf(state, now).map((one) => rowShape(one, refusals));
  const none = say("No recent take-off or landing at these ports.");
  fill(
    section.querySelector("ol"),
    rows.length > 0 ? rows : state.network && el("li", {class: "empty"}, none),
  );
  section.querySelector(".note").textContent = gapText(state);
}
