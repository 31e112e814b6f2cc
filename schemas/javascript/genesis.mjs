// Read a genesis: a file in ZPL (ZeroMQ RFC 4) whose hash is the network id.
//
// This reads only the settings that a client needs. The nodes check the others.
import {readFileSync} from "node:fs";
import {resolve} from "node:path";
import {h, parseKey} from "./keys.mjs";
import {engines, hex, must} from "./messages.mjs";

/**
 * A node or an evaluator.
 * @typedef {{name: string, key: Uint8Array, request: string}} Server
 */

/** @typedef {ReturnType<typeof genesisOf>} Genesis */

/**
 * The settings of a section: texts, and the sections in it.
 * @typedef {Map<string, any>} Section
 */

// A value is in quotation marks, or else it ends before a comment.
const LINE =
  /^((?: {4})*)([\w-]+) *(?:= *(?:"([^"]*)"|'([^']*)'|(?!["' ])([^#]*?)) *)?(?:#.*)?$/;

/**
 * Return the tree of settings. A name has a text, or a Map: an object would
 * reorder names that are numbers.
 * @param {string} text
 * @returns {Section}
 */
function parseZpl(text) {
  must(
    !/^\xef\xbb\xbf|\r/.test(text) && !text.includes("\x1a"),
    "Windows has changed this " +
      "file, so it defines another network; copy the original again",
  );
  const levels = [new Map()];
  for (const [i, line] of text.split("\n").entries()) {
    if (/^ *(#.*)?$/.test(line)) continue;
    const [, indent, name, ...values] = LINE.exec(line) ?? [];
    must(
      name && indent.length / 4 < levels.length,
      `line ${i + 1} is not ZPL; give the network's genesis file`,
    );

    levels.length = indent.length / 4 + 1;
    const below = new Map();
    must(!levels.at(-1).has(name), `line ${i + 1}: ${name} is here twice`);
    levels.at(-1).set(name, values.find(Boolean) ?? below);
    levels.push(below);
  }
  return levels[0];
}

/**
 * @param {Section} section
 * @param {string} name
 */
function need(section, name) {
  must(
    section.has?.(name),
    `the setting ${name} is missing; give the ` + "network's genesis file",
  );
  return section.get(name);
}

/**
 * @param {string} path
 * @param {Buffer} data
 */
function genesisOf(path, data) {
  const tree = parseZpl(data.toString("latin1")); // a comment may have any bytes
  const [engine = "raft"] = tree.get("chains")?.values() ?? [];
  must(
    engines.includes(engine),
    `chains: this client lacks the engine ${engine}; update the package`,
  );

  /** @type {Server[]} */
  const nodes = [];
  const voters = [];
  for (const [name, node] of need(tree, "nodes")) {
    const key = parseKey(name, need(node, "key"));
    nodes.push({name, key, request: need(node, "request")});
    if (node.get("role") !== "learner") voters.push(hex(key));
  }
  return {
    path,
    network: h(data),
    chain: engines.indexOf(engine),
    nodes,
    voters,
    maxFaulty: Number(need(tree, "perch").get("max-faulty") ?? 0),
    pads: new Map(
      [...(tree.get("ports") ?? [])].map(([name, port]) => [
        name,
        [...need(port, "pads").keys()],
      ]),
    ),
  };
}

/**
 * @param {string} path
 * @returns {Genesis}
 */
export function readGenesis(path) {
  const data = readFileSync(path);
  try {
    return genesisOf(resolve(path), data);
  } catch (error) {
    throw new RangeError(`${path}: ${error.message}`, {cause: error});
  }
}

/** @param {string} text */
function parseEvaluator(text) {
  const [, key, request] = /^(.*?)@(tcp:\/\/.*)$/.exec(text) ?? [];
  must(request, `evaluator: ${text}, not KEY@tcp://host:port`);
  return {name: "the evaluator", key: parseKey("evaluator", key), request};
}

/**
 * An array becomes a text with commas, too.
 * @param {string | string[]} given
 * @returns {Server[]}
 */
export function parseEvaluators(given) {
  return String(given)
    .split(",")
    .map((text) => parseEvaluator(text.trim()));
}
