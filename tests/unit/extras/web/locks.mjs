// Tests which lock the desk names as the cause of a wait.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";

import {
  lockedPad,
  sharedPad,
} from "../../../../services/extras/web/page/desk/locks.js";

const NOW = 100;
const OWN = {
  reservation: "1",
  aircraft: "JA01",
  wallet: "alice",
  movement: "arrival",
};
const ROW = {...OWN, pad: "A"};
const OTHER = {...OWN, reservation: "2", aircraft: "JA02"};
const FREE = {
  lock: null,
  open: true,
  stops: [],
  closures: [],
  unusable_until: 0,
};

// Pads A and B share an approach.
const padsWith = (name, fields) =>
  Object.entries({A: "north", B: "north", C: "south"}).map(([pad, group]) => ({
    ...FREE,
    name: pad,
    group,
    ...(pad === name && fields),
  }));

// The locked pad, its lock, and whether that is in the way.
const LOCKS = {
  "another aircraft": ["A", OTHER, true],
  "another pad of the group": ["B", OTHER, true],
  "another group": ["C", OTHER, false],
  "a renewal": ["A", OWN, false],
  "its own take-off": ["A", {...OWN, movement: "departure"}, true],
  "its earlier landing": ["A", {...OWN, reservation: "2"}, false],
  "another operator's landing": ["A", {...OWN, wallet: "bob"}, true],
  "its own lock beside it": ["B", {...OWN, reservation: "2"}, false],
  "another operator's word": ["B", {...OWN, wallet: "bob"}, true],
};

for (const [name, [pad, lock, isInWay]] of Object.entries(LOCKS))
  test(name, () =>
    assert.equal(
      lockedPad(ROW, padsWith(pad, {lock}))?.name,
      isInWay ? pad : undefined,
    ),
  );

test("an operator's unseen emergencies hold one group", () => {
  const lock = {...OTHER, unseen: true};
  const waits = (row, pad, fields) =>
    Boolean(
      sharedPad(
        {...ROW, emergency: true, ...row},
        padsWith(pad, {lock, ...fields}),
        NOW,
      ),
    );
  assert(waits({}, "C"));
  assert(!waits({}, "B"));
  for (const row of [{seen: true}, {emergency: false}, {wallet: "bob"}])
    assert(!waits(row, "C"));
  for (const fields of [
    {lock: OTHER},
    {stops: [{}]},
    {unusable_until: NOW + 1},
    {closures: [{from: 0, until: NOW + 1}]},
  ])
    assert(!waits({}, "C", fields));
});
