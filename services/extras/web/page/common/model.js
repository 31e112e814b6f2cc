// The state of a network at one moment, and how each event changes it.
//
// A state is made of maps and lists whose items are never changed, only
// replaced. So a copy is cheap, and history.js can compute any past moment.
import {addNews} from "./news.js";
import {addBlockSteps, addChangeSteps} from "./movements.js";
/**
 * @import {Block, Change, Happening, Operation, Port, Recent, RecentBlock,
 *   Reservation, Skipped} from "#openapi"
 */
/** @import {Type} from "../desk/codec.mjs" */
/** @import {Answer} from "./answers.d.ts" */
/** @import {HappeningType, NodeReport, ServerEvent, Status} from "./feed.js" */
/** @import {News} from "./news.js" */
/** @import {Step} from "./movements.js" */
/** @import {LoadedPorts, LoadedView, Search} from "./view.js" */

/**
 * A block of any branch.
 * @typedef {object} ChainBlock
 * @property {string} hash short
 * @property {number} height
 * @property {string | null} parent
 * @property {string | null} by
 */

/**
 * @typedef {NodeReport & {tip: string | null, height: number, final: number,
 *   numbers: Record<string, number>}} NodeState
 */

/**
 * An operation, with what the log shows of it.
 * @typedef {Partial<Omit<Reservation, keyof Operation>> & Operation & {key:
 *   string, tx: string, time: number, height: number, flies_to?: string,
 *   device?: string | null}} Traffic
 */

/**
 * What the nodes report of a chain that the server does not verify.
 * @typedef {object} OtherChain
 * @property {Map<string, ChainBlock>} blocks by short hash
 * @property {Map<string, {tip: string | null, height: number, final: number}>}
 *   tips by node
 * @property {number} top greatest height of any block
 */

/** @typedef {Answer<"forbidden">["rules"][number]} ForbiddenRule */

/** @typedef {Omit<Answer<"proposals">, "as_of">} Proposals */

/**
 * The search for the shown ports. Their reservations start before the horizon,
 * and have all changes up to the height.
 * @typedef {object} ViewState
 * @property {Search} [search]
 * @property {number} [found]
 * @property {number} [total]
 * @property {Set<string>} [names]
 * @property {number} horizon
 * @property {number} height
 */

/**
 * @typedef {object} NetworkState
 * @property {Outage | null} outage if set, all other fields are stale
 * @property {number} at arrival of the last event, by this machine's clock
 * @property {Status | null} network
 * @property {Port[]} ports those that are shown
 * @property {ViewState} view
 * @property {Map<string, NodeState>} nodes by name
 * @property {Map<string, ChainBlock>} blocks by short hash
 * @property {OtherChain} other empty unless the network has two chains
 * @property {Map<number, Block & {at: number}>} details verified blocks, by
 *   height
 * @property {{at: number, txs: number}[]} rates final transactions of the last
 *   RATE_MS
 * @property {number} skippedAt arrival of the last `skipped` event
 * @property {number} top greatest height of any block
 * @property {number} verified height of the newest block that a quorum signed
 * @property {string | null} verifiedHash its short hash
 * @property {Map<string, Reservation>} reservations live ones of these ports,
 *   by id
 * @property {Map<string, {port: string, time: number}>} flights departures, by
 *   their arrival
 * @property {Map<string, Step[]>} steps of the movements, by reservation
 * @property {number} stepsFrom no step is missing from this height on
 * @property {Map<string, ForbiddenRule[]>} forbidden by port: its rules that
 *   forbid a time soon
 * @property {Proposals} proposals they wait for more keys
 * @property {Traffic[]} traffic newest first
 * @property {News[]} news forks, elections and so on, newest first
 */

/**
 * Why the page has no current data. `since`: arrival of the last data, or 0.
 * @typedef {{code?: string, message: string, since: number}} Outage
 */

/** @typedef {LoadedView & {status: Answer<"status">}} Start */

/**
 * @typedef {{height: number, changes: Answer<"changes">["changes"]}} Changes
 */

/** @typedef {{port: string | null, rules: ForbiddenRule[]}} ForbiddenTimes */

/**
 * The type and the data of an event.
 * @typedef {ServerEvent | ["start", Start] | ["view", LoadedView] | ["ports",
 *   LoadedPorts] | ["changes", Changes] | ["network", Status] | ["blocks",
 *   Answer<"blocks">] | ["forbidden", ForbiddenTimes] | ["proposals",
 *   Proposals] | ["past", Changes["changes"]] | ["outage", Outage | null]}
 *   ModelEvent
 */

/**
 * @template Given
 * @typedef {Given extends [infer Type, infer Data] ? {type: Type, data: Data,
 *   at: number} : never} Stamped
 */

/**
 * @typedef {{node: string, chain: string, height: number, final: number,
 *   blocks: ChainBlock[], tip: string | null}} NewBlocks
 */

/**
 * An event with the time of its arrival, after compact().
 * @typedef {Stamped<Exclude<ModelEvent, ["recent", Recent]> | ["recent",
 *   NewBlocks]>} KeptEvent
 */

/** @typedef {{tip: string, chain: Set<string>, nodes: NodeState[]}} Branch */

const BLOCKS_MAX = 300; // heights below the newest one that are kept
const DETAILS_MAX = 300; // verified blocks with their transactions
const TRAFFIC_MAX = 150;
const RATE_MS = 10000;
const ENDED = new Set([
  "none",
  "released",
  "cancelled",
  "expired",
  "no_show",
  "preempted",
  "revoked",
]);

/**
 * @param {string} hash
 * @returns {string}
 */
export const short = (hash) => hash.slice(0, 10);

/** @returns {NetworkState} */
export function emptyState() {
  return {
    outage: null,
    at: 0,
    network: null,
    ports: [],
    view: {
      search: {},
      found: 0,
      total: 0,
      horizon: Infinity,
      height: 0,
      names: new Set(),
    },
    nodes: new Map(),
    blocks: new Map(),
    other: {blocks: new Map(), tips: new Map(), top: 0},
    details: new Map(),
    rates: [],
    skippedAt: -Infinity,
    top: 0,
    verified: 0,
    verifiedHash: null,
    reservations: new Map(),
    flights: new Map(),
    steps: new Map(),
    stepsFrom: 1,
    forbidden: new Map(),
    proposals: {needed: 1, proposals: []},
    traffic: [],
    news: [],
  };
}

/**
 * @template {object} Part
 * @param {Part} part
 * @returns {Part}
 */
function copyMaps(part) {
  const copy = {...part};
  for (const [name, value] of Object.entries(part)) {
    if (value instanceof Map)
      Object.assign(copy, {
        [name]: new Map(/** @type {Map<unknown, unknown>} */ (value)),
      });
  }
  return copy;
}

/**
 * @param {NetworkState} state
 * @returns {NetworkState}
 */
export const copyState = (state) => ({
  ...copyMaps(state),
  other: copyMaps(state.other),
});

// ---- blocks ----

/** @typedef {Pick<NetworkState, "blocks" | "top">} Tree */

/**
 * Return the part of a state that has the blocks of this chain.
 * @param {NetworkState} state
 * @param {string} chain
 * @returns {Tree}
 */
const treeOf = (state, chain) =>
  chain === state.network?.chain ? state : state.other;

/**
 * Return the blocks of a list that the tree does not have, with their parents.
 * A block that is not final names no proposer if a leader orders the blocks:
 * then it comes from the leader.
 * @param {Tree} tree
 * @param {RecentBlock[]} list
 * @param {number} top
 * @param {number} final
 * @param {string | null} leader
 */
function newBlocks(tree, list, top, final, leader) {
  /** @type {ChainBlock[]} */
  const found = [];
  list.forEach((item, i) => {
    const height = top - list.length + 1 + i;
    const had = tree.blocks.get(item.hash);
    const parent = i > 0 ? list[i - 1].hash : (had?.parent ?? null);
    const by = item.by ?? had?.by ?? (height > final ? leader : null);
    if (!had || had.by !== by || had.parent !== parent)
      found.push({hash: item.hash, height, parent, by});
  });
  return found;
}

/**
 * Reduce a `recent` event to what is new in it, because history.js keeps it for
 * minutes. Return other events unchanged.
 * @param {NetworkState} state
 * @param {Stamped<ModelEvent>} event
 * @returns {KeptEvent}
 */
export function compact(state, event) {
  if (event.type !== "recent") return event;
  const {
    node,
    chain,
    blocks,
    height,
    final_height: final,
    reverted,
    reverted_above: above,
  } = event.data;
  const tree = treeOf(state, chain);
  const report = state.nodes.get(node);
  // The leader belongs to the node's first chain.
  const leader = report?.chains[0]?.chain === chain ? report.leader : null;
  const added = newBlocks(tree, blocks, height, final, leader);
  if (reverted.length > 0) {
    const branch = newBlocks(
      tree,
      reverted,
      above + reverted.length,
      final,
      null,
    );
    const below = blocks[blocks.length - 1 - (height - above)];
    if (branch[0]?.height === above + 1 && !branch[0].parent && below)
      branch[0].parent = below.hash;
    added.push(...branch);
  }
  return {
    ...event,
    data: {
      node,
      chain,
      height,
      final,
      blocks: added,
      tip: blocks.length > 0 ? blocks[blocks.length - 1].hash : null,
    },
  };
}

/**
 * @param {Tree} tree
 * @param {ChainBlock} block
 */
function addBlock(tree, block) {
  tree.blocks.set(block.hash, block);
  tree.top = Math.max(tree.top, block.height);
}

/** @param {Tree} tree */
function forgetOldBlocks(tree) {
  if (tree.blocks.size < 2 * BLOCKS_MAX) return;
  for (const [hash, block] of tree.blocks) {
    if (block.height < tree.top - BLOCKS_MAX) tree.blocks.delete(hash);
  }
}

/**
 * @param {NetworkState} state
 * @param {NewBlocks} data
 */
function takeRecent(state, {node, chain, blocks, tip, height, final}) {
  const had = state.nodes.get(node);
  if (!had) return;

  const tree = treeOf(state, chain);
  blocks.forEach((block) => addBlock(tree, block));
  forgetOldBlocks(tree);
  if (tree === state) state.nodes.set(node, {...had, tip, height, final});
  else state.other.tips.set(node, {tip, height, final});
}

// ---- the ledger ----

/** @param {Change} change */
const isTakeOff = (change) =>
  change.movement === "departure" &&
  change.cause === "departed" &&
  change.pair !== null;

/**
 * A take-off changes the flag of its landing. The state of that stays the same,
 * so it is not in the changes.
 * @param {NetworkState} state
 * @param {string} id
 * @param {Partial<Reservation>} fields
 */
function markLanding(state, id, fields) {
  const landing = state.reservations.get(id);
  if (landing) state.reservations.set(id, {...landing, ...fields});
}

/**
 * @param {NetworkState} state
 * @param {Reservation} reservation
 */
const isInView = ({view}, {port, start}) =>
  view.names.has(port) && start < view.horizon;

/**
 * @param {NetworkState} state
 * @param {Change} change
 * @param {number} time
 */
function takeChange(state, change, time) {
  const before = state.reservations.get(change.reservation);
  if (ENDED.has(change.to) || !isInView(state, change))
    state.reservations.delete(change.reservation);
  else state.reservations.set(change.reservation, change);

  if (isTakeOff(change) && state.reservations.has(change.pair))
    state.flights.set(change.pair, {port: change.port, time});
  if (isTakeOff(change) || (change.unreported && change.cause === "clear"))
    markLanding(state, change.pair, {airborne: true, pair: change.reservation});
  if (
    ["unused", "stayed"].includes(change.cause) &&
    change.movement === "departure"
  )
    markLanding(state, before?.pair, {airborne: false});
  if (change.movement === "arrival" && !change.airborne)
    state.flights.delete(change.reservation);
}

/**
 * @param {Block} block
 * @returns {boolean | null}
 */
export const isWhole = (block) => block.changes && !block.changes_left_out;

/**
 * view.js asks for the changes of other blocks than the next whole one.
 * @param {NetworkState} state
 * @param {Block} block
 */
function takeBlockChanges(state, block) {
  if (block.height !== state.view.height + 1 || !isWhole(block)) return;
  block.changes.forEach((change) => takeChange(state, change, block.time));
  state.view = {...state.view, height: block.height};
}

/**
 * @param {NetworkState} state
 * @param {Changes} changes
 */
function takeChanges(state, {height, changes}) {
  addChangeSteps(state, changes);
  changes
    .filter((change) => change.height > state.view.height)
    .forEach((change) => takeChange(state, change, change.time));
  state.view = {...state.view, height};
}

/**
 * Return a block's operations, newest first, with what the log shows of them.
 * @param {NetworkState} state
 * @param {Block} block
 * @returns {Traffic[]}
 */
function operations(state, block) {
  return block.transactions
    .slice(-TRAFFIC_MAX)
    .flatMap((tx) =>
      tx.ops.map((op, i) => ({
        ...((block.changes ?? []).find(
          (change) => change.reservation === op.reservation,
        ) ?? state.reservations.get(op.reservation)),
        flies_to: state.reservations.get(op.contradicts)?.port,
        ...op,
        key: tx.hash + i,
        tx: tx.id,
        operator: tx.operator,
        device: tx.device,
        time: block.time,
        height: block.height,
        code:
          tx.code === "granted" || op.code !== "granted" ? op.code : tx.code,
      })),
    )
    .reverse();
}

/**
 * @param {NetworkState} state
 * @param {Block} block
 * @param {number} at
 */
function addFinal(state, block, at) {
  addBlock(state, {
    hash: short(block.hash),
    height: block.height,
    parent: short(block.parent),
    by: block.proposer_name,
  });
  state.details.set(block.height, {...block, at});
  if (state.details.size > DETAILS_MAX)
    state.details.delete(Math.min(...state.details.keys()));
  forgetOldBlocks(state);
}

/**
 * @param {NetworkState} state
 * @param {number} txs
 */
function countTransactions(state, txs) {
  const same = state.rates.find(({at}) => at === state.at);
  state.rates = [
    {at: state.at, txs: txs + (same?.txs ?? 0)},
    ...state.rates.filter((had) => had !== same && had.at > state.at - RATE_MS),
  ];
}

/**
 * A busy network's stream has only the hashes of most blocks. The newest of
 * them follows as a `block` without changes.
 * @param {NetworkState} state
 * @param {Skipped} skipped
 */
function takeSkipped(state, {height, txs, parent, blocks}) {
  blocks.forEach(({hash, by}, i) =>
    addBlock(state, {
      hash,
      by,
      height: height - blocks.length + 1 + i,
      parent: blocks[i - 1]?.hash ?? parent,
    }),
  );
  countTransactions(state, txs);
  state.skippedAt = state.at;
}

/**
 * Blocks from before the page was opened. The reservations have their effects.
 * @param {NetworkState} state
 * @param {Block[]} blocks
 */
function takeOldBlocks(state, blocks) {
  for (const block of [...blocks].reverse()) {
    addBlockSteps(state, block);
    if (block.height === state.stepsFrom - 1 && isWhole(block))
      state.stepsFrom--;
    if (state.details.has(block.height)) continue;
    addFinal(state, block, 0);
    (block.changes ?? [])
      .filter(
        (change) =>
          isTakeOff(change) && state.reservations.get(change.pair)?.airborne,
      )
      .forEach((change) =>
        state.flights.set(change.pair, {port: change.port, time: block.time}),
      );
    state.traffic = [...state.traffic, ...operations(state, block)].slice(
      0,
      TRAFFIC_MAX,
    );
  }
}

/**
 * @param {NetworkState} state
 * @param {Block} block
 */
function takeBlock(state, block) {
  addFinal(state, block, state.at);
  addBlockSteps(state, block);
  if (block.height > state.verified + 1 || !isWhole(block))
    state.stepsFrom = block.height + 1;
  state.verified = block.height;
  state.verifiedHash = short(block.hash);
  state.traffic = [...operations(state, block), ...state.traffic].slice(
    0,
    TRAFFIC_MAX,
  );
  if (block.changes !== null) countTransactions(state, block.txs);
  takeBlockChanges(state, block);
}

/**
 * @param {NetworkState} state
 * @param {LoadedPorts} ports
 */
function takePorts(state, {ports, search = {}, found, total}) {
  state.ports = ports;
  state.view = {
    ...state.view,
    search,
    found,
    total,
    names: new Set(ports.map((port) => port.name)),
  };
}

/**
 * Show other ports.
 * @param {NetworkState} state
 * @param {LoadedView} view
 */
function takeView(state, {ports, reservations}) {
  if (ports.ports.some(({name}) => !state.view.names.has(name)))
    state.stepsFrom = reservations.as_of.height + 1;
  state.view = {
    horizon: reservations.horizon ?? Infinity,
    height: reservations.as_of.height,
  };
  takePorts(state, ports);
  state.reservations = new Map(
    reservations.reservations
      .filter((r) => isInView(state, r))
      .map((r) => [r.reservation, r]),
  );
  state.flights = new Map(
    [...state.flights].filter(([arrival]) => state.reservations.has(arrival)),
  );
}

/**
 * Replace the forbidden times of one port, or of all (port null).
 * @param {NetworkState} state
 * @param {ForbiddenTimes} times
 */
function takeForbidden(state, {port, rules}) {
  if (port === null) state.forbidden.clear();
  state.forbidden.delete(port);
  for (const rule of rules)
    state.forbidden.set(rule.port, [
      ...(state.forbidden.get(rule.port) ?? []),
      rule,
    ]);
}

// ---- nodes ----

/**
 * @param {NetworkState} state
 * @param {NodeReport} data
 */
function takeStatus(state, data) {
  const chain = data.chains.find((c) => c.chain === state.network?.chain);
  const had = state.nodes.get(data.node);
  state.nodes.set(data.node, {
    tip: null,
    height: 0,
    final: 0,
    ...had,
    ...data,
    numbers: chain?.numbers ?? {},
  });
}

/**
 * @param {NetworkState} state
 * @param {Stamped<[HappeningType, Happening]>} event
 */
function takeNews(state, event) {
  state.news = addNews(state.news, event, hasTwoChains(state));
}

/**
 * Another engine makes the blocks. `network` would say so only after the next
 * request for the status.
 * @param {NetworkState} state
 * @param {Stamped<[HappeningType, Happening]>} event
 */
function takeEngine(state, event) {
  state.network = {
    ...state.network,
    engine: event.data.engine,
    next_engine: null,
  };
  takeNews(state, event);
}

// ---- events ----

/**
 * Begin with the answers of the API. A restarted demo is another network:
 * nothing of the old one stays.
 * @param {NetworkState} state
 * @param {Start} start
 */
function takeStart(state, {status, ports, reservations}) {
  const {nodes, ...network} = status;
  if (
    state.network?.network.id !== network.network.id ||
    status.height < state.verified
  )
    Object.assign(state, emptyState());
  state.network = network;
  takeView(state, {ports, reservations});
  state.verified = reservations.as_of.height;
  state.stepsFrom = state.verified + 1;
  const had = state.nodes;
  state.nodes = new Map();
  nodes.forEach((node) => {
    if (had.has(node.node)) state.nodes.set(node.node, had.get(node.node));
    takeStatus(state, node);
  });
  const hash = short(reservations.as_of.hash);
  if (state.verified > 0 && !state.blocks.has(hash))
    addBlock(state, {hash, height: state.verified, parent: null, by: null});
  state.verifiedHash = hash;
}

/**
 * @param {NetworkState} state
 * @param {KeptEvent} event
 */
export function apply(state, event) {
  state.at = event.at;
  switch (event.type) {
    case "start":
      return takeStart(state, event.data);
    case "view":
      return takeView(state, event.data);
    case "ports":
      return takePorts(state, event.data);
    case "changes":
      return takeChanges(state, event.data);
    case "past":
      return addChangeSteps(state, event.data);
    case "skipped":
      return takeSkipped(state, event.data);
    case "network":
      state.network = event.data;
      return undefined;
    case "outage":
      state.outage = event.data;
      return undefined;
    case "status":
      return takeStatus(state, event.data);
    case "recent":
      return takeRecent(state, event.data);
    case "block":
      return takeBlock(state, event.data);
    case "blocks":
      return takeOldBlocks(state, event.data.blocks);
    case "forbidden":
      return takeForbidden(state, event.data);
    case "proposals":
      state.proposals = event.data;
      return undefined;
    case "engine":
      return takeEngine(state, event);
    default:
      return takeNews(state, event);
  }
}

// ---- questions ----

/** @param {NetworkState} state */
const hasTwoChains = (state) => state.network?.chains?.length > 1;

/**
 * Return a state that has the network's other chain in place of the server's
 * own, or null. Its final block is the highest that a node reports as final.
 * @param {NetworkState} state
 * @returns {NetworkState | null}
 */
export function otherChain(state) {
  if (!hasTwoChains(state)) return null;
  const {blocks, tips, top} = state.other;
  const {chain, engine} = state.network.chains.find(
    (totals) => totals.chain !== state.network.chain,
  );
  const [newest] = [...state.nodes.values()]
    .flatMap((node) => node.chains.filter((each) => each.chain === chain))
    .sort((a, b) => b.final_height - a.final_height);

  const nodes = new Map(state.nodes);
  for (const [name, node] of state.nodes)
    nodes.set(name, {...node, tip: null, ...tips.get(name)});

  return {
    ...state,
    network: {...state.network, chain, engine},
    nodes,
    blocks,
    top,
    verified: newest?.final_height ?? 0,
    verifiedHash: newest ? short(newest.final_hash) : null,
  };
}

/**
 * Return the final transactions a second, in the last ten seconds.
 * @param {NetworkState} state
 * @returns {number}
 */
export const recentRate = (state) =>
  (1000 / RATE_MS) *
  state.rates.reduce(
    (sum, {at, txs}) => (at > state.at - RATE_MS ? sum + txs : sum),
    0,
  );

/**
 * Return whether the stream has skipped blocks in the last ten seconds.
 * @param {NetworkState} state
 * @returns {boolean}
 */
export const isBusy = (state) => state.skippedAt > state.at - RATE_MS;

/**
 * Return the hashes from a block down to the oldest known one.
 * @param {NetworkState} state
 * @param {string} hash
 * @returns {Set<string>}
 */
export function ancestors(state, hash) {
  const found = new Set();
  while (hash && state.blocks.has(hash) && !found.has(hash)) {
    found.add(hash);
    hash = state.blocks.get(hash).parent;
  }
  return found;
}

/**
 * Return whether a branch has a block, or may have it. The page does not have
 * the oldest blocks of a chain, so it cannot compare them with those of a node
 * that is far behind.
 * @param {NetworkState} state
 * @param {Branch} branch
 * @param {string} hash
 */
function mayHave(state, {chain}, hash) {
  const oldest = state.blocks.get([...chain].pop());
  return chain.has(hash) || state.blocks.get(hash).height < oldest.height;
}

/**
 * Return the different branches, the one with most nodes first. A node that is
 * only late is on the branch of the others.
 * @param {NetworkState} state
 * @returns {Branch[]}
 */
export function branches(state) {
  const nodes = [...state.nodes.values()].filter(
    (node) => node.tip && state.blocks.has(node.tip),
  );
  /** @type {Branch[]} */
  const found = [];
  nodes
    .sort((a, b) => b.height - a.height)
    .forEach((node) => {
      const had = found.filter((branch) => mayHave(state, branch, node.tip));
      had.forEach((branch) => {
        branch.nodes.push(node);
        ancestors(state, node.tip).forEach((hash) => branch.chain.add(hash));
      });
      if (had.length === 0)
        found.push({
          tip: node.tip,
          nodes: [node],
          chain: ancestors(state, node.tip),
        });
    });
  /** @param {Branch} branch */
  const weight = (branch) => branch.nodes.filter((node) => node.up).length;
  return found.sort((a, b) => weight(b) - weight(a));
}

/**
 * Return a node's trouble as a word of words.js, or null. A node is behind if
 * it does not have a block that has been final for two seconds.
 * @param {NetworkState} state
 * @param {NodeState} node
 * @returns {string | null}
 */
export function trouble(state, node) {
  if (!node.up) return node.since === 0 ? "unseen" : "down";
  if (node.why)
    return ["alone", "recovers", "behind", "mute"].includes(node.why)
      ? node.why
      : "stopped";
  if (node.links.length === 0 && state.nodes.size > 1) return "alone";
  if (node.numbers.lost_packets) return "lossy";
  const isBehind =
    node.final < state.verified &&
    [...state.details.values()].some(
      (block) => block.height > node.final && block.at < state.at - 2000,
    );
  return isBehind ? "behind" : null;
}
