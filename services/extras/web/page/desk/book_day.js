// A port's day for a dispatcher: when each pad is free, taken or forbidden.
import {get} from "../common/api.js";
import {el} from "../common/dom.js";
import {percentOf} from "../common/geometry.js";
import {fullName, operatorName} from "../common/names.js";
import {NC_, N_, ownerWords, say, sayWord} from "../common/words.js";
import {DAY, HOUR, MINUTE, clockOf} from "./local.js";
/** @import {Pad, Port, Reservation} from "#openapi" */
/** @import {Period} from "../common/api.js" */
/** @import {Child} from "../common/dom.js" */
/** @import {ForbiddenRule} from "../common/model.js" */
/** @import {Clock} from "./local.js" */
/** @import {Window} from "./plan/check.js" */

/**
 * A port's day. Its reservations are complete until the time `known`.
 * @typedef {Period & {port: Port, taken: Reservation[], known: number, rules:
 *   ForbiddenRule[]}} Day
 */

/**
 * A time in which a pad cannot be booked.
 * @typedef {Period & {kind: string, text: string}} Blocked
 */

/** @typedef {ReturnType<typeof axisOf>} DayAxis */

const PAGES_MAX = 5; // of 1,000 reservations
const ZOOM_MS = HOUR;
const LISTED_MAX = 48; // free times of a pad, as text

// ---- loading ----

/**
 * @param {Port} port
 * @param {Period} period
 */
async function loadTaken(port, {from, until}) {
  const query = {
    port: port.name,
    from: Math.max(0, from - port.before - port.after),
    to: until + port.before + port.after,
  };
  /** @type {Reservation[]} */
  const taken = [];
  for (let page = 0, after = ""; page < PAGES_MAX; page++) {
    const part = await get("reservations", {...query, ...(after && {after})});
    taken.push(...part.reservations);
    after = part.next;
    if (!after) return {taken, known: until};
  }
  return {taken, known: taken.at(-1).start};
}

/**
 * A request covers 24 hours, and a day has 25 when summer time ends.
 * @param {Port} port
 * @param {Period} period
 */
async function loadRules(port, {from, until}) {
  const rules = [];
  for (let at = from; at < until; at += DAY)
    rules.push(
      ...(
        await get("forbidden", {
          port: port.name,
          from: at,
          to: Math.min(until, at + DAY),
        })
      ).rules,
    );
  return rules;
}

/**
 * @param {Port} port
 * @param {Period} range
 * @returns {Promise<Day>}
 */
export async function loadDay(port, range) {
  const [reservations, rules] = await Promise.all([
    loadTaken(port, range),
    loadRules(port, range),
  ]);
  return {port, ...range, ...reservations, rules};
}

// ---- the times of a pad ----

/**
 * @param {Day} day
 * @param {Pad} pad
 * @param {string} wallet
 * @returns {Blocked[]}
 */
function blocksOf({port, from, until, known, taken, rules}, pad, wallet) {
  /** @param {Pad} pad */
  const groupOf = ({name, group}) => group ?? name;
  const group = port.pads
    .filter((other) => groupOf(other) === groupOf(pad))
    .map(({name}) => name);
  const gap = port.before + port.after;

  return [
    ...rules
      .filter((rule) => ["", pad.name].includes(rule.pad))
      .flatMap((rule) =>
        rule.times.map((time) => ({
          ...time,
          kind: "forbidden",
          text: ownerWords(rule) || rule.name,
        })),
      ),
    ...(pad.open ? pad.closures : [{from, until}]).map((closure) => ({
      ...closure,
      kind: "forbidden",
      text: say(NC_("pad", "closed")),
    })),
    {
      from,
      until: Date.now() + port.lead,
      kind: "gone",
      text: say("past, or too soon"),
    },
    {
      from: known,
      until,
      kind: "gone",
      text: say("too many reservations to show"),
    },
    ...taken
      .filter((r) => group.includes(r.pad) && (gap > 0 || r.pad !== pad.name))
      .map((r) => ({
        from: r.start - gap,
        until: r.end + gap,
        kind: "buffer",
        text: say("too near to another movement"),
      })),
    ...taken
      .filter((r) => r.pad === pad.name)
      .map((r) => ({
        from: r.start,
        until: r.end,
        kind: r.wallet === wallet ? "own" : "taken",
        text: operatorName(r.operator) ?? say("a confidential reservation"),
      })),
  ].filter(
    (block) => Math.max(block.from, from) < Math.min(block.until, until),
  );
}

/**
 * Return the times of a day that lie in no block, in whole minutes.
 * @param {Day} day
 * @param {Period[]} blocks
 */
function freeOf(day, blocks) {
  const free = [];
  let from = day.from;
  for (const block of [...blocks]
    .sort((a, b) => a.from - b.from)
    .concat({from: day.until, until: day.until})) {
    const until = Math.floor(block.from / MINUTE) * MINUTE;
    if (from < until) free.push({from, until});
    from = Math.max(from, Math.ceil(block.until / MINUTE) * MINUTE);
  }
  return free;
}

// ---- drawing ----

/**
 * Return the part of a day that is drawn, and the steps of its marks and
 * clicks.
 * @param {Day} day
 * @param {number | null} around
 */
function axisOf(day, around) {
  const [mark, click] = around ? [15 * MINUTE, MINUTE] : [3 * HOUR, 5 * MINUTE];
  const from = around
    ? Math.max(
        day.from,
        Math.min(day.until - ZOOM_MS, (Math.round(around / mark) - 1) * mark),
      )
    : day.from;
  const until = around ? from + ZOOM_MS : day.until;
  const percent = percentOf(from, until);
  /** @param {Period} time */
  const place = (time) => {
    const [left, right] = [time.from, time.until].map((ms) =>
      Math.max(0, Math.min(100, percent(ms))),
    );
    return {left: left + "%", width: right - left + "%"};
  };
  return {from, until, mark, click, place};
}

/**
 * @param {Clock} clock
 * @param {DayAxis} axis
 */
function marksShape(clock, {from, until, mark, place}) {
  const marks = [];
  for (let ms = from; ms < until; ms += 15 * MINUTE) {
    if ((ms + clock.offset(ms) * MINUTE) % mark === 0)
      marks.push(
        el("span", {style: place({from: ms, until: ms})}, clock.time(ms)),
      );
  }
  return el("div", {class: "marks"}, marks);
}

/**
 * @param {Clock} clock
 * @param {DayAxis} axis
 * @param {Pad} pad
 * @param {Blocked[]} blocks
 * @param {(pad: string, start: number) => void} pick
 */
function padShape(clock, axis, pad, blocks, pick) {
  /** @param {{currentTarget: HTMLElement, clientX: number}} event */
  function onclick({currentTarget, clientX}) {
    const {left, width} = currentTarget.getBoundingClientRect();
    const ms =
      axis.from + ((clientX - left) / width) * (axis.until - axis.from);
    pick(pad.name, Math.floor(ms / axis.click) * axis.click);
  }

  return [
    el("b", {}, pad.name),
    el(
      "div",
      {class: "lane", "data-pad": pad.name, onclick},
      blocks
        .filter(({from, until}) => from < axis.until && until > axis.from)
        .map((block) =>
          el(
            "i",
            {
              class: block.kind,
              style: axis.place(block),
              title: `${block.text} ${timesText(clock, axis, block)}`,
            },
            axis.click === MINUTE &&
              ["own", "taken"].includes(block.kind) &&
              block.text,
          ),
        ),
    ),
  ];
}

/**
 * @param {Clock} clock
 * @param {Period} range
 * @param {Period} period
 */
const timesText = (clock, range, {from, until}) =>
  clock.time(Math.max(from, range.from)) +
  "–" +
  (until >= range.until && clock.time(range.until) === "00:00"
    ? "24:00"
    : clock.time(Math.min(until, range.until)));

/**
 * Each reason comes once, with its times, and its pads unless it concerns all.
 * @param {Clock} clock
 * @param {Day} day
 * @param {{pad: Pad, blocks: Blocked[]}[]} pads
 */
function reasonsShape(clock, day, pads) {
  /** @type {Map<string, Set<string>>} */
  const reasons = new Map();
  for (const {pad, blocks} of pads) {
    for (const block of blocks.filter(({kind}) => kind === "forbidden")) {
      const text = say(
        "Not {0}: {1}",
        timesText(clock, day, block),
        block.text,
      );
      reasons.set(text, new Set(reasons.get(text)).add(pad.name));
    }
  }
  return (
    reasons.size > 0 &&
    el(
      "ul",
      {class: "reasons note"},
      [...reasons]
        .sort()
        .map(([text, names]) =>
          el(
            "li",
            {},
            text,
            names.size < pads.length &&
              ` (${say("only pad {0}", [...names].join(", "))})`,
          ),
        ),
    )
  );
}

/**
 * @param {Clock} clock
 * @param {Day} day
 * @param {{pad: Pad, blocks: Blocked[]}[]} pads
 * @param {(pad: string, start: number) => void} pick
 */
const freeShape = (clock, day, pads, pick) =>
  el(
    "details",
    {key: "free"},
    el(
      "summary",
      {class: "note"},
      say("Free times at {0}", fullName(day.port)),
    ),
    pads.map(({pad, blocks}) => {
      const free = freeOf(day, blocks).slice(0, LISTED_MAX);
      return el(
        "div",
        {
          class: "choice",
          role: "group",
          "aria-label": say("Pad {0}", pad.name),
        },
        el("b", {}, pad.name),
        free.length === 0 && say("No time is free."),
        free.map((time) =>
          el(
            "button",
            {key: time.until, onclick: () => pick(pad.name, time.from)},
            timesText(clock, day, time),
          ),
        ),
      );
    }),
  );

/**
 * leg: the offered slot at this port, or undefined. around: the time whose hour
 * is drawn; null: the whole day. pick(pad, start): the user has chosen a time.
 * @param {Day} day
 * @param {{leg?: Window, around: number | null, wallet: string, pick: (pad:
 *   string, start: number) => void}} options
 * @returns {Child}
 */
export function dayShape(day, {leg, around, wallet, pick}) {
  const clock = clockOf(day.port.name);
  const axis = axisOf(day, around);
  const pads = day.port.pads.map((pad) => ({
    pad,
    blocks: blocksOf(day, pad, wallet),
  }));
  /** @param {Pad} pad */
  const offered = (pad) =>
    leg?.pad === pad.name
      ? [
          {
            from: leg.start,
            until: leg.end,
            kind: "offered",
            text: say("this booking"),
          },
        ]
      : [];

  return [
    el(
      "div",
      {
        key: "lanes",
        class: "lanes",
        role: "img",
        "aria-label": say(
          "The times of the pads at {0}. A list follows.",
          fullName(day.port),
        ),
      },
      marksShape(clock, axis),
      pads.map(({pad, blocks}) =>
        padShape(clock, axis, pad, [...blocks, ...offered(pad)], pick),
      ),
    ),
    reasonsShape(clock, day, pads),
    freeShape(clock, day, pads, pick),
  ];
}

const LEGEND = {
  free: NC_("time slot", "free"),
  taken: N_("taken"),
  own: N_("yours"),
  forbidden: N_("forbidden or closed"),
  offered: N_("this booking"),
};

/** @returns {Child} */
export const legendShape = () =>
  el(
    "ul",
    {class: "legend"},
    Object.keys(LEGEND).map((kind) =>
      el("li", {}, el("i", {class: kind}), sayWord(LEGEND, kind)),
    ),
  );
