// The flights that need the dispatcher, each with a button that shows its card.
import {classes, el} from "../../common/dom.js";
import {number, say} from "../../common/words.js";
import {callShape} from "../call.js";
import {isUnfinished} from "../legs.js";
import {clockOf} from "../local.js";
import {button} from "../plan/forms.js";
import {needsAttention, riskClass} from "./risks.js";
/** @import {Child} from "../../common/dom.js" */
/** @import {Flight} from "../flight_list.js" */
/** @import {Risk} from "./risks.js" */

/** @typedef {{flight: Flight, risk: Risk}} Alert */

export const ALERTS_MAX = 50;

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
 * @param {Flight} flight
 * @param {(id: string) => void} pick
 * @returns {Child}
 */
export const flightButton = ({id, legs: [{aircraft, port, start}]}, pick) =>
  button(
    "show",
    [aircraft, clockOf(port).moment(start)].filter(Boolean).join(" · "),
    () => pick(id),
    {key: id},
  );

/**
 * @param {string} id
 * @param {string} title a marked text for the count
 * @param {Alert[]} alerts
 * @param {(id: string) => void} pick
 * @returns {Child}
 */
export const alertsShape = (id, title, alerts, pick) =>
  alerts.length > 0 && [
    el("h2", {}, say(title, number(alerts.length))),
    el(
      "ul",
      {id, class: "alerts long"},
      alerts.slice(0, ALERTS_MAX).map(({flight, risk}) =>
        el(
          "li",
          {
            key: flight.id + risk.word,
            class: riskClass(risk, flight),
            "data-risk": risk.word,
          },
          flightButton(flight, pick),
          risk.text,
        ),
      ),
    ),
  ];

/**
 * Describe a risk for the flight's card.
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
    risk.text,
    risk.ports && callShape(risk.ports),
  );
