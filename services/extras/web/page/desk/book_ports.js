// The choice of a port: by its name, or on the map. A network can have thousands,
// so this has only those that the search or the map asks for.
import {get, wait} from "../common/api.js";
import {el, fill} from "../common/dom.js";
import {createMap} from "../common/map.js";
import {createSearch} from "../common/search.js";
import {closedUntil} from "../common/timetable.js";
import {PORTS_SHOWN, isLarge} from "../common/view.js";
import {fullName, learn} from "../common/names.js";
import {say} from "../common/words.js";
import {loadClock} from "./local.js";
/** @import {Port} from "#openapi" */
/** @import {LoadedPorts, Search} from "../common/view.js" */
/** @import {Clock} from "./local.js" */

const AGAIN_MS = 1000;

/**
 * onPick(name): the user has chosen a port. Return
 *   ready: a promise of the network's first ports
 *   draw(route): route has the chosen ports, in the order of the flight
 * @param {HTMLElement} root
 * @param {(name: string) => void} onPick
 */
export function createPorts(root, onPick) {
  fill(
    root,
    el(
      "div",
      {class: "search", role: "search", hidden: true},
      el(
        "label",
        {},
        el("span"),
        " ",
        el("input", {
          type: "search",
          maxlength: 64,
          autocomplete: "off",
          autocapitalize: "none",
          spellcheck: "false",
        }),
      ),
      el("output"),
      el("div", {class: "tools"}, el("button"), el("button")),
    ),
    el("div", {class: "choice found", role: "group"}),
    el(
      "div",
      {class: "map"},
      el("div", {class: "ground"}),
      el("p", {class: "credit"}),
      el("div", {class: "tools"}),
      el("p", {class: "note"}),
    ),
  );
  /** @param {string} selector */
  const find = (selector) => root.querySelector(selector);
  /** @type {{ports: Port[], view: LoadedPorts} | null} */
  let found = null;
  /** @type {Search | null} */
  let sought = null;
  /** @type {Port[]} */
  let route = [];
  /** @type {Map<string, Clock | null>} */
  const clocks = new Map(); // of closed ports; null until it is loaded

  const search = createSearch(find(".search"), look);
  const map = createMap(find(".map"), {
    onPick,
    onLook(box) {
      if (isLarge(found)) {
        search.clear();
        look(box ? {box} : {});
      }
    },
  });

  /** @param {Search} wanted */
  async function look(wanted) {
    for (sought = wanted; sought === wanted; await wait(AGAIN_MS)) {
      const answer = await get("ports", {...wanted, limit: PORTS_SHOWN}).catch(
        /** @returns {null} */ () => null,
      ); // the frame says what is wrong
      if (answer && sought === wanted) {
        answer.ports.forEach((port) => learn("port", port));
        found = {ports: answer.ports, view: {...answer, search: wanted}};
        if (!wanted.box && answer.ports.length > 0)
          map.show(wanted.search ? answer.ports : []);
        draw(route);
        break;
      }
    }
    return found?.ports ?? [];
  }

  /** @param {Port} port */
  function needClock({name, pads}) {
    const now = Date.now();
    if (clocks.has(name) || closedUntil(pads, now) <= now) return;
    clocks.set(name, null);
    loadClock(name).then(
      (clock) => {
        clocks.set(name, clock);
        draw(route);
      },
      () => clocks.delete(name),
    );
  }

  /** @param {Port[]} chosen */
  function draw(chosen) {
    route = chosen;
    if (!found) return;
    const names = route.map(({name}) => name);
    const ports = new Map(
      [...found.ports, ...route].map((port) => [port.name, port]),
    );

    fill(find(".search span"), say("Find a port"));
    fill(find(".search button"), say("Previous"));
    fill(find(".search button + button"), say("Next"));
    search.draw(found);
    find(".found").ariaLabel = say("Ports");
    fill(
      find(".found"),
      found.view.total === 0 && say("This network has no ports."),
      found.ports.map(({name, display_name}) =>
        el(
          "button",
          {key: name, "data-port": name, onclick: () => onPick(name)},
          fullName({name, display_name}),
        ),
      ),
    );
    ports.forEach(needClock);
    map.draw(
      {
        view: found.view,
        ports: [...ports.values()],
        route: names,
        timeAt: (ms, port) => clocks.get(port)?.time(ms),
        reservations: new Map(),
      },
      Date.now(),
    );
  }

  return {ready: look({}), draw};
}
