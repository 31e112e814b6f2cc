// Explanations of what somebody clicks: a block, an operation, a reservation,
// a forbidden time, a port.
import {get, reason} from "./api.js";
import {ancestors} from "./model.js";
import {markOf} from "./marks.js";
import {clock, dateAt, dayAt, kindText, money, number, ownerWords, ruleText,
  say, span} from "./words.js";

const d3 = window.d3;
const CONFLICTS_MAX = 3; // the ledger names the first ones only

export function open(title, fill) {
  const dialog = document.querySelector("#sheet");
  const view = d3.select(dialog);
  view.selectAll("*").remove();
  view.append("h2").attr("id", "sheet-title").text(title);
  fill(view);
  view.append("form").attr("method", "dialog").append("button")
    .text(say("close"));
  dialog.onclick = (event) => { // a result of false would cancel the click
    if (event.target === dialog)
      dialog.close();
  };
  if (!dialog.open)
    dialog.showModal();
  else // the button that had the focus is gone
    view.select("button").node().focus();
}

export function facts(view, rows) {
  const list = view.append("dl");
  rows.filter(([, value]) => value).forEach(([name, value]) => {
    list.append("dt").text(say(name));
    list.append("dd").text(value);
  });
}

function slots(view, title, rows) {
  if (rows.length === 0)
    return;
  view.append("h3").text(say(title));
  view.append("ul").selectAll("li").data(rows).join("li").text((d) => d);
}

function portButton(view, port) {
  view.append("button").attr("class", "port").text(say("port_title", port))
    .on("click", () => showPort(port));
}

// Show the expression of an operation, with its wrong part marked. The ledger
// counts bytes.
function expression(view, op, refusals) {
  const bytes = new TextEncoder().encode(op.expression);
  const part = (from, to) => new TextDecoder().decode(bytes.slice(from, to));
  const code = view.append("code");
  if (!op.fault) {
    code.text(op.expression);
    return;
  }
  code.append("span").text(part(0, op.at));
  code.append("mark").text(part(op.at, op.at + op.size) || " ");
  code.append("span").text(part(op.at + op.size));
  view.append("p").text(refusals(op.code, op.fault));
}

const noticeText = ({notice}) =>
  notice ? say("minutes_ahead", number(notice / 60000)) : say("until_start");

// Return the facts of a quote, or of the terms of a reservation.
const termRows = (title, terms) => !terms ? [] : [[title, money(terms)],
  ["hourly", terms.hourly && money({...terms, price: terms.hourly})],
  ["notice", noticeText(terms)]];

// The sentence for a refusal explains it; below are the reservations that are
// in the way, and the next free slots.
export function showOperation(op, refusals) {
  const granted = op.code === "granted";
  const title = granted ? kindText(op)
    : op.rule ? ownerWords(op.rule) : refusals(op.code);
  open(title, (view) => {
    if (op.start)
      view.append("p").text(say("asked_for", op.operator ??
        say("unknown"), op.port, op.pad, span(op.start, op.end)));
    const {rule, name, price} = op;
    if (rule || name || price !== undefined)
      facts(view, [["port", rule?.port ?? (name && op.port)],
        [rule?.is_price || op.kind === "set_price" ? "price"
          : op.kind === "set_hours" ? "hours" : "rule",
          rule?.name ?? name],
        ["not_known", rule?.unknown],
        ["price", price !== undefined && money(op)]]);
    if (op.quote)
      facts(view, termRows("quote", op.quote));
    if (op.expression)
      expression(view, op, refusals);
    const conflicts = (op.conflicts ?? []).map((c) =>
      `${c.operator ?? say("confidential")}: ${c.pad} ${
        span(c.start, c.end)} (${say(c.state)})`);
    slots(view, "in_the_way", conflicts.length < CONFLICTS_MAX ? conflicts
      : [...conflicts, "…"]);
    slots(view, "next_free", (op.free ?? []).map((slot) =>
      `${slot.pad} ${span(slot.start, slot.end)}`));
    if (rule)
      portButton(view, rule.port);
    view.append("p").attr("class", "note").text(
      say("in_block", number(op.height)) + ", " +
      clock(op.time, true));
  });
}

export function showReservation(r) {
  open(`${r.port} ${r.pad}, ${span(r.start, r.end)}`, (view) =>
    facts(view, [["state", say(r.state)], ["operator", r.operator],
      ["aircraft", r.aircraft], ["in_doubt", r.disputed && say("disputed")],
      ...termRows("price", r.terms)]));
}

export function showForbidden({port, pad, rules}, when) {
  open(`${port} ${pad}, ${when}: ${say("forbidden")}`, (view) => {
    slots(view, "rules", rules.map(ruleText));
    view.append("p").attr("class", "note").text(say("forbidden_note"));
    portButton(view, port);
  });
}

// ---- the policy of a port ----

function clauses(view, title, policy) {
  const list = policy[title], date = (time) => portDate(policy, time);
  if (list.length === 0)
    return;
  view.append("h3").text(say(title));
  const item = view.append("ul").selectAll("li").data(list).join("li");
  item.append("p").text((d) => d.text ? ruleText(d)
    : d.name + (d.currency && ` (${d.currency})`));
  item.append("code").text((d) => d.open ?? d.when ?? d.formula);
  item.append("p").attr("class", "note").text((d) => [
    d.open && d.when && say("only_if", d.when),
    d.pad && say("only_pad", d.pad),
    d.from > Date.now() && say("from", date(d.from)),
    d.until && say(d.until > Date.now() ? "until" : "ended", date(d.until)),
    d.by_authority && say("by_authority")].filter(Boolean).join(", "));
}

const offsetAt = ({offset, changes}, time) =>
  changes.findLast(({at}) => at <= time)?.offset ?? offset;

// Return the port's offset at a time, like UTC+09:00.
function localTime(policy, time = Date.now()) {
  const minutes = offsetAt(policy, time);
  const two = (value) => String(Math.floor(value)).padStart(2, "0");
  return minutes === 0 ? "UTC" : `UTC${minutes < 0 ? "−" : "+"}${
    two(Math.abs(minutes) / 60)}:${two(Math.abs(minutes) % 60)}`;
}

// A rule's days are the port's, wherever the browser is.
const portDate = (policy, time) =>
  `${dateAt(time, offsetAt(policy, time))} ${localTime(policy, time)}`;

const weatherText = ({weather, ...policy}) =>
  ["wind", "gust", "rain", "visibility"]
  .filter((name) => name in weather)
  .map((name) => say(name, number(weather[name])))
  .concat(say("measured", portDate(policy, weather.measured))).join(", ");

// ---- the coming week ----

const HOLIDAYS_SHOWN = 4;

// Return a moment by the port's clock, like 2027-01-01T06:47:00.000Z.
const onClock = (policy, time) =>
  new Date(time + 60000 * offsetAt(policy, time)).toISOString();

// Return the open times of a pad that lie in a day.
const timesOf = (pad, [begin, end]) => pad.open
  .filter(({from, until}) => from < end && until > begin)
  .map(({from, until}) => [Math.max(from, begin), Math.min(until, end)]);

function padWeek(view, policy, pad) {
  const minute = (time) => onClock(policy, time).slice(11, 16);
  const words = (day) => timesOf(pad, day)
    .map(([from, until]) =>
      `${minute(from)}–${until === day[1] ? "24:00" : minute(until)}`)
    .concat(pad.until < day[1] ? "…" : []).join(", ") || say("week_closed");

  const table = view.append("table").attr("class", "week");
  if (pad.pad || policy.week.pads.length > 1)
    table.append("caption")
      .text(pad.pad ? say("week_pad", pad.pad) : say("week_others"));
  const row = table.append("tbody").selectAll("tr")
    .data(d3.pairs(policy.week.days)).join("tr");
  row.append("th").attr("scope", "row")
    .text(([begin]) => dayAt(begin, offsetAt(policy, begin)));

  row.append("td").append("div").attr("aria-hidden", true).selectAll("span")
    .data((day) => timesOf(pad, day)
      .map((time) => time.map(d3.scaleLinear(day, [0, 100]))))
    .join("span")
    .style("left", ([from]) => from + "%")
    .style("right", ([, until]) => 100 - until + "%");
  row.append("td").text(words);
}

function week(view, policy) {
  if (policy.week.lacking_year)
    view.append("p").attr("class", "refused")
      .text(say("lacking_year", policy.week.lacking_year));
  if (policy.hours.length + policy.rules.length === 0)
    return;
  view.append("h3").text(say("week"));
  policy.week.pads.forEach((pad) => padWeek(view, policy, pad));
  view.append("p").attr("class", "note").text(say("week_note"));
}

function nextHolidays(policy) {
  const today = onClock(policy, Date.now()).slice(0, 10);
  return [...new Set([...policy.holidays, ...policy.authority_holidays])]
    .filter((day) => day >= today).sort().slice(0, HOLIDAYS_SHOWN).join(", ");
}

// The sheet has the present policy, also while the time line shows the past.
export function showPort(port) {
  open(say("port_title", port), (view) => {
    const body = view.append("div").attr("aria-live", "polite");
    get("policies/" + encodeURIComponent(port)).then((policy) => {
      const lists = ["hours", "rules", "prices"];
      if (lists.every((list) => policy[list].length === 0))
        body.append("p").text(say("no_policy"));
      week(body, policy);
      lists.forEach((list) => clauses(body, list, policy));
      facts(body, [["notice", policy.prices.length && noticeText(policy)],
        ["local_time", localTime(policy)],
        ["holidays", nextHolidays(policy)],
        ["weather", policy.weather && weatherText(policy)]]);
    }, (error) => body.append("p").text(reason(error) || say("no_answer")));
  });
}

export function showBlock(state, block, refusals) {
  const full = state.details.get(block.height);
  const details = full?.hash.startsWith(block.hash) ? full : null;
  open(say("block_title", number(block.height), block.by ?? say("unknown")),
    (view) => {
      view.classed(markOf(block.by).colour, true);
      facts(view, [
        ["proof", say(ancestors(state, state.verifiedHash)
          .has(block.hash) ? "proof_yes" : "proof_no")],
        ["time", details && clock(details.time, true)],
        ["hash", details?.hash ?? block.hash + "…"]]);
      const rows = (details?.transactions ?? []).flatMap(
        (tx) => tx.ops.map((op) => [tx.operator, kindText(op), op.port,
          op.pad, op.name, op.start && span(op.start, op.end),
          op.code === "granted" ? ""
            : "– " + (op.rule ? ruleText(op.rule) : refusals(op.code))]
          .filter(Boolean).join(" ")));
      slots(view, "traffic", rows);
    });
}
