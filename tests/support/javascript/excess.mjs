// Runs the desk's check of a plan without a browser. Each line of the input has a
// request, its plan, the operator's rows, the ports, and the policies of those that are
// not in UTC. It gets one line of output: the word of the refusal, or "null".
import {readFileSync} from "node:fs";
import {createInterface} from "node:readline";
import {createCodec} from "../../../services/extras/web/page/desk/codec.mjs";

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
const {rules, states} = JSON.parse(read("schemas/messages.json"));
const {openOperation} = createCodec(rules);
const {HOUR, clockFrom} = await load("local");
const clockOf = (port) => clockFrom(policies[port] ?? {offset: 0, changes: []});
const {isNight} = await load("legs", {HOUR, clockOf});
const {isLive, joinHalves} = await load("flight_list", {states});
const {excessOf} = await load("plan/check");

for await (const line of createInterface({input: process.stdin})) {
  const {request, plan, rows, ports, ...more} = JSON.parse(line);
  policies = more.policies ?? {};
  const flights = joinHalves(
    new Map(rows.map((row) => [row.reservation, row])),
  );
  const txs = plan.transactions.map(({steps}) =>
    steps.map(({kind, body}) =>
      openOperation({kind, body: Buffer.from(body, "hex")}),
    ),
  );
  const portOf = (port) => ports.find(({name}) => name === port);
  const known = {flights, isLive, clockOf, isNight, portOf};
  console.log(String(excessOf(request, txs, plan.cost, known)));
}
