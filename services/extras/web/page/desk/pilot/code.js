// A clearance as a QR code, a text and a file.
import {classes, el} from "../../common/dom.js";
import {say} from "../../common/words.js";
import {copyText, saveFile} from "../files.js";
import {qrPath, qrShape} from "../qr.js";
import {unhex} from "../wire.js";
/** @import {Child} from "../../common/dom.js" */
/** @import {Scene} from "../pilot.js" */
/** @import {QrPath} from "../qr.js" */
/** @import {Code} from "../requests.js" */

const REMARK_MS = 4000; // so long does the result of copying stay
const QR_PIXELS_MIN = 200; // rather than a smaller code, a phone scrolls
const PHONE_PIXELS = 700; // pilot.css has another layout below this width
// The room for the code's label and buttons, beside it or below it.
const BESIDE_PIXELS = 96;
const BELOW_PIXELS = 100;
const GAPS_PIXELS = 12; // above and below the code

/** @type {{file?: string, path?: QrPath, problem?: Error}} */
let drawn = {}; // the last QR code; it has no path if the file is too large

/**
 * Return the width for a code that fits the rest of the screen.
 * @param {HTMLElement} root
 */
function qrRoom(root) {
  const above = root.querySelector(".controls");
  const calls = root.querySelector(":scope > .call")?.clientHeight ?? 0;
  const warning = root.querySelector("#destination")?.clientHeight ?? 0;
  const bar = root.querySelector("div.urgent")?.clientHeight ?? 0;
  if (!above) return QR_PIXELS_MIN;
  const {clientWidth, clientHeight} = document.documentElement;
  const {width, top, bottom} = above.getBoundingClientRect();
  if (clientWidth >= PHONE_PIXELS) {
    const beside = clientHeight - top - scrollY - BELOW_PIXELS;
    return Math.max(Math.min(width, beside), QR_PIXELS_MIN);
  }

  const height =
    clientHeight - bottom - scrollY - calls - warning - bar - GAPS_PIXELS;
  return Math.max(
    Math.min(width, height - BELOW_PIXELS),
    Math.min(width - BESIDE_PIXELS, height),
    QR_PIXELS_MIN,
  );
}

/**
 * @param {Scene} scene
 * @param {Code} code
 * @returns {Child}
 */
export function codeShape({root, desk, visit, verifier, phase}, code) {
  const isConfirmed = phase.phase === "cleared";
  if (drawn.file !== code.file) {
    drawn = {file: code.file};
    try {
      drawn.path = qrPath(verifier, verifier.clearanceText(unhex(code.file)));
    } catch (error) {
      drawn.problem = error;
    }
  }
  const {text, isBad, at} = visit.remark ?? {};
  const remark = !isBad && performance.now() - at < REMARK_MS && text();
  const name = `${code.aircraft}-${code.port}-${code.height}.clearance`;
  return el(
    "div",
    {key: "code", class: classes("code", !isConfirmed && "unconfirmed")},
    drawn.path &&
      qrShape(drawn.path, qrRoom(root), say("The clearance as a QR code")),
    el(
      "p",
      {key: "tools", class: "choice"},
      !isConfirmed &&
        el("b", {key: "mark", id: "unconfirmed"}, say("Not confirmed")),
      el(
        "button",
        {
          id: "copy",
          onclick: () =>
            copyText(desk, verifier.clearanceText(unhex(code.file))),
        },
        say("Copy as text"),
      ),
      el(
        "button",
        {id: "save", onclick: () => saveFile(name, unhex(code.file))},
        say("Save the file"),
      ),
      el(
        "a",
        {class: "button", href: "../check", target: "_blank"},
        say("Open the checker"),
      ),
      el(
        "small",
        {id: "remark", role: "status"},
        remark || drawn.problem?.message,
      ),
    ),
  );
}
