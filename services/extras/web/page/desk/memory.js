// Small texts that outlast a reload. storage: "localStorage" for all tabs, or
// "sessionStorage" for this one. A browser may refuse both: keys.js says so.

/** @type {Map<string, string>} */
const unsaved = new Map(); // these last until the page is closed

/**
 * @param {"localStorage" | "sessionStorage"} storage
 * @param {string} name
 * @returns {string | null}
 */
export function recall(storage, name) {
  try {
    return unsaved.get(storage + name) ?? window[storage].getItem(name);
  } catch {
    return null;
  }
}

/**
 * @param {"localStorage" | "sessionStorage"} storage
 * @param {string} name
 * @param {string} text
 */
export function remember(storage, name, text) {
  try {
    window[storage].setItem(name, text);
    unsaved.delete(storage + name);
  } catch {
    unsaved.set(storage + name, text);
  }
}
