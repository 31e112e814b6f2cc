// From a dispatcher's wish to operations that can be signed.
//
// The server finds the slots and prices with the contract's own code. If it lies,
// the ledger refuses the offer. It cannot make anybody pay more than was shown.
import {get} from "../common/api.js";
import {flightList} from "./flight_list.js";
import {MINUTE} from "./local.js";
import {causeOf} from "./signing.js";
import {limitsOf, simulate} from "./dry_run.js";
import {
  arrange,
  busyUntil,
  firstEnd,
  flightsOf,
  isOnPad,
  neighboursOf,
  stopAtFault,
} from "./turnaround.js";
import {padFor} from "./turnaround_view.js";
import {operation} from "./wire.js";
/** @import {Port} from "#openapi" */
/** @import {Price} from "./dry_run.js" */
/** @import {Row} from "./flight_list.js" */
/** @import {Desk} from "./main.js" */
/** @import {Leg, Note, Obstacle, Slot, Step} from "./turnaround.js" */
/** @import {EncodedOp, Receipt} from "./wire.js" */

/**
 * A port, and a pad's name or "" for any.
 * @typedef {{port: Port, pad?: string}} Place
 */

/**
 * @typedef {object} Wish
 * @property {Place[]} stops two for a flight, one for a single slot
 * @property {number | null} start null for the soonest one
 * @property {number} travel
 * @property {number | null} length of each window; null for the port's own
 * @property {string} aircraft
 * @property {boolean} isCarried as in FlightEdit, like `movesStop`
 * @property {string | null} movesStop
 */

/**
 * An offer that fails before its dry run has only `legs`.
 * @typedef {object} Offer
 * @property {Leg[]} legs
 * @property {Step[]} [steps] they include those for the aircraft's stops
 * @property {Note[]} [notes]
 * @property {string} [itinerary]
 * @property {Price[]} [quotes]
 * @property {EncodedOp[]} [ops] the steps, with the quotes as limits
 */

/** @typedef {{offer: Offer | null, obstacle: Obstacle | null}} Proposal */

const READING_MS = 20000; // time to read and sign the soonest offer
const DEMO_STEP_MS = 15000; // between soonest starts: a visitor wants to fly now
const QUESTIONS_MAX = 40; // for slots that fit together
const DRY_RUNS_MAX = 8; // of such slots, which the ledger can still refuse
const ROOM_MS = 60 * MINUTE; // assumed length of a stop whose next leg is not booked
/** @type {Row["movement"][]} */
const MOVEMENTS = ["any", "departure", "arrival"];
const FREE = {price: 0, hourly: 0, notice: 0, currency: ""};
// Another time can end these refusals.
const OF_TIME = [
  "slot_taken",
  "pad_closed",
  "past",
  "port_rule",
  "aircraft_busy",
];

/**
 * Return a stop's window. A round trip must leave the pad before it lands.
 * @param {Wish} wish
 * @param {number} i
 * @param {number} start
 */
function windowOf({stops, travel, length}, i, start) {
  const wanted = length ?? stops[i].port.duration;
  const isRound = i === 0 && stops[1]?.port.name === stops[0].port.name;
  const from = start + i * travel;
  return {
    start: from,
    end: from + (isRound ? Math.min(wanted, travel / 2) : wanted),
  };
}

/**
 * Return a stop's first free slots from a window's start on.
 * @param {Place} place
 * @param {Slot} slot
 */
async function freeSlots({port, pad}, {start, end}) {
  const {slots} = await get(`free-slots/${encodeURIComponent(port.name)}`, {
    from: start,
    length: end - start,
    ...(pad && {pad}),
  });
  return slots;
}

/**
 * @param {Desk} desk
 * @param {Wish} wish
 */
const othersOf = (desk, wish) => flightsOf(flightList(desk), wish.aircraft);

/**
 * Return a text that changes with the times and places of the aircraft's
 * flights.
 * @param {Desk} desk
 * @param {Wish} wish
 * @returns {string}
 */
export const itineraryOf = (desk, wish) =>
  String(
    othersOf(desk, wish)
      .flat()
      .map(({reservation, pad, start, end}) => [reservation, pad, start, end]),
  );

/**
 * Return a free pad for a landing that has no other aircraft on it now, or
 * undefined. Prefer a pad with room for a turnaround, and one on which no
 * aircraft waits whose next leg is not booked yet.
 * @param {Port} port
 * @param {Slot} slot
 * @param {string} aircraft
 */
async function landingPad(port, {start, end}, aircraft) {
  /** @param {number} until */
  const padsUntil = async (until) =>
    (await freeSlots({port}, {start, end: until}))
      .filter((slot) => slot.start === start)
      .map(({pad}) => pad);
  /**
   * @param {number} from
   * @param {number} to
   */
  const othersIn = async (from, to) =>
    (
      await get("reservations", {port: port.name, from, to})
    ).reservations.filter((row) => row.aircraft !== aircraft);
  const [present, earlier, roomy, free] = await Promise.all([
    othersIn(1, Date.now()),
    othersIn(Math.max(1, start - ROOM_MS), start),
    padsUntil(end + ROOM_MS),
    padsUntil(end),
  ]);

  const pads = [...roomy, ...free].filter(
    (pad) => !present.some((row) => row.pad === pad && isOnPad(row)),
  );
  return (
    pads.find(
      (pad) =>
        earlier.findLast((row) => row.pad === pad)?.movement !== "arrival",
    ) ?? pads[0]
  );
}

/**
 * Return the first slot for a flight's take-off (0) or landing (1). `row` is
 * the aircraft's landing before it, or its take-off after it.
 * @param {Wish} wish
 * @param {number} i
 * @param {Slot} window
 * @param {Row} row
 * @returns {Promise<{pad: string, start?: number}>}
 */
async function slotOf(wish, i, window, row) {
  const {port} = wish.stops[i],
    buffers = port.before + port.after;
  const isThere = row?.port === port.name;
  const pad = wish.stops[i].pad || (isThere && !wish.isCarried ? row.pad : "");

  // The aircraft's own landing gives way.
  if (
    i === 0 &&
    isThere &&
    pad === row.pad &&
    window.start < row.end + buffers
  ) {
    return {
      pad,
      start: Math.max(
        window.start,
        Math.min(
          row.end,
          Math.max(firstEnd(row, window), Date.now() + READING_MS),
        ) + buffers,
      ),
    };
  }
  const best =
    i === 1 && !pad && (await landingPad(port, window, wish.aircraft));
  if (best) return {pad: best, start: window.start};
  return {pad, ...(await freeSlots({port, pad}, window))[0]};
}

/**
 * Return the legs for a start, and the earliest start at which all may be free:
 * this one if they are, or NaN if there is none. Only pads come from the
 * server.
 * @param {Desk} desk
 * @param {Wish} wish
 * @param {number} start
 */
async function legsAt(desk, wish, start) {
  const flights = othersOf(desk, wish),
    isFlight = wish.stops.length === 2;
  const neighbours = isFlight ? neighboursOf(flights, start) : [];
  const windows = wish.stops.map((_, i) => windowOf(wish, i, start));
  const slots = await Promise.all(
    windows.map((window, i) => slotOf(wish, i, window, neighbours[i])),
  );
  const delays = slots.map((slot, i) => slot.start - windows[i].start);

  return {
    earliest: busyUntil(flights, windows) || start + Math.max(0, ...delays),
    legs: wish.stops.map(({port, pad}, i) => ({
      port: port.name,
      ...windows[i],
      movement: MOVEMENTS[isFlight ? i + 1 : 0],
      pad: pad || slots[i].pad || port.pads[0].name,
    })),
  };
}

// ---- offers ----

/**
 * @param {Leg} leg
 * @param {string} aircraft
 * @returns {Step}
 */
export function reserveStep(leg, aircraft) {
  const {port, pad, start, end, stop} = leg,
    movement = MOVEMENTS.indexOf(leg.movement);
  return {
    name: "reserve",
    leg,
    stop,
    fields: {
      port,
      pad,
      start,
      end,
      aircraft,
      movement,
      pair: Math.sign(movement),
    },
  };
}

/**
 * @param {Offer} offer
 * @param {Price[]} quotes
 * @returns {Offer}
 */
const priced = (offer, quotes) => ({
  ...offer,
  quotes,
  ops: offer.steps.map(({name, fields}, i) =>
    operation(name, {...fields, ...limitsOf(name, quotes[i])}),
  ),
});

/**
 * Return the obstacle in an offer's receipt, or null.
 * @param {Pick<Offer, "steps">} offer
 * @param {Receipt} receipt
 * @returns {Obstacle | null}
 */
export function obstacleOf({steps}, receipt) {
  const code = causeOf(receipt);
  const i = receipt.ops.findIndex((op) => op.code === code);
  return code
    ? {
        code,
        step: steps[i],
        leg: steps[i]?.leg,
        details: receipt.ops[i]?.details,
        stop: stopAtFault(steps[i], code),
      }
    : null;
}

/**
 * @param {Desk} desk
 * @param {Offer} offer
 * @returns {Promise<Obstacle | null>}
 */
export const check = async (desk, offer) =>
  obstacleOf(offer, (await simulate(desk, offer.ops)).receipt);

/**
 * The first dry run finds the prices.
 * @param {Desk} desk
 * @param {Wish} wish
 * @param {Leg[]} wanted
 * @returns {Promise<Proposal>}
 */
async function tryLegs(desk, wish, wanted) {
  const {first, legs, last, notes, obstacle} = arrange({
    ...wish,
    old: [],
    legs: wanted,
    flights: othersOf(desk, wish),
    ports: new Map(wish.stops.map(({port}) => [port.name, port])),
  });
  if (obstacle) return {offer: {legs}, obstacle};

  const steps = [
    ...first,
    ...legs.map((leg) => reserveStep(leg, wish.aircraft)),
    ...last,
  ];
  const free = priced(
    {legs, steps, notes, itinerary: itineraryOf(desk, wish)},
    steps.map(() => FREE),
  );
  const {receipt, quotes} = await simulate(desk, free.ops);
  const offer = priced(
    free,
    steps.map((_, i) => quotes[i] ?? FREE),
  );
  return {
    offer,
    obstacle:
      causeOf(receipt) === "price"
        ? await check(desk, offer)
        : obstacleOf(offer, receipt),
  };
}

/**
 * Give the obstacle of a stop the pad that avoids it.
 * @param {Obstacle} obstacle
 */
async function addPad(obstacle) {
  if (obstacle?.stop && OF_TIME.includes(obstacle.code))
    obstacle.pad = await padFor(obstacle.stop);
  return obstacle;
}

/**
 * Return when the aircraft next lands at the wish's first port, or undefined.
 * @param {Desk} desk
 * @param {Wish} wish
 * @param {number} time
 */
const arrivalAfter = (desk, wish, time) =>
  othersOf(desk, wish)
    .flat()
    .find(
      (row) =>
        row.movement === "arrival" &&
        row.port === wish.stops[0].port.name &&
        row.start > time,
    )?.start;

/**
 * Return the offer for the first start from `from` on that is free at all
 * stops. The offer is null if the search finds none.
 * @param {Desk} desk
 * @param {Wish} wish
 * @param {number} from
 * @returns {Promise<Proposal>}
 */
async function search(desk, wish, from) {
  const leads = wish.stops.map(({port}, i) => port.lead - i * wish.travel);
  const step = desk.isDemo && wish.start === null ? DEMO_STEP_MS : MINUTE;
  /** @param {number} ms */
  const roundUp = (ms) => Math.ceil(ms / step) * step;
  let start = roundUp(
    Math.max(from, Date.now() + Math.max(...leads) + READING_MS),
  );
  let obstacle = null,
    dryRuns = 0;

  for (let i = 0; i < QUESTIONS_MAX && dryRuns < DRY_RUNS_MAX && start; i++) {
    const {legs, earliest} = await legsAt(desk, wish, start);
    if (earliest !== start) {
      start = roundUp(earliest);
      continue;
    }

    const tried = await tryLegs(desk, wish, legs);
    ({obstacle} = tried);
    if (!obstacle) return tried;
    if (obstacle.code === "aircraft_elsewhere") {
      start = roundUp(arrivalAfter(desk, wish, start));
      continue;
    }
    // A later take-off only makes the stop before it longer.
    if (!OF_TIME.includes(obstacle.code) || obstacle.stop?.side === 0) break;
    // Only the ledger's answer knows the rules for this party and this aircraft.
    const delay = obstacle.details?.free?.[0]?.start - obstacle.leg.start;
    start = roundUp(start + (delay > 0 ? delay : legs.at(-1).end - start));
    dryRuns++;
  }
  return {offer: null, obstacle: await addPad(obstacle)};
}

/**
 * Return the offer that avoids an obstacle, or null. A new price comes from the
 * refusal itself, which has a proof if the offer was signed.
 * @param {Desk} desk
 * @param {Wish} wish
 * @param {Offer} offer
 * @param {Obstacle} obstacle
 * @returns {Promise<Offer | null>}
 */
export async function avoid(desk, wish, offer, obstacle) {
  if (obstacle.code === "price" && obstacle.details?.type === "quote")
    return priced(
      offer,
      offer.quotes.map((quote, i) =>
        offer.steps[i].leg === obstacle.leg ? obstacle.details : quote,
      ),
    );
  await addPad(obstacle);
  return obstacle.stop?.side !== 0 &&
    [...OF_TIME, "itinerary", "version"].includes(obstacle.code)
    ? (await search(desk, wish, offer.legs[0].start)).offer
    : null;
}

/**
 * With an obstacle, the offer is the next best, or null.
 * @param {Desk} desk
 * @param {Wish} wish
 * @returns {Promise<Proposal>}
 */
export async function plan(desk, wish) {
  if (wish.aircraft) await flightList(desk).loaded();
  if (wish.start === null) {
    // The aircraft is where its first reservation is.
    const isAway =
      wish.stops.length === 2 &&
      !wish.isCarried &&
      othersOf(desk, wish)[0]?.[0].port !== wish.stops[0].port.name;
    return search(desk, wish, isAway ? (arrivalAfter(desk, wish, 0) ?? 0) : 0);
  }

  const {legs} = await legsAt(desk, wish, wish.start);
  const {offer, obstacle} = await tryLegs(desk, wish, legs);
  return {
    obstacle,
    offer: obstacle ? await avoid(desk, wish, offer, obstacle) : offer,
  };
}
