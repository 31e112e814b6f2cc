// A month's statement, for an operator and for a port's owner alike. The page reads
// the same CSV that it offers as a file, so the two cannot differ.
import {el} from "../common/dom.js";
import {NC_, N_, say} from "../common/words.js";
import {MINUTE, clockOf, ownClock} from "./local.js";
import {createLoader} from "./port/loader.js";
import {errorText, field, message} from "./port/parts.js";
import {chargesOf, sumsOf} from "./statement/charges.js";
import {createDownloads, loadReport} from "./statement/downloads.js";
import {createLines} from "./statement/lines.js";
import {sumsShape} from "./statement/sums.js";
/** @import {Clock} from "./local.js" */
/** @import {Key} from "./keys.js" */
/** @import {Desk} from "./main.js" */
/** @import {Loader} from "./port/loader.js" */
/** @import {Side} from "./statement/charges.js" */
/** @import {Whose} from "./statement/downloads.js" */

/** @typedef {Awaited<ReturnType<typeof loadMonth>>} Month */

const PAUSE_MS = 5 * MINUTE; // a busy port's statement has megabytes

/**
 * @param {Key} key
 * @param {Whose & {month: string}} query
 * @param {Side} side
 */
async function loadMonth(key, query, side) {
  const at = Date.now();
  const charges = chargesOf(
    new TextDecoder().decode(await loadReport(key, "statement", query)),
  );
  return {
    at,
    charges,
    totals: sumsOf(charges),
    rows: sumsOf(charges, side),
    hasUnknown: charges.some(({payment}) => payment === "unknown"),
  };
}

/**
 * @param {Month} month
 * @param {Side} side
 * @param {Clock} clock
 */
const summaryShape = ({at, totals, rows, hasUnknown}, side, clock) =>
  el(
    "div",
    {key: "sums", id: "statement-sums", class: "stack"},
    totals.map((total) => sumsShape(total, rows, side)),
    hasUnknown
      ? message(
          "warn",
          say(
            "The sums leave out lines whose payment is unknown. See the statement.",
          ),
        )
      : totals.length === 0 &&
          el("p", {}, say("Nothing is charged in this month.")),
    el(
      "p",
      {class: "note"},
      say(
        "As of {0}. Open amounts are for reservations that have not ended.",
        clock.fullMoment(at - (at % MINUTE)),
      ),
    ),
    totals.some(({disputed}) => disputed > 0) &&
      message(
        "warn",
        say(
          "The records do not show who is at fault for a disputed line. The operator and the port settle it. " +
            "These lines come first.",
        ),
      ),
  );

/**
 * A statement has the slots of its month, so the next month has lines already.
 * @param {string} chosen
 * @param {(month: string) => void} onChoice
 */
function monthsShape(chosen, onChoice) {
  const now = new Date();
  const months = Array.from({length: 14}, (_, i) =>
    new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + 1 - i))
      .toISOString()
      .slice(0, 7),
  );
  return field(
    N_("Month"),
    el(
      "select",
      {onchange: ({target}) => onChoice(target.value)},
      months.map((month) =>
        el("option", {key: month, selected: month === chosen}, month),
      ),
    ),
  );
}

/**
 * @param {Desk} desk
 * @param {Whose} whose
 * @param {() => void} redraw
 */
export function createStatement(desk, whose, redraw) {
  const side = "port" in whose ? "operator_name" : "port";
  const clock = () => ("port" in whose ? clockOf(whose.port) : ownClock());
  /** @type {Loader<Month>} */
  const loader = createLoader(redraw, PAUSE_MS);
  const downloads = createDownloads(desk.party, whose, redraw);
  let linesShape = createLines(side, redraw);
  let chosen = "";

  /** @param {string} month */
  function show(month) {
    if (month !== chosen) linesShape = createLines(side, redraw);
    chosen = month;
    loader.stop();
    redraw();
  }

  /** @param {string} month */
  function monthShape(month) {
    const {data, error, isCurrent} = loader.get(month, () =>
      loadMonth(desk.party.key, {...whose, month}, side),
    );
    if (!isCurrent)
      return el("p", {class: "note"}, say("Adding up the month…"));
    if (error)
      return message("warn", say("There are no sums. {0}", errorText(error)));
    return [
      summaryShape(data, side, clock()),
      data.charges.length > 0 && linesShape(data.charges),
    ];
  }

  function shape() {
    const month = chosen || clock().date(Date.now()).slice(0, 7);
    return el(
      "div",
      {key: "statement", class: "statement stack"},
      el(
        "div",
        {class: "row"},
        monthsShape(month, show),
        el(
          "button",
          {id: "statement-show", onclick: () => show(chosen)},
          say(NC_("statement", "Update")),
        ),
        downloads.buttons(month),
      ),
      downloads.failure(),
      monthShape(month),
    );
  }

  return {shape, renew: loader.renew, stop: loader.stop};
}
