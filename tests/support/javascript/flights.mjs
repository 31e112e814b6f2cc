// support/javascript/flights.mjs -- the arguments, results and callbacks of the calls
// for flights. The tests sign for the ports. test_python_flights.py tests the rules.
import assert from "node:assert/strict";
import test from "node:test";
import {setTimeout as sleep} from "node:timers/promises";
import {NoAnswer, Refused} from "perch-client";
import {MINUTE, clientOf, newKey} from "./world.mjs";

const DEPARTURE = 1,
  ARRIVAL = 2;
let count = 100; // of ports and aircraft
const bytes = (digits) => Buffer.from(digits, "hex");

/** Return a new port with the pads A and B, and the clients of alice and of its staff. */
async function newPort(t) {
  const port = `port${++count}`;
  newKey(port);
  const alice = clientOf(t, "alice"),
    staff = clientOf(t, port),
    key = bytes(staff.key);
  await clientOf(t, "authority").submit([
    ["register_party", {party: key, name: port, role: 2}],
    [
      "register_port",
      {
        name: port,
        controller: key,
        duration: MINUTE,
        pads: [{name: "A"}, {name: "B"}],
      },
    ],
  ]);

  /** Book with the shortest notice that this machine can give. */
  async function book(movement, more) {
    for (let leadMs = 250; ; leadMs *= 2) {
      const start = Date.now() + leadMs;
      const fields = {
        port,
        pad: "A",
        start,
        end: start + 5 * MINUTE,
        aircraft: `JA${++count}`,
        movement,
        ...more,
      };
      try {
        return (await alice.submit([["reserve", fields]]))[0].reservation;
      } catch (error) {
        if (error.code !== "past") throw error;
      }
    }
  }

  /** Answer the next request of a reservation. */
  async function clear({id}) {
    for (const end = Date.now() + MINUTE; ; await sleep(50)) {
      const {reservations} = await staff
        .ask("timetable", {port})
        .catch((error) => {
          // The evaluator may not have the new port yet.
          if (error.code !== "not_found") throw error;
          return {reservations: []};
        });
      const record =
        reservations.find((each) => bytes(id).equals(each.id)) ?? {};
      const {nonce = 0, movement = ARRIVAL, aircraft} = record;
      const measured =
        movement === ARRIVAL
          ? {pad_state: 1}
          : {pad_state: 2, on_pad: aircraft};
      const times = {
        measured: Date.now(),
        until: Math.min(Date.now() + MINUTE, record.end ?? 0),
      };
      try {
        return await staff.submit([
          [
            "clear",
            {reservation: bytes(id), nonce, movement, ...measured, ...times},
          ],
        ]);
      } catch (error) {
        if (!(error instanceof Refused) || Date.now() > end) throw error;
      }
    }
  }

  const stop = (pad, reason = "a dog") => staff.stopPad({port, pad, reason});

  /** Return a landing in the air, whose pad A is stopped, and the number of that stop. */
  async function approach(more) {
    const landing = await alice.requestClearance(await book(ARRIVAL, more));
    await clear(landing);
    const number = await stop("A");
    return [await alice.reservation(landing), number];
  }

  const lockOfA = async () => (await staff.pads(port))[0].lock;
  return {port, alice, staff, book, clear, stop, approach, lockOfA};
}

/** Wait for a clearance. The story has each expected code, and what happens then. */
async function wait(alice, reservation, story, options) {
  const acts = [];
  const onStatus = (status) => {
    if (status.code === story[0]?.[0]) acts.push(story.shift()[1](status));
  };
  try {
    const cleared = await alice.waitForClearance(reservation, {
      timeoutMs: MINUTE,
      onStatus,
      ...options,
    });
    assert(story.length === 0 && cleared.clearedUntil);
    return cleared;
  } finally {
    await Promise.all(acts);
  }
}

test("a repeated request undoes no abort", async (t) => {
  const {alice, book} = await newPort(t);
  const takeOff = await alice.requestClearance(await book(DEPARTURE));
  await alice.abort(takeOff);
  await assert.rejects(alice.requestClearance(takeOff), {code: "version"});
  const stored = JSON.parse(JSON.stringify(takeOff));
  await assert.rejects(alice.waitForClearance(stored), {code: "version"});
  const again = await alice.requestClearance(takeOff.id);
  assert.equal(again.version, takeOff.version + 1);
});

test("a take-off waits through a stop", async (t) => {
  const {port, alice, staff, book, clear, stop} = await newPort(t);
  const takeOff = await book(DEPARTURE);
  async function release(status) {
    assert.match(status.text, /a dog \(since/);
    assert.deepEqual(await alice.requestStatus(takeOff), status);
    await staff.releaseStop({port, pad: "A", number: status.stops[0].number});
  }
  await wait(alice, takeOff, [
    ["waiting", () => stop("A")],
    ["stopped", release],
    ["waiting", () => clear(takeOff)],
  ]);
});

test("a go-around is repeated after a clearance, but ends no emergency", async (t) => {
  const {alice, book, clear} = await newPort(t);
  const landing = await alice.requestClearance(await book(ARRIVAL));
  await clear(landing);
  const around = await alice.goAround(landing);
  assert.deepEqual([around.end, around.state], [landing.end, "confirmed"]);
  await assert.rejects(alice.endFlight(landing), {code: "version"});

  const emergency = await alice.declareEmergency(landing);
  await assert.rejects(alice.endFlight(around), {code: "version"});
  await assert.rejects(alice.goAround(around), {code: "version"});
  await assert.rejects(alice.divert(around), {code: "version"});
  assert.equal((await alice.requestStatus(emergency)).state, "open");

  await assert.rejects(
    alice.waitForClearance(emergency, {divertAfterMs: 0, timeoutMs: 300}),
    /in time/,
  );
  const cleared = await wait(alice, emergency, [
    ["waiting", () => clear(landing)],
  ]);
  assert(cleared.emergency && cleared.pad === "A");
  await assert.rejects(alice.goAround(around), {code: "version"});
  await alice.goAround(emergency);
  assert(!(await alice.reservation(landing)).emergency);
});

test("only an explicit call recalls an unidentified landing", async (t) => {
  const {port, alice, staff, book, clear, lockOfA} = await newPort(t);
  const landing = await alice.requestClearance(await book(ARRIVAL));
  await clear(landing);
  const {number} = await lockOfA();
  await staff.submit([
    ["landed", {port, pad: "A", lock: number, time: Date.now()}],
  ]);

  for (const state of ["occupied", "contingent"]) {
    await assert.rejects(alice.requestClearance(landing), {code: "version"});
    await assert.rejects(alice.goAround(landing), {code: "version"});
    await assert.rejects(alice.requestClearance(landing.id), {code: "landed"});
    await assert.rejects(alice.waitForClearance(landing), {code: "landed"});
    const present = await alice.reservation(landing);
    assert(present.state === state && present.landed && present.unidentified);
    await staff.vacated({port, pad: "A"});
  }
  const recalled = await alice.recallLanding(landing);
  await wait(alice, recalled, [["waiting", () => clear(landing)]]);
});

test("a diversion stays within the price limit", async (t) => {
  const {alice, approach} = await newPort(t);
  const [landing] = await approach();
  const {port, staff} = await newPort(t);
  await staff.submit([
    ["set_price", {port, name: "fee", formula: "100", currency: "JPY"}],
  ]);

  const to = {port, pad: "A"};
  await assert.rejects(alice.divert(landing, {to}), {code: "no_place"});
  const priceMax = {amount: 100, hourly: 100, currency: "JPY"};
  assert.equal((await alice.divert(landing, {to, priceMax})).port, port);
});

test("closures and stops end one by one", async (t) => {
  const {port, alice, staff, stop} = await newPort(t);
  const repair = await staff.closePad({port, pad: "A", reason: "repair"});
  const wind = await staff.closePad({port, pad: null, reason: "wind"});
  const number = await stop("B");
  await staff.openPad({port, pad: null, number: wind});

  const [a, b] = await alice.pads(port);
  assert.deepEqual(
    a.closures.map((each) => [each.number, each.reason, each.end]),
    [[repair, "repair", null]],
  );
  assert.deepEqual([a.stops, b.closures, b.stops[0].number], [[], [], number]);
  await assert.rejects(staff.releaseStop({port, number}), /null for all pads/);
});

test("a pad has its position in degrees", async (t) => {
  const {port, staff} = await newPort(t);
  const place = {port, latitude: 561_000_000, longitude: 1_094_999_990};
  await staff.submit([
    ["set_location", place],
    ["set_pad_position", {...place, pad: "B", elevation: 9975}],
  ]);

  const [a, b] = await staff.pads(port);
  assert.deepEqual(
    [a.position, b.position],
    [null, {latitude: -33.9, longitude: -70.500001, elevation: -2.5}],
  );
});

test("a wait reports its diversion", async (t) => {
  const {alice, clear, approach} = await newPort(t);
  const [landing] = await approach();
  const pads = [];
  let clearing;
  const onDivert = ({pad}) => {
    pads.push(pad);
    clearing = clear(landing);
  };
  const options = {divertAfterMs: 0.5, timeoutMs: Infinity, onDivert};
  const {pad} = await wait(alice, landing, [], options);
  await clearing;
  assert.deepEqual([pads, pad], [["B"], "B"]);
});

test("a go-around and an emergency can name a place", async (t) => {
  const {port, alice, approach} = await newPort(t);
  const [landing] = await approach();
  const to = {port, pad: "B"},
    start = new Date(Date.now() + 10 * MINUTE);
  const moved = await alice.goAround(landing, {
    to: {...to, start},
    slotMs: MINUTE,
  });
  assert.deepEqual(
    [moved.pad, moved.start, moved.end - start],
    ["B", start, MINUTE],
  );

  await alice.declareEmergency(moved, {to, insists: true});
  assert((await alice.reservation(landing)).insists);
});

test("a signal, a callback's error or close() ends a wait", async (t) => {
  const {alice, book} = await newPort(t);
  const landing = await book(ARRIVAL),
    reason = new Error("enough"),
    controller = new AbortController();
  const endedBy = (act, options) =>
    alice.waitForClearance(landing.id, {onStatus: act, ...options});

  const abortSoon = () => setImmediate(() => controller.abort(reason));
  await assert.rejects(endedBy(abortSoon, {signal: controller.signal}), reason);
  await assert.rejects(
    endedBy(assert.fail, {signal: controller.signal}),
    reason,
  );
  await assert.rejects(
    endedBy(() => assert.fail(reason)),
    reason,
  );
  await assert.rejects(
    endedBy(() => setImmediate(() => alice.close())),
    NoAnswer,
  );
});
