// Texts in the reader's language, and how numbers and times are written.
//
// The code has the English texts, and shared/po/ja.po has their translations.
// The build makes a script ja.js for each page, which sets `perchJapanese`.
import {fill, set} from "./dom.js";
/** @import {Pad, Reservation} from "#openapi" */

/** @param {string} name */
const read = (name) => {
  try {
    return localStorage.getItem(name);
  } catch {
    return null;
  }
};
/**
 * @param {string} name
 * @param {string} value
 */
const write = (name, value) => {
  try {
    localStorage.setItem(name, value);
  } catch {
    // Without storage, the choice lasts until the page is closed.
  }
};

/** @type {{language: "en" | "ja", utc: boolean}} */
export const settings = {
  language:
    /** @type {"en" | "ja"} */ (read("language")) ??
    (navigator.language.startsWith("ja") ? "ja" : "en"),
  utc: read("utc") === "yes",
};

/**
 * @template {keyof typeof settings} Name
 * @param {Name} name
 * @param {(typeof settings)[Name]} value
 */
export function change(name, value) {
  settings[name] = value;
  write(name, typeof value === "boolean" ? (value ? "yes" : "no") : value);
}

// ---- texts ----

/**
 * The value for a {0} in a text.
 * @typedef {string | number | null | undefined} Value
 */

/**
 * Mark a text that is translated later, so that xgettext finds it.
 * @param {string} text
 * @returns {string}
 */
export const N_ = (text) => text;

/**
 * Mark a text and add a context, if the English text has two translations.
 * @param {string} context
 * @param {string} text
 * @returns {string}
 */
export const NC_ = (context, text) => `${context}\x04${text}`;

/**
 * Return a marked text in a language. A text without a translation stays
 * English.
 * @param {string} language
 * @param {string} text
 * @returns {string}
 */
export function translate(language, text) {
  const catalog = (language === "ja" && globalThis.perchJapanese) || {};
  return Object.hasOwn(catalog, text)
    ? catalog[text]
    : text.slice(text.indexOf("\x04") + 1);
}

/**
 * Return a text in the reader's language, with the values in place of {0}, {1}.
 * @param {string} text
 * @param {...Value} values
 * @returns {string}
 */
export function say(text, ...values) {
  return translate(settings.language, text).replace(/\{(\d)\}/g, (_, i) =>
    String(values[i]),
  );
}

/**
 * Say the text that a table has for a word, such as a state. A later release
 * can send words that the table lacks: they are shown as they are.
 * @param {Record<string, string>} table
 * @param {Value} word
 * @param {...Value} values
 * @returns {string}
 */
export function sayWord(table, word, ...values) {
  return Object.hasOwn(table, word)
    ? say(table[word], ...values)
    : String(word);
}

/**
 * A text that outlasts a drawing is kept as the function that says it, because
 * the reader can change the language.
 * @typedef {() => string} Text
 */

/** @typedef {Record<typeof settings.language, string> | string} StoredText */

/**
 * Return a text in each language, for the browser's storage.
 * @param {Text} text
 * @returns {StoredText}
 */
export function storedText(text) {
  const {language} = settings;
  /** @param {typeof language} wanted */
  function sayIn(wanted) {
    settings.language = wanted;
    try {
      return text();
    } finally {
      settings.language = language;
    }
  }
  return {en: sayIn("en"), ja: sayIn("ja")};
}

/**
 * Return a stored text in the reader's language. Release 1 stored one language.
 * @param {StoredText} [text]
 * @returns {string | undefined}
 */
export const sayStored = (text) =>
  typeof text === "object" ? text[settings.language] : text;

// Translate the page's HTML: data-say is an element's text, and data-label is its
// name for screen readers. The button #language offers the other language.
export function translatePage() {
  /**
   * @param {Element} element
   * @param {string} name
   */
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

/**
 * A parked aircraft rests at home or waits for its next leg, and does not
 * overstay.
 * @param {Pick<Reservation, "state" | "until">} reservation
 * @returns {boolean}
 */
export const isParked = ({state, until}) => state === "occupied" && until > 0;

/**
 * True for an unidentified landing whose pad is empty again. The ledger keeps it for
 * 15 minutes, only so that its pilot can say that the aircraft is still in the air.
 * @param {Partial<Reservation>} r
 * @returns {boolean}
 */
export const isVacated = ({state, unidentified, on_pad}) =>
  state === "contingent" && Boolean(unidentified) && !on_pad;

/**
 * True if a port's staff have stopped a pad.
 * @param {Pad} pad
 * @returns {boolean}
 */
export const isStopped = (pad) => pad.stops?.length > 0;

/**
 * Return the reasons of a pad's stops, each once.
 * @param {Pad} pad a stopped one
 * @returns {string}
 */
export const stopReason = ({stops}) =>
  [...new Set(stops.map(({reason}) => reason))].filter(Boolean).join("; ") ||
  say("no reason given");

/**
 * @param {Pad} pad a stopped one
 * @returns {number}
 */
export const stoppedSince = ({stops}) =>
  Math.min(...stops.map(({since}) => since));

const STATES = {
  held: N_("held"),
  confirmed: NC_("reservation", "reserved"),
  cleared: N_("cleared"),
  occupied: NC_("timetable", "on the pad"),
  overstay: N_("overstays"),
  contingent: N_("not as planned"),
  waitlisted: N_("waits for a slot"),
};

/**
 * @param {string} state
 * @returns {string}
 */
export const stateName = (state) => sayWord(STATES, state);

/**
 * @param {Reservation} r
 * @returns {string}
 */
export function stateText(r) {
  if (r.emergency)
    return r.state === "cleared" ? say("emergency, cleared") : say("emergency");
  if (isVacated(r)) return say("landed");
  return isParked(r) ? say("parked") : stateName(r.state);
}

/**
 * Return the words of a rule's owner, who need not have written Japanese ones.
 * @param {{text?: string, text_ja?: string, is_price?: boolean | number}} rule
 * @returns {string}
 */
export const ownerWords = (rule) =>
  rule.is_price
    ? say("This price cannot be computed")
    : (settings.language === "ja" && rule.text_ja) || rule.text;

/**
 * @param {{name: string} & Parameters<typeof ownerWords>[0]} rule
 * @returns {string}
 */
export const ruleText = (rule) => `${rule.name}: ${ownerWords(rule)}`;

// ---- numbers and times ----

const formats = new Map();
/**
 * @template Format
 * @template Options
 * @param {new (language: string, options: Options) => Format} kind
 * @param {NoInfer<Options>} options
 * @returns {Format}
 */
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

/**
 * @param {number} value
 * @returns {string}
 */
export const number = (value) =>
  format(Intl.NumberFormat, {maximumFractionDigits: 1}).format(value);

/**
 * Return two digits of a number from 1 on, with a prefix for its unit: 1.2k.
 * @param {number} value
 * @returns {string}
 */
export function metric(value) {
  const [digits, exponent] = value.toExponential(1).split("e").map(Number);
  return (
    Number(`${digits}e${exponent % 3}`) +
    ["", ..."kMGTPE"][Math.floor(exponent / 3)]
  );
}

/**
 * @param {number} time
 * @param {boolean} [seconds]
 * @returns {string}
 */
export function clock(time, seconds = false) {
  return format(Intl.DateTimeFormat, {
    hour: "2-digit",
    minute: "2-digit",
    ...(seconds ? {second: "2-digit"} : {}),
    hourCycle: "h23",
    ...(settings.utc ? {timeZone: "UTC"} : {}),
  }).format(time);
}

/**
 * The ledger admits later times than a Date can hold.
 * @param {number} time
 * @returns {string}
 */
export const date = (time) =>
  format(Intl.DateTimeFormat, {
    dateStyle: "medium",
    timeStyle: "short",
    hourCycle: "h23",
    ...(settings.utc ? {timeZone: "UTC"} : {}),
  }).format(Math.min(time, 8e15));

/**
 * Return the date on a clock that is so many minutes east of UTC.
 * @param {number} time
 * @param {number} minutes
 * @returns {string}
 */
export const dateAt = (time, minutes) =>
  format(Intl.DateTimeFormat, {
    dateStyle: "medium",
    timeStyle: "short",
    hourCycle: "h23",
    timeZone: "UTC",
  }).format(Math.min(time + 60000 * minutes, 8e15));

/**
 * Return a day like "Sat, Dec 26" at a place that is so many minutes east of
 * UTC.
 * @param {number} time
 * @param {number} minutes
 * @returns {string}
 */
export const dayAt = (time, minutes) =>
  format(Intl.DateTimeFormat, {
    weekday: "short",
    month: "short",
    day: "numeric",
    timeZone: "UTC",
  }).format(time + 60000 * minutes);

/**
 * @param {{price?: number, currency?: string}} terms
 * @returns {string}
 */
export const money = ({price, currency}) =>
  `${number(price)} ${currency}`.trim();

/**
 * @param {number} start
 * @param {number} end
 * @returns {string}
 */
export const span = (start, end) => clock(start) + "–" + clock(end);

/**
 * @param {number} ms
 * @returns {string}
 */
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

/**
 * A time that is left, like 0:42.
 * @param {number} ms
 * @returns {string}
 */
export function countdown(ms) {
  const seconds = Math.max(0, Math.ceil(ms / 1000));
  return Math.floor(seconds / 60) + ":" + String(seconds % 60).padStart(2, "0");
}
