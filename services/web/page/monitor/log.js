// The log: forks, elections and alarms stay at the top, and transactions pass
// below. The list of transactions stands still while somebody points at it.
import {classes, el, fill} from "../common/dom.js";
import {markOf} from "./marks.js";
import {
  clock,
  kindText,
  money,
  number,
  ruleText,
  say,
  span,
} from "../common/words.js";

const ROWS_MAX = 40;

const gaveUp = (depth) =>
  say(depth === 1 ? "gave_up_one" : "gave_up", number(depth));

export function newsText(item) {
  switch (item.kind) {
    case "fork":
      return (
        (item.top === item.height
          ? say("fork", number(item.height))
          : say("long_fork", number(item.height), number(item.top))) +
        (item.losers ? " – " + gaveUp(item.depth) : "")
      );
    case "reorganisation":
      return gaveUp(item.depth);
    case "role":
      return say("role", item.node, item.term);
    case "engine":
      return say("engine", item.engine, number(item.from));
    case "node":
      return item.up
        ? say("node_up", item.node)
        : say("node_down", item.node, item.why ?? "");
    default:
      return say("alarm", item.text);
  }
}

// Return the nodes that an item is about.
const concerned = (item) =>
  item.kind === "fork" ? (item.losers ?? []) : item.node ? [item.node] : [];

const chip = (name) =>
  el("abbr", {class: markOf(name).colour, title: name}, markOf(name).letter);

const orNote = (rows, note) =>
  rows.length > 0 ? rows : el("li", {class: "empty"}, note);

// onMoment(time): show the past moment of an item. text(item) and when(item)
// return its sentence and its time.
export function drawNews(
  list,
  state,
  onMoment,
  text = newsText,
  when = (item) => clock(item.time, true),
) {
  const row = (item) =>
    el(
      "li",
      {
        key: item.key,
        class: classes(item.kind, item.kind === "node" && !item.up && "bad"),
      },
      el("time", {}, when(item)),
      el(
        "button",
        {title: say("go_there"), onclick: () => onMoment(item.at)},
        text(item),
      ),
      el("span", {class: "chips"}, concerned(item).map(chip)),
    );

  fill(list, orNote(state.news.map(row), say("no_news")));
}

const rowText = (d) =>
  [
    d.operator ?? say("unknown"),
    kindText(d),
    d.port,
    d.pad,
    d.name,
    d.start && span(d.start, d.end),
    d.price !== undefined && `(${money(d)})`,
    d.flies_to && say("flies_to", d.flies_to),
  ]
    .filter(Boolean)
    .join(" ");

const reason = (d, refusals) => (d.rule ? ruleText(d.rule) : refusals(d.code));

export function drawTraffic(list, state, refusals, onChoose) {
  if (list.matches(":hover") || list.contains(document.activeElement)) return;
  const only = document.querySelector("#only-refused").checked;
  const rows = state.traffic
    .filter((d) => !only || d.code !== "granted")
    .slice(0, ROWS_MAX);

  fill(
    list,
    orNote(
      rows.map((op) => {
        const why = op.code === "granted" ? null : reason(op, refusals);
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
      say("no_traffic"),
    ),
  );
}
