// A change of many flights, as the planners give it to review.js.
import {portName} from "../../common/names.js";
import {say} from "../../common/words.js";
import {HOUR, clockOf} from "../local.js";
import {amendStep, isOnPad} from "../turnaround.js";
import {unhex} from "../wire.js";
/** @import {Leg, Slot, Step} from "../turnaround.js" */

/**
 * A flight that is not booked yet. Its times are the starts of its slots.
 * @typedef {object} NewFlight
 * @property {string} aircraft
 * @property {string} from
 * @property {string} to
 * @property {number} departure
 * @property {number} arrival
 * @property {string} [fromPad] empty: any
 * @property {string} [toPad]
 * @property {boolean} [takesOtherPads] these pads are only preferred
 * @property {string[]} [usualPads] those of the flight that it repeats or replaces
 * @property {(number | null)[]} [slots] ms of both; by default the ports' own
 * @property {number} [row] in a file
 */

/**
 * The purpose of a batch. It outlasts a reload, so that the rest of a plan can be
 * planned again.
 * @typedef {object} Purpose
 * @property {NewFlight[]} [flights] to book
 * @property {{reservation: string, start: number}[]} [moves] with their old starts
 * @property {number} [by] ms of the moves
 */

/**
 * One transaction.
 * @typedef {{steps: Step[], purpose: Purpose}} Batch
 */

/**
 * @typedef {object} Plan
 * @property {Batch[]} batches in the order of their signing
 * @property {string[]} obstacles with any of them, nothing may be signed
 * @property {string[]} warnings
 * @property {boolean} [hasNight] an aircraft rests over night before or after a flight
 * @property {boolean} [hasJump] an aircraft takes off where it has not landed
 * @property {number} [better] a delay that has no obstacle
 */

export const OPS_MAX = 64; // of a transaction
export const SIGNING_MS = 30000; // time to read and sign a plan
const NIGHT_MS = 4 * HOUR;

/** @returns {Plan} */
export const emptyPlan = () => ({batches: [], obstacles: [], warnings: []});

/**
 * True if an aircraft's working day ends between a landing and a take-off.
 * @param {{start: number}} landing
 * @param {{port: string, start: number}} takeOff
 * @returns {boolean}
 */
export const isNight = (landing, {port, start}) =>
  start - landing.start >= NIGHT_MS &&
  clockOf(port).date(start) !== clockOf(port).date(landing.start);

/**
 * True if a reservation leaves its aircraft on the pad.
 * @param {Leg} [leg]
 * @returns {boolean}
 */
export const isLanding = (leg) =>
  Boolean(leg) && (leg.movement === "arrival" || isOnPad(leg));

/**
 * Return a text that begins with the leg which it concerns. A leg from a file has
 * its row and column.
 * @param {Partial<Leg> & {row?: number}} leg
 * @param {string} text
 * @returns {string}
 */
export const about = ({row, movement, aircraft, port, start}, text) =>
  row
    ? say("Row {0}, column {1}: {2}", row, movement, text)
    : [aircraft, portName(port), clockOf(port).moment(start)]
        .filter(Boolean)
        .join(", ") + `: ${text}`;

/**
 * Return the step that gives a reservation another window, or none if it has that
 * window. Only `extend` works after the start.
 * @param {Leg} row
 * @param {Slot & {pad: string}} window
 * @returns {Step[]}
 */
export function stepsTo(row, {pad, start, end}) {
  const stays = pad === row.pad && start === row.start;
  if (stays && end === row.end) return [];
  if (!stays || end < row.end || row.state === "held")
    return [amendStep(row, {pad, start, end})];
  const fields = {reservation: unhex(row.reservation), end};
  return [{name: "extend", leg: row, fields}];
}
