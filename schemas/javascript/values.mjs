// Convert the arguments of index.d.ts to those of libperch, which checks their
// types and limits.
import {fileURLToPath} from "node:url";
import {callAtOnce} from "./native.mjs";
/** @import {Fields, Price, Reservation} from "./index.d.ts" */

/** @type {readonly string[]} */
export const states = callAtOnce(null, "states");

/**
 * @param {string} text
 * @returns {string}
 */
export const aircraftId = (text) =>
  callAtOnce(null, "aircraft_id", {aircraft: text});

/**
 * @param {unknown} condition
 * @param {string} text
 */
export function must(condition, text) {
  if (!condition) throw new RangeError(text);
}

/**
 * Return an object of options. A mistyped name would be ignored otherwise, and
 * the caller could lose a transaction's file or a limit.
 * @template {object} Options
 * @param {string} name
 * @param {Options} options
 * @param {string} names the known names, with ", " between them
 * @returns {Options}
 */
export function optionsOf(name, options, names) {
  if (Object(options) !== options || Array.isArray(options))
    throw new TypeError(`${name}: not an object with ${names}`);

  const known = names.split(", ");
  for (const each of Object.keys(options))
    if (!known.includes(each))
      throw new TypeError(`no field ${each}, only ${names}`);
  return options;
}

/**
 * @param {string} name
 * @param {string | URL} [path]
 */
export function pathOf(name, path) {
  if (path === undefined) return undefined;
  if (path instanceof URL) return Buffer.from(fileURLToPath(path));
  must(
    typeof path === "string" && path !== "",
    `${name}: ${JSON.stringify(path)}, not a path`,
  );
  return Buffer.from(path);
}

// ---- times ----

/**
 * @param {string} name
 * @param {Date} time
 * @returns {number}
 */
export function msOf(name, time) {
  if (!(time instanceof Date) || Number.isNaN(time.getTime()))
    throw new TypeError(
      `${name}: ${String(time).slice(0, 60)}, not a valid Date`,
    );
  return time.getTime();
}

/**
 * Return whole milliseconds. Infinity becomes a time that never passes.
 * @param {string} name
 * @param {number} [ms]
 */
export function durationOf(name, ms) {
  if (ms === undefined || ms === null) return undefined;
  must(ms >= 0, `${name}: ${ms}, not a number from 0 on`);
  return Math.min(Math.ceil(ms), Number.MAX_SAFE_INTEGER);
}

/**
 * @param {Date} start
 * @param {Date} end
 */
export function windowOf(start, end) {
  const window = {start: msOf("start", start), end: msOf("end", end)};
  must(
    window.start < window.end,
    "the end is not after the start; give a later end",
  );
  return window;
}

/**
 * @param {Date} start
 * @param {number} [slotMs]
 */
export const slotOf = (start, slotMs = 300000) =>
  windowOf(start, new Date(msOf("start", start) + slotMs));

// ---- prices, pads and reservations ----

/** @param {Price | null} [price] */
export function priceOf(price) {
  if (price === undefined || price === null) return undefined;
  const {amount, currency, hourly, noticeMs} = optionsOf(
    "priceMax",
    price,
    "amount, currency, hourly, noticeMs",
  );
  // To the ledger, this amount means any price in any currency.
  must(amount !== 10 ** 12, "the highest price must be below 10 ** 12");
  return {amount, currency, hourly, notice_ms: noticeMs};
}

/**
 * Return the fields of op_reserve that limit its price.
 * @param {Price | null} [priceMax]
 */
export function limitsOf(priceMax) {
  const price = priceOf(priceMax);
  return {
    price_max: price?.amount,
    hourly_max: price?.hourly,
    currency: price?.currency,
    notice_max: price?.notice_ms,
  };
}

/**
 * An empty or missing name, for example from an empty form, must not mean all pads.
 * @param {string | null} pad
 */
export function padName(pad) {
  must(pad === null || pad, "pad: no name; give a pad, or null for all pads");
  return pad ?? "";
}

/**
 * @param {string} name
 * @param {string} digits
 * @param {number} size
 * @returns {Uint8Array}
 */
export const bytesOf = (name, digits, size) =>
  callAtOnce(null, "unhex", {name, value: digits, size});

/**
 * @param {Reservation | string} reservation
 * @returns {string}
 */
export const idOf = (reservation) => Object(reservation).id ?? reservation;

/**
 * Return an id, or the state of a reservation that the caller has seen. Its times
 * can be strings, as after JSON.parse().
 * @param {Reservation | string} reservation
 * @returns {Fields | string}
 */
export function seenOf(reservation) {
  if (typeof reservation !== "object" || reservation === null)
    return idOf(reservation);

  const {start, end, asked, clearedUntil, wentAround, ...rest} = reservation;
  /** @param {Date | null} [time] */
  const ms = (time) => time && new Date(time).getTime();
  return {
    ...rest,
    start: ms(start),
    end: ms(end),
    asked: ms(asked),
    cleared_until: ms(clearedUntil),
    went_around: wentAround,
  };
}
