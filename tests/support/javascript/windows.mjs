// support/javascript/windows.mjs -- with an evaluator of release 1.0, inquire() proves
// a port only up to its window. changes() finds its place in the same port's long history.
import assert from "node:assert/strict";
import test from "node:test";
import {Refused} from "./node_modules/perch-client/errors.mjs";
import {Links} from "./node_modules/perch-client/links.mjs";
import {
  clientOf,
  disableTimeouts,
  reserveOp,
  slotAt,
  take,
  tamper,
} from "./world.mjs";

const slots = Array.from({length: 640}, () => slotAt("kansai"));
const made = [];
const inquire = (client, {port, start, end}) =>
  client.inquire({port, start, end});

// Release 1.0 has no proof of a window.
const {ask: askAnyRelease} = Links.prototype;
Links.prototype.ask = async function (server, rule, ...rest) {
  if (rule === "window_query") throw new Refused("type", "unknown message");
  return askAnyRelease.call(this, server, rule, ...rest);
};

test("an empty port needs no page, which could be of a later block", async (t) => {
  const bob = clientOf(t, "bob");
  await assert.rejects(bob.cancel("00".repeat(16))); // makes a block
  tamper(t, (rule) => assert.notEqual(rule, "timetable_query"));
  assert.deepEqual((await inquire(bob, slots[0])).free, ["A", "B", "C"]);
});

test("an early window takes few pages, and has a long reservation", async (t) => {
  const bob = clientOf(t, "bob");
  slots[0] = {...slots[0], pad: "B", end: slots.at(-1).end};
  for (let at = 0; at < slots.length; at += 64)
    for (const op of await bob.submit(
      slots.slice(at, at + 64).map((slot) => reserveOp(slot)),
    ))
      made.push(op.reservation);

  let pages;
  disableTimeouts(t);
  tamper(t, (rule) => (pages += rule === "timetable_query"));
  for (const [at, most] of [
    [10, 1],
    [90, 4],
    [400, 9],
    [639, 11],
  ]) {
    pages = 0;
    const {reservations, free} = await inquire(bob, slots[at]);
    assert.deepEqual(reservations, [made[0], made[at]]);
    assert(!free.includes("A") && !free.includes("B"));
    assert(pages <= most, `${pages} pages for the window ${at}`);
  }
});

for (const hidden of [0, 10])
  test(`an evaluator cannot hide the reservation ${hidden}`, async (t) => {
    tamper(t, (rule, answer) => {
      if (rule === "timetable_query")
        answer.reservations = answer.reservations.filter(
          ({start}) => start !== +slots[hidden].start,
        );
    });
    await assert.rejects(inquire(clientOf(t, "bob"), slots[10]), {
      name: "Unproved",
    });
  });

test("a true proof that ends before the window is refused", async (t) => {
  const {ask} = Links.prototype;
  t.mock.method(
    Links.prototype,
    "ask",
    function (server, rule, expected, query) {
      return ask.call(
        this,
        server,
        rule,
        expected,
        rule === "first_query" ? {...query, count: 1} : query,
      );
    },
  );
  await assert.rejects(
    inquire(clientOf(t, "bob"), slots[30]),
    /too few reservations/,
  );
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
