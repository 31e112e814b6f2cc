// Tests how the monitor lists forks and their ends.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";

import {addNews} from "../../../../services/extras/web/page/common/news.js";

const fork = (node, height, chain = "main") => [
  "fork",
  {node, height, chain, hash: node.toUpperCase()},
];
const revert = (node, height, depth, left, chain = "main") => [
  "reorganisation",
  {node, above: height - 1, depth, left, chain},
];

// Return [height, reverted blocks, nodes] of each item, oldest first. A new
// connection repeats the events, which must change nothing.
function list(...events) {
  const take = (before) =>
    events.reduce(
      (news, [type, data], number) =>
        addNews(news, {type, data: {...data, number, time: number}, at: 0}),
      before,
    );
  const news = take([]);
  assert.deepEqual(take(news), news);
  return news.map((item) => [item.height, item.depth, item.losers]).reverse();
}

test("two losing branches are two items", () => {
  assert.deepEqual(
    list(
      fork("b", 20),
      fork("c", 20),
      revert("c", 20, 31, "C"),
      revert("b", 20, 40, "B"),
    ),
    [
      [20, 40, ["b"]],
      [20, 31, ["c"]],
    ],
  );
});

test("the nodes of one losing branch share an item", () => {
  assert.deepEqual(
    list(fork("b", 20), revert("b", 20, 4, "B"), revert("c", 20, 5, "B")),
    [[20, 5, ["b", "c"]]],
  );
});

test("a fork of the winning branch stays apart", () => {
  assert.deepEqual(
    list(fork("b", 20), fork("a", 21), revert("b", 20, 9, "B")),
    [
      [20, 9, ["b"]],
      [21, undefined, undefined],
    ],
  );
});

test("a fork within the losing branch ends with it", () => {
  assert.deepEqual(
    list(fork("b", 20), fork("c", 25), revert("c", 20, 7, "B")),
    [
      [20, 7, ["c"]],
      [25, 2, ["c"]],
    ],
  );
});

test("a fork from before the first event is listed when it heals", () => {
  assert.deepEqual(list(revert("b", 20, 4, "B"), revert("c", 20, 5, "B")), [
    [20, 5, ["b", "c"]],
  ]);
});

test("each chain has its own forks", () => {
  assert.deepEqual(list(fork("b", 7), revert("b", 7, 1, "B", "side")), [
    [7, undefined, undefined],
    [7, 1, ["b"]],
  ]);
});
