// Send one request to one server (schemas/protocol.md, sections 3 and 5).
import {randomBytes} from "node:crypto";
import {NoAnswer, Refused, verify} from "./errors.mjs";
import {decode, hex, names, pack, rules} from "./messages.mjs";
/** @import {Fields, FieldsOf} from "./codec.mjs" */
/** @import {Server} from "./genesis.mjs" */
/** @import {Identity} from "./keys.mjs" */

/** @typedef {import("zeromq").Dealer} Socket */

const WIRE_VERSION = 6;
const ANSWER_MS = 3000; // a server that has not answered by then is down
const HELLO_MAX_MS = 12000; // over a slow link, the first answer takes longer
const TEMPORARY = [
  "behind",
  "busy",
  "disk_full",
  "full",
  "signers",
  "timeout",
  "unreachable",
  "waits",
];

/**
 * Return the option ipv6 of each socket that tries to reach an endpoint. A
 * socket tries one address only, so a name needs a socket for each kind.
 * @param {string} endpoint
 */
const ipv6Options = (endpoint) =>
  /^tcp:\/\/(\[|[0-9.]+:)/.test(endpoint) ? [true] : [true, false];

/** @param {string} text */
const printable = (text) => text.replace(/\p{C}/gu, "?");

// The connection to one server. Many requests can wait at the same time. Of its
// sockets, only the first that gets an answer stays.
class Link {
  /** @type {Set<Socket>} */
  sockets = new Set();
  /** @type {Promise<void>} */
  greeted;
  /** @type {Map<string, (envelope?: Uint8Array) => void>} */
  #waiting = new Map(); // functions that take an answer, by request id
  /** @type {Promise<unknown>} */
  #sending = Promise.resolve();

  /**
   * @param {Identity} identity
   * @param {Server} server
   */
  constructor(identity, server) {
    this.identity = identity;
    this.server = server;
  }

  connect() {
    const {request, key} = this.server;
    try {
      for (const ipv6 of ipv6Options(request)) {
        const socket = this.identity.connect(request, key, ipv6);
        this.sockets.add(socket);
        this.#read(socket).catch(() => {}); // it ends with the socket
      }
    } catch (error) {
      // the ledger takes any endpoint
      throw new NoAnswer(`${request}: ${error.message}`);
    }
  }

  /** @param {Socket} socket */
  async #read(socket) {
    for await (const [id, envelope] of socket) {
      // A socket that was just closed can still deliver its answer.
      if (this.sockets.has(socket)) this.#closeSockets(socket);
      this.#waiting.get(hex(id))?.(envelope);
    }
  }

  /** @param {Socket} [but] */
  #closeSockets(but) {
    for (const socket of this.sockets)
      if (socket !== but && this.sockets.delete(socket)) socket.close();
  }

  close() {
    this.#closeSockets();
    for (const take of this.#waiting.values()) take(undefined);
  }

  /**
   * Return the envelope of the answer. If none comes in time, close the link.
   * @param {Uint8Array} envelope
   * @param {number} ms
   * @returns {Promise<Uint8Array | undefined>}
   */
  async #roundTrip(envelope, ms) {
    if (this.sockets.size === 0) return undefined;
    const id = randomBytes(8);
    const answer = new Promise((take) => this.#waiting.set(hex(id), take));
    const timer = setTimeout(() => this.close(), ms);
    // A socket can send one message at a time.
    this.#sending = this.#sending.then(() =>
      Promise.allSettled(
        [...this.sockets].map(async (socket) => socket.send([id, envelope])),
      ),
    );
    try {
      return await answer;
    } finally {
      clearTimeout(timer);
      this.#waiting.delete(hex(id));
    }
  }

  /**
   * @param {string} rule
   * @param {string | null} expected
   * @param {Fields} fields
   * @param {number} ms
   * @returns {Promise<Fields>}
   */
  async exchange(rule, expected, fields, ms) {
    const data = await this.#roundTrip(
      this.identity.envelope(rule, pack(rule, fields)),
      ms,
    );
    if (!data)
      throw new NoAnswer(
        `${this.server.request} does not answer, or does ` +
          "not admit this key",
      );

    const {type, body} = decode("envelope", data),
      name = names.get(type);
    if (name === "refused") {
      const refused = decode(name, body);
      const code = printable(refused.code),
        text = printable(refused.text);
      throw TEMPORARY.includes(code)
        ? new NoAnswer(`${code}: ${text}`)
        : new Refused(code, text);
    }
    verify(name && name === (expected ?? name), "an answer of another type");
    return decode(name, body);
  }
}

// The connections of a client.
export class Links {
  isClosed = false;
  /** @type {Map<string, Link>} */
  #links = new Map(); // by key and endpoint
  #helloMs = ANSWER_MS;

  /**
   * @param {Identity} identity
   * @param {number} chain
   */
  constructor(identity, chain) {
    this.identity = identity;
    this.chain = chain;
  }

  /**
   * Wait longer for the next connection, if none of these servers has one.
   * @param {Server[]} servers
   */
  allowSlowLinks(servers) {
    if (!servers.some((server) => this.#find(server)))
      this.#helloMs = Math.min(2 * this.#helloMs, HELLO_MAX_MS);
  }

  /**
   * Return the answer, which must be the message `expected`. NoAnswer: there is
   * none, or the server cannot answer at present.
   * @template {string} Name
   * @template {string} Expected
   * @param {Server} server
   * @param {Name} rule
   * @param {Expected | null} expected
   * @param {Partial<FieldsOf<Name>>} fields
   * @returns {Promise<FieldsOf<Expected>>}
   */
  async ask(server, rule, expected, fields) {
    if (this.isClosed) throw new NoAnswer("the client is closed");
    const link = this.#find(server) ?? this.#open(server);
    await link.greeted;
    if ("chain" in rules[rule].fields) fields = {chain: this.chain, ...fields};
    const answer = await link.exchange(rule, expected, fields, ANSWER_MS);
    return /** @type {FieldsOf<Expected>} */ (answer);
  }

  close() {
    this.isClosed = true;
    for (const link of this.#links.values()) link.close();
  }

  /** @param {Server} server */
  #find({key, request}) {
    const link = this.#links.get(hex(key) + request);
    return link?.sockets.size ? link : undefined;
  }

  /** @param {Server} server */
  #open(server) {
    const link = new Link(this.identity, server);
    this.#links.set(hex(server.key) + server.request, link);
    link.greeted = this.#greet(link);
    return link;
  }

  /** @param {Link} link */
  async #greet(link) {
    const {network, key} = this.identity,
      begun = performance.now();
    try {
      link.connect();
      await link.exchange(
        "hello",
        "hello",
        {wire_version: WIRE_VERSION, release: "perch.mjs", network, key},
        this.#helloMs,
      );
    } catch (error) {
      link.close();
      throw error;
    }
    this.#helloMs = Math.min(
      HELLO_MAX_MS,
      Math.max(ANSWER_MS, 2 * (performance.now() - begun)),
    );
  }
}
