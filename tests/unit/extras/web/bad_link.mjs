// Tests the desk on a link that holds or loses answers, and on a ledger that
// loses blocks.
//
// test: ci
import assert from "node:assert/strict";
import {readFileSync} from "node:fs";
import test from "node:test";
import {runInNewContext} from "node:vm";

const PAGE = new URL("../../../../services/extras/web/page/", import.meta.url);
const settle = () => new Promise(setImmediate);

// Run modules with `fakes` for their other imports. pass(ms) moves their clock.
function load(paths, fakes) {
  const timers = new Set();
  let now = 0;
  const module = {
    ...fakes,
    Date: {now: () => now},
    performance: {now: () => now},
    clearTimeout: (timer) => timers.delete(timer),
    setTimeout: (run, ms) => [...timers.add({run, at: now + ms})].at(-1),
    async pass(ms) {
      await settle();
      for (const end = now + ms; now < end; await settle()) {
        now += 100;
        for (const timer of timers)
          if (timer.at <= now && timers.delete(timer)) timer.run();
      }
    },
  };
  const source = [paths]
    .flat()
    .map((path) => readFileSync(new URL(path, PAGE), "utf8"))
    .join("");
  const outside = /^import [^;]*;|^export |, import\.meta\.url/gm;
  runInNewContext(source.replace(outside, ""), module);
  return module;
}

test("requests replace a stream that a proxy holds back", async () => {
  const final = {voters_up: 3, signatures_needed: 2};
  const last = {};
  let requests = 0;
  let answer = async () => ({network: {id: "n"}, now: ++requests, final});
  const {join, pass} = load("common/topics.js", {
    self: {},
    URL,
    API: "http://perch.example/",
    get: () => answer(),
    queryText: String,
    reason: () => "",
    EventSource: class extends EventTarget {
      close() {}
    },
  });
  const tab = {postMessage: ([type, data]) => (last[type] = data)};
  join(tab);
  tab.onmessage({data: ["port/a"]});

  await pass(20000);
  assert.equal(last.link, undefined);
  assert.equal(last.heartbeat.working, true);

  const version = last.versions.get("port/a");
  final.voters_up = 1;
  await pass(5000);
  assert.notEqual(last.versions.get("port/a"), version);
  assert.equal(last.heartbeat.working, false);

  answer = () => Promise.reject(new Error());
  await pass(5000);
  assert.equal(last.link, "");
});

test("requests replace a stream that the server refuses", async () => {
  const final = {voters_up: 3, signatures_needed: 2};
  const messages = [];
  const count = (wanted) => messages.filter((type) => type === wanted).length;
  let source,
    isFull = true,
    answer = async () => ({network: {id: "n"}, now: 1, final});
  const {join, pass} = load("common/topics.js", {
    self: {},
    URL,
    API: "http://perch.example/",
    get: () => answer(),
    queryText: String,
    reason: () => "",
    EventSource: class extends EventTarget {
      constructor() {
        super();
        source = this;
        setImmediate(() => (isFull ? this.onerror() : this.onopen()));
      }
      close() {
        this.isClosed = true;
      }
    },
  });
  join({postMessage: ([type]) => messages.push(type)});

  await pass(500);
  assert.equal(count("heartbeat"), 1);
  await pass(9500);
  assert.deepEqual([count("link"), count("heartbeat")], [0, 3]);
  assert(source.isClosed);

  isFull = false;
  await pass(4500);
  assert(!source.isClosed);

  answer = () => Promise.reject(new Error());
  await pass(5000);
  assert(count("link") > 0);
});

test("a failed load keeps a pad's warning, and is repeated", async () => {
  const port = {readiness: "ready", pads: [{blocked: true}]};
  let report, isLost;
  const {followPorts, pass} = load("desk/port_list.js", {
    loadPort: async () => (isLost ? Promise.reject(new Error()) : port),
    watchTopics(take) {
      report = take;
      return () => {};
    },
  });
  const {ports, need} = followPorts({isOnline: true}, () => {});
  need(["a"]);
  await pass(0);

  isLost = true;
  report(["port/a"]);
  await pass(0);
  assert.deepEqual({...ports.get("a")}, {...port, readiness: "unknown"});

  isLost = false;
  await pass(5000);
  assert.equal(ports.get("a"), port);
});

test("an answer from an older block counts only after a restore", async () => {
  const seen = [];
  let block;
  const page = load("desk/answers.js", {
    get: async () => ({
      flight: {reservation: "r"},
      as_of: {height: block.height},
      age: block.age,
      started: block.started,
      uptime: page.Date.now(),
      now: page.Date.now(),
    }),
    wait: (ms) => new Promise((done) => page.setTimeout(done, ms)),
    failure: (code) => ({code}),
    listenAlone() {},
  });
  // Each call follows the reservation anew, as a page does after a sleep.
  async function hear(height, age, started, ms) {
    const stop = new AbortController();
    block = {height, age, started};
    seen.length = 0;
    page.followAwake({ledger: {renewMembers: async () => {}}}, "r", {
      signal: stop.signal,
      take: ({as_of}) => seen.push(as_of.height),
      fail: ({code}) => seen.push(code),
    });
    await page.pass(ms);
    stop.abort();
    return [...new Set(seen)];
  }

  assert.deepEqual(await hear(20, 0, 1, 1000), [20]);
  assert.deepEqual(await hear(19, 0, 2, 2000), ["behind"]);
  assert.deepEqual(await hear(5, null, 3, 20000), ["behind"]);
  assert.deepEqual(await hear(5, 60000, 3, 1000), ["behind"]);
  assert.deepEqual(await hear(20, null, 3, 1000), [20]);

  // The nodes confirm the lower block.
  assert.deepEqual(await hear(9, 0, 4, 1000), [9]);
  assert.deepEqual(await hear(8, null, 5, 1000), ["behind"]);
});

// A landing's page. Its request is granted in block 10, and cleared in block 11.
function openLanding() {
  const stored = {};
  const place = {port: "a", pad: "A", aircraft: "JA1", reservation: "r"};
  const fields = {...place, movement: 2};
  let note, follower;
  const now = () => page.Date.now();
  const page = load(
    ["desk/answers.js", "desk/requests.js", "desk/clearance.js"],
    {
      AbortController,
      navigator: {onLine: true},
      DAY: 86400000,
      VALID_MS: 120000,
      CLOCK_MS: 5000,
      HOUR: 0,
      RENEWAL_NOTE: "renewal",
      hex: String,
      unhex: String,
      recall: (_, name) => stored[name] ?? null,
      remember: (_, name, text) => (stored[name] = text),
      followPorts: () => ({need() {}, ports: new Map()}),
      padTrouble: () => null,
      owns: () => true,
      causeOf: () => "granted",
      canTakeOff: () => false,
      signedTakeOffs: () => [],
      possibleStarts: () => [],
      whyFailed: () => null,
      whyWaiting: () => ({reason: "waiting"}),
    },
  );
  const verifier = {
    makeClearance: (time) => time,
    checkClearance: (time) => ({
      verdict: "valid",
      clearance: {
        ...fields,
        is_clearance: true,
        nonce: "1",
        height: 11,
        version: 3,
        until: time + 60000,
      },
    }),
  };
  const desk = {
    isOnline: true,
    party: {key: {hex: "k"}},
    outbox: {
      ready: Promise.resolve(),
      entries: () => [],
      watch: (watcher) => (note = watcher),
    },
    ledger: {
      verifier: () => verifier,
      loaded: () => verifier,
      block: async () => ({time: now(), certified: now()}),
    },
  };
  page.followAnswers = (_, id, given) => (follower = given);
  page.watchRequests(desk, {watch() {}});
  const followed = page.followClearance(desk, "r", () => {});
  const row = {...place, movement: "arrival", reassigned_in: 0, start: 0};
  const rows = {
    9: {state: "confirmed", nonce: 0, asked: 0, asked_in: 0},
    10: {state: "confirmed", nonce: 1, asked: 1, asked_in: 10},
    11: {state: "cleared", nonce: 1, asked: 0, asked_in: 10, cleared_in: 11},
    12: {state: "confirmed", nonce: 1, asked: 1, asked_in: 8},
  };
  return {
    ...followed,
    pass: page.pass,
    ask: () =>
      note({
        id: now(),
        at: now(),
        wallet: "k",
        state: "granted",
        height: 10,
        ops: [{name: "request_clearance", fields}],
        receipt: {ops: [{code: "granted", details: {version: 2}}]},
      }),
    // Return the verdict for a state that the nodes have confirmed `age` ms ago.
    async hear(height, age = 0, more = {}) {
      const made = {wall: now()};
      const flight = {...row, ...rows[height], ...more};
      follower.take({
        flight,
        as_of: {height},
        age,
        now: now(),
        made,
        came: made,
      });
      followed.verdict();
      await settle();
      return followed.verdict();
    },
  };
}

test("a server that is behind ends no request", async () => {
  const {ask, hear, pass, mayAsk} = openLanding();
  await pass(100);
  await ask();
  await pass(4000);
  assert.equal((await hear(9)).reason, "sending");
  await pass(20000);
  await hear(9, 24000);
  await hear(9, null);
  assert(!mayAsk());
  assert.equal((await hear(11)).reason, "cleared");
});

test("a pilot can repeat a request that a restore has lost", async () => {
  const {ask, hear, pass, mayAsk, code} = openLanding();
  await pass(100);
  await ask();
  assert.equal((await hear(11)).left, 60000);

  await pass(20000);
  assert.equal((await hear(9)).reason, "unasked");
  assert(mayAsk());
  assert.equal(code({reason: "unheard"}), undefined);

  // The heights repeat, but the lost clearance does not count.
  await ask();
  assert.equal((await hear(11)).left, 60000);
});

test("an older request in a later state shows the loss, too", async () => {
  const {ask, hear, pass, mayAsk} = openLanding();
  await pass(100);
  await ask();
  assert.equal((await hear(12)).reason, "other_asked");
  assert(mayAsk());
});

test("a block that a restore has lost leaves the cache", async () => {
  let time = 1;
  const {openLedger, pass} = load("desk/ledger.js", {
    URL: class {},
    hex: String,
    loadBytes: async () => [],
    readAll: async () => [],
    put: async () => {},
    unpack: () => ({txs: []}),
    unpackEach: () => [],
    loadVerifier: () => ({
      hash: String,
      setGenesis: () => ({}),
      openCertified: () => ({height: 10, time}),
    }),
  });
  const {block} = openLedger();
  await block(10);
  time = 2;
  assert.equal((await block(10)).time, 1);
  await pass(10000);
  assert.equal((await block(10)).time, 2);
});

test("a lost clearance has no QR code, also if its request remains", async () => {
  const {ask, hear, pass, code} = openLanding();
  await pass(100);
  await ask();
  await hear(11);
  await hear(10); // a server that is behind
  assert(code({reason: "unheard"}));

  await pass(20000);
  assert.equal((await hear(10)).reason, "waiting");
  assert.equal(code({reason: "unheard"}), undefined);
});

test("a new clearance at the height of a lost one has its own proof", async () => {
  const {ask, hear, pass, code} = openLanding();
  await pass(100);
  await ask();
  await hear(11);
  await pass(20000);
  const verdict = await hear(11, 0, {until: 80100});
  assert.deepEqual([verdict.left, code(verdict).until], [60000, 80100]);
});
