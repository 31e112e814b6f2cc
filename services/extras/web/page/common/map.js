// The ports on a map, with their pads and clearances, and the aircraft.
// Each port is a dot with a label beside it. Without coordinates or Leaflet, the
// dots are on a circle. In a large network, only the state's ports have pads, and
// the others are counted where they are dense. From close by, a pad is drawn at its
// position, and no longer in the label.
import {wait} from "./api.js";
import {createBasemap, loadLibrary, placesOf} from "./basemap.js";
import {createCells} from "./cells.js";
import {classes, el, fill, set} from "./dom.js";
import {placeLabel, placeOnWay} from "./geometry.js";
import {groupBy} from "./lists.js";
import {closedUntil, padOutage} from "./timetable.js";
import {isLarge} from "./view.js";
import {cut, fullName, shortName} from "./names.js";
import {clock, countdown, isVacated, metric, number, say} from "./words.js";
/** @import {Named} from "./names.js" */
/** @import {Pad, Port, Reservation} from "#openapi" */
/** @import {Answer} from "./answers.d.ts" */
/** @import {Library, Located} from "./basemap.js" */
/** @import {Child} from "./dom.js" */
/** @import {Area, Point, Room, Size} from "./geometry.js" */
/** @import {NetworkState} from "./model.js" */

/**
 * An aircraft, with the reservation and the words for its state. origin: the take-off
 * of one in the air, if that is known.
 * @typedef {{r: Reservation, name: string, text: string, colour: string, isInAir:
 *   boolean, isOnPad: boolean, origin?: {port: string, time: number}}} MapAircraft
 */

/**
 * The part of a state that the map shows. A line joins the ports of `route`;
 * such a map is for choosing ports, and shows no pads. timeAt() writes a port's time.
 * @typedef {Pick<NetworkState, "ports" | "reservations"> &
 *   Partial<Pick<NetworkState, "network">> & {view: {total?: number}, route?:
 *   string[], fleet?: MapAircraft[], timeAt?: (ms: number, port: string) => string}} MapState
 */

/** @typedef {Answer<"map">["cells"][number]} Cell */

/** @typedef {(port: Located) => Point} Projection */

/** @typedef {{size: Size, project: Projection | null, cells: Cell[],
 * isClose: boolean}} Scene */

/** @typedef {{text: string, kind: string}} Note a line below a label's pads */

/** @typedef {Area & {pads: Pad[], notes: Note[]}} Label */

const DOT = 4.5; // radius of a port
const PAD = 7; // radius of a pad
const PAD_WIDTH = 2 * PAD + 2;
const CLOSE_M = 2.5; // metres of a pixel up to which pads are at their positions
const PADS_ACROSS = 8; // in one row of a label
const LABEL_HEIGHT = 22; // without pads
const LABEL_PADDING = 4;
const LABEL_REACH = 100; // pixels that a label may move away from its port
const SCALE_WIDTH = 80; // the scale bar's pixels, at most
const CLEARANCE_MS = 60 * 1000; // a full ring
const DAY_MS = 24 * 3600 * 1000;
const EDGE = 46;
const CELLS_MARGIN = 0.1; // part of the map's size that is loaded around it
const AGAIN_MS = 3000;
const COAST_CREDIT =
  "© OpenStreetMap contributors https://www.openstreetmap.org/copyright";
const FLIGHTS_MAX = 100; // aircraft that are drawn
const AIRCRAFT_COLUMNS = 20; // of a name beside an aircraft
const AIRCRAFT_SIZE = 13; // pixels that no label or other aircraft may cover
const AIRCRAFT_REACH = 42; // pixels that its name may move away from it
const NAMED_MAX = 3; // aircraft in a port's label
const REST_MS = 200; // a map that has not moved for so long is looked at
const RING = PAD; // radius of the ring, which begins at the top
const RING_PATH = `M0,${-RING}A${RING},${RING} 0 0,1 0,${RING}A${RING},${
  RING
} 0 0,1 0,${-RING}`;
// A pad shows the last of these states that one of its reservations has.
const RANK = [
  "confirmed",
  "held",
  "cleared",
  "contingent",
  "overstay",
  "occupied",
];

/** @param {Located} port */
const onEarth = (port) =>
  Number.isFinite(port.latitude) && Number.isFinite(port.longitude);

/**
 * Return the pixel of each port, by name. project: null for a schematic.
 * @param {Port[]} ports
 * @param {Projection | null} project
 * @param {Size} size
 * @returns {Map<string, Point>}
 */
function lay(ports, project, {width, height}) {
  const known = project ? ports.filter(onEarth) : [];
  const places = new Map(known.map((port) => [port.name, project(port)]));
  const rest = ports.filter((port) => !places.has(port.name));
  rest.forEach((port, i) => {
    const turn = (2 * Math.PI * i) / rest.length - Math.PI / 2;
    places.set(
      port.name,
      project
        ? [EDGE + ((i + 0.5) * (width - 2 * EDGE)) / rest.length, height - EDGE]
        : [
            width / 2 + (width / 2 - 80) * Math.cos(turn),
            height / 2 + (height / 2 - 50) * Math.sin(turn),
          ],
    );
  });
  return places;
}

/**
 * Estimate an aircraft's place from its timetable, and take that room. One that has
 * asked to land, or whose origin is not known, is beside its destination.
 * @param {MapAircraft} craft
 * @param {Map<string, Point>} places
 * @param {Room} room
 * @param {number} now
 */
function locate(craft, places, room, now) {
  const {r, origin} = craft;
  const to = places.get(r.port);
  const from = origin?.port === r.port ? undefined : places.get(origin?.port);
  const hasArrived =
    r.start <= now || r.state === "cleared" || (r.asked > 0 && !r.emergency);
  const size = {width: AIRCRAFT_SIZE, height: AIRCRAFT_SIZE};
  const middle = from
    ? placeOnWay(
        [from, to],
        hasArrived ? 1 : (now - origin.time) / (r.start - origin.time),
        size,
        room,
      )
    : (placeLabel(to, size, room)?.middle ?? to);

  room.taken.push({...size, middle});
  return {...craft, from, to, middle};
}

/**
 * use: the reservation that decides the pad's look, if there is one.
 * @param {Pad} pad
 * @param {Point} place
 * @param {Reservation | undefined} use
 * @param {number} now
 */
function padShape(pad, place, use, now) {
  const left = use?.state === "cleared" ? use.until - now : 0;
  const state =
    pad.standing && RANK.indexOf(use?.state) < RANK.indexOf("cleared")
      ? "occupied"
      : use?.state;
  const letters = pad.name.length > 2 ? pad.name[0] + "…" : pad.name;

  return el(
    "g",
    {
      key: pad.name,
      class: classes("pad", state, padOutage(pad, now) && "closed"),
      transform: `translate(${place})`,
    },
    el("circle", {r: PAD}),
    left > 0 &&
      el("path", {
        d: RING_PATH,
        pathLength: 1,
        "stroke-dasharray": `${Math.min(1, left / CLEARANCE_MS)} 1`,
      }),
    el("text", {class: "letter", y: 3}, letters),
  );
}

/**
 * Return the reservation that decides a pad's look, if there is one.
 * @param {Pad} pad
 * @param {Reservation[]} current
 */
const useOf = (pad, current) =>
  current
    .filter((r) => r.pad === pad.name)
    .sort((a, b) => RANK.indexOf(b.state) - RANK.indexOf(a.state))[0];

/**
 * Return the pixels of those pads that can be drawn at their positions. Pads that
 * would hide each other stay in the label.
 * @param {Pad[]} pads
 * @param {Scene} scene
 * @returns {Map<Pad, Point>}
 */
function spread(pads, {project, isClose}) {
  const all = (isClose ? pads.filter(onEarth) : []).map((pad) => ({
    pad,
    pixel: project(pad),
  }));
  const apart = all.filter(({pad, pixel: [x, y]}) =>
    all.every(
      (other) =>
        other.pad === pad ||
        Math.hypot(other.pixel[0] - x, other.pixel[1] - y) >= 2 * PAD,
    ),
  );
  return new Map(apart.map(({pad, pixel}) => [pad, pixel]));
}

/**
 * Return the pad and the remaining time of the clearance that ends first, or "".
 * @param {Reservation[]} current
 * @param {number} now
 */
function countdownOf(current, now) {
  const [first] = current
    .filter((r) => r.state === "cleared" && r.until > now)
    .sort((a, b) => a.until - b.until);
  return first ? `${first.pad} ${countdown(first.until - now)}` : "";
}

/**
 * Return the lines of a port's label, the most important one first.
 * @param {{name: string, pads: Pad[]}} port
 * @param {Reservation[]} current
 * @param {MapState} state
 * @param {number} now
 * @returns {Note[]}
 */
function notesOf({name, pads}, current, {fleet = [], timeAt}, now) {
  const until = closedUntil(pads, now);
  const end = Math.ceil(until / 60000) * 60000;
  const time = end - now < DAY_MS && (timeAt ? timeAt(end, name) : clock(end));
  const closed = time ? say("Closed until {0}", time) : say("Closed");
  const standing = fleet.filter(({r, isOnPad}) => isOnPad && r.port === name);
  const more = standing.length - NAMED_MAX;

  return [
    {kind: "shut", text: until > now && closed},
    {kind: "left", text: countdownOf(current, now)},
    ...standing.slice(0, NAMED_MAX).map((craft, i) => ({
      kind: classes("standing", craft.colour),
      text:
        `${craft.r.pad}: ${cut(craft.name, AIRCRAFT_COLUMNS)}` +
        (more > 0 && i === NAMED_MAX - 1 ? ` +${more}` : ""),
    })),
  ].filter(({text}) => text);
}

/** @type {CanvasRenderingContext2D | null} */
let ruler = null;

/**
 * Return the pixels of a text in the font of `.map .name`.
 * @param {string} name
 */
function nameWidth(name) {
  ruler ??= Object.assign(document.createElement("canvas").getContext("2d"), {
    font: `650 12px ${getComputedStyle(document.body).fontFamily}`,
  });
  return Math.ceil(ruler.measureText(name).width);
}

/**
 * Find room for a port's label, if need be with fewer notes and without its pads, and
 * take that room.
 * @param {Named} port
 * @param {Pad[]} allPads
 * @param {Note[]} allNotes
 * @param {Point} pixel
 * @param {Room} room
 * @returns {Label | null}
 */
function takeLabel(port, allPads, allNotes, pixel, room) {
  const first = allNotes.slice(0, 1);
  for (const {pads, notes} of [
    {pads: allPads, notes: allNotes},
    {pads: allPads, notes: first},
    {pads: [], notes: first},
  ]) {
    const texts = [shortName(port), ...notes.map(({text}) => text)];
    const text = Math.max(...texts.map(nameWidth));
    const rows = Math.ceil(pads.length / PADS_ACROSS) + notes.length;
    const row = Math.min(pads.length, PADS_ACROSS) * PAD_WIDTH;
    const width = Math.max(text + LABEL_PADDING, row) + 2 * LABEL_PADDING;
    const height = LABEL_HEIGHT + rows * PAD_WIDTH;
    const area = placeLabel(pixel, {width, height}, room);
    if (area) {
      room.taken.push(area);
      return {...area, pads, notes};
    }
  }
  return null;
}

/**
 * Return the line from a port or an aircraft to its label.
 * @param {Point} pixel
 * @param {Area} label
 */
function leaderShape([x1, y1], {middle: [x, y2], width, height}) {
  const straight = Math.max(0, width - height) / 2;
  const x2 = Math.max(x - straight, Math.min(x + straight, x1));
  return el("line", {x1, y1, x2, y2});
}

/**
 * current: the port's reservations that concern the present.
 * @param {Named} port
 * @param {Label} label
 * @param {Reservation[]} current
 * @param {number} now
 */
function labelShapes(port, {width, height, pads, notes}, current, now) {
  const top = -height / 2;
  const across = Math.min(pads.length, PADS_ACROSS);
  /** @param {number} i */
  const place = (i) => [
    ((i % across) - (across - 1) / 2) * PAD_WIDTH,
    top + LABEL_HEIGHT + 5 + Math.floor(i / across) * PAD_WIDTH,
  ];

  return [
    el("rect", {x: -width / 2, y: top, width, height, rx: 6}),
    el("text", {class: "name", y: top + 15}, shortName(port)),
    pads.map((pad, i) => padShape(pad, place(i), useOf(pad, current), now)),
    notes.map(({text, kind}, i) =>
      el(
        "text",
        {class: kind, y: -top - 6 - (notes.length - 1 - i) * PAD_WIDTH},
        text,
      ),
    ),
  ];
}

/** @param {number} count of the ports at one place of the picture */
const radiusOf = (count) => (count > 1 ? 7 + 2.5 * Math.log10(count) : DOT);

/**
 * @param {{count: number, pixel: Point}} cell
 * @param {(pixel: Point) => void} enlarge
 */
const crowdShape = ({count, pixel}, enlarge) =>
  el(
    "g",
    {
      class: "crowd",
      transform: `translate(${pixel})`,
      onclick: () => enlarge(pixel),
    },
    el("circle", {r: radiusOf(count)}),
    el("text", {y: 3.5}, count < 1000 ? count : metric(count)),
  );

/**
 * The aircraft has its name and state as far as there is room beside it, and takes
 * that room. Without an origin, it has no direction.
 * @param {ReturnType<typeof locate>} flight
 * @param {Room} room
 */
function aircraftShape({r, name, text, colour, from, to, middle}, room) {
  const lines = [cut(name, AIRCRAFT_COLUMNS), text];
  let area = null;
  while (lines.length > 0 && !area) {
    const width = Math.max(...lines.map(nameWidth));
    const reach = Math.min(room.reach, AIRCRAFT_REACH);
    area = placeLabel(
      middle,
      {width, height: 13 * lines.length},
      {...room, reach},
    );
    if (area) room.taken.push(area);
    else lines.pop();
  }

  const turn = from ? Math.atan2(to[1] - from[1], to[0] - from[0]) : 0;
  return el(
    "g",
    {key: r.reservation, class: colour},
    area && leaderShape(middle, area),
    el("path", {
      d: from ? "M10,0L-7,-7L-3,0L-7,7Z" : "M7,0L0,7L-7,0L0,-7Z",
      transform: `translate(${middle})rotate(${(turn * 180) / Math.PI})`,
    }),
    lines.map((line, i) =>
      el(
        "text",
        {
          class: i === 0 ? "name" : "doing",
          x: area.middle[0],
          y: area.middle[1] - area.height / 2 + 11 + 13 * i,
        },
        line,
      ),
    ),
  );
}

/**
 * Return the single ports with their labels, the counts of several, the aircraft in
 * the air, and the room that they leave. A label makes way for an aircraft if it can.
 * @param {MapState} state
 * @param {Map<string, Point>} places
 * @param {Scene} scene
 * @param {(port: Named & {pads: Pad[]}) => Note[]} noteOf
 * @param {(room: Room) => ReturnType<typeof locate>[]} locateAll
 */
function arrange(state, places, scene, noteOf, locateAll) {
  const {size, project, cells} = scene;
  const others = cells
    .filter((cell) => !places.has(cell.name))
    .map((cell) => ({
      ...cell,
      name: cell.name,
      pads: /** @type {Pad[]} */ ([]),
      pixel: project(cell),
    }));
  const own = state.ports.map((port) => ({
    ...port,
    count: 1,
    pixel: places.get(port.name),
  }));
  const all = [...own, ...others].map((port) => ({
    ...port,
    placed: spread(state.route ? [] : port.pads, scene),
  }));

  const taken = all.map(({pixel, count}) => {
    const width = 2 * radiusOf(count);
    return {middle: pixel, width, height: width};
  });
  for (const middle of all.flatMap(({placed}) => [...placed.values()]))
    taken.push({middle, width: 2 * PAD, height: 2 * PAD});
  // Among the many dots of a large network, nobody could follow a long line.
  const reach = others.length > 0 ? 0 : LABEL_REACH;
  const room = {picture: size, taken, reach};

  return {
    room,
    flights: locateAll(reach > 0 ? room : {...room, taken: [...taken]}),
    crowds: all.filter(({count}) => count > 1),
    ports: all
      .filter(({count}) => count === 1)
      .map((port) => ({
        ...port,
        label: takeLabel(
          port,
          state.route ? [] : port.pads.filter((pad) => !port.placed.has(pad)),
          noteOf(port),
          port.pixel,
          room,
        ),
      })),
  };
}

/**
 * @param {SVGSVGElement} svg
 * @param {MapState} state
 * @param {Scene} scene
 * @param {number} now
 * @param {{pick: (name: string) => void, enlarge: (pixel: Point) => void}}
 *   options
 */
function drawPicture(svg, state, scene, now, {pick, enlarge}) {
  const current = groupBy(
    [...state.reservations.values()].filter(
      (r) =>
        !isVacated(r) &&
        (["cleared", "occupied", "overstay", "contingent"].includes(r.state) ||
          (r.start <= now && now < r.end)),
    ),
    (r) => r.port,
  );
  /** @param {Named} port */
  const currentAt = (port) => current.get(port.name) ?? [];
  const places = lay(state.ports, scene.project, scene.size);
  const {fleet = []} = state;
  const flying = fleet.filter(({isInAir}) => isInAir);
  const {ports, crowds, flights, room} = arrange(
    state,
    places,
    scene,
    (port) => notesOf(port, currentAt(port), state, now),
    (free) =>
      flying
        .slice(0, FLIGHTS_MAX)
        .map((craft) => locate(craft, places, free, now)),
  );
  const labelled = ports.filter(({label}) => label);
  const shown = flights.filter(
    ({r}) => !isLarge(state) || labelled.some(({name}) => name === r.port),
  );
  /**
   * @param {Named} port
   * @param {string} kind
   * @param {Point} pixel
   * @param {Child} shapes
   */
  const portShape = (port, kind, pixel, shapes) =>
    el(
      "g",
      {
        key: port.name,
        class: classes(
          kind,
          places.has(port.name) && "shown",
          state.route?.includes(port.name) && "chosen",
        ),
        transform: `translate(${pixel})`,
        onclick: () => pick(port.name),
      },
      el("title", {}, fullName(port)),
      shapes,
    );

  fill(
    svg,
    state.route &&
      el("polyline", {
        class: "route",
        points: state.route.map((name) => places.get(name)).join(" "),
      }),
    el(
      "g",
      {class: "ways"},
      shown
        .filter(({from}) => from)
        .map(({from: [x1, y1], to: [x2, y2], colour}) =>
          el("line", {class: colour, x1, y1, x2, y2}),
        ),
    ),
    el(
      "g",
      {class: "leaders"},
      labelled.map(({pixel, label}) => leaderShape(pixel, label)),
      ports.map(({pixel: [x1, y1], placed}) =>
        [...placed.values()].map(([x2, y2]) => el("line", {x1, y1, x2, y2})),
      ),
    ),
    el(
      "g",
      {},
      ports.map((port) =>
        portShape(port, "dot", port.pixel, [
          el("circle", {class: "reach", r: 12}),
          el("circle", {r: DOT}),
        ]),
      ),
    ),
    el(
      "g",
      {},
      ports
        .filter(({placed}) => placed.size > 0)
        .map((port) =>
          portShape(
            port,
            "placed",
            [0, 0],
            [...port.placed].map(([pad, pixel]) =>
              padShape(pad, pixel, useOf(pad, currentAt(port)), now),
            ),
          ),
        ),
    ),
    el(
      "g",
      {},
      crowds.map((cell) => crowdShape(cell, enlarge)),
    ),
    el(
      "g",
      {},
      labelled.map((port) =>
        portShape(
          port,
          "label",
          port.label.middle,
          labelShapes(port, port.label, currentAt(port), now),
        ),
      ),
    ),
    el(
      "g",
      {class: "aircraft"},
      shown.map((flight) => aircraftShape(flight, room)),
    ),
  );

  const coming = groupBy(flying, ({r}) => r.port);
  set(svg, {
    "aria-label":
      state.ports
        .map((port) =>
          say(
            "{0}: {1} clearances, {2} arriving",
            fullName(port),
            currentAt(port).filter((r) => r.state === "cleared").length,
            coming.get(port.name)?.length ?? 0,
          ),
        )
        .join("; ") || say("Ports"),
  });
  return flying.length > 0;
}

/**
 * @param {HTMLElement} root
 * @param {boolean} isOn
 * @param {(levels: number) => void} zoom
 * @param {() => void} home
 */
function drawButtons(root, isOn, zoom, home) {
  /**
   * @param {string} label
   * @param {string} sign
   * @param {() => void} onclick
   */
  const button = (label, sign, onclick) =>
    el("button", {"aria-label": label, title: label, onclick}, sign);
  fill(
    root,
    isOn && [
      button(say("Zoom in"), "+", () => zoom(1)),
      button(say("Zoom out"), "−", () => zoom(-1)),
      button(say("Show all ports"), "⌂", home),
    ],
  );
}

/**
 * Return a bar of a round length.
 * @param {number} metresPerPixel
 */
function scaleShape(metresPerPixel) {
  const most = Math.max(1, SCALE_WIDTH * metresPerPixel);
  const power = 10 ** Math.floor(Math.log10(most));
  const metres = power * ([5, 2].find((n) => n * power <= most) ?? 1);
  const width = `${Math.round((SCALE_WIDTH * metres) / most)}px`;

  return el(
    "span",
    {class: "scale"},
    el("i", {style: {width}}),
    metres < 1000 ? `${metres} m` : `${number(metres / 1000)} km`,
  );
}

/** @param {string} credit a text, which may end with the address of its link */
function creditShape(credit) {
  const [, text, href] = credit.match(/^(.+) (https:\/\/\S+)$/) ?? [];
  return href
    ? el("a", {href, target: "_blank", rel: "noreferrer"}, text)
    : el("span", {}, credit);
}

/**
 * Nothing is loaded until the map is visible, and has a port with coordinates.
 * onLook(box): the viewer has moved the map to [west, south, east, north].
 * onPick(name): the viewer has clicked a port. Return
 *   draw(state, now): a line joins the ports that state.route names, if any
 *   show(ports): move the map to these ports; none: to all of the network
 * @param {HTMLElement} root with a `.ground`, `.credit`, `.tools` and `.note`
 * @param {{onLook?: (box: string[] | null) => void, onPick?: (name: string) =>
 *   void}} [options]
 */
export function createMap(root, {onLook = () => {}, onPick = () => {}} = {}) {
  const ground = root.querySelector(".ground");
  fill(ground, el("svg", {role: "img", "aria-label": say("Ports")}));
  const svg = ground.querySelector("svg");
  /** @type {MapState | null} */
  let state = null;
  let now = 0; // of the last drawing
  let size = {width: 0, height: 0};
  /** @type {"unasked" | "loading" | "failed" | "answered"} */
  let progress = "unasked";
  /** @type {Library | null} */
  let library = null;
  /** @type {ReturnType<typeof createBasemap> | null} */
  let basemap = null;
  /** @type {number[][]} */
  let sought = []; // the places of show()
  let isMoved = false; // by the viewer, so the map stays where it is
  /** @type {number[][] | null} */
  let corners = null; // of a large network
  /** @type {Cell[]} */
  let cells = [];
  let fittedFor = "",
    askedFor = "",
    counted = "";
  let frame = 0,
    rest = 0;

  function redraw() {
    frame ||= requestAnimationFrame(() => {
      frame = 0;
      if (state) draw(state, now);
    });
  }

  new ResizeObserver(([{contentRect}]) => {
    size = {width: contentRect.width, height: contentRect.height};
    redraw();
  }).observe(ground);

  const askCells = createCells((answer, isAll) => {
    cells = answer.cells;
    if (isAll) {
      const [west, south, east, north] = answer.box ?? [];
      corners = answer.box
        ? [
            [south, west],
            [north, east < west ? east + 360 : east],
          ]
        : [];
    }
    redraw();
  });

  async function load() {
    for (progress = "loading"; progress !== "answered";) {
      try {
        library = await loadLibrary();
        progress = "answered";
        redraw();
      } catch {
        progress = "failed";
        redraw();
        await wait(AGAIN_MS);
      }
    }
  }

  function reportLook() {
    clearTimeout(rest);
    rest = setTimeout(() => onLook(isMoved ? basemap.box(0) : null), REST_MS);
  }

  /** @param {boolean} isByViewer */
  function onChange(isByViewer) {
    isMoved ||= isByViewer;
    if (isByViewer) reportLook();
    drawScene(); // in this frame, or the ports would lag behind the coast
  }

  function onHome() {
    show([]);
    reportLook();
  }

  /** Return the places that span the network, or null while they are loaded. */
  function allPlaces() {
    if (!isLarge(state)) return placesOf(state.ports.filter(onEarth));

    const network = [state.network?.network.id, state.view.total].join();
    if (counted !== network) {
      counted = network;
      corners = null;
      askedFor = "";
      askCells(null, size);
    }
    return corners;
  }

  function whySchematic() {
    if (progress === "failed")
      return say("Schematic: the map could not be loaded. Trying again.");
    if (progress === "answered" && !library)
      return say(
        "Schematic: the server lacks Leaflet (libjs-leaflet) for a map. Choose ports by name.",
      );
    return (
      state.ports.length > 0 && say("Schematic: the ports have no coordinates.")
    );
  }

  /** @param {boolean} hasFlights */
  function drawFrame(hasFlights) {
    drawButtons(
      root.querySelector(".tools"),
      basemap !== null,
      basemap?.zoom,
      onHome,
    );
    if (basemap) {
      set(ground, {
        tabindex: 0,
        role: "group",
        "aria-label": say(
          "Arrows move the map, + and − zoom, 0 shows all ports.",
        ),
      });
      const credits = new Set([
        library.credit,
        basemap.hasCoast() && COAST_CREDIT,
      ]);
      const shapes = [...credits].filter(Boolean).map(creditShape);
      fill(
        root.querySelector(".credit"),
        scaleShape(basemap.metresPerPixel()),
        shapes.length > 0 ? shapes : say("No coast at this scale."),
      );
    }

    const notes = [
      basemap &&
        isLarge(state) &&
        say(
          "Move the map to see the pads of other ports. A number marks a " +
            "group of the {0} ports; a filled dot marks a port that is in " +
            "the timetable.",
          number(state.view.total),
        ),
      hasFlights &&
        say(
          "Positions are estimated from the timetable. The ledger tracks no aircraft.",
        ),
      !basemap && whySchematic(),
    ];
    fill(root.querySelector(".note"), notes.filter(Boolean).join(" "));
  }

  function drawScene() {
    const hasCells = basemap && isLarge(state);
    const box = hasCells && corners && basemap.box(CELLS_MARGIN);
    if (box && askedFor !== box.join()) {
      askedFor = box.join();
      askCells(box, size);
    }

    const scene = {
      size,
      project: basemap?.pixelOf,
      cells: hasCells ? cells : [],
      isClose: basemap?.metresPerPixel() <= CLOSE_M,
    };
    const hasFlights = drawPicture(svg, state, scene, now, {
      pick: onPick,
      enlarge: (pixel) => basemap.zoom(2, pixel),
    });
    drawFrame(hasFlights);
  }

  /**
   * @param {MapState} newState
   * @param {number} time
   */
  function draw(newState, time) {
    [state, now] = [newState, time];
    const all = size.width > 0 && allPlaces();
    if (!all) return;

    const places = sought.length > 0 ? sought : all;
    if (places.length > 0 && progress === "unasked") load();
    if (progress === "loading") return;

    // The map may have been hidden since its size was observed.
    const key = JSON.stringify([places, size]);
    if (library && places.length > 0 && fittedFor !== key) {
      if (ground.clientWidth === 0) return;
      fittedFor = key;
      if (basemap) basemap.fit(isMoved ? null : places);
      else basemap = createBasemap(ground, library, places, {onChange, onHome});
    }
    drawScene();
  }

  /** @param {Port[]} ports */
  function show(ports) {
    clearTimeout(rest);
    sought = placesOf(ports.filter(onEarth));
    isMoved = false;
    fittedFor = "";
    redraw();
  }

  return {draw, show};
}
