// The words for a port's readiness: whether it can land an aircraft now. It is the
// server's word, and explains a wait; the port of departure asks the nodes itself.
import {portName} from "../common/names.js";
import {N_, say} from "../common/words.js";
/** @import {Reservation} from "#openapi" */

/** @type {Record<string, string>} */
const CAUSES = {
  silent: N_("its controller is silent"),
  ledger: N_("its controller cannot read the current bookings"),
  clock: N_("its controller's clock is wrong"),
  key: N_(
    "it is suspended and clears only landings, or its controller's key " +
      "may not clear aircraft",
  ),
  disk: N_("its controller cannot write to its disk"),
  pads: N_("the devices of all its pads are silent or refuse"),
  waiting: N_("its controller is not in service"),
  unlisted: N_("its staff must first set it up for this aircraft"),
  other: N_("its controller reports a fault"),
};

/**
 * @param {string} [readiness]
 * @returns {boolean}
 */
export const isUnready = (readiness = "unknown") =>
  readiness !== "ready" && readiness !== "unknown";

/**
 * @param {string} port
 * @param {string} readiness any but "ready"
 * @returns {string}
 */
export const readinessText = (port, readiness) =>
  isUnready(readiness)
    ? say(
        "{0} is not ready: {1}.",
        portName(port),
        say(CAUSES[readiness] ?? CAUSES.other),
      )
    : say(
        "It is not known whether {0} is ready. A take-off towards it waits " +
          "until its controller reports that it is ready.",
        portName(port),
      );

/**
 * Explain a reservation that has ended while it waited for a clearance.
 * @param {Reservation} reservation
 * @returns {string}
 */
export const unansweredText = ({port, movement, pair}) =>
  movement === "arrival" && pair
    ? say("Ended, because the flight got no clearance to take off.")
    : say(
        "Ended without a clearance: {0} did not answer the request.",
        portName(port),
      );
