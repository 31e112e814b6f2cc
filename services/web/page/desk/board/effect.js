// The words for many operations: a line for each flight, and the sum of the prices.
// Like those of signing.js, they are made from the bytes that are signed.
import {el} from "../../common/dom.js";
import {groupBy} from "../../common/lists.js";
import {N_, number, say} from "../../common/words.js";
import {amount, clockOf} from "../local.js";
import {limitSentences} from "../signing.js";
import {hex} from "../wire.js";
/** @import {OperationFields} from "#messages" */
/** @import {Child} from "../../common/dom.js" */
/** @import {Op} from "../../javascript/codec.mjs" */
/** @import {FlightList, Row} from "../flight_list.js" */

/**
 * A reservation after all operations. `replaces`: its price takes the place of the
 * old one; an extension only adds to that.
 * @typedef {OperationFields & {flight: string, old?: Row, replaces?: boolean}} Effect
 */

const LIMITS = /** @type {const} */ ([
  "price_max",
  "hourly_max",
  "notice_max",
  "alternate_price_max",
  "alternate_hourly_max",
]);

/**
 * Return the effects of each flight, in order of start.
 * @param {Op[]} ops
 * @param {FlightList} list
 * @returns {Effect[][]}
 */
export function effectsOf(ops, list) {
  /** @type {Map<string | number, Effect>} */
  const effects = new Map();
  ops.forEach(({name, fields}, i) => {
    if (name === "reserve") {
      effects.set(i, {...fields, flight: String(i - fields.movement)});
      return;
    }
    const id = hex(fields.reservation),
      flight = list.flightOf(id);
    const old = flight.legs.find(({reservation}) => reservation === id);
    const {aircraft, port, pad, start, end} = old;
    const before = effects.get(id) ?? {
      flight: flight.id,
      old,
      aircraft,
      port,
      pad,
      start,
      end,
    };
    // A job can stop after any step, so the highest limit of all steps counts.
    const effect = {...before, ...fields};
    for (const limit of LIMITS.filter((one) => one in fields))
      effect[limit] = Math.max(before[limit] ?? 0, fields[limit]);
    if (name === "extend")
      effect.price_max = (before.price_max ?? 0) + fields.price_max;
    effect.currency = before.currency || fields.currency;
    effect.replaces ||= name === "amend";
    effects.set(id, effect);
  });
  const sorted = [...effects.values()].sort((a, b) => a.start - b.start);
  return [...groupBy(sorted, ({flight}) => flight).values()];
}

/**
 * Return sums like "1,200 JPY + 30 EUR", or "" for nothing.
 * @param {{price?: number, currency?: string}[]} prices
 * @returns {string}
 */
export const sumText = (prices) =>
  [
    ...groupBy(
      prices.filter((one) => one?.price > 0),
      ({currency}) => currency,
    ),
  ]
    .map(([currency, own]) =>
      amount(
        own.reduce((sum, {price}) => sum + price, 0),
        currency,
      ),
    )
    .join(" + ");

/** @param {Effect[]} effects */
const limitText = (effects) =>
  sumText(effects.map(({price_max: price, currency}) => ({price, currency})));

/** @param {Effect} effect */
function windowShape({port, pad, start, end, old}) {
  const {time, date, day} = clockOf(port);
  const last =
    date(end) === date(start) ? time(end) : `${day(end)}, ${time(end)}`;
  return el(
    "span",
    {},
    el("b", {}, `${port} ${pad} `),
    el("span", {}, `${time(start)}–${last}`),
    old &&
      (old.start !== start || old.end !== end || old.pad !== pad) &&
      el(
        "del",
        {},
        `${old.pad === pad ? "" : old.pad} ${time(old.start)}–${time(old.end)}`,
      ),
  );
}

/** @param {Effect[]} halves */
function flightShape(halves) {
  const [{aircraft, port, start}] = halves;
  const zones = new Set(
    halves.map((half) => clockOf(half.port).zone(half.start)),
  );
  return el(
    "li",
    {},
    el(
      "small",
      {},
      [
        aircraft,
        `${clockOf(port).day(start)} (${[...zones].join(" → ")})`,
        limitText(halves),
      ]
        .filter(Boolean)
        .join(" · "),
    ),
    halves.map(windowShape),
  );
}

/**
 * @param {Effect[][]} flights
 * @param {FlightList} list
 * @returns {Child}
 */
export function effectShape(flights, list) {
  const effects = flights.flat();
  // Only `confirm` names no currency.
  const isPriced = effects.some(({currency}) => currency !== undefined);
  const counts = groupBy(flights, (halves) =>
    !isPriced
      ? N_("Flights to confirm: {0}.")
      : !halves[0].old
        ? N_("New flights: {0}.")
        : halves.some(({old, start}) => old.start !== start)
          ? N_("Moved flights: {0}.")
          : N_("Changed turnarounds: {0}."),
  );
  const doubts = effects.filter(
    ({old}) => old && !list.proofOf(old, {legs: [old]}),
  );

  return el(
    "div",
    {class: "sentences effect"},
    el(
      "p",
      {},
      [...counts].map(([text, own]) => say(text, number(own.length))).join(" "),
    ),
    isPriced &&
      el("p", {class: "limits"}, limitSentences(...effects).join(" ")),
    el(
      "ul",
      {tabindex: 0, "aria-label": say("You sign this")},
      flights.map(flightShape),
    ),
    doubts.length > 0 &&
      el(
        "p",
        {},
        say(
          "Reservations whose present slot no block has proved: {0}.",
          number(doubts.length),
        ),
      ),
  );
}
