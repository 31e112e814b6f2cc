// Give the user a file, or a text to paste.
import {loadBytes, queryText} from "../common/api.js";
import {el} from "../common/dom.js";
import {say} from "../common/words.js";
import {amount, clockOf} from "./local.js";
import {errorText} from "./signing.js";
/** @import {Failure} from "../common/api.js" */
/** @import {Child} from "../common/dom.js" */
/** @import {Desk} from "./main.js" */

/**
 * @typedef {{operator: string, payment: string, price: number, currency:
 *   string}} Charge
 */

/**
 * @typedef {{operator: string, currency: string, due: number, open: number,
 *   disputed: number}} Sums
 */

/** @typedef {{month?: string, partial?: number}} FileQuery */

const KEPT_MS = 60000; // time for the browser to write a file
const SAVE_MS = 60000; // time for the server to make one

/**
 * @param {string} name
 * @param {Uint8Array<ArrayBuffer>} bytes
 */
export function saveFile(name, bytes) {
  const href = URL.createObjectURL(new Blob([bytes]));
  Object.assign(document.createElement("a"), {href, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(href), KEPT_MS);
}

/**
 * @param {Desk} desk
 * @param {string} text
 */
export const copyText = (desk, text) =>
  navigator.clipboard.writeText(text).then(
    () => desk.notify(say("Copied.")),
    () =>
      desk.notify(
        say(
          "The browser has blocked the clipboard. Select the text, and copy it " +
            "by hand.",
        ),
        "warn",
      ),
  );

/**
 * @param {string} name "statement" or "flight-log"
 * @param {object} query
 * @returns {Promise<Uint8Array<ArrayBuffer>>}
 */
export const loadReport = (name, query) =>
  loadBytes(`${name}.csv?${queryText(query)}`, {}, SAVE_MS);

/**
 * Read a statement. Its cells have only names, words and numbers, so none is
 * quoted. An apostrophe guards a name that begins with a hyphen.
 * @param {Uint8Array} bytes
 * @returns {Charge[]}
 */
export function chargesOf(bytes) {
  const [header, ...lines] = new TextDecoder()
    .decode(bytes)
    .trimEnd()
    .split("\r\n");
  const columns = ["operator_name", "payment", "price", "currency"].map(
    (name) => header.split(",").indexOf(name),
  );
  return lines.map((line) => {
    const cells = line.split(/,'?/);
    const [operator, payment, price, currency] = columns.map((i) => cells[i]);
    return {operator, payment, price: Number(price), currency};
  });
}

/**
 * Return the sums for each currency, or for each operator and currency.
 * @param {Charge[]} charges
 * @param {boolean} [isByOperator]
 * @returns {Sums[]}
 */
export function sumsOf(charges, isByOperator) {
  const sums = new Map();
  for (const {operator: name, payment, price, currency} of charges) {
    if (!["due", "open", "disputed"].includes(payment)) continue;
    const operator = isByOperator ? name : "";
    const key = `${operator} ${currency}`;
    if (!sums.has(key))
      sums.set(key, {operator, currency, due: 0, open: 0, disputed: 0});
    sums.get(key)[payment] += price;
  }
  return [...sums.values()];
}

/** @param {{name: string, sums: Sums[]}} statement */
const sumsShape = ({name, sums}) =>
  sums.map(({currency, due, open, disputed}) =>
    el(
      "p",
      {class: disputed > 0 ? "message warn" : "message"},
      say(
        "{0}: {1} due, {2} open, {3} disputed.",
        name,
        ...[due, open, disputed].map((sum) => amount(sum, currency)),
      ),
      disputed > 0 &&
        " " +
          say(
            "The operator and the port settle disputed lines. The file has their " +
              "evidence.",
          ),
    ),
  );

/**
 * Return a function that describes the buttons for a statement and a flight
 * log.
 * @param {Desk} desk
 * @param {{operator: string} | {port: string}} whose
 * @param {() => void} redraw
 * @param {(month: string) => Child} [monthShape] shown below the buttons
 * @returns {() => Child}
 */
export function createReports(desk, whose, redraw, monthShape) {
  // A statement has the slots of its month, so the next one has lines already.
  const months = Array.from({length: 14}, (_, i) =>
    new Date(
      Date.UTC(new Date().getUTCFullYear(), new Date().getUTCMonth() + 1 - i),
    )
      .toISOString()
      .slice(0, 7),
  );
  let chosen = "";
  const month = () =>
    chosen ||
    ("port" in whose
      ? clockOf(whose.port).date(Date.now()).slice(0, 7)
      : months[1]);
  /**
   * @type {{error: Failure, path: string, query: FileQuery, name: string} |
   *   null}
   */
  let failed = null;
  /** @type {{name: string, sums: Sums[]} | null} */
  let saved = null; // the last statement

  /**
   * @param {string} path
   * @param {FileQuery} query
   * @param {string} name
   */
  async function load(path, query, name) {
    failed = saved = null;
    try {
      const bytes = await loadReport(path, {...whose, ...query});
      saveFile(name + ".csv", bytes);
      if (path === "statement") saved = {name, sums: sumsOf(chargesOf(bytes))};
    } catch (error) {
      failed = {error, path, query, name};
    }
    redraw();
  }

  /** @param {typeof failed} failure */
  const failureShape = ({error, path, query, name}) =>
    el(
      "div",
      {class: "message bad stack"},
      el("p", {}, errorText(error)),
      error.code === "old_blocks" &&
        el(
          "p",
          {},
          el(
            "button",
            {
              onclick: () =>
                load(path, {...query, partial: 1}, name + "-partial"),
            },
            say("Download it although lines may be missing"),
          ),
        ),
    );

  return () => [
    el(
      "div",
      {class: "row"},
      el(
        "label",
        {class: "field"},
        el("span", {}, say("Month")),
        el(
          "select",
          {
            onchange({target}) {
              chosen = target.value;
              redraw();
            },
          },
          months.map((one) => el("option", {selected: one === month()}, one)),
        ),
      ),
      el(
        "button",
        {
          id: "statement",
          onclick: () =>
            load(
              "statement",
              {month: month()},
              `statement-${desk.party.name}-${month()}`,
            ),
        },
        say("Statement (CSV)"),
      ),
      el(
        "button",
        {
          id: "flight-log",
          onclick: () =>
            load("flight-log", {}, "flight-log-" + desk.party.name),
        },
        say("Flight log (CSV)"),
      ),
    ),
    monthShape?.(month()),
    el(
      "div",
      {id: "statement-sums", role: "status"},
      saved && sumsShape(saved),
    ),
    el("div", {role: "alert"}, failed && failureShape(failed)),
  ];
}
