// Learn the evaluators from the nodes (schemas/protocol.md, "Finding the
// evaluators").
import {createHash} from "node:crypto";
import {NoAnswer, Refused} from "./errors.mjs";
import {hex, must} from "./messages.mjs";
import {isFalse} from "./network.mjs";
/** @import {Messages} from "#messages" */
/** @import {Server} from "./genesis.mjs" */
/** @import {Network} from "./network.mjs" */

/** @typedef {Map<string, Messages["evaluator_entry"]>} List by key */

/**
 * @param {Network} network
 * @param {Server} node
 * @returns {Promise<{node: Server, list?: List, error?: Error}>}
 */
async function askList(network, node) {
  try {
    const {evaluators} = await network.links.ask(
      node,
      "evaluators_query",
      "evaluators",
      {},
    );
    return {
      node,
      list: new Map(evaluators.map((each) => [hex(each.key), each])),
    };
  } catch (error) {
    if (error instanceof NoAnswer || error instanceof Refused || isFalse(error))
      return {node, error};
    throw error;
  }
}

/**
 * Return the evaluators' addresses, which may be empty, and whether more lists
 * could change them.
 * @param {Network} network
 * @param {Map<string, List>} lists by the node's key
 * @param {Server[]} known
 */
export function compare({members, genesis}, lists, known) {
  const needed = Math.min(genesis.maxFaulty + 1, members.weights.size);
  const found = new Map(known.map((each) => [hex(each.key), each.request]));
  const nodes = [...lists.keys()],
    all = [...lists.values()];
  let needsMore = !members.isQuorum(nodes);

  for (const key of new Set(
    [found, ...all].flatMap((each) => [...each.keys()]),
  )) {
    const entries = all.map((list) => list.get(key)).filter(Boolean);
    if (entries.length >= needed) {
      const claims = entries
        .sort((a, b) => a.age - b.age)
        .map((each) => each.request)
        .filter(Boolean);
      const agreed = claims.find(
        (claim, i) =>
          claims.slice(0, i + 1).filter((each) => each === claim).length ===
          needed,
      );
      found.set(key, agreed ?? found.get(key) ?? "");
      needsMore ||= claims.some((claim) => claim !== found.get(key));
    } else if (
      members.isQuorum(nodes.filter((node) => !lists.get(node).has(key)))
    )
      found.delete(key);
    else needsMore = true;
  }
  return {found, needsMore};
}

/**
 * Ask each voter once. Return at least one evaluator, in the order in which this
 * client prefers them.
 * @param {Network} network
 * @param {Server[]} known
 * @param {number} deadline
 * @returns {Promise<Server[]>}
 */
export async function learnEvaluators(network, known, deadline) {
  // Any question makes the client follow the changes of the members.
  if (known.length === 0) await network.first(async () => true, deadline);
  const voters = network
    .inOrder()
    .filter(({key}) => network.members.weights.has(hex(key)));
  const running = new Map(voters.map((node) => [node, askList(network, node)]));
  const lists = new Map(),
    problems = [];
  let found, needsMore;
  do {
    const {node, list, error} = await Promise.race(running.values());
    running.delete(node);
    if (list) lists.set(hex(node.key), list);
    problems.push(`${node.name}: ${error?.message ?? `it names ${list.size}`}`);
    ({found, needsMore} = compare(network, lists, known));
  } while (needsMore && running.size > 0 && !network.isOver(deadline));

  if (known.length > 0 && ![...found.values()].some(Boolean)) return known;
  must(
    found.size > 0 || needsMore,
    "this call needs an evaluator, and the nodes name none. They need the " +
      "setting evaluator-key; or give Client " +
      '{ evaluator: "KEY@tcp://host:port" }',
  );
  const servers = [...found]
    .filter(([, request]) => request)
    .map(([key, request]) => ({
      name: "the evaluator",
      key: Buffer.from(key, "hex"),
      request,
    }));
  if (servers.length === 0)
    throw new NoAnswer(
      found.size > 0
        ? "no evaluator has announced its address; start one"
        : `too few nodes name the same evaluator. ${problems.join("; ")}`,
    );

  /** @param {Server} server */
  const rank = ({key}) =>
    createHash("sha256")
      .update(network.links.identity.key)
      .update(key)
      .digest();
  return servers.sort((a, b) => Buffer.compare(rank(a), rank(b)));
}
