// The one sentence at the top: whether the network works, and if not, why.
import {branches, trouble} from "../common/model.js";
import {links} from "./nodes.js";
import {duration, number, say} from "../common/words.js";

// Return the number of branches that running nodes build on. With proof of
// work, two blocks of one height are normal: only longer branches count.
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

// link: why there is no connection to the server; null: there is one. Return
// {mood, text}. Moods: good, warn, bad, wait.
export function summary(state, link) {
  if (link !== null) return {mood: "bad", text: link || say("no_server")};
  if (!state.network) return {mood: "wait", text: say("connecting")};
  const nodes = [...state.nodes.values()];
  const up = nodes.filter((node) => node.up);
  const well = up.filter((node) => !trouble(state, node));
  const needed = state.network.final.signatures_needed;
  const forks = countBranches(state);
  const leader = up.find(
    (node) =>
      node.role === "leader" && (node.links.length > 0 || nodes.length === 1),
  );
  if (up.length === 0) return {mood: "bad", text: say("no_nodes")};
  if (up.length < needed)
    return {
      mood: "bad",
      text: say(
        "no_quorum",
        number(up.length),
        number(nodes.length),
        number(needed),
      ),
    };
  if (up.filter((node) => trouble(state, node) !== "alone").length < needed)
    return {mood: "bad", text: say("scattered")};
  if (state.network.ahead > 0)
    return {mood: "bad", text: say("ahead", duration(state.network.ahead))};
  if (state.network.replay_cache_full > 0)
    return {
      mood: "bad",
      text: say("replay_cache_full", number(state.network.replay_cache_full)),
    };
  const lossy = up.find((node) => node.numbers.lost_packets);
  if (lossy)
    return {
      mood: "bad",
      text: say("lossy_link", lossy.node, number(lossy.numbers.lost_packets)),
    };
  if (forks > 1) return {mood: "warn", text: say("forked", number(forks))};
  if (["raft", "etcd"].includes(state.network.engine) && !leader)
    return {mood: "warn", text: say("no_leader")};
  if (state.verified === 0) return {mood: "wait", text: say("no_block")};
  if (state.network.stale) return {mood: "warn", text: say("stalled")};
  const text =
    well.length === nodes.length
      ? say("all_agree", number(nodes.length))
      : say("some_agree", number(well.length), number(nodes.length));
  const cut = links(state).filter((link) => link.cut && !link.off).length;
  return {
    mood: well.length === nodes.length && cut === 0 ? "good" : "warn",
    text: [
      text,
      leader && say("leads_now", leader.node),
      cut > 0 && say(cut === 1 ? "link_cut" : "links_cut", number(cut)),
    ]
      .filter(Boolean)
      .join(" · "),
  };
}
