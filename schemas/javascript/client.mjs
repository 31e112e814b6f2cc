// The calls of a client. index.d.ts describes them.
import {Handle, callAtOnce} from "./native.mjs";
import {Planner} from "./planner.mjs";
import {itemsOf} from "./streams.mjs";
import {
  bytesOf,
  durationOf,
  idOf,
  limitsOf,
  msOf,
  must,
  optionsOf,
  padName,
  pathOf,
  priceOf,
  seenOf,
  slotOf,
  windowOf,
} from "./values.mjs";
/** @import {Fields, Flight, Operation, Reservation, Signing, Validity} from "./index.d.ts" */

/**
 * An argument of a call, as index.d.ts declares it.
 * @template {keyof Declared} Call
 * @template {number} Index
 * @typedef {Declared[Call] extends (...all: infer All) => unknown ? All[Index]
 *   : never} Argument
 */

/** @typedef {import("./index.d.ts").Client} Declared */

const MOVEMENTS = {departure: 1, arrival: 2}; // of op_reserve

export class Client {
  #handle;
  #planner;

  /**
   * @param {string} genesis
   * @param {ConstructorParameters<typeof import("./index.d.ts").Client>[1]}
   *   [options]
   */
  constructor(genesis, options = {}) {
    const {key, chain, evaluator, planner, timeoutMs} = optionsOf(
      "options",
      options,
      "key, chain, evaluator, planner, timeoutMs",
    );
    const path = pathOf("genesis", genesis),
      limitMs = durationOf("timeoutMs", timeoutMs ?? 60000);
    this.#handle = Handle.openClient({
      genesis: path,
      key: pathOf("key", key),
      chain,
      evaluator: Array.isArray(evaluator) ? evaluator.join(",") : evaluator,
      timeout_ms: limitMs,
    });
    this.#planner = new Planner(planner, String(path), this.#handle);
  }

  /** @returns {string} */
  get key() {
    return this.#handle.value;
  }

  close() {
    this.#handle.close();
  }

  // ---- bookings ----

  /** @param {Argument<"reserve", 0>} slot */
  async reserve(slot) {
    const {port, pad, start, end, aircraft, priceMax, file} = optionsOf(
      "the slot",
      slot,
      "port, pad, start, end, aircraft, priceMax, file",
    );
    const fields = {
      port,
      pad,
      aircraft,
      ...windowOf(start, end),
      ...limitsOf(priceMax),
    };
    const [made] = await this.#transact("book", [["reserve", fields]], {file});
    return made.reservation;
  }

  /** @param {Argument<"fly", 0>} flight */
  async fly(flight) {
    const {aircraft, slotMs, after, file} = optionsOf(
      "the flight",
      flight,
      "aircraft, departure, arrival, slotMs, after, turnaroundPriceMax, file",
    );
    /**
     * @param {"departure" | "arrival"} name
     * @returns {[string, Fields]}
     */
    const half = (name) => {
      const {port, pad, start, priceMax} = optionsOf(
        name,
        flight[name],
        "port, pad, start, priceMax",
      );
      const fields = {port, pad, aircraft, pair: 1, movement: MOVEMENTS[name]};
      return [
        "reserve",
        {...fields, ...slotOf(start, slotMs), ...limitsOf(priceMax)},
      ];
    };

    const halves = [half("departure"), half("arrival")];
    if (after !== undefined) {
      const {priceMax: first, ...departure} = flight.departure;
      const {priceMax: second, ...arrival} = flight.arrival;
      const [made] = await this.plan({
        book: [{aircraft, departure, arrival}],
        slotMs,
        holdsNights: true,
        priceMax: [first, second, flight.turnaroundPriceMax].filter(Boolean),
        file,
      });
      return made;
    }

    const [first, second] = await this.#transact("book", halves, {file});
    return {departure: first.reservation, arrival: second.reservation};
  }

  /**
   * @param {Reservation | string} reservation
   * @param {Argument<"cancel", 1> & Validity} [options]
   */
  async cancel(reservation, options = {}) {
    const {after, ...signing} = optionsOf(
      "options",
      options,
      "after, file, validMs",
    );
    const id = bytesOf("reservation", idOf(reservation), 16);
    if (after === undefined)
      await this.#transact("book", [["cancel", {reservation: id}]], signing);
    else
      await this.plan({cancel: [reservation], holdsNights: true, ...signing});
  }

  /**
   * @param {Argument<"plan", 0> & Validity} planning
   * @returns {Promise<Flight[]>}
   */
  async plan(planning) {
    return this.#planner.plan(planning);
  }

  // ---- flights ----

  /**
   * @param {Reservation | string} reservation
   * @param {Argument<"requestClearance", 1>} [options]
   */
  async requestClearance(reservation, options = {}) {
    const {movement, now, aircraft, validMs} = optionsOf(
      "options",
      options,
      "movement, now, aircraft, validMs",
    );
    return this.#handle.call("request_clearance", {
      reservation: seenOf(reservation),
      movement,
      now: Boolean(now),
      aircraft,
      valid_ms: durationOf("validMs", validMs),
    });
  }

  /**
   * @param {Reservation | string} reservation
   * @param {Argument<"waitForClearance", 1>} [options]
   */
  async waitForClearance(reservation, options = {}) {
    const {signal, onStatus, onDivert} = optionsOf(
      "options",
      options,
      "movement, now, aircraft, timeoutMs, signal, onStatus, divertAfterMs, " +
        "priceMax, onDivert",
    );
    signal?.throwIfAborted();
    const waiting = await this.#handle.open("waiting", {
      reservation: seenOf(reservation),
      movement: options.movement,
      now: Boolean(options.now),
      aircraft: options.aircraft,
      timeout_ms: durationOf("timeoutMs", options.timeoutMs),
      divert_after_ms: durationOf("divertAfterMs", options.divertAfterMs),
      price_max: priceOf(options.priceMax),
    });

    const stop = () => waiting.close();
    try {
      signal?.addEventListener("abort", stop);
      for (;;) {
        signal?.throwIfAborted();
        const {cleared, status, diverted} = await waiting.call("next");
        if (cleared) return cleared;
        if (status) onStatus?.(status);
        if (diverted) onDivert?.(diverted);
      }
    } catch (error) {
      throw signal?.aborted ? signal.reason : error;
    } finally {
      signal?.removeEventListener("abort", stop);
      stop();
    }
  }

  /** @param {Reservation | string} reservation */
  async abort(reservation) {
    return this.#handle.call("abort", {reservation: idOf(reservation)});
  }

  /**
   * @param {Reservation | string} landing
   * @param {Argument<"goAround", 1>} [options]
   */
  async goAround(landing, options = {}) {
    const {to, slotMs, priceMax} = optionsOf(
      "options",
      options,
      "to, slotMs, priceMax",
    );
    if (to !== undefined) optionsOf("to", to, "port, pad, start");
    return this.#handle.call("go_around", {
      reservation: seenOf(landing),
      to: to && {...to, ...slotOf(to.start, slotMs)},
      price_max: priceOf(priceMax),
    });
  }

  /**
   * @param {Reservation | string} landing
   * @param {Argument<"divert", 1>} [options]
   */
  async divert(landing, options = {}) {
    const {to, priceMax} = optionsOf("options", options, "to, priceMax");
    if (to !== undefined) optionsOf("to", to, "port, pad");
    return this.#handle.call("divert", {
      reservation: seenOf(landing),
      to,
      price_max: priceOf(priceMax),
    });
  }

  /**
   * @param {Reservation | string} reservation
   * @param {Argument<"declareEmergency", 1>} [options]
   */
  async declareEmergency(reservation, options = {}) {
    const {to, insists} = optionsOf("options", options, "to, insists");
    if (to !== undefined) optionsOf("to", to, "port, pad");
    return this.#handle.call("declare_emergency", {
      reservation: seenOf(reservation),
      to,
      insists: Boolean(insists),
    });
  }

  /** @param {Reservation | string} landing */
  async recallLanding(landing) {
    return this.#handle.call("recall_landing", {reservation: idOf(landing)});
  }

  /** @param {Reservation | string} landing */
  async endFlight(landing) {
    await this.#handle.call("end_flight", {reservation: seenOf(landing)});
  }

  // ---- a port's operations ----

  /** @param {Argument<"vacated", 0>} place */
  async vacated(place) {
    const fields = optionsOf("the pad", place, "port, pad");
    await this.submit([
      ["vacated", {...fields, time: Date.now(), by_person: 1}],
    ]);
  }

  /** @param {Argument<"unused", 0>} report */
  async unused(report) {
    const fields = optionsOf("the report", report, "port, pad, lock, aircraft");
    await this.submit([["unused", {...fields, time: Date.now()}]]);
  }

  /** @param {Argument<"parked", 0>} place */
  async parked(place) {
    const fields = optionsOf("the pad", place, "port, pad, aircraft");
    await this.submit([["parked", fields]]);
  }

  /** @param {Argument<"stopPad", 0>} stop */
  async stopPad(stop) {
    const {port, pad, reason} = optionsOf(
      "the stop",
      stop,
      "port, pad, reason",
    );
    const [{details}] = await this.submit([
      ["stop_pad", {port, pad: padName(pad), reason}],
    ]);
    return details.stop.number;
  }

  /** @param {Argument<"releaseStop", 0>} stop */
  async releaseStop(stop) {
    const {port, pad, number, override} = optionsOf(
      "the stop",
      stop,
      "port, pad, number, override",
    );
    const fields = {
      port,
      pad: padName(pad),
      number,
      override: override ? 1 : 0,
    };
    await this.submit([["release_stop", fields]]);
  }

  /** @param {Argument<"closePad", 0>} closure */
  async closePad(closure) {
    const {port, pad, reason, start, end} = optionsOf(
      "the closure",
      closure,
      "port, pad, reason, start, end",
    );
    return this.#handle.call("close_pad", {
      port,
      pad: padName(pad),
      reason,
      start: start === undefined ? 0 : msOf("start", start),
      end: end === undefined ? 0 : msOf("end", end),
    });
  }

  /** @param {Argument<"openPad", 0>} closure */
  async openPad(closure) {
    const {port, pad, number} = optionsOf(
      "the closure",
      closure,
      "port, pad, number",
    );
    await this.submit([["open_pad", {port, pad: padName(pad), number}]]);
  }

  // ---- any transaction ----

  /**
   * @param {[string, Fields][]} operations
   * @param {Signing & Validity} [options]
   */
  async submit(operations, options = {}) {
    must(
      Array.isArray(operations) &&
        operations.every((each) => Array.isArray(each) && each.length === 2),
      "operations are an array of [name, fields]",
    );
    optionsOf("options", options, "file, validMs");
    return this.#transact("submit", operations, options);
  }

  /**
   * @param {"book" | "submit"} call The second never waits behind the first.
   * @param {[string, Fields][]} operations
   * @param {Signing & Validity} options
   * @returns {Promise<Operation[]>}
   */
  #transact(call, operations, {file, validMs}) {
    return this.#handle.call(call, {
      operations,
      file: pathOf("file", file),
      valid_ms: durationOf("validMs", validMs),
    });
  }

  /** @param {string | Uint8Array} transaction */
  async resume(transaction) {
    return this.#handle.call(
      "resume",
      transaction instanceof Uint8Array
        ? {transaction}
        : {file: pathOf("transaction", transaction)},
    );
  }

  // ---- devices ----

  /**
   * @param {string} company
   * @param {string} [label]
   */
  joinRequest(company, label) {
    return callAtOnce(this.#handle, "join_request", {company, label});
  }

  /**
   * @param {string} request
   * @param {Argument<"addDevice", 1>} options
   */
  async addDevice(request, options) {
    const {role, until, label} = optionsOf(
      "options",
      options,
      "role, until, label",
    );
    const fields = callAtOnce(null, "admission", {request, role});
    if (until !== undefined) fields.until = msOf("until", until);
    if (label !== undefined) fields.label = label;

    await this.submit([["add_device", fields]]);
    return fields.device.toHex();
  }

  /** @param {string} key */
  async removeDevice(key) {
    await this.submit([["remove_device", {device: bytesOf("key", key, 32)}]]);
  }

  async devices() {
    return this.#handle.call("devices");
  }

  // ---- readiness ----

  /** @param {Argument<"heartbeat", 0>} beat */
  async heartbeat(beat) {
    const {
      port,
      state = "ready",
      standby,
    } = optionsOf("the heartbeat", beat, "port, state, standby");
    const sentAt = performance.now();
    const lease = await this.#handle.call("heartbeat", {
      port,
      state,
      standby: Boolean(standby),
    });
    return {
      granted: lease.granted,
      until: sentAt + (lease.lasts_ms ?? -Infinity),
      taken: lease.taken,
      otherAgeMs: lease.other_age_ms,
    };
  }

  /** @param {string} port */
  async portReadiness(port) {
    return this.#handle.call("readiness", {port});
  }

  /** @param {Reservation | string} reservation */
  async flightReadiness(reservation) {
    return this.#handle.call("readiness", {
      reservation: idOf(reservation),
      is_flight: true,
    });
  }

  // ---- calls that read ----

  /** @param {Argument<"inquire", 0>} window */
  async inquire(window) {
    const {port, start, end} = optionsOf(
      "the window",
      window,
      "port, start, end",
    );
    return this.#handle.call("inquire", {port, ...windowOf(start, end)});
  }

  /** @param {string} port */
  async pads(port) {
    return this.#handle.call("pads", {port});
  }

  /** @param {Reservation | string} reservation */
  async reservation(reservation) {
    return this.#handle.call("reservation", {reservation: idOf(reservation)});
  }

  /** @param {Reservation | string} reservation */
  async requestStatus(reservation) {
    return this.#handle.call("request_status", {
      reservation: idOf(reservation),
    });
  }

  /**
   * @param {string} name
   * @param {Fields} [fields]
   * @returns {Promise<Fields>}
   */
  async ask(name, fields = {}) {
    return this.#handle.call("ask", {name, fields});
  }

  // ---- streams ----

  /** @param {Argument<"changes", 0>} [options] */
  async changes(options = {}) {
    const {port, company, height} = optionsOf(
      "options",
      options,
      "port, company, height",
    );
    const first = height === "now" ? undefined : height;
    return itemsOf(
      await this.#handle.open("changes", {port, company, height: first}),
    );
  }

  /** @param {{height?: number | "now", parent?: string}} [from] */
  blocks(from = {}) {
    if (from?.height !== "now") return this.#blocks(from);
    optionsOf("from", from, "height");
    return this.#handle
      .call("height")
      .then((newest) => this.#blocks({height: newest + 1}));
  }

  /** @param {{height?: number | "now", parent?: string}} from */
  async *#blocks(from) {
    const {height = 1, parent} = optionsOf("from", from, "height, parent");
    if (!this.#handle.isClosed)
      yield* itemsOf(await this.#handle.open("blocks", {height, parent}));
  }
}
