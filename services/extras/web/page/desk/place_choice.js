// The decisions of places.js, without a DOM: the order of its rows, and the fields
// that a choice signs.
import {isUnready} from "./readiness.js";

/**
 * A row of /api/v1/places. Its status is "unknown" once the server no longer
 * confirms it. isRefused: the last answer did not have it as free.
 * @typedef {Partial<Omit<import("#openapi").Place, "status">> & {status: string,
 *   wasClosed?: boolean, isRefused?: boolean}} Place
 */

/**
 * A page without a connection has only the id.
 * @typedef {{reservation: string, port?: string, pad?: string, version?: number,
 *   state?: string, start?: number, end?: number, alternate_port?: string,
 *   alternate_pad?: string}} Landing
 */

/**
 * @typedef {object} Choice
 * @property {Landing} landing
 * @property {Place} [chosen] as it was at the tap
 * @property {Place} [listed] the latest row of that pad, or else of the landing's
 * @property {boolean} [isClosed] that pad is closed
 * @property {boolean} [insists] the pilot must land there although it is closed
 */

const PLACES_MAX = 100;
const LEAD_MS = 10000; // the ledger ignores a window whose start is past
const AROUND = {after: 30000, length: 300000}; // a window without the list, in ms

/**
 * @param {{port?: string, pad?: string}} a
 * @param {{port?: string, pad?: string}} [b]
 * @returns {boolean}
 */
export const isSamePad = (a, b) => a.port === b?.port && a.pad === b?.pad;

/**
 * @param {Place} place
 * @returns {Place}
 */
const unconfirmed = ({
  kind,
  port,
  pad,
  distance_m,
  latitude,
  longitude,
  status,
  wasClosed,
}) => ({
  kind,
  port,
  pad,
  distance_m,
  latitude,
  longitude,
  status: "unknown",
  wasClosed: wasClosed || status === "closed",
  isRefused: true,
});

/**
 * Return a row of a list that is too old.
 * @param {Place} place
 * @returns {Place}
 */
export const outdated = (place) => ({
  ...unconfirmed(place),
  wasClosed: isClosedPad(place),
  isRefused: place.status !== "free",
});

/**
 * Return a row as an emergency needs it: with the pad's state at this moment.
 * @param {Place} place
 * @returns {Place}
 */
export const atPresent = (place) => ({
  ...place,
  status: place.now ?? "unknown",
  is_best: place.is_best && place.now === "free",
  text: place.now === "free" && place.status !== "free" ? "" : place.text,
  start: undefined,
});

/**
 * Return the row of a pad that an emergency has. The list offers a slot after the
 * emergency's clearance, but the port renews that clearance until the landing.
 * @param {Place} place
 * @returns {Place}
 */
export const asTaken = (place) =>
  place.status === "free"
    ? {...place, status: "locked", is_best: false, start: undefined}
    : place;

/** @param {string} [status] */
const isOut = (status) => ["unusable", "stopped", "closed"].includes(status);

/**
 * True if the pad is closed now, or if a closure leaves it no slot.
 * @param {Place} place
 * @returns {boolean}
 */
export const isClosedPad = ({status, now, wasClosed}) =>
  status === "closed" || now === "closed" || Boolean(wasClosed);

/**
 * A lower rank comes first. places_arrange() gives the wallet the same order.
 * @param {Place} place
 */
function rankOf({status, now, readiness, is_best, wasClosed}) {
  if (is_best) return 0;
  if (status === "free") return isOut(now) || isUnready(readiness) ? 2 : 1;
  if (status === "closed" || wasClosed) return 5;
  return isOut(status) ? 4 : 3;
}

/**
 * Return the places after an answer, the usable ones first. A finger may be on its
 * way to a row, so the order is kept: a place that the answer lacks stays, and new
 * places follow the others that are in service. Only a pad that goes out of service,
 * or returns, has the whole list sorted again.
 * @param {Place[]} shown
 * @param {Place[]} answer
 * @returns {Place[]}
 */
export function keepOrder(shown, answer) {
  /** @param {Place[]} places */
  const sorted = (places) => [...places].sort((a, b) => rankOf(a) - rankOf(b));
  /** @param {Place} place */
  const isLast = ({status, wasClosed}) => isOut(status) || Boolean(wasClosed);
  /** @param {Place} place */
  const service = (place) => [isLast(place), isClosedPad(place)].join();

  const kept = shown.map(
    (old) => answer.find((one) => isSamePad(one, old)) ?? unconfirmed(old),
  );
  const added = answer.filter(
    (one) => !shown.some((old) => isSamePad(one, old)),
  );
  const all = [...kept, ...sorted(added)].slice(0, PLACES_MAX);
  return kept.some((one, i) => service(one) !== service(shown[i]))
    ? sorted(all)
    : all.sort((a, b) => Number(isLast(a)) - Number(isLast(b)));
}

/**
 * Return the places of each row. All closed pads of a port share a row. The list has
 * only one pad of another port, so that row also takes the pads that it had before.
 * A pad that was free when the list became too old keeps its own row.
 * @param {Place[]} places
 * @returns {Place[][]}
 */
export function rowsOf(places) {
  /** @param {Place} place */
  const isShared = (place) =>
    isClosedPad(place) ||
    (place.status === "unknown" &&
      place.isRefused &&
      !["same_pad", "same_port"].includes(place.kind));

  /** @param {Place} place */
  function rowOf(place) {
    const shared = places.filter(
      (one) => one.port === place.port && isShared(one),
    );
    const closed = shared.filter(isClosedPad);
    return isShared(place) && closed.length > 0
      ? [...new Set([...closed, ...shared])]
      : [place];
  }

  return places.map(rowOf).filter((row, i) => row[0] === places[i]);
}

/**
 * Return the place that a row shows. A go-around has no button for the row's other
 * pads, so a pad with a slot after the closure comes before the pilot's earlier choice.
 * @param {Place[]} row
 * @param {{landing: Landing, chosen?: Place, isEmergency?: boolean}} options
 * @returns {Place}
 */
export function shownOf(row, {landing, chosen, isEmergency}) {
  const free = row.filter(({status, isRefused}) =>
    status === "unknown" ? !isRefused : status === "free",
  );
  const places = isEmergency || free.length === 0 ? row : free;
  return (
    places.find((one) => isSamePad(one, chosen)) ??
    places.find((one) => one.is_best) ??
    places.find((one) => isSamePad(one, landing)) ??
    places[0]
  );
}

/**
 * Return the fields of a go-around, or null if the chosen place is not free. The
 * price is the one that was tapped, so no later answer can raise it. Without a
 * choice, the go-around asks for the present pad, and offers no money.
 *
 * Without fields, the ledger takes the alternate. That is only for a pilot who has no
 * list to choose from, and whose pad is closed or not known.
 * @param {Choice} choice
 * @param {number} now
 */
export function aroundFields({landing, chosen, listed, isClosed}, now) {
  const {port, pad} = chosen ?? landing;
  const status = listed?.status ?? "unknown";
  const isElsewhere = chosen && !isSamePad(chosen, landing);
  const isRefused =
    status === "unknown" ? listed?.isRefused : status !== "free";
  if (isElsewhere && isRefused) return null;
  if (!port || (isClosed && !listed && landing.alternate_port)) return {};

  const soon = Math.ceil((now + AROUND.after) / AROUND.after) * AROUND.after;
  const known = status === "unknown" ? chosen : listed;
  const {start, end} =
    known?.start >= now + LEAD_MS
      ? known
      : {start: soon, end: soon + AROUND.length};
  const {price = 0, hourly = 0, currency = ""} = chosen ?? {};
  return {
    port,
    pad,
    start,
    end,
    price_max: price,
    hourly_max: hourly,
    currency,
  };
}

/**
 * True if the pad is closed, or is another one whose state is not known. For example,
 * the list has one pad of a nearby port, and drops it when it closes.
 * @param {Choice} choice
 * @returns {boolean}
 */
export const mayBeClosed = ({landing, chosen, listed, isClosed}) =>
  isClosed ||
  (!isSamePad(chosen ?? landing, landing) && listed?.status === "unknown");

/**
 * Return the fields of an emergency. A pad that may be closed is named only if the
 * pilot insists. Without a name, the emergency is for the landing's pad.
 * @param {Choice} choice
 * @param {number} [now] the pilot has seen the closures up to this time
 * @returns {{port?: string, pad?: string, insists?: number}}
 */
export function emergencyFields(choice, now) {
  const {landing, chosen, insists} = choice;
  const {port, pad} = chosen ?? landing;
  if (mayBeClosed(choice)) return insists ? {port, pad, insists: now} : {};
  return isSamePad({port, pad}, landing) ? {} : {port, pad};
}

/**
 * Return the fields that keep a late emergency from undoing a later move. A row that
 * is behind a receipt gives none, so that the pilot can correct the pad at once.
 * @param {Choice} choice
 * @param {number} newest the landing's version in a row or a receipt
 */
export function seenFields({landing}, newest) {
  const {version, port, pad, start} = landing;
  return port && version === newest
    ? {version, from_port: port, from_pad: pad, from_start: start}
    : {};
}

/**
 * True if a go-around that was refused for its version may be sent again. A clearance
 * raises the version, too, and must not defeat it. But it undoes no move and no
 * emergency that its pilot has not seen: both give the landing another slot. Nor does
 * it recall a landing, which keeps its slot, and is occupied or contingent. A page
 * that has shown no slot relies on the state, because no emergency is "confirmed".
 * @param {Landing} landing as the page has shown it
 * @param {{port?: string, pad?: string, start?: number, end?: number,
 *   state: string}} present from the receipt
 * @returns {boolean}
 */
export const mayRepeat = (landing, present) =>
  landing.port
    ? isSamePad(landing, present) &&
      landing.start === present.start &&
      landing.end === present.end &&
      ["confirmed", "cleared", landing.state].includes(present.state)
    : present.state === "confirmed";
