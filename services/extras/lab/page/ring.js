// Adds the wallets, etcd and the messages to perch-web's ring of nodes. The
// messages move in every frame, so they are on a canvas: that needs no layout.
import {toState} from "./state.js";
import {
  HEIGHT,
  N_,
  WIDTH,
  drawNetwork,
  el,
  fill,
  linkShape,
  places,
  say,
  sayWord,
  sizeOf,
} from "./web.js";
/** @import {Centre} from "../../web/page/monitor/nodes.js" */
/** @import {LabCommands} from "./hands.js" */
/** @import {LabMessage, LabNode, View} from "./simulator.js" */

const CIRCLE = "M-4,0a4,4 0 1,0 8,0a4,4 0 1,0 -8,0";
const SHAPES = {
  block: "M-5,-5h10v10h-10z",
  vote: CIRCLE,
  election: "M0,-6L6,0L0,6L-6,0z",
  request: "M0,-5L5,4H-5z",
  answer: "M0,5L5,-4H-5z",
  other: "M-2,0a2,2 0 1,0 4,0a2,2 0 1,0 -4,0",
  false: "M-8,0a8,8 0 1,0 16,0a8,8 0 1,0 -16,0M-6,6L6,-6",
};
const PATHS = Object.fromEntries(
  Object.entries(SHAPES).map(([kind, path]) => [kind, new Path2D(path)]),
);
const MARGIN = 22; // a message begins and ends at the edge of a node
const LANE = 3; // messages keep to the right, so that opposite ones pass
const calm = matchMedia("(prefers-reduced-motion: reduce)");

const KINDS = {
  block: N_("block"),
  vote: N_("vote"),
  election: N_("election"),
  request: N_("request"),
  answer: N_("answer"),
  other: N_("other"),
  false: N_("false"),
};

const legend = () =>
  Object.entries(SHAPES).map(([kind, d]) =>
    el(
      "li",
      {},
      el(
        "svg",
        {viewBox: "-9 -9 18 18", "aria-hidden": true},
        el("path", {d, class: "m-" + kind, style: {color: `var(--${kind})`}}),
      ),
      el("span", {}, sayWord(KINDS, kind)),
    ),
  );

/**
 * @param {Centre} centre
 * @param {string} text
 */
const box = ({x, y}, text) =>
  el(
    "g",
    {class: "other", transform: `translate(${x},${y})`},
    el("rect", {x: -24, y: -10, width: 48, height: 20, rx: 4}),
    el("text", {y: 3.5}, text),
  );

/**
 * @param {HTMLElement} section
 * @param {LabCommands} commands
 */
export function createRing(section, commands) {
  const svg = /** @type {SVGSVGElement} */ (
    /** @type {Element} */ (section.querySelector(".ring"))
  );
  const canvas = section.querySelector("canvas");
  const pen = canvas.getContext("2d");
  /** @type {Map<string, Centre>} */
  let at = new Map();
  /** @type {Record<string, string>} */
  let colours = {};
  let isBlank = true;

  /** @param {LabNode} node */
  const spoke = (node) =>
    linkShape(
      {a: node.node, b: "Z", off: !node.up, cut: !node.links.includes("Z")},
      at,
      commands,
    );

  /** @param {View} view */
  function drawNodes(view) {
    const state = toState(view);
    const style = getComputedStyle(document.documentElement);
    colours = Object.fromEntries(
      Object.keys(SHAPES).map((kind) => [
        kind,
        style.getPropertyValue("--" + kind),
      ]),
    );
    // With an even number of nodes, links cross the centre.
    const aside = view.nodes.length % 2 === 0 ? 1 : 0;
    at = places(state)
      .set("W", {x: 26, y: 16})
      .set("Z", {x: WIDTH / 2 + 34 * aside, y: HEIGHT / 2 + 8 - 22 * aside});

    drawNetwork(svg, state, commands, {
      below: el(
        "g",
        {class: "links spokes"},
        view.has_etcd ? view.nodes.map(spoke) : [],
      ),
      above: [
        box(at.get("W"), say("wallets")),
        view.has_etcd ? box(at.get("Z"), "etcd (Z)") : null,
      ],
      badge: (/** @type {LabNode} */ node) =>
        node.lie && el("text", {class: "lie", y: 29}, say("lies")),
    });
    fill(section.querySelector(".kinds"), legend());
  }

  /**
   * @param {LabMessage} message
   * @param {number} now
   * @param {number} scale
   */
  function drawMessage(message, now, scale) {
    const from = at.get(message.from),
      to = at.get(message.to);
    const length = Math.hypot(to.x - from.x, to.y - from.y);
    const x = (to.x - from.x) / length,
      y = (to.y - from.y) / length;
    const part = calm.matches
      ? 0.7
      : (now - message.sent) / (message.arrives - message.sent);
    const way = MARGIN + part * (length - 2 * MARGIN);
    pen.setTransform(
      scale,
      0,
      0,
      scale,
      scale * (from.x + way * x - LANE * y),
      scale * (from.y + way * y + LANE * x),
    );
    pen.fillStyle = colours[message.kind];
    pen.fill(PATHS[message.kind]);
    if (message.false) {
      pen.strokeStyle = colours.false;
      pen.lineWidth = 2;
      pen.stroke(PATHS.false);
    }
  }

  /**
   * @param {LabMessage[]} messages
   * @param {number} now
   */
  function drawMessages(messages, now) {
    if (isBlank && messages.length === 0) return;
    const scale = (sizeOf(canvas).width * devicePixelRatio) / WIDTH;
    if (canvas.width !== Math.round(scale * WIDTH)) {
      canvas.width = Math.round(scale * WIDTH);
      canvas.height = Math.round(scale * HEIGHT);
    }
    pen.resetTransform();
    pen.clearRect(0, 0, canvas.width, canvas.height);
    messages.forEach((message) => drawMessage(message, now, scale));
    isBlank = messages.length === 0;
  }

  return {drawNodes, drawMessages};
}
