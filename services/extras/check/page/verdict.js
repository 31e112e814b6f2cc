// What the checker says about a result of checkClearance. Only "valid" gets
// large details, so nothing else looks like a clearance from afar.
import {el} from "../../web/page/common/dom.js";
import {
  NC_,
  N_,
  countdown,
  say,
  sayWord,
  settings,
} from "../../web/page/common/words.js";
/** @import {Child} from "../../web/page/common/dom.js" */
/** @import {Checked, KnownNetwork} from "../../web/page/common/verifier.js" */

/** @type {Record<string, string>} */
const TITLES = {
  expired: N_("Expired"),
  early: N_("Not valid yet"),
  not_clearance: N_("No clearance"),
};
const DATE_MAX = 8e15; // the ledger admits later times than a Date can hold

/**
 * @param {number} time
 * @param {Intl.DateTimeFormatOptions} options
 */
const format = (time, options) =>
  new Date(Math.min(time, DATE_MAX)).toLocaleString(settings.language, {
    hourCycle: "h23",
    ...options,
  });
/** @param {number} at */
const time = (at) => format(at, {timeStyle: "medium"});
/** @param {number} at */
const moment = (at) => format(at, {dateStyle: "medium", timeStyle: "long"});

/**
 * Return bytes in hex, in groups that people can compare.
 * @param {Uint8Array} bytes
 * @returns {string}
 */
export const grouped = (bytes) =>
  Array.from(
    bytes,
    (byte, i) => byte.toString(16).padStart(2, "0") + (i % 4 === 3 ? " " : ""),
  )
    .join("")
    .trim();

/**
 * @param {string} name
 * @param {Child} value
 * @param {string} [kind]
 * @returns {Child}
 */
export const fact = (name, value, kind) => [
  el("dt", {}, name),
  el("dd", {class: kind}, value),
];

const CLEARED = {
  0: N_("Cleared"),
  1: N_("Cleared to take off"),
  2: N_("Cleared to land"),
};

/**
 * @param {Checked} checked
 * @returns {string}
 */
export function titleOf({verdict, clearance}) {
  if (verdict === "valid") return sayWord(CLEARED, clearance.movement);
  return Object.hasOwn(TITLES, verdict)
    ? say(TITLES[verdict])
    : say("Not valid");
}

/**
 * @param {Checked} checked
 * @param {KnownNetwork} network
 */
function why({verdict, text, clearance}, network) {
  switch (verdict) {
    case "expired":
      return say(
        "This clearance ended at {0}. The pilot must ask for a new one.",
        moment(clearance.until),
      );
    case "early":
      return say(
        "This clearance begins at {0}. If that time has passed, this " +
          "device's clock is wrong.",
        moment(clearance.from),
      );
    case "not_clearance":
      return say(
        "This is only a reservation. It permits no take-off and no landing.",
      );
    case "network":
      return say(
        "This clearance belongs to a network other than {0}, or it has " +
          "been altered.",
        network.name,
      );
    case "signers":
      return say(
        "Too few of the known nodes have signed this clearance. If the " +
          "network's nodes have changed, get the current file " +
          "GENESIS.members, and add it below. Otherwise the clearance is " +
          "forged.",
      );
    default:
      return say("{0}.", text[0].toUpperCase() + text.slice(1));
  }
}

/**
 * @param {Checked} result
 * @param {KnownNetwork} network
 * @param {number} now
 * @returns {Child}
 */
export function detailsOf(result, network, now) {
  const {verdict, clearance} = result;
  const reason =
    verdict !== "valid" && el("p", {class: "why"}, why(result, network));
  if (!clearance) return reason;

  const {aircraft, port, pad, from, until} = clearance;
  const whoAndWhere = [
    fact(say("Aircraft"), aircraft || say("not named")),
    fact(say("Where"), say("{0}, pad {1}", port, pad)),
  ];
  return [
    reason ||
      el(
        "dl",
        {class: "large", key: "large"},
        whoAndWhere,
        fact(say("Until"), [
          time(until),
          " ",
          el("small", {}, say("{0} left", countdown(until - now))),
        ]),
      ),
    !reason &&
      el(
        "p",
        {class: "limits"},
        say(
          "An offline check cannot detect whether this clearance was " +
            "revoked later. If in doubt, ask the port.",
        ),
      ),
    el(
      "dl",
      {class: "facts"},
      reason && whoAndWhere,
      fact(say(NC_("a time", "From")), moment(from)),
      fact(say("Until"), moment(until)),
      fact(say("Device's clock"), moment(now)),
      fact(
        // A reservation's file has only its signer, which may be a device.
        clearance.is_clearance ? say("Operator's key") : say("Signer's key"),
        grouped(clearance.operator_key.slice(0, 8)) + "…",
        "hex",
      ),
      fact(
        say("Proof"),
        say(
          "block {0} of {1}; signatures: {2}",
          clearance.height,
          network.name,
          clearance.signer_count,
        ),
      ),
    ),
  ];
}
