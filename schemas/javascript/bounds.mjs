// Check that a plan does what its request asks for, and no more.
//
// The planner may lie. So this check reads only the decoded operations and proved
// records. It sets bounds, and chooses no pad and no time.
import {hex} from "./messages.mjs";
import {AIRBORNE, ARRIVAL, DEPARTURE, isOnPad} from "./records.mjs";
/** @import {Messages} from "#messages" */
/** @import {Fields} from "./codec.mjs" */
/** @import {Price} from "./index.d.ts" */

/** @typedef {[string, Fields][]} Operations */
/** @typedef {Map<string, Messages["record_reservation"]>} Records by id */
/** @typedef {Map<string, Messages["record_port"]>} Ports by name */
/** @typedef {{port: string, pad: string, start: number, length_ms: number}} Half */
/** @typedef {{aircraft: string, halves: Half[]}} Wish */

/**
 * The body for /api/v1/plan.
 * @typedef {object} Request
 * @property {keyof typeof OPERATION_OF} action
 * @property {Wish[]} flights
 * @property {{reservation: string}[]} selected
 * @property {number} by_ms
 * @property {string} aircraft
 * @property {boolean} holds_nights
 */

// Each action can also `amend` and `extend` the landings around its flights.
export const OPERATION_OF = {
  book: "reserve",
  delay: "amend",
  cancel: "cancel",
  reassign: "reassign",
};
export const RESIZES = ["amend", "extend"];
const EXTRAS = ["alternate_port", "alternate_pad", "commitment", "sealed"];
const CONFIRMED = 2; // in each later state, the flight has begun
const HOUR_MS = 3600000;
const ANY_PRICE = 1e12; // to the ledger: any price in any currency

/**
 * @param {Fields} half
 * @param {Wish} wish
 * @param {number} movement
 */
function fits(half, {aircraft, halves}, movement) {
  const {port, pad, start, length_ms} = halves[movement - DEPARTURE];
  const added = half.end - start - length_ms;
  return (
    half.aircraft === aircraft &&
    half.movement === movement &&
    half.port === port &&
    half.start === start &&
    ["", half.pad].includes(pad) &&
    (added === 0 || (added > 0 && movement === ARRIVAL)) &&
    !half.wait &&
    !half.tier &&
    EXTRAS.every((name) => half[name].length === 0)
  );
}

/**
 * True if the new reservations are exactly these flights. A landing may be longer.
 * @param {Wish[]} wishes
 * @param {Operations} operations
 */
export function booksOnly(wishes, operations) {
  const halves = operations.flatMap(([name, fields]) =>
    name === "reserve" ? [fields] : [],
  );
  const places = wishes.map((wish) =>
    halves.findIndex(
      (half, i) =>
        i % 2 === 0 &&
        fits(half, wish, DEPARTURE) &&
        fits(halves[i + 1] ?? {}, wish, ARRIVAL),
    ),
  );
  return (
    halves.length === 2 * wishes.length &&
    halves.every(({pair}, i) => pair === (i >> 1) + 1) &&
    new Set([-1, ...places]).size === wishes.length + 1
  );
}

/**
 * Return the reservations after a plan. A new reservation gets a short id.
 * @param {Operations} operations
 * @param {Records} records
 */
function windowsAfter(operations, records) {
  /** @type {Map<string, Fields>} */
  const after = new Map(records);
  for (const [i, [name, fields]] of operations.entries()) {
    if (name === "reserve") {
      after.set(hex(Uint8Array.of(i)), {...fields, id: Uint8Array.of(i)});
      continue;
    }
    const {id, pair} = records.get(hex(fields.reservation));
    for (const key of (RESIZES.includes(name) ? [id] : [id, pair]).map(hex))
      if (name === "cancel") after.delete(key);
      else if (after.has(key)) after.set(key, {...after.get(key), ...fields});
  }
  return after;
}

/**
 * @param {Fields} landing
 * @param {Fields[]} windows
 */
const nextTakeOff = ({aircraft, start}, windows) =>
  windows
    .filter((each) => each.aircraft === aircraft && each.start > start)
    .sort((a, b) => a.start - b.start)
    .find(({movement}) => movement === DEPARTURE);

/**
 * True if the aircraft's next take-off is on a landing's pad, and after its end.
 * @param {Fields} landing
 * @param {Map<string, Fields>} after
 */
function waitsForTakeOff(landing, after) {
  const {port, pad, start} = nextTakeOff(landing, [...after.values()]) ?? {};
  return port === landing.port && pad === landing.pad && landing.end <= start;
}

/**
 * A landing gives way to its aircraft's next take-off. Until its flight begins, it can
 * also give its turnaround back.
 * @param {Fields} landing
 * @param {Messages["record_port"]} port
 * @param {Records} records
 * @param {Map<string, Fields>} after
 */
function earliestEnd(landing, port, records, after) {
  const next = nextTakeOff(landing, [...after.values()])?.start ?? Infinity;
  const end = next - port.before - port.after;
  if (landing.state > CONFIRMED || landing.flags & AIRBORNE) return end;
  const pair = records.get(hex(landing.pair));
  const length = Math.min(
    port.duration,
    pair ? pair.end - pair.start : Infinity,
  );
  return Math.min(end, landing.start + length);
}

/**
 * Return the first way in which operations differ from a request, or else "".
 * @param {Request} request
 * @param {Operations} operations
 * @param {{records: Records, ports: Ports}} proved
 */
export function faultOf(request, operations, {records, ports}) {
  const {action} = request,
    main = OPERATION_OF[action];
  if (operations.some(([name]) => name !== main && !RESIZES.includes(name)))
    return "has another kind of operation";
  if (!booksOnly(request.flights, operations)) return "books other flights";
  const changes = operations
    .filter(([name]) => name !== "reserve")
    .map(([name, fields]) => ({
      name,
      fields,
      old: records.get(hex(fields.reservation)),
    }));
  if (changes.some(({old}) => !old))
    return "changes a reservation that no proof shows";

  const selected = request.selected.map(({reservation}) => reservation);
  const after = windowsAfter(operations, records);
  /** @param {Fields} window */
  const isNew = ({id}) => !records.has(hex(id));
  /** @param {Fields} window */
  const isOwn = (window) =>
    isNew(window) ||
    [window.id, window.pair].some((id) => selected.includes(hex(id)));

  for (const {name, fields, old} of changes) {
    const last = after.get(hex(old.id)) ?? old;
    const isLanding = old.movement === ARRIVAL || isOnPad(old);
    const leaves = nextTakeOff(old, [...records.values(), ...after.values()]);
    const isStop = isLanding && leaves && isOwn(leaves);
    const shift = isOwn(old) ? request.by_ms : 0;
    if (!isOwn(old) && !(isStop && RESIZES.includes(name)))
      return "changes another flight";
    if (name === "reassign" && fields.aircraft !== request.aircraft)
      return "gives a flight to another aircraft";
    if (name === "amend" && fields.pad !== old.pad)
      return "moves a slot to another pad";
    if (name === "amend" && fields.start !== old.start + shift)
      return "moves a slot to another time";
    if (!RESIZES.includes(name)) continue;

    const added = fields.end - last.start - (old.end - old.start);
    const mayGrow =
      action !== "cancel" && waitsForTakeOff({...last, ...fields}, after);
    if (added !== 0 && !(isLanding && (added < 0 || mayGrow)))
      return "changes the length of a slot";
    if (
      added < 0 &&
      fields.end < earliestEnd(last, ports.get(old.port), records, after)
    )
      return "cuts a landing short";
  }

  for (const wish of request.flights) {
    const {start, length_ms} = wish.halves[1];
    const isTooLong = [...after.values()]
      .filter((half) => isNew(half) && fits(half, wish, ARRIVAL))
      .some(
        (half) => half.end > start + length_ms && !waitsForTakeOff(half, after),
      );
    if (isTooLong) return "changes the length of a slot";
  }

  const done = changes.filter(({name}) => name === main).map(({old}) => old);
  if (action === "reassign")
    done.push(
      ...[...records.values()].filter(
        ({aircraft}) => aircraft === request.aircraft,
      ),
    );
  const ids = done.map(({id}) => hex(id)),
    pairs = done.map(({pair}) => hex(pair));
  if (!selected.every((id) => ids.includes(id) || pairs.includes(id)))
    return "leaves out a flight, which may have begun or ended";
  const isTorn = done
    .filter((each) => isOwn(each) && !(each.flags & AIRBORNE))
    .some(({pair}) => pair.length > 0 && !ids.includes(hex(pair)));
  return action === "delay" && isTorn ? "moves only one half of a flight" : "";
}

/**
 * For an aircraft in the air, the ledger ignores the limit, and charges the agreed rate.
 * @param {Fields} fields
 * @param {Messages["record_reservation"]} old
 */
function priceOfExtension({end, price_max, currency}, old) {
  const [terms] = old.terms,
    rate = terms?.rate[0];
  if (!rate || !(old.flags & AIRBORNE)) return {amount: price_max, currency};
  const addedMs = end - Math.max(old.end, terms.until);
  const amount = Math.floor((rate.hourly * addedMs) / HOUR_MS);
  return {amount: Math.max(amount, price_max), currency: rate.currency};
}

/**
 * Return what each operation's limits permit beyond its reservation's agreed prices.
 * Time that is given back counts as 0, because its refund is not certain.
 * @param {Operations} operations
 * @param {Records} records
 * @returns {Price[]}
 */
export function pricesOf(operations, records) {
  return operations.flatMap(([name, fields]) => {
    const old = RESIZES.includes(name)
      ? records.get(hex(fields.reservation))
      : null;
    if (name === "extend") return priceOfExtension(fields, old);
    // The ledger keeps the agreed prices of a window that only gets shorter.
    if (old && fields.start === old.start && fields.end <= old.end) return [];
    const terms = old?.terms[0];

    return ["", "alternate_"].flatMap(
      /** @returns {Price | []} */ (prefix) => {
        const amount = fields[prefix + "price_max"],
          hourly = fields[prefix + "hourly_max"],
          currency = fields[prefix + "currency"],
          noticeMs = fields.notice_max;
        if (!amount && !hourly) return [];
        const rate = terms?.[prefix ? "alternate" : "rate"][0];
        if (rate?.currency !== currency || amount >= ANY_PRICE)
          return {amount, currency, hourly, noticeMs};

        const agreed = prefix ? rate.price : terms.due + terms.added;
        return {
          amount: Math.max(amount - agreed, 0),
          currency,
          hourly: hourly > rate.hourly ? hourly : 0,
          noticeMs: noticeMs > rate.notice ? noticeMs : 0,
        };
      },
    );
  });
}

/**
 * @param {Price[]} prices
 * @param {string} currency
 */
function totalOf(prices, currency) {
  const own = prices.filter((each) => each.currency === currency);
  return {
    amount: own.reduce((sum, {amount}) => sum + amount, 0),
    hourly: Math.max(0, ...own.map(({hourly = 0}) => hourly)),
    noticeMs: Math.max(0, ...own.map(({noticeMs = 0}) => noticeMs)),
  };
}

/**
 * Return the total in a currency whose limit is too low. `claims` has the planner's own
 * sums. These can only raise a total: no operation limits the fee for a late change.
 * @param {Price[]} prices
 * @param {Price[]} claims
 * @param {Price[]} limits
 * @returns {Required<Price> | null}
 */
export function overLimit(prices, claims, limits) {
  for (const {currency} of [...prices, ...claims]) {
    const total = totalOf(prices, currency),
      limit = totalOf(limits, currency);
    const amount = Math.max(total.amount, totalOf(claims, currency).amount);
    const isWithin =
      amount <= Math.min(limit.amount, ANY_PRICE - 1) &&
      total.hourly <= Math.min(limit.hourly, ANY_PRICE - 1) &&
      total.noticeMs <= limit.noticeMs;
    if (!isWithin) return {...total, amount, currency};
  }
  return null;
}
