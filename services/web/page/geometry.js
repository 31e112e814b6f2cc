// The arithmetic of the pictures: a time axis, and the map.

const MINUTE = 60 * 1000;

// ---- time ----

// Return a function that maps `begin` to 0, and `end` to 100.
export const percentOf = (begin, end) => (time) =>
  100 * (time - begin) / (end - begin);

// Return the times from `begin` to `end` at which the clock's minutes are a
// multiple of `step`. The clock is the browser's, or UTC: some zones differ
// from that by 30 or 45 minutes, and one changes by 30 minutes in summer.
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
//
// A point is [x, y], with y downwards. A box is [top left, bottom right].

const LATITUDE_MAX = 85.05113; // makes the world a square
const WORLD = [[-Math.PI, -Math.PI], [Math.PI, Math.PI]];

// Return a place's point in Mercator's projection of a globe of radius 1.
export function mercator(longitude, latitude) {
  const north = Math.max(-LATITUDE_MAX, Math.min(LATITUDE_MAX, latitude));
  return [longitude * Math.PI / 180,
    -Math.asinh(Math.tan(north * Math.PI / 180))];
}

// Return a function that moves points into the middle of a box, and enlarges
// them until they fill it, but at most by `zoomMax`.
export function fit(points, [low, high], zoomMax) {
  const [x, y] = [0, 1].map((axis) => {
    const values = points.map((point) => point[axis]);
    const least = values.reduce((a, b) => Math.min(a, b));
    const most = values.reduce((a, b) => Math.max(a, b));
    return {from: (least + most) / 2, to: (low[axis] + high[axis]) / 2,
      zoom: Math.max(1, high[axis] - low[axis]) / (most - least)};
  });

  const zoom = Math.min(x.zoom, y.zoom, zoomMax);
  return (point) =>
    [x.to + zoom * (point[0] - x.from), y.to + zoom * (point[1] - y.from)];
}

// Return the polygons of an island of coast.json, which has steps in hundredths
// of a degree. An island that crosses the 180th meridian is on both sides of
// the world.
export function island(steps) {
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

// Return the part of a polygon in which depth(point) is not negative
// (Sutherland and Hodgman, 1974).
const cut = (polygon, depth) => polygon.flatMap((to, i) => {
  const from = polygon.at(i - 1), a = depth(from), b = depth(to);
  const kept = b < 0 ? [] : [to];
  if (a < 0 === b < 0)
    return kept;
  const crossing = from.map(
    (value, axis) => value + (to[axis] - value) * a / (a - b));
  return [crossing, ...kept];
});

const clip = (polygon, [[left, top], [right, bottom]]) =>
  [([x]) => x - left, ([x]) => right - x,
    ([, y]) => y - top, ([, y]) => bottom - y].reduce(cut, polygon);

// Return the SVG path of the land inside a box. project: a result of fit().
export const landPath = (polygons, project, box) => polygons
  .map((polygon) => [box, WORLD.map(project)].reduce(clip, polygon.map(project)))
  .filter((polygon) => polygon.length > 0)
  .map((polygon) => `M${polygon.map(
    ([x, y]) => `${x.toFixed(1)},${y.toFixed(1)}`).join("L")}Z`).join("");
