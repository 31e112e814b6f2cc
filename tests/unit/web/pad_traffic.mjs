// Tests what the owner's board says about a pad, and which of its time is known.
//
// test: short
import assert from "node:assert/strict";
import {readFileSync} from "node:fs";
import test from "node:test";

// Node.js 18 takes a file ".js" outside a package for CommonJS.
const source = readFileSync(
  new URL("../../../services/web/page/desk/port/traffic.js", import.meta.url),
  "base64",
);
const {knownPart, trafficOf} = await import(
  "data:text/javascript;base64," + source
);

const NOW = 100;
const SOON = NOW + 10 * 60000;
const PAD = {name: "A", lock: null};
const LATER = {
  pad: "A",
  aircraft: "JA02",
  state: "confirmed",
  movement: "arrival",
  start: SOON + 1,
};
const BEGUN = {...LATER, aircraft: "JA01", start: 90};

test("a pad with an aircraft on it or above it is not free", () => {
  for (const [fields, kind] of [
    [{state: "occupied"}, "occupied"],
    [{state: "contingent", on_pad: true}, "occupied"],
    [{state: "overstay"}, "overstay"],
    [{state: "cleared"}, "arrival"],
    [{state: "cleared", movement: "departure"}, "departure"],
    [{unreported: true, movement: "departure"}, "departure"],
  ])
    assert.deepEqual(
      trafficOf(PAD, [{...BEGUN, ...fields}, LATER], Infinity, NOW),
      {kind, aircraft: "JA01", next: LATER},
    );
});

test("a lock counts although its reservation has moved", () => {
  const lock = {movement: "arrival", aircraft: "JA01"};
  assert.equal(trafficOf({...PAD, lock}, [], Infinity, NOW).kind, "arrival");
});

test("a pad is free only if the list shows that nothing is due for 10 minutes", () => {
  const kindOf = (rows, until = Infinity) =>
    trafficOf(PAD, rows, until, NOW).kind;
  assert.equal(kindOf([BEGUN]), "due");
  assert.equal(kindOf([{...LATER, start: SOON}]), "due");
  assert.equal(kindOf([LATER, {...LATER, airborne: true}]), "inbound");
  assert.equal(kindOf([{...BEGUN, pad: "B"}, LATER]), "free");
  assert.equal(kindOf([], SOON + 1), "free");
  assert.equal(kindOf([], SOON), "unknown");
});

test("pages, a filter and lost history narrow what is known", () => {
  const known = (query, answer) =>
    Object.values(
      knownPart(
        {from: 10, until: 300},
        {ended: 1, ...query},
        {next: null, ended_since: 0, ...answer},
        NOW,
      ),
    );
  assert.deepEqual(known(), [10, 300]);
  assert.deepEqual(known({start: 50}, {next: {start: 70}}), [50, 70]);
  assert.deepEqual(known({ended: 0}), [NOW, 300]);
  assert.deepEqual(known({}, {ended_since: 40}), [40, 300]);
  assert.deepEqual(known({}, {ended_since: 400}), [300, 300]);
});
