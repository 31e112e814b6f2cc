// A draft is the content of the form for hours, a price or the holidays. Each
// kind has fields, and gives one operation.
import {el} from "../../common/dom.js";
import {
  NC_,
  N_,
  say,
  sayWord,
  settings,
  translate,
} from "../../common/words.js";
import {clockOf, length} from "../local.js";
import {operation} from "../wire.js";
import {
  DAYS,
  EVENTS,
  HOLIDAY,
  dateNumber,
  findSlip,
  readHours,
  readPrice,
  readTime,
  writeHours,
  writePrice,
} from "./notation.js";
import {
  bind,
  byteCount,
  choice,
  field,
  hasHidden,
  oneLine,
  periodProblem,
  problem,
} from "./parts.js";
import {dayName, laterStart, timeText} from "./sentences.js";
/** @import {OperationFields} from "#messages" */
/** @import {Clause, Policy} from "#openapi" */
/** @import {Child} from "../../common/dom.js" */
/** @import {Verifier} from "../../common/verifier.js" */
/** @import {PortView} from "../port.js" */
/** @import {Hours} from "./notation.js" */
/** @import {Inputs, Reading} from "./parts.js" */

/**
 * The fields that a draft has depend on its kind.
 * @typedef {object} Draft
 * @property {number} key a new one resets the inputs
 * @property {string} kind "hours", "price" or "holidays"
 * @property {boolean} [removes]
 * @property {boolean} [isOld] it edits a clause of the policy
 * @property {string} [name]
 * @property {string} [pad]
 * @property {number} [from]
 * @property {number} [plannedFrom]
 * @property {number} [until]
 * @property {string} [mode] "simple", or "expert" for an expression
 * @property {string} [expression]
 * @property {DraftPeriod[]} [periods]
 * @property {string} [holidays] as in Hours
 * @property {string} [text]
 * @property {string} [text_ja]
 * @property {string} [base]
 * @property {string} [rate]
 * @property {string} [minutes]
 * @property {string} [currency]
 * @property {boolean} [isUnnamed] the price has no currency
 * @property {string[]} [old] the present holidays
 * @property {string} [dates]
 */

/** @typedef {Hours["periods"][number] & {key: number}} DraftPeriod */

/** @typedef {PortView & {pads: string[], wrong?: string}} DraftContext */

// The limits of schemas/policy.cddl.
const EXPRESSION_BYTES = 512,
  DATES_MAX = 64;
const WORDS_BYTES = {text: 110, text_ja: 150};
const WORDS = /** @type {const} */ (["text", "text_ja"]);
const UNIT_MINUTES = [1, 5, 10, 15, 30, 60];

let lastKey = 0;
/**
 * @template Values
 * @param {Values} values
 */
const keyed = (values) => ({...values, key: ++lastKey});

// ---- beginning a draft ----

/**
 * @param {Partial<Clause>} clause
 * @returns {string}
 */
export const hoursText = ({open, when}) => (when ? `${open} if ${when}` : open);

/**
 * Return the words that `perch-wallet set-hours` gives a refused operator.
 * @param {"text" | "text_ja"} name
 * @param {string} hours
 */
function usualWords(name, hours) {
  const language = name === "text" ? "en" : "ja";
  const words = translate(language, N_("Open ")) + hours;
  return byteCount(words) <= WORDS_BYTES[name]
    ? words
    : translate(
        language,
        N_("Closed then; `perch-wallet rules PORT` has the hours"),
      );
}

/**
 * Return a draft's part for an expression: the simple form if that can say it.
 * @param {string} kind
 * @param {string} expression
 * @returns {Partial<Draft>}
 */
function expressionPart(kind, expression) {
  const form = (kind === "hours" ? readHours : readPrice)(expression);
  if (!form) return {mode: "expert", expression};
  return {
    mode: "simple",
    expression,
    ...("periods" in form
      ? {holidays: form.holidays, periods: form.periods.map(keyed)}
      : {
          base: String(form.base),
          rate: String(form.rate),
          minutes: String(form.minutes),
        }),
  };
}

/**
 * @param {string} kind "hours" or "price"
 * @param {Partial<Clause>} clause
 * @param {boolean} [removes]
 * @returns {Draft}
 */
export function draftOf(kind, clause, removes = false) {
  const {name, pad, until, currency} = clause;
  const expression = kind === "hours" ? hoursText(clause) : clause.formula;
  /** @param {"text" | "text_ja"} part */
  const ownWords = (part) =>
    clause[part] === usualWords(part, expression) ? "" : (clause[part] ?? "");
  return keyed({
    kind,
    removes,
    isOld: true,
    name,
    pad,
    until,
    currency,
    from: laterStart(clause),
    plannedFrom: laterStart(clause),
    isUnnamed: currency === "",
    text: ownWords("text"),
    text_ja: ownWords("text_ja"),
    ...expressionPart(kind, expression),
  });
}

/**
 * @param {string} kind
 * @param {Policy} policy
 * @returns {Draft}
 */
export function newDraft(kind, policy) {
  if (kind === "holidays")
    return keyed({
      kind,
      old: policy.holidays,
      dates: policy.holidays.join(" "),
    });

  /**
   * New hours replace the present ones, but prices add up.
   * @param {string} name
   */
  const isFree = (name) => !policy.prices.some((price) => price.name === name);
  const names = ["base", ...policy.prices.map((_, i) => `price-${i + 2}`)];
  const clause =
    kind === "hours"
      ? {name: "hours", open: "Mo-Fr 09:00-17:00"}
      : {
          name: names.find(isFree),
          formula: "0",
          currency: policy.prices[0]?.currency ?? "JPY",
        };
  return {
    ...draftOf(kind, {...clause, pad: "", from: 0, until: 0}),
    isOld: false,
  };
}

/**
 * Replace the expression of a draft.
 * @param {Draft} draft
 * @param {string} expression
 * @returns {Draft}
 */
export const rewrite = (draft, expression) =>
  Object.assign(draft, keyed(expressionPart(draft.kind, expression)));

// ---- reading a draft: each function returns {problem} if it cannot ----

/**
 * @param {Draft} draft
 * @returns {Reading}
 */
function readPeriods(draft) {
  const periods = [];
  for (const [i, period] of draft.periods.entries()) {
    const [from, until] = [period.from, period.until].map(readTime);
    if (!from || from === "24:00" || !until)
      return problem(
        `${period.key} ${until ? "from" : "until"}`,
        say(
          "Period {0} needs two times, like 09:30 or sunset. The first " +
            "must be before 24:00.",
          i + 1,
        ),
      );
    if (!period.days.some((day) => day !== HOLIDAY || draft.holidays === "own"))
      return problem(
        null,
        say("Choose a day for period {0}, or remove it.", i + 1),
      );
    periods.push({days: period.days, from, until});
  }
  return {expression: writeHours({periods, holidays: draft.holidays})};
}

/**
 * @param {Draft} draft
 * @returns {Reading}
 */
function readAmounts(draft) {
  const form = {base: 0, rate: 0, minutes: Number(draft.minutes)};
  for (const name of /** @type {const} */ (["base", "rate"])) {
    const digits = draft[name].normalize("NFKC").trim();
    if (!/^\d{0,11}$/.test(digits))
      return problem(
        name,
        say(
          "An amount is a whole number of up to 11 digits. For cents, use a " +
            "currency like EUR-cent.",
        ),
      );
    form[name] = Number(digits);
  }
  return {expression: writePrice(form)};
}

/**
 * @param {Draft} draft
 * @returns {Reading}
 */
function readExpression(draft) {
  const read =
    draft.mode === "expert"
      ? {expression: oneLine(draft.expression)}
      : (draft.kind === "hours" ? readPeriods : readAmounts)(draft);
  if (read.expression === "")
    // the ledger would take that for a removal
    return problem("expression", say("Write an expression."));
  if (byteCount(read.expression ?? "") > EXPRESSION_BYTES)
    return problem(
      "expression",
      say("This expression exceeds 512 bytes. Shorten it."),
    );
  return read;
}

/**
 * @param {string} port
 * @param {Draft} draft
 * @param {Verifier} verifier
 * @returns {Reading}
 */
function readHolidays(port, draft, verifier) {
  let dates;
  try {
    dates = verifier.readDates(
      draft.dates.normalize("NFKC"),
      settings.language,
    );
  } catch (error) {
    return problem("dates", error.message);
  }

  const old = draft.old.map(dateNumber);
  const added = dates.filter((date) => !old.includes(date)).sort(),
    removed = old.filter((date) => !dates.includes(date));
  if (added.length + removed.length === 0)
    return problem(null, say("Add or remove a date."));
  if (Math.max(added.length, removed.length) > DATES_MAX)
    return problem(
      "dates",
      say(
        "In one step, you can add up to {0} dates, and remove as many.",
        DATES_MAX,
      ),
    );
  return {ops: [operation("set_holidays", {port, added, removed})]};
}

/**
 * @param {OperationFields} common
 * @param {Draft} draft
 * @param {string} hours
 * @returns {Reading}
 */
function hoursOps(common, draft, hours) {
  const words = {text: oneLine(draft.text), text_ja: oneLine(draft.text_ja)};
  const long = WORDS.find((name) => byteCount(words[name]) > WORDS_BYTES[name]);
  if (long)
    return problem(
      long,
      say(
        "The message is too long. Use at most 110 English letters, and 50 " +
          "Japanese characters.",
      ),
    );
  if (!words.text) {
    words.text = usualWords("text", hours);
    words.text_ja ||= usualWords("text_ja", hours);
  }
  return {ops: [operation("set_hours", {...common, hours, ...words})]};
}

/**
 * The ledger reads no currency as that of the other prices, so only those
 * without one may leave it out.
 * @param {OperationFields} common
 * @param {Draft} draft
 * @param {string} formula
 * @returns {Reading}
 */
function priceOps(common, draft, formula) {
  const currency = draft.currency.trim();
  return /^[\w-]{1,8}$/.test(currency) || (draft.isUnnamed && currency === "")
    ? {ops: [operation("set_price", {...common, formula, currency})]}
    : problem(
        "currency",
        say(
          "A currency has 1 to 8 letters, digits, _ or -, like JPY or EUR-cent.",
        ),
      );
}

/**
 * @param {string} port
 * @param {Draft} draft
 * @param {Verifier} verifier
 * @returns {Reading}
 */
export function readDraft(port, draft, verifier) {
  if (draft.kind === "holidays") return readHolidays(port, draft, verifier);

  const {kind, pad, from, until} = draft,
    name = draft.name.trim();
  const common = {port, name, pad, from, until};
  const wrong = /^[\w-]{1,32}$/.test(name)
    ? periodProblem(draft)
    : problem("name", say("A name has 1 to 32 letters, digits, _ or -."));
  if (wrong || draft.removes)
    return (
      wrong ?? {
        ops: [operation(kind === "hours" ? "set_hours" : "set_price", common)],
      }
    );

  const hidden = [
    ...WORDS,
    ...(draft.mode === "expert" ? /** @type {const} */ (["expression"]) : []),
  ].find((part) => hasHidden(oneLine(draft[part])));
  const read = hidden
    ? problem(hidden, say("A text has an invisible character. Type it again."))
    : readExpression(draft);
  return read.problem
    ? read
    : (kind === "hours" ? hoursOps : priceOps)(common, draft, read.expression);
}

/**
 * Return a warning if the draft is valid but probably not meant so.
 * @param {Draft} draft
 * @returns {string | false | undefined}
 */
export function slipText(draft) {
  const slip =
    draft.kind === "hours" &&
    !draft.removes &&
    findSlip(readExpression(draft).expression ?? "");
  return (
    slip &&
    say(
      "{0} to {1} keeps the port open through the night. To close on the same day, write {2}.",
      slip.from,
      slip.until,
      slip.meant,
    )
  );
}

// ---- the fields ----

/**
 * @param {Draft} draft
 * @param {DraftPeriod} period
 * @param {number} i
 * @param {DraftContext} context
 */
function periodShape(draft, period, i, {redraw, focus, wrong}) {
  const [owner, name] = wrong?.split(" ") ?? [];
  const inputs = bind(period, redraw, owner === String(period.key) && name);
  /** @param {string} day */
  const dayShape = (day) =>
    el(
      "label",
      {class: "check", key: day},
      el("input", {
        type: "checkbox",
        value: day,
        checked: period.days.includes(day),
        onchange({target}) {
          period.days = [
            ...period.days.filter((other) => other !== day),
            ...(target.checked ? [day] : []),
          ];
          redraw();
        },
      }),
      dayName(day),
    );

  return el(
    "fieldset",
    {key: period.key, class: "period stack"},
    el("legend", {}, say("Period {0}", i + 1)),
    el(
      "div",
      {class: "row days"},
      [...DAYS, ...(draft.holidays === "own" ? [HOLIDAY] : [])].map(dayShape),
    ),
    el(
      "div",
      {class: "row"},
      field(N_("Opens"), inputs.text("from", {list: "port-times", size: 8})),
      field(N_("Closes"), inputs.text("until", {list: "port-times", size: 8})),
      draft.periods.length > 1 &&
        el(
          "button",
          {
            type: "button",
            class: "drop",
            onclick() {
              draft.periods = draft.periods.filter((other) => other !== period);
              focus("#port-add-period");
            },
          },
          say("Remove period {0}", i + 1),
        ),
    ),
  );
}

const ON_HOLIDAYS = {
  same: N_("as on other days"),
  closed: NC_("opening hours", "closed"),
  own: N_("own periods"),
};

/**
 * @param {Draft} draft
 * @param {Inputs<Draft>} inputs
 * @param {DraftContext} context
 */
const hoursFields = (draft, inputs, context) => [
  draft.periods.map((period, i) => periodShape(draft, period, i, context)),
  el(
    "datalist",
    {id: "port-times"},
    EVENTS.map((value) => el("option", {value}, timeText(value))),
  ),
  el(
    "p",
    {class: "note"},
    say(
      "A time is like 09:30, or dawn, sunrise, sunset or dusk. 22:00 to " +
        "02:00 passes midnight, and 00:00 to 24:00 is the whole day.",
    ),
  ),
  el(
    "div",
    {class: "row"},
    el(
      "button",
      {
        type: "button",
        id: "port-add-period",
        onclick() {
          const days = draft.periods.at(-1)?.days ?? DAYS;
          draft.periods.push(keyed({days, from: "", until: ""}));
          context.focus(".period:last-of-type input");
        },
      },
      say("Add a period"),
    ),
    field(
      N_("On holidays"),
      inputs.select(
        "holidays",
        Object.keys(ON_HOLIDAYS).map((value) => [
          value,
          sayWord(ON_HOLIDAYS, value),
        ]),
      ),
    ),
  ),
];

/**
 * @param {Draft} draft
 * @param {Inputs<Draft>} inputs
 */
const priceFields = (draft, inputs) =>
  el(
    "div",
    {class: "row"},
    field(
      N_("For each take-off or landing"),
      inputs.text("base", {inputmode: "numeric", size: 8}),
    ),
    field(
      N_("And for the time"),
      inputs.text("rate", {inputmode: "numeric", size: 8}),
    ),
    field(
      N_("per"),
      inputs.select(
        "minutes",
        [...new Set([...UNIT_MINUTES, Number(draft.minutes)])].map(
          (minutes) => [String(minutes), length(60000 * minutes)],
        ),
      ),
    ),
  );

/**
 * Going back to the simple form must not change what the expression says.
 * @param {Draft} draft
 * @param {Inputs<Draft>} inputs
 * @param {DraftContext} context
 */
function expressionFields(draft, inputs, context) {
  const {expression = draft.expression} = readExpression(draft);
  const {mode: possible} = expressionPart(draft.kind, expression);
  const isStuck = draft.mode === "expert" && possible === "expert";
  /** @param {string} mode */
  const setMode = (mode) => {
    if (mode !== draft.mode)
      Object.assign(draft, expressionPart(draft.kind, expression), {mode});
    context.redraw();
  };

  return [
    choice(
      N_("Way to enter it"),
      [
        ["simple", N_("Simple form")],
        ["expert", N_("Expression")],
      ],
      draft.mode,
      setMode,
      isStuck && "simple",
    ),
    el(
      "div",
      {key: draft.mode, class: "stack"},
      draft.mode === "simple"
        ? (draft.kind === "hours" ? hoursFields : priceFields)(
            draft,
            inputs,
            context,
          )
        : [
            field(
              draft.kind === "hours"
                ? N_("Hours in OpenStreetMap's notation")
                : N_("Formula"),
              inputs.area("expression"),
            ),
            el(
              "p",
              {class: "note"},
              draft.kind === "hours"
                ? say(
                    "For example: Mo-Sa 07:00-(sunset-00:30); PH off; Dec 29-Jan 03 off. " +
                      "A condition may follow, with the fields tier, class, mass, length " +
                      "or movement: sunrise-sunset if tier < 3",
                  )
                : say(
                    "For example: 300 + 20 * length + 500 * (weekday >= sat). A " +
                      "condition counts 1 or 0. Fields: length (minutes), start (like " +
                      "18:00), weekday, day, month, holiday, daylight, movement, tier, " +
                      "class, mass (grams), lead (minutes).",
                  ),
            ),
          ],
    ),
  ];
}

/**
 * @param {Draft} draft
 * @param {DraftContext} context
 * @returns {Child}
 */
export function draftFields(draft, context) {
  const inputs = bind(draft, context.redraw, context.wrong);
  const clock = clockOf(context.port);
  if (draft.kind === "holidays")
    return [
      field(N_("Dates, like 2027-11-23 12-29..01-03"), inputs.area("dates")),
      el(
        "p",
        {class: "note"},
        say(
          "Give all dates of a year at once, with spaces between them. " +
            "They affect only hours and prices that refer to holidays.",
        ),
      ),
    ];

  const period = el(
    "div",
    {class: "row", key: "period"},
    field(N_("From (empty: at once)"), inputs.moment("from", clock)),
    field(N_("Until (empty: no end)"), inputs.moment("until", clock)),
  );
  if (draft.removes) return period;

  // With another name or pad, the old clause would stay beside the new one.
  const fixed = {disabled: draft.isOld};
  return [
    expressionFields(draft, inputs, context),
    el(
      "div",
      {class: "row", key: "which"},
      draft.kind === "price" &&
        field(N_("Currency"), inputs.text("currency", {size: 8})),
      field(
        N_("Pad"),
        inputs.select(
          "pad",
          [["", say("All")], ...context.pads.map((name) => [name, name])],
          fixed,
        ),
      ),
      field(N_("Name"), inputs.text("name", {size: 12, ...fixed})),
    ),
    period,
    draft.kind === "hours" &&
      el(
        "details",
        {},
        el(
          "summary",
          {},
          say("Message for a refused operator (empty: the hours)"),
        ),
        field(N_("In English"), inputs.text("text")),
        field(N_("In Japanese"), inputs.text("text_ja")),
      ),
  ];
}
