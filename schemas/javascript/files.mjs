// Write files so that a crash leaves all of the new content, or none.
import {randomBytes} from "node:crypto";
import * as fs from "node:fs";
import {basename, dirname} from "node:path";

/**
 * Without `replace`, a file stays that another process wrote.
 * @param {string} path
 * @param {Uint8Array} data
 * @param {{replace: boolean}} options
 */
export function writeDurably(path, data, {replace}) {
  // The leading dot keeps a pattern like NAME* from matching it.
  const name = `.${basename(path)}.${randomBytes(4).toString("hex")}`;
  // join() would drop "link/..", and so name another folder.
  const written = `${dirname(path)}/${name}`;
  try {
    fs.writeFileSync(written, data);
    sync(written);
    if (replace || !link(written, path)) fs.renameSync(written, path);
  } finally {
    fs.rmSync(written, {force: true});
  }
  sync(dirname(path));
}

/**
 * Return false if the file system has no links, and the path is free.
 * @param {string} written
 * @param {string} path
 */
function link(written, path) {
  try {
    fs.linkSync(written, path);
    return true;
  } catch {
    return fs.existsSync(path);
  }
}

/**
 * Wait until the disk has a file or a folder.
 * @param {string} path
 */
function sync(path) {
  const file = fs.openSync(path, "r");
  try {
    fs.fsyncSync(file);
  } finally {
    fs.closeSync(file);
  }
}
