// javascript/messages.mjs -- encodes, signs and verifies messages.
//
// schemas/protocol.md describes them in the sections 2, 3, 4 and 8. A message is
// an object here. On the wire it is an array, without names.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { decode, encode } from "@msgpack/msgpack";
import * as zmq from "zeromq";

// Node.js 18, which Debian 12 has, cannot import this module.
const sodium = createRequire(import.meta.url)("libsodium-wrappers");
await sodium.ready;
export const { refusals, states, rules, engines } = JSON.parse(readFileSync(
	new URL("../messages.json", import.meta.url)));
const names = {}, details = {};
for (const [name, { message, fields }] of Object.entries(rules)) {
	names[message] = name;
	const types = Object.values(fields);
	if (name.startsWith("detail_")) // these two facts tell them apart
		details[[types.length, typeof types[0] !== "string"]] = name;
}
const EMPTY = { uint: 0, text: "", bytes: new Uint8Array() };
const empty = (of) => typeof of === "string" ? EMPTY[of] : [];
export const hex = sodium.to_hex, unhex = sodium.from_hex;
export const same = (a, b) => Buffer.compare(a, b) === 0;
export const h = (...parts) =>
	sodium.crypto_generichash(32, Buffer.concat(parts));

export function must(condition, text) {
	if (!condition) throw new Error(text);
}

// Convert an aircraft's id to the ledger's form (protocol.md, section 2).
export function aircraftId(text) {
	const given = text.replace(/[\uff01-\uff5e]/g,
		(c) => String.fromCharCode(c.charCodeAt(0) - 0xfee0))
		.replace(/[-._ \0\t-\r\xa0\u2010-\u2015\u2212\u3000\u30fc]/g, "");
	must(text === "" || /^[0-9A-Za-z]{1,32}$/.test(given), `aircraft: ${
		JSON.stringify(text).slice(0, 60)}, not 1 to 32 letters A to Z and digits`);

	const bare = given.toUpperCase().replace(/^JA(?=JU.{10}$)/, "");
	const serial = bare.replaceAll("O", "0").replaceAll("I", "1");
	return bare.length > 5 &&
		serial[4] === (bare.length - 5).toString(16).toUpperCase() ? serial : bare;
}

// Convert the aircraft's id in an operation or a query. A controller's report
// keeps a text that is no id, because it must be sent.
export function withIds(rule, fields) {
	for (const name of ["aircraft", "on_pad"]) {
		try {
			if (typeof fields?.[name] === "string")
				fields = { ...fields, [name]: aircraftId(fields[name]) };
		} catch (error) {
			if (!rules[rule]?.reports_aircraft) throw error;
		}
	}
	return fields;
}

const TYPES = {
	uint: [Number.isInteger, "an integer: see Math.round() and Number()", ""],
	text: [(value) => typeof value === "string", "a string", " bytes"],
	bytes: [(value) => value instanceof Uint8Array,
		"a Uint8Array: see Buffer.from(digits, \"hex\")", " bytes"],
	list: [Array.isArray, "an array", " fields"],
	rule: [(value) => Object(value) === value && !Array.isArray(value),
		"an object", " fields"],
};
const typeOf = (kind) => typeof kind === "string" ? kind :
	Array.isArray(kind) ? "list" : "rule";

// Throw an error that names a field with a wrong type or size.
export function check(rule, fields) {
	must(rule in rules, `schemas/messages.md has no message ${rule}`);
	checkValue(rule, rules[rule].fields, rules[rule].limits, fields);
}

function checkValue(name, kind, limits, value) {
	const type = typeOf(kind), [isRight, word, unit] = TYPES[type];
	must(isRight(value), `${name}: the ${typeof value} ${
		String(value).slice(0, 60)}, not ${word}`);
	if (type === "rule") {
		refuseUnknown(kind, value);
		for (const [each, of] of Object.entries(kind))
			checkValue(each, of, limits[each],
				each in value ? value[each] : empty(of));
		return;
	}
	must(type !== "text" || !/\p{Surrogate}/u.test(value),
		`${name}: ${JSON.stringify(value).slice(0, 60)} has half a character ` +
		"(a lone surrogate)");
	const size = type === "uint" ? value : type === "text" ?
		Buffer.byteLength(value) : value.length;
	const [least, most, ofItems] = limits;
	must(size >= least && size <= most, `${name}: ${size}${unit}, not ${
		least === most ? most : `${least} to ${most}`}`);
	if (type === "list")
		for (const each of value) checkValue(name, kind[0], ofItems, each);
}

function refuseUnknown(kind, value) {
	for (const name of Object.keys(value))
		must(name in kind, `no field ${name}, only ${Object.keys(kind)}`);
}

function toArray(kind, value) {
	if (typeof kind === "string") return value;
	if (Array.isArray(kind)) return value.map((each) => toArray(kind[0], each));
	refuseUnknown(kind, value);
	return Object.entries(kind).map(([name, of]) =>
		toArray(of, value[name] ?? empty(of)));
}

// An earlier release leaves the newest fields out: they are 0 or empty. The
// same is true for the last field of a short rule.
function toObject(kind, value) {
	if (typeof kind === "string") return value;
	if (Array.isArray(kind)) return value.map((each) => toObject(kind[0], each));
	return Object.fromEntries(Object.entries(kind).map(([name, of], i) =>
		[name, i < value.length ? toObject(of, value[i]) : empty(of)]));
}

// Encode a message. Fields that are left out are 0 or empty.
export function pack(rule, fields) {
	const array = toArray(rules[rule].fields, fields);
	if (rules[rule].short && array.at(-1) === 0) array.pop();
	return encode(array);
}

export const unpack = (rule, data) =>
	toObject(rules[rule].fields, decode(data));

// Return the name and the fields of the message in an envelope.
export function openMessage(data) {
	const { type, body } = unpack("envelope", data);
	return [names[type], unpack(names[type], body)];
}

// Return the word of a refusal. A later release can have more of them.
export const refusal = (code) => refusals[code] ?? "unknown";

// Decode the details in the result of an operation.
export const openDetails = (data) =>
	data.length ? unpack(details[[data[0] & 15, data[1] >> 4 === 9]], data) : null;

const signedBytes = (name, network, body) =>
	Buffer.concat([Buffer.from(`perch/1/${name}\0`), network, body]);

const LETTERS = "0123456789abcdefghijklmnopqrstuvwxyz" +
	"ABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";

function z85(key) {
	let text = "";
	for (let i = 0; i < 32; i += 4)
		for (let power = 85 ** 4; power >= 1; power /= 85)
			text += LETTERS[Math.floor(
				Buffer.from(key).readUInt32BE(i) / power) % 85];
	return text;
}

// A key pair in a network. It signs, and authenticates connections.
export class Identity {
	constructor(network, seed) {
		this.network = network;
		this.pair = sodium.crypto_sign_seed_keypair(seed);
		this.key = this.pair.publicKey;
	}

	envelope(name, body) {
		const { message, signed } = rules[name];
		return pack("envelope", { version: 1, type: message, sender: this.key,
			body, signature: signed && sodium.crypto_sign_detached(
				signedBytes(name, this.network, body), this.pair.privateKey) });
	}

	// Connect a socket. Only the server with this key can answer. ipv6: use the
	// IPv6 address of a host that has one.
	connect(Kind, endpoint, server, ipv6 = true) {
		const curve = sodium.crypto_sign_ed25519_pk_to_curve25519;
		const socket = new Kind({
			ipv6, linger: 0, maxMessageSize: 65569, handshakeInterval: 10000,
			heartbeatInterval: 2000, heartbeatTimeout: 6000,
			receiveHighWaterMark: Kind === zmq.Dealer ? 0 : 1000,
			curvePublicKey: z85(curve(this.key)),
			curveSecretKey: z85(sodium.crypto_sign_ed25519_sk_to_curve25519(
				this.pair.privateKey)),
			curveServerKey: z85(curve(server)) });
		socket.connect(endpoint);
		return socket;
	}
}

function merkleRoot(items) {
	let nodes = items.map((item) => h(Buffer.of(0), item));
	while (nodes.length > 1) // the last one of an odd number moves up as it is
		nodes = nodes.flatMap((node, i) => i % 2 ? [] : [i + 1 < nodes.length ?
			h(Buffer.of(1), node, nodes[i + 1]) : node]);
	return nodes[0] ?? h();
}

// Verify that a block has all that its proposer has signed. Return the fields
// of the block and of its header.
export function openBlock(network, data) {
	const block = unpack("block", data), header = unpack("header", block.header);
	must(sodium.crypto_sign_verify_detached(block.signature, signedBytes(
		"block", network, block.header), header.proposer), "a forged block");
	must(same(merkleRoot(block.txs), header.tx_root) &&
		same(merkleRoot(block.receipts), header.receipt_root),
		"a block with other content");
	return { ...block, ...header, hash: h(block.header) };
}
