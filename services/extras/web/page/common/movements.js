// The take-offs and landings at the shown ports, each with its steps.
//
// Steps come from blocks and from lists of changes, in any order and sometimes
// twice. So a state stores only the steps, and movementsOf() derives the rest.
// A request is not a change of its reservation: only a block contains it.
/** @import {Block, Change, Operation} from "#openapi" */
/** @import {Changes, NetworkState} from "./model.js" */

/** @typedef {(typeof KINDS)[number]} StepKind */

/**
 * What a block did to a movement. `refusal`: the refused operation.
 * `incursion`: the aircraft had no clearance.
 * @typedef {Pick<Change, "port" | "pad" | "aircraft" | "movement"> &
 *   Partial<Pick<Change, "from" | "until">> & {kind: StepKind, height: number,
 *   time: number, refusal?: Operation, incursion?: boolean}} Step
 */

/**
 * `status` is the kind of the last step, unless that step no longer applies.
 * @typedef {{key: string, reservation: string, steps: Step[], last: Step,
 *   status: StepKind | "unknown"}} Movement
 */

// In the order in which they can follow each other within one block.
const KINDS = /** @type {const} */ ([
  "expired",
  "requested",
  "emergency",
  "refused",
  "cleared",
  "revoked",
  "aborted",
  "went_around",
  "ended",
  "departed",
  "landed",
]);
/** @type {Record<string, StepKind>} */
const ENDINGS = {
  time: "expired",
  revoke: "revoked",
  stop_pad: "revoked",
  close_pad: "revoked",
  abort_take_off: "aborted",
  go_around: "went_around",
};
const WAITING = ["requested", "emergency", "refused"];
const DONE = ["departed", "landed"];
const RESERVATIONS_MAX = 50;
const STEPS_MAX = 12; // per reservation, so repeated requests displace no other

// ---- collecting steps ----

/**
 * @param {Change} change
 * @returns {StepKind | null}
 */
function kindOf({cause, from, to, movement, on_pad, emergency, nonce}) {
  if (from === "occupied" || from === "overstay") return null;
  if (cause === "clear" && to === "cleared") return "cleared";
  if (cause === "declare_emergency" && emergency) return "emergency";
  if (cause === "landed" && (to === "occupied" || on_pad)) return "landed";
  if (cause === "departed")
    return to === "released" && movement !== "arrival" ? "departed" : null;
  if (from === "cleared" && to !== from) return ENDINGS[cause] ?? "ended";

  // The end of a request that has no clearance.
  if (nonce === 0 || to === "cleared") return null;
  if (cause === "abort_take_off" || cause === "go_around")
    return ENDINGS[cause];
  return to !== "confirmed" || cause === "end_emergency" ? "ended" : null;
}

/**
 * @param {Step} a
 * @param {Step} b
 */
const compare = (a, b) =>
  a.height - b.height || KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind);

/**
 * @param {NetworkState} state
 * @param {string} id of the reservation
 * @param {Step} step
 */
function addStep({steps, view}, id, step) {
  if (!view.names.has(step.port)) return;
  const had = steps.get(id) ?? [];
  const same = had.find((other) => compare(other, step) === 0);
  steps.set(
    id,
    [...had.filter((other) => other !== same), {...same, ...step}]
      .sort(compare)
      .slice(-STEPS_MAX),
  );
  if (steps.size <= RESERVATIONS_MAX) return;

  const [oldest] = [...steps].reduce((a, b) =>
    compare(a[1].at(-1), b[1].at(-1)) <= 0 ? a : b,
  );
  steps.delete(oldest);
}

/**
 * @param {NetworkState} state
 * @param {Changes["changes"]} changes
 */
export function addChangeSteps(state, changes) {
  for (const change of changes) {
    const kind = kindOf(change);
    if (!kind) continue;
    const {port, pad, aircraft, movement, from, until, height, time} = change;
    const step = {kind, port, pad, aircraft, movement, from, until};
    addStep(state, change.reservation, {...step, height, time});
  }
}

/**
 * Add a step that changes no reservation: a request, a refusal, or a movement
 * without a clearance.
 * @param {NetworkState} state
 * @param {Block} block
 * @param {Block["transactions"][number]} tx
 * @param {Operation} op
 */
function addOperationStep(state, {height, time}, tx, op) {
  const code = op.code === "granted" ? tx.code : op.code;
  if (op.incursion && (op.kind === "departed" || op.kind === "landed")) {
    const {kind, port, pad, aircraft, incursion} = op;
    const movement = kind === "landed" ? "arrival" : "departure";
    if (code === "granted")
      addStep(state, op.reservation ?? tx.hash, {
        ...{kind, port, pad, aircraft, movement},
        ...{incursion, height, time},
      });
    return;
  }

  const isRequest = op.kind === "request_clearance";
  const isRefused = code !== "granted";
  if (!isRequest && !(op.kind === "clear" && isRefused)) return;
  // Any party can send these operations for another party's reservation.
  if (code === "not_owner" || code === "not_controller") return;
  const known =
    state.reservations.get(op.reservation) ??
    state.steps.get(op.reservation)?.[0];
  if (!known) return;

  addStep(state, op.reservation, {
    kind: isRefused ? "refused" : "requested",
    port: known.port,
    pad: known.pad,
    aircraft: known.aircraft ?? op.aircraft,
    movement: known.movement,
    height,
    time,
    ...(isRefused && {refusal: {...op, code}}),
  });
}

/**
 * Add old blocks newest first: the request of a reservation that has ended gets
 * its place from a later step.
 * @param {NetworkState} state
 * @param {Block} block
 */
export function addBlockSteps(state, block) {
  const {height, time} = block;
  addChangeSteps(
    state,
    (block.changes ?? []).map((change) => ({...change, height, time})),
  );
  for (const tx of block.transactions)
    tx.ops.forEach((op) => addOperationStep(state, block, tx, op));
}

// ---- movements ----

/**
 * Return whether a step changes the status of its movement.
 * @param {Step} step
 * @param {Step | undefined} last the previous step of the movement
 */
function isNews({kind, from}, last) {
  if (kind === "requested" || kind === "refused")
    return last?.kind !== "cleared" && last?.kind !== kind;
  if (["emergency", "cleared", ...DONE].includes(kind)) return true;
  return from === "cleared" || WAITING.includes(last?.kind);
}

/**
 * Split a reservation's steps into movements. One slot can serve for a landing
 * and for the next take-off.
 * @param {Step[]} steps
 */
function splitSteps(steps) {
  /** @type {Step[][]} */
  const parts = [[]];
  for (const step of steps) {
    const part = parts.at(-1);
    if (isNews(step, part.at(-1))) part.push(step);
    else if (step.kind === "refused" && part.at(-1)?.kind === step.kind)
      part[part.length - 1] = step; // it has the current reason
    if (DONE.includes(step.kind)) parts.push([]);
  }
  return parts.filter((part) => part.length > 0);
}

/**
 * The page may have missed the step that ended a clearance or a request, so
 * both are checked against the reservation.
 * @param {NetworkState} state
 * @param {string} id
 * @param {Step} last
 * @param {number} now
 * @returns {Movement["status"]}
 */
function statusOf({reservations, view}, id, {kind, height, until}, now) {
  const current = reservations.get(id)?.state;
  const isChecked = view.height >= height;
  if (kind === "cleared" && isChecked && current !== kind) return "unknown";
  if (kind === "cleared" && until <= now) return "expired";
  const isOver = [undefined, "occupied", "overstay"].includes(current);
  return kind !== "refused" && WAITING.includes(kind) && isChecked && isOver
    ? "unknown"
    : kind;
}

/**
 * Return the movements at the shown ports, the one with the newest step first.
 * @param {NetworkState} state
 * @param {number} now
 * @returns {Movement[]}
 */
export const movementsOf = (state, now) =>
  [...state.steps]
    .flatMap(([reservation, all]) =>
      splitSteps(all).map((steps, i) => ({
        key: `${reservation} ${i}`,
        reservation,
        steps,
        last: steps.at(-1),
        status: statusOf(state, reservation, steps.at(-1), now),
      })),
    )
    .filter(({last}) => state.view.names.has(last.port))
    .sort((a, b) => compare(b.last, a.last));
