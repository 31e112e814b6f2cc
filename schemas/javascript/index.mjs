// A client of a Perch network that trusts no single node. index.d.ts describes
// each call, and Perch's run/docs/integrating/clients.md has examples.
import sodium from "./sodium.cjs";
export * from "./exports.mjs";

if (sodium.failure)
  Object.assign(sodium, (await import("./wasm.mjs")).default, {failure: null});
