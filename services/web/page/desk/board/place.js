// Give new flights their pads and turnarounds, at the times that they have. This
// file has no DOM and no requests.
import {groupBy, pairs} from "../../common/lists.js";
import {say} from "../../common/words.js";
import {reserveStep} from "../book_plan.js";
import {clockOf} from "../local.js";
import {speedWarning} from "../speed.js";
import {firstEnd, isOnPad, isPlanned, whyUnheld} from "../turnaround.js";
import {noteText} from "../turnaround_view.js";
import {
  OPS_MAX,
  about,
  emptyPlan,
  isLanding,
  isNight,
  stepsTo,
} from "./plan.js";
import {HORIZON_MS, blockText, copyOf} from "./timetable.js";
/** @import {Leg} from "../turnaround.js" */
/** @import {Batch, NewFlight, Plan} from "./plan.js" */
/** @import {Timetable} from "./timetable.js" */

/**
 * @typedef {object} Setting
 * @property {Timetable} timetable
 * @property {(aircraft: string) => Leg[][]} flightsOf its live flights, in order
 * @property {boolean} holdsNights a pad is also held over night
 * @property {boolean} isCarried an aircraft may take off where it has not landed
 */

/**
 * A half of a new `flight`, or the copy of an `old` reservation. People or a dock expect
 * the aircraft on the `usual` pad.
 * @typedef {Leg & {flight?: NewFlight, row?: number, old?: Leg, usual?: string}} Draft
 */

/**
 * Return a flight's take-off and landing. A round trip leaves its pad before it lands.
 * @param {NewFlight} flight
 * @param {Timetable} timetable
 * @returns {Draft[]}
 */
export function halvesOf(flight, {ports}) {
  const {aircraft, from, to, departure, arrival, slots, row} = flight;
  const longest =
    from === to ? Math.floor((arrival - departure) / 2) : Infinity;
  const both = {flight, row, aircraft};
  return [
    {
      ...both,
      movement: "departure",
      port: from,
      pad: flight.fromPad ?? "",
      usual: flight.usualPads?.[0],
      start: departure,
      end:
        departure + Math.min(longest, slots?.[0] ?? ports.get(from).duration),
    },
    {
      ...both,
      movement: "arrival",
      port: to,
      pad: flight.toPad ?? "",
      usual: flight.usualPads?.[1],
      start: arrival,
      end: arrival + (slots?.[1] ?? ports.get(to).duration),
    },
  ];
}

/**
 * True if the aircraft stays on one pad between two reservations.
 * @param {Setting} setting
 * @param {Leg | undefined} landing
 * @param {Leg | undefined} takeOff
 * @returns {boolean}
 */
export const isStop = ({holdsNights}, landing, takeOff) =>
  isLanding(landing) &&
  takeOff?.movement === "departure" &&
  landing.port === takeOff.port &&
  (holdsNights || !isNight(landing, takeOff));

/**
 * Return the pad that a half must have, or "".
 * @param {Draft} draft
 */
const fixedPad = ({old, flight, pad}) =>
  (old ? isPlanned(old) : flight.takesOtherPads) ? "" : pad;

/**
 * Let a landing last until the next take-off. Return true if both need one pad.
 * @param {Setting} setting
 * @param {Plan} plan
 * @param {Draft} landing
 * @param {Draft} takeOff
 */
function join(setting, plan, landing, takeOff) {
  const own = takeOff.flight ? takeOff : landing;
  const isThere = landing.port === takeOff.port;
  const gap = isThere ? setting.timetable.buffers(own.port) : 0;
  const until = takeOff.start - gap;
  const ready = landing.old ? firstEnd(landing, takeOff) : landing.end;
  if (ready > until) {
    const text = say(
      "The aircraft is busy until {0}, but its next leg begins at {1}.",
      ...[ready + gap, takeOff.start].map(clockOf(own.port).time),
    );
    plan.obstacles.push(about(own, text));
    return false;
  }
  landing.end = Math.min(landing.end, until);
  if (!isLanding(landing) || takeOff.movement !== "departure") return false;

  if (isNight(landing, takeOff)) {
    plan.hasNight = true;
    if (isThere && landing.old) takeOff.usual = landing.pad;
    if (isThere) takeOff.pad ||= landing.pad;
    if (!setting.holdsNights && !isOnPad(landing)) return false;
  }
  const pads = new Set([landing, takeOff].map(fixedPad).filter(Boolean));
  if (!isThere || pads.size > 1) {
    const isJump = own === takeOff;
    const text = isJump
      ? noteText("apart_0", {...landing, pad: landing.pad || "?"})
      : noteText("apart_1", takeOff);
    plan.hasJump ||= isJump;
    plan[isJump && !setting.isCarried ? "obstacles" : "warnings"].push(
      about(own, text),
    );
    return false;
  }

  if (!isStop(setting, landing, takeOff)) return true;
  const why = until > landing.end && whyUnheld(landing, until);
  if (!why) landing.end = until;
  else if (why !== "parked")
    plan.warnings.push(
      about(own, noteText(why, {...landing, pad: landing.pad || "?"})),
    );
  return true;
}

/**
 * Give the halves of one stay on the ground a pad that is free for all of them.
 * @param {Timetable} timetable
 * @param {Plan} plan
 * @param {Draft[]} stay
 */
function choosePad(timetable, plan, stay) {
  const fixed = stay.map(fixedPad).find(Boolean);
  const wanted = (stay.find(({old}) => old) ?? stay[0]).pad;
  const pads = fixed
    ? [fixed]
    : timetable.padsFor({...stay[0], pad: wanted}, isLanding(stay.at(-1)));
  /** @param {string} pad */
  const blockerAt = (pad) =>
    stay
      .map((half) => ({
        ...half,
        pad,
        start: half.old?.pad === pad ? half.old.end : half.start,
      }))
      .filter(({start, end}) => start < end)
      .map(timetable.blocker)
      .find(Boolean);

  const pad = pads.find((one) => !blockerAt(one));
  if (!pad) {
    const own = stay.find(({flight}) => flight);
    const text = blockText({...own, pad: pads[0]}, blockerAt(pads[0]));
    plan.obstacles.push(
      about(own, pads.length > 1 ? say("No pad is free. {0}", text) : text),
    );
    return;
  }
  for (const half of stay) {
    const usual = half.old?.pad ?? (stay.length === 1 && half.usual);
    if (usual && usual !== pad)
      plan.warnings.push(
        about(half, say("It gets pad {0} in place of {1}.", pad, usual)),
      );
    timetable.add(Object.assign(half, {pad}));
  }
}

/**
 * @param {Timetable} timetable
 * @param {Plan} plan
 * @param {Draft[]} halves
 */
function checkTimes({ports}, plan, halves) {
  const [takeOff, landing] = halves;
  const [from, to] = halves.map(({port}) => ports.get(port));
  const warning = speedWarning(
    landing.aircraft,
    from,
    to,
    landing.start - takeOff.start,
  );
  if (warning) plan.warnings.push(about(landing, warning));
  if (takeOff.start < Date.now() + from.lead)
    plan.obstacles.push(about(takeOff, say("past, or too soon")));
  if (landing.end > Date.now() + HORIZON_MS)
    plan.obstacles.push(
      about(landing, say("The ledger books 30 days ahead at most.")),
    );
}

/**
 * Return the steps for an aircraft's new flights: a list for each run of them that
 * no booked flight and no night interrupts.
 * @param {Draft[][]} day
 * @returns {Batch[][]}
 */
function runsOf(day) {
  /** @param {Draft} [half] */
  const changeOf = (half) => (half?.old ? stepsTo(half.old, half) : []);
  /** @type {Batch[][]} */
  const runs = [];
  day.forEach((halves, i) => {
    const {flight} = halves[0],
      before = day[i - 1]?.at(-1),
      after = day[i + 1]?.[0];
    if (!flight) return;
    if (!before?.flight || isNight(before, halves[0])) runs.push([]);
    const steps = [
      ...changeOf(before),
      ...changeOf(after?.movement === "departure" ? after : undefined),
      ...halves.map((half) => reserveStep(half, flight.aircraft)),
    ];
    runs.at(-1).push({steps, purpose: {flights: [flight]}});
  });
  return runs;
}

/**
 * Fill transactions with whole runs, the earliest first. Only a run that is too long
 * for a transaction is cut, between two flights.
 * @param {Batch[][]} runs
 */
function pack(runs) {
  /** @param {Batch[]} run */
  const startOf = ([first]) => first.purpose.flights[0].departure;
  /** @type {Batch[]} */
  const batches = [];
  for (const run of runs.sort((a, b) => startOf(a) - startOf(b))) {
    run.forEach(({steps, purpose}, i) => {
      const {length} = i === 0 ? run.flatMap((one) => one.steps) : steps;
      if (!(batches.at(-1)?.steps.length + length <= OPS_MAX))
        batches.push({steps: [], purpose: {flights: []}});
      const batch = batches.at(-1);
      const pair = batch.purpose.flights.push(...purpose.flights);
      steps.slice(-2).forEach(({fields}) => (fields.pair = pair));
      batch.steps.push(...steps);
    });
  }
  return batches;
}

/**
 * @param {NewFlight[]} flights
 * @param {Setting} setting
 * @returns {Plan}
 */
export function planFlights(flights, setting) {
  const plan = emptyPlan(),
    timetable = copyOf(setting.timetable);
  /** @type {Map<Draft, Draft[]>} */
  const stays = new Map();
  /**
   * An aircraft can land before its window.
   * @param {Draft[]} halves
   */
  const startOf = ([first]) => (isOnPad(first) ? 0 : first.start);

  const days = [...groupBy(flights, ({aircraft}) => aircraft)].map(
    ([aircraft, own]) => {
      const added = own.map((flight) => halvesOf(flight, timetable));
      added.forEach((halves) => checkTimes(timetable, plan, halves));
      added.flat().forEach((half) => stays.set(half, [half]));
      /** @type {Draft[][]} */
      const booked = setting
        .flightsOf(aircraft)
        .map((legs) => legs.map((old) => ({...old, old})));
      return [...booked, ...added].sort((a, b) => startOf(a) - startOf(b));
    },
  );
  for (const [before, [takeOff]] of days.flatMap(pairs)) {
    const landing = before.at(-1);
    if (
      (landing.flight || takeOff.flight) &&
      join(setting, plan, landing, takeOff)
    ) {
      stays.delete(takeOff);
      stays.set(landing, [landing, takeOff]);
    }
  }

  // In order of start, stays without a wish need the fewest pads.
  /** @param {Draft[]} stay */
  const rank = (stay) =>
    stay.some(fixedPad) ? 0 : stay.some(({pad}) => pad) ? 1 : 2;
  [...stays.values()]
    .sort((a, b) => rank(a) - rank(b) || a[0].start - b[0].start)
    .forEach((stay) => choosePad(timetable, plan, stay));

  if (plan.obstacles.length === 0) plan.batches = pack(days.flatMap(runsOf));
  return plan;
}
