// The pilot's next step: ask for a clearance, accept a change, or open the next leg.
import {el} from "../../common/dom.js";
import {portName} from "../../common/names.js";
import {N_, say, sayWord, settings} from "../../common/words.js";
import {isGivenUp} from "../airborne.js";
import {isWindowOver} from "../clearance.js";
import {isLive, pilotAddress} from "../flight_list.js";
import {hasLanded, isOnPad, isSamePad} from "../legs.js";
import {HOUR} from "../local.js";
import {endsTooSoon, tooSoonText} from "../party.js";
import {choice} from "../port/parts.js";
import {MOVEMENTS, TAKE_OFF_VALID_MS} from "../requests.js";
import {routeOf} from "../setbacks.js";
import {canTakeOff} from "../start.js";
import {operation, unhex} from "../wire.js";
import {accept} from "./moves.js";
import {isFlying, landingOf, needsPlaces, seemsDown} from "./phase.js";
import {buttonShape, placesShape} from "./urgent.js";
/** @import {Child} from "../../common/dom.js" */
/** @import {Flight, FlightList, Row} from "../flight_list.js" */
/** @import {Scene} from "../pilot.js" */

const EARLY_MS = HOUR; // the ledger moves a take-off forward by so much at most
const READ_MS = 1000; // an earlier tap was meant for what the page showed before

const REQUESTS = {
  departure: N_("Ask to take off"),
  arrival: N_("Ask to land"),
  early: N_("Ask to land early"),
};

/**
 * @param {FlightList} list
 * @param {Row} row
 */
const aircraftFlights = (list, {aircraft}) =>
  aircraft ? list.ofAircraft(aircraft) : [];

/**
 * Return the aircraft's next flight or slot, once it has used this row.
 * @param {FlightList} list
 * @param {Row} [row]
 * @returns {Flight | undefined}
 */
export function nextFlight(list, row) {
  if (!row || !(isLive(row) ? hasLanded(row) : row.state === "released"))
    return undefined;
  return aircraftFlights(list, row).find(
    ({legs: [first]}) =>
      isLive(first) &&
      !isGivenUp(first) &&
      first.start > row.start &&
      (canTakeOff(first) || !isLive(row)),
  );
}

/**
 * Return the row that has the aircraft in the air, or on another pad than this row's.
 * @param {FlightList} list
 * @param {Row} [row]
 * @returns {Row | undefined}
 */
export const findElsewhere = (list, row) =>
  row &&
  aircraftFlights(list, row)
    .filter(({legs}) =>
      legs.every((leg) => leg.reservation !== row.reservation),
    )
    .flatMap(({legs}) => legs.filter(isLive))
    .find((leg) => isFlying(leg) || (isOnPad(leg) && !isSamePad(leg, row)));

/**
 * True if the aircraft holds the pad of a take-off that begins soon.
 * @param {Scene} scene
 */
const mayLeaveEarly = ({list, situation: {row, now}}) =>
  row?.state === "confirmed" &&
  canTakeOff(row) &&
  !row.airborne &&
  now < row.start &&
  row.start - now < EARLY_MS &&
  aircraftFlights(list, row).some(({legs}) =>
    legs.some((leg) => isLive(leg) && isOnPad(leg) && isSamePad(leg, row)),
  );

/**
 * True if a row is a take-off, and this device could end before the landing. A
 * slot for any movement may be where an aircraft in the air wants to land.
 * @param {Scene} scene
 */
function outlastsDevice({desk, list, situation: {row}}) {
  if (row.movement !== "departure" || row.airborne) return false;
  const landing =
    list.rowOf(row.pair) ??
    aircraftFlights(list, row)
      .map(({legs}) => legs[0])
      .find(
        (leg) =>
          isLive(leg) && leg.start > row.start && leg.movement !== "departure",
      );
  return endsTooSoon(
    desk.party,
    list.flights ? (landing ?? row).end : Infinity,
  );
}

/**
 * Return the movement to ask for, or null until the pilot has chosen one.
 * @param {Scene} scene
 */
function movementOf({visit, situation: {row}}) {
  if (row.airborne) return "arrival";
  return row.movement === "any" ? visit.movement : row.movement;
}

/**
 * A request names the place and the version that the page shows.
 *
 * A request to take off expires by the earlier of two clocks, so neither a
 * fast device nor a server that lies can prolong it. With a wrong clock, the
 * page could not show the clearance, so it starts no aircraft.
 * @param {Scene} scene
 * @param {string} name
 * @param {string} named
 * @param {string} label
 */
function signRequestShape(scene, name, named, label) {
  const {visit, followed} = scene,
    {row, verdict} = scene.situation;
  const reservation = unhex(row.reservation),
    isEarly = name === "leave",
    isTakeOff = isEarly || movementOf(scene) === "departure";
  const ops = [
    ...(isEarly ? [operation("leave_early", {reservation})] : []),
    operation("request_clearance", {
      reservation,
      movement: isTakeOff ? MOVEMENTS.departure : MOVEMENTS.arrival,
      port: row.port,
      pad: row.pad,
      // `leave_early` raises it, and so has a go-around whose row is still to come.
      version: visit.places.versionOf(row) + (isEarly ? 1 : 0),
      aircraft: named,
    }),
  ];
  return visit.signers[name].shape(ops, {
    label,
    onSign: () =>
      Object.assign(visit, {
        done: null,
        remark: null,
        askedAt: isTakeOff ? performance.now() : NaN,
      }),
    isStale:
      !named ||
      outlastsDevice(scene) ||
      (isTakeOff &&
        (["clock", "stopped"].includes(verdict.reason) ||
          visit.aborts.length > 0)),
    isSeparate: true,
    isUrgent: !isTakeOff,
    ...(isTakeOff && {now: followed.earlierNow, validMs: TAKE_OFF_VALID_MS}),
  });
}

/**
 * The request always names its aircraft, because a controller may start that.
 * So the ledger refuses it if the server has shown another aircraft's
 * reservation.
 * @param {Scene} scene
 */
function requestShape(scene) {
  const {desk, list, visit, verifier, draw} = scene,
    {row, now} = scene.situation;
  let named = "",
    problem = null;
  try {
    named =
      row.aircraft ||
      (visit.typed && verifier.aircraftId(visit.typed, settings.language)) ||
      "";
  } catch (error) {
    problem = error.message;
  }
  const isEarly = row.airborne && now < row.start,
    movement = movementOf(scene);
  return el(
    "section",
    {key: "request", id: "request", class: "stack"},
    !row.aircraft &&
      el(
        "label",
        {class: "field"},
        el("span", {}, say("Id of the aircraft")),
        el("input", {
          name: "aircraft",
          autocapitalize: "characters",
          autocomplete: "off",
          value: visit.typed,
          "aria-invalid": problem !== null,
          oninput({target}) {
            visit.typed = target.value;
            draw();
          },
        }),
      ),
    problem && el("p", {class: "note"}, problem),
    row.movement === "any" &&
      !row.airborne &&
      choice(
        N_("Which movement do you ask for?"),
        [
          ["departure", N_("Take-off")],
          ["arrival", N_("Landing")],
        ],
        movement,
        (chosen) => {
          visit.movement = chosen;
          draw();
        },
      ),
    list.flights &&
      outlastsDevice(scene) &&
      el(
        "p",
        {key: "ends", class: "message bad ends"},
        tooSoonText(desk.party),
      ),
    isEarly &&
      el(
        "p",
        {class: "note"},
        say(
          "Your slot has not begun. If the pad is free, this request lets it " +
            "begin now, and the port may charge the added time. Ask only when " +
            "the aircraft is near.",
        ),
      ),
    isWindowOver(row, now) &&
      el(
        "p",
        {key: "over", class: "note"},
        say(
          "Your slot is over. If the pad is free, this request gives you 3 more minutes there, and the port may charge them.",
        ),
      ),
    movement &&
      signRequestShape(
        scene,
        "request",
        named,
        sayWord(REQUESTS, isEarly ? "early" : movement),
      ),
  );
}

/**
 * The old aircraft's pilot must not start a spare by asking again.
 * @param {Scene} scene
 */
function spareShape({visit, draw, situation: {row}}) {
  if (!row?.aircraft || row.state !== "confirmed" || row.airborne) return null;
  if (!row.reassigned_in) visit.aircraft ??= row.aircraft;
  if (visit.aircraft === row.aircraft) return null;

  const onclick = () => {
    visit.aircraft = row.aircraft;
    draw();
  };
  return el(
    "section",
    {key: "spare", id: "spare", class: "stack"},
    el(
      "p",
      {class: "message warn", role: "alert"},
      say(
        "Aircraft {0} has taken over this flight. This page no longer applies to the old aircraft.",
        row.aircraft,
      ),
    ),
    el("button", {onclick}, say("I fly {0}", row.aircraft)),
  );
}

/**
 * A moved landing has this one button, so the pilot cannot overlook the move.
 * @param {Scene} scene
 */
function movedShape({visit, draw, situation}) {
  const landing = landingOf(situation);
  const isRead = Math.abs(performance.now() - visit.shown.at) > READ_MS;
  return el(
    "button",
    {
      key: "accept",
      id: "accept",
      class: "primary",
      "aria-disabled": !isRead,
      onclick() {
        if (isRead) accept(landing, landing.change?.height);
        draw();
      },
    },
    say(
      "Understood: flying to {0}, pad {1}",
      portName(landing.port),
      landing.pad,
    ),
  );
}

/**
 * Many ports identify no landing, so the way back into the air takes a second tap.
 * @param {Scene} scene
 */
function recallShape(scene) {
  const {visit, followed, draw} = scene;
  const onclick = () => {
    visit.shown.isInAir = true;
    draw();
  };
  if (!visit.shown.isInAir)
    return el(
      "button",
      {key: "in-air", id: "in-air", onclick},
      say("I am still in the air"),
    );
  return [
    el(
      "p",
      {key: "recall", id: "recall", class: "message warn", role: "alert"},
      say(
        "Keep away from the pad: somebody may be on it. Ask to land again, or go around.",
      ),
    ),
    followed.mayAsk() && requestShape(scene),
  ];
}

/** @param {Scene} scene */
const downShape = (scene) =>
  el(
    "section",
    {key: "down", id: "down", class: "stack"},
    el(
      "p",
      {},
      scene.situation.row.disputed
        ? say(
            "A port reports the aircraft on the ground. If that is right, end the flight: it stays open until you do.",
          )
        : say(
            "If the aircraft has landed without a clearance, end the flight: it stays open until you do.",
          ),
    ),
    buttonShape(scene, "end"),
  );

/**
 * Describe what the pilot can do next, while the aircraft is not cleared.
 * @param {Scene} scene
 * @returns {Child}
 */
export function stepsShape(scene) {
  const {list, visit, followed} = scene,
    {phase} = scene.phase,
    {row, verdict, trouble, now} = scene.situation;
  const change = spareShape(scene) || (phase === "moved" && movedShape(scene));
  if (change) return change;

  // "Leave now" is first, so it cannot slide under a finger that has just asked.
  // For the same reason, the list is first only if the pad is of no use.
  const next = nextFlight(list, row);
  const places =
    needsPlaces(phase, verdict) &&
    !visit.asking &&
    placesShape(scene, "around");
  const down = seemsDown(scene.situation) && downShape(scene);
  // A closed pad gives no early landing.
  const isInVain =
    trouble?.reason === "closed" && row?.airborne && now < row.start;
  return el(
    "div",
    {key: "steps", class: "stack steps"},
    row?.disputed && down,
    trouble && places,
    mayLeaveEarly(scene) &&
      el(
        "section",
        {key: "leave", id: "leave"},
        signRequestShape(scene, "leave", row.aircraft, say("Leave now")),
      ),
    scene.situation.mayRecall
      ? recallShape(scene)
      : (followed.mayAsk() || verdict.reason === "not_free") &&
          !isInVain &&
          requestShape(scene),
    !trouble && places,
    !row?.disputed && down,
    followed.isMissing() &&
      el(
        "a",
        {key: "list", id: "choose", class: "button primary", href: "#pilot"},
        say("Choose a flight"),
      ),
    next &&
      el(
        "a",
        {id: "next-leg", class: "button primary", href: pilotAddress(next)},
        say("Next leg: {0}", routeOf(next.legs)),
      ),
  );
}
