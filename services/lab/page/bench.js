// A bench: all pictures of one engine's run. Side by side, there are two.
import {moment} from "./link.js";
import {createRing} from "./ring.js";
import {showBlock, showNode, showPort} from "./sheets.js";
import {finalBlocks, toState, verdict} from "./state.js";
import {
  classes,
  createChain,
  describeChain,
  drawNews,
  drawScores,
  drawTimetable,
  duration,
  el,
  fill,
  number,
  say,
  set,
  showReservation,
  sizeOf,
  span,
} from "./web.js";
import {engineName, sayOr, signed} from "./words.js";

const TIMETABLE_MS = 5000; // the timetable moves by a pixel in that time

const newsKey = (item) =>
  [item.time, item.kind, item.node, item.other, item.height].join();

const newsText = (item) =>
  say(
    "news_" + item.kind,
    item.node,
    item.other,
    number(item.height),
    number(item.number),
    sayOr("fault_" + item.word, item.word),
  );

const isRefused = (request) => request.code && request.code !== "granted";

function outcome({state, code, took}) {
  if (state !== "final") return say("request_" + state);
  return code === "granted"
    ? say("request_final", duration(took / 1000))
    : say("request_refused", sayOr("code_" + code, code));
}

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
      [d.operator, say(d.kind), d.port, d.pad, span(d.start, d.end)].join(" "),
    ),
    el("b", {}, outcome(d)),
  );

// Return the facts about a node that perch-web's list lacks.
const details = (node) =>
  [
    node.lie && say("lies_" + node.lie),
    node.clock !== 0 && say("clock_off", signed(node.clock)),
    node.share > 0 && say("share", node.share),
    node.vote && say("signed", number(node.vote.height)),
  ]
    .filter(Boolean)
    .join(" · ");

const ofNodes = (view, ...names) =>
  view.nodes.map((node) => names.map((name) => node[name]));

// Return a function (view, isNew) that draws a picture if the view has a new
// step, and the picture's values(view) differ from those that it shows.
function whenChanged(values, draw) {
  let steps = null,
    shown = null;
  return (view, isNew) => {
    if (!isNew && view.steps === steps) return;
    const text = JSON.stringify(values(view));
    if (isNew || text !== shown) draw(view);
    steps = view.steps;
    shown = text;
  };
}

// commands: those of hands.js. onMoment(time): show a past moment. Return
// {parts, move}: the functions that draw each picture, and the messages.
export function createBench(root, commands, onMoment) {
  const find = (selector) => root.querySelector(selector);
  const write = (selector, text) => fill(find(selector), text);
  const ring = createRing(find(".network"), commands);
  const drawChain = createChain(find(".chain"), showBlock);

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

  function drawBlocks(view) {
    if (sizeOf(find(".chain")).width === 0)
      // onResize will draw it
      return;
    const state = toState(view);
    const final = view.stopped ? finalBlocks(state) : new Set();
    drawChain(state, (block, kind) =>
      classes(final.has(block.hash) ? "final" : kind, block.forged && "forged"),
    );
    find(".legend .forged").hidden = !view.blocks.some((d) => d.forged);
    describeChain(find(".chain"), find(".chain-text ol"), state, showBlock);
  }

  const drawList = (view) =>
    drawScores(find(".scores"), toState(view), commands, (node) => ({
      look: node.lie && "lying",
      reason: details(node),
      button: el(
        "button",
        {
          class: "more",
          "aria-label": say("more_node", node.node),
          onclick: () => showNode(node, commands),
        },
        say("more"),
      ),
    }));

  const drawPads = (view) =>
    drawTimetable(
      find(".pads"),
      toState(view),
      view.wall_ms,
      {showReservation, showPort},
      60,
    );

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
    move: (view, at) =>
      ring.drawMessages(view.messages, view.stopped ? view.at : at),
  };
}
