// Explanations of what somebody clicks: an operation, a reservation, a forbidden
// time, a port. explorer/ has the sheets with an address.
import {get} from "../common/api.js";
import {el, fill} from "../common/dom.js";
import {percentOf} from "../common/geometry.js";
import {pairs} from "../common/lists.js";
import {errorText} from "./server_text.js";
import {dial, operatorName, portName, profileOf} from "../common/names.js";
import {
  NC_,
  N_,
  dateAt,
  dayAt,
  money,
  number,
  ownerWords,
  ruleText,
  say,
  sayWord,
  span,
  stateName,
  stateText,
} from "../common/words.js";
/** @import {Operation, Policy, Reservation, Terms} from "#openapi" */
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Child} from "../common/dom.js" */
/** @import {ForbiddenPart} from "../common/timetable.js" */

/**
 * Return the sentence for a refusal, or for the fault of a `bad_rule`.
 * @typedef {(code: string, fault?: string) => string} Refusals
 */

/** @typedef {PortPolicy["week"]["pads"][number]} PadWeek */

/** @typedef {Answer<"policies/PORT">} PortPolicy */

const CONFLICTS_MAX = 3; // the ledger names the first ones only

/**
 * Show a title and some shapes of dom.js in the dialog. Return the dialog.
 * @param {string} title
 * @param {...Child} content
 * @returns {HTMLDialogElement}
 */
export function open(title, ...content) {
  const dialog = /** @type {HTMLDialogElement} */ (
    document.querySelector("#sheet")
  );
  dialog.replaceChildren(); // a late answer for the last sheet must not show
  fill(
    dialog,
    el("h2", {id: "sheet-title"}, title),
    content,
    el("form", {method: "dialog"}, el("button", {}, say("Close"))),
  );
  dialog.onclick = (event) => {
    // a result of false would cancel the click
    if (event.target === dialog) dialog.close();
  };

  if (!dialog.open) dialog.showModal();
  else
    // the button that had the focus is gone
    dialog.querySelector("button").focus();
  return dialog;
}

/**
 * @param {Child[][]} rows
 * @returns {Child}
 */
export const facts = (rows) =>
  el(
    "dl",
    {},
    rows
      .filter(([, value]) => value)
      .map(([name, value]) => [el("dt", {}, name), el("dd", {}, value)]),
  );

/**
 * @param {string} text
 * @returns {Child}
 */
export const note = (text) => el("p", {class: "note"}, text);

/**
 * @param {string} title
 * @param {Child[]} rows
 */
const titledList = (title, rows) =>
  rows.length > 0 && [
    el("h3", {}, title),
    el(
      "ul",
      {},
      rows.map((row) => el("li", {}, row)),
    ),
  ];

/** @param {string} port */
export const portButton = (port) =>
  el(
    "button",
    {class: "port", onclick: () => showPort(port)},
    say("Rules and prices of {0}", port),
  );

/**
 * Show the expression of an operation, with its wrong part marked. The ledger
 * counts bytes.
 * @param {Operation} op
 * @param {Refusals} refusals
 */
function expression(op, refusals) {
  if (!op.fault) return el("code", {}, op.expression);

  const bytes = new TextEncoder().encode(op.expression);
  /**
   * @param {number} from
   * @param {number} [to]
   */
  const part = (from, to) => new TextDecoder().decode(bytes.slice(from, to));
  return [
    el(
      "code",
      {},
      el("span", {}, part(0, op.at)),
      el("mark", {}, part(op.at, op.at + op.size) || " "),
      el("span", {}, part(op.at + op.size)),
    ),
    el("p", {}, refusals(op.code, op.fault)),
  ];
}

/** @param {{notice?: number}} terms */
const noticeText = ({notice}) =>
  notice
    ? say("{0} minutes ahead", number(notice / 60000))
    : say("until the start");

/**
 * Return the facts of a quote, or of the terms of a reservation.
 * @param {string} title
 * @param {Terms} [terms]
 */
const termRows = (title, terms) =>
  !terms
    ? []
    : [
        [title, money(terms)],
        [
          say("An hour of overstay"),
          terms.hourly && money({...terms, price: terms.hourly}),
        ],
        [say("Free to give back"), noticeText(terms)],
      ];

/**
 * Describe the outcome of an operation. A refusal has its sentence, the
 * reservations that are in the way, and the next free slots.
 * @param {Operation} op
 * @param {Refusals} refusals
 */
export function explainOperation(op, refusals) {
  const {rule, name, price} = op;
  const conflicts = (op.conflicts ?? []).map(
    (c) =>
      `${operatorName(c.operator) ?? say("a confidential reservation")}: ${c.pad} ${span(
        c.start,
        c.end,
      )} (${stateName(c.state)})`,
  );

  const refusal = rule ? ownerWords(rule) : refusals(op.code);

  return [
    op.code === "granted"
      ? note(say("Granted"))
      : el("p", {class: "outcome"}, el("b", {}, say("Refused: {0}", refusal))),
    (rule || name || price !== undefined) &&
      facts([
        [say("Port"), portName(rule?.port ?? (name && op.port))],
        [
          rule?.is_price || op.kind === "set_price"
            ? say("Price")
            : op.kind === "set_hours"
              ? say("Opening hours")
              : say("Rule"),
          rule?.name ?? name,
        ],
        [say("Not known"), rule?.unknown],
        [say("Price"), price !== undefined && money(op)],
      ]),
    op.quote && facts(termRows(say("Quote"), op.quote)),
    op.expression && expression(op, refusals),
    titledList(
      say("In the way"),
      conflicts.length < CONFLICTS_MAX ? conflicts : [...conflicts, "…"],
    ),
    titledList(
      say("Free instead"),
      (op.free ?? []).map(
        (slot) => `${slot.pad} ${span(slot.start, slot.end)}`,
      ),
    ),
    rule && portButton(rule.port),
  ];
}

/**
 * Return the facts of a reservation, other than its slot and its state.
 * @param {Reservation} r
 * @param {Child} [aircraft]
 */
export const reservationRows = (r, aircraft = r.aircraft) => [
  [say("Operator"), operatorName(r.operator)],
  [say("Aircraft"), aircraft],
  [
    say("In doubt"),
    r.disputed && say("a port reports that it is on the ground there"),
  ],
  ...termRows(say("Price"), r.terms),
];

/**
 * Show a reservation without its history, for the laboratory.
 * @param {Reservation} r
 */
export function showReservation(r) {
  open(
    `${portName(r.port)} ${r.pad}, ${span(r.start, r.end)}`,
    facts([[say("State"), stateText(r)], ...reservationRows(r)]),
  );
}

/**
 * @param {ForbiddenPart} part
 * @param {string} when
 */
export function showForbidden({port, pad, rules}, when) {
  open(
    `${portName(port)} ${pad}, ${when}: ${say("forbidden by a rule")}`,
    titledList(say("Rules"), rules.map(ruleText)),
    note(
      say(
        "Existing reservations stay. A rule may admit higher tiers, and " +
          "never refuses an emergency.",
      ),
    ),
    portButton(port),
  );
}

// ---- the policy of a port ----

const CLAUSES = {
  hours: N_("Opening hours"),
  rules: N_("Rules"),
  prices: N_("Prices"),
};

/**
 * @param {keyof typeof CLAUSES} list
 * @param {PortPolicy} policy
 */
function clauses(list, policy) {
  /** @param {number} time */
  const date = (time) => portDate(policy, time);
  return titledList(
    sayWord(CLAUSES, list),
    policy[list].map((d) => [
      el(
        "p",
        {},
        d.text ? ruleText(d) : d.name + (d.currency && ` (${d.currency})`),
      ),
      el("code", {}, d.open ?? d.when ?? d.formula),
      note(
        [
          d.open && d.when && say("for requests with {0}", d.when),
          d.pad && say("only pad {0}", d.pad),
          d.from > Date.now() && say("from {0}", date(d.from)),
          d.until &&
            (d.until > Date.now()
              ? say("until {0}", date(d.until))
              : say("ended {0}", date(d.until))),
          d.by_authority && say("set by the authority"),
        ]
          .filter(Boolean)
          .join(", "),
      ),
    ]),
  );
}

/**
 * @param {Policy} policy
 * @param {number} time
 */
const offsetAt = ({offset, changes}, time) =>
  changes.findLast(({at}) => at <= time)?.offset ?? offset;

/**
 * Return the port's offset at a time, like UTC+09:00.
 * @param {Policy} policy
 * @param {number} [time]
 */
function localTime(policy, time = Date.now()) {
  const minutes = offsetAt(policy, time);
  /** @param {number} value */
  const two = (value) => String(Math.floor(value)).padStart(2, "0");
  return minutes === 0
    ? "UTC"
    : `UTC${minutes < 0 ? "−" : "+"}${two(
        Math.abs(minutes) / 60,
      )}:${two(Math.abs(minutes) % 60)}`;
}

/**
 * A rule's days are the port's, wherever the browser is.
 * @param {Policy} policy
 * @param {number} time
 */
const portDate = (policy, time) =>
  `${dateAt(time, offsetAt(policy, time))} ${localTime(policy, time)}`;

const WEATHER = {
  wind: N_("wind {0} m/s"),
  gust: N_("gusts {0} m/s"),
  rain: N_("rain {0} mm/h"),
  visibility: N_("visibility {0} m"),
};

/**
 * @param {Policy} policy
 * @param {Policy["weather"]} weather one of its reports, if it has that
 */
const weatherText = (policy, weather) =>
  weather &&
  /** @type {(keyof typeof WEATHER)[]} */ (Object.keys(WEATHER))
    .filter((name) => name in weather)
    .map((name) => sayWord(WEATHER, name, number(weather[name])))
    .concat(say("measured {0}", portDate(policy, weather.measured)))
    .join(", ");

// ---- the coming week ----

const HOLIDAYS_SHOWN = 4;

/**
 * Return a moment by the port's clock, like 2027-01-01T06:47:00.000Z.
 * @param {PortPolicy} policy
 * @param {number} time
 */
const onClock = (policy, time) =>
  new Date(time + 60000 * offsetAt(policy, time)).toISOString();

/**
 * Return the open times of a pad that lie in a day.
 * @param {PadWeek} pad
 * @param {[number, number]} day
 */
const timesOf = (pad, [begin, end]) =>
  pad.open
    .filter(({from, until}) => from < end && until > begin)
    .map(({from, until}) => [Math.max(from, begin), Math.min(until, end)]);

/**
 * @param {PortPolicy} policy
 * @param {PadWeek} pad
 */
function padWeek(policy, pad) {
  /** @param {number} time */
  const minute = (time) => onClock(policy, time).slice(11, 16);
  /** @param {[number, number]} day */
  const words = (day) =>
    timesOf(pad, day)
      .map(
        ([from, until]) =>
          `${minute(from)}–${until === day[1] ? "24:00" : minute(until)}`,
      )
      .concat(pad.until < day[1] ? "…" : [])
      .join(", ") || say(NC_("opening hours", "closed"));

  /** @param {[number, number]} day */
  const bars = (day) =>
    timesOf(pad, day)
      .map((times) => times.map(percentOf(...day)))
      .map(([from, until]) =>
        el("span", {style: {left: from + "%", right: 100 - until + "%"}}),
      );
  /** @param {[number, number]} day */
  const row = (day) =>
    el(
      "tr",
      {},
      el("th", {scope: "row"}, dayAt(day[0], offsetAt(policy, day[0]))),
      el("td", {}, el("div", {"aria-hidden": true}, bars(day))),
      el("td", {}, words(day)),
    );

  return el(
    "table",
    {class: "week"},
    (pad.pad || policy.week.pads.length > 1) &&
      el("caption", {}, pad.pad ? say("Pad {0}", pad.pad) : say("Other pads")),
    el("tbody", {}, pairs(policy.week.days).map(row)),
  );
}

/** @param {PortPolicy} policy */
const week = (policy) => [
  policy.week.lacking_year > 0 &&
    el(
      "p",
      {class: "refused"},
      say(
        "The holidays of {0} are missing, so requests that depend on them " +
          "are refused.",
        policy.week.lacking_year,
      ),
    ),
  policy.hours.length + policy.rules.length > 0 && [
    el("h3", {}, say("The coming week")),
    policy.week.pads.map((pad) => padWeek(policy, pad)),
    note(
      say(
        "By the port's clock, for tier 0. Rules about the aircraft, the " +
          "traffic or the weather can refuse in these times.",
      ),
    ),
  ],
];

/** @param {PortPolicy} policy */
function nextHolidays(policy) {
  const today = onClock(policy, Date.now()).slice(0, 10);
  return [...new Set([...policy.holidays, ...policy.authority_holidays])]
    .filter((day) => day >= today)
    .sort()
    .slice(0, HOLIDAYS_SHOWN)
    .join(", ");
}

/**
 * The sheet has the present policy, also while the time line shows the past.
 * @param {string} port
 */
export function showPort(port) {
  const telephone = profileOf("port", port)?.telephone;
  const body = open(
    say("Rules and prices of {0}", portName(port)),
    telephone &&
      el(
        "p",
        {},
        say("Telephone"),
        " ",
        el("a", {href: dial(telephone)}, telephone),
      ),
    el("div", {"aria-live": "polite"}),
  ).querySelector("div");
  const lists = /** @type {(keyof typeof CLAUSES)[]} */ (Object.keys(CLAUSES));

  get(`policies/${encodeURIComponent(port)}`).then(
    (policy) =>
      fill(
        body,
        lists.every((list) => policy[list].length === 0) &&
          el("p", {}, say("This port has no rules and no prices.")),
        week(policy),
        lists.map((list) => clauses(list, policy)),
        facts([
          [
            say("Free to give back"),
            policy.prices.length && noticeText(policy),
          ],
          [say("Unique name"), port],
          [say("Local time"), localTime(policy)],
          [say("Next holidays"), nextHolidays(policy)],
          [say("Weather"), weatherText(policy, policy.weather)],
          [
            say("Weather, by the staff"),
            weatherText(policy, policy.weather_by_hand),
          ],
        ]),
      ),
    (error) => fill(body, el("p", {}, errorText(error))),
  );
}
