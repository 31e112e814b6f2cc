// The transactions of the pilot's view: their operations, words and outcomes.
import {N_, say, sayWord} from "../common/words.js";
import {nextNonce} from "./clearance.js";
import {legText, shortId} from "./flight_change.js";
import {isLive, outcomesOf} from "./flight_list.js";
import {clockOf, MINUTE} from "./local.js";
import "./places.js";
import {addSentences, outcomeText} from "./signing.js";
import {canTakeOff} from "./start.js";
import {hex, operation, states, unhex} from "./wire.js";
/** @import {FlightList, OpOutcome, Row} from "./flight_list.js" */
/** @import {Desk} from "./main.js" */
/** @import {Entry} from "./outbox.js" */
/** @import {PossibleStart} from "./start.js" */
/** @import {EncodedOp} from "./wire.js" */

/**
 * Before the server's first answer, the lists can be empty.
 * @typedef {object} Situation
 * @property {string} id the followed reservation
 * @property {Row[]} legs the rows of its flight
 * @property {PossibleStart[]} starts
 * @property {boolean} mayStart the verdict is amber
 * @property {number} protocol the ledger's protocol version
 * @property {number} now the ledger's time
 */

/** @typedef {Partial<Row> & {reservation: string, nonce: number}} TakeOff */

const AROUND = {after: MINUTE / 2, length: 5 * MINUTE}; // the window of a go-around
const STOPS_MAX = 32; // in one transaction

/** @param {TakeOff} row */
const isWaitingToStart = (row) =>
  canTakeOff(row) &&
  !row.airborne &&
  ["confirmed", "cleared"].includes(row.state);

/**
 * Return the take-offs that a stop names, each once. The flight's own take-off
 * is always included: another device may have asked a moment ago.
 * @param {Pick<Situation, "legs" | "starts"> & {id?: string}} situation
 * @returns {TakeOff[]}
 */
export function takeOffsOf({id, legs, starts}) {
  /** @type {TakeOff[]} */
  const own =
    legs.length === 0
      ? [{reservation: id, nonce: 0}]
      : legs.filter(isWaitingToStart);
  const all = [...own, ...starts]
    .filter((one) => isLive(one) && canTakeOff(one))
    .sort((a, b) => a.nonce - b.nonce);
  return [...new Map(all.map((one) => [one.reservation, one])).values()].slice(
    -STOPS_MAX,
  );
}

/**
 * @param {"cancel" | "declare_emergency"} name
 * @returns {(takeOff: TakeOff) => EncodedOp}
 */
const naming =
  (name) =>
  ({reservation}) =>
    operation(name, {reservation: unhex(reservation)});

/** @param {Situation} situation */
const abortOps = (situation) =>
  takeOffsOf(situation).map((one) =>
    operation("abort_take_off", {
      reservation: unhex(one.reservation),
      nonce: nextNonce(one, situation.now),
    }),
  );

/**
 * Protocol version 1 has no abort. There, `cancel` stops a take-off before its
 * clearance, and an emergency after it. A landing place must never be
 * cancelled.
 * @param {Situation} situation
 * @returns {TakeOff[]}
 */
export const cancellable = ({legs, starts, mayStart}) =>
  !mayStart
    ? []
    : takeOffsOf({legs, starts: starts.filter(isWaitingToStart)}).filter(
        isWaitingToStart,
      );

/**
 * Return the operations of an action. The ledger executes each by itself, so a
 * stop works whichever state the take-off has reached when the transaction
 * arrives.
 * @param {string} name
 * @param {Situation} situation
 * @param {{port: string, pad: string} | null} [place] the pad that an emergency names
 * @returns {EncodedOp[]}
 */
export function actionOps(name, situation, place) {
  const {id, legs, protocol, now} = situation;
  const landing = legs.findLast(isLive),
    reservation = unhex(landing?.reservation ?? id);

  if (name === "abort") return abortOps(situation);
  if (name === "stop") {
    return cancellable(situation).flatMap((one) => [
      naming("cancel")(one),
      naming("declare_emergency")(one),
    ]);
  }
  if (name === "emergency") {
    // A slot for any movement may be where this aircraft wants to land.
    const stops =
      protocol > 1
        ? abortOps(situation)
        : cancellable(situation)
            .filter((one) => one.movement === "departure" && !landing?.airborne)
            .map(naming("cancel"));
    return [operation("declare_emergency", {reservation, ...place}), ...stops];
  }
  if (name === "end") return [operation("end_flight", {reservation})];

  const start = Math.ceil((now + AROUND.after) / AROUND.after) * AROUND.after;
  return [
    operation("go_around", {
      reservation,
      ...(landing && {
        port: landing.port,
        pad: landing.pad,
        start,
        end: start + AROUND.length,
      }),
    }),
  ];
}

// ---- words ----

/** @param {FlightList} list */
export function addPilotSentences(list) {
  /** @param {string} id */
  const legOf = (id) =>
    list.flightOf(id)?.legs.find((leg) => leg.reservation === id);
  /** @param {Uint8Array} bytes */
  const place = (bytes) => {
    const id = hex(bytes),
      leg = legOf(id);
    return say(
      "Reservation {0}. {1}",
      shortId(id),
      leg ? say("{0}.", legText(leg)) : "",
    );
  };

  addSentences({
    request_clearance: ({reservation, aircraft}, ops) => [
      say("Ask the port for a clearance"),
      place(reservation),
      aircraft !== "" && say("Aircraft {0}.", aircraft),
      ops.length === 1 &&
        say("The port answers when the slot has begun and its pad is ready."),
    ],
    leave_early: () => [
      say("Move the take-off forward to now"),
      say(
        "The aircraft may start at once. Its landing slot begins earlier by " +
          "as much, and the ports may charge the added time.",
      ),
    ],
    abort_take_off: ({reservation}) => [
      say("Abort the take-off"),
      place(reservation),
    ],
    end_flight: ({reservation}) => [
      say("End the flight: the aircraft has landed elsewhere"),
      say(
        "The aircraft loses its landing slot, so never sign this while it " +
          "flies. You pay as for a cancellation.",
      ),
      place(reservation),
    ],
    declare_emergency: ({reservation, port, pad}) => [
      say("Declare an emergency"),
      port === ""
        ? say(
            "The aircraft gets its reserved pad for 15 minutes, before all others.",
          )
        : say(
            "The aircraft gets {0}, pad {1}, for 15 minutes, before all others.",
            port,
            pad,
          ),
      place(reservation),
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
  abort_take_off: N_("The abort is on the ledger."),
  cancel: N_("The flight is cancelled."),
  end_flight: N_("The flight has ended, and its landing slot is free."),
  emergency: N_("The emergency is on the ledger. You have {0}, pad {1}: {2}."),
  around: N_(
    "Go around. Your new slot is {0}, pad {1}: {2}. Ask to land again.",
  ),
  no_window: N_(
    "Go around. No slot is free at {0}. Ask to land again when the port has given you one, or declare an emergency.",
  ),
};

/** @param {OpOutcome} outcome */
function grantText({name, details}) {
  if (name !== "declare_emergency" && name !== "go_around")
    return sayWord(DONE, name);
  const {port, pad, start, end, state} = details;
  const word =
    name === "declare_emergency"
      ? "emergency"
      : states[state] === "contingent"
        ? "no_window"
        : "around";
  return sayWord(DONE, word, port, pad, clockOf(port).span(start, end));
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
  const texts = new Set(grantsOf(entry).map(grantText));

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
    texts.add(
      code === "grounded"
        ? say("No emergency is recorded, because the aircraft does not fly.")
        : outcomeText(entry, desk),
    );
  return [...texts].join(" ");
}
