// The nodes: their links as a picture, and a list with each node's role,
// trouble and score.
import {classes, el, fill, set} from "../common/dom.js";
import {markOf} from "./marks.js";
import {trouble} from "../common/model.js";
import {serverText} from "./server_text.js";
import {N_, clock, metric, number, say, sayWord} from "../common/words.js";
/** @import {Child} from "../common/dom.js" */
/** @import {NetworkState, NodeState} from "../common/model.js" */

/**
 * What the viewer can do. Functions take null for a viewer who may only watch.
 * @typedef {object} Commands
 * @property {(a: string, b: string) => void} cut
 * @property {(a: string, b: string) => void} join
 * @property {(names: string[]) => void} isolate
 * @property {(name: string) => void} kill
 * @property {(name: string) => void} restart
 * @property {boolean} [joinsOneLink]
 */

/**
 * spare: the link is not one of a star's.
 * @typedef {{a: string, b: string, off: boolean, cut: boolean, spare?:
 *   boolean}} Link
 */

/** @typedef {{x: number, y: number}} Centre */

export const WIDTH = 320,
  HEIGHT = 250;
const ACROSS = 118,
  DOWN = 94; // half the size of the ring of nodes
const STAR = 1; // the number `topology` in a node's status; a mesh has 2

/**
 * Return the radius of a node's mark. Up to 16 must find room on the ring.
 * @param {number} count
 */
const radius = (count) =>
  Math.min(23, 0.84 * DOWN * Math.sin(Math.PI / Math.max(count, 2)));

// ---- the topology ----

/**
 * Return the topology's number if all running nodes report the same.
 * @param {NetworkState} state
 */
function topology(state) {
  const up = [...state.nodes.values()].filter((node) => node.up);
  const reported = new Set(up.map((node) => node.numbers.topology));
  return reported.size === 1 ? [...reported][0] : undefined;
}

/**
 * Return the name of the leader if the nodes form a star around it. A leader
 * that was cut off may not have stepped down yet.
 * @param {NetworkState} state
 * @returns {string | undefined}
 */
function hub(state) {
  if (topology(state) !== STAR) return undefined;
  const leaders = [...state.nodes.values()].filter(leads);
  return leaders.sort((a, b) => b.term - a.term)[0]?.node;
}

/**
 * @param {NetworkState} state
 * @param {boolean} isDemo
 * @returns {string}
 */
export function topologyText(state, isDemo) {
  const shape = topology(state);
  if (shape === undefined) return "";
  const text =
    shape === STAR
      ? say("Star: transactions go to the leader.")
      : say("Mesh: transactions go to every node.");
  // Without a leader, the nodes form a mesh with either setting.
  if (!isDemo || !["raft", "etcd"].includes(state.network.engine)) return text;
  const option = "--topology " + (shape === STAR ? "mesh" : "star");
  return text + " " + say("Also try the demo with {0}.", option);
}

// ---- the picture ----

/**
 * Return all links. A link works if one of its ends reports it.
 * @param {NetworkState} state
 * @returns {Link[]}
 */
export function links(state) {
  const nodes = [...state.nodes.values()];
  const centre = hub(state);
  return nodes.flatMap((a, i) =>
    nodes.slice(i + 1).map((b) => ({
      a: a.node,
      b: b.node,
      off: !a.up || !b.up,
      cut: !a.links.includes(b.node) && !b.links.includes(a.node),
      spare: centre !== undefined && a.node !== centre && b.node !== centre,
    })),
  );
}

/**
 * Return the centre of each node, by name. The nodes stand in a ring, but the
 * leader of a star stands inside it.
 * @param {NetworkState} state
 * @returns {Map<string, Centre>}
 */
export function places(state) {
  const nodes = [...state.nodes.keys()];
  const centre = nodes.length > 3 ? hub(state) : undefined;
  // With an even number of nodes, links cross the middle of the ring.
  const inside = nodes.length % 2 === 0 ? 0.35 : 0;
  return new Map(
    nodes.map((name, i) => {
      const out = name === centre ? inside : 1;
      const turn = (2 * Math.PI * i) / nodes.length - Math.PI / 2;
      return [
        name,
        {
          x: WIDTH / 2 + out * ACROSS * Math.cos(turn),
          y: HEIGHT / 2 + 8 + out * DOWN * Math.sin(turn),
        },
      ];
    }),
  );
}

/**
 * The laboratory heals one link, but the demo can only heal all of them.
 * @param {Link} link
 * @param {Commands | null} commands
 */
function linkAction({a, b, cut}, commands) {
  if (!cut) return say("Cut the link {0} – {1}", a, b);
  return commands.joinsOneLink
    ? say("Heal the link {0} – {1}", a, b)
    : say("Heal all links");
}

/**
 * @param {Commands | null} commands
 * @param {NodeState} node
 */
const toggleLife = (commands, node) =>
  commands[node.up ? "kill" : "restart"](node.node);

/**
 * at: a result of places().
 * @param {Link} link
 * @param {Map<string, Centre>} at
 * @param {Commands | null} commands
 * @returns {Child}
 */
export function linkShape(link, at, commands) {
  const {x: x1, y: y1} = at.get(link.a),
    {x: x2, y: y2} = at.get(link.b);
  const change = () => commands[link.cut ? "join" : "cut"](link.a, link.b);
  const button = commands &&
    !link.off && {
      role: "button",
      tabindex: 0,
      "aria-label": linkAction(link, commands),
      onclick: change,
      /** @param {KeyboardEvent} event */
      onkeydown(event) {
        if ([" ", "Enter"].includes(event.key)) {
          event.preventDefault();
          change();
        }
      },
    };

  return el(
    "g",
    {
      key: link.a + " " + link.b,
      ...button,
      class: classes(
        link.off ? "off" : link.cut ? "cut" : "whole",
        link.spare && "spare",
      ),
    },
    ["reach", "line"].map((name) => el("line", {class: name, x1, y1, x2, y2})),
    el("path", {
      d: "M-5,-5L5,5M5,-5L-5,5",
      transform: `translate(${(x1 + x2) / 2},${(y1 + y2) / 2})`,
    }),
    el("title", {}, button && linkAction(link, commands)),
  );
}

/** @param {NodeState} node */
const leads = (node) => node.up && node.role === "leader";
/** @param {NodeState} node */
const tokenClass = (node) =>
  classes("token", markOf(node.node).colour, !node.up && "down");
/**
 * @param {NetworkState} state
 * @param {NodeState} node
 */
const roleClass = (state, node) =>
  classes(leads(node) && "leads", trouble(state, node) && "troubled");
/** @param {NodeState} node */
const lifeAction = (node) =>
  node.up ? say("Kill {0}", node.node) : say("Restart {0}", node.node);

/**
 * @param {NetworkState} state
 * @param {NodeState} node
 * @param {Centre} centre
 * @param {Commands | null} commands
 * @param {Child} badge
 */
function nodeShape(state, node, {x, y}, commands, badge) {
  const size = radius(state.nodes.size);
  return el(
    "g",
    {
      key: node.node,
      transform: `translate(${x},${y})`,
      class: classes(tokenClass(node), roleClass(state, node)),
      onclick: commands && (() => toggleLife(commands, node)),
    },
    el("circle", {class: "crown", r: 1.25 * size}),
    el("circle", {class: "face", r: size}),
    el(
      "text",
      {y: 0.35 * size, style: {"font-size": 0.95 * size + "px"}},
      markOf(node.node).letter,
    ),
    el("title", {}, commands ? lifeAction(node) : node.node),
    badge,
  );
}

/**
 * The caller may add shapes `below` and `above` the nodes, and a badge(node) to
 * each one.
 * @param {SVGSVGElement} svg
 * @param {NetworkState} state
 * @param {Commands | null} commands
 * @param {{below?: Child, above?: Child, badge?: (node: NodeState) => Child}}
 *   [options]
 */
export function drawNetwork(svg, state, commands, {below, above, badge} = {}) {
  const at = places(state),
    all = links(state);
  const cut = all.filter((link) => link.cut && !link.off).length;
  svg.classList.toggle("demo", Boolean(commands));
  svg.classList.toggle("star", hub(state) !== undefined);
  set(svg, {
    viewBox: `0 0 ${WIDTH} ${HEIGHT}`,
    role: commands ? "group" : "img",
    "aria-label": say("Links between the nodes; {0} are cut", cut),
  });

  fill(
    svg,
    el(
      "g",
      {class: "links"},
      all.map((link) => linkShape(link, at, commands)),
    ),
    below,
    // The list has the same buttons for nodes.
    el(
      "g",
      {class: "nodes", "aria-hidden": true},
      [...state.nodes.values()].map((node) =>
        nodeShape(state, node, at.get(node.node), commands, badge?.(node)),
      ),
    ),
    above,
  );
}

/**
 * Cut the network in two. The smaller part has the leader, so that the others
 * must elect a new one.
 * @param {NetworkState} state
 * @param {Commands | null} commands
 */
export function split(state, commands) {
  const names = [...state.nodes.values()]
    .filter((node) => node.up)
    .sort((a, b) => Number(leads(b)) - Number(leads(a)))
    .map((node) => node.node);
  commands.isolate(names.slice(0, Math.floor(names.length / 2)));
}

// ---- the list ----

const CONDITIONS = {
  leader: N_("leads"),
  follower: N_("follows"),
  candidate: N_("asks for votes"),
  learner: N_("learner"),
  miner: N_("mines"),
  voter: N_("votes"),
  unknown: N_("unknown"),
  unseen: N_("no answer yet"),
  stopped: N_("stopped: its chain contradicts the others"),
  mute: N_("does not sign"),
  recovers: N_("recovers"),
  alone: N_("cut off from the others"),
  lossy: N_("loses large packets to another node"),
};

/**
 * Say a node's role, or its trouble with the reason.
 * @param {NetworkState} state
 * @param {NodeState} node
 */
function condition(state, node) {
  const bad = trouble(state, node);
  if (bad === "behind")
    return say("{0} blocks behind", number(state.verified - node.final));
  if (bad === "down") return say("down since {0}", clock(node.since));
  const rate = node.numbers.hash_rate;
  return (
    sayWord(CONDITIONS, bad ?? node.role ?? "unknown") +
    (rate && !bad ? ` ${metric(rate)}H/s` : "")
  );
}

/** @param {NodeState} node */
const markShape = (node) =>
  el(
    "svg",
    {class: "mark", viewBox: "-11 -11 22 22", "aria-hidden": true},
    el(
      "g",
      {class: tokenClass(node)},
      el("circle", {r: 10}),
      el("text", {y: 4.5}, markOf(node.node).letter),
    ),
  );

/**
 * @param {NodeState} node
 * @param {Commands | null} commands
 */
const buttonShapes = (node, commands) => [
  el(
    "button",
    {
      class: "life",
      "aria-label": lifeAction(node),
      onclick: () => toggleLife(commands, node),
    },
    node.up ? say("Kill") : say("Restart"),
  ),
  el(
    "button",
    {
      class: "isolate",
      "aria-label": say("Cut off {0} from all others", node.node),
      disabled: !node.up || node.links.length === 0,
      onclick: () => commands.isolate([node.node]),
    },
    say("Cut off"),
  ),
];

/**
 * more(node) may return {look, button, status, reason}: one more class and
 * button for the node's row, another text for its condition, and another text
 * below it.
 * @param {HTMLElement} list
 * @param {NetworkState} state
 * @param {Commands | null} commands
 * @param {(node: NodeState) => {look?: string, button?: Child, status?: string,
 *   reason?: string}} [more]
 */
export function drawScores(list, state, commands, more = () => ({})) {
  const nodes = [...state.nodes.values()];
  const best = Math.max(1, ...nodes.map((node) => node.score));

  fill(
    list,
    nodes.map((node) => {
      const {
        look,
        button,
        status,
        reason = !node.up && serverText(node.why),
      } = more(node);
      return el(
        "li",
        {
          key: node.node,
          class: classes(
            markOf(node.node).colour,
            roleClass(state, node),
            look,
          ),
        },
        markShape(node),
        el("b", {}, node.node),
        el("span", {class: "condition"}, status || condition(state, node)),
        el(
          "span",
          {
            class: "score",
            role: "img",
            "aria-label": say("{0} final blocks", number(node.score)),
          },
          number(node.score),
        ),
        el(
          "span",
          {class: "race"},
          el("i", {style: {width: (100 * node.score) / best + "%"}}),
        ),
        el(
          "span",
          {class: "buttons", hidden: !commands},
          buttonShapes(node, commands),
          button,
        ),
        el("span", {class: "reason"}, reason),
      );
    }),
  );
}
