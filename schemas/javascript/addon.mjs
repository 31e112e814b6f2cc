// Find and load perch.node, which is built from addon.c.
import {existsSync} from "node:fs";
import {createRequire} from "node:module";
import {dirname, resolve} from "node:path";

/**
 * addon.c describes these functions.
 * @typedef {object} Addon
 * @property {(listener: (number: number) => void) => void} listen
 * @property {(waits: boolean) => void} keepAlive
 * @property {(job: object, object: object | null, name: string, bytes: Uint8Array,
 *   number: number) => void} start
 * @property {(job: object, object: object) => object | undefined} take
 * @property {(job: object) => Buffer} finish
 * @property {(job: object) => void} cancel
 * @property {(object: object) => void} close
 */

/**
 * Return the addon of a source tree's build, if it has one.
 * @param {string} root
 */
function findBuilt(root) {
  const {PERCH_BUILD, PERCH_BIN} = process.env;
  const builds = PERCH_BUILD
    ? [resolve(root, PERCH_BUILD)]
    : [PERCH_BIN && resolve(PERCH_BIN, ".."), `${root}/build/release`];
  return builds
    .filter(Boolean)
    .map((build) => `${build}/perch.node`)
    .find(existsSync);
}

function find() {
  // A bundle in the format CommonJS has an empty import.meta.
  const file = import.meta.filename ?? __filename;
  const folder = dirname(file);

  // In a source tree, the folder `native` is left over from an installation, and
  // can be older than the scripts.
  const isSource = existsSync(`${folder}/addon.cmake`);
  const built = isSource && findBuilt(resolve(folder, "../.."));

  // This finds the package from its own files, and also from a bundle.
  return built || createRequire(file).resolve("perch-client/perch.node");
}

function load() {
  // require() would share the addon's state between two copies of this module.
  const loaded = {exports: /** @type {Addon} */ ({})};
  try {
    process.dlopen(loaded, find());
  } catch (error) {
    throw new Error(
      `perch-client cannot load libperch (${error.message.split("\n")[0]}); ` +
        "install the package with npm, or in a source tree run " +
        "run/build.sh programs",
      {cause: error},
    );
  }
  return loaded.exports;
}

export const addon = load();
