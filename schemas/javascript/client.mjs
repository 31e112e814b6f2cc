// The calls of a client. index.d.ts describes them.
import {randomBytes} from "node:crypto";
import {existsSync, readFileSync} from "node:fs";
import {Batcher} from "./batches.mjs";
import {Changes} from "./changes.mjs";
import {
  TAKE_OFF_VALID_MS,
  isLanding,
  nextNonce,
  requestStatus,
} from "./clearances.mjs";
import {deviceOf, readRequest, roleNumber, writeRequest} from "./devices.mjs";
import {NoAnswer, Refused} from "./errors.mjs";
import {Evaluators} from "./evaluator.mjs";
import {parseEvaluators, readGenesis} from "./genesis.mjs";
import {Identity, parseKey, readSeed} from "./keys.mjs";
import {Links} from "./links.mjs";
import {
  check,
  hex,
  must,
  parseHex,
  rules,
  states,
  withIds,
} from "./messages.mjs";
import {Network, warnIfAhead} from "./network.mjs";
import {blockOf} from "./proofs.mjs";
import {Heartbeats, readReadiness} from "./readiness.mjs";
import {readReservation} from "./reservations.mjs";
import sodium from "./sodium.cjs";
import {encodeOperations, openSigned, settle, sign} from "./transactions.mjs";
import {HOLD, Turnaround, reserves} from "./turnaround.mjs";
import {limitsOf, msOf, optionsOf, windowOf} from "./values.mjs";
/** @import {Messages} from "#messages" */
/** @import {Fields} from "./codec.mjs" */
/** @import {Reservation, Signing, Validity} from "./index.d.ts" */

/**
 * An argument of a call, as index.d.ts declares it.
 * @template {keyof Declared} Call
 * @template {number} Index
 * @typedef {Declared[Call] extends (...all: infer All) => unknown ? All[Index]
 *   : never} Argument
 */

/** @typedef {import("./index.d.ts").Client} Declared */

const DEPARTURE = 1,
  ARRIVAL = 2; // movements
const AIRBORNE = 1; // a flag of a reservation
const EVALUATOR_FROM = 40; // messages with lower numbers are for nodes

/** @param {Reservation | string} reservation */
const idOf = (reservation) =>
  parseHex("reservation", Object(reservation).id ?? reservation, 16);

export class Client {
  #identity;
  #batcher;
  #links;
  #network;
  #evaluator;
  #canSign;
  #timeoutMs;
  /** @type {Map<string, Heartbeats>} */
  #heartbeats = new Map(); // by port

  /**
   * @param {string} path
   * @param {ConstructorParameters<typeof import("./index.d.ts").Client>[1]}
   *   [options]
   */
  constructor(path, options = {}) {
    if (sodium.failure) throw sodium.failure;
    const {
      key,
      evaluator,
      timeoutMs = 60000,
    } = optionsOf("options", options, "key", "evaluator", "timeoutMs");
    const genesis = readGenesis(path);
    must(timeoutMs >= 0, `timeoutMs: ${timeoutMs}, not a number from 0 on`);
    // Only a stream has no deadline.
    this.#timeoutMs = Math.min(Number(timeoutMs), Number.MAX_SAFE_INTEGER);
    this.#canSign = key !== undefined;
    this.#identity = new Identity(
      genesis.network,
      this.#canSign ? readSeed(key) : randomBytes(32),
    );
    this.#batcher = new Batcher(this.#identity);
    this.#links = new Links(this.#identity, genesis.chain);
    this.#network = new Network(genesis, this.#links);
    this.#evaluator = new Evaluators(
      this.#network,
      evaluator === undefined ? [] : parseEvaluators(evaluator),
    );
  }

  get key() {
    return hex(this.#identity.key);
  }

  close() {
    this.#links.close();
  }

  // ---- calls that sign ----

  /** @param {Argument<"reserve", 0>} slot */
  async reserve(slot) {
    const {
      port,
      pad,
      start,
      end,
      aircraft = "",
      priceMax,
      file,
    } = optionsOf(
      "the slot",
      slot,
      "port",
      "pad",
      "start",
      "end",
      "aircraft",
      "priceMax",
      "file",
    );
    const [made] = await this.submit(
      [
        [
          "reserve",
          {port, pad, aircraft, ...windowOf(start, end), ...limitsOf(priceMax)},
        ],
      ],
      {file},
    );
    return made.reservation;
  }

  /** @param {Argument<"fly", 0>} flight */
  async fly(flight) {
    const {
      aircraft,
      slotMs = 300000,
      after,
      file,
    } = optionsOf(
      "the flight",
      flight,
      "aircraft",
      "departure",
      "arrival",
      "slotMs",
      "after",
      "turnaroundPriceMax",
      "file",
    );
    /**
     * @param {"departure" | "arrival"} name
     * @param {number} movement
     */
    const half = (name, movement) => {
      const {port, pad, start, priceMax} = optionsOf(
        name,
        flight[name],
        "port",
        "pad",
        "start",
        "priceMax",
      );
      const end = new Date(msOf("start", start) + slotMs);
      return {
        port,
        pad,
        aircraft,
        pair: 1,
        movement,
        ...windowOf(start, end),
        ...limitsOf(priceMax),
      };
    };

    const takeOff = half("departure", DEPARTURE);
    const landing = half("arrival", ARRIVAL);
    const operations =
      after === undefined
        ? reserves(takeOff, landing)
        : await this.#withStops(flight, takeOff, landing);

    // The halves keep the numbers 0 and 1, also after a shortened landing.
    const shortens = operations[0][0] === "amend";
    const made = await this.submit(operations, {file}).catch((error) => {
      if (shortens && error instanceof Refused && error.operation !== null)
        error.operation = [HOLD, 0, 1][error.operation];
      throw error;
    });
    const [first, second] = made.slice(shortens ? 1 : 0);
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
      "after",
      "file",
      "validMs",
    );
    await this.submit([["cancel", {reservation: idOf(reservation)}]], signing);
    if (after !== undefined) await this.#giveBack(after);
  }

  /**
   * @param {Reservation | string} reservation
   * @param {Argument<"requestClearance", 1>} [options]
   */
  async requestClearance(reservation, options = {}) {
    const {
      now,
      aircraft = "",
      validMs,
    } = optionsOf("options", options, "now", "aircraft", "validMs");
    const named = {reservation: idOf(reservation)};
    /** @type {[string, Fields]} */
    const leave = ["leave_early", named];
    /** @type {[string, Fields][]} */
    const operations = [
      ...(now ? [leave] : []),
      ["request_clearance", {...named, nonce: Date.now(), aircraft}],
    ];
    try {
      await this.#request(operations, named.reservation, validMs);
    } catch (error) {
      const nonce = nextNonce(error);
      if (nonce === null) throw error;
      await this.submit([["request_clearance", {...named, nonce, aircraft}]], {
        validMs,
      });
    }
  }

  /**
   * @param {[string, Fields][]} operations
   * @param {Uint8Array} reservation
   * @param {number} [validMs]
   */
  async #request(operations, reservation, validMs) {
    try {
      await this.submit(operations, {validMs: validMs ?? TAKE_OFF_VALID_MS});
    } catch (error) {
      if (
        error.code !== "expired" ||
        validMs ||
        !(await isLanding(this.#evaluator, reservation, this.#deadline()))
      )
        throw error;
      await this.submit(operations);
    }
  }

  /** @param {Reservation | string} reservation */
  async abort(reservation) {
    const [{details}] = await this.submit([
      ["abort_take_off", {reservation: idOf(reservation), nonce: Date.now()}],
    ]);
    return {mayStart: details.state === undefined};
  }

  /** @param {Reservation | string} landing */
  async endFlight(landing) {
    await this.submit([["end_flight", {reservation: idOf(landing)}]]);
  }

  /** @param {Argument<"vacated", 0>} place */
  async vacated(place) {
    const {port, pad} = optionsOf("the pad", place, "port", "pad");
    await this.submit([["vacated", {port, pad, time: Date.now()}]]);
  }

  /** @param {Argument<"parked", 0>} place */
  async parked(place) {
    await this.submit([
      ["parked", optionsOf("the pad", place, "port", "pad", "aircraft")],
    ]);
  }

  /**
   * @param {[string, Fields][]} operations
   * @param {Signing & Validity} [options]
   */
  async submit(operations, options = {}) {
    const ops = encodeOperations(operations);
    const {file, validMs} = optionsOf("options", options, "file", "validMs");
    must(
      validMs === undefined || (validMs > 0 && validMs <= 240000),
      `validMs: ${validMs}, not above 0 and up to 4 minutes`,
    );
    this.#needKey();
    must(
      file === undefined || (typeof file === "string" && file !== ""),
      `file: ${JSON.stringify(file)}, not a path`,
    );
    return settle(
      this.#network,
      await sign(
        this.#batcher,
        this.#network.members.weights.size,
        ops,
        file,
        validMs,
      ),
      this.#deadline(),
    );
  }

  /** @param {string | Uint8Array} transaction */
  async resume(transaction) {
    const {network} = this.#identity;
    const signed =
      transaction instanceof Uint8Array
        ? openSigned(network, transaction, "the argument")
        : openSigned(network, readFileSync(transaction), transaction);
    return settle(this.#network, signed, this.#deadline());
  }

  // ---- devices ----

  /**
   * @param {string} company
   * @param {string} [label]
   */
  joinRequest(company, label = "") {
    this.#needKey();
    return writeRequest(this.#identity, company, label);
  }

  /**
   * @param {string} request
   * @param {Argument<"addDevice", 1>} options
   */
  async addDevice(request, options) {
    const fields = readRequest(request);
    const {
      role,
      until,
      label = fields.label,
    } = optionsOf("options", options, "role", "until", "label");
    await this.submit([
      [
        "add_device",
        {
          ...fields,
          role: roleNumber(role),
          until: until === undefined ? 0 : msOf("until", until),
          label,
        },
      ],
    ]);
    return hex(fields.device);
  }

  /** @param {string} key */
  async removeDevice(key) {
    await this.submit([["remove_device", {device: parseKey("key", key)}]]);
  }

  async devices() {
    const {keys} = /** @type {{keys: Messages["record_key"][]}} */ (
      await this.ask("party", {key: this.#identity.key})
    );
    return keys.map(deviceOf);
  }

  // ---- readiness ----

  /** @param {Argument<"heartbeat", 0>} beat */
  async heartbeat(beat) {
    const {
      port,
      state = "ready",
      standby = false,
    } = optionsOf("the heartbeat", beat, "port", "state", "standby");
    this.#needKey();
    if (!this.#heartbeats.has(port))
      this.#heartbeats.set(port, new Heartbeats(this.#network, port));
    return this.#heartbeats.get(port).send(state, standby);
  }

  /** @param {string} port */
  async portReadiness(port) {
    return readReadiness(this.#network, this.#deadline(), {ports: [port]});
  }

  /** @param {Reservation | string} reservation */
  async flightReadiness(reservation) {
    return readReadiness(this.#network, this.#deadline(), {
      reservation: idOf(reservation),
      height: this.#network.height,
    });
  }

  // ---- calls that read ----

  /** @param {Argument<"inquire", 0>} options */
  async inquire(options) {
    const {port, start, end} = optionsOf(
      "the window",
      options,
      "port",
      "start",
      "end",
    );
    const window = windowOf(start, end);
    check("inquire_query", {port, ...window});
    return this.#evaluator.inquire(port, window, this.#deadline());
  }

  /** @param {Reservation | string} reservation */
  async reservation(reservation) {
    const id = idOf(reservation),
      evaluators = this.#evaluator,
      deadline = this.#deadline();
    const least = await this.#network.finalHeight(deadline);
    return evaluators.retry(
      (each) => readReservation(each, id, least, evaluators.share(deadline)),
      deadline,
    );
  }

  /** @param {Argument<"changes", 0>} [options] */
  async changes(options = {}) {
    const {
      port,
      company,
      height = "now",
    } = optionsOf("options", options, "port", "company", "height");
    let key = company === undefined ? undefined : parseKey("company", company);
    if (port !== undefined) check("proof_query", {port});
    else if (!key) {
      must(
        this.#canSign,
        "this client has no key file; give changes() a port or a company",
      );
      key = this.#identity.key;
    }
    const changes = new Changes(
      this.#evaluator,
      {port, company: key},
      this.#timeoutMs,
    );

    const first = await this.#firstHeight(height);
    // The first proof must be fresh, too.
    if (height !== "now")
      warnIfAhead(first, await this.#network.finalHeight(this.#deadline()));
    return this.#untilClosed(await changes.begin(first));
  }

  /** @param {Reservation | string} reservation */
  async requestStatus(reservation) {
    return requestStatus(this.#evaluator, idOf(reservation), this.#deadline());
  }

  /** @param {{height?: number | "now", parent?: string}} [from] */
  blocks(from = {}) {
    if (from?.height !== "now") return this.#untilClosed(this.#blocks(from));
    optionsOf("from", from, "height");
    return this.#firstHeight("now").then((height) =>
      this.#untilClosed(this.#blocks({height})),
    );
  }

  /** @param {{height?: number | "now", parent?: string}} from */
  async *#blocks(from) {
    const {height = 1, parent} = optionsOf("from", from, "height", "parent");
    const first = await this.#firstHeight(height);
    const before = parent === undefined ? null : parseHex("parent", parent, 32);
    for await (const block of this.#network.blocks(first, before))
      yield blockOf(block);
  }

  /** @param {number | "now"} height */
  async #firstHeight(height) {
    if (height === "now")
      return (await this.#network.finalHeight(this.#deadline())) + 1;
    check("next_query", {from: height});
    must(height >= 1, "height: the first block has the height 1");
    return height;
  }

  /**
   * @template Item
   * @param {AsyncGenerator<Item>} items
   */
  async *#untilClosed(items) {
    try {
      for await (const item of items) {
        if (this.#links.isClosed) return;
        yield item;
      }
    } catch (error) {
      if (!(error instanceof NoAnswer && this.#links.isClosed)) throw error;
    }
  }

  /**
   * @param {string} name
   * @param {Fields} [given]
   * @returns {Promise<Fields>}
   */
  async ask(name, given = {}) {
    const rule = `${name}_query`,
      fields = withIds(rule, given);
    check(rule, fields);
    if (
      rules[rule].message >= EVALUATOR_FROM &&
      !["evaluators", "readiness"].includes(name)
    )
      return this.#evaluator.ask(rule, fields, this.#deadline());
    if (name === "tx" && this.#network.genesis.maxFaulty > 0)
      return this.#network.confirmedStatus(fields, this.#deadline());
    return this.#network.first(
      (node) => this.#links.ask(node, rule, null, fields),
      this.#deadline(),
    );
  }

  /**
   * Return the operations of a leg and of its turnarounds.
   * @param {Argument<"fly", 0>} flight
   * @param {Fields} takeOff
   * @param {Fields} landing
   */
  async #withStops({after, turnaroundPriceMax, file}, takeOff, landing) {
    const identity = this.#identity;
    const stops = new Turnaround(this, identity, after, turnaroundPriceMax);
    if (!file || !existsSync(file)) return stops.plan(takeOff, landing);
    const {tx} = openSigned(identity.network, readFileSync(file), file);
    return stops.recall(takeOff, landing, tx);
  }

  /**
   * Restore the end of a landing, unless its aircraft needs the time.
   * @param {Reservation} reservation
   */
  async #giveBack({id, port, pad, start, end}) {
    const window = windowOf(start, end);
    await this.inquire({port, start, end}); // awaits the hold
    const {reservations} =
      /** @type {{reservations: Messages["record_reservation"][]}} */ (
        await this.ask("inquire", {port, pad, ...window})
      );
    const record = reservations.find((one) => hex(one.id) === id);
    if (
      states[record?.state] === "confirmed" &&
      !(record.flags & AIRBORNE) &&
      record.start === window.start &&
      record.end > window.end
    )
      await this.submit([
        [
          "amend",
          {reservation: record.id, version: record.version, pad, ...window},
        ],
      ]);
  }

  #deadline() {
    return performance.now() + this.#timeoutMs;
  }

  #needKey() {
    must(
      this.#canSign,
      "this call needs a key; give Client the wallet's key file " +
        "(perch-wallet key new)",
    );
  }
}
