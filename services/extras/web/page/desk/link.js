// The desk's connection: whether it is good, which topics have changed, and
// whether this device's clock agrees with the server's.
import {get} from "../common/api.js";
import {listen} from "../common/stream.js";
import {N_, say} from "../common/words.js";
import {length, MINUTE} from "./local.js";
import {CLOCK_MS} from "./start.js";
/** @import {Heartbeat} from "#openapi" */

/**
 * link     null, or the marked text for what is wrong; only if that has changed
 * change   a topic that this tab watches may have changed
 * clock    ms by which this device is ahead of the server; 0: the clock is right
 * @typedef {["link", string | null] | ["clock", number] | ["change", undefined?]} LinkEvent
 */

const CHANGE_MS = 500; // time between two reports of a change
// A version does not change with time alone, and can return to an earlier value
// unseen. So all topics count as changed this often.
const RENEW_MS = 60000;
export const CLOSED = N_(
  "This network is closed to non-members. No key in this browser is " +
    "enrolled, or your company is suspended. Ask your company's manager, or " +
    "the authority.",
);

/**
 * @param {number} error ms by which this device is ahead of the server
 * @returns {string}
 */
export function clockText(error) {
  // The measurement is short by the delay of a request, which can be seconds.
  const ms = Math.abs(error);
  const unit = ms > MINUTE - CLOCK_MS ? MINUTE : 1000;
  const by = length(Math.round(ms / unit) * unit);
  return error > 0
    ? say(
        "This device's clock is wrong: it is {0} ahead. Set it to automatic.",
        by,
      )
    : say(
        "This device's clock is wrong: it is {0} behind. Set it to automatic.",
        by,
      );
}

/**
 * Return the error of this device's clock, or 0 if it is tolerable. A time that
 * has waited on its way looks wrong, too. So a request of this tab decides.
 * @param {number} reported the server's time, some time ago
 */
async function findClockError(reported) {
  const sent = Date.now();
  if (!(Math.abs(sent - reported) > CLOCK_MS)) return 0;
  const {now} = await get("status");
  const error = Math.max(sent - now, 0) || Math.min(Date.now() - now, 0);
  return Math.abs(error) > CLOCK_MS ? error : 0;
}

// ---- topics ----

/**
 * `seen` has the last version of each watched topic, or null.
 * @typedef {{seen: Map<string, string | null>, report: (topics: string[]) => void}} Watcher
 */

/** @type {Watcher[]} */
let watchers = [];
/** @type {MessagePort | null} */
let worker = null;
/** @type {number | undefined} */
let subscribing;

function subscribe() {
  clearTimeout(subscribing);
  subscribing = setTimeout(() =>
    worker?.postMessage(watchers.flatMap(({seen}) => [...seen.keys()])),
  );
}

/**
 * Return a function that passes topics on at once, and then gathers them for
 * CHANGE_MS.
 * @param {(topics: string[]) => void} take
 */
function paced(take) {
  /** @type {Set<string>} */
  const waiting = new Set();
  let isResting = false;

  function flush() {
    const topics = [...waiting];
    waiting.clear();
    isResting = topics.length > 0;
    if (!isResting) return;
    setTimeout(flush, CHANGE_MS);
    queueMicrotask(() => take(topics)); // its error must not stop other watchers
  }

  return (/** @type {string[]} */ topics) => {
    topics.forEach((topic) => waiting.add(topic));
    if (!isResting) flush();
  };
}

/**
 * Return a function that chooses topics of /api/v1/events/topics, like
 * "port/haneda", in place of those that it has chosen before.
 * @param {(topics: string[]) => void} [take] gets those that may have changed. A
 *   new topic is among them, since its data may be older than its first version
 * @returns {(topics: string[]) => void}
 */
export function watchTopics(take = () => {}) {
  /** @type {Watcher} */
  const own = {seen: new Map(), report: paced(take)};

  return (topics) => {
    const {seen} = own;
    own.seen = new Map(topics.map((topic) => [topic, seen.get(topic) ?? null]));
    watchers = watchers.filter((one) => one !== own);
    if (topics.length > 0) watchers.push(own);
    if (own.seen.size !== seen.size || topics.some((one) => !seen.has(one)))
      subscribe();
  };
}

/**
 * Report the topics with a new version to their watchers, and return them.
 * @param {Map<string, string>} versions
 */
const reportChanged = (versions) =>
  watchers.flatMap(({seen, report}) => {
    const topics = [...seen.keys()].filter(
      (topic) => versions.has(topic) && versions.get(topic) !== seen.get(topic),
    );
    topics.forEach((topic) => seen.set(topic, versions.get(topic)));
    report(topics);
    return topics;
  });

/** Report all topics, and return them. */
const reportAll = () =>
  watchers.flatMap(({seen, report}) => {
    report([...seen.keys()]);
    return [...seen.keys()];
  });

// ---- the connection ----

/** @param {(...event: LinkEvent) => void} emit */
export function followLink(emit) {
  const change = paced(() => emit("change"));
  let isAnswered = true,
    isWorking = true;
  /** @type {string | null} */
  let problem = null;
  /** @type {string | null} */
  let network = null;
  /** @type {string | null} */
  let refusal = null; // why the server lets no key of this browser in

  function report() {
    const now =
      refusal ??
      (!isAnswered || !navigator.onLine
        ? N_("What you see may be old. The desk is reconnecting.")
        : isWorking
          ? null
          : N_(
              "The server is catching up, or cannot reach enough of the network. " +
                "What you see may be old, and nothing can be booked or cleared.",
            ));
    if (now === problem) return;
    problem = now;
    emit("link", problem);
    if (!problem || refusal) change(reportAll()); // a refusal means that a key has changed
  }

  /**
   * @param {string | null} why
   * @param {string} [code]
   */
  function takeLink(why, code) {
    refusal = code === "sign_in" ? CLOSED : code === "host" ? why : null;
    isAnswered = why === null;
    report();
  }

  /** @param {Heartbeat} heartbeat */
  function takeHeartbeat({network: id, working, now}) {
    // The keys and the verifier belong to one network.
    if (id !== (network ??= id)) location.reload();
    isWorking = working;
    takeLink(null);
    findClockError(now).then(
      (error) => emit("clock", error),
      () => {},
    );
  }

  addEventListener("online", report);
  addEventListener("offline", report);
  setInterval(
    () => problem || document.hidden || change(reportAll()),
    RENEW_MS,
  );
  listen(
    "topics",
    (...[type, data]) => {
      if (type === "link") takeLink(data);
      else if (type === "heartbeat") takeHeartbeat(data);
      else change(reportChanged(data));
    },
    takeLink,
    (port) => {
      worker = port;
      subscribe();
    },
  );
}
