// Ask the browser never to evict the keys, and say if it has refused.
import {el} from "../common/dom.js";
import {say} from "../common/words.js";

/**
 * Return
 *   ask()     only once there is a key: Firefox passes the question to the user.
 *             The answer can change, as when the desk gets on the home screen
 *   shape()   the warning, if the browser has refused
 * @param {() => void} redraw
 */
export function createLasting(redraw) {
  let isDenied = false;

  async function ask() {
    isDenied = !(await navigator.storage?.persist?.().catch(() => false));
    redraw();
  }

  const shape = () =>
    isDenied &&
    el(
      "p",
      {key: "lasting", id: "lasting", class: "message warn"},
      say(
        "This browser may delete your key when it needs space, or after a week " +
          "without a visit. Add Perch to the home screen, and make your key there.",
      ),
    );

  return {ask, shape};
}
