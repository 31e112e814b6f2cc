// The picture of the chain: blocks, the branches that they form, and the newest
// block of each node.
import {ancestors, branches} from "../common/model.js";
import {markOf} from "./marks.js";
import {classes, el, fill, set, sizeOf} from "../common/dom.js";
import {groupBy} from "../common/lists.js";
import {number, say} from "../common/words.js";
/** @import {ChainBlock, NetworkState, NodeState} from "../common/model.js" */

/**
 * @typedef {object} Layout
 * @property {number} size
 * @property {number} step
 * @property {(block: {height: number}) => number} [x]
 * @property {(block: ChainBlock) => number} [y]
 */

const TOKEN = 22; // size of a node's mark, with its margin
const TOKENS = 3; // marks side by side
const GAP = 14; // between two lanes
const KEEP_MS = 20000;
const COLUMNS_MAX = 90;
const GONE = 0.35; // size of the gap between two blocks, in blocks

/**
 * Place each block of a branch that has no lane yet, in the first lane that is
 * free between the branch's ends.
 * @param {Map<string, number>} lanes
 * @param {number[][][]} used
 * @param {ChainBlock[]} blocks
 */
function place(lanes, used, blocks) {
  if (blocks.length === 0) return;
  const heights = blocks.map((block) => block.height);
  const low = Math.min(...heights) - 1,
    high = Math.max(...heights) + 1;
  let lane = 0;
  while (used[lane]?.some(([a, b]) => a <= high && low <= b)) lane++;
  (used[lane] ??= []).push([low, high]);
  blocks.forEach((block) => lanes.set(block.hash, lane));
}

/**
 * Return {lanes, held, proved, base}: the lane of each block, the blocks that a
 * node holds, those that a quorum has signed, and the height of the oldest
 * block that belongs to a fork.
 * @param {NetworkState} state
 */
function arrange(state) {
  /** @type {Map<string, number>} */
  const lanes = new Map();
  /** @type {Set<string>} */
  const held = new Set();
  /** @type {number[][][]} */
  const used = [];
  let base = state.top;
  branches(state).forEach((branch, i) => {
    const own = [...branch.chain]
      .filter((hash) => !held.has(hash))
      .map((hash) => state.blocks.get(hash));
    place(lanes, used, own);
    own.forEach((block) => held.add(block.hash));
    if (i > 0 && branch.nodes.some((node) => node.up))
      base = Math.min(base, ...own.map((b) => b.height - 1));
  });
  // After the page was opened, some blocks between may still be missing.
  const proved = ancestors(state, state.verifiedHash);
  proved.forEach((hash) => lanes.has(hash) || lanes.set(hash, 0));
  // A node reports only its last blocks, so a fast chain has gaps. The blocks
  // below a gap are not lost.
  const oldest = Math.min(
    ...[...held].map((id) => state.blocks.get(id).height),
  );
  for (const {hash, height} of held.size > 0 ? state.blocks.values() : []) {
    if (height > state.verified && height < oldest) {
      held.add(hash);
      lanes.set(hash, 0);
    }
  }
  const lost = [...state.blocks.values()]
    .filter((block) => !held.has(block.hash) && !proved.has(block.hash))
    .sort((a, b) => b.height - a.height);
  for (const tip of lost) {
    const branch = [];
    for (
      let block = tip;
      block && !held.has(block.hash) && !lanes.has(block.hash);
      block = state.blocks.get(block.parent)
    )
      branch.push(block);
    place(lanes, used, branch);
  }
  return {lanes, held, proved, base};
}

/**
 * Return the top of each lane, and the end of the last one. Above its blocks, a
 * lane has room for the marks of the nodes.
 * @param {Map<string, NodeState[]>} tips
 * @param {ChainBlock[]} list
 * @param {Map<string, number>} lanes
 * @param {number} size
 */
function stack(tips, list, lanes, size) {
  const rows = [1];
  list.forEach((block) => (rows[lanes.get(block.hash)] ??= 0));
  for (const [tip, nodes] of tips) {
    const lane = lanes.get(tip);
    if (lane !== undefined)
      rows[lane] = Math.max(rows[lane] ?? 0, Math.ceil(nodes.length / TOKENS));
  }

  const tops = [];
  let y = 4;
  for (const count of rows) {
    tops.push((y += (count ?? 0) * TOKEN));
    y += size + GAP;
  }
  return [...tops, y];
}

/**
 * Return the height with all nodes on one branch. Proof of work often has short
 * forks: leave room for them.
 * @param {NetworkState} state
 * @param {number} size
 */
const usualHeight = (state, size) =>
  4 +
  Math.ceil(state.nodes.size / TOKENS) * TOKEN +
  (state.network?.engine === "pow" ? 2 : 1) * (size + GAP);

/**
 * Return the sizes of the picture. The more blocks a fork has, the smaller they
 * are, so that the place where it began stays visible.
 * @param {SVGSVGElement} svg
 * @param {NetworkState} state
 * @param {number} base
 */
function measure(svg, state, base) {
  const width = sizeOf(svg).width || 800;
  const full = width > 1500 ? 58 : width > 700 ? 46 : 40;
  const wanted = Math.min(COLUMNS_MAX, state.top - base + 3);
  const step = Math.min(full * (1 + GONE), Math.max(14, (width - 24) / wanted));
  return {
    width,
    step,
    size: step / (1 + GONE),
    full,
    first: state.top - Math.ceil(width / step),
  };
}

/**
 * @param {number} x
 * @param {number} y
 */
const movedTo = (x, y) => ({transform: `translate(${x}px,${y}px)`});

/**
 * @param {NetworkState} state
 * @param {ChainBlock} block
 * @param {Layout} layout
 * @param {string} look
 * @param {(block: ChainBlock) => void} onBlock
 */
function blockShape(state, block, {size, step, x, y}, look, onBlock) {
  const {colour, letter} = markOf(block.by);
  const parent = state.blocks.get(block.parent);
  const from = size - step,
    down = parent ? y(parent) - y(block) : 0;
  const isLarge = size > 34;

  return el(
    "g",
    {
      key: block.hash,
      class: classes("block", look, colour),
      style: movedTo(x(block), y(block)),
      onclick: () => onBlock(block),
    },
    el("path", {
      class: "edge",
      d: `M0,${size / 2}C${from / 2},${size / 2} ${
        from / 2
      },${down + size / 2} ${from},${down + size / 2}`,
    }),
    el("rect", {width: size, height: size, rx: size / 7}),
    el("path", {
      class: "cross",
      d: `M${size * 0.15},${size * 0.85}L${size * 0.85},${size * 0.15}`,
    }),
    el(
      "text",
      {
        class: "letter",
        x: size / 2,
        y: size * (isLarge ? 0.52 : 0.7),
        "font-size": size * (isLarge ? 0.46 : 0.6),
        visibility: size > 15 ? null : "hidden",
      },
      letter,
    ),
    el(
      "text",
      {
        class: "height",
        x: size / 2,
        y: size * 0.84,
        "font-size": size * 0.24,
        visibility: isLarge ? null : "hidden",
      },
      block.height,
    ),
  );
}

/**
 * The mark of a node stands above its newest block, among its `peers` there.
 * @param {NodeState} node
 * @param {NodeState[]} peers
 * @param {ChainBlock} block
 * @param {Layout} layout
 */
function tokenShape(node, peers, block, {size, x, y}) {
  const {colour, letter} = markOf(node.node);
  const i = peers.indexOf(node),
    row = Math.floor(i / TOKENS);
  const columns = Math.min(TOKENS, peers.length - row * TOKENS);
  const aside = ((i % TOKENS) - (columns - 1) / 2) * TOKEN;

  return el(
    "g",
    {
      key: node.node,
      class: classes("token", colour, !node.up && "down"),
      style: movedTo(
        x(block) + size / 2 + aside,
        y(block) - TOKEN * (row + 0.7),
      ),
    },
    el("circle", {r: TOKEN / 2 - 1}),
    el("text", {y: 4.5}, letter),
  );
}

/**
 * Return the function that draws a state. Its lookOf(block, kind) may replace a
 * block's kind (final, open or lost) by other classes.
 * @param {SVGSVGElement} svg
 * @param {(block: ChainBlock) => void} onBlock
 * @returns {(state: NetworkState, lookOf?: (block: ChainBlock, kind: string) =>
 *   string) => void}
 */
export function createChain(svg, onBlock) {
  let shown = {top: 0, at: 0};
  let origin = 0; // height of the block at the strip's left end
  let tallest = {height: 0, at: 0};

  /**
   * Blocks that come faster than the eye can follow do not slide.
   * @param {number} top
   * @param {number} now
   */
  function follow(top, now) {
    if (top !== shown.top) {
      svg.classList.toggle(
        "fast",
        Math.abs(top - shown.top) > 2 || now - shown.at < 200,
      );
      shown = {top, at: now};
    }
    if (Math.abs(top - origin) > 2000) {
      origin = top;
      svg.classList.add("fast");
    }
  }

  return function draw(state, lookOf = (block, kind) => kind) {
    const {lanes, held, proved, base} = arrange(state);
    /** @type {ReturnType<typeof measure> & Layout} */
    const at = measure(svg, state, base);
    /** @param {ChainBlock} block */
    const isShown = (block) => block?.height >= at.first;
    const list = [...state.blocks.values()].filter(isShown);
    const nodes = [...state.nodes.values()];
    const tips = groupBy(nodes, (node) => node.tip);
    const tops = stack(tips, list, lanes, at.size);

    const now = performance.now();
    follow(state.top, now);
    at.x = (block) => (block.height - origin) * at.step;
    at.y = (block) => tops[lanes.get(block.hash)];

    // The picture grows at once, and shrinks only after a while.
    const height = Math.max(usualHeight(state, at.full), tops.at(-1));
    if (height >= tallest.height || now - tallest.at > KEEP_MS)
      tallest = {height, at: now};
    set(svg, {height: tallest.height});

    /** @param {ChainBlock} block */
    const kind = ({hash}) =>
      proved.has(hash) ? "final" : held.has(hash) ? "open" : "lost";
    const blocks = list.map((block) =>
      blockShape(state, block, at, lookOf(block, kind(block)), onBlock),
    );
    const tokens = nodes.map((node) => {
      const block = state.blocks.get(node.tip);
      return isShown(block) && tokenShape(node, tips.get(node.tip), block, at);
    });

    // The strip with all blocks slides to the left.
    const margin = Math.max(6, (TOKENS * TOKEN - at.size) / 2);
    const left = at.width - at.size - margin - at.x({height: state.top});
    fill(
      svg,
      el(
        "g",
        {style: movedTo(left, 0)},
        el("g", {}, blocks),
        el("g", {}, tokens),
      ),
    );
  };
}

// ---- the text alternative ----

/**
 * @param {SVGSVGElement} svg
 * @param {NetworkState} state
 */
export function labelChain(svg, state) {
  set(svg, {
    "aria-label": say(
      "Chain with {0} branches, newest block {1}, final up to {2}",
      branches(state).length,
      number(state.top),
      number(state.verified),
    ),
  });
}

/**
 * @param {SVGSVGElement} svg
 * @param {HTMLElement} list
 * @param {NetworkState} state
 * @param {(block: ChainBlock) => void} onBlock
 */
export function describeChain(svg, list, state, onBlock) {
  labelChain(svg, state);
  fill(
    list,
    branches(state).map((branch, i) => {
      const tip = state.blocks.get(branch.tip);
      return el(
        "li",
        {},
        el(
          "button",
          {onclick: () => onBlock(tip)},
          say(
            "Branch {0}: newest block {1}, by {2}. Nodes: {3}",
            i + 1,
            number(tip.height),
            tip.by ?? say("unknown"),
            branch.nodes.map((node) => node.node).join(", "),
          ),
        ),
      );
    }),
  );
}
