// Decide whether a port may start an aircraft. In any doubt, it may.
//
// A start is excluded only if a fresh answer of the server shows that
// - no reservation of the aircraft has an open request to take off, or a take-off
//   clearance whose outcome the port has not reported, and
// - no request to take off that this browser has signed can still take effect.
//
// The rule is about the aircraft, so it covers other legs and other devices. It is
// independent of the reason that the page shows.
import {recall, remember} from "./memory.js";

export const CLOCK_MS = 5000; // the tolerated difference between two clocks
const SIGNED_MAX = 64; // requests expire in seconds, so older ones are irrelevant

// The requests to take off that this browser has signed, in all tabs: {id,
// reservation, aircraft, nonce, validUntil, height}. `height`: of its verified block.
export const signedTakeOffs = () =>
  JSON.parse(recall("localStorage", "take-offs")) ?? [];

export function noteTakeOff(request) {
  const all = signedTakeOffs(),
    known = all.find(({id}) => id === request.id);
  if (!known || (request.height && !known.height)) {
    remember(
      "localStorage",
      "take-offs",
      JSON.stringify(
        [...all.filter((one) => one !== known), request].slice(-SIGNED_MAX),
      ),
    );
  }
}

// True if a request for this row can be cleared as a take-off.
export const canTakeOff = (row) => row.movement !== "arrival";

// Return a ledger time up to which an answer has all final blocks.
const confirmedUntil = ({as_of: {time}, now, age}) =>
  Math.max(time, Number.isFinite(age) ? now - age - CLOCK_MS : 0);

// True if the server has seen every clearance that a pad may still obey.
export const hasAllStarts = (answer) =>
  confirmedUntil(answer) >= answer.starts_known_from;

// True if an answer includes the effect of a request, or the request can have none.
const isSettled = ({reservation, nonce, validUntil, height}, answer) =>
  height <= answer.as_of.height ||
  (!height && validUntil <= confirmedUntil(answer)) ||
  (reservation === answer.flight.reservation && nonce <= answer.flight.nonce);

// Return the take-offs that may start the aircraft: {reservation, nonce, stage}.
// stage: "signed", "asked" or "cleared". answer: of /api/v1/flights/ID. legs: the
// rows of its flight; a pad can still obey the order for a take-off that has ended.
export function possibleStarts(answer, legs, signed) {
  const {flight: row, take_offs: open} = answer;
  const rows = [
    row,
    ...legs.filter((leg) => leg.reservation !== row.reservation),
  ];
  const ordered = rows.filter(
    (leg) => leg.may_start_until > confirmedUntil(answer),
  );
  const unsettled = signed.filter(
    (request) =>
      !isSettled(request, answer) &&
      (request.aircraft === row.aircraft ||
        rows.some((leg) => leg.reservation === request.reservation)),
  );

  return [
    ...open.map((leg) => ({
      ...leg,
      stage: leg.asked > 0 ? "asked" : "cleared",
    })),
    ...ordered.map((leg) => ({...leg, stage: "cleared"})),
    ...unsettled.map((request) => ({...request, stage: "signed"})),
  ];
}
