// Explain why an aircraft has no clearance. These verdicts permit nothing.
//
// The rules about pads, ports and locks are those of libperch (shared/plan/uncleared.h),
// and run in the verifier. This file lists their input in the order of
// services/extras/check/wait_case.c, and adds the details for the page's sentences.
import {isUnready} from "./readiness.js";
import {stoppedText} from "./stops.js";
import {refusals, states} from "./wire.js";
/** @import {Lock, Pad, Port, Reservation} from "#openapi" */
/** @import {Scope, Value, Verifier} from "../common/verifier.js" */
/** @import {Verdict} from "./clearance.js" */
/** @import {OpOutcome, Row} from "./flight_list.js" */
/** @import {ClearanceRequest} from "./requests.js" */
/** @import {FlightAnswer} from "./start.js" */

/**
 * @typedef {object} Wait
 * @property {Reservation} row
 * @property {Port[]} ports
 * @property {number} now
 * @property {Reservation} [other] the flight's other half, if it is live
 * @property {OpOutcome} [refusal] the port's refused `clear`
 * @property {FlightAnswer["destination"]} [destination]
 */

const SILENT_MS = 6000; // a controller answers sooner

/** @param {Reservation} row */
const rowValues = (row) => [
  row.reservation,
  row.wallet,
  row.aircraft,
  row.pad,
  row.movement,
  states.indexOf(row.state),
  row.start,
  row.asked,
  row.airborne,
  row.on_pad,
  row.stranded,
  row.seen,
  row.emergency,
  row.insists,
];

/** @param {Lock} lock */
const lockValues = (lock) => [
  lock.reservation,
  lock.wallet,
  lock.aircraft,
  lock.movement,
  lock.until,
  lock.unseen,
];

/**
 * @param {Pad} pad
 * @returns {Value[]}
 */
const padValues = ({closures, standing, lock, latitude, longitude, ...pad}) => [
  pad.name,
  pad.group,
  pad.open,
  pad.blocked,
  pad.unusable_until,
  pad.stops.length,
  closures.length,
  ...closures.flatMap(({planned, from, until}) => [planned, from, until]),
  ...(standing ? [true, standing.by_person] : [false]),
  ...(lock ? [true, ...lockValues(lock)] : [false]),
  ...(latitude === undefined
    ? [false]
    : [true, Math.round(latitude * 1e7), Math.round(longitude * 1e7)]),
];

/**
 * @param {Reservation} row
 * @param {Port[]} ports
 */
const portOf = (row, ports) => ports.find(({name}) => name === row.port);

/**
 * @param {Reservation} row
 * @param {Port[]} ports
 */
function halfValues(row, ports) {
  const pads = portOf(row, ports)?.pads ?? [];
  return [...rowValues(row), pads.length, ...pads.flatMap(padValues)];
}

/** @param {Wait} wait */
function waitValues({row, ports, now, other, refusal, destination}) {
  const readiness = portOf(row, ports)?.readiness;
  // If both ports are unknown, the server may have no answer from the nodes.
  const isDestinationKnown =
    destination &&
    destination.port !== row.port &&
    (isUnready(destination.readiness) || readiness === "ready");
  return [
    Math.floor(now),
    ...halfValues(row, ports),
    readiness,
    ...(other ? [true, ...halfValues(other, ports)] : [false]),
    isDestinationKnown && destination.must_wait,
    refusal ? Math.max(refusals.indexOf(refusal.code), 0) : 0,
  ];
}

/**
 * An answer of the server that the verifier cannot read explains nothing. It must not
 * stop the page from drawing, because that could leave an old clearance on the screen.
 * @param {Verifier} verifier
 * @param {Wait} wait
 * @param {Scope} scope
 */
function askVerifier(verifier, wait, scope) {
  try {
    return verifier.whyUncleared(waitValues(wait), scope);
  } catch {
    return null;
  }
}

/**
 * @param {Verifier} verifier
 * @param {Wait} wait
 * @param {Scope} scope
 * @returns {Verdict | null}
 */
function explain(verifier, wait, scope) {
  const {row, ports, now, other, refusal, destination} = wait;
  const found = askVerifier(verifier, wait, scope);
  if (!found) return null;

  const reason = found.cause,
    port = portOf(found.is_at_destination ? other : row, ports),
    pad = port?.pads[found.pad],
    place = pad && {reason, port: port.name, pad: pad.name};

  switch (reason) {
    case "none":
      return null;
    case "early":
    case "not_free":
      return {reason, left: row.start - now};
    case "stopped":
      return {...place, text: stoppedText(port.name, pad)};
    case "closed":
      return {...place, text: pad.closures[found.closure]?.reason};
    case "standing":
      return {
        ...place,
        text: pad.standing.aircraft,
        isBlocked: Boolean(pad.blocked),
      };
    case "unusable":
      return {...place, text: pad.unusable};
    case "unready":
      return {reason, port: port.name, readiness: port.readiness};
    case "destination":
      return {reason, ...destination};
    case "locked":
    case "lock_overdue":
      return {...place, lock: pad.lock, until: verifier.reportDue(pad.lock)};
    case "refused":
      return {reason: "port_refused", refusal};
    default:
      return place ?? {reason};
  }
}

/**
 * Return why a row's pad cannot be used.
 * @param {Verifier} verifier
 * @param {Reservation} row
 * @param {Port[]} ports
 * @param {number} now
 * @returns {Verdict | null}
 */
export const padTrouble = (verifier, row, ports, now) =>
  explain(verifier, {row, ports, now}, "pad");

/**
 * Return why a landing's pad cannot be used when the landing is due.
 * @param {Verifier} verifier
 * @param {Reservation} landing
 * @param {Port[]} ports
 * @param {number} now
 * @returns {Verdict | null}
 */
export const landingTrouble = (verifier, landing, ports, now) =>
  explain(verifier, {row: landing, ports, now}, "landing");

/**
 * Return the emergency of another aircraft on the pad where a flight is to land.
 * @param {FlightAnswer["destination"]} [destination]
 * @returns {Verdict | null}
 */
export function emergencyAhead(destination) {
  if (!destination?.emergency) return null;
  const {pad, landed, overlaps} = destination.emergency;
  const reason = landed ? "emergency_landed" : "emergency_ahead";
  return {reason, port: destination.port, pad, overlaps};
}

/**
 * Explain an open request.
 * @param {Verifier} verifier
 * @param {Wait} wait
 * @param {number} asked the time of the pilot's own request, before its renewals
 * @returns {Verdict}
 */
export function whyWaiting(verifier, wait, asked) {
  // A renewal gives a landing a new window, but its wait goes on.
  const {row, now} = wait,
    due = row.airborne ? asked : Math.max(asked, row.start);
  return (
    explain(verifier, wait, "all") ?? {
      reason: now - due > SILENT_MS ? "silent" : "asked",
    }
  );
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
