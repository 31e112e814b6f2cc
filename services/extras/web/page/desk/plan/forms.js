// The fields that the forms of requests share.
import {failure, get} from "../../common/api.js";
import {el} from "../../common/dom.js";
import {fullName} from "../../common/names.js";
import {say} from "../../common/words.js";
/** @import {Port} from "#openapi" */
/** @import {Attributes, Child} from "../../common/dom.js" */
/** @import {Flight} from "../flight_list.js" */
/** @import {Offer} from "./ask.js" */
/** @import {Request} from "./check.js" */

const PORTS_SHOWN = 12;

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

// ---- parts of a request ----

/** @typedef {(changes: Partial<Request>) => void} Edit */

/**
 * Return a request of the board, which may move a stop to a free pad.
 * @param {Request["action"]} action
 * @param {Flight} [flight] the first selected flight
 * @param {Request["scope"]} [scope]
 * @returns {Request}
 */
export const boardRequest = (action, flight, scope) => ({
  action,
  changes_pads: true,
  ...(flight && {selected: [{reservation: flight.id}], scope}),
});

/**
 * @param {Request} request
 * @param {Edit} edit
 * @returns {Child}
 */
export const scopeShape = ({action, scope}, edit) =>
  choiceShape(
    {
      flight: say("This flight"),
      day: say("Rest of its day"),
      // One aircraft cannot fly the day of a whole fleet.
      ...(action !== "reassign" && {fleet: say("Whole fleet")}),
    },
    scope,
    (name) => edit({scope: /** @type {Request["scope"]} */ (name)}),
  );

/**
 * @param {Request} request
 * @param {Edit} edit
 * @returns {Child}
 */
export const seriesShape = (request, edit) =>
  checkbox(
    "series",
    say("Also on later days"),
    Boolean(request.is_series),
    (is_series) => edit({is_series}),
  );

/**
 * Describe the boxes for the time between flights, as far as they concern an offer.
 * @param {Request} request
 * @param {Edit} edit
 * @param {Offer} offer
 * @returns {Child}
 */
export const stopsShape = (request, edit, offer) => [
  (offer.has_night || request.holds_nights) &&
    checkbox(
      "night",
      say(
        "Over night, the aircraft is carried away or in its dock: hold no pad",
      ),
      !request.holds_nights,
      (isAway) => edit({holds_nights: !isAway}),
    ),
  (offer.has_jump || request.allows_jumps) &&
    checkbox(
      "carried",
      say("The aircraft is carried from its landing to its take-off"),
      Boolean(request.allows_jumps),
      (allows_jumps) => edit({allows_jumps}),
    ),
];

/**
 * @param {boolean} isCarried
 * @param {(isCarried: boolean) => void} take
 * @returns {Child}
 */
export const carriedShape = (isCarried, take) =>
  checkbox(
    "carried",
    say(
      "The aircraft is carried away before and after this flight: hold no pad",
    ),
    isCarried,
    take,
  );

// ---- ports ----

/**
 * @param {string} search
 * @returns {Promise<Port[]>}
 */
export const searchPorts = async (search) =>
  (await get("ports", {...(search && {search}), limit: PORTS_SHOWN})).ports;

/**
 * Return the name of the port that the user means by a text, or "" for no text.
 * @param {string} text
 * @returns {Promise<string>}
 */
export async function portNamed(text) {
  if (!text) return "";
  const ports = await searchPorts(text);
  if (ports.length === 0)
    throw failure("not_found", () => say("No port has the name {0}.", text));
  return (ports.find(({name}) => name === text) ?? ports[0]).name;
}

/**
 * A browser hides each suggestion that lacks the typed text, letter by letter.
 * @param {Port} port
 * @param {string} typed
 */
function optionShape(port, typed) {
  const name = fullName(port);
  const hasText = !typed || name.toLowerCase().includes(typed.toLowerCase());
  return el(
    "option",
    {value: port.name},
    hasText ? name : `${typed} → ${name}`,
  );
}

/**
 * Return a function that describes the field for a flight's alternate.
 * @param {string} id of its list of ports
 * @param {(text: string) => void} take
 * @param {() => void} redraw
 * @returns {(value: string) => Child}
 */
export function createAlternate(id, take, redraw) {
  /** @type {Port[]} */
  let found = [];
  /** @param {string} text */
  async function suggest(text) {
    found = await searchPorts(text).catch(() => found);
    redraw();
  }

  return (value) => [
    inputField(
      say("Alternate port"),
      {
        name: "alternate",
        list: id,
        autocomplete: "off",
        placeholder: say("optional"),
        value,
        onfocus: () => suggest(""),
      },
      (text) => {
        take(text.trim());
        suggest(text.trim());
      },
    ),
    el(
      "datalist",
      {id},
      found.map((port) => optionShape(port, value)),
    ),
  ];
}
