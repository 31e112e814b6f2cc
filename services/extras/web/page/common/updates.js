// The page's side of ../service_worker.js: install it, and offer its updates.
//
// Only the user's click reloads a page. A browser refuses the worker without a
// trusted certificate, and in some private windows: the page then works online.
import {el, fill} from "./dom.js";
import {say} from "./words.js";

const CHECK_MS = 3600000; // between two looks for a new version
const AGAIN_MS = 30000; // after a failure

/**
 * Return a function that draws the offer again.
 * @param {HTMLElement} root gets the offer
 * @param {URL} top the address of the server's first page
 * @param {() => boolean} [isBusy] the user must not be interrupted now
 * @returns {() => void}
 */
export function offerUpdates(root, top, isBusy = () => false) {
  const workers = navigator.serviceWorker;
  // The server's policy admits one maker of this name. It makes a single address.
  /** @type {{createScriptURL: (name: string) => string}} */
  const rules = {createScriptURL: () => new URL("service_worker.js", top).href};
  const scripts =
    window.trustedTypes?.createPolicy("service-worker", rules) ?? rules;
  /** @type {ServiceWorkerRegistration | undefined} */
  let registration;
  let isReady = false,
    hasOtherTabs = false;
  let timer = 0;

  function draw() {
    fill(
      root,
      isReady &&
        !isBusy() &&
        el(
          "p",
          {class: "update"},
          hasOtherTabs
            ? say("Close the other tabs of this site first.")
            : say("An update is ready."),
          el("button", {onclick: update}, say("Update now")),
        ),
    );
  }

  function update() {
    const reload = () => (isBusy() ? draw() : location.reload());
    const {waiting} = registration;
    if (!waiting) return reload(); // the new worker has taken over already

    const {port1, port2} = new MessageChannel();
    port1.onmessage = ({data: takesOver}) => {
      hasOtherTabs = !takesOver;
      if (takesOver) whenActive(waiting, reload);
      draw();
    };
    waiting.postMessage("take over", [port2]);
  }

  /** @param {number} ms */
  function checkIn(ms) {
    clearTimeout(timer);
    timer = setTimeout(check, ms);
  }

  /** @param {ServiceWorker | null} next */
  function follow(next) {
    if (!next) return;
    const isUpdate = registration.active !== null;
    next.onstatechange = () => {
      if (next.state === "redundant") checkIn(AGAIN_MS);
      isReady ||= isUpdate && next.state === "installed";
      draw();
    };
  }

  async function check() {
    checkIn(CHECK_MS);
    try {
      const isFirst = !registration; // the browser looks at each page load
      // In Chromium, register() would bring back a worker that has retired.
      const found = await (workers.controller
        ? workers.getRegistration()
        : workers.register(scripts.createScriptURL("")));
      if (!found) return;
      registration = found;
      registration.onupdatefound = () => follow(registration.installing);
      follow(registration.installing);
      isReady ||= Boolean(registration.active && registration.waiting);
      draw();
      if (!isFirst) await registration.update();
    } catch (error) {
      if (error.name !== "SecurityError") checkIn(AGAIN_MS);
    }
  }

  if (workers) {
    addEventListener("online", check);
    check();
  }
  return draw;
}

/**
 * @param {ServiceWorker} worker
 * @param {() => void} action
 */
function whenActive(worker, action) {
  const look = () => worker.state === "activated" && action();
  worker.addEventListener("statechange", look);
  look();
}
