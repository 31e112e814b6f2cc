// The service worker: it stores one whole version of the pages, and answers for
// their files from that copy. It never answers a request of the API.
//
// perch-web puts VERSION and FILES before this text (api/page.c). So any change
// of a file changes this script, and the browser installs it beside the old one.
// The new worker takes over when all tabs are closed, or when the only tab asks.
/* global VERSION, FILES */

const PREFIX = "perch-";
const CACHE = PREFIX + VERSION;
const LANES = 2; // a browser has six connections, and the open desk needs some
const TRIES = 3;
const TIMEOUT_MS = 120000; // for one file

const worker = /** @type {ServiceWorkerScope} */ (
  /** @type {unknown} */ (self)
);
// The SHA-256 of each file, by its address.
const hashes = new Map(
  Object.entries(FILES).map(([path, hash]) => [
    new URL(path, location.href).href,
    hash,
  ]),
);

/** @param {string} hex */
const base64 = (hex) =>
  btoa(hex.replace(/../g, (two) => String.fromCharCode(parseInt(two, 16))));

/**
 * The browser refuses other bytes than those of this version.
 * @param {Cache} cache
 * @param {string} address
 */
async function store(cache, address) {
  const integrity = "sha256-" + base64(hashes.get(address));
  for (let tries = 1; !(await cache.match(address)); tries++) {
    try {
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      await cache.put(address, await fetch(address, {integrity, signal}));
    } catch (error) {
      if (tries === TRIES) throw error;
    }
  }
}

// If a file fails, this worker never answers. The next one keeps the others.
async function install() {
  const cache = await caches.open(CACHE);
  const left = [...hashes.keys()];
  const lane = async () => {
    while (left.length > 0) await store(cache, left.pop());
  };
  await Promise.all(Array.from({length: LANES}, lane));
}

// The names are in order of age. A newer one belongs to a worker that installs.
async function dropOlderVersions() {
  const names = await caches.keys();
  for (const name of names.slice(0, Math.max(names.indexOf(CACHE), 0))) {
    if (name.startsWith(PREFIX)) await caches.delete(name);
  }
}

/**
 * If the copy is gone, the server answers, and the next page installs a worker.
 * @param {Request} request
 * @param {string} address
 */
async function answer(request, address) {
  const stored = await caches
    .match(address, {cacheName: CACHE})
    .catch(() => {});
  if (stored) return stored;
  worker.registration.unregister();
  return fetch(request);
}

/**
 * Another tab would get the files of this version for its older scripts.
 * @param {MessagePort} reply gets whether this worker takes over
 */
async function takeOver(reply) {
  const tabs = await worker.clients.matchAll({includeUncontrolled: true});
  reply.postMessage(tabs.length <= 1);
  if (tabs.length <= 1) await worker.skipWaiting();
}

worker.oninstall = (event) => {
  // In Chromium, a request that wakes the old worker can delay an update by
  // minutes. So those of the API pass it by.
  const urlPattern = {pathname: new URL("api/*", location.href).pathname};
  event.addRoutes?.({condition: {urlPattern}, source: "network"});
  event.waitUntil(install());
};
worker.onactivate = (event) => event.waitUntil(dropOlderVersions());
worker.onmessage = (event) => event.waitUntil(takeOver(event.ports[0]));
worker.onfetch = (event) => {
  const {origin, pathname} = new URL(event.request.url);
  const address = origin + pathname.replace(/\/index\.html$/, "/");
  if (event.request.method !== "GET" || !hashes.has(address)) return;
  event.respondWith(answer(event.request, address));
};
