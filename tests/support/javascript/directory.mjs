// support/javascript/directory.mjs -- a client without the option `evaluator`.
// It asks for the ports once for each line of its input.
import assert from "node:assert/strict";
import {createInterface} from "node:readline";
import {Client} from "perch-client";
import {compare} from "./node_modules/perch-client/directory.mjs";

// The lists of test_a_lying_node.
const list = (request, age) => new Map([["chart", {request, age}]]);
const lists = new Map([
  ["liar", list("old", 0).set("liar", {request: "own", age: 0})],
  ["stale", list("old", 900)],
  ["a", list("new", 20)],
  ["b", list("new", 21)],
]);
const members = {weights: lists, isQuorum: (keys) => keys.length > 2};
const {found} = compare({members, genesis: {maxFaulty: 1}}, lists, []);
assert.deepEqual([...found], [["chart", "new"]]);

const client = new Client(process.argv[2]);
for await (const prefix of createInterface({input: process.stdin}))
  console.log((await client.ask("ports", {prefix})).ports[0].name);
client.close();
