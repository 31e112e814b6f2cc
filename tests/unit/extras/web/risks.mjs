// Tests when the board warns of something that stands on a landing's pad.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";
import {load} from "../../../support/extras/desk_module.mjs";

const HOUR = 3600000;
const [first, never] = [(text) => text, () => false];
const {risksAhead} = await load("board/risks", {
  ...(await load("legs", {HOUR})),
  N_: first,
  say: first,
  portName: first,
  isUnfinished: () => true,
  isUnready: never,
  isStopped: never,
  speedWarning: never,
  endsTooSoon: never,
});

const START = Date.now() + HOUR / 2;
const OTHER = {aircraft: "JA09", by_person: true, until: null};

// What stands on the pad A, the pad of the take-off, and whether the board warns.
const CASES = {
  "an aircraft without a take-off": [OTHER, "B", true],
  "an object": [{...OTHER, aircraft: ""}, "B", true],
  "an aircraft that leaves too late": [{...OTHER, until: START}, "B", true],
  "an aircraft that leaves before": [{...OTHER, until: START - 1}, "B", false],
  "an aircraft with a stay": [{...OTHER, until: 0}, "B", false],
  "a sensor's report": [{...OTHER, by_person: false, until: 0}, "B", false],
  "a round trip's own aircraft": [{...OTHER, aircraft: ""}, "A", false],
  "another one before a round trip": [OTHER, "A", true],
};

for (const [name, [standing, from, warns]] of Object.entries(CASES))
  test(name, () => {
    const pads = [{name: "A", standing}];
    const leg = {port: "naha", aircraft: "JA01"};
    const legs = [
      {...leg, pad: from, movement: "departure", start: Date.now()},
      {...leg, pad: "A", movement: "arrival", start: START},
    ];
    const risks = risksAhead(legs, new Map([["naha", {pads}]]), {});
    assert.deepEqual(
      risks.map(({word}) => word),
      warns ? ["pad"] : [],
    );
  });
