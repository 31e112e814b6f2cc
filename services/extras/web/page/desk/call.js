// The links that call a port. A pilot needs them most when the connection is lost,
// so the browser keeps the number of each port whose link was drawn.
import {el} from "../common/dom.js";
import {dial, profileOf, shortName} from "../common/names.js";
import {say} from "../common/words.js";
import {recall, remember} from "./memory.js";
/** @import {Child} from "../common/dom.js" */

/**
 * Return a port's number, or "".
 * @param {string} port
 * @returns {string}
 */
function telephoneOf(port) {
  const name = "telephone " + port;
  const stored = recall("localStorage", name) ?? "";
  const profile = profileOf("port", port);
  // The ledger's numbers have no other characters.
  const present = profile
    ? (profile.telephone ?? "").replace(/[^\d+ -]/g, "").slice(0, 24)
    : stored;
  if (present !== stored) remember("localStorage", name, present);
  return present;
}

/**
 * Describe a link for each of these ports that has a number.
 * @param {string[]} ports
 * @returns {Child}
 */
export function callShape(ports) {
  const links = [...new Set(ports)]
    .map((port) => ({port, number: port && telephoneOf(port)}))
    .filter(({number}) => number)
    .map(({port, number}) =>
      el(
        "a",
        {key: port, class: "button", href: dial(number)},
        say("Call {0}:", shortName(profileOf("port", port) ?? {name: port})),
        " ",
        el("span", {}, number),
      ),
    );
  return links.length > 0 && el("span", {key: "call", class: "call"}, links);
}
