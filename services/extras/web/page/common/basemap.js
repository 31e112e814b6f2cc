// The map below the ports: Leaflet moves it, and draws tiles or the coast.
//
// Leaflet's controls, icons and tooltips write innerHTML, which the page's policy
// refuses. So map.js draws the ports, the buttons and the credit.
import {COAST_MARGIN, COAST_ZOOM_MAX, addCoasts, boxOf} from "./coast.js";
/** @import {Leaflet, LeafletMap} from "./leaflet.d.ts" */
/** @import {Point} from "./geometry.js" */

/** @typedef {{latitude?: number, longitude?: number}} Located */
/** @typedef {{leaflet: Leaflet, tiles?: string, credit?: string}} Library */

const ZOOM_MAX = 18; // a pixel has 50 cm; most tile servers end here
const ZOOM_ALONE = 11; // for a single place
const APART = 16; // pixels between two ports that a viewer can tell apart
const EDGE = 36; // pixels around the outermost ports
const STEP = 80; // pixels for an arrow key
const AT_ONCE = {animate: false};

/** @type {Record<string, Point>} */
const ARROWS = {
  ArrowLeft: [-STEP, 0],
  ArrowRight: [STEP, 0],
  ArrowUp: [0, -STEP],
  ArrowDown: [0, STEP],
};
/** @type {Record<string, number>} */
const LEVELS = {"+": 1, "=": 1, "-": -1};

// ---- loading ----

let failures = 0;

/** @param {string} path */
const addressOf = (path) => new URL(`../${path}`, import.meta.url).href;

/**
 * Load Leaflet and the server's settings. Return null if the server lacks
 * Leaflet. Throw if the link fails.
 * @returns {Promise<Library | null>}
 */
export async function loadLibrary() {
  const answer = await fetch(addressOf("map.json"));
  if (!answer.ok) throw new Error(answer.statusText);
  const {has_leaflet, tiles, credit} = await answer.json();
  if (!has_leaflet) return null;

  const link = document.createElement("link");
  try {
    const [leaflet] = await Promise.all([
      // A browser never asks twice for a module at one address.
      import(addressOf(`leaflet.js${failures ? `?${failures}` : ""}`)),
      new Promise((onload, onerror) => {
        const href = addressOf("leaflet.css");
        Object.assign(link, {rel: "stylesheet", href, onload, onerror});
        document.head.append(link);
      }),
    ]);
    return {leaflet, tiles, credit};
  } catch (error) {
    failures++;
    link.remove();
    throw error;
  }
}

// ---- places ----

/**
 * Return the same meridian within 180 degrees of another.
 * @param {number} longitude
 * @param {number} middle
 */
const near = (longitude, middle) =>
  longitude - 360 * Math.round((longitude - middle) / 360);

/**
 * Return [latitude, longitude] of ports. The longitudes continue across the
 * 180th meridian if the ports are closer together that way.
 * @param {Located[]} ports
 */
export function placesOf(ports) {
  const [usual, across] = [0, 180].map((middle) => {
    const longitudes = ports.map((port) => near(port.longitude, middle));
    return {middle, width: Math.max(...longitudes) - Math.min(...longitudes)};
  });
  const {middle} = across.width < usual.width ? across : usual;
  return ports.map((port) => [port.latitude, near(port.longitude, middle)]);
}

/**
 * Return the largest zoom for some places. It leaves the coast's scales only to
 * separate two of them.
 * @param {LeafletMap} map
 * @param {number[][]} places
 */
function zoomFor(map, places) {
  const pixels = places.map((place) => map.project(place, 0));
  const gaps = pixels
    .flatMap((a) => pixels.map((b) => Math.hypot(a.x - b.x, a.y - b.y)))
    .filter((gap) => gap > 0);
  if (gaps.length === 0) return ZOOM_ALONE;
  const isApart = Math.min(...gaps) * 2 ** COAST_ZOOM_MAX >= APART;
  return isApart ? COAST_ZOOM_MAX : ZOOM_MAX;
}

// ---- the map ----

/**
 * Make an element a map of some places. onChange(isByViewer) is called for each
 * step of a move, and onHome() for the key that shows all ports.
 * @param {HTMLElement} element
 * @param {Library} library
 * @param {number[][]} first
 * @param {{onChange: (isByViewer: boolean) => void, onHome: () => void}} options
 */
export function createBasemap(element, library, first, {onChange, onHome}) {
  const {leaflet, tiles} = library;
  const map = leaflet.map(element, {
    attributionControl: false,
    zoomControl: false,
    // Leaflet's handler would leave the arrows to the time line, too, and zoom
    // three levels for a + that needs Shift.
    keyboard: false,
    tap: false, // the browser makes the clicks
    trackResize: false,
    zoomAnimation: false, // it reports no steps, so the ports would stay behind
    inertia: false, // a flung map would leave the coast's margin
    minZoom: 0,
    maxZoom: ZOOM_MAX,
    zoomSnap: tiles ? 1 : 0.125, // scaled tiles are blurred
    wheelPxPerZoomLevel: 120,
    renderer: leaflet.svg({padding: COAST_MARGIN}),
  });
  let isFitting = false;
  let isDrag = false;
  /** @type {(() => boolean) | null} */
  let hasCoast = null;

  /**
   * Adapt the map to the element's size, and move it to some places, if any.
   * @param {number[][] | null} places
   */
  function fit(places) {
    isFitting = true;
    map.invalidateSize();
    if (places) {
      const {x, y} = map.getSize();
      const padding = [x / 6, Math.min(EDGE, y / 6)];
      map.fitBounds(places, {
        ...AT_ONCE,
        padding,
        maxZoom: zoomFor(map, places),
      });
    }
    isFitting = false;
  }

  /**
   * @param {number} levels each doubles the scale
   * @param {Point} [pixel] becomes the middle
   */
  function zoom(levels, pixel) {
    const middle = pixel ? map.containerPointToLatLng(pixel) : map.getCenter();
    map.setView(middle, map.getZoom() + levels, AT_ONCE);
  }

  fit(first);
  map.on("move", () => isFitting || onChange(true));

  if (tiles)
    leaflet
      .tileLayer(tiles, {maxZoom: ZOOM_MAX})
      .once("tileerror", () => {
        hasCoast = addCoasts(leaflet, map);
        onChange(false);
      })
      .addTo(map);
  else hasCoast = addCoasts(leaflet, map);

  // A port moves with the pointer, so the end of a drag would click it.
  map.on("dragstart", () => (isDrag = true));
  element.addEventListener("pointerdown", () => (isDrag = false), true);
  element.addEventListener(
    "click",
    (event) => isDrag && event.stopPropagation(),
    true,
  );

  element.addEventListener("keydown", (event) => {
    const {key, ctrlKey, altKey, metaKey} = event;
    if (ctrlKey || altKey || metaKey) return;
    if (key in ARROWS) map.panBy(ARROWS[key], AT_ONCE);
    else if (key in LEVELS) zoom(LEVELS[key]);
    else if (key === "0" || key === "Home") onHome();
    else return;
    event.preventDefault();
    event.stopPropagation();
  });

  return {
    fit,
    zoom,
    hasCoast: () => hasCoast?.() ?? false,

    /**
     * @param {Located} port
     * @returns {Point}
     */
    pixelOf({latitude, longitude}) {
      const east = near(longitude, map.getCenter().lng);
      const {x, y} = map.latLngToContainerPoint([latitude, east]);
      return [x, y];
    },

    metresPerPixel() {
      const [from, to] = [0, 1].map((x) =>
        map.containerPointToLatLng([x, map.getSize().y / 2]),
      );
      return map.distance(from, to);
    },

    /**
     * Return the visible part as the API's parameter `box`.
     * @param {number} margin as a part of the map's size
     */
    box(margin) {
      const [west, south, east, north] = boxOf(map.getBounds().pad(margin));
      const isAll = east - west > 359;
      return [
        isAll ? -180 : near(west, 0),
        Math.max(-90, south),
        isAll ? 180 : near(east, 0),
        Math.min(90, north),
      ].map((degrees) => degrees.toFixed(7));
    },
  };
}
