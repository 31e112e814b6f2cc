// The nodes: their links as a picture, and a list with each node's role,
// trouble and score.
//
// The caller passes the viewer's `commands`, or null if the viewer may only
// watch: {cut(a, b), join(a, b), isolate(names), kill(name), restart(name)}.
import {markOf} from "./marks.js";
import {trouble} from "./model.js";
import {clock, number, say} from "./words.js";

const d3 = window.d3;
export const WIDTH = 320, HEIGHT = 250;
const ACROSS = 118, DOWN = 94; // half the size of the ring of nodes

// Return the radius of a node's mark. Up to 16 must find room on the ring.
const radius = (count) => Math.min(23,
  0.84 * DOWN * Math.sin(Math.PI / Math.max(count, 2)));

// ---- the picture ----

// Return all links: {a, b, cut}. A link works if one of its ends reports it.
export function links(state) {
  const nodes = [...state.nodes.values()];
  return nodes.flatMap((a, i) => nodes.slice(i + 1).map((b) => ({
    a: a.node, b: b.node, off: !a.up || !b.up,
    cut: !a.links.includes(b.node) && !b.links.includes(a.node),
  })));
}

// Return the centre of each node, by name.
export function places(state) {
  const nodes = [...state.nodes.keys()];
  return new Map(nodes.map((name, i) => {
    const turn = 2 * Math.PI * i / nodes.length - Math.PI / 2;
    return [name, {x: WIDTH / 2 + ACROSS * Math.cos(turn),
      y: HEIGHT / 2 + 8 + DOWN * Math.sin(turn)}];
  }));
}

const linkAction = (link) =>
  say(link.cut ? "join_link" : "cut_link", link.a, link.b);
const toggleLife = (commands, node) =>
  commands[node.up ? "kill" : "restart"](node.node);

export function drawLinks(layer, list, at, commands) {
  const canChange = (link) => commands && !link.off;
  const change = (link) => commands[link.cut ? "join" : "cut"](link.a, link.b);
  const group = layer.selectAll(":scope > g")
    .data(list, (d) => d.a + " " + d.b).join((enter) => {
      const added = enter.append("g");
      added.append("line").attr("class", "reach");
      added.append("line").attr("class", "line");
      added.append("path").attr("d", "M-5,-5L5,5M5,-5L-5,5");
      added.append("title");
      return added;
    })
    .attr("class", (d) => d.off ? "off" : d.cut ? "cut" : "whole")
    .attr("role", (d) => canChange(d) ? "button" : null)
    .attr("tabindex", (d) => canChange(d) ? 0 : null)
    .attr("aria-label", (d) => canChange(d) ? linkAction(d) : null)
    .on("click", (d) => canChange(d) && change(d))
    .on("keydown", (d) => {
      if ([" ", "Enter"].includes(d3.event.key)) {
        d3.event.preventDefault();
        change(d);
      }
    });
  group.selectAll("line").attr("x1", (d) => at.get(d.a).x)
    .attr("y1", (d) => at.get(d.a).y).attr("x2", (d) => at.get(d.b).x)
    .attr("y2", (d) => at.get(d.b).y);
  group.select("path").attr("transform", (d) => `translate(${
    (at.get(d.a).x + at.get(d.b).x) / 2},${
    (at.get(d.a).y + at.get(d.b).y) / 2})`);
  group.select("title").label((d) => canChange(d) ? linkAction(d) : "");
}

function drawNodes(root, state, at, commands) {
  const group = root.select(".nodes").selectAll(":scope > g")
    .data([...state.nodes.values()], (d) => d.node).join((enter) => {
      const added = enter.append("g");
      added.append("circle").attr("class", "crown");
      added.append("circle").attr("class", "face");
      added.append("text");
      added.append("title");
      return added;
    })
    .attr("class", (d) => ["token", markOf(d.node).colour,
      d.up ? "" : "down", leads(d) ? "leads" : "",
      trouble(state, d) ? "troubled" : ""].join(" "))
    .attr("transform", (d) =>
      `translate(${at.get(d.node).x},${at.get(d.node).y})`)
    .on("click", (d) => commands && toggleLife(commands, d));
  const size = radius(state.nodes.size);
  group.select(".crown").attr("r", 1.25 * size);
  group.select(".face").attr("r", size);
  group.select("text").label((d) => markOf(d.node).letter)
    .attr("y", 0.35 * size).style("font-size", 0.95 * size + "px");
  group.select("title").label((d) => !commands ? d.node
    : say(d.up ? "kill_node" : "restart_node", d.node));
}

const leads = (node) => node.up && node.role === "leader";

export function drawNetwork(svg, state, commands) {
  const root = d3.select(svg);
  const at = places(state);
  if (root.select("g").empty()) {
    root.attr("viewBox", `0 0 ${WIDTH} ${HEIGHT}`);
    root.append("g").attr("class", "links");
    // The list has the same buttons for nodes.
    root.append("g").attr("class", "nodes").attr("aria-hidden", true);
  }
  const cut = links(state).filter((link) => link.cut && !link.off).length;
  root.classed("demo", commands).attr("role", commands ? "group" : "img")
    .attr("aria-label", say("links_picture", cut));
  drawLinks(root.select(".links"), links(state), at, commands);
  drawNodes(root, state, at, commands);
}

// Cut the network in two. The smaller part has the leader, so that the others
// must elect a new one.
export function split(state, commands) {
  const names = [...state.nodes.values()].filter((node) => node.up)
    .sort((a, b) => leads(b) - leads(a)).map((node) => node.node);
  commands.isolate(names.slice(0, Math.floor(names.length / 2)));
}

// ---- the list ----

// Say a node's role, or its trouble with the reason.
function condition(state, node) {
  const bad = trouble(state, node);
  if (bad === "behind")
    return say("behind", number(state.verified - node.final));
  if (bad === "down")
    return say("down_since", clock(node.since));
  const rate = node.numbers.hash_rate;
  return say(bad ?? node.role ?? "unknown") +
    (rate && !bad ? ` ${d3.format(".2~s")(rate)}H/s` : "");
}

function enterRow(enter) {
  const row = enter.append("li");
  const mark = row.append("svg").attr("class", "mark")
    .attr("viewBox", "-11 -11 22 22").attr("aria-hidden", "true")
    .append("g");
  mark.append("circle").attr("r", 10);
  mark.append("text").attr("y", 4.5);
  row.append("b");
  row.append("span").attr("class", "condition");
  row.append("span").attr("class", "score");
  row.append("span").attr("class", "race").append("i");
  const buttons = row.append("span").attr("class", "buttons");
  buttons.append("button").attr("class", "life");
  buttons.append("button").attr("class", "isolate");
  row.append("span").attr("class", "reason");
  return row;
}

export function drawScores(list, state, commands) {
  const nodes = [...state.nodes.values()];
  const best = Math.max(1, ...nodes.map((node) => node.score));
  const row = d3.select(list).selectAll(":scope > li")
    .data(nodes, (d) => d.node).join(enterRow)
    .attr("class", (d) => [markOf(d.node).colour, leads(d) ? "leads" : "",
      trouble(state, d) ? "troubled" : ""].join(" "));
  row.select(".mark g").attr("class", (d) => ["token",
    markOf(d.node).colour, d.up ? "" : "down"].join(" "));
  row.select(".mark text").label((d) => markOf(d.node).letter);
  row.select("b").label((d) => d.node);
  row.select(".condition").label((d) => condition(state, d));
  row.select(".reason").label((d) => !d.up && d.why || "");
  row.select(".score").label((d) => number(d.score))
    .attr("aria-label", (d) => say("blocks_made", number(d.score)))
    .attr("role", "img");
  row.select(".race i").style("width", (d) => 100 * d.score / best + "%");
  row.select(".buttons").attr("hidden", commands ? null : "");
  row.select(".life").label((d) => say(d.up ? "kill" : "restart"))
    .attr("aria-label", (d) =>
      say(d.up ? "kill_node" : "restart_node", d.node))
    .on("click", (d) => toggleLife(commands, d));
  row.select(".isolate").label(say("isolate"))
    .attr("aria-label", (d) => say("isolate_node", d.node))
    .attr("disabled", (d) => d.up && d.links.length > 0 ? null : "")
    .on("click", (d) => commands.isolate([d.node]));
}
