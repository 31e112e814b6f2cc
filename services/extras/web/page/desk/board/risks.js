// The reasons for which a flight needs the dispatcher. They rest on the server's word.
import {portName} from "../../common/names.js";
import {
  isParked,
  isStopped,
  isVacated,
  N_,
  say,
  sayWord,
} from "../../common/words.js";
import {
  isLanding,
  isNight,
  isOnPad,
  isPlanned,
  isSamePad,
  isUnfinished,
  ownLength,
} from "../legs.js";
import {HOUR, clockOf} from "../local.js";
import {endsTooSoon, tooSoonText} from "../party.js";
import {isUnready, readinessText} from "../readiness.js";
import {currentHit, hitLeg, portsToCall, setbackText} from "../setbacks.js";
import {speedWarning} from "../speed.js";
import {canTakeOff} from "../start.js";
import {stoppedText} from "../stops.js";
/** @import {Port} from "#openapi" */
/** @import {Flight, Row} from "../flight_list.js" */
/** @import {Leg} from "../legs.js" */
/** @import {Party} from "../party.js" */

/**
 * "bad": the flight cannot go as it is booked. `ports`: those that the text says to call.
 * @typedef {{word: string, mood: "bad" | "warn", text: string, ports?: string[]}} Risk
 */

const REQUESTS = {
  asked_start: N_(
    "A request to take off is open since {0}. The aircraft may start.",
  ),
  asked_land: N_("A request to land is open since {0}."),
  unreported: N_(
    "The port has not reported the outcome of the take-off. The aircraft " +
      "may start, or be in the air.",
  ),
};

/** @type {(word: string, text: string) => Risk} */
const bad = (word, text) => ({word, mood: "bad", text});
/** @type {(word: string, text: string) => Risk} */
const warn = (word, text) => ({word, mood: "warn", text});

/**
 * True if a flight has ended without being flown.
 * @param {Flight} flight
 * @returns {boolean}
 */
export const isDropped = ({legs}) =>
  !legs.some(
    (leg) => isUnfinished(leg) || isVacated(leg) || leg.state === "released",
  );

/**
 * @param {Row} hit a leg with a setback
 * @returns {Risk}
 */
export const setbackRisk = (hit) => ({
  ...bad("setback", setbackText(hit)),
  ports: portsToCall(hit),
});

/**
 * A dispatcher must see what can start an aircraft, whichever device has asked.
 * @param {Row} leg
 */
function requestRisk(leg) {
  const word =
    leg.asked > 0 && leg.state !== "cleared"
      ? canTakeOff(leg) && !leg.airborne
        ? "asked_start"
        : "asked_land"
      : leg.unreported && "unreported";
  return (
    word &&
    warn(
      "request",
      sayWord(REQUESTS, word, clockOf(leg.port).moment(leg.asked)),
    )
  );
}

/**
 * True if the ledger refuses a flight's take-off, or its landing, because the staff have
 * reported something on the landing's pad. See can_land in the contract's clear.c.
 * @param {Port["pads"][number]} pad
 * @param {Leg} landing
 * @param {Leg} first the first leg of its flight
 */
function isStoodOn({standing}, landing, first) {
  if (!standing?.by_person || landing.movement !== "arrival") return false;
  const isOwn =
    first !== landing &&
    !landing.airborne &&
    isSamePad(first, landing) &&
    ["", first.aircraft].includes(standing.aircraft);
  return !isOwn && landing.start <= (standing.until ?? Infinity);
}

/**
 * @param {Leg} leg
 * @param {Leg} first the first leg of its flight
 * @param {Map<string, Port>} ports
 */
function padRisk(leg, first, ports) {
  const pad = ports.get(leg.port)?.pads.find(({name}) => name === leg.pad);
  if (!pad || isOnPad(leg)) return null;
  if (isStopped(pad) && leg.start < Date.now() + HOUR)
    return warn("pad", stoppedText(leg.port, pad));
  if (isStoodOn(pad, leg, first) && first.start < Date.now() + HOUR)
    return warn(
      "pad",
      say(
        "The staff of {0} report {2} on pad {1}. No landing is cleared " +
          "until that aircraft has left. Call the port.",
        portName(leg.port),
        leg.pad,
        pad.standing.aircraft || say("an aircraft"),
      ),
    );
  if (pad.unusable && pad.unusable_until > Math.max(leg.start, Date.now()))
    return warn(
      "pad",
      say(
        "{0}, pad {1}, cannot be used now: {2}",
        portName(leg.port),
        leg.pad,
        pad.unusable,
      ),
    );
  return (
    pad.blocked &&
    leg.start < Date.now() + HOUR &&
    warn(
      "pad",
      say(
        "{0}, pad {1}, is blocked until the port measures it empty.",
        portName(leg.port),
        leg.pad,
      ),
    )
  );
}

/**
 * Check the ports of a flight that begins within an hour, or has begun.
 * @param {Leg[]} legs
 * @param {Map<string, Port>} ports
 * @returns {Risk | null}
 */
function readinessRisk(legs, ports) {
  /** @param {Leg} leg */
  const of = ({port}) => ports.get(port)?.readiness;
  const ahead = legs.filter((leg) => isUnfinished(leg) && !isOnPad(leg));
  const leg =
    ahead.findLast((one) => isUnready(of(one))) ??
    ahead.find((one) => one.movement === "arrival" && of(one) === "unknown");
  if (!leg || legs[0].start > Date.now() + HOUR) return null;

  const text = readinessText(leg.port, of(leg));
  return isUnready(of(leg))
    ? {...bad("unready", text), ports: [leg.port]}
    : warn("readiness-unknown", text);
}

/**
 * The ledger sees a port's outage only by a request that gets no answer.
 * @param {Risk | null} risk of readinessRisk()
 * @param {Leg} first
 */
function withNoShowAdvice(risk, first) {
  if (
    risk?.word !== "unready" ||
    first.state !== "confirmed" ||
    first.movement !== "departure" ||
    first.asked > 0
  )
    return risk;

  const advice = say(
    "Without a request for a clearance, the flight may be billed as a no-show. If " +
      "the aircraft is ready to start, let the pilot ask when the slot begins.",
  );
  return {...risk, text: `${risk.text} ${advice}`};
}

/**
 * False for a risk that only the flight's card shows. A server without answers
 * from the nodes would turn all flights amber.
 * @param {Risk} risk
 * @returns {boolean}
 */
export const needsAttention = ({word}) => word !== "readiness-unknown";

/**
 * Red means "act now", so an impossible flight is red only from an hour before its
 * take-off until its end.
 * @param {Risk} risk
 * @param {Flight} flight
 * @returns {string}
 */
export const riskClass = ({mood}, {legs}) =>
  legs[0].start < Date.now() + HOUR && legs.some(isUnfinished)
    ? mood
    : mood + " can-wait";

/** @param {Row} landing */
const isLate = (landing) =>
  landing.airborne &&
  !isOnPad(landing) &&
  isUnfinished(landing) &&
  Date.now() > landing.start + ownLength(landing);

/**
 * @param {Row} leg a live one
 * @param {Row} first the first leg of its flight
 * @param {Map<string, Port>} ports
 */
const legRisks = (leg, first, ports) => [
  leg.stranded &&
    bad(
      "stranded",
      say(
        "The landing after this take-off was taken away. Book another one " +
          "before you fly.",
      ),
    ),
  leg.state === "overstay" &&
    bad(
      "overstay",
      say(
        "The aircraft is still on the pad after its slot. Take off, or " +
          "carry it away.",
      ),
    ),
  leg.state === "contingent" &&
    !leg.emergency &&
    !leg.setback &&
    bad(
      "contingent",
      say(
        "The flight has no regular slot at {0} any more. Call the port.",
        portName(leg.port),
      ),
    ),
  isLate(leg) &&
    warn("late", say("The aircraft is late: it has not landed yet.")),
  requestRisk(leg),
  padRisk(leg, first, ports),
];

/**
 * Check the time on the ground before a take-off.
 * @param {Flight[]} earlier the aircraft's flights before it
 * @param {Row} takeOff
 * @param {Map<string, Port>} ports
 */
function stopRisk(earlier, takeOff, ports) {
  const at = earlier.findLastIndex((flight) => !isDropped(flight));
  const landing = earlier[at]?.legs.at(-1);
  if (!isLanding(landing) || (isNight(landing, takeOff) && !isOnPad(landing))) {
    const lost = earlier
      .slice(at + 1)
      .find((one) => hitLeg(one) && !isNight(one.legs[0], takeOff));
    return (
      lost &&
      lost.legs[0].port !== takeOff.port &&
      bad(
        "elsewhere",
        say(
          "The leg that brings the aircraft to {0} is lost.",
          portName(takeOff.port),
        ),
      )
    );
  }

  if (!isSamePad(landing, takeOff))
    return bad(
      "elsewhere",
      say(
        "The aircraft lands at {0}, pad {1}, before this flight: {2}.",
        portName(landing.port),
        landing.pad,
        clockOf(landing.port).moment(landing.start),
      ),
    );
  if (
    isLate(landing) ||
    (isUnfinished(landing) && landing.start >= takeOff.start)
  )
    return warn("late", say("The aircraft's previous leg is late."));
  const port = ports.get(landing.port);
  return (
    isUnfinished(landing) &&
    port &&
    landing.end + port.before + port.after < takeOff.start &&
    !isParked(landing) &&
    warn(
      "unheld",
      say(
        "The pad is not held before this take-off. Hold it with Move, or carry the aircraft away.",
      ),
    )
  );
}

/**
 * True if a landing still holds its pad for a take-off that has ended.
 * @param {Row} landing
 * @param {Row} [next] the aircraft's next live reservation
 */
const isHeldInVain = (landing, next) =>
  ["held", "confirmed", "occupied"].includes(landing.state) &&
  landing.movement === "arrival" &&
  ownLength(landing) < landing.end - landing.start &&
  !(next?.movement === "departure" && isSamePad(landing, next));

/**
 * Check a flight's times against the aircraft's speed, and the end of this device.
 * @param {Leg[]} legs
 * @param {Map<string, Port>} ports
 * @param {Party} party
 */
function timeRisks([first, last = first], ports, party) {
  const tooFast = speedWarning(
    first.aircraft,
    ports.get(first.port),
    ports.get(last.port),
    last.start - first.start,
  );
  return [
    tooFast && warn("speed", tooFast),
    endsTooSoon(party, last.end) && warn("ends", tooSoonText(party)),
  ];
}

/**
 * Return the risks of a flight that is not signed yet. Those of its stops are among
 * the planner's notes.
 * @param {Leg[]} legs
 * @param {Map<string, Port>} ports
 * @param {Party} party
 * @returns {Risk[]}
 */
export const risksAhead = (legs, ports, party) =>
  [
    readinessRisk(legs, ports),
    ...legs.map((leg) => padRisk(leg, legs[0], ports)),
    ...timeRisks(legs, ports, party),
  ].filter((risk) => risk && needsAttention(risk));

/**
 * Return a flight's risks, the worst first.
 * @param {Flight} flight
 * @param {{flights: Flight[], ports: Map<string, Port>, party: Party}} around
 *   `flights` are all of its aircraft, in order of start
 * @returns {Risk[]}
 */
export function risksOf(flight, {flights, ports, party}) {
  const {legs} = flight,
    [first] = legs,
    last = legs.at(-1),
    hit = currentHit(flight),
    at = flights.indexOf(flight);
  const isAhead = isPlanned(first) && first.movement === "departure";
  const next = flights.find((one, i) => i > at && isUnfinished(one.legs[0]))
    ?.legs[0];

  return [
    hit && setbackRisk(hit),
    ...legs.filter(isUnfinished).flatMap((leg) => legRisks(leg, first, ports)),
    isAhead && first.aircraft && stopRisk(flights.slice(0, at), first, ports),
    withNoShowAdvice(readinessRisk(legs, ports), first),
    ...(isAhead ? timeRisks(legs, ports, party) : []),
    first.state === "held" &&
      warn(
        "held",
        say(
          "Confirm the flight before {0}, or it expires.",
          clockOf(first.port).moment(first.until),
        ),
      ),
    isHeldInVain(last, next) &&
      warn(
        "idle-hold",
        say(
          "The pad is still booked and charged for a turnaround, but no " +
            "next leg starts there. Book a leg, or release the time with " +
            "Shorten while the aircraft is on the ground.",
        ),
      ),
  ]
    .filter(Boolean)
    .sort((a, b) => Number(a.mood === "warn") - Number(b.mood === "warn"));
}
