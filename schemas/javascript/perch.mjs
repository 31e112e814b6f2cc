// javascript/perch.mjs -- a client of a Perch network. run/docs/integrating/
// clients.md shows how to use it.
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Dealer } from "zeromq";
import { Identity, check, engines, h, hex, must, openBlock, openDetails,
	openMessage, pack, refusal, rules, same, states, unhex, unpack, withIds,
} from "./messages.mjs";

export { aircraftId } from "./messages.mjs";

export { hex, states };
const TEMPORARY = ["behind", "busy", "disk_full", "full", "signers",
	"timeout", "waits"];
// Another node can have the answer. One of an earlier release refuses new types.
const ELSEWHERE = ["damaged", "expired", "io", "not_found", "type"];
const ANSWER_MS = 3000; // a server that has not answered by then is down
const HELLO_MS = 12000; // over a slow link, the first answer takes longer
const PATIENCE_MS = 60000; // then a caller gets a NoAnswer
const WAIT_MS = 1000; // how long a node waits for the next block
const VALID_MS = 300000; // a block can have a transaction so long before valid_until

// code: a word of schemas/protocol.md, section 9
export class Refused extends Error {
	constructor(code, text) {
		super(`${code}: ${text}`);
		this.code = code;
	}
}
// No server answers, or none can at present. Try again later.
export class NoAnswer extends Error {}

// Write a file durably, unless another process has written it.
function writeOnce(path, data) {
	const written = `${path}.${hex(randomBytes(4))}`;
	try {
		fs.writeFileSync(written, data);
		sync(written);
		fs.linkSync(written, path);
	} catch (error) {
		if (error.syscall !== "link") throw error;
		if (error.code !== "EEXIST") // this file system has no links
			fs.renameSync(written, path);
	} finally {
		fs.rmSync(written, { force: true });
	}
	sync(dirname(path));
}

// Wait until the disk has a file or a folder.
function sync(path) {
	const file = fs.openSync(path);
	try {
		fs.fsyncSync(file);
	} finally {
		fs.closeSync(file);
	}
}

// Return the signed bytes in a transaction's file, the encoded transaction, and
// its fields.
function readTx(path) {
	try {
		const signed = fs.readFileSync(path), { body } = unpack("envelope", signed);
		const tx = unpack("tx", body);
		check("tx", tx);
		return { signed, body, tx };
	} catch (cause) {
		throw new Error(`${path} has no valid transaction (${cause.message}); ` +
			"use another path, or restore the file", { cause });
	}
}

function readSeed(path) {
	const seed = /^seed (\w{64})$/m.exec(fs.readFileSync(path));
	must(seed, `${path} has no key, or one with a passphrase`);
	return unhex(seed[1]);
}

// Return the option ipv6 of each socket that tries to reach an endpoint. A socket
// tries one address only, so a name needs a socket for each kind.
const ipv6Options = (endpoint) =>
	/^tcp:\/\/(\[|[0-9.]+:)/.test(endpoint) ? [true] : [true, false];

// Close the sockets of a link, or all but one.
function closeLink(link, but) {
	for (const socket of link)
		if (socket !== but && link.delete(socket)) socket.close();
}

// cluster: path of a cluster.json. key: path of the key file that signs
// transactions. Without one, the client can only read.
export class Client extends Identity {
	constructor(cluster, key) {
		// TextDecoder removes the byte order mark that Windows may have added.
		const { network, engine, nodes, evaluator } = JSON.parse(
			new TextDecoder().decode(fs.readFileSync(cluster)));
		super(unhex(network), key ? readSeed(key) : randomBytes(32));
		Object.assign(this, { nodes, evaluator }); // the first node is in use
		must(engines.includes(engine),
			`${cluster}: the engine ${engine}, not one of ${engines}`);
		this.chain = engines.indexOf(engine);
		this.links = new Map(); // sets of sockets, by the key of the server
		this.waiting = new Map(); // for answers, by the id of the request
		this.sending = Promise.resolve();
		this.height = 0;
		this.helloMs = ANSWER_MS;
	}

	// ---- requests: many can wait at the same time ----

	// Send the request NAME_query, and return the answer.
	ask(name, fields = {}) {
		return this.request(`${name}_query`, fields);
	}

	// Send a request to one node after another until one answers it.
	async request(rule, fields, patienceMs = PATIENCE_MS) {
		fields = withIds(rule, fields);
		check(rule, fields);
		if ("chain" in rules[rule].fields)
			fields = { chain: this.chain, ...fields };
		const forNode = rules[rule].message < 40; // the others: for the evaluator
		let refused = 0;
		for (const end = Date.now() + patienceMs; ;) {
			const server = forNode ? this.nodes[0] : this.evaluator;
			try {
				return await this.exchange(server, rule, fields);
			} catch (error) {
				if (error instanceof NoAnswer ? Date.now() > end :
					!ELSEWHERE.includes(error.code) || !forNode ||
					++refused >= this.nodes.length) throw error;
			}
			if (server === this.nodes[0]) this.nodes.push(this.nodes.shift());
			await sleep(100);
		}
	}

	// Send one request to one server, and return the answer.
	async exchange(server, rule, fields) {
		let link = this.links.get(server.key);
		if (!link) {
			link = new Set(ipv6Options(server.request).map((ipv6) =>
				this.connect(Dealer, server.request, unhex(server.key), ipv6)));
			this.links.set(server.key, link);
			for (const socket of link) // each read ends when its socket is closed
				this.read(link, socket).catch(() => {});
			await this.exchange(server, "hello", { wire_version: 6,
				release: "perch.mjs", features: [],
				network: this.network, key: this.key });
			this.helloMs = ANSWER_MS;
		}
		const id = randomBytes(8);
		const answer = new Promise((done) => this.waiting.set(hex(id), done));
		const frames = [id, this.envelope(rule, pack(rule, fields))];
		// A socket can send one message at a time. If the link is closed, no
		// answer comes.
		this.sending = this.sending.then(() => Promise.allSettled(
			[...link].map(async (socket) => socket.send(frames))));
		const data = await Promise.race([answer, sleep(
			rule === "hello" ? this.helloMs : ANSWER_MS, null, { ref: false })]);
		this.waiting.delete(hex(id));
		if (!data) {
			closeLink(link);
			if (this.links.get(server.key) === link) this.links.delete(server.key);
			if (rule === "hello") // wait longer the next time
				this.helloMs = Math.min(2 * this.helloMs, HELLO_MS);
			throw new NoAnswer(`${server.request} does not answer, or does not ` +
				"admit this key");
		}
		const [name, message] = openMessage(data);
		if (name === "refused" && !TEMPORARY.includes(message.code))
			throw new Refused(message.code, message.text);
		if (name === "refused") throw new NoAnswer(message.text);
		if (message.as_of?.height < this.height)
			throw new NoAnswer("the evaluator lacks your last transaction");
		return message;
	}

	// Only the first socket of a link that gets an answer stays open.
	async read(link, socket) {
		for await (const [id, data] of socket) {
			if (link.has(socket)) closeLink(link, socket);
			this.waiting.get(hex(id))?.(data);
		}
	}

	// Node.js does not end before all sockets are closed.
	close() {
		for (const link of this.links.values()) closeLink(link);
		this.links.clear();
	}

	// ---- transactions ----

	// Sign operations, given as [name, fields], and return their results when
	// these are final. The signed bytes are written to the file `path` before
	// they are sent. After a NoAnswer or a crash, call this again with the same
	// path: the same bytes are sent, and take effect once.
	async submit(path, ...operations) {
		must(typeof path === "string" && path,
			`not the path of a transaction's file: "${path}"`);
		must(operations.length || fs.existsSync(path), `${path} does not exist`);
		const ops = operations.map((operation) => {
			must(Array.isArray(operation) && operation.length === 2,
				`an operation is [name, fields], not ${operation}`);
			const [name, given] = operation, fields = withIds(`op_${name}`, given);
			check(`op_${name}`, fields);
			return { kind: rules[`op_${name}`].op,
				body: pack(`op_${name}`, fields) };
		});
		if (!fs.existsSync(path)) {
			const tx = { id: randomBytes(16), wallet: this.key, ops,
				valid_until: Date.now() + 60000 };
			check("tx", tx);
			const signed = this.envelope("tx", pack("tx", tx));
			check("submit", { tx: signed });
			writeOnce(path, signed);
		}
		const { signed, body, tx } = readTx(path);
		must(!ops.length || same(pack("tx", { ...tx, ops }), body),
			`${path} has another transaction; use another path for this one`);
		const end = Date.now() + PATIENCE_MS;
		let reply = await this.decide(signed, tx, PATIENCE_MS);
		while (reply.status < 3) { // not final
			if (Date.now() > end) throw new NoAnswer("the outcome is not known yet");
			await sleep(200);
			reply = await this.decide(signed, tx, end - Date.now());
		}
		const receipt = unpack("receipt", reply.receipt);
		must(same(receipt.tx, h(body)), "the receipt of another transaction");
		this.height = Math.max(this.height, reply.height);
		if (receipt.code)
			throw new Refused(refusal(receipt.code), "the whole transaction");
		return receipt.ops.map((op) => ({ ...op, code: refusal(op.code),
			details: openDetails(op.details) }));
	}

	// Submit a transaction, and return its status. That is not final yet if somebody
	// else has sent the same bytes: then a node answers the earlier request at
	// once. A refusal is final only if no node has the transaction, and if it
	// cannot get into a block any more.
	async decide(signed, { wallet, id, valid_until }, patienceMs) {
		let refused = new Refused("expired", "no block has the transaction");
		try {
			const reply = await this.request("submit", { tx: signed, wait: 2 },
				patienceMs);
			if (reply.status > 0 || reply.as_of_time < valid_until) return reply;
		} catch (error) {
			if (!(error instanceof Refused)) throw error;
			must(error.code !== "not_found",
				"the transaction is in a block that no node has any more");
			refused = error;
		}
		const reply = await this.find({ wallet, id, valid_until });
		if (reply.status > 0) return reply;
		const expired = refused.code === "expired";
		if (expired && reply.as_of_time < valid_until)
			throw new NoAnswer("the outcome is not known yet");
		if (reply.since >= valid_until - VALID_MS || expired && !reply.since)
			throw new NoAnswer("an old block may have the transaction, and " +
				"no node that answers has all old blocks");
		throw refused;
	}

	// Ask one node after another what became of a transaction, until one has it,
	// or has searched all blocks that can have it.
	async find({ wallet, id, valid_until }) {
		for (let left = this.nodes.length; ; left--) {
			const reply = await this.ask("tx", { wallet, id });
			if (reply.status > 0 || left === 1 ||
				reply.since > 0 && reply.since < valid_until - VALID_MS) return reply;
			this.nodes.push(this.nodes.shift());
		}
	}

	// ---- blocks ----

	// Yield all final blocks from a height on, in order, for ever. parent: the
	// hash of the block before, to check that the first one follows it.
	async *blocks(height = 1, parent = height === 1 ? this.network : null) {
		for (;;) {
			const answer = await this.request("next_query", // the node waits
				{ from: height, blocks_max: 256, wait: WAIT_MS }, Infinity);
			for (const data of answer.blocks) {
				const block = openBlock(this.network, data);
				must(block.height === height && (!parent ||
					same(block.parent, parent)), "another chain");
				height++;
				parent = block.hash;
				yield block;
			}
			// Is this node cut off from the others? Then it refuses, and another
			// one is used next.
			if (!answer.blocks.length)
				await this.request("head_query", { fresh: 1 }, Infinity);
		}
	}
}
