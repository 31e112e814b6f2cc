// Tests the monitor's list of take-offs and landings.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";

import {
  apply,
  emptyState,
} from "../../../../services/extras/web/page/common/model.js";
import {movementsOf} from "../../../../services/extras/web/page/common/movements.js";

const SLOT = {
  reservation: "1",
  port: "naru",
  pad: "A",
  aircraft: "JA1",
  movement: "arrival",
  state: "confirmed",
  start: 0,
  nonce: 1,
  pair: null,
};
const UNTIL = 500;
const REQUEST = {kind: "request_clearance", reservation: "1", code: "granted"};

const change = (cause, from, to, more) => ({
  ...SLOT,
  ...{cause, from, to, state: to},
  ...more,
});
const CLEAR = change("clear", "confirmed", "cleared", {until: UNTIL});
const LAND = change("landed", "cleared", "occupied");

/** Return a block with operations and changes. */
const block = (height, ...items) => ({
  ...{height, time: height, hash: `h${height}`, parent: `h${height - 1}`},
  transactions: items
    .filter((item) => item.kind)
    .map((op) => ({hash: `t${height}`, code: op.code, ops: [op]})),
  changes: items.filter((item) => item.cause),
});

const take = (state, type, data) => apply(state, {type, data, at: 0});

const view = (height, reservations, name = "naru") => ({
  ports: {ports: [{name}]},
  reservations: {reservations, as_of: {height, hash: `h${height}`}},
});

/** Return the state of a page that was opened at a height. */
function opened(height = 0, reservations = [SLOT]) {
  const state = emptyState();
  const status = {network: {id: "n"}, height, nodes: []};
  take(state, "start", {status, ...view(height, reservations)});
  return state;
}

/** Return the state after one block for each item. */
function after(...items) {
  const state = opened();
  items.forEach((item, i) => take(state, "block", block(i + 1, item)));
  return state;
}

const rows = (state, now = 0) =>
  movementsOf(state, now).map(
    ({status, steps}) =>
      `${status}: ${steps.map(({kind, height}) => kind + height).join(" ")}`,
  );

test("a landing stays in the list after its reservation has ended", () => {
  assert.deepEqual(rows(after(REQUEST)), ["requested: requested1"]);
  assert.deepEqual(rows(after(REQUEST, REQUEST, CLEAR)), [
    "cleared: requested1 cleared3",
  ]);

  const left = change("departed", "occupied", "released");
  const state = after(REQUEST, CLEAR, LAND, left);
  assert.deepEqual(rows(state), ["landed: requested1 cleared2 landed3"]);
  const [{last}] = movementsOf(state, 0);
  assert.deepEqual([last.aircraft, last.port, last.pad], ["JA1", "naru", "A"]);
});

test("a clearance that has ended is not shown as cleared", () => {
  for (const [cause, status] of [
    ["time", "expired"],
    ["revoke", "revoked"],
    ["stop_pad", "revoked"],
    ["abort_take_off", "aborted"],
    ["go_around", "went_around"],
    ["end_flight", "ended"],
  ])
    assert.deepEqual(
      rows(after(CLEAR, change(cause, "cleared", "confirmed"))),
      [`${status}: cleared1 ${status}2`],
    );
  assert.deepEqual(rows(after(CLEAR), UNTIL), ["expired: cleared1"]);
});

test("a new clearance follows a revoked one", () => {
  const revoke = change("revoke", "cleared", "confirmed");
  assert.deepEqual(rows(after(CLEAR, revoke, REQUEST, CLEAR)), [
    "cleared: cleared1 revoked2 requested3 cleared4",
  ]);
});

test("a request ends with a refusal, an abort or its reservation", () => {
  const refusal = {...REQUEST, kind: "clear", code: "pad_busy"};
  assert.deepEqual(rows(after(REQUEST, refusal)), [
    "refused: requested1 refused2",
  ]);
  assert.deepEqual(
    rows(after(REQUEST, change("abort_take_off", "confirmed", "confirmed"))),
    ["aborted: requested1 aborted2"],
  );
  assert.deepEqual(
    rows(after(REQUEST, change("time", "confirmed", "no_show"))),
    ["ended: requested1 ended2"],
  );
});

test("another party's refused request is no step", () => {
  assert.deepEqual(rows(after({...REQUEST, code: "not_owner"})), []);
});

test("a take-off without a clearance is listed", () => {
  const report = {kind: "departed", code: "granted", port: "naru", pad: "A"};
  const state = after({...report, reservation: null, incursion: true});
  assert.deepEqual(rows(state), ["departed: departed1"]);
  assert.equal(movementsOf(state, 0)[0].last.incursion, true);
});

test("a new page gets the same list from old blocks and changes", () => {
  const state = opened(3, []);
  take(state, "past", [{...CLEAR, height: 2, time: 2}]);
  assert.equal(state.stepsFrom, 4);

  const blocks = [block(1, REQUEST), block(2, CLEAR), block(3, LAND)];
  take(state, "blocks", {blocks});
  assert.deepEqual(rows(state), ["landed: requested1 cleared2 landed3"]);
  assert.equal(state.stepsFrom, 1);
});

test("a busy network's gaps are filled or reported", () => {
  const state = after(REQUEST);
  take(state, "block", {...block(9), changes: null});
  assert.equal(state.stepsFrom, 10);
  take(state, "changes", {height: 9, changes: [{...CLEAR, height: 5}]});
  assert.deepEqual(rows(state), ["cleared: requested1 cleared5"]);

  take(state, "view", view(20, []));
  assert.deepEqual(rows(state), ["unknown: requested1 cleared5"]);
  take(state, "view", view(20, [], "fukue"));
  assert.deepEqual([rows(state), state.stepsFrom], [[], 21]);
});

test("the list is bounded, and repeated requests displace no other row", () => {
  const others = Array.from({length: 60}, (_, i) => ({
    ...LAND,
    reservation: `other${i}`,
  }));
  const list = rows(after(...others, ...Array(200).fill(REQUEST)));
  assert.equal(list.length, 50);
  assert.equal(list[1], "landed: landed60");
});
