// The one sentence at the top: whether the network works, and if not, why.
import {branches, trouble} from "../common/model.js";
import {links} from "./nodes.js";
import {errorText} from "./server_text.js";
import {duration, number, say} from "../common/words.js";
/** @import {NetworkState} from "../common/model.js" */

/**
 * Return the number of branches that running nodes build on. With proof of
 * work, two blocks of one height are normal: only longer branches count.
 * @param {NetworkState} state
 */
function countBranches(state) {
  const held = new Set();
  return branches(state).filter((branch) => {
    const own = [...branch.chain].filter((hash) => !held.has(hash));
    own.forEach((hash) => held.add(hash));
    return (
      branch.nodes.some((node) => node.up) &&
      own.length > (state.network.engine === "pow" ? 1 : 0)
    );
  }).length;
}

/**
 * @param {NetworkState} state
 * @returns {{mood: "good" | "warn" | "bad" | "wait", text: string}}
 */
export function summary(state) {
  if (state.outage?.code === "sign_in")
    return {mood: "bad", text: say("This network is closed")};
  if (state.outage)
    return {
      mood: "bad",
      text: say("Status unknown. {0} Trying again…", errorText(state.outage)),
    };
  if (!state.network) return {mood: "wait", text: say("Connecting…")};
  const nodes = [...state.nodes.values()];
  const up = nodes.filter((node) => node.up);
  const well = up.filter((node) => !trouble(state, node));
  const needed = state.network.final.signatures_needed;
  const forks = countBranches(state);
  const leader = up.find(
    (node) =>
      node.role === "leader" && (node.links.length > 0 || nodes.length === 1),
  );
  if (up.length === 0) return {mood: "bad", text: say("No node answers")};
  if (up.length < needed)
    return {
      mood: "bad",
      text: say(
        "Nothing becomes final: {0} of {1} nodes are up, {2} are needed",
        number(up.length),
        number(nodes.length),
        number(needed),
      ),
    };
  if (up.filter((node) => trouble(state, node) !== "alone").length < needed)
    return {
      mood: "bad",
      text: say("Nothing becomes final: too few nodes reach each other"),
    };
  if (state.network.ahead > 0)
    return {
      mood: "bad",
      text: say(
        "Every transaction is refused: the ledger's time is {0} ahead",
        duration(state.network.ahead),
      ),
    };
  if (state.network.replay_cache_full > 0)
    return {
      mood: "bad",
      text: say(
        "Somebody sends too many transactions: {0} % of the replay cache is used",
        number(state.network.replay_cache_full),
      ),
    };
  const lossy = up.find((node) => node.numbers.lost_packets);
  if (lossy)
    return {
      mood: "bad",
      text: say(
        "Packets of {1} bytes are lost on the way from {0} to another " +
          "node: run perch-node doctor on the sending node",
        lossy.node,
        number(lossy.numbers.lost_packets),
      ),
    };
  if (forks > 1)
    return {
      mood: "warn",
      text: say("Fork: the nodes build {0} different chains", number(forks)),
    };
  if (["raft", "etcd"].includes(state.network.engine) && !leader)
    return {mood: "warn", text: say("No leader: an election is in progress")};
  if (state.verified === 0)
    return {
      mood: "wait",
      text: say("The nodes are up, and no block is final yet"),
    };
  if (state.network.stale)
    return {mood: "warn", text: say("New blocks do not arrive")};
  const whole =
    nodes.length === 1
      ? say("The only node works")
      : say("All {0} nodes have the same chain", number(nodes.length));
  const text =
    well.length === nodes.length
      ? whole
      : say(
          "Works with {0} of {1} nodes",
          number(well.length),
          number(nodes.length),
        );
  const cut = links(state).filter((link) => link.cut && !link.off).length;
  return {
    mood: well.length === nodes.length && cut === 0 ? "good" : "warn",
    text: [
      text,
      leader && say("{0} leads", leader.node),
      cut > 0 &&
        (cut === 1
          ? say("1 link is cut", number(cut))
          : say("{0} links are cut", number(cut))),
    ]
      .filter(Boolean)
      .join(" · "),
  };
}
