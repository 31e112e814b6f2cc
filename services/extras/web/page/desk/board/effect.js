// The words for many operations: a line for each flight, and the sum of the prices.
// Like those of signing.js, they are made from the bytes that are signed.
import {el} from "../../common/dom.js";
import {groupBy} from "../../common/lists.js";
import {signedName} from "../../common/names.js";
import {N_, number, say} from "../../common/words.js";
import {isLive} from "../flight_list.js";
import {amount, clockOf} from "../local.js";
import {newFlightsOf} from "../plan/check.js";
import {limitSentences} from "../signing.js";
import {hex} from "../wire.js";
/** @import {OperationFields} from "#messages" */
/** @import {Child} from "../../common/dom.js" */
/** @import {Op} from "../codec.mjs" */
/** @import {Flight, FlightList, Row} from "../flight_list.js" */

/**
 * A reservation after all operations. `names`: of those that concern it.
 * @typedef {OperationFields & {flight: string, old?: Row, names: string[]}} Effect
 */

const STOPS = N_("Other changes of a pad or its time: {0}.");
const LIMITS = /** @type {const} */ ([
  "price_max",
  "hourly_max",
  "notice_max",
  "alternate_price_max",
  "alternate_hourly_max",
]);

/**
 * Add an operation to a reservation's effect. A job can stop after any step, so the
 * highest limit of all steps counts.
 * @param {Effect} before
 * @param {Op} op
 * @returns {Effect}
 */
function applied(before, {name, fields}) {
  const effect = {...before, ...fields, names: [...before.names, name]};
  for (const limit of LIMITS.filter((one) => one in fields))
    effect[limit] = Math.max(before[limit] ?? 0, fields[limit]);
  if (name === "extend")
    effect.price_max = (before.price_max ?? 0) + fields.price_max;
  effect.currency = before.currency || (fields.currency ?? before.currency);
  return effect;
}

/**
 * Return the effects of each flight, in order of start.
 * @param {Op[][]} txs
 * @param {Flight[]} flights they include those that the operations name
 * @returns {Effect[][]}
 */
export function effectsOf(txs, flights) {
  const byId = new Map(
    flights.flatMap((one) => one.legs.map((leg) => [leg.reservation, one])),
  );
  /** @type {Map<object, Effect>} */
  const effects = new Map();
  txs.flatMap(newFlightsOf).forEach((halves, i) => {
    for (const half of halves)
      effects.set(half, {...half, flight: String(i), names: ["reserve"]});
  });

  for (const op of txs.flat().filter(({fields}) => fields.reservation)) {
    const id = hex(op.fields.reservation),
      {id: flight, legs} = byId.get(id);
    const isAlone = ["amend", "extend"].includes(op.name);
    for (const old of legs.filter((leg) =>
      isAlone ? leg.reservation === id : isLive(leg),
    )) {
      const {aircraft, port, pad, start, end} = old;
      const before = effects.get(old) ?? {
        flight,
        old,
        names: [],
        aircraft,
        port,
        pad,
        start,
        end,
      };
      effects.set(old, applied(before, op));
    }
  }

  const sorted = [...effects.values()].sort((a, b) => a.start - b.start);
  return [...groupBy(sorted, ({flight}) => flight).values()];
}

/**
 * Return sums like "1,200 JPY + 30 EUR", or "" for nothing.
 * @param {{price?: number, currency?: string}[]} prices
 * @returns {string}
 */
const sumText = (prices) =>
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
function windowShape({port, pad, start, end, old, names}) {
  const {time, date, day} = clockOf(port);
  const last =
    date(end) === date(start) ? time(end) : `${day(end)}, ${time(end)}`;
  return el(
    "span",
    {},
    el("b", {}, `${signedName(port)} ${pad} `),
    el(names.includes("cancel") ? "del" : "span", {}, `${time(start)}–${last}`),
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
  const [{aircraft, port, start, old, names}] = halves;
  const alternate = halves.findLast((half) => half.alternate_port),
    tier = Math.max(...halves.map((half) => half.tier ?? 0));
  const zones = new Set(
    halves.map((half) => clockOf(half.port).zone(half.start)),
  );
  const hasZone = halves.some((half) =>
    clockOf(half.port).neededZone(half.start),
  );
  return el(
    "li",
    {},
    el(
      "small",
      {},
      [
        old?.aircraft && old.aircraft !== aircraft
          ? `${old.aircraft} → ${aircraft}`
          : aircraft,
        clockOf(port).day(start) +
          (hasZone ? ` (${[...zones].join(" → ")})` : ""),
        names.includes("cancel") && say("Cancel"),
        !old && limitText(halves),
      ]
        .filter(Boolean)
        .join(" · "),
    ),
    halves.map(windowShape),
    alternate &&
      el(
        "span",
        {},
        say(
          "Alternate: {0}, pad {1}.",
          signedName(alternate.alternate_port),
          alternate.alternate_pad,
        ),
      ),
    tier > 0 &&
      el(
        "span",
        {},
        say(
          "Priority {0}: this booking displaces reservations of lower priority.",
          tier,
        ),
      ),
  );
}

/** @param {Effect[]} halves */
function countText(halves) {
  const [{names}] = halves;
  if (names.includes("reserve")) return N_("New flights: {0}.");
  if (names.includes("cancel")) return N_("Cancelled flights: {0}.");
  if (names.includes("confirm")) return N_("Flights to confirm: {0}.");
  if (names.includes("reassign"))
    return N_("Flights with another aircraft: {0}.");
  return halves.some(({old, start}) => old.start !== start)
    ? N_("Moved flights: {0}.")
    : STOPS;
}

/**
 * @param {Effect[][]} flights
 * @param {FlightList} list
 * @returns {Child}
 */
export function effectShape(flights, list) {
  const effects = flights.flat();
  const priced = effects.filter((one) =>
    LIMITS.some((limit) => one[limit] > 0),
  );
  const counts = [...groupBy(flights, countText)].sort(
    ([a], [b]) => Number(a === STOPS) - Number(b === STOPS),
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
      counts.map(([text, own]) => say(text, number(own.length))).join(" "),
    ),
    el(
      "ul",
      {tabindex: 0, "aria-label": say("You sign this")},
      flights.map(flightShape),
    ),
    priced.length > 0 &&
      el(
        "p",
        {class: "limits"},
        say("For the new and changed slots:"),
        " ",
        limitSentences(...priced).join(" "),
      ),
    doubts.length > 0 &&
      el(
        "p",
        {},
        say(
          "Reservations whose present slot is unverified: {0}.",
          number(doubts.length),
        ),
      ),
  );
}
