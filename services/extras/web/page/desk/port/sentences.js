// The words for what a port's owner signs. They are made from the decoded bytes,
// and leave no field out. The ledger's numbers and notations are details.
import {portName, signedName} from "../../common/names.js";
import {N_, say, sayWord} from "../../common/words.js";
import {DAY, amount, clockOf, length} from "../local.js";
import {addSentences, idSentence} from "../signing.js";
import {
  HOLIDAY,
  dateText,
  endsNextDay,
  groupsOf,
  readHours,
  readPrice,
  runsOf,
  spansOn,
} from "./notation.js";
/** @import {Period} from "../../common/api.js" */
/** @import {Span} from "./notation.js" */

// A closure with this end or a later one has none.
export const FOR_EVER = 4102444799000;
const NEAR_MS = 100 * DAY; // a time that is further away is named with its year

/**
 * @param {string[]} texts
 * @returns {string}
 */
export const listText = (texts) => texts.join(say(", "));

const DAY_NAMES = {
  Mo: N_("Mon"),
  Tu: N_("Tue"),
  We: N_("Wed"),
  Th: N_("Thu"),
  Fr: N_("Fri"),
  Sa: N_("Sat"),
  Su: N_("Sun"),
  PH: N_("Holidays"),
};

/**
 * @param {string} day
 * @returns {string}
 */
export const dayName = (day) => sayWord(DAY_NAMES, day);
/**
 * @param {{port?: string, pad?: string}} place
 * @param {(port: string) => string} [nameOf]
 * @returns {string}
 */
export const whereText = ({port, pad}, nameOf = portName) =>
  pad
    ? say("pad {1} of {0}", nameOf(port), pad)
    : say("all pads of {0}", nameOf(port));

/** @param {{port?: string, pad?: string}} place */
const signedWhere = (place) => whereText(place, signedName);

/**
 * Return the start of a setting, or 0 if it has begun.
 * @param {{from?: number}} setting
 * @returns {number}
 */
export const laterStart = ({from}) => (from > Date.now() ? from : 0);

/**
 * from 0: at once. until 0: no end. The text names each date and zone once.
 * @param {Partial<Period> & {port?: string}} period
 * @returns {string}
 */
export function periodText({port, from, until}) {
  const clock = clockOf(port),
    end = until < FOR_EVER ? until : 0;
  const hasTwoZones = from && end && clock.zone(from) !== clock.zone(end);
  /** @param {number} time */
  const dated = (time) =>
    Math.abs(time - Date.now()) < NEAR_MS
      ? `${clock.day(time)}, ${clock.time(time)}`
      : `${clock.date(time)} ${clock.time(time)}`;
  /**
   * @param {string} text
   * @param {number} time
   */
  const zoned = (text, time) =>
    hasTwoZones ? `${text} (${clock.zone(time)})` : clock.withZone(text, time);

  const start = from
    ? say(
        "from {0}",
        end && !hasTwoZones ? dated(from) : zoned(dated(from), from),
      )
    : say("from now");
  if (!end) return say("{0} until further notice", start);

  const isSameDay = from && clock.date(from) === clock.date(end);
  return say(
    "{0} until {1}",
    start,
    zoned(isSameDay ? clock.time(end) : dated(end), end),
  );
}

const EVENT_NAMES = {
  dawn: N_("dawn"),
  sunrise: N_("sunrise"),
  sunset: N_("sunset"),
  dusk: N_("dusk"),
};

/**
 * time: like "09:30", or an event of the sun.
 * @param {string} time
 * @returns {string}
 */
export const timeText = (time) => sayWord(EVENT_NAMES, time);
/** @param {Span[]} spans */
const spansText = (spans) =>
  listText(
    spans.map((span) =>
      endsNextDay(span)
        ? say(
            "{0} to {1} of the next day",
            timeText(span.from),
            timeText(span.until),
          )
        : say("{0} to {1}", timeText(span.from), timeText(span.until)),
    ),
  );
/** @param {string[]} days */
const daysText = (days) =>
  listText(
    runsOf(days).map(([first, last]) =>
      first === last
        ? dayName(first)
        : say("{0} to {1}", dayName(first), dayName(last)),
    ),
  );

/**
 * Return sentences for hours; none if only their text says them exactly.
 * @param {string} text
 * @returns {string[]}
 */
export function hoursSentences(text) {
  const form = readHours(text);
  if (!form) return [];

  const groups = groupsOf(form);
  const openDays = groups.flatMap(({days}) => days).length;
  return [
    ...groups.map(({days, spans}) =>
      say("Open {0}: {1}.", daysText(days), spansText(spans)),
    ),
    form.holidays === "own" &&
      say("On holidays only: {0}.", spansText(spansOn(form, HOLIDAY))),
    form.holidays === "closed" && say("Closed on holidays."),
    form.periods.length === 0
      ? say("Always closed.")
      : openDays < 7 && say("Closed at all other times."),
  ].filter(Boolean);
}

/**
 * The same for a price.
 * @param {string} formula
 * @param {string} currency
 * @returns {string[]}
 */
export function priceSentences(formula, currency) {
  const form = readPrice(formula);
  if (!form) return [];
  return [
    (form.base > 0 || form.rate === 0) &&
      say("Each take-off or landing costs {0}.", amount(form.base, currency)),
    form.rate > 0 &&
      say(
        "The slot costs {0} for each {1} that has begun.",
        amount(form.rate, currency),
        length(60000 * form.minutes),
      ),
  ].filter(Boolean);
}

/**
 * @param {string} text
 * @param {string} port
 * @param {number[]} dates
 */
const datesSentence = (text, port, dates) =>
  dates.length > 0
    ? [say(text, signedName(port), listText(dates.map(dateText)))]
    : [];

const LATE_MOVEMENT = N_(
  "If the clearance had ended by then, this counts as an incursion, and blocks the pad until it is reported empty.",
);

/** @param {{port?: string, lock?: number, time?: number}} op */
const lockSentences = ({port, lock, time}) => [
  say("Seen at {0}.", clockOf(port).moment(time)),
  {detail: say("The report refers to lock {0}.", lock)},
];

/** @param {{number?: number}} op */
const closureSentence = ({number}) =>
  number > 0 && {detail: say("Closure {0}.", number)};

/**
 * Return the words for a setting. Its notation is a detail if they say it all.
 * @param {string[]} sentences
 * @param {string} notation
 */
const settingSentences = (sentences, notation) =>
  sentences.length > 0 ? [...sentences, {detail: notation}] : [notation];

addSentences({
  close_pad: (op) => [
    op.number > 0
      ? say("Finish closing {0}.", signedWhere(op))
      : say("Close {0} {1}.", signedWhere(op), periodText(op)),
    ...(op.reason ? [say("Reason: “{0}”.", op.reason)] : []),
    say(
      "Flights during the closure move to their alternates, or are revoked permanently.",
    ),
    closureSentence(op),
    {
      detail: say(
        "If one transaction cannot handle all flights, the desk signs further transactions.",
      ),
    },
    say(
      "An aircraft in the air keeps its landing, and its pilot chooses a place.",
    ),
  ],
  stop_pad: (op) => [
    say("Stop {0}.", signedWhere(op)),
    say("Reason: “{0}”.", op.reason),
  ],
  release_stop: (op) => [
    op.override
      ? say("Override the stop of {0}.", signedWhere(op))
      : say("Release your stop of {0}.", signedWhere(op)),
    {detail: say("Stop number {0}.", op.number)},
    op.override > 0 &&
      say("The history shows that you have ended another person's stop."),
    say(
      "Look at the pad first. An aircraft that waits can land or start at once.",
    ),
  ],
  vacated: (op) => [
    say("The pad is empty: {0}", signedWhere(op)),
    say(
      "This unblocks the pad, and ends the stay of every aircraft on it. " +
        "Look at the pad first. No landing is cleared while its sensor " +
        "detects something.",
    ),
  ],
  placed: (op) => [
    op.aircraft
      ? say("{0} stands on {1}.", op.aircraft, signedWhere(op))
      : say("An aircraft stands on {0}.", signedWhere(op)),
    op.by_person > 0 &&
      say(
        "No landing is cleared there until it takes off, or the pad is reported empty.",
      ),
    say(
      "This ends no flight. If the aircraft has just landed, tell its operator.",
    ),
  ],
  departed: (op) => [
    say("{0} has taken off from {1}.", op.aircraft, signedWhere(op)),
    ...lockSentences(op),
    say(LATE_MOVEMENT),
  ],
  landed: (op) => [
    op.identified
      ? say("{0} has landed on {1}.", op.aircraft, signedWhere(op))
      : say("Something has landed on {0}.", signedWhere(op)),
    op.identified > 0 &&
      say(
        "You confirm that this aircraft is the one on the pad. Its pilot " +
          "can then no longer request a landing.",
      ),
    ...lockSentences(op),
    say(LATE_MOVEMENT),
  ],
  unused: (op) => [
    say("The clearance for {0} was not used.", signedWhere(op)),
    op.aircraft !== "" && say("{0} is still on the pad.", op.aircraft),
    say(
      "You vouch that the cleared aircraft is not moving there, and no longer can. Another aircraft may be cleared at once.",
    ),
    ...lockSentences(op),
  ],
  end_emergency: (op) => [
    say("End the emergency"),
    idSentence(op.reservation),
    say(
      "The aircraft loses its clearance and its priority. Sign only if " +
        "you know that it is on the ground, or is not coming.",
    ),
    {detail: say("This ends declaration {0}, and no later one.", op.nonce)},
  ],
  open_pad: (op) => [
    op.number > 0
      ? say("End this closure of {0}.", signedWhere(op))
      : say("Put {0} into service.", signedWhere(op)),
    closureSentence(op),
    say("Other closures and stops stay."),
  ],
  set_hours: (op) =>
    op.hours === ""
      ? [
          say(
            "Remove the hours “{0}” for {1}, {2}.",
            op.name,
            signedWhere(op),
            periodText(op),
          ),
        ]
      : [
          say(
            "Set the hours “{0}” for {1}, {2}.",
            op.name,
            signedWhere(op),
            periodText(op),
          ),
          ...settingSentences(
            hoursSentences(op.hours),
            say("In OpenStreetMap's notation: “{0}”.", op.hours),
          ),
          say(
            "Message for a refused operator: {0}",
            listText(
              [op.text, op.text_ja]
                .filter(Boolean)
                .map((text) => say("“{0}”", text)),
            ),
          ),
        ],
  set_price: (op) =>
    op.formula === ""
      ? [
          say(
            "Remove the price “{0}” for {1}, {2}.",
            op.name,
            signedWhere(op),
            periodText(op),
          ),
        ]
      : [
          say(
            "Set the price “{0}” for {1}, {2}.",
            op.name,
            signedWhere(op),
            periodText(op),
          ),
          ...settingSentences(
            priceSentences(op.formula, op.currency),
            op.currency
              ? say("As a formula, in {1}: {0}", op.formula, op.currency)
              : say("As a formula: {0}", op.formula, op.currency),
          ),
        ],
  set_holidays: ({port, added, removed}) => [
    ...datesSentence(N_("Add holidays of {0}: {1}."), port, added),
    ...datesSentence(N_("Remove holidays of {0}: {1}."), port, removed),
  ],
});
