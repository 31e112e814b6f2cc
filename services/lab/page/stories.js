// The six stories. story_words.js has their texts.
//
// A story is {run, pages, answer}, and a page {see, act, isDone, pauses}:
//   see(view, then)  the values for the sentence about what has happened, or
//                    false while it has not. `then` is the page's first view.
//   act(view)        the clicks of the page's button
//   isDone(view)     whether the viewer has done that with the other controls
//   pauses           the run pauses at the event, and its sentence stays
// The last page asks a question, and a guess does its clicks. Then
// answer(view, then) returns false until the view shows the result. The viewer
// may click anything at any time, so no text may assume what it did not check.
import {isolation} from "./hands.js";
import {SECOND} from "./link.js";
import {groups, liveBranches} from "./state.js";

const nameOf = (node) => node.node;
const list = (nodes) => [...new Set(nodes.map(nameOf))].sort().join(", ");
const node = (view, name) => view.nodes.find((d) => d.node === name);
const others = (view, ...names) =>
  view.nodes.filter((d) => !names.includes(d.node));
const isWhole = (view) => groups(view)[0]?.length === view.nodes.length;
const finalOf = (nodes) => Math.max(...nodes.map((d) => d.final));
const hasLasted = (view, then, seconds) =>
  view.at >= then.at + seconds * SECOND;
const newsSince = (view, then, kind) =>
  view.news.filter((item) => item.kind === kind && item.time >= then.at);
const result = (right, word, ...values) => ({right, word, values});

// Return the leader of the newest term.
const leaderOf = (nodes) =>
  nodes
    .filter((d) => d.up && d.role === "leader")
    .sort((a, b) => b.term - a.term)[0];

const seeLeader = (view) =>
  isWhole(view) && Boolean(leaderOf(view.nodes)) && [leaderOf(view.nodes).node];

// Return the numbers of blocks that only A, and only B has.
function ownBlocks(view) {
  const chains = ["A", "B"].map(
    (name) =>
      liveBranches(view).find((branch) =>
        branch.nodes.some((d) => d.node === name),
      )?.chain ?? new Set(),
  );
  return chains.map(
    (chain, i) => [...chain].filter((hash) => !chains[1 - i].has(hash)).length,
  );
}

// Two blocks of one height also occur with a link, so wait for a third one.
function seeFork(view) {
  const [a, b] = ownBlocks(view);
  return !isWhole(view) && a > 0 && b > 0 && a + b > 2 && [a, b];
}

const fork = {
  run: {engine: "pow", nodes: 2, seed: 21, at: 20 * SECOND},
  pages: [
    {
      see: (view) => isWhole(view) && [view.top],
      act: () => ["cut.A.B"],
      isDone: (view) => view.nodes[0].links.length === 0,
    },
    {
      see: seeFork,
    },
    {
      see: seeFork,
      act: () => ["heal"],
    },
  ],
  answer(view, then) {
    const [reverted] = newsSince(view, then, "reverted");
    return (
      reverted &&
      isWhole(view) &&
      liveBranches(view).length === 1 &&
      result(2, "fork_answer", reverted.node, reverted.number)
    );
  },
};

const dead = (view) => view.nodes.find((d) => !d.up);

const leader = {
  run: {engine: "raft", nodes: 5, seed: 7, at: 12 * SECOND},
  pages: [
    {
      see: seeLeader,
      act: (view) => ["kill." + leaderOf(view.nodes).node],
      isDone: (view) => dead(view) && !leaderOf(view.nodes),
    },
    {
      see: (view) =>
        dead(view) &&
        leaderOf(view.nodes) && [
          leaderOf(view.nodes).node,
          leaderOf(view.nodes).term,
        ],
    },
    {
      see: (view) =>
        dead(view) &&
        leaderOf(view.nodes) &&
        view.final > dead(view).final + 1 && [dead(view).node, view.final],
      act: (view) =>
        view.nodes.filter((d) => !d.up).map((d) => "restart." + d.node),
    },
  ],
  answer(view, then) {
    const back = node(view, newsSince(view, then, "up").at(-1)?.node);
    const now = leaderOf(view.nodes);
    if (
      !back?.up ||
      !now ||
      back.final < then.final ||
      !hasLasted(view, then, 4)
    )
      return false;
    return now === back
      ? result(1, "leader_again", back.node)
      : result(3, "leader_answer", back.node, now.node, back.final);
  },
};

// Return the three nodes that still reach each other, if they have a leader.
const trio = (view) =>
  groups(view)[0]?.length === 3 && leaderOf(groups(view)[0]) && groups(view)[0];

const three = {
  run: {engine: "raft", nodes: 5, seed: 2, at: 12 * SECOND},
  pages: [
    {
      see: seeLeader,
      act: (view) => [
        isolation(
          view,
          others(view, leaderOf(view.nodes).node).slice(1).map(nameOf),
        ),
      ],
      isDone: (view) =>
        groups(view).length === 2 && groups(view)[0].length === 3,
    },
    {
      see(view) {
        const big = trio(view),
          rest = big && others(view, ...big.map(nameOf));
        return (
          big &&
          finalOf(big) > finalOf(rest) + 1 && [
            list(big),
            finalOf(big),
            list(rest),
            finalOf(rest),
          ]
        );
      },
    },
    {
      see: (view) =>
        trio(view) && [list(trio(view)), leaderOf(trio(view)).node],
      act: (view) => [
        isolation(view, [
          trio(view).find((d) => d !== leaderOf(trio(view))).node,
        ]),
      ],
    },
  ],
  // Votes that were on their way may still make a block final.
  answer: (view, then) =>
    hasLasted(view, then, 10) &&
    groups(view)[0]?.length < view.quorum &&
    view.final <= then.final + 2 &&
    result(3, "three_answer", view.final, view.figures.waiting),
};

const byzantineOf = (view) => view.nodes.find((d) => d.lie);
const honest = (view) => view.nodes.filter((d) => !d.lie);

const byzantine = {
  run: {engine: "bft", nodes: 4, max_faulty: 1, seed: 1, at: 12 * SECOND},
  pages: [
    {
      see: (view) => isWhole(view) && [view.final],
      act: () => ["lie.D.silent"],
      isDone: (view) => byzantineOf(view)?.lie === "silent",
    },
    {
      see: (view, then) =>
        byzantineOf(view)?.lie === "silent" &&
        view.final >= then.final + 3 && [
          byzantineOf(view).node,
          view.final - then.final,
        ],
    },
    {
      see: (view) => byzantineOf(view) && [byzantineOf(view).node],
      act: (view) => [`lie.${byzantineOf(view).node}.two`],
    },
  ],
  answer(view, then) {
    if (view.stopped)
      return (
        view.stopped.kind === "two_finals" &&
        result(1, "byzantine_split", view.stopped.height)
      );
    const forged = view.blocks.find((d) => d.forged && d.height > then.final);
    const final = Math.min(...honest(view).map((d) => d.final));
    return (
      forged &&
      final > forged.height &&
      result(2, "byzantine_answer", forged.height, list(honest(view)), final)
    );
  },
};

// Return the parts of the story: {behind, witness}. The witness is the only
// node that reaches the one that is behind, and it has lost its disk.
function cast(view) {
  const pair = groups(view).find((group) => group.length === 2) ?? [];
  const witness = pair.find((d) => d.recovers);
  const behind = pair.find((d) => !d.recovers);
  return witness && behind && {behind, witness};
}

const lonely = (view) => view.nodes.find((d) => d.links.length === 0);

const disk = {
  run: {engine: "raft", nodes: 3, seed: 2, at: 12 * SECOND},
  pages: [
    {
      see: seeLeader,
      act: (view) => [
        isolation(view, [others(view, leaderOf(view.nodes).node).at(-1).node]),
      ],
      isDone: lonely,
    },
    {
      see(view) {
        const pair = groups(view)[0] ?? [],
          behind = lonely(view);
        return (
          pair.length === 2 &&
          behind &&
          leaderOf(pair) &&
          finalOf(pair) > behind.height + 1 && [
            list(pair),
            finalOf(pair),
            behind.node,
            behind.final,
          ]
        );
      },
      act(view) {
        const first = leaderOf(groups(view)[0]).node,
          behind = lonely(view).node;
        const witness = others(view, first, behind)[0].node;
        return [
          isolation(view, [first]),
          "lose." + witness,
          `join.${witness}.${behind}`,
        ];
      },
    },
    {
      see: (view, then) =>
        cast(view) &&
        hasLasted(view, then, 6) && [
          cast(view).witness.node,
          cast(view).behind.node,
        ],
      act: (view) => ["forget." + cast(view).witness.node],
    },
  ],
  answer: (view) =>
    view.stopped &&
    (view.stopped.height > 0
      ? result(3, "disk_answer", view.stopped.height)
      : result(null, "stopped_other", 0, view.stopped.why)),
};

// Return the two newest requests for one slot, the granted one first.
const rivals = (view) =>
  view.requests
    .filter((d) => d.clash)
    .slice(0, 2)
    .sort((a, b) => (b.code === "granted") - (a.code === "granted"));

const order = {
  run: {engine: "raft", nodes: 5, seed: 5, at: 12 * SECOND},
  pages: [
    {
      see: seeLeader,
      act: () => ["clash"],
      isDone: (view) => rivals(view).length > 0,
    },
    {
      see(view) {
        const [won, lost] = rivals(view);
        return (
          won?.state === "final" &&
          lost?.state === "final" &&
          won.code === "granted" &&
          lost.code === "slot_taken" && [
            won.operator,
            lost.operator,
            `${won.port} ${won.pad}`,
          ]
        );
      },
      pauses: true, // newer requests would push the two out of the list
    },
    {
      see: seeLeader,
      act: (view) => [`lie.${leaderOf(view.nodes).node}.state`],
    },
  ],
  answer(view, then) {
    const now = leaderOf(view.nodes);
    const against = (kind) =>
      newsSince(view, then, kind).filter((item) => node(view, item.other)?.lie);
    const blames = against("blames").filter((item) => item.word === "invalid");
    // A lie that begins after a block was sent shows in the block's signature.
    const found = blames.length > 0 ? blames : against("evidence");
    return (
      found.length > 0 &&
      now &&
      !now.lie &&
      !view.stopped &&
      result(
        2,
        found === blames ? "order_answer" : "order_evidence",
        found[0].other,
        list(found),
        now.node,
      )
    );
  },
};

export const STORIES = {fork, leader, three, byzantine, disk, order};
