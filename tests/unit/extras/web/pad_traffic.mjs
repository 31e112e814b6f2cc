// Tests what the owner's board says about a pad, and which of its time is known.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";

import {
  aged,
  knownPart,
  trafficOf,
} from "../../../../services/extras/web/page/desk/port/traffic.js";

const NOW = 100;
const SOON = NOW + 10 * 60000;
const SIGHT = NOW + 60 * 60000;
const PAD = {name: "A", group: "north", lock: null};
const LATER = {
  pad: "A",
  aircraft: "JA02",
  state: "confirmed",
  movement: "arrival",
  start: SOON + 1,
};
const BEGUN = {...LATER, aircraft: "JA01", start: 90};

const LOCK = {movement: "arrival", aircraft: "JA01"};

const traffic = (rows, until = Infinity, pads = [PAD]) =>
  trafficOf(pads[0], pads, rows, until, NOW);

test("a pad with an aircraft on it or above it is not free", () => {
  for (const [fields, kind, takenUntil] of [
    [{state: "occupied"}, "occupied", LATER.start],
    [{state: "contingent", on_pad: true}, "occupied", LATER.start],
    [{state: "overstay"}, "overstay", LATER.start],
    [{state: "cleared"}, "arrival", SOON],
    [{state: "cleared", movement: "departure"}, "departure", SOON],
    [{unreported: true, movement: "departure"}, "departure", SOON],
    [{state: "cleared", emergency: true}, "emergency", SOON],
  ])
    assert.deepEqual(traffic([{...BEGUN, ...fields}, LATER]), {
      kind,
      aircraft: "JA01",
      next: LATER,
      takenUntil,
    });
  assert.equal(traffic([{...BEGUN, state: "occupied"}]).takenUntil, Infinity);
});

test("a lock counts although its reservation has moved", () => {
  assert.equal(traffic([], Infinity, [{...PAD, lock: LOCK}]).kind, "arrival");
});

test("a pad is free only if nothing stands, waits or is due there", () => {
  for (const [fields, ...expected] of [
    [{}, "free", undefined, undefined],
    [{start: SOON}, "due", undefined, undefined],
    [{start: 90}, "due", undefined, SOON],
    [{start: 90, airborne: true}, "due", "JA02", SOON],
    [{asked: 90}, "due", undefined, SOON],
    [{airborne: true}, "inbound", "JA02", undefined],
    [{state: "contingent", emergency: true}, "emergency", "JA02", SOON],
    [{movement: "departure"}, "waiting", undefined, LATER.start],
    [{movement: "any"}, "waiting", undefined, LATER.start],
  ]) {
    const {kind, aircraft, takenUntil} = traffic([{...LATER, ...fields}]);
    assert.deepEqual([kind, aircraft, takenUntil], expected);
  }
  assert.equal(traffic([LATER, {...LATER, airborne: true}]).kind, "inbound");
});

test("a blocked pad may be occupied", () => {
  const {kind, takenUntil} = traffic([], Infinity, [{...PAD, blocked: true}]);
  assert.deepEqual([kind, takenUntil], ["waiting", Infinity]);
});

test("an aircraft without a stay occupies its pad until a take-off", () => {
  const pads = [{...PAD, standing: {aircraft: "JA01"}}];
  for (const [movement, until] of [
    ["arrival", Infinity],
    ["departure", LATER.start],
  ]) {
    const {kind, aircraft, takenUntil} = traffic(
      [{...LATER, movement}],
      Infinity,
      pads,
    );
    assert.deepEqual([kind, aircraft, takenUntil], ["occupied", "JA01", until]);
  }
});

test("a pad shares the approach of its group", () => {
  for (const [neighbour, fields, kind] of [
    [{lock: LOCK}, {}, "nearby"],
    [{}, {emergency: true}, "nearby"],
    [{}, {start: SOON}, "nearby"],
    [{standing: {aircraft: "JA02"}}, {start: SOON}, "nearby"],
    [{}, {state: "occupied"}, "free"],
    [{}, {}, "free"],
    [{lock: LOCK, group: "south"}, {start: 90}, "free"],
  ]) {
    const pads = [PAD, {...PAD, name: "B", ...neighbour}];
    const rows = [{...LATER, pad: "B", ...fields}];
    assert.equal(traffic(rows, Infinity, pads).kind, kind);
  }
});

test("a neighbour's take-off after a turnaround is traffic nearby", () => {
  const pads = [PAD, {...PAD, name: "B"}];
  const rows = [
    {...BEGUN, pad: "B", state: "occupied"},
    {...LATER, pad: "B", movement: "departure", start: SOON},
  ];
  assert.equal(traffic(rows, Infinity, pads).kind, "nearby");
});

test("a list that ends within an hour proves no pad free", () => {
  assert.equal(traffic([], SIGHT + 1).kind, "free");
  assert.equal(traffic([], SIGHT).kind, "unknown");
});

test("an old answer proves no pad free, and no lane empty", () => {
  const day = {
    askedAt: 50,
    known: {from: 10, until: 1e6},
    comingUntil: Infinity,
  };
  const old = {
    ...day,
    known: {from: 10, until: 50},
    comingUntil: 0,
    isStale: true,
  };
  assert.deepEqual(aged(day, true, NOW), day);
  assert.deepEqual(aged(day, false, NOW), old);
  assert.deepEqual(aged(day, true, 50 + 90000), old);
  assert.equal(traffic([LATER], old.comingUntil).kind, "unknown");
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
