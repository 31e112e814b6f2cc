// The arithmetic of the pictures: a time axis, and the map.

const MINUTE = 60 * 1000;

// ---- time ----

/**
 * Return a function that maps `begin` to 0, and `end` to 100.
 * @param {number} begin
 * @param {number} end
 * @returns {(time: number) => number}
 */
export const percentOf = (begin, end) => (time) =>
  (100 * (time - begin)) / (end - begin);

/**
 * Return the times from `begin` to `end` at which the clock's minutes are a
 * multiple of `step`. The clock is the browser's, or UTC: some zones differ
 * from that by 30 or 45 minutes, and one changes by 30 minutes in summer.
 * @param {number} begin
 * @param {number} end
 * @param {number} step
 * @param {boolean} isUtc
 * @returns {number[]}
 */
export function ticks(begin, end, step, isUtc) {
  const found = [];
  const first = Math.ceil(begin / MINUTE) * MINUTE;
  for (let time = first; time <= end; time += MINUTE) {
    const date = new Date(time);
    if ((isUtc ? date.getUTCMinutes() : date.getMinutes()) % step === 0)
      found.push(time);
  }
  return found;
}

// ---- the map ----

/**
 * [x, y], with y downwards.
 * @typedef {number[]} Point
 */

/**
 * [top left, bottom right].
 * @typedef {Point[]} Box
 */

/** @typedef {{width: number, height: number}} Size */

/**
 * @typedef {object} Camera
 * @property {Point} at the point in the picture's middle
 * @property {number} zoom pixels for the radius of the globe
 */

/** @typedef {(point: Point) => Point} Projection */

const LATITUDE_MAX = 85.05113; // makes the world a square
const WORLD = [
  [-Math.PI, -Math.PI],
  [Math.PI, Math.PI],
];

/**
 * Return a place's point in Mercator's projection of a globe of radius 1.
 * @param {number} longitude
 * @param {number} latitude
 * @returns {Point}
 */
export function mercator(longitude, latitude) {
  const north = Math.max(-LATITUDE_MAX, Math.min(LATITUDE_MAX, latitude));
  return [
    (longitude * Math.PI) / 180,
    -Math.asinh(Math.tan((north * Math.PI) / 180)),
  ];
}

/**
 * Return [longitude, latitude] of a point, or of the nearest one on the earth.
 * @param {Point} point
 * @returns {number[]}
 */
export const degreesOf = ([x, y]) => [
  Math.max(-180, Math.min(180, (x * 180) / Math.PI)),
  (Math.atan(Math.sinh(-y)) * 180) / Math.PI,
];

/**
 * Return a camera's function from points to pixels.
 * @param {Camera} camera
 * @param {Point} middle
 * @returns {Projection}
 */
export const projection =
  ({at, zoom}, middle) =>
  (point) => [
    middle[0] + zoom * (point[0] - at[0]),
    middle[1] + zoom * (point[1] - at[1]),
  ];

/**
 * Return the point that a camera shows at a pixel.
 * @param {Camera} camera
 * @param {Point} middle
 * @param {Point} pixel
 * @returns {Point}
 */
export const pointAt = ({at, zoom}, middle, pixel) =>
  at.map((value, axis) => value + (pixel[axis] - middle[axis]) / zoom);

/**
 * Return the camera that has a point at a pixel. It looks at the earth.
 * @param {Point} point
 * @param {number} zoom
 * @param {Point} middle
 * @param {Point} pixel
 * @returns {Camera}
 */
export const cameraWith = (point, zoom, middle, pixel) => ({
  zoom,
  at: point.map((value, axis) =>
    Math.max(
      -Math.PI,
      Math.min(Math.PI, value - (pixel[axis] - middle[axis]) / zoom),
    ),
  ),
});

/**
 * Return the camera in which points fill a size, with `zoomMax` at most.
 * @param {Point[]} points
 * @param {number[]} size
 * @param {number} zoomMax
 * @returns {Camera}
 */
export function fit(points, size, zoomMax) {
  const [x, y] = [0, 1].map((axis) => {
    const values = points.map((point) => point[axis]);
    const least = values.reduce((a, b) => Math.min(a, b));
    const most = values.reduce((a, b) => Math.max(a, b));
    return {
      at: (least + most) / 2,
      zoom: Math.max(1, size[axis]) / (most - least),
    };
  });
  return {at: [x.at, y.at], zoom: Math.min(x.zoom, y.zoom, zoomMax)};
}

/**
 * Return the polygons of an island of coast.json, which has steps in hundredths
 * of a degree. An island that crosses the 180th meridian is on both sides of
 * the world.
 * @param {number[]} steps
 * @returns {Point[][]}
 */
export function island(steps) {
  /** @type {Point[]} */
  const places = [];
  for (let i = 0, x = 0, y = 0; i < steps.length; i += 2) {
    x += steps[i] - (i > 0 ? 36000 * Math.round(steps[i] / 36000) : 0);
    y += steps[i + 1];
    places.push([x / 100, y / 100]);
  }

  // The coast of Antarctica goes round the globe. The pole closes it.
  const [first, last] = [places[0], places.at(-1)];
  if (Math.abs(last[0] - first[0]) > 180)
    places.push([-first[0], first[1]], [-first[0], -90], [first[0], -90]);

  return [-360, 0, 360]
    .filter((shift) => places.some(([x]) => Math.abs(x + shift) < 180))
    .map((shift) => places.map(([x, y]) => mercator(x + shift, y)));
}

/**
 * Return the part of a polygon in which depth(point) is not negative
 * (Sutherland and Hodgman, 1974). A map that moves calls this for each frame.
 * @param {Point[]} polygon
 * @param {(point: Point) => number} depth
 */
function cut(polygon, depth) {
  const kept = [];
  let from = polygon.at(-1);
  for (const to of polygon) {
    const a = depth(from),
      b = depth(to);
    if (a < 0 !== b < 0)
      kept.push(
        from.map((value, axis) => value + ((to[axis] - value) * a) / (a - b)),
      );
    if (b >= 0) kept.push(to);
    from = to;
  }
  return kept;
}

/**
 * @param {Point[]} polygon
 * @param {Box} box
 */
const clip = (polygon, [[left, top], [right, bottom]]) =>
  /** @type {((point: Point) => number)[]} */ ([
    (p) => p[0] - left,
    (p) => right - p[0],
    (p) => p[1] - top,
    (p) => bottom - p[1],
  ]).reduce(cut, polygon);

/**
 * Return the SVG path of the land inside a box. project: a projection().
 * @param {Point[][]} polygons
 * @param {Projection} project
 * @param {Box} box
 * @returns {string}
 */
export const landPath = (polygons, project, box) =>
  polygons
    .map((polygon) =>
      [box, WORLD.map(project)].reduce(clip, polygon.map(project)),
    )
    .filter((polygon) => polygon.length > 0)
    .map(
      (polygon) =>
        `M${polygon
          .map(([x, y]) => `${x.toFixed(1)},${y.toFixed(1)}`)
          .join("L")}Z`,
    )
    .join("");
