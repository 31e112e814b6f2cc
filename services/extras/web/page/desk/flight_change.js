// The actions on a booked flight, and the words for their operations.
import {signedName} from "../common/names.js";
import {N_, say, sayWord} from "../common/words.js";
import {flightList, isLive} from "./flight_list.js";
import {isPlanned, isUnfinished} from "./legs.js";
import {clockOf} from "./local.js";
import {addSentences, idSentence, idText} from "./signing.js";
import {hex} from "./wire.js";
/** @import {Operations} from "#messages" */
/** @import {State} from "#openapi" */
/** @import {Flight} from "./flight_list.js" */
/** @import {Leg} from "./legs.js" */
/** @import {Desk} from "./main.js" */

const MOVEMENTS = {
  any: N_("Slot"),
  departure: N_("Take-off"),
  arrival: N_("Landing"),
};

/**
 * @param {string} movement
 * @returns {string}
 */
export const movementText = (movement) => sayWord(MOVEMENTS, movement);

const ACTIONS = {
  move: N_("Move"),
  shorten: N_("Shorten"),
  cancel: N_("Cancel"),
  confirm: N_("Confirm"),
};

/**
 * @param {string} action
 * @returns {string}
 */
export const actionName = (action) => sayWord(ACTIONS, action);

/**
 * @param {Partial<Leg>} leg
 * @returns {string}
 */
export const legText = ({movement, port, pad, start, end}) =>
  say(
    "{0} at {1}, pad {2}: {3}",
    movementText(movement),
    signedName(port),
    pad,
    clockOf(port).span(start, end),
  );

/** @param {Desk} desk */
export function addChangeSentences(desk) {
  const list = flightList(desk);
  /** @param {Uint8Array} bytes */
  const legsOf = (bytes) => list.flightOf(hex(bytes))?.legs ?? [];

  /**
   * An operation names only an id. A server could list another flight under it.
   * @param {Uint8Array} bytes
   */
  function doubt(bytes) {
    const legs = legsOf(bytes);
    return (
      legs.some((leg) => isLive(leg) && !list.proofOf(leg, {legs})) &&
      say("This reservation is unverified. Compare its id before you sign.") +
        " " +
        idText(bytes)
    );
  }

  /** @param {Operations["amend"]} op */
  function amend({reservation, pad, start, end, ...limits}) {
    const id = hex(reservation);
    const {movement = "any", port = ""} =
      legsOf(reservation).find((leg) => leg.reservation === id) ?? {};
    return [
      legText({movement, port, pad, start, end}),
      say("This replaces its present time and pad."),
      doubt(reservation),
      idSentence(reservation),
      {limits},
    ];
  }

  /** @param {Operations["extend"]} op */
  function extend({reservation, end, ...limits}) {
    const {
      port = "",
      pad = "",
      start = end,
    } = list.rowOf(hex(reservation)) ?? {};
    return [
      say(
        "Turnaround at {0}, pad {1}: {2}",
        signedName(port),
        pad,
        clockOf(port).span(start, end),
      ),
      doubt(reservation),
      idSentence(reservation),
      {limits},
    ];
  }

  /**
   * @param {string} text
   * @param {{reservation: Uint8Array}} op
   */
  const naming = (text, {reservation}) => [
    say(text),
    ...legsOf(reservation).map((leg) => say("{0}.", legText(leg))),
    doubt(reservation),
    idSentence(reservation),
  ];
  addSentences({
    amend,
    extend,
    cancel: (op) => [
      ...naming(N_("Cancel this whole booking"), op),
      say(
        "Time that you give back within the port's notice period is charged, " +
          "up to the price that you have signed.",
      ),
    ],
    confirm: (op) => naming(N_("Confirm this whole booking"), op),
    reassign: (op) => [
      ...naming(N_("Give this whole booking to another aircraft"), op),
      say("Aircraft {0}.", op.aircraft),
    ],
    split: () => [say("Unlink take-off and landing for this move")],
    join: () => [say("Make them one flight again")],
  });
}

/**
 * True if the ledger can give a flight another time or pad, as far as its rows tell.
 * @param {Pick<Flight, "legs">} flight
 * @returns {boolean}
 */
export function movesAlone({legs}) {
  const live = legs.filter(isLive);
  return (
    live.length > 0 &&
    live.every((leg) => ["held", "confirmed"].includes(leg.state)) &&
    (live.length === 1 || live.every(isPlanned))
  );
}

/**
 * Return the actions that the ledger can grant for a flight, as far as its rows
 * tell. If the flight itself cannot move, "move" delays the aircraft's later flights.
 * @param {Flight} flight
 * @returns {string[]}
 */
export function actionsOf({legs}) {
  const live = legs.filter(isLive);
  /** @param {...State} wanted */
  const all = (...wanted) =>
    live.length > 0 && live.every((leg) => wanted.includes(leg.state));
  const isGrounded = live.every((leg) => !leg.airborne && !leg.unreported);
  return [
    all("held") && "confirm",
    (movesAlone({legs}) || (legs[0].aircraft && legs.some(isUnfinished))) &&
      "move",
    all("held", "confirmed", "occupied") && isGrounded && "shorten",
    all("held", "confirmed", "waitlisted") &&
      (isGrounded || live[0].disputed) &&
      "cancel",
  ].filter(Boolean);
}
