// A port's day as a time line, with a row for each pad. The row also has the pad's
// state, buttons and forms, which pads.js describes.
import {get} from "../../common/api.js";
import {el} from "../../common/dom.js";
import {NC_, N_, say, sayWord} from "../../common/words.js";
import {rangeAround} from "../axis.js";
import {DAY, HOUR, clockOf} from "../local.js";
import {lastKnownShape} from "../stale.js";
import {createTimeline, daysShape} from "../timeline.js";
import {createLoader} from "./loader.js";
import {barOf, movementShape} from "./movements.js";
import {field} from "./parts.js";
import {FOR_EVER, listText} from "./sentences.js";
/** @import {Pad} from "#openapi" */
/** @import {Answer} from "../../common/answers.d.ts" */
/** @import {Period} from "../../common/api.js" */
/** @import {Child} from "../../common/dom.js" */
/** @import {PortDay, PortView} from "../port.js" */
/** @import {Band, Track} from "../timeline.js" */
/** @import {Loader} from "./loader.js" */
/** @import {createPads} from "./pads.js" */

/** @typedef {Answer<"forbidden">["rules"]} Rules */

const MARGIN_MS = 3 * HOUR; // a night's work does not end at midnight
const HOURS_PAUSE_MS = 5000;
const ALL = {pad: "", ended: 1};
const TURNS = {earlier: N_("Earlier"), later: NC_("next page", "Later")};

/**
 * Return the times that a port's hours and rules forbid. A request covers 24 hours.
 * @param {string} port
 * @param {Period} period
 */
async function loadHours(port, {from, until}) {
  const answers = await Promise.all(
    [from, from + DAY].map((start) =>
      get("forbidden", {port, from: start, to: Math.min(start + DAY, until)}),
    ),
  );
  return answers.flatMap(({rules}) => rules);
}

/**
 * Return the forbidden times of a pad, in order and joined. "": those of all pads.
 * @param {Rules} rules
 * @param {string} pad
 */
function shutTimes(rules, pad) {
  /** @type {Period[]} */
  const joined = [];
  const all = rules
    .filter((rule) => !rule.pad || rule.pad === pad)
    .flatMap(({times}) => times);
  for (const {from, until} of all.sort((a, b) => a.from - b.from)) {
    const last = joined.at(-1);
    if (from <= last?.until) last.until = Math.max(last.until, until);
    else joined.push({from, until});
  }
  return joined;
}

/**
 * @param {Band["kind"]} kind
 * @param {string} text
 * @param {Period[]} periods
 * @returns {Band[]}
 */
const bandsOf = (kind, text, periods) =>
  periods.map(({from, until}) => ({kind, start: from, end: until, text}));

/**
 * Return the part of a period that has movements, the present, or a closure's start.
 * @param {Track[]} tracks
 * @param {Period} period
 */
function rangeOf(tracks, period) {
  const bars = tracks.flatMap((track) => track.bars);
  if (bars.length === 0) return period;

  const closures = tracks
    .flatMap(({bands}) => bands)
    .filter(({kind}) => kind === "closed");
  const moments = [Date.now(), ...closures.map(({start}) => start)].filter(
    (time) => period.from <= time && time < period.until,
  );
  return rangeAround(
    [...moments, ...bars.flatMap(({start, end}) => [start, end])],
    period,
  );
}

/**
 * @param {HTMLElement} root
 * @param {PortView} view
 * @param {ReturnType<typeof createPads>} pads
 */
export function createBoard(root, {port, redraw}, pads) {
  /** @type {number | null} */
  let at = null; // a time of the day; null: today, also after midnight
  let filter = ALL;
  /** @type {PortDay["next"][]} */
  let pages = []; // where each page after the first begins
  let isTurned = false; // the user has chosen a page
  /** @type {Loader<Rules>} */
  const hours = createLoader(redraw, HOURS_PAUSE_MS);
  /** @type {string | null} */
  let selected = null;
  const timeline = createTimeline(root, {
    redraw,
    onPick(id) {
      selected = id === selected ? null : id;
      redraw();
    },
  });

  /** @param {() => void} change */
  function select(change) {
    [pages, isTurned] = [[], false];
    change();
    redraw();
  }

  /** @param {number} time */
  function pickDay(time) {
    const {date} = clockOf(port);
    select(() => (at = date(time) === date(Date.now()) ? null : time));
  }

  /**
   * The filter hides no row, because each pad needs its state and its actions.
   * @param {Pad} pad
   * @param {PortDay} day
   * @param {Rules} rules
   * @returns {Track}
   */
  function trackOf(pad, day, rules) {
    const always = {from: 0, until: FOR_EVER};
    const unknown =
      day.onlyPad && day.onlyPad !== pad.name
        ? [always]
        : [
            {...always, until: day.known.from},
            {...always, from: day.known.until},
          ];
    const {takenUntil} = pads.trafficAt(pad, day);
    const taken = takenUntil ? [{from: Date.now(), until: takenUntil}] : [];
    return {
      name: say("Pad {0}", pad.name),
      attributes: {"data-pad": pad.name},
      head: pads.headShape(pad, day),
      foot: pads.footShape(pad, day),
      bars: day.movements
        .filter((one) => one.pad === pad.name)
        .map((one) => barOf(one, day.isStale)),
      bands: [
        ...bandsOf(
          "shut",
          say("outside the hours"),
          shutTimes(rules, pad.name),
        ),
        ...bandsOf(
          "closed",
          say(NC_("pad", "closed")),
          day.isStale ? [] : pad.open ? pads.closures(pad) : [always],
        ),
        ...bandsOf("unknown", say("not shown"), unknown),
        ...bandsOf("stay", "", taken),
      ],
    };
  }

  /** @param {PortDay} day */
  const filterShape = (day) => [
    field(
      N_("Pads"),
      el(
        "select",
        {
          name: "shown",
          oninput: ({target}) =>
            select(() => (filter = {...filter, pad: target.value})),
        },
        el("option", {value: ""}, say("All")),
        day.port.pads.map(({name}) =>
          el("option", {value: name, selected: name === filter.pad}, name),
        ),
      ),
    ),
    el(
      "label",
      {class: "check"},
      el("input", {
        type: "checkbox",
        name: "ended",
        checked: filter.ended === 1,
        onchange: ({target}) =>
          select(() => (filter = {...filter, ended: Number(target.checked)})),
      }),
      say("Also those that have ended"),
    ),
  ];

  /**
   * Describe the tools for a day that has more movements than one answer.
   * @param {PortDay} day
   * @param {boolean} isCurrent
   */
  function pager(day, isCurrent) {
    /**
     * @param {string} name
     * @param {PortDay["next"][]} next
     */
    const button = (name, next) =>
      el(
        "button",
        {
          type: "button",
          "data-page": name,
          "aria-disabled": !next,
          onclick() {
            if (next && isCurrent) [pages, isTurned] = [next, true];
            redraw();
          },
        },
        sayWord(TURNS, name),
      );
    const hasPages = Boolean(day.next) || pages.length > 0;
    return (
      (hasPages || filter !== ALL) &&
      el(
        "div",
        {key: "pager", class: "row pager"},
        filterShape(day),
        hasPages && [
          el(
            "p",
            {class: "message warn"},
            say(
              "A busy day: this is page {0}, in order of time.",
              pages.length + 1,
            ),
          ),
          button("earlier", pages.length > 0 && pages.slice(0, -1)),
          button("later", day.next && [...pages, day.next]),
        ],
      )
    );
  }

  /**
   * Say what the board covers. A phone's list has no axis and no bands that show it.
   * @param {PortDay} day
   * @param {Period[]} shut
   */
  function coverShape({known, period, ended_since: since}, shut) {
    const clock = clockOf(port);
    return el(
      "p",
      {key: "cover", id: "port-cover", class: "note"},
      known.from <= period.from
        ? say("Shown until {0}.", clock.moment(known.until))
        : say("Shown: {0}.", clock.span(known.from, known.until)),
      shut.length > 0 && [
        " ",
        say(
          "Outside the hours: {0}.",
          listText(
            shut.map(
              ({from, until}) => `${clock.time(from)}–${clock.time(until)}`,
            ),
          ),
        ),
      ],
      since > period.from && [
        " ",
        say(
          "Reservations that ended before {0} may be missing here. The flight log lists them all.",
          clock.moment(since),
        ),
      ],
    );
  }

  /**
   * @param {PortDay} day
   * @param {boolean} isCurrent
   * @returns {Child}
   */
  function shape(day, isCurrent) {
    const clock = clockOf(port);
    const label = clock.withZone(
      say("Movements on {0}", clock.day(day.from)),
      day.from,
    );
    // A busy today opens at the page that has the present.
    if (
      isCurrent &&
      at === null &&
      !isTurned &&
      day.next?.start <= Date.now()
    ) {
      pages = [...pages, day.next];
      queueMicrotask(redraw);
    }

    const {period} = day;
    const loaded = hours.get(JSON.stringify(period), () =>
      loadHours(port, period),
    );
    const rules = (loaded.isCurrent && loaded.data) || [];
    pads.follow(day);
    const tracks = day.port.pads.map((pad) => trackOf(pad, day, rules));
    const chosen = day.movements.find((one) => one.reservation === selected);

    return el(
      "section",
      {key: "board", id: "port-board", class: "stack"},
      el(
        "div",
        {class: "bar"},
        pads.toolsShape(day),
        el("h3", {}, label),
        daysShape(clock, clock.dayOf(at ?? Date.now()), pickDay),
        timeline.zoomShape(),
      ),
      pads.wholeShape(day),
      pager(day, isCurrent),
      el(
        "div",
        {
          key: "picture",
          id: "port-pads",
          "aria-busy": !isCurrent || Boolean(day.isStale),
        },
        timeline.shape({
          label,
          clock,
          day,
          range: rangeOf(tracks, period),
          tracks,
          selected,
        }),
      ),
      el(
        "div",
        {key: "chosen", id: "port-movement", role: "status"},
        chosen
          ? [lastKnownShape(day.isStale), movementShape(chosen)]
          : day.movements.length === 0 &&
              day.comingUntil > 0 &&
              el("p", {}, say("No movements.")),
      ),
      coverShape(
        day,
        shutTimes(rules, "").filter(({until}) => until > Date.now()),
      ),
    );
  }

  const isEarly = () =>
    Date.now() < clockOf(port).dayOf(Date.now()).from + MARGIN_MS;

  return {
    shape,
    drawn: timeline.drawn,
    renew: hours.renew,
    stop: hours.stop,
    // Return the parameters for /api/v1/days.
    query: () => ({
      before: at === null && isEarly() ? MARGIN_MS : 0,
      after: MARGIN_MS,
      ...(at !== null && {at}),
      ...(filter.pad && {pad: filter.pad}),
      ended: filter.ended,
      ...pages.at(-1),
    }),
  };
}
