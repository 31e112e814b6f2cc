// The Stop buttons of a port, at the top edge of the window in every view.
//
// A second tap must hit the same button as the first. So nothing comes before the bar
// in the page, and no state changes the size of a button.
import {el, fill, set} from "../../common/dom.js";
import {NC_, say} from "../../common/words.js";
import {recall, remember} from "../memory.js";
import {canSign, oldNetworkText} from "../party.js";
/** @import {Desk} from "../main.js" */
/** @import {PortDay} from "../port.js" */
/** @import {createStops} from "./stops.js" */

/**
 * Return draw(day). The day is null until the server has answered.
 * @param {Desk} desk
 * @param {Pick<ReturnType<typeof createStops>, "stop" | "progressOf">} stops
 * @returns {(day: PortDay | null) => void}
 */
export function createStopBar(desk, {stop, progressOf}) {
  const bar = Object.assign(document.createElement("section"), {
    id: "port-stops",
  });
  // A stop needs only the pad's name, so the buttons do not wait for the server.
  const storedName = "pads " + desk.party.key.hex;
  let names = recall("localStorage", storedName) ?? "[]";

  /**
   * @param {string} pad "": all pads
   * @param {PortDay | null} day
   */
  function buttonShape(pad, day) {
    const isOwnStop =
      day &&
      !day.isStale &&
      day.port.pads
        .filter(({name}) => !pad || name === pad)
        .every((one) => one.stops.some(({key}) => key === desk.party.key.hex));
    const word = progressOf(pad)?.word || (isOwnStop && NC_("pad", "stopped"));
    return el(
      "button",
      {
        type: "button",
        key: pad,
        "data-task": pad ? "stop" : "stop-all",
        value: pad,
        class: isOwnStop ? "holds" : null,
        onclick: () => stop(pad),
      },
      pad ? say("Stop {0}", pad) : say("Stop all pads"),
      word && [" ", el("small", {}, say(word))],
    );
  }

  document.body.prepend(bar);
  new ResizeObserver(() =>
    set(document.documentElement, {
      style: {"--stops-height": bar.offsetHeight + "px"},
    }),
  ).observe(bar);

  return (day) => {
    const present = day && JSON.stringify(day.port.pads.map(({name}) => name));
    if (present && present !== names)
      remember("localStorage", storedName, (names = present));

    /** @type {string[]} */
    const pads = JSON.parse(names);
    set(bar, {
      "aria-label": say("Stop a pad"),
      hidden: !canSign(desk.party) || Boolean(oldNetworkText(desk.party)),
    });
    fill(
      bar,
      (pads.length === 1 ? pads : ["", ...pads]).map((pad) =>
        buttonShape(pad, day),
      ),
    );
  };
}
