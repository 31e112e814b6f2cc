// The timetable of the pads for the next hour. It moves with time.
import {sizeOf} from "./dom.js";
import {clock, countdown, ruleText, say, span} from "./words.js";

const d3 = window.d3;
const BEFORE_MS = 4 * 60 * 1000;
const MINUTE = 60 * 1000;
const NARROW = 420; // a narrower picture covers half an hour
const NAMES = 90, TICK = 45; // widths of the pads' names, and of a time

const ON_PAD = ["occupied", "overstay", "contingent"];

// An aircraft can stay on a pad after its time.
const endOf = (r, now) =>
  ON_PAD.includes(r.state) ? Math.max(now, r.end) : r.end;

const who = (r) => r.aircraft || r.operator || say("confidential");

function slotText(r, now) {
  if (r.state === "cleared")
    return `${who(r)} ${countdown(r.until - now)}`;
  return who(r);
}

const describe = (r, now) => [r.port, r.pad, span(r.start, r.end), say(r.state),
  who(r), r.state === "cleared" ? countdown(r.until - now) : "",
  r.disputed ? say("disputed") : ""]
  .filter(Boolean).join(", ");

// Return why nothing is cleared on the pad now, or "".
export function padState(pad, now) {
  if (pad.blocked)
    return say("blocked");
  if (!pad.open || pad.closures.some((c) => c.from <= now && now < c.until))
    return say("closed");
  return pad.unusable && now < pad.unusable_until
    ? `${say("unusable")}: ${pad.unusable}` : "";
}

function drawTicks(root, scale, now, width) {
  const minutes = (scale.domain()[1] - scale.domain()[0]) / MINUTE;
  const step = [10, 15, 20].find(
    (wanted) => wanted * (width - NAMES) >= minutes * TICK) ?? 30;
  const list = scale.ticks(d3.timeMinute.every(step))
    .filter((time) => scale(time) > 2 && scale(time) < 96);
  root.selectAll(".tick").data(list, (d) => +d)
    .join((enter) => enter.append("span").attr("class", "tick"))
    .style("left", (d) => scale(d) + "%").label((d) => clock(d));
  root.selectAll(".now").data([now]).join("span").attr("class", "now")
    .style("left", scale(now) + "%");
}

function drawLegend(hasForbidden) {
  const item = d3.select("#states").selectAll("li").data(["held", "confirmed",
    "cleared", "occupied", "overstay", ...hasForbidden ? ["forbidden"] : []]
  ).join((enter) => {
    const added = enter.append("li");
    added.append("i").attr("class", (d) => "slot " + d);
    added.append("span");
    return added;
  });
  item.select("span").label((d) => d !== "overstay" ? say(d)
    : `${say("overstay")}, ${say("contingent")}`);
}

// ---- forbidden times ----

const NEAR_ROWS = 100; // rows further from the visible ones get no stripes
let scrolled = 0; // part of the rows that is above the visible ones, 0 to 1
const cuts = new WeakMap(); // by a port's rules: the parts of each pad

// Return the forbidden times of a pad as parts that do not overlap, each with
// all rules that forbid it: {port, pad, from, until, rules}.
function cut(all, port, pad) {
  const own = all.filter((rule) => rule.pad === "" || rule.pad === pad);
  const edges = [...new Set(own.flatMap((rule) => rule.times.flatMap(
    ({from, until}) => [from, until])))].sort((a, b) => a - b);
  return d3.pairs(edges, (from, until) => ({port, pad, from, until,
    rules: own.filter((rule) => rule.times.some(
      (time) => time.from <= from && from < time.until))}))
    .filter((part) => part.rules.length > 0);
}

function forbiddenParts(state, {port, name}) {
  const rules = state.forbidden.get(port);
  if (!rules)
    return [];
  if (!cuts.has(rules))
    cuts.set(rules, new Map());
  const pads = cuts.get(rules);
  if (!pads.has(name))
    pads.set(name, cut(rules, port, name));
  return pads.get(name);
}

function drawForbidden(row, state, scale, onChoose) {
  const [begin, end] = scale.domain();
  const words = (d) => d.rules.map(ruleText).join("; ");
  // The page has only the times near the picture, so it names no others.
  const when = (d) => (d.from > begin ? clock(d.from) : "…") + "–" +
    (d.until < end ? clock(d.until) : "…");
  const explain = (d) =>
    `${d.port} ${d.pad}, ${when(d)}, ${say("forbidden")}. ${words(d)}`;
  const note = d3.select("#pads-note");
  const top = scrolled * row.size();
  const part = row.select(".slots").selectAll(".forbidden")
    .data((pad, i) => Math.abs(i - top) > NEAR_ROWS ? []
      : forbiddenParts(state, pad).filter(
        (d) => d.from < end && d.until > begin))
    .join((enter) => {
      const added = enter.insert("button", ".slot").attr("class", "forbidden");
      added.append("span");
      return added;
    })
    .style("left", (d) => Math.max(0, scale(d.from)) + "%")
    .style("right", (d) => Math.max(0, 100 - scale(d.until)) + "%")
    .attr("aria-label", explain).attr("title", explain)
    .on("click", (d) => onChoose(d, when(d)))
    .on("focus", (d) => note.label(explain(d)));
  part.select("span").label(words);
  const focused = part.filter(":focus");
  note.label(focused.empty() ? "" : explain(focused.datum()));
  return !part.empty();
}

// ---- the picture ----

// sheets: the functions of sheet.js that explain a click. minutes: the time
// ahead, if it must not depend on the width.
export function drawTimetable(root, state, now, sheets, minutes) {
  const {width} = sizeOf(root);
  const end = now + (minutes ?? (width < NARROW ? 30 : 60)) * MINUTE;
  const scale = d3.scaleTime().domain([now - BEFORE_MS, end])
    .range([0, 100]);
  const pads = state.ports.flatMap((port) => port.pads.map((pad, i) =>
    ({port: port.name, first: i === 0, ...pad})));
  const shown = d3.nest().key((r) => r.port + " " + r.pad).object(
    [...state.reservations.values()].filter((r) => r.start < end &&
      endOf(r, now) > now - BEFORE_MS && r.state !== "waitlisted"));
  const view = d3.select(root).on("scroll", () => {
    scrolled = root.scrollTop / root.scrollHeight;
  });
  view.selectAll(".empty").data(pads.length ? [] : [0])
    .join("p").attr("class", "empty").label(say("no_ports"));
  const axis = view.selectAll(".axis").data([0]).join("div")
    .attr("class", "axis").attr("aria-hidden", "true");
  drawTicks(axis, scale, now, width);
  const row = view.selectAll(".pad").data(pads, (d) => d.port + " " + d.name)
    .join((enter) => {
      const added = enter.append("div").attr("class", "pad");
      added.append("button").attr("class", "name");
      added.append("div").attr("class", "slots");
      return added;
    }).classed("first", (d) => d.first);
  row.select(".name").label((d) => [d.port, d.name, padState(d, now)]
    .filter(Boolean).join(" "))
    .attr("title", (d) => say("port_title", d.port))
    .on("click", (d) => sheets.showPort(d.port));
  drawLegend(drawForbidden(row, state, scale, sheets.showForbidden));
  const slot = row.select(".slots").selectAll(".slot")
    .data((d) => shown[d.port + " " + d.name] ?? [], (d) => d.reservation)
    .join("button").attr("class", (d) => "slot " + d.state)
    .style("left", (d) => Math.max(0, scale(d.start)) + "%")
    .style("width", (d) => Math.max(0.4, Math.min(100,
      scale(endOf(d, now))) - Math.max(0, scale(d.start))) + "%")
    .attr("aria-label", (d) => describe(d, now))
    .attr("title", (d) => describe(d, now));
  slot.label((d) => slotText(d, now)).on("click", sheets.showReservation);
}
