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
const {addressOf, placeOf} = await import(PAGE + "monitor/explorer/address.js");
const {search} = await import(PAGE + "monitor/explorer/lookup.js");
const {parseQuery} = await import(PAGE + "monitor/explorer/query.js");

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

// A path without a response is not found. Return the addresses of the matches.
async function find(text, responses, state = emptyState()) {
  globalThis.fetch = async ({pathname, searchParams}) => {
    const next = Number(searchParams.get("next"));
    const path = pathname.split("/v1/")[1] + (next ? " " + next : "");
    const body = responses[path] ?? {error: "not_found"};
    return Response.json(body, {status: body.error ? 404 : 200});
  };
  const found = await search(state, text);
  return {...found, matches: found.matches.map(({place}) => addressOf(place))};
}

const NO_HISTORY = {["history/" + ID]: {changes: [], has_gaps: false}};
const WITH_TX = {transactions: [{id: ID, operator: "alice"}]};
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
  assert.deepEqual(await find(HASH, wrong), NOTHING);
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
