// Fields and messages that the parts of the owner's view share.
import {el} from "../../common/dom.js";
import {operatorName} from "../../common/names.js";
import {say} from "../../common/words.js";
/** @import {Reservation} from "#openapi" */
/** @import {Period} from "../../common/api.js" */
/** @import {Attributes, Child} from "../../common/dom.js" */
/** @import {Clock} from "../local.js" */
/** @import {EncodedOp} from "../wire.js" */

/**
 * A sentence, and the name of the field that it is about.
 * @typedef {{field: string | null, text: string}} Problem
 */

/**
 * The result of reading a form, or a part of it.
 * @typedef {object} Reading
 * @property {Problem} [problem]
 * @property {EncodedOp[]} [ops]
 * @property {string} [expression]
 */

/**
 * @template Values
 * @typedef {ReturnType<typeof bind<Values>>} Inputs
 */

/**
 * @param {string} text
 * @returns {number}
 */
export const byteCount = (text) => new TextEncoder().encode(text).length;

/**
 * @param {string} text
 * @returns {string}
 */
export const oneLine = (text) => text.trim().replace(/\s+/g, " ");

/**
 * The ledger takes no text with one of these (shared/wire/text.c), and half a
 * character has no encoding.
 * @param {string} text
 * @returns {boolean}
 */
export const hasHidden = (text) =>
  /[\p{Cc}\p{Surrogate}\p{Default_Ignorable_Code_Point}\ufff9-\ufffb]/u.test(
    text,
  );

/**
 * Return what a form says in place of operations.
 * @param {string | null} field
 * @param {string} text
 * @returns {Reading}
 */
export const problem = (field, text) => ({problem: {field, text}});

/**
 * @param {string} mood
 * @param {...Child} content
 * @returns {Child}
 */
export const message = (mood, ...content) =>
  el("div", {class: `message stack ${mood}`}, content);

export {errorText} from "../signing.js";

/**
 * label: a marked text. It is also the key, so a field outlasts a change of
 * language.
 * @param {string} label
 * @param {Child} control
 * @returns {Child}
 */
export const field = (label, control) =>
  el(
    "label",
    {class: "field", key: label},
    el("span", {}, say(label)),
    control,
  );

/**
 * Return functions that describe inputs for the values of an object. wrong: the
 * name of the field that the element #port-problem is about.
 * @template Values
 * @param {Values} values
 * @param {() => void} redraw
 * @param {string} [wrong]
 */
export function bind(values, redraw, wrong) {
  /**
   * @param {keyof Values} name
   * @param {(input: HTMLInputElement) => string | number} read
   */
  const common = (name, read) => ({
    name,
    "aria-invalid": name === wrong ? true : null,
    "aria-describedby": name === wrong ? "port-problem" : null,
    /** @param {{target: HTMLInputElement}} event */
    oninput({target}) {
      Object.assign(values, {[name]: read(target)});
      redraw();
    },
  });
  /** @param {keyof Values} name */
  const typed = (name) => ({
    ...common(name, (input) => input.value),
    autocomplete: "off",
    autocapitalize: "off",
    spellcheck: "false",
  });

  return {
    /**
     * @param {keyof Values} name
     * @param {Attributes} [more]
     */
    text: (name, more) =>
      el("input", {...typed(name), value: values[name], ...more}),
    /** @param {keyof Values} name */
    area: (name) =>
      el("textarea", {...typed(name), rows: 3}, String(values[name])),
    /**
     * options: [value, text] of each.
     * @param {keyof Values} name
     * @param {string[][]} options
     * @param {Attributes} [more]
     */
    select: (name, options, more) =>
      el(
        "select",
        {...common(name, (select) => select.value), ...more},
        options.map(([value, text]) =>
          el(
            "option",
            {key: value, value, selected: value === values[name]},
            text,
          ),
        ),
      ),
    /**
     * The value is 0 for an empty field, and NaN for an incomplete one. A
     * browser reports no input while a date is incomplete. A field shows a
     * value that the user has not typed only if it gets a new key.
     * @param {keyof Values} name
     * @param {Clock} clock
     * @param {number} [key]
     */
    moment(name, clock, key) {
      const time = Number(values[name]);
      const attributes = common(name, ({value, validity}) =>
        validity.badInput
          ? NaN
          : value
            ? clock.at(value.split("T")[0], value.split("T")[1])
            : 0,
      );
      /** @param {{target: HTMLInputElement}} event */
      const check = (event) => event.target.value || attributes.oninput(event);
      return el("input", {
        ...attributes,
        key,
        onkeyup: check,
        onblur: check,
        type: "datetime-local",
        max: "2099-12-31T23:59",
        value: time > 0 ? `${clock.date(time)}T${clock.time(time)}` : "",
      });
    },
  };
}

/**
 * Return the problem of a form's `from` and `until`, or null.
 * @param {Partial<Period>} period
 * @returns {Reading | null}
 */
export function periodProblem({from, until}) {
  /** @param {number} time */
  const isWrong = (time) => !(time >= 0 && time < Date.UTC(2100, 0));
  if (isWrong(from) || isWrong(until))
    return problem(
      isWrong(from) ? "from" : "until",
      say("Complete the date and the time, or empty the field."),
    );
  if (until !== 0 && until <= Math.max(from, Date.now()))
    return problem(
      "until",
      say(
        "The end must be in the future, and after the start. Give a later end.",
      ),
    );
  return null;
}

/**
 * @param {Problem} [found]
 * @returns {Child}
 */
export const problemShape = (found) =>
  el(
    "p",
    {
      id: "port-problem",
      class: found ? "message warn" : "unseen",
      role: "status",
    },
    found?.text,
  );

/**
 * Buttons of which one is pressed. options: [value, marked text] of each. off:
 * the value that cannot be chosen.
 * @param {string} label
 * @param {string[][]} options
 * @param {string} chosen
 * @param {(value: string) => void} onChoice
 * @param {string} [off]
 * @returns {Child}
 */
export const choice = (label, options, chosen, onChoice, off) =>
  el(
    "div",
    {class: "choice", role: "group", "aria-label": say(label), key: label},
    options.map(([value, text]) =>
      el(
        "button",
        {
          type: "button",
          key: value,
          "data-choice": value,
          "aria-pressed": value === chosen,
          disabled: value === off,
          onclick: () => onChoice(value),
        },
        say(text),
      ),
    ),
  );

/**
 * @param {string | number} key
 * @param {...Child} content
 * @returns {Child}
 */
export const form = (key, ...content) =>
  el(
    "form",
    {
      key,
      class: "stack",
      novalidate: true,
      onsubmit: (event) => event.preventDefault(),
    },
    content,
  );

/**
 * @param {Reservation} reservation
 * @returns {string}
 */
export const operatorText = ({operator, wallet}) =>
  operatorName(operator) ?? wallet.slice(0, 8);
