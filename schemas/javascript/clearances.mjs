// Find out what became of a request for a clearance (schemas/protocol.md, "What
// became of a request").
import {NoAnswer} from "./errors.mjs";
import {decode, operations, same, sentence, states} from "./messages.mjs";
import {blockOf} from "./proofs.mjs";
/** @import {Refused} from "./errors.mjs" */
/** @import {Messages} from "#messages" */
/** @import {Evaluators} from "./evaluator.mjs" */
/** @import {RequestStatus} from "./index.d.ts" */
/** @import {Network} from "./network.mjs" */

const CONFIRMED = 2,
  CLEARED = 3,
  CONTINGENT = 6;
const ANY = 0, // movements
  ARRIVAL = 2;
const AIRBORNE = 1; // a flag
export const TAKE_OFF_VALID_MS = 10000; // a late request must not start an aircraft
const BLOCKS_BACK = 512;
const REFUSAL_MS = 30000; // a controller tries again sooner, so older ones are obsolete
// Anybody can send a `clear`, but only that of the port can get these refusals.
const PORT_REFUSALS = [
  "state",
  "window",
  "pad_closed",
  "pad_unusable",
  "pad_stale",
  "pad_busy",
  "port_rule",
  "destination",
];
/** @type {Record<string, string>} */
const TEXTS = {
  none: "no clearance was requested",
  waiting: "the port has not answered yet",
  cleared: "the port has answered with a clearance",
  aborted: "the operator has aborted the take-off",
  contingent: "the flight did not go as planned",
  ended: "the reservation has ended",
  moved: "the window or the pad has changed; ask again",
  reassigned: "another aircraft has the flight; ask again",
  movement: "the aircraft has taken off or landed since; ask again",
};

/**
 * @param {RequestStatus["state"]} state
 * @param {string} code
 * @returns {RequestStatus}
 */
const statusOf = (state, code) => ({
  state,
  code,
  text: TEXTS[code] ?? sentence(code),
});

/**
 * @param {Messages["history"]["transitions"]} history
 * @param {number} nonce
 */
function whyClosed(history, nonce) {
  const at = history.findIndex(
    ({to, reservation}) =>
      reservation.nonce === nonce && !(to === CONFIRMED && reservation.asked),
  );
  if (at < 1) return "movement";

  const {to, reservation} = history[at],
    cause = operations.get(history[at].cause);
  if (cause === "op_abort_take_off") return "aborted";
  if (cause === "op_reassign") return "reassigned";
  if (to === CLEARED || to === CONTINGENT) return states[to];
  if (reservation.asked) return "ended";
  return cause === "op_amend" ||
    /** @type {const} */ (["port", "pad", "start", "end"]).some(
      (name) => reservation[name] !== history[at - 1].reservation[name],
    )
    ? "moved"
    : "movement";
}

/**
 * Return the word with which the ledger has refused the port's last `clear`.
 * @param {Network} network
 * @param {Messages["record_reservation"]} record
 * @param {number} deadline
 */
async function whyOpen(network, record, deadline) {
  const head = await network.first(
    (node) => network.links.ask(node, "head_query", "head", {}),
    deadline,
  );
  const last = network.height;
  let height = Math.max(record.height, last - BLOCKS_BACK, head.first_height);
  let found = "waiting";

  while (height <= last) {
    const blocks = await network.first(
      (node) => network.nextBlocks(node, {height, parent: null}),
      deadline,
    );
    if (blocks.length === 0) break;
    height += blocks.length;
    const recent = blocks.filter(({time}) => time >= head.time - REFUSAL_MS);
    for (const tx of recent.flatMap((block) => blockOf(block).transactions))
      for (const {name, fields, code} of tx.operations)
        if (
          name === "clear" &&
          same(fields.reservation, record.id) &&
          fields.nonce === record.nonce &&
          PORT_REFUSALS.includes(code)
        )
          found = code;
  }
  return found;
}

/**
 * True if an evaluator shows that this reservation is a landing.
 * @param {Evaluators} evaluators
 * @param {Uint8Array} id
 * @param {number} deadline
 * @returns {Promise<boolean>}
 */
export async function isLanding(evaluators, id, deadline) {
  try {
    const last = (await evaluators.history(id, deadline)).at(-1).reservation;
    if (last.movement !== ANY) return last.movement === ARRIVAL;

    // The history has no entry when the flag airborne is set or removed.
    const least = await evaluators.network.finalHeight(deadline);
    const {records} = await evaluators.port(last.port, least, deadline);
    return records.some((each) => same(each.id, id) && each.flags & AIRBORNE);
  } catch {
    return false;
  }
}

/**
 * Return the nonce with which a refused request to land can be repeated, or null.
 * @param {Pick<Refused, "code" | "details">} refused
 */
export const nextNonce = ({code, details}) =>
  code === "nonce" && details.former
    ? decode("op_request_clearance", details.former.body).nonce + 1
    : null;

/**
 * @param {Evaluators} evaluators
 * @param {Uint8Array} id
 * @param {number} deadline
 * @returns {Promise<RequestStatus>}
 */
export async function requestStatus(evaluators, id, deadline) {
  const least = await evaluators.network.finalHeight(deadline);
  const {port} = (await evaluators.history(id, deadline)).at(-1).reservation;
  const {records} = await evaluators.port(port, least, deadline);

  const live = records.find((each) => same(each.id, id));
  if (live?.state === CONFIRMED && live.asked)
    return statusOf("open", await whyOpen(evaluators.network, live, deadline));

  // The history must not be older than the timetable.
  const history = await evaluators.history(id, deadline);
  if (!live && [0, CONFIRMED].includes(history.at(-1).to))
    throw new NoAnswer(
      "the reservation has just moved, or the evaluator lacks " +
        "the block with its end; ask again",
    );
  const {nonce} = live ?? history.at(-1).reservation;
  return nonce
    ? statusOf("closed", whyClosed(history, nonce))
    : statusOf("none", "none");
}
