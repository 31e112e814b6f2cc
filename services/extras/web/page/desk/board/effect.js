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

// The sentences for one flight and for several, in the order in which they are shown.
const COUNTS = {
  reserve: [N_("You book 1 flight."), N_("You book {0} flights.")],
  cancel: [N_("You cancel 1 flight."), N_("You cancel {0} flights.")],
  confirm: [N_("You confirm 1 flight."), N_("You confirm {0} flights.")],
  reassign: [
    N_("1 flight gets another aircraft."),
    N_("{0} flights get another aircraft."),
  ],
  time: [
    N_("1 flight moves to another time."),
    N_("{0} flights move to another time."),
  ],
  pad: [
    N_("1 flight moves to another pad."),
    N_("{0} flights move to another pad."),
  ],
  length: [
    N_("1 flight keeps its pad for a longer or shorter time."),
    N_("{0} flights keep their pads for a longer or shorter time."),
  ],
};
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

/**
 * Return a flight's day, and its zones if the viewer's differs.
 * @param {Effect[]} halves
 */
function dayText(halves) {
  const [{port, start}] = halves;
  const zones = new Set(
    halves.map((half) => clockOf(half.port).zone(half.start)),
  );
  const hasZone = halves.some((half) =>
    clockOf(half.port).neededZone(half.start),
  );
  return (
    clockOf(port).day(start) + (hasZone ? ` (${[...zones].join(" → ")})` : "")
  );
}

/**
 * Only the first flight of a day names that day.
 * @param {Effect[]} halves
 * @param {Effect[]} [previous]
 */
function flightShape(halves, previous) {
  const [{aircraft, old, names}] = halves;
  const alternate = halves.findLast((half) => half.alternate_port),
    tier = Math.max(...halves.map((half) => half.tier ?? 0));
  const isNewDay = !previous || dayText(previous) !== dayText(halves);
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
        isNewDay && dayText(halves),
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
function kindOf(halves) {
  const [{names}] = halves;
  const kind = ["reserve", "cancel", "confirm", "reassign"].find((name) =>
    names.includes(name),
  );
  if (kind) return kind;
  if (halves.some(({old, start}) => old.start !== start)) return "time";
  return halves.some(({old, pad}) => old.pad !== pad) ? "pad" : "length";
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
  const kinds = groupBy(flights, kindOf);
  const counts = Object.entries(COUNTS).flatMap(([kind, [one, many]]) => {
    const count = kinds.get(kind)?.length;
    return count ? [say(count === 1 ? one : many, number(count))] : [];
  });
  const doubts = effects.filter(
    ({old}) => old && !list.proofOf(old, {legs: [old]}),
  );

  return el(
    "div",
    {class: "sentences effect"},
    el("p", {}, counts.join(" ")),
    el(
      "ul",
      {tabindex: 0, "aria-label": say("You sign this")},
      flights.map((halves, i) => flightShape(halves, flights[i - 1])),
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
          "This browser has no proof of the current time and pad for {0} of these slots.",
          number(doubts.length),
        ),
      ),
  );
}
