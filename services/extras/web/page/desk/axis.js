// The geometry of a time line: its range, its marks, the lanes of its cards, and what
// lies outside its frame. Nothing here has a DOM, or reads the time.
import {HOUR, MINUTE} from "./local.js";
/** @import {Period} from "../common/api.js" */
/** @import {Clock} from "./local.js" */

const SPAN_MIN_MS = 2 * HOUR;
const MARK_PIXELS = 48; // the least distance of the axis' marks
const MARKS_MS = [5, 10, 15, 30, 60, 120, 180].map((n) => n * MINUTE);
const LABELLED_LANES_MAX = 3;
const CHIP_PIXELS = 44; // the least width of a card without its title
const GAP_PIXELS = 2;

/**
 * Return an axis around some times, in half hours. It does not begin before the
 * bounds, but can end after them.
 * @param {number[]} times
 * @param {Period} bounds
 * @returns {Period}
 */
export function rangeAround(times, bounds) {
  const step = HOUR / 2;
  /** @param {number} ms */
  const floor = (ms) => ms - ((ms - bounds.from) % step);
  const from = floor(Math.max(bounds.from, Math.min(...times) - 5 * MINUTE));
  const last = Math.min(bounds.until, Math.max(...times) + 10 * MINUTE);
  return {from, until: Math.max(from + SPAN_MIN_MS, floor(last) + step)};
}

/**
 * Return the moments of the axis' marks. They are round times on the port's clock, also
 * after a change of its offset.
 * @param {Pick<Clock, "offset">} clock
 * @param {Period} range
 * @param {number} pixels its width
 * @returns {number[]}
 */
export function marksOf({offset}, {from, until}, pixels) {
  const step =
    MARKS_MS.find((ms) => (pixels * ms) / (until - from) >= MARK_PIXELS) ??
    6 * HOUR;
  const [unit] = MARKS_MS;
  const marks = [];
  for (let at = Math.ceil(from / unit) * unit; at < until; at += unit)
    if ((at + offset(at) * MINUTE) % step === 0) marks.push(at);
  return marks;
}

/** @typedef {{left: number, width: number, lane: number}} Place */

/**
 * Put each box into the first lane that has room for it. A box that would pass the end
 * of the row moves to the left.
 * @param {{left: number, width: number}[]} boxes in order of their start
 * @param {number} pixels the width of the row
 */
function packed(boxes, pixels) {
  /** @type {number[]} */
  const ends = [];
  const places = boxes.map((box) => {
    const width = Math.min(box.width, pixels),
      left = Math.min(box.left, pixels - width);
    const free = ends.findIndex((end) => end + GAP_PIXELS <= left),
      lane = free < 0 ? ends.length : free;
    ends[lane] = left + width;
    return {left, width, lane};
  });
  return {places, lanes: ends.length};
}

/**
 * Return a place for each card of a row, so that no card covers another. If their titles
 * would need too many lanes, the row `isDense`, and its cards go without titles.
 * @param {{start: number, end: number, textPixels: number}[]} cards in order of start
 * @param {Period} range
 * @param {number} pixels its width
 * @returns {{places: Place[], lanes: number, isDense: boolean}}
 */
export function placeCards(cards, {from, until}, pixels) {
  /** @param {number} ms */
  const x = (ms) =>
    (pixels * (Math.min(Math.max(ms, from), until) - from)) / (until - from);
  /** @param {boolean} isDense */
  const place = (isDense) => ({
    isDense,
    ...packed(
      cards.map(({start, end, textPixels}) => ({
        left: x(start),
        width: Math.max(x(end) - x(start), isDense ? CHIP_PIXELS : textPixels),
      })),
      pixels,
    ),
  });
  const labelled = place(false);
  return labelled.lanes <= LABELLED_LANES_MAX ? labelled : place(true);
}

/** @typedef {{left: number, right: number, top: number, bottom: number}} Box */

/** @typedef {"earlier" | "later" | "above" | "below"} Side */

/**
 * Return the side of a frame on which a box lies, or null if enough of it is in view.
 * @param {Box} box
 * @param {Box} frame
 * @returns {Side | null}
 */
export function sideOf({left, right, top, bottom}, frame) {
  // A box that is wider than the frame is in view as long as a part of it is.
  const margin = Math.min(right - left, CHIP_PIXELS) / 2,
    middle = (top + bottom) / 2;
  if (right - margin < frame.left) return "earlier";
  if (left + margin > frame.right) return "later";
  if (middle < frame.top) return "above";
  return middle > frame.bottom ? "below" : null;
}
