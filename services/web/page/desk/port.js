// The view of a port's owner: the day's movements and the pads, or the hours and
// prices. The files in port/ draw the parts.
import {get} from "../api.js";
import {el, fill} from "../dom.js";
import {say} from "../words.js";
import {loadClock} from "./local.js";
import {createLoader} from "./port/loader.js";
import {createMovements} from "./port/movements.js";
import {createPads} from "./port/pads.js";
import {choice, errorText, message} from "./port/parts.js";
import {createPolicy} from "./port/policy.js";
import "./port_words.js";

const PAUSE_MS = 1000;
const MINUTE_MS = 60000; // closures and days begin and end without a block

// Return the parts of one port's view.
function openPort(root, desk, port, redraw) {
  const loader = createLoader(redraw, PAUSE_MS);
  const isOwn = desk.party.ports.includes(port);
  const view = {desk, port, redraw, renew: loader.renew, mayChange: isOwn,
    focus(selector) {
      redraw();
      root.querySelector(selector)?.focus();
    }};
  const movements = createMovements(port, redraw);
  const pads = createPads(view), policy = createPolicy(view);
  const parts = [loader, pads, policy];

  async function loadDay(query) {
    const [day] = await Promise.all(
      [get("days/" + encodeURIComponent(port), query), loadClock(port)]);
    return day;
  }

  let day = null; // the last answer
  function shape(tab) {
    const query = movements.query();
    const {data, error, isCurrent} = loader.get(JSON.stringify(query), () => loadDay(query));
    day = data ?? day;
    (tab === "policy" ? pads : policy).stop();
    return [
      el("div", {class: error ? null : "unseen", role: "alert"},
        error && message("bad", errorText(error), day && " " + say("port_old"))),
      day && !isOwn && el("p", {id: "port-right", class: "message warn"},
        say("port_not_yours", desk.party.name, port)),
      day && (tab === "policy" ? policy.shape(day.port)
        : el("div", {key: "day", class: "columns day"}, pads.shape(day),
          movements.shape(day, isCurrent))),
    ];
  }

  return {shape,
    renew: () => parts.forEach((part) => part.renew()),
    stop: () => parts.forEach((part) => part.stop())};
}

export function createPort(root, desk) {
  const ports = new Map(); // by name; a closure goes on while its port is hidden
  let shown = null; // {port, tab}

  function redraw() {
    if (!shown)
      return;
    const {port, tab} = shown;
    if (!ports.has(port))
      ports.set(port, openPort(root, desk, port, redraw));
    fill(root, el("div", {key: port, class: "stack port"},
      el("div", {class: "bar"}, el("h2", {}, port),
        choice("port_tabs", [["day", "port_tab_day"], ["policy", "port_tab_policy"]],
          tab, (next) => desk.go("port", {port, tab: next}))),
      ports.get(port).shape(tab)));
  }

  const renew = () => ports.get(shown?.port)?.renew();
  desk.on("change", renew);
  desk.on("link", redraw);
  setInterval(renew, MINUTE_MS);

  return {
    show({port = desk.party.ports[0], tab}) {
      shown = port ? {port, tab: tab === "policy" ? tab : "day"} : null;
      if (!shown)
        fill(root, message("warn", say("port_none", desk.party.name)));
      redraw();
    },
    hide() {
      ports.get(shown?.port)?.stop();
      shown = null;
    },
  };
}
