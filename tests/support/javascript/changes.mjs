// support/javascript/changes.mjs -- tests of reservation() and changes().
import assert from "node:assert/strict";
import {once} from "node:events";
import test from "node:test";
import {NoAnswer, Refused} from "perch-client";
import {
  MINUTE,
  clientOf,
  honest,
  nodes,
  reserveOp,
  slotAt,
  take,
  tamper,
} from "./world.mjs";

const CONFIRMED = 2,
  PREEMPTED = 12,
  OP_CANCEL = 3;
const brief = ({reservation, state, cause}) => [reservation, state, cause];
const next = async (stream, count = 1) =>
  (await take(stream, count)).map(brief);
const book = async (client, slot, more) =>
  (await client.submit([reserveOp(slot, more)]))[0].reservation;
const displace = (t, slot) => book(clientOf(t, "bob"), slot, {tier: 2});

/** The evaluator at the usual address edits each history. Return an honest address. */
function lieInHistory(t, lie) {
  tamper(t, (rule, {transitions}, {request}) => {
    if (rule === "history_query" && honest.endsWith(request)) lie(transitions);
  });
  return honest.replace("127.0.0.1", "localhost");
}

test("a request and a displaced flight are reported", async (t) => {
  const alice = clientOf(t, "alice"),
    bob = clientOf(t, "bob");
  const place = (port) => ({port, pad: "A", start: slotAt(port).start});
  const {departure, arrival} = await alice.fly({
    aircraft: "JA01",
    slotMs: MINUTE,
    departure: place("haneda"),
    arrival: place("naha"),
  });
  assert.deepEqual(await alice.reservation(arrival.id), arrival);
  const own = await alice.changes(),
    port = await bob.changes({port: "naha"});
  const both = await alice.changes({port: "naha", company: bob.key});

  await alice.requestClearance(arrival, {validMs: MINUTE});
  for (const stream of [own, port]) {
    const [{kind, reservation, movement, proved}] = await take(stream, 1);
    assert.deepEqual(
      [kind, reservation, movement, proved],
      ["requested", arrival.id, "arrival", true],
    );
  }

  const won = [(await displace(t, arrival)).id, "confirmed", "reserve"];
  const lost = [arrival, departure].map(({id}) => [id, "preempted", "reserve"]);
  const events = await take(own, 2),
    [{height}] = events;
  assert.deepEqual(new Set(events.map(brief)), new Set(lost));
  assert(events.every(({proved}) => proved));
  assert.equal((await alice.reservation(departure)).state, "preempted");
  assert.deepEqual(await next(port, 2), [lost[0], won]);
  assert.deepEqual(await next(both), [won]);
  assert.deepEqual(
    await take(await bob.changes({company: alice.key, height}), 2),
    events.map((each) => ({...each, proved: false})), // it never sees them live
  );

  const waiting = own.next();
  alice.close();
  assert((await waiting).done);
});

test("a wrong subject is named", async (t) => {
  const naha = clientOf(t, "naha");
  await assert.rejects(naha.reservation("00".repeat(16)), {code: "not_found"});
  await assert.rejects(naha.changes({port: "x"}), {code: "not_found"});
  await assert.rejects(naha.changes(), /no operator has this key/);
  await assert.rejects(naha.changes({company: "alice"}), /company: not a key/);
});

test("a diversion and a closure are reported", async (t) => {
  const alice = clientOf(t, "alice");
  const made = await book(alice, slotAt("naha"), {
    alternate_port: "haneda",
    alternate_pad: "A",
  });
  const streams = [await alice.changes(), await alice.changes({port: "naha"})];
  await displace(t, made);
  const [live] = await take(streams[1], 1);
  const resumed = await alice.changes({port: "naha", height: live.height});
  for (const [{reservation, port}] of [
    [live],
    await take(streams[0], 1),
    await take(resumed, 1),
  ])
    assert.deepEqual([reservation, port], [made.id, "haneda"]);

  await clientOf(t, "haneda").submit([
    [
      "close_pad",
      {port: "haneda", pad: "A", from: +made.start, until: +made.end},
    ],
  ]);
  assert.deepEqual(await next(streams[0]), [[made.id, "revoked", "close_pad"]]);
});

test("a stream reads no blocks of others", async (t) => {
  const alice = clientOf(t, "alice"),
    rules = new Set();
  const streams = [await alice.changes(), await alice.changes({port: "naha"})];
  tamper(t, (rule) => rules.add(rule));

  for (let i = 0; i < 2; i++) {
    await book(clientOf(t, "bob"), slotAt("haneda"));
    const {id} = await book(alice, slotAt("naha"));
    for (const stream of streams)
      assert.deepEqual(await next(stream), [[id, "confirmed", "reserve"]]);
  }
  assert(rules.has("feed_query") && !rules.has("next_query"));
});

function refuseType() {
  throw new Refused("type", "");
}

// The number of nodes that lie, and the lie. Only its block shows a request.
const FALSE_FEEDS = {
  omitsABlock: [1, ({blocks}) => blocks.shift()],
  forgesABlock: [
    1,
    ({blocks}) => blocks.forEach((each) => (each[each.length - 1] ^= 1)),
  ],
  repeatsABlock: [1, ({blocks}) => blocks.unshift(...blocks.slice(-1))],
  staysBehind: [
    1,
    (feed) => Object.assign(feed, {next: feed.from, blocks: []}),
  ],
  skipsAhead: [3, (feed) => Object.assign(feed, {from: feed.next, blocks: []})],
  someHaveNoFeed: [2, refuseType],
  noneHasAFeed: [3, refuseType],
};
for (const [title, [liars, lie]] of Object.entries(FALSE_FEEDS))
  test(`a false feed hides no request: ${title}`, async (t) => {
    const alice = clientOf(t, "alice"),
      names = nodes.slice(0, liars).map(({name}) => name);
    const made = await book(alice, slotAt("naha"), {
      aircraft: "JA03",
      movement: 2,
    });
    const stream = await alice.changes({port: "naha"});
    await alice.requestClearance(made, {validMs: MINUTE});
    await alice.cancel(made);

    tamper(t, (rule, feed, {name}) => {
      if (rule === "feed_query" && names.includes(name)) lie(feed);
    });
    for (const cause of ["request_clearance", "cancel"])
      assert.equal((await stream.next()).value.cause, cause);
  });

test("a feed does not continue from another parent", async (t) => {
  const alice = clientOf(t, "alice"),
    stream = await alice.changes({port: "naha"});
  await book(alice, slotAt("naha"));
  await stream.next();
  await book(alice, slotAt("haneda"));
  await book(alice, slotAt("naha"));

  let hasReadAll = false;
  tamper(t, (rule, {headers}) => {
    if (rule === "headers_query") headers[0].header[50] ^= 1;
    hasReadAll ||= rule === "next_query";
  });
  await stream.next();
  assert(hasReadAll);
});

const LIES = {
  hides: (all) =>
    all.splice(0, all.length, ...all.filter(({from}) => from === 0)),
  keepsAlive: (all) =>
    all.forEach((each) => (each.to = each.reservation.state = CONFIRMED)),
  blames: (all) => all.forEach((each) => (each.cause = OP_CANCEL)),
};
for (const [name, lie] of Object.entries(LIES))
  for (const port of [undefined, "naha"])
    test(`a false history is noticed: ${name}, ${port ?? "own"}`, async (t) => {
      const alone = clientOf(t, "alice"),
        made = await book(alone, slotAt("naha"));
      const evaluator = [honest, lieInHistory(t, lie)];
      const deceived = await alone.changes({port});
      const spared = await clientOf(t, "alice", {evaluator}).changes({port});
      await displace(t, made);

      await assert.rejects(deceived.next(), {name: "Unproved"});
      assert.deepEqual(await next(spared), [[made.id, "preempted", "reserve"]]);
      if (lie !== LIES.blames)
        await assert.rejects(alone.reservation(made), {name: "Unproved"});
    });

test("an end at another port cannot be invented", async (t) => {
  const alice = clientOf(t, "alice"),
    made = await book(alice, slotAt("naha"));
  lieInHistory(t, (all) => {
    for (const {reservation} of all)
      Object.assign(reservation, {state: PREEMPTED, port: "haneda"});
  });
  assert.deepEqual(await alice.reservation(made.id), made);
});

test("a start at the end of time causes a failover", async (t) => {
  const spare = lieInHistory(t, (all) => {
    for (const {reservation} of all) reservation.start = 4102444800000;
  });
  const alice = clientOf(t, "alice", {evaluator: [honest, spare]}),
    made = await book(alice, slotAt("naha"));
  assert.deepEqual(await alice.reservation(made.id), made);
});

test("a booking cannot be moved to a port that lacks it", async (t) => {
  const bob = clientOf(t, "bob");
  const stream = await bob.changes();
  await book(bob, slotAt("haneda"));
  lieInHistory(t, (all) => {
    for (const each of all) {
      each.to = each.reservation.state = PREEMPTED;
      each.reservation.port = "naha";
    }
  });
  await assert.rejects(stream.next(), {name: "Unproved"});
});

test("a false owner hides no displacement", async (t) => {
  const alice = clientOf(t, "alice"),
    older = await book(alice, slotAt("naha"));
  const stream = await alice.changes({port: "naha", company: alice.key});
  lieInHistory(t, (all) => {
    for (const {reservation} of all)
      reservation.operator_key = Buffer.alloc(32);
  });
  const newer = await book(alice, slotAt("naha"));
  await displace(t, older);
  await displace(t, newer);
  await book(alice, slotAt("naha")); // so a deceived stream does not wait

  for (const expected of [
    [newer.id, "confirmed", "reserve"],
    [older.id, "preempted", "reserve"],
    [newer.id, "preempted", "reserve"],
  ])
    assert.deepEqual(await next(stream), [expected]);
});

test("an end is proved only where the reservation was live", async (t) => {
  const alice = clientOf(t, "alice"),
    elsewhere = await book(alice, slotAt("haneda"));
  const stream = await alice.changes({port: "naha"});
  const made = await book(alice, slotAt("naha"));
  await alice.cancel(made);
  lieInHistory(t, (all) => {
    const last = all.at(-1),
      id = Buffer.from(elsewhere.id, "hex");
    all.push({...last, reservation: {...last.reservation, id}});
  });
  const [, real, invented] = await take(stream, 3);
  assert.deepEqual(
    [real.reservation, real.proved, invented.reservation, invented.proved],
    [made.id, true, elsewhere.id, false],
  );
});

test("a stream outlasts one refusal", async (t) => {
  const evaluator = [honest, honest.replace("127.0.0.1", "localhost")];
  const alice = clientOf(t, "alice", {evaluator}),
    stream = await alice.changes({port: "naha"});
  const {id} = await book(alice, slotAt("naha"));
  await alice.reservation(id); // the evaluator has the block
  let answers = 0;
  tamper(t, (rule, answer, {request}) => {
    if (honest.endsWith(request) && rule === "history_query")
      throw new Refused("not_found", "a gap");
    if (rule === "history_query" && answers++ === 0) answer.as_of.height = 0;
  });
  assert.deepEqual(await next(stream), [[id, "confirmed", "reserve"]]);
});

test("a short-lived booking cannot be hidden", async (t) => {
  lieInHistory(t, (all) => all.splice(0));
  const alice = clientOf(t, "alice"),
    stream = await alice.changes();
  await alice.cancel(await book(alice, slotAt("naha")));
  await assert.rejects(stream.next(), /lacks a booking/);
});

test("an expiry is reported while one node is lost and one lies", async (t) => {
  const same = Number.MAX_SAFE_INTEGER;
  await clientOf(t, "authority").submit([
    [
      "set_port",
      {
        port: "naha",
        hold: 1000,
        lead: same,
        before: same,
        after: same,
        duration: same,
        no_show: same,
      },
    ],
  ]);
  const alice = clientOf(t, "alice"),
    stream = await alice.changes();
  tamper(t, (rule, answer, {name}) => {
    if (name === nodes[0].name) throw new NoAnswer("lost");
    if (name === nodes[1].name && rule.match(/^(next|feed)_/))
      answer.blocks.shift();
  });
  const {id} = await book(alice, slotAt("naha"));
  assert.deepEqual(await next(stream, 2), [
    [id, "held", "reserve"],
    [id, "expired", "time"],
  ]);
});

for (const method of ["blocks", "changes"])
  test(`${method}() reports a height above the chain`, async (t) => {
    const warned = once(process, "warning");
    const stream = await clientOf(t, "alice")[method]({height: 9000});
    stream.next(); // ends when the client is closed
    const [{message}] = await warned;
    assert.match(message, /waits for block 9000, but the newest/);
  });
