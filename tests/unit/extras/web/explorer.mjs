// Tests how the explorer reads its search field and its addresses, and what a
// search concludes from the server's responses.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";

// The page's modules expect these of a browser.
globalThis.ResizeObserver = class {};

const PAGE = "../../../../services/extras/web/page/";
const {emptyState} = await import(PAGE + "common/model.js");
const {addressOf, placeOf, placeOfText} = await import(
  PAGE + "monitor/explorer/address.js"
);
const {search} = await import(PAGE + "monitor/explorer/lookup.js");
const {parseQuery} = await import(PAGE + "monitor/explorer/query.js");
const {loadView} = await import(PAGE + "monitor/explorer/views.js");

const ID = "30b8b203217390561dd520bff545c0cc";
const HASH = "ab".repeat(32);

test("a text is read as people paste it", () => {
  for (const [text, query] of [
    [`  ${ID.toUpperCase()}\n`, {id: ID}],
    [`  transaction ${ID}, final, height 1`, {id: ID}],
    [`${ID}  haneda A  2027-01-15 09:10:34Z  confirmed`, {id: ID}],
    [`"id": "${ID}",`, {id: ID}],
    ["30b8b203-2173-9056-1dd5-20bff545c0cc", {id: ID}],
    ["0x" + HASH, {hash: HASH}],
    ["#12", {height: 12}],
    ["1,234", {height: 1234}],
    ["Block 1,234", {height: 1234}],
    ["height 7", {height: 7}],
    ["\uff11\uff12", {height: 12, name: "12"}],
    ["1234", {height: 1234, prefix: "1234", name: "1234"}],
    ["30B8B20321\u2026", {prefix: "30b8b20321"}],
    [ID.slice(1), {prefix: ID.slice(1), name: ID.slice(1)}],
    [" \u2068Haneda\u2069 ", {name: "Haneda"}],
    ["blockhaus", {name: "blockhaus"}],
    ["  ", {}],
  ])
    assert.deepEqual(parseQuery(text), query, text);
});

test("an address names its place again", () => {
  for (const place of [
    {block: 12, chain: "side", hash: "abcdef0123"},
    {block: 12, tx: ID},
    {reservation: ID},
    {aircraft: "JA1"},
    {q: "#1 & 2?"},
  ])
    assert.equal(addressOf(placeOf(addressOf(place))), addressOf(place));

  assert.equal(placeOf("?other=1"), null);
  assert.deepEqual(placeOf("?block=x"), {q: "x"});
  assert.deepEqual(placeOf("?reservation=../status"), {q: "../status"});
  assert.deepEqual(placeOf("?tx=" + ID), {q: ID});
});

test("only the explorer's parameters of a pasted URL are used", () => {
  const home = "http://localhost:8080";
  for (const [text, place] of [
    [`${home}/#${ID}`, {q: home}],
    [`desk: ${home}/desk/#demo=${ID} `, {q: home}],
    [`${home}/?block=12&other=1#${ID}`, {block: 12}],
    [`HTTPS://example.org/?reservation=${ID}`, {reservation: ID}],
    [" naha ", {q: "naha"}],
  ])
    assert.equal(addressOf(placeOfText(text)), addressOf(place), text);

  assert.equal(placeOfText(`http://[/#${ID}`), null);
  assert.equal(placeOfText(" "), null);
});

// A response is a body, or a function of the query that returns a body. A path
// without a response is not found. Return the growing list of requested paths.
function serve(responses) {
  const paths = [];
  globalThis.fetch = async ({pathname, searchParams}) => {
    const next = Number(searchParams.get("next"));
    const path = pathname.split("/v1/")[1] + (next ? " " + next : "");
    const response = responses[path] ?? {error: "not_found"};
    paths.push(path);
    const body = response.call ? await response(searchParams) : response;
    return Response.json(body, {status: body.error ? 404 : 200});
  };
  return paths;
}

// Return the findings, with the addresses of the matches.
async function find(text, responses, state = emptyState()) {
  serve(responses);
  const found = await search(state, text);
  return {...found, matches: found.matches.map(({place}) => addressOf(place))};
}

const NO_HISTORY = {["history/" + ID]: {changes: [], has_gaps: false}};
const WITH_TX = {
  hash: HASH,
  height: 3,
  time: 1e12,
  transactions: [{id: ID, operator: "alice", ops: []}],
};
const located = (heights, next = 0, since = 1) => ({heights, next, since});
const NOTHING = {matches: [], failures: [], pending: [], hasGaps: false};

test("only a verified block confirms a node's report", async () => {
  const found = await find(ID, {
    ...NO_HISTORY,
    ["locate/" + ID]: located([3, 4], 9),
    [`locate/${ID} 9`]: located([5]),
    "blocks/3": WITH_TX,
    "blocks/4": {transactions: []},
    "blocks/5": WITH_TX,
  });
  assert.deepEqual(found.matches, [`?block=3&tx=${ID}`, `?block=5&tx=${ID}`]);

  const wrong = {["locate/" + HASH]: located([3]), "blocks/3": {hash: "cd"}};
  assert.deepEqual(await find(HASH, wrong), {...NOTHING, hasGaps: true});

  const without = {
    ...NO_HISTORY,
    ["locate/" + ID]: located([4]),
    "blocks/4": {transactions: []},
  };
  assert.deepEqual(await find(ID, without), {...NOTHING, hasGaps: true});
});

test("an incomplete search differs from one without a match", async () => {
  const search = (answer, history = NO_HISTORY) =>
    find(ID, {...history, ["locate/" + ID]: answer});
  const down = {["history/" + ID]: {error: "timeout"}};

  assert.deepEqual(await search(located([])), NOTHING);
  assert.deepEqual(await search(located([8])), {...NOTHING, pending: [8]});
  assert.equal((await search(located([], 0, 99))).hasGaps, true);
  assert.equal((await search(located([]), down)).failures[0].code, "timeout");
  assert.equal((await search({error: "unreachable"})).failures.length, 1);
});

test("a short id finds what the page has", async () => {
  const state = emptyState();
  state.blocks.set("30b8ffffff", {hash: "30b8ffffff", height: 7});
  state.reservations.set(ID, {});

  assert.deepEqual((await find("30b8b2...", {}, state)).matches, [
    "?reservation=" + ID,
  ]);
  assert.deepEqual((await find("30b8...", {}, state)).matches, [
    "?block=7&hash=30b8ffffff",
    "?reservation=" + ID,
  ]);
});

test("digits can be a height, a port and an aircraft", async () => {
  const responses = {
    ports: {ports: [{name: "pier12"}]},
    "aircraft/12": {aircraft: "12", operator: "alice"},
  };
  const state = {...emptyState(), top: 20};

  assert.deepEqual((await find("12", responses, state)).matches, [
    "?aircraft=12",
    "?port=pier12",
    "?block=12",
  ]);
  assert.deepEqual((await find("#12", responses, state)).matches, [
    "?block=12",
  ]);
});

test("a long text is cut to what the server accepts", async () => {
  const ports = (query) =>
    Buffer.byteLength(query.get("search")) > 256
      ? {error: "parameter"}
      : {ports: [{name: "naha"}]};
  const text = "\u{20bb7}".repeat(300);

  assert.deepEqual((await find(text, {ports})).matches, ["?port=naha"]);
});

// ---- views ----

const SLOT = {
  reservation: ID,
  port: "naha",
  pad: "A",
  start: 1e12,
  end: 1e12 + 3e5,
  until: 1e12 + 6e4,
  state: "cleared",
  movement: "arrival",
  operator: "alice",
};
const AS_OF = {height: 9, time: 1e12, stale: false};
const live = (as_of = AS_OF) => ({as_of, reservations: [SLOT]});
const historyOf = (...states) => ({
  chain: "main",
  height: 10,
  changes: states.map((state) => ({
    ...SLOT,
    state,
    cause: "time",
    height: 9,
    time: 1e12,
  })),
});

const flatten = (child) =>
  Array.isArray(child)
    ? child.map(flatten).join(" ")
    : child?.content
      ? flatten(child.content)
      : child || "";
const textOf = (view) => flatten([view.message?.(), view.content?.()]);

function load(place, responses, {state = emptyState(), preview} = {}) {
  if (responses) serve(responses);
  return loadView(place, {state, refusals: String, preview: preview ?? String});
}

test("a reservation is loaded until its state and its history end", async () => {
  const canChange = async (reservation, history) =>
    (
      await load(
        {reservation: ID},
        {["reservations/" + ID]: reservation, ["history/" + ID]: history},
      )
    ).canChange;

  assert.equal(await canChange(live(), historyOf("cleared", "revoked")), true);
  assert.equal(await canChange(null, historyOf("cleared")), true);
  assert.equal(await canChange(null, historyOf("cleared", "revoked")), false);
  assert.equal(await canChange(live(), {error: "no_evaluator"}), true);
});

test("stale data is marked with its time", async () => {
  for (const stale of [false, true]) {
    const answer = live({...AS_OF, stale});
    const responses = {
      ["reservations/" + ID]: answer,
      ["history/" + ID]: historyOf("cleared"),
      "aircraft/JA1": {...answer, aircraft: "JA1", operator: "alice"},
      "aircraft-log/JA1": {reservations: []},
      ports: {ports: [{name: "naha"}]},
      reservations: answer,
    };
    for (const place of [
      {reservation: ID},
      {aircraft: "JA1"},
      {port: "naha"},
    ]) {
      const text = textOf(await load(place, responses));
      assert.equal(/Stale: last data at .*\d:\d\d:40/.test(text), stale, text);
      if (place.reservation) assert.equal(/State unknown/.test(text), stale);
    }
  }
});

test("a view has no data while the server does not respond", async () => {
  globalThis.fetch = () => Promise.reject(new TypeError());
  for (const place of [{reservation: ID}, {aircraft: "JA1"}, {port: "naha"}]) {
    const {message, content, canChange} = await load(place);
    assert.ok(message() && canChange);
    assert.equal(content, undefined);
  }
});

test("only a temporary error is retried", async () => {
  const op = {kind: "reserve", code: "granted", reservation: ID};
  const block = {
    ...WITH_TX,
    transactions: [{id: ID, code: "granted", ops: [op]}],
  };
  const ended = {as_of: AS_OF, flight: {...SLOT, state: "cancelled"}};
  const history = "history/" + ID;

  for (const [place, path, error, others] of [
    [{block: 3, chain: "x"}, "blocks/3", "no_chain"],
    [{block: 3}, "blocks/3", "deleted"],
    [{aircraft: "x"}, "aircraft/x", "encoding"],
    [{port: "x"}, "ports", "parameter"],
    [{reservation: ID}, history, "no_evaluator"],
    [{reservation: ID}, history, "no_evaluator", {["flights/" + ID]: ended}],
    [{block: 3, tx: ID}, history, "no_evaluator", {"blocks/3": block}],
    [
      {q: "x"},
      "aircraft-log/x",
      "no_evaluator",
      {"aircraft/x": {}, ports: {ports: []}},
    ],
  ]) {
    const canChange = async (error) =>
      (await load(place, {...others, [path]: {error}})).canChange;
    assert.equal(await canChange(error), false, addressOf(place));
    assert.equal(await canChange("timeout"), true, addressOf(place));
  }
});

test("a transaction is shown while the search continues", async () => {
  const previews = [];
  let shown;
  const responses = {
    ...NO_HISTORY,
    ["locate/" + ID]: located([3], 9),
    [`locate/${ID} 9`]: () => {
      shown = previews.map(textOf).join();
      return located([]);
    },
    "blocks/3": WITH_TX,
  };
  const preview = (view) => previews.push(view);
  const {redirect} = await load({q: ID}, responses, {preview});

  assert.match(shown, /Signed by.*alice/);
  assert.equal(addressOf(redirect), `?block=3&tx=${ID}`);
});

test("the search ends when a reservation has matched", async () => {
  // The evaluator responds only after the search of the nodes has begun.
  const begun = Promise.withResolvers();
  const paths = serve({
    ["history/" + ID]: () => begun.promise.then(() => historyOf("cancelled")),
    ["locate/" + ID]: located([], 1),
    [`locate/${ID} 1`]: () => {
      begun.resolve();
      return located([], 1);
    },
  });

  assert.deepEqual((await load({q: ID})).redirect, {reservation: ID});
  assert.ok(paths.length < 10, `${paths.length} requests`);
});

test("a search is repeated twice, because a node may be behind", async () => {
  const findAfter = (misses) =>
    load(
      {q: ID},
      {
        ...NO_HISTORY,
        ["locate/" + ID]: () => located(misses-- > 0 ? [] : [3]),
        "blocks/3": WITH_TX,
      },
    );

  assert.equal((await findAfter(2)).redirect?.block, 3);
  const missing = await findAfter(3);
  assert.match(textOf(missing), /No reservation or transaction/);
  assert.ok(!missing.canChange);
});

test("only a block that a node has reported is called lost", async () => {
  const state = emptyState();
  for (const hash of ["cdcdcdcdcd", HASH.slice(0, 10)])
    state.blocks.set(hash, {hash, height: 3});
  const text = async (hash) =>
    textOf(await load({block: 3, hash}, {"blocks/3": WITH_TX}, {state}));

  assert.match(await text("cdcdcdcdcd"), /was lost/);
  for (const hash of ["zzz", "efefefefef", HASH.slice(0, 10) + "00"])
    assert.match(await text(hash), /has a different hash/);
});
