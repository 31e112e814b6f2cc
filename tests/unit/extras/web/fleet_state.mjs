// Tests what the monitor says of each aircraft, and where its map puts one.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";

import {placeOnWay} from "../../../../services/extras/web/page/common/geometry.js";
import {fleetOf} from "../../../../services/extras/web/page/monitor/fleet_state.js";

const SLOT = {aircraft: "JA1", state: "confirmed", asked: 0, until: 0};
const OFF = {
  ...SLOT,
  reservation: "1",
  pair: "2",
  movement: "departure",
  start: 0,
  end: 200,
};
const LAND = {
  ...SLOT,
  reservation: "2",
  pair: "1",
  movement: "arrival",
  start: 500,
  end: 900,
};
const AIR = {...LAND, airborne: true};
const NEXT = {...OFF, reservation: "3", pair: null, start: 1000};

const fleet = (rows, withoutPad = []) =>
  fleetOf(
    new Map(rows.map((r) => [r.reservation, r])),
    new Set(withoutPad),
    100,
  ).map(
    ({r, doing, isInAir, isOnPad}) =>
      `${r.reservation} ${doing}${isInAir ? " air" : ""}${isOnPad ? " pad" : ""}`,
  );

test("an aircraft has one state in each step of its flight", () => {
  const steps = [
    ["1 booked", NEXT, OFF, LAND],
    ["1 waiting pad", {...OFF, asked: 1}, LAND],
    ["1 taking_off pad", {...OFF, state: "cleared", unreported: true}, AIR],
    ["2 maybe air", {...OFF, unreported: true}, AIR],
    ["2 flying air", NEXT, AIR],
    ["2 maybe air", {...AIR, disputed: true}],
    ["2 holding air", {...AIR, asked: 1}],
    ["2 emergency air", {...AIR, state: "contingent", emergency: true}],
    ["2 landing air", {...AIR, state: "cleared"}],
    ["2 on_pad pad", NEXT, {...LAND, state: "occupied"}],
    ["2 overstay pad", {...LAND, state: "overstay"}],
    ["3 booked", NEXT, {...LAND, state: "contingent", unidentified: true}],
    ["3 booked", NEXT, {...LAND, state: "contingent", presumed: true}],
  ];
  for (const [wanted, ...rows] of steps)
    assert.deepEqual(fleet(rows), [wanted]);
});

test("an aircraft without a pad is first", () => {
  const other = {...NEXT, aircraft: "JA2"};
  assert.deepEqual(fleet([other, AIR], ["2"]), ["2 no_pad air", "3 booked"]);
});

test("an aircraft stays on its way, and covers no port", () => {
  const mark = {width: 16, height: 16};
  const way = [
    [0, 0],
    [100, 0],
  ];
  const taken = way.map((middle) => ({middle, width: 8, height: 8}));
  const at = (part) => placeOnWay(way, part, mark, {taken});

  assert.deepEqual(at(0.5), [50, 0]);
  for (const part of [-9, 0, 1, 9]) {
    const [x, y] = at(part);
    assert.ok(
      y === 0 && x >= 12 && x <= 88 && Math.abs(x - 50) > 30,
      `${part}: ${x}`,
    );
  }
});
