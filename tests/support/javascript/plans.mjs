// Calls plan() for the tests in Python; see JavaScript in tests/support/extras/plans.py. Each
// line of the input is a call, and gets one line of output.
import {createInterface} from "node:readline";
import {Client} from "perch-client";

const withDates = (name, value) => (name === "start" ? new Date(value) : value);

for await (const line of createInterface({input: process.stdin})) {
  const {genesis, options, planning} = JSON.parse(line, withDates);
  const client = new Client(genesis, options);
  const outcome = await client.plan(planning).then(
    (flights) => ({
      ids: flights.map((one) => [one.departure.id, one.arrival.id]),
    }),
    ({name, message, quote}) => ({
      error: `${name}: ${message}`,
      amount: quote?.amount,
    }),
  );
  client.close();
  console.log(JSON.stringify(outcome));
}
