// An aircraft's flights as a row of the time line.
import {groupBy} from "../../common/lists.js";
import {portName} from "../../common/names.js";
import {say} from "../../common/words.js";
import {isGivenUp} from "../airborne.js";
import {flightStateText, listedState} from "../flight_card.js";
import {isOnPad, isPlanned, isUnfinished} from "../legs.js";
import {isWithin, spanOf} from "./period.js";
import {isDropped, needsAttention, riskClass} from "./risks.js";
/** @import {Period} from "../../common/api.js" */
/** @import {Child} from "../../common/dom.js" */
/** @import {Flight} from "../flight_list.js" */
/** @import {Band, Bar, Track} from "../timeline.js" */
/** @import {Effect} from "./effect.js" */
/** @import {Risk} from "./risks.js" */

/**
 * @param {Flight} flight
 * @param {Risk[]} risks
 */
function moodOf(flight, risks) {
  const last = flight.legs.at(-1);
  if (isDropped(flight)) return "dropped done";
  if (!isUnfinished(last)) return "done";
  if (risks.length > 0) return riskClass(risks[0], flight);
  if (isOnPad(last)) return "done";
  return listedState(flight) === "under_way" ? "active" : "";
}

/**
 * @param {Flight} flight
 * @param {Risk[]} risks
 * @param {boolean} mayBook
 * @returns {Bar}
 */
const barOf = (flight, risks, mayBook) => ({
  id: flight.id,
  ...spanOf(flight.legs),
  title: flight.legs.map(({port}) => portName(port)).join(" → "),
  state: [flightStateText(listedState(flight)), risks[0]?.text]
    .filter(Boolean)
    .join(" · "),
  card: flightStateText(listedState(flight)),
  mood: moodOf(flight, risks),
  canShift:
    mayBook && Boolean(flight.legs[0].aircraft) && flight.legs.every(isPlanned),
});

/**
 * True if a draft would lie on the card of a flight.
 * @param {Effect[]} halves
 * @param {Flight} flight
 */
const covers = (halves, flight) =>
  !isDropped(flight) &&
  isWithin(halves, {from: flight.legs[0].start, until: flight.legs.at(-1).end});

/**
 * Return the booked time on each pad, and the drafts. These go above the cards if one
 * would hide a card, as in a swap.
 * @param {Flight[]} flights
 * @param {Effect[][]} drafts
 * @returns {Band[]}
 */
function bandsOf(flights, drafts) {
  const isCrowded = drafts.some((halves) =>
    flights.some((one) => covers(halves, one)),
  );
  return [
    ...flights
      .filter((one) => !isDropped(one) && !isGivenUp(one.legs.at(-1)))
      .map(
        /** @returns {Band} */ ({id, legs}) => ({
          kind: "stay",
          start: legs.at(-1).start,
          end: legs.at(-1).end,
          bar: id,
        }),
      ),
    ...drafts
      .filter(
        ([{old, start, aircraft}]) =>
          old?.start !== start || old.aircraft !== aircraft,
      )
      .map(
        /** @returns {Band} */ (halves) => ({
          kind:
            halves[0].old?.aircraft === halves[0].aircraft || isCrowded
              ? "draft shifted"
              : "draft",
          ...spanOf(halves),
        }),
      ),
  ];
}

/**
 * @typedef {object} Scene
 * @property {string[]} fleet the aircraft that get a row also without a flight
 * @property {Flight[]} flights of all days
 * @property {Effect[][]} drafts
 * @property {Map<Flight, Risk[]>} risks of each flight in the range
 * @property {Set<Flight>} marked
 * @property {Set<Flight>} unsettled their setbacks still need the dispatcher
 * @property {(flight: Flight) => boolean} isUrgent
 * @property {(aircraft: string) => Child} headShape
 * @property {boolean} mayBook
 * @property {boolean} isStale a flight's state may have changed
 */

/**
 * @param {Period} range
 * @param {Scene} scene
 * @returns {Track[]}
 */
export function tracksOf(range, scene) {
  const {fleet, flights, drafts, risks, marked, unsettled, mayBook, isStale} =
    scene;
  // A flight before the axis can still hold its pad.
  const own = groupBy(
    flights.filter(
      (one) =>
        isWithin(one.legs, range) ||
        (!isDropped(one) && isWithin(one.legs.slice(-1), range)),
    ),
    ({legs}) => legs[0].aircraft ?? "",
  );
  const planned = groupBy(
    drafts.filter((halves) => isWithin(halves, range)),
    ([{aircraft}]) => aircraft ?? "",
  );
  const unknown = say("status unknown");
  /** @param {Flight} flight */
  const shownBar = (flight) => ({
    ...barOf(flight, risks.get(flight).filter(needsAttention), mayBook),
    ...(isDropped(flight) && unsettled.has(flight) && {mood: "dropped"}),
    ...(isStale && {state: unknown, card: unknown, mood: "stale"}),
    ...(scene.isUrgent(flight) && {mood: "bad"}),
    isMarked: marked.has(flight),
  });

  return [...new Set([...fleet, ...own.keys(), ...planned.keys()])]
    .sort(new Intl.Collator("en", {numeric: true}).compare)
    .map((aircraft) => ({
      name: aircraft || say("No aircraft"),
      head: aircraft ? scene.headShape(aircraft) : undefined,
      bars: (own.get(aircraft) ?? [])
        .filter(({legs}) => isWithin(legs, range))
        .map(shownBar),
      bands: bandsOf(own.get(aircraft) ?? [], planned.get(aircraft) ?? []),
    }));
}
