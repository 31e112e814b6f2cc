// The transactions of the pilot's view: their operations, words and outcomes.
import {say} from "../common/words.js";
import {nextNonce} from "./clearance.js";
import {legText, shortId} from "./flight_change.js";
import {isLive, outcomesOf} from "./flight_list.js";
import {clockOf, MINUTE} from "./local.js";
import {addSentences, outcomeText} from "./signing.js";
import {canTakeOff} from "./start.js";
import {hex, operation, states, unhex} from "./wire.js";

const AROUND = {after: MINUTE / 2, length: 5 * MINUTE}; // the window of a go-around
const STOPS_MAX = 32; // in one transaction

// A situation is {id, legs, starts, mayStart, protocol, now}: the followed reservation,
// the rows of its flight, the result of possibleStarts(), whether the verdict is amber,
// and the ledger's protocol version and time. Before the server's first answer, the
// lists can be empty.

const isWaitingToStart = (row) =>
  canTakeOff(row) &&
  !row.airborne &&
  ["confirmed", "cleared"].includes(row.state);

// Return the take-offs that a stop names, each once. The flight's own take-off is
// always included: another device may have asked a moment ago.
export function takeOffsOf({id, legs, starts}) {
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

const naming =
  (name) =>
  ({reservation}) =>
    operation(name, {reservation: unhex(reservation)});

const abortOps = (situation) =>
  takeOffsOf(situation).map((one) =>
    operation("abort_take_off", {
      reservation: unhex(one.reservation),
      nonce: nextNonce(one, situation.now),
    }),
  );

// Protocol version 1 has no abort. There, `cancel` stops a take-off before its
// clearance, and an emergency after it. A landing place must never be cancelled.
export const cancellable = ({legs, starts, mayStart}) =>
  !mayStart
    ? []
    : takeOffsOf({legs, starts: starts.filter(isWaitingToStart)}).filter(
        isWaitingToStart,
      );

// Return the operations of an action. The ledger executes each by itself, so a stop
// works whichever state the take-off has reached when the transaction arrives.
export function actionOps(name, situation) {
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
    return [operation("declare_emergency", {reservation}), ...stops];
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

export function addPilotSentences(list) {
  const legOf = (id) =>
    list.flightOf(id)?.legs.find((leg) => leg.reservation === id);
  const place = (bytes) => {
    const id = hex(bytes),
      leg = legOf(id);
    return say(
      "pilot_sign_for",
      shortId(id),
      leg ? say("flights_sentence", legText(leg)) : "",
    );
  };

  addSentences({
    request_clearance: ({reservation, aircraft}, ops) => [
      say("pilot_sign_request"),
      place(reservation),
      aircraft !== "" && say("sign_aircraft", aircraft),
      ops.length === 1 && say("pilot_sign_open"),
    ],
    leave_early: () => [
      say("pilot_sign_leave"),
      say("pilot_sign_leave_effect"),
    ],
    abort_take_off: ({reservation}) => [say("pilot_abort"), place(reservation)],
    end_flight: ({reservation}) => [
      say("pilot_sign_end"),
      say("pilot_sign_end_effect"),
      place(reservation),
    ],
    declare_emergency: ({reservation, port, pad}) => [
      say("pilot_sign_emergency"),
      port === ""
        ? say("pilot_sign_own_pad")
        : say("pilot_sign_pad", port, pad),
      place(reservation),
    ],
    go_around: ({
      reservation,
      port,
      pad,
      start,
      end,
      price_max,
      hourly_max,
    }) => [
      say("pilot_sign_around"),
      port !== "" &&
        say("pilot_sign_window", port, pad, clockOf(port).span(start, end)),
      say("pilot_sign_fallback"),
      price_max + hourly_max === 0 && say("pilot_sign_no_more"),
      say("pilot_sign_for", shortId(hex(reservation)), ""),
    ],
  });
}

// Return the operations of a settled entry that took effect.
export const grantsOf = (entry) =>
  entry.receipt ? outcomesOf(entry).filter(({code}) => code === "granted") : [];

function grantText({name, details}) {
  if (name !== "declare_emergency" && name !== "go_around")
    return say("pilot_done_" + name);
  const {port, pad, start, end, state} = details;
  const word =
    name === "declare_emergency"
      ? "emergency"
      : states[state] === "contingent"
        ? "no_window"
        : "around";
  return say("pilot_done_" + word, port, pad, clockOf(port).span(start, end));
}

// Say what the ledger has made of an action.
export function actionText(desk, entry) {
  const [{name}] = entry.ops,
    code = entry.receipt?.ops[0]?.code;
  const texts = new Set(grantsOf(entry).map(grantText));

  if (texts.size === 0) {
    const hasGone =
      name === "abort_take_off" &&
      ["airborne", "unknown_reservation"].includes(code);
    return hasGone ? say("pilot_abort_late") : outcomeText(entry, desk);
  }
  if (name === "declare_emergency" && code !== "granted")
    texts.add(
      code === "grounded" ? say("pilot_grounded") : outcomeText(entry, desk),
    );
  return [...texts].join(" ");
}
