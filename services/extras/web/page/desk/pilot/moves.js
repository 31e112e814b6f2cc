// Notice that somebody else has moved a landing. A row names only its last change, and
// a dispatcher signs for the same operator. So the browser stores the place that its
// pilot has accepted.
import {isGivenUp} from "../airborne.js";
import {hasLanded} from "../legs.js";
import {recall, remember} from "../memory.js";
import {isSamePad} from "../place_choice.js";
/** @import {Row} from "../flight_list.js" */

/**
 * The pilot has seen the landing's changes up to this height.
 * @typedef {{reservation: string, port: string, pad: string, height: number}} Accepted
 */

const ACCEPTED_MAX = 32;
const DIVERSIONS = ["go_around", "close_pad"];

/** @returns {Accepted[]} */
const stored = () => JSON.parse(recall("localStorage", "landings")) ?? [];

/**
 * @param {Omit<Accepted, "height">} landing
 * @param {number} [height]
 */
export function accept({reservation, port, pad}, height = 0) {
  const others = stored().filter((one) => one.reservation !== reservation);
  const all = [...others, {reservation, port, pad, height}];
  remember(
    "localStorage",
    "landings",
    JSON.stringify(all.slice(-ACCEPTED_MAX)),
  );
}

/**
 * True if a landing has another pad than the accepted one, or was diverted since then
 * and has had no request.
 * @param {Row} landing
 * @param {Accepted} accepted
 * @returns {boolean}
 */
export function differs(landing, accepted) {
  const {height, moved, cause} = landing.change ?? {};
  if (height <= accepted.height) return false;
  return (
    !isSamePad(landing, accepted) ||
    Boolean(moved && DIVERSIONS.includes(cause) && height > landing.asked_in)
  );
}

/**
 * True if a granted place is the one that the pilot has meant. A move can come while
 * a dialog covers the head, and a plain go-around then names the new pad.
 * @param {{fields: {port?: string, pad?: string}, details: {port?: string, pad?: string}}} grant
 * @param {Row | undefined} landing at the tap
 * @param {boolean} isMoved at the tap
 * @returns {boolean}
 */
export const isMeant = ({fields, details}, landing, isMoved) =>
  isSamePad(details, fields.port ? fields : landing) &&
  !(isMoved && isSamePad(details, landing));

/**
 * True if the pilot must be told of a landing's place. The first call accepts its pad.
 * @param {Row} [landing]
 * @returns {boolean}
 */
export function checkMove(landing) {
  if (!landing || landing.movement === "departure") return false;
  if (hasLanded(landing) || isGivenUp(landing)) return false;
  const accepted = stored().find(
    (one) => one.reservation === landing.reservation,
  );
  if (!accepted) accept(landing);
  return differs(landing, accepted ?? {...landing, height: 0});
}
