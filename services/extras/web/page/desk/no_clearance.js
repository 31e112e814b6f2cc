// Explain why an aircraft has no clearance. These verdicts permit nothing.
import {isStopped} from "../common/words.js";
import {isOnPad} from "./legs.js";
import {lockedPad, reportDue, sharedPad} from "./locks.js";
import {isUnready} from "./readiness.js";
import {stoppedText} from "./stops.js";
/** @import {Port} from "#openapi" */
/** @import {ClearanceRequest, Verdict} from "./clearance.js" */
/** @import {OpOutcome, Row} from "./flight_list.js" */
/** @import {FlightAnswer} from "./start.js" */

const SILENT_MS = 6000; // a controller answers sooner

/**
 * Return why a row's pad cannot be used. An emergency is cleared despite a device's
 * fault and, if its pilot insists, despite a closure from before it.
 * @param {Row} row
 * @param {Port[]} ports
 * @param {number} now
 * @param {boolean} [hasLeft] false: the flight still waits for its take-off, which an
 *   aircraft on the landing's pad does not prevent; it may even be this one
 * @returns {Verdict | null}
 */
export function padTrouble(row, ports, now, hasLeft = true) {
  const {port, pad: name, emergency, insists, asked} = row;
  const pad = ports
    .find((one) => one.name === port)
    ?.pads.find((one) => one.name === name);
  if (!pad) return null;
  if (isStopped(pad))
    return {reason: "stopped", port, pad: name, text: stoppedText(port, pad)};
  const closure = pad.closures.find(
    ({planned, from, until}) =>
      (!planned || from <= now) && now < until && !(insists && from < asked),
  );
  if (closure || (!pad.open && !insists))
    return {
      reason: "closed",
      port,
      pad: name,
      text: closure?.reason,
      until: closure?.until ?? Infinity,
    };

  // A sensor that has missed the aircraft makes the pad unusable. The report says more.
  const isUnusable = !emergency && pad.unusable && now < pad.unusable_until;
  const isLanding = hasLeft && row.movement === "arrival" && !isOnPad(row);
  if (isLanding && pad.standing?.by_person)
    return {
      reason: "standing",
      port,
      pad: name,
      text: pad.standing.aircraft,
      until: isUnusable ? Infinity : undefined,
      isBlocked: Boolean(pad.blocked),
    };
  if (isUnusable)
    return {reason: "unusable", port, pad: name, text: pad.unusable};
  return pad.blocked ? {reason: "blocked", port, pad: name} : null;
}

/**
 * @param {Row} row
 * @param {Port[]} ports
 * @param {number} now
 * @returns {Verdict | null}
 */
function lockTrouble(row, ports, now) {
  const {port} = row,
    pads = ports.find(({name}) => name === port)?.pads ?? [];
  const locked = lockedPad(row, pads),
    shared = sharedPad(row, pads, now);
  if (locked) {
    const {lock, name} = locked;
    const reason = now < reportDue(lock) ? "locked" : "lock_overdue";
    return {reason, port, pad: name, lock};
  }
  return shared ? {reason: "unseen_emergency", port, pad: shared.name} : null;
}

/**
 * Explain an open request. other: the flight's other half, if it is live. asked: the
 * time of the pilot's own request, before its renewals.
 * @param {{row: Row, other?: Row, ports: Port[], refusal: OpOutcome, now:
 *   number, asked: number, destination: FlightAnswer["destination"]}} options
 * @returns {Verdict}
 */
export function whyWaiting({
  row,
  other,
  ports,
  refusal,
  now,
  asked,
  destination,
}) {
  const pads = row.movement === "departure" && other ? [row, other] : [row];
  const trouble = pads
    .map((leg) => padTrouble(leg, ports, now, leg === row))
    .find(Boolean);
  if (row.stranded) return {reason: "stranded"};
  if (row.movement === "arrival" && other && !row.airborne)
    return {reason: "not_left"};
  if (now < row.start && !row.emergency) {
    return {
      reason: row.airborne && !other ? "not_free" : "early",
      left: row.start - now,
    };
  }
  if (trouble) return trouble;

  const {readiness} = ports.find(({name}) => name === row.port) ?? {};
  if (isUnready(readiness))
    return {reason: "unready", port: row.port, readiness};
  // If both ports are unknown, the server may have no answer from the nodes.
  if (
    destination?.must_wait &&
    destination.port !== row.port &&
    (isUnready(destination.readiness) || readiness === "ready")
  )
    return {reason: "destination", ...destination};
  const locked = lockTrouble(row, ports, now);
  if (locked) return locked;
  if (refusal) return {reason: "port_refused", refusal};

  // A renewal gives a landing a new window, but its wait goes on.
  const due = row.airborne ? asked : Math.max(asked, row.start);
  return {reason: now - due > SILENT_MS ? "silent" : "asked"};
}

/**
 * Explain why the ledger's last request for a reservation is no longer open.
 * @param {Row} row
 */
export function whyClosed({change, asked_in: asked, cleared_in: cleared}) {
  const cause = change?.height >= asked && change.cause;
  if (cause === "abort_take_off") return "aborted";
  if (cause === "unused" || cause === "stayed") return "stayed";
  if (cause === "stop_pad") return "was_stopped";
  if (
    cause &&
    change.from === "cleared" &&
    !change.moved &&
    cause !== "go_around"
  )
    return ["revoke", "close_pad"].includes(cause) ? "revoked" : "expired";
  if (asked === 0 || cleared >= asked) return "ask_again";
  if (change?.height > asked && cause !== "departed")
    return change.moved ? "moved" : "changed";
  return "voided";
}

/**
 * Explain the failure of this browser's latest request, unless that is old news.
 * @param {Row} row
 * @param {ClearanceRequest} request
 * @returns {Verdict | null}
 */
export function whyFailed(row, request) {
  if (request?.isEmergency) return null; // the view shows its outcome elsewhere
  const isNewest = request?.height
    ? request.height >= Math.max(row.asked_in, row.change?.height ?? 0)
    : request?.sent.wall > (row.change?.time ?? 0);
  if (isNewest && request.state === "refused")
    return {
      reason: "refused",
      code: request.code,
      operation: request.operation,
    };
  return isNewest && request.state === "lapsed" ? {reason: "lapsed"} : null;
}
