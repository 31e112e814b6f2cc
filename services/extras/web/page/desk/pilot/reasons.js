// The sentences that explain why an aircraft is not cleared, or may start.
import {isolated, portName} from "../../common/names.js";
import {N_, isParked, ownerWords, say, sayWord} from "../../common/words.js";
import {legText} from "../flight_change.js";
import {isLive} from "../flight_list.js";
import {clockText} from "../link.js";
import {clockOf, MINUTE} from "../local.js";
import {readinessText} from "../readiness.js";
import {setbackText} from "../setbacks.js";
import {canTakeOff} from "../start.js";
import {landingOf} from "./phase.js";
/** @import {Verdict} from "../clearance.js" */
/** @import {Row} from "../flight_list.js" */
/** @import {Desk} from "../main.js" */
/** @import {Scene} from "../pilot.js" */
/** @import {PossibleStart} from "../start.js" */
/** @import {Situation} from "./phase.js" */

const REASONS = {
  unheard: N_("No answer from the server in the last 5 seconds."),
  behind: N_("The server is catching up with the network."),
  unconfirmed: N_("Checking that this page is up to date…"),
  cut_off: N_("The network does not confirm that this page is up to date."),
  unknown: N_(
    "The server has no record of this reservation. It has ended, or the address is wrong.",
  ),
  not_own: N_("This reservation belongs to another operator."),
  checking: N_("Verifying the port's answer…"),
  unproved: N_(
    "There is no valid proof of a clearance for your request. Do not move.",
  ),
  over: N_("This clearance is over. Do not use it."),
  other_request: N_(
    "The port's clearance is not for this browser's latest request. Use " +
      "the device that asked, or wait until the clearance ends.",
  ),
  ask_again: N_("No request is open. Ask again."),
  other_asked: N_(
    "Another device has asked. To get the answer on this device, ask here.",
  ),
  refused: N_("Your request was refused. {0}."),
  revoked: N_("The clearance is revoked. Call the port before you ask again."),
  was_stopped: N_(
    "The port's staff stopped the pad, which ended your request or clearance. Ask again.",
  ),
  expired: N_("The clearance has expired."),
  aborted: N_("The take-off was aborted. You keep the slot."),
  stayed: N_(
    "The clearance is over, and the port has detected the aircraft on its " +
      "pad.",
  ),
  lapsed: N_(
    "Your request did not arrive in time, and has expired. Ask again.",
  ),
  moved: N_("The request ended because the slot was moved. Ask again."),
  changed: N_(
    "The reservation has changed, and its request has ended. Ask again.",
  ),
  voided: N_(
    "The request ended because the aircraft was later cleared to take " +
      "off, took off or landed. Ask again.",
  ),
  no_early_landing: N_(
    "You cannot leave now, because the landing slot cannot begin " +
      "earlier. Wait for your slot, or move the flight.",
  ),
  in_doubt: N_("Your request may still arrive."),
  still_open: N_("Your request is still open."),
  stranded: N_(
    "The landing after this take-off was taken away. The port clears the " +
      "take-off once you book another landing.",
  ),
  not_free: N_(
    "The pad was not available for an early landing. Ask again, or wait " +
      "for your slot: {0}.",
  ),
  sending: N_("Your request is on its way…"),
  asked: N_("You have asked. The port checks its pad…"),
  early: N_("You have asked. The port answers when your slot begins: {0}."),
  not_left: N_("No port has reported the take-off, so the landing waits."),
  other_emergency: N_(
    "The port's answer to this emergency does not appear here.",
  ),
  unseen_emergency: N_(
    "No port has seen this flight take off, and another such emergency " +
      "flight of your company holds pad {1}. Wait until that flight has " +
      "landed, or press Emergency to choose another port.",
  ),
  lock_overdue: N_(
    "{0} has not reported the last movement at pad {1}, so it clears no aircraft at your pad. Call the port.",
  ),
  too_old: N_(
    "The request is older than 2 minutes, so the port does not answer it. Ask again, or abort the take-off.",
  ),
  unusable: N_("{0}, pad {1} cannot be used now: {2}"),
  blocked: N_("{0}, pad {1} is blocked until it is measured empty."),
  standing: N_(
    "The staff of {0} report {2} on pad {1}. No landing is cleared until " +
      "that aircraft has left. Call the port.",
  ),
  closed: N_("{0}, pad {1} is closed."),
  emergency_ahead: N_(
    "Another aircraft's emergency has priority at {0}, pad {1}.",
  ),
  emergency_landed: N_(
    "Another aircraft has made an unplanned landing at {0}, pad {1}.",
  ),
  port_refused: N_("The port's clearance was refused. {0}"),
  unready: N_("{0} Your request stays open; call the port."),
  destination: N_("The take-off waits for its destination. {0}"),
  silent: N_(
    "The port does not answer. Its pad may not be ready, or its " +
      "controller is down. Your request stays open; call the port.",
  ),
};

// The ledger's sentences for these refusals of a request name options of the wallet.
/** @type {Record<string, string>} */
const REFUSALS = {
  moved: N_(
    "Your slot has moved away from the pad in your request. Check the new " +
      "place, and ask again.",
  ),
  version: N_(
    "The take-off was aborted, stopped or changed before your request arrived. Ask again only if it is safe.",
  ),
  pad_stopped: N_("The pad was stopped when your request arrived. Ask again."),
  pad_closed: N_(
    "Your slot is over, and the pad is closed within the next few minutes.",
  ),
  slot_taken: N_(
    "Your slot is over, and the pad is not free for the next few minutes.",
  ),
};

// A lock in the way: {0} is its pad, and {1} a time. The port renews the clearance of
// an emergency until it has landed, so the end of a landing's lock promises nothing.
const LOCKS = {
  departure: N_(
    "Another flight is cleared to take off from pad {0}, until {1}. Your request stays open.",
  ),
  arrival: N_(
    "Another flight is cleared to land on pad {0}. Your request stays open.",
  ),
  withdrawn: N_(
    "An earlier flight may still be moving at pad {0}. The port should be free by about {1}. Your request stays open.",
  ),
};

// Why the port does not answer, by the pad's state in the list of places.
/** @type {Record<string, string>} */
const IN_USE = {
  occupied: N_("Another aircraft stands on the pad. Your request stays open."),
  taken: N_("Another aircraft has the pad now. Your request stays open."),
};

/**
 * @param {Verdict} trouble
 * @returns {string}
 */
export function troubleText({reason, port, pad, text}) {
  if (reason === "stopped") return text;
  if (reason === "standing")
    return say(
      REASONS.standing,
      portName(port),
      pad,
      text || say("an aircraft"),
    );
  return reason === "closed" && text
    ? say("{0}, pad {1} is closed: {2}", portName(port), pad, isolated(text))
    : sayWord(REASONS, reason, portName(port), pad, text);
}

/** @param {Verdict} verdict */
function lockText({port, pad, lock, until}) {
  const {time} = clockOf(port);
  const due = Math.ceil(until / MINUTE) * MINUTE;
  return lock.withdrawn > 0
    ? say(LOCKS.withdrawn, pad, time(due))
    : sayWord(LOCKS, lock.movement, pad, time(lock.until));
}

/**
 * Explain a row that is neither confirmed nor cleared, unless its phase says all.
 * @param {Row} row
 */
function stateText(row) {
  if (row.state === "held")
    return say("The reservation is only held. Confirm it in My flights.");
  if (row.state === "waitlisted")
    return say("You are on the waiting list, and have no pad.");
  if (isParked(row)) return say("It is parked.");

  const {state, setback, change} = row;
  const isCurrent = !isLive(row) || setback?.height === change?.height;
  return isCurrent && setback?.to === state && setbackText(row);
}

/**
 * @param {Desk} desk
 * @param {Verdict} verdict
 * @param {Row} row
 */
function reasonText(desk, verdict, row) {
  const {reason, port, code, error, refusal} = verdict;
  if (reason === "clock") return clockText(error);
  if (reason === "unasked") return row.stranded ? say(REASONS.stranded) : "";
  if (reason === "state") return stateText(row);
  if (reason === "locked") return lockText(verdict);
  if (verdict.pad) return troubleText(verdict);
  if (code === "version" && !canTakeOff(row))
    return say(
      "A go-around or a report changed the landing before this page " +
        "showed it. Check the page, and ask again.",
    );
  if (verdict.operation === "leave_early" && code === "destination")
    return say(REASONS.no_early_landing);
  if (
    verdict.operation === "request_clearance" &&
    Object.hasOwn(REFUSALS, code)
  )
    return say(REFUSALS[code]);
  /** @type {Record<string, () => string[]>} */
  const valuesOf = {
    not_free: () => [clockOf(row.port).moment(row.start)],
    early: () => [clockOf(row.port).moment(row.start)],
    unready: () => [readinessText(port, verdict.readiness)],
    destination: () => [readinessText(port, verdict.readiness)],
    refused: () => [desk.refusal(code, {name: verdict.operation})],
    port_refused: () => [
      refusal.details?.type === "port_rule"
        ? `${portName(refusal.details.port)}: ${ownerWords(refusal.details)}`
        : desk.refusal(refusal.code, refusal),
    ],
  };
  const values = valuesOf[reason]?.() ?? [];
  return sayWord(REASONS, reason, ...values);
}

/** @param {Row} landing */
function moveText({port, start, end, setback, change}) {
  const slot = clockOf(port).span(start, end);
  return setback?.reason && setback.height === change?.height
    ? say(
        "The previous pad was closed: {0}. New slot: {1}.",
        isolated(setback.reason),
        slot,
      )
    : say("New slot: {0}.", slot);
}

/**
 * @param {Scene} scene
 * @returns {string}
 */
export function whyText({desk, visit, situation, phase: {phase, isUnsure}}) {
  const {verdict, row, trouble} = situation;
  if (!isUnsure) {
    if (verdict.reason === "state" && situation.mayRecall)
      return say(
        "The port detected something on the pad, but could not identify " +
          "it as your aircraft.",
      );
    if (phase === "moved") return moveText(landingOf(situation));
    if (["no_pad", "emergency"].includes(phase) && trouble)
      return troubleText(trouble);

    const status = verdict.reason === "silent" && visit.places.statusNow(row);
    if (status && Object.hasOwn(IN_USE, status)) return say(IN_USE[status]);
  } else if (phase === "no_pad" && trouble) {
    const lastKnown = say("Last known: {0}", troubleText(trouble));
    return `${lastKnown} ${reasonText(desk, verdict, row)}`;
  }
  return reasonText(desk, verdict, row);
}

/**
 * Explain a possible start, unless the verdict's reason does that.
 * @param {Situation} situation
 * @param {boolean} hasRestarted
 * @returns {string}
 */
export function startText({id, legs, starts, verdict: {reason}}, hasRestarted) {
  if (starts.length === 0 && hasRestarted)
    return say(
      "The server has restarted. For up to 6 minutes, it cannot rule out " +
        "an earlier clearance. You can ask as usual.",
    );

  /** @param {PossibleStart["stage"]} stage */
  const has = (stage) => starts.some((one) => one.stage === stage);
  const other = starts.find(
    (one) =>
      one.reservation !== id &&
      one.port &&
      isLive(one) &&
      (one.stage === "asked" ||
        legs.every((leg) => leg.reservation !== one.reservation)),
  );
  if (other)
    return say("Another request can start the aircraft. {0}.", legText(other));
  if (has("cleared"))
    return (
      reason !== "checking" &&
      say(
        "A take-off was cleared. The port has not yet reported that the " +
          "aircraft has stayed.",
      )
    );
  return (
    has("signed") &&
    !["sending", "in_doubt"].includes(reason) &&
    say("A request from this browser may still arrive.")
  );
}
