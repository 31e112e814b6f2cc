// support/javascript/directory.mjs -- a client without the option `evaluator`.
// It asks for the ports once for each line of its input.
import {createInterface} from "node:readline";
import {Client} from "perch-client";

const client = new Client(process.argv[2]);
for await (const prefix of createInterface({input: process.stdin}))
  console.log((await client.ask("ports", {prefix})).ports[0].name);
client.close();
