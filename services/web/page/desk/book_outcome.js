// The words for what is in the way of a booking, and for a booking that is made.
import {classes, el} from "../common/dom.js";
import {operatorName, portName} from "../common/names.js";
import {NC_, N_, number, ownerWords, say, sayWord} from "../common/words.js";
import {amount, clockOf} from "./local.js";
import {hasState, outcomeText} from "./signing.js";
/** @import {Child} from "../common/dom.js" */
/** @import {Price} from "./dry_run.js" */
/** @import {Desk} from "./main.js" */
/** @import {Entry} from "./outbox.js" */
/** @import {Obstacle, Step} from "./turnaround.js" */

/**
 * @param {Obstacle} obstacle
 * @param {Desk} desk
 */
export function detailTexts({leg, details}, desk) {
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
      return leg
        ? [
            `${portName(leg.port)} ${leg.pad}: ${clockOf(leg.port).span(
              leg.start,
              leg.end,
            )}`,
          ]
        : [];
  }
}

/**
 * @param {Obstacle} obstacle
 * @param {Desk} desk
 * @param {Child} action a button that avoids it
 * @returns {Child}
 */
export const obstacleShape = (obstacle, desk, action) =>
  el(
    "div",
    {
      key: "obstacle",
      id: "obstacle",
      "data-code": obstacle.code,
      class: classes("message", "stack", obstacle.height ? "bad" : "warn"),
    },
    el(
      "strong",
      {},
      obstacle.height
        ? say(
            "Refused in block {0}. Nothing is booked.",
            number(obstacle.height),
          )
        : say("Not available as requested"),
    ),
    detailTexts(obstacle, desk).map((text) => el("p", {}, text)),
    !obstacle.details &&
      obstacle.code !== "aircraft_elsewhere" &&
      el(
        "p",
        {},
        obstacle.code === "itinerary"
          ? say("The aircraft's other flights have changed.")
          : desk.refusal(obstacle.code, obstacle.step),
      ),
    action,
  );

/**
 * Return the sums of the steps' prices, one for each currency. A landing that
 * only gives time back was agreed before.
 * @param {Price[]} prices
 * @param {Step[]} steps
 * @returns {string}
 */
export function totalText(prices, steps) {
  /** @type {Map<string, number>} */
  const sums = new Map();
  for (const {price, currency} of prices.filter(
    (one, i) => one.price > 0 && !steps[i].isReturn,
  ))
    sums.set(currency, (sums.get(currency) ?? 0) + price);
  return (
    [...sums].map(([currency, sum]) => amount(sum, currency)).join(" + ") ||
    say("free of charge")
  );
}

const LEGS = {
  0: NC_("booking", "Slot"),
  1: N_("Take-off"),
  2: N_("Landing"),
  stop: N_("Turnaround"),
};

/**
 * entry: a granted one of outbox.js. Everything here is from its verified
 * block.
 * @param {Entry} entry
 * @param {Step[]} steps
 * @param {Desk} desk
 * @param {() => void} again
 * @returns {Child}
 */
export function bookedShape(entry, steps, desk, again) {
  const {ops} = entry.receipt;
  const made = ops.filter((_, i) => entry.ops[i].name === "reserve");
  const isFirm = made.every((op) => hasState(op, "confirmed"));
  const {aircraft} = entry.ops.find(({name}) => name === "reserve").fields;
  /**
   * @param {string} name
   * @param {Child} text
   */
  const fact = (name, text) => [el("dt", {}, name), el("dd", {}, text)];

  return el(
    "div",
    {key: "booked", id: "booked", class: "stack"},
    el(
      "h3",
      {class: isFirm ? "good" : "warn", tabindex: -1},
      isFirm ? say("Reserved") : say("Held: confirm it"),
    ),
    el(
      "dl",
      {class: "facts"},
      ops.map(({details: {port, pad, start, end}}, i) =>
        fact(sayWord(LEGS, entry.ops[i].fields.movement ?? "stop"), [
          el("b", {}, `${port} ${pad}`),
          el("br"),
          clockOf(port).span(start, end),
        ]),
      ),
      aircraft && fact(say("Aircraft"), aircraft),
      fact(
        say("Price"),
        totalText(
          ops.map(({details}) => details),
          steps,
        ),
      ),
    ),
    el("p", {class: "note"}, outcomeText(entry, desk)),
    el(
      "div",
      {class: "row"},
      isFirm &&
        el(
          "a",
          {
            class: "button primary",
            href: "#pilot?reservation=" + made.at(-1).reservation,
          },
          say("Get the clearance"),
        ),
      el(
        "a",
        {
          class: classes("button", !isFirm && "primary"),
          href: "#flights?flight=" + made[0].reservation,
        },
        say("My flights"),
      ),
      el("button", {id: "again", onclick: again}, say("Book another")),
    ),
  );
}
