// Send one request to one server (schemas/protocol.md, sections 3 and 5).
import {NoAnswer, Refused, verify} from "./errors.mjs";
import {decode, hex, names, pack, rules} from "./messages.mjs";
import {Relay} from "./relay.mjs";
/** @import {Messages} from "#messages" */
/** @import {Fields, FieldsOf} from "./codec.mjs" */
/** @import {Server} from "./genesis.mjs" */
/** @import {Identity} from "./keys.mjs" */

/** @typedef {import("zeromq").Dealer} Socket */
/** @typedef {{request: Uint8Array, envelope: Uint8Array}} Frames */
/** @typedef {Messages["tx_proofs"] & Messages["proved_status"]} Proof */
/** @typedef {{request: Uint8Array, envelope?: Uint8Array, proof?: Proof}} Answer */

const WIRE_VERSION = 6;
const ANSWER_MS = 3000; // a server that has not answered by then is down
const HELLO_MAX_MS = 12000; // over a slow link, the first answer takes longer
const SILENT = "does not answer";
const BUNDLE_MAX = 16;
// The events of a socket or relay that end a link: the cause, and the milliseconds
// until the next attempt. A server limits the rate of each address's handshakes.
/** @type {Record<string, [string, number]>} */
const FAILURES = {
  "connect:retry": ["accepts no connection", 250],
  disconnect: ["has closed the connection", 500],
  excess: ["has sent more data than was requested", 500],
  "handshake:error:auth": [
    "does not admit this key; give Client an enrolled key " +
      "(perch-wallet register observer)",
    3000,
  ],
  "handshake:error:other": ["has another key, or no free connection", 1000],
  "handshake:error:protocol": ["is not a server of this network", 3000],
};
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

// Another next_query or feed_query waits on this connection.
export class Waits extends NoAnswer {}

/**
 * Return the address family of each socket that tries to reach an endpoint. A
 * socket tries one address only, so a name needs a socket for each kind.
 * @param {string} endpoint
 */
const familiesOf = (endpoint) =>
  /^tcp:\/\/(\[|[0-9.]+:)/.test(endpoint) ? [0] : [6, 4];

/** @param {string} text */
const printable = (text) => text.replace(/\p{C}/gu, "?");

/**
 * Return the answers in a message.
 * @param {Frames} frames
 * @returns {Answer[]}
 */
function unbundle(frames) {
  try {
    const {type, body} = decode("envelope", frames.envelope);
    if (type === rules.bundle.message) return decode("bundle", body).items;
    if (type === rules.tx_proofs.message) {
      const proofs = decode("tx_proofs", body);
      return proofs.answers.map((item) => ({
        request: item.request,
        proof: {...proofs, ...item},
      }));
    }
  } catch {
    // The request that waits for this message reports it.
  }
  return [frames];
}

// The connection to one server. Many requests can wait at the same time. Of its
// sockets, only the first that gets an answer stays.
class Link {
  /** @type {Map<Socket, Relay>} */
  sockets = new Map();
  /** @type {Promise<void>} */
  greeted;
  isConnecting = true;
  /** @type {(nothing?: void) => void} */
  #endHandshake;
  handshake = new Promise((end) => (this.#endHandshake = end)).then(
    () => (this.isConnecting = false),
  );
  problem = SILENT;
  retryAt = 0; // until then, a failed link is not replaced
  #requests = 0;
  /** @type {Frames[]} */
  #bundle = []; // not sent yet
  /** @type {Map<string, (answer?: Answer) => void>} */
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
    const opened = familiesOf(this.server.request).map((family) =>
      this.#open(family).catch((error) => {
        // The ledger takes any endpoint, and a process can run out of sockets.
        this.problem = `cannot be used: ${error.message}`;
        this.close();
      }),
    );
    this.#sending = Promise.all(opened);
  }

  /** @param {number} family */
  async #open(family) {
    const socket = this.identity.socketFor(this.server.key);
    const relay = new Relay(
      () => this.#waiting.size,
      (event) => this.#onEvent(socket, event),
    );
    this.sockets.set(socket, relay);
    this.#watch(socket, socket.events).catch(() => {});
    this.#read(socket, relay).catch(() => {}); // it ends with the socket
    await relay.open(socket, this.server.request, family).catch((error) => {
      if (!socket.closed) throw error;
    });
  }

  /**
   * @param {Socket} socket
   * @param {Socket["events"]} events The caller opens them, because that can fail.
   */
  async #watch(socket, events) {
    for await (const {type} of events) this.#onEvent(socket, type);
  }

  /**
   * @param {Socket} socket
   * @param {string} type
   */
  #onEvent(socket, type) {
    if (type === "handshake") this.#endHandshake();
    if (!FAILURES[type] || !this.sockets.has(socket)) return;
    this.#closeSocket(socket);

    // Of two sockets, the one that has reached a server has the better cause.
    const [problem, pauseMs] = FAILURES[type];
    if (performance.now() + pauseMs > this.retryAt)
      [this.problem, this.retryAt] = [problem, performance.now() + pauseMs];
    if (this.sockets.size === 0) this.close();
  }

  /**
   * @param {Socket} socket
   * @param {Relay} relay
   */
  async #read(socket, relay) {
    for await (const [id, data] of socket) {
      this.#endHandshake(); // an answer can overtake that event
      // A socket that was just closed can still deliver its answer.
      if (this.sockets.has(socket)) this.#closeSockets(socket);
      for (const answer of unbundle({request: id, envelope: data})) {
        this.#waiting.get(hex(answer.request))?.(answer);
        if (this.#waiting.delete(hex(answer.request))) relay.noteAnswer();
      }
    }
  }

  /** @param {Socket} socket */
  #closeSocket(socket) {
    this.sockets.get(socket).close();
    this.sockets.delete(socket);
    socket.close();
  }

  /** @param {Socket} [but] */
  #closeSockets(but) {
    for (const socket of this.sockets.keys())
      if (socket !== but) this.#closeSocket(socket);
  }

  close() {
    this.#closeSockets();
    this.#endHandshake();
    for (const take of this.#waiting.values()) take(undefined);
  }

  /** @param {Frames} frames */
  #send({request, envelope}) {
    // A socket can send one message at a time.
    this.#sending = this.#sending.then(() =>
      Promise.allSettled(
        [...this.sockets.keys()].map(async (socket) =>
          socket.send([request, envelope]),
        ),
      ),
    );
  }

  #sendBundle() {
    const items = this.#bundle.splice(0);
    if (items.length === 1) this.#send(items[0]);
    if (items.length > 1)
      this.#send({
        request: items[0].request,
        envelope: this.identity.envelope("bundle", pack("bundle", {items})),
      });
  }

  /**
   * Return the answer. If none comes in time, close the link.
   * @param {Uint8Array} envelope
   * @param {number} ms
   * @param {boolean} mayBundle
   * @returns {Promise<Answer | undefined>}
   */
  async #roundTrip(envelope, ms, mayBundle) {
    if (this.sockets.size === 0) return undefined;
    const id = Buffer.alloc(8);
    id.writeUIntBE(++this.#requests, 2, 6);
    const answer = new Promise((take) => this.#waiting.set(hex(id), take));

    if (!mayBundle || this.#bundle.length === BUNDLE_MAX) this.#sendBundle();
    if (!mayBundle) this.#send({request: id, envelope});
    else if (this.#bundle.push({request: id, envelope}) === 1)
      process.nextTick(() => this.#sendBundle());

    let timer;
    try {
      // A request follows `hello` at once, but its time and its answer count
      // only after that exchange.
      await this.greeted;
      timer = setTimeout(() => {
        [this.problem, this.retryAt] = [SILENT, 0];
        this.close();
      }, ms);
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
  async exchange(rule, expected, fields, ms, mayBundle = false) {
    const answer = await this.#roundTrip(
      this.identity.envelope(rule, pack(rule, fields)),
      ms,
      mayBundle,
    );
    if (!answer) throw new NoAnswer(`${this.server.request} ${this.problem}`);

    const {envelope, proof} = answer;
    if (proof) {
      verify(rule === "submit", "an answer of another type");
      return {...decode("tx_status", proof.status), proof};
    }

    const {type, body} = decode("envelope", envelope),
      name = names.get(type);
    if (name === "refused") {
      const refused = decode(name, body);
      const code = printable(refused.code),
        text = printable(refused.text);
      throw TEMPORARY.includes(code)
        ? new (code === "waits" ? Waits : NoAnswer)(`${code}: ${text}`)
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
   * Wait longer for the next connection, if none of these servers has one, and
   * one of them was silent.
   * @param {Server[]} servers
   */
  allowSlowLinks(servers) {
    if (
      !servers.some((server) => this.#find(server)?.sockets.size) &&
      servers.some((server) => this.#find(server)?.problem === SILENT)
    )
      this.#helloMs = Math.min(2 * this.#helloMs, HELLO_MAX_MS);
  }

  /** @param {Server} server */
  isConnecting(server) {
    return this.#find(server)?.isConnecting ?? false;
  }

  /** @param {Server} server */
  isConnected(server) {
    return this.#find(server)?.sockets.size > 0 && !this.isConnecting(server);
  }

  /**
   * Wait until a server has accepted the connection.
   * @param {Server} server
   */
  async reach(server) {
    const link = this.#linkTo(server);
    await link.handshake;
    if (link.sockets.size === 0)
      throw new NoAnswer(`${server.request} ${link.problem}`);
  }

  /**
   * Return the answer, which must be the message `expected`. NoAnswer: there is
   * none, or the server cannot answer at present. The answer to a `submit` may
   * have a `proof`.
   * @template {string} Name
   * @template {string} Expected
   * @param {Server} server
   * @param {Name} rule
   * @param {Expected | null} expected
   * @param {Partial<FieldsOf<Name>>} fields
   * @param {boolean} [mayBundle] It is a `submit` of a batch.
   * @returns {Promise<FieldsOf<Expected>>}
   */
  async ask(server, rule, expected, fields, mayBundle) {
    const link = this.#linkTo(server);
    if ("chain" in rules[rule].fields) fields = {chain: this.chain, ...fields};
    const answer = await link.exchange(
      rule,
      expected,
      fields,
      ANSWER_MS,
      mayBundle,
    );
    return /** @type {FieldsOf<Expected>} */ (answer);
  }

  close() {
    this.isClosed = true;
    for (const link of this.#links.values()) link.close();
  }

  /** @param {Server} server */
  #find({key, request}) {
    return this.#links.get(hex(key) + request);
  }

  /** @param {Server} server */
  #linkTo(server) {
    if (this.isClosed) throw new NoAnswer("the client is closed");
    const last = this.#find(server);
    if (last?.sockets.size || performance.now() < last?.retryAt) return last;

    const link = new Link(this.identity, server);
    this.#links.set(hex(server.key) + server.request, link);
    link.greeted = this.#greet(link);
    link.greeted.catch(() => {}); // each request reports it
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
        {
          wire_version: WIRE_VERSION,
          release: "perch.mjs",
          features: ["proofs", "voter_set"],
          network,
          key,
        },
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
