// support/client.mjs -- the part of tests/system/test_clients.py in JavaScript.
//
// usage: node client.mjs CLUSTER_DIRECTORY PERCH_WALLET
import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import {existsSync, readFileSync, writeFileSync} from "node:fs";
import {Client, aircraftId, operationOf} from "perch-client";

const directory = process.argv[2],
  file = `${directory}/javascript.tx`;
const json = (name) => JSON.parse(readFileSync(`${directory}/${name}.json`));
const {genesis, evaluator} = json("cluster");
const client = new Client(genesis, {
  key: `${directory}/keys/bob.key`,
  evaluator: `${evaluator.key}@${evaluator.request}`,
});
const now = Date.now(),
  at = (minutes) => new Date(now + 60000 * minutes);
const errorOf = (call) =>
  call.then(
    () => assert.fail("no error"),
    (error) => error,
  );

// Many requests wait at the same time, and each gets its own answer.
const ports = ["haneda", "naha", "kansai"];
await Promise.all(
  Array.from({length: 12}, async (_, i) => {
    const port = ports[i % 3];
    assert.equal((await client.ask("timetable", {port})).port.name, port);
    const found = await client.inquire({port, start: at(0), end: at(1500)});
    assert.equal(found.reservations.length, [0, 1, 70][i % 3]);
  }),
);

const profiles = await client.ask("profiles", {prefix: "k"});
assert.deepEqual(
  profiles.ports.map(({port, profile}) => [port, profile.telephone]),
  [["kansai", ""]],
);

// Each spelling names an aircraft that alice has registered.
for (const row of json("ids")) {
  for (const aircraft of row) {
    assert.equal(aircraftId(aircraft), row.at(-1));
    assert.equal((await client.ask("aircraft", {aircraft})).name, "alice");
  }
  await assert.rejects(
    client.submit([
      [
        "register_aircraft",
        {aircraft: row[0], party: Buffer.from(client.key, "hex")},
      ],
    ]),
    {code: "aircraft_taken"},
  );
}

// A wrong value is named before the file is written.
const slot = {port: "haneda", pad: "B", start: at(10), end: at(11)};
for (const [wrong, message] of [
  [{start: now}, /^start: .*not a valid Date/],
  [{start: new Date(NaN)}, /^start: .*not a valid Date/],
  [{port: "x".repeat(33)}, /^port: 33 bytes, not 1 to 32/],
  [{port: "\ud800"}, /^port: "\\ud800" has half a character/],
  [{aircraft: "J\u041001"}, /^aircraft: .*not 1 to 32 letters/],
  [{priceMax: {amount: 0.5, currency: "JPY"}}, /not an integer/],
  [{priceMax: {amount: 10 ** 12, currency: "JPY"}}, /must be below/],
  [{file: ""}, /not a path/],
  [{prot: "naha"}, /^no field prot/],
])
  await assert.rejects(client.reserve({...slot, file, ...wrong}), {message});
await assert.rejects(
  client.submit([["dive", {}]], {file}),
  /no message op_dive/,
);
await assert.rejects(
  client.submit(["reserve", {}], {file}),
  /\[name, fields\]/,
);
assert(!existsSync(file));

// Several callers that use the same file send one transaction.
const results = await Promise.all(
  Array.from({length: 5}, () => client.reserve({...slot, file})),
);
const [{reservation}] = await client.resume(file);
for (const each of results) assert.deepEqual(each, reservation);
await assert.rejects(
  client.reserve({...slot, pad: "A", file}),
  /contains another transaction/,
);
writeFileSync(file, "junk");
await assert.rejects(client.resume(file), /contains no valid transaction/);
const taken = await errorOf(client.reserve(slot));
assert.deepEqual(
  [taken.code, taken.conflicts[0].id, taken.free.length > 0],
  ["slot_taken", reservation.id, true],
);

const flight = await client.fly({
  aircraft: "JA78",
  departure: {port: "haneda", pad: "A", start: at(100)},
  arrival: {port: "kansai", pad: "A", start: at(160)},
});
const window = {port: "kansai", start: at(160), end: at(161)};
const busy = await client.inquire(window);
assert.deepEqual(
  [busy.reservations, busy.free.includes("A")],
  [[flight.arrival], false],
);
await assert.rejects(
  client.cancel(flight.arrival, {after: flight.arrival}),
  /needs a planner/,
);
assert.equal(
  operationOf({name: "cancel", body: `91c410${flight.arrival.id}`})[0],
  "cancel",
);
assert.throws(() => operationOf({name: "add_device", body: ""}), /do not sign/);

// A request is open until it is aborted, and shows the refusal of the port's `clear`.
const haneda = new Client(genesis, {key: `${directory}/keys/haneda.key`});
const reason = async () => (await client.requestStatus(flight.departure)).code;
const request = {
  reservation: Buffer.from(flight.departure.id, "hex"),
  movement: 1,
};
const {port, pad, version} = await client.reservation(flight.departure);
await client.submit([["request_clearance", {...request, port, pad, version}]]);
assert.equal(await reason(), "waiting");
await errorOf(haneda.submit([["clear", {...request, nonce: 1}]]));
assert.equal(await reason(), "window");
assert.deepEqual(await client.abort(flight.arrival), {mayStart: false});
assert.equal(await reason(), "aborted");
await assert.rejects(
  client.requestClearance(flight.departure.id, {now: true}),
  {
    code: "too_early",
  },
);
await assert.rejects(client.endFlight(flight.arrival), {code: "state"});
await assert.rejects(
  haneda.parked({port: "haneda", pad: "A", aircraft: "JA78"}),
  {code: "state"},
);
await haneda.vacated({port: "haneda", pad: "A"});
haneda.close();

await client.requestClearance(flight.departure.id);
await client.cancel(flight.departure);
assert.equal(await reason(), "ended");
assert((await client.inquire(window)).free.includes("A"));

// A device joins, books for its company, and is removed.
const phoneKey = `${directory}/javascript-phone.key`;
execFileSync(process.argv[3], ["key", "new", "--out", phoneKey]);
const phone = new Client(genesis, {key: phoneKey}),
  label = "葵's 100% phone.";
const joinRequest = phone.joinRequest("Bob", label);
assert(joinRequest.endsWith(".%E8%91%B5%27s%20100%25%20phone%2E"));
await assert.rejects(
  client.addDevice(joinRequest.slice(1), {role: "book"}),
  /not a complete join request/,
);
await assert.rejects(
  client.addDevice(joinRequest, {role: "removed"}),
  /role: /,
);
assert.equal(
  await client.addDevice(`/desk/#join=${joinRequest}`, {
    role: "book",
    until: at(60),
  }),
  phone.key,
);
const [{since, ...listed}] = await client.devices();
assert(since.getTime() > 0);
assert.deepEqual(listed, {key: phone.key, role: "book", label, until: at(60)});
await client.cancel(
  await phone.reserve({
    port: "haneda",
    pad: "A",
    start: at(3000),
    end: at(3005),
  }),
);
await client.removeDevice(phone.key);
assert.equal((await client.devices())[0].role, "removed");
phone.close();

// clients.py has given naha a rule and a price.
const reserve = (minutes, priceMax) =>
  client.reserve({
    port: "naha",
    pad: "A",
    start: at(10),
    end: at(10 + minutes),
    priceMax,
  });
const {code, details} = await errorOf(reserve(6));
assert.deepEqual(
  [code, details.rule, details.text_ja],
  ["port_rule", "short", "長すぎます"],
);
const {quote} = await errorOf(reserve(5));
await assert.rejects(reserve(5, {...quote, amount: 99}), {code: "price"});
assert.equal((await reserve(5, quote)).price, 100);
client.close();
