// Tests which aircraft come first on a board.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";

import {
  distressOf,
  isGivenUp,
  isOvertaken,
  mayRecall,
} from "../../../../services/extras/web/page/desk/airborne.js";

const at = (minutes) => Date.UTC(2027, 0, 4, 9, minutes);
const LANDING = {
  state: "confirmed",
  movement: "arrival",
  airborne: true,
  start: at(5),
  end: at(10),
  until: 0,
};
const PAD = {open: true, closures: [], isStopped: false};

const after = (cause) => ({state: "contingent", change: {cause}});
const closed = (from, until, planned = false) => ({
  closures: [{planned, from: at(from), until: at(until)}],
});
const [CLOSED, STOPPED] = [closed(0, 60), {isStopped: true}];
const EMERGENCY = {state: "contingent", emergency: true};
const ENDED = {...after("end_flight"), airborne: false, presumed: true};
const PAST = {start: at(-9), end: at(-1)};

// The landing, its pad, and its distress.
const CASES = {
  "as planned": [{}, {}, null],
  "on the ground": [{airborne: false}, CLOSED, null],
  landed: [{...EMERGENCY, on_pad: true}, STOPPED, null],
  released: [{state: "released"}, STOPPED, null],
  "after end_flight": [{...ENDED, ...PAST}, STOPPED, null],
  "cleared slot": [{state: "cleared", airborne: false}, STOPPED, "no_pad"],
  stopped: [{}, STOPPED, "no_pad"],
  closed: [{}, CLOSED, "no_pad"],
  "slow clock": [{start: at(0)}, closed(1, 60), "no_pad"],
  "opens soon": [{}, closed(0, 9), "no_pad"],
  "closes later": [{}, closed(4, 60, true), "no_pad"],
  "opens in time": [{}, closed(0, 4), null],
  "unknown pad": [{state: "contingent"}, null, "no_slot"],
  "unknown cause": [{state: "contingent"}, CLOSED, "no_pad"],
  unusable: [{}, {unusable: "ice", unusable_until: at(9)}, "no_pad"],
  blocked: [{}, {blocked: true}, "no_pad"],
  reported: [{start: at(0)}, {standing: {by_person: true}}, "no_pad"],
  "reported, can leave": [{}, {standing: {by_person: true}}, null],
  "no slot": [after("go_around"), {}, "no_slot"],
  overdue: [PAST, {}, "overdue"],
  "cleared late": [{...PAST, state: "cleared", until: at(1)}, {}, null],
  "emergency, cleared": [{...EMERGENCY, state: "cleared"}, {}, "emergency"],
  "emergency is over": [after("declare_emergency"), {}, "no_slot"],
  "emergency, closed": [EMERGENCY, CLOSED, "emergency"],
  "emergency, stopped": [EMERGENCY, STOPPED, "emergency"],
};

for (const [name, [row, pad, expected]] of Object.entries(CASES))
  test(name, () => {
    const facts = [{...LANDING, ...row}, pad && {...PAD, ...pad}, at(0)];
    assert.equal(distressOf(...facts), expected);
  });

test("a move, a clearance or an emergency voids a choice", () => {
  const voids = (row) => isOvertaken(LANDING, {...LANDING, ...row});
  assert([{pad: "B"}, {state: "cleared"}, EMERGENCY].every(voids));
  assert(![{}, after("close_pad"), {state: "contingent"}].some(voids));
});

test("only an unidentified landing can be recalled", () => {
  const may = (row, minutes) =>
    mayRecall({...LANDING, unidentified: true, ...row}, at(minutes));
  assert(may({state: "occupied"}, 24) && !may({state: "overstay"}, 25));
  assert(may({state: "contingent"}, 30), "after its pad was vacated");
  assert(!may({state: "released"}, 6));
  assert(!may({state: "occupied", unidentified: false}, 6));
});

test("only a landing is given up", () => {
  assert(isGivenUp({...LANDING, ...ENDED}));
  assert(!isGivenUp({movement: "departure", presumed: true}));
});
