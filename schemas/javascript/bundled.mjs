// The entry for bundlers. A bundle that is an ES module has no require(), so
// sodium.cjs fails in it. An import works in each format of a bundle.
import native from "sodium-native";
import sodium from "./sodium.cjs";
export * from "./exports.mjs";

if (sodium.failure) Object.assign(sodium, native, {failure: null});
