// Carry the messages between libperch and the planner of perch-web.
//
// libperch writes the requests, checks the answers, and signs (shared/binding/calls/plan.c).
import {existsSync, readFileSync} from "node:fs";
import {resolve} from "node:path";
import {NoAnswer} from "./errors.mjs";
import {callAtOnce} from "./native.mjs";
import {
  durationOf,
  idOf,
  limitsOf,
  msOf,
  must,
  optionsOf,
  pathOf,
} from "./values.mjs";
/** @import {Fields, Flight, Leg, Planning, Signing, Validity} from "./index.d.ts" */
/** @import {Handle} from "./native.mjs" */

const ADDRESS = /^https?:\/\/([\w.:[\]-]+)(\/[\w./~-]*)?$/;
const ANSWER_BYTES_MAX = 4 << 20;
const ANSWER_DEPTH_MAX = 16;
const TIMER_MS_MAX = 2 ** 31 - 1;

/**
 * @param {{name: string, body: string}} step
 * @returns {[string, Fields]}
 */
export const operationOf = ({name, body}) => [
  name,
  callAtOnce(null, "operation_of", {name, body}),
];

/** @param {Leg} leg */
function legOf(leg) {
  const {aircraft} = optionsOf("leg", leg, "aircraft, departure, arrival");
  const [departure, arrival] = [leg.departure, leg.arrival].map((place) => {
    const {port, pad, start} = optionsOf("place", place, "port, pad, start");
    return {port, pad, start: msOf("start", start)};
  });
  return {aircraft, departure, arrival};
}

/** @param {Planning & Signing & Validity} planning */
function argumentsOf(planning) {
  const {book, delay, cancel, reassign, priceMax, ...rest} = optionsOf(
    "the plan",
    planning,
    "book, delay, cancel, reassign, byMs, aircraft, slotMs, holdsNights, " +
      "priceMax, file, validMs",
  );
  return {
    book: book?.map(legOf),
    delay: delay?.map(idOf),
    cancel: cancel?.map(idOf),
    reassign: reassign?.map(idOf),
    by_ms: rest.byMs,
    aircraft: rest.aircraft,
    slot_ms: rest.slotMs ?? 300000,
    holds_nights: Boolean(rest.holdsNights),
    limits: [priceMax ?? []].flat().map(limitsOf),
    file: pathOf("file", rest.file),
    valid_ms: durationOf("validMs", rest.validMs),
  };
}

/**
 * Decode a response. Return {} if it cannot be an argument of libperch, such as
 * the error page of a proxy.
 * @param {string} body
 */
function answerOf(body) {
  try {
    const answer = JSON.parse(body);
    return isPassable(answer, ANSWER_DEPTH_MAX) ? answer : {};
  } catch {
    return {};
  }
}

/**
 * @param {unknown} value
 * @param {number} depth
 * @returns {boolean}
 */
const isPassable = (value, depth) =>
  typeof value === "string"
    ? value.isWellFormed()
    : Object(value) !== value ||
      (depth > 0 &&
        Object.values(value).every((each) => isPassable(each, depth - 1)));

export class Planner {
  #token = ""; // of a closed network

  /**
   * @param {string | undefined} url without it, the address is in GENESIS.planner
   * @param {string} genesis
   * @param {Handle} client
   */
  constructor(url, genesis, client) {
    this.url = url;
    this.path = resolve(`${genesis}.planner`);
    this.client = client;
    if (url !== undefined) this.#address();
  }

  /**
   * @param {Planning & Signing & Validity} planning
   * @returns {Promise<Flight[]>}
   */
  async plan(planning) {
    const args = argumentsOf(planning);
    let step = await this.client.call("plan", {...args, token: this.#token});
    while (step.route) {
      const {state} = step;
      this.#token = state.token;
      const response = await this.#send(step);
      step = await this.client.call("plan", {...args, state, ...response});
    }

    /** @type {{flights: Flight["departure"][][], warnings: string[]}} */
    const {flights, warnings} = step;
    for (const text of warnings)
      process.emitWarning(`the planner: ${text}`, "PerchWarning");
    return flights.map(([departure, arrival]) => ({departure, arrival}));
  }

  #address() {
    must(
      this.url !== undefined || existsSync(this.path),
      'this call needs a planner; give Client planner: "https://HOST", the ' +
        `address of a perch-web, or write that address into ${this.path}`,
    );
    const given = String(this.url ?? readFileSync(this.path)).trim();
    const [url, host] = ADDRESS.exec(given.replace(/\/+$/, "")) ?? [];
    must(
      url,
      `planner: ${given}, not an address like https://perch.example.com`,
    );
    return {url, host};
  }

  /**
   * Return the response to a request of libperch.
   * @param {Fields} request
   */
  async #send({route, headers, body, left_ms: leftMs}) {
    const {url, host} = this.#address(),
      chunks = [];
    let status,
      size = 0;
    try {
      const reply = await fetch(`${url}/api/v1/${route}`, {
        method: body === undefined ? "GET" : "POST",
        headers,
        body,
        redirect: "manual",
        signal: AbortSignal.timeout(Math.min(leftMs, TIMER_MS_MAX)),
      });
      status = reply.status;
      for await (const chunk of reply.body ?? []) {
        if ((size += chunk.length) > ANSWER_BYTES_MAX) break;
        chunks.push(chunk);
      }
    } catch (error) {
      throw new NoAnswer(
        `the planner at ${url} does not answer (${(error.cause ?? error).message}); ` +
          "nothing was signed, so check its address, and try again",
      );
    }
    const answer = answerOf(Buffer.concat(chunks).toString());
    return {url, host, status, answer};
  }
}
