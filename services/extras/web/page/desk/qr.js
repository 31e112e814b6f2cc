// QR codes. The verifier makes their modules.
import {el} from "../common/dom.js";
/** @import {Child} from "../common/dom.js" */
/** @import {Verifier} from "../common/verifier.js" */

/**
 * The path of an SVG, in modules.
 * @typedef {{size: number, path: string}} QrPath
 */

const QUIET = 4; // white modules around a code
const PIXELS_MAX = 560;

/**
 * Throw if the text is too long for a code.
 * @param {Verifier} verifier
 * @param {string} text
 * @returns {QrPath}
 */
export function qrPath(verifier, text) {
  const {size, modules} = verifier.qrCode(text);
  const squares = Array.from(modules, (isBlack, i) =>
    isBlack
      ? `M${(i % size) + QUIET} ${Math.floor(i / size) + QUIET}h1v1h-1z`
      : "",
  );
  return {size: size + 2 * QUIET, path: squares.join("")};
}

/**
 * Each module gets the same whole number of the device's pixels.
 * @param {QrPath} path
 * @param {number} room
 * @param {string} label
 * @returns {Child}
 */
export function qrShape({size, path}, room, label) {
  const pixels = Math.floor(
    (Math.min(room, PIXELS_MAX) * devicePixelRatio) / size,
  );
  const width = (Math.max(pixels, 1) * size) / devicePixelRatio + "px";
  return el(
    "svg",
    {
      class: "qr",
      role: "img",
      "aria-label": label,
      style: {width, height: width},
      viewBox: `0 0 ${size} ${size}`,
    },
    el("path", {d: path}),
  );
}
