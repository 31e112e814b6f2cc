// support/javascript/wasm.mjs -- the package on a system without sodium-native.
import assert from "node:assert/strict";
import test from "node:test";

const {dlopen} = process;
process.dlopen = (module, path) => {
  if (path.includes("sodium-native")) throw new Error("no such build");
  dlopen(module, path);
};

test("only import works without the native libsodium", async (t) => {
  const {Client} = await import("./node_modules/perch-client/exports.mjs");
  assert.throws(() => new Client(""), /load perch-client with import/);

  const {MINUTE, clientOf} = await import("./world.mjs");
  const alice = clientOf(t, "alice");
  const start = new Date(Date.now() + 1000 * MINUTE), // after the other scripts
    end = new Date(+start + MINUTE);
  const made = await alice.reserve({port: "haneda", pad: "B", start, end});
  assert.deepEqual(await alice.reservation(made), made);
  await alice.cancel(made);
});
