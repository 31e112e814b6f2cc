// Ask the browser never to evict the keys, and say if it has refused.
import {el, fill} from "../common/dom.js";
import {say} from "../common/words.js";

/**
 * Return show(isShown), which asks again and draws the warning. A browser can
 * change its answer, for example when the desk gets on the home screen.
 * @param {HTMLElement} root
 * @returns {(isShown: boolean) => void}
 */
export function createLasting(root) {
  let isDenied = false;

  const draw = () =>
    fill(
      root,
      isDenied &&
        el(
          "p",
          {class: "message warn"},
          say(
            "This browser has denied persistent storage. It may delete your keys " +
              "when it needs space, or after a week without a visit. Add the desk " +
              "to the home screen, and make your key there.",
          ),
        ),
    );

  return async (isShown) => {
    root.hidden = !isShown;
    if (!isShown) return;
    isDenied = !(await navigator.storage?.persist?.().catch(() => false));
    draw();
  };
}
