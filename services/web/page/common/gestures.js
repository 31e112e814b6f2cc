// Moves a picture with the mouse, with fingers and with keys.
/** @import {Point} from "./geometry.js" */

const CLICK = 6; // pixels; a pointer that moves less has clicked
const STEP = 80; // pixels for an arrow key
const WHEEL = 300; // pixels of a wheel that double the size
const LINE = 30; // pixels, if a wheel counts lines

/** @type {Record<string, Point>} */
const ARROWS = {
  ArrowLeft: [STEP, 0],
  ArrowRight: [-STEP, 0],
  ArrowUp: [0, STEP],
  ArrowDown: [0, -STEP],
};
/** @type {Record<string, number>} */
const FACTORS = {"+": 2, "=": 2, "-": 0.5};

/**
 * Return {at: the middle of some pixels, spread: their distance from it}.
 * @param {Point[]} pixels
 */
function grip(pixels) {
  const at = [0, 1].map(
    (axis) =>
      pixels.reduce((sum, pixel) => sum + pixel[axis], 0) / pixels.length,
  );
  return {
    at,
    spread: pixels.reduce(
      (sum, [x, y]) => sum + Math.hypot(x - at[0], y - at[1]),
      0,
    ),
  };
}

/**
 * move(from, to, factor): show at the pixel `to` what is at `from`, and enlarge
 * it. home(): show everything. Both are called only while isOn() is true.
 * @param {SVGSVGElement} element
 * @param {{isOn: () => boolean, move: (from: Point, to: Point, factor: number)
 *   => void, home: () => void}} options
 */
export function watchGestures(element, {isOn, move, home}) {
  /** @type {Map<number, Point>} */
  const pointers = new Map(); // pixels by id
  let travelled = 0;

  /** @param {MouseEvent} event */
  function pixelOf({clientX, clientY}) {
    const {left, top} = element.getBoundingClientRect();
    return [clientX - left, clientY - top];
  }

  /**
   * @template {keyof SVGElementEventMap} Type
   * @param {Type} type
   * @param {(event: SVGElementEventMap[Type]) => void} take
   */
  const on = (type, take) =>
    element.addEventListener(type, (event) => isOn() && take(event), {
      passive: false,
    });

  on("pointerdown", (event) => {
    if (event.isPrimary) {
      pointers.clear();
      travelled = 0;
    }
    if (event.button === 0) pointers.set(event.pointerId, pixelOf(event));
  });

  on("pointermove", (event) => {
    if (!pointers.has(event.pointerId)) return;
    const before = grip([...pointers.values()]);
    pointers.set(event.pointerId, pixelOf(event));
    const {at, spread} = grip([...pointers.values()]);

    travelled += Math.hypot(at[0] - before.at[0], at[1] - before.at[1]);
    if (travelled < CLICK && pointers.size === 1) return;
    element.setPointerCapture(event.pointerId); // so the release is no click
    move(before.at, at, before.spread > 0 ? spread / before.spread : 1);
  });

  for (const type of /** @type {const} */ (["pointerup", "pointercancel"]))
    addEventListener(type, (event) => pointers.delete(event.pointerId));

  on("wheel", (event) => {
    const pixels = event.deltaY * (event.deltaMode === 0 ? 1 : LINE);
    event.preventDefault();
    move(pixelOf(event), pixelOf(event), 2 ** (-pixels / WHEEL));
  });

  on("keydown", (event) => {
    const {key, ctrlKey, altKey, metaKey} = event;
    const {width, height} = element.getBoundingClientRect();
    const middle = [width / 2, height / 2];

    if (ctrlKey || altKey || metaKey) return;
    if (key in ARROWS)
      move(
        middle,
        middle.map((value, axis) => value + ARROWS[key][axis]),
        1,
      );
    else if (key in FACTORS) move(middle, middle, FACTORS[key]);
    else if (key === "0" || key === "Home") home();
    else return;
    event.preventDefault();
    event.stopPropagation(); // the time line has the arrows, too
  });
}
