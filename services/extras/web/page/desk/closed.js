// The words for until when a port or a pad is closed. They rest on the server's word.
import {isolated, portName} from "../common/names.js";
import {say} from "../common/words.js";
import {MINUTE, clockOf} from "./local.js";
/** @import {Closure, Pad, Port} from "#openapi" */

const NO_END = 4102444800000; // CLOSED_FOR_EVER of contract/state/pad.h

/**
 * Return the closure with which a pad opens again, if a closure overlaps a time.
 * Closures can follow each other without a gap.
 * @param {Pad} pad
 * @param {number} start
 * @param {number} end
 * @returns {Pick<Closure, "until" | "reason"> | undefined}
 */
function lastClosure(pad, start, end) {
  if (!pad.open) return {until: NO_END, reason: ""};
  const found = pad.closures.find(
    ({planned, from, until}) => (!planned || from < end) && start < until,
  );
  return found && (lastClosure(pad, found.until, found.until + 1) ?? found);
}

/**
 * Say until when a slot's port, or else its pad, is closed. "": it is open. For a slot
 * that has begun, the present counts.
 * @param {Port | undefined} port
 * @param {{pad?: string, start?: number, end?: number}} slot
 * @returns {string}
 */
export function closedText(port, {pad, start, end}) {
  if (!port) return "";
  const now = Date.now();
  const closures = port.pads.map((one) =>
    lastClosure(one, Math.max(start, now), Math.max(end, now + 1)),
  );
  const isPort = closures.every(Boolean);
  const closure = isPort
    ? closures.sort((a, b) => a.until - b.until)[0]
    : closures[port.pads.findIndex(({name}) => name === pad)];
  if (!closure) return "";

  const name = portName(port.name),
    place = isPort ? name : say("{0}, pad {1}", name, pad),
    until = Math.ceil(closure.until / MINUTE) * MINUTE;
  const text =
    until < NO_END
      ? say("{0} is closed until {1}.", place, clockOf(port.name).moment(until))
      : say("{0} is closed until further notice.", place);
  return closure.reason
    ? `${text} ${say("Reason: {0}.", isolated(closure.reason))}`
    : text;
}
