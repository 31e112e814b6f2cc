// Turns a view of the simulator into a state for perch-web's pictures, and into
// the sentence at the top.
import {END, SECOND} from "./link.js";
import {
  N_,
  ancestors,
  branches,
  duration,
  emptyState,
  number,
  say,
  sayWord,
  summary,
} from "./web.js";
/** @import {Status} from "../../web/page/common/feed.js" */
/**
 * @import {Branch, NetworkState, NodeState}
 *   from "../../web/page/common/model.js"
 */
/** @import {LabNode, View} from "./simulator.js" */

const STALL = 15 * SECOND; // longer than an election, or a few mined blocks
const AHEAD_MS = 15000; // as in shared/monitor/ahead.c

/**
 * @template Item
 * @template {keyof Item} Name
 * @param {Name} key
 * @param {Item[]} list
 */
const byKey = (key, list) => new Map(list.map((item) => [item[key], item]));

/**
 * The state has only the parts of the network and its nodes that the pictures
 * read.
 * @param {View} view
 * @returns {NetworkState}
 */
export function toState(view) {
  return {
    ...emptyState(),
    network: /** @type {Status} */ ({
      engine: view.engine,
      final: {signatures_needed: view.quorum},
    }),
    ports: view.ports,
    // perch-web reads `since: 0` as a node that has never answered.
    nodes: byKey(
      "node",
      view.nodes.map(
        (node) =>
          /** @type {NodeState} */ ({
            ...node,
            numbers: {},
            since: 1,
            why: node.up && node.recovers ? "recovers" : null,
          }),
      ),
    ),
    blocks: byKey("hash", view.blocks),
    top: view.top,
    verified: view.final,
    verifiedHash: view.final_hash,
    reservations: byKey("reservation", view.reservations),
  };
}

/**
 * Return the hashes of the blocks that are final for an honest node. They form
 * more than one chain if a promise broke.
 * @param {NetworkState} state
 * @returns {Set<string>}
 */
export const finalBlocks = (state) =>
  new Set(
    [...state.nodes.values()]
      .filter((/** @type {LabNode} */ node) => !node.lie)
      .flatMap((node) =>
        [...ancestors(state, node.tip)].filter(
          (hash) => state.blocks.get(hash).height <= node.final,
        ),
      ),
  );

/**
 * Return the branches on which running nodes build.
 * @param {View} view
 * @returns {Branch[]}
 */
export const liveBranches = (view) =>
  branches(toState(view)).filter((branch) =>
    branch.nodes.some((node) => node.up),
  );

/**
 * Return the groups of nodes that reach each other, also over other nodes or
 * etcd, the largest group first.
 * @param {View} view
 * @param {LabNode[]} [nodes]
 * @returns {LabNode[][]}
 */
export function groups(view, nodes = view.nodes.filter((node) => node.up)) {
  /**
   * @param {LabNode} a
   * @param {LabNode} b
   */
  const reaches = (a, b) =>
    a.links.includes(b.node) ||
    (view.has_etcd && a.links.includes("Z") && b.links.includes("Z"));
  /** @type {LabNode[][]} */
  let found = [];
  for (const node of nodes) {
    const near = found.filter((group) => group.some((b) => reaches(node, b)));
    found = [
      ...found.filter((group) => !near.includes(group)),
      [...near.flat(), node],
    ];
  }
  return found.sort((a, b) => b.length - a.length);
}

/**
 * Return why no block can become final, or null.
 * @param {View} view
 */
function obstacle(view) {
  const up = view.nodes.filter((node) => node.up);
  const voters = up.filter((node) => !node.recovers && node.lie !== "silent");
  /** @param {LabNode[]} nodes */
  const most = (nodes) => groups(view, nodes)[0]?.length ?? 0;
  if (up.length < view.quorum)
    return say(
      "Nothing becomes final: {0} of {1} nodes are up, {2} are needed",
      up.length,
      view.nodes.length,
      view.quorum,
    );
  if (view.has_etcd && !up.some((node) => node.links.includes("Z")))
    return say("Nothing becomes final: no node reaches etcd");
  if (most(up) < view.quorum)
    return say("Nothing becomes final: too few nodes reach each other");
  if (most(voters) < view.quorum)
    return say(
      "Nothing becomes final: {0} votes are needed, and silent or " +
        "recovering nodes do not vote",
      view.quorum,
    );
  return null;
}

/** @param {View} view */
const isStalled = ({requests, at}) =>
  requests.some((r) => r.took === null && r.sent < at - STALL) &&
  !requests.some((r) => r.took !== null && r.sent + r.took > at - STALL);

const STOPS = {
  two_finals: N_(
    "The checker stopped the run: two different blocks are final at height {0}",
  ),
  contradiction: N_(
    "The checker stopped the run: a quorum has signed a block that " +
      "conflicts with the final block at height {0}",
  ),
  two_leaders: N_("The checker stopped the run: two leaders in one term"),
  other: N_("The checker stopped the run: {1}"),
};

/**
 * Return the sentence at the top, like summary.js.
 * @param {View} view
 * @returns {{mood: string, text: string}}
 */
export function verdict(view) {
  if (view.stopped)
    return {
      mood: "bad",
      text: sayWord(
        STOPS,
        view.stopped.kind,
        number(view.stopped.height),
        view.stopped.why,
      ),
    };
  if (view.at >= END)
    return {mood: "wait", text: say("The run ends after ten minutes")};
  const forks = liveBranches(view).length;
  const why = obstacle(view);
  if (forks > 1 && view.mines)
    return {
      mood: "warn",
      text:
        say("Fork: the nodes build {0} different chains", forks) +
        (why ? " · " + say("nothing becomes final") : ""),
    };
  if (why) return {mood: "bad", text: why};
  if (view.ledger_ms - view.wall_ms > AHEAD_MS)
    return {
      mood: "bad",
      text: say(
        "Every transaction is refused: the ledger's time is {0} ahead",
        duration(view.ledger_ms - view.wall_ms),
      ),
    };
  if (isStalled(view))
    return {
      mood: "warn",
      text: say("Requests have waited for more than {0} s", STALL / SECOND),
    };
  if (forks > 1)
    return {
      mood: "warn",
      text: say("Some nodes hold a block that the others have not accepted"),
    };
  // A leader that is cut off from the quorum may not have noticed that yet.
  const state = toState(view);
  const largest = groups(view)[0].map((node) => node.node);
  for (const node of state.nodes.values()) {
    if (!largest.includes(node.node))
      Object.assign(node, {role: null, why: "alone"});
  }
  const {mood, text} = summary(state);
  const lying = view.nodes.filter((node) => node.lie).map((node) => node.node);
  return lying.length === 0
    ? {mood, text}
    : {mood: "warn", text: `${text} · ${say("lying: {0}", lying.join(", "))}`};
}
