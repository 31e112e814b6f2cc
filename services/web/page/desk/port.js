// The view of a port's owner: the day's movements and the pads, or the hours and
// prices. The files in port/ draw the parts.
import {get} from "../common/api.js";
import {el, fill} from "../common/dom.js";
import {fullName, watchNames} from "../common/names.js";
import {N_, say} from "../common/words.js";
import {createReports} from "./files.js";
import {MINUTE, loadClock} from "./local.js";
import {createLoader} from "./port/loader.js";
import {createMovements} from "./port/movements.js";
import {createPads} from "./port/pads.js";
import {choice, errorText, message} from "./port/parts.js";
import {createPolicy} from "./port/policy.js";
/** @import {Answer, Query} from "../common/answers.d.ts" */
/** @import {Desk, View} from "./main.js" */
/** @import {Loader} from "./port/loader.js" */

/** @typedef {Answer<"days/PORT">} PortDay */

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
  const movements = createMovements(port, redraw);
  const pads = createPads(view),
    policy = createPolicy(view);
  const reportsShape = createReports(desk, {port}, redraw);
  const parts = [loader, pads, policy];
  /** @type {string | null} */
  let tab = null; // null: the view is hidden. A closure still goes on.
  /** @type {PortDay | null} */
  let day = null; // the last answer

  /** @param {Query<"days/PORT">} query */
  async function loadDay(query) {
    const [answer] = await Promise.all([
      get(`days/${encodeURIComponent(port)}`, query),
      loadClock(port),
    ]);
    return answer;
  }

  function shape() {
    const query = movements.query();
    const {data, error, isCurrent} = loader.get(JSON.stringify(query), () =>
      loadDay(query),
    );
    day = data ?? day;

    return el(
      "div",
      {class: "stack port"},
      el(
        "div",
        {class: "bar"},
        el("h2", {}, fullName({...day?.port, name: port})),
        choice(N_("Parts of the port's view"), TABS, tab, (next) =>
          desk.go("port", {tab: next}),
        ),
      ),
      el(
        "div",
        {class: error ? null : "unseen", role: "alert"},
        error &&
          message(
            "bad",
            errorText(error),
            day && " " + say("What you see may be old."),
          ),
      ),
      day &&
        (tab === "policy"
          ? policy.shape(day.port)
          : el(
              "div",
              {key: "day", class: "columns daily"},
              pads.shape(day),
              movements.shape(day, isCurrent),
              el(
                "section",
                {class: "files stack"},
                el("h3", {}, say("Files")),
                reportsShape(),
              ),
            )),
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
  }

  const renew = () => parts.forEach((part) => part.renew());
  desk.on("change", renew);
  desk.on("link", redraw);
  watchNames(redraw);
  desk.on("party", redraw);
  desk.outbox.watch(redraw);
  setInterval(renew, MINUTE); // closures and days begin and end without a block

  return {
    show(parameters) {
      tab = parameters.tab === "policy" ? "policy" : "day";
      redraw();
    },
    hide() {
      tab = null;
      parts.forEach((part) => part.stop());
    },
  };
}
