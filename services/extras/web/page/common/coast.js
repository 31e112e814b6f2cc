// Land and sea on a Leaflet map. ../coast/README.md describes the files. Each is
// loaded when the map first needs it.
import {wait} from "./api.js";
/** @import {Bounds, Leaflet, LeafletMap} from "./leaflet.d.ts" */

/** @typedef {number[]} Box [west, south, east, north] in degrees */
/** @typedef {{box: Box, places: number[][]}} Ring */

export const COAST_ZOOM_MAX = 13; // a pixel has 16 m in Japan
export const COAST_MARGIN = 1; // map sizes that are drawn ahead, for a drag
const AGAIN_MS = 5000;

// Beyond zoomMax, a coast's error would put ports into the sea.
const WORLD = {name: "world", box: [-180, -85, 180, 85], zoomMax: 5};
const JAPAN = {name: "japan", box: [122, 20, 155, 46], zoomMax: COAST_ZOOM_MAX};

/**
 * @param {Bounds} bounds
 * @returns {Box}
 */
export const boxOf = (bounds) => [
  bounds.getWest(),
  bounds.getSouth(),
  bounds.getEast(),
  bounds.getNorth(),
];

/**
 * Return the multiples of 360 degrees that move a box into the view. The map
 * repeats the earth to the east and the west.
 * @param {Box} box
 * @param {Box} view
 */
function shiftsInto([west, south, east, north], [left, bottom, right, top]) {
  const shifts = [];
  if (north < bottom || south > top) return [];
  const first = 360 * Math.ceil((left - east) / 360);
  for (let shift = first; west + shift < right; shift += 360)
    shifts.push(shift);
  return shifts;
}

/**
 * @param {Ring[]} rings
 * @param {Box} view
 */
const ringsIn = (rings, view) =>
  rings.flatMap(({box, places}) =>
    shiftsInto(box, view).map((shift) =>
      places.map(([north, east]) => [north, east + shift]),
    ),
  );

/**
 * @param {number[]} steps
 * @param {number} perDegree
 * @returns {Ring}
 */
function ringOf(steps, perDegree) {
  const places = [];
  const box = [180, 90, -180, -90];
  for (let i = 0, x = 0, y = 0; i < steps.length; i += 2) {
    const east = (x += steps[i]) / perDegree;
    const north = (y += steps[i + 1]) / perDegree;
    places.push([north, east]);
    box[0] = Math.min(box[0], east);
    box[1] = Math.min(box[1], north);
    box[2] = Math.max(box[2], east);
    box[3] = Math.max(box[3], north);
  }
  return {box, places};
}

/** @param {string} name */
async function load(name) {
  for (; ; await wait(AGAIN_MS)) {
    try {
      const address = new URL(`../coast/${name}.json`, import.meta.url);
      /** @type {{rings: number[][], per_degree: number}} */
      const {rings, per_degree} = await (await fetch(address)).json();
      return rings.map((steps) => ringOf(steps, per_degree));
    } catch {
      // The ports are usable without a coast.
    }
  }
}

/**
 * Draw the coasts now, and after each move. Return a function that says whether
 * a coast exists for the map's place and scale.
 * @param {Leaflet} leaflet
 * @param {LeafletMap} map
 */
export function addCoasts(leaflet, map) {
  /** @param {typeof WORLD} coast */
  const suits = ({box, zoomMax}) =>
    map.getZoom() <= zoomMax &&
    shiftsInto(box, boxOf(map.getBounds())).length > 0;

  // Japan's sea covers that part of the coarser coast.
  for (const coast of [WORLD, JAPAN]) {
    const [sea, land] = ["sea", "land"].map((className) =>
      leaflet
        .polygon([], {className, stroke: false, interactive: false})
        .addTo(map),
    );
    /** @type {Ring[] | null} */
    let rings = null;

    const draw = async () => {
      if (!rings && suits(coast)) {
        rings = [];
        rings = await load(coast.name);
      }
      const view = boxOf(map.getBounds().pad(COAST_MARGIN));
      const shown = suits(coast) ? rings : [];
      sea.setLatLngs(ringsIn(shown.slice(0, 1), view));
      land.setLatLngs(ringsIn(shown, view));
    };
    map.on("moveend", draw);
    draw();
  }
  return () => suits(WORLD) || suits(JAPAN);
}
