// Tests which stops and closures the owner's view ends with one button.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";

import {
  ownRecords,
  sharedClosures,
  sharedStops,
} from "../../../../services/extras/web/page/desk/port/records.js";

const JOINT = {number: 7, key: "ann", reason: "keep clear", since: 200};
const EARLIER = {...JOINT, since: 100};

const padsWith = (...lists) =>
  lists.map((records, i) => ({
    name: "ABCD"[i],
    stops: records,
    closures: records,
  }));

test("a stop of all pads is released with one operation", () => {
  const colleagues = {...EARLIER, number: 3, key: "ben"};
  const shared = sharedStops(padsWith([colleagues, JOINT], [JOINT], [JOINT]));
  assert.deepEqual(shared, [
    {pads: ["A", "B", "C"], record: JOINT, targets: [""]},
  ]);
  assert.deepEqual(ownRecords("A", [colleagues, JOINT], shared), [colleagues]);
});

test("the joint release leaves out a pad that was stopped earlier", () => {
  const shared = sharedStops(padsWith([EARLIER], [JOINT], [JOINT]));
  assert.deepEqual(shared, [
    {pads: ["B", "C"], record: JOINT, targets: ["B", "C"]},
  ]);
  assert.deepEqual(ownRecords("A", [EARLIER], shared), [EARLIER]);
  assert.deepEqual(ownRecords("B", [JOINT], shared), []);
});

test("two joint stops with one number have a release each", () => {
  const shared = sharedStops(padsWith([EARLIER], [JOINT], [EARLIER], [JOINT]));
  assert.deepEqual(
    shared.map(({targets}) => targets),
    [
      ["A", "C"],
      ["B", "D"],
    ],
  );
});

test("closures are joint only if no other closure has their number", () => {
  const wind = {number: 1, reason: "wind"};
  const sharedOf = (...lists) =>
    sharedClosures(padsWith(...lists), ({closures}) => closures);
  assert.deepEqual(sharedOf([wind], [], [wind]), [
    {pads: ["A", "C"], record: wind},
  ]);
  assert.deepEqual(sharedOf([wind], [{...wind, reason: "ice"}], [wind]), []);
});
