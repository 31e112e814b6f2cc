// Convert the values of index.d.ts to their forms on the wire, and back.
import {hex, must, refuseUnknown, states} from "./messages.mjs";
import {
  EMERGENCY,
  INSISTS,
  UNIDENTIFIED,
  WENT_AROUND,
  hasLanded,
} from "./records.mjs";
/** @import {DetailFields, Details, Messages, Operations} from "#messages" */
/** @import {Conflict, Lock, Pad, Price, Reservation, Slot, Stop} from "./index.d.ts" */

/** @typedef {{start: number, end: number}} Window */

export const MOVEMENTS = /** @type {const} */ (["any", "departure", "arrival"]);
const FOR_EVER = 4102444800000; // the end of a closure without one: the year 2100

// ---- to the wire ----

/**
 * Return an object of options. A mistyped name would be ignored otherwise, and
 * the caller could lose a transaction's file or a limit.
 * @template {object} Options
 * @param {string} name
 * @param {Options} options
 * @param {...string} known
 * @returns {Options}
 */
export function optionsOf(name, options, ...known) {
  if (Object(options) !== options || Array.isArray(options))
    throw new TypeError(`${name}: not an object with ${known.join(", ")}`);
  refuseUnknown(known, options);
  return options;
}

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
 * @param {Date} start
 * @param {Date} end
 * @returns {Window}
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
 * Return the fields of op_reserve that limit its price.
 * @param {Price | null} [price]
 * @returns {Partial<Operations["reserve"]>}
 */
export function limitsOf(price) {
  if (price === undefined || price === null) return {};
  const {
    amount,
    currency,
    hourly = 0,
    noticeMs = 0,
  } = optionsOf("priceMax", price, "amount", "currency", "hourly", "noticeMs");
  // To the ledger, this amount means any price in any currency.
  must(amount !== 10 ** 12, "the highest price must be below 10 ** 12");
  return {
    price_max: amount,
    hourly_max: hourly,
    currency,
    notice_max: noticeMs,
  };
}

// ---- from the wire ----

/**
 * @param {{pad?: string, start?: number, end?: number}} fields
 * @returns {Slot}
 */
export const slotOf = ({pad, start, end}) => ({
  pad,
  start: new Date(start),
  end: new Date(end),
});

/**
 * @param {Details["slot_taken"]["conflicts"][number]} fields
 * @returns {Conflict}
 */
export const conflictOf = (fields) => ({
  ...slotOf(fields),
  id: hex(fields.reservation),
  operator: fields.operator_name,
});

/**
 * @param {DetailFields} fields
 * @returns {Required<Price>}
 */
export const quoteOf = ({price, currency, hourly, notice}) => ({
  amount: price,
  currency,
  hourly,
  noticeMs: notice,
});

/**
 * Convert a record_reservation, or the details of a granted one with its `id`
 * and `operator_key`.
 * @param {Partial<Messages["record_reservation"]> & DetailFields} record
 * @returns {Reservation}
 */
export function reservationOf(record) {
  const {price = 0, currency = ""} = record.terms?.[0]?.rate[0] ?? record;
  return {
    id: hex(record.id),
    port: record.port,
    ...slotOf(record),
    state: states[record.state] ?? "unknown",
    operator: hex(record.operator_key),
    price,
    currency,
    asked: record.asked ? new Date(record.asked) : null,
    parked: states[record.state] === "occupied" && record.until !== 0,
    movement: MOVEMENTS[record.movement ?? 0],
    version: record.version,
    clearedUntil:
      states[record.state] === "cleared" ? new Date(record.until) : null,
    emergency: (record.flags & EMERGENCY) !== 0,
    landed: hasLanded(record),
    unidentified: (record.flags & UNIDENTIFIED) !== 0,
    wentAround: (record.flags & WENT_AROUND) !== 0,
    insists: (record.flags & INSISTS) !== 0,
  };
}

/**
 * Return a reservation with the place, the state and the version of a receipt. A
 * receipt has no flags, so the caller gives those that its operation has set.
 * @param {Reservation} seen
 * @param {DetailFields} details
 * @param {Pick<Reservation, "emergency" | "wentAround">} [flags]
 * @returns {Reservation}
 */
export const updated = (seen, details, flags = {}) => ({
  ...seen,
  ...slotOf(details),
  port: details.port,
  state: states[details.state],
  version: details.version,
  asked: null,
  clearedUntil: null,
  emergency: false,
  landed: hasLanded(details),
  unidentified: false,
  wentAround: false,
  insists: false,
  ...flags,
});

/**
 * @param {Messages["record_pad"]} pad
 * @returns {Stop[]}
 */
export const stopsOf = ({stops}) =>
  stops.map(({number, key, reason, since}) => ({
    number,
    key: hex(key),
    reason,
    since: new Date(since),
  }));

/**
 * @param {Messages["record_pad"]} pad
 * @returns {Lock | null}
 */
export function lockOf({name, lock: [lock]}) {
  if (!lock) return null;
  return {
    number: lock.number,
    pad: name,
    reservation: hex(lock.reservation),
    operator: hex(lock.operator_key),
    aircraft: lock.aircraft,
    movement: lock.movement === 1 ? "departure" : "arrival",
    until: new Date(lock.until),
    withdrawn: lock.withdrawn ? new Date(lock.withdrawn) : null,
  };
}

/**
 * @param {Messages["record_pad"]} pad
 * @returns {Pad["position"]}
 */
function positionOf({position: [at]}) {
  if (!at) return null;
  return {
    latitude: (at.latitude - 900_000_000) / 1e7,
    longitude: (at.longitude - 1_800_000_000) / 1e7,
    elevation: (at.elevation - 10_000) / 10,
  };
}

/**
 * @param {Messages["record_pad"]} pad
 * @param {number} now
 * @returns {Pad}
 */
export function padOf(pad, now) {
  const ofGenesis = {
    number: 0,
    by_authority: 0,
    reason: "",
    from: 0,
    until: FOR_EVER,
  };
  return {
    name: pad.name,
    group: pad.group,
    stops: stopsOf(pad),
    closures: [...(pad.open ? [] : [ofGenesis]), ...pad.closures]
      .filter(({until}) => now < until)
      .map(({number, by_authority, reason, from, until}) => ({
        number,
        byAuthority: by_authority === 1,
        reason,
        start: new Date(from),
        end: until < FOR_EVER ? new Date(until) : null,
      })),
    fault: now < pad.unusable_until ? pad.unusable : "",
    blocked: pad.blocked === 1,
    lock: lockOf(pad),
    position: positionOf(pad),
  };
}
