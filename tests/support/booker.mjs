// support/booker.mjs -- the client in JavaScript, with the commands that
// run/conformance.sh --books describes, and `status WALLET ID`.
import {Client, Refused} from "perch-client";

const [genesis, verb, argument, port, ...rest] = process.argv.slice(2);
const [start, end] = rest.slice(-2).map((ms) => new Date(Number(ms)));
const client = new Client(
  genesis,
  {reserve: {key: argument}, inquire: {evaluator: argument}}[verb] ?? {},
);
try {
  if (verb === undefined) {
    for await (const block of client.blocks())
      console.log(block.height, block.hash);
  } else if (verb === "reserve") {
    const made = await client.reserve({port, pad: rest[0], start, end});
    console.log("reserved", made.id);
  } else if (verb === "status") {
    const [wallet, id] = [argument, port].map((hex) => Buffer.from(hex, "hex"));
    console.log("status", (await client.ask("tx", {wallet, id})).status);
  } else {
    const {reservations} = await client.inquire({port, start, end});
    console.log("reservations", ...reservations.map((each) => each.id));
  }
} catch (error) {
  if (verb !== "reserve" || !(error instanceof Refused)) throw error;
  console.log("refused", error.code);
} finally {
  client.close();
}
