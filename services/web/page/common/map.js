// The ports on a map, with their pads, clearances, and aircraft on their way.
// Ports without coordinates are placed on a circle. In a large network, only the
// state's ports have pads. The others are dots, or numbers where they are dense.
import {createCells} from "./cells.js";
import {classes, el, fill, set, sizeOf} from "./dom.js";
import {
  cameraWith,
  degreesOf,
  fit,
  island,
  landPath,
  mercator,
  pointAt,
  projection,
} from "./geometry.js";
import {watchGestures} from "./gestures.js";
import {groupBy} from "./lists.js";
import {padState} from "./timetable.js";
import {isLarge} from "./view.js";
import {columns, fullName, operatorName, shortName} from "./names.js";
import {countdown, metric, number, say} from "./words.js";
/** @import {Named} from "./names.js" */
/** @import {Pad, Port, Reservation} from "#openapi" */
/** @import {Answer} from "./answers.d.ts" */
/** @import {Camera, Point, Projection, Size} from "./geometry.js" */
/** @import {NetworkState} from "./model.js" */

/**
 * The part of a state that the map shows. A line joins the ports of `route`.
 * @typedef {Pick<NetworkState, "ports" | "reservations"> &
 *   Partial<Pick<NetworkState, "network" | "flights">> & {view: {total?:
 *   number}, route?: string[]}} MapState
 */

/** @typedef {Answer<"map">["cells"][number]} Cell */

/**
 * @typedef {{size: Size, project: Projection | null, land: string | null,
 *   cells: (Cell & {pixel: Point})[]}} Scene
 */

const PAD = 10; // radius of a pad
const CLEARANCE_MS = 60 * 1000; // a full ring
const EDGE = 46;
const ZOOM_MIN = 30,
  ZOOM_MAX = 1e7; // the world has 190 pixels; one is 64 cm
const FLIGHTS_MAX = 100; // aircraft that are drawn
const REST_MS = 200; // a map that has not moved for so long is looked at
const RING = PAD + 3; // radius of the ring, which begins at the top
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

/** @param {{latitude?: number, longitude?: number}} port */
const onEarth = (port) =>
  Number.isFinite(port.latitude) && Number.isFinite(port.longitude);

/** @param {{latitude?: number, longitude?: number}} port */
const pointOf = (port) => mercator(port.longitude, port.latitude);
/** @param {Size} size */
const middleOf = ({width, height}) => [width / 2, height / 2];

/**
 * Return the camera for some points. The picture is at least 20 km wide at the
 * equator, or 320 km for the only port of a network.
 * @param {Point[]} points
 * @param {Size} size
 * @param {boolean} isAlone
 */
const cameraFor = (points, {width, height}, isAlone) =>
  fit(
    points,
    [width - 2 * EDGE - 40, height - 2 * EDGE - 10],
    width * (isAlone ? 20 : 320),
  );

/**
 * Return [west, south, east, north] of the picture, with a margin in pixels.
 * @param {Camera} camera
 * @param {Size} size
 * @param {number} margin
 */
function boxOf(camera, size, margin) {
  /** @param {Point} pixel */
  const corner = (pixel) => degreesOf(pointAt(camera, middleOf(size), pixel));
  return [
    ...corner([-margin, size.height + margin]),
    ...corner([size.width + margin, -margin]),
  ].map((value) => value.toFixed(7));
}

/**
 * Return the pixel of each port, by name. project: null without a camera.
 * @param {Port[]} ports
 * @param {Projection | null} project
 * @param {Size} size
 * @returns {Map<string, Point>}
 */
function lay(ports, project, {width, height}) {
  const known = project ? ports.filter(onEarth) : [];
  const places = new Map(
    known.map((port) => [port.name, project(pointOf(port))]),
  );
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
 * Return the aircraft that may be in the air, with their estimated places. One
 * whose take-off is not reported yet is shown beside that port.
 * @param {MapState} state
 * @param {Map<string, Point>} places
 * @param {number} now
 */
function aircraft(state, places, now) {
  return [...state.reservations.values()]
    .filter((r) => r.airborne)
    .map((r) => {
      const departure = state.reservations.get(r.pair);
      const flight = departure?.unreported
        ? {port: departure.port, time: now}
        : state.flights.get(r.reservation);
      const to = places.get(r.port);
      // Nobody knows here where an aircraft comes from that took off long
      // before the page was opened.
      const turn = parseInt(r.reservation.slice(0, 2), 16) / 41;
      const from = places.get(flight?.port) ?? [
        to[0] + 80 * Math.cos(turn),
        to[1] + 80 * Math.sin(turn),
      ];
      const part =
        flight && r.start > flight.time
          ? (now - flight.time) / (r.start - flight.time)
          : departure?.unreported
            ? 0
            : 0.5;
      const done = Math.max(0.1, Math.min(0.85, part));
      return {
        ...r,
        from,
        to,
        known: places.has(flight?.port),
        x: from[0] + done * (to[0] - from[0]),
        y: from[1] + done * (to[1] - from[1]),
      };
    });
}

/**
 * use: the reservation that decides the pad's look, if there is one.
 * @param {Pad} pad
 * @param {number} x
 * @param {Reservation | undefined} use
 * @param {number} now
 */
function padShape(pad, x, use, now) {
  const left = use?.state === "cleared" ? use.until - now : 0;
  const look = padState(pad, now) ? "closed" : (use?.state ?? "unused");

  return el(
    "g",
    {
      key: pad.name,
      class: classes("pad", look),
      transform: `translate(${x},0)`,
    },
    el("circle", {r: PAD}),
    left > 0 &&
      el("path", {
        d: RING_PATH,
        pathLength: 1,
        "stroke-dasharray": `${Math.min(1, left / CLEARANCE_MS)} 1`,
      }),
    el("text", {class: "letter", y: 4}, pad.name.slice(0, 2)),
    left > 0 && el("text", {class: "left", y: -PAD - 7}, countdown(left)),
  );
}

/**
 * current: the port's reservations that concern the present.
 * @param {Port} port
 * @param {Point} place
 * @param {Reservation[]} current
 * @param {number} now
 * @param {(name: string) => void} pick
 */
function portShape(port, place, current, now, pick) {
  const {name, pads} = port;
  /** @param {Pad} pad */
  const use = (pad) =>
    current
      .filter((r) => r.pad === pad.name)
      .sort((a, b) => RANK.indexOf(b.state) - RANK.indexOf(a.state))[0];

  return el(
    "g",
    {key: name, transform: `translate(${place})`, onclick: () => pick(name)},
    el("title", {}, fullName(port)),
    el("text", {class: "name", y: PAD + 19}, shortName(port)),
    pads.map((pad, i) =>
      padShape(pad, (i - (pads.length - 1) / 2) * 2.5 * PAD, use(pad), now),
    ),
  );
}

/**
 * Return the ports whose pads and names cover no other port. others: the
 * pixels of the dots and numbers.
 * @param {Port[]} ports
 * @param {Map<string, Point>} places
 * @param {Point[]} others
 */
function withRoom(ports, places, others) {
  const widths = new Map(ports.map((port) => [port, columns(shortName(port))]));
  /** @param {Port} port */
  const half = (port) =>
    Math.max(port.pads.length * 1.25 * PAD, widths.get(port) * 0.4 * PAD);
  /**
   * @param {Port} port
   * @param {Point} point
   * @param {number} margin
   * @param {number} height
   */
  const covers = (port, [x, y], margin, height) => {
    const [ownX, ownY] = places.get(port.name);
    return (
      Math.abs(x - ownX) < half(port) + margin && Math.abs(y - ownY) < height
    );
  };
  return ports.filter(
    (port) =>
      !others.some((pixel) => covers(port, pixel, PAD, 3 * PAD)) &&
      !ports.some(
        (other) =>
          other !== port &&
          covers(port, places.get(other.name), half(other), EDGE),
      ),
  );
}

/**
 * isShown: the state has the port. pixels: of all ports and numbers; the dot
 * has a name if that covers none of them.
 * @param {Named} port
 * @param {Point} pixel
 * @param {boolean} isShown
 * @param {Point[]} pixels
 * @param {(name: string) => void} pick
 */
function dotShape(port, pixel, isShown, pixels, pick) {
  const {name} = port,
    label = shortName(port),
    width = columns(label);
  const hasRoom = !pixels.some(
    (other) =>
      other !== pixel &&
      Math.abs(other[0] - pixel[0]) < (width + 2) * 0.7 * PAD &&
      Math.abs(other[1] - pixel[1]) < 3 * PAD,
  );

  return el(
    "g",
    {
      key: name,
      class: classes("dot", isShown && "shown"),
      transform: `translate(${pixel})`,
      onclick: () => pick(name),
    },
    el("title", {}, fullName(port)),
    el("circle", {class: "reach", r: PAD + 2}),
    el("circle", {r: 4}),
    hasRoom && el("text", {y: 17}, label),
  );
}

/**
 * @param {Scene["cells"][number]} cell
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
    el("circle", {r: 7 + 2.5 * Math.log10(count)}),
    el("text", {y: 3.5}, count < 1000 ? count : metric(count)),
  );

/** @param {ReturnType<typeof aircraft>[number]} flight */
function aircraftShape(flight) {
  const {
    from: [x1, y1],
    to: [x2, y2],
    x,
    y,
  } = flight;
  const degrees = (Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI;

  return el(
    "g",
    {key: flight.reservation},
    el("line", {x1, y1, x2, y2, visibility: flight.known ? null : "hidden"}),
    el("path", {
      d: "M11,0L-7,-7L-3,0L-7,7Z",
      transform: `translate(${x},${y})rotate(${degrees})`,
    }),
    el(
      "text",
      {x, y: y - 12},
      flight.aircraft ?? operatorName(flight.operator),
    ),
  );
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
        ["cleared", "occupied", "overstay", "contingent"].includes(r.state) ||
        (r.start <= now && now < r.end),
    ),
    (r) => r.port,
  );
  /** @param {Port} port */
  const currentAt = (port) => current.get(port.name) ?? [];
  const places = lay(state.ports, scene.project, scene.size);
  const flying = aircraft(state, places, now);
  const others = scene.cells.filter((cell) => !places.has(cell.name));
  const whole = isLarge(state)
    ? withRoom(
        state.ports,
        places,
        others.map((cell) => cell.pixel),
      )
    : state.ports;
  const pixels = [...places.values(), ...others.map((cell) => cell.pixel)];

  fill(
    svg,
    el("path", {class: "land", d: scene.land}),
    state.route &&
      el("polyline", {
        class: "route",
        points: state.route.map((name) => places.get(name)).join(" "),
      }),
    el(
      "g",
      {},
      state.ports
        .filter((port) => !whole.includes(port))
        .map((port) =>
          dotShape(port, places.get(port.name), true, pixels, pick),
        ),
    ),
    el(
      "g",
      {},
      others.map((cell) =>
        cell.count > 1
          ? crowdShape(cell, enlarge)
          : dotShape(
              {...cell, name: cell.name},
              cell.pixel,
              false,
              pixels,
              pick,
            ),
      ),
    ),
    el(
      "g",
      {class: "ports"},
      whole.map((port) =>
        portShape(port, places.get(port.name), currentAt(port), now, pick),
      ),
    ),
    el(
      "g",
      {class: "aircraft"},
      flying
        .filter((r) => whole.some((port) => port.name === r.port))
        .slice(0, FLIGHTS_MAX)
        .map(aircraftShape),
    ),
  );

  const coming = groupBy(flying, (r) => r.port);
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
 * @param {(factor: number) => void} enlarge
 * @param {() => void} home
 */
function drawButtons(root, isOn, enlarge, home) {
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
      button(say("Zoom in"), "+", () => enlarge(2)),
      button(say("Zoom out"), "−", () => enlarge(0.5)),
      button(say("Show all ports"), "⌂", home),
    ],
  );
}

/** @type {Promise<Point[][]> | null} */
let coast = null; // a promise; all maps of a page share it

const loadCoast = () =>
  (coast ??= fetch(new URL("coast.json", import.meta.url))
    .then((answer) => answer.json())
    .then(
      (islands) => islands.flatMap(island),
      /** @returns {Point[][]} */ () => [],
    ));

/**
 * root: an element with an `svg`, a `.tools` and a `.note`.
 * onLook(box): the viewer has moved the map to [west, south, east, north].
 * onPick(name): the viewer has clicked a port. Return
 *   draw(state, now): a line joins the ports that state.route names, if any
 *   show(ports): move the map to these ports; none: to all of the network
 * @param {HTMLElement} root with an `svg`, a `.tools` and a `.note`
 * @param {{onLook?: (box: string[] | null) => void, onPick?: (name: string) =>
 *   void}} [options]
 */
export function createMap(root, {onLook = () => {}, onPick = () => {}} = {}) {
  const svg = root.querySelector("svg");
  /** @type {MapState | null} */
  let state = null;
  let now = 0; // of the last drawing
  /** @type {Camera | null} */
  let chosen = null; // the viewer's camera; null: it shows all ports
  /** @type {Camera | null} */
  let camera = null; // of the last drawing; null: no port has coordinates
  /** @type {Point[] | null} */
  let bounds = null;
  /** @type {Cell[]} */
  let cells = []; // a large network's corners, and its ports
  /** @type {Point[][] | null} */
  let islands = null;
  /** @type {string | null} */
  let land = null;
  let drawnFor = "",
    askedFor = "",
    counted = "";
  let frame = 0,
    rest = 0;

  function redraw() {
    frame ||= requestAnimationFrame(() => {
      frame = 0;
      draw(state, now);
    });
  }

  const askCells = createCells((answer, isAll) => {
    const {box} = answer;
    cells = answer.cells;
    if (isAll)
      bounds = box ? [mercator(box[0], box[1]), mercator(box[2], box[3])] : [];
    redraw();
  });

  /** @param {Size} size */
  function cameraForAll(size) {
    const points = isLarge(state)
      ? (bounds ?? [])
      : state.ports.filter(onEarth).map(pointOf);
    return points.length === 0
      ? null
      : cameraFor(points, size, points.length === 1);
  }

  /** @param {Camera | null} wanted */
  function look(wanted) {
    chosen = wanted;
    camera = wanted ?? cameraForAll(sizeOf(svg));
    clearTimeout(rest);
    rest = setTimeout(
      () => onLook(chosen && boxOf(chosen, sizeOf(svg), 0)),
      REST_MS,
    );
    redraw();
  }

  /**
   * @param {Point} from
   * @param {Point} to
   * @param {number} factor
   */
  function move(from, to, factor) {
    if (!camera) return;
    const middle = middleOf(sizeOf(svg));
    const zoom = Math.max(ZOOM_MIN, Math.min(ZOOM_MAX, camera.zoom * factor));
    look(cameraWith(pointAt(camera, middle, from), zoom, middle, to));
  }

  const home = () => look(null);
  /**
   * @param {number} factor
   * @param {Point} [from]
   */
  const enlarge = (factor, from = middleOf(sizeOf(svg))) =>
    move(from, middleOf(sizeOf(svg)), factor);
  watchGestures(svg, {isOn: () => camera !== null, move, home});

  /**
   * Load what the camera shows, and compute its coast, if it has moved.
   * @param {Size} size
   */
  function follow(size) {
    const key = JSON.stringify([camera, size.width, size.height]);
    const network = [state.network?.network.id, state.view.total].join();

    if (!isLarge(state)) {
      cells = [];
    } else if (counted !== network) {
      counted = network;
      bounds = null;
      askedFor = "";
      askCells(null, size);
    } else if (camera && bounds && askedFor !== key) {
      askedFor = key;
      askCells(boxOf(camera, size, EDGE), size);
    }

    if (camera && !islands) {
      islands = [];
      loadCoast().then((loaded) => {
        islands = loaded;
        drawnFor = "";
        redraw();
      });
    }
    if (drawnFor !== key)
      land =
        camera &&
        landPath(islands, projection(camera, middleOf(size)), [
          [-5, -5],
          [size.width + 5, size.height + 5],
        ]);
    drawnFor = key;
  }

  /**
   * @param {MapState} newState
   * @param {number} time
   */
  function draw(newState, time) {
    const size = sizeOf(svg);
    [state, now] = [newState, time];
    if (size.width === 0) return;

    camera = chosen ?? cameraForAll(size);
    follow(size);
    if (isLarge(state) && !bounds) return;

    const project = camera && projection(camera, middleOf(size));
    const hasFlights = drawPicture(
      svg,
      state,
      {
        size,
        project,
        land,
        cells: cells.map((cell) => ({...cell, pixel: project(pointOf(cell))})),
      },
      now,
      {pick: onPick, enlarge: (pixel) => enlarge(4, pixel)},
    );

    set(svg, {
      tabindex: camera && 0,
      class: camera && "movable",
      "aria-description":
        camera && say("Arrows move the map, + and − zoom, 0 shows all ports."),
    });
    drawButtons(root.querySelector(".tools"), camera !== null, enlarge, home);
    fill(
      root.querySelector(".note"),
      [
        camera &&
          isLarge(state) &&
          say(
            "Move the map to see the pads of other ports. A number counts " +
              "several of the {0} ports; a filled dot is in the timetable.",
            number(state.view.total),
          ),
        hasFlights &&
          say("Aircraft are drawn where the timetable expects them."),
        !camera &&
          state.ports.length > 0 &&
          say("Schematic: the ports have no coordinates."),
      ]
        .filter(Boolean)
        .join(" "),
    );
  }

  /** @param {Port[]} ports */
  function show(ports) {
    const points = ports.filter(onEarth).map(pointOf);
    clearTimeout(rest);
    chosen = points.length === 0 ? null : cameraFor(points, sizeOf(svg), false);
    if (state) redraw();
  }

  return {draw, show};
}
