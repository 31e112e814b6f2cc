// Find the earliest times and pads for an aircraft's next legs. This file has no DOM
// and no requests.
//
// An aircraft can wait only while its pad stays free. So the search goes back, and
// tries another pad or a later time for the leg before.
import {HOUR, MINUTE} from "../local.js";
import {firstEnd, isOnPad, isPlanned, whyUnheld} from "../turnaround.js";
import {halvesOf, isStop} from "./place.js";
import {SIGNING_MS, isLanding, isNight} from "./plan.js";
import {copyOf} from "./timetable.js";
/** @import {Leg} from "../turnaround.js" */
/** @import {Draft, Setting} from "./place.js" */
/** @import {NewFlight} from "./plan.js" */

const TRIES_MAX = 5000; // take-offs for one pause: the page must stay usable
const WAIT_MS = 23 * HOUR; // so much later than wished may a leg be

/** @param {number} ms */
const roundUp = (ms) => Math.ceil(ms / MINUTE) * MINUTE;

/**
 * Fit legs between two of the aircraft's reservations. Return their halves, or null.
 * @param {NewFlight[]} trip
 * @param {Setting} setting
 * @param {Leg | undefined} previous
 * @param {Leg | undefined} next
 * @returns {Draft[][] | null}
 */
function fitBetween(trip, setting, previous, next) {
  const {timetable} = setting;
  /** @type {Set<string>} */
  const tried = new Set();
  /**
   * @param {Leg} leg
   * @param {string} pad
   */
  const isFree = (leg, pad) => !timetable.blocker({...leg, pad});

  /**
   * Return the pads on which the aircraft can wait from a landing until a take-off.
   * @param {Leg} landing
   * @param {Leg} takeOff
   * @param {Leg} known the one of them that has a pad
   */
  function padsForStop(landing, takeOff, known) {
    const isHeld = !whyUnheld(landing, takeOff.start);
    const start = isHeld ? Math.max(Date.now(), landing.start) : takeOff.start;
    return (isPlanned(known) ? timetable.padsFor(known) : [known.pad]).filter(
      (pad) => isFree({...takeOff, start}, pad),
    );
  }

  /**
   * @param {number} i
   * @param {Leg | undefined} before
   * @returns {Draft[][] | null}
   */
  function fit(i, before) {
    const wish = trip[i];
    if (!wish) return [];
    const gap = timetable.buffers(wish.from),
      isLast = i + 1 === trip.length;
    const ready =
      i > 0
        ? before.end
        : before
          ? firstEnd(before, halvesOf(wish, timetable)[0])
          : 0;
    let departure = Math.max(
      wish.departure,
      roundUp(ready + gap),
      roundUp(
        Date.now() + SIGNING_MS + gap + timetable.ports.get(wish.from).lead,
      ),
      i > 0 ? before.start + wish.departure - trip[i - 1].arrival : 0,
    );

    for (
      ;
      departure < wish.departure + WAIT_MS;
      departure = roundUp(departure + 1)
    ) {
      const state = [i, before?.pad, departure].join();
      if (tried.has(state) || tried.size > TRIES_MAX) return null;
      const arrival = departure + wish.arrival - wish.departure;
      const [takeOff, landing] = halvesOf(
        {...wish, departure, arrival},
        timetable,
      );
      if (landing.end + timetable.buffers(wish.to) > next?.start) return null;
      const waits = isStop(setting, before, takeOff);
      const isThere = isLanding(before) && before.port === wish.from;
      if (isThere) takeOff.pad = before.pad;
      takeOff.pad = waits
        ? padsForStop(before, takeOff, before)[0]
        : (isThere && isOnPad(before)
            ? [before.pad]
            : timetable.padsFor(takeOff)
          ).find((pad) => isFree(takeOff, pad));
      if (!takeOff.pad && waits && i > 0) return null;
      if (!takeOff.pad) continue;

      tried.add(state);
      const pads =
        isLast && isStop(setting, landing, next)
          ? padsForStop(landing, next, next)
          : timetable.padsFor(landing, isLast);
      for (const pad of pads.filter((one) => isFree(landing, one))) {
        const rest = fit(i + 1, {...landing, pad});
        if (rest) return [[takeOff, {...landing, pad}], ...rest];
      }
    }
    return null;
  }

  return fit(0, previous);
}

/**
 * Try each pause in the aircraft's day, from the wished time on. A later pause must
 * have the aircraft at the trip's first port, and need it at the last.
 * @param {NewFlight[]} trip
 * @param {Setting} setting
 * @param {Leg[][]} flights
 */
function fitTrip(trip, setting, flights) {
  const first = flights.findLastIndex(
    ([leg]) => leg.start <= trip[0].departure,
  );
  for (let i = first; i < flights.length; i++) {
    const previous = flights[i]?.at(-1),
      next = flights[i + 1]?.[0];
    const connects =
      isLanding(previous) &&
      previous.port === trip[0].from &&
      (!next || next.port === trip.at(-1).to || isNight(previous, next));
    const found =
      (i === first || connects) && fitBetween(trip, setting, previous, next);
    if (found) return {found, previous, next};
  }
  return null;
}

/**
 * Return each trip with free times and pads, or null. A trip is a list of legs of
 * one aircraft. None becomes earlier than wished, and no stop shorter.
 * @param {NewFlight[][]} trips
 * @param {Setting} setting
 * @returns {(NewFlight[] | null)[]}
 */
export function searchTrips(trips, setting) {
  const timetable = copyOf(setting.timetable);
  /** @type {Draft[][]} */
  const added = [];

  return trips.map((trip) => {
    const {aircraft} = trip[0];
    const flights = [
      ...setting.flightsOf(aircraft),
      ...added.filter(([half]) => half.aircraft === aircraft),
    ].sort(([a], [b]) => a.start - b.start);
    const {found, previous, next} =
      fitTrip(trip, {...setting, timetable}, flights) ?? {};
    if (!found) return null;

    added.push(...found);
    found.forEach(([takeOff, landing], i) => {
      const before = found[i - 1]?.[1] ?? previous,
        after = found[i + 1]?.[0] ?? next;
      const {start} = isStop(setting, before, takeOff) ? before : takeOff;
      const {end} = isStop(setting, landing, after) ? after : landing;
      timetable.add({...takeOff, start});
      timetable.add({...landing, end});
    });
    return found.map(([takeOff, landing]) => ({
      ...takeOff.flight,
      fromPad: takeOff.pad,
      toPad: landing.pad,
      takesOtherPads: false,
    }));
  });
}
