// An aircraft's day as a row of the time line.
import {portName} from "../../common/names.js";
import {isGivenUp} from "../airborne.js";
import {flightStateText, listedState} from "../flight_card.js";
import {isOnPad, isPlanned, isUnfinished} from "../legs.js";
import {DAY, HOUR} from "../local.js";
import {rangeAround} from "../timeline.js";
import {isDropped, riskClass} from "./risks.js";
/** @import {Period} from "../../common/api.js" */
/** @import {Flight} from "../flight_list.js" */
/** @import {Band, Bar} from "../timeline.js" */
/** @import {Effect} from "./effect.js" */
/** @import {Risk} from "./risks.js" */

/**
 * A flight lasts from the start of its take-off to that of its landing.
 * @param {{start?: number, end?: number}[]} legs
 */
const spanOf = ([first, second]) => ({
  start: first.start,
  end: Math.max(first.start, second?.start ?? first.end),
});

/**
 * True if a part of a flight lies in a period.
 * @param {{start?: number, end?: number}[]} legs
 * @param {Period} period
 * @returns {boolean}
 */
export const isWithin = (legs, {from, until}) =>
  legs[0].start < until && (legs[0].start >= from || spanOf(legs).end > from);

/**
 * Return the axis for a day's flights, and for the next hour if the day is today. The
 * axis can pass either midnight, so the board must draw the flights of other days, too.
 * @param {Period} day
 * @param {{start?: number, end?: number}[][]} flights of all days
 * @param {number} [chosen] the start of the chosen flight
 * @returns {Period}
 */
export function axisOf(day, flights, chosen) {
  const now = Date.now();
  const times = flights
    .filter((legs) => isWithin(legs, day))
    .map(spanOf)
    .flatMap(({start, end}) => [start, start + HOUR / 3, end]);
  if (times.length === 0) return day;
  if (day.from <= now && now < day.until) times.push(now, now + HOUR);
  const {from, until} = rangeAround(times, {
    from: day.from - HOUR,
    until: day.until + HOUR,
  });
  if (!(until - HOUR / 2 < chosen && chosen < day.until + DAY / 2))
    return {from, until};
  // A chosen flight near the end needs room for its card, and for a delay.
  return {from, until: rangeAround([chosen], {from, until: Infinity}).until};
}

/**
 * @param {Flight} flight
 * @param {Risk[]} risks
 */
function moodOf(flight, risks) {
  const last = flight.legs.at(-1);
  if (isDropped(flight)) return risks.length > 0 ? "dropped" : "dropped done";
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
export const barOf = (flight, risks, mayBook) => ({
  id: flight.id,
  ...spanOf(flight.legs),
  title: flight.legs.map(({port}) => portName(port)).join(" → "),
  state: [flightStateText(listedState(flight)), risks[0]?.text]
    .filter(Boolean)
    .join(" · "),
  card: {
    state: flightStateText(listedState(flight)),
    until: isDropped(flight) ? spanOf(flight.legs).end : flight.legs.at(-1).end,
  },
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
export function bandsOf(flights, drafts) {
  const isCrowded = drafts.some((halves) =>
    flights.some((one) => covers(halves, one)),
  );
  return [
    ...flights
      .filter((one) => !isDropped(one))
      .map(({legs}) => legs.at(-1))
      .filter((leg) => !isGivenUp(leg))
      .map(
        /** @returns {Band} */ ({start, end}) => ({kind: "stay", start, end}),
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
