// Times on a port's own clock, lengths and money, as people read them.
//
// The offsets come from the ledger, as for the port's hours and prices. The
// browser's zone is never used for them: a dispatcher may be far from the port.
//
// A time without a zone is the same on the port's clock and on the viewer's. A time
// without a date is today on both. A text that is not drawn again after midnight
// takes the full form.
import {get} from "../common/api.js";
import {N_, dayAt, number, say} from "../common/words.js";
/** @import {Policy} from "#openapi" */

/** @typedef {ReturnType<typeof clockFrom>} Clock */

export const MINUTE = 60 * 1000;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;
const TIME_MAX = 25e13; // the ledger admits later times than a Date can write
const SHIFT_MAX = 2 * HOUR; // by which summer time moves a clock
const FRESH_MS = MINUTE;

/**
 * Return the clock of a policy. Offsets are minutes east of UTC.
 * @param {Pick<Policy, "offset" | "changes">} policy
 */
export function clockFrom({offset: first, changes}) {
  /** @param {number} ms */
  const offset = (ms) => changes.findLast(({at}) => at <= ms)?.offset ?? first;
  /** @param {number} ms */
  const face = (ms) =>
    new Date(Math.min(ms, TIME_MAX) + offset(ms) * MINUTE).toISOString();
  /** @param {number} ms */
  const date = (ms) => face(ms).slice(0, 10);
  /** @param {number} ms */
  const time = (ms) => face(ms).slice(11, ms % MINUTE < 1000 ? 16 : 19);
  /** @param {number} ms */
  const day = (ms) => dayAt(Math.min(ms, TIME_MAX), offset(ms));

  /** @param {number} ms */
  function zone(ms) {
    const size = Math.abs(offset(ms));
    const minutes = size % 60 ? ":" + String(size % 60).padStart(2, "0") : "";
    return size === 0
      ? "UTC"
      : `UTC${offset(ms) < 0 ? "−" : "+"}${Math.floor(size / 60)}${minutes}`;
  }

  /**
   * Return the first moment at which the clock shows this. For a time that the
   * clock skips, return a moment after the gap.
   * @param {string} dateText
   * @param {string} timeText
   */
  function at(dateText, timeText) {
    const shown = Date.parse(`${dateText}T${timeText}Z`);
    const [before, after] = [-DAY, DAY].map(
      (shift) => shown - offset(shown + shift) * MINUTE,
    );
    return (
      [before, after].find((ms) => ms + offset(ms) * MINUTE === shown) ?? before
    );
  }

  /** @param {number} ms */
  function dayOf(ms) {
    const next = new Date(Date.parse(date(ms)) + DAY)
      .toISOString()
      .slice(0, 10);
    return {from: at(date(ms), "00:00"), until: at(next, "00:00")};
  }

  const clock = {offset, date, time, day, zone, at, dayOf};
  return {...clock, ...textsOf(clock), policy: {offset: first, changes}};
}

/**
 * Return the functions that write a clock's moments and periods.
 * @param {{offset: (ms: number) => number} & Record<"date" | "time" | "day" |
 *   "zone", (ms: number) => string>} clock
 */
function textsOf({offset, date, time, day, zone}) {
  /** @param {number} ms */
  const isToday = (ms) =>
    date(ms) === date(Date.now()) &&
    new Date(ms).toDateString() === new Date(Date.now()).toDateString();

  /**
   * Return the zone if the viewer's clock differs, or near a change of the
   * offset, which can repeat a time. Otherwise, return "".
   * @param {number} ms
   */
  const neededZone = (ms) =>
    [ms - SHIFT_MAX, ms, ms + SHIFT_MAX].every(
      (near) => offset(near) === -new Date(ms).getTimezoneOffset(),
    )
      ? ""
      : zone(ms);

  /**
   * @param {string} text
   * @param {number} ms
   */
  const withZone = (text, ms) =>
    neededZone(ms) ? `${text} (${zone(ms)})` : text;

  /**
   * @param {number[]} times one, or a start and an end
   * @param {boolean} isFull
   */
  function write(times, isFull) {
    const [start, end = start] = times;
    const hasDate = isFull || !isToday(start) || date(start) !== date(end);
    const hasZone =
      isFull || offset(start) !== offset(end) || times.some(neededZone);
    /** @param {number[]} part */
    const partText = (part) =>
      (hasDate ? `${day(part[0])}, ` : "") +
      part.map(time).join("–") +
      (hasZone ? ` (${zone(part[0])})` : "");

    return date(start) === date(end) && offset(start) === offset(end)
      ? partText(times)
      : `${partText([start])} – ${partText([end])}`;
  }

  /**
   * Return a text without the date and zone of a time, for a place that has just shown them.
   * @param {string} text
   * @param {number} ms
   */
  const withoutDay = (text, ms) =>
    (neededZone(ms) ? text.replaceAll(` (${zone(ms)})`, "") : text).replaceAll(
      `${day(ms)}, `,
      "",
    );

  return {
    neededZone,
    withZone,
    withoutDay,
    /** @type {(ms: number) => string} */
    moment: (ms) => write([ms], false),
    /** @type {(ms: number) => string} */
    fullMoment: (ms) => write([ms], true),
    /** @type {(start: number, end: number) => string} */
    span: (start, end) => write([start, end], false),
    /** @type {(start: number, end: number) => string} */
    fullSpan: (start, end) => write([start, end], true),
  };
}

/**
 * Return a clock with this browser's present offset, for times of no port.
 * @returns {Clock}
 */
export const ownClock = () =>
  clockFrom({offset: -new Date().getTimezoneOffset(), changes: []});

const UTC = clockFrom({offset: 0, changes: []});
/** @type {Map<string, Clock>} */
const clocks = new Map(); // by port
/** @type {Map<string, {promise: Promise<Clock>, at: number}>} */
const loads = new Map(); // by port

/**
 * Return a port's clock at once: that of UTC, until it is loaded.
 * @param {string} port
 * @returns {Clock}
 */
export const clockOf = (port) => clocks.get(port) ?? UTC;

/**
 * Return a promise of a port's clock. A minute later, it is loaded again.
 * @param {string} port
 * @returns {Promise<Clock>}
 */
export function loadClock(port) {
  if (!(Date.now() < loads.get(port)?.at + FRESH_MS)) {
    const promise = get(`policies/${encodeURIComponent(port)}`).then((policy) =>
      clocks.set(port, clockFrom(policy)).get(port),
    );
    loads.set(port, {promise, at: Date.now()});
    promise.catch(() => loads.delete(port));
  }
  return loads.get(port).promise;
}

/**
 * @param {number} value
 * @param {string} currency
 * @returns {string}
 */
export const amount = (value, currency) =>
  `${number(value)} ${currency}`.trim();

/**
 * Return a length like "1 h 30 min".
 * @param {number} ms
 * @returns {string}
 */
export function length(ms) {
  /** @type {[string, number][]} */
  const parts = [
    [N_("{0} h"), Math.floor(ms / HOUR)],
    [N_("{0} min"), Math.floor((ms % HOUR) / MINUTE)],
    [N_("{0} s"), (ms % MINUTE) / 1000],
  ];
  return (
    parts
      .filter(([, count]) => count > 0)
      .map(([text, count]) => say(text, number(count)))
      .join(" ") || say("{0} min", 0)
  );
}
