// How both boards say that their data may be out of date: the server is unreachable, or
// it is catching up with the network.
import {el} from "../common/dom.js";
import {say} from "../common/words.js";
import {errorText} from "./signing.js";
/** @import {Failure} from "../common/api.js" */
/** @import {Child} from "../common/dom.js" */

/**
 * Describe the banner. If the desk is offline, its frame gives the cause already.
 * @param {{isOnline: boolean}} desk
 * @param {Failure | null | undefined} error
 * @param {Child} advice
 * @returns {Child}
 */
export const unknownShape = ({isOnline}, error, advice) =>
  (error || !isOnline) &&
  el(
    "p",
    {key: "unknown", class: "message warn status-unknown"},
    el("strong", {}, say("Status unknown.")),
    isOnline && [
      " ",
      error.code === "behind"
        ? say("The server is catching up with the network.")
        : errorText(error),
    ],
    " ",
    advice,
  );

/**
 * Describe the mark of a fact that stays in view while the status is unknown.
 * @param {boolean} isStale
 * @returns {Child}
 */
export const lastKnownShape = (isStale) =>
  isStale && [el("span", {class: "badge warn"}, say("last known")), " "];
