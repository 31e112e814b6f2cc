// support/javascript/world.mjs -- clients of the cluster in process.argv[2].
// process.argv[3] is the path of perch-wallet.
import {execFileSync} from "node:child_process";
import {readFileSync} from "node:fs";
import {Client} from "perch-client";

export const directory = process.argv[2];
export const {genesis, nodes, evaluator} = JSON.parse(
  readFileSync(`${directory}/cluster.json`),
);
export const MINUTE = 60000;

let start = 1000 * Math.floor(Date.now() / 1000) + 60 * MINUTE;

/** Return a free minute. Each script has pads of its own. */
export function slotAt(port, pad = "A") {
  start += 2 * MINUTE;
  return {port, pad, start: new Date(start), end: new Date(start + MINUTE)};
}

const keyFile = (name) => `${directory}/keys/${name}.key`;

export function newKey(name) {
  execFileSync(process.argv[3], ["key", "new", "--out", keyFile(name)]);
}

export function clientOf(t, name, options) {
  const client = new Client(genesis, {
    key: keyFile(name),
    evaluator: `${evaluator.key}@${evaluator.request}`,
    ...options,
  });
  t.after(() => client.close());
  return client;
}

export async function take(stream, count) {
  const items = [];
  while (items.length < count) items.push((await stream.next()).value);
  return items;
}
