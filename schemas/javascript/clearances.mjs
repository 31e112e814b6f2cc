// Find out what became of a request for a clearance (schemas/protocol.md, "What
// became of a request").
import {NoAnswer} from "./errors.mjs";
import {padIn} from "./evaluator.mjs";
import {nameOf, same, sentence, states} from "./messages.mjs";
import {blockOf} from "./proofs.mjs";
import {isAsking, lockedInWay} from "./records.mjs";
import {lockOf, stopsOf} from "./values.mjs";
/** @import {Messages} from "#messages" */
/** @import {Evaluators, Timetable} from "./evaluator.mjs" */
/** @import {RequestStatus} from "./index.d.ts" */
/** @import {Network} from "./network.mjs" */

const CONFIRMED = 2,
  CLEARED = 3,
  CONTINGENT = 6;
const BLOCKS_BACK = 512;
const REFUSAL_MS = 30000; // a controller tries again sooner, so older ones are obsolete
// Anybody can send a `clear`, but only that of the port can get these refusals. The
// proved state shows `locked`, and also when it is over.
const PORT_REFUSALS = [
  "state",
  "window",
  "pad_closed",
  "pad_unusable",
  "pad_stale",
  "pad_busy",
  "port_rule",
  "destination",
  "unseen_emergency",
];
/** @type {Record<string, string>} */
const TEXTS = {
  none: "no clearance was requested",
  waiting: "the port has not answered yet",
  cleared: "the port has answered with a clearance",
  stopped: "a stop of the pad has ended the request; ask again",
  aborted: "the operator has aborted the take-off",
  contingent: "the flight did not go as planned",
  ended: "the reservation has ended",
  moved: "the window or the pad has changed; ask again",
  reassigned: "another aircraft has the flight; ask again",
  movement: "the aircraft has taken off or landed since; ask again",
  withdrawn:
    "the request or its clearance has ended; check the aircraft, and ask again",
  emergency:
    "the flight is in an emergency; wait for the clearance of its landing",
  landed:
    "the port has reported the landing; if the aircraft is still in the air, " +
    "call recallLanding(), or declare an emergency",
};

/** @param {Date} time */
const clockOf = (time) => `${time.toISOString().slice(11, 19)} UTC`;

/**
 * @param {RequestStatus["state"]} state
 * @param {string} code
 * @returns {RequestStatus}
 */
export const statusOf = (state, code) => ({
  state,
  code,
  text: TEXTS[code] ?? sentence(code),
  stops: [],
  lock: null,
});

/**
 * @param {RequestStatus["state"]} state
 * @param {Messages["record_pad"]} pad
 * @returns {RequestStatus}
 */
export function stopped(state, pad) {
  const stops = stopsOf(pad);
  const why = stops
    .map(({reason, since}) => `${reason} (since ${clockOf(since)})`)
    .join("; ");
  return {
    state,
    code: "stopped",
    text: `the port has stopped the pad: ${why}`,
    stops,
    lock: null,
  };
}

/**
 * Return the status of a request while another clearance locks its pad group.
 * @param {RequestStatus["state"]} state
 * @param {Timetable} table
 * @param {Messages["record_reservation"]} record
 * @returns {RequestStatus | null}
 */
export function locked(state, table, record) {
  const pad = lockedInWay(table.port, padIn(table, record.pad), record);
  if (!pad) return null;

  const lock = lockOf(pad);
  const why = lock.withdrawn
    ? `whose clearance ended at ${clockOf(lock.withdrawn)}. The port must report ` +
      "that it no longer moves; if that takes minutes, call the port"
    : `which is cleared until ${clockOf(lock.until)}`;
  const text = `the pad's group is locked for ${lock.aircraft} on pad ${lock.pad}, ${why}`;
  return {state, code: "locked", text, stops: [], lock};
}

/**
 * @param {Messages["history"]["transitions"]} history
 * @param {number} nonce
 */
function whyClosed(history, nonce) {
  const at = history.findIndex(
    ({reservation}) => reservation.nonce === nonce && !isAsking(reservation),
  );
  if (at < 1) return "movement";

  const {to, reservation} = history[at],
    cause = nameOf(history[at].cause);
  if (cause === "abort_take_off") return "aborted";
  if (cause === "reassign") return "reassigned";
  if (cause === "stop_pad") return "stopped";
  if (to === CLEARED || to === CONTINGENT) return states[to];
  if (reservation.asked) return "ended";
  return cause === "amend" ||
    /** @type {const} */ (["port", "pad", "start", "end"]).some(
      (name) => reservation[name] !== history[at - 1].reservation[name],
    )
    ? "moved"
    : "movement";
}

/**
 * Yield the operations of the certified blocks from `first` to `last`. Skip the
 * blocks before the time `since`.
 * @param {Network} network
 * @param {{first: number, last: number, since?: number}} span
 * @param {number} deadline
 */
export async function* operationsIn(
  network,
  {first, last, since = 0},
  deadline,
) {
  while (first <= last) {
    const blocks = await network.first(async (node) => {
      const found = await network.nextBlocks(node, {
        height: first,
        parent: null,
      });
      if (found.length === 0) throw new NoAnswer(`it lacks block ${first}`);
      return found.slice(0, last + 1 - first);
    }, deadline);
    first += blocks.length;
    for (const block of blocks.filter(({time}) => time >= since))
      for (const tx of blockOf(block).transactions) yield* tx.operations;
  }
}

/**
 * Return the word with which the ledger has refused the port's last `clear`.
 * @param {Network} network
 * @param {Messages["record_reservation"]} record
 * @param {number} deadline
 * @param {number} [least] Search no block below this height.
 */
export async function whyOpen(network, record, deadline, least = 0) {
  const head = await network.first(
    (node) => network.links.ask(node, "head_query", "head", {}),
    deadline,
  );
  const last = network.height;
  const first = Math.max(
    least,
    record.height,
    last - BLOCKS_BACK,
    head.first_height,
  );
  // A repeated request keeps its nonce, so only the time shows what has answered it.
  const since = Math.max(head.time - REFUSAL_MS, record.asked);
  const span = {first, last, since};
  let found = "waiting";

  for await (const {name, fields, code} of operationsIn(
    network,
    span,
    deadline,
  ))
    if (
      name === "clear" &&
      same(fields.reservation, record.id) &&
      fields.nonce === record.nonce &&
      PORT_REFUSALS.includes(code)
    )
      found = code;
  return found;
}

/**
 * @param {Evaluators} evaluators
 * @param {Uint8Array} id
 * @param {number} deadline
 * @returns {Promise<RequestStatus>}
 */
export async function requestStatus(evaluators, id, deadline) {
  const least = await evaluators.network.finalHeight(deadline);
  const {port} = (await evaluators.history(id, deadline)).at(-1).reservation;
  const table = await evaluators.port(port, least, deadline);

  const live = table.records.find((each) => same(each.id, id));
  const pad = live && padIn(table, live.pad);
  if (live && isAsking(live)) {
    if (pad.stops.length > 0) return stopped("open", pad);
    return (
      locked("open", table, live) ??
      statusOf("open", await whyOpen(evaluators.network, live, deadline))
    );
  }

  // The history must not be older than the timetable.
  const history = await evaluators.history(id, deadline);
  if (!live && [0, CONFIRMED].includes(history.at(-1).to))
    throw new NoAnswer(
      "the reservation has just moved, or the evaluator lacks " +
        "the block with its end; ask again",
    );
  const {nonce} = live ?? history.at(-1).reservation;
  if (!nonce) return statusOf("none", "none");
  const code = whyClosed(history, nonce);
  const isStopped =
    ["stopped", "cleared"].includes(code) && live?.state === CONFIRMED;
  return isStopped && pad.stops.length > 0
    ? stopped("closed", pad)
    : statusOf("closed", code);
}
