// Small texts that outlast a reload. storage: "localStorage" for all tabs, or
// "sessionStorage" for this one. A browser may refuse both: keys.js says so.

const unsaved = new Map(); // these last until the page is closed

export function recall(storage, name) {
  try {
    return unsaved.get(storage + name) ?? window[storage].getItem(name);
  } catch {
    return null;
  }
}

export function remember(storage, name, text) {
  try {
    window[storage].setItem(name, text);
    unsaved.delete(storage + name);
  } catch {
    unsaved.set(storage + name, text);
  }
}
