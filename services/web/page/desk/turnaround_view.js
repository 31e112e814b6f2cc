// The notes and controls for an aircraft's stops (turnaround.js), which the forms
// for booking and for moving share.
import {get} from "../common/api.js";
import {classes, el} from "../common/dom.js";
import {say} from "../common/words.js";
import {clockOf} from "./local.js";
import {canMove} from "./turnaround.js";
import "./turnaround_words.js";

const CALM = ["held_0", "held_1", "returned", "parked"];

const rowText = (word, {port, pad, start, end}) =>
  say("stop_" + word, port, pad, clockOf(port).span(start, end));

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
      rowText(word, row),
    ),
  );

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
    say("stop_carried"),
  );

// Return another pad that is free for a whole stop, or null.
export async function padFor(stop) {
  if (!canMove(stop)) return null;
  const {slots} = await get("free-slots/" + encodeURIComponent(stop.row.port), {
    from: stop.start,
    length: stop.end - stop.start,
  });
  return slots.find(({start}) => start === stop.start)?.pad ?? null;
}

// Explain an obstacle that has a `stop`. With a `pad`, a button calls
// move(stop, pad).
export const stopShape = ({code, stop, pad}, move) => [
  el(
    "p",
    {},
    code === "aircraft_elsewhere"
      ? [rowText("apart_" + stop.side, stop.row), " ", say("stop_elsewhere")]
      : say("stop_refused", stop.row.port),
  ),
  pad &&
    el(
      "button",
      {class: "move-stop", onclick: () => move(stop, pad)},
      say("stop_move", stop.row.port, pad),
    ),
];
