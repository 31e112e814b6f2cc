// The log: forks, elections and alarms stay at the top, and transactions pass
// below. The list of transactions stands still while somebody points at it.
import {markOf} from "./marks.js";
import {clock, kindText, money, number, ruleText, say, span}
  from "./words.js";

const d3 = window.d3;
const ROWS_MAX = 40;

const gaveUp = (depth) =>
  say(depth === 1 ? "gave_up_one" : "gave_up", number(depth));

export function newsText(item) {
  switch (item.kind) {
  case "fork": return (item.top === item.height
    ? say("fork", number(item.height))
    : say("long_fork", number(item.height), number(item.top))) +
    (item.losers ? " – " + gaveUp(item.depth) : "");
  case "reorganisation": return gaveUp(item.depth);
  case "role": return say("role", item.node, item.term);
  case "engine": return say("engine", item.engine, number(item.from));
  case "node": return item.up ? say("node_up", item.node)
    : say("node_down", item.node, item.why ?? "");
  default: return say("alarm", item.text);
  }
}

// Return the nodes that an item is about.
const concerned = (item) => item.kind === "fork" ? item.losers ?? []
  : item.node ? [item.node] : [];

// on_moment(time): show the past moment of an item. text(item) and when(item)
// return its sentence and its time.
export function drawNews(list, state, onMoment, text = newsText,
  when = (item) => clock(item.time, true)) {
  const view = d3.select(list);
  view.selectAll(".empty").data(state.news.length ? [] : [0]).join("li")
    .attr("class", "empty").label(say("no_news"));
  const row = view.selectAll("li:not(.empty)")
    .data(state.news, (d) => d.key).join((enter) => {
      const added = enter.append("li");
      added.append("time");
      added.append("button");
      added.append("span").attr("class", "chips");
      return added;
    }).order().attr("class", (d) => [d.kind,
      d.kind === "node" && !d.up ? "bad" : ""].join(" "));
  row.select("time").label(when);
  row.select("button").label(text).attr("title", say("go_there"))
    .on("click", (d) => onMoment(d.at));
  row.select(".chips").selectAll("abbr").data(concerned, (d) => d)
    .join("abbr").attr("class", (d) => markOf(d).colour)
    .attr("title", (d) => d).label((d) => markOf(d).letter);
}

const rowText = (d) => [d.operator ?? say("unknown"), kindText(d),
  d.port, d.pad, d.name, d.start && span(d.start, d.end),
  d.price !== undefined && `(${money(d)})`,
  d.flies_to && say("flies_to", d.flies_to)].filter(Boolean).join(" ");

const reason = (d, refusals) => d.rule ? ruleText(d.rule) : refusals(d.code);

export function drawTraffic(list, state, refusals, onChoose) {
  if (list.matches(":hover") || list.contains(document.activeElement))
    return;
  const only = document.querySelector("#only-refused").checked;
  const rows = state.traffic.filter(
    (d) => !only || d.code !== "granted").slice(0, ROWS_MAX);
  const view = d3.select(list);
  view.selectAll(".empty").data(rows.length ? [] : [0]).join("li")
    .attr("class", "empty").label(say("no_traffic"));
  const row = view.selectAll("li:not(.empty)").data(rows, (d) => d.key)
    .join((enter) => {
      const added = enter.append("li");
      added.append("time");
      added.append("button");
      return added;
    }).order().attr("title", (d) => d.code === "granted" ? null
      : reason(d, refusals))
    .attr("class", (d) => d.code === "granted" ? "granted" : "refused")
    .classed("by-rule", (d) => d.rule);
  row.select("time").label((d) => clock(d.time, true));
  row.select("button").label((d) => d.code === "granted" ? rowText(d)
    : `${rowText(d)}: ${reason(d, refusals)}`).on("click", onChoose);
}
