// The notes and controls for an aircraft's stops (turnaround.js), which the forms
// for booking and for moving share.
import {get} from "../common/api.js";
import {classes, el} from "../common/dom.js";
import {portName} from "../common/names.js";
import {N_, say, sayWord} from "../common/words.js";
import {callShape} from "./call.js";
import {clockOf} from "./local.js";
import {canMove} from "./turnaround.js";
/** @import {Child} from "../common/dom.js" */
/** @import {Leg, Note, Obstacle, Stop} from "./turnaround.js" */

const CALM = ["held_0", "held_1", "returned", "parked"];

const NOTES = {
  held_0: N_("Turnaround before this flight: {0}, pad {1}, will be held: {2}."),
  held_1: N_("Turnaround after this flight: {0}, pad {1}, will be held: {2}."),
  returned: N_("You give back {0}, pad {1}: {2}."),
  parked: N_("The aircraft is parked at {0}, pad {1}."),
  long: N_(
    "{0}, pad {1}, is not held: the stop is longer than 24 hours. Carry " +
      "the aircraft away, unless this is its home dock.",
  ),
  irregular: N_(
    "{0}, pad {1}, is not held: the aircraft is on it without a regular " +
      "slot. Leave soon, or call the port.",
  ),
  airborne: N_(
    "{0}, pad {1}, is not held: the aircraft is in the air. To hold it, " +
      "use Move on the next leg after the landing.",
  ),
  apart_0: N_("The aircraft lands at {0}, pad {1}, before this flight: {2}."),
  apart_1: N_("The aircraft's next leg starts elsewhere: {0}, pad {1}, {2}."),
  orphan: N_(
    "Check that the aircraft still gets to its take-off at {0}, pad {1}: {2}.",
  ),
};

/**
 * @param {string} word
 * @param {Leg} leg
 */
export const noteText = (word, {port, pad, start, end}) =>
  sayWord(NOTES, word, portName(port), pad, clockOf(port).span(start, end));

/**
 * @param {Note[]} notes
 * @returns {Child}
 */
export const notesShape = (notes) =>
  notes.map(({word, row}) =>
    el(
      "p",
      {
        class: classes(
          "turnaround",
          CALM.includes(word) ? "note" : "message warn",
        ),
      },
      noteText(word, row),
      word === "irregular" && callShape([row.port]),
    ),
  );

/**
 * @param {boolean} isCarried
 * @param {(isCarried: boolean) => void} onchange
 * @returns {Child}
 */
export const carriedShape = (isCarried, onchange) =>
  el(
    "label",
    {key: "carried", class: "carried"},
    el("input", {
      type: "checkbox",
      name: "carried",
      checked: isCarried,
      onchange: ({target}) => onchange(target.checked),
    }),
    " ",
    say(
      "The aircraft is carried away before and after this flight: hold no pad",
    ),
  );

/**
 * Return another pad that is free for a whole stop, or null.
 * @param {Stop} stop
 * @returns {Promise<string | null>}
 */
export async function padFor(stop) {
  if (!canMove(stop)) return null;
  const {slots} = await get(`free-slots/${encodeURIComponent(stop.row.port)}`, {
    from: stop.start,
    length: stop.end - stop.start,
  });
  return slots.find(({start}) => start === stop.start)?.pad ?? null;
}

/**
 * Explain an obstacle that has a `stop`. With a `pad`, a button calls
 * move(stop, pad).
 * @param {Obstacle} obstacle
 * @param {(stop: Stop, pad: string) => void} move
 * @returns {Child}
 */
export const stopShape = ({code, stop, pad}, move) => [
  el(
    "p",
    {},
    code === "aircraft_elsewhere"
      ? [
          noteText("apart_" + stop.side, stop.row),
          " ",
          say(
            "Choose that place, book the leg between first, or say that the " +
              "aircraft is carried away.",
          ),
        ]
      : say(
          "The pad at {0} cannot be held for the turnaround. Shorten the stop, " +
            "or say that the aircraft is carried away.",
          portName(stop.row.port),
        ),
  ),
  pad &&
    el(
      "button",
      {class: "move-stop", onclick: () => move(stop, pad)},
      say("Land and take off on pad {1} at {0}", portName(stop.row.port), pad),
    ),
];
