// Limit the memory that a server can take from its client.
//
// libzmq's thread keeps all that a server sends, and limits neither the bytes nor
// the frames of an unfinished message. So a ZeroMQ socket reaches its server
// through a relay in the event loop, which counts the bytes. While the program
// blocks that loop, nothing is read. CURVE stays between socket and server.
import {once} from "node:events";
import {connect, createServer} from "node:net";
import {addAbortSignal} from "node:stream";

const ENDPOINT = /^tcp:\/\/(?:\[(.+)\]|(.+)):(\d+)$/;
const LOOPBACK = "127.0.0.1";

// The path of one connection.
export class Relay {
  // Limits in bytes. Heartbeats count, so they close a link that is idle for a day.
  static unreadMax = 2 << 20;
  static answerMax = 65664; // with its request id, and what ZMTP and CURVE add
  #unread = 0;
  #closing = new AbortController();

  /**
   * @param {() => number} waiting Return the number of requests without an answer.
   * @param {(event: "connect:retry" | "excess") => void} fail It must close the relay.
   */
  constructor(waiting, fail) {
    this.waiting = waiting;
    this.fail = fail;
  }

  /**
   * Connect a socket to a server. The socket's events report all other failures.
   * @param {import("zeromq").Dealer} socket
   * @param {string} endpoint
   * @param {number} family of the address of a name: 4 or 6
   */
  async open(socket, endpoint, family) {
    const [, ipv6, host = ipv6, port] = ENDPOINT.exec(endpoint) ?? [];
    if (!port) throw new RangeError("expected tcp://HOST:PORT");

    const {signal} = this.#closing;
    const local = addAbortSignal(signal, await accept(socket, signal));
    local.on("error", () => {}); // the socket reports a disconnect
    const remote = connect({host, port: Number(port), family, noDelay: true});
    addAbortSignal(signal, remote);

    let isConnected = false;
    remote.on("connect", () => (isConnected = true));
    remote.on("error", () =>
      isConnected ? local.end() : this.fail("connect:retry"),
    );
    remote.on("data", ({length}) => {
      this.#unread += length;
      if (this.#unread > Relay.unreadMax + Relay.answerMax * this.waiting())
        this.fail("excess");
    });
    local.pipe(remote).pipe(local);
  }

  /** Note that the program has received a message which it had requested. */
  noteAnswer() {
    this.#unread = Math.max(0, this.#unread - Relay.answerMax);
  }

  close() {
    this.#closing.abort();
  }
}

/**
 * Return the other end of a socket's connection to a port that takes only one.
 * Another local user who is quicker only makes this attempt fail.
 * @param {import("zeromq").Dealer} socket
 * @param {AbortSignal} signal
 * @returns {Promise<import("node:net").Socket>}
 */
async function accept(socket, signal) {
  const listener = createServer({noDelay: true});
  try {
    // Without `exclusive`, the workers of node:cluster would share one port.
    listener.listen({host: LOOPBACK, port: 0, exclusive: true});
    await once(listener, "listening");
    const {port} = /** @type {{port: number}} */ (listener.address());
    socket.connect(`tcp://${LOOPBACK}:${port}`);
    return (await once(listener, "connection", {signal}))[0];
  } finally {
    listener.close();
  }
}
