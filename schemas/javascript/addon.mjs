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

function find() {
  // A bundle in the format CommonJS has an empty import.meta.
  const file = import.meta.filename ?? __filename;
  const folder = dirname(file);

  // A source tree uses its own build, which is never older than an installation.
  const programs = process.env.PERCH_BIN || `${folder}/../../build/release/bin`;
  const built = resolve(programs, "../perch.node");
  if (existsSync(`${folder}/addon.cmake`) && existsSync(built)) return built;

  // This finds the package from its own files, and also from a bundle.
  return createRequire(file).resolve("perch-client/perch.node");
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
