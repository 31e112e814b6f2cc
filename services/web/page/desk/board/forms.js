// The fields and the booking that the board's tasks share.
import {el} from "../../common/dom.js";
import {say} from "../../common/words.js";
import {flightList} from "../flight_list.js";
import {flightsOf, ownLength} from "../turnaround.js";
import {loadTimetable} from "./timetable.js";
/** @import {Attributes, Child} from "../../common/dom.js" */
/** @import {Row} from "../flight_list.js" */
/** @import {Desk} from "../main.js" */
/** @import {Setting} from "./place.js" */
/** @import {NewFlight, Plan} from "./plan.js" */

/**
 * take(text) gets each input: null if that is not valid.
 * @param {string} label
 * @param {Attributes & {name: string}} attributes
 * @param {(text: string | null) => void} take
 * @returns {Child}
 */
export const inputField = (label, {value, ...attributes}, take) =>
  el(
    "label",
    {key: attributes.name, class: "field"},
    el("span", {}, label),
    el("input", {
      ...attributes,
      "data-value": value,
      oninput: ({target}) => take(target.validity.valid ? target.value : null),
    }),
  );

/**
 * @param {string} name
 * @param {Child} label
 * @param {boolean} checked
 * @param {(isChecked: boolean) => void} take
 * @returns {Child}
 */
export const checkbox = (name, label, checked, take) =>
  el(
    "label",
    {key: name, class: "tick"},
    el("input", {
      name,
      type: "checkbox",
      checked,
      onchange: ({target}) => take(target.checked),
    }),
    el("span", {}, label),
  );

/**
 * @param {string} name
 * @param {Child} label
 * @param {() => void} onclick
 * @param {Attributes} [more]
 * @returns {Child}
 */
export const button = (name, label, onclick, more) =>
  el("button", {key: name, name, type: "button", onclick, ...more}, label);

/**
 * Describe buttons of which one is pressed.
 * @param {Record<string, string>} labels by name
 * @param {string} chosen
 * @param {(name: string) => void} take
 * @returns {Child}
 */
export const choiceShape = (labels, chosen, take) =>
  el(
    "div",
    {class: "choice"},
    Object.entries(labels).map(([name, label]) =>
      button(name, label, () => take(name), {"aria-pressed": name === chosen}),
    ),
  );

/**
 * Return a function that changes a form, and asks for a new plan.
 * @template {object} Form
 * @param {Form} form
 * @param {() => void} ask
 * @returns {(changes: Partial<Form>) => void}
 */
export const editorOf = (form, ask) => (changes) => {
  Object.assign(form, changes);
  ask();
};

/**
 * Return a flight like a booked one.
 * @param {Row[]} legs
 * @returns {NewFlight}
 */
export const flightLike = ([takeOff, landing]) => ({
  aircraft: takeOff.aircraft,
  from: takeOff.port,
  fromPad: takeOff.pad,
  to: landing.port,
  toPad: landing.pad,
  takesOtherPads: true,
  usualPads: [takeOff.pad, landing.pad],
  departure: takeOff.start,
  arrival: landing.start,
  // A landing's own length can be a guess of the server, or include a turnaround.
  slots: [ownLength(takeOff), Math.min(ownLength(takeOff), ownLength(landing))],
});

/**
 * Warn that flights like these lose what only perch-wallet can book.
 * @param {Row[]} legs
 * @returns {string[]}
 */
export const plainWarnings = (legs) =>
  legs.some((leg) => leg.tier > 0 || leg.alternate_port)
    ? [
        say(
          "The new flights get no priority and no alternate. Those need perch-wallet.",
        ),
      ]
    : [];

/**
 * The user's word on the time between flights. Return
 *   settingFor(flights): a promise of all that their planning needs
 *   shape(plan): the boxes that concern this plan
 * @param {Desk} desk
 * @param {() => void} ask
 */
export function createStops(desk, ask) {
  const form = {holdsNights: false, isCarried: false},
    edit = editorOf(form, ask);
  return {
    /**
     * @param {NewFlight[]} flights
     * @returns {Promise<Setting>}
     */
    settingFor: async (flights) => ({
      ...form,
      flightsOf: (aircraft) => flightsOf(flightList(desk), aircraft),
      timetable: await loadTimetable(
        flights.flatMap(({from, to, departure, arrival}) => [
          {port: from, start: departure},
          {port: to, start: arrival},
        ]),
      ),
    }),
    /** @param {Plan} plan */
    shape: ({hasNight, hasJump}) => [
      (hasNight || form.holdsNights) &&
        checkbox(
          "night",
          say(
            "Over night, the aircraft is carried away or in its dock: hold no pad",
          ),
          !form.holdsNights,
          (isAway) => edit({holdsNights: !isAway}),
        ),
      hasJump &&
        checkbox(
          "carried",
          say("The aircraft is carried from its landing to its take-off"),
          form.isCarried,
          (isCarried) => edit({isCarried}),
        ),
    ],
  };
}
