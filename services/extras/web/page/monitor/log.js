// The log: forks, elections and alarms stay at the top, and transactions pass
// below. The list of transactions pauses while the viewer chooses a row.
import {classes, el, fill} from "../common/dom.js";
import {link} from "./explorer/address.js";
import {markOf} from "./marks.js";
import {actorName, kindText, signerText} from "./operations.js";
import {portName} from "../common/names.js";
import {serverText} from "./server_text.js";
import {clock, money, number, ruleText, say, span} from "../common/words.js";
/** @import {Child} from "../common/dom.js" */
/** @import {NetworkState, Traffic} from "../common/model.js" */
/** @import {News} from "../common/news.js" */
/** @import {Refusals} from "./sheet.js" */

const ROWS_MAX = 40;
const PAUSE_MS = 3000; // after the last movement of the pointer, or the last key

let pausedUntil = 0;

/** @param {Partial<News>} fork */
function forkText({height, depth}) {
  if (!depth) return say("Fork at block {0}", number(height));
  return depth === 1
    ? say("Fork at block {0} – healed, 1 block reverted by", number(height))
    : say(
        "Fork from block {0} to {1} – healed, {2} blocks reverted by",
        number(height),
        number(height + depth - 1),
        number(depth),
      );
}

/**
 * @param {Partial<News>} item
 * @returns {string}
 */
export const newsText = (item) =>
  (item.namesChain ? item.chain + ": " : "") + happeningText(item);

/** @param {Partial<News>} item */
function happeningText(item) {
  switch (item.kind) {
    case "fork":
      return forkText(item);
    case "role":
      return say("{0} was elected leader (term {1})", item.node, item.term);
    case "engine":
      return say(
        "{0} makes the blocks from {1} on",
        item.engine,
        number(item.from),
      );
    case "node":
      return item.up
        ? say("{0} is up", item.node)
        : say("{0} is down: {1}", item.node, serverText(item.why));
    default:
      return say("Alarm: {0}", serverText(item.text));
  }
}

/**
 * Describe the link to the first block that an item is about, if there is one.
 * @param {News} item
 * @param {NetworkState} state
 */
export function newsLink(item, {network}) {
  const block = {
    fork: item.height,
    reorganisation: item.above + 1,
    engine: item.from,
  }[item.kind];
  const chain = item.chain === network?.chain ? "" : item.chain;
  return block > 0 && link({block, chain}, "#" + block);
}

/**
 * Return the nodes that an item is about.
 * @param {Partial<News>} item
 */
const concerned = (item) =>
  item.kind === "fork" ? (item.losers ?? []) : item.node ? [item.node] : [];

/** @param {string} name */
const chip = (name) =>
  el("abbr", {class: markOf(name).colour, title: name}, markOf(name).letter);

/**
 * @param {Child[]} rows
 * @param {string} note
 */
const orNote = (rows, note) =>
  rows.length > 0 ? rows : el("li", {class: "empty"}, note);

/**
 * onMoment(time): show the past moment of an item that has an `at`. text(item)
 * and when(item) return its sentence and its time. none: the note of an empty list.
 * @template {Partial<News> & {link?: Child}} Item
 * @param {HTMLElement} list
 * @param {{news: Item[]}} state
 * @param {(time: number) => void} onMoment
 * @param {(item: Item) => string} [text]
 * @param {(item: Item) => string} [when]
 * @param {string} [none]
 */
export function drawNews(
  list,
  state,
  onMoment,
  text = newsText,
  when = (item) => clock(item.time, true),
  none = say("No fork, election or alarm so far."),
) {
  /** @param {Item} item */
  const row = (item) =>
    el(
      "li",
      {
        key: item.key,
        class: classes(item.kind, item.kind === "node" && !item.up && "bad"),
      },
      el("time", {}, when(item)),
      item.at === undefined
        ? el("span", {class: "text"}, text(item))
        : el(
            "button",
            {title: say("Show this moment"), onclick: () => onMoment(item.at)},
            text(item),
          ),
      el("span", {class: "chips"}, concerned(item).map(chip)),
      item.link,
    );

  fill(list, orNote(state.news.map(row), none));
}

/** @param {Traffic} d */
const rowText = (d) =>
  [
    signerText(actorName(d.operator, d.port) ?? say("unknown"), d.device),
    kindText(d),
    portName(d.port),
    d.pad,
    d.aircraft,
    d.name,
    d.start && span(d.start, d.end),
    d.price !== undefined && `(${money(d)})`,
    d.flies_to && say("(but it flies to {0})", portName(d.flies_to)),
  ]
    .filter(Boolean)
    .join(" ");

/**
 * @param {Pick<Traffic, "rule" | "code">} op a refused operation
 * @param {Refusals} refusals
 * @returns {string}
 */
export const refusalText = ({rule, code}, refusals) =>
  rule ? ruleText(rule) : refusals(code);

/**
 * @param {HTMLElement} list
 * @param {NetworkState} state
 * @param {Refusals} refusals
 * @param {(op: Traffic) => void} onChoose
 */
export function drawTraffic(list, state, refusals, onChoose) {
  list.onpointermove = list.onkeydown = () => {
    pausedUntil = performance.now() + PAUSE_MS;
  };
  if (performance.now() < pausedUntil) return;

  const only = document.querySelector("#only-refused").matches(":checked");
  const rows = state.traffic
    .filter((d) => !only || d.code !== "granted")
    .slice(0, ROWS_MAX);

  fill(
    list,
    orNote(
      rows.map((op) => {
        const why = op.code === "granted" ? null : refusalText(op, refusals);
        return el(
          "li",
          {
            key: op.key,
            title: why,
            class: classes(why ? "refused" : "granted", op.rule && "by-rule"),
          },
          el("time", {}, clock(op.time, true)),
          el(
            "button",
            {onclick: () => onChoose(op)},
            why ? `${rowText(op)}: ${why}` : rowText(op),
          ),
        );
      }),
      say("No transactions yet."),
    ),
  );
}
