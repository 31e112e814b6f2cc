// Fields and messages that the parts of the owner's view share.
import {el} from "../../common/dom.js";
import {say} from "../../common/words.js";

export const byteCount = (text) => new TextEncoder().encode(text).length;

export const oneLine = (text) => text.trim().replace(/\s+/g, " ");

// The ledger takes no text with one of these (shared/wire/text.c), and half a
// character has no encoding.
export const hasHidden = (text) =>
  /[\p{Cc}\p{Surrogate}\p{Default_Ignorable_Code_Point}\ufff9-\ufffb]/u.test(
    text,
  );

// Return what a form says in place of operations: a sentence, and the name of
// the field that it is about.
export const problem = (field, text) => ({problem: {field, text}});

export const message = (mood, ...content) =>
  el("div", {class: `message stack ${mood}`}, content);

export const errorText = (error) =>
  error.isUnanswered ? say("The server does not answer.") : error.message;

// label: a marked text. It is also the key, so a field outlasts a change of language.
export const field = (label, control) =>
  el(
    "label",
    {class: "field", key: label},
    el("span", {}, say(label)),
    control,
  );

// Return functions that describe inputs for the values of an object. wrong: the
// name of the field that the element #port-problem is about.
export function bind(values, redraw, wrong) {
  const common = (name, read) => ({
    name,
    "aria-invalid": name === wrong ? true : null,
    "aria-describedby": name === wrong ? "port-problem" : null,
    oninput({target}) {
      values[name] = read(target);
      redraw();
    },
  });
  const typed = (name) => ({
    ...common(name, (input) => input.value),
    autocomplete: "off",
    autocapitalize: "off",
    spellcheck: "false",
  });

  return {
    text: (name, more) =>
      el("input", {...typed(name), value: values[name], ...more}),
    area: (name) => el("textarea", {...typed(name), rows: 3}, values[name]),
    // options: [value, text] of each.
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
    // The value is 0 for an empty field, and NaN for an incomplete one. A browser
    // reports no input while a date is incomplete. A field shows a value that the
    // user has not typed only if it gets a new key.
    moment(name, clock, key) {
      const time = values[name];
      const attributes = common(name, ({value, validity}) =>
        validity.badInput ? NaN : value ? clock.at(...value.split("T")) : 0,
      );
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

// Return the problem of a form's `from` and `until`, or null.
export function periodProblem({from, until}) {
  const isWrong = (time) => !(time >= 0 && time < Date.UTC(2100, 0));
  if (isWrong(from) || isWrong(until))
    return problem(
      isWrong(from) ? "from" : "until",
      say("Complete the date and the time, or empty the field."),
    );
  if (until !== 0 && until <= Math.max(from, Date.now()))
    return problem(
      "until",
      say("The end is past, or not after the start. Give a later one."),
    );
  return null;
}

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

// Buttons of which one is pressed. options: [value, marked text] of each. off: the
// value that cannot be chosen.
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

export const operatorText = ({operator, wallet}) =>
  operator ?? wallet.slice(0, 8);
