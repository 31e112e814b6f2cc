// The ports on a map, with their pads, clearances, and aircraft on their way.
// Ports without coordinates are placed on a circle. A large network has only the
// ports of the timetable here.
import {classes, el, fill, set, sizeOf} from "./dom.js";
import {fit, island, landPath, mercator} from "./geometry.js";
import {groupBy} from "./lists.js";
import {padState} from "./timetable.js";
import {PORTS_SHOWN} from "./view.js";
import {countdown, say} from "./words.js";

const PAD = 10; // radius of a pad
const CLEARANCE_MS = 60 * 1000; // a full ring
const EDGE = 46;
const RING = PAD + 3; // radius of the ring, which begins at the top
const RING_PATH = `M0,${-RING}A${RING},${RING} 0 0,1 0,${RING}A${RING},${
  RING} 0 0,1 0,${-RING}`;
// A pad shows the last of these states that one of its reservations has.
const RANK = ["confirmed", "held", "cleared", "contingent", "overstay",
  "occupied"];

const onEarth = (port) => Number.isFinite(port.latitude) &&
  Number.isFinite(port.longitude);

// Return {places: [x, y] of each port by name, path: of the coast or null}.
function lay(ports, coast, width, height) {
  const known = ports.filter(onEarth);
  const places = new Map();
  const rest = ports.filter((port) => !onEarth(port));
  rest.forEach((port, i) => {
    const turn = 2 * Math.PI * i / rest.length - Math.PI / 2;
    places.set(port.name, known.length > 0
      ? [EDGE + (i + 0.5) * (width - 2 * EDGE) / rest.length,
        height - EDGE]
      : [width / 2 + (width / 2 - 80) * Math.cos(turn),
        height / 2 + (height / 2 - 50) * Math.sin(turn)]);
  });
  if (known.length === 0)
    return {places, path: null};

  // The picture is at least 20 km wide at the equator, or 320 km for one port.
  const points = known.map((port) => mercator(port.longitude, port.latitude));
  const project = known.length === 1
    ? fit(points, [[0, 0], [width, height]], width * 20)
    : fit(points, [[EDGE + 20, EDGE], [width - EDGE - 20, height - EDGE - 10]],
      width * 320);
  known.forEach((port, i) => places.set(port.name, project(points[i])));
  return {places,
    path: landPath(coast, project, [[-5, -5], [width + 5, height + 5]])};
}

// Return the aircraft that may be in the air, with their estimated places. One
// whose take-off is not reported yet is shown beside that port.
function aircraft(state, places, now) {
  return [...state.reservations.values()].filter((r) => r.airborne)
    .map((r) => {
      const departure = state.reservations.get(r.pair);
      const flight = departure?.unreported ? {port: departure.port, time: now}
        : state.flights.get(r.reservation);
      const to = places.get(r.port);
      // Nobody knows here where an aircraft comes from that took off long
      // before the page was opened.
      const turn = parseInt(r.reservation.slice(0, 2), 16) / 41;
      const from = places.get(flight?.port) ??
        [to[0] + 80 * Math.cos(turn), to[1] + 80 * Math.sin(turn)];
      const part = flight && r.start > flight.time
        ? (now - flight.time) / (r.start - flight.time)
        : departure?.unreported ? 0 : 0.5;
      const done = Math.max(0.1, Math.min(0.85, part));
      return {...r, from, to, known: places.has(flight?.port),
        x: from[0] + done * (to[0] - from[0]),
        y: from[1] + done * (to[1] - from[1])};
    });
}

// use: the reservation that decides the pad's look, if there is one.
function padShape(pad, x, use, now) {
  const left = use?.state === "cleared" ? use.until - now : 0;
  const look = padState(pad, now) ? "closed" : use?.state ?? "unused";

  return el("g", {key: pad.name, class: classes("pad", look),
    transform: `translate(${x},0)`},
  el("circle", {r: PAD}),
  left > 0 && el("path", {d: RING_PATH, pathLength: 1,
    "stroke-dasharray": `${Math.min(1, left / CLEARANCE_MS)} 1`}),
  el("text", {class: "letter", y: 4}, pad.name.slice(0, 2)),
  left > 0 && el("text", {class: "left", y: -PAD - 7}, countdown(left)));
}

// current: the port's reservations that concern the present.
function portShape({name, pads}, place, current, now) {
  const use = (pad) => current.filter((r) => r.pad === pad.name)
    .sort((a, b) => RANK.indexOf(b.state) - RANK.indexOf(a.state))[0];

  return el("g", {key: name, transform: `translate(${place})`},
    el("text", {class: "name", y: PAD + 19}, name),
    pads.map((pad, i) =>
      padShape(pad, (i - (pads.length - 1) / 2) * 2.5 * PAD, use(pad), now)));
}

// Return the ports that can be drawn without covering an earlier one.
function withRoom(ports, places) {
  const half = ({name, pads}) =>
    Math.max(pads.length * 1.25 * PAD, name.length * 0.4 * PAD);
  const covers = (a, b) => {
    const [ax, ay] = places.get(a.name), [bx, by] = places.get(b.name);
    return Math.abs(ax - bx) < half(a) + half(b) && Math.abs(ay - by) < EDGE;
  };
  return ports.reduce((drawn, port) =>
    drawn.some((had) => covers(had, port)) ? drawn : [...drawn, port], []);
}

const dotShape = ({name}, [cx, cy]) =>
  el("circle", {key: name, class: "dot", cx, cy, r: 3}, el("title", {}, name));

function aircraftShape(flight) {
  const {from: [x1, y1], to: [x2, y2], x, y} = flight;
  const degrees = Math.atan2(y2 - y1, x2 - x1) * 180 / Math.PI;

  return el("g", {key: flight.reservation},
    el("line", {x1, y1, x2, y2, visibility: flight.known ? null : "hidden"}),
    el("path", {d: "M11,0L-7,-7L-3,0L-7,7Z",
      transform: `translate(${x},${y})rotate(${degrees})`}),
    el("text", {x, y: y - 12}, flight.aircraft ?? flight.operator));
}

function drawPicture(svg, note, state, {places, path}, now) {
  const current = groupBy([...state.reservations.values()].filter((r) =>
    ["cleared", "occupied", "overstay", "contingent"].includes(r.state) ||
    r.start <= now && now < r.end), (r) => r.port);
  const currentAt = (port) => current.get(port.name) ?? [];
  const flying = aircraft(state, places, now);
  const isPart = state.view.total > PORTS_SHOWN;
  const whole = isPart ? withRoom(state.ports, places) : state.ports;
  fill(svg, el("path", {class: "land", d: path}),
    state.ports.filter((port) => !whole.includes(port))
      .map((port) => dotShape(port, places.get(port.name))),
    el("g", {class: "ports"}, whole.map((port) =>
      portShape(port, places.get(port.name), currentAt(port), now))),
    el("g", {class: "aircraft"}, flying.map(aircraftShape)));

  const coming = groupBy(flying, (r) => r.port);
  set(svg, {"aria-label": state.ports.map((port) => say("map_text", port.name,
    currentAt(port).filter((r) => r.state === "cleared").length,
    coming.get(port.name)?.length ?? 0)).join("; ") || say("map")});
  fill(note, [isPart && say("map_part"), flying.length > 0 && say("in_flight"),
    !state.ports.some(onEarth) && state.ports.length > 0 && say("schematic")]
    .filter(Boolean).join(" "));
}

export function createMap(svg, note) {
  let coast = null, layout = null, key = "";

  return function draw(state, now) {
    const {width, height} = sizeOf(svg);
    if (width === 0)
      return;

    if (!coast && state.ports.some(onEarth)) {
      coast = [];
      fetch("coast.json").then((answer) => answer.json())
        .then((islands) => {
          coast = islands.flatMap(island);
          key = "";
        }, () => {});
    }

    const wanted = [width, height, ...state.ports.map((port) =>
      [port.name, port.latitude, port.longitude])].join();
    if (wanted !== key)
      layout = lay(state.ports, coast, width, height);
    key = wanted;
    drawPicture(svg, note, state, layout, now);
  };
}
