// The flights that need the dispatcher, each with a button that shows its card.
import {classes, el} from "../../common/dom.js";
import {groupBy} from "../../common/lists.js";
import {N_, number, say} from "../../common/words.js";
import {callShape} from "../call.js";
import {isUnfinished} from "../legs.js";
import {clockOf} from "../local.js";
import {button} from "../plan/forms.js";
import {hitLeg, isLost, isUrgent, setbackText} from "../setbacks.js";
import {lastKnownShape} from "../stale.js";
import {needsAttention, riskClass, setbackRisk} from "./risks.js";
/** @import {Child} from "../../common/dom.js" */
/** @import {Flight} from "../flight_list.js" */
/** @import {Clock} from "../local.js" */
/** @import {Risk} from "./risks.js" */

/** @typedef {{flight: Flight, risk: Risk}} Alert */
/** @typedef {{clock: Clock, pick: (id: string) => void, isStale: boolean}} Board */

const ALERTS_MAX = 50;
const NAMED_MAX = 3; // aircraft, and reasons, that the banner of lost flights names

/** @param {Risk} risk */
const rank = ({word, mood}) =>
  word === "request" ? 0 : mood === "bad" ? 1 : 2;

/**
 * Return the risks of unfinished flights: requests first, then impossible flights.
 * @param {Map<Flight, Risk[]>} risks
 * @returns {Alert[]}
 */
export const alertsOf = (risks) =>
  [...risks]
    .filter(([{legs}]) => legs.some(isUnfinished))
    .flatMap(([flight, own]) =>
      own.filter(needsAttention).map((risk) => ({flight, risk})),
    )
    .sort((a, b) => rank(a.risk) - rank(b.risk));

/**
 * The board's heading names its zone, so an alert names only another zone.
 * @param {Alert} alert
 * @param {Board} board
 */
function alertShape({flight, risk}, {clock, pick}) {
  const [{aircraft, port, start}] = flight.legs;
  /** @param {string} text */
  const plain = (text) => text.replaceAll(` (${clock.zone(start)})`, "");
  return el(
    "li",
    {
      key: flight.id + risk.word,
      class: riskClass(risk, flight),
      "data-risk": risk.word,
    },
    button(
      "show",
      [aircraft, plain(clockOf(port).moment(start))]
        .filter(Boolean)
        .join(" · "),
      () => pick(flight.id),
      {class: "link"},
    ),
    " ",
    plain(clockOf(port).withoutDay(risk.text, start)),
  );
}

/**
 * @param {string} id
 * @param {string} title a marked text for the count
 * @param {Alert[]} alerts
 * @param {Board} board
 * @returns {Child}
 */
export const alertsShape = (id, title, alerts, board) =>
  alerts.length > 0 && [
    el(
      "h2",
      {},
      lastKnownShape(board.isStale),
      say(title, number(alerts.length)),
    ),
    el(
      "ul",
      {id, class: "alerts"},
      alerts.slice(0, ALERTS_MAX).map((one) => alertShape(one, board)),
    ),
  ];

/**
 * @param {Flight[]} flights
 * @param {(flights: Flight[]) => void} dismiss
 * @returns {Child}
 */
export const dismissShape = (flights, dismiss) =>
  button(
    "dismiss",
    flights.length > 1 ? say("Dismiss all") : say("Dismiss"),
    () => dismiss(flights),
  );

/**
 * @param {Flight[]} lost
 * @param {Board} board
 * @param {Child} buttons
 */
function lostShape(lost, {pick, isStale}, buttons) {
  const isRed = lost.some((one) => isUrgent(one, Date.now()));
  const reasons = new Set(lost.map((one) => setbackText(hitLeg(one))));
  return el(
    "div",
    {
      key: "lost",
      id: "lost",
      class: classes("message banner", isRed ? "bad" : "warn"),
    },
    el(
      "p",
      {},
      lastKnownShape(isStale),
      el("strong", {}, say("Lost flights: {0}.", number(lost.length))),
      " ",
      [...groupBy(lost, ({legs}) => legs[0].aircraft)]
        .slice(0, NAMED_MAX)
        .map(([aircraft, [{id}]]) => [
          button("show", aircraft ?? say("No aircraft"), () => pick(id), {
            key: id,
            class: "link",
          }),
          " ",
        ]),
      [...reasons].slice(-NAMED_MAX).join(" "),
    ),
    buttons,
  );
}

/**
 * Describe the banners for unsettled setbacks: changed flights, then lost flights.
 * @param {Flight[]} flights
 * @param {Board & {again: Child, dismiss: (flights: Flight[]) => void}} board
 * @returns {Child}
 */
export function setbacksShape(flights, board) {
  const lost = flights.filter(isLost),
    changed = flights.filter((one) => !isLost(one));
  return [
    changed.length > 0 &&
      el(
        "div",
        {key: "changed", class: "message warn banner"},
        el(
          "div",
          {class: "stack"},
          alertsShape(
            "changed",
            N_("Changed by others: {0}"),
            changed.map((flight) => ({
              flight,
              risk: setbackRisk(hitLeg(flight)),
            })),
            board,
          ),
        ),
        dismissShape(changed, board.dismiss),
      ),
    lost.length > 0 &&
      lostShape(lost, board, [board.again, dismissShape(lost, board.dismiss)]),
  ];
}

/**
 * Describe a risk for the flight's card, whose head has the date and the zone.
 * @param {Risk} risk
 * @param {Flight} flight
 * @returns {Child}
 */
export const riskShape = (risk, flight) =>
  el(
    "p",
    {
      class: classes("message", riskClass(risk, flight)),
      "data-risk": risk.word,
    },
    clockOf(flight.legs[0].port).withoutDay(risk.text, flight.legs[0].start),
    risk.ports && callShape(risk.ports),
  );
