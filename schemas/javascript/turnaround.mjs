// Holds an aircraft's pads before and after one new leg. The windows are those
// of Perch's planner (shared/plan/stop.h).
import {Refused} from "./errors.mjs";
import {decode, hex, must, parseHex, rules, states} from "./messages.mjs";
import {warn} from "./network.mjs";
import {dryRun, encodeOperations} from "./transactions.mjs";
import {limitsOf, windowOf} from "./values.mjs";
/** @import {Details, Messages, Operations} from "#messages" */
/** @import {Fields} from "./codec.mjs" */
/** @import {Place, Reservation} from "./index.d.ts" */
/** @import {Identity} from "./keys.mjs" */

/** @typedef {Partial<Operations["reserve"]>} Half */
/** @typedef {[string, Fields]} Named an operation */

export const HOLD = 2; // `operation` of a refusal that is about a turnaround
const DEPARTURE = 1; // a movement
const WINDOW_MS_MAX = 86400000;
const AMOUNT_MAX = 1e12 - 1;
const PAGES_MAX = 16;

/** @param {{state?: number}} record */
const isBooked = ({state}) => ["held", "confirmed"].includes(states[state]);

/**
 * @param {Half[]} halves
 * @returns {Named[]}
 */
export const reserves = (...halves) => halves.map((half) => ["reserve", half]);

/** The stops of a leg after the landing `after`. */
export class Turnaround {
  /**
   * @param {{ask(name: string, fields: Fields): Promise<Fields>}} client
   * @param {Identity} identity
   * @param {Reservation} after
   * @param {Place["priceMax"]} priceMax
   */
  constructor(client, identity, after, priceMax) {
    const {price_max = 0, currency = ""} = limitsOf(priceMax);
    this.client = client;
    this.identity = identity;
    this.after = after;
    this.id = parseHex("after", after?.id, 16);
    this.limit = {price_max, currency};
  }

  /**
   * Return the transaction. Only an `amend` can come before the halves.
   * @param {Half} takeOff
   * @param {Half} landing
   * @returns {Promise<Named[]>}
   */
  async plan(takeOff, landing) {
    const {port, pad} = this.after;
    must(
      takeOff.port === port && takeOff.pad === pad,
      `after: the aircraft lands on ${port}/${pad}, not on ` +
        `${takeOff.port}/${takeOff.pad}; take off there, ` +
        "or omit `after` if it is carried away",
    );
    const halves = reserves(takeOff, landing);
    encodeOperations(halves); // throws for an invalid argument
    const {first = [], last = []} = await this.#reach(takeOff);

    // The ledger refuses no price for an aircraft in the air: it charges the
    // hourly rate of the booking.
    const spent = last[0] ? this.#checkPrice(await this.#quote(last[0]), 0) : 0;
    const end = await this.#heldEnd(takeOff, landing);
    if (end <= landing.end) return [...first, ...halves, ...last];

    // A leg in a held stop must not lose the pad. Another leg is booked
    // without its second hold if that is refused.
    try {
      const longer = await this.#lengthen(landing, end, spent);
      const held = [...first, ...reserves(takeOff, longer)];
      for (const [name, fields] of last)
        held.push([name, {...fields, price_max: spent}]);
      if (first[0] || (await dryRun(this.client, this.identity, held)))
        return held;
    } catch (error) {
      if (first[0] || !(error instanceof Refused)) throw error;
    }
    warn(
      `${landing.port}/${landing.pad} is not held until the aircraft's next ` +
        "take-off: the port refuses that, or it costs more than " +
        "turnaroundPriceMax",
    );
    return [...halves, ...last];
  }

  /**
   * Return the halves with the holds of a stored transaction. A new plan would
   * differ once that transaction has taken effect.
   * @param {Half} takeOff
   * @param {Half} landing
   * @param {Pick<Messages["tx"], "ops">} tx
   * @returns {Named[]}
   */
  recall(takeOff, landing, tx) {
    /** @type {(name: string) => Fields[]} */
    const stored = (name) =>
      tx.ops
        .filter(({kind}) => kind === rules[`op_${name}`].op)
        .map(({body}) => decode(`op_${name}`, body));
    /** @type {(name: string) => Named[]} */
    const holds = (name) =>
      stored(name)
        .filter((op) => hex(op.reservation) === hex(this.id))
        .map((op) => [name, op]);

    const {end, price_max, currency} = stored("reserve")[1] ?? {};
    if (end > landing.end) landing = {...landing, end, price_max, currency};
    return [
      ...holds("amend"),
      ...reserves(takeOff, landing),
      ...holds("extend"),
    ];
  }

  /**
   * Let `after` end at the take-off, before or after the halves.
   * @param {Half} takeOff
   * @returns {Promise<{first?: Named[], last?: Named[]}>}
   */
  async #reach(takeOff) {
    const {port, pad} = this.after;
    const window = windowOf(this.after.start, this.after.end);
    const end = takeOff.start - (await this.#buffers(port));
    /** @type {Partial<Messages["record_reservation"]>[]} */
    const found = (await this.client.ask("inquire", {port, pad, ...window}))
      .reservations;
    /** @type {(typeof found)[0]} */
    const record = found.find(({id}) => hex(id) === hex(this.id)) ?? window;

    const change = {reservation: this.id, end};
    if (end > record.end)
      return {last: [["extend", {...change, ...this.limit}]]};

    const {version, start} = record;
    const keepsSlot = end - start >= takeOff.end - takeOff.start;
    return end < record.end &&
      (states[record.state] === "occupied" || (isBooked(record) && keepsSlot))
      ? {first: [["amend", {...change, version, pad, start}]]}
      : {};
  }

  /**
   * Return the end with which the landing reaches the next take-off, or 0.
   * @param {Half} takeOff
   * @param {Half} landing
   */
  async #heldEnd(takeOff, {port, pad, start}) {
    const line = await this.#nextLine(takeOff, start + 2 * WINDOW_MS_MAX);
    if (line?.movement !== DEPARTURE || line.port !== port || line.pad !== pad)
      return 0;
    const end = line.start - (await this.#buffers(port));
    return end - start <= WINDOW_MS_MAX ? end : 0;
  }

  /**
   * Return the aircraft's next booked line of the flight log.
   * @param {Half} takeOff
   * @param {number} until
   * @returns {Promise<Messages["logged_flight"] | undefined>}
   */
  async #nextLine({aircraft, start}, until) {
    const query = {aircraft, from: start, until, next: new Uint8Array()};
    for (let i = 0; aircraft && i < PAGES_MAX; i++) {
      const {flights, next} = await this.client.ask("flight_log", query);
      const line = flights.find(isBooked);
      if (line || next.length === 0) return line;
      query.next = next;
    }
    return undefined;
  }

  /**
   * Return a landing up to `end`. Its limit grows by the price of the added time.
   * @param {Half} landing
   * @param {number} end
   * @param {number} spent
   */
  async #lengthen(landing, end, spent) {
    const held = {...landing, end};
    const short = await this.#quote(["reserve", landing]);
    const long = await this.#quote(["reserve", held]);
    const price = Math.max(0, long.price - short.price);
    if (this.#checkPrice({...long, price}, spent) > 0) {
      held.price_max = Math.min((landing.price_max ?? 0) + price, AMOUNT_MAX);
      held.currency ??= this.limit.currency;
    }
    return held;
  }

  /**
   * Return the price of a quote, if the rest of the limit covers it.
   * @param {Partial<Details["quote"]>} quote
   * @param {number} spent
   */
  #checkPrice(quote, spent) {
    const {price_max, currency} = this.limit;
    if (quote.price > (quote.currency === currency ? price_max - spent : 0))
      throw new Refused(
        "price",
        "the turnaround costs more than turnaroundPriceMax; raise that limit",
        quote,
        HOLD,
      );
    return quote.price;
  }

  /** @param {string} port */
  async #buffers(port) {
    /** @type {Messages["record_port"]} */
    const record = (await this.client.ask("timetable", {port})).port;
    return record.before + record.after;
  }

  /**
   * @param {Named} operation
   * @returns {Promise<Partial<Details["quote"]>>}
   */
  async #quote(operation) {
    const [op] = encodeOperations([operation]);
    const {quote} = await this.client.ask("quote", {
      wallet: this.identity.key,
      op,
    });
    return quote[0] ?? {price: 0, currency: ""};
  }
}
