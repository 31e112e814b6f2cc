// Decide what the pilot's view shows: a pure function of the verdict and the rows.
//
// It adds no permission. Green is the verdict "cleared" of clearance.js, and only
// start.js can exclude a start. head.js has the text for each word of the result.
import {isGivenUp} from "../airborne.js";
import {isLive} from "../flight_list.js";
import {hasLanded, isOnPad} from "../legs.js";
import {canTakeOff} from "../start.js";
import {takeOffsOf} from "./actions.js";
/** @import {Verdict} from "../clearance.js" */
/** @import {Row} from "../flight_list.js" */
/** @import {PossibleStart} from "../start.js" */

/**
 * Before the server's first answer, there are no rows.
 * @typedef {object} Situation
 * @property {string} id the followed reservation
 * @property {Row} [row] its row
 * @property {Row[]} legs the rows of its flight
 * @property {Verdict} verdict
 * @property {PossibleStart[]} starts
 * @property {boolean} mayStart a start is not excluded
 * @property {number} now the ledger's time
 * @property {Verdict} [trouble] why the last live leg's pad cannot be used
 * @property {boolean} [isBarred] that pad cannot be used when the landing is due, either
 * @property {Verdict} [emergency] another aircraft's emergency has the landing's pad
 * @property {boolean} [isMoved] the pilot has not yet accepted the landing's place
 * @property {Row} [elsewhere] another flight has the aircraft in the air, or on another pad
 * @property {boolean} [mayRecall] the pilot can still deny the reported landing
 * @property {boolean} [isDenied] the pilot has said that a reported landing is false
 * @property {boolean} [hasNext] the aircraft has a later leg
 */

/**
 * @typedef {object} Phase
 * @property {keyof typeof COLOURS} phase
 * @property {string} colour
 * @property {string} head
 * @property {string} where the aircraft is
 * @property {boolean} isUnsure the rows may be old
 * @property {string} step the next one
 * @property {"may" | "may_on_ground" | "no" | null} start the line about a start
 * @property {string[]} buttons the actions on the screen
 * @property {string[]} more the actions in the menu
 */

const COLOURS = {
  unknown: "amber",
  unbooked: "grey",
  ready: "grey",
  slot: "grey",
  waiting: "amber",
  cleared: "green",
  unreported: "amber",
  flying: "blue",
  holding: "blue",
  withdrawn: "red",
  no_pad: "red",
  moved: "red",
  emergency: "red",
  irregular: "amber",
  landed: "grey",
  overstay: "red",
  departed: "blue",
  given_up: "grey",
  finished: "grey",
  cancelled: "grey",
  terminated: "red",
};

// Groups of a verdict's reasons.
const UNSURE = [
  "unheard",
  "behind",
  "unconfirmed",
  "cut_off",
  "clock",
  "unknown",
  "not_own",
];
const WITHDRAWN = ["revoked", "was_stopped", "expired", "over", "unproved"];
const MUST_ASK = ["too_old", "other_asked", "not_free", "still_open"];
const UNDER_WAY = ["sending", "asked", "checking", "in_doubt"];

// These steps let a person go to the aircraft.
const APPROACHES = ["landed", "unidentified", "overstay", "finished"];

// For the landing, these operations end a take-off that no port has reported.
const IN_FLIGHT = [
  "request_clearance",
  "go_around",
  "declare_emergency",
  "clear",
  "landed",
];

const LATE_MS = 10000; // no movement should begin in a clearance's last seconds

/**
 * @param {Row} [row]
 * @returns {boolean}
 */
export const isFlying = (row) =>
  Boolean(row) &&
  isLive(row) &&
  !isOnPad(row) &&
  (row.airborne || (row.state === "cleared" && !canTakeOff(row)));

/**
 * Return the leg that a go-around or an emergency names.
 * @param {Pick<Situation, "legs">} situation
 * @returns {Row | undefined}
 */
export const landingOf = ({legs}) => legs.findLast(isLive);

/**
 * True if the page opens the list of places by itself: the pad is of no use, or the
 * port has not answered an aircraft that waits in the air.
 * @param {Phase["phase"]} phase
 * @param {Verdict} verdict
 * @returns {boolean}
 */
export const needsPlaces = (phase, {reason}) =>
  phase === "no_pad" ||
  (phase === "holding" &&
    ![...UNDER_WAY, ...UNSURE, "early", "not_left", "locked"].includes(reason));

/**
 * True if the head warns of another aircraft's emergency at the destination. The ledger
 * still clears the take-off, so the pilot must decide.
 * @param {Phase["phase"]} phase
 * @param {Pick<Situation, "emergency">} situation
 * @returns {boolean}
 */
export const isWarned = (phase, {emergency}) =>
  Boolean(emergency) &&
  ["ready", "slot", "waiting", "flying", "holding"].includes(phase);

/** @param {Row} row */
const hasEnded = (row) => !isLive(row) || isGivenUp(row);

/**
 * True if the pilot has asked to land, although no port has reported the take-off.
 * @param {Pick<Situation, "verdict" | "legs" | "now">} situation
 */
const isAnnounced = ({verdict, legs, now}) =>
  verdict.reason === "not_left" && legs[0].start <= now;

/**
 * True if a landing may have taken place without a clearance. No report ends such a
 * flight, so its pilot must.
 * @param {Situation} situation
 * @returns {boolean}
 */
export function seemsDown(situation) {
  const {row, trouble} = situation;
  const isReported =
    trouble &&
    trouble.reason === "standing" &&
    (trouble.isBlocked || ["", row?.aircraft].includes(trouble.text));
  return (
    row === landingOf(situation) &&
    isFlying(row) &&
    Boolean(
      row.disputed || isReported || (trouble && trouble.reason === "blocked"),
    )
  );
}

/**
 * Return where the aircraft of an ended reservation is. A slot that was used ends as
 * `released`, but so does a contingent one that was taken away.
 * @param {Row} row
 */
function endedWhere(row) {
  const {from, cause} = row.change ?? {};
  if (row.state !== "released") return "no_slot";

  const before = {...row, state: from};
  if (cause === "terminate" && isOnPad(before)) return "pad";
  if (cause === "vacated" || hasLanded(before)) return "was_on_pad";
  return canTakeOff(row) && (row.unreported || IN_FLIGHT.includes(cause))
    ? "unreported"
    : "no_slot";
}

/** @param {Row} row */
function endedPhase(row) {
  if (isGivenUp(row) || row.change?.cause === "end_flight") return "given_up";
  if (row.airborne && row.change?.cause === "terminate") return "terminated";
  if (row.state !== "released") return "cancelled";
  return canTakeOff(row) && row.change?.cause === "departed"
    ? "departed"
    : "finished";
}

/**
 * Return the phase of a flight whose landing is not as planned, or null.
 * @param {Situation} situation
 */
function upsetPhase(situation) {
  const {isMoved, isBarred} = situation,
    landing = landingOf(situation);
  const isContingent = landing.state === "contingent";
  if (landing.emergency) return isMoved ? "moved" : "emergency";
  if (isFlying(landing) && (isContingent || isBarred)) return "no_pad";
  if (isMoved) return "moved";
  return isContingent ? "irregular" : null;
}

/**
 * @param {Situation} situation
 * @returns {Phase["phase"]}
 */
function findPhase(situation) {
  const {
    row,
    verdict: {reason},
  } = situation;
  if (reason === "cleared") return "cleared";
  if (!row || reason === "unknown") return "unknown";
  if (hasEnded(row)) return endedPhase(row);
  if (hasLanded(row)) return row.state === "overstay" ? "overstay" : "landed";
  if (row.state === "held" || row.state === "waitlisted") return "unbooked";
  const upset = upsetPhase(situation);
  if (upset) return upset;

  const hasAsked =
    row.asked > 0 || ["sending", "checking", "in_doubt"].includes(reason);
  if (canTakeOff(row) && !row.airborne) {
    if (hasAsked) return "waiting";
    if (row.unreported) return "unreported";
    return row.movement === "departure" ? "ready" : "slot";
  }
  if (WITHDRAWN.includes(reason)) return "withdrawn";
  if (hasAsked || row.state === "cleared") return "holding";
  return isFlying(row) ? "flying" : "slot";
}

/**
 * @param {Phase["phase"]} phase
 * @param {Situation} situation
 */
function findWhere(phase, situation) {
  const {row, legs, elsewhere} = situation,
    landing = landingOf(situation);
  if (!row) return "unknown";
  if (phase === "departed" || phase === "given_up") return phase;
  if (phase === "terminated") return "maybe";
  if (hasEnded(row)) return endedWhere(row);
  if (hasLanded(row)) return "pad";
  if (isAnnounced(situation)) return "maybe";

  const live = legs.filter(isLive);
  if (live.some((leg) => leg.unreported || leg.disputed)) return "maybe";
  if (isFlying(landing))
    return ["no_pad", "moved", "emergency"].includes(phase) ? "air" : "bound";
  if (live[0].movement !== "departure") return "expected";
  if (!elsewhere) return "ground";
  return isOnPad(elsewhere) ? "other_pad" : "other_flight";
}

/**
 * @param {Phase["phase"]} phase
 * @param {Situation} situation
 */
function findStep(phase, situation) {
  const {row, legs, verdict, now, trouble, mayRecall, hasNext} = situation;
  if (isWarned(phase, situation) && verdict.reason !== "stopped") {
    if (phase === "flying" || phase === "holding") return "call_or_divert";
    return phase === "waiting" ? "abort_or_call" : "call_first";
  }

  switch (phase) {
    case "cleared":
      if (verdict.left < LATE_MS) return "late";
      return canTakeOff(row) ? "take_off" : "land";
    case "ready":
      if (verdict.reason === "stopped") return "stopped";
      return now < row.start ? "early" : phase;
    case "waiting":
    case "holding":
      if (isAnnounced({legs, verdict, now})) return "announced";
      if (MUST_ASK.includes(verdict.reason)) return "ask_again";
      return needsPlaces(phase, verdict) ? "wait_or_choose" : phase;
    case "unreported":
      return legs.length > 1 ? phase : "look";
    case "moved":
      return isFlying(row) ? phase : "replan";
    case "given_up":
      return isLive(row) ? phase : "look";
    case "emergency":
      if (trouble?.reason === "closed") return "closed_pad";
      if (trouble) return "other_pad";
      return verdict.reason === "other_emergency" ? "declare_here" : phase;
    case "no_pad":
      if (!isFlying(row)) return "if_flying";
      return trouble ? phase : "ask_or_choose";
    case "landed":
      if (mayRecall) return "unidentified";
      return hasNext ? "next" : phase;
    case "finished":
    case "departed":
      return hasNext ? "next" : phase;
    default:
      return phase;
  }
}

/**
 * A pilot who is about to land must read "not cleared" first.
 * @param {Situation} situation
 * @returns {Phase["start"]}
 */
function findStart({row, verdict, starts, mayStart}) {
  if (verdict.reason === "cleared") return null;
  if (isFlying(row) && starts.every(({stage}) => stage !== "cleared"))
    return mayStart ? "may_on_ground" : null;
  return mayStart ? "may" : "no";
}

/**
 * People on the ground come first, so a known start is amber in every phase. Mere
 * doubt does not hide that a pilot in the air must act.
 * @param {Pick<Phase, "phase" | "isUnsure">} found
 * @param {Situation} situation
 */
function findColour({phase, isUnsure}, situation) {
  const {row, starts, mayStart} = situation;
  const colour = isWarned(phase, situation) ? "amber" : COLOURS[phase];
  const isKept =
    colour === "green" ||
    (colour === "red" && isFlying(row) && starts.length === 0);
  return !isKept && (mayStart || isUnsure) ? "amber" : colour;
}

/**
 * The server may lie about the phase, so the menu has each urgent action that the
 * screen lacks. The abort stays after its use, so a second tap hits nothing else.
 * @param {Pick<Phase, "phase" | "where" | "isUnsure">} found
 * @param {Situation} situation
 */
function findButtons({phase, where, isUnsure}, situation) {
  const {row, legs, verdict, mayStart, mayRecall, now} = situation,
    landing = landingOf(situation);
  const mayAbort = takeOffsOf(situation).length > 0;
  const mayFly =
    Boolean(landing) &&
    !["ground", "pad", "other_pad", "other_flight"].includes(where);
  const mayEnd =
    isFlying(landing) &&
    legs.every((leg) => leg.state !== "cleared" || leg === landing);
  const mayHaveLeft =
    row?.state === "confirmed" &&
    canTakeOff(row) &&
    Boolean(landing) &&
    !canTakeOff(landing);

  const mayGoAround =
    !row ||
    (mayRecall && situation.isDenied) ||
    (phase === "holding" && legs[0].start <= now) ||
    (isFlying(row) && phase !== "no_pad" && phase !== "emergency");

  const buttons = [
    mayAbort && (mayStart || verdict.reason !== "unasked") && "abort",
    mayGoAround && "around",
    (mayFly || mayRecall || mayStart || isUnsure) && "emergency",
  ].filter(Boolean);
  const more = [
    mayAbort && "abort",
    "around",
    "emergency",
    mayHaveLeft && "left",
    mayEnd && "end",
  ].filter((name) => name && !buttons.includes(name));
  return {buttons, more};
}

/**
 * @param {Phase["phase"]} phase
 * @param {Situation} situation
 */
function findHead(phase, {row, legs, verdict, now, trouble}) {
  if (phase === "cleared")
    return verdict.clearance.movement === 1 ? "take_off" : "land";
  if (phase === "ready" && now < row.start) return "early";
  if (phase === "ready" && verdict.reason === "stopped") return "stopped";
  if (phase === "no_pad" && trouble && UNSURE.includes(verdict.reason))
    return "unknown";
  if (phase === "no_pad" && trouble?.reason === "stopped") return "stopped";
  if (phase === "no_pad" && !trouble)
    return now < landingOf({legs}).end ? "irregular" : "overstay";
  return phase;
}

/**
 * @param {Situation} situation
 * @returns {Phase}
 */
export function phaseOf(situation) {
  const phase = findPhase(situation),
    {reason} = situation.verdict;
  const found = {
    phase,
    where: findWhere(phase, situation),
    isUnsure: UNSURE.includes(reason),
  };
  const isVeiled = found.isUnsure && COLOURS[phase] !== "red";
  const doubt = reason === "unknown" ? "missing" : "unknown";
  const step = isVeiled ? doubt : findStep(phase, situation);
  return {
    ...found,
    colour: findColour(found, situation),
    head: isVeiled ? "unknown" : findHead(phase, situation),
    step: situation.mayStart && APPROACHES.includes(step) ? "stay_clear" : step,
    start: findStart(situation),
    ...findButtons(found, situation),
  };
}
