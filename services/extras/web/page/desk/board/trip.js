// The task "Next leg": each port that the user names adds a leg from where the
// aircraft will be. Several aircraft can get their legs before one confirmation.
import {loadPorts} from "../../common/api.js";
import {el} from "../../common/dom.js";
import {pairs} from "../../common/lists.js";
import {fullName, learn, portName} from "../../common/names.js";
import {say} from "../../common/words.js";
import {MINUTE, clockOf, loadClock} from "../local.js";
import {askPlanner, emptyOffer} from "../plan/ask.js";
import {
  boardRequest,
  button,
  createAlternate,
  editorOf,
  inputField,
  portNamed,
  searchPorts,
  stopsShape,
} from "../plan/forms.js";
import {errorText} from "../signing.js";
import {travelTime} from "../speed.js";
/** @import {PlanWish, Port} from "#openapi" */
/** @import {Desk} from "../main.js" */
/** @import {Task} from "./review.js" */

/**
 * @typedef {object} Trip
 * @property {string} aircraft
 * @property {string[]} route the names of its ports
 * @property {string} date on the clock of the first port
 * @property {string} time of the first take-off; "": as soon as possible
 * @property {number} landed start of the landing before it, or 0
 * @property {string} [rounds] the text of its field, like the next two; null: not valid
 * @property {string} [ground] minutes from a landing to the next take-off
 * @property {string} [travel] minutes of each leg; "": by its distance
 * @property {string} [alternate] a port for each leg that lands elsewhere
 */

const ROUNDS_MAX = 50;
const GROUND_MINUTES = "15";

/** @param {Trip} trip */
const isRound = ({route}) => route.length > 1 && route[0] === route.at(-1);

/** @param {Trip} trip */
const isValid = (trip) =>
  trip.date &&
  trip.ground &&
  trip.travel !== null &&
  (trip.rounds || !isRound(trip));

/**
 * @param {Trip} trip
 * @returns {Promise<PlanWish[]>}
 */
async function legsOf(trip) {
  const {aircraft, route, date, time, landed} = trip;
  const ports = new Map(
    (await loadPorts(route)).map((port) => [port.name, port]),
  );
  const clock = await loadClock(route[0]),
    ground = Number(trip.ground) * MINUTE;
  const alternate = await portNamed(trip.alternate);
  let departure = time
    ? clock.at(date, time)
    : Math.ceil(
        Math.max(clock.at(date, "00:00"), Date.now(), landed + ground) / MINUTE,
      ) * MINUTE;

  return Array.from({length: (isRound(trip) && Number(trip.rounds)) || 1})
    .flatMap(() => pairs(route))
    .map(([from, to]) => {
      const travel =
        Number(trip.travel) * MINUTE ||
        travelTime(aircraft, ports.get(from), ports.get(to));
      const halves = [
        {port: from, start: departure},
        {port: to, start: departure + travel},
      ];
      departure += travel + ground;
      return {
        aircraft,
        halves,
        alternate_port: alternate === to ? "" : alternate,
      };
    });
}

/**
 * A field and buttons for ports. add(names): the user has chosen these.
 * @param {(names: string[]) => void} add
 * @param {() => void} redraw
 */
function createPicker(add, redraw) {
  /** @type {Port[]} */
  let found = [];
  let sought = "",
    problem = "";
  /** @param {string} text */
  const wordsOf = (text) =>
    text
      .normalize("NFKC")
      .split(/[,>\u3001]/)
      .map((word) => word.trim());
  /** @param {Error} error */
  const fail = (error) => (problem = errorText(error));

  /** @param {string} text */
  async function look(text) {
    [sought, problem] = [text, ""];
    const ports = await searchPorts(wordsOf(text).at(-1));
    ports.forEach((port) => learn("port", port));
    if (sought === text) found = ports;
  }

  /**
   * @param {HTMLInputElement} field
   * @param {string} [picked] in place of the field's last name
   */
  async function take(field, picked) {
    const words = wordsOf(field.value)
      .slice(0, picked ? -1 : undefined)
      .filter(Boolean);
    const names = await Promise.all(words.map(portNamed));
    if (words.length > 0 && !field.value) return; // an earlier Enter has taken them
    add([...names, picked].filter(Boolean));
    field.value = "";
    if (sought) await look("");
  }

  /** @param {Promise<void>} action */
  const show = (action) => action.catch(fail).then(redraw);
  show(look(""));

  return (/** @type {string} */ label) =>
    el(
      "div",
      {key: "picker", class: "stack picker"},
      inputField(
        label,
        {
          name: "ports",
          type: "search",
          autocomplete: "off",
          placeholder: say("Names with commas, then Enter"),
          onkeydown({key, isComposing, target}) {
            if (key === "Enter" && !isComposing) show(take(target));
          },
        },
        (text) => show(look(text)),
      ),
      problem && el("p", {class: "message bad", role: "alert"}, problem),
      el(
        "div",
        {class: "choice"},
        found.map((port) =>
          el(
            "button",
            {
              key: port.name,
              "data-stop": port.name,
              onclick: ({currentTarget}) =>
                show(
                  take(
                    currentTarget.closest(".picker").querySelector("input"),
                    port.name,
                  ),
                ),
            },
            fullName(port),
          ),
        ),
      ),
    );
}

/**
 * open(trip) turns to another aircraft, and keeps the trips of the others.
 * @param {Desk} desk
 * @param {Trip} first
 * @param {() => void} ask
 * @param {() => void} redraw
 * @returns {Task & {open: (trip: Trip) => void}}
 */
export function tripTask(desk, first, ask, redraw) {
  const request = {...boardRequest("book"), searches: true};
  /** @type {Trip} */
  let trip = {...first, ground: GROUND_MINUTES, rounds: "1", travel: ""};
  const trips = new Map([[trip.aircraft, trip]]);

  /** @param {Partial<Trip>} changes */
  function edit(changes) {
    Object.assign(trip, changes);
    ask();
  }
  /** @param {string[]} names */
  const add = (names) => edit({route: [...trip.route, ...names]});
  const pickerShape = createPicker(add, redraw);
  const alternateShape = createAlternate(
    "trip-alternates",
    (alternate) => edit({alternate}),
    redraw,
  );

  async function plan() {
    const own = [...trips.values()].filter(({route}) => route.length > 1);
    const mistakes = own
      .filter((one) => !isValid(one))
      .map(({aircraft}) =>
        say(
          "{0}: enter a day, whole minutes from 1 to 1440, and up to {1} rounds.",
          aircraft,
          ROUNDS_MAX,
        ),
      );
    if (mistakes.length > 0 || own.length === 0) return emptyOffer(...mistakes);

    const flights = (await Promise.all(own.map(legsOf))).flat();
    const offer = await askPlanner(desk, {...request, flights});
    // The soonest time cannot be later than wished, but a closure is news.
    const notes = offer.notes.filter(
      ({word, subject, closed_until}) =>
        word !== "later" || closed_until || trips.get(subject?.aircraft)?.time,
    );
    return {...offer, notes};
  }

  /**
   * @param {"ground" | "travel" | "rounds"} name
   * @param {string} label
   * @param {number} max
   */
  const numberField = (name, label, max) =>
    inputField(
      label,
      {
        name,
        type: "number",
        min: 1,
        max,
        value: trip[name],
        placeholder: name === "travel" ? say("auto") : null,
      },
      (text) => edit({[name]: text}),
    );

  const routeShape = () =>
    trip.route.length > 0 && [
      el(
        "p",
        {key: "route", class: "route", role: "status"},
        trip.route.map(portName).join(" → "),
        trip.route.length === 1 && " → …",
      ),
      el(
        "div",
        {key: "route", class: "choice"},
        trip.route.length > 1 &&
          !isRound(trip) &&
          button("back", say("Return"), () => add([trip.route[0]])),
        button("undo", say("Remove the last port"), () =>
          edit({route: trip.route.slice(0, -1)}),
        ),
      ),
    ];

  const timesShape = () =>
    el(
      "div",
      {key: trip.aircraft, class: "row times"},
      inputField(
        say("Day"),
        {name: "date", type: "date", max: "2099-12-31", value: trip.date},
        (date) => edit({date}),
      ),
      inputField(
        trip.time
          ? clockOf(trip.route[0]).withZone(
              say("Take-off"),
              Date.parse(trip.date),
            )
          : say("Take-off: the soonest"),
        {name: "time", type: "time", value: trip.time},
        (time) => edit({time: time ?? ""}),
      ),
      numberField("travel", say("Flight, min"), 1440),
      numberField("ground", say("Turnaround, min"), 1440),
      isRound(trip) && numberField("rounds", say("Rounds"), ROUNDS_MAX),
      alternateShape(trip.alternate ?? ""),
    );

  return {
    title: () => say("Next legs of {0}", trip.aircraft),
    plan,
    open(next) {
      const {ground, rounds, date, time} = trip;
      const isFirst = !next.landed && !trip.landed;
      trip = trips.get(next.aircraft) ?? {
        ...next,
        ground,
        rounds,
        travel: "",
        ...(isFirst && {date, time}),
      };
      trips.set(trip.aircraft, trip);
    },
    fields: (shown) => [
      pickerShape(
        trip.route.length > 0
          ? say("Where does it fly next?")
          : say("Where does it start?"),
      ),
      routeShape(),
      trip.route.length > 0 && timesShape(),
      stopsShape(request, editorOf(request, ask), shown),
    ],
  };
}
