// support/javascript/world.mjs -- clients of the cluster in process.argv[2], and
// servers that lie to them.
import {readFileSync} from "node:fs";
import {Client} from "perch-client";
import {Links} from "./node_modules/perch-client/links.mjs";
import {Relay} from "./node_modules/perch-client/relay.mjs";

export const directory = process.argv[2];
export const {genesis, nodes, evaluator} = JSON.parse(
  readFileSync(`${directory}/cluster.json`),
);
export const honest = `${evaluator.key}@${evaluator.request}`;
export const MINUTE = 60000;

let start = 1000 * Math.floor(Date.now() / 1000) + 60 * MINUTE;

/** Return a free minute. Each script has pads of its own. */
export function slotAt(port, pad = "A") {
  start += 2 * MINUTE;
  return {port, pad, start: new Date(start), end: new Date(start + MINUTE)};
}

export const reserveOp = (slot, more) => [
  "reserve",
  {port: slot.port, pad: slot.pad, start: +slot.start, end: +slot.end, ...more},
];

export function clientOf(t, name, options) {
  const key = `${directory}/keys/${name}.key`;
  const client = new Client(genesis, {key, evaluator: honest, ...options});
  t.after(() => client.close());
  return client;
}

/** change(rule, answer, server, query) may edit each answer, or throw. */
export function tamper(t, change) {
  const {ask} = Links.prototype;
  t.mock.method(Links.prototype, "ask", async function (...all) {
    const [server, rule, , query] = all;
    const answer = await ask.apply(this, all);
    await change(rule, answer, server, query);
    return answer;
  });
}

/** route(endpoint) may return another endpoint. */
export function redirect(t, route) {
  const {open} = Relay.prototype;
  t.mock.method(Relay.prototype, "open", function (socket, endpoint, family) {
    return open.call(this, socket, route(endpoint) ?? endpoint, family);
  });
}

/** No request times out, so a client that waits for that fails its test. */
export function disableTimeouts(t) {
  t.mock.method(globalThis, "setTimeout", () => undefined);
}

export async function take(stream, count) {
  const items = [];
  while (items.length < count) items.push((await stream.next()).value);
  return items;
}
