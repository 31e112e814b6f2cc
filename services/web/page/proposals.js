// Operations that wait for more keys of the authority. The section is hidden
// while nothing waits.
import {date, number, say} from "./words.js";

const d3 = window.d3;

function lines({ops, op_count: count}) {
  if (count === 0)
    return [say("ops_unknown")];
  return count > ops.length
    ? [...ops, say("more_ops", number(count - ops.length))] : ops;
}

export function drawProposals(section, state, now) {
  const {needed, proposals} = state.proposals;
  const waiting = proposals.filter((proposal) => proposal.until > now);
  section.hidden = waiting.length === 0;
  const item = d3.select(section).select("ul").selectAll("li")
    .data(waiting, (d) => d.hash).join((enter) => {
      const added = enter.append("li");
      added.append("div");
      added.append("p");
      added.append("small");
      return added;
    }).order();
  item.select("div").selectAll("code").data(lines).join("code").label((d) => d);
  item.select("p").label((d) => say("agreed", d.approvers.length, needed,
    d.approvers.map(({name, key}) => `${name} (${key.slice(0, 8)})`).join(", "),
    date(d.until)));
  item.select("small").label((d) => say("to_withdraw", d.hash));
}
