// The words for what a port's owner signs. They are made from the decoded bytes,
// and leave no field out.
import {say} from "../../common/words.js";
import {DAY, amount, clockOf, length} from "../local.js";
import {addSentences} from "../signing.js";
import {
  EVENTS,
  HOLIDAY,
  dateText,
  endsNextDay,
  groupsOf,
  readHours,
  readPrice,
  runsOf,
  spansOn,
} from "./notation.js";

export const FOR_EVER = 4102444800000; // the end of a closure that has none
const NEAR_MS = 100 * DAY; // a time that is further away is named with its year

export const listText = (texts) => texts.join(say("port_comma"));
export const dayName = (day) => say("port_day_" + day);
export const whereText = ({port, pad}) =>
  pad ? say("port_one_pad", port, pad) : say("port_all_pads", port);

// Return the start of a setting, or 0 if it has begun.
export const laterStart = ({from}) => (from > Date.now() ? from : 0);

// from 0: at once. until 0: no end.
export function periodText({port, from, until}) {
  const clock = clockOf(port);
  const moment = (time) =>
    Math.abs(time - Date.now()) < NEAR_MS
      ? clock.moment(time)
      : `${clock.date(time)} ${clock.time(time)} (${clock.zone(time)})`;
  const start = from ? say("port_from", moment(from)) : say("port_from_now");
  return until && until < FOR_EVER
    ? say("port_until", start, moment(until))
    : say("port_no_end", start);
}

const timeText = (time) => (EVENTS.includes(time) ? say("port_" + time) : time);
const spansText = (spans) =>
  listText(
    spans.map((span) =>
      say(
        endsNextDay(span) ? "port_span_night" : "port_span",
        timeText(span.from),
        timeText(span.until),
      ),
    ),
  );
const daysText = (days) =>
  listText(
    runsOf(days).map(([first, last]) =>
      first === last
        ? dayName(first)
        : say("port_days", dayName(first), dayName(last)),
    ),
  );

// Return sentences for hours; none if only their text says them exactly.
export function hoursSentences(text) {
  const form = readHours(text);
  if (!form) return [];

  const groups = groupsOf(form);
  const openDays = groups.flatMap(({days}) => days).length;
  return [
    ...groups.map(({days, spans}) =>
      say("port_open_on", daysText(days), spansText(spans)),
    ),
    form.holidays === "own" &&
      say("port_open_holidays", spansText(spansOn(form, HOLIDAY))),
    form.holidays === "closed" && say("port_closed_holidays"),
    form.periods.length === 0
      ? say("port_closed_always")
      : openDays < 7 && say("port_closed_otherwise"),
  ].filter(Boolean);
}

// The same for a price.
export function priceSentences(formula, currency) {
  const form = readPrice(formula);
  if (!form) return [];
  return [
    (form.base > 0 || form.rate === 0) &&
      say("port_price_base", amount(form.base, currency)),
    form.rate > 0 &&
      say(
        "port_price_rate",
        amount(form.rate, currency),
        length(60000 * form.minutes),
      ),
  ].filter(Boolean);
}

const datesSentence = (word, port, dates) =>
  dates.length > 0 ? [say(word, port, listText(dates.map(dateText)))] : [];

addSentences({
  close_pad: (op) => [
    say("port_sign_close", whereText(op), periodText(op)),
    ...(op.reason ? [say("port_sign_reason", op.reason)] : []),
    say("port_sign_close_effect"),
  ],
  vacated: (op) => [
    say("port_sign_vacated", whereText(op)),
    say("port_sign_vacated_effect"),
  ],
  open_pad: (op) => [
    say(op.planned ? "port_sign_unplan" : "port_sign_open", whereText(op)),
  ],
  set_hours: (op) =>
    op.hours === ""
      ? [say("port_sign_no_hours", op.name, whereText(op), periodText(op))]
      : [
          say("port_sign_hours", op.name, whereText(op), periodText(op)),
          ...hoursSentences(op.hours),
          say("port_sign_notation", op.hours),
          say(
            "port_sign_words",
            listText(
              [op.text, op.text_ja]
                .filter(Boolean)
                .map((text) => say("port_quoted", text)),
            ),
          ),
        ],
  set_price: (op) =>
    op.formula === ""
      ? [say("port_sign_no_price", op.name, whereText(op), periodText(op))]
      : [
          say("port_sign_price", op.name, whereText(op), periodText(op)),
          ...priceSentences(op.formula, op.currency),
          say(
            op.currency ? "port_sign_formula" : "port_sign_unnamed",
            op.formula,
            op.currency,
          ),
        ],
  set_holidays: ({port, added, removed}) => [
    ...datesSentence("port_sign_holidays", port, added),
    ...datesSentence("port_sign_no_holidays", port, removed),
  ],
});
