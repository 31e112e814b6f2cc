// The simple forms for hours and prices, and the texts that the ledger has for
// them. A form only writes a text: the ledger's own parser gives it a meaning
// (run/docs/reference/hours.md, policy.md). A text that a form could not say
// exactly is not read at all, and stays a text.

export const DAYS = ["Mo", "Tu", "We", "Th", "Fr", "Sa", "Su"];
export const HOLIDAY = "PH";
export const EVENTS = ["dawn", "sunrise", "sunset", "dusk"];

// ---- hours ----

/**
 * Times like "09:30", or events of the sun.
 * @typedef {{from: string, until: string}} Span
 */

/**
 * @typedef {object} Hours
 * @property {(Span & {days: string[]})[]} periods `days` has words of DAYS
 * @property {string} holidays "same" as other days, "closed", or "own": then
 *   `days` may have HOLIDAY
 */

const CLOCK = /^(([01]\d|2[0-3]):[0-5]\d|24:00)$/;
/** @param {string} text */
const isTime = (text) => CLOCK.test(text) || EVENTS.includes(text);

/**
 * Return what somebody types, like "9" or "9:30", as "09:30" or an event of the
 * sun; null if it is neither.
 * @param {string} typed
 * @returns {string | null}
 */
export function readTime(typed) {
  const text = typed.normalize("NFKC").trim().toLowerCase();
  const [, hour, minute = "00"] = /^(\d\d?)(?::?(\d\d))?$/.exec(text) ?? [];
  const time = hour ? `${hour.padStart(2, "0")}:${minute}` : text;
  return isTime(time) ? time : null;
}

/**
 * @param {Span} span
 * @returns {boolean}
 */
export const endsNextDay = ({from, until}) =>
  CLOCK.test(from) && CLOCK.test(until) && until <= from;

/**
 * Find a span whose end is probably meant as p.m., like 09:00-05:00. Return it
 * with the end that is 12 hours later, or undefined.
 * @param {string} hours
 * @returns {(Span & {meant: string}) | undefined}
 */
export const findSlip = (hours) =>
  [...hours.matchAll(/(\d\d:\d\d) ?- ?((\d\d)(:\d\d))/g)]
    .map(([, from, until, hour, minute]) => ({
      from,
      until,
      meant: Number(hour) + 12 + minute,
    }))
    .find(
      ({from, until, meant}) =>
        from < "13:00" && until <= from && meant >= "13:00" && meant <= "24:00",
    );

/**
 * After `;`, a day also loses what the night before had opened. So `,` must
 * join the days if a period can pass midnight. In the far north, a sunset does.
 * @param {Span} span
 */
const mayPassMidnight = (span) =>
  !CLOCK.test(span.from) || !CLOCK.test(span.until) || endsNextDay(span);

/**
 * Return runs of neighbouring days as [first, last].
 * @param {string[]} days
 * @returns {string[][]}
 */
export function runsOf(days) {
  /** @type {string[][]} */
  const runs = [];
  DAYS.forEach((day, i) => {
    if (days.includes(day) && days.includes(DAYS[i - 1])) runs.at(-1)[1] = day;
    else if (days.includes(day)) runs.push([day, day]);
  });
  return runs;
}

/** @param {Span[]} spans */
const spansText = (spans) =>
  spans.map(({from, until}) => `${from}-${until}`).join(",");
/**
 * @param {Hours} form
 * @param {string} day
 * @returns {Span[]}
 */
export const spansOn = (form, day) =>
  form.periods.filter(({days}) => days.includes(day));

/**
 * Return the weekdays that have the same periods, if any.
 * @param {Hours} form
 * @returns {{days: string[], spans: Span[]}[]}
 */
export function groupsOf(form) {
  /** @type {Map<string, {days: string[], spans: Span[]}>} */
  const groups = new Map();
  for (const day of DAYS) {
    const spans = spansOn(form, day),
      text = spansText(spans);
    if (spans.length > 0)
      groups.set(text, {days: [...(groups.get(text)?.days ?? []), day], spans});
  }
  return [...groups.values()];
}

/**
 * @param {Hours} form
 * @returns {string}
 */
export function writeHours(form) {
  const groups = groupsOf(form);
  const week = groups
    .map(
      ({days, spans}) =>
        runsOf(days)
          .map(([first, last]) => (first === last ? first : `${first}-${last}`))
          .join(",") +
        " " +
        spansText(spans),
    )
    .join(groups.some(({spans}) => spans.some(mayPassMidnight)) ? ", " : "; ");
  const own = form.holidays === "own" ? spansText(spansOn(form, HOLIDAY)) : "";
  const holidays =
    form.holidays === "same" || (!own && !week)
      ? ""
      : `${HOLIDAY} ${own || "off"}`;
  return [week, holidays].filter(Boolean).join("; ") || "off";
}

const DAY = `(?:${DAYS.join("|")})`,
  RUN = `${DAY}(?:-${DAY})?`;
const TIME = `(?:\\d\\d:\\d\\d|${EVENTS.join("|")})`,
  SPAN = `${TIME}-${TIME}`;
const RULE = new RegExp(
  `(^|; ?|, )(?:(${RUN}(?:,${RUN})*|${HOLIDAY}) )?` +
    `(off|${SPAN}(?:,${SPAN})*)`,
  "gy",
);

/** @param {string} list */
function readDays(list) {
  return list.split(",").flatMap((run) => {
    const [first, last = first] = run
      .split("-")
      .map((day) => DAYS.indexOf(day));
    return Array.from(
      {length: ((last - first + 7) % 7) + 1},
      (_, i) => DAYS[(first + i) % 7],
    );
  });
}

/**
 * Return the rules of a text that has only weekdays and periods, or null.
 * @param {string} text
 */
function readRules(text) {
  const found = [...text.matchAll(RULE)];
  if (found.map(([whole]) => whole).join("") !== text || found[0]?.[1] !== "")
    return null;
  return found.map(([, joint, days, spans]) => ({
    joint: joint.trim(),
    days,
    spans:
      spans === "off"
        ? []
        : spans
            .split(",")
            .map((span) => span.split("-"))
            .map(([from, until]) => ({from, until})),
  }));
}

/**
 * Return the form that means the same as a text, or null.
 * @param {string} text
 * @returns {Hours | null}
 */
export function readHours(text) {
  const rules = readRules(text.replace(/^24\/7/, "00:00-24:00"));
  if (
    !rules?.every(({spans}) =>
      spans.every(({from, until}) => isTime(from) && isTime(until)),
    )
  )
    return null;

  const last = rules.at(-1);
  const holiday =
    last.days === HOLIDAY && last.joint !== "," ? rules.pop() : null;
  const hasNights = rules.some(({spans}) => spans.some(mayPassMidnight));
  /** @type {Map<string, Span[]>} */
  const byDay = new Map(holiday ? [[HOLIDAY, holiday.spans]] : []);
  for (const {joint, days, spans} of rules) {
    const adds = joint === "," && spans.length > 0;
    if (days === HOLIDAY || (joint && (!days || (hasNights && !adds))))
      return null;
    for (const day of days ? readDays(days) : DAYS)
      byDay.set(day, [...((adds && byDay.get(day)) || []), ...spans]);
  }

  /** @type {Map<string, Hours["periods"][number]>} */
  const periods = new Map();
  for (const day of [...DAYS, HOLIDAY]) {
    for (const span of byDay.get(day) ?? []) {
      const name = spansText([span]);
      periods.set(name, {
        ...span,
        days: [...(periods.get(name)?.days ?? []), day],
      });
    }
  }
  return {
    periods: [...periods.values()],
    holidays: !holiday ? "same" : holiday.spans.length > 0 ? "own" : "closed",
  };
}

// ---- prices ----

/**
 * @typedef {object} SimplePrice
 * @property {number} base for each movement
 * @property {number} rate for each `minutes` of the slot that have begun
 * @property {number} minutes
 */

/**
 * @param {SimplePrice} price
 * @returns {string}
 */
export function writePrice({base, rate, minutes}) {
  const units =
    minutes === 1 ? "length" : `((length + ${minutes - 1}) / ${minutes})`;
  return (
    [base !== 0 && base, rate !== 0 && `${rate} * ${units}`]
      .filter(Boolean)
      .join(" + ") || "0"
  );
}

/**
 * Return the form that means the same as a formula, or null.
 * @param {string} text
 * @returns {SimplePrice | null}
 */
export function readPrice(text) {
  const [, base = 0, rate = 0, minutes = 1] =
    /^(?:(\d+)(?: \+ |$))?(?:(\d+) \* .*?(?:\/ (\d+)\))?)?$/.exec(text) ?? [];
  const form = {
    base: Number(base),
    rate: Number(rate),
    minutes: Number(minutes),
  };
  return form.minutes > 0 && writePrice(form) === text ? form : null;
}

// ---- holidays ----

/**
 * The ledger writes 2027-01-01 as the number 20270101.
 * @param {string} date
 * @returns {number}
 */
export const dateNumber = (date) => Number(date.replaceAll("-", ""));
/**
 * @param {number} number
 * @returns {string}
 */
export const dateText = (number) =>
  String(number).replace(/(\d\d)(\d\d)$/, "-$1-$2");
