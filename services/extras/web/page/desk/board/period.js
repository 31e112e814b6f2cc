// Which time the board shows, and which flights lie in it. Nothing here has a DOM, or
// reads the time.
import {rangeAround} from "../axis.js";
import {DAY, HOUR} from "../local.js";
/** @import {Period} from "../../common/api.js" */
/** @import {Clock} from "../local.js" */

/** @typedef {{start?: number, end?: number}[]} Legs */

const WORKING_HOURS = ["08:00", "18:00"];

/**
 * A flight lasts from the start of its take-off to that of its landing.
 * @param {Legs} legs
 * @returns {{start: number, end: number}}
 */
export const spanOf = ([first, second]) => ({
  start: first.start,
  end: Math.max(first.start, second?.start ?? first.end),
});

/**
 * True if a part of a flight lies in a period.
 * @param {Legs} legs
 * @param {Period} period
 * @returns {boolean}
 */
export const isWithin = (legs, {from, until}) =>
  legs[0].start < until && (legs[0].start >= from || spanOf(legs).end > from);

/**
 * Return the axis of a working day: the usual working hours, all flights of the day, and
 * the next hour if the day is today. The axis can pass either midnight, so the board
 * must draw the flights of other days, too.
 * @param {Clock} clock
 * @param {Period} day
 * @param {Legs[]} flights of all days
 * @param {number} now
 * @param {number} [chosen] the start of the chosen flight
 * @returns {Period}
 */
export function axisOf(clock, day, flights, now, chosen) {
  const times = flights
    .filter((legs) => isWithin(legs, day))
    .map(spanOf)
    .flatMap(({start, end}) => [start, start + HOUR / 3, end]);
  times.push(
    ...WORKING_HOURS.map((time) => clock.at(clock.date(day.from), time)),
  );
  if (day.from <= now && now < day.until) times.push(now, now + HOUR);
  const {from, until} = rangeAround(times, {
    from: day.from - HOUR,
    until: day.until + HOUR,
  });
  if (!(until - HOUR / 2 < chosen && chosen < day.until + DAY / 2))
    return {from, until};
  // A chosen flight near the end needs room for a delay.
  return {from, until: rangeAround([chosen], {from, until: Infinity}).until};
}

/**
 * Return seven days, from this day on. A day has 23 to 25 hours.
 * @param {Clock} clock
 * @param {Period} day
 * @returns {Period[]}
 */
export const weekOf = (clock, day) =>
  Array.from({length: 7}, (_, i) => clock.dayOf(day.from + (i + 0.5) * DAY));

/**
 * Return the flights before and after a period. Both lists keep their order.
 * @template {{legs: Legs}} Flight
 * @param {Flight[]} flights
 * @param {Period} period
 * @returns {{earlier: Flight[], later: Flight[]}}
 */
export function outsideOf(flights, period) {
  const outside = flights.filter(({legs}) => !isWithin(legs, period));
  return {
    earlier: outside.filter(({legs}) => legs[0].start < period.from),
    later: outside.filter(({legs}) => legs[0].start >= period.until),
  };
}
