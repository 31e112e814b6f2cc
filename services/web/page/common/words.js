// Texts in the reader's language, and how numbers and times are written.
//
// The code has the English texts, and shared/po/ja.po has their translations.
// The build makes a script ja.js for each page, which sets `perchJapanese`.
import {fill, set} from "./dom.js";

const read = (name) => {
  try {
    return localStorage.getItem(name);
  } catch {
    return null;
  }
};
const write = (name, value) => {
  try {
    localStorage.setItem(name, value);
  } catch {
    // Without storage, the choice lasts until the page is closed.
  }
};

export const settings = {
  language:
    read("language") ?? (navigator.language.startsWith("ja") ? "ja" : "en"),
  utc: read("utc") === "yes",
};

export function change(name, value) {
  settings[name] = value;
  write(name, typeof value === "boolean" ? (value ? "yes" : "no") : value);
}

// ---- texts ----

// Mark a text that is translated later, so that xgettext finds it.
export const N_ = (text) => text;

// Mark a text and add a context, if the English text has two translations.
export const NC_ = (context, text) => `${context}\x04${text}`;

// Return a marked text in a language. A text without a translation stays English.
export function translate(language, text) {
  const catalog = (language === "ja" && globalThis.perchJapanese) || {};
  return Object.hasOwn(catalog, text)
    ? catalog[text]
    : text.slice(text.indexOf("\x04") + 1);
}

// Return a text in the reader's language, with the values in place of {0}, {1}.
export function say(text, ...values) {
  return translate(settings.language, text).replace(
    /\{(\d)\}/g,
    (_, i) => values[i],
  );
}

// Say the text that a table has for a word, such as a state. A later release can
// send words that the table lacks: they are shown as they are.
export function sayWord(table, word, ...values) {
  return Object.hasOwn(table, word)
    ? say(table[word], ...values)
    : String(word);
}

// Translate the page's HTML: data-say is an element's text, and data-label is its
// name for screen readers. The button #language offers the other language.
export function translatePage() {
  const textOf = (element, name) => {
    const context = element.getAttribute("data-context"),
      text = element.getAttribute(name);
    return say(context ? NC_(context, text) : text);
  };
  document.documentElement.lang = settings.language;
  for (const element of document.querySelectorAll("[data-say]"))
    fill(element, textOf(element, "data-say"));
  for (const element of document.querySelectorAll("[data-label]"))
    set(element, {"aria-label": textOf(element, "data-label")});

  const button = document.getElementById("language");
  button.lang = settings.language === "ja" ? "en" : "ja";
  button.textContent = translate(
    button.lang,
    NC_("the name of this language", "English"),
  );
}

// ---- the ledger's words ----

// A parked aircraft rests at home or waits for its next leg, and does not overstay.
export const isParked = ({state, until}) => state === "occupied" && until > 0;

const STATES = {
  held: N_("held"),
  confirmed: NC_("reservation", "reserved"),
  cleared: N_("cleared"),
  occupied: NC_("timetable", "on the pad"),
  overstay: N_("overstays"),
  contingent: N_("emergency"),
  waitlisted: N_("waits for a slot"),
};

export const stateName = (state) => sayWord(STATES, state);

export const stateText = (r) =>
  isParked(r) ? say("parked") : stateName(r.state);

// Return the words of a rule's owner, who need not have written Japanese ones.
export const ownerWords = (rule) =>
  rule.is_price
    ? say("This price cannot be computed")
    : (settings.language === "ja" && rule.text_ja) || rule.text;

export const ruleText = (rule) => `${rule.name}: ${ownerWords(rule)}`;

// ---- numbers and times ----

const formats = new Map();
function format(kind, options) {
  const key = [
    kind.name,
    settings.language,
    settings.utc,
    JSON.stringify(options),
  ].join();
  if (!formats.has(key)) formats.set(key, new kind(settings.language, options));
  return formats.get(key);
}

export const number = (value) =>
  format(Intl.NumberFormat, {maximumFractionDigits: 1}).format(value);

// Return two digits of a number from 1 on, with a prefix for its unit: 1.2k.
export function metric(value) {
  const [digits, exponent] = value.toExponential(1).split("e").map(Number);
  return (
    Number(`${digits}e${exponent % 3}`) +
    ["", ..."kMGTPE"][Math.floor(exponent / 3)]
  );
}

export function clock(time, seconds = false) {
  return format(Intl.DateTimeFormat, {
    hour: "2-digit",
    minute: "2-digit",
    ...(seconds ? {second: "2-digit"} : {}),
    hourCycle: "h23",
    ...(settings.utc ? {timeZone: "UTC"} : {}),
  }).format(time);
}

// The ledger admits later times than a Date can hold.
export const date = (time) =>
  format(Intl.DateTimeFormat, {
    dateStyle: "medium",
    timeStyle: "short",
    hourCycle: "h23",
    ...(settings.utc ? {timeZone: "UTC"} : {}),
  }).format(Math.min(time, 8e15));

// Return the date on a clock that is so many minutes east of UTC.
export const dateAt = (time, minutes) =>
  format(Intl.DateTimeFormat, {
    dateStyle: "medium",
    timeStyle: "short",
    hourCycle: "h23",
    timeZone: "UTC",
  }).format(Math.min(time + 60000 * minutes, 8e15));

// Return a day like "Sat, Dec 26" at a place that is so many minutes east of UTC.
export const dayAt = (time, minutes) =>
  format(Intl.DateTimeFormat, {
    weekday: "short",
    month: "short",
    day: "numeric",
    timeZone: "UTC",
  }).format(time + 60000 * minutes);

export const money = ({price, currency}) =>
  `${number(price)} ${currency}`.trim();

export const span = (start, end) => clock(start) + "–" + clock(end);

export function duration(ms) {
  if (ms < 1000)
    return (
      number(
        Math.round(ms * 10) / 10 >= 10
          ? Math.round(ms)
          : Math.round(ms * 10) / 10,
      ) + " ms"
    );
  return number(Math.round(ms / 100) / 10) + " s";
}

// A time that is left, like 0:42.
export function countdown(ms) {
  const seconds = Math.max(0, Math.ceil(ms / 1000));
  return Math.floor(seconds / 60) + ":" + String(seconds % 60).padStart(2, "0");
}
