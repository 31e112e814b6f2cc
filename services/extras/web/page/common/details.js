// A page speaks of flights, pads and money. Ids, block numbers and the source of
// a fact go behind "Details", and a fact without a proof gets one mark.
import {el} from "./dom.js";
import {say} from "./words.js";
/** @import {Child} from "./dom.js" */

/** @type {Set<string>} */
const opened = new Set(); // keys

/**
 * Describe a disclosure. It stays open, also if a drawing moves it elsewhere.
 * @param {string} key unique on the page, like "flight " + id
 * @param {{kind: string, label: string}} look its class, and its summary
 * @param {...Child} children
 * @returns {Child}
 */
export const foldShape = (key, {kind, label}, ...children) =>
  el(
    "details",
    {
      key,
      class: kind,
      open: opened.has(key),
      ontoggle: (/** @type {{target: HTMLDetailsElement}} */ {target}) =>
        target.open ? opened.add(key) : opened.delete(key),
    },
    el("summary", {}, label),
    children,
  );

/**
 * Describe the disclosure "Details".
 * @param {string} key
 * @param {...Child} children
 * @returns {Child}
 */
export const detailsShape = (key, ...children) =>
  foldShape(key, {kind: "details", label: say("Details")}, children);

/**
 * Describe the mark that follows a fact for which this browser has no proof.
 * @returns {Child}
 */
export const unverifiedShape = () => [
  " ",
  el(
    "small",
    {class: "unverified", title: say("This browser has no proof of it.")},
    say("unverified"),
  ),
];
