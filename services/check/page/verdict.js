// What the checker says about a result of checkClearance. Only "valid" gets
// large details, so nothing else looks like a clearance from afar.
import {el} from "../../web/page/common/dom.js";
import {countdown, say, settings} from "../../web/page/common/words.js";

const TITLED = ["expired", "early", "not_clearance"];
const DATE_MAX = 8e15; // the ledger admits later times than a Date can hold

const format = (time, options) =>
  new Date(Math.min(time, DATE_MAX)).toLocaleString(settings.language, {
    hourCycle: "h23",
    ...options,
  });
const time = (at) => format(at, {timeStyle: "medium"});
const moment = (at) => format(at, {dateStyle: "medium", timeStyle: "long"});

// Return bytes in hex, in groups that people can compare.
export const grouped = (bytes) =>
  Array.from(
    bytes,
    (byte, i) => byte.toString(16).padStart(2, "0") + (i % 4 === 3 ? " " : ""),
  )
    .join("")
    .trim();

export const fact = (name, value, kind) => [
  el("dt", {}, name),
  el("dd", {class: kind}, value),
];

export function titleOf({verdict, clearance}) {
  if (verdict === "valid") return say("check_cleared_" + clearance.movement);
  return say(TITLED.includes(verdict) ? "check_" + verdict : "check_refused");
}

function why({verdict, text, clearance}, network) {
  switch (verdict) {
    case "expired":
      return say("check_why_expired", moment(clearance.until));
    case "early":
      return say("check_why_early", moment(clearance.from));
    case "not_clearance":
      return say("check_why_not_clearance");
    case "network":
      return say("check_why_network", network.name);
    case "signers":
      return say("check_why_signers");
    default:
      return (
        text[0].toUpperCase() +
        text.slice(1) +
        (settings.language === "ja" ? "。" : ".")
      );
  }
}

export function detailsOf(result, network, now) {
  const {verdict, clearance} = result;
  const reason =
    verdict !== "valid" && el("p", {class: "why"}, why(result, network));
  if (!clearance) return reason;

  const {aircraft, port, pad, from, until} = clearance;
  const whoAndWhere = [
    fact(say("check_aircraft"), aircraft || say("check_no_aircraft")),
    fact(say("check_where"), say("check_place", port, pad)),
  ];
  return [
    reason ||
      el(
        "dl",
        {class: "large", key: "large"},
        whoAndWhere,
        fact(say("check_until"), [
          time(until),
          " ",
          el("small", {}, say("check_left", countdown(until - now))),
        ]),
      ),
    !reason && el("p", {class: "limits"}, say("check_limits")),
    el(
      "dl",
      {class: "facts"},
      reason && whoAndWhere,
      fact(say("check_from"), moment(from)),
      fact(say("check_until"), moment(until)),
      fact(say("check_clock"), moment(now)),
      fact(
        say("check_operator"),
        grouped(clearance.operator_key.slice(0, 8)) + "…",
        "hex",
      ),
      fact(
        say("check_proof"),
        say(
          "check_block",
          clearance.height,
          network.name,
          clearance.signer_count,
        ),
      ),
    ),
  ];
}
