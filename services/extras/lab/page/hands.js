// The viewer's controls: the faults, and the choice of engine and network.
import {newRun, timeOf} from "./link.js";
import {toState} from "./state.js";
import {el, fill, say, split} from "./web.js";
import {engineName} from "./words.js";
/** @import {Commands} from "../../web/page/monitor/nodes.js" */
/** @import {Run} from "./link.js" */
/** @import {Player} from "./player.js" */
/** @import {View} from "./simulator.js" */

/**
 * @typedef {Commands & {click: (click: string) => void, mayLie: (name: string)
 *   => boolean}} LabCommands
 */

const NODES = [2, 3, 4, 5, 6, 7];
const SLOW = [1, 2, 5, 10, 20];

/** @param {string} name */
const find = (name) =>
  /** @type {HTMLInputElement} */ (document.getElementById(name));
/** @param {number} nodes */
const faultyLimit = (nodes) => Math.floor((nodes - 1) / 3);

/**
 * Return the click that cuts some nodes off from all others, and from etcd.
 * @param {View} view
 * @param {string[]} names
 * @returns {string}
 */
export const isolation = (view, names) =>
  `cut.${names.join("")}.${view.nodes
    .map((node) => node.node)
    .filter((name) => !names.includes(name))
    .join("")}Z`;

/**
 * Return the commands for nodes.js and sheets.js.
 * @param {Player} player
 * @returns {LabCommands}
 */
export const createCommands = (player) => ({
  click: player.click,
  cut: (a, b) => player.click(`cut.${a}.${b}`),
  join: (a, b) => player.click(`join.${a}.${b}`),
  joinsOneLink: true,
  isolate: (names) =>
    names.length > 0 && player.click(isolation(player.views[0], names)),
  kill: (name) => player.click("kill." + name),
  restart: (name) => player.click("restart." + name),
  // The simulator's checkers need one node that has never lied.
  mayLie: (name) =>
    player.views[0].nodes.some(
      ({node}) =>
        node !== name &&
        !player.run.do.some(
          (click) =>
            timeOf(click) <= player.run.at &&
            click.includes(`.lie.${node}.`) &&
            !click.endsWith(".no"),
        ),
    ),
});

/**
 * Fill a <select>. A link may have a value that the list does not offer.
 * @param {string} name
 * @param {(string | number)[]} values
 * @param {string | number} value
 * @param {(value: string) => string} [text]
 */
export function offer(name, values, value, text = String) {
  fill(
    find(name),
    [...new Set([...values, value].map(String))].map((one) =>
      el("option", {value: one}, text(one)),
    ),
  );
  find(name).value = String(value);
}

/**
 * Connect the controls. Return the function that draws them.
 * @param {Player} player
 * @param {LabCommands} commands
 * @param {string[]} engines
 * @returns {(isNew: boolean) => void}
 */
export function createHands(player, commands, engines) {
  /** @param {Partial<Run>} values */
  function begin(values) {
    const {engine, vs, seed, nodes, max_faulty} = {...player.run, ...values};
    player.open(
      newRun({
        engine,
        vs,
        seed,
        nodes,
        max_faulty: Math.min(max_faulty, faultyLimit(nodes)),
      }),
      true,
    );
  }

  find("split").onclick = () => split(toState(player.views[0]), commands);
  find("heal").onclick = () => player.click("heal");
  find("clash").onclick = () => player.click("clash");
  find("slow").onchange = () => player.click("slow." + find("slow").value);
  // Another engine gets the same clicks, and is shown at the same moment.
  for (const name of ["engine", "vs"])
    find(name).onchange = () => player.change({[name]: find(name).value});
  for (const name of ["nodes", "max_faulty", "seed"])
    find(name).onchange = () =>
      find(name).reportValidity() && begin({[name]: Number(find(name).value)});
  find("new").onclick = () => begin({seed: Math.floor(Math.random() * 1e5)});

  /** @type {number | null} */
  let slow = null;
  return function draw(isNew) {
    const {
      run,
      views: [view],
    } = player;
    if (isNew || slow !== view.slow)
      offer("slow", SLOW, (slow = view.slow), (factor) =>
        factor === "1" ? say("normal") : say("{0} times slower", factor),
      );
    if (!isNew) return;
    offer("engine", engines, run.engine, engineName);
    offer("vs", ["", ...engines], run.vs, (name) =>
      name ? engineName(name) : say("nothing"),
    );
    offer("nodes", NODES, run.nodes);
    offer(
      "max_faulty",
      [0, 1, 2].slice(0, faultyLimit(run.nodes) + 1),
      run.max_faulty,
    );
    if (document.activeElement !== find("seed"))
      find("seed").value = String(run.seed);
  };
}
