// support/javascript/threads.mjs -- worker threads, the event loop, and the end of a
// process while calls are running.
import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import {once} from "node:events";
import test from "node:test";
import {Worker} from "node:worker_threads";
import {clientOf, genesis} from "./world.mjs";

/** Return a module that has `client`, and runs this code. */
const programOf = (code) => `
  import {parentPort} from "node:worker_threads";
  import {Client} from ${JSON.stringify(import.meta.resolve("perch-client"))};
  const client = new Client(${JSON.stringify(genesis)});
  ${code}`;

const outputOf = (code) =>
  execFileSync(
    process.execPath,
    ["--input-type=module", "--eval", programOf(code)],
    {encoding: "utf8", timeout: 30000},
  );
const workerOf = (code) =>
  new Worker(
    new URL(`data:text/javascript,${encodeURIComponent(programOf(code))}`),
  );

// A stream waits, and calls end all the time.
const BUSY = `
  client.blocks({height: 1e9}).next();
  for (let i = 0; i < 20; i++) (async () => { for (;;) await client.ask("head"); })();
  await client.ask("head");`;

test("only a running call keeps the process alive", () => {
  const code = `client.blocks().next().then(({value}) => console.log(value.hash));`;
  assert.match(outputOf(code), /^[0-9a-f]{64}\n$/);
});

test("a process can exit while calls are running", () => {
  assert.equal(
    outputOf(`${BUSY} console.log("busy"); process.exit();`),
    "busy\n",
  );
});

test("the only thread that has loaded the addon can be terminated", () => {
  const code = `
    import {Worker} from "node:worker_threads";
    const program = ${JSON.stringify(programOf(`${BUSY} parentPort.postMessage(0);`))};
    const worker = new Worker(new URL("data:text/javascript," + encodeURIComponent(program)));
    worker.on("message", () => worker.terminate());
    worker.on("exit", () => setTimeout(console.log, 100, "alive"));`;
  const args = ["--input-type=module", "--eval", code];
  assert.equal(String(execFileSync(process.execPath, args)), "alive\n");
});

test("the end of a worker disturbs no other thread", async (t) => {
  const client = clientOf(t, "alice");
  const reader = workerOf(`
    parentPort.postMessage((await client.blocks().next()).value.hash);`);
  const [[hash], [status]] = await Promise.all([
    once(reader, "message"),
    once(reader, "exit"),
  ]);
  assert.equal(status, 0);

  for (let i = 0; i < 3; i++) {
    const worker = workerOf(`${BUSY} parentPort.postMessage(0);`);
    await once(worker, "message");
    const [{value}] = await Promise.all([
      client.blocks().next(),
      worker.terminate(),
    ]);
    assert.equal(value.hash, hash);
  }
});
