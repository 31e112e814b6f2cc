// Renew a request until the port clears it.
//
// A renewal must not undo a colleague's abort, reassignment or go-around. The
// state does not show who has changed a reservation, and an evaluator's history
// has no proof. So whenever the proved record changes, the certified blocks since
// the last read say why.
import {setTimeout as sleep} from "node:timers/promises";
import {
  locked,
  operationsIn,
  statusOf,
  stopped,
  whyOpen,
} from "./clearances.mjs";
import {NoAnswer, Refused} from "./errors.mjs";
import {padIn} from "./evaluator.mjs";
import {hex, nameOf, same, sentence} from "./messages.mjs";
import {Places, obstacleOf, placeName} from "./places.mjs";
import {AIRBORNE, EMERGENCY, FLIGHT_ENDED, isAsking} from "./records.mjs";
import {reservationOf, updated} from "./values.mjs";
/** @import {Messages} from "#messages" */
/** @import {Fields} from "./codec.mjs" */
/** @import {Timetable} from "./evaluator.mjs" */
/** @import {Client, Operation, RequestStatus, Reservation} from "./index.d.ts" */
/** @import {Parts} from "./places.mjs" */

export const pace = {
  readMs: 500, // between two reads of the reservation
  retryMs: 5000, // between two requests, searches for a place, or searches for a refusal
  renewMs: 20000, // a port answers a request to take off only for 2 minutes
  diversionsMax: 6, // pads that never clear must not make a flight pay again and again
};
const WINDOW_LEFT_MS = 30000; // with less, a request to land gets a new window
const UNENDED = ["held", "confirmed", "cleared", "contingent", "waitlisted"];
const UNASKED =
  "Nothing was requested yet; requestClearance() needs no evaluator";
// These refusals of a request pass, or the next read finds their cause.
const PASSING = [
  "expired",
  "moved",
  "pad_closed",
  "pad_stopped",
  "slot_taken",
  "state",
  "version",
];
// Operations that end the wait, and the code with which they do.
const LANDING_ENDS = new Map([
  ["reassign", "reassigned"],
  ["go_around", "moved"],
]);
const TAKE_OFF_ENDS = new Map([
  ...LANDING_ENDS,
  ["abort_take_off", "aborted"],
  ["amend", "moved"],
  ["declare_emergency", "emergency"],
  ["revoke", "withdrawn"],
]);

/** @param {string} code */
const ending = (code) => new Refused(code, statusOf("closed", code).text);
/** @param {Reservation} reservation */
const unconfirmed = ({state}) =>
  new Refused("state", `the reservation is ${state}, not confirmed`);

// One call of Client.waitForClearance(). index.d.ts explains the options.
export class Waiting {
  #parts;
  #seen;
  #options;
  #isLanding;
  /** @type {Messages["record_reservation"] | undefined} */
  #record; // as last proved, by the block #height
  #height = 0;
  #firstHeight = 0;
  /** @type {RequestStatus | undefined} */
  #status; // as last reported
  #refusal = ""; // of the last request, or of the port's last `clear`
  #askedAt = -Infinity;
  #explainAt = performance.now() + pace.retryMs;
  #divertAfterMs;
  #divertAt;
  #priceMax; // what is left for further diversions
  /** @type {Fields[]} */
  #diversions = []; // the go-arounds that this call has sent
  #moveCount = 0; // those that have moved the landing
  /** @type {Set<string>} */
  #left = new Set(); // names of places

  /**
   * @param {Parts} parts
   * @param {Reservation} seen
   * @param {Parameters<Client["waitForClearance"]>[1]} options
   */
  constructor(parts, seen, options) {
    this.#parts = parts;
    this.#seen = seen;
    this.#options = options;
    this.#isLanding = seen.movement === "arrival";
    this.#priceMax = options.priceMax;
    this.#divertAfterMs = options.divertAfterMs ?? Infinity;
    this.#divertAt = performance.now() + this.#divertAfterMs;
  }

  /** @param {number} deadline */
  async run(deadline) {
    for (;;) {
      this.#options.signal?.throwIfAborted();
      try {
        const cleared = await this.#step();
        if (cleared) return cleared;
      } catch (error) {
        const {isClosed} = this.#parts.evaluators.network.links;
        if (!(error instanceof NoAnswer) || isClosed) throw error;
        if (this.#status?.code !== "no_answer")
          this.#report({
            state: this.#record ? "open" : "none",
            code: "no_answer",
            text: this.#record ? error.message : `${error.message}. ${UNASKED}`,
            stops: [],
            lock: null,
          });
      }
      if (performance.now() >= deadline)
        throw new NoAnswer(
          "no clearance has come in time. The request may be open" +
            (this.#isLanding
              ? ""
              : ", so the aircraft may start: call abort()"),
        );
      await sleep(pace.readMs);
    }
  }

  async #step() {
    const table = await this.#read();
    if (!table) return null;
    const record = this.#record,
      {state} = this.#seen;
    if (state === "cleared") return reservationOf(record);
    if (this.#isLanding && record.flags & FLIGHT_ENDED) throw ending("ended");
    if (state !== "confirmed" && !(this.#isLanding && state === "contingent"))
      throw unconfirmed(this.#seen);

    this.#options.signal?.throwIfAborted();
    // A stop ends a request to take off, so ask right after it.
    if (!this.#isLanding && padIn(table, record.pad).stops.length > 0)
      this.#askedAt = -Infinity;
    if (this.#isRequestDue(table)) await this.#request();
    else if (performance.now() >= this.#explainAt && record.asked) {
      const {evaluators, deadline} = this.#parts;
      this.#refusal = await whyOpen(
        evaluators.network,
        record,
        deadline(),
        this.#firstHeight,
      );
      this.#explainAt = performance.now() + pace.retryMs;
    }
    this.#report(this.#statusIn(table));

    // A diversion would end an emergency.
    if (!(record.flags & AIRBORNE) || record.flags & EMERGENCY)
      this.#divertAt = performance.now() + this.#divertAfterMs;
    else if (
      performance.now() >= this.#divertAt &&
      this.#moveCount < pace.diversionsMax
    )
      await this.#divert();
    return null;
  }

  // ---- what has happened ----

  // Prove the reservation, and throw Refused if somebody has decided otherwise.
  // Return null if the reservation must be read at another place or time.
  async #read() {
    const {client, evaluators, deadline} = this.#parts;
    const seen = this.#seen,
      former = this.#record;
    const window = {start: +seen.start, end: +seen.start + 1};
    const table = await evaluators.window(seen.port, window, deadline());
    const record = table.records.find(({id}) => hex(id) === seen.id);

    if (!former) {
      this.#firstHeight = table.height;
      this.#divertAt = performance.now() + this.#divertAfterMs;
    } else if (
      record?.version !== former.version ||
      record.asked !== former.asked
    ) {
      await this.#follow(record, table.height);
      if (this.#seen !== seen) return null; // this call has diverted it
    }

    const present = record
      ? reservationOf(record)
      : await client.reservation(seen);
    // A request would recall an unidentified landing.
    if (present.landed) throw ending("landed");
    if (!UNENDED.includes(present.state)) throw ending("ended");
    if (placeName(present) !== placeName(seen)) throw ending("moved");
    if (!record) {
      if (present.state === "waitlisted") throw unconfirmed(present);
      this.#seen = {...seen, start: present.start};
      return null;
    }

    if (!former) await this.#checkFirst(present);
    this.#seen = {...present, movement: seen.movement};
    [this.#record, this.#height] = [record, table.height];
    return table;
  }

  /**
   * Compare the first proved state with the reservation that the caller has seen.
   * @param {Reservation} present
   */
  async #checkFirst(present) {
    const {state, movement, version} = present;
    const isCleared = state === "cleared";
    if (isCleared && movement !== this.#seen.movement)
      throw new Refused(
        "state",
        "the reservation is cleared for the other movement",
      );
    // A clearance raises the version, too.
    if (!this.#isLanding && version > this.#seen.version + +isCleared)
      throw new Refused("version", sentence("version"));

    if (this.#isLanding && (await this.#hidesGoAround(present)))
      throw ending("moved");
  }

  /**
   * True if a request with the present version would undo a go-around that the
   * caller has not seen. The end of the window raises the version, too.
   * @param {Reservation} present
   */
  async #hidesGoAround({id, version, wentAround}) {
    const seen = this.#seen;
    if (!wentAround || version <= seen.version) return false;
    if (!seen.wentAround) return true;

    const {evaluators, deadline} = this.#parts;
    const history = await evaluators.history(
      Buffer.from(id, "hex"),
      deadline(),
    );
    return history.some(
      ({cause, reservation}) =>
        nameOf(cause) === "go_around" && reservation.version > seen.version,
    );
  }

  /**
   * Find the causes of a change in the blocks up to `last`.
   * @param {Messages["record_reservation"] | undefined} record
   * @param {number} last
   */
  async #follow(record, last) {
    const {evaluators, deadline} = this.#parts;
    const {id, pair, asked} = this.#record,
      {port, pad} = this.#seen;
    const ends = this.#isLanding ? LANDING_ENDS : TAKE_OFF_ENDS;
    const span = {first: this.#height + 1, last},
      moves = [];
    let wasStopped = false;
    for await (const op of operationsIn(evaluators.network, span, deadline())) {
      const {name, fields} = op;
      if (op.code !== "granted") continue;
      if (name === "stop_pad" && fields.port === port)
        wasStopped ||= ["", pad].includes(fields.pad);
      else if (name === "go_around" && this.#isOwn(fields)) moves.push(op);
      else if (
        ends.has(name) &&
        [id, pair].some((each) => same(each, fields.reservation))
      )
        throw ending(ends.get(name));
    }

    this.#height = last;
    for (const op of moves) {
      this.#spend(op);
      this.#arrive(op.details);
    }
    if (
      this.#isLanding ||
      !record ||
      reservationOf(record).state !== "confirmed"
    )
      return;
    // A movement of the aircraft, or a clearance that has expired, also ends a
    // request to take off.
    if (asked && !record.asked && !wasStopped) throw ending("withdrawn");
  }

  /** @param {Fields} fields of a go-around in a block */
  #isOwn(fields) {
    return this.#diversions.some(
      ({reservation, version, port = "", pad = "", start = 0}) =>
        same(reservation, fields.reservation) &&
        `${version} ${port} ${pad} ${start}` ===
          `${fields.version} ${fields.port} ${fields.pad} ${fields.start}`,
    );
  }

  /** @param {Timetable} table */
  #statusIn(table) {
    const {pad} = this.#seen;
    const state = this.#record.asked || !this.#refusal ? "open" : "closed";
    let obstacle = obstacleOf(table, pad, Date.now(), this.#record);
    if (obstacle === "stopped")
      return stopped(this.#isLanding ? state : "closed", padIn(table, pad));
    if (obstacle === "pad_busy" && !this.#isLanding) obstacle = ""; // the aircraft itself is there
    if (obstacle) return statusOf(state, obstacle);
    return (
      locked(state, table, this.#record) ??
      statusOf(state, this.#refusal || "waiting")
    );
  }

  /** @param {RequestStatus} status */
  #report(status) {
    if (JSON.stringify(status) === JSON.stringify(this.#status)) return;
    this.#status = status;
    this.#options.onStatus?.(status);
  }

  // ---- what this call sends ----

  /** @param {Timetable} table */
  #isRequestDue(table) {
    const {flags, pad, start, end} = this.#record;
    if (flags & EMERGENCY) return false; // its request stays open
    const isOpen = isAsking(this.#record);
    const ageMs = performance.now() - this.#askedAt;
    if (!this.#isLanding)
      return (
        padIn(table, pad).stops.length === 0 &&
        ageMs >= (isOpen ? pace.renewMs : pace.retryMs)
      );
    if (!isOpen || end - Date.now() < WINDOW_LEFT_MS)
      return ageMs >= pace.retryMs;
    // A request before the window moves it forward, once the pad is free.
    return Date.now() < start && ageMs >= pace.renewMs;
  }

  async #request() {
    const {now, aircraft} = this.#options;
    [this.#askedAt, this.#refusal] = [performance.now(), ""];
    try {
      this.#seen = await this.#parts.client.requestClearance(this.#seen, {
        now: now && Date.now() < this.#record.start,
        aircraft,
      });
      // A change that ends this request must show in the next read.
      this.#record = {...this.#record, asked: -1};
    } catch (error) {
      if (!(error instanceof Refused && PASSING.includes(error.code)))
        throw error;
      if (!["moved", "pad_stopped", "version"].includes(error.code))
        this.#refusal = error.code;
    }
  }

  // The next read finds the go-around in its block, also after a lost answer.
  async #divert() {
    this.#divertAt = performance.now() + pace.retryMs;
    const places = new Places(this.#parts, this.#seen, this.#priceMax);
    // A port's rule, such as one about the wind, holds for its other pads, too.
    const fields = await places.best(this.#left, this.#refusal !== "port_rule");
    if (!fields) return;

    this.#options.signal?.throwIfAborted();
    this.#diversions.push(fields);
    try {
      await this.#parts.client.submit([["go_around", fields]]);
    } catch (error) {
      if (!(error instanceof Refused && PASSING.includes(error.code)))
        throw error;
    }
  }

  /**
   * `priceMax` limits all diversions together. The booking has signed the price of
   * the alternate, to which a go-around names no port.
   * @param {Operation} move
   */
  #spend({fields, details: {price = 0}}) {
    if (!this.#priceMax || !fields.port) return;
    const amount = Math.max(0, this.#priceMax.amount - price);
    this.#priceMax = {...this.#priceMax, amount};
  }

  /**
   * Take the result of a go-around that this call has sent.
   * @param {Fields} details
   */
  #arrive(details) {
    const before = this.#seen;
    this.#seen = updated(before, details, {wentAround: true});
    [this.#askedAt, this.#refusal] = [-Infinity, ""];
    if (
      placeName(before) === placeName(this.#seen) &&
      +before.start === details.start
    )
      return; // another aircraft has taken the window first

    this.#left.add(placeName(before));
    this.#moveCount++;
    const waitMs = Math.max(0, details.start - Date.now());
    this.#divertAt =
      performance.now() + Math.max(pace.retryMs, waitMs + this.#divertAfterMs);
    this.#options.onDivert?.(this.#seen);
  }
}
