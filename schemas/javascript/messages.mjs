// The messages of this release with their codec, and the forms of ids and words.
import {createCodec} from "./codec.mjs";
import json from "./messages.json" with {type: "json"};
/** @import {DetailFields, Operations} from "#messages" */
/** @import {Fields, Rule} from "./codec.mjs" */

export {Malformed, refuseUnknown} from "./codec.mjs";

/**
 * @type {{rules: Record<string, Rule>, engines: string[], states: string[],
 *   refusals: string[], sentences: Record<string, string>}}
 */
const tables = json;
export const {engines, rules, states} = tables;
const codec = createCodec(rules);
export const {check, decode, openOperation, operations, pack} = codec;

/**
 * Return the name of an operation. Old blocks have earlier forms of some
 * operations, which get the same name.
 * @param {number} kind
 */
export const nameOf = (kind) =>
  /** @type {keyof Operations | "unknown"} */ (
    operations.get(kind)?.replace(/^op_|_v2$/g, "") ?? "unknown"
  );

/** @type {Map<number, string>} */
export const names = new Map(); // of messages, by number
for (const [name, {message}] of Object.entries(rules))
  if (message) names.set(message, name);

/**
 * @param {Uint8Array} bytes
 * @returns {string}
 */
export const hex = (bytes) =>
  (Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes)).toString("hex");
/**
 * @param {Uint8Array} a
 * @param {Uint8Array} b
 * @returns {boolean}
 */
export const same = (a, b) => Buffer.compare(a, b) === 0;

/**
 * @param {unknown} condition
 * @param {string} text
 */
export function must(condition, text) {
  if (!condition) throw new RangeError(text);
}

/**
 * @param {string} name
 * @param {string} digits
 * @param {number} size
 * @returns {Buffer}
 */
export function parseHex(name, digits, size) {
  must(
    typeof digits === "string" &&
      digits.length === 2 * size &&
      /^[0-9a-f]*$/i.test(digits),
    `${name}: ${String(digits).slice(0, 80)}, not ${2 * size} hex digits`,
  );
  return Buffer.from(digits, "hex");
}

/**
 * Convert an aircraft's id to the ledger's form (protocol.md, section 2).
 * @param {string} text
 * @returns {string}
 */
export function aircraftId(text) {
  const given = text
    .replace(/[\uff01-\uff5e]/g, (c) =>
      String.fromCharCode(c.charCodeAt(0) - 0xfee0),
    )
    .replace(/[-._ \0\t-\r\xa0\u2010-\u2015\u2212\u3000\u30fc]/g, "");
  must(
    text === "" || /^[0-9A-Za-z]{1,32}$/.test(given),
    `aircraft: ${JSON.stringify(text).slice(
      0,
      60,
    )}, not 1 to 32 letters A to Z and digits`,
  );

  const bare = given.toUpperCase().replace(/^JA(?=JU.{10}$)/, "");
  const serial = bare.replaceAll("O", "0").replaceAll("I", "1");
  return bare.length > 5 &&
    serial[4] === (bare.length - 5).toString(16).toUpperCase()
    ? serial
    : bare;
}

/**
 * Convert the aircraft's id in an operation or a query. A controller's report
 * keeps a text that is no id, because it must be sent.
 * @param {string} rule
 * @param {Fields} fields
 * @returns {Fields}
 */
export function withIds(rule, fields) {
  for (const name of ["aircraft", "on_pad"]) {
    try {
      if (typeof fields?.[name] === "string")
        fields = {...fields, [name]: aircraftId(fields[name])};
    } catch (error) {
      if (!rules[rule]?.reports_aircraft) throw error;
    }
  }
  return fields;
}

/**
 * Return the word of a refusal. A later release can have more of them.
 * @param {number} code
 * @returns {string}
 */
export const refusal = (code) => tables.refusals[code] ?? "unknown";

/**
 * @param {string} word
 * @returns {string}
 */
export const sentence = (word) =>
  tables.sentences[word] ??
  "this client does not know this code; update the package";

/**
 * Decode the details in the result of an operation. Those of a later release
 * are empty.
 * @param {Uint8Array} data
 * @returns {DetailFields}
 */
export function openDetails(data) {
  const rule = codec.detailRule(data);
  return rule ? decode(rule, data) : {};
}
