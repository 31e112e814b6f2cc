// Operations that wait for more keys of the authority. The section is hidden
// while nothing waits.
import {el, fill} from "../common/dom.js";
import {date, number, say} from "../common/words.js";
/** @import {NetworkState, Proposals} from "../common/model.js" */

/** @param {Proposals["proposals"][number]} proposal */
function lines({ops, op_count: count}) {
  if (count === 0)
    return [
      say(
        "This server started after the proposal and lacks its operations: see " +
          "perch-wallet proposals",
      ),
    ];
  return count > ops.length
    ? [...ops, say("and {0} more operations", number(count - ops.length))]
    : ops;
}

/**
 * @param {HTMLElement} section
 * @param {NetworkState} state
 * @param {number} now
 */
export function drawProposals(section, state, now) {
  const {needed, proposals} = state.proposals;
  const waiting = proposals.filter((proposal) => proposal.until > now);
  section.hidden = waiting.length === 0;

  /** @param {Proposals["proposals"][number]["approvers"]} approvers */
  const names = (approvers) =>
    approvers.map(({name, key}) => `${name} (${key.slice(0, 8)})`).join(", ");
  fill(
    section.querySelector("ul"),
    waiting.map((proposal) => {
      const {hash, approvers, until} = proposal;
      return el(
        "li",
        {key: hash},
        el(
          "div",
          {},
          lines(proposal).map((line) => el("code", {}, line)),
        ),
        el(
          "p",
          {},
          say(
            "{0} of {1} keys have agreed: {2}. Others can agree until {3}.",
            approvers.length,
            needed,
            names(approvers),
            date(until),
          ),
        ),
        el(
          "small",
          {},
          say(
            "A key takes its approval back with: perch-wallet withdraw {0}",
            hash,
          ),
        ),
      );
    }),
  );
}
