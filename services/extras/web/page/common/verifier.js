// Perch's own verification in a browser: the calls of verifier.wasm
// (services/extras/check/verifier.c). No script of a page verifies or hashes.
//
// Bytes, ids and keys are Uint8Arrays, and times are milliseconds. A failure
// throws an Error whose `code` is Perch's word for it, and changes nothing.

/** @typedef {Awaited<ReturnType<typeof loadVerifier>>} Verifier */

/**
 * The exports of a module.
 * @typedef {{memory: WebAssembly.Memory} & Record<string, (...values: (number |
 *   bigint)[]) => number>} Wasm
 */

/**
 * @typedef {object} KnownNetwork
 * @property {Uint8Array} id
 * @property {string} name
 * @property {number} chain
 * @property {Uint8Array[]} voters
 * @property {number} changed the height of the last change of the voters, or 0
 */

/**
 * The content of a clearance file: perch/clearance.h.
 * @typedef {object} Clearance
 * @property {boolean} is_clearance false: only a reservation
 * @property {Uint8Array} reservation
 * @property {string} port
 * @property {string} pad
 * @property {string} aircraft
 * @property {Uint8Array} operator_key
 * @property {Uint8Array} signed_by
 * @property {number} movement
 * @property {number} from
 * @property {number} until
 * @property {string} nonce
 * @property {number} version
 * @property {number} chain
 * @property {number} height
 * @property {number} time
 * @property {Uint8Array} block
 * @property {number} signer_count
 */

/**
 * The result of checking a clearance.
 * @typedef {object} Checked
 * @property {string} verdict only "valid" permits
 * @property {string} text
 * @property {Clearance | null} clearance null unless its signatures are valid
 */

/** @typedef {Uint8Array | string | number | bigint | undefined} Argument */

/**
 * A value for services/extras/check/lines.h. A missing one is 0, false or "".
 * @typedef {string | number | boolean | null | undefined} Value
 */

/**
 * The causes to look for: all, those of the flight's own pad now, or those of that
 * pad when the landing is due (shared/plan/landing_pad.h).
 * @typedef {"all" | "pad" | "landing"} Scope
 */

/** @typedef {BufferSource | WebAssembly.Module | Response} WasmSource */

const INPUT_BYTES_MAX = 4 << 20; // twice the largest genesis, without comments
const EBADF = 8;
// The fields of the module's answers that are bytes, in hex.
const BYTES = new Set([
  "id",
  "hash",
  "bytes",
  "modules",
  "reservation",
  "operator_key",
  "signed_by",
  "block",
]);

const encoder = new TextEncoder(),
  decoder = new TextDecoder();
/**
 * @param {string} code
 * @param {string} text
 */
const failure = (code, text) => Object.assign(new Error(text), {code});

/** @param {string} text */
const unhex = (text) =>
  Uint8Array.from({length: text.length / 2}, (_, i) =>
    parseInt(text.slice(2 * i, 2 * i + 2), 16),
  );

/**
 * @param {string} name
 * @param {any} value of JSON
 */
function revive(name, value) {
  if (name === "voters") return value.map(unhex);
  return BYTES.has(name) ? unhex(value) : value;
}

/** @param {Uint8Array | string} given */
function toBytes(given) {
  const bytes = typeof given === "string" ? encoder.encode(given) : given;
  if (!(bytes instanceof Uint8Array))
    throw failure("encoding", "expected a text or a Uint8Array");
  return bytes;
}

/** @param {number} time */
function toTime(time) {
  if (!Number.isSafeInteger(Math.floor(time ?? NaN)))
    throw failure("time", "expected a time in milliseconds");
  return BigInt(Math.floor(time));
}

/**
 * A line break in a text must not shift the values after it.
 * @param {Value[]} values
 */
const toLines = (values) =>
  values
    .map((value) =>
      typeof value === "string"
        ? value.replaceAll("\n", "?")
        : value === undefined || value === null
          ? ""
          : Number(value),
    )
    .join("\n") + "\n";

/** @param {WasmSource | Promise<WasmSource>} wasm */
async function bytesOf(wasm) {
  const given = await wasm;
  if (!(given instanceof Response)) return given;
  if (!given.ok) {
    throw failure(
      given.status === 404 ? "no_verifier" : "unreachable",
      `verifier.wasm: the server answers ${given.status}`,
    );
  }
  return given.arrayBuffer();
}

/**
 * Start a module that needs nothing from its host, and return its exports.
 * @param {BufferSource | WebAssembly.Module} wasm
 * @returns {Promise<Wasm>}
 */
export async function instantiate(wasm) {
  const instance = await WebAssembly.instantiate(
    wasm instanceof WebAssembly.Module
      ? wasm
      : await WebAssembly.compile(/** @type {BufferSource} */ (wasm)),
    {wasi_snapshot_preview1: new Proxy({}, {get: () => () => EBADF})},
  );
  const calls = /** @type {Wasm} */ (instance.exports);
  calls._initialize();
  return calls;
}

/**
 * Return call(name, ...parameters) for a module. Bytes become a pointer and a
 * size, a text becomes a string of C, and undefined becomes NULL.
 * @param {Wasm} module
 * @returns {(name: string, ...parameters: Argument[]) => any}
 */
function callerOf(module) {
  /**
   * The memory may grow in any call, which invalidates all arrays over it.
   * @param {number} from
   */
  const memory = (from) => new Uint8Array(module.memory.buffer, from);
  /** @type {number[]} */
  const copies = [];

  /** @param {Uint8Array} bytes */
  function copy(bytes) {
    if (bytes.length > INPUT_BYTES_MAX)
      throw failure("length", `more than ${INPUT_BYTES_MAX} bytes`);
    const pointer = module.malloc(bytes.length + 1);
    if (pointer === 0)
      throw failure("full", "the browser has no more memory for this page");
    copies.push(pointer);
    memory(pointer).set(bytes);
    return pointer;
  }

  /**
   * @param {Argument} parameter
   * @returns {number | bigint | number[]}
   */
  function pass(parameter) {
    if (parameter instanceof Uint8Array)
      return [copy(parameter), parameter.length];
    if (typeof parameter === "string")
      // a NUL must not cut a name short
      return copy(encoder.encode(parameter.replaceAll("\0", "\ufffd") + "\0"));
    return parameter ?? 0;
  }

  return (name, ...parameters) => {
    try {
      const rest = memory(module[name](...parameters.flatMap(pass)));
      const answer = JSON.parse(
        decoder.decode(rest.subarray(0, rest.indexOf(0))),
        revive,
      );
      if (answer.error) throw failure(answer.error, answer.text);
      return answer;
    } finally {
      copies.splice(0).forEach((pointer) => module.free(pointer));
    }
  };
}

/**
 * wasm: verifier.wasm as bytes, a Module or a Response, or a promise of one.
 * The code "no_verifier" says that the server lacks the file.
 * @param {WasmSource | Promise<WasmSource>} wasm
 */
export async function loadVerifier(wasm) {
  const call = callerOf(await instantiate(await bytesOf(wasm)));
  /** @param {string | undefined} name */
  const optional = (name) => (name == null ? undefined : String(name));

  return {
    /**
     * BLAKE2b-256, the H of protocol.md.
     * @param {Uint8Array} bytes
     * @returns {Uint8Array}
     */
    hash: (bytes) => call("hash", toBytes(bytes)).bytes,

    /**
     * Begin with the voters of a genesis. Until then, nothing is valid. The
     * default chain is the first one.
     * @param {Uint8Array | string} bytes
     * @param {number} [chain]
     * @returns {KnownNetwork}
     */
    setGenesis: (bytes, chain = -1) =>
      call("set_genesis", toBytes(bytes), Number(chain)),

    /**
     * Apply a change of members, and return its height. "parent": it is not
     * newer than the applied ones. "reset": only applyMembers accepts it.
     * @param {Uint8Array} certified
     * @returns {number}
     */
    applyChange: (certified) =>
      call("apply_change", toBytes(certified)).changed,

    /**
     * Apply a file GENESIS.members that the user trusts: it may have a reset,
     * which one node alone has signed. Return the same as setGenesis.
     * @param {Uint8Array} file
     * @returns {KnownNetwork}
     */
    applyMembers: (file) => call("apply_members", toBytes(file)),

    /**
     * Verify the roots and the certificate of a block. "signers": apply the
     * changes of members, and try again.
     * @param {Uint8Array} certified
     * @param {number} [now]
     * @returns {{height: number, time: number, hash: Uint8Array, block:
     *   Uint8Array}}
     */
    openCertified(certified, now = Date.now()) {
      const {begin, end, ...header} = call(
        "open_certified",
        toBytes(certified),
        toTime(now),
      );
      return {...header, block: certified.slice(begin, end)};
    },

    /**
     * Return the clearance file of a reservation. This verifies no signature.
     * @param {Uint8Array} certified
     * @param {Uint8Array} reservation
     * @returns {Uint8Array<ArrayBuffer>}
     */
    makeClearance: (certified, reservation) =>
      call("make_clearance", toBytes(certified), toBytes(reservation)).bytes,

    /**
     * Check a clearance file, or the text of its QR code.
     * @param {Uint8Array | string} given
     * @param {{at?: number, port?: string, pad?: string, aircraft?: string,
     *   movement?: number, reservationWillDo?: boolean}} [expected]
     * @param {string} [language]
     * @returns {Checked}
     */
    checkClearance(given, expected = {}, language = "en") {
      const {at = Date.now(), port, pad, aircraft, movement = 0} = expected;
      if (![0, 1, 2].includes(movement))
        throw failure("encoding", "a movement is 0, 1 or 2");
      const bytes = toBytes(given);
      return call(
        "check_clearance",
        bytes.length > INPUT_BYTES_MAX ? new Uint8Array() : bytes,
        optional(port),
        optional(pad),
        optional(aircraft),
        movement,
        toTime(at),
        expected.reservationWillDo ? 1 : 0,
        String(language),
      );
    },

    /**
     * Return the base45 text of a clearance file.
     * @param {Uint8Array} file
     * @returns {string}
     */
    clearanceText: (file) => call("clearance_text", toBytes(file)).text,

    /**
     * Return {size, modules} for such a text, or a link: size by size bytes, row
     * by row, 1 for black. A reader needs 4 white modules around them.
     * @param {string} text
     * @returns {{size: number, modules: Uint8Array}}
     */
    qrCode: (text) => call("qr_code", toBytes(text)),

    /**
     * Check a plan before signing it. desk/plan/check.js lists the values.
     * `excess`: the word of shared/plan/bounds.h, or "price"; "" permits.
     * @param {Value[]} values
     * @returns {{excess: string, rests_with_stand_in: boolean}}
     */
    checkPlan: (values) => call("check_plan", toLines(values)),

    /**
     * For the same values, return whether the request selects each row.
     * @param {Value[]} values
     * @returns {boolean[]}
     */
    selectRows(values) {
      const {bytes} = call("select_rows", toLines(values));
      return Array.from({length: 8 * bytes.length}, (_, i) =>
        Boolean(bytes[i >> 3] & (1 << (i & 7))),
      );
    },

    /**
     * Return why a flight has no clearance: shared/plan/uncleared.h.
     * desk/no_clearance.js lists the values. `pad` and `closure` are positions
     * in its lists, or -1.
     * @param {Value[]} values
     * @param {Scope} scope
     * @returns {{cause: string, is_at_destination: boolean, pad: number,
     *   closure: number}}
     */
    whyUncleared: (values, scope) =>
      call("why_uncleared", toLines(values), scope),

    /**
     * True if the operator can still say that a reported landing has not taken place.
     * @param {{state: number, on_pad: boolean, unidentified: boolean, end: number}} landing
     * @param {number} now
     * @returns {boolean}
     */
    mayRecall: ({state, on_pad, unidentified, end}, now) =>
      call(
        "may_recall",
        state,
        Number(on_pad),
        Number(unidentified),
        toTime(end),
        toTime(now),
      ).may,

    /**
     * Return the time by which the port's report should have ended a lock.
     * @param {{until: number}} lock
     * @returns {number}
     */
    reportDue: ({until}) => call("report_due", toTime(until)).time,

    /**
     * Return an aircraft's id in the ledger's form.
     * @param {string} text
     * @param {string} [language]
     * @returns {string}
     */
    aircraftId: (text, language = "en") =>
      call("aircraft_id", toBytes(text), String(language)).text,

    /**
     * Read a list of holidays, and return its dates as numbers like 20270101.
     * @param {string} text
     * @param {string} [language]
     * @returns {number[]}
     */
    readDates: (text, language = "en") =>
      call("read_dates", String(text), String(language)).dates,

    /**
     * Return the sentence of a refusal or an error; "" for an unknown word.
     * @param {string} word
     * @param {string} [language]
     * @param {Record<string, unknown>} [facts] see shared/contract/cause.h
     * @returns {string}
     */
    refusalText(word, language = "en", facts = {}) {
      const lines = Object.entries(facts)
        .filter(([, value]) => ["string", "number"].includes(typeof value))
        .map(([name, value]) => `${name}=${value}`.replaceAll("\n", " "));
      return call(
        "sentence_of",
        String(word),
        String(language),
        lines.join("\n"),
      ).text;
    },
  };
}
