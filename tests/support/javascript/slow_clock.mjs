// support/javascript/slow_clock.mjs -- requests a clearance for alice, with a
// clock that is 15 s behind. Prints "granted" or the refusal's code.
//
// usage: node slow_clock.mjs CLUSTER_DIRECTORY RESERVATION MOVEMENT
import {readFileSync} from "node:fs";
import {Client} from "perch-client";

const [directory, reservation, movement] = process.argv.slice(2);
const {genesis, evaluator} = JSON.parse(
  readFileSync(`${directory}/cluster.json`),
);
const client = new Client(genesis, {
  key: `${directory}/keys/alice.key`,
  evaluator: `${evaluator.key}@${evaluator.request}`,
});

const trueNow = Date.now;
Date.now = () => trueNow() - 15000;
try {
  await client.requestClearance(reservation, {movement});
  console.log("granted");
} catch (error) {
  console.log(error.code ?? error);
}
client.close();
