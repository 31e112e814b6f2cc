// A month's sums by operator. They are added up from the port's statement.
import {el} from "../../common/dom.js";
import {operatorName} from "../../common/names.js";
import {NC_, number, say} from "../../common/words.js";
import {chargesOf, loadReport, sumsOf} from "../files.js";
import {MINUTE, clockOf} from "../local.js";
import {createLoader} from "./loader.js";
import {errorText, message} from "./parts.js";
/** @import {Sums} from "../files.js" */
/** @import {Loader} from "./loader.js" */

/** @typedef {{at: number, totals: Sums[], rows: Sums[], hasUnknown: boolean}} MonthSums */

const PAUSE_MS = 5 * MINUTE; // a busy port's statement has megabytes

/**
 * @param {string} port
 * @param {string} month
 * @returns {Promise<MonthSums>}
 */
async function loadSums(port, month) {
  const at = Date.now();
  const charges = chargesOf(await loadReport("statement", {port, month}));
  return {
    at,
    totals: sumsOf(charges),
    rows: sumsOf(charges, true).sort((a, b) =>
      a.operator.localeCompare(b.operator),
    ),
    hasUnknown: charges.some(({payment}) => payment === "unknown"),
  };
}

/** @param {Sums} sums */
const rowShape = ({operator, due, open, disputed}) =>
  el(
    "tr",
    {},
    el(
      "th",
      {scope: "row"},
      operator ? operatorName(operator) : say("All operators"),
    ),
    el("td", {}, number(due)),
    el("td", {}, number(open)),
    el("td", {class: disputed > 0 ? "disputed" : null}, number(disputed)),
  );

/**
 * Describe the table of one currency.
 * @param {Sums} total
 * @param {Sums[]} rows
 */
const tableShape = (total, rows) =>
  el(
    "table",
    {class: "table sums"},
    el(
      "thead",
      {},
      el(
        "tr",
        {},
        el("th", {scope: "col"}, say("Operator")),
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
      rows.filter(({currency}) => currency === total.currency).map(rowShape),
    ),
    el("tfoot", {}, rowShape(total)),
  );

/**
 * @param {string} port
 * @param {() => void} redraw
 */
export function createSums(port, redraw) {
  /** @type {Loader<MonthSums>} */
  const loader = createLoader(redraw, PAUSE_MS);

  /** @param {string} month */
  function content(month) {
    const {data, error, isCurrent} = loader.get(month, () =>
      loadSums(port, month),
    );
    if (!isCurrent)
      return el("p", {class: "note"}, say("Adding up the month…"));
    if (error)
      return message("warn", say("There are no sums. {0}", errorText(error)));

    return [
      data.totals.map((total) => tableShape(total, data.rows)),
      data.hasUnknown
        ? message(
            "warn",
            say(
              "The sums leave out lines whose payment is unknown. See the statement.",
            ),
          )
        : data.totals.length === 0 &&
          el("p", {}, say("Nothing is charged in this month.")),
      el(
        "p",
        {class: "note"},
        say(
          "As of {0}. Open amounts are for reservations that have not ended.",
          clockOf(port).time(data.at).slice(0, 5),
        ),
      ),
    ];
  }

  function reload() {
    loader.stop();
    redraw();
  }

  return {
    renew: loader.renew,
    stop: loader.stop,
    /** @param {string} month */
    shape: (month) =>
      el(
        "div",
        {id: "port-sums", class: "stack"},
        el("div", {class: "stack"}, content(month)),
        el("p", {}, el("button", {onclick: reload}, say("Update the sums"))),
      ),
  };
}
