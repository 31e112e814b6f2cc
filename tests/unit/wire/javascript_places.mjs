// Tests how the package for JavaScript chooses the evaluator that confirms a
// diversion. The evaluators are functions of this test, so it needs only Node.js.
//
// test: ci
import assert from "node:assert/strict";
import {readFileSync} from "node:fs";
import test from "node:test";
import {runInNewContext} from "node:vm";
import * as errors from "../../../schemas/javascript/errors.mjs";
import {states} from "../../../schemas/javascript/messages.mjs";
import {limitsOf} from "../../../schemas/javascript/values.mjs";

// Return a class of a module, with fakes for the imports that need ZeroMQ.
function load(file, name, fakes) {
  const url = new URL(`../../../schemas/javascript/${file}`, import.meta.url);
  const source = readFileSync(url, "utf8");
  const code = source.replace(/^import [^;]*;|^export /gm, "");
  return runInNewContext(`${code}; ${name}`, {...errors, ...fakes});
}

const Evaluators = load("evaluator.mjs", "Evaluators", {
  performance,
  SEARCH_MS: 0,
  isFalse: () => false,
  outageReporter: () => null,
});
const Places = load("places.mjs", "Places", {
  Buffer,
  states,
  limitsOf,
  hex: String,
  same: Object.is,
  padIn: () => ({closures: [], standing: []}),
  isFree: () => true,
  isOnPad: () => false,
  hindranceOf: () => "",
  lockedInWay: () => null,
  encodeOperations: (operations) => operations.map(([, fields]) => fields),
  dryRun: async (source, _, [[, op]]) =>
    (await source.ask("simulate", {op})).granted,
});

// An evaluator is the name of its lie.
function answer(lie, op) {
  const isHidden = lie === "no_quote" || (lie === "only_d" && op.pad !== "D");
  const details = {...op, state: states.indexOf("confirmed")};
  return {
    as_of: {height: 1},
    quote: isHidden ? [] : [{price: Number(lie === "dear"), currency: "JPY"}],
    granted: lie === "refuses" ? null : [{details}],
  };
}

// Return the pad that a landing on A is diverted to, and the evaluators that were asked.
async function choose(...lies) {
  const asked = new Set();
  const ask = async (lie, rule, expected, {op}) => {
    asked.add(lie);
    return answer(lie, op);
  };
  const network = {height: 1, isOver: () => false, links: {ask}};
  const evaluators = new Evaluators(network, lies);
  const landing = {id: "00", port: "p", pad: "A", start: 0, end: Infinity};
  const port = {name: "p", pads: [..."ABCD"].map((name) => ({name}))};
  evaluators.window = async () => ({port, records: [landing]});

  const client = {portReadiness: async () => ({state: "ready"})};
  const parts = {client, evaluators, identity: {}, deadline: () => 0};
  const found = await new Places(parts, landing).best();
  return [found?.pad, [...asked]];
}

for (const lie of ["no_quote", "dear", "refuses"])
  test(`one evaluator forbids no diversion: ${lie}`, async () => {
    assert.deepEqual(await choose(lie), [undefined, [lie]]);
    assert.deepEqual(await choose(lie, "none"), ["B", [lie, "none"]]);
  });

test("a spare evaluator waits until each place is refused", async () => {
  assert.deepEqual(await choose("only_d", "none"), ["D", ["only_d"]]);
});
