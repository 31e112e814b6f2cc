// The search for ports. A network whose ports are all shown has none.
import {cutSearch} from "./api.js";
import {set} from "./dom.js";
import {PORTS_SHOWN, isLarge} from "./view.js";
import {N_, number, say} from "./words.js";
/** @import {Port} from "#openapi" */
/** @import {ViewState} from "./model.js" */
/** @import {Search} from "./view.js" */

// This ignores case, width, accents, strokes, and the kind and size of kana.
const collator = new Intl.Collator("en", {
  sensitivity: "base",
  ignorePunctuation: true,
});

/**
 * Return true if a name has the word, for lists that the server cannot search.
 * @param {string} name
 * @param {string} word
 * @returns {boolean}
 */
export function hasWord(name, word) {
  // The loop misses a letter of two code units, and a Thai vowel that sorts later.
  if (name.toLowerCase().includes(word)) return true;

  for (let from = 0; from < name.length; from++) {
    let order = -1;
    for (let to = from + 1; to <= name.length && order < 0; to++)
      order = collator.compare(name.slice(from, to), word);
    if (order === 0) return true;
  }
  return false;
}

/**
 * look(search): show other ports, as in view.js. Return
 *   draw(state)
 *   clear(): empty the field, because the viewer looks at the map now
 * @param {HTMLElement} root
 * @param {(search: Search) => void} look
 * @param {HTMLInputElement} [input] the field, if it is outside `root`
 */
export function createSearch(root, look, input = root.querySelector("input")) {
  const output = root.querySelector("output");
  const [back, forward] = root.querySelectorAll("button");

  input.oninput = () => look({search: cutSearch(input.value.trim())});

  /**
   * A disabled button would lose the focus.
   * @param {HTMLElement} button
   * @param {Search} search
   * @param {boolean} isPossible
   */
  const turn = (button, search, isPossible) =>
    set(button, {
      "aria-disabled": !isPossible,
      onclick: () => isPossible && look(search),
    });

  /**
   * @param {{ports: Port[], view: Pick<ViewState, "search" | "found" |
   *   "total">}} state
   */
  function draw(state) {
    const {search, found, total} = state.view;
    const skip = search.skip ?? 0,
      end = skip + state.ports.length;
    const text =
      found === 0
        ? say("None of {0} ports", number(total))
        : say(
            search.box
              ? N_("Ports {0}–{1} of {2} on the map")
              : N_("Ports {0}–{1} of {2}"),
            number(skip + 1),
            number(end),
            number(found),
          );

    root.hidden = !isLarge(state) && !search.search;
    if (output.textContent !== text)
      // a screen reader says each change
      output.textContent = text;
    turn(back, {...search, skip: skip - PORTS_SHOWN}, skip > 0);
    turn(forward, {...search, skip: skip + PORTS_SHOWN}, end < found);
  }

  function clear() {
    input.value = "";
  }

  return {draw, clear};
}
