// The aircraft at the shown ports: their list, and their description for the map.
import {get} from "../common/api.js";
import {el, fill} from "../common/dom.js";
import {operatorName, portName} from "../common/names.js";
import {isLarge} from "../common/view.js";
import {N_, NC_, clock, say, sayWord} from "../common/words.js";
import {fleetOf} from "./fleet_state.js";
/** @import {Reservation} from "#openapi" */
/** @import {MapAircraft} from "../common/map.js" */
/** @import {NetworkState} from "../common/model.js" */

const ROWS_MAX = 100;
const ORIGINS_MAX = 100; // a page asks for no more in its whole life

const DOINGS = {
  emergency: N_("Emergency declared"),
  no_pad: N_("No pad to land on"),
  overdue: NC_("aircraft", "Overdue"),
  no_slot: N_("No regular slot"),
  overstay: N_("Slot is over"),
  maybe: NC_("aircraft", "May be in the air"),
  holding: N_("Waiting to land"),
  landing: N_("Cleared to land"),
  taking_off: N_("Cleared to take off"),
  flying: N_("In flight"),
  waiting: N_("Waiting to take off"),
  on_pad: NC_("aircraft", "On the pad"),
  booked: NC_("aircraft", "Next take-off"),
};

/** @type {Map<string, MapAircraft["origin"]>} */
const origins = new Map(); // by the id of a take-off; undefined: not known

/**
 * Return the take-off of a landing. The page has not seen one from before it was
 * opened, so it asks the server once. A later drawing has the answer.
 * @param {NetworkState} state
 * @param {Reservation} landing
 * @param {number} now
 * @returns {MapAircraft["origin"]}
 */
function originOf(state, {reservation, pair}, now) {
  const takeOff = state.reservations.get(pair);
  if (takeOff) return {port: takeOff.port, time: now};
  if (state.flights.has(reservation)) return state.flights.get(reservation);

  if (
    pair &&
    !origins.has(pair) &&
    origins.size < ORIGINS_MAX &&
    !isLarge(state)
  ) {
    origins.set(pair, undefined);
    get(`flights/${pair}`).then(
      ({flight: {port, start, change}}) =>
        origins.set(pair, {port, time: change?.time ?? start}),
      () => {}, // the server has started since the take-off
    );
  }
  return origins.get(pair);
}

/**
 * @param {NetworkState} state
 * @param {number} now
 * @returns {MapAircraft[]}
 */
export function describeFleet(state, now) {
  const withoutPad = new Set(state.ports.flatMap((port) => port.without_pad));

  return fleetOf(state.reservations, withoutPad, now).map((craft) => ({
    ...craft,
    name: craft.r.aircraft || operatorName(craft.r.operator) || "?",
    text: sayWord(DOINGS, craft.doing),
    origin: craft.isInAir ? originOf(state, craft.r, now) : undefined,
  }));
}

/**
 * @param {NetworkState} state
 * @param {MapAircraft} craft
 */
function routeText(state, {r, isInAir, origin}) {
  const place = `${portName(r.port)} ${r.pad}`;
  if (isInAir) return `${origin ? portName(origin.port) : ""} → ${place}`;
  const landing = r.movement === "departure" && state.reservations.get(r.pair);
  return landing ? `${place} → ${portName(landing.port)}` : place;
}

/**
 * @param {HTMLElement} list
 * @param {NetworkState} state
 * @param {MapAircraft[]} fleet
 * @param {(r: Reservation) => void} onChoose
 */
export function drawFleet(list, state, fleet, onChoose) {
  /** @param {MapAircraft} craft */
  const rowShape = (craft) =>
    el(
      "li",
      {key: craft.r.reservation, class: craft.colour},
      el(
        "button",
        {onclick: () => onChoose(craft.r)},
        el("b", {class: "cut"}, craft.name),
        el("strong", {}, craft.text),
        el("span", {}, routeText(state, craft)),
        !craft.isOnPad && el("time", {}, clock(craft.r.start)),
      ),
    );

  fill(
    list,
    fleet.length > 0
      ? fleet.slice(0, ROWS_MAX).map(rowShape)
      : el(
          "li",
          {class: "empty"},
          say("No aircraft is in use at these ports."),
        ),
  );
}
