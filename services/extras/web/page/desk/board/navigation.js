// What the board shows: a day or a week, the flights that match the search, and the
// chosen flight. Its marks lead to the flights that are off screen.
import {el, fill} from "../../common/dom.js";
import {profileOf} from "../../common/names.js";
import {NC_, N_, number, say} from "../../common/words.js";
import {isOnPad, isUnfinished} from "../legs.js";
import {clockOf, ownClock} from "../local.js";
import {button, choiceShape} from "../plan/forms.js";
import {createTimeline, daysShape} from "../timeline.js";
import {axisOf, isWithin, outsideOf, weekOf} from "./period.js";
import {matcherOf} from "./search.js";
/** @import {Period} from "../../common/api.js" */
/** @import {Child} from "../../common/dom.js" */
/** @import {Side} from "../axis.js" */
/** @import {Flight, FlightList} from "../flight_list.js" */
/** @import {Track} from "../timeline.js" */
/** @import {Effect} from "./effect.js" */

/**
 * @typedef {object} Options
 * @property {() => void} redraw
 * @property {() => Effect[][]} drafts
 * @property {() => boolean} leaveFlight the user goes elsewhere; false: the form of the
 *   chosen flight is at work, so that flight stays chosen
 * @property {(id: string) => void} onPick
 * @property {(id: string, ms: number, isStep: boolean) => void} onShift
 */

const FRAME_REM = 10.6; // the rows' heads, the padding of #board, and a scroll bar

/** @type {[Side, string, string][]} */
const MARKS = [
  ["earlier", "←", N_("Earlier: {0}")],
  ["above", "↑", N_("Above: {0}")],
  ["below", "↓", N_("Below: {0}")],
  ["later", "→", N_("Later: {0}")],
];

/** @param {Flight[]} among */
const nextOf = (among) =>
  among.find(({legs}) => isUnfinished(legs.at(-1)) && !isOnPad(legs.at(-1))) ??
  among.findLast(({legs}) => legs.some(isUnfinished));

/**
 * @param {Flight[]} flights
 * @param {Period} period
 */
const flightsIn = (flights, period) =>
  flights.filter(({legs}) => isWithin(legs, period));

/**
 * @param {HTMLElement} root
 * @param {FlightList} list
 * @param {Options} options
 */
export function createNavigation(root, list, options) {
  const {redraw, drafts, leaveFlight, onPick, onShift} = options;
  // Until the user chooses them, the board follows today and its next flight.
  /** @type {{date?: string, id?: string}} */
  const chosen = {};
  let isWeek = false,
    query = "";
  /** @type {Partial<Record<Side, Flight[]>>} */
  let outside = {}; // the flights before and after the drawn range
  /** @type {Child} */
  let marks = null;
  const timeline = createTimeline(root, {
    redraw,
    onPick,
    onShift,
    onScroll: drawMarks,
    onDay(ms) {
      isWeek = false;
      showDay(ms);
      root.querySelector("#board [name=one-day]").focus();
    },
  });

  const flights = () => list.flights ?? [];
  const isSearching = () => query.trim() !== "";
  const matcher = () =>
    matcherOf(query, (port) => profileOf("port", port)?.display_name);

  function matching() {
    const matches = matcher();
    return flights().filter(({legs}) => matches(legs));
  }

  /** The board has the clock of its first flight's port. */
  function clock() {
    const port = flights()[0]?.legs[0].port ?? drafts()[0]?.[0].port;
    return port ? clockOf(port) : ownClock();
  }

  /**
   * Return the day that is shown, or the first day of the week. If today has no flight,
   * it is the day of the next flight. A search also goes back to its last flight.
   */
  function day() {
    const {at, dayOf} = clock(),
      today = dayOf(Date.now());
    if (chosen.date) return dayOf(at(chosen.date, "12:00"));

    const found = matching();
    const flight =
      list.flightOf(chosen.id) ??
      nextOf(flightsIn(found, today)) ??
      nextOf(found) ??
      (isSearching() ? found.at(-1) : undefined);
    const start = flight?.legs[0].start ?? Date.now();
    return chosen.id || isSearching() || start > today.from
      ? dayOf(start)
      : today;
  }

  /**
   * Return what the board draws. A search hides neither the chosen flight, nor the
   * warnings about any flight `inRange`.
   */
  function view() {
    const first = day(),
      week = isWeek ? weekOf(clock(), first) : undefined,
      picked = list.flightOf(chosen.id);
    const range = week
      ? {from: first.from, until: week.at(-1).until}
      : axisOf(
          clock(),
          first,
          [...flights().map(({legs}) => legs), ...drafts()],
          Date.now(),
          picked?.legs[0].start,
        );
    const matches = matcher(),
      found = flights().filter((one) => one === picked || matches(one.legs)),
      shown = flightsIn(found, range);
    return {
      day: first,
      week,
      range,
      matches,
      found,
      shown,
      inRange: flightsIn(flights(), range),
      selected:
        picked ?? nextOf(shown) ?? (isSearching() ? shown.at(-1) : undefined),
    };
  }

  /** @typedef {ReturnType<typeof view>} BoardView */

  // ---- the user's choices ----

  /**
   * Choose a flight. The board moves only if that flight is outside its range.
   * @param {string} id
   */
  function choose(id) {
    const {day: first, inRange} = view();
    const isHere = inRange.some((one) => one.id === id);
    Object.assign(chosen, {
      id,
      date: isHere ? clock().date(first.from) : undefined,
    });
  }

  /** @param {number} ms */
  function showDay(ms) {
    if (leaveFlight()) chosen.id = undefined;
    chosen.date = clock().date(ms);
    redraw();
  }

  /** @param {string} name */
  function setSpan(name) {
    // The day view goes to the flight that the user has chosen in the week.
    chosen.date = isWeek && chosen.id ? undefined : clock().date(day().from);
    isWeek = name === "week";
    redraw();
  }

  /** @param {string} text */
  function search(text) {
    query = text;
    if (leaveFlight()) chosen.id = undefined;
    if (view().shown.length === 0 && matching().length > 0)
      chosen.date = undefined;
    redraw();
  }

  /** @param {Flight} flight */
  function goTo({id, legs}) {
    if (!isWithin(legs, view().range)) showDay(legs[0].start);
    timeline.reveal(id);
  }

  // ---- drawing ----

  /** @param {BoardView} view */
  function titleShape({day: {from}, week}) {
    const {day: dayText, neededZone} = clock();
    return el(
      "h2",
      {},
      dayText(from),
      week && " – " + dayText(week.at(-1).from),
      " ",
      el("small", {}, neededZone(from)),
    );
  }

  /** @param {BoardView} view */
  const controlsShape = (view) => [
    titleShape(view),
    daysShape(clock(), view.day, showDay, isWeek),
    choiceShape(
      {"one-day": say(NC_("view", "Day")), week: say(NC_("view", "Week"))},
      isWeek ? "week" : "one-day",
      setSpan,
    ),
    el("input", {
      key: "search",
      name: "search",
      type: "search",
      autocomplete: "off",
      spellcheck: "false",
      "aria-label": say("Search flights"),
      placeholder: say("Aircraft, port or id"),
      oninput: ({target}) => search(target.value),
      onkeydown({key, isComposing}) {
        if (key === "Enter" && !isComposing && selectedId())
          onPick(selectedId());
      },
    }),
    !isWeek && timeline.zoomShape(),
  ];

  const selectedId = () => view().selected?.id;

  /** Return why no flight is shown. */
  function emptyText() {
    if (!isSearching())
      return isWeek
        ? say("You have no flight in this week.")
        : say("You have no flight on this day.");
    return matching().length > 0
      ? say("Only flights on other days match your search.")
      : say("No flight matches your search.");
  }

  /**
   * @param {BoardView} view
   * @param {Track[]} tracks
   */
  function pictureShape({day: first, week, range, found, selected}, tracks) {
    const rem = parseFloat(getComputedStyle(document.documentElement).fontSize),
      pixels = root.querySelector("#board")?.clientWidth || innerWidth / 2;
    outside = outsideOf(found, range);
    return [
      el(
        "div",
        {
          key: "marks",
          id: "off-screen",
          role: "group",
          "aria-label": say("Flights that are off screen"),
        },
        marks,
      ),
      tracks.length > 0 &&
        timeline.shape({
          label: say(NC_("heading", "My flights")),
          clock: clock(),
          day: first,
          week,
          range,
          room: Math.max(pixels / rem - FRAME_REM, FRAME_REM),
          tracks,
          selected: selected?.id,
        }),
    ];
  }

  /** Each mark counts the flights on its side, and leads to the nearest one. */
  function drawMarks() {
    const scrolled = timeline.offScreen();
    marks = MARKS.map(([side, arrow, text]) => {
      const hidden = [
        ...(scrolled.get(side) ?? []).map(({id}) => list.flightOf(id)),
        ...(outside[side] ?? []),
      ].filter(Boolean);
      if (side in outside)
        hidden.sort((a, b) => a.legs[0].start - b.legs[0].start);
      const nearest = hidden.at(["earlier", "above"].includes(side) ? -1 : 0);
      return (
        nearest &&
        button(side, say(text, number(hidden.length)), () => goTo(nearest), {
          "data-arrow": arrow,
        })
      );
    });
    fill(root.querySelector("#off-screen"), marks);
  }

  addEventListener("resize", redraw);
  return {
    chosen,
    clock,
    day,
    view,
    choose,
    showDay,
    isSearching,
    controlsShape,
    emptyText,
    pictureShape,
    /** Call this after each fill(). */
    drawn() {
      timeline.drawn();
      drawMarks();
    },
  };
}
