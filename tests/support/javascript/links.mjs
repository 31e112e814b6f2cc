// support/javascript/links.mjs -- tests of connections, batches and block streams.
import assert from "node:assert/strict";
import {on, once} from "node:events";
import {chmodSync, writeFileSync} from "node:fs";
import {createServer} from "node:net";
import test from "node:test";
import {setTimeout as sleep} from "node:timers/promises";
import {NoAnswer, OutcomeUnknown, Refused} from "perch-client";
import {Dealer, Observer, context} from "zeromq";
import {Identity, readSeed} from "./node_modules/perch-client/keys.mjs";
import {Links} from "./node_modules/perch-client/links.mjs";
import {Members} from "./node_modules/perch-client/members.mjs";
import {decode} from "./node_modules/perch-client/messages.mjs";
import {Network} from "./node_modules/perch-client/network.mjs";
import {Relay} from "./node_modules/perch-client/relay.mjs";
import {
  clientOf,
  directory,
  disableTimeouts,
  nodes,
  redirect,
  slotAt,
  take,
  tamper,
} from "./world.mjs";

const CLOSED = "tcp://127.0.0.1:1";
const slots = (count) =>
  Array.from({length: count}, () => slotAt("haneda", "B"));
const bookAll = (client, all) =>
  Promise.all(all.map((slot) => client.reserve(slot).catch((error) => error)));
const callsWith = ({mock}, name) =>
  mock.calls.filter((call) => call.arguments.includes(name));

/** Return the endpoint of a server that greets, and answers only the first command. */
async function serverOf(t, greeting, answer) {
  const server = createServer((link) => {
    link.on("error", () => {}).write(greeting, "latin1");
    link.on("data", () => link.bytesRead > 64 && link.write(answer, "latin1"));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  return `tcp://127.0.0.1:${server.address().port}`;
}

function limitUnread(t, limits) {
  const before = {...Relay};
  Object.assign(Relay, limits);
  t.after(() => Object.assign(Relay, before));
}

test("a first node that is silent costs no timeout", async (t) => {
  const silent = await serverOf(t, "", "");
  disableTimeouts(t);
  redirect(t, (to) => (to === nodes[0].request ? silent : null));
  const reach = t.mock.method(Links.prototype, "reach");
  await clientOf(t, "alice").reserve(...slots(1));

  // The first call is the one that the booking does not wait for.
  assert.notEqual(reach.mock.calls[1].arguments[0].name, nodes[0].name);
});

for (const late of ["head_query", "certificate_query"])
  test(`a slow node delays no read: ${late}`, {timeout: 20000}, async (t) => {
    const client = clientOf(t, "alice");
    await client.reserve(...slots(1));
    let slow;
    tamper(t, (rule, _, {name}) => {
      if (rule === late && name === (slow ??= name))
        return new Promise(() => {});
    });
    await client.pads("haneda");
    assert(slow);
  });

test("a slow node delays no stop", {timeout: 20000}, async (t) => {
  let slow;
  tamper(t, (rule, _, {name}) => {
    if (rule === "submit" && name === (slow ??= name))
      return new Promise(() => {});
  });
  await assert.rejects(
    clientOf(t, "alice").submit([["stop_pad", {port: "haneda", pad: "A"}]]),
    Refused,
  );
});

test("an answer can come before the event of the handshake", async (t) => {
  const {prototype} = Observer,
    original = prototype[Symbol.asyncIterator];
  t.after(() => (prototype[Symbol.asyncIterator] = original));
  prototype[Symbol.asyncIterator] = async function* () {
    while (!this.closed) {
      const event = await this.receive();
      if (event.type !== "handshake") yield event;
    }
  };
  const ask = t.mock.method(Links.prototype, "ask");
  await clientOf(t, "alice").ask("head");
  const call = ask.mock.calls.at(-1);
  assert(!call.this.isConnecting(call.arguments[0]));
});

test("unrequested answers close a link", {timeout: 20000}, async (t) => {
  limitUnread(t, {unreadMax: 2000, answerMax: 1000});
  const send = t.mock.method(Dealer.prototype, "send");
  const client = clientOf(t, "alice");
  for (let i = 0; i < 100; i++) await client.ask("head");
  assert(send.mock.calls.every((call) => !call.this.closed));

  // The node answers each copy of the last request.
  const {this: socket, arguments: request} = send.mock.calls.at(-1);
  for (let i = 0; i < 100 && !socket.closed; i++) await socket.send(...request);
  while (!socket.closed) await sleep(20);
});

test("undelivered bytes close a link", {timeout: 20000}, async (t) => {
  const ask = t.mock.method(Links.prototype, "ask");
  await clientOf(t, "alice").ask("head");
  const {this: links, arguments: query} = ask.mock.calls.at(-1);
  assert(
    !context.getBoolOption(10),
    "frames are copied out of the read buffer",
  );

  // The bytes are those of honest answers, which a new client never receives.
  disableTimeouts(t);
  limitUnread(t, {unreadMax: 2000, answerMax: 0});
  t.mock.method(Dealer.prototype, "receive", () => new Promise(() => {}));
  const deaf = new Links(links.identity, links.chain);
  t.after(() => deaf.close());
  await assert.rejects(
    Promise.all(Array.from({length: 50}, () => deaf.ask(...query))),
    /more data than was requested/,
  );
});

test("a transaction that was not sent has no unknown outcome", async (t) => {
  disableTimeouts(t);
  redirect(t, () => CLOSED);
  const client = clientOf(t, "alice", {timeoutMs: 50});
  const [slot] = slots(1),
    file = `${directory}/unsent.tx`;
  const unsent = {name: "NotSent", message: /not sent.*accepts no connection/};
  await assert.rejects(client.reserve(slot), unsent);
  await assert.rejects(client.reserve({...slot, file}), unsent);
  await assert.rejects(client.abort("00".repeat(16)), /not sent.*stay clear/);

  // A program that catches only the base class can resume it.
  await assert.rejects(
    client.reserve(slot),
    (error) => error instanceof OutcomeUnknown && error.transaction.length > 0,
  );

  // An earlier call may have sent these.
  await assert.rejects(client.reserve({...slot, file}), {
    name: "OutcomeUnknown",
  });
  await assert.rejects(client.resume(file), {name: "OutcomeUnknown"});
});

test("a batch leaves before the members are known, and can be resumed", async (t) => {
  disableTimeouts(t);
  const client = clientOf(t, "alice"),
    all = slots(5);
  const {ask} = Links.prototype;
  let end;
  const submitted = new Promise((resolve) => (end = resolve));
  t.mock.method(Links.prototype, "ask", async function (...words) {
    if (words[1] === "submit") await ask.apply(this, words).then(end, end);
    await submitted;
    client.close();
    throw new NoAnswer("lost");
  });
  const errors = await bookAll(client, all);
  t.mock.restoreAll();

  const next = clientOf(t, "alice");
  for (const [i, {name, transaction}] of errors.entries()) {
    assert.equal(name, "OutcomeUnknown");
    assert(decode("envelope", transaction).signature.length > 64);
    const [{reservation}] = await next.resume(transaction);
    assert.deepEqual(reservation.start, all[i].start);
    transaction[transaction.length - 1] ^= 1;
    await assert.rejects(next.resume(transaction), /is damaged/);
  }
});

test("bookings share signatures and messages, but no results", async (t) => {
  disableTimeouts(t);
  const client = clientOf(t, "alice"),
    all = slots(28);
  await client.reserve(all[3]);
  all[5].pad = 7;
  all[6].pad = "nowhere";
  const sign = t.mock.method(Identity.prototype, "sign");
  const envelope = t.mock.method(Identity.prototype, "envelope");
  const urgent = assert.rejects(client.abort("00".repeat(16)), Refused);
  const results = await bookAll(client, all);
  await urgent;

  const wrong = {3: "slot_taken", 5: "TypeError", 6: "unknown_pad"};
  assert.deepEqual(
    results.map((each) => each.start ?? each.code ?? each.name),
    all.map((slot, i) => wrong[i] ?? slot.start),
  );
  assert.deepEqual(
    sign.mock.calls.map((call) => call.arguments[0]),
    ["tx", "joined", "joined"],
  );
  assert.equal(callsWith(envelope, "bundle").length, 2);
});

test("answers without a proof share their certified block", async (t) => {
  let queries = 0;
  tamper(t, (rule, answer) => {
    delete answer.proof;
    if (rule === "certified_query") queries++;
  });
  const results = await bookAll(clientOf(t, "alice"), slots(16));
  assert(results.every(({state}) => state === "confirmed"));
  assert(queries > 0 && queries < 16);
});

test("a transaction that the nodes refuse harms no other of its batch", async (t) => {
  const all = slots(3);
  all[0].pad = "\u200b";
  const results = await bookAll(clientOf(t, "alice"), all);
  assert.deepEqual(
    results.map((each) => each.state ?? each.code),
    ["text", "confirmed", "confirmed"],
  );
});

test("a node cannot give a caller the receipt of its neighbour", async (t) => {
  let liar;
  tamper(t, (rule, answer, {name}) => {
    if (rule !== "submit" || name !== (liar ??= name)) return;
    delete answer.proof;
    answer.index ^= 1;
  });
  const all = slots(4),
    results = await bookAll(clientOf(t, "alice"), all);
  assert.deepEqual(
    results.map((each) => each.start),
    all.map((each) => each.start),
  );
});

test("streams begin now, and end with their client", async (t) => {
  const client = clientOf(t, "alice");
  const streams = [
    await client.blocks({height: "now"}),
    await client.blocks({height: "now"}),
  ];
  const {id} = await client.reserve(...slots(1));
  for (const stream of streams) {
    let booked;
    while (!booked) {
      const [{transactions}] = await take(stream, 1);
      booked = transactions.find(({wallet}) => wallet === client.key);
    }
    assert.equal(booked.operations[0].reservationId, id);
  }

  const old = client.blocks();
  await old.next();
  const waiting = streams.map((stream) => stream.next());
  client.close();
  for (const next of [...waiting, old.next()]) assert((await next).done);
});

test("a stream names the oldest block that a node can prove", async (t) => {
  disableTimeouts(t);
  tamper(t, (rule, answer, {name}, {from}) => {
    if (rule === "next_query" && from < 3) throw new Refused("not_found", "");
    if (rule === "head_query")
      answer.first_height = name === nodes[0].name ? 2 : 3;
  });
  await assert.rejects(clientOf(t, "alice").blocks().next(), {
    name: "Pruned",
    code: "not_found",
    firstHeight: 3,
  });
});

test("a stream says that its key is not admitted, and goes on", async (t) => {
  // The greeting of a CURVE server, and its refusal (ZeroMQ RFC 23).
  const greeting = "\xff\0\0\0\0\0\0\0\0\x7f\x03\x01CURVE".padEnd(64, "\0");
  const refusing = await serverOf(t, greeting, "\x04\x0a\x05ERROR\x03400");
  disableTimeouts(t);
  redirect(t, () => refusing);
  const next = clientOf(t, "alice").blocks().next();
  for await (const [{message}] of on(process, "warning"))
    if (message.includes("does not admit this key")) break;
  t.mock.restoreAll();
  assert.equal((await next).value.height, 1);
});

test("a learner vouches only for its promotion", () => {
  const membersOf = (keys) =>
    new Members(
      {maxFaulty: 1},
      [],
      [...keys].map((key) => [key, 1]),
    );
  const members = membersOf("abc");
  assert.ok(members.includeHonest(new Set("ab")));
  assert.ok(!members.includeHonest(new Set("ax")));
  assert.ok(members.includeHonest(new Set("ax"), membersOf("abcx")));
});

test("one voter is enough to go on", async (t) => {
  let hasChange = false;
  const all = [1, 2, 3, 4].map((id) => ({name: id, key: Uint8Array.of(id)}));
  const genesis = {maxFaulty: 1, nodes: [], voters: [], path: directory};
  const network = new Network(genesis, {
    isConnected: () => false,
    allowSlowLinks() {},
    async ask({name}) {
      if (name === 2 || name === 3) throw new NoAnswer("down");
      if (!hasChange) throw new Refused("not_found", "no change");
    },
  });
  network.members = new Members(
    genesis,
    all.map((node) => [`0${node.name}`, node]),
    ["01", "02", "03"].map((key) => [key, 1]),
  );
  await network.follow(performance.now() + 5000);
  assert.ok(!network.isSearchDue);

  const now = performance.now.bind(performance);
  t.mock.method(performance, "now", () => now() + 10000);
  assert.ok(network.isSearchDue);

  // The same with a change that too few voters confirm.
  const known = network.members;
  t.mock.method(known, "after", () => ({height: 1, weights: known.weights}));
  hasChange = true;
  await network.follow(performance.now() + 5000);
  assert.ok(!network.isSearchDue);
  assert.equal(network.members, known);
});

test("a key file must be private", () => {
  const path = `${directory}/keys/exposed.key`;
  writeFileSync(path, `seed ${"ab".repeat(32)}\n`);
  chmodSync(path, 0o644);
  assert.throws(() => readSeed(path), /chmod 600/);
  chmodSync(path, 0o600);
  assert.deepEqual(readSeed(path), Buffer.alloc(32, 0xab));
});
