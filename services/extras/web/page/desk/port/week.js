// The coming week as a table: a column for each day, and a row for each hour of
// the port's clock. Neighbouring rows that say the same are one.
import {classes, el} from "../../common/dom.js";
import {NC_, number, say} from "../../common/words.js";
import {clockFrom} from "../local.js";
import {DAYS} from "./notation.js";
import {dayName} from "./sentences.js";
/** @import {Week} from "#openapi" */
/** @import {Child} from "../../common/dom.js" */
/** @import {Clock} from "../local.js" */

/** @typedef {Week["days"][number]} WeekDay */

/**
 * @typedef {{lines: string[], kind: string, old?: string[] | null}} WeekCell
 */

/** @type {WeekCell} */
const NO_HOUR = {lines: [], kind: "none"}; // the clock skips it
/** @type {WeekCell} */
const PAST = {lines: [], kind: "past"};

/**
 * Return the lines of an hour. The server leaves out hours that it cannot know.
 * @param {WeekDay["hours"][number] | undefined} hour
 * @param {Clock} clock
 * @param {boolean} withCurrency
 */
function linesOf(hour, clock, withCurrency) {
  if (!hour) return ["?"];
  if (hour.open.length === 0) return [say(NC_("opening hours", "closed"))];

  const times = hour.open
    .filter(({from, until}) => from > hour.from || until < hour.until)
    .map(({from, until}) => `${clock.time(from)}–${clock.time(until)}`);
  const {amount, currency, varies} = hour.price ?? {};
  const price = !hour.price
    ? say("open†")
    : !currency && amount === 0 && !varies
      ? say(NC_("opening hours", "open"))
      : number(amount) +
        (withCurrency ? " " + currency : "") +
        (varies ? "*" : "");
  return [...times, price];
}

/**
 * Return the cells of a day by the name of their row, and the cell for other
 * rows. "01:00+" is that hour again, after the clock is set back.
 * @param {WeekDay} before
 * @param {WeekDay} after
 * @param {Clock} clock
 * @param {boolean} withCurrency
 */
function cellsOf(before, after, clock, withCurrency) {
  /** @type {Map<string, WeekCell>} */
  const cells = new Map();
  (after.hours.length > before.hours.length ? after : before).hours.forEach(
    ({from, until}, i) => {
      const time = clock.time(from);
      const [old, lines] = [before, after].map(({hours}) =>
        linesOf(hours[i], clock, withCurrency),
      );
      cells.set(
        cells.has(time) ? time + "+" : time,
        until <= Date.now()
          ? PAST
          : {
              lines,
              old: String(old) === String(lines) ? null : old,
              kind: after.hours[i]?.open.length > 0 ? "open" : "shut",
            },
      );
    },
  );
  const isKnown = after.hours.at(-1)?.until === after.until;
  return {cells, other: isKnown ? NO_HOUR : {lines: ["?"], kind: "shut"}};
}

/** @param {ReturnType<typeof cellsOf>[]} days */
function rowsOf(days) {
  const names = new Set(days.flatMap(({cells}) => [...cells.keys()]));
  /** @type {{from: string, isAgain: boolean, cells: WeekCell[]}[]} */
  const rows = [];
  for (const name of [...names].sort()) {
    const cells = days.map((day) => day.cells.get(name) ?? day.other);
    const last = rows.at(-1),
      isAgain = name.endsWith("+");
    const isSame =
      last &&
      !last.isAgain &&
      !isAgain &&
      last.cells.every(
        (cell, i) =>
          cell === PAST || JSON.stringify(cell) === JSON.stringify(cells[i]),
      );
    if (isSame) last.cells = cells;
    else rows.push({from: name.slice(0, 5), isAgain, cells});
  }
  return rows.map((row, i) => ({
    ...row,
    until: rows.slice(i + 1).find(({isAgain}) => !isAgain)?.from ?? "24:00",
  }));
}

/**
 * A long price breaks only after a comma: "123,45" above "6" would be another
 * one.
 * @param {(string | number)[]} lines
 */
const lineShapes = (lines) =>
  lines.map((line) =>
    el(
      "span",
      {},
      String(line)
        .split(",")
        .map((part, i) => [i > 0 && [",", el("wbr")], part]),
      " ",
    ),
  );

/** @param {WeekCell} cell */
const cellShape = ({lines, old, kind}) =>
  el(
    "td",
    {class: classes(kind, old && "changed")},
    old
      ? [
          el(
            "del",
            {},
            el("span", {class: "unseen"}, say("now: ")),
            lineShapes(old),
          ),
          el(
            "ins",
            {},
            el("span", {class: "unseen"}, say("after the change: ")),
            lineShapes(lines),
          ),
        ]
      : lineShapes(lines),
  );

/**
 * A phone has room only for the weekday and the day of the month.
 * @param {Date} date
 */
const dayShape = (date) =>
  el(
    "th",
    {scope: "col"},
    lineShapes([dayName(DAYS.at(date.getUTCDay() - 1)), date.getUTCDate()]),
  );

/**
 * @param {Week} before
 * @param {Week} after
 * @returns {Child}
 */
export function weekShape(before, after) {
  const clock = clockFrom(before.policy);
  const hours = [before, after]
    .flatMap(({days}) => days)
    .flatMap((day) => day.hours);
  const prices = hours
    .filter(({open}) => open.length > 0)
    .map(({price}) => price);
  const currencies = [
    ...new Set(prices.map((price) => price?.currency)),
  ].filter(Boolean);
  const rows = rowsOf(
    before.days.map((day, i) =>
      cellsOf(day, after.days[i], clock, currencies.length > 1),
    ),
  );
  const zones = new Set(
    [before.days[0].from, before.days.at(-1).until - 1].map((time) =>
      clock.zone(time),
    ),
  );

  return [
    el(
      "table",
      {class: "hours"},
      el(
        "caption",
        {class: "note"},
        say(
          "From {0}, in the port's time ({1}).",
          clock.day(before.days[0].from),
          [...zones].join(" → "),
        ),
        currencies.length === 1 && " " + say("Prices in {0}.", currencies[0]),
      ),
      el(
        "thead",
        {},
        el(
          "tr",
          {},
          el("th", {scope: "col"}, say("Time")),
          before.days.map(({from}) => dayShape(new Date(clock.date(from)))),
        ),
      ),
      el(
        "tbody",
        {},
        rows.map(({from, until, isAgain, cells}) =>
          el(
            "tr",
            {},
            el(
              "th",
              {scope: "row"},
              isAgain ? say("{0} again", from) : `${from}–${until}`,
            ),
            cells.map(cellShape),
          ),
        ),
      ),
    ),
    el(
      "p",
      {class: "note"},
      [
        rows.some(({cells}) => cells.some(({old}) => old)) &&
          say("Struck-out values are the current ones."),
        prices.some((price) => price?.varies) &&
          say("* The price changes within the hour."),
        prices.includes(null) &&
          say("† The price depends on the aircraft, or cannot be computed."),
        say(
          "This is for ordinary flights. Rules about the aircraft, the traffic " +
            "or the weather can still refuse one.",
        ),
      ]
        .filter(Boolean)
        .join(" "),
    ),
    after.lacking_year > 0 &&
      el(
        "p",
        {class: "message warn"},
        say(
          "The holidays of {0} are missing. Requests that depend on them are refused.",
          after.lacking_year,
        ),
      ),
  ];
}
