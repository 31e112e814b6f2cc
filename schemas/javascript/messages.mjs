// Encode and decode messages (schemas/protocol.md, section 2).
//
// A message is an object here. On the wire it is an array, without names.
import {readFileSync} from "node:fs";
import * as msgpack from "@msgpack/msgpack";

const tables = JSON.parse(
  readFileSync(new URL("messages.json", import.meta.url)),
);
export const {engines, rules, states} = tables;
export const names = new Map(),
  operations = new Map(); // of rules, by number
const details = {};
for (const [name, {message, op, fields}] of Object.entries(rules)) {
  if (message) names.set(message, name);
  if (op) operations.set(op, name);
  const types = Object.values(fields);
  if (name.startsWith("detail_"))
    // these two facts tell them apart
    details[[types.length, typeof types[0] !== "string"]] = name;
}
const EMPTY = {uint: 0, text: "", bytes: new Uint8Array()};
const empty = (of) => (typeof of === "string" ? EMPTY[of] : []);

export const hex = (bytes) => Buffer.from(bytes).toString("hex");
export const same = (a, b) => Buffer.compare(a, b) === 0;

export function must(condition, text) {
  if (!condition) throw new RangeError(text);
}

export function parseHex(name, digits, size) {
  must(
    typeof digits === "string" &&
      digits.length === 2 * size &&
      /^[0-9a-f]*$/i.test(digits),
    `${name}: ${String(digits).slice(0, 80)}, not ${2 * size} hex digits`,
  );
  return Buffer.from(digits, "hex");
}

// Convert an aircraft's id to the ledger's form (protocol.md, section 2).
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

// Convert the aircraft's id in an operation or a query. A controller's report
// keeps a text that is no id, because it must be sent.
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

// ---- types and sizes ----

const TYPES = {
  uint: [Number.isInteger, "an integer: see Math.round() and Number()", ""],
  text: [(value) => typeof value === "string", "a string", " bytes"],
  bytes: [
    (value) => value instanceof Uint8Array,
    'a Uint8Array: see Buffer.from(digits, "hex")',
    " bytes",
  ],
  list: [Array.isArray, "an array", " fields"],
  rule: [
    (value) => Object(value) === value && !Array.isArray(value),
    "an object",
    " fields",
  ],
};
const typeOf = (kind) =>
  typeof kind === "string" ? kind : Array.isArray(kind) ? "list" : "rule";

// Throw an error that names a field with a wrong type or size.
export function check(rule, fields) {
  must(rule in rules, `schemas/messages.md has no message ${rule}`);
  checkValue(rule, rules[rule].fields, rules[rule].limits, fields);
}

function checkValue(name, kind, limits, value) {
  const type = typeOf(kind),
    [isRight, word, unit] = TYPES[type];
  if (!isRight(value))
    throw new TypeError(
      `${name}: the ${typeof value} ${String(value).slice(0, 60)}, not ${word}`,
    );
  if (type === "rule") {
    refuseUnknown(Object.keys(kind), value);
    for (const [each, of] of Object.entries(kind))
      checkValue(
        each,
        of,
        limits[each],
        each in value ? value[each] : empty(of),
      );
    return;
  }

  if (type === "text" && /\p{Surrogate}/u.test(value))
    throw new RangeError(
      `${name}: ${JSON.stringify(value).slice(0, 60)} ` +
        "has half a character (a lone surrogate)",
    );
  const size =
    type === "uint"
      ? value
      : type === "text"
        ? Buffer.byteLength(value)
        : value.length;
  const [least, most, ofItems] = limits;
  must(
    size >= least && size <= most,
    `${name}: ${size}${unit}, not ${
      least === most ? most : `${least} to ${most}`
    }`,
  );
  if (type === "list")
    for (const each of value) checkValue(name, kind[0], ofItems, each);
}

export function refuseUnknown(known, value) {
  for (const name of Object.keys(value))
    if (!known.includes(name))
      throw new TypeError(`no field ${name}, only ${known.join(", ")}`);
}

// ---- encoding ----

function toArray(kind, value) {
  if (typeof kind === "string") return value;
  if (Array.isArray(kind)) return value.map((each) => toArray(kind[0], each));
  refuseUnknown(Object.keys(kind), value);
  return Object.entries(kind).map(([name, of]) =>
    toArray(of, value[name] ?? empty(of)),
  );
}

// Encode a message. Fields that are left out are 0 or empty.
export function pack(rule, fields) {
  const array = toArray(rules[rule].fields, fields);
  if (rules[rule].short && array.at(-1) === 0) array.pop();
  return msgpack.encode(array);
}

// ---- decoding ----

// An earlier release leaves the newest fields out: they are 0 or empty. The
// same is true for the last field of a short rule.
function toObject(kind, value) {
  if (typeof kind === "string") return value;
  must(Array.isArray(value), "an array is expected");
  if (Array.isArray(kind)) return value.map((each) => toObject(kind[0], each));
  return Object.fromEntries(
    Object.entries(kind).map(([name, of], i) => [
      name,
      toObject(of, i < value.length ? value[i] : empty(of)),
    ]),
  );
}

// Bytes are not the message that they should be.
export class Malformed extends Error {}

// Decode a message of another party. Each field of the result has the type and
// the size of its rule.
export function decode(rule, data) {
  try {
    // No rule has a map, or an array of this length.
    const fields = toObject(
      rules[rule].fields,
      msgpack.decode(data, {maxArrayLength: 1024, maxMapLength: 0}),
    );
    check(rule, fields);
    return fields;
  } catch (cause) {
    throw new Malformed(`a malformed ${rule} (${cause.message})`, {cause});
  }
}

// Return the word of a refusal. A later release can have more of them.
export const refusal = (code) => tables.refusals[code] ?? "unknown";

export const sentence = (word) =>
  tables.sentences[word] ?? "this client lacks the reason; update it";

// Decode the details in the result of an operation. Those of a later release
// are empty.
export function openDetails(data) {
  const rule = details[[data[0] & 15, data[1] >> 4 === 9]];
  return rule ? decode(rule, data) : {};
}
