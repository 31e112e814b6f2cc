// examples/client.mjs -- reserves a pad, with zeromq, @msgpack/msgpack and
// libsodium-wrappers.
// needs: npm
// build: npm install zeromq@6 @msgpack/msgpack@3 libsodium-wrappers@0.8
// run: node client.mjs

import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { decode, encode } from "@msgpack/msgpack";
import sodium from "libsodium-wrappers";
import { Dealer } from "zeromq";

const HELLO = 10, REFUSED = 11, SUBMIT = 12, STATUS_QUERY = 23;
const TX = 1, RESERVE = 1, FINAL = 3, GRANTED = 0, CONFIRMED = 2;
const EMPTY = new Uint8Array();

function must(condition, text) {
	if (condition) return;
	console.error(`client.mjs: ${text}`);
	process.exit(1);
}
const same = (a, b) => Buffer.compare(a, b) === 0;

// ZeroMQ wants keys as text: each 4 bytes are 5 digits of base 85.
const DIGITS = "0123456789abcdefghijklmnopqrstuvwxyz" +
	"ABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";
const z85 = (bytes) => Array.from({ length: 40 }, (_, i) => DIGITS[Math.floor(
	Buffer.from(bytes).readUInt32BE(4 * Math.floor(i / 5)) / 85 ** (4 - i % 5))
	% 85]).join("");

const envelope = (type, body, signature = EMPTY) =>
	encode([1, type, key.publicKey, body, signature]);

// Send a request, and return the fields of its answer.
async function ask(type, ...fields) {
	const request = randomBytes(8);
	const timedOut = () =>
		must(false, "no response: check the endpoint, the keys and the node's log");
	await socket.send([request, envelope(type, encode(fields))]).catch(timedOut);
	const [answered, answer] = await socket.receive().catch(timedOut);
	const [, kind, , data] = decode(answer), body = decode(data);
	must(kind !== REFUSED, `refused: ${body[0]}: ${body[1]}`);
	must(same(answered, request), "this is another answer");
	return body;
}

must(process.argv.length === 7,
	"usage: client.mjs REQUEST NODE NETWORK KEY_FILE START");
await sodium.ready;
const [endpoint, ...words] = process.argv.slice(2);
for (const text of words.slice(0, 2))
	must(/^[0-9a-f]{64}$/i.test(text),
		`invalid key or network id ${text}: expected 64 hexadecimal digits`);
const node = Buffer.from(words[0], "hex"), network = Buffer.from(words[1], "hex");
const [, seed] = /^seed (.{64})$/m.exec(readFileSync(words[2], "ascii"));
const start = Number(words[3]);
const key = sodium.crypto_sign_seed_keypair(Buffer.from(seed, "hex"));

const curve = sodium.crypto_sign_ed25519_pk_to_curve25519;
const socket = new Dealer({
	// With IPV6, libzmq would ignore the IPv4 address of a name that has both kinds.
	ipv6: endpoint.includes("["),
	linger: 0, receiveHighWaterMark: 0, maxMessageSize: 65569,
	heartbeatInterval: 2000, heartbeatTimeout: 6000, handshakeInterval: 10000,
	sendTimeout: 15000, receiveTimeout: 15000, // longer than the handshake
	curveServerKey: z85(curve(node)), curvePublicKey: z85(curve(key.publicKey)),
	curveSecretKey: z85(sodium.crypto_sign_ed25519_sk_to_curve25519(
		key.privateKey)) });
try {
	socket.connect(endpoint);
} catch {
	must(false, `invalid endpoint ${endpoint}: expected tcp://HOST:PORT`);
}

const hello = await ask(HELLO, 6, "client.mjs", [], network,
	key.publicKey);
must(same(hello[3], network) && same(hello[4], node),
	"this is another network or node");
const [name, , release, , , , [[chain]]] = await ask(STATUS_QUERY, 0);

const aircraft = randomBytes(16).toString("hex").toUpperCase(); // a pseudonym
const reserve = encode(["haneda", "A", start, start + 300000, aircraft,
	0, 0, 0, 0, "", "", EMPTY, EMPTY,
	0, 0, "", 0, 0, "", 0]); // no price is agreed to
const tx = encode([randomBytes(16), key.publicKey, Date.now() + 60000, 0,
	[[RESERVE, reserve]]]);
const signature = sodium.crypto_sign_detached(
	Buffer.concat([Buffer.from("perch/1/tx\0"), network, tx]), key.privateKey);
const reply = await ask(SUBMIT, chain, envelope(TX, tx, signature), 2);

must(reply[2] === FINAL, "the outcome is not known yet");
const [hash, refusal, operations] = decode(reply[7]);
must(same(hash, sodium.crypto_generichash(32, tx)),
	"this is the receipt of another transaction");
must(refusal === GRANTED, `the transaction was refused with code ${refusal}`);
const [code, reservation, details] = operations[0];
must(code === GRANTED, `the reservation was refused with code ${code}`);
must(decode(details)[5] === CONFIRMED, "the reservation is not firm");
console.log(`JavaScript: ${name} (${release}) has reserved a pad in block ` +
	`${reply[4]}: ${Buffer.from(reservation).toString("hex")}`);
socket.close();
