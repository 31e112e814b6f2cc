// The page: takes the server's events, and draws the pictures of the moment
// that the time line shows.
import {cutSearch, loadRefusals, setSignIn} from "../common/api.js";
import {createChain, describeChain} from "./chain.js";
import {drawTotals, meaning} from "./compare.js";
import {allowDemo, commands, deskAddress, isDemo, onDemo, run} from "./demo.js";
import {fill, onResize, set} from "../common/dom.js";
import {addressOf} from "./explorer/address.js";
import {createExplorer} from "./explorer/explorer.js";
import {parseQuery} from "./explorer/query.js";
import {describeFleet, drawFleet} from "./fleet.js";
import {createHistory} from "./history.js";
import {drawNews, drawTraffic, newsLink, newsText} from "./log.js";
import {createMap} from "../common/map.js";
import {setMarks} from "./marks.js";
import {
  apply,
  compact,
  emptyState,
  isBusy,
  otherChain,
  recentRate,
} from "../common/model.js";
import {drawMovements, loadPastChanges} from "./movement_list.js";
import {drawNetwork, drawScores, split, topologyText} from "./nodes.js";
import {followPolicy} from "./policy.js";
import {drawProposals} from "./proposals.js";
import {createSearch} from "../common/search.js";
import {serverText} from "./server_text.js";
import {offerUpdates} from "../common/updates.js";
import {showForbidden, showPort} from "./sheet.js";
import {summary} from "./summary.js";
import {follow} from "../common/stream.js";
import {createTimeline} from "./timeline.js";
import {drawTimetable, explainTimetable} from "../common/timetable.js";
import {isLarge} from "../common/view.js";
import {learn, profileOf, watchNames} from "../common/names.js";
import {
  change,
  clock,
  date,
  duration,
  number,
  say,
  settings,
  translatePage,
} from "../common/words.js";
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Status} from "../common/feed.js" */
/** @import {ChainBlock, ModelEvent, NetworkState, Stamped} from "../common/model.js" */
/** @import {Place} from "./explorer/address.js" */
/** @import {LoadedView, Search} from "../common/view.js" */

const OPERATORS_MAX = 256; // whose names are loaded ahead
const SLOW_MS = 300; // time between two drawings of texts and timetables
const REST = 10; // after a slow drawing, the page rests so many times as long
const LATE_MS = 2000; // news that arrive later show another moment
const DATE_MS = 12 * 3600 * 1000; // an older time needs its date
const GROUP_MS = 100; // the server sends news that often: they are one step

/** @param {string} name */
const find = (name) => document.getElementById(name);
/** @param {string} name */
const picture = (name) =>
  /** @type {SVGSVGElement} */ (/** @type {Element} */ (find(name)));
const live = emptyState();
const history = createHistory();
let skew = 0; // how far this machine's clock is ahead of the server's
/** @type {Answer<"refusals">} */
let sentences = {};
/** @type {Search | null} */
let sought = null; // the search whose answer has not come yet
let frame = 0,
  slowAt = 0;

/**
 * Return the sentence for a refusal, or for the fault of a `bad_rule`.
 * @param {string} code
 * @param {string} [fault]
 */
function refusals(code, fault) {
  const found = fault ? sentences[code]?.faults?.[fault] : sentences[code];
  const text = found?.[settings.language] ?? fault ?? code;
  return text[0].toUpperCase() + text.slice(1);
}

// ---- events ----

/** @param {[...ModelEvent]} options */
function take(...[type, data]) {
  const at = Math.floor(Date.now() / GROUP_MS) * GROUP_MS;
  const event = compact(
    live,
    /** @type {Stamped<ModelEvent>} */ ({type, data, at}),
  );
  if (type === "network") skew = at - data.now;
  else if (type === "start") skew = at - data.status.now;
  const newest = live.news[0];
  apply(live, event);
  history.add(event);
  const item = live.news[0];
  if (item !== newest && item && item.time > Date.now() - 5000)
    find("announce").textContent = newsText(item);
  draw();
}

/**
 * @param {string | null} why
 * @param {string} [code]
 */
function takeLink(why, code) {
  const isClosed = code === "sign_in";
  const {outage} = live;
  if (why !== (outage?.message ?? null) || code !== outage?.code) {
    const since = outage?.since ?? live.at;
    take("outage", why === null ? null : {code, message: why, since});
  }
  find("closed").hidden = !isClosed;
  for (const part of ["main", "#find", "#timeline", ".skip"])
    document.querySelector(part).hidden = isClosed;
  if (why === null && Object.keys(sentences).length === 0)
    loadRefusals().then(
      (loaded) => {
        sentences = loaded;
        draw(true);
      },
      () => {},
    );
  draw(Boolean(outage) !== Boolean(live.outage));
}

// ---- pictures ----

const timeline = createTimeline(find("timeline"), history, () => draw(true));
const explorer = createExplorer(find("find"), live, refusals, followPlace);
/** @param {ChainBlock} block */
const showBlock = ({height, hash}) => explorer.go({block: height, hash});
/** @param {ChainBlock} block */
const showOtherBlock = ({height, hash}) =>
  explorer.go({block: height, chain: otherChain(live).network.chain, hash});
/** @param {{reservation: string}} slot */
const showReservation = ({reservation}) => explorer.go({reservation});
const drawChain = createChain(picture("chain-picture"), showBlock);
const drawOther = createChain(picture("other-picture"), showOtherBlock);
const field = find("find").querySelector("input");
const search = createSearch(find("search"), filterPorts, field);
const map = createMap(find("map"), {
  onPick: showPort,
  onLook(box) {
    if (!isLarge(live)) return;
    search.clear();
    showPorts(box ? {box} : {});
  },
});
const explainPads = () =>
  explainTimetable(find("pads"), find("states"), find("pads-note"));

/** @param {Search} wanted */
function showPorts(wanted) {
  timeline.show(null); // the page has no past of other ports
  find("pads").scrollTop = 0;
  sought = wanted;
  look(wanted);
}

/**
 * A large network's timetable shows the ports whose name is being typed.
 * @param {Search} wanted
 */
function filterPorts(wanted) {
  const isName = !wanted.search || parseQuery(String(wanted.search)).name;
  if (isLarge(live)) showPorts(isName ? wanted : {});
}

/**
 * The typed text may have named an aircraft or a block, and so no port.
 * @param {Place} place
 */
function followPlace({q, port}) {
  if (port) filterPorts({search: cutSearch(port)});
  else if (!q && live.view.found === 0) filterPorts({});
}

/**
 * Move the map to the ports that the viewer has found by name.
 * @param {LoadedView} view
 */
function takeView({ports: {search: answered, ports}}) {
  if (answered === sought && !sought.box) {
    if (ports.length > 0) map.show(sought.search ? ports : []);
    sought = null;
  }
  draw(true);
}

/**
 * A load of the reservations skips the changes that led to them.
 * @param {LoadedView} view
 * @param {NetworkState["view"] | null} before null: the stream has begun anew
 */
function takePastMovements({ports: {ports}, reservations: {as_of}}, before) {
  const isSame = ports.every(({name}) => before?.names.has(name));
  const first = isSame && before ? before.height + 1 : 1;
  if (ports.length === 0 || first > as_of.height) return;
  loadPastChanges(ports, first, as_of.height).then(
    (changes) => take("past", changes),
    () => {}, // the list says from which block on it is complete
  );
}

/** @param {Status} status */
function engineText({engine, next_engine: next, next_engine_from: from}) {
  return next
    ? say("{0}; {1} from block {2} on", engine, next, number(from))
    : engine;
}

/** @param {NetworkState} state */
function drawFigures(state) {
  const up = [...state.nodes.values()].filter((node) => node.up);
  const times = up
    .map((node) => node.numbers.final_us)
    .filter((us) => us > 0)
    .sort((a, b) => a - b);
  find("waiting").textContent = number(
    Math.max(0, ...up.map((node) => node.mempool)),
  );
  const open = Math.max(0, state.top - state.verified);
  find("open").textContent = number(open);
  find("open-name").textContent =
    open === 1 ? say("open block") : say("open blocks");
  find("rate").textContent = number(recentRate(state));
  find("speed").textContent =
    times.length === 0
      ? "–"
      : duration(times[Math.floor(times.length / 2)] / 1000);
}

/**
 * If the network has two chains, draw the other one beside the server's own.
 * @param {NetworkState} state
 */
function drawComparison(state) {
  const other = otherChain(state);
  document.querySelector("main").classList.toggle("compares", other !== null);
  for (const name of ["other", "other-text", "chain-totals", "meaning"])
    find(name).hidden = other === null;
  // Each chain has its own title then, but none for a planned change.
  const isUntitled = other !== null && !state.network.next_engine;
  find("chain-title").classList.toggle("unseen", isUntitled);
  if (other === null) return;

  const {chains, chain: own} = state.network;
  for (const totals of chains)
    drawTotals(
      find(totals.chain === own ? "chain-totals" : "other-totals"),
      totals,
    );
  find("meaning").textContent = meaning(chains);
  drawOther(other);
  set(find("other-older"), {
    href: addressOf({block: other.verified || 1, chain: other.network.chain}),
  });
  describeChain(
    picture("other-picture"),
    find("other-text"),
    other,
    showOtherBlock,
  );
}

/**
 * Mark each panel as stale. The footer stays in view, so it has the warning, too.
 * @param {NetworkState} state
 */
function drawOutage({outage}) {
  const since = outage?.since;
  const when =
    Date.now() - since < DATE_MS ? clock(since, true) : date(since ?? 0);
  const text = since
    ? say("Stale: last data at {0}", when)
    : say("No data yet");
  for (const panel of document.querySelectorAll("main > section, #proposals"))
    set(/** @type {HTMLElement} */ (panel), {"data-stale": outage && text});
  fill(find("stale"), outage && say("Status unknown.") + " " + text);
}

/**
 * The page has the moment of an item only if it has received the item at once.
 * The server repeats older items at the start of each stream.
 * @param {NetworkState["news"][number]} item
 */
const hasMoment = ({at, time}) =>
  at >= history.begin() && at - skew - time < LATE_MS;

/**
 * Draw what changes a few times a second at most.
 * @param {NetworkState} state
 * @param {number} time
 */
function drawSlowly(state, time) {
  // A sheet is drawn once, so its names must be known before it opens.
  state.ports.forEach((port) => learn("port", port));
  const operators = [...state.reservations.values()].map((r) => r.operator);
  for (const name of [...new Set(operators)].slice(0, OPERATORS_MAX))
    if (name) profileOf("operator", name);

  const allowed = isDemo() ? commands : null;
  drawNetwork(picture("links"), state, allowed);
  find("topology").textContent = topologyText(state, isDemo());
  drawScores(find("scores"), state, allowed);
  drawMovements(find("movements"), state, time, refusals);
  const news = state.news.map((item) => ({
    ...item,
    at: hasMoment(item) ? item.at : undefined,
    link: newsLink(item, state),
  }));
  drawNews(find("news"), {news}, (at) => timeline.show(at));
  drawTraffic(find("traffic"), state, refusals, (op) =>
    explorer.go({block: op.height, tx: op.tx}),
  );
  find("sample").hidden = !isBusy(state);
  document.querySelector("main").classList.toggle("large", isLarge(state));
  search.draw(state);
  drawTimetable(find("pads"), state, time, {
    showReservation,
    showForbidden,
    showPort,
  });
  explainPads();
  drawProposals(find("proposals"), state, time);
  const fleet = describeFleet(state, time);
  drawFleet(find("fleet").querySelector("ul"), state, fleet, showReservation);
  map.draw({...state, fleet}, time);
  describeChain(
    picture("chain-picture"),
    find("chain-text").querySelector("ol"),
    state,
    showBlock,
  );
  set(find("chain-older"), {href: addressOf({block: state.verified || 1})});
  explorer.draw();
  timeline.draw(live.news.filter(hasMoment), live.outage);
}

function drawNow() {
  const past = timeline.now();
  const state = past === null ? live : history.at(past);
  const {mood, text} = summary(state);
  find("state").textContent =
    past === null ? text : say("You see the past: {0}", text);
  document.title = mood === "good" ? "Perch" : `${text} – Perch`;
  find("state").dataset.mood = past === null ? mood : "past";
  find("alarm").hidden = !state.network?.alarms;
  find("alarm").textContent = say(
    "Alarm: {0}",
    serverText(state.network?.alarm),
  );
  find("network").textContent = state.network?.network.name ?? "";
  find("engine").textContent = state.network && engineText(state.network);
  setMarks([...state.nodes.keys()]);
  allowDemo(state.network, past === null && !state.outage);
  for (const part of document.querySelectorAll("#nodes > :is(div, p).demo"))
    part.toggleAttribute("hidden", !isDemo());
  drawOutage(state);
  drawFigures(state);
  drawComparison(state);
  drawChain(state);
  if (performance.now() > slowAt) {
    const begin = performance.now();
    // Without new data, time stands still: no clearance counts down.
    drawSlowly(state, state.outage?.since || (past ?? Date.now()));
    slowAt = begin + Math.max(SLOW_MS, REST * (performance.now() - begin));
  }
}

/**
 * Draw in the next frame. Any number of events until then cost one drawing.
 * everything: do not wait with the slow part.
 * @param {boolean} [everything]
 */
function draw(everything = false) {
  if (everything) slowAt = 0;
  frame ||= requestAnimationFrame(() => {
    frame = 0;
    drawNow();
  });
}

watchNames(() => draw(true));

// ---- texts and buttons ----

/** @type {import("../common/words.js").Text | null} */
let notice = null; // the outcome of a demo's command

function drawNotice() {
  find("notice").hidden = !notice;
  find("notice").textContent = notice?.() ?? "";
}

function translate() {
  translatePage();
  field.placeholder = say("Id, block, port or aircraft");
  drawNotice();
  find("announce").textContent = ""; // a screen reader has said it
  find("utc").setAttribute("aria-pressed", String(settings.utc));
  draw(true);
}

// This page installs no service worker. But the desk's worker stores it, too.
const drawUpdate =
  navigator.serviceWorker?.controller &&
  offerUpdates(find("update"), new URL("..", import.meta.url));
find("language").onclick = () => {
  change("language", settings.language === "ja" ? "en" : "ja");
  drawUpdate?.();
  translate();
};
find("utc").onclick = () => {
  change("utc", !settings.utc);
  translate();
};
find("desk").setAttribute("href", deskAddress);
// The address keeps its fragment, which has the demo's token.
document.querySelector(".skip").addEventListener("click", (event) => {
  event.preventDefault();
  find("chain").focus();
});
find("only-refused").onchange = () => draw(true);
find("pads").addEventListener("focusin", explainPads);
find("pads").addEventListener("scroll", () => draw(true));
find("heal").onclick = () => run("heal");
find("split").onclick = () => split(live, commands);
onDemo((text, failed) => {
  notice = text;
  find("notice").classList.toggle("bad", failed);
  drawNotice();
});
onResize(() => draw(true));
setInterval(() => draw(), 1000); // time passes without events, too

// Only a closed network needs the desk's modules.
setSignIn(async () => (await import("../desk/session.js")).signIn());

translate();
const takePolicy = followPolicy((...event) => {
  take(...event);
  draw(true);
});
const look = follow((...event) => {
  const [type, data] = event;
  const before = type === "start" ? null : live.view;
  take(...event);
  takePolicy(...event);
  if (type === "view") takeView(data);
  if (type === "view" || type === "start") takePastMovements(data, before);
  if (type === "start") explorer.start();
}, takeLink);
