// tests/bench/package_client.mjs -- measures the package for JavaScript, for release.py.
//
//     node package_client.mjs GENESIS KEY JOB NUMBER...
//
// It uses only calls of release 1.0, and prints its result as JSON.
import {Client} from "perch-client";

const UNDER_WAY = 64;
const MINUTE_MS = 60000;
const WARM_UP_MS = 1000;

const [genesis, key, job, ...numbers] = process.argv.slice(2);
const origin = Date.now();
const client = new Client(genesis, {key});

function book(port, minute) {
  const start = origin + minute * MINUTE_MS;
  return client.reserve({
    port: `p${port}`,
    pad: "a",
    start: new Date(start),
    end: new Date(start + MINUTE_MS),
  });
}

// Measure the time from a new client to its verified reservation.
async function first(hours) {
  await book(0, 60 * hours);
  return {ms: Date.now() - origin};
}

// Count verified reservations. A refusal ends the program.
async function many(seconds, ports) {
  await book(0, 30);
  const from = performance.now() + WARM_UP_MS;
  const until = from + 1000 * seconds;
  let next = 0;
  let counted = 0;

  async function keepBooking() {
    for (;;) {
      const number = next++;
      await book(number % ports, 60 + Math.floor(number / ports));
      const now = performance.now();
      if (now >= until) return;
      if (now >= from) counted++;
    }
  }

  await Promise.all(Array.from({length: UNDER_WAY}, keepBooking));
  return {per_second: counted / seconds};
}

console.log(JSON.stringify(await {first, many}[job](...numbers.map(Number))));
client.close();
