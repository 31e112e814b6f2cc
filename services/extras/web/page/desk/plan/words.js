// The words for a plan's cost, notes and refusal, which all forms share.
import {el} from "../../common/dom.js";
import {operatorName, portName} from "../../common/names.js";
import {N_, number, ownerWords, say} from "../../common/words.js";
import {callShape} from "../call.js";
import {MINUTE, amount, clockOf} from "../local.js";
/** @import {Plan, PlanNote} from "#openapi" */
/** @import {Child} from "../../common/dom.js" */
/** @import {Leg} from "../legs.js" */
/** @import {Desk} from "../main.js" */
/** @import {Refusal} from "./ask.js" */

/**
 * Return a text that begins with the leg which it concerns.
 * @param {Partial<Leg> | null | undefined} leg
 * @param {string} text
 * @returns {string}
 */
export const about = (leg, text) =>
  leg
    ? [leg.aircraft, portName(leg.port), clockOf(leg.port).moment(leg.start)]
        .filter(Boolean)
        .join(", ") + `: ${clockOf(leg.port).withoutDay(text, leg.start)}`
    : text;

/**
 * Return a note's sentences, with the page's own form of names and times.
 * @param {PlanNote} note
 * @returns {string}
 */
export function noteText({text, pattern, other, detail, closed_until}) {
  if (!pattern || !other) return text;

  const {port, pad, start, end} = other,
    clock = clockOf(port);
  const place = pad ? say("{0}, pad {1}", portName(port), pad) : portName(port);
  const when = end > start ? clock.span(start, end) : clock.moment(start);
  const values = [
    `${place}, ${when}`,
    place,
    detail,
    "",
    clock.moment(Math.ceil(closed_until / MINUTE) * MINUTE),
  ];
  return pattern.replace(/\{([0124])\}/g, (_, i) => values[i]).trimEnd();
}

/**
 * Return the one figure of a plan: the price of new flights, or else the change of
 * the company's bills.
 * @param {{more: number, currency: string}[]} cost
 * @param {boolean} isBooking
 * @returns {string}
 */
export const costText = (cost, isBooking) =>
  cost
    .filter(({more}) => more !== 0)
    .map(({more, currency}) => {
      const size = amount(Math.abs(more), currency);
      return more < 0
        ? say("{0} less", size)
        : isBooking
          ? size
          : say("{0} more", size);
    })
    .join(" + ") ||
  (isBooking ? say("free of charge") : say("No change in price"));

/**
 * @param {Plan["cost"]} cost
 * @param {boolean} isBooking
 * @returns {Child[]} the total, and the fee
 */
export function costShape(cost, isBooking) {
  const due = cost
    .filter(({fees}) => fees > 0)
    .map(({fees, currency}) => amount(fees, currency));
  return [
    el(
      "p",
      {key: "total", class: "bar total"},
      isBooking && el("span", {}, say("Price")),
      el("b", {}, costText(cost, isBooking)),
    ),
    due.length > 0 &&
      el(
        "p",
        {key: "fee", class: "fee message warn"},
        say(
          "You pay a fee of {0}, because this change is within the port's notice period. The total includes this fee, which is an estimate and rises with time.",
          due.join(" + "),
        ),
      ),
  ];
}

/**
 * Describe the link to the port, for a note that says to call it.
 * @param {PlanNote} note
 * @returns {Child}
 */
export const noteCallShape = ({word, subject, other}) =>
  word === "irregular" && callShape([(other ?? subject)?.port]);

/**
 * Describe the button that avoids an obstacle by moving a stop to its free pad.
 * @param {PlanNote[]} notes
 * @param {(note: PlanNote) => void} move
 * @returns {Child}
 */
export function freePadShape(notes, move) {
  const note = notes.find((one) => one.level === "obstacle" && one.free_pad);
  return (
    note &&
    el(
      "button",
      {class: "move-stop", onclick: () => move(note)},
      say(
        "Land and take off on pad {1} at {0}",
        portName(note.subject.port),
        note.free_pad,
      ),
    )
  );
}

/**
 * @param {Desk} desk
 * @param {Refusal} refusal
 * @returns {string[]}
 */
export function refusalTexts(desk, {code, op, leg, details, closure}) {
  if (closure) return [closure];
  switch (details?.type) {
    case "slot_taken":
      if (details.conflicts.length === 0) return [desk.refusal("slot_taken")];
      return details.conflicts.map(({operator_name: name, pad, start, end}) =>
        say(
          name === desk.party.name
            ? N_("You have {1}, pad {2}, already: {3}")
            : N_("{0} has {1}, pad {2}: {3}"),
          operatorName(name) || say("Somebody"),
          portName(leg.port),
          pad,
          clockOf(leg.port).span(start, end),
        ),
      );
    case "port_rule":
      return [
        say(
          "The rule of {0} says: {1}",
          portName(details.port),
          ownerWords(details) || details.rule,
        ),
      ];
    case "quote":
      return [
        say(
          "The price at {0} is {1} now.",
          portName(details.port),
          amount(details.price, details.currency),
        ),
      ];
    case "quota":
      return [
        say(
          "Your quota is {0} pad-hours, and {1} are in use. The network's " +
            "authority can raise this quota.",
          number(details.quota),
          number(details.used),
        ),
      ];
    default:
      return [
        desk.refusal(code, op, details ?? (leg?.state && {state: leg.state})),
      ];
  }
}
