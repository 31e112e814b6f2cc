// The lines of a statement. A month can have 100,000, so the page has only a few of
// them, and a search runs once for each change of its words.
import {detailsShape} from "../../common/details.js";
import {classes, el} from "../../common/dom.js";
import {groupBy} from "../../common/lists.js";
import {hasWord} from "../../common/search.js";
import {NC_, N_, number, say, sayWord} from "../../common/words.js";
import {amount, length} from "../local.js";
import {field} from "../port/parts.js";
import {chargeText, evidenceOf, slotText} from "./charges.js";
import {partyName} from "./sums.js";
/** @import {Child} from "../../common/dom.js" */
/** @import {Charge, Side} from "./charges.js" */

const PAGE_LINES = 20;

const PAYMENTS = {
  all: N_("All"),
  disputed: NC_("payment", "Disputed"),
  due: NC_("payment", "Due"),
  open: NC_("payment", "Open"),
  void: NC_("payment", "Free"),
  unknown: NC_("payment", "Unknown"),
};

/**
 * @param {string[][]} facts [term, value] of each
 * @param {string} [kind]
 */
const factsShape = (facts, kind) =>
  el(
    "dl",
    {class: classes("facts", kind)},
    facts.map(([term, value]) => [el("dt", {}, term), el("dd", {}, value)]),
  );

/** @param {Charge} charge */
const termsShape = ({
  start,
  kind,
  payment,
  seconds,
  signed,
  currency,
  reservation,
  transaction,
}) =>
  detailsShape(
    `charge ${reservation} ${start} ${kind}`,
    factsShape(
      [
        payment === "due" && [
          say("Time charged"),
          length(1000 * Number(seconds)),
        ],
        // For a disputed line, the column has the amount.
        payment !== "disputed" && [
          say("Highest price agreed"),
          amount(Number(signed), currency),
        ],
        [say("Reservation"), reservation],
        [say("Transaction"), transaction],
      ].filter(Boolean),
    ),
  );

/**
 * @param {Charge} charge
 * @param {Side} side
 */
function lineShape(charge, side) {
  const {payment, aircraft, pad} = charge,
    isDisputed = payment === "disputed";
  return el(
    "li",
    {
      key: `${charge.reservation} ${charge.start} ${charge.kind}`,
      "data-payment": payment,
    },
    el(
      "div",
      {class: "bar"},
      el(
        "b",
        {},
        [partyName(side, charge[side]), say("Pad {0}", pad), aircraft]
          .filter(Boolean)
          .join(" · "),
      ),
      el(
        "span",
        {class: "price"},
        el(
          "span",
          {class: classes("badge", isDisputed && "warn")},
          sayWord(PAYMENTS, payment),
        ),
        " ",
        payment !== "unknown" &&
          el("b", {}, amount(Number(charge.price), charge.currency)),
      ),
    ),
    el("p", {class: "note"}, slotText(charge), " · ", chargeText(charge)),
    isDisputed && factsShape(evidenceOf(charge), "evidence"),
    termsShape(charge),
  );
}

/** @param {string} text */
const folded = (text) => text.normalize("NFKC").toLowerCase();

/**
 * Return the lines that have all words of a search, by payment and as "all".
 * @param {Charge[]} charges
 * @param {Side} side
 * @param {string} search
 */
function find(charges, side, search) {
  const words = folded(search).split(/\s+/).filter(Boolean);
  const wordsOfParty = new Map(
    [...new Set(charges.map((charge) => charge[side]))].map((name) => [
      name,
      words.filter(
        (word) =>
          folded(name).includes(word) || hasWord(partyName(side, name), word),
      ),
    ]),
  );

  const all = charges.filter((charge) =>
    words.every(
      (word) =>
        wordsOfParty.get(charge[side]).includes(word) ||
        charge.aircraft.toLowerCase().includes(word) ||
        charge.start.includes(word),
    ),
  );
  return groupBy(all, ({payment}) => payment).set("all", all);
}

/**
 * @param {number} first the index of the page's first line
 * @param {number} count of all lines
 * @param {(first: number) => void} turn
 */
function pagerShape(first, count, turn) {
  /**
   * @param {string} name
   * @param {string} label
   * @param {number} to
   */
  function button(name, label, to) {
    const exists = to >= 0 && to < count;
    return el(
      "button",
      {name, "aria-disabled": !exists, onclick: () => exists && turn(to)},
      label,
    );
  }

  return el(
    "div",
    {class: "row turn"},
    el(
      "p",
      {role: "status"},
      count === 0
        ? say("No line matches.")
        : say(
            "Lines {0} to {1} of {2}",
            ...[first + 1, Math.min(first + PAGE_LINES, count), count].map(
              number,
            ),
          ),
    ),
    count > PAGE_LINES && [
      button("previous-lines", say("Previous"), first - PAGE_LINES),
      button("next-lines", say("Next"), first + PAGE_LINES),
    ],
  );
}

/**
 * Return a function that describes a statement's lines, with their filters.
 * @param {Side} side
 * @param {() => void} redraw
 * @returns {(charges: Charge[]) => Child}
 */
export function createLines(side, redraw) {
  const chosen = {payment: "all", search: "", first: 0};
  /** @type {{charges?: Charge[], search?: string, groups?: Map<string, Charge[]>}} */
  let found = {};

  /** @param {Partial<typeof chosen>} change */
  function choose(change) {
    Object.assign(chosen, {first: 0}, change);
    redraw();
  }

  /** @param {string} payment */
  const filterButton = (payment) =>
    (found.groups.has(payment) || payment === chosen.payment) &&
    el(
      "button",
      {
        key: payment,
        "data-lines": payment,
        "aria-pressed": payment === chosen.payment,
        onclick: () => choose({payment}),
      },
      `${sayWord(PAYMENTS, payment)} (${number(found.groups.get(payment)?.length ?? 0)})`,
    );

  return (charges) => {
    const {search, payment} = chosen;
    if (found.charges !== charges || found.search !== search)
      found = {charges, search, groups: find(charges, side, search)};
    const lines = found.groups.get(payment) ?? [];
    const first = chosen.first < lines.length ? chosen.first : 0;

    return el(
      "div",
      {key: "lines", id: "statement-lines", class: "stack"},
      el(
        "div",
        {class: "row"},
        el("div", {class: "choice"}, Object.keys(PAYMENTS).map(filterButton)),
        field(
          N_("Find a name, an aircraft or a day, like 01-31"),
          el("input", {
            type: "search",
            value: search,
            oninput: ({target}) => choose({search: target.value}),
          }),
        ),
      ),
      pagerShape(first, lines.length, (to) => choose({first: to})),
      el(
        "ul",
        {class: "rows"},
        lines
          .slice(first, first + PAGE_LINES)
          .map((charge) => lineShape(charge, side)),
      ),
    );
  };
}
