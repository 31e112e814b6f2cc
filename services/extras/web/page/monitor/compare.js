// The two chains of a network that compares engines: the name and the figures
// of each, and what the difference means for a drone.
import {el, fill} from "../common/dom.js";
import {duration, metric, number, say} from "../common/words.js";
/** @import {ChainTotals} from "#openapi" */

/** @param {ChainTotals} totals */
const finalText = ({final_us: us}) => (us > 0 ? duration(us / 1000) : "–");

/** @param {ChainTotals} totals */
function methodText({engine}) {
  if (engine === "pow") return say("pow: miners race, the longest chain wins");
  if (engine === "raft") return say("raft: the leader appends the blocks");
  return engine;
}

/**
 * @param {HTMLElement} head
 * @param {ChainTotals} totals
 */
export function drawTotals(head, totals) {
  const {forks, reverted} = totals;
  const figures = [
    ["final", say("until final"), finalText(totals)],
    ["forks", forks === 1 ? say("fork") : say("forks"), number(forks)],
    [
      "reverted",
      reverted === 1 ? say("reverted block") : say("reverted blocks"),
      number(reverted),
    ],
    ["work", say("hashes of work"), metric(totals.hashes)],
  ];
  fill(head, [
    el("h3", {}, totals.chain + " ", el("small", {}, methodText(totals))),
    el(
      "dl",
      {class: "figures"},
      figures.map(([name, label, value]) =>
        el("div", {class: name}, el("dt", {}, label), el("dd", {}, value)),
      ),
    ),
  ]);
}

/**
 * @param {ChainTotals[]} chains the mined one is the second
 * @returns {string}
 */
export function meaning([ordered, mined]) {
  if (ordered.final_us === 0 || mined.final_us === 0)
    return say(
      "A drone must hover until its clearance is final: briefly on {0}, " +
        "but long on {1}, where miners can still revert the block.",
      ordered.chain,
      mined.chain,
    );
  return say(
    "A drone must hover until its clearance is final: {0} on {1}, " +
      "but {2} on {3}, where miners can still revert the block.",
    finalText(ordered),
    ordered.chain,
    finalText(mined),
    mined.chain,
  );
}
