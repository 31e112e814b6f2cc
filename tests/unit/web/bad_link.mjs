// Tests the desk's topics and ports on a link that holds or loses answers.
//
// test: short
import assert from "node:assert/strict";
import {readFileSync} from "node:fs";
import test from "node:test";
import {runInNewContext} from "node:vm";

const PAGE = new URL("../../../services/web/page/", import.meta.url);
const settle = () => new Promise(setImmediate);

// Run a module with `fakes` for its imports. pass(ms) moves its clock.
function load(path, fakes) {
  const timers = new Set();
  let now = 0;
  const module = {
    ...fakes,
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
  const source = readFileSync(new URL(path, PAGE), "utf8");
  runInNewContext(source.replace(/^import .*|^export /gm, ""), module);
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
