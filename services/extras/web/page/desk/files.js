// Give the user a file, or a text to paste.
import {say} from "../common/words.js";
/** @import {Desk} from "./main.js" */

const KEPT_MS = 60000; // time for the browser to write a file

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
