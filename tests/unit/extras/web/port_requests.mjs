// Tests what the owner's view does after a request has failed.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";

import {ask} from "../../../../services/extras/web/page/common/api.js";
import {createLoader} from "../../../../services/extras/web/page/desk/port/loader.js";
import {load} from "../../../support/extras/desk_module.mjs";

const {createStops} = await load("port/stops", {
  say: (text) => text,
  N_: (text) => text,
  NC_: (_, text) => text,
  operation: (name, fields) => ({name, fields}),
});

test("only a granted stop of all pads replaces a failed stop", async () => {
  let state;
  const desk = {
    party: {},
    now: Date.now,
    outbox: {send: async () => ({state})},
    pending: {settle() {}},
  };
  const stops = createStops({desk, port: "naha", redraw() {}, renew() {}});
  for (const [pad, outcome, word] of [
    ["A", "lapsed", "failed"],
    ["B", "granted", "failed"],
    ["", "lapsed", "failed"],
    ["", "granted", undefined],
  ]) {
    state = outcome;
    await stops.stop(pad);
    assert.equal(stops.progressOf("A")?.word, word);
  }
  assert.equal(stops.progressOf("B").word, "confirmed");
});

for (const [status, isRepeated] of [
  [400, false],
  [403, false],
  [503, true],
  [0, true], // no response
])
  test(`a load with status ${status} is repeated: ${isRepeated}`, async (t) => {
    t.mock.timers.enable({apis: ["setTimeout"]});
    const fetch = t.mock.method(globalThis, "fetch", async () => {
      if (!status) throw new TypeError("no connection");
      return Response.json({error: "any", text: ""}, {status});
    });
    const drawn = Promise.withResolvers();
    const loader = createLoader(drawn.resolve, 1000);
    loader.get("day", () => ask("days/naha"));
    t.mock.timers.tick(0);
    await drawn.promise;

    t.mock.timers.tick(60000);
    assert.equal(fetch.mock.callCount(), isRepeated ? 2 : 1);
    loader.stop();
  });
