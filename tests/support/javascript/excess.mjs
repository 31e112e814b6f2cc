// Runs the desk's check of a plan without a browser. The argument is verifier.wasm.
// Each line of the input has a
// request, its plan, the operator's rows, the ports, and the policies of those that are
// not in UTC. It gets one line of output: the word of the refusal, or "null".
import {readFileSync} from "node:fs";
import {createInterface} from "node:readline";
import {loadVerifier} from "../../../services/extras/web/page/common/verifier.js";

const read = (path) =>
  readFileSync(new URL("../../../" + path, import.meta.url), "utf8");

// The desk's imports need a page. So a module gets what it uses here as globals.
function load(name, globals) {
  const source = read(`services/extras/web/page/desk/${name}.js`);
  Object.assign(globalThis, globals);
  return import(
    "data:text/javascript," +
      encodeURIComponent(source.replace(/^import [^;]*;/gm, ""))
  );
}

let policies = {};
const {states} = JSON.parse(read("schemas/messages.json"));
const verifier = await loadVerifier(readFileSync(process.argv[2]));
const {clockFrom} = await load("local");
const clockOf = (port) => clockFrom(policies[port] ?? {offset: 0, changes: []});
const {joinHalves} = await load("flight_list", {states});
const {checkPlan} = await load("plan/check");

for await (const line of createInterface({input: process.stdin})) {
  const {request, plan, rows, ports, ...more} = JSON.parse(line);
  policies = more.policies ?? {};
  const flights = joinHalves(
    new Map(rows.map((row) => [row.reservation, row])),
  );
  const known = {flights, states, clockOf, ports};
  console.log(checkPlan(verifier, request, plan, known).excess || "null");
}
