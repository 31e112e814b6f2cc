// support/javascript/calls.mjs -- concurrent calls, their errors, streams and close().
import assert from "node:assert/strict";
import {on} from "node:events";
import {readFileSync, readdirSync} from "node:fs";
import test from "node:test";
import {setTimeout as sleep} from "node:timers/promises";
import {setFlagsFromString} from "node:v8";
import {runInNewContext} from "node:vm";
import {Client, NoAnswer, OutcomeUnknown, Refused} from "perch-client";
import {clientOf, directory, genesis, nodes, slotAt, take} from "./world.mjs";

const slots = (count) =>
  Array.from({length: count}, () => slotAt("haneda", "B"));
const errorOf = (call) => call.then(assert.fail, (error) => error);

/** Suspend the cluster's nodes. Return a function that lets them continue. */
function suspendNodes(t) {
  const signal = (name) => {
    for (const node of nodes)
      process.kill(
        Number(readFileSync(`${directory}/pids/${node.name}`)),
        name,
      );
  };
  t.after(() => signal("SIGCONT"));
  signal("SIGSTOP");
  return () => signal("SIGCONT");
}

test("concurrent bookings have their own results", async (t) => {
  const client = clientOf(t, "alice"),
    all = slots(300);
  await client.reserve(all[3]);
  all[5].pad = 7;
  all[6].pad = "nowhere";
  const results = await Promise.all(
    all.map((slot) => client.reserve(slot).catch((error) => error)),
  );

  const wrong = {3: "slot_taken", 5: "TypeError", 6: "unknown_pad"};
  assert.deepEqual(
    results.map((each) => each.start ?? each.code ?? each.name),
    all.map((slot, i) => wrong[i] ?? slot.start),
  );
  assert(results[3] instanceof Refused && results[3].operation === 0);
  assert.notEqual(results[3].textJa, results[3].text);
});

test("a wrong setting is named", (t) => {
  assert.throws(() => new Client(`${directory}/missing.zpl`), {code: "ENOENT"});
  assert.throws(() => clientOf(t, "alice", {timeoutMs: NaN}), /timeoutMs: NaN/);
  assert.throws(() => clientOf(t, "alice", {chain: "none"}), /chain: /);
  assert.throws(() => clientOf(t, "alice", {evaluator: 1n}), TypeError);
});

test("a transaction without an outcome can be resumed", async (t) => {
  const patient = clientOf(t, "alice", {timeoutMs: Infinity}),
    hasty = clientOf(t, "alice", {timeoutMs: 2000});
  const [first, sent, unsent] = slots(3);
  await patient.reserve(first);

  // The first client has sent its calls long before the second one gives up.
  const resumeNodes = suspendNodes(t);
  const errors = [patient.reserve(sent), patient.ask("head")].map(errorOf);
  const notSent = await errorOf(hasty.reserve(unsent));
  patient.close();
  const [unknown, query] = await Promise.all(errors);
  assert.deepEqual(
    [notSent.name, unknown.name, query.name],
    ["NotSent", "OutcomeUnknown", "NoAnswer"],
  );
  assert(notSent instanceof OutcomeUnknown);
  await assert.rejects(patient.pads("haneda"), NoAnswer);

  resumeNodes();
  const next = clientOf(t, "alice");
  for (const [error, {start}] of [
    [notSent, unsent],
    [unknown, sent],
  ]) {
    const [{reservation}] = await next.resume(error.transaction);
    assert.deepEqual(reservation.start, start);
  }
});

test("streams begin now, and end with their client", async (t) => {
  const client = clientOf(t, "alice");
  const blocks = await client.blocks({height: "now"}),
    changes = await client.changes({port: "haneda", height: "now"});
  const made = await client.reserve(...slots(1));

  let booked;
  while (!booked) {
    const [{transactions}] = await take(blocks, 1);
    booked = transactions.find(({wallet}) => wallet === client.key);
  }
  assert.deepEqual(booked.operations[0].reservation, made);
  assert.equal(booked.operations[0].fields.price_max, 0);
  const [{reservation, start, height}] = await take(changes, 1);
  assert.deepEqual([reservation, start], [made.id, made.start]);
  const resumed = await client.changes({company: client.key, height});
  assert.equal((await resumed.next()).value.reservation, made.id);

  const old = client.blocks(),
    unread = client.blocks();
  await old.next();
  const waiting = changes.next();
  client.close();
  for (const next of [waiting, blocks.next(), old.next(), unread.next()])
    assert((await next).done);
});

test("a stream throws its error", async (t) => {
  const client = clientOf(t, "naha");
  await assert.rejects(client.changes({port: "x"}), {code: "not_found"});
  await assert.rejects(client.blocks({height: 0}).next(), RangeError);
  const parent = "00".repeat(32);
  await assert.rejects(client.blocks({height: 2, parent}).next(), {
    name: "OtherHistory",
  });
});

test("a stream warns that it waits, and goes on", async (t) => {
  const resumeNodes = suspendNodes(t);
  const next = clientOf(t, "alice").blocks().next();
  for await (const [{name}] of on(process, "warning"))
    if (name === "PerchWarning") break;
  resumeNodes();
  assert.equal((await next).value.height, 1);
});

test("an abandoned stream or client closes its sockets", async () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  const count = () => readdirSync("/proc/self/fd").length;
  const before = count();

  await (async () => {
    const client = new Client(genesis);
    await client.ask("head");
    for (let i = 0; i < 5; i++) await client.blocks().next();
    assert(count() > before);
  })();
  for (const end = Date.now() + 20000; count() > before; await sleep(20)) {
    assert(Date.now() < end, "the sockets stay open");
    collect();
  }
});
