// A bench: all pictures of one engine's run. Side by side, there are two.
import {moment} from "./link.js";
import {createRing} from "./ring.js";
import {showBlock, showNode, showPort} from "./sheets.js";
import {finalBlocks, toState, verdict} from "./state.js";
import {
  NC_,
  N_,
  classes,
  createChain,
  describeChain,
  drawNews,
  drawScores,
  drawTimetable,
  duration,
  el,
  fill,
  kindText,
  number,
  say,
  sayWord,
  set,
  showReservation,
  sizeOf,
  span,
} from "./web.js";
import {engineName, signed} from "./words.js";
/** @import {LabCommands} from "./hands.js" */
/**
 * @import {LabBlock, LabNews, LabNode, LabRequest, View} from "./simulator.js"
 */

const TIMETABLE_MS = 5000; // the timetable moves by a pixel in that time

/** @param {LabNews} item */
const newsKey = (item) =>
  [item.time, item.kind, item.node, item.other, item.height].join();

const NEWS = {
  role: N_("{0} was elected leader (term {3})"),
  fork: N_("Two blocks have height {2}; {0} made the later one"),
  reverted: N_("{0} reverted its blocks above {2} ({3} in all)"),
  down: N_("{0} is down"),
  up: NC_("restarted", "{0} is up"),
  recovered: N_("{0} has recovered, and may vote"),
  blames: N_("{0} blames {1}: {4}"),
  evidence: N_("{0} has proof that {1} signed two blocks at height {2}"),
  halt: N_("{0} stops itself at height {2}"),
};

const FAULTS = {
  invalid: N_("its block has a wrong result"),
  signature: N_("an invalid signature"),
  censorship: N_("it leaves a request out"),
  time: N_("its block has a wrong time"),
  withheld: N_("it holds blocks back"),
  checkpoint: N_("its branch lacks a final block"),
  etcd: N_("etcd has contradicting blocks"),
};

/**
 * The values of NEWS: {0} node, {1} other node, {2} height, {3} number, {4}
 * fault.
 * @param {LabNews} item
 */
const newsText = (item) =>
  sayWord(
    NEWS,
    item.kind,
    item.node,
    item.other,
    number(item.height),
    number(item.number),
    sayWord(FAULTS, item.word),
  );

/** @param {LabRequest} request */
const isRefused = (request) => request.code && request.code !== "granted";

const REQUESTS = {
  waiting: N_("waits"),
  ordered: N_("in a block"),
  expired: N_("lost"),
};

/** @param {LabRequest} request */
function outcome({state, code, took}) {
  if (state !== "final") return sayWord(REQUESTS, state);
  return code === "granted"
    ? say("final in {0}", duration(took / 1000))
    : say("refused: {0}", code === "slot_taken" ? say("taken") : code);
}

/** @param {LabRequest} d */
const requestShape = (d) =>
  el(
    "li",
    {
      key: d.number,
      class: classes(
        d.state,
        d.clash && "clash",
        d.state === "final" && isRefused(d) && "refused",
      ),
    },
    el("time", {}, moment(d.sent)),
    el(
      "span",
      {},
      [d.operator, kindText(d), d.port, d.pad, span(d.start, d.end)].join(" "),
    ),
    el("b", {}, outcome(d)),
  );

const LIES = {
  silent: N_("stays silent"),
  two: N_("sends two different blocks"),
  state: N_("claims a wrong state"),
  censor: N_("censors ava"),
};

/**
 * Return the facts about a node that perch-web's list lacks.
 * @param {LabNode} node
 */
const details = (node) =>
  [
    node.lie && sayWord(LIES, node.lie),
    node.clock !== 0 && say("clock {0} s", signed(node.clock)),
    node.share > 0 && say("{0} % of the hash power", node.share),
    node.vote && say("signed block {0}", number(node.vote.height)),
  ]
    .filter(Boolean)
    .join(" · ");

/**
 * @param {View} view
 * @param {...(keyof LabNode)} names
 */
const ofNodes = (view, ...names) =>
  view.nodes.map((node) => names.map((name) => node[name]));

/**
 * Return a function (view, isNew) that draws a picture if the view has a new
 * step, and the picture's values(view) differ from those that it shows.
 * @param {(view: View) => unknown} values
 * @param {(view: View) => void} draw
 * @returns {(view: View, isNew: boolean) => void}
 */
function whenChanged(values, draw) {
  /** @type {number | null} */
  let steps = null;
  /** @type {string | null} */
  let shown = null;
  return (view, isNew) => {
    if (!isNew && view.steps === steps) return;
    const text = JSON.stringify(values(view));
    if (isNew || text !== shown) draw(view);
    steps = view.steps;
    shown = text;
  };
}

/**
 * commands: those of hands.js. onMoment(time): show a past moment. Return
 * {parts, move}: the functions that draw each picture, and the messages.
 * @param {HTMLElement} root
 * @param {LabCommands} commands
 * @param {(time: number) => void} onMoment
 */
export function createBench(root, commands, onMoment) {
  /** @param {string} selector */
  const find = (selector) => root.querySelector(selector);
  /**
   * @param {string} selector
   * @param {string} text
   */
  const write = (selector, text) => fill(find(selector), text);
  const chain = /** @type {SVGSVGElement} */ (
    /** @type {Element} */ (find(".chain"))
  );
  const ring = createRing(find(".network"), commands);
  const drawChain = createChain(chain, showBlock);

  /** @param {View} view */
  function drawHead(view) {
    const {mood, text} = verdict(view);
    const {to_final: toFinal, messages, reverted, lost} = view.figures;
    write("h2", engineName(view.engine));
    write(".state", text);
    set(find(".state"), {"data-mood": mood});
    write(".to-final", toFinal === null ? "–" : duration(toFinal / 1000));
    write(".sent", number(messages));
    write(".reverted", `${number(reverted)} / ${number(lost)}`);
    write(".hash", view.hash);
  }

  /** @param {View} view */
  function drawBlocks(view) {
    if (sizeOf(chain).width === 0)
      // onResize will draw it
      return;
    const state = toState(view);
    const final = view.stopped ? finalBlocks(state) : new Set();
    drawChain(state, (/** @type {LabBlock} */ block, kind) =>
      classes(final.has(block.hash) ? "final" : kind, block.forged && "forged"),
    );
    find(".legend .forged").hidden = !view.blocks.some((d) => d.forged);
    describeChain(chain, find(".chain-text ol"), state, showBlock);
  }

  /** @param {View} view */
  const drawList = (view) =>
    drawScores(
      find(".scores"),
      toState(view),
      commands,
      (/** @type {LabNode} */ node) => ({
        look: node.lie && "lying",
        status: !node.up && say("down"),
        reason: details(node),
        button: el(
          "button",
          {
            class: "more",
            "aria-label": say("More faults for {0}", node.node),
            onclick: () => showNode(node, commands),
          },
          say("More…"),
        ),
      }),
    );

  /** @param {View} view */
  const drawPads = (view) =>
    drawTimetable(
      find(".pads"),
      toState(view),
      view.wall_ms,
      {showReservation, showPort},
      60,
    );

  /** @param {View} view */
  const drawLog = ({news}) =>
    drawNews(
      find(".news"),
      {
        news: news.map((item) => ({
          ...item,
          key: newsKey(item),
          at: item.time,
        })),
      },
      onMoment,
      newsText,
      (item) => moment(item.time),
      say("Nothing so far."),
    );

  return {
    parts: [
      whenChanged((view) => view.steps, drawHead),
      whenChanged(
        (view) => ofNodes(view, "up", "role", "links", "lie"),
        ring.drawNodes,
      ),
      whenChanged(
        (view) => [
          ofNodes(view, "up", "tip"),
          view.blocks.length,
          view.final_hash,
          view.stopped,
        ],
        drawBlocks,
      ),
      whenChanged((view) => view.nodes, drawList),
      whenChanged(
        (view) => [view.reservations, Math.floor(view.wall_ms / TIMETABLE_MS)],
        drawPads,
      ),
      whenChanged(
        (view) => view.requests,
        (view) => fill(find(".requests"), view.requests.map(requestShape)),
      ),
      whenChanged((view) => view.news, drawLog),
    ],
    /**
     * @param {View} view
     * @param {number} at
     */
    move: (view, at) =>
      ring.drawMessages(view.messages, view.stopped ? view.at : at),
  };
}
