// A month's statement as data: its lines, their sums, and the words for a line.
// The ledger computes each amount: run/docs/reference/prices.md has the rules.
import {N_, say, sayWord} from "../../common/words.js";
import {clockFrom} from "../local.js";

const COLUMNS = /** @type {const} */ ([
  "start",
  "end",
  "port",
  "pad",
  "operator_name",
  "aircraft",
  "payment",
  "price",
  "currency",
  "reservation",
  "transaction",
  "kind",
  "reason",
  "seconds",
  "signed",
  "evidence",
]);

/** @typedef {Record<(typeof COLUMNS)[number], string>} Charge */
/** @typedef {"port" | "operator_name"} Side the column that names the other party */
/** @typedef {{name: string, currency: string, due: number, open: number, disputed: number}} Sums */

/**
 * Read a statement's CSV. Its cells have only names, words and numbers, so none is
 * quoted. An apostrophe guards a name that begins with a hyphen.
 * @param {string} text
 * @returns {Charge[]} the disputed lines, and then the others
 */
export function chargesOf(text) {
  const [header, ...lines] = text.trimEnd().split("\r\n");
  const places = COLUMNS.map((name) => header.split(",").indexOf(name));
  const charges = lines.map((line) => {
    const cells = line.split(/,'?/),
      charge = /** @type {Charge} */ ({});
    COLUMNS.forEach((name, i) => (charge[name] = cells[places[i]]));
    return charge;
  });

  return [
    ...charges.filter(({payment}) => payment === "disputed"),
    ...charges.filter(({payment}) => payment !== "disputed"),
  ];
}

/**
 * Return the sums for each currency; with `side`, for each party and currency.
 * @param {Charge[]} charges
 * @param {Side} [side]
 * @returns {Sums[]}
 */
export function sumsOf(charges, side) {
  const sums = new Map();
  for (const charge of charges) {
    const {payment, price, currency} = charge;
    if (!["due", "open", "disputed"].includes(payment)) continue;
    const name = side ? charge[side] : "";
    const key = `${name} ${currency}`;
    if (!sums.has(key))
      sums.set(key, {name, currency, due: 0, open: 0, disputed: 0});
    sums.get(key)[payment] += Number(price);
  }
  return [...sums.values()].sort((a, b) => a.name.localeCompare(b.name));
}

// ---- words ----

/**
 * Each time of a statement has its port's offset, so no port's clock is loaded.
 * @param {string} time like 2027-01-31T09:30:00+09:00
 */
function offsetOf(time) {
  const [, sign, hours, minutes] = /([+-])(\d\d):(\d\d)$/.exec(time) ?? [];
  return sign ? 60 * Number(sign + hours) + Number(sign + minutes) : 0;
}

/** @param {string} time */
const momentText = (time) =>
  clockFrom({offset: offsetOf(time), changes: []}).fullMoment(Date.parse(time));

/**
 * @param {Charge} charge
 * @returns {string}
 */
export const slotText = ({start, end}) =>
  clockFrom({
    offset: offsetOf(start),
    changes: [{at: Date.parse(end), offset: offsetOf(end)}],
  }).fullSpan(Date.parse(start), Date.parse(end));

const KINDS = {
  go_around: N_("New slot after a go-around or an emergency."),
  alternate: N_("Slot at the alternate."),
  extension: N_("Time added to the slot."),
  overstay: N_("Time on the pad after the slot."),
  recalled: N_("Time for which the pad was occupied after a recalled landing."),
};

const REASONS = {
  open: N_("Booked. The amount can still change."),
  used: N_("The aircraft used the pad."),
  no_show: N_("Neither flown nor cancelled."),
  given_back: N_("Cancelled or moved too late to be free."),
  port_alone: N_("Only the port reports that the aircraft used the pad."),
  asked_late: N_(
    "A late request got no clearance. The time before the request is " +
      "charged.",
  ),
  in_time: N_("Cancelled or moved in time."),
  taken_away: N_(
    "Ended or moved by a port, the authority or a priority flight.",
  ),
  not_cleared: N_("The port gave no clearance in time, or withdrew it."),
  expired: N_("The slot expired."),
  unanswered: N_("The port did not answer the request for a clearance."),
  withdrawn: N_("The port withdrew its clearance."),
  no_take_off: N_("The flight had no clearance from its port of departure."),
  unconfirmed: N_("Only the port reports that the aircraft used the pad."),
  interrupted: N_(
    "The network was down, a pad was unusable or closed, a priority flight took the slot, or a port's report is missing.",
  ),
  unknown: N_("The records do not show how this slot ended."),
};

/**
 * Say what a line is for, and why it costs what it does.
 * @param {Charge} charge
 * @returns {string}
 */
export const chargeText = ({kind, reason, payment}) =>
  (kind === "booked" ? "" : sayWord(KINDS, kind) + " ") +
  sayWord(REASONS, payment === "unknown" ? payment : reason);

// The events at the beginning and at the end of a disputed period.
const UNCLEARED = N_("The slot ended without a clearance.");
const ENDED = N_("The slot ended.");
/** @type {Record<string, string[]>} */
const EVENTS = {
  unanswered: [N_("The operator asked for a clearance."), UNCLEARED],
  withdrawn: [REASONS.withdrawn, UNCLEARED],
  no_take_off: [N_("The take-off began to wait for a clearance."), ENDED],
  unconfirmed: [
    N_("The port reported the aircraft. The operator did not confirm that."),
    ENDED,
  ],
  interrupted: [N_("The slot was due to begin."), ENDED],
};

/**
 * Return the evidence of a disputed line: [when, what happened] in order of time.
 * @param {Charge} charge
 * @returns {string[][]}
 */
export function evidenceOf({evidence}) {
  const [reason, ...times] = evidence.split(/[ /]/);
  return times
    .map((time, i) => ({time, event: EVENTS[reason]?.[i] ?? reason}))
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time))
    .map(({time, event}) => [momentText(time), say(event)]);
}
