// Whether the port's controller is ready. An answer that is missing or old counts
// as unknown.
import {get} from "../../common/api.js";
import {el} from "../../common/dom.js";
import {N_, say} from "../../common/words.js";
import {isUnready, readinessText} from "../readiness.js";
import {createLoader} from "./loader.js";
/** @import {Answer} from "../../common/answers.d.ts" */
/** @import {Loader} from "./loader.js" */

const PAUSE_MS = 2000;
const FRESH_MS = 15000;

/** @type {Record<string, {mood: string, title?: string, advice?: string}>} */
const STATES = {
  alive: {mood: "active", title: N_("The controller is running.")},
  silent: {
    mood: "bad",
    title: N_("The controller is silent."),
    advice: N_(
      "Without the controller, no aircraft is cleared here. Check that " +
        "perch-controller is running, and read its log.",
    ),
  },
  unready: {mood: "bad", advice: N_("Read the log of perch-controller.")},
  unknown: {
    mood: "warn",
    title: N_("The controller's state is unknown."),
    advice: N_(
      "If this lasts, check the controller yourself, and tell the network's administrator.",
    ),
  },
  asking: {mood: "", title: N_("Checking the controller…")},
};

/**
 * @param {string} port
 * @param {() => void} redraw
 */
export function createController(port, redraw) {
  /** @type {Loader<Answer<"controllers/port"> & {askedAt: number}>} */
  const loader = createLoader(redraw, PAUSE_MS);

  async function load() {
    const askedAt = Date.now();
    return {...(await get(`controllers/${encodeURIComponent(port)}`)), askedAt};
  }

  function answer() {
    const {data} = loader.get(port, load);
    return data && Math.abs(Date.now() - data.askedAt) < FRESH_MS ? data : null;
  }

  /** Return a key of STATES. */
  function state() {
    if (!loader.get(port, load).isCurrent) return "asking";
    const {state: word, readiness} = answer() ?? {};
    if (isUnready(readiness) && readiness !== "silent") return "unready";
    return word in STATES ? word : "unknown";
  }

  function shape() {
    const {mood, title, advice} = STATES[state()];
    const {readiness, standby, second} = answer() ?? {};
    const remarks = [
      advice && say(advice),
      readiness &&
        readiness !== "ready" &&
        say("Take-offs towards this port wait."),
      standby && say("A standby is waiting."),
      second &&
        say(
          "A second controller is running, and clears nothing. Stop it, or make it the standby.",
        ),
    ];
    const isQuiet = !second && ["alive", "asking"].includes(state());
    return el(
      "p",
      {
        key: "controller",
        id: "port-controller",
        class: isQuiet
          ? "note " + mood
          : "message " + (mood === "active" ? "warn" : mood),
        role: "status",
        "data-controller": state(),
      },
      el("strong", {}, title ? say(title) : readinessText(port, readiness)),
      remarks.filter(Boolean).map((text) => " " + text),
    );
  }

  return {state, shape, renew: loader.renew, stop: loader.stop};
}
