// The transactions of the pilot's view: their operations, words and outcomes.
import {portName, signedName} from "../../common/names.js";
import {N_, say, sayWord} from "../../common/words.js";
import {legText} from "../flight_change.js";
import {isLive, outcomesOf} from "../flight_list.js";
import {clockOf} from "../local.js";
import {isOpen} from "../pending.js";
import {isSamePad} from "../place_choice.js";
import {placeOutcome} from "../places.js";
import {addSentences, idSentence, idText, outcomeText} from "../signing.js";
import {canTakeOff} from "../start.js";
import {hex, operation, unhex} from "../wire.js";
/** @import {FlightList, OpOutcome, Row} from "../flight_list.js" */
/** @import {Desk} from "../main.js" */
/** @import {Entry} from "../outbox.js" */
/** @import {EncodedOp} from "../wire.js" */
/** @import {Situation} from "./phase.js" */

/** @typedef {Partial<Row> & {reservation: string}} TakeOff */

const ABORTS_MAX = 32; // in one transaction
const URGENT = [
  "abort_take_off",
  "go_around",
  "declare_emergency",
  "end_flight",
];

/** @param {TakeOff} row */
const isWaitingToStart = (row) =>
  canTakeOff(row) &&
  !row.airborne &&
  ["confirmed", "cleared"].includes(row.state);

/**
 * Return the take-offs that an abort names, each once. The flight's own take-off
 * is always included: another device may have asked a moment ago.
 * @param {Pick<Situation, "legs" | "starts"> & {id?: string}} situation
 * @returns {TakeOff[]}
 */
export function takeOffsOf({id, legs, starts}) {
  /** @type {TakeOff[]} */
  const own =
    legs.length === 0 ? [{reservation: id}] : legs.filter(isWaitingToStart);
  const all = [...own, ...starts].filter(
    (one) => isLive(one) && canTakeOff(one),
  );
  return [...new Map(all.map((one) => [one.reservation, one])).values()].slice(
    0,
    ABORTS_MAX,
  );
}

/**
 * @param {Situation} situation
 * @returns {EncodedOp[]}
 */
export const abortOps = (situation) =>
  takeOffsOf(situation).map((one) =>
    operation("abort_take_off", {reservation: unhex(one.reservation)}),
  );

/**
 * @param {Situation} situation
 * @param {number} version of the landing, as the pilot has seen it
 * @returns {EncodedOp[]}
 */
export const endOps = ({id, legs}, version) => [
  operation("end_flight", {
    reservation: unhex(legs.findLast(isLive)?.reservation ?? id),
    version,
  }),
];

/**
 * True if the pilot's view shows a late transaction. It must be a pilot's action for
 * this flight, whose outcome the rows do not show: it is open, or it has failed. A failure
 * stays until the pilot closes it. The verdict explains a request that has failed.
 * @param {Entry} entry
 * @param {Pick<Situation, "id" | "legs">} situation
 * @returns {boolean}
 */
export function concernsPilot(entry, {id, legs}) {
  const ids = [id, ...legs.map((leg) => leg.reservation)];
  /** @param {string[]} names */
  const has = (names) =>
    entry.ops.some(
      ({name, fields}) =>
        names.includes(name) && ids.includes(hex(fields.reservation)),
    );

  if (isOpen(entry)) return has([...URGENT, "request_clearance"]);
  return entry.state !== "granted" && has(URGENT);
}

// ---- words ----

const REQUESTS = {
  1: N_("Ask for a clearance to take off from {0}, pad {1}"),
  2: N_("Ask for a clearance to land at {0}, pad {1}"),
};

/** @param {FlightList} list */
export function addPilotSentences(list) {
  /** @param {string} id */
  const legOf = (id) =>
    list.flightOf(id)?.legs.find((leg) => leg.reservation === id);
  /** @param {Uint8Array} bytes */
  const place = (bytes) => {
    const leg = legOf(hex(bytes));
    return leg && say("{0}.", legText(leg));
  };

  addSentences({
    request_clearance: ({reservation, movement, port, pad, aircraft}, ops) => [
      sayWord(REQUESTS, movement, signedName(port), pad),
      idSentence(reservation),
      aircraft !== "" && say("Aircraft {0}.", aircraft),
      ops.length === 1 &&
        say("The port answers when the slot has begun and its pad is ready."),
    ],
    leave_early: () => [
      say("Move the take-off forward to now"),
      say(
        "The aircraft may start at once. Its landing slot begins earlier " +
          "by the same amount, and the ports may charge the added time.",
      ),
    ],
    abort_take_off: ({reservation}) => [
      say("Abort the take-off"),
      place(reservation),
      idText(reservation),
    ],
    end_flight: ({reservation}) => [
      say("End the flight: the aircraft is on the ground"),
      say(
        "The aircraft loses its landing slot, so never sign this while it " +
          "flies. You pay as for a cancellation.",
      ),
      place(reservation),
      idText(reservation),
    ],
    declare_emergency: ({reservation, port, pad, insists}) => [
      say("Declare an emergency"),
      port === ""
        ? say(
            "The aircraft gets its reserved pad for 15 minutes, and the " +
              "port clears it ahead of others.",
          )
        : say(
            "The aircraft gets {0}, pad {1}, for 15 minutes, and the port " +
              "clears it ahead of others.",
            signedName(port),
            pad,
          ),
      insists > 0 && say("You insist on this pad, even if it is closed."),
      port === "" && place(reservation),
      (port === "" ? idText : idSentence)(reservation),
    ],
  });
}

/**
 * Return the operations of a settled entry that took effect.
 * @param {Entry} entry
 * @returns {OpOutcome[]}
 */
export const grantsOf = (entry) =>
  entry.receipt ? outcomesOf(entry).filter(({code}) => code === "granted") : [];

const DONE = {
  abort_take_off: N_("The abort is recorded."),
  end_flight: N_("The flight has ended, and its landing slot is free."),
  declare_emergency: N_(
    "The emergency is recorded. You have {0}, pad {1}: {2}.",
  ),
};

/**
 * True if an operation gives a landing its place.
 * @param {{name: string}} op
 * @returns {boolean}
 */
export const isPlacing = ({name}) =>
  name === "go_around" || name === "declare_emergency";

/** @param {OpOutcome} outcome */
function grantText({name, fields, details}) {
  if (name !== "declare_emergency") return sayWord(DONE, name);
  const {port, pad, start, end} = details;
  const text = sayWord(
    DONE,
    name,
    portName(port),
    pad,
    clockOf(port).span(start, end),
  );
  return fields.port === "" || isSamePad(fields, details)
    ? text
    : say("That pad was not available. {0}", text);
}

/**
 * Say what the ledger has made of an action.
 * @param {Desk} desk
 * @param {Entry} entry
 * @returns {string}
 */
export function actionText(desk, entry) {
  const [{name}] = entry.ops,
    code = entry.receipt?.ops[0]?.code;
  if (name === "go_around") return placeOutcome(desk, entry).text;
  const texts = new Set(grantsOf(entry).map(grantText));
  if (code === "grounded")
    return [
      ...texts,
      say("No emergency is recorded yet: no port has reported a take-off."),
    ].join(" ");

  if (texts.size === 0) {
    const hasGone =
      name === "abort_take_off" &&
      ["airborne", "unknown_reservation"].includes(code);
    return hasGone
      ? say(
          "Too late to abort: the aircraft has taken off, or its slot has ended.",
        )
      : outcomeText(entry, desk);
  }
  if (name === "declare_emergency" && code !== "granted")
    texts.add(outcomeText(entry, desk));
  return [...texts].join(" ");
}
