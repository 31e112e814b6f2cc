// The layout of the pilot's view: one flight, or the choice of a flight.
import {classes, el} from "../../common/dom.js";
import {portName} from "../../common/names.js";
import {number, say} from "../../common/words.js";
import {isGivenUp} from "../airborne.js";
import {movementText} from "../flight_change.js";
import {isLive, pilotAddress} from "../flight_list.js";
import {hasLanded} from "../legs.js";
import {clockOf} from "../local.js";
import {isUnready, readinessText} from "../readiness.js";
import {routeOf} from "../setbacks.js";
import {isMuted} from "../signals.js";
import {canTakeOff} from "../start.js";
import {codeShape} from "./code.js";
import {nextLeg} from "./halves.js";
import {headShape} from "./head.js";
import {troubleText} from "./reasons.js";
import {stepsShape} from "./steps.js";
import {
  callsShape,
  confirm,
  dialogShape,
  doneShape,
  urgentShape,
} from "./urgent.js";
/** @import {Child} from "../../common/dom.js" */
/** @import {Flight, Row} from "../flight_list.js" */
/** @import {Scene} from "../pilot.js" */

const CHOICES_STEP = 20; // each tap on the button lists so many more flights

/**
 * A tab has room for the end or for the zone. The last tab names a zone that both have.
 * @param {Row} leg
 * @param {Row} last
 */
function slotText(leg, last) {
  const {port, start, end} = leg;
  const clock = clockOf(port);
  const [from, until] = [start, end].map((ms) => clock.time(ms).slice(0, 5));
  const zone = clock.neededZone(start);
  if (!zone) return `${from}–${until}`;
  const isNamed =
    leg !== last &&
    !isGivenUp(last) &&
    zone === clockOf(last.port).neededZone(last.start);
  return isNamed ? from : `${from} ${zone}`;
}

/**
 * @param {Scene} scene
 * @param {Row} leg
 */
const legShape = ({visit, draw, situation}, leg) =>
  el(
    "button",
    {
      key: leg.reservation,
      name: leg.movement,
      "aria-pressed": leg.reservation === situation.id,
      onclick() {
        visit.chosen = leg.reservation;
        draw();
      },
    },
    el(
      "small",
      {class: "cut"},
      movementText(leg.movement),
      " ",
      !isGivenUp(leg) && slotText(leg, situation.legs.at(-1)),
    ),
    el("b", {}, el("span", {class: "cut"}, portName(leg.port)), "/", leg.pad),
  );

/** @param {Scene} scene */
const topShape = (scene) =>
  el(
    "div",
    {class: "top"},
    el(
      "div",
      {class: "halves"},
      scene.situation.legs.map((leg) => legShape(scene, leg)),
    ),
    el(
      "button",
      {
        name: "more",
        "aria-label": say("Other actions"),
        title: say("Other actions"),
        disabled: scene.phase.more.length === 0,
        onclick: () => confirm(scene, "more"),
      },
      "⋯",
    ),
    // Any tap turns the sound on, so this button needs no action.
    isMuted() && el("button", {key: "sound", id: "sound"}, say("Sound on")),
  );

/**
 * Return a warning about the destination, unless the head has it.
 * @param {Scene} scene
 * @returns {{text: string, mood: string} | null}
 */
function findWarning({followed, situation: {verdict, row, emergency}}) {
  const {port, readiness = "ready"} = followed.destination() ?? {};
  if (emergency && verdict.reason === "cleared" && canTakeOff(row))
    return {text: troubleText(emergency), mood: "bad"};

  const matters = isUnready(readiness)
    ? !(verdict.readiness && verdict.port === port) &&
      !hasLanded(row) &&
      !isGivenUp(row)
    : readiness === "unknown" && row.state === "confirmed" && !row.airborne;
  const mood = isUnready(readiness) ? "bad" : "warn";
  return matters ? {text: readinessText(port, readiness), mood} : null;
}

/**
 * The warning comes after the buttons, so it cannot move one under a finger.
 * @param {Scene} scene
 */
function destinationShape(scene) {
  const warning = findWarning(scene);
  return (
    warning &&
    el(
      "p",
      {
        key: "destination",
        id: "destination",
        class: classes("message", warning.mood),
        role: "status",
      },
      warning.text,
    )
  );
}

/**
 * @param {Scene} scene
 * @returns {Child}
 */
export function flightShape(scene) {
  const code = scene.followed.code(scene.situation.verdict);
  return [
    el(
      "div",
      {key: "flight", class: "columns"},
      el(
        "div",
        {class: "stack controls"},
        topShape(scene),
        headShape(scene),
        urgentShape(scene),
        doneShape(scene),
      ),
      code ? codeShape(scene, code) : stepsShape(scene),
    ),
    callsShape(scene),
    destinationShape(scene),
    dialogShape(scene),
  ];
}

/** @param {Flight} flight */
const hasEnded = ({legs}) => Boolean(isGivenUp(legs.at(-1)));

/** @param {Flight} flight */
function choiceShape(flight) {
  const {movement, port, start, end, aircraft} = nextLeg(flight.legs);
  return el(
    "li",
    {key: flight.id},
    el(
      "a",
      {class: "button", href: pilotAddress(flight)},
      el("b", {}, routeOf(flight.legs), " ", aircraft),
      el(
        "span",
        {},
        hasEnded(flight)
          ? say("Flight ended")
          : [movementText(movement), " ", clockOf(port).span(start, end)],
      ),
    ),
  );
}

/**
 * A flight that was ended still takes an emergency, so it is listed last.
 * @param {Pick<Scene, "list" | "visit" | "draw">} scene
 * @returns {Child}
 */
export function choicesShape({list, visit, draw}) {
  const all = (list.flights ?? [])
    .filter(({legs}) => legs.some(isLive))
    .sort((a, b) => Number(hasEnded(a)) - Number(hasEnded(b)));
  const flights = all.slice(0, visit.pages * CHOICES_STEP);
  const onclick = () => {
    visit.pages++;
    draw();
  };
  flights.forEach(({legs}) => list.needClocks(legs));
  return el(
    "section",
    {key: "choices", class: "stack"},
    el("h2", {}, say("Which flight do you fly?")),
    flights.length === 0
      ? el(
          "p",
          {class: "empty"},
          list.flights ? say("You have no flight.") : say("Loading…"),
        )
      : el("ul", {class: "choices stack"}, flights.map(choiceShape)),
    flights.length < all.length &&
      el(
        "p",
        {key: "more", id: "more-flights", class: "bar"},
        say(
          "The list shows {0} of {1} flights.",
          number(flights.length),
          number(all.length),
        ),
        el("button", {onclick}, say("Show more flights")),
      ),
  );
}
