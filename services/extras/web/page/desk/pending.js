// The transactions whose outcome no view shows: those that take long, those
// that a reload has interrupted, and those whose view the user has left.
import {classes, el, fill} from "../common/dom.js";
import {watchNames} from "../common/names.js";
import {say} from "../common/words.js";
import {loadClock} from "./local.js";
import {outcomeText, proofShape, sentencesShape} from "./signing.js";
/** @import {Desk} from "./main.js" */
/** @import {Entry} from "./outbox.js" */

/** @typedef {ReturnType<typeof createPending>} Pending */

export const PART_NOTE = "part of "; // board/job.js shows these transactions
export const RENEWAL_NOTE = "renewal"; // the pilot's verdict shows their effect
/** @type {Record<string, string>} */
const MOODS = {
  granted: "good",
  refused: "bad",
  lapsed: "warn",
  waiting: "warn",
};

/**
 * @param {Entry} entry
 * @returns {boolean}
 */
export const isOpen = ({state}) => state === "sending" || state === "waiting";

/**
 * Return
 *   draw()
 *   limit(matters): show only the entries that pass this test; null: all
 *   settle(entry, isSeen): a signer has got an outcome; isSeen: its view shows it
 * @param {HTMLElement} root
 * @param {Desk} desk
 */
export function createPending(root, desk) {
  const openedAt = Date.now();
  /** @type {Set<string>} */
  const shown = new Set(); // ids
  /** @type {((entry: Entry) => boolean) | null} */
  let matters = null;
  const entries = () => desk.outbox.entries(desk.party.key.hex);

  /** @param {string} id */
  function dismiss(id) {
    shown.delete(id);
    desk.outbox.dismiss(id).catch(() => {}); // then a reload shows it again
    draw();
  }

  /** @param {Entry} entry */
  const entryShape = (entry) =>
    el(
      "li",
      {
        key: entry.id,
        "data-state": entry.state,
        class: classes("message", "stack", MOODS[entry.state]),
      },
      el(
        "div",
        {class: "bar"},
        el("strong", {}, outcomeText(entry, desk)),
        !isOpen(entry) &&
          el(
            "button",
            {
              onclick() {
                dismiss(entry.id);
                root.closest("main").focus();
              },
            },
            say("Close"),
          ),
      ),
      sentencesShape(entry.ops, isOpen(entry)),
      !isOpen(entry) && proofShape(entry),
    );

  function draw() {
    const list = entries().filter(
      (entry) => shown.has(entry.id) && (!matters || matters(entry)),
    );
    fill(root, list.length > 0 && el("ul", {}, list.map(entryShape)));
  }

  /** @param {Entry} entry */
  function show({id, ops}) {
    shown.add(id);
    for (const {
      fields: {port},
    } of ops) {
      if (port) loadClock(port).then(draw, () => {});
    }
    draw();
  }

  /** @param {Entry} entry */
  function take(entry) {
    if (entry.note?.startsWith(PART_NOTE) || entry.note === RENEWAL_NOTE)
      return;
    if (shown.has(entry.id)) draw();
    else if (entry.at < openedAt || entry.state === "waiting") show(entry);
  }

  desk.outbox.watch(
    (entry) => entry.wallet === desk.party.key.hex && take(entry),
  );
  entries().forEach(take);
  watchNames(draw);
  desk.on("minute", draw);
  return {
    draw,
    /** @param {typeof matters} test */
    limit(test) {
      matters = test;
      draw();
    },
    /**
     * @param {Entry} entry
     * @param {boolean} isSeen
     */
    settle: (entry, isSeen) => (isSeen ? dismiss(entry.id) : show(entry)),
  };
}
