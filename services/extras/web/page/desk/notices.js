// Short news at the foot of the page. A screen reader says them aloud.
import {classes, el, fill} from "../common/dom.js";
import {watchNames} from "../common/names.js";
import {say} from "../common/words.js";
/** @import {Text} from "../common/words.js" */

/**
 * @typedef {(text: Text, mood?: "good" | "warn" | "bad") => void} Notify
 */

/** @typedef {{key: number, text: Text, mood: string}} Notice */

const NOTICE_MS = 8000;
const NOTICES_MAX = 4;

/** @param {Notice} notice */
const isBrief = ({mood}) => mood !== "bad";

/**
 * Return draw() and notify(text, mood).
 * mood: "good" and "warn" go by themselves, and
 * "bad" stays until the user closes it.
 * @param {HTMLElement} root
 * @returns {{notify: Notify, draw: () => void}}
 */
export function createNotices(root) {
  /** @type {Notice[]} */
  let notices = [];
  let count = 0;

  const draw = () =>
    fill(
      root,
      notices.map((notice) =>
        el(
          "div",
          {key: notice.key, class: classes("message", notice.mood)},
          el("p", {}, notice.text()),
          el(
            "button",
            {"aria-label": say("Close"), onclick: () => close(notice)},
            "✕",
          ),
        ),
      ),
    );

  /** @param {Notice} notice */
  function close(notice) {
    notices = notices.filter((other) => other !== notice);
    draw();
  }

  watchNames(draw);
  /** @type {Notify} */
  const notify = (text, mood = "good") => {
    const notice = {key: count++, text, mood};
    notices = [...notices.filter((other) => other.text() !== text()), notice];
    if (notices.length > NOTICES_MAX)
      close(notices.find(isBrief) ?? notices[0]);
    if (isBrief(notice)) setTimeout(() => close(notice), NOTICE_MS);
    draw();
  };
  return {notify, draw};
}
