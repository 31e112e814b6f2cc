// lab.wasm: the simulator with the real engines. One instance holds one run.
/** @import {Port, Reservation} from "#openapi" */
/** @import {ChainBlock, NodeState} from "../../web/page/common/model.js" */
/** @import {Wasm} from "../../web/page/common/verifier.js" */

/**
 * @typedef {Pick<NodeState, "node" | "up" | "since" | "role" | "term" | "links"
 *   | "score" | "tip" | "height" | "final"> & {lie?: string | null, clock?:
 *   number, share?: number, recovers?: boolean, vote?: {height: number} |
 *   null}} LabNode
 */

/**
 * @typedef {ChainBlock & {txs?: number, signers?: string, forged?: boolean}}
 *   LabBlock
 */

/**
 * @typedef {{from: string, to: string, kind: string, sent: number, arrives:
 *   number, false: boolean}} LabMessage
 */

/**
 * @typedef {object} LabRequest
 * @property {number} number
 * @property {number} sent
 * @property {number} start
 * @property {number} end
 * @property {string} kind
 * @property {string} operator
 * @property {string} port
 * @property {string} pad
 * @property {string} state
 * @property {string | null} code
 * @property {number | null} took
 * @property {boolean} clash
 */

/**
 * @typedef {{time: number, kind: string, node: string, other: string, height:
 *   number, number: number, word: string}} LabNews
 */

/**
 * One moment of a run, as ../view.c writes it.
 * @typedef {object} View
 * @property {string} engine
 * @property {string} hash
 * @property {string} final_hash
 * @property {boolean} mines
 * @property {boolean} has_etcd
 * @property {number} at
 * @property {number} before
 * @property {number} until
 * @property {number} steps
 * @property {number} wall_ms
 * @property {number} ledger_ms
 * @property {number} slow
 * @property {number} quorum
 * @property {number} top
 * @property {number} final
 * @property {{kind: string, height: number, why: string} | null} stopped
 * @property {{to_final: number | null, messages: number, reverted: number,
 *   lost: number, waiting: number}} figures
 * @property {LabNode[]} nodes
 * @property {LabBlock[]} blocks
 * @property {LabMessage[]} messages
 * @property {Port[]} ports
 * @property {Reservation[]} reservations
 * @property {LabRequest[]} requests
 * @property {LabNews[]} news
 */

/**
 * Its calls throw an Error if the link is bad, or the module traps. After a
 * trap, the instance is useless.
 * @typedef {object} Simulator
 * @property {() => string[]} engines
 * @property {(link: string) => View} view
 * @property {(link: string) => number} next
 */

const LINK_BYTES = 16384;
const EBADF = 8;
const decoder = new TextDecoder();

/**
 * @param {WebAssembly.Module} module
 * @returns {Promise<Simulator>}
 */
export async function createSimulator(module) {
  let printed = ""; // the text of a failed assertion
  const wasi = new Proxy(
    {},
    {get: (_, name) => (name === "fd_write" ? write : () => EBADF)},
  );
  const instance = await WebAssembly.instantiate(module, {
    wasi_snapshot_preview1: wasi,
  });
  const lab = /** @type {Wasm} */ (instance.exports);
  /**
   * The memory may grow in any call, which invalidates all arrays over it.
   * @param {number} from
   * @param {number} [size]
   */
  const bytes = (from, size) => new Uint8Array(lab.memory.buffer, from, size);

  /**
   * @param {number} file
   * @param {number} parts
   * @param {number} count
   * @param {number} result
   */
  function write(file, parts, count, result) {
    const words = new DataView(lab.memory.buffer);
    let total = 0;
    for (let part = parts; part < parts + 8 * count; part += 8) {
      const size = words.getUint32(part + 4, true);
      printed += decoder.decode(bytes(words.getUint32(part, true), size));
      total += size;
    }
    words.setUint32(result, total, true);
    return 0;
  }

  /** @param {number} pointer */
  function readJson(pointer) {
    const rest = bytes(pointer);
    return JSON.parse(decoder.decode(rest.subarray(0, rest.indexOf(0))));
  }

  /**
   * @param {string} name
   * @param {string} link
   */
  function call(name, link) {
    const text = new TextEncoder().encode(link + "\0");
    if (text.length > LINK_BYTES)
      throw new Error(`The link is longer than ${LINK_BYTES} bytes.`);
    bytes(lab.lab_link()).set(text);
    try {
      return lab[name]();
    } catch (trap) {
      throw new WebAssembly.RuntimeError(printed || trap.message);
    }
  }

  lab._initialize();
  return {
    engines: () => readJson(lab.lab_engines()),
    next: (link) => call("lab_next", link),
    view(link) {
      const view = readJson(call("lab_view", link));
      if (view.error) throw new Error(view.error);
      return view;
    },
  };
}
