// The tasks that begin with flights which exist, or with a file: delay, repeat, book
// again, import, confirm, and the rest of a job. review.js explains a task.
import {el} from "../../common/dom.js";
import {groupBy} from "../../common/lists.js";
import {number, say, settings} from "../../common/words.js";
import {flightList} from "../flight_list.js";
import {DAY, HOUR, MINUTE, clockOf, length, loadClock} from "../local.js";
import {readSchedule} from "../schedule.js";
import {hitLeg, routeOf, setbackText} from "../setbacks.js";
import {flightsOf, isPlanned} from "../turnaround.js";
import {unhex} from "../wire.js";
import {planDelay, restOfDay} from "./delay.js";
import {
  button,
  checkbox,
  choiceShape,
  createStops,
  editorOf,
  flightLike,
  inputField,
  plainWarnings,
} from "./forms.js";
import {planFlights} from "./place.js";
import {OPS_MAX, about, emptyPlan, isNight} from "./plan.js";
import {isDropped, lostFlights} from "./risks.js";
import {searchTrips} from "./search.js";
import {HORIZON_MS, loadTimetable} from "./timetable.js";
/** @import {Flight, FlightList, Row} from "../flight_list.js" */
/** @import {Desk} from "../main.js" */
/** @import {Job} from "./job.js" */
/** @import {NewFlight, Plan} from "./plan.js" */
/** @import {Task} from "./review.js" */

const DELAY_MS_MAX = 12 * HOUR;
const SERIES_MS = 27 * DAY; // by default, a series has four weeks
const MONDAY = Date.UTC(2024, 0, 1);

/** @param {string} text */
const refused = (text) => ({...emptyPlan(), obstacles: [text]});

/**
 * @param {FlightList} list
 * @returns {string[]}
 */
export const fleetOf = (list) => [
  ...new Set(
    (list.flights ?? []).map(({legs}) => legs[0].aircraft).filter(Boolean),
  ),
];

// ---- delay ----

/**
 * @param {FlightList} list
 * @param {Row[]} rows
 * @param {number} by
 */
async function planMoves(list, rows, by) {
  const days = fleetOf(list).map((aircraft) =>
    flightsOf(list, aircraft)
      .flat()
      .sort((a, b) => a.start - b.start),
  );
  const timetable = await loadTimetable(rows);
  return planDelay({days, moving: new Set(rows), by, timetable});
}

/**
 * @param {Desk} desk
 * @param {Flight} flight
 * @param {number} ms
 * @param {() => void} ask
 * @returns {Task & {add: (ms: number) => void}}
 */
export function delayTask(desk, {id}, ms, ask) {
  const list = flightList(desk),
    form = {minutes: String(ms / MINUTE), scope: "aircraft"},
    edit = editorOf(form, ask);
  const [opened] = list.flightOf(id).legs;
  const seen = new Map(
    list.flights.flatMap(({legs}) => legs).map((row) => [row.reservation, row]),
  );
  /** @param {Row} row */
  const hasMoved = (row) =>
    row.start !== (seen.get(row.reservation) ?? row).start;
  const by = () => Number(form.minutes) * MINUTE;
  const most = DELAY_MS_MAX / MINUTE;

  async function plan() {
    if (!by() || Math.abs(by()) > DELAY_MS_MAX)
      return refused(
        say(
          "Enter whole minutes, up to {0}. With a minus, the flights go earlier.",
          most,
        ),
      );
    const {aircraft, port, start} = opened;
    const period = {
      from: start,
      until: (await loadClock(port)).dayOf(start).until,
    };
    const flights = (
      form.scope === "fleet" ? fleetOf(list) : [aircraft]
    ).flatMap((one) => restOfDay(flightsOf(list, one), period));
    const rows = flights.filter((legs) => legs.every(isPlanned)).flat();

    // A colleague may have entered the same delay, also from another flight.
    const moved = [list.rowOf(opened.reservation) ?? opened, ...rows].find(
      hasMoved,
    );
    if (moved)
      return refused(
        about(
          seen.get(moved.reservation),
          say(
            "This flight was moved to {0} meanwhile. To delay it further, close this form, and begin again.",
            clockOf(moved.port).time(moved.start),
          ),
        ),
      );
    return rows.length > 0
      ? planMoves(list, rows, by())
      : refused(
          say(
            "No later flight of this day can move. A flight that is cleared or flown keeps its time.",
          ),
        );
  }

  return {
    title: () => say("Delay from {0}", clockOf(opened.port).time(opened.start)),
    label: () => say("Sign and move"),
    plan,
    add: (more) => edit({minutes: String((by() + more) / MINUTE)}),
    fields: ({better, obstacles}) => [
      el(
        "div",
        {class: "row"},
        inputField(
          say("Minutes"),
          {
            name: "minutes",
            type: "number",
            min: -most,
            max: most,
            value: form.minutes,
          },
          (minutes) => edit({minutes}),
        ),
        choiceShape(
          {aircraft: opened.aircraft, fleet: say("Whole fleet")},
          form.scope,
          (scope) => edit({scope}),
        ),
      ),
      obstacles.length > 0 &&
        form.scope !== "fleet" &&
        fleetOf(list).length > 1 &&
        el(
          "p",
          {class: "note"},
          say("If your own aircraft are in the way, delay the whole fleet."),
        ),
      Boolean(better) &&
        button(
          "better",
          say(
            "The pads are free with {0}: take that",
            (better < 0 ? "−" : "+") + length(Math.abs(better)),
          ),
          () => edit({minutes: String(better / MINUTE)}),
        ),
    ],
  };
}

// ---- flights with fixed times ----

/**
 * Sort wanted flights into those that are booked, those that seem to be booked and
 * moved since, and new ones. Each booked flight stands for one wanted flight.
 * @param {FlightList} list
 * @param {NewFlight[]} flights
 */
function findBooked(list, flights) {
  /** @type {Set<Flight>} */
  const used = new Set();
  /**
   * @param {NewFlight} wanted
   * @param {number} within ms
   */
  function take({aircraft, from, to, departure}, within) {
    const found = list
      .ofAircraft(aircraft)
      .find(
        (one) =>
          !used.has(one) &&
          !isDropped(one) &&
          one.legs[0].port === from &&
          one.legs[1]?.port === to &&
          Math.abs(one.legs[0].start - departure) <= within &&
          !isNight(one.legs[0], {port: from, start: departure}) &&
          !isNight({start: departure}, one.legs[0]),
      );
    return found && used.add(found);
  }
  const open = flights.filter((wanted) => !take(wanted, 0));
  return {open, moved: open.filter((wanted) => take(wanted, DELAY_MS_MAX))};
}

/**
 * Book flights at their times, and none twice. Return {plan(flights), shape(plan)}.
 * @param {Desk} desk
 * @param {() => void} ask
 * @param {boolean} [isExact] only a flight at the same time counts as booked
 */
function createFixed(desk, ask, isExact = false) {
  const stops = createStops(desk, ask),
    form = {booksSimilar: isExact},
    edit = editorOf(form, ask);
  let hasSimilar = false;

  /** @param {NewFlight[]} flights */
  async function plan(flights) {
    const setting = await stops.settingFor(flights);
    const {open, moved} = findBooked(flightList(desk), flights);
    const skipped = form.booksSimilar ? [] : moved;
    const made = planFlights(
      open.filter((one) => !skipped.includes(one)),
      setting,
    );
    hasSimilar = !isExact && moved.length > 0;
    made.warnings.unshift(
      ...skipped.map((one) =>
        about(
          {...one, movement: "departure", port: one.from, start: one.departure},
          say(
            "Left out: the aircraft has this route at another time, so this " +
              "flight was probably booked and then moved.",
          ),
        ),
      ),
    );
    if (open.length < flights.length)
      made.warnings.unshift(
        say(
          "Booked already, and left out: {0} of {1}.",
          number(flights.length - open.length),
          number(flights.length),
        ),
      );
    return made;
  }

  /** @param {Plan} shown */
  const shape = (shown) => [
    stops.shape(shown),
    hasSimilar &&
      checkbox(
        "similar",
        say("Flights that seem moved are further flights: book them, too"),
        form.booksSimilar,
        (booksSimilar) => edit({booksSimilar}),
      ),
  ];
  return {plan, shape};
}

/**
 * Return a flight so many days later, at the same time on its first port's clock.
 * @param {NewFlight} flight
 * @param {number} days
 */
function daysLater(flight, days) {
  const clock = clockOf(flight.from),
    time = clock.time(flight.departure);
  const date = new Date(Date.parse(clock.date(flight.departure)) + days * DAY)
    .toISOString()
    .slice(0, 10);
  const departure = clock.at(date, time);
  return {
    ...flight,
    departure,
    arrival: departure + flight.arrival - flight.departure,
    isShifted: clock.time(departure) !== time,
  };
}

/**
 * @param {Desk} desk
 * @param {Flight} flight
 * @param {() => void} ask
 * @returns {Task}
 */
export function repeatTask(desk, {legs}, ask) {
  const list = flightList(desk),
    fixed = createFixed(desk, ask);
  const [{aircraft, port, start}] = legs,
    clock = clockOf(port);
  const last = Date.now() + HORIZON_MS - DAY;
  const form = {
    scope: "aircraft",
    weekdays: [true, true, true, true, true, false, false],
    until: clock.date(Math.min(last, start + SERIES_MS + DAY)),
  };
  const edit = editorOf(form, ask);

  function models() {
    if (form.scope === "flight") return [legs];
    const period = {...clock.dayOf(start), from: start};
    return (form.scope === "fleet" ? fleetOf(list) : [aircraft]).flatMap(
      (one) =>
        restOfDay(
          list
            .ofAircraft(one)
            .filter((own) => own.legs.length === 2 && !isDropped(own))
            .map((own) => own.legs),
          period,
        ),
    );
  }

  async function plan() {
    const day = Date.parse(clock.date(start)),
      today = Date.parse(clock.date(Date.now()));
    const offsets = [];
    for (
      let at = Math.max(day + DAY, today);
      at <= Date.parse(form.until);
      at += DAY
    )
      if (form.weekdays[((at - MONDAY) / DAY) % 7])
        offsets.push((at - day) / DAY);
    if (offsets.length === 0)
      return refused(
        say("Choose weekdays, and a last day up to {0}.", clock.day(last)),
      );

    const repeated = models();
    await Promise.all(repeated.map(([leg]) => loadClock(leg.port)));
    const flights = offsets.flatMap((days) =>
      repeated.map((own) => daysLater(flightLike(own), days)),
    );
    const made = await fixed.plan(flights);
    made.warnings.push(...plainWarnings(repeated.flat()));
    for (const one of flights.filter(({isShifted}) => isShifted))
      made.warnings.push(
        about(
          {...one, port: one.from, start: one.departure},
          say("The clocks skip its usual time on this day, so it is later."),
        ),
      );
    return made;
  }

  /**
   * @param {boolean} isOn
   * @param {number} i
   */
  const weekdayShape = (isOn, i) =>
    button(
      "weekday" + i,
      new Date(MONDAY + i * DAY).toLocaleDateString(settings.language, {
        weekday: "short",
        timeZone: "UTC",
      }),
      () => edit({weekdays: form.weekdays.map((old, j) => old !== (i === j))}),
      {"aria-pressed": isOn},
    );

  return {
    title: () => say("Repeat from {0}", clock.time(start)),
    label: () => say("Sign and book"),
    plan,
    fields: (shown) => [
      choiceShape(
        {
          flight: say("This flight"),
          aircraft: say("Rest of its day"),
          fleet: say("Whole fleet"),
        },
        form.scope,
        (scope) => edit({scope}),
      ),
      el("div", {class: "choice weekdays"}, form.weekdays.map(weekdayShape)),
      inputField(
        say("Last day"),
        {name: "until", type: "date", max: clock.date(last), value: form.until},
        (until) => edit({until}),
      ),
      fixed.shape(shown),
    ],
  };
}

/**
 * @param {Desk} desk
 * @param {File} file
 * @param {() => void} ask
 * @returns {Task}
 */
export function importTask(desk, file, ask) {
  const fixed = createFixed(desk, ask),
    bytes = file.arrayBuffer();

  async function plan() {
    const {flights, mistakes} = await readSchedule(new Uint8Array(await bytes));
    if (mistakes.length === 0)
      return fixed.plan(
        flights.map((one) => ({...one, slots: [one.slot, one.slot]})),
      );
    const obstacles = mistakes.map(({row, column, text}) =>
      column
        ? say("Row {0}, column {1}: {2}", row, column, text)
        : say("Row {0}: {1}", row, text),
    );
    return {...emptyPlan(), obstacles};
  }

  return {
    title: () => say("Import {0}", file.name),
    label: () => say("Sign and book"),
    plan,
    fields: fixed.shape,
  };
}

// ---- lost flights ----

/**
 * Return the lost flights as trips: legs of one aircraft that follow each other.
 * @param {FlightList} list
 * @returns {Flight[][]}
 */
export function lostTrips(list) {
  /** @type {Flight[][]} */
  const trips = [];
  for (const flights of fleetOf(list).map(list.ofAircraft)) {
    const lost = new Set(lostFlights(flights));
    const day = flights.filter((one) => lost.has(one) || !isDropped(one));
    day.forEach((flight, i) => {
      if (!lost.has(flight)) return;
      const landing = lost.has(day[i - 1]) && day[i - 1].legs[1],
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
 * Return the different reasons for which flights were lost.
 * @param {Flight[]} flights
 * @returns {string[]}
 */
export const reasonsOf = (flights) => [
  ...new Set(flights.map((flight) => setbackText(hitLeg(flight)))),
];

/**
 * @param {Desk} desk
 * @param {() => void} ask
 * @returns {Task}
 */
export function againTask(desk, ask) {
  const list = flightList(desk),
    stops = createStops(desk, ask);
  /** @type {Set<string>} */
  const unwanted = new Set(); // by the id of a trip's first flight

  async function plan() {
    const lost = lostTrips(list).filter(([{id}]) => !unwanted.has(id));
    const trips = lost.map((trip) => trip.map(({legs}) => flightLike(legs)));
    const setting = await stops.settingFor(trips.flat());
    const found = searchTrips(trips, setting);
    const made = planFlights(found.filter(Boolean).flat(), setting);
    made.warnings.unshift(
      ...lost
        .filter((_, i) => !found[i])
        .map(([{legs}]) =>
          about(
            legs[0],
            say(
              "Left out: no pads are free between the aircraft's other legs. Delay its later legs, and book again.",
            ),
          ),
        ),
      ...plainWarnings(lost.flat().flatMap(({legs}) => legs)),
    );
    return made;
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
          `${first.aircraft}, ${clockOf(first.port).moment(first.start)}`,
        ),
        el("br"),
        routeOf([first, ...trip.map(({legs}) => legs[1])]),
      ],
      !unwanted.has(id),
      (isWanted) => {
        unwanted[isWanted ? "delete" : "add"](id);
        ask();
      },
    );
  }

  return {
    title: () => say("Book again"),
    label: () => say("Sign and book"),
    plan,
    fields: (shown) => [
      el("div", {class: "stack long"}, lostTrips(list).map(tripShape)),
      stops.shape(shown),
    ],
  };
}

// ---- held flights, and the rest of a job ----

/**
 * @param {FlightList} list
 * @returns {Row[]}
 */
export const heldRows = (list) =>
  (list.flights ?? [])
    .map(({legs}) => legs[0])
    .filter(({state}) => state === "held");

/**
 * @param {Desk} desk
 * @returns {Task}
 */
export const confirmTask = (desk) => ({
  title: () => say("Confirm all"),
  label: () => say("Sign and confirm"),
  fields: () => null,
  async plan() {
    const rows = heldRows(flightList(desk));
    const parts = groupBy(rows, (row) =>
      Math.floor(rows.indexOf(row) / OPS_MAX),
    );
    return {
      ...emptyPlan(),
      batches: [...parts.values()].map((part) => ({
        purpose: {},
        steps: part.map((leg) => ({
          name: "confirm",
          leg,
          fields: {reservation: unhex(leg.reservation), version: leg.version},
        })),
      })),
    };
  },
});

/**
 * Plan the rest of a stopped job. A step whose outcome is unknown may have taken
 * effect, so flights that are booked or moved are left out.
 * @param {Desk} desk
 * @param {Job} job
 * @param {() => void} ask
 * @returns {Task}
 */
export function restTask(desk, {title, batches, done}, ask) {
  const list = flightList(desk),
    fixed = createFixed(desk, ask, true);
  const purposes = batches.slice(done).map(({purpose}) => purpose),
    [{by, flights}] = purposes;
  const rest = {title: () => title, isRest: true};
  if (!by && !flights) return {...confirmTask(desk), ...rest};

  const unmoved = () =>
    purposes
      .flatMap(({moves}) => moves)
      .flatMap(({reservation: id, start}) =>
        (list.flightOf(id)?.legs ?? []).filter(
          (row) =>
            row.reservation === id && row.start === start && isPlanned(row),
        ),
      );
  const wanted = () =>
    purposes
      .flatMap((one) => one.flights)
      .map((one) => ({...one, takesOtherPads: !one.row}));
  return {
    ...rest,
    label: () => (by ? say("Sign and move") : say("Sign and book")),
    plan: () => (by ? planMoves(list, unmoved(), by) : fixed.plan(wanted())),
    fields: fixed.shape,
  };
}
