// Data from the server for this tab: first the present state, then its events.
import {API, get, reason, renewSession, wait} from "./api.js";
import * as feed from "./feed.js";
import * as topics from "./topics.js";
import {createView} from "./view.js";
/** @import {Answer} from "./answers.d.ts" */
/** @import {FeedMessage} from "./feed.js" */
/** @import {ModelEvent, Start} from "./model.js" */
/** @import {TopicMessage} from "./topics.js" */
/** @import {LoadedPorts, LoadedReservations, Search} from "./view.js" */

const OLD_BLOCKS = 100; // to begin with
const OLD_BYTES = 200000; // they may be fewer if they are large
const AGAIN_MS = 1000;
const SILENT_MS = 15000; // a worker sends something more often
const OWN_SILENT_MS = 8000; // a tab's own stream has events all the time
/** @type {LoadedPorts & LoadedReservations} */
const EMPTY = {
  ports: [],
  total: 0,
  found: 0,
  more: false,
  reservations: [],
  as_of: {height: 0, hash: "", time: 0, stale: true},
};
// The workers that all tabs share. Change a name with the worker's messages: an
// old tab and its worker may be open while the server gets a new release.
const WORKERS = {
  feed: {name: "perch-feed-4", join: feed.join},
  topics: {name: "perch-topics-1", join: topics.join},
};
// The server's policy admits one maker of script addresses. This one takes its
// name, and makes only the addresses of these workers.
/** @type {{createScriptURL: (kind: string) => string}} */
const workerScripts = {
  createScriptURL: (kind) =>
    new URL(kind === "topics" ? "topics.js" : "feed.js", import.meta.url).href,
};
const scripts =
  window.trustedTypes?.createPolicy("worker", workerScripts) ?? workerScripts;

/**
 * Return a port to a worker, or else to its code in this tab.
 * @param {keyof typeof WORKERS} kind
 * @param {() => void} onFail the server does not send the worker's files
 */
function join(kind, onFail) {
  if (window.SharedWorker) {
    const worker = new SharedWorker(scripts.createScriptURL(kind), {
      type: "module",
      name: WORKERS[kind].name,
    });
    worker.onerror = onFail;
    return worker.port;
  }
  const {port1, port2} = new MessageChannel();
  WORKERS[kind].join(port2);
  return port1;
}

/**
 * Receive the messages of feed.js or topics.js as long as the page is open.
 * @template {keyof typeof WORKERS} Kind
 * @param {Kind} kind
 * @param {(...message: {feed: FeedMessage, topics: TopicMessage}[Kind]) => void} onMessage
 * @param {(why: string, code?: string) => void} onLink gets "" if the worker
 *   does not start, or the reason and the code of a sign-in that has failed
 * @param {(port: MessagePort | null) => void} onPort gets each new port to the
 *   worker, and null at its end
 */
export function listen(kind, onMessage, onLink, onPort) {
  /** @type {MessagePort | null} */
  let port = null;
  let heardAt = 0;

  function leave() {
    onPort(null);
    port?.postMessage("leave");
    port?.close();
    port = null;
  }

  function enter() {
    leave();
    heardAt = Date.now();
    const own = (port = join(kind, () => {
      if (own !== port) return;
      heardAt = 0; // try again soon
      onLink("");
    }));
    port.onmessage = (event) => {
      heardAt = Date.now();
      if (event.data[0] !== "closed") onMessage(...event.data);
      else renewSession()?.catch((error) => onLink(reason(error), error.code));
    };
    onPort(port);
  }

  addEventListener("pagehide", leave);
  addEventListener("pageshow", (event) => event.persisted && enter());
  const isShared = Boolean(window.SharedWorker);
  const show = () => (isShared || !document.hidden ? enter() : leave());
  if (!isShared)
    // each tab has its own stream, but only while it is visible
    document.addEventListener("visibilitychange", show);
  setInterval(() => {
    if (port && Date.now() > heardAt + SILENT_MS) enter();
  }, AGAIN_MS);
  show();
}

/**
 * Read a stream until it fails or is silent, or the signal is aborted.
 * @param {string} path
 * @param {Record<string, (data: never) => void>} takers
 * @param {AbortSignal} signal
 * @returns {Promise<void>}
 */
const readOwn = (path, takers, signal) =>
  new Promise((done) => {
    const source = new EventSource(new URL(path, API));
    let timer = setTimeout(close, OWN_SILENT_MS);

    function close() {
      clearTimeout(timer);
      signal.removeEventListener("abort", close);
      source.close();
      done();
    }

    for (const [type, take] of Object.entries(takers)) {
      source.addEventListener(type, (event) => {
        clearTimeout(timer);
        timer = setTimeout(close, OWN_SILENT_MS);
        take(/** @type {never} */ (JSON.parse(event.data)));
      });
    }
    source.onerror = close;
    signal.addEventListener("abort", close);
  });

/**
 * Receive the events of a stream for this tab alone, until the signal is
 * aborted. Only one tab at a time has such a stream, so that the browser's six
 * connections stay free for requests. The others get no events.
 * @param {string} path below /api/v1/
 * @param {Record<string, (data: never) => void>} takers by the type of event
 * @param {AbortSignal} signal
 */
export function listenAlone(path, takers, signal) {
  navigator.locks
    ?.request("perch-own-stream", {signal}, async () => {
      while (!signal.aborted) {
        await readOwn(path, takers, signal);
        if (!signal.aborted) await wait(AGAIN_MS);
      }
    })
    .catch(() => {}); // aborted while another tab had the stream
}

/**
 * @param {ReturnType<typeof createView>} view
 * @param {Answer<"status">} status
 * @param {boolean} hadBlocks
 * @returns {Promise<Start>}
 */
async function loadState(view, status, hadBlocks) {
  // A new network has nodes, but no final block yet. A restarted server that
  // reaches no node looks the same, and must not replace the tab's last data.
  const isNew =
    feed.hasNoBlocks(status) &&
    (!hadBlocks || status.nodes.some((node) => node.up));
  return {
    status,
    ...(isNew ? {ports: EMPTY, reservations: EMPTY} : await view.get()),
  };
}

/**
 * @param {number} height
 * @param {number} limit
 */
const getOldBlocks = (height, limit) =>
  get("blocks", {from: height + 1 - limit, limit, newest: OLD_BYTES});

/**
 * Follow the ledger. Return the function `look` of view.js.
 * @param {(...event: ModelEvent) => void} onEvent
 * @param {(why: string | null, code?: string) => void} onLink gets null while
 *   the data is current, else the reason; "" if the server does not answer
 * @returns {(search: Search) => void}
 */
export function follow(onEvent, onLink) {
  const view = createView(onEvent);
  let loads = 0; // how often the state was loaded
  let height = 0; // of the state; later blocks are events
  /** @type {FeedMessage[] | null} */
  let early = null; // events that came while the state is loaded, or null

  /** @param {[...FeedMessage]} message */
  function take(...message) {
    const [type, data, code] = message;
    if (type === "start") load();
    else if (type === "link") {
      if (early && data === null) early.push(message);
      else onLink(data, code);
    } else if (early) early.push(message);
    else if ((type !== "block" && type !== "skipped") || data.height > height)
      pass(...message);
  }

  /** @param {[...ModelEvent]} event */
  function pass(...event) {
    onEvent(...event);
    view.take(...event);
  }

  async function load() {
    const own = ++loads;
    early = [];
    for (let state = null; !state;) {
      try {
        const status = await get("status");
        // After an invalid block, the server has an alarm, but no state.
        if (height === 0 && status.alarms > 0) onEvent("network", status);
        state = await loadState(view, status, height > 0);
      } catch (error) {
        onLink(reason(error), error.code);
        await wait(AGAIN_MS);
      }
      if (own !== loads) return;
      if (state) begin(state);
    }
  }

  /** @param {Start} state */
  function begin(state) {
    const waiting = early;
    early = null;
    height = state.reservations.as_of.height;
    pass("start", state);
    onLink(null);
    waiting.forEach((message) => take(...message));
    if (height > 0)
      getOldBlocks(height, Math.min(height, OLD_BLOCKS)).then(
        (data) => onEvent("blocks", data),
        () => {},
      );
  }

  listen("feed", take, onLink, () => loads++);
  return view.look;
}
