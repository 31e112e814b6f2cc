// Tests which aircraft come first on a board.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";

import {
  distressOf,
  isGivenUp,
  isOvertaken,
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

const after = (cause) => ({state: "contingent", change: {cause}});
const EMERGENCY = {state: "contingent", emergency: true};
const ENDED = {...after("end_flight"), airborne: false, presumed: true};
const PAST = {start: at(-9), end: at(-1)};

// The landing, whether it has lost its pad, and its distress.
const CASES = {
  "as planned": [{}, false, null],
  "on the ground": [{airborne: false}, true, null],
  landed: [{...EMERGENCY, on_pad: true}, true, null],
  released: [{state: "released"}, true, null],
  "after end_flight": [{...ENDED, ...PAST}, true, null],
  "cleared slot": [{state: "cleared", airborne: false}, true, "no_pad"],
  "no pad": [{}, true, "no_pad"],
  "no pad, no slot": [{state: "contingent"}, true, "no_pad"],
  "no slot": [after("go_around"), false, "no_slot"],
  overdue: [PAST, false, "overdue"],
  "cleared late": [{...PAST, state: "cleared", until: at(1)}, false, null],
  "emergency, cleared": [{...EMERGENCY, state: "cleared"}, false, "emergency"],
  "emergency is over": [after("declare_emergency"), false, "no_slot"],
  "emergency, no pad": [EMERGENCY, true, "emergency"],
};

for (const [name, [row, hasLostPad, expected]] of Object.entries(CASES))
  test(name, () =>
    assert.equal(distressOf({...LANDING, ...row}, hasLostPad, at(0)), expected),
  );

test("a move, a clearance or an emergency voids a choice", () => {
  const voids = (row) => isOvertaken(LANDING, {...LANDING, ...row});
  assert([{pad: "B"}, {state: "cleared"}, EMERGENCY].every(voids));
  assert(![{}, after("close_pad"), {state: "contingent"}].some(voids));
});

test("only a landing is given up", () => {
  assert(isGivenUp({...LANDING, ...ENDED}));
  assert(!isGivenUp({movement: "departure", presumed: true}));
});
