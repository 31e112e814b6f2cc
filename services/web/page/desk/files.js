// Give the user a file, or a text to paste.
import {say} from "../words.js";

const KEPT_MS = 60000; // time for the browser to write a file

export function saveFile(name, bytes) {
  const href = URL.createObjectURL(new Blob([bytes]));
  Object.assign(document.createElement("a"), {href, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(href), KEPT_MS);
}

export const copyText = (desk, text) => navigator.clipboard.writeText(text).then(
  () => desk.notify(say("desk_copied")), () => desk.notify(say("desk_not_copied"), "warn"));
