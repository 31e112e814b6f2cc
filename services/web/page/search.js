// The search for ports. A network whose ports are all shown has none.
import {set} from "./dom.js";
import {PORTS_SHOWN} from "./view.js";
import {number, say} from "./words.js";

// look({prefix, skip}): show other ports. Return a function that draws a state.
export function createSearch(root, look) {
  const input = root.querySelector("input");
  const output = root.querySelector("output");
  const [back, forward] = root.querySelectorAll("button");

  input.oninput = () => look({prefix: input.value.trim(), skip: 0});

  // A disabled button would lose the focus.
  const turn = (button, search, isPossible) => set(button, {
    "aria-disabled": !isPossible, onclick: () => isPossible && look(search)});

  return function draw({ports, view: {prefix, skip, found, total}}) {
    const text = found === 0 ? say("none_found", number(total))
      : say("ports_found", number(skip + 1), number(skip + ports.length),
        number(found));

    root.hidden = total <= PORTS_SHOWN && prefix === "";
    if (output.textContent !== text) // a screen reader says each change
      output.textContent = text;
    turn(back, {prefix, skip: skip - PORTS_SHOWN}, skip > 0);
    turn(forward, {prefix, skip: skip + PORTS_SHOWN},
      skip + ports.length < found);
  };
}
