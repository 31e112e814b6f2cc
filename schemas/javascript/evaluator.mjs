// Ask an evaluator, and prove a port's reservations (schemas/protocol.md,
// section 8).
import {setTimeout as sleep} from "node:timers/promises";
import {learnEvaluators} from "./directory.mjs";
import {NoAnswer, Refused, Unproved, verify} from "./errors.mjs";
import {decode, hex, same, sentence} from "./messages.mjs";
import {PAUSE_MS, SEARCH_MS, isFalse, outageReporter} from "./network.mjs";
import {
  checkWindow,
  liveHash,
  openHeader,
  shownCount,
  stateRoot,
} from "./proofs.mjs";
import {padOf, reservationOf} from "./values.mjs";
/** @import {Messages} from "#messages" */
/** @import {Fields, FieldsOf} from "./codec.mjs" */
/** @import {Server} from "./genesis.mjs" */
/** @import {Inquiry} from "./index.d.ts" */
/** @import {Network} from "./network.mjs" */
/** @import {Window} from "./values.mjs" */

/**
 * A port after the block `height`. `live` is the hash of all its reservations.
 * @typedef {{height: number, port: Messages["record_port"],
 *   records: Messages["record_reservation"][], live: Uint8Array}} Timetable
 */

/**
 * One evaluator. `name` is that of the answer.
 * @typedef {{ask: (name: "quote_answer" | "simulate", fields: Fields) => Promise<Fields>}} Source
 */

const RELEARN_MS = 1000; // between queries to the nodes while no evaluator answers
const LAG_MS = 1000; // an evaluator that is behind gets so long to contradict a "no"
const EMPTY = new Uint8Array(32); // the hash of no reservations
// Other refusals are about the evaluator, such as its alarm.
const WRONG_QUERY = [
  "not_found",
  "exists",
  "length",
  "time",
  "text",
  "encoding",
];

/**
 * Return the error for the caller. Throw an error that is no evaluator's fault.
 * @param {Error} error
 */
function failureOf(error) {
  if (isFalse(error))
    return new Unproved(
      `the evaluator sent ${error.message}; tell its owner, ` +
        "and use another one",
    );
  if (error instanceof NoAnswer)
    return new NoAnswer(`the evaluator: ${error.message}`);
  if (error instanceof Refused) return error;
  throw error;
}

/**
 * @param {Messages["record_reservation"]} a
 * @param {Messages["record_reservation"]} b
 */
const proofOrder = (a, b) => a.start - b.start || Buffer.compare(a.id, b.id);

/**
 * Pads of one group exclude each other, and so do the port's buffers.
 * @param {Messages["record_port"]} port
 * @param {Messages["record_port"]["pads"][number]} pad
 * @param {Messages["record_reservation"][]} reservations
 * @param {Window} window
 */
export function isFree(port, pad, reservations, {start, end}) {
  const group = port.pads
    .filter((each) => each.group === pad.group)
    .map((each) => each.name);
  const gap = port.before + port.after;
  const isClosed =
    !pad.open ||
    pad.closures.some((each) => each.from < end && start < each.until);
  return (
    !isClosed &&
    !reservations.some(
      (each) =>
        group.includes(each.pad) &&
        each.start < end + gap &&
        start < each.end + gap,
    )
  );
}

/**
 * @param {Timetable} table
 * @param {string} name
 */
export function padIn({port}, name) {
  const pad = port.pads.find((each) => each.name === name);
  if (!pad) throw new Refused("unknown_pad", sentence("unknown_pad"));
  return pad;
}

// Asks the evaluator that has answered last, and fails over to the others.
export class Evaluators {
  #all;
  /** @type {Evaluator} */
  #current;
  #learntAt;

  /**
   * @param {Network} network
   * @param {Server[]} servers Empty: learn them from the nodes.
   */
  constructor(network, servers) {
    this.network = network;
    this.#all = servers.map((server) => new Evaluator(network, server));
    this.#learntAt = servers.length > 0 ? Infinity : -Infinity;
  }

  /**
   * Return all evaluators, from the current one on. Learn them again if that was
   * done more than `ageMs` ago.
   * @param {number} ageMs
   * @param {number} deadline
   */
  async #inOrder(ageMs, deadline) {
    const report = outageReporter(deadline);
    while (performance.now() - this.#learntAt > ageMs) {
      try {
        const known = this.#all.map((each) => each.server);
        const servers = await learnEvaluators(this.network, known, deadline);
        this.#all = servers.map(
          (learnt) =>
            this.#all.find(
              ({server}) =>
                same(server.key, learnt.key) &&
                server.request === learnt.request,
            ) ?? new Evaluator(this.network, learnt),
        );
        this.#learntAt = performance.now();
      } catch (error) {
        if (!(error instanceof NoAnswer) || this.network.isOver(deadline))
          throw error;
        report(error.message);
        await sleep(RELEARN_MS);
      }
    }

    const first = Math.max(0, this.#all.indexOf(this.#current));
    return [...this.#all.slice(first), ...this.#all.slice(0, first)];
  }

  /**
   * Return the first good answer. An evaluator that lies or refuses is not
   * asked again in this call. A refusal of the query itself stands when each
   * evaluator has had its turn, and `lagMs` is over.
   * @template Answer
   * @param {(evaluator: Evaluator) => Promise<Answer>} question
   * @param {number} deadline
   * @returns {Promise<Answer>}
   */
  async retry(question, deadline, lagMs = 0) {
    let left = await this.#inOrder(SEARCH_MS, deadline);
    const dropped = new Set(),
      standsAt = performance.now() + lagMs;
    const report = outageReporter(deadline);
    for (let failure, refusal; ;) {
      for (const evaluator of left) {
        try {
          const answer = await question(evaluator);
          this.#current = evaluator;
          return answer;
        } catch (error) {
          failure = failureOf(error);
          if (!(failure instanceof NoAnswer)) dropped.add(evaluator);
          if (error instanceof Refused && WRONG_QUERY.includes(error.code))
            refusal = error;
        }
      }

      left = left.filter((each) => !dropped.has(each));
      // A stream waits for all.
      const isRefused =
        refusal && deadline < Infinity && performance.now() >= standsAt;
      if (isRefused || left.length === 0 || this.network.isOver(deadline))
        throw refusal ?? failure;
      report(failure.message);
      this.network.links.allowSlowLinks(left.map((each) => each.server));
      await sleep(PAUSE_MS);
      left = (await this.#inOrder(RELEARN_MS, deadline)).filter(
        (each) => !dropped.has(each),
      );
    }
  }

  /**
   * Return the deadline for one evaluator, so that an endless timetable leaves
   * time for the others.
   * @param {number} deadline
   */
  share(deadline) {
    const now = performance.now();
    return now + (deadline - now) / this.#all.length;
  }

  /**
   * Return an answer without a proof.
   * @param {string} rule
   * @param {Fields} fields
   * @param {number} deadline
   * @returns {Promise<Fields>}
   */
  ask(rule, fields, deadline) {
    const {height} = this.network;
    return this.retry(async ({server}) => {
      const answer = await this.network.links.ask(server, rule, null, fields);
      if (answer.as_of?.height < height)
        throw new NoAnswer(`it lacks block ${height}`);
      return answer;
    }, deadline);
  }

  /**
   * Return the first result that is not null. One evaluator gets all choices
   * before the next one, which may be dead. A "no" to all has no proof, so it
   * stands only when each evaluator has had its turn.
   * @template Choice, Found
   * @param {Choice[]} choices
   * @param {(source: Source, choice: Choice) => Promise<Found | null>} question
   * @param {number} deadline
   * @returns {Promise<Found | null>}
   */
  async find(choices, question, deadline) {
    const {height} = this.network;
    /** @param {Evaluator} evaluator */
    const put = async (evaluator) => {
      /** @type {Source} */
      const source = {
        ask: (name, fields) => evaluator.page(name, fields, height, Infinity),
      };
      for (const choice of choices) {
        const found = await question(source, choice);
        if (found !== null) return found;
      }
      throw new Refused("not_found", "it says no");
    };
    try {
      return await this.retry(put, deadline, LAG_MS);
    } catch (error) {
      if (error instanceof Refused && WRONG_QUERY.includes(error.code))
        return null;
      throw error;
    }
  }

  /**
   * @param {string} name
   * @param {number} least
   * @param {number} deadline
   */
  port(name, least, deadline) {
    return this.retry(
      (each) => each.readPort(name, least, this.share(deadline)),
      deadline,
    );
  }

  /**
   * Return a port after all that was final before this call: see readWindow().
   * @param {string} name
   * @param {Window} window
   * @param {number} deadline
   */
  async window(name, window, deadline) {
    const least = await this.network.finalHeight(deadline);
    return this.retry(
      (each) => each.readWindow(name, window, least, this.share(deadline)),
      deadline,
    );
  }

  /**
   * @param {string} name
   * @param {number} deadline
   */
  async pads(name, deadline) {
    const now = Date.now();
    if ((await this.network.finalHeight(deadline)) === 0) {
      // no block can prove the genesis
      const [port] = /** @type {Messages["record_port"][]} */ (
        (await this.ask("ports_query", {prefix: name}, deadline)).ports
      );
      if (port?.name !== name)
        throw new Refused("not_found", sentence("unknown_pad"));
      return port.pads.map((pad) => padOf(pad, now));
    }
    const {port} = await this.window(
      name,
      {start: now, end: now + 1},
      deadline,
    );
    return port.pads.map((pad) => padOf(pad, now));
  }

  /**
   * Return the changes of a reservation, at least one, without a proof.
   * @param {Uint8Array} id
   * @param {number} deadline
   */
  history(id, deadline) {
    const {height} = this.network;
    return this.retry(
      (each) => each.readHistory(id, height, this.share(deadline)),
      deadline,
    );
  }

  /**
   * @param {string} name
   * @param {Window} window
   * @param {number} deadline
   * @returns {Promise<Inquiry>}
   */
  async inquire(name, window, deadline) {
    const least = await this.network.finalHeight(deadline);
    if (least === 0) {
      // no block can prove the state of the genesis
      const pads = this.network.genesis.pads.get(name);
      if (!pads) throw new Refused("not_found", sentence("unknown_pad"));
      return {free: [...pads], reservations: [], height: 0};
    }

    const {height, port, records} = await this.retry(
      (each) => each.readWindow(name, window, least, this.share(deadline)),
      deadline,
    );
    return {
      free: port.pads
        .filter((pad) => isFree(port, pad, records, window))
        .map((pad) => pad.name),
      reservations: records
        .filter(({start, end}) => start < window.end && window.start < end)
        .map(reservationOf),
      height,
    };
  }
}

export class Evaluator {
  /** @type {Promise<unknown>} */
  #reading = Promise.resolve();

  /**
   * @param {Network} network
   * @param {Server} server
   */
  constructor(network, server) {
    this.network = network;
    this.server = server;
  }

  /**
   * @template {string} Name
   * @template {string} Expected
   * @param {Name} rule
   * @param {Expected} expected
   * @param {Partial<FieldsOf<Name>>} fields
   */
  #ask(rule, expected, fields) {
    return this.network.links.ask(this.server, rule, expected, fields);
  }

  /**
   * Return an answer without a proof, of a block that is not below `least`.
   * @template {"history" | "flight_log" | "party_info" | "quote_answer" | "simulate"} Name
   * @param {Name} name
   * @param {Fields} query
   * @param {number} least
   * @param {number} deadline
   */
  async page(name, query, least, deadline) {
    if (this.network.isOver(deadline))
      throw new NoAnswer(`its ${name} does not end`);
    const rule = name.replace(/_(info|answer)$/, "") + "_query";
    const page = await this.#ask(rule, name, query);
    if (page.as_of.height < least)
      throw new NoAnswer(`it lacks block ${least}`);
    return page;
  }

  /**
   * @param {Uint8Array} reservation
   * @param {number} least
   * @param {number} deadline
   */
  async readHistory(reservation, least, deadline) {
    /** @type {Messages["history"]["transitions"]} */
    const entries = [];
    for (;;) {
      const after = entries.at(-1)?.sequence ?? 0;
      const page = await this.page(
        "history",
        {reservation, after},
        least,
        deadline,
      );
      entries.push(...page.transitions);
      if (entries.length === 0)
        throw new Refused(
          "not_found",
          "the evaluator has no such reservation; check the id",
        );
      if (!page.more) return entries;
    }
  }

  /**
   * The evaluator keeps one copy of a timetable for each connection.
   * @param {() => Promise<Timetable>} read
   */
  #inTurn(read) {
    const result = this.#reading.then(read);
    this.#reading = result.catch(() => {});
    return result;
  }

  /**
   * Return a port's record, and at least those live reservations that overlap a
   * window or its buffers, proved by a block that is not below `least`.
   * @param {string} name
   * @param {Window} window
   * @param {number} least
   * @param {number} deadline
   */
  readWindow(name, {start, end}, least, deadline) {
    return this.#inTurn(async () => {
      const window = await this.#awaitProof(
        this.#ask("window_query", "window_proof", {port: name, start, end}),
        name,
        least,
      );
      const {header, port} = this.#openProof(window.proof, name, least);
      const sent = window.reservations;
      const missing = shownCount(window) - sent.length;
      const rest =
        missing > 0
          ? await this.#readTimetable(
              name,
              header.height,
              deadline,
              missing,
              sent.at(-1)?.start,
            )
          : [];
      const records = [...sent, ...rest].sort(proofOrder);

      const gap = port.before + port.after;
      checkWindow(window, records, {
        now: header.time,
        start: start - gap,
        end: end + gap,
      });
      await this.#confirm(header, deadline);
      return {height: header.height, port, records, live: window.proof.live};
    });
  }

  /**
   * @param {string} name
   * @param {number} least
   * @param {number} deadline
   * @param {Timetable} [known] A whole port, which is read again only if it has changed.
   * @returns {Promise<Timetable>}
   */
  readPort(name, least, deadline, known) {
    return this.#inTurn(
      async () =>
        (known && (await this.#renew(known, least, deadline))) ??
        this.#readAll(name, least, deadline),
    );
  }

  /**
   * Return a timetable at a later height, or null if its reservations have changed.
   * @param {Timetable} known
   * @param {number} least
   * @param {number} deadline
   */
  async #renew(known, least, deadline) {
    const {name} = known.port;
    const {proof} = await this.#awaitProof(
      this.#ask("first_query", "first_proof", {port: name, known: known.live}),
      name,
      least,
    );
    const {header, port} = this.#openProof(proof, name, least);
    if (!same(proof.live, known.live)) return null;
    await this.#confirm(header, deadline);
    return {...known, height: header.height, port};
  }

  /**
   * @param {Messages["proof"]} proof
   * @param {string} name
   * @param {number} least
   */
  #openProof(proof, name, least) {
    const header = openHeader(this.network.genesis, proof.header);
    const port = decode("record_port", proof.port);
    verify(port.name === name, "the proof of another port");
    verify(
      same(stateRoot(proof), header.state_root),
      "a proof that does not match its block",
    );
    if (header.height < least) throw new NoAnswer(`it lacks block ${least}`);
    return {header, port};
  }

  /**
   * Return a whole port, proved by a block that is not below `least`.
   * @param {string} name
   * @param {number} least
   * @param {number} deadline
   */
  async #readAll(name, least, deadline) {
    const proof = await this.#awaitProof(
      this.#ask("proof_query", "proof", {port: name}),
      name,
      least,
    );
    const {header, port} = this.#openProof(proof, name, least);
    const records = same(proof.live, EMPTY)
      ? []
      : await this.#readTimetable(name, header.height, deadline, Infinity);
    verify(
      same(liveHash(proof, records), proof.live),
      "reservations that do not match their proof",
    );
    await this.#confirm(header, deadline);
    return {height: header.height, port, records, live: proof.live};
  }

  /**
   * Check that the voters have signed a header.
   * @param {{height: number, hash: Uint8Array}} header
   * @param {number} deadline
   */
  async #confirm({height, hash}, deadline) {
    const statement = await this.network
      .quickest(
        (node) => this.network.certifiedStatement(node, height),
        deadline,
      )
      .catch((error) => {
        // the caller would read a refusal as "no such port"
        throw error instanceof Refused
          ? new NoAnswer(`no node has its block ${height}`)
          : error;
      });
    verify(
      same(statement.hash, hash),
      "a block that the voters have not signed",
    );
  }

  /**
   * Return the answer to a query for a proof. A refusal counts only if the
   * evaluator is current, and does not list the port.
   * @template T
   * @param {Promise<T>} answer
   * @param {string} name
   * @param {number} least
   */
  async #awaitProof(answer, name, least) {
    try {
      return await answer;
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      // An evaluator that is behind lacks new ports, and at first all.
      const {as_of, ports} = await this.#ask("ports_query", "ports", {
        prefix: name,
      });
      if (as_of.height < least || ports.some((port) => port.name === name))
        throw new NoAnswer("it has no proof of this port yet");
      throw error;
    }
  }

  /**
   * Pages overlap. The evaluator serves them from a copy that it made for the
   * last proof on this connection.
   * @param {string} port
   * @param {number} height
   * @param {number} deadline
   * @param {number} wanted
   * @param {number} [after] Skip the reservations that start by this time.
   */
  async #readTimetable(port, height, deadline, wanted, after = -1) {
    /** @type {Map<string, Messages["record_reservation"]>} */
    const records = new Map();
    for (let from = Math.max(after, 0); !this.network.isOver(deadline);) {
      const page = await this.#ask("timetable_query", "timetable", {
        port,
        from,
      });
      if (page.as_of.height !== height)
        throw new NoAnswer("its timetable is of another block than its proof");
      const count = records.size;
      for (const each of page.reservations)
        if (each.start > after) records.set(hex(each.id), each);
      if (!page.more || records.size === count || records.size >= wanted)
        return [...records.values()].sort(proofOrder).slice(0, wanted);
      from = page.reservations.at(-1).start;
    }
    throw new NoAnswer("it is behind, or its timetable does not end");
  }
}
