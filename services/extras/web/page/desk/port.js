// The view of a port's owner: the day's board and the pads, or the hours and
// prices. The files in port/ draw the parts.
import {get} from "../common/api.js";
import {el, fill} from "../common/dom.js";
import {fullName, watchNames} from "../common/names.js";
import {N_, say} from "../common/words.js";
import {watchTopics} from "./link.js";
import {DAY, MINUTE, clockOf, loadClock} from "./local.js";
import {createBoard} from "./port/board.js";
import {createController} from "./port/controller.js";
import {createLoader} from "./port/loader.js";
import {createLocks} from "./port/locks.js";
import {requestsShape} from "./port/movements.js";
import {createPads} from "./port/pads.js";
import {choice, message} from "./port/parts.js";
import {createPolicy} from "./port/policy.js";
import {createStopBar} from "./port/stop_bar.js";
import {aged, knownPart} from "./port/traffic.js";
import {unknownShape} from "./stale.js";
import {createUrgent} from "./urgent.js";
/** @import {Reservation} from "#openapi" */
/** @import {Period} from "../common/api.js" */
/** @import {Answer, Query} from "../common/answers.d.ts" */
/** @import {Desk, View} from "./main.js" */
/** @import {Loader} from "./port/loader.js" */

/**
 * @typedef {object} DayExtras
 * @property {Period} period the day with its margins
 * @property {Period} known the part of it in which `movements` is complete
 * @property {string} [onlyPad] `movements` lacks the other pads
 * @property {Reservation[]} coming the overdue and the next reservations, whichever
 *   day is shown
 * @property {number} comingUntil `coming` lacks reservations that start then or later
 * @property {number} askedAt
 * @property {boolean} [isStale] the view may have missed a change since then
 * @property {number} gaps the view's count of gaps at that time
 */

/**
 * @typedef {Answer<"days/PORT"> & DayExtras} PortDay
 */

/**
 * The view, as its parts see it.
 * @typedef {object} PortView
 * @property {Desk} desk
 * @property {string} port
 * @property {() => void} redraw
 * @property {() => void} renew
 * @property {(selector: string) => void} focus
 */

const PAUSE_MS = 1000;
const TICK_MS = 3000;
const COMING_MAX = 200;
const TABS = [
  ["day", N_("Day and pads")],
  ["policy", N_("Hours and prices")],
];

/**
 * @param {HTMLElement} root
 * @param {Desk} desk
 * @returns {View}
 */
export function createPort(root, desk) {
  const [port] = desk.party.ports; // a key controls one port at most
  /** @type {Loader<PortDay>} */
  const loader = createLoader(redraw, PAUSE_MS);
  /** @type {PortView} */
  const view = {
    desk,
    port,
    redraw,
    renew: loader.renew,
    focus(selector) {
      redraw();
      root.querySelector(selector)?.focus();
    },
  };
  const controller = createController(port, redraw);
  const pads = createPads(view, controller.state),
    policy = createPolicy(view);
  const board = createBoard(root, view, pads);
  const locks = createLocks(view, pads);
  const urgent = createUrgent(root, desk, redraw);
  const drawStopBar =
    port &&
    createStopBar(desk, {
      progressOf: pads.stops.progressOf,
      stop(pad) {
        if (tab !== "day") desk.go("port"); // the pad's row shows the outcome
        return pads.stops.stop(pad);
      },
    });
  const parts = [loader, controller, board, pads, policy];
  /** @type {string | null} */
  let tab = null; // null: the view is hidden. A closure still goes on.
  /** @type {PortDay | null} */
  let day = null; // the last answer, as far as it is still known
  let gaps = 0; // how often the view may have missed a change

  /**
   * @param {Query<"days/PORT"> & {pad?: string}} query
   * @returns {Promise<PortDay>}
   */
  async function loadDay(query) {
    const {start, pad, before, after} = query;
    const asked = {askedAt: Date.now(), gaps};
    const [answer, {reservations, more}, running] = await Promise.all([
      get(`days/${encodeURIComponent(port)}`, query),
      get("reservations", {port, from: Date.now() - DAY, limit: COMING_MAX}),
      // A stay that began on an earlier page still takes its pad on this page.
      start ? get("reservations", {port, from: start, to: start}) : null,
      loadClock(port),
    ]);
    const period = {from: answer.from - before, until: answer.until + after};
    return {
      ...answer,
      ...asked,
      movements: [
        ...(running?.reservations ?? []).filter(
          (one) => !pad || one.pad === pad,
        ),
        ...answer.movements,
      ],
      period,
      known: knownPart(period, query, answer, Date.now()),
      onlyPad: pad,
      coming: reservations,
      comingUntil: more ? (reservations.at(-1)?.start ?? 0) : Infinity,
    };
  }

  /** @param {boolean} isCurrent */
  const dayShape = (isCurrent) => [
    board.shape(day, isCurrent),
    // Locks and requests come and go, so no button that signs may stand below them.
    locks.shape(day),
    requestsShape(day),
  ];

  function shape() {
    const query = board.query();
    const {data, error, isCurrent} = loader.get(JSON.stringify(query), () =>
      loadDay(query),
    );
    day = data ?? day;
    const isFollowed = !error && desk.isOnline && day?.gaps === gaps;
    day &&= aged(day, isFollowed, Date.now());
    if (day) urgent.update(day.coming, new Map([[port, day.port]]));

    const unknown = unknownShape(desk, error, [
      day && [
        say("The last data are from {0}.", clockOf(port).moment(day.askedAt)),
        " ",
      ],
      say("You can still send a stop."),
    ]);

    return el(
      "div",
      {class: "stack port"},
      urgent.shape(day?.isStale),
      el(
        "div",
        {class: "bar title"},
        el("h2", {}, fullName({...day?.port, name: port})),
        controller.shape(),
        choice(N_("Parts of the port's view"), TABS, tab, (next) =>
          desk.go("port", {tab: next}),
        ),
      ),
      el("div", {class: unknown ? null : "unseen", role: "alert"}, unknown),
      !day
        ? pads.stops.reportsShape()
        : tab === "policy"
          ? policy.shape(day)
          : dayShape(isCurrent),
    );
  }

  function redraw() {
    if (tab)
      fill(
        root,
        port
          ? shape()
          : message(
              "warn",
              say(
                "The key of {0} controls no port. Ask the authority.",
                desk.party.name,
              ),
            ),
      );
    board.drawn();
    if (port) drawStopBar(tab ? day : null);
  }

  const renew = () => parts.forEach((part) => part.renew());
  if (port) watchTopics()(["port/" + port, "timetable/" + port]);
  desk.on("change", renew);
  desk.on("link", () => {
    gaps++;
    redraw();
  });
  watchNames(redraw);
  // The Stop buttons also follow the language while another view is shown.
  new MutationObserver(redraw).observe(document.documentElement, {
    attributeFilter: ["lang"],
  });
  desk.on("party", redraw);
  desk.outbox.watch(redraw);
  setInterval(renew, MINUTE); // closures and days begin and end without a block
  // A controller also dies without a block, and the line for now moves.
  setInterval(() => {
    controller.renew();
    redraw();
  }, TICK_MS);
  redraw();

  return {
    show(parameters) {
      tab = parameters.tab === "policy" ? "policy" : "day";
      redraw();
    },
    hide() {
      tab = null;
      gaps++;
      parts.forEach((part) => part.stop());
      redraw();
    },
  };
}
