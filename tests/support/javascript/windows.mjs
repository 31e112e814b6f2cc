// support/javascript/windows.mjs -- inquire() and requestStatus() verify a port with many
// reservations. changes() finds its place in the same port's long history.
import assert from "node:assert/strict";
import test from "node:test";
import {clientOf, reserveOp, slotAt, take, tamper} from "./world.mjs";

const slots = Array.from({length: 640}, () => slotAt("kansai"));
const made = [];
const inquire = (client, {port, start, end}) =>
  client.inquire({port, start, end});

test("an empty port needs no page, which could be of a later block", async (t) => {
  const bob = clientOf(t, "bob");
  await assert.rejects(bob.cancel("00".repeat(16))); // makes a block
  tamper(t, (rule) => assert.notEqual(rule, "timetable_query"));
  assert.deepEqual((await inquire(bob, slots[0])).free, ["A", "B", "C"]);
});

test("a window has a long reservation", async (t) => {
  const bob = clientOf(t, "bob");
  slots[0] = {...slots[0], pad: "B", end: slots.at(-1).end};
  for (let at = 0; at < slots.length; at += 64)
    for (const op of await bob.submit(
      slots.slice(at, at + 64).map((slot) => reserveOp(slot)),
    ))
      made.push(op.reservation);

  for (const at of [10, 639]) {
    const {reservations, free} = await inquire(bob, slots[at]);
    assert.deepEqual(reservations, [made[0], made[at]]);
    assert(!free.includes("A") && !free.includes("B"));
  }
  assert.deepEqual((await inquire(bob, slots[0])).reservations, made);
});

for (const hidden of [0, 10])
  test(`an evaluator cannot hide the reservation ${hidden}`, async (t) => {
    tamper(t, (rule, answer) => {
      if (rule === "timetable_query")
        answer.reservations = answer.reservations.filter(
          ({start}) => start !== +slots[hidden].start,
        );
    });
    await assert.rejects(clientOf(t, "bob").requestStatus(made[10]), {
      name: "Unproved",
    });
  });

test("a stream resumes in a long history", async (t) => {
  const bob = clientOf(t, "bob"),
    from = (height) => bob.changes({port: "kansai", height});
  const all = await take(await from(1), made.length);
  assert.deepEqual(
    all.map((each) => each.reservation),
    made.map(({id}) => id),
  );
  for (const at of [64, 320, 576])
    assert.deepEqual(await take(await from(all[at].height), 1), [all[at]]);
});
