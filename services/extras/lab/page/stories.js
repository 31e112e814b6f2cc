// The six stories.
// The last page asks a question, and a guess does its clicks. Then
// answer(view, then) returns false until the view shows the result. The viewer
// may click anything at any time, so no text may assume what it did not check.
import {isolation} from "./hands.js";
import {SECOND} from "./link.js";
import {groups, liveBranches} from "./state.js";
import {NC_, N_} from "./web.js";
/** @import {Value} from "../../web/page/common/words.js" */
/** @import {Run} from "./link.js" */
/** @import {LabNode, View} from "./simulator.js" */

/**
 * @typedef {object} StoryPage
 * @property {string} text the explanation
 * @property {string} seen the sentence about what has happened
 * @property {(view: View, then: View) => Value[] | false} see the values for
 *   that sentence, or false while it has not happened. `then` is the page's
 *   first view
 * @property {string} [button] the label of the page's button
 * @property {(view: View) => string[]} [act] its clicks
 * @property {(view: View) => unknown} [isDone] whether the viewer has done that
 *   with the other controls
 * @property {boolean} [pauses] the run pauses at the event, and its sentence
 *   stays
 */

/**
 * @typedef {object} Story
 * @property {string} title
 * @property {Partial<Run>} run
 * @property {StoryPage[]} pages
 * @property {string[]} guesses
 * @property {(view: View, then: View) => ReturnType<typeof result> | false}
 *   answer
 */

/** @param {{node: string}} node */
const nameOf = (node) => node.node;
/** @param {{node: string}[]} nodes */
const list = (nodes) => [...new Set(nodes.map(nameOf))].sort().join(", ");
/**
 * @param {View} view
 * @param {string} name
 */
const node = (view, name) => view.nodes.find((d) => d.node === name);
/**
 * @param {View} view
 * @param {...string} names
 */
const others = (view, ...names) =>
  view.nodes.filter((d) => !names.includes(d.node));
/** @param {View} view */
const isWhole = (view) => groups(view)[0]?.length === view.nodes.length;
/** @param {LabNode[]} nodes */
const finalOf = (nodes) => Math.max(...nodes.map((d) => d.final));
/**
 * @param {View} view
 * @param {View} then
 * @param {number} seconds
 */
const hasLasted = (view, then, seconds) =>
  view.at >= then.at + seconds * SECOND;
/**
 * @param {View} view
 * @param {View} then
 * @param {string} kind
 */
const newsSince = (view, then, kind) =>
  view.news.filter((item) => item.kind === kind && item.time >= then.at);
/**
 * @param {number | null} right
 * @param {string} text
 * @param {...Value} values
 */
const result = (right, text, ...values) => ({right, text, values});

/**
 * Return the leader of the newest term.
 * @param {LabNode[]} nodes
 */
const leaderOf = (nodes) =>
  nodes
    .filter((d) => d.up && d.role === "leader")
    .sort((a, b) => b.term - a.term)[0];

/** @param {View} view */
const seeLeader = (view) =>
  isWhole(view) && Boolean(leaderOf(view.nodes)) && [leaderOf(view.nodes).node];

/**
 * Return the numbers of blocks that only A, and only B has.
 * @param {View} view
 */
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

/**
 * Two blocks of one height also occur with a link, so wait for a third one.
 * @param {View} view
 */
function seeFork(view) {
  const [a, b] = ownBlocks(view);
  return !isWhole(view) && a > 0 && b > 0 && a + b > 2 && [a, b];
}

/** @type {Story} */
const fork = {
  title: N_("Two miners and a fork"),
  run: {engine: "pow", nodes: 2, seed: 21, at: 20 * SECOND},
  pages: [
    {
      text: N_(
        "A and B are miners. Each box is a block of reservations, in the " +
          "colour of its maker. A miner that finds a block sends it to the " +
          "other, and both build on it.",
      ),
      seen: N_("The chain has {0} blocks."),
      button: N_("Cut the link between them"),
      see: (view) => isWhole(view) && [view.top],
      act: () => ["cut.A.B"],
      isDone: (view) => view.nodes[0].links.length === 0,
    },
    {
      text: N_(
        "Without the link, neither miner receives the other's blocks. " +
          "Each continues to mine on its own newest block.",
      ),
      seen: N_(
        "A fork! Blocks that only A has: {0}. Only B: {1}. They stay hollow, " +
          "because a final block needs both signatures.",
      ),
      see: seeFork,
    },
    {
      text: N_(
        "The two branches may give one pad to different drones. What " +
          "happens when the link comes back? Choose an answer to heal the " +
          "link.",
      ),
      seen: N_("A's branch: {0}. B's branch: {1}."),
      see: seeFork,
      act: () => ["heal"],
    },
  ],
  guesses: [
    N_("The branches are merged"),
    N_("One branch wins, the other is reverted"),
    N_("Both branches stay"),
  ],
  answer(view, then) {
    const [reverted] = newsSince(view, then, "reverted");
    return (
      reverted &&
      isWhole(view) &&
      liveBranches(view).length === 1 &&
      result(
        2,
        N_(
          "{0} gave up its branch (blocks reverted: {1}), and adopted the " +
            "branch with more work. So a mined block can be reverted until " +
            "it is final.",
        ),
        reverted.node,
        reverted.number,
      )
    );
  },
};

/** @param {View} view */
const dead = (view) => view.nodes.find((d) => !d.up);

/** @type {Story} */
const leader = {
  title: N_("The leader dies"),
  run: {engine: "raft", nodes: 5, seed: 7, at: 12 * SECOND},
  pages: [
    {
      text: N_(
        "Here one elected node, the leader, makes all blocks. It has a ring " +
          "around it. A block is final when three of the five nodes have " +
          "signed it.",
      ),
      seen: N_("{0} leads."),
      button: N_("Kill the leader"),
      see: seeLeader,
      act: (view) => ["kill." + leaderOf(view.nodes).node],
      isDone: (view) => dead(view) && !leaderOf(view.nodes),
    },
    {
      text: N_(
        "The others receive no more heartbeats. Each waits for a random " +
          "time. The first to time out asks for votes: watch for diamonds.",
      ),
      seen: N_("{0} has won the election of term {1}."),
      see: (view) =>
        dead(view) &&
        leaderOf(view.nodes) && [
          leaderOf(view.nodes).node,
          leaderOf(view.nodes).term,
        ],
    },
    {
      text: N_(
        "The old leader still has its disk. What happens when it " +
          "restarts? Choose an answer to restart it.",
      ),
      seen: N_("{0} is down, and the chain is final up to block {1}."),
      see: (view) =>
        dead(view) &&
        leaderOf(view.nodes) &&
        view.final > dead(view).final + 1 && [dead(view).node, view.final],
      act: (view) =>
        view.nodes.filter((d) => !d.up).map((d) => "restart." + d.node),
    },
  ],
  guesses: [
    N_("It leads again"),
    N_("There are two leaders"),
    N_("It follows, and catches up"),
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
      ? result(
          1,
          N_("{0} leads again, but only because it won a new election."),
          back.node,
        )
      : result(
          3,
          N_(
            "{0} follows {1}, and has the final blocks up to {2}. A newer term " +
              "always beats an older one.",
          ),
          back.node,
          now.node,
          back.final,
        );
  },
};

/**
 * Return the three nodes that still reach each other, if they have a leader.
 * @param {View} view
 */
const trio = (view) =>
  groups(view)[0]?.length === 3 && leaderOf(groups(view)[0]) && groups(view)[0];

/** @type {Story} */
const three = {
  title: N_("Three of five are cut off"),
  run: {engine: "raft", nodes: 5, seed: 2, at: 12 * SECOND},
  pages: [
    {
      text: N_(
        "Five nodes, and a final block needs three signatures. Now a cable " +
          "breaks: the leader keeps one follower, and the other three reach " +
          "only each other.",
      ),
      seen: N_("{0} leads."),
      button: N_("Cut off three nodes"),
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
      text: N_(
        "No node can tell a broken link from a dead neighbour. Each side can " +
          "only count the votes that it gets.",
      ),
      seen: N_(
        "{0} are a majority: final up to block {1}. {2} are stuck at block {3}.",
      ),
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
      text: N_(
        "One of the three loses its links, too. All nodes run, in groups " +
          "of two, two and one. What happens? Choose an answer to cut that " +
          "node off.",
      ),
      seen: N_("{1} leads the group {0}."),
      see: (view) =>
        trio(view) && [list(trio(view)), leaderOf(trio(view)).node],
      act: (view) => [
        isolation(view, [
          trio(view).find((d) => d !== leaderOf(trio(view))).node,
        ]),
      ],
    },
  ],
  guesses: [
    N_("The leader's group goes on"),
    N_("Each group makes its own final blocks"),
    N_("Nothing becomes final"),
  ],
  // Votes that were on their way may still make a block final.
  answer: (view, then) =>
    hasLasted(view, then, 10) &&
    groups(view)[0]?.length < view.quorum &&
    view.final <= then.final + 2 &&
    result(
      3,
      N_(
        "The chain stands still at block {0}. Requests that wait: {1}. No " +
          "group has three votes. Perch would rather stop than give one pad to " +
          "two drones.",
      ),
      view.final,
      view.figures.waiting,
    ),
};

/** @param {View} view */
const byzantineOf = (view) => view.nodes.find((d) => d.lie);
/** @param {View} view */
const honest = (view) => view.nodes.filter((d) => !d.lie);

/** @type {Story} */
const byzantine = {
  title: N_("A Byzantine node among four"),
  run: {engine: "bft", nodes: 4, max_faulty: 1, seed: 1, at: 12 * SECOND},
  pages: [
    {
      text: N_(
        "These four nodes take turns to propose a block, and vote on it " +
          "twice. Each vote needs three of the four. Now one node becomes " +
          "Byzantine: it breaks the rules.",
      ),
      seen: N_("The chain is final up to block {0}."),
      button: N_("Let D stay silent"),
      see: (view) => isWhole(view) && [view.final],
      act: () => ["lie.D.silent"],
      isDone: (view) => byzantineOf(view)?.lie === "silent",
    },
    {
      text: N_(
        "The simplest attack is to say nothing. When it is the Byzantine " +
          "node's turn, the others wait for a while. Then the next node " +
          "proposes.",
      ),
      seen: N_("{0} is silent, and {1} more blocks are final."),
      see: (view, then) =>
        byzantineOf(view)?.lie === "silent" &&
        view.final >= then.final + 3 && [
          byzantineOf(view).node,
          view.final - then.final,
        ],
    },
    {
      text: N_(
        "Now the Byzantine node sends one block to some nodes and another " +
          "to the rest, and votes for both. What happens? Choose an answer " +
          "to start the attack.",
      ),
      seen: N_("The Byzantine node is {0}."),
      see: (view) => byzantineOf(view) && [byzantineOf(view).node],
      act: (view) => [`lie.${byzantineOf(view).node}.two`],
    },
  ],
  guesses: [
    N_("Both blocks become final"),
    N_("The honest nodes keep one chain"),
    N_("The network stops for good"),
  ],
  answer(view, then) {
    if (view.stopped)
      return (
        view.stopped.kind === "two_finals" &&
        result(
          1,
          N_(
            "Two blocks are final at height {0}. Four nodes tolerate only one " +
              "faulty node, and this run had more.",
          ),
          view.stopped.height,
        )
      );
    const forged = view.blocks.find((d) => d.forged && d.height > then.final);
    const final = Math.min(...honest(view).map((d) => d.final));
    return (
      forged &&
      final > forged.height &&
      result(
        2,
        N_(
          "The Byzantine node made a second block {0}, but {1} still have " +
            "one chain, final up to block {2}. Any two groups of three " +
            "share an honest node, which votes for only one block.",
        ),
        forged.height,
        list(honest(view)),
        final,
      )
    );
  },
};

/**
 * Return the parts of the story: {behind, witness}. The witness is the only
 * node that reaches the one that is behind, and it has lost its disk.
 * @param {View} view
 */
function cast(view) {
  const pair = groups(view).find((group) => group.length === 2) ?? [];
  const witness = pair.find((d) => d.recovers);
  const behind = pair.find((d) => !d.recovers);
  return witness && behind && {behind, witness};
}

/** @param {View} view */
const lonely = (view) => view.nodes.find((d) => d.links.length === 0);

/** @type {Story} */
const disk = {
  title: N_("A lost disk that votes"),
  run: {engine: "raft", nodes: 3, seed: 2, at: 12 * SECOND},
  pages: [
    {
      text: N_(
        "With three nodes, two are a majority. Any two majorities share a " +
          "node, and its disk keeps what was decided. First, let one follower " +
          "fall behind.",
      ),
      seen: N_("{0} leads."),
      button: N_("Cut off a follower"),
      see: seeLeader,
      act: (view) => [
        isolation(view, [others(view, leaderOf(view.nodes).node).at(-1).node]),
      ],
      isDone: lonely,
    },
    {
      text: N_(
        "The other two go on. Then comes bad luck: the leader is cut off, " +
          "and its partner restarts with an empty disk. The partner reaches " +
          "only the node that is behind.",
      ),
      seen: N_("{0}: final up to block {1}. {2}: only up to block {3}."),
      button: N_("Let the bad luck happen"),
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
      text: N_(
        "These two would be a majority, but both lack the newest blocks. " +
          "Perch's guard keeps a node with an empty disk from voting. What " +
          "happens without the guard? Choose an answer to switch it off.",
      ),
      seen: N_(
        "{0} recovers and does not vote, so {1} cannot win an election.",
      ),
      see: (view, then) =>
        cast(view) &&
        hasLasted(view, then, 6) && [
          cast(view).witness.node,
          cast(view).behind.node,
        ],
      act: (view) => ["forget." + cast(view).witness.node],
    },
  ],
  guesses: [
    N_("The two go on, and all is well"),
    N_("The two wait for the third"),
    N_("A final block is contradicted"),
  ],
  answer: (view) =>
    view.stopped &&
    (view.stopped.height > 0
      ? result(
          3,
          N_(
            "Two different blocks are final at height {0}, and the " +
              "checker has stopped the run. One pad could now belong to two " +
              "drones. A node that votes after losing its disk is as " +
              "dangerous as a Byzantine node.",
          ),
          view.stopped.height,
        )
      : result(
          null,
          N_("The checker stopped the run: {1}"),
          0,
          view.stopped.why,
        )),
};

/**
 * Return the two newest requests for one slot, the granted one first.
 * @param {View} view
 */
const rivals = (view) =>
  view.requests
    .filter((d) => d.clash)
    .slice(0, 2)
    .sort(
      (a, b) => Number(b.code === "granted") - Number(a.code === "granted"),
    );

/** @type {Story} */
const order = {
  title: N_("Why an order alone is not enough"),
  run: {engine: "raft", nodes: 5, seed: 5, at: 12 * SECOND},
  pages: [
    {
      text: N_(
        "Consensus puts requests in one order, but does not check their " +
          "contents. Let two operators ask for the same pad and time at " +
          "once.",
      ),
      seen: N_("{0} leads."),
      button: NC_("story", "Book one pad twice"),
      see: seeLeader,
      act: () => ["clash"],
      isDone: (view) => rivals(view).length > 0,
    },
    {
      text: N_(
        "Both requests go into the chain. Then each node executes them in " +
          "that order, by the rules of the contract. They are bold in the list " +
          "of requests.",
      ),
      seen: N_("Both are final. {0} got the pad {2}, and {1} was refused."),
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
      text: N_(
        "A block also states the timetable that results from it. What if " +
          "the leader keeps the order, but claims another result? Choose an " +
          "answer to start the attack.",
      ),
      seen: N_("{0} leads."),
      see: seeLeader,
      act: (view) => [`lie.${leaderOf(view.nodes).node}.state`],
    },
  ],
  guesses: [
    N_("The others believe their leader"),
    N_("The others notice, and replace it"),
    N_("The network stops for good"),
  ],
  answer(view, then) {
    const now = leaderOf(view.nodes);
    /** @param {string} kind */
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
        found === blames
          ? N_(
              "{1} executed the block of {0}, and got another result. Now {2} " +
                "leads. A node signs only a result that it has computed itself.",
            )
          : N_(
              "{1} saw that {0} signed one result, while they had " +
                "computed another result. Now {2} leads.",
            ),
        found[0].other,
        list(found),
        now.node,
      )
    );
  },
};

/** @type {Record<string, Story>} */
export const STORIES = {fork, leader, three, byzantine, disk, order};
