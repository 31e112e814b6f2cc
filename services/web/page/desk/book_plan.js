// From a dispatcher's wish to operations that can be signed.
//
//   wish      {stops, start, travel, length, aircraft}. A stop is {port, pad}: a
//             port of /api/v1/ports, and a pad's name or "" for any. A flight has
//             two stops, and a single slot one. start: null for the soonest one.
//             length: of each window; null for the port's own
//   leg       {port, pad, start, end}, by names
//   offer     {legs, aircraft, quotes, ops}; the ops have the quotes as limits
//   obstacle  {code, leg, details}: why the ledger refuses an offer
//
// The server finds the slots and prices with the contract's own code. If it lies,
// the ledger refuses the offer. It cannot make anybody pay more than was shown.
import {get} from "../api.js";
import {MINUTE} from "./local.js";
import {causeOf} from "./signing.js";
import {simulate} from "./trial.js";
import {operation} from "./wire.js";

const READING_MS = 20000; // time to read and sign the soonest offer
const DEMO_STEP_MS = 15000; // between soonest starts: a visitor wants to fly now
const QUESTIONS_MAX = 40; // for slots that fit together
const TRIALS_MAX = 8; // of such slots, which the ledger can still refuse
const FREE = {price: 0, hourly: 0, notice: 0, currency: ""};
// Another time can end these refusals.
const OF_TIME = ["slot_taken", "pad_closed", "past", "port_rule", "aircraft_busy"];

// Return a stop's window. A round trip must leave the pad before it lands.
function windowOf({stops, travel, length}, i, start) {
  const wanted = length ?? stops[i].port.duration;
  const isRound = i === 0 && stops[1]?.port.name === stops[0].port.name;
  const from = start + i * travel;
  return {start: from, end: from + (isRound ? Math.min(wanted, travel / 2) : wanted)};
}

// Return a stop's first free slot from a window's start on, or undefined.
async function firstFree({port, pad}, {start, end}) {
  const {slots} = await get("free-slots/" + encodeURIComponent(port.name),
    {from: start, length: end - start, ...pad && {pad}});
  return slots[0];
}

// Return the legs for a start, and the earliest start at which all may be free:
// this one if they are, or NaN if there is none. Only pads come from the server.
async function legsAt(wish, start) {
  const windows = wish.stops.map((_, i) => windowOf(wish, i, start));
  const slots = await Promise.all(
    wish.stops.map((stop, i) => firstFree(stop, windows[i])));
  const delays = slots.map((slot, i) => slot?.start - windows[i].start);

  return {earliest: start + Math.max(0, ...delays),
    legs: wish.stops.map(({port, pad}, i) => ({port: port.name, ...windows[i],
      pad: pad || slots[i]?.pad || port.pads[0].name}))};
}

// ---- offers ----

function offerOf(legs, aircraft, quotes) {
  const isFlight = legs.length === 2;
  const ops = legs.map((leg, i) => operation("reserve", {...leg, aircraft,
    pair: isFlight ? 1 : 0, movement: isFlight ? i + 1 : 0,
    price_max: quotes[i].price, hourly_max: quotes[i].hourly,
    notice_max: quotes[i].notice, currency: quotes[i].currency}));
  return {legs, aircraft, quotes, ops};
}

// Return the obstacle in an offer's receipt, or null.
export function obstacleOf({legs}, receipt) {
  const code = causeOf(receipt);
  const i = receipt.ops.findIndex((op) => op.code === code);
  return code ? {code, leg: legs[i], details: receipt.ops[i]?.details} : null;
}

export const check = async (desk, offer) =>
  obstacleOf(offer, (await simulate(desk, offer.ops)).receipt);

// Return {offer, obstacle} for some legs. The first trial finds the prices.
async function tryLegs(desk, legs, aircraft) {
  const free = offerOf(legs, aircraft, legs.map(() => FREE));
  const {receipt, quotes} = await simulate(desk, free.ops);
  const offer = offerOf(legs, aircraft, legs.map((_, i) => quotes[i] ?? FREE));
  return {offer, obstacle: causeOf(receipt) === "price"
    ? await check(desk, offer) : obstacleOf(offer, receipt)};
}

// Return {offer, obstacle} for the first start from `from` on that is free at all
// stops. The offer is null if the search finds none.
async function search(desk, wish, from) {
  const leads = wish.stops.map(({port}, i) => port.lead - i * wish.travel);
  const step = desk.isDemo && wish.start === null ? DEMO_STEP_MS : MINUTE;
  const roundUp = (ms) => Math.ceil(ms / step) * step;
  let start = roundUp(Math.max(from, Date.now() + Math.max(...leads) + READING_MS));
  let obstacle = null, trials = 0;

  for (let i = 0; i < QUESTIONS_MAX && trials < TRIALS_MAX && start; i++) {
    const {legs, earliest} = await legsAt(wish, start);
    if (earliest !== start) {
      start = roundUp(earliest);
      continue;
    }

    const tried = await tryLegs(desk, legs, wish.aircraft);
    ({obstacle} = tried);
    if (!obstacle)
      return tried;
    if (!OF_TIME.includes(obstacle.code))
      break;
    // Only the ledger's answer knows the rules for this party and this aircraft.
    const delay = obstacle.details?.free?.[0]?.start - obstacle.leg.start;
    start = roundUp(start + (delay > 0 ? delay : legs.at(-1).end - start));
    trials++;
  }
  return {offer: null, obstacle};
}

// Return the offer that avoids an obstacle, or null. A new price comes from the
// refusal itself, which has a proof if the offer was signed.
export async function avoid(desk, wish, {legs, aircraft, quotes}, obstacle) {
  if (obstacle.code === "price" && obstacle.details?.type === "quote")
    return offerOf(legs, aircraft, quotes.map(
      (quote, i) => legs[i] === obstacle.leg ? obstacle.details : quote));
  return OF_TIME.includes(obstacle.code)
    ? (await search(desk, wish, legs[0].start)).offer : null;
}

// Return {offer, obstacle}. With an obstacle, the offer is the next best, or null.
export async function plan(desk, wish) {
  if (wish.start === null)
    return search(desk, wish, 0);

  const {legs} = await legsAt(wish, wish.start);
  const {offer, obstacle} = await tryLegs(desk, legs, wish.aircraft);
  return {obstacle,
    offer: obstacle ? await avoid(desk, wish, offer, obstacle) : offer};
}
