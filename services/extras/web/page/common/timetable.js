// The timetable of the pads for the next hour. It moves with time.
import {classes, el, fill, sizeOf} from "./dom.js";
import {percentOf, ticks} from "./geometry.js";
import {groupBy, pairs} from "./lists.js";
import {
  fullName,
  isolated,
  operatorName,
  portName,
  shortName,
} from "./names.js";
import {
  NC_,
  clock,
  countdown,
  isParked,
  ruleText,
  isStopped,
  stopReason,
  say,
  settings,
  span,
  isVacated,
  stateName,
  stateText,
} from "./words.js";
/** @import {Named} from "./names.js" */
/** @import {Pad, Reservation} from "#openapi" */
/** @import {Period} from "./api.js" */
/** @import {ForbiddenRule, NetworkState} from "./model.js" */

/**
 * @typedef {{begin: number, now: number, end: number, percent: (time: number)
 *   => number}} Axis
 */

/**
 * @typedef {Period & {port: string, pad: string, rules: ForbiddenRule[]}}
 *   ForbiddenPart
 */

const BEFORE_MS = 4 * 60 * 1000;
const MINUTE = 60 * 1000;
const NARROW = 420; // a narrower picture covers half an hour
const SLOTS = 0.7; // part of the width that the pads' names leave
const TICK = 45; // width of a time

const ROWS_VISIBLE = 16; // more than pictures.css has room for
const ROWS_ALL = 64; // with more rows, those stay empty
const NEAR_ROWS = 8; // that are further than this from the visible ones

/** @type {WeakMap<HTMLElement, number>} */
const scrolled = new WeakMap(); // by picture: its part above the visible rows

const ON_PAD = ["occupied", "overstay", "contingent"];

/**
 * An aircraft can stay on a pad after its time.
 * @param {Reservation} r
 * @param {number} now
 */
const endOf = (r, now) =>
  ON_PAD.includes(r.state) && !isVacated(r) ? Math.max(now, r.end) : r.end;

/**
 * @param {number} from
 * @param {number} until
 * @param {Axis} axis
 */
const stretch = (from, until, {percent}) => ({
  left: Math.max(0, percent(from)) + "%",
  right: Math.max(0, 100 - percent(until)) + "%",
});

/** @param {Reservation} r */
const who = (r) =>
  r.aircraft || operatorName(r.operator) || say("a confidential reservation");

/**
 * @param {Reservation} r
 * @param {number} now
 */
function slotText(r, now) {
  if (r.state === "cleared") return `${who(r)} ${countdown(r.until - now)}`;
  return isParked(r) || r.emergency ? `${who(r)} ${stateText(r)}` : who(r);
}

/**
 * @param {Reservation} r
 * @param {number} now
 */
const describe = (r, now) =>
  [
    portName(r.port),
    r.pad,
    span(r.start, r.end),
    stateText(r),
    who(r),
    r.state === "cleared" ? countdown(r.until - now) : "",
    r.disputed ? say("a port reports that it is on the ground there") : "",
  ]
    .filter(Boolean)
    .join(", ");

/**
 * Return why nothing is cleared on the pad now, or "".
 * @param {Pad} pad
 * @param {number} now
 * @returns {string}
 */
export function padOutage(pad, now) {
  if (isStopped(pad))
    return `${say(NC_("pad", "stopped"))}: ${stopReason(pad)}`;
  if (pad.blocked) return say("blocked");
  if (!pad.open || pad.closures.some((c) => c.from <= now && now < c.until))
    return say(NC_("pad", "closed"));
  return pad.unusable && now < pad.unusable_until
    ? `${say("unusable")}: ${pad.unusable}`
    : "";
}

/** @param {Pad} pad */
const standingText = ({standing}) =>
  standing
    ? [say(NC_("pad", "occupied")), standing.aircraft]
        .filter(Boolean)
        .join(": ")
    : "";

/**
 * Return why the pad is not free now, apart from its reservations, or "".
 * @param {Pad} pad
 * @param {number} now
 */
const padState = (pad, now) => padOutage(pad, now) || standingText(pad);

/**
 * Return the time at which the first of a port's pads opens: `now` if one is open.
 * @param {Pad[]} pads
 * @param {number} now
 * @returns {number}
 */
export const closedUntil = (pads, now) =>
  pads.length === 0
    ? now
    : Math.min(
        ...pads.map(({open, closures}) =>
          [...closures]
            .sort((a, b) => a.from - b.from)
            .reduce(
              (end, {from, until}) =>
                from <= end ? Math.max(end, until) : end,
              open ? now : Infinity,
            ),
        ),
      );

/**
 * Describe the times in which a pad is out of service. A stop, a fault, or the
 * staff's report of an aircraft has no end.
 * @param {Pad} pad
 * @param {Axis} axis
 */
function outageShapes(pad, axis) {
  const {begin, now, end} = axis;
  const closed = say(NC_("pad", "closed"));
  const lasting = padOutage({...pad, closures: []}, now);
  const outages = lasting
    ? [{from: begin, until: end, text: lasting}]
    : pad.closures.map(({from, until, reason}) => ({
        from,
        until,
        text: reason ? `${closed}: ${isolated(reason)}` : closed,
      }));
  if (!lasting && pad.standing?.by_person)
    outages.push({
      from: pad.standing.time,
      until: end,
      text: standingText(pad),
    });

  return outages
    .filter(({from, until}) => from < end && until > begin)
    .map(({from, until, text}) =>
      el(
        "div",
        {class: "outage", title: text, style: stretch(from, until, axis)},
        el("span", {}, text),
      ),
    );
}

/**
 * @param {Axis} axis
 * @param {number} width
 */
function axisShape({begin, now, end, percent}, width) {
  const minutes = (end - begin) / MINUTE;
  const step =
    [10, 15, 20].find((wanted) => wanted * width * SLOTS >= minutes * TICK) ??
    30;
  /** @param {number} time */
  const at = (time) => ({left: percent(time) + "%"});

  return el(
    "div",
    {class: "axis", "aria-hidden": true},
    ticks(begin, end, step, settings.utc)
      .filter((time) => percent(time) > 2 && percent(time) < 90)
      .map((time) =>
        el(
          "span",
          {key: time, class: "tick", style: at(time)},
          el("b", {}, clock(time)),
        ),
      ),
    el("span", {class: "now", style: at(now)}),
  );
}

/**
 * @param {Reservation} r
 * @param {Axis} axis
 * @param {(r: Reservation) => void} onChoose
 */
function slotShape(r, {now, percent}, onChoose) {
  const left = Math.max(0, percent(r.start));
  const width = Math.max(0.4, Math.min(100, percent(endOf(r, now))) - left);
  const text = describe(r, now);

  return el(
    "button",
    {
      key: r.reservation,
      class: classes("slot", isVacated(r) ? "confirmed" : r.state),
      style: {left: left + "%", width: width + "%"},
      "aria-label": text,
      title: text,
      onclick: () => onChoose(r),
    },
    slotText(r, now),
  );
}

// ---- forbidden times ----

/** @type {WeakMap<ForbiddenRule[], Map<string, ForbiddenPart[]>>} */
const cuts = new WeakMap(); // by a port's rules: the parts of each pad

/**
 * Return the forbidden times of a pad as parts that do not overlap, each with
 * all rules that forbid it.
 * @param {ForbiddenRule[]} all
 * @param {string} port
 * @param {string} pad
 * @returns {ForbiddenPart[]}
 */
function cut(all, port, pad) {
  const own = all.filter((rule) => rule.pad === "" || rule.pad === pad);
  const edges = [
    ...new Set(
      own.flatMap((rule) =>
        rule.times.flatMap(({from, until}) => [from, until]),
      ),
    ),
  ].sort((a, b) => a - b);
  return pairs(edges)
    .map(([from, until]) => ({
      port,
      pad,
      from,
      until,
      rules: own.filter((rule) =>
        rule.times.some((time) => time.from <= from && from < time.until),
      ),
    }))
    .filter((part) => part.rules.length > 0);
}

/**
 * @param {NetworkState} state
 * @param {{port: string, name: string}} pad
 */
function forbiddenParts(state, {port, name}) {
  const rules = state.forbidden.get(port);
  if (!rules) return [];
  if (!cuts.has(rules)) cuts.set(rules, new Map());
  const pads = cuts.get(rules);
  if (!pads.has(name)) pads.set(name, cut(rules, port, name));
  return pads.get(name);
}

/**
 * @param {ForbiddenPart} part
 * @param {Axis} axis
 * @param {(part: ForbiddenPart, when: string) => void} onChoose
 */
function forbiddenShape(part, axis, onChoose) {
  const {begin, end} = axis;
  const {port, pad, from, until, rules} = part;
  const words = rules.map(ruleText).join("; ");
  // The page has only the times near the picture, so it names no others.
  const when =
    (from > begin ? clock(from) : "…") +
    "–" +
    (until < end ? clock(until) : "…");
  const text = `${portName(port)} ${pad}, ${when}, ${say("forbidden by a rule")}. ${words}`;

  return el(
    "button",
    {
      class: "forbidden",
      "aria-label": text,
      title: text,
      style: stretch(from, until, axis),
      onclick: () => onChoose(part, when),
    },
    el("span", {}, words),
  );
}

// ---- the picture ----

/**
 * @param {HTMLElement} root
 * @param {NetworkState} state
 * @param {number} now
 * @param {{showPort: (port: string) => void, showReservation: (r: Reservation)
 *   => void, showForbidden?: (part: ForbiddenPart, when: string) => void}}
 *   sheets the functions that explain a click
 * @param {number} [minutes] the time ahead, if it must not depend on the width
 */
export function drawTimetable(root, state, now, sheets, minutes) {
  const {width} = sizeOf(root);
  const end = now + (minutes ?? (width < NARROW ? 30 : 60)) * MINUTE;
  const begin = now - BEFORE_MS;
  const axis = {begin, now, end, percent: percentOf(begin, end)};

  const pads = state.ports.flatMap((port) =>
    port.pads.map((pad, i) => ({
      port: port.name,
      named: port,
      first: i === 0,
      ...pad,
    })),
  );
  const shown = groupBy(
    [...state.reservations.values()].filter(
      (r) => r.start < end && endOf(r, now) > begin && r.state !== "waitlisted",
    ),
    (r) => r.port + " " + r.pad,
  );

  const {horizon} = state.view; // it comes into view if the server stops answering
  const top = (scrolled.get(root) ?? 0) * pads.length;

  /**
   * @param {Pad & {port: string, named: Named, first: boolean}} pad
   * @param {number} i
   */
  function row(pad, i) {
    const key = pad.port + " " + pad.name;
    const isNear =
      pads.length <= ROWS_ALL ||
      (i >= top - NEAR_ROWS && i < top + ROWS_VISIBLE + NEAR_ROWS);
    const forbidden = (isNear ? forbiddenParts(state, pad) : []).filter(
      (part) => part.from < end && part.until > begin,
    );

    return el(
      "div",
      {key, class: classes("pad", pad.first && "first")},
      el(
        "button",
        {
          class: "name",
          title: say("Rules and prices of {0}", fullName(pad.named)),
          onclick: () => sheets.showPort(pad.port),
        },
        el("span", {}, shortName(pad.named)),
        ` ${pad.name}`,
        el("i", {class: "unseen"}, ` ${padState(pad, now)}`.trimEnd()),
      ),
      el(
        "div",
        {class: "slots"},
        horizon < end &&
          el(
            "div",
            {class: "outage", style: stretch(horizon, end, axis)},
            el("span", {}, say("not loaded")),
          ),
        isNear && outageShapes(pad, axis),
        forbidden.map((part) =>
          forbiddenShape(part, axis, sheets.showForbidden),
        ),
        isNear &&
          shown
            .get(key)
            ?.map((r) => slotShape(r, axis, sheets.showReservation)),
      ),
    );
  }

  root.onscroll = () => scrolled.set(root, root.scrollTop / root.scrollHeight);
  fill(
    root,
    pads.length === 0 &&
      state.view.total === 0 &&
      el("p", {class: "empty"}, say("This network has no ports.")),
    el("div", {class: "rows"}, axisShape(axis, width), pads.map(row)),
  );
}

/**
 * Explain the timetable in `root`: its colours in a list, and the forbidden
 * time that has the focus in a note.
 * @param {HTMLElement} root
 * @param {HTMLElement} list
 * @param {HTMLElement} note
 */
export function explainTimetable(root, list, note) {
  const looks = [
    "held",
    "confirmed",
    "cleared",
    "occupied",
    "overstay",
    ...(root.querySelector(".forbidden") ? ["forbidden"] : []),
  ];
  fill(
    list,
    looks.map((look) =>
      el(
        "li",
        {},
        el("i", {class: "slot " + look}),
        el(
          "span",
          {},
          look === "overstay"
            ? `${stateName(look)}, ${say("emergency")}`
            : look === "forbidden"
              ? say("forbidden by a rule")
              : stateName(look),
        ),
      ),
    ),
  );
  fill(note, root.querySelector(".forbidden:focus")?.title);
}
