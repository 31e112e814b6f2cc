// The time line: which moment the pictures show. It is the present, unless the
// viewer goes back.
import {el, fill} from "../common/dom.js";
import {percentOf} from "../common/geometry.js";
import {clock, say} from "../common/words.js";
/** @import {News} from "../common/news.js" */
/** @import {EventHistory} from "./history.js" */

const LATE_MS = 300; // so near to the present is live again

/**
 * @param {HTMLElement} root
 * @param {EventHistory} history
 * @param {() => void} onChange
 */
export function createTimeline(root, history, onChange) {
  /** @param {string} name */
  const find = (name) => root.querySelector("#" + name);
  const moment = /** @type {HTMLInputElement} */ (find("moment"));
  /** @type {number | null} */
  let past = null; // the moment that is shown; null: the present
  /** @type {number | null} */
  let playing = null; // difference to the clock while the past is played

  function now() {
    if (playing !== null) past = Date.now() - playing;
    return past;
  }

  /** @param {number | null} time */
  function show(time) {
    const isLive = time === null || time >= Date.now() - LATE_MS;
    past = isLive ? null : Math.max(time, history.begin());
    playing = null;
    onChange();
  }

  /** @param {number} direction */
  function step(direction) {
    const next = history.step(now() ?? Date.now(), direction);
    if (next !== null) show(next);
    else if (direction > 0) show(null);
  }

  function toggle() {
    if (past === null || playing !== null)
      show(now() ?? Date.now() - LATE_MS - 1);
    else {
      playing = Date.now() - past;
      onChange();
    }
  }

  moment.oninput = () => show(Number(moment.value));
  find("back").onclick = () => step(-1);
  find("forward").onclick = () => step(1);
  find("play").onclick = toggle;
  find("live").onclick = () => show(null);
  document.addEventListener("keydown", (event) => {
    const {key} = event;
    const target = /** @type {Element} */ (event.target);
    const isFree =
      target.closest("input, button, a, summary, ol, dialog, [role=button]") ===
        null &&
      !event.ctrlKey &&
      !event.altKey &&
      !event.metaKey;
    const action = {
      " ": toggle,
      ArrowLeft: () => step(-1),
      ArrowRight: () => step(1),
      l: () => show(null),
      L: () => show(null),
    }[key];
    if (!isFree || !action) return;
    event.preventDefault();
    action();
  });

  /**
   * @param {News[]} news
   * @param {number} begin
   * @param {number} end
   */
  function drawMarks(news, begin, end) {
    const percent = percentOf(begin, end);
    fill(
      find("marks"),
      news
        .filter((item) => item.at > begin)
        .map((item) => {
          const x = percent(item.at) + "%";
          return el("line", {
            key: item.key,
            class: item.kind,
            x1: x,
            x2: x,
            y1: 0,
            y2: "100%",
          });
        }),
    );
  }

  return {
    now,
    show,
    isLive: () => past === null,
    isMoving: () => past === null || playing !== null,
    /**
     * @param {News[]} news
     * @param {import("../common/model.js").Outage | null} outage
     */
    draw(news, outage) {
      const time = now();
      if (time !== null && time >= Date.now() - LATE_MS) show(null);
      const end = Date.now(),
        begin = Math.min(history.begin() || end, end - 60000);
      moment.min = String(begin);
      moment.max = String(end);
      moment.value = String(time ?? end);
      moment.setAttribute("aria-valuetext", clock(time ?? end, true));
      moment.setAttribute("aria-label", say("Moment"));
      root.setAttribute("aria-label", say("Time line"));
      root.classList.toggle("past", time !== null);
      find("clock").textContent = clock(time ?? (outage?.since || end), true);
      const stops = time === null || playing !== null;
      find("play").textContent = stops ? "❚❚" : "▶";
      find("play").setAttribute(
        "aria-label",
        stops ? say("Pause") : say("Play"),
      );
      find("back").setAttribute("aria-label", say("One step back"));
      find("forward").setAttribute("aria-label", say("One step forward"));
      const present = outage ? say("Offline") : say("Live");
      find("live").textContent = time === null ? present : say("Back to live");
      find("live").toggleAttribute("disabled", time === null);
      root.title = say("Space: pause. ← →: step. L: live.");
      drawMarks(news, begin, end);
    },
  };
}
