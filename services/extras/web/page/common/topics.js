// The versions of the topics that the desk's tabs watch, from one stream for all
// of them. Like feed.js, this file runs in a SharedWorker if there is one.
import {API, get, queryText, reason} from "./api.js";
/** @import {Changed, Heartbeat} from "#openapi" */
/** @import {Failure} from "./api.js" */

/**
 * A message to the tabs:
 *   heartbeat  the connection is good
 *   link       it is not, and the reason; "": no answer
 *   versions   all that are known, by topic
 * @typedef {["heartbeat", Heartbeat] | ["link", string] | ["versions",
 *   Map<string, string>]} TopicMessage
 */

const TOPICS_MAX = 128; // the server's limit
const AGAIN_MS = 1000;
const SILENT_MS = 4500; // a heartbeat is late

/** @type {Map<MessagePort, string[]>} */
const tabs = new Map(); // their topics
/** @type {Map<string, string>} */
const versions = new Map();
/** @type {EventSource | null} */
let source = null;
/** @type {number | undefined} */
let timer;
let turn = 0; // an answer from an earlier turn is ignored

/** @param {TopicMessage | ["closed"]} message see feed.js for "closed" */
const send = (message) => tabs.forEach((_, tab) => tab.postMessage(message));

const topics = () => [...new Set([...tabs.values()].flat())].sort();
const address = () =>
  new URL(
    "events/topics?" + queryText({watch: topics().slice(0, TOPICS_MAX)}),
    API,
  ).href;

function stop() {
  turn++;
  clearTimeout(timer);
  source?.close();
  source = null;
  versions.clear();
}

/** @param {Failure} [error] */
function restart(error) {
  stop();
  send(error?.code === "sign_in" ? ["closed"] : ["link", reason(error)]);
  timer = setTimeout(start, AGAIN_MS);
}

/** @param {Changed} changed */
function takeChanged(changed) {
  changed.topics.forEach(({topic, version}) => versions.set(topic, version));
  send(["versions", versions]);
}

/**
 * @param {Heartbeat} heartbeat
 * @param {number} covered number of topics that the stream reports; the others
 *   may have changed
 */
function takeHeartbeat(heartbeat, covered) {
  turn++;
  clearTimeout(timer);
  timer = setTimeout(poll, SILENT_MS);
  send(["heartbeat", heartbeat]);

  const version = String(heartbeat.now);
  takeChanged({
    topics: topics()
      .slice(covered)
      .map((topic) => ({topic, version})),
  });
}

/** @param {() => void} [onRefusal] the stream has not begun */
function listen(onRefusal) {
  stop();
  timer = setTimeout(poll, SILENT_MS);
  source = new EventSource(address());
  source.addEventListener("heartbeat", ({data}) =>
    takeHeartbeat(JSON.parse(data), TOPICS_MAX),
  );
  source.addEventListener("changed", ({data}) => takeChanged(JSON.parse(data)));
  source.onerror = () => {
    source.close();
    onRefusal?.();
  };
  source.onopen = () => (source.onerror = () => restart());
}

// A proxy can hold a stream back, and a full server refuses it, while requests
// work. Then these replace it, or no clearance would be green. Each poll tries
// the stream again.
async function poll() {
  const own = turn;
  try {
    const {network, now, stale, final} = await get("status");
    if (own !== turn) return;
    const working = !stale && final.voters_up >= final.signatures_needed;
    listen();
    takeHeartbeat({network: network.id, now, working}, 0);
  } catch (error) {
    if (own === turn) restart(error);
  }
}

// An EventSource does not say why it was refused, so a request comes first.
function start() {
  stop();
  const own = turn;
  get("status").then(
    () => own === turn && listen(poll),
    (error) => own === turn && restart(error),
  );
}

/**
 * Serve a tab, which sends the list of its topics, and at last "leave".
 * @param {MessagePort} tab
 */
export function join(tab) {
  tabs.set(tab, []);
  tab.onmessage = ({data}) => {
    if (data === "leave") {
      tabs.delete(tab);
      tab.close();
    } else tabs.set(tab, data);

    if (tabs.size === 0) stop();
    else if (source && source.url !== address())
      listen(poll); // its cookie may have expired
    else send(["versions", versions]);
  };
  if (tabs.size === 1) start();
}

if ("onconnect" in self)
  self.onconnect = (/** @type {MessageEvent} */ event) => join(event.ports[0]);
