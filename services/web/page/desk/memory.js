// Small texts that outlast a reload. storage: "localStorage" for all tabs, or
// "sessionStorage" for this one. A browser may refuse both: keys.js says so.

export function recall(storage, name) {
  try {
    return window[storage].getItem(name);
  } catch {
    return null;
  }
}

export function remember(storage, name, text) {
  try {
    window[storage].setItem(name, text);
  } catch {
    // The choice lasts until the page is closed.
  }
}
