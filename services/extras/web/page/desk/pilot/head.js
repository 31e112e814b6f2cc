// The coloured head of the pilot's view: the phase, where the aircraft is, and the
// next step.
import {unverifiedShape} from "../../common/details.js";
import {classes, el} from "../../common/dom.js";
import {portName} from "../../common/names.js";
import {N_, countdown, say, sayWord} from "../../common/words.js";
import {callShape} from "../call.js";
import {isLive} from "../flight_list.js";
import {clockOf, HOUR, length, MINUTE} from "../local.js";
import {isWarned, landingOf} from "./phase.js";
import {startText, troubleText, whyText} from "./reasons.js";
/** @import {Child} from "../../common/dom.js" */
/** @import {Clearance} from "../../common/verifier.js" */
/** @import {Row} from "../flight_list.js" */
/** @import {Scene} from "../pilot.js" */

const HEADS = {
  unknown: N_("Status unknown"),
  unbooked: N_("Not booked yet"),
  early: N_("Before take-off"),
  ready: N_("Ready to ask"),
  slot: N_("Slot booked"),
  waiting: N_("Waiting to take off"),
  take_off: N_("Cleared to take off"),
  land: N_("Cleared to land"),
  unreported: N_("Take-off not reported"),
  flying: N_("In flight"),
  holding: N_("Waiting to land"),
  withdrawn: N_("Do not land"),
  no_pad: N_("No pad to land on"),
  stopped: N_("Pad stopped"),
  moved: N_("Landing moved"),
  emergency: N_("Emergency declared"),
  irregular: N_("No regular slot"),
  landed: N_("Landed"),
  overstay: N_("Slot is over"),
  departed: N_("Taken off"),
  given_up: N_("Flight ended"),
  finished: N_("Flight ended"),
  cancelled: N_("Flight cancelled"),
  terminated: N_("No pad to land on"),
};

// {0} is the aircraft, {1} a port, and {2} its pad.
const WHERE = {
  unknown: N_("The aircraft's position is not known."),
  ground: N_("{0} has not yet left {1}, pad {2}."),
  expected: N_("{0} is expected at {1}, pad {2}."),
  maybe: N_("{0} may be in the air."),
  air: N_("{0} is in the air."),
  bound: N_("{0} is in the air, bound for {1}, pad {2}."),
  pad: N_("{0} has landed at {1}, pad {2}."),
  was_on_pad: N_("{0} has landed at {1}, pad {2}, and has since left the pad."),
  other_pad: N_("{0} is not on this take-off's pad, but at {1}, pad {2}."),
  other_flight: N_(
    "{0} is on another flight, to {1}. Open that flight to land or to " +
      "declare an emergency.",
  ),
  departed: N_("{0} has left {1}, pad {2}."),
  unreported: N_("{1} has not reported the take-off of {0}."),
  given_up: N_("You have reported {0} on the ground."),
  no_slot: N_("{0} no longer has this slot at {1}."),
};

// {0} is the landing's port, and {1} its pad. In `early`, {0} is a time.
const STEPS = {
  unknown: N_("Do not begin a take-off or landing. In the air, call the port."),
  missing: N_("Choose your flight from the list. In the air, call the port."),
  unbooked: N_("Open My flights."),
  early: N_("Your slot begins at {0}. Ask to take off shortly before."),
  ready: N_("Ask to take off when nobody is near it."),
  slot: N_("Ask for the clearance when you are ready."),
  waiting: N_("Wait for green."),
  call_first: N_("Call {0} before you take off, or move the landing."),
  abort_or_call: N_(
    "Abort the take-off, unless you have confirmed that you can land at {0}.",
  ),
  call_or_divert: N_("Call {0}, or divert."),
  ask_again: N_("Ask again when you are ready."),
  take_off: N_("Take off now. Time left:"),
  land: N_("Land now. Time left:"),
  late: N_("Too late to begin the movement."),
  unreported: N_("On the ground: wait. In the air: tap Landing above."),
  look: N_("If it is in the air, call the port."),
  flying: N_("Ask to land when it is near."),
  holding: N_("Keep away from the pad, and wait for green."),
  withdrawn: N_("Keep away from the pad. You need a new clearance."),
  wait_or_choose: N_(
    "Keep away from the pad. Wait for green, or choose another place.",
  ),
  no_pad: N_("Keep away from the pad. Wait, or choose another place."),
  ask_or_choose: N_("Ask to land, or choose another place."),
  stopped: N_("Do not take off. Ask when the port has released the pad."),
  replan: N_("Plan to land at {0}, pad {1}."),
  moved: N_("Fly to {0}, pad {1}."),
  emergency: N_("Fly to {0}, pad {1}. Keep away from the pad until green."),
  declare_here: N_(
    "Fly to {0}, pad {1}. Press Emergency to get the clearance on this device.",
  ),
  announced: N_(
    "If it is in the air, press Go around or Emergency. Then the port can clear it.",
  ),
  other_pad: N_("Call the port, or press Emergency to choose another pad."),
  closed_pad: N_(
    "Press Emergency to choose another pad, or to insist on this one.",
  ),
  if_flying: N_("Do not take off. Choose a place only if it is in the air."),
  stay_clear: N_("Do not go near the aircraft."),
  irregular: N_("Call {0}. Follow the port's orders."),
  landed: N_("Switch it off before you work on it."),
  unidentified: N_(
    "If it still flies, keep away from the pad. If it is down, switch it off before you work on it.",
  ),
  overstay: N_("Take it off the pad, or call the port."),
  next: N_("Go on with the next leg."),
  departed: N_("It has no landing booked. To land at a port, book one."),
  given_up: N_("If it is still in the air, press Emergency."),
  finished: N_("Nothing is left to do."),
  cancelled: N_("Do not fly. This flight must be booked again."),
  terminated: N_("Call the port now."),
};

const STARTS = {
  may: N_("The aircraft may start. Stay clear"),
  may_on_ground: N_("On the ground, the aircraft may start. Stay clear."),
  no: N_("The port will not start the aircraft."),
};

// In these phases, no clearance is to come.
const AT_END = ["landed", "overstay", "departed", "given_up", "finished"];

/** @param {Clearance} clearance */
function clearanceText({aircraft, port, pad, until}) {
  const clock = clockOf(port);
  return say(
    "{0} at {1}, pad {2}, until {3}",
    aircraft,
    port,
    pad,
    clock.withZone(clock.time(until), until),
  );
}

/** @param {Scene} scene */
function whereShape({
  situation: {row, legs, elsewhere},
  phase: {phase, where, isUnsure},
}) {
  /** @type {Record<string, Row>} */
  const others = {
    ground: legs.find(isLive),
    bound: landingOf({legs}),
    other_pad: elsewhere,
    other_flight: elsewhere,
  };
  const {aircraft, port, pad} = others[where] ?? row ?? {};
  const text = sayWord(
    WHERE,
    where,
    aircraft || say("The aircraft"),
    portName(port),
    pad,
  );
  return isUnsure && row
    ? say("Last known: {0}", text)
    : [
        text,
        ["air", "bound"].includes(where) &&
          phase !== "moved" &&
          unverifiedShape(),
      ];
}

/** @param {Scene} scene */
function stepText({situation, phase: {step}}) {
  const {row} = situation,
    {port, pad} = situation.emergency ?? landingOf(situation) ?? {};
  return step === "early"
    ? say(STEPS.early, clockOf(row.port).moment(row.start))
    : sayWord(STEPS, step, portName(port), pad);
}

/**
 * Describe the foot of the head: no clearance, and whether the aircraft may start.
 * @param {Scene} scene
 */
function remarkShape({situation, followed, phase: {phase, start}}) {
  const isWarning = start === "may" || start === "may_on_ground";
  const mayFly = situation.mayRecall;
  const denial =
    !mayFly && (start === "may" || start === "no")
      ? say("Not cleared.")
      : say("Not cleared to land.");
  const isAtEnd = AT_END.includes(phase) && !mayFly;
  return el(
    "p",
    {key: "remark", class: classes("remark", isWarning && "caution")},
    !isAtEnd && [denial, " "],
    start && el(isWarning ? "strong" : "span", {}, sayWord(STARTS, start)),
    start === "may" &&
      el("small", {}, startText(situation, followed.hasRestarted())),
  );
}

/**
 * The class `still` marks that a start is excluded.
 * @param {Scene} scene
 * @returns {Child}
 */
export function headShape(scene) {
  const {
    situation,
    phase: {phase, colour, head, isUnsure},
  } = scene;
  const {verdict, row, mayStart} = situation,
    {left, reason} = verdict;
  const isCleared = phase === "cleared";
  const why = !isCleared && whyText(scene);
  const mustCall =
    ["silent", "lock_overdue"].includes(reason) ||
    ["emergency", "irregular", "terminated"].includes(phase);
  const wait = () =>
    left < HOUR ? countdown(left) : length(left - (left % MINUTE));

  return el(
    "section",
    {
      key: "verdict",
      id: "verdict",
      "data-reason": reason,
      "data-phase": phase,
      class: classes(
        "verdict",
        isCleared ? "cleared" : colour,
        !isCleared && !mayStart && "still",
      ),
    },
    el(
      "div",
      {role: "alert"},
      el("h2", {}, sayWord(HEADS, head)),
      el(
        "p",
        {},
        isCleared ? clearanceText(verdict.clearance) : whereShape(scene),
      ),
      isCleared &&
        row.emergency &&
        el("p", {key: "emergency"}, el("b", {}, say("Emergency declared"))),
      why && el("p", {key: "why"}, why, phase === "moved" && unverifiedShape()),
      isWarned(phase, situation) &&
        !isUnsure &&
        el("p", {key: "ahead", id: "ahead"}, troubleText(situation.emergency)),
      el("p", {key: "step", class: "step"}, stepText(scene)),
      !isCleared && remarkShape(scene),
      callShape([mustCall && row.port, verdict.readiness && verdict.port]),
    ),
    left > 0 &&
      el(
        "p",
        {class: "left", role: "timer"},
        isCleared ? countdown(left) : say("The slot begins in {0}", wait()),
      ),
  );
}

/**
 * Describe the head of a view that cannot be drawn.
 * @returns {Child}
 */
export const failedShape = () =>
  el(
    "section",
    {
      id: "verdict",
      class: "verdict amber",
      "data-reason": "unproved",
      role: "alert",
    },
    el("h2", {}, say(STARTS.may)),
    el("p", {class: "step"}, say(STEPS.unknown)),
  );
