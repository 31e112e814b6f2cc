// controller.mjs -- checks the arguments and errors of a Controller. The
// arguments are the genesis, the key of the port naha, and the evaluator.
import assert from "node:assert/strict";
import {Controller} from "perch-client";

const [genesis, key, evaluator] = process.argv.slice(2);

assert.throws(() => Controller.fromConfig("absent.conf"), {code: "ENOENT"});
assert.throws(() => new Controller(genesis, {port: "naha"}), /needs a key/);

{
  await using lost = new Controller(genesis, {port: "nowhere", key, evaluator});
  await assert.rejects(lost.nextTask(), {name: "Refused", code: "not_found"});
}

const controller = new Controller(genesis, {port: "naha", key, evaluator});
const waiting = assert.rejects(controller.nextTask(), /closed/);
const awaitLog = (wanted) =>
  new Promise((resolve) => {
    controller.onLog = (text) => wanted.test(text) && resolve();
  });

await awaitLog(/naha is ready/);
assert.deepEqual(controller.tasks(), []);
assert.throws(() => controller.stopPad("Z"), /naha has no pad 'Z'/);
assert.throws(() => controller.clear({}), /not a controller's task/);

controller.hasWorkingPad = false;
await awaitLog(/no pad is usable/);
await controller.close();
await waiting;
