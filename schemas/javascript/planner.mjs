// Carry the messages between libperch and the planner of perch-web.
//
// libperch writes the request, checks the answer, and signs (shared/binding/calls/plan.c).
import {existsSync, readFileSync} from "node:fs";
import {resolve} from "node:path";
import {setTimeout as sleep} from "node:timers/promises";
import {NoAnswer, Refused, Unproved} from "./errors.mjs";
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
const BUSY = [429, 502, 503, 504]; // statuses after which the question is repeated
const PAUSE_MS = 100;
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

const malformed = () =>
  new Unproved(
    "the planner sent a malformed answer, so nothing was signed; check that " +
      "its address is that of perch-web",
  );

/**
 * Return an answer, unless it cannot be an argument of libperch.
 * @param {Fields} answer
 */
function passable(answer) {
  if (!isPassable(answer, ANSWER_DEPTH_MAX)) throw malformed();
  return answer;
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
   * @param {number} timeoutMs
   */
  constructor(url, genesis, client, timeoutMs) {
    this.url = url;
    this.path = resolve(`${genesis}.planner`);
    this.client = client;
    this.timeoutMs = timeoutMs;
    if (url !== undefined) this.#address();
  }

  /**
   * @param {Planning & Signing & Validity} planning
   * @returns {Promise<Flight[]>}
   */
  async plan(planning) {
    const args = argumentsOf(planning),
      deadline = performance.now() + this.timeoutMs;

    /** @type {{flights: Flight["departure"][][], warnings: string[]} | null} */
    let done = null;
    for (let may_ask_again = true; !done; may_ask_again = false) {
      const request = await this.client.call("plan_request", args);
      const answer = request && passable(await this.#ask(request, deadline));
      done = await this.client.call("plan", {...args, answer, may_ask_again});
    }

    for (const text of done.warnings)
      process.emitWarning(`the planner: ${text}`, "PerchWarning");
    return done.flights.map(([departure, arrival]) => ({departure, arrival}));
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
   * Return a plan that is based on the block `height`, or on a later one.
   * @param {{body: string, height: number}} request
   * @param {number} deadline
   */
  async #ask({body, height}, deadline) {
    const {url} = this.#address();
    for (let hasSignedIn = false; ;) {
      const headers = {
        "Content-Type": "application/json",
        ...(this.#token && {Authorization: `Bearer ${this.#token}`}),
      };
      let {status, answer} = await this.#send("plan", deadline, headers, body);
      if (status === 401 && !hasSignedIn) {
        ({status, answer} = await this.#signIn(deadline));
        hasSignedIn = status === 200;
        if (hasSignedIn) continue;
      }

      if (status === 200) {
        if (!Number.isInteger(answer.as_of?.height)) throw malformed();
        if (answer.as_of.height >= height) return answer;
      } else if (!BUSY.includes(status)) {
        const {error, text} = answer;
        if (typeof error !== "string" || typeof text !== "string")
          throw malformed();
        throw new Refused(error, `the planner at ${url}: ${text}`);
      }

      const why =
        status === 200
          ? `lacks block ${height}`
          : `answers with status ${status}`;
      if (performance.now() + 2 * PAUSE_MS > deadline)
        throw new NoAnswer(
          `the planner at ${url} ${why}; nothing was signed, so try again`,
        );
      await sleep(PAUSE_MS);
    }
  }

  /**
   * Get a token. Return the last status and answer.
   * @param {number} deadline
   */
  async #signIn(deadline) {
    const first = await this.#send("challenge", deadline);
    if (first.status !== 200) return first;

    const proof = await this.client.call("sign_in", {
      answer: passable(first.answer),
      host: this.#address().host,
    });
    const headers = {"X-Perch-Proof": proof};
    const last = await this.#send("session", deadline, headers, "");
    if (last.status === 200) {
      const {token} = last.answer;
      if (typeof token !== "string" || !/^[!-~]+$/.test(token))
        throw malformed();
      this.#token = token;
    }
    return last;
  }

  /**
   * @param {string} route
   * @param {number} deadline
   * @param {Record<string, string>} [headers]
   * @param {string} [body] with it, the method is POST
   * @returns {Promise<{status: number, answer: Fields}>}
   */
  async #send(route, deadline, headers, body) {
    const {url} = this.#address(),
      chunks = [];
    const leftMs = Math.max(Math.ceil(deadline - performance.now()), 0);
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
    try {
      const answer = JSON.parse(Buffer.concat(chunks).toString());
      return {status, answer: answer ?? {}};
    } catch {
      return {status, answer: {}}; // such as the error page of a proxy
    }
  }
}
