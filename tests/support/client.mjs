// support/client.mjs -- the part of tests/system/clients.py in JavaScript.
//
// usage: node client.mjs PERCH.MJS CLUSTER_DIRECTORY
import assert from "node:assert/strict";
import { readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";

const [perch, directory] = process.argv.slice(2);
const { Client, aircraftId } = await import(perch);
const client = new Client(`${directory}/cluster.json`,
	`${directory}/keys/bob.key`);
const path = `${directory}/javascript.tx`;

// Many requests wait at the same time, and each gets its own answer.
const ports = ["haneda", "naha", "kansai"];
await Promise.all(Array.from({ length: 60 }, async (_, i) => {
	const { port } = await client.ask("timetable", { port: ports[i % 3] });
	assert.equal(port.name, ports[i % 3]);
}));

// Each spelling names an aircraft that alice has registered.
for (const row of JSON.parse(readFileSync(`${directory}/ids.json`))) {
	for (const aircraft of row) {
		assert.equal(aircraftId(aircraft), row.at(-1));
		assert.equal((await client.ask("aircraft", { aircraft })).name, "alice");
	}
	const [{ code }] = await client.submit(path,
		["register_aircraft", { aircraft: row[0], party: client.key }]);
	assert.equal(code, "aircraft_taken");
	rmSync(path);
}

// A wrong value is named before the file is written. Then the corrected
// program can use the same file.
const flight = { port: "haneda", pad: "B", start: Date.now() + 600000,
	end: Date.now() + 660000 };
for (const [wrong, text] of [
	[{ start: flight.start + 0.5 }, /^start: .*not an integer/],
	[{ start: NaN }, /^start: the number NaN, not an integer/],
	[{ start: BigInt(flight.start) }, /^start: the bigint .*not an integer/],
	[{ start: null }, /^start: .*not an integer/],
	[{ port: "x".repeat(33) }, /^port: 33 bytes, not 1 to 32/],
	[{ port: "\ud800" }, /^port: "\\ud800" has half a character/],
	[{ commitment: "a0" }, /^commitment: the string a0, not a Uint8Array/],
	[{ aircraft: "J\u041001" }, /^aircraft: .*not 1 to 32 letters/],
	[{ prot: "naha" }, /^no field prot/]])
	await assert.rejects(
		client.submit(path, ["reserve", { ...flight, ...wrong }]),
		{ message: text });
await assert.rejects(client.submit(path, ["dive", {}]), /no message op_dive/);
await assert.rejects(client.submit(path, "reserve", flight), /\[name, fields\]/);
for (const wrong of [undefined, null, ""])
	await assert.rejects(client.submit(wrong, ["reserve", flight]),
		{ message: /^not the path of a transaction's file/ });
for (const junk of ["", "junk", "\0"]) {
	writeFileSync(path, junk);
	await assert.rejects(client.submit(path),
		/javascript\.tx has no valid transaction/);
}
rmSync(path);
await assert.rejects(client.submit(directory, ["reserve", flight]),
	/has no valid transaction \(EISDIR/);
for (const folder of [directory, "."])
	assert.deepEqual(readdirSync(folder).filter(
		(name) => /^(javascript|undefined|null)/.test(name)), []);

// Several callers that use the same file send one transaction, and each one
// waits until it is final.
const results = await Promise.all(Array.from({ length: 10 },
	() => client.submit(path, ["reserve", flight])));
for (const [{ code, reservation }] of results) {
	assert.equal(code, "granted");
	assert.deepEqual(reservation, results[0][0].reservation);
}

// clients.py has given naha a rule and a price.
const reserve = async (minutes, limits) => (await client.submit(
	`${path}.${minutes}.${limits?.price_max}`,
	["reserve", { ...flight, ...limits, port: "naha", pad: "A",
		end: flight.start + 60000 * minutes }]))[0];
const { code, details } = await reserve(6);
assert.deepEqual([code, details.rule, details.text, details.text_ja],
	["port_rule", "short", "Too long", "長すぎます"]);
const { code: refusal, details: quote } = await reserve(5);
assert.deepEqual([refusal, quote.price], ["price", 100]);
const agreed = await reserve(5, { price_max: quote.price,
	hourly_max: quote.hourly, currency: quote.currency });
assert.deepEqual([agreed.code, agreed.details.price], ["granted", 100]);
const { policy } = await client.ask("policy", { port: "naha" });
assert.equal(policy.prices[0].expression, "20 * length");
const [described] = await client.submit(`${path}.aircraft`, ["describe_aircraft",
	{ aircraft: "JA99", aircraft_class: 1, mass: 900 }]);
assert.equal(described.code, "unregistered");
client.close();
