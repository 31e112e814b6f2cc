// The words for what is in the way of a booking, and for a booking that is made.
import {classes, el} from "../common/dom.js";
import {number, ownerWords, say} from "../common/words.js";
import {amount, clockOf} from "./local.js";
import {hasState, outcomeText} from "./signing.js";

function detailTexts({leg, details}, desk) {
  switch (details?.type) {
    case "slot_taken":
      if (details.conflicts.length === 0) return [desk.refusal("slot_taken")];
      return details.conflicts.map(({operator_name: name, pad, start, end}) =>
        say(
          name === desk.party.name ? "book_conflict_own" : "book_conflict",
          name || say("book_somebody"),
          leg.port,
          pad,
          clockOf(leg.port).span(start, end),
        ),
      );
    case "port_rule":
      return [
        say("book_rule", details.port, ownerWords(details) || details.rule),
      ];
    case "quote":
      return [
        say(
          "book_new_price",
          details.port,
          amount(details.price, details.currency),
        ),
      ];
    case "quota":
      return [say("book_quota", number(details.quota), number(details.used))];
    default:
      return leg
        ? [
            `${leg.port} ${leg.pad}: ${clockOf(leg.port).span(
              leg.start,
              leg.end,
            )}`,
          ]
        : [];
  }
}

// obstacle: as in book_plan.js. With a `height`, that block has refused it.
// action: a button that avoids it.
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
        ? say("book_refused", number(obstacle.height))
        : say("book_impossible"),
    ),
    detailTexts(obstacle, desk).map((text) => el("p", {}, text)),
    !obstacle.details &&
      obstacle.code !== "aircraft_elsewhere" &&
      el(
        "p",
        {},
        obstacle.code === "itinerary"
          ? say("stop_changed")
          : desk.refusal(obstacle.code),
      ),
    action,
  );

// Return the sums of the steps' prices, one for each currency. A landing that only
// gives time back was agreed before.
export function totalText(prices, steps) {
  const sums = new Map();
  for (const {price, currency} of prices.filter(
    (one, i) => one.price > 0 && !steps[i].isReturn,
  ))
    sums.set(currency, (sums.get(currency) ?? 0) + price);
  return (
    [...sums].map(([currency, sum]) => amount(sum, currency)).join(" + ") ||
    say("book_no_charge")
  );
}

// entry: a granted one of outbox.js. Everything here is from its verified block.
export function bookedShape(entry, steps, desk, again) {
  const {ops} = entry.receipt;
  const made = ops.filter((_, i) => entry.ops[i].name === "reserve");
  const isFirm = made.every((op) => hasState(op, "confirmed"));
  const {aircraft} = entry.ops.find(({name}) => name === "reserve").fields;
  const fact = (name, text) => [el("dt", {}, name), el("dd", {}, text)];

  return el(
    "div",
    {key: "booked", id: "booked", class: "stack"},
    el(
      "h3",
      {class: isFirm ? "good" : "warn", tabindex: -1},
      say(isFirm ? "book_reserved" : "book_held"),
    ),
    el(
      "dl",
      {class: "facts"},
      ops.map(({details: {port, pad, start, end}}, i) =>
        fact(say("book_leg_" + (entry.ops[i].fields.movement ?? "stop")), [
          el("b", {}, `${port} ${pad}`),
          el("br"),
          clockOf(port).span(start, end),
        ]),
      ),
      aircraft && fact(say("aircraft"), aircraft),
      fact(
        say("price"),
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
          say("book_to_pilot"),
        ),
      el(
        "a",
        {class: classes("button", !isFirm && "primary"), href: "#flights"},
        say("tab_flights"),
      ),
      el("button", {id: "again", onclick: again}, say("book_again")),
    ),
  );
}
