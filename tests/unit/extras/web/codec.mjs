// Tests the booking desk's codec with the golden vectors and with hostile bytes.
// It needs only Node.js.
//
// test: ci
import assert from "node:assert/strict";
import {readFileSync} from "node:fs";
import test from "node:test";
import {
  Malformed,
  createCodec,
  packEach,
  unpackEach,
} from "../../../../services/extras/web/page/desk/codec.mjs";

const read = (name) =>
  readFileSync(new URL(`../../../../schemas/${name}`, import.meta.url), "utf8");
const {rules} = JSON.parse(read("messages.json"));
const {decode, detailRule, openOperation, pack} = createCodec(rules);

const bytesOf = (digits) => Buffer.from(digits.replaceAll(" ", ""), "hex");
const hex = (bytes) => Buffer.from(bytes).toString("hex");
const vectors = [
  ...read("vectors.txt").matchAll(/^rule (\w+).*\nfields (.*)\nhex (\w+)/gm),
].map(([, rule, fields, digits]) => ({
  rule,
  fields: JSON.parse(fields),
  bytes: bytesOf(digits),
}));

// vectors.txt has bytes as hex.
const plain = (value) =>
  value instanceof Uint8Array
    ? hex(value)
    : Array.isArray(value)
      ? value.map(plain)
      : typeof value !== "object"
        ? value
        : Object.fromEntries(
            Object.entries(value).map(([name, each]) => [name, plain(each)]),
          );

test("each rule has the bytes of its golden vectors", () => {
  assert.deepEqual(
    new Set(vectors.map(({rule}) => rule)),
    new Set(Object.keys(rules)),
  );
  for (const {rule, fields, bytes} of vectors) {
    const decoded = decode(rule, bytes);
    assert.deepEqual(plain(decoded), fields);
    assert.equal(hex(pack(rule, decoded)), hex(bytes));
    if (rule.startsWith("detail_")) assert.equal(detailRule(bytes), rule);
  }
});

test("changed bytes are malformed, or the only encoding of their message", () => {
  for (const {rule, bytes} of vectors.filter(
    (each) => !rules[each.rule].open,
  )) {
    assert.throws(
      () => decode(rule, Buffer.concat([bytes, Buffer.of(0)])),
      Malformed,
    );
    assert.throws(() => decode(rule, bytes.subarray(0, -1)), Malformed);
    for (let at = 0; at < Math.min(bytes.length, 12); at++) {
      for (const byte of [0x00, 0x91, 0xc0, 0xcc, 0xdd, 0xff]) {
        const changed = Buffer.from(bytes).fill(byte, at, at + 1);
        let decoded;
        try {
          decoded = decode(rule, changed);
        } catch (error) {
          assert(error instanceof Malformed);
          continue;
        }
        assert.equal(hex(pack(rule, decoded)), hex(changed));
      }
    }
  }
});

// Return a copy with a few bytes replaced, inserted or removed.
function mutate(bytes, below) {
  const HEADS = [0x00, 0x90, 0x91, 0xa0, 0xc4, 0xc6, 0xcc, 0xcf, 0xd9, 0xdd];
  const changed = [...bytes];
  for (let left = below(3); left >= 0; left--) {
    const added = Array.from({length: below(3)}, () =>
      below(2) ? HEADS[below(HEADS.length)] : below(256),
    );
    changed.splice(below(changed.length + 1), below(3), ...added);
  }
  return Buffer.from(changed);
}

test("the decoder survives random changes of each vector", () => {
  let seed = 1;
  const below = (limit) => (seed = (seed * 48271) % 2147483647) % limit;
  const accepted = {open: 0, closed: 0};

  // A later release has added the field [[1, "a"], bytes].
  const later = vectors
    .filter(({rule, bytes}) => rules[rule].open && bytes[0] < 0x9f)
    .map(({rule, bytes}) => ({
      rule,
      bytes: [bytes[0] + 1, ...bytes.slice(1), ...bytesOf("92 9201a161 c400")],
    }));

  for (const {rule, bytes} of [...vectors, ...later]) {
    for (let round = 0; round < 50; round++) {
      const changed = mutate(bytes, below);
      const input = `${rule} ${hex(changed)}`;
      let decoded;
      try {
        decoded = decode(rule, changed);
      } catch (error) {
        // decode() wraps each error, also that of a mistake in its own code.
        assert(error instanceof Malformed, input);
        assert(
          error.cause instanceof Malformed ||
            /^\w+: \d.*, not \d|utf-8/.test(error.cause.message),
          `${error.cause}: ${input}`,
        );
        continue;
      }
      const again = pack(rule, decoded);
      if (rules[rule].open)
        assert.deepEqual(plain(decode(rule, again)), plain(decoded), input);
      else assert.equal(hex(again), hex(changed), input);
      accepted[rules[rule].open ? "open" : "closed"]++;
    }
  }
  assert(accepted.open > 0 && accepted.closed > 0);
});

const small = createCodec({
  closed: {fields: {n: "uint", t: "text"}, limits: {n: [0, 300], t: [0, 3]}},
  open: {
    open: true,
    fields: {n: "uint", t: "text"},
    limits: {n: [1, 300], t: [0, 3]},
  },
  short: {
    fields: {n: "uint", m: "uint"},
    limits: {n: [0, 9], m: [0, 9], short: 1},
  },
});

test("the decoder says why it refuses a message", () => {
  for (const [rule, digits, message] of [
    ["closed", "92 cc01 a0", /shortest/],
    ["closed", "92 01 d90161", /shortest/],
    ["closed", "dc0002 01 a0", /shortest/],
    ["closed", "92 ca3f800000 a0", /does not use/],
    ["closed", "92 01 c400", /a bytes, not a text/],
    ["closed", "92 cd012d a0", /n: 301, not 0 to 300/],
    ["closed", "92 01 a1ff", /utf-8/],
    ["closed", "91 01", /1 fields, not 2/],
    ["closed", "93 01 a0 00", /3 fields, not 2/],
    ["open", "90", /n: 0, not 1 to 300/],
    ["open", "93 01 a0 c0", /does not use/],
    ["open", "93 01 a0 ddffffffff", /ends early/],
    ["open", "93 01 a0" + "91".repeat(100000), /ends early/],
    ["short", "92 01 00", /left out/],
  ])
    assert.throws(
      () => small.decode(rule, bytesOf(digits)),
      {message},
      digits.slice(0, 30),
    );
});

test("a text keeps its byte order mark", () => {
  assert.equal(small.decode("closed", bytesOf("92 00 a3efbbbf")).t, "\ufeff");
});

test("only an open message may be of another release", () => {
  assert(rules.status.open && !rules.tx.open);
  assert.deepEqual(small.decode("open", bytesOf("91 01")), {n: 1, t: ""});
  assert.deepEqual(
    small.decode(
      "open",
      bytesOf("94 01 a161 92 c40100 91 a162 cfffffffffffffffff"),
    ),
    {n: 1, t: "a"},
  );
});

test("the encoder names a wrong field", () => {
  assert.equal(hex(small.pack("closed", {t: undefined})), "9200a0");
  assert.throws(
    () => small.pack("closed", {n: 0.5}),
    /^TypeError: n: .*not an integer/,
  );
  assert.throws(
    () => small.pack("closed", {n: -1}),
    /^RangeError: n: -1, not 0 to 300/,
  );
  assert.throws(
    () => small.pack("closed", {t: "éé"}),
    /^RangeError: t: 4 bytes, not 0 to 3/,
  );
  assert.throws(() => small.pack("closed", {t: "\ud800"}), /half a character/);
  assert.throws(
    () => small.pack("closed", {m: 1}),
    /^TypeError: no field m, only n, t/,
  );
});

test("a malformed or later operation is unknown", () => {
  const {op: kind} = rules.op_cancel;
  const body = pack("op_cancel", {reservation: new Uint8Array(16)});
  assert.equal(openOperation({kind, body}).name, "cancel");
  assert.equal(openOperation({kind, body: body.subarray(1)}).name, "unknown");
  assert.equal(openOperation({kind: 255, body}).name, "unknown");
});

test("a damaged list of byte strings keeps its beginning", () => {
  const bytes = packEach([Buffer.of(7), new Uint8Array(256)]);
  assert.equal(hex(bytes.subarray(0, 6)), "c40107c50100");
  assert.deepEqual(
    [...unpackEach(bytes)].map(({length}) => length),
    [1, 256],
  );

  const items = unpackEach(bytes.subarray(0, -1));
  assert.equal(hex(items.next().value), "07");
  assert.throws(() => items.next(), Malformed);
});
