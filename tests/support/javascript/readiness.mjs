// The part of tests/system/test_readiness.py in JavaScript. kansai has a controller
// whose clock is wrong, and haneda has none.
//
// usage: node readiness.mjs CLUSTER_DIRECTORY TAKE_OFF_TO_KANSAI
import assert from "node:assert/strict";
import {Client} from "perch-client";

const [directory, takeOff] = process.argv.slice(2),
  port = "haneda";
const clients = ["alice", port, port].map(
  (name) =>
    new Client(`${directory}/genesis.zpl`, {
      key: `${directory}/keys/${name}.key`,
    }),
);
const [alice, first, spare] = clients;

const {state, mustWait} = await alice.flightReadiness(takeOff);
assert.deepEqual([state, mustWait], ["clock", true]);
await assert.rejects(alice.flightReadiness("0".repeat(32)), {
  code: "not_found",
});
await assert.rejects(first.heartbeat({port, state: "unknown"}), /state: /);

assert(!(await alice.heartbeat({port})).granted);
assert.equal((await alice.portReadiness(port)).state, "unknown");

const lease = await first.heartbeat({port});
assert(lease.granted && lease.until > performance.now());
const refusal = await spare.heartbeat({port, standby: true});
assert(!refusal.granted && refusal.taken && refusal.otherAgeMs < 15000);
assert.deepEqual(await alice.portReadiness(port), {
  state: "ready",
  mustWait: false,
  standby: true,
  second: false,
});
clients.forEach((client) => client.close());
