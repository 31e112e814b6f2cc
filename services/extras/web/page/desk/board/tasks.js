// The tasks that book flights like others, or from a file: repeat, import, and book
// again. review.js explains a task.
import {el} from "../../common/dom.js";
import {number, say, settings} from "../../common/words.js";
import {flightList} from "../flight_list.js";
import {isNight} from "../legs.js";
import {DAY, HOUR, clockOf, length} from "../local.js";
import {askPlanner, emptyOffer} from "../plan/ask.js";
import {
  boardRequest,
  button,
  checkbox,
  choiceShape,
  editorOf,
  inputField,
  scopeShape,
  seriesShape,
  stopsShape,
} from "../plan/forms.js";
import {readSchedule} from "../schedule.js";
import {routeOf} from "../setbacks.js";
import {isDropped} from "./risks.js";
/** @import {PlanFlight, PlanNote} from "#openapi" */
/** @import {Flight, FlightList} from "../flight_list.js" */
/** @import {Desk} from "../main.js" */
/** @import {Offer} from "../plan/ask.js" */
/** @import {Request} from "../plan/check.js" */
/** @import {Task} from "./review.js" */

const HORIZON_MS = 30 * DAY; // the ledger grants nothing later
const SERIES_MS = 28 * DAY; // by default, a series has four weeks
const MISSED_MS = 12 * HOUR; // an older loss is not selected by default
const MONDAY = Date.UTC(2024, 0, 1);
const MONDAY_TO_FRIDAY = 0b11111;

/**
 * @param {FlightList} list
 * @returns {string[]}
 */
export const fleetOf = (list) => [
  ...new Set(
    (list.flights ?? []).map(({legs}) => legs[0].aircraft).filter(Boolean),
  ),
];

// ---- flights with fixed times ----

/**
 * @param {Offer} offer
 * @param {...PlanFlight["status"]} wanted
 */
const countOf = ({flights}, ...wanted) =>
  flights.filter(({status}) => wanted.includes(status)).length;

/** @param {Offer} offer */
const bookedCount = (offer) =>
  countOf(offer, "same", "flown", "missed", "moved");

/**
 * @param {Desk} desk
 * @param {Flight} flight
 * @param {() => void} ask
 * @returns {Task}
 */
export function repeatTask(desk, flight, ask) {
  const [{port, start}] = flight.legs,
    clock = clockOf(port);
  const last = Date.now() + HORIZON_MS - DAY;
  let until = clock.date(Math.min(last, start + SERIES_MS));
  const request = {
    ...boardRequest("repeat", flight, "day"),
    weekdays: MONDAY_TO_FRIDAY,
    skips_days: true,
  };
  const edit = editorOf(request, ask);

  /** @param {number} i */
  const weekdayShape = (i) =>
    button(
      "weekday" + i,
      new Date(MONDAY + i * DAY).toLocaleDateString(settings.language, {
        weekday: "short",
        timeZone: "UTC",
      }),
      () => edit({weekdays: request.weekdays ^ (1 << i)}),
      {"aria-pressed": Boolean(request.weekdays & (1 << i))},
    );

  return {
    title: () => say("Repeat from {0}", clock.time(start)),
    request,
    plan: async () =>
      request.weekdays && until
        ? askPlanner(desk, {...request, last_date: Date.parse(until)})
        : emptyOffer(
            say("Choose weekdays, and a last day up to {0}.", clock.day(last)),
          ),
    fields: (offer) => [
      scopeShape(request, edit),
      el(
        "div",
        {class: "choice weekdays"},
        [...Array(7).keys()].map(weekdayShape),
      ),
      inputField(
        say("Last day"),
        {name: "until", type: "date", max: clock.date(last), value: until},
        (date) => {
          until = date;
          ask();
        },
      ),
      stopsShape(request, edit, offer),
      bookedCount(offer) > 0 &&
        el(
          "p",
          {},
          say(
            "The plan leaves out {0} of {1} flights, which you have already booked.",
            number(bookedCount(offer)),
            number(offer.flights.length),
          ),
        ),
    ],
  };
}

/**
 * @param {Desk} desk
 * @param {File | FileSystemFileHandle} file a handle is read for each plan
 * @param {() => void} chooseAgain
 * @param {() => void} ask
 * @returns {Task}
 */
export function importTask(desk, file, chooseAgain, ask) {
  const request = boardRequest("import"),
    edit = editorOf(request, ask),
    isHandle = "getFile" in file;
  const snapshot = !isHandle && file.arrayBuffer();
  let dateOrder = "",
    offersDateOrder = false;

  async function plan() {
    const bytes = await (
      isHandle ? file.getFile().then((one) => one.arrayBuffer()) : snapshot
    ).catch(/** @returns {null} */ () => null);
    if (!bytes)
      return emptyOffer(
        say(
          "The browser cannot read this file. Choose it again, or choose " +
            "another file.",
        ),
      );

    const {flights, mistakes, ignored, needsDateOrder} = await readSchedule(
      new Uint8Array(bytes),
      dateOrder,
    );
    offersDateOrder ||= needsDateOrder;
    if (needsDateOrder)
      return emptyOffer(
        say(
          "The dates in this file are ambiguous. Choose the order of day, month and year.",
        ),
      );

    const texts = mistakes.map(({row, column, text}) =>
      column
        ? say("Row {0}, column {1}: {2}", row, column, text)
        : say("Row {0}: {1}", row, text),
    );
    const offer =
      texts.length > 0
        ? emptyOffer(...texts)
        : await askPlanner(desk, {...request, flights});
    return {...offer, warnings: ignored};
  }

  /** @param {Offer} offer */
  function fields(offer) {
    const changed = countOf(offer, "changed", "differs");
    return [
      offersDateOrder &&
        choiceShape(
          {
            dmy: say("Day/month/year"),
            mdy: say("Month/day/year"),
            ymd: say("Year/month/day"),
          },
          dateOrder,
          (name) => {
            dateOrder = name;
            ask();
          },
        ),
      offer.flights.length > 0 &&
        el(
          "p",
          {key: "rows", class: "route"},
          say(
            "Rows: {0} new, {1} changed, {2} the same as when booked.",
            ...[countOf(offer, "new"), changed, bookedCount(offer)].map(
              (count) => number(count),
            ),
          ),
        ),
      (changed > 0 || countOf(offer, "left_out") > 0 || request.changes) &&
        choiceShape(
          {
            apply: say("Apply the changes"),
            keep: say("Keep the booked flights"),
            add: say("Add as further flights"),
          },
          request.changes,
          (name) => edit({changes: /** @type {Request["changes"]} */ (name)}),
        ),
      stopsShape(request, edit, offer),
    ];
  }

  return {
    title: () => say("Import {0}", file.name),
    plan,
    fields,
    retry: () =>
      !isHandle && button("plan", say("Choose the file again"), chooseAgain),
  };
}

// ---- cancelled and lost flights ----

/**
 * It opens the form that delays a flight and the rest of its day.
 * @typedef {(id: string, ms: number) => void} Delay
 */

/**
 * Describe the button for the planner's proposal to delay the later legs.
 * @param {Desk} desk
 * @param {PlanNote} note
 * @param {Delay} delay
 */
function delayShape(desk, {word, subject, other}, delay) {
  const flight =
    word === "delay" && flightList(desk).flightOf(subject.reservation);
  if (!flight) return null;

  const ms = other.start - subject.start;
  return el(
    "p",
    {},
    button(
      "delay",
      say(
        "Delay the later legs of {0} by {1}",
        flight.legs[0].aircraft,
        length(ms),
      ),
      () => delay(flight.id, ms),
      {class: "primary"},
    ),
  );
}

/**
 * @param {Desk} desk
 * @param {Flight} flight
 * @param {Delay} delay
 * @param {() => void} ask
 * @returns {Task}
 */
export function rebookTask(desk, flight, delay, ask) {
  const request = boardRequest("rebook", flight, "flight"),
    edit = editorOf(request, ask);
  return {
    title: () => say("Book again"),
    request,
    plan: () => askPlanner(desk, request),
    remedy: (note) => delayShape(desk, note, delay),
    fields: (offer) => [
      scopeShape(request, edit),
      seriesShape(request, edit),
      stopsShape(request, edit, offer),
    ],
  };
}

/**
 * True for a lost flight that the planner can book again.
 * @param {Flight} flight
 * @returns {boolean}
 */
export const isRebookable = (flight) =>
  flight.legs.length === 2 && isDropped(flight);

/**
 * Return lost flights as trips: legs of one aircraft that follow each other.
 * @param {FlightList} list
 * @param {Flight[]} unsettled
 * @returns {Flight[][]}
 */
function lostTrips(list, unsettled) {
  const lost = new Set(unsettled.filter(isRebookable));
  /** @type {Flight[][]} */
  const trips = [];
  for (const aircraft of new Set([...lost].map(({legs}) => legs[0].aircraft))) {
    const day = list
      .ofAircraft(aircraft)
      .filter((one) => lost.has(one) || !isDropped(one));
    day.forEach((flight, i) => {
      if (!lost.has(flight)) return;
      const landing = aircraft && lost.has(day[i - 1]) && day[i - 1].legs[1],
        [takeOff] = flight.legs;
      if (
        landing &&
        landing.port === takeOff.port &&
        !isNight(landing, takeOff)
      )
        trips.at(-1).push(flight);
      else trips.push([flight]);
    });
  }
  return trips.sort(([a], [b]) => a.legs[0].start - b.legs[0].start);
}

/**
 * @param {Desk} desk
 * @param {() => Flight[]} unsettled
 * @param {Delay} delay
 * @param {() => void} ask
 * @returns {Task}
 */
export function againTask(desk, unsettled, delay, ask) {
  const list = flightList(desk),
    request = boardRequest("rebook"),
    trips = () => lostTrips(list, unsettled());
  /** @type {Map<string, boolean>} */
  const ticks = new Map(); // by the id of a trip's first flight
  /** @param {Flight[]} trip */
  const isWanted = ([{id, legs}]) =>
    ticks.get(id) ?? legs[0].start > Date.now() - MISSED_MS;

  async function plan() {
    request.selected = trips()
      .filter(isWanted)
      .flat()
      .map(({id}) => ({reservation: id}));
    return request.selected.length > 0
      ? askPlanner(desk, request)
      : emptyOffer();
  }

  /** @param {Flight[]} trip */
  function tripShape(trip) {
    const [
      {
        id,
        legs: [first],
      },
    ] = trip;
    return checkbox(
      id,
      [
        el(
          "b",
          {},
          [first.aircraft, clockOf(first.port).moment(first.start)]
            .filter(Boolean)
            .join(", "),
        ),
        el("br"),
        routeOf([first, ...trip.map(({legs}) => legs[1])]),
      ],
      isWanted(trip),
      (isTicked) => {
        ticks.set(id, isTicked);
        ask();
      },
    );
  }

  return {
    title: () => say("Book again"),
    request,
    plan,
    remedy: (note) => delayShape(desk, note, delay),
    fields: (shown) => [
      el("div", {class: "stack long"}, trips().map(tripShape)),
      stopsShape(request, editorOf(request, ask), shown),
    ],
  };
}
