// Fill the folder `native` with libperch, its libraries and the addon. npm runs
// this in Perch's source tree, before it packs or links the package.
import {execFileSync} from "node:child_process";
import {copyFileSync, existsSync, rmSync} from "node:fs";
import {resolve} from "node:path";

const root = resolve(import.meta.dirname, "../..");
const headers = resolve(process.execPath, "../../include/node");

/**
 * Standard output belongs to npm, which prints the name of the tarball there.
 * @param {string} program
 * @param {...string} args
 */
function run(program, ...args) {
  execFileSync(program, args, {stdio: ["ignore", 2, 2]});
}

if (!existsSync(`${root}/run/cmake/bundle.cmake`))
  throw new Error(
    "perch-client needs all of Perch's source tree to build libperch; install " +
      "it from there, or from the tarball that `npm pack` makes there",
  );
if (!existsSync(`${headers}/node_api.h`))
  throw new Error(
    `${headers} lacks the headers of Node.js; install them (Debian: libnode-dev)`,
  );

process.chdir(import.meta.dirname);
rmSync("native", {recursive: true, force: true});
run(
  "cmake",
  ...["-DINTO=native", `-DNODE_INCLUDE_DIR=${headers}`],
  ...["-P", `${root}/run/cmake/bundle.cmake`],
);
copyFileSync(`${root}/LICENSE`, "LICENSE");

// A project that links to this folder needs the dependencies here.
run("npm", "install", "--ignore-scripts", "--no-audit", "--no-package-lock");
