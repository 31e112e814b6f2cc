// support/javascript/flights.mjs -- requests, waits, stops and diversions. The tests
// sign for the ports. test_python_flights.py has the same stories.
import assert from "node:assert/strict";
import {randomBytes} from "node:crypto";
import {writeFileSync} from "node:fs";
import test from "node:test";
import {setTimeout as sleep} from "node:timers/promises";
import {NotAsDeclared, Refused} from "perch-client";
import {decode, pack} from "./node_modules/perch-client/messages.mjs";
import {Places} from "./node_modules/perch-client/places.mjs";
import {pace} from "./node_modules/perch-client/waiting.mjs";
import {MINUTE, clientOf, directory, tamper} from "./world.mjs";

const DEPARTURE = 1,
  ARRIVAL = 2;
Object.assign(pace, {readMs: 20, retryMs: 100, renewMs: 100});
let count = 100; // of ports and aircraft
const bytes = (digits) => Buffer.from(digits, "hex");

/** Return a new port, by default with the pads A and B, and the clients of alice and of its staff. */
async function newPort(t, {group = "", names = ["A", "B"]} = {}) {
  const port = `port${++count}`;
  const seed = randomBytes(32).toString("hex");
  writeFileSync(`${directory}/keys/${port}.key`, `seed ${seed}\n`, {
    mode: 0o600,
  });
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
        pads: names.map((name) => ({name, group})),
      },
    ],
  ]);

  /** Book with the shortest notice that this machine can give. */
  async function book(movement, {lengthMs = 5 * MINUTE, ...more} = {}) {
    for (let leadMs = 250; ; leadMs *= 2) {
      const start = Date.now() + leadMs;
      const fields = {
        port,
        pad: "A",
        start,
        end: start + lengthMs,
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
  await assert.rejects(alice.waitForClearance(takeOff), {code: "version"});
  const again = await alice.requestClearance(takeOff.id);
  assert.equal(again.version, takeOff.version + 1);
});

test("an id needs no evaluator", async (t) => {
  const {alice, book} = await newPort(t);
  tamper(t, (rule) => {
    if (rule === "history_query") throw new Refused("alarm", "");
  });
  for (const [movement, pad, name] of [
    [DEPARTURE, "A", "departure"],
    [ARRIVAL, "B", "arrival"],
  ]) {
    const asked = await alice.requestClearance(
      (await book(movement, {pad})).id,
    );
    assert.deepEqual([asked.pad, asked.movement], [pad, name]);
  }
  const start = Date.now() + 60 * MINUTE;
  const either = await book(0, {start, end: start + MINUTE});
  await assert.rejects(alice.requestClearance(either.id), /any movement/);
  await alice.requestClearance(either.id, {movement: "arrival"});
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

test("a stop hides no abort of a colleague", async (t) => {
  const {port, alice, staff, book, stop} = await newPort(t);
  const takeOff = await book(DEPARTURE);
  async function decide() {
    const number = await stop(null);
    await alice.abort(takeOff);
    await staff.releaseStop({port, pad: null, number});
  }
  await assert.rejects(wait(alice, takeOff, [["waiting", decide]]), {
    code: "aborted",
  });
  assert.equal((await alice.reservation(takeOff)).asked, null);
});

test("a landing follows no move of a colleague", async (t) => {
  const {alice, approach} = await newPort(t);
  const [landing] = await approach();
  await assert.rejects(
    wait(alice, landing, [["stopped", () => alice.divert(landing)]]),
    {code: "moved"},
  );
  await assert.rejects(alice.requestClearance(landing), {code: "moved"});
  await assert.rejects(alice.goAround(landing), {code: "version"});
  assert.equal((await alice.reservation(landing)).pad, "B");
});

test("a landing waits for its own pad, and asks again at the end of its window", async (t) => {
  const {port, alice, staff, clear, approach} = await newPort(t);
  const [landing, number] = await approach({lengthMs: 25000});
  const cleared = await wait(alice, landing, [
    ["stopped", () => staff.releaseStop({port, pad: "A", number})],
    ["waiting", () => clear(landing)],
  ]);
  assert(cleared.pad === "A" && +cleared.end > +landing.end + MINUTE);
});

test("an emergency needs no report of the take-off", async (t) => {
  const {port, alice, book} = await newPort(t);
  const takeOff = await book(DEPARTURE, {aircraft: "UNSEEN1"});
  const start = takeOff.start.getTime() + 60 * MINUTE;
  const landing = await book(ARRIVAL, {
    start,
    end: start + 5 * MINUTE,
    aircraft: "UNSEEN1",
  });
  // Alone, it is not due.
  await assert.rejects(alice.declareEmergency(landing), {code: "grounded"});
  assert.equal((await alice.requestStatus(landing)).state, "none");

  await alice.submit([
    ["join", {first: bytes(takeOff.id), second: bytes(landing.id)}],
  ]);
  while (Date.now() < takeOff.start.getTime() + 1000) await sleep(50);
  const {id, pad} = await alice.declareEmergency(landing, {
    to: {port, pad: "B"},
  });
  assert.deepEqual([id, pad], [landing.id, "B"]);
  assert((await alice.reservation(landing)).emergency);
});

test("an overtaken emergency fails loudly", async (t) => {
  const {alice, book, clear} = await newPort(t);
  const landing = await alice.requestClearance(await book(ARRIVAL));
  await clear(landing);
  const to = {port: landing.port, pad: "B"};
  const submit = alice.submit.bind(alice);
  alice.submit = async (operations) => {
    delete alice.submit;
    await submit([["declare_emergency", {reservation: bytes(landing.id)}]]);
    return submit(operations);
  };
  await assert.rejects(
    alice.declareEmergency(landing, {to}),
    (error) => error instanceof NotAsDeclared && error.landing.pad === "A",
  );
  await alice.declareEmergency(landing, {to, insists: true});
  assert((await alice.reservation(landing)).insists);
});

test("an emergency insists although a head has a false time", async (t) => {
  const {port, alice, approach} = await newPort(t);
  const [landing] = await approach();
  let forged;
  tamper(t, (rule, answer) => {
    assert.notEqual(rule, "certified_query", "a whole block would delay it");
    if (rule === "head_query") answer.time = 0;
    if (rule === "headers_query" && !forged) {
      forged = {...decode("header", answer.headers[0].header), time: 0};
      answer.headers[0].header = pack("header", forged);
    }
  });
  await alice.declareEmergency(landing, {to: {port, pad: "B"}, insists: true});
  assert((await alice.reservation(landing)).insists);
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

test("a wait names the lock of its group, and no diversion goes there", async (t) => {
  const {port, alice, staff, book, clear, approach} = await newPort(t, {
    group: "G",
  });
  const [first] = await approach();
  await alice.endFlight(first);
  const [other] = await (await newPort(t)).approach();
  await assert.rejects(alice.divert(other, {to: {port, pad: "B"}}), {
    code: "no_place",
  });

  const landing = await book(ARRIVAL, {pad: "B"});
  async function reportUnused(status) {
    const {pad, reservation, withdrawn, aircraft, number} = status.lock;
    assert.deepEqual([pad, reservation], ["A", first.id]);
    assert(withdrawn && status.text.includes(aircraft));
    assert.deepEqual(await alice.requestStatus(landing), status);
    await staff.unused({port, pad, lock: number});
  }
  await wait(alice, landing, [
    ["locked", reportUnused],
    ["waiting", () => clear(landing)],
  ]);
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

test("a policy diverts to another pad, and then to the alternate", async (t) => {
  const {port, alice, stop, approach} = await newPort(t);
  const other = await newPort(t),
    places = [],
    acts = [];
  const [landing] = await approach({
    alternate_port: other.port,
    alternate_pad: "B",
  });
  const onDivert = (moved) => {
    places.push(`${moved.port}/${moved.pad}`);
    acts.push(moved.port === port ? stop("B") : other.clear(landing));
  };
  // With pad A stopped, too, no later search finds another place.
  await other.stop("A");
  await wait(alice, landing, [], {divertAfterMs: 0, onDivert});
  await Promise.all(acts);
  assert.deepEqual(places, [`${port}/B`, `${other.port}/B`]);
});

test("a request undoes no go-around of a colleague", async (t) => {
  const {alice, approach} = await newPort(t);
  const [landing] = await approach();
  const request = alice.requestClearance.bind(alice);
  alice.requestClearance = async (...words) => {
    await alice.goAround(landing);
    return request(...words);
  };
  await assert.rejects(wait(alice, landing, []), {code: "moved"});
  alice.requestClearance = request;
  await assert.rejects(wait(alice, landing, []), {code: "moved"});
  assert(!(await alice.reservation(landing)).asked);
});

test("a wait follows only its own go-around", async (t) => {
  const {port, alice, staff, clear, approach} = await newPort(t);
  const [landing, number] = await approach();
  await staff.releaseStop({port, pad: "A", number});
  const first = await alice.goAround(landing);
  const second = await alice.goAround(first);
  await assert.rejects(wait(alice, first, []), {code: "moved"});

  const {id, end} = second; // an extension raises the version
  await alice.submit([
    ["extend", {reservation: bytes(id), end: +end + MINUTE}],
  ]);
  await wait(alice, second, [["waiting", () => clear(landing)]]);
});

test("a policy makes only so many diversions", async (t) => {
  const {diversionsMax} = pace;
  pace.diversionsMax = 0;
  t.after(() => Object.assign(pace, {diversionsMax}));
  const {alice, approach} = await newPort(t);
  const [landing] = await approach();
  await assert.rejects(
    alice.waitForClearance(landing, {divertAfterMs: 0, timeoutMs: 500}),
    /in time/,
  );
  assert.equal((await alice.reservation(landing)).pad, "A");
});

test("a diversion takes the earliest window", async (t) => {
  const {alice, book, approach} = await newPort(t);
  const [landing] = await approach();
  const taken = await book(ARRIVAL, {pad: "B"});
  const moved = await alice.divert(landing);
  assert.deepEqual([moved.pad, moved.start], ["B", taken.end]);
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

test("the price limit counts for all diversions together", async (t) => {
  const {port, alice, staff, stop, approach} = await newPort(t, {
    names: ["A", "B", "C"],
  });
  const [landing] = await approach();
  for (const [pad, formula] of [
    ["B", "100"],
    ["C", "200"],
  ])
    await staff.submit([
      [
        "set_price",
        {port, name: pad.toLowerCase(), pad, formula, currency: "JPY"},
      ],
    ]);

  const {best} = Places.prototype;
  t.mock.method(Places.prototype, "best", async function (...all) {
    const fields = await best.apply(this, all);
    if (!fields) throw new Refused("no_place", "the test has seen enough");
    return fields;
  });

  const stops = [];
  const priceMax = {amount: 250, hourly: 10000, currency: "JPY"};
  const onDivert = ({pad}) => stops.push(stop(pad));
  await assert.rejects(
    wait(alice, landing, [], {divertAfterMs: 0, priceMax, onDivert}),
    {code: "no_place"},
  );
  assert.equal((await Promise.all(stops)).length, 1);
  assert.equal((await alice.divert(landing.id, {priceMax})).pad, "C");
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
