// The part of tests/system/test_scenes.py in JavaScript. Each line of the input
// is a leg to book, and gets one line of output.
//
// usage: node legs.mjs GENESIS EVALUATOR
import {createInterface} from "node:readline";
import {Client} from "perch-client";

const [genesis, evaluator] = process.argv.slice(2);
const priceMax = {amount: 99999, currency: "JPY", hourly: 600};

for await (const line of createInterface({input: process.stdin})) {
  const {key, aircraft, after, halves} = JSON.parse(line);
  const client = new Client(genesis, {key, evaluator});
  const [departure, arrival] = halves.map(({port, pad, start}) => ({
    port,
    pad,
    start: new Date(start),
    priceMax,
  }));
  await client.fly({
    aircraft,
    departure,
    arrival,
    after: await client.reservation(after),
    turnaroundPriceMax: priceMax,
  });
  client.close();
  console.log("booked");
}
