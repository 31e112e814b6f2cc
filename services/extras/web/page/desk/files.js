// Let the user choose a file, and give the user a file or a text to paste.
import {say} from "../common/words.js";
/** @import {Desk} from "./main.js" */

const KEPT_MS = 60000; // time for the browser to write a file

/**
 * Open the browser's file dialog. Only a handle can be read again after its file has
 * changed, so take() gets one if the browser can give it. Otherwise, the input gets a file.
 * @param {HTMLInputElement} input
 * @param {(handle: FileSystemFileHandle) => void} take
 */
export function chooseFile(input, take) {
  if (!("showOpenFilePicker" in window)) return input.click();
  /** @type {(options: object) => Promise<FileSystemFileHandle[]>} */ (
    window.showOpenFilePicker
  )({types: [{accept: {"text/csv": input.accept.split(",")}}]}).then(
    ([handle]) => take(handle),
    ({name}) => name === "AbortError" || input.click(),
  );
}

/**
 * @param {string} name
 * @param {Uint8Array<ArrayBuffer>} bytes
 */
export function saveFile(name, bytes) {
  const href = URL.createObjectURL(new Blob([bytes]));
  Object.assign(document.createElement("a"), {href, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(href), KEPT_MS);
}

/**
 * @param {Desk} desk
 * @param {string} text
 */
export const copyText = (desk, text) =>
  navigator.clipboard.writeText(text).then(
    () => desk.notify(() => say("Copied.")),
    () =>
      desk.notify(
        () =>
          say(
            "The browser has blocked the clipboard. Select the text, and copy it " +
              "by hand.",
          ),
        "warn",
      ),
  );
