// Whether the port's controller is alive. An answer that is missing or old counts
// as unknown.
import {get} from "../../common/api.js";
import {el} from "../../common/dom.js";
import {N_, say} from "../../common/words.js";
import {createLoader} from "./loader.js";
/** @import {Loader} from "./loader.js" */

const PAUSE_MS = 2000;
const FRESH_MS = 15000;

/** @type {Record<string, {mood: string, title: string, advice?: string}>} */
const STATES = {
  alive: {mood: "good", title: N_("The controller is running.")},
  silent: {
    mood: "bad",
    title: N_("The controller is silent."),
    advice: N_(
      "Without it, no aircraft is cleared here. Check that perch-controller " +
        "is running, and read its log.",
    ),
  },
  unknown: {
    mood: "warn",
    title: N_("The controller's state is unknown."),
    advice: N_(
      "The server or an evaluator cannot report it now. If this lasts, check the " +
        "controller yourself, and tell the server's administrator.",
    ),
  },
  asking: {mood: "", title: N_("Checking the controller…")},
};

/**
 * @param {string} port
 * @param {() => void} redraw
 */
export function createController(port, redraw) {
  /** @type {Loader<{state: string, askedAt: number}>} */
  const loader = createLoader(redraw, PAUSE_MS);

  async function load() {
    const askedAt = Date.now();
    return {...(await get(`controllers/${encodeURIComponent(port)}`)), askedAt};
  }

  /** Return a key of STATES. */
  function state() {
    const {data, isCurrent} = loader.get(port, load);
    if (!isCurrent) return "asking";
    const isFresh = data && Math.abs(Date.now() - data.askedAt) < FRESH_MS;
    return isFresh && data.state in STATES ? data.state : "unknown";
  }

  function shape() {
    const {mood, title, advice} = STATES[state()];
    return el(
      "p",
      {
        key: "controller",
        id: "port-controller",
        class: "message " + mood,
        role: "status",
        "data-controller": state(),
      },
      el("strong", {}, say(title)),
      advice && " " + say(advice),
    );
  }

  return {state, shape, renew: loader.renew, stop: loader.stop};
}
