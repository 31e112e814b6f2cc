// A take-off or landing at a port: as a bar of the board, and in words.
import {classes, el} from "../../common/dom.js";
import {
  NC_,
  N_,
  isParked,
  isVacated,
  say,
  sayWord,
} from "../../common/words.js";
import {isGivenUp} from "../airborne.js";
import {HOUR, MINUTE, clockOf, length} from "../local.js";
import {unansweredText} from "../readiness.js";
import {lastKnownShape} from "../stale.js";
import {operatorText} from "./parts.js";
import {isOnPad} from "./traffic.js";
/** @import {Reservation} from "#openapi" */
/** @import {Child} from "../../common/dom.js" */
/** @import {PortDay} from "../port.js" */
/** @import {Bar} from "../timeline.js" */

/** @type {Record<string, string>} */
const MOODS = {
  cleared: "active",
  occupied: "active",
  held: "warn",
  overstay: "bad",
  contingent: "bad",
};
const ENDED = ["released", "no_show", "preempted", "revoked"];

const REQUESTS = {
  asked_start: N_("asked to take off at {0}: may start"),
  asked_land: N_("asked to land at {0}"),
  may_start: N_("may start"),
};

/**
 * An emergency's request stays open while it is cleared.
 * @param {Pick<Reservation, "asked" | "state">} reservation
 */
const isWaiting = ({asked, state}) => asked > 0 && state !== "cleared";

/** @param {Reservation} reservation */
function requestText({port, state, asked, movement, airborne, unreported}) {
  const word = isWaiting({asked, state})
    ? movement === "arrival" || airborne
      ? "asked_land"
      : "asked_start"
    : unreported && "may_start";
  return (
    word &&
    !ENDED.includes(state) &&
    sayWord(REQUESTS, word, clockOf(port).time(asked))
  );
}

const MOVEMENTS = {
  any: N_("take-off or landing"),
  departure: N_("take-off"),
  arrival: N_("landing"),
};

const ARROWS = {any: "", departure: "↑ ", arrival: "↓ "};

const STATES = {
  held: N_("held"),
  confirmed: NC_("reservation", "reserved"),
  cleared: N_("cleared"),
  occupied: N_("on the pad"),
  parked: N_("parked"),
  overstay: N_("overstays"),
  contingent: N_("no regular slot"),
  released: NC_("reservation", "done"),
  no_show: N_("no-show"),
  preempted: N_("displaced"),
  revoked: NC_("reservation, for its port", "revoked"),
};

/** @param {Reservation} one */
function stateText(one) {
  if (isGivenUp(one)) return say("ended by its operator");
  if (isVacated(one)) return say("landed");
  if (one.emergency && !ENDED.includes(one.state))
    return one.state === "cleared"
      ? say("emergency, cleared")
      : say("emergency");
  if (one.withdrawn) return say("clearance withdrawn");
  if (one.unanswered) return say("got no clearance");
  return sayWord(STATES, isParked(one) ? "parked" : one.state);
}

/** @param {Reservation} one */
const whoText = (one) =>
  [operatorText(one), one.aircraft].filter(Boolean).join(", ");

/** @param {Reservation} one */
const airText = (one) =>
  !ENDED.includes(one.state) && one.airborne && say("may be in the air");

/** @param {Reservation} one */
function barMood(one) {
  if (isGivenUp(one)) return "dropped done";
  if (isVacated(one)) return "done";
  if (ENDED.includes(one.state))
    return one.state === "released" ? "done" : "dropped done";
  const mood = MOODS[one.state] ?? (requestText(one) ? "warn" : undefined);
  return !mood && one.airborne ? "active" : mood;
}

/**
 * True if the ledger still has this reservation, but no aircraft will use it.
 * @param {Reservation} one
 * @returns {boolean}
 */
export const isOver = (one) =>
  !one.emergency && !isOnPad(one) && (isGivenUp(one) || isVacated(one));

/**
 * Describe a pad's next movement.
 * @param {Reservation} one
 * @param {number} now
 * @returns {string}
 */
export function nextText(one, now) {
  const clock = clockOf(one.port),
    wait = one.start - now;
  const what = sayWord(MOVEMENTS, one.movement),
    time = clock.time(one.start).slice(0, 5);
  const when =
    wait < MINUTE
      ? say("Due: {0} at {1}", what, time)
      : wait < HOUR
        ? say("Next: {0} in {1}", what, length(wait - (wait % MINUTE)))
        : say(
            "Next: {0} at {1}",
            what,
            wait < 12 * HOUR ? time : `${clock.day(one.start)}, ${time}`,
          );
  return `${when} · ${one.aircraft || operatorText(one)}`;
}

/**
 * @param {Reservation} one
 * @param {boolean} isStale
 * @returns {Bar}
 */
export const barOf = (one, isStale) => ({
  id: one.reservation,
  start: one.start,
  // An aircraft that overstays still takes its pad.
  end: isOnPad(one) ? Math.max(one.end, Date.now()) : one.end,
  title: `${sayWord(MOVEMENTS, one.movement)} · ${whoText(one)}`,
  text: ARROWS[one.movement] + (one.aircraft || operatorText(one)),
  state: [
    isStale && say("last known"),
    stateText(one),
    requestText(one),
    airText(one),
  ]
    .filter(Boolean)
    .join(" · "),
  mood: barMood(one),
});

/**
 * @param {Reservation} one
 * @returns {Child}
 */
export const movementShape = (one) =>
  el(
    "div",
    {class: "movement"},
    el("b", {}, whoText(one)),
    el(
      "span",
      {},
      [
        say("Pad {0}", one.pad),
        sayWord(MOVEMENTS, one.movement),
        clockOf(one.port).span(one.start, one.end),
      ].join(" · "),
    ),
    el(
      "span",
      {
        class: classes(
          "badge",
          !isGivenUp(one) && !isVacated(one) && MOODS[one.state],
        ),
      },
      stateText(one),
    ),
    requestText(one) && el("small", {class: "request"}, requestText(one)),
    one.unanswered > 0 && el("small", {}, unansweredText(one)),
    airText(one) && el("small", {}, airText(one)),
    one.unidentified && el("small", {}, say("aircraft not identified")),
  );

/**
 * Describe the open requests for a clearance, the oldest first.
 * @param {PortDay} day
 * @returns {Child}
 */
export function requestsShape({coming, isStale}) {
  const waiting = coming.filter(isWaiting).sort((a, b) => a.asked - b.asked);
  return (
    waiting.length > 0 &&
    el(
      "section",
      {key: "requests", id: "port-requests", class: "stack"},
      el(
        "h3",
        {},
        lastKnownShape(isStale),
        say("Waiting for a clearance ({0})", waiting.length),
      ),
      el(
        "ul",
        {class: "rows"},
        waiting.map((one) =>
          el("li", {key: one.reservation}, movementShape(one)),
        ),
      ),
    )
  );
}
