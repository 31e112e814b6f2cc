// Encode and decode messages by the rules of messages.json. Perch uses four types
// of msgpack, each in its shortest form (schemas/protocol.md, section 2).
//
// A message is an object here. On the wire it is an array, without names.
// The tests run this module in Node.js, so it imports nothing and uses only what
// both Node.js and browsers have.
/** @import {Messages, OperationFields, Operations} from "#messages" */

/**
 * A field's type: "uint", "text", "bytes", [the type of a list's items], or the
 * types of a nested rule's fields. Its limits have the same shape.
 * @typedef {any} Kind
 * @typedef {any} Limits
 * @typedef {Record<string, any>} Fields
 * @typedef {"uint" | "text" | "bytes" | "list"} Type
 * @typedef {{fields: Kind, limits: Limits, message?: number, op?: number,
 *   open?: boolean}} Rule
 */

/**
 * The fields of the rule with this name. They are known for a literal name.
 * @template {string} Name
 * @typedef {string extends Name ? Fields
 *   : Name extends keyof Messages ? Messages[Name] : never} FieldsOf
 */

/**
 * A decoded operation.
 * @typedef {{name: keyof Operations | "unknown", fields: OperationFields}} Op
 */

// Each type has first bytes from `first` on that hold a size below `small`, and
// `wide` ones that a size of 1, 2, 4 or 8 bytes follows. The size of a number is
// its value.
/** @type {Record<Type, {first: number, small: number, wide: number[][]}>} */
// prettier-ignore
const FORMS = {
  uint: {first: 0x00, small: 128, wide: [[0xcc, 1], [0xcd, 2], [0xce, 4], [0xcf, 8]]},
  text: {first: 0xa0, small: 32, wide: [[0xd9, 1], [0xda, 2], [0xdb, 4]]},
  bytes: {first: 0x00, small: 0, wide: [[0xc4, 1], [0xc5, 2], [0xc6, 4]]},
  list: {first: 0x90, small: 16, wide: [[0xdc, 2], [0xdd, 4]]},
};

// The meaning of each first byte. A size below `least` has a shorter form.
/** @type {{type: Type, width: number, least: number}[]} */
const HEADS = [];
for (const type of /** @type {Type[]} */ (Object.keys(FORMS))) {
  const {first, small, wide} = FORMS[type];
  let least = 0;
  for (; least < small; least++) HEADS[first + least] = {type, width: 0, least};
  for (const [mark, width] of wide) {
    HEADS[mark] = {type, width, least};
    least = 256 ** width;
  }
}

/** @type {Record<string, [(value: any) => boolean, string]>} */
const EXPECTED = {
  uint: [Number.isInteger, "an integer"],
  text: [(value) => typeof value === "string", "a string"],
  bytes: [(value) => value instanceof Uint8Array, "a Uint8Array"],
  list: [Array.isArray, "an array"],
  rule: [
    (value) => Object(value) === value && !Array.isArray(value),
    "an object",
  ],
};
const UNITS = {uint: "", text: " bytes", bytes: " bytes", list: " fields"};

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", {fatal: true, ignoreBOM: true});

/** Bytes are not the message that they should be. */
export class Malformed extends Error {}

/**
 * @param {Kind} kind
 * @returns {Type | "rule"}
 */
const typeOf = (kind) =>
  typeof kind === "string"
    ? /** @type {Type} */ (kind)
    : Array.isArray(kind)
      ? "list"
      : "rule";

/**
 * Return the value of a field that is left out.
 * @param {Kind} kind
 * @returns {any}
 */
function emptyOf(kind) {
  const type = typeOf(kind);
  if (type === "bytes") return new Uint8Array();
  if (type !== "rule") return {uint: 0, text: "", list: []}[type];
  return Object.fromEntries(
    Object.entries(kind).map(([name, of]) => [name, emptyOf(of)]),
  );
}

/**
 * Return the bytes with which a value begins.
 * @param {Type} type
 * @param {number} size
 */
function headOf(type, size) {
  const {first, small, wide} = FORMS[type];
  if (size < small) return [first + size];

  if (size >= 2 ** (8 * wide[wide.length - 1][1]))
    throw new RangeError(`${size} is too large`);
  let form = wide.length - 1;
  while (size < HEADS[wide[form][0]].least) form--;
  const [mark, width] = wide[form];
  const head = new Array(1 + width).fill(mark);
  for (let i = width; i > 0; i--, size = Math.floor(size / 256))
    head[i] = size % 256;
  return head;
}

/**
 * @param {string} name
 * @param {Type} type
 * @param {Limits} limits
 * @param {number} size
 */
function checkSize(name, type, [least, most], size) {
  if (size >= least && size <= most) return;
  const range = least === most ? most : `${least} to ${most}`;
  throw new RangeError(`${name}: ${size}${UNITS[type]}, not ${range}`);
}

// ---- encoding ----

/** @param {ArrayLike<number>[]} parts */
function concat(parts) {
  const bytes = new Uint8Array(
    parts.reduce((sum, part) => sum + part.length, 0),
  );
  let at = 0;
  for (const part of parts) {
    if (part.length === 1) bytes[at] = part[0];
    else bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}

/**
 * A short rule leaves out its last fields if they have such values.
 * @param {any} value
 */
const isEmpty = (value) => value === 0 || value?.length === 0;

class Writer {
  /** @type {ArrayLike<number>[]} */
  parts = [];

  /**
   * @param {Kind} kinds
   * @param {Limits} limits
   * @param {Fields} fields
   */
  fields(kinds, limits, fields) {
    const names = Object.keys(kinds);
    for (const name of Object.keys(fields))
      if (!names.includes(name))
        throw new TypeError(`no field ${name}, only ${names.join(", ")}`);

    const values = names.map((name) => fields[name] ?? emptyOf(kinds[name]));
    const least = names.length - (limits.short ?? 0);
    while (values.length > least && isEmpty(values.at(-1))) values.pop();

    this.parts.push(headOf("list", values.length));
    values.forEach((value, i) =>
      this.value(names[i], kinds[names[i]], limits[names[i]], value),
    );
  }

  /**
   * @param {string} name
   * @param {Kind} kind
   * @param {Limits} limits
   * @param {any} value
   */
  value(name, kind, limits, value) {
    const type = typeOf(kind);
    const [isRight, expected] = EXPECTED[type];
    if (!isRight(value))
      throw new TypeError(
        `${name}: the ${typeof value} ${String(value).slice(0, 60)}, not ${expected}`,
      );
    if (type === "text" && /\p{Surrogate}/u.test(value))
      throw new RangeError(
        `${name}: ${JSON.stringify(value).slice(0, 60)} has half a character (a lone surrogate)`,
      );
    if (type === "rule") {
      this.fields(kind, limits, value);
      return;
    }

    const content = type === "text" && value ? encoder.encode(value) : value;
    const size = type === "uint" ? value : content.length;
    checkSize(name, type, limits, size);
    this.parts.push(headOf(type, size));
    if (type === "list")
      for (const item of value) this.value(name, kind[0], limits[2], item);
    else if (type !== "uint" && size > 0) this.parts.push(content);
  }
}

/**
 * Encode byte strings that follow each other, as in the file GENESIS.members.
 * @param {Uint8Array[]} items
 * @returns {Uint8Array<ArrayBuffer>}
 */
export const packEach = (items) =>
  concat(items.flatMap((item) => [headOf("bytes", item.length), item]));

// ---- decoding ----

// It reserves no memory for a size that the bytes merely announce.
class Reader {
  /**
   * @param {Uint8Array} bytes
   * @param {boolean} isOpen The message may have more or fewer fields than its rule.
   */
  constructor(bytes, isOpen = false) {
    this.bytes = bytes;
    this.isOpen = isOpen;
    this.at = 0;
  }

  get isAtEnd() {
    return this.at === this.bytes.length;
  }

  /** @param {number} count */
  take(count) {
    if (count > this.bytes.length - this.at)
      throw new Malformed("it ends early");
    this.at += count;
    return this.bytes.subarray(this.at - count, this.at);
  }

  /** Return the type of the next value. */
  peek() {
    const type = HEADS[this.bytes[this.at]]?.type;
    if (!type)
      throw new Malformed(
        this.isAtEnd ? "it ends early" : "a type that Perch does not use",
      );
    return type;
  }

  /** @param {Type} type */
  size(type) {
    if (this.peek() !== type)
      throw new Malformed(`a ${this.peek()}, not a ${type}`);
    const {width, least} = HEADS[this.bytes[this.at++]];
    if (width === 0) return least;
    if (width > this.bytes.length - this.at)
      throw new Malformed("it ends early");

    // Above 2 ** 53, a Number is rounded. No rule admits so much, but a later one may.
    let size = 0;
    for (let i = 0; i < width; i++) size = 256 * size + this.bytes[this.at++];
    if (size < least) throw new Malformed("not the shortest form");
    return size;
  }

  /**
   * Skip values of a later release. Nested lists need no recursion.
   * @param {number} count
   */
  skip(count) {
    for (let left = count; left > 0; left--) {
      const type = this.peek();
      const size = this.size(type);
      if (type === "list") left += size;
      else if (type !== "uint") this.take(size);
    }
  }

  /**
   * @param {Kind} kinds
   * @param {Limits} limits
   */
  fields(kinds, limits) {
    const names = Object.keys(kinds);
    const count = this.size("list");
    const least = names.length - (limits.short ?? 0);
    if ((count < least || count > names.length) && !this.isOpen)
      throw new Malformed(`${count} fields, not ${names.length}`);

    /** @type {Fields} */
    const fields = {};
    for (let i = 0; i < names.length; i++) {
      const name = names[i];
      fields[name] =
        i < count
          ? this.value(name, kinds[name], limits[name])
          : emptyOf(kinds[name]);
      // A field that must not be empty is part of every release's message.
      if (i >= count)
        new Writer().value(name, kinds[name], limits[name], fields[name]);
    }
    if (limits.short && count > least && isEmpty(fields[names[count - 1]]))
      throw new Malformed("a last field that is 0 or empty must be left out");
    this.skip(count - names.length);
    return fields;
  }

  /**
   * @param {string} name
   * @param {Kind} kind
   * @param {Limits} limits
   * @returns {any}
   */
  value(name, kind, limits) {
    const type = typeOf(kind);
    if (type === "rule") return this.fields(kind, limits);

    const size = this.size(type);
    checkSize(name, type, limits, size);
    if (type === "uint") return size;
    if (type === "bytes") return this.take(size);
    if (type === "text") return decoder.decode(this.take(size));

    const items = [];
    while (items.length < size)
      items.push(this.value(name, kind[0], limits[2]));
    return items;
  }
}

/**
 * Yield the byte strings of packEach(). A damaged one throws Malformed.
 * @param {Uint8Array} bytes
 * @returns {Generator<Uint8Array, void, unknown>}
 */
export function* unpackEach(bytes) {
  const reader = new Reader(bytes);
  while (!reader.isAtEnd) yield reader.take(reader.size("bytes"));
}

// ---- the messages of one table ----

/** @param {Record<string, Rule>} rules Those of messages.json. */
export function createCodec(rules) {
  /** @type {Map<number, string>} The rules of operations, by number. */
  const operations = new Map();
  /** @type {Map<string, string>} The rules of details, by two facts that tell them apart. */
  const details = new Map();
  for (const [name, {op, fields}] of Object.entries(rules)) {
    const kinds = Object.values(fields);
    if (op) operations.set(op, name);
    if (name.startsWith("detail_"))
      details.set(`${kinds.length} ${typeof kinds[0] !== "string"}`, name);
  }

  /**
   * Encode a message. Fields that are left out, null or undefined are 0 or empty.
   * A wrong type throws a TypeError, and a wrong size a RangeError.
   * @template {string} Name
   * @param {Name} rule
   * @param {Partial<FieldsOf<Name>>} fields
   */
  function pack(rule, fields) {
    const writer = new Writer();
    writer.value(rule, rules[rule].fields, rules[rule].limits, fields);
    return concat(writer.parts);
  }

  /**
   * Decode a message of another party, or throw Malformed. Each field has the type
   * and the size of its rule. Bytes in the result are views of the given ones.
   * @template {string} Name
   * @param {Name} rule
   * @param {Uint8Array} bytes
   * @returns {FieldsOf<Name>}
   */
  function decode(rule, bytes) {
    try {
      const {fields, limits, open} = rules[rule];
      const reader = new Reader(bytes, open);
      const message = reader.fields(fields, limits);
      if (!reader.isAtEnd) throw new Malformed("bytes after its end");
      return /** @type {FieldsOf<Name>} */ (message);
    } catch (cause) {
      const {message} = /** @type {Error} */ (cause);
      throw new Malformed(`a malformed ${rule} (${message})`, {cause});
    }
  }

  /**
   * Decode an `op`. Anybody can put any bytes into an operation, and a later
   * release has more operations. The name of these is "unknown".
   * @param {Messages["op"]} op
   * @returns {Op}
   */
  function openOperation({kind, body}) {
    const rule = operations.get(kind);
    try {
      if (rule)
        return {
          name: /** @type {keyof Operations} */ (rule.slice("op_".length)),
          fields: decode(rule, body),
        };
    } catch {
      // The ledger has refused it.
    }
    return {name: "unknown", fields: {}};
  }

  /**
   * Return the `detail_` rule for the details in an operation's result, or
   * undefined if they are empty or of a later release.
   * @param {Uint8Array} bytes
   */
  const detailRule = (bytes) =>
    details.get(`${bytes[0] & 15} ${bytes[1] >> 4 === 9}`);

  return {decode, detailRule, openOperation, pack};
}
