// Choose where an aircraft in the air can land instead.
//
// A proved timetable suggests the windows. The ledger grants every go-around,
// even one that gets no window, so a quote and a dry run must confirm a place
// before it is signed.
import {PerchError} from "./errors.mjs";
import {isFree, padIn} from "./evaluator.mjs";
import {hex, same, states} from "./messages.mjs";
import {hindranceOf, isOnPad, lockedInWay} from "./records.mjs";
import {dryRun, encodeOperations} from "./transactions.mjs";
import {limitsOf} from "./values.mjs";
/** @import {Fields} from "./codec.mjs" */
/** @import {Evaluators, Source, Timetable} from "./evaluator.mjs" */
/** @import {Price, Reservation} from "./index.d.ts" */
/** @import {Booking} from "./records.mjs" */

/**
 * A client, and those of its private parts that a flight needs.
 * @typedef {object} Parts
 * @property {import("./client.mjs").Client} client
 * @property {import("./keys.mjs").Identity} identity
 * @property {Evaluators} evaluators
 * @property {() => number} deadline
 */

/**
 * A place without a window is the alternate.
 * @typedef {{port: string, pad: string, start?: number, end?: number}} Place
 */

const LENGTHS_MS = [300000, 120000]; // the usual window, and the shortest
const HORIZON_MS = 1800000; // the window of a go-around must end by then

/** @param {Place | Reservation} place */
export const placeName = ({port, pad}) => `${port}/${pad}`;

/**
 * True if a go-around undoes nothing in a newer version of a landing, as after a
 * clearance. It would end a colleague's emergency, and recall a reported landing.
 * @param {Reservation} seen
 * @param {Reservation} present
 */
export const mayRepeat = (seen, present) =>
  !isRerouted(seen, present) && !present.landed;

/**
 * True if nothing in a newer version of a landing says that its aircraft still flies.
 * @param {Reservation} seen
 * @param {Reservation} present
 */
export function mayEnd(seen, present) {
  const isRecalled = seen.landed && !present.landed;
  return !(isRerouted(seen, present) || present.wentAround || isRecalled);
}

/**
 * True if a landing has another pad, or a new emergency.
 * @param {Reservation} seen
 * @param {Reservation} present
 */
function isRerouted(seen, present) {
  const isNewEmergency =
    present.emergency && !(seen.emergency && +seen.start === +present.start);
  return isNewEmergency || placeName(present) !== placeName(seen);
}

/**
 * @param {Reservation} seen
 * @param {Fields} place
 * @param {Price | null} [priceMax]
 * @returns {Fields}
 */
export function goAroundFields({id, version}, place, priceMax) {
  const limits = limitsOf(priceMax);
  delete limits.notice_max;
  return {reservation: Buffer.from(id, "hex"), version, ...place, ...limits};
}

/**
 * Return why a pad can take no landing now, as the word of a refusal, or else "".
 * @param {Timetable} table
 * @param {string} name
 * @param {number} now
 * @param {Booking} [record] The landing that waits there: less hinders an emergency.
 */
export function obstacleOf(table, name, now, record) {
  const pad = padIn(table, name);
  const isTaken = table.records.some(
    (each) => each.pad === name && isOnPad(each),
  );
  const isBusy = isTaken || pad.blocked || pad.standing[0]?.by_person;
  return hindranceOf(pad, now, record) || (isBusy ? "pad_busy" : "");
}

/**
 * True if nobody knows when a pad can take a landing. A lock in force ends with
 * its movement, but a withdrawn lock waits for the port.
 * @param {Timetable} table
 * @param {string} name
 * @param {Booking} landing
 * @param {number} now
 */
function isHeldUp(table, name, landing, now) {
  const pad = lockedInWay(table.port, padIn(table, name), landing);
  return Boolean(obstacleOf(table, name, now) || pad?.lock[0].withdrawn);
}

/**
 * Return the first free window of a pad that is usable now.
 * @param {Timetable} table
 * @param {string} name
 * @param {Booking} landing
 * @param {number} now
 * @returns {Place | null}
 */
function firstWindow(table, name, landing, now) {
  if (isHeldUp(table, name, landing, now)) return null;
  const {port} = table,
    pad = padIn(table, name);
  const others = table.records.filter(({id}) => !same(id, landing.id));
  const later = [
    ...others.map(({end}) => end + port.before + port.after),
    ...pad.closures.map(({until}) => until),
  ].filter((time) => time > now);

  for (const start of [now, ...later.sort((a, b) => a - b)])
    for (const end of LENGTHS_MS.map((length) => start + length))
      if (end <= now + HORIZON_MS && isFree(port, pad, others, {start, end}))
        return {port: port.name, pad: name, start, end};
  return null;
}

// The places of one landing, which has its present version. The results are the
// fields of a go-around, or null.
export class Places {
  #parts;
  #landing;
  #priceMax;
  #now = Date.now();

  /**
   * @param {Parts} parts
   * @param {Reservation} landing
   * @param {Price | null} [priceMax]
   */
  constructor(parts, landing, priceMax) {
    this.#parts = parts;
    this.#landing = landing;
    this.#priceMax = priceMax;
  }

  /** @param {Place} place */
  async at({port, pad}) {
    const home = await this.#read(this.#landing.port);
    const table = port === this.#landing.port ? home : await this.#read(port);
    const record = home.records.find(({id}) => hex(id) === this.#landing.id);
    const place = record ? firstWindow(table, pad, record, this.#now) : null;
    return place && this.#confirm([place]);
  }

  /**
   * @param {Set<string>} [left] These places come last, so that an aircraft does
   *   not shuttle between two.
   * @param {boolean} [mayStay] If false, the landing's port is left out.
   */
  async best(left = new Set(), mayStay = true) {
    const places = await this.#inOrder(mayStay);
    places.sort((a, b) => +left.has(placeName(a)) - +left.has(placeName(b)));
    return this.#confirm(places);
  }

  /**
   * Return the pads of the port that are free now, the alternate, and later windows.
   * @param {boolean} mayStay
   * @returns {Promise<Place[]>}
   */
  async #inOrder(mayStay) {
    const {id, port, pad, state, emergency} = this.#landing,
      now = this.#now;
    const table = await this.#read(port);
    const record = table.records.find((each) => hex(each.id) === id);
    if (!record) return [];

    const hasWindow = (state !== "contingent" || emergency) && now < record.end;
    const pads =
      mayStay && (await this.#mayLand(port, record)) ? table.port.pads : [];
    const here = pads
      .filter(({name}) => !hasWindow || name !== pad)
      .map(({name}) => firstWindow(table, name, record, now))
      .filter(Boolean)
      .sort((a, b) => a.start - b.start || +(b.pad === pad) - +(a.pad === pad));

    const places = here.filter(({start}) => start === now);
    const alternate = {port: record.alternate_port, pad: record.alternate_pad};
    if (await this.#isUsableAlternate(alternate, record))
      places.push(alternate);
    // A later window is no better than the landing's own window on a usable pad.
    if (!hasWindow || isHeldUp(table, pad, record, now))
      places.push(...here.filter(({start}) => start > now));
    return places;
  }

  /**
   * @param {Place} place
   * @param {Booking} record
   */
  async #isUsableAlternate(place, record) {
    if (!place.port || placeName(place) === placeName(this.#landing))
      return false;
    const table = await this.#read(place.port);
    return (
      !isHeldUp(table, place.pad, record, this.#now) &&
      this.#mayLand(place.port, record)
    );
  }

  /**
   * One evaluator's word is enough for a place, but not against all.
   * @param {Place[]} places
   */
  #confirm(places) {
    const {evaluators, deadline} = this.#parts;
    return evaluators.find(
      places,
      (source, place) => this.#confirmWith(source, place),
      deadline(),
    );
  }

  /**
   * The booking has signed the price of the alternate.
   * @param {Source} source
   * @param {Place} place
   */
  async #confirmWith(source, place) {
    const {identity} = this.#parts;
    const fields = goAroundFields(
      this.#landing,
      place.start ? place : {},
      this.#priceMax,
    );
    if (place.start && !(await this.#isAffordable(source, fields))) return null;
    const granted = await dryRun(source, identity, [["go_around", fields]]);
    if (!granted) return null;

    const {port, pad, state, end} = granted[0].details;
    const isThere = port === place.port && pad === place.pad;
    return isThere && states[state] === "confirmed" && end > this.#now
      ? fields
      : null;
  }

  /**
   * @param {Source} source
   * @param {Fields} fields
   */
  async #isAffordable(source, fields) {
    const {identity} = this.#parts;
    const [op] = encodeOperations([["go_around", fields]]);
    const [quote] = (
      await source.ask("quote_answer", {wallet: identity.key, op})
    ).quote;
    if (!quote) return false;

    const {amount = 0, hourly = 0} =
      this.#priceMax?.currency === quote.currency ? this.#priceMax : {};
    // At its own port, the landing keeps the hourly price of its booking.
    const isOwnPort = fields.port === this.#landing.port;
    return quote.price <= amount && (isOwnPort || quote.hourly <= hourly);
  }

  /** @param {string} port */
  #read(port) {
    const start = Math.min(this.#now, +this.#landing.start);
    const end = Math.max(this.#now + HORIZON_MS, +this.#landing.end);
    return this.#parts.evaluators.window(
      port,
      {start, end},
      this.#parts.deadline(),
    );
  }

  /** @param {string} port */
  async #readiness(port) {
    try {
      return (await this.#parts.client.portReadiness(port)).state;
    } catch (error) {
      if (!(error instanceof PerchError)) throw error;
      return "unknown";
    }
  }

  /**
   * An aircraft must land, so a port without heartbeats is a last resort. It is
   * used only if neither the landing's port nor its alternate is ready.
   * @param {string} port
   * @param {Booking} record
   */
  async #mayLand(port, record) {
    const state = await this.#readiness(port);
    if (state !== "unknown") return state === "ready";
    const other = port === record.port ? record.alternate_port : record.port;
    return !other || (await this.#readiness(other)) !== "ready";
  }
}
