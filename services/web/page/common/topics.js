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
const SILENT_MS = 9000; // two heartbeats are missing

/** @type {Map<MessagePort, string[]>} */
const tabs = new Map(); // their topics
/** @type {Map<string, string>} */
const versions = new Map();
/** @type {EventSource | null} */
let source = null;
/** @type {number | undefined} */
let timer;
let attempts = 0;

/** @param {TopicMessage | ["closed"]} message see feed.js for "closed" */
const send = (message) => tabs.forEach((_, tab) => tab.postMessage(message));

const topics = () => [...new Set([...tabs.values()].flat())].sort();
const address = () =>
  new URL(
    "events/topics?" + queryText({watch: topics().slice(0, TOPICS_MAX)}),
    API,
  ).href;

function stop() {
  attempts++;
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

/** @param {Heartbeat} heartbeat */
function takeHeartbeat(heartbeat) {
  clearTimeout(timer);
  timer = setTimeout(restart, SILENT_MS);
  send(["heartbeat", heartbeat]);

  // A topic for which the stream has no room may have changed.
  const version = String(heartbeat.now);
  takeChanged({
    topics: topics()
      .slice(TOPICS_MAX)
      .map((topic) => ({topic, version})),
  });
}

/** @param {() => void} onRefusal the stream has not begun */
function listen(onRefusal) {
  stop();
  timer = setTimeout(restart, SILENT_MS);
  source = new EventSource(address());
  source.addEventListener("heartbeat", ({data}) =>
    takeHeartbeat(JSON.parse(data)),
  );
  source.addEventListener("changed", ({data}) => takeChanged(JSON.parse(data)));
  source.onerror = () => onRefusal();
  source.onopen = () => (source.onerror = () => restart());
}

// An EventSource does not say why it was refused, so a request comes first.
function start() {
  stop();
  const own = attempts;
  get("status").then(
    () => own === attempts && listen(restart),
    (error) => own === attempts && restart(error),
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
      listen(start); // its cookie may have expired
    else send(["versions", versions]);
  };
  if (tabs.size === 1) start();
}

if ("onconnect" in self)
  self.onconnect = (/** @type {MessageEvent} */ event) => join(event.ports[0]);
