// The transactions whose outcome no view shows: those that take long, those
// that a reload has interrupted, and those whose view the user has left.
import {classes, el, fill} from "../common/dom.js";
import {say} from "../common/words.js";
import {loadClock} from "./local.js";
import {outcomeText, sentencesShape} from "./signing.js";

const MOODS = {granted: "good", refused: "bad", lapsed: "bad", waiting: "warn"};

const isOpen = ({state}) => state === "sending" || state === "waiting";

// Return
//   draw()
//   settle(entry, isSeen): a signer has got an outcome; isSeen: its view shows it
export function createPending(root, desk) {
  const openedAt = Date.now();
  const shown = new Set(); // ids
  const entries = () => desk.outbox.entries(desk.party.hex);

  function dismiss(id) {
    shown.delete(id);
    desk.outbox.dismiss(id).catch(() => {}); // then a reload shows it again
    draw();
  }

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
      sentencesShape(entry.ops),
    );

  function draw() {
    const list = entries().filter(({id}) => shown.has(id));
    fill(root, list.length > 0 && el("ul", {}, list.map(entryShape)));
  }

  function show({id, ops}) {
    shown.add(id);
    for (const {
      fields: {port},
    } of ops) {
      if (port) loadClock(port).then(draw, () => {});
    }
    draw();
  }

  function take(entry) {
    if (shown.has(entry.id)) draw();
    else if (entry.at < openedAt || entry.state === "waiting") show(entry);
  }

  desk.outbox.watch((entry) => entry.wallet === desk.party.hex && take(entry));
  entries().forEach(take);
  return {
    draw,
    settle: (entry, isSeen) => (isSeen ? dismiss(entry.id) : show(entry)),
  };
}
