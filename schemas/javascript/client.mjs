// The calls of a client. index.d.ts describes them.
import {randomBytes} from "node:crypto";
import {existsSync, readFileSync} from "node:fs";
import {Batcher} from "./batches.mjs";
import {Changes} from "./changes.mjs";
import {requestStatus, statusOf} from "./clearances.mjs";
import {deviceOf, readRequest, roleNumber, writeRequest} from "./devices.mjs";
import {NoAnswer, Refused} from "./errors.mjs";
import {Evaluators} from "./evaluator.mjs";
import {parseEvaluators, readGenesis} from "./genesis.mjs";
import {Identity, parseKey, readSeed} from "./keys.mjs";
import {Links} from "./links.mjs";
import {check, hex, must, parseHex, rules, withIds} from "./messages.mjs";
import {Network, warnIfAhead} from "./network.mjs";
import {Places, goAroundFields, mayRepeat} from "./places.mjs";
import {Planner, requestFor} from "./planner.mjs";
import {blockOf} from "./proofs.mjs";
import {Heartbeats, readReadiness} from "./readiness.mjs";
import {ARRIVAL, DEPARTURE} from "./records.mjs";
import {readReservation} from "./reservations.mjs";
import {Sightings, idOf, requestOf, unseen} from "./sightings.mjs";
import sodium from "./sodium.cjs";
import {encodeOperations, openSigned, settle, sign} from "./transactions.mjs";
import {
  MOVEMENTS,
  limitsOf,
  msOf,
  optionsOf,
  updated,
  windowOf,
} from "./values.mjs";
import {Waiting} from "./waiting.mjs";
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

const EVALUATOR_FROM = 40; // messages with lower numbers are for nodes
const TAKE_OFF_VALID_MS = 10000; // a late request must not start an aircraft

/**
 * An empty or missing name, for example from an empty form, must not mean all pads.
 * @param {string | null} pad
 */
function padName(pad) {
  must(pad === null || pad, "pad: no name; give a pad, or null for all pads");
  return pad ?? "";
}

export class Client {
  #identity;
  #batcher;
  #links;
  #network;
  #evaluator;
  #planner;
  #sightings;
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
      planner,
      timeoutMs = 60000,
    } = optionsOf(
      "options",
      options,
      "key",
      "evaluator",
      "planner",
      "timeoutMs",
    );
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
    this.#planner = new Planner(planner, this.#identity, this.#evaluator);
    this.#sightings = new Sightings({
      submit: (operations) => this.submit(operations),
      read: (id, latest) => this.#read(id, Math.min(this.#deadline(), latest)),
      time: (latest) =>
        this.#network.finalTime(Math.min(this.#deadline(), latest)),
      needKey: () => this.#needKey(),
    });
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
    if (after !== undefined) {
      const {priceMax: first, ...departure} = flight.departure,
        {priceMax: second, ...arrival} = flight.arrival;
      const [made] = await this.plan({
        book: [{aircraft, departure, arrival}],
        slotMs,
        holdsNights: true,
        priceMax: [first, second, flight.turnaroundPriceMax].filter(Boolean),
        file,
      });
      return made;
    }

    const [first, second] = await this.submit(
      [
        ["reserve", takeOff],
        ["reserve", landing],
      ],
      {file},
    );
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
    if (after === undefined)
      await this.submit(
        [["cancel", {reservation: idOf(reservation)}]],
        signing,
      );
    else
      await this.plan({cancel: [reservation], holdsNights: true, ...signing});
  }

  /** @param {Argument<"plan", 0> & Validity} planning */
  async plan(planning) {
    const {priceMax, file, validMs} = optionsOf(
      "the plan",
      planning,
      ...["book", "delay", "cancel", "reassign", "byMs", "aircraft", "slotMs"],
      ...["holdsNights", "priceMax", "file", "validMs"],
    );
    const request = requestFor(planning),
      limits = [priceMax ?? []].flat();
    for (const each of limits)
      check("op_reservation", {port: "any", ...limitsOf(each)});
    this.#needKey();

    const operations = await (file && existsSync(file)
      ? this.#planner.recall(request, file, this.#deadline())
      : this.#planner.plan(request, limits, this.#deadline()));
    const done = await this.submit(operations, {file, validMs});
    return request.flights.map(({aircraft, halves}) => {
      const [departure, arrival] = halves.map(
        ({start}) =>
          done.find(
            ({fields}) =>
              fields.aircraft === aircraft && fields.start === start,
          ).reservation,
      );
      return {departure, arrival};
    });
  }

  /**
   * @param {Reservation | string} reservation
   * @param {Argument<"requestClearance", 1>} [options]
   */
  async requestClearance(reservation, options = {}) {
    const {movement, now, aircraft, validMs} = optionsOf(
      "options",
      options,
      "movement",
      "now",
      "aircraft",
      "validMs",
    );
    const seen = await this.#sightings.seenForRequest(reservation, movement);
    if (seen.landed && seen.movement === "arrival")
      throw new Refused("landed", statusOf("closed", "landed").text);

    /** @type {[string, Fields][]} */
    const operations = now
      ? [
          ["leave_early", {reservation: idOf(seen)}], // raises the version by 1
          requestOf({...seen, version: seen.version + 1}, aircraft),
        ]
      : [requestOf(seen, aircraft)];
    const usual = seen.movement === "departure" ? TAKE_OFF_VALID_MS : undefined;
    const done = await this.submit(operations, {validMs: validMs ?? usual});
    return updated(seen, done.at(-1).details);
  }

  /**
   * @param {Reservation | string} reservation
   * @param {Argument<"waitForClearance", 1>} [options]
   */
  async waitForClearance(reservation, options = {}) {
    const {
      movement,
      timeoutMs = Infinity,
      divertAfterMs,
      priceMax,
    } = optionsOf(
      "options",
      options,
      "movement",
      "now",
      "aircraft",
      "timeoutMs",
      "signal",
      "onStatus",
      "divertAfterMs",
      "priceMax",
      "onDivert",
    );
    const seen = await this.#sightings.seenForRequest(reservation, movement);
    must(
      divertAfterMs === undefined ||
        (seen.movement === "arrival" && divertAfterMs >= 0),
      "divertAfterMs: only a landing can divert, after a time from 0 on",
    );
    must(timeoutMs >= 0, `timeoutMs: ${timeoutMs}, not a number from 0 on`);
    limitsOf(priceMax); // throws now, and not when the aircraft must divert
    return new Waiting(this.#parts(), seen, options).run(
      performance.now() + timeoutMs,
    );
  }

  /** @param {Reservation | string} reservation */
  async abort(reservation) {
    const [{details}] = await this.submit([
      ["abort_take_off", {reservation: idOf(reservation)}],
    ]);
    return {mayStart: details.state === undefined};
  }

  /**
   * @param {Reservation | string} landing
   * @param {Argument<"goAround", 1>} [options]
   */
  async goAround(landing, options = {}) {
    const {
      to,
      slotMs = 300000,
      priceMax,
    } = optionsOf("options", options, "to", "slotMs", "priceMax");
    const seen = await this.#sightings.seen(landing);
    /** @type {Fields} */
    let place = {port: seen.port, pad: seen.pad}; // without a window, it stays
    if (to !== undefined) {
      const {port, pad, start} = optionsOf("to", to, "port", "pad", "start");
      place = {
        port,
        pad,
        ...windowOf(start, new Date(msOf("start", start) + slotMs)),
      };
    }
    return this.#sightings.goAround(
      {...seen, movement: "arrival"},
      goAroundFields(seen, place, priceMax),
    );
  }

  /**
   * @param {Reservation | string} landing
   * @param {Argument<"divert", 1>} [options]
   */
  async divert(landing, options = {}) {
    const {to, priceMax} = optionsOf("options", options, "to", "priceMax");
    const present = await this.reservation(landing);
    const seen = typeof landing === "object" ? landing : present;
    if (present.version !== seen.version && !mayRepeat(seen, present))
      throw new Refused(
        "version",
        "the landing has changed; read it again, and choose again",
      );

    const places = new Places(this.#parts(), present, priceMax);
    const fields = await (to === undefined
      ? places.best()
      : places.at(optionsOf("to", to, "port", "pad")));
    if (fields) return this.#sightings.goAround(present, fields);
    throw new Refused(
      "no_place",
      "no such place is usable, free and within priceMax, or the aircraft is " +
        "not known to be in the air; keep waiting, name another place, or " +
        "declare an emergency",
    );
  }

  /**
   * @param {Reservation | string} reservation
   * @param {Argument<"declareEmergency", 1>} [options]
   */
  async declareEmergency(reservation, options = {}) {
    const {to = {port: "", pad: ""}, insists} = optionsOf(
      "options",
      options,
      "to",
      "insists",
    );
    const {port, pad} = optionsOf("to", to, "port", "pad");
    const id = idOf(reservation);
    const fields = {
      reservation: id,
      port,
      pad,
      insists: insists && port ? await this.#sightings.ledgerTime() : 0,
    };
    const from = port ? await this.#sightings.movesFrom(id) : {};
    /** @type {[string, Fields]} */
    const emergency = ["declare_emergency", {...fields, ...from}];
    const [done] = await this.submit([emergency]).catch((error) => {
      if (error.code !== "grounded") throw error;
      return this.#declareUnreported(hex(id), emergency, error);
    });
    const landing = {
      ...updated(unseen(reservation), done.details, {emergency: true}),
      id: done.reservationId,
      movement: MOVEMENTS[ARRIVAL],
    };
    if (port) await this.#sightings.checkEmergency(landing, fields);
    return landing;
  }

  /**
   * The ledger takes the pilot's word for a flight that is due, but only after a
   * request to land. Send both, so that neither counts alone. A refusal shows the
   * request's pad.
   * @param {string} landing
   * @param {[string, Fields]} emergency
   * @param {Refused} grounded
   */
  async #declareUnreported(landing, emergency, grounded) {
    const blank = {...unseen(landing), movement: MOVEMENTS[ARRIVAL]};
    const {code, details} = await this.#sightings.probe(blank);
    if (code !== "moved") throw grounded;
    try {
      const request = requestOf(updated(blank, details));
      return (await this.submit([request, emergency])).slice(1);
    } catch (error) {
      throw error instanceof Refused ? grounded : error;
    }
  }

  /** @param {Reservation | string} landing */
  async recallLanding(landing) {
    const present = await this.#sightings.seen(hex(idOf(landing)));
    const seen = {...present, movement: MOVEMENTS[ARRIVAL]};
    try {
      const [done] = await this.submit([requestOf(seen)]);
      return updated(seen, done.details);
    } catch (error) {
      if (!["pad_closed", "slot_taken"].includes(error.code)) throw error;
    }
    return this.goAround(seen); // this needs no free window
  }

  /** @param {Reservation | string} landing */
  async endFlight(landing) {
    await this.#sightings.endFlight(landing);
  }

  /** @param {Argument<"vacated", 0>} place */
  async vacated(place) {
    const {port, pad} = optionsOf("the pad", place, "port", "pad");
    const report = {port, pad, time: Date.now(), by_person: 1};
    await this.submit([["vacated", report]]);
  }

  /** @param {Argument<"unused", 0>} report */
  async unused(report) {
    const fields = optionsOf(
      "the report",
      report,
      "port",
      "pad",
      "lock",
      "aircraft",
    );
    await this.submit([["unused", {...fields, time: Date.now()}]]);
  }

  /** @param {Argument<"parked", 0>} place */
  async parked(place) {
    await this.submit([
      ["parked", optionsOf("the pad", place, "port", "pad", "aircraft")],
    ]);
  }

  /** @param {Argument<"stopPad", 0>} stop */
  async stopPad(stop) {
    const {port, pad, reason} = optionsOf(
      "the stop",
      stop,
      "port",
      "pad",
      "reason",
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
      "port",
      "pad",
      "number",
      "override",
    );
    await this.submit([
      [
        "release_stop",
        {port, pad: padName(pad), number, override: override ? 1 : 0},
      ],
    ]);
  }

  /** @param {Argument<"closePad", 0>} closure */
  async closePad(closure) {
    const {port, pad, reason, start, end} = optionsOf(
      "the closure",
      closure,
      "port",
      "pad",
      "reason",
      "start",
      "end",
    );
    const fields = {
      port,
      pad: padName(pad),
      reason,
      from: start === undefined ? 0 : msOf("start", start),
      until: end === undefined ? 0 : msOf("end", end),
      number: 0,
    };
    for (;;) {
      const [{details}] = await this.submit([["close_pad", fields]]);
      const isStuck =
        fields.number > 0 && details.ended + details.diverted === 0;
      fields.number = details.closure.number;
      if (details.left === 0 || isStuck) return fields.number;
    }
  }

  /** @param {Argument<"openPad", 0>} closure */
  async openPad(closure) {
    const {port, pad, number} = optionsOf(
      "the closure",
      closure,
      "port",
      "pad",
      "number",
    );
    await this.submit([["open_pad", {port, pad: padName(pad), number}]]);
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

  /** @param {string} port */
  async pads(port) {
    check("proof_query", {port});
    return this.#evaluator.pads(port, this.#deadline());
  }

  /** @param {Reservation | string} reservation */
  async reservation(reservation) {
    return this.#read(idOf(reservation), this.#deadline());
  }

  /**
   * @param {Uint8Array} id
   * @param {number} deadline
   */
  async #read(id, deadline) {
    const evaluators = this.#evaluator;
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

  /** @returns {import("./places.mjs").Parts} */
  #parts() {
    return {
      client: this,
      identity: this.#identity,
      evaluators: this.#evaluator,
      deadline: () => this.#deadline(),
    };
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
