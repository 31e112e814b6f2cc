// The words for what is in the way of a booking, and for a booking that is made.
import {classes, el} from "../common/dom.js";
import {portName} from "../common/names.js";
import {NC_, N_, say, sayWord} from "../common/words.js";
import {outcomesOf} from "./flight_list.js";
import {clockOf} from "./local.js";
import {sumCosts} from "./plan/ask.js";
import {costText, noteText, refusalTexts} from "./plan/words.js";
import {hasState, outcomeText, proofShape} from "./signing.js";
/** @import {Child} from "../common/dom.js" */
/** @import {Obstacle} from "./book_plan.js" */
/** @import {Flight} from "./flight_list.js" */
/** @import {Desk} from "./main.js" */
/** @import {Entry} from "./outbox.js" */

/**
 * @param {Obstacle} obstacle
 * @param {Desk} desk
 */
function obstacleTexts(obstacle, desk) {
  if (obstacle.code === "itinerary")
    return [say("The aircraft's other flights have changed.")];
  if (!obstacle.notes) return refusalTexts(desk, obstacle);

  const stop = obstacle.notes.find((note) => note.is_in_stop);
  return [
    ...new Set(obstacle.notes.map(noteText)),
    stop &&
      say(
        "The pad at {0} cannot be held for the turnaround. Shorten the " +
          "stop, or specify that the aircraft is carried away.",
        portName(stop.subject.port),
      ),
  ].filter(Boolean);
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
        ? say("Refused. Nothing is booked.")
        : say("Not available as requested"),
    ),
    obstacleTexts(obstacle, desk).map((text) => el("p", {}, text)),
    action,
  );

/**
 * Return the price of a granted booking. The new price of an amended neighbour
 * replaces its old price.
 * @param {Entry} entry
 * @param {Flight[]} seen
 */
function totalText(entry, seen) {
  const rows = seen.flatMap(({legs}) => legs);
  const prices = outcomesOf(entry).flatMap(({name, reservation, details}) => {
    const old =
      name === "amend" &&
      rows.find((row) => row.reservation === reservation)?.terms;
    return old ? [details, {...old, price: -old.price}] : [details];
  });
  const costs = prices.map(({currency, price = 0}) => ({
    currency,
    more: price,
    fees: 0,
  }));
  return costText(sumCosts(costs), true);
}

const LEGS = {
  0: NC_("booking", "Slot"),
  1: N_("Take-off"),
  2: N_("Landing"),
  stop: N_("Turnaround"),
};

/**
 * entry: a granted one of outbox.js. The slots and their prices are from its
 * verified block.
 * @param {Entry} entry
 * @param {Flight[]} seen the flights before the booking
 * @param {Desk} desk
 * @param {() => void} again
 * @returns {Child}
 */
export function bookedShape(entry, seen, desk, again) {
  const {ops} = entry.receipt;
  const made = ops.filter((_, i) => entry.ops[i].name === "reserve");
  const isFirm = made.every((op) => hasState(op, "confirmed"));
  const {aircraft} = entry.ops.find(({name}) => name === "reserve").fields;
  const [{details: first}] = ops,
    clock = clockOf(first.port);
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
      {class: isFirm ? "firm" : "warn", tabindex: -1},
      isFirm ? say("Reserved") : say("Held: confirm it"),
    ),
    el(
      "dl",
      {class: "facts"},
      fact(say("Day"), clock.withZone(clock.day(first.start), first.start)),
      ops.map(({details: {port, pad, start, end}}, i) =>
        fact(sayWord(LEGS, entry.ops[i].fields.movement ?? "stop"), [
          el("b", {}, say("{0}, pad {1}", portName(port), pad)),
          el("br"),
          clock.date(first.start) === clockOf(port).date(start)
            ? clock.withoutDay(clockOf(port).span(start, end), first.start)
            : clockOf(port).fullSpan(start, end),
        ]),
      ),
      aircraft && fact(say("Aircraft"), aircraft),
      fact(say("Price"), totalText(entry, seen)),
    ),
    !isFirm && el("p", {}, outcomeText(entry, desk)),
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
    proofShape(entry),
  );
}
