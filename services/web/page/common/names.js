// The names by which people know ports and operators.
//
// Blocks and reservations have only unique names. This module asks the server for
// the display names and telephone numbers of those that a page shows.
//
// A display name is the server's word, and may imitate another party. So a text
// has the unique name, too. The words above a signing button and those of a
// clearance have only the unique name, and never use this module.
import {get, wait} from "./api.js";
/** @import {Profile} from "#openapi" */

/** @typedef {"port" | "operator"} Kind */

/** @typedef {{name: string, display_name?: string | null}} Named */

const ASKED_MAX = 64; // names of each kind in one request
const KNOWN_MAX = 1024; // names of each kind: a page stays open for days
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
 * Return the display name, and after it the unique name.
 * @param {Named} named
 * @returns {string}
 */
export const fullName = ({name, display_name: shown}) =>
  shown && shown !== name ? `${isolated(shown)} (${name})` : name;

/**
 * Return the beginning of the display name, or else the unique name.
 * @param {Named} named
 * @returns {string}
 */
export function shortName({name, display_name: shown}) {
  if (!shown) return name;
  const letters = [...shown].slice(0, 4 * SHORT_COLUMNS);
  while (columns(letters.join("")) > SHORT_COLUMNS) letters.pop();
  const text = letters.join("");
  return isolated(text === shown ? text : text.trimEnd() + "…");
}

// ---- the server's profiles ----

/** @type {Record<Kind, Map<string, {profile?: Profile, at: number}>>} */
const known = {port: new Map(), operator: new Map()}; // the last used one last
/** @type {Set<() => void>} */
const listeners = new Set();
let isLoading = false;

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
    if (changes?.includes(true))
      listeners.forEach((listener) => queueMicrotask(listener));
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
  if (take(kind, [profile.name], [profile]))
    listeners.forEach((listener) => queueMicrotask(listener));
}

/**
 * Return both names of a port. An absent name stays as it is.
 * @param {string} name
 * @returns {string}
 */
export const portName = (name) =>
  name && fullName(profileOf("port", name) ?? {name});

/**
 * The same for an operator.
 * @param {string} name
 * @returns {string}
 */
export const operatorName = (name) =>
  name && fullName(profileOf("operator", name) ?? {name});

/**
 * Return the address that dials a number.
 * @param {string} telephone
 * @returns {string}
 */
export const dial = (telephone) => "tel:" + telephone.replace(/[^\d+]/g, "");
