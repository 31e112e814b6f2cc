// The arithmetic of the pictures: a time axis, and the map's labels.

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

/** @typedef {{width: number, height: number}} Size */

/** @typedef {Size & {middle: Point}} Area */

/**
 * reach: the pixels that a label may move away from its point.
 * @typedef {{picture: Size, taken: Area[], reach: number}} Room
 */

const GAP = 2; // pixels between two areas
const NEAREST = 9; // pixels between a point and its label
const FURTHER = 14; // pixels from one try to the next
const SHIFTS_MAX = 20; // times that a mark moves along its way by GAP
const DIRECTIONS = [
  [1, 0],
  [-1, 0],
  [0, 1],
  [0, -1],
  [1, 1],
  [-1, 1],
  [1, -1],
  [-1, -1],
];

/**
 * @param {Area} a
 * @param {Area} b
 */
const overlap = (a, b) =>
  Math.abs(a.middle[0] - b.middle[0]) < (a.width + b.width) / 2 + GAP &&
  Math.abs(a.middle[1] - b.middle[1]) < (a.height + b.height) / 2 + GAP;

/**
 * Return the nearest free area of a picture for a point's label, or null. The
 * side away from the picture's middle is preferred: the routes are inside.
 * @param {Point} point
 * @param {Size} label
 * @param {Room} room
 * @returns {Area | null}
 */
export function placeLabel(point, label, {picture, taken, reach}) {
  const half = [label.width / 2, label.height / 2];
  const end = [picture.width, picture.height];
  const isVisible = point.every((at, axis) => at >= 0 && at <= end[axis]);
  if (!isVisible || label.width + 2 * GAP > picture.width) return null;

  /** @param {number[]} direction */
  const outwards = ([x, y]) =>
    (x * (point[0] - end[0] / 2) + y * (point[1] - end[1] / 2)) /
    (x && y ? 3 : 1);
  const directions = [...DIRECTIONS].sort((a, b) => outwards(b) - outwards(a));

  for (let away = NEAREST; away <= NEAREST + reach; away += FURTHER) {
    for (const direction of directions) {
      const middle = point.map((at, axis) => {
        const wanted = at + direction[axis] * (away + half[axis]);
        const edge = half[axis] + GAP;
        return Math.max(edge, Math.min(end[axis] - edge, wanted));
      });
      const area = {...label, middle};
      if (!taken.some((other) => overlap(area, other))) return area;
    }
  }
  return null;
}

/**
 * Return the point after a part of a way, or the nearest one on that way at which a
 * mark covers nothing.
 * @param {Point[]} way its two ends
 * @param {number} part from 0 to 1
 * @param {Size} mark
 * @param {Room} room
 * @returns {Point}
 */
export function placeOnWay([from, to], part, mark, {taken}) {
  const step =
    GAP / Math.max(GAP, Math.hypot(to[0] - from[0], to[1] - from[1]));
  const first = Math.max(0, Math.min(1, part));
  /** @param {number} done */
  const pointAt = (done) => from.map((at, axis) => at + done * (to[axis] - at));

  for (let i = 0; i <= SHIFTS_MAX; i++) {
    const free = [first - i * step, first + i * step]
      .filter((done) => done >= 0 && done <= 1)
      .map(pointAt)
      .find((middle) => !taken.some((one) => overlap({...mark, middle}, one)));
    if (free) return free;
  }
  return pointAt(first);
}
