// Ask the planner of perch-web for a transaction.
//
// The package has no planning rules of its own. bounds.mjs checks the planner's answer.
import {existsSync, readFileSync} from "node:fs";
import {setTimeout as sleep} from "node:timers/promises";
import {
  OPERATION_OF,
  RESIZES,
  booksOnly,
  faultOf,
  overLimit,
  pricesOf,
} from "./bounds.mjs";
import {NoAnswer, PerchError, Refused, Unproved} from "./errors.mjs";
import {
  aircraftId,
  check,
  decode,
  hex,
  must,
  openOperation,
} from "./messages.mjs";
import {PAUSE_MS, warn} from "./network.mjs";
import {operationOf as outcomeOf} from "./proofs.mjs";
import {idOf} from "./sightings.mjs";
import {openSigned, operationOf, refusalOf} from "./transactions.mjs";
import {msOf, optionsOf} from "./values.mjs";
/** @import {Plan} from "#openapi" */
/** @import {Operations, Ports, Records, Request} from "./bounds.mjs" */
/** @import {Fields} from "./codec.mjs" */
/** @import {Evaluators} from "./evaluator.mjs" */
/** @import {Leg, Planning, Price} from "./index.d.ts" */
/** @import {Identity} from "./keys.mjs" */

/** @typedef {{port: string, start: number, end: number}} Window */

const ADDRESS = /^https?:\/\/([\w.:[\]-]+)(\/[\w./~-]*)?$/;
const ANSWER_BYTES_MAX = 4 << 20;
const BUSY = [429, 502, 503, 504]; // statuses after which the question is repeated
const DELAY_MS_MAX = 43200000; // a longer delay can need a split of the flight
const TIMER_MS_MAX = 2 ** 31 - 1;

/**
 * @param {Leg} leg
 * @param {number} slotMs
 */
function wishOf(leg, slotMs) {
  const {aircraft} = optionsOf("leg", leg, "aircraft", "departure", "arrival");
  must(aircraft, "aircraft: none; the planner needs the aircraft's id");
  const halves = [leg.departure, leg.arrival].map((place) => {
    const {port, pad, start} = optionsOf(
      "place",
      place,
      "port",
      "pad",
      "start",
    );
    const half = {port, pad: pad ?? "", start: msOf("start", start)};
    check("op_reserve", {...half, pad: half.pad || "A", end: slotMs});
    return {...half, length_ms: slotMs};
  });
  return {aircraft: aircraftId(aircraft), halves};
}

/**
 * @param {Planning} planning
 * @returns {Request}
 */
export function requestFor(planning) {
  const {book = [], byMs = 0, aircraft = "", slotMs = 300000} = planning;
  const [action, other] = /** @type {Request["action"][]} */ (
    Object.keys(OPERATION_OF)
  ).filter((name) => planning[name]?.length > 0);
  must(
    action && !other,
    "give flights as one of book, delay, cancel, reassign",
  );
  must(
    (action === "delay") === (byMs !== 0) && Math.abs(byMs) <= DELAY_MS_MAX,
    "byMs: only a delay needs it, with up to 12 hours",
  );
  must(
    (action === "reassign") === (aircraft !== ""),
    "aircraft: only reassign needs it",
  );
  must(slotMs > 0, `slotMs: ${slotMs}, not above 0`);
  return {
    action,
    flights: book.map((leg) => wishOf(leg, slotMs)),
    selected: (action === "book" ? [] : planning[action]).map((each) => ({
      reservation: hex(idOf(each)),
    })),
    by_ms: byMs,
    aircraft: aircraftId(aircraft),
    holds_nights: Boolean(planning.holdsNights),
  };
}

/**
 * @template Result
 * @param {() => Result} read
 */
function fromAnswer(read) {
  try {
    return read();
  } catch (error) {
    if (error instanceof PerchError) throw error;
    throw new Unproved(
      `the planner sent a malformed answer (${error.message}), so nothing was ` +
        "signed; check that its address is that of perch-web",
    );
  }
}

/**
 * Return an answer's parts, which nothing has checked yet. `windows` says where proofs
 * are needed. Throw Refused for a plan that is not ready.
 * @param {Partial<Plan>} answer
 * @param {Uint8Array} wallet
 */
function readPlan({notes, transactions, refusal, cost}, wallet) {
  const obstacle = notes.find(({level}) => level === "obstacle");
  if (obstacle) throw new Refused(`${obstacle.word}`, `${obstacle.text}`);
  if (refusal) {
    const {kind, body} = transactions[refusal.transaction].steps[refusal.step];
    const {ops} = decode("receipt", Buffer.from(refusal.receipt, "hex"));
    const op = {kind, body: Buffer.from(body, "hex")};
    throw refusalOf(outcomeOf(wallet, op, ops[refusal.step]), null);
  }
  if (transactions.length > 1)
    throw new Refused(
      "too_large",
      "the plan needs several transactions; give fewer flights",
    );

  const [{steps}] = transactions;
  const windows = steps
    .flatMap(({before, after}) => [before, after].filter(Boolean))
    .map(({port, start = -1, end = -1}) => ({port, start, end}));
  for (const window of windows) check("inquire_query", window);
  return {
    operations: steps.map(operationOf),
    windows,
    claims: cost.map(({currency, more}) => ({currency, amount: Number(more)})),
    warnings: notes.filter(({level}) => level === "warning"),
  };
}

export class Planner {
  #token = ""; // of a closed network

  /**
   * @param {string | undefined} url without it, the address is in GENESIS.planner
   * @param {Identity} identity
   * @param {Evaluators} evaluators
   */
  constructor(url, identity, evaluators) {
    this.url = url;
    this.identity = identity;
    this.evaluators = evaluators;
    this.network = evaluators.network;
    if (url !== undefined) this.#address();
  }

  /**
   * Return the checked operations of one transaction.
   * @param {Request} request
   * @param {Price[]} limits
   * @param {number} deadline
   * @returns {Promise<Operations>}
   */
  async plan(request, limits, deadline, isLastTry = false) {
    const answer = await this.#ask(request, deadline);
    const {operations, windows, claims, warnings} = fromAnswer(() =>
      readPlan(answer, this.identity.key),
    );
    let proved = await this.#prove(request, windows, deadline);
    if (faultOf(request, operations, proved)) {
      const more = await this.#widen(
        request,
        {operations, windows},
        proved,
        deadline,
      );
      proved = await this.#prove(request, more, deadline);
    }
    const fault = faultOf(request, operations, proved);
    // A block can come between an honest plan and the proofs.
    if (fault && !isLastTry) return this.plan(request, limits, deadline, true);
    if (fault)
      throw new Unproved(
        `the planner's plan ${fault}, so nothing was signed; ` +
          "if this happens again, tell the planner's owner",
      );

    const quote = overLimit(
      pricesOf(operations, proved.records),
      claims,
      limits,
    );
    if (quote) {
      const {amount, currency, hourly, noticeMs} = quote;
      throw new Refused(
        "price",
        `the plan can cost ${amount} ${currency} more, with ${hourly} for an ` +
          `hour of overstay and ${Math.floor(noticeMs / 60000)} min of notice; ` +
          "check the quote, and raise the price limit",
        {price: amount, currency, hourly, notice: noticeMs},
      );
    }
    for (const {text} of warnings) warn(`the planner: ${text}`);
    return operations;
  }

  /**
   * Return the operations of a stored transaction, if that is about the request's
   * flights and aircraft. A new plan would differ once that transaction has taken effect.
   * A delay's length is not compared, because the transaction has only the new times.
   * @param {Request} request
   * @param {string} file
   * @param {number} deadline
   */
  async recall({action, flights, selected, aircraft}, file, deadline) {
    const {tx} = openSigned(this.identity.network, readFileSync(file), file);
    /** @type {Operations} */
    const operations = tx.ops
      .map(openOperation)
      .map(({name, fields}) => [name, fields]);
    const main = OPERATION_OF[action];
    const named = operations
      .filter(([name]) => name === main && name !== "reserve")
      .map(([, fields]) => hex(fields.reservation));

    let isSame =
      operations.some(([name]) => name === main) &&
      operations.every(([name]) => [main, ...RESIZES].includes(name)) &&
      operations.every(
        ([name, fields]) => name !== "reassign" || fields.aircraft === aircraft,
      ) &&
      booksOnly(flights, operations);
    for (const {reservation: id} of selected) {
      if (!isSame || named.includes(id)) continue;
      const past = await this.evaluators.history(idOf(id), deadline);
      isSame =
        (main === "reassign" &&
          past.at(-1).reservation.aircraft === aircraft) ||
        past.some(({reservation}) => named.includes(hex(reservation.pair)));
    }
    must(
      isSame,
      `${file} has another transaction; resume() returns its outcome, and a ` +
        "new one needs another file",
    );
    return operations;
  }

  /**
   * Return the reservations at the windows' ports, and those ports. All are read for one
   * period, which includes the asked times. So a planner cannot hide a flight between two.
   * @param {Request} request
   * @param {Window[]} windows
   * @param {number} deadline
   */
  async #prove({flights, by_ms}, windows, deadline) {
    const times = [
      ...windows.flatMap(({start, end}) => [start, end]),
      ...flights.flatMap(({halves}) => halves.map(({start}) => start)),
    ];
    const start = Math.min(...times),
      end = Math.max(...times) + Math.abs(by_ms) + 1;

    /** @type {Records} */
    const records = new Map();
    /** @type {Ports} */
    const ports = new Map();
    if (this.network.height === 0) return {records, ports}; // the genesis has no proof
    for (const port of new Set(windows.map((each) => each.port))) {
      const table = await this.evaluators.window(port, {start, end}, deadline);
      for (const each of table.records) records.set(hex(each.id), each);
      ports.set(port, table.port);
    }
    return {records, ports};
  }

  /**
   * Return a plan's windows, and those that it can rely on without changing them: the
   * named flights, and the take-offs before and after an amended landing.
   * @param {Request} request
   * @param {{operations: Operations, windows: Window[]}} plan
   * @param {{records: Records, ports: Ports}} proved
   * @param {number} deadline
   */
  async #widen({selected}, {operations, windows}, {records, ports}, deadline) {
    const gap = Math.max(
      0,
      ...[...ports.values()].map(({before, after}) => before + after),
    );
    const more = windows.map((each) => ({...each, end: each.end + gap}));
    const ids = operations
      .filter(([name]) => name === "amend")
      .map(([, fields]) => records.get(hex(fields.reservation)))
      .filter(Boolean)
      .map(({pair}) => hex(pair))
      .concat(selected.map(({reservation}) => reservation))
      .filter((id) => id && !records.has(id));
    for (const id of new Set(ids))
      try {
        const past = await this.evaluators.history(idOf(id), deadline);
        more.push(past.at(-1).reservation);
      } catch (error) {
        if (!(error instanceof Refused)) throw error;
      }
    return more;
  }

  // ---- HTTP ----

  #address() {
    const path = `${this.network.genesis.path}.planner`;
    must(
      this.url !== undefined || existsSync(path),
      'this call needs a planner; give Client planner: "https://HOST", the ' +
        `address of a perch-web, or write that address into ${path}`,
    );
    const given = String(this.url ?? readFileSync(path)).trim();
    const [url, host] = ADDRESS.exec(given.replace(/\/+$/, "")) ?? [];
    must(
      url,
      `planner: ${given}, not an address like https://perch.example.com`,
    );
    return {url, host};
  }

  /**
   * Return a plan that is based on all that was final before this call.
   * @param {Request} request
   * @param {number} deadline
   */
  async #ask(request, deadline) {
    const {url} = this.#address();
    const least = await this.network.finalHeight(deadline);
    const body = JSON.stringify({...request, wallet: hex(this.identity.key)});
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

      if (status === 200 && fromAnswer(() => answer.as_of.height >= least))
        return answer;
      if (status !== 200 && !BUSY.includes(status))
        fromAnswer(() => {
          const text = `the planner at ${url}: ${answer.text}`;
          throw new Refused(answer.error.toString(), text);
        });
      const why =
        status === 200
          ? `lacks block ${least}`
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
    // A dot in a challenge would let the server choose the signed host.
    const challenge = fromAnswer(
      () => first.answer.challenge.match(/^[0-9a-f]{1,200}$/)[0],
    );

    const text = `${challenge}.${this.#address().host}`;
    const signature = this.identity.sign("sign_in", Buffer.from(text));
    const proof = `${hex(this.identity.key)}.${hex(signature)}.${text}`;
    const headers = {"X-Perch-Proof": proof};
    const last = await this.#send("session", deadline, headers, "");
    if (last.status === 200)
      this.#token = fromAnswer(() => last.answer.token.match(/^[!-~]+$/)[0]);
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
      return {status, answer: JSON.parse(Buffer.concat(chunks).toString())};
    } catch {
      return {status, answer: {}}; // such as the error page of a proxy
    }
  }
}
