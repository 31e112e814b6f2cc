// A month's sums: by port for an operator, and by operator for a port.
import {el} from "../../common/dom.js";
import {operatorName, portName} from "../../common/names.js";
import {NC_, number, say} from "../../common/words.js";
/** @import {Child} from "../../common/dom.js" */
/** @import {Side, Sums} from "./charges.js" */

/**
 * @param {Side} side
 * @param {string} name
 * @returns {string}
 */
export const partyName = (side, name) =>
  side === "port" ? portName(name) : operatorName(name);

/**
 * @param {string} title
 * @param {Sums} sums
 */
const rowShape = (title, {due, open, disputed}) =>
  el(
    "tr",
    {},
    el("th", {scope: "row"}, title),
    el("td", {}, number(due)),
    el("td", {}, number(open)),
    el("td", {class: disputed > 0 ? "disputed" : null}, number(disputed)),
  );

/**
 * Describe the table of one currency.
 * @param {Sums} total
 * @param {Sums[]} rows
 * @param {Side} side
 * @returns {Child}
 */
export const sumsShape = (total, rows, side) =>
  el(
    "table",
    {class: "table sums"},
    el(
      "thead",
      {},
      el(
        "tr",
        {},
        el(
          "th",
          {scope: "col"},
          side === "port" ? say("Port") : say("Operator"),
        ),
        [
          NC_("payment", "Due"),
          NC_("payment", "Open"),
          NC_("payment", "Disputed"),
        ].map((title) =>
          el("th", {scope: "col"}, say(title), el("small", {}, total.currency)),
        ),
      ),
    ),
    el(
      "tbody",
      {},
      rows
        .filter(({currency}) => currency === total.currency)
        .map((row) => rowShape(partyName(side, row.name), row)),
    ),
    el(
      "tfoot",
      {},
      rowShape(
        side === "port" ? say("All ports") : say("All operators"),
        total,
      ),
    ),
  );
