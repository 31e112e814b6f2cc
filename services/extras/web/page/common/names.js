// The names by which people know ports and operators.
//
// Blocks and reservations have only unique names. This module asks the server for
// the display names and telephone numbers of those that a page shows.
//
// A page shows a port by its display name alone, and only by the part in the
// page's language. That name may imitate another port, so the unique name follows
// it where the page sees such a risk. The page does not see all ports, and the
// server may lie. Therefore a clearance has the unique name, and the words above a
// signing button take exactName(). An operator always has both names.
import {get, wait} from "./api.js";
import {settings} from "./words.js";
/** @import {Profile} from "#openapi" */

/** @typedef {"port" | "operator"} Kind */

/** @typedef {{name: string, display_name?: string | null}} Named */

const ASKED_MAX = 64; // names of each kind in one request
const KNOWN_MAX = 1024; // names of each kind: a page stays open for days
const BEARERS_MAX = 16 * KNOWN_MAX; // far more texts than one drawing has
const FRESH_MS = 60000;
const PAUSE_MS = 1000; // time between two requests
const SHORT_COLUMNS = 16;

// ---- texts ----

/**
 * Return a text that cannot reorder or cover its neighbours: without controls and
 * towers of accents, and isolated in its direction.
 * @param {string} text
 * @returns {string}
 */
export const isolated = (text) =>
  "\u2068" +
  text
    .replace(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, "")
    .replace(/(\p{M}{4})\p{M}+/gu, "$1") +
  "\u2069";

/**
 * Return about how many Latin letters are as wide as a text.
 * @param {string} text
 * @returns {number}
 */
export const columns = (text) =>
  text.replace(/[\p{M}\p{Cf}]/gu, "").replace(/[\u2e80-\ud7ff]/g, "..").length;

/**
 * Return a text, or its beginning and an ellipsis. The class `cut` does the same
 * for a box.
 * @param {string} text
 * @param {number} width in columns, without the ellipsis
 * @returns {string}
 */
export function cut(text, width) {
  const letters = [...text].slice(0, 4 * Math.max(width, 0));
  while (letters.length > 0 && columns(letters.join("")) > width) letters.pop();
  const start = letters.join("");
  return start === text ? text : start.trimEnd() + "…";
}

// ---- names in two languages ----

const JAPANESE = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]/u;
const SMALL_LATIN = /[a-z]/;

/**
 * Return a display name in each language. A name has two parts if a space
 * separates its Latin words from its Japanese ones. Capitals and digits are
 * usual in Japanese names, so a word like "ANA" is no Latin part.
 * @param {string} text
 * @returns {Record<typeof settings.language, string>}
 */
function partsOf(text) {
  const words = text.split(/\s+/).filter((word) => word !== "/");
  const isJapaneseFirst = JAPANESE.test(words[0]);
  const at = words.findIndex((word) =>
    (isJapaneseFirst ? /^\p{sc=Latin}{2}/u : JAPANESE).test(word),
  );
  const parts = [words.slice(0, at).join(" "), words.slice(at).join(" ")];
  const [en, ja] = isJapaneseFirst ? parts.reverse() : parts;
  return at > 0 &&
    SMALL_LATIN.test(en) &&
    !JAPANESE.test(en) &&
    !SMALL_LATIN.test(ja)
    ? {en, ja}
    : {en: text, ja: text};
}

/**
 * Return the display name in the page's language, or "".
 * @param {Named} named
 */
const shownName = ({display_name: text}) =>
  partsOf(text ?? "")[settings.language];

// ---- names that look alike ----

// In each group, the letters look like the first one: Latin, then katakana.
const ALIKE = (
  "li1 o0 \u30fc\u4e00 \u30ab\u529b \u30a8\u5de5 \u30ed\u53e3 " +
  "\u30bf\u5915 \u30c8\u535c \u30cb\u4e8c \u30cf\u516b \u30d8\u3078"
).split(" ");
// The form of a unique name, alone or in brackets; or a letter of an alphabet that
// can spell Latin words.
const IMITATION =
  /^[\w-]+$|\([\w-]+\)|[\u0250-\u02af\u0370-\u058f\u13a0-\u13ff\ua4d0-\ua4ff]/;
/** @type {Map<string, string | null>} */
const bearers = new Map(); // by skeleton: a port, or null for several

/**
 * Return the same text for names that a reader could confuse.
 * @param {string} text
 */
const skeleton = (text) =>
  text
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, "")
    .replaceAll("rn", "m")
    .replace(/./g, (c) => ALIKE.find((group) => group.includes(c))?.[0] ?? c);

/**
 * Record that a port bears a text. Return true if no other port has borne its like.
 * @param {string} name
 * @param {string} text
 */
function claim(name, text) {
  const key = skeleton(text),
    old = bearers.get(key);
  const isAlone = old === undefined || old === name;
  bearers.delete(key);
  bearers.set(key, isAlone ? name : null);
  if (bearers.size > BEARERS_MAX) bearers.delete(bearers.keys().next().value);
  if (old && !isAlone) announce(); // the other port is drawn already
  return isAlone;
}

/**
 * Record a port's names in both languages. Return true if its display name can
 * stand alone in the page's language.
 * @param {Named} port
 */
function claimNames({name, display_name: text}) {
  claim(name, name);
  if (!text) return false;

  const parts = partsOf(text),
    shown = parts[settings.language];
  const isAlone = {en: claim(name, parts.en), ja: claim(name, parts.ja)};
  return (
    claim(name, text) &&
    isAlone[settings.language] &&
    (skeleton(shown) === skeleton(name) ||
      !IMITATION.test(shown.normalize("NFKC")))
  );
}

/** @param {Named} named */
function bothNames(named) {
  const {name} = named,
    shown = shownName(named);
  return shown && shown !== name ? `${isolated(shown)} (${name})` : name;
}

/**
 * Return a port's one name, or both if it could pass for another port.
 * @param {Named} port
 * @returns {string}
 */
export const fullName = (port) =>
  claimNames(port) ? isolated(shownName(port)) : bothNames(port);

/**
 * Return the beginning of a port's display name, or the unique name if that
 * beginning could pass for another port.
 * @param {Named} port
 * @returns {string}
 */
export function shortName(port) {
  const text = claimNames(port) && cut(shownName(port), SHORT_COLUMNS);
  return text && claim(port.name, text) ? isolated(text) : port.name;
}

// ---- names that are signed ----

// No punctuation and no wide signs: they could hide the unique name that follows.
const PLAIN =
  /^[\p{sc=Latin}\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\u30fc\u30fb\d ]+$/u;
const PLAIN_COLUMNS = 24;

/**
 * Return "Naru Pier" for naru-pier. No two unique names give the same text. A
 * name with a capital gives none, nor does iki: "Iki" looks like lki.
 * @param {string} name
 */
const spelled = (name) =>
  /^[a-hj-z][a-z\d]*(-[a-z\d]+)*$/.test(name) &&
  name.replace(/\b[a-z]/g, (c) => c.toUpperCase()).replaceAll("-", " ");

/**
 * Return a text from which a reader can tell the unique name, whatever display
 * name the server gives. The display name stands alone only if it spells the
 * unique name.
 * @param {Named} port
 * @returns {string}
 */
export function exactName(port) {
  const {name} = port,
    shown = shownName(port);
  if (shown === spelled(name)) return shown;

  const isPlain = PLAIN.test(shown) && columns(shown) <= PLAIN_COLUMNS;
  if (isPlain && shown !== name && claimNames(port)) return bothNames(port);
  // The unique name Naru must not pass for the display name of naru.
  return name === spelled(name.toLowerCase()) ? `“${name}”` : name;
}

// ---- the server's profiles ----

/** @type {Record<Kind, Map<string, {profile?: Profile, at: number}>>} */
const known = {port: new Map(), operator: new Map()}; // the last used one last
/** @type {Set<() => void>} */
const listeners = new Set();
let isLoading = false;

const announce = () =>
  listeners.forEach((listener) => queueMicrotask(listener));

/**
 * Call a function whenever a profile has come or changed. A page without one asks
 * for no profile: the laboratory has no server.
 * @param {() => void} listener
 */
export function watchNames(listener) {
  listeners.add(listener);
  if (!isLoading) load();
}

/**
 * Return a name's entry. Its `at` is the time of the last answer, or Infinity
 * while it waits for one.
 * @param {Kind} kind
 * @param {string} name
 */
function use(kind, name) {
  const entries = known[kind];
  const entry = entries.get(name) ?? {at: -Infinity};
  entries.delete(name);
  entries.set(name, entry);
  if (entries.size > KNOWN_MAX) entries.delete(entries.keys().next().value);
  return entry;
}

/**
 * Return the names that wait for an answer, those that were used last.
 * @param {Kind} kind
 */
const wanted = (kind) =>
  [...known[kind]]
    .filter(([, {at}]) => at === Infinity)
    .map(([name]) => name)
    .slice(-ASKED_MAX);

/**
 * Return true if a profile is new or has changed.
 * @param {Kind} kind
 * @param {string[]} names
 * @param {Profile[]} profiles those that are not empty
 */
function take(kind, names, profiles) {
  let hasChanged = false;
  for (const name of names.filter((one) => known[kind].has(one))) {
    const entry = known[kind].get(name);
    const {display_name = null, telephone = null} =
      profiles.find((one) => one.name === name) ?? {};
    hasChanged ||=
      display_name !== (entry.profile?.display_name ?? null) ||
      telephone !== (entry.profile?.telephone ?? null);
    entry.profile = {name, display_name, telephone};
    entry.at = performance.now();
    if (kind === "port") claimNames(entry.profile);
  }
  return hasChanged;
}

async function load() {
  isLoading = true;
  await wait(0); // the drawing names all others first
  for (; ; await wait(PAUSE_MS)) {
    const port = wanted("port"),
      operator = wanted("operator");
    if (port.length + operator.length === 0) break;

    const answer = await get("profiles", {
      ...(port.length > 0 && {port}),
      ...(operator.length > 0 && {operator}),
    }).catch(/** @returns {null} */ () => null); // the old profiles stay
    const changes = answer && [
      take("port", port, answer.ports),
      take("operator", operator, answer.operators),
    ];
    if (changes?.includes(true)) announce();
  }
  isLoading = false;
}

/**
 * Return a profile at once: undefined until the server has answered. Ask for it
 * if it is missing or old.
 * @param {Kind} kind
 * @param {string} name
 * @returns {Profile | undefined}
 */
export function profileOf(kind, name) {
  const entry = use(kind, name);
  if (performance.now() > entry.at + FRESH_MS) {
    entry.at = Infinity;
    if (!isLoading && listeners.size > 0) load();
  }
  return entry.profile;
}

/**
 * Keep a profile that came with another answer, like a port.
 * @param {Kind} kind
 * @param {Profile} profile
 */
export function learn(kind, profile) {
  use(kind, profile.name);
  if (take(kind, [profile.name], [profile])) announce();
}

/**
 * Return fullName() for a unique name. An absent name stays as it is.
 * @param {string} name
 * @returns {string}
 */
export const portName = (name) =>
  name && fullName(profileOf("port", name) ?? {name});

/**
 * Return exactName() for a unique name. An absent name stays as it is.
 * @param {string} name
 * @returns {string}
 */
export const signedName = (name) =>
  name && exactName(profileOf("port", name) ?? {name});

/**
 * Return both names of an operator.
 * @param {string} name
 * @returns {string}
 */
export const operatorName = (name) =>
  name && bothNames(profileOf("operator", name) ?? {name});

/**
 * Return the address that dials a number.
 * @param {string} telephone
 * @returns {string}
 */
export const dial = (telephone) => "tel:" + telephone.replace(/[^\d+]/g, "");
