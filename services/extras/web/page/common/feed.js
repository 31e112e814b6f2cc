// The server's event stream, for all tabs of a browser together.
//
// A browser has six connections to a server, and a stream keeps one of them. So
// this file runs in a SharedWorker, and the tabs receive its messages. Without
// SharedWorker, it runs in each tab (stream.js).
import {API, get, reason} from "./api.js";
/** @import {Block, Happening, Recent, Skipped} from "#openapi" */
/** @import {Answer} from "./answers.d.ts" */
/** @import {Failure} from "./api.js" */

/** @typedef {Omit<Answer<"status">, "nodes">} Status */

/** @typedef {import("#openapi").Node} NodeReport */

/**
 * @typedef {"node" | "role" | "fork" | "reorganisation" | "engine" | "alarm"}
 *   HappeningType
 */

/**
 * An event of /api/v1/events: its type, and its data.
 * @typedef {["block", Block] | ["skipped", Skipped] | ["status", NodeReport] |
 *   ["recent", Recent] | [HappeningType, Happening]} ServerEvent
 */

/**
 * A message to the tabs: an event of the server, or
 *   start    the next events belong to a new stream; load the state again
 *   link     null while the data is current, else the reason and the code of
 *            the error; "": no answer
 *   network  the network's status, without its nodes
 * @typedef {ServerEvent | ["start", undefined?] | ["link", string | null,
 *   string?] | ["network", Status]} FeedMessage
 */

/** @type {ServerEvent[0][]} */
const EVENTS = [
  "block",
  "skipped",
  "status",
  "recent",
  "node",
  "role",
  "fork",
  "reorganisation",
  "engine",
  "alarm",
];
const HAPPENINGS_MAX = 100;
const AGAIN_MS = 1000;
const CHECK_MS = 4000; // time between two looks at the network's status
const STUCK_MAX = 3; // looks without a block that the server has
const SLEEP_MS = 20000; // a longer pause means that the machine slept

/** @type {Set<MessagePort>} */
const tabs = new Set();
// The server sends these only when a stream begins, and a tab that comes later
// needs them, too: the last `status` and `recent` of each node, and its news.
/** @type {Map<string, ["status", NodeReport] | ["recent", Recent]>} */
const nodes = new Map();
/** @type {FeedMessage[]} */
let happenings = [];
/** @type {EventSource | null} */
let source = null;
/** @type {string | null} */
let network = null;
let isEmpty = false; // the ledger has no final block yet
let newest = 0; // height of the last block that came
let looked = {newest: 0, height: 0, stuck: 0}; // at the last look
/** @type {number | undefined} */
let timer;
let checkAt = 0;
let awakeAt = Date.now();

/**
 * "closed": the server wants a new cookie, which only a tab can get. stream.js
 * handles this message itself.
 * @param {FeedMessage | ["closed"]} message
 */
const send = (message) => tabs.forEach((tab) => tab.postMessage(message));

/**
 * Return whether neither the server nor a node has a final block.
 * @param {Answer<"status">} status
 * @returns {boolean}
 */
export const hasNoBlocks = ({height, stale, nodes: reports, chain}) =>
  height === 0 &&
  stale &&
  !reports
    .flatMap((node) => node.chains)
    .some((each) => each.chain === chain && each.final_height > 0);

/** @param {ServerEvent} message */
function take(message) {
  const [type, data] = message;
  if (type === "block") newest = data.height;
  else if (type === "status" || type === "recent")
    nodes.set(
      [type, data.node, type === "recent" ? data.chain : ""].join(),
      message,
    );
  else if (type !== "skipped")
    happenings = [...happenings, message].slice(-HAPPENINGS_MAX);
  send(message);
  if (isEmpty && type === "block") reopen();
}

function stop() {
  clearTimeout(timer);
  timer = undefined;
  source?.close();
  source = null;
}

// Begin anew: the server has another ledger, or events are missing.
function reopen() {
  stop();
  start();
}

/** @param {Failure} [error] */
const report = (error) =>
  send(
    error?.code === "sign_in"
      ? ["closed"]
      : ["link", reason(error), error?.code],
  );

/** @param {Failure} [error] */
function restart(error) {
  stop();
  report(error);
  timer = setTimeout(start, AGAIN_MS);
}

/**
 * The browser reconnects by itself, and continues after the last block. If the
 * server cannot continue there, it closes the stream.
 * @param {number} from
 */
function listen(from) {
  const own = (source = new EventSource(
    new URL("events?brief=1&from=" + from, API),
  ));
  for (const type of EVENTS)
    own.addEventListener(type, (event) => take([type, JSON.parse(event.data)]));
  own.onopen = () => {
    nodes.clear();
    happenings = [];
    check();
  };
  own.onerror = () => {
    if (own.readyState === EventSource.CLOSED) restart();
    else send(["link", ""]);
  };
  send(["start"]);
}

async function start() {
  timer = undefined;
  try {
    const status = await get("status");
    if (timer || source || tabs.size === 0) return;
    network = status.network.id;
    isEmpty = status.height === 0 && status.stale;
    newest = status.height;
    looked = {newest, height: newest, stuck: 0};
    listen(isEmpty ? 0 : status.height + 1);
  } catch (error) {
    if (!timer && !source && tabs.size > 0) restart(error);
  }
}

/**
 * Return whether no block comes, although the server has more.
 * @param {number} height
 */
function isStuck(height) {
  const stuck =
    newest === looked.newest && newest < looked.height ? looked.stuck + 1 : 0;
  looked = {newest, height, stuck};
  return stuck === STUCK_MAX;
}

// Look at the network's status: the stream is silent while all nodes are down,
// and if the connection was lost without an error.
async function check() {
  const own = source;
  checkAt = Date.now() + CHECK_MS;
  try {
    const status = await get("status");
    // Only a request for the state fails while the server is catching up.
    if (status.stale && !hasNoBlocks(status)) await get("ports", {limit: 1});
    if (own !== source) return;
    if (
      status.network.id !== network ||
      isStuck(status.height) ||
      (isEmpty && status.height > 0)
    ) {
      reopen();
      return;
    }
    const {nodes: reports, ...rest} = status; // the `status` events have more
    const present = new Set(reports.map(({node}) => node));
    nodes.forEach(([, {node}], key) => present.has(node) || nodes.delete(key));
    send(["network", rest]);
    send(["link", null]);
  } catch (error) {
    if (own === source) report(error);
  }
}

setInterval(() => {
  const now = Date.now();
  if (source && now > awakeAt + SLEEP_MS)
    reopen(); // the connection may be dead, and nobody would notice
  else if (
    source?.readyState === EventSource.OPEN &&
    (isEmpty || now >= checkAt)
  )
    check();
  awakeAt = now;
}, AGAIN_MS);

/**
 * Send everything to this MessagePort from now on, until it says "leave".
 * @param {MessagePort} tab
 */
export function join(tab) {
  tabs.add(tab);
  tab.onmessage = () => {
    tabs.delete(tab);
    tab.close();
    if (tabs.size === 0) stop();
  };
  if (source) {
    tab.postMessage(["start"]);
    [...nodes.values(), ...happenings].forEach((message) =>
      tab.postMessage(message),
    );
  } else if (!timer) {
    start();
  }
}

if ("onconnect" in self)
  self.onconnect = (/** @type {MessageEvent} */ event) => join(event.ports[0]);
