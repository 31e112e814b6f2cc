// Tests which aircraft come first on a board, and when a port's staff may move one.
//
// test: short
import assert from "node:assert/strict";
import {readFileSync} from "node:fs";
import test from "node:test";

// Node.js 18 takes a file ".js" outside a package for CommonJS.
const source = readFileSync(
  new URL("../../../services/web/page/desk/airborne.js", import.meta.url),
  "base64",
);
const {distressOf, isGivenUp, isOvertaken, mayOffer} = await import(
  "data:text/javascript;base64," + source
);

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
const EMERGENCY = after("declare_emergency");
const ENDED = {...after("end_flight"), airborne: false, presumed: true};
const PAST = {start: at(-9), end: at(-1)};

// The landing, its pad, its distress, and whether the staff may make an offer.
const CASES = {
  "as planned": [{}, {}, null, false],
  "on the ground": [{airborne: false}, CLOSED, null, false],
  landed: [{...EMERGENCY, on_pad: true}, STOPPED, null, false],
  released: [{state: "released"}, STOPPED, null, false],
  "after end_flight": [{...ENDED, ...PAST}, STOPPED, null, false],
  "cleared slot": [
    {state: "cleared", airborne: false},
    STOPPED,
    "no_pad",
    true,
  ],
  closed: [after("close_pad"), CLOSED, "no_pad", true],
  "slow clock": [after("close_pad"), closed(1, 60), "no_pad", true],
  "opens soon": [after("close_pad"), closed(0, 9), "no_pad", false],
  "closes later": [after("close_pad"), closed(4, 60, true), "no_pad", false],
  "opens in time": [{}, closed(0, 4), null, false],
  "unknown pad": [after("close_pad"), null, "no_pad", false],
  "unknown cause": [{state: "contingent"}, CLOSED, "no_pad", false],
  unusable: [{}, {unusable_until: at(9)}, "no_pad", false],
  blocked: [{}, {blocked: true}, "no_pad", false],
  "no slot": [after("go_around"), {}, "no_slot", false],
  overdue: [PAST, {}, "overdue", false],
  "cleared late": [{...PAST, state: "cleared", until: at(1)}, {}, null, false],
  "emergency, closed": [EMERGENCY, CLOSED, "emergency", false],
  "emergency, stopped": [EMERGENCY, STOPPED, "emergency", true],
};

for (const [name, [row, pad, ...expected]] of Object.entries(CASES))
  test(name, () => {
    const facts = [{...LANDING, ...row}, pad && {...PAD, ...pad}, at(0)];
    assert.deepEqual([distressOf(...facts), mayOffer(...facts)], expected);
  });

test("a move, a clearance or an emergency voids a choice", () => {
  const voids = (row) => isOvertaken(LANDING, {...LANDING, ...row});
  assert(
    [{pad: "B"}, {state: "cleared"}, EMERGENCY, {state: "contingent"}].every(
      voids,
    ),
  );
  assert(![{}, after("close_pad")].some(voids));
});

test("only a landing is given up", () => {
  assert(isGivenUp({...LANDING, ...ENDED}));
  assert(!isGivenUp({movement: "departure", presumed: true}));
});
