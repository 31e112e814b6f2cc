// From a dispatcher's wish to operations that can be signed.
//
//   wish      {stops, start, travel, length, aircraft}. A stop is {port, pad}: a
//             port of /api/v1/ports, and a pad's name or "" for any. A flight has
//             two stops, and a single slot one. start: null for the soonest one.
//             length: of each window; null for the port's own. It also has
//             `isCarried` and `movesStop` of turnaround.js
//   leg       {port, pad, start, end}, by names
//   offer     {legs, steps, notes, quotes, ops}; the ops are the steps with the
//             quotes as limits. They include those for the aircraft's stops
//   obstacle  {code, leg, details}: why an offer is refused. If a stop is the
//             cause, it has that `stop`, and a better `pad` or null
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

const READING_MS = 20000; // time to read and sign the soonest offer
const DEMO_STEP_MS = 15000; // between soonest starts: a visitor wants to fly now
const QUESTIONS_MAX = 40; // for slots that fit together
const DRY_RUNS_MAX = 8; // of such slots, which the ledger can still refuse
const ROOM_MS = 60 * MINUTE; // assumed length of a stop whose next leg is not booked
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

// Return a stop's window. A round trip must leave the pad before it lands.
function windowOf({stops, travel, length}, i, start) {
  const wanted = length ?? stops[i].port.duration;
  const isRound = i === 0 && stops[1]?.port.name === stops[0].port.name;
  const from = start + i * travel;
  return {
    start: from,
    end: from + (isRound ? Math.min(wanted, travel / 2) : wanted),
  };
}

// Return a stop's first free slots from a window's start on.
async function freeSlots({port, pad}, {start, end}) {
  const {slots} = await get("free-slots/" + encodeURIComponent(port.name), {
    from: start,
    length: end - start,
    ...(pad && {pad}),
  });
  return slots;
}

const othersOf = (desk, wish) => flightsOf(flightList(desk), wish.aircraft);

// Return a text that changes with the times and places of the aircraft's flights.
export const itineraryOf = (desk, wish) =>
  String(
    othersOf(desk, wish)
      .flat()
      .map(({reservation, pad, start, end}) => [reservation, pad, start, end]),
  );

// Return a free pad for a landing that has no other aircraft on it now, or
// undefined. Prefer a pad with room for a turnaround, and one on which no aircraft
// waits whose next leg is not booked yet.
async function landingPad(port, {start, end}, aircraft) {
  const padsUntil = async (until) =>
    (await freeSlots({port}, {start, end: until}))
      .filter((slot) => slot.start === start)
      .map(({pad}) => pad);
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

// Return the first slot for a flight's take-off (0) or landing (1). `row` is the
// aircraft's landing before it, or its take-off after it.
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

// Return the legs for a start, and the earliest start at which all may be free:
// this one if they are, or NaN if there is none. Only pads come from the server.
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

function reserveStep(leg, aircraft) {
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

const priced = (offer, quotes) => ({
  ...offer,
  quotes,
  ops: offer.steps.map(({name, fields}, i) =>
    operation(name, {...fields, ...limitsOf(name, quotes[i])}),
  ),
});

// Return the obstacle in an offer's receipt, or null.
export function obstacleOf({steps}, receipt) {
  const code = causeOf(receipt);
  const i = receipt.ops.findIndex((op) => op.code === code);
  return code
    ? {
        code,
        leg: steps[i]?.leg,
        details: receipt.ops[i]?.details,
        stop: stopAtFault(steps[i], code),
      }
    : null;
}

export const check = async (desk, offer) =>
  obstacleOf(offer, (await simulate(desk, offer.ops)).receipt);

// Return {offer, obstacle} for some legs. The first dry run finds the prices.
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

// Give the obstacle of a stop the pad that avoids it.
async function addPad(obstacle) {
  if (obstacle?.stop && OF_TIME.includes(obstacle.code))
    obstacle.pad = await padFor(obstacle.stop);
  return obstacle;
}

// Return when the aircraft next lands at the wish's first port, or undefined.
const arrivalAfter = (desk, wish, time) =>
  othersOf(desk, wish)
    .flat()
    .find(
      (row) =>
        row.movement === "arrival" &&
        row.port === wish.stops[0].port.name &&
        row.start > time,
    )?.start;

// Return {offer, obstacle} for the first start from `from` on that is free at all
// stops. The offer is null if the search finds none.
async function search(desk, wish, from) {
  const leads = wish.stops.map(({port}, i) => port.lead - i * wish.travel);
  const step = desk.isDemo && wish.start === null ? DEMO_STEP_MS : MINUTE;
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

// Return the offer that avoids an obstacle, or null. A new price comes from the
// refusal itself, which has a proof if the offer was signed.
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

// Return {offer, obstacle}. With an obstacle, the offer is the next best, or null.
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
