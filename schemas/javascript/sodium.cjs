// The native libsodium. It has no build for 32 bits, or for glibc before 2.33.
// index.mjs then adds the functions of wasm.mjs.

/** @returns {Partial<typeof import("sodium-native")> & {failure?: Error}} */
function load() {
  try {
    return require("sodium-native");
  } catch (cause) {
    const text =
      "sodium-native does not load on this system; load perch-client with " +
      "import, and leave it out of a bundle";
    return {failure: new Error(text, {cause})};
  }
}

module.exports = load();
