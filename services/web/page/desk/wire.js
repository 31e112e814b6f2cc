// Encode and decode messages by the rules of schemas/messages.json. Perch uses
// four types of msgpack, each in its shortest form (protocol.md, section 2).
//
// A message is an object here. Numbers are Numbers, and bytes are Uint8Arrays.
import {failure} from "../common/api.js";

const answer = await fetch(new URL("../messages.json", import.meta.url));
export const {rules, refusals, states} = await answer.json();

// A block can take a transaction for 5 minutes at most. This leaves room for a
// clock that is slow or fast.
const VALID_MS = 120000;

export const hex = (bytes) =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");

export function unhex(text) {
  if (!/^([0-9a-f]{2})*$/i.test(text))
    throw failure("encoding", "expected pairs of hexadecimal digits");
  return Uint8Array.from(text.match(/../g) ?? [], (two) => parseInt(two, 16));
}

// Each type has a first byte that holds sizes below `small`, and other ones that
// a size of 1, 2, 4 or 8 bytes follows. The size of a number is its value.
const FORMS = {
  uint: {first: 0x00, small: 128, wide: {1: 0xcc, 2: 0xcd, 4: 0xce, 8: 0xcf}},
  text: {first: 0xa0, small: 32, wide: {1: 0xd9, 2: 0xda, 4: 0xdb}},
  bytes: {first: 0x00, small: 0, wide: {1: 0xc4, 2: 0xc5, 4: 0xc6}},
  array: {first: 0x90, small: 16, wide: {2: 0xdc, 4: 0xdd}},
};
const EMPTY = {uint: 0, text: "", bytes: new Uint8Array()};

// ---- encoding ----

function writeSize(out, type, size) {
  const {first, small, wide} = FORMS[type];
  if (size < small) {
    out.push(first + size);
    return;
  }
  const width = Object.keys(wide).find((each) => size < 256 ** each);
  out.push(wide[width]);
  for (let i = width - 1; i >= 0; i--)
    out.push(Math.floor(size / 256 ** i) % 256);
}

function writeFields(out, kinds, limits, fields, isShort) {
  const names = Object.keys(kinds);
  const unknown = Object.keys(fields).find((name) => !(name in kinds));
  if (unknown) throw failure("encoding", `there is no field ${unknown}`);
  if (isShort && !fields[names.at(-1)]) names.pop();

  writeSize(out, "array", names.length);
  for (const name of names)
    write(out, name, kinds[name], limits[name], fields[name]);
}

function write(out, name, kind, limits, given) {
  const isList = Array.isArray(kind);
  if (typeof kind === "object" && !isList) {
    writeFields(out, kind, limits, given ?? {});
    return;
  }

  const plain = given ?? (isList ? [] : EMPTY[kind]);
  const isRight = isList
    ? Array.isArray(plain)
    : kind === "uint"
      ? Number.isSafeInteger(plain)
      : plain.constructor === EMPTY[kind].constructor;
  if (!isRight)
    throw failure("encoding", `${name} is no ${isList ? "list" : kind}`);
  const value = kind === "text" ? new TextEncoder().encode(plain) : plain;
  const size = kind === "uint" ? value : value.length;
  if (size < limits[0] || size > limits[1])
    throw failure(
      "length",
      `${name}: ${size}, not ${limits[0]} to ${limits[1]}`,
    );

  writeSize(out, isList ? "array" : kind, size);
  if (isList)
    value.forEach((item) => write(out, name, kind[0], limits[2], item));
  else if (kind !== "uint") value.forEach((byte) => out.push(byte));
}

// Encode a message. Fields that are left out are 0 or empty. A wrong field
// throws an error with the code "encoding" or "length".
export function pack(rule, fields) {
  const out = [];
  const {fields: kinds, limits, short} = rules[rule];
  writeFields(out, kinds, limits, fields, short);
  return Uint8Array.from(out);
}

// ---- decoding ----

const malformed = () => failure("encoding", "the message is malformed");

class Reader {
  constructor(bytes) {
    this.rest = bytes;
  }

  take(count) {
    if (count > this.rest.length) throw malformed();
    const taken = this.rest.subarray(0, count);
    this.rest = this.rest.subarray(count);
    return taken;
  }

  size(type) {
    const {first, small, wide} = FORMS[type];
    const [byte] = this.take(1);
    if (byte >= first && byte < first + small) return byte - first;
    const width = Object.keys(wide).find((each) => wide[each] === byte);
    if (!width) throw malformed();
    return this.take(Number(width)).reduce((sum, next) => 256 * sum + next, 0);
  }

  fields(kinds, isShort) {
    const names = Object.keys(kinds),
      count = this.size("array");
    if (count !== names.length && !(isShort && count === names.length - 1))
      throw malformed();
    return Object.fromEntries(
      names.map((name, i) => [name, i < count ? this.value(kinds[name]) : 0]),
    );
  }

  value(kind) {
    if (Array.isArray(kind)) {
      const list = [];
      for (let left = this.size("array"); left > 0; left--)
        list.push(this.value(kind[0]));
      return list;
    }
    if (typeof kind === "object") return this.fields(kind);
    const size = this.size(kind);
    return kind === "uint"
      ? size
      : kind === "bytes"
        ? this.take(size)
        : new TextDecoder("utf-8", {ignoreBOM: true}).decode(this.take(size));
  }
}

// Decode a message, or throw an error with the code "encoding". Its bytes are
// views of the given ones.
export function unpack(rule, bytes) {
  const reader = new Reader(bytes);
  const fields = reader.fields(rules[rule].fields, rules[rule].short);
  if (reader.rest.length > 0) throw malformed();
  return fields;
}

// Split byte strings that follow each other, as in the file GENESIS.members.
export function unpackEach(bytes) {
  const reader = new Reader(bytes),
    list = [];
  while (reader.rest.length > 0) list.push(reader.value("bytes"));
  return list;
}

// ---- transactions ----

const OPERATIONS = new Map(
  Object.entries(rules)
    .filter(([, rule]) => "op" in rule)
    .map(([name, {op}]) => [op, name]),
);
const DETAILS = Object.keys(rules).filter((name) => name.startsWith("detail_"));

// Return an `op`, for example operation("cancel", {reservation}).
export const operation = (name, fields) => ({
  kind: rules["op_" + name].op,
  body: pack("op_" + name, fields),
});

// Return {name, fields} of an `op`. A block can also have operations that are
// malformed, or of a later release: their name is "unknown".
export function openOperation({kind, body}) {
  try {
    const rule = OPERATIONS.get(kind);
    return {name: rule.slice("op_".length), fields: unpack(rule, body)};
  } catch {
    return {name: "unknown", fields: {}};
  }
}

// Return the fields of the one `detail_` rule that fits, with the rest of its
// name as `type`, or null.
function openDetails(bytes) {
  for (const rule of bytes.length > 0 ? DETAILS : []) {
    try {
      return {type: rule.slice("detail_".length), ...unpack(rule, bytes)};
    } catch {
      continue;
    }
  }
  return null;
}

// Return {tx, code, ops: [{code, reservation, details}]}. Codes are words, like
// "granted" or "slot_taken". The hash and the ids are hexadecimal.
export function openReceipt(bytes) {
  const word = (code) => refusals[code] ?? "unknown";
  const {tx, code, ops} = unpack("receipt", bytes);
  return {
    tx: hex(tx),
    code: word(code),
    ops: ops.map((op) => ({
      code: word(op.code),
      reservation: hex(op.reservation),
      details: openDetails(op.details),
    })),
  };
}

// Encode a `tx` with a new id. mode: 0 all operations or none, 1 each by itself.
export const unsignedTx = (
  wallet,
  ops,
  mode = 0,
  now = Date.now(),
  validMs = VALID_MS,
) =>
  pack("tx", {
    id: crypto.getRandomValues(new Uint8Array(16)),
    wallet: unhex(wallet),
    valid_until: Math.round(now) + validMs,
    mode,
    ops,
  });

// Return a transaction in its envelope, as nodes store it (protocol.md, section
// 4). key: of keys.js.
export async function signTx(key, body) {
  const signature = await key.sign(
    Uint8Array.of(
      ...new TextEncoder().encode("perch/1/tx\0"),
      ...unhex(key.network),
      ...body,
    ),
  );
  return pack("envelope", {
    version: 1,
    type: rules.tx.message,
    sender: unhex(key.hex),
    body,
    signature,
  });
}

// Return {wallet, id, validUntil, ops: [{name, fields}]} of a signed transaction.
export function openTx(signed) {
  const tx = unpack("tx", unpack("envelope", signed).body);
  return {
    wallet: hex(tx.wallet),
    id: hex(tx.id),
    validUntil: tx.valid_until,
    ops: tx.ops.map(openOperation),
  };
}
