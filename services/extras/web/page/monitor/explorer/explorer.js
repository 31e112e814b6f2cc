// The explorer: the search field, and the sheet that shows the place in the
// page's address. The browser's history is its only memory.
import {wait} from "../../common/api.js";
import {el, fill} from "../../common/dom.js";
import {say} from "../../common/words.js";
import {homeAddress, tabState} from "../demo.js";
import {open} from "../sheet.js";
import {addressOf, placeOf, placeOfText} from "./address.js";
import {parseQuery} from "./query.js";
import {loadView, titleOf} from "./views.js";
/** @import {NetworkState} from "../../common/model.js" */
/** @import {Refusals} from "../sheet.js" */
/** @import {Place} from "./address.js" */
/** @import {View} from "./views.js" */

const FIRST_MS = 250; // the evaluator is often a moment behind the wallet
const AGAIN_MS = 2000; // the pause between two loads doubles up to this

/**
 * onPlace(place) is called for each place that is shown. Return
 *   go(place): show a place, as a link does
 *   start(): show the place of the address, once the state has the network
 *   draw(): draw the sheet again
 * @param {HTMLElement} form
 * @param {NetworkState} state the present one
 * @param {Refusals} refusals
 * @param {(place: Place) => void} onPlace
 */
export function createExplorer(form, state, refusals, onPlace) {
  const input = form.querySelector("input");
  const dialog = /** @type {HTMLDialogElement} */ (
    document.querySelector("#sheet")
  );
  let draw = () => {};
  let hasStarted = false;

  /**
   * Load and draw a place until another sheet replaces it, or it is closed.
   * @param {Place} place
   */
  async function show(place) {
    open("", el("p", {role: "status"}), el("div", {class: "explorer"}));
    const [, message, body] = dialog.children;
    const title = dialog.querySelector("h2");
    const isShown = () => dialog.open && body.isConnected;

    /** @param {View} view */
    function showView(view) {
      if (!isShown()) return;
      draw = () => {
        fill(title, view.title?.() ?? titleOf(place));
        fill(message, view.message?.());
        fill(body, view.content?.());
      };
      draw();
    }

    showView({message: () => say("Loading…")});
    // People press Enter after a paste, so Close must not have the focus.
    title.tabIndex = -1;
    title.focus();
    onPlace(place);

    // A later preview would replace the whole view by a part of it.
    let preview = showView;
    for (let ms = FIRST_MS; isShown(); ms = Math.min(2 * ms, AGAIN_MS)) {
      const view = await loadView(place, {state, refusals, preview});
      preview = () => {};

      if (view.redirect && isShown()) {
        history.replaceState(tabState, "", addressOf(view.redirect));
        return followAddress();
      }
      showView(view);
      if (!view.canChange) return;
      do await wait(ms);
      while (document.hidden && isShown());
    }
  }

  function followAddress() {
    const place = placeOf(location.search);
    if (place) show(place);
    else dialog.close();
  }

  /** @param {Place} place */
  function go(place) {
    history.pushState(tabState, "", addressOf(place));
    followAddress();
  }

  function submit() {
    const place = placeOfText(input.value);
    input.select(); // the next paste replaces the text
    if (place) go(place);
  }

  form.onsubmit = (event) => {
    event.preventDefault();
    submit();
  };
  input.addEventListener("input", (event) => {
    const {id, hash} = parseQuery(input.value);
    const {inputType} = /** @type {InputEvent} */ (event);
    if ((id || hash) && /^insertFrom(Paste|Drop)/.test(inputType)) submit();
  });

  document.addEventListener("click", (event) => {
    const {ctrlKey, metaKey, shiftKey, altKey} = event;
    const target = /** @type {Element} */ (event.target);
    const address = target.closest("a[href^='?']")?.getAttribute("href");
    if (!address || ctrlKey || metaKey || shiftKey || altKey) return;
    event.preventDefault();
    go(placeOf(address));
  });
  addEventListener("popstate", followAddress);
  dialog.addEventListener("close", () => {
    if (!dialog.open && placeOf(location.search))
      history.pushState(tabState, "", homeAddress);
  });

  function start() {
    if (!hasStarted && placeOf(location.search)) followAddress();
    hasStarted = true;
  }

  return {go, start, draw: () => dialog.open && draw()};
}
