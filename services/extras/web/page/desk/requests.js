// This browser's requests for a clearance. The browser stores the latest request of each
// reservation, because only the answer to that request may turn the page green.
import {wait} from "../common/api.js";
import {moment, since} from "./answers.js";
import {DAY} from "./local.js";
import {recall, remember} from "./memory.js";
import {RENEWAL_NOTE} from "./pending.js";
import {causeOf} from "./signing.js";
import {noteTakeOff} from "./start.js";
import {hex, operation, states, unhex, VALID_MS} from "./wire.js";
/** @import {Operations} from "#messages" */
/** @import {Clearance} from "../common/verifier.js" */
/** @import {Moment} from "./answers.js" */
/** @import {FlightList, Row} from "./flight_list.js" */
/** @import {Desk} from "./main.js" */
/** @import {Entry, EntryState} from "./outbox.js" */

const RETRY_MS = 2000; // after a failure
export const TAKE_OFF_VALID_MS = 10000; // then an unsent request to take off expires
export const RENEW_MS = 20000;
/** @type {Record<string, number>} */
export const MOVEMENTS = {departure: 1, arrival: 2};

/**
 * The latest request for a reservation. All tabs share them.
 * @typedef {object} ClearanceRequest
 * @property {{sent: Moment, height?: number}} [renewal] the last one, with the height
 *   of the last one that was granted
 * @property {boolean} [isRenewing] that renewal has no outcome yet
 * @property {string[]} [entries] the ids of the earlier ones, then its own
 * @property {Moment} sent
 * @property {EntryState} state that of its entry in the outbox
 * @property {string} [code] from the verified block, as are `height` and `time`
 * @property {string} [operation] the name of the operation that has this code
 * @property {number} [height]
 * @property {number} [time]
 * @property {Moment} [proved] when this browser had verified that block
 * @property {Partial<Operations["request_clearance"]>} [granted] its
 *   fields, with the version in its receipt
 * @property {boolean} [isEmergency]
 * @property {boolean} [keepsClearance] the emergency's receipt shows one in force
 * @property {number} [endedIn] the height of its last clearance that has ended
 * @property {boolean} [isOver]
 * @property {Code} [proof] of its clearance, once the page has said "cleared"
 */

/**
 * A verified clearance, for its QR code.
 * @typedef {Pick<Clearance, "aircraft" | "port" | "height" | "until"> & {file:
 *   string, landing: string | null, proved?: Moment}} Code the file is hexadecimal; a
 *   take-off names its landing
 */

/** @returns {Record<string, ClearanceRequest>} */
export const requests = () =>
  JSON.parse(recall("localStorage", "requests")) ?? {};
/** @param {string} id */
export const requestOf = (id) => requests()[id];

/**
 * True if the ledger has a later request than this granted one and its renewals. A
 * renewal's row can come before its receipt.
 * @param {Row} row
 * @param {ClearanceRequest} request
 */
const isReplaced = ({asked_in: asked}, {height, renewal, isRenewing}) =>
  asked > (renewal?.height ?? height) &&
  !(isRenewing && since(renewal.sent) < RENEW_MS);

/**
 * True if the ledger's last request is this one, or one of its renewals. A server
 * that has restarted has no height for it.
 * @param {Row} row
 * @param {ClearanceRequest} [request]
 */
export const isOwnRequest = (row, request) =>
  request?.state === "granted" &&
  (row.asked_in === 0 || row.asked_in >= request.height) &&
  !isReplaced(row, request);

/**
 * True if a row has an emergency whose clearance this browser cannot show. The ledger
 * takes no ordinary request then, so the pilot must declare it here.
 * @param {Row} row
 * @param {ClearanceRequest} [request]
 */
export const lacksEmergency = (row, request) =>
  row.emergency &&
  !(request?.isEmergency && !request.isOver && isOwnRequest(row, request));

/**
 * @param {string} id
 * @param {ClearanceRequest} request
 */
export function storeRequest(id, request) {
  const recent = Object.entries(requests()).filter(
    ([, {sent}]) => since(sent) < DAY,
  );
  remember(
    "localStorage",
    "requests",
    JSON.stringify({...Object.fromEntries(recent), [id]: request}),
  );
}

/**
 * Let the latest request clear nothing any more, whatever the server says
 * later. Its clearance has ended, or the pilot has signed an action that ends
 * it.
 * @param {string} id
 */
export function endRequest(id) {
  const request = requestOf(id);
  if (request && !request.isOver)
    storeRequest(id, {...request, isOver: true, proof: undefined});
}

/**
 * An emergency's request outlasts its clearances, so only this one ends for good.
 * @param {string} id
 * @param {number} height of the clearance
 */
export function endClearance(id, height) {
  const request = requestOf(id);
  if (!request.isEmergency) endRequest(id);
  else if (height > (request.endedIn ?? 0))
    storeRequest(id, {...request, endedIn: height, proof: undefined});
}

/** @param {Entry} entry */
const emergencyAt = ({ops}) =>
  ops.findIndex(({name}) => name === "declare_emergency");

/** @param {Entry} entry */
const emergencyIn = (entry) => entry.ops[emergencyAt(entry)]?.fields;

/**
 * A request that comes with an emergency is only a part of that.
 * @param {Entry} entry
 */
const requestIn = (entry) =>
  emergencyIn(entry)
    ? undefined
    : entry.ops.find(({name}) => name === "request_clearance")?.fields;

/**
 * End the latest request, and stop sending it: it must not overtake the abort
 * when the connection returns. It may have arrived already, so start.js still
 * counts it.
 * @param {Desk} desk
 * @param {string} id
 */
export function withdrawRequest(desk, id) {
  endRequest(id);
  for (const [takeOff, {proof}] of Object.entries(requests())) {
    if (proof?.landing === id) endRequest(takeOff);
  }
  for (const entry of desk.outbox.entries(desk.party.key.hex)) {
    if (
      !entry.receipt &&
      requestIn(entry) &&
      hex(requestIn(entry).reservation) === id
    )
      desk.outbox.dismiss(entry.id).catch(() => {});
  }
  desk.pending.draw();
}

/** @param {ClearanceRequest} request */
export const hasFailed = ({state}) => state === "refused" || state === "lapsed";

/**
 * True if an entry of the outbox follows the latest request.
 * @param {Entry} entry
 * @param {ClearanceRequest} latest
 */
const follows = (entry, latest) =>
  !latest.entries?.includes(entry.id) &&
  (entry.state === "sending" || entry.at > latest.sent.wall);

/**
 * True if a request has expired without an outcome. None may ever come: a full
 * disk has lost its entry, or the tab has another key now.
 * @param {ClearanceRequest} request
 */
export const isLost = ({state, sent}) =>
  state !== "granted" && since(sent) > VALID_MS;

/**
 * True if a row says that a request is neither open nor has a clearance in
 * force. A later request, a restore or a change of the aircraft has ended it, too.
 * @param {Row} row
 * @param {ClearanceRequest} request
 * @param {number} [height] the row has all blocks up to this one
 */
export const isPast = (row, request, height = row.asked_in) =>
  request.state === "granted" &&
  request.height <= height &&
  (isReplaced(row, request) ||
    row.reassigned_in > request.height ||
    (row.state !== "cleared" &&
      (row.asked === 0 || !isOwnRequest(row, request))));

/**
 * @param {string} id
 * @param {Entry} entry
 */
function noteRenewal(id, {state, height = 0}) {
  const request = requestOf(id);
  if (!request?.renewal || state === "sending" || state === "waiting") return;
  const last = Math.max(
    request.renewal.height ?? request.height,
    state === "granted" ? height : 0,
  );
  storeRequest(id, {
    ...request,
    isRenewing: false,
    renewal: {...request.renewal, height: last},
  });
}

/**
 * Return what an entry's receipt says about its request. An emergency counts whatever
 * has become of the aborts after it.
 * @param {Entry} entry
 * @returns {Pick<ClearanceRequest, "state"> & Partial<ClearanceRequest>}
 */
function outcomeOf(entry) {
  const {state, receipt, ops} = entry;
  if (emergencyIn(entry)) {
    const {code, details} = receipt?.ops[emergencyAt(entry)] ?? {};
    return code === "granted"
      ? {
          state: "granted",
          granted: {version: details.version},
          keepsClearance: states[details.state] === "cleared",
        }
      : {state};
  }

  const code = receipt && causeOf(receipt);
  const {movement, port, pad, aircraft} = requestIn(entry) ?? {};
  return {
    state,
    code,
    operation: ops[receipt?.ops.findIndex((op) => op.code === code)]?.name,
    ...(state === "granted" && {
      granted: {
        movement,
        port,
        pad,
        aircraft,
        version: receipt.ops.at(-1).details.version,
      },
    }),
  };
}

/**
 * Note the requests that the outbox sends, also after a reload, and the ends
 * that the list of flights reports.
 * @param {Desk} desk
 * @param {FlightList} list
 */
export function watchRequests(desk, list) {
  /** @param {Entry} entry */
  async function take(entry) {
    const isEmergency = Boolean(emergencyIn(entry));
    const fields = emergencyIn(entry) ?? requestIn(entry);
    if (entry.wallet !== desk.party.key.hex || !fields) return;
    const id = hex(fields.reservation);
    const {height, validUntil} = entry;
    if (!isEmergency && fields.movement !== MOVEMENTS.arrival)
      noteTakeOff({
        id: entry.id,
        reservation: id,
        aircraft: fields.aircraft,
        version: fields.version,
        validUntil,
        height,
      });
    if (entry.note === RENEWAL_NOTE) {
      noteRenewal(id, entry);
      return;
    }

    const isLatest = () => requestOf(id)?.entries?.at(-1) === entry.id;
    const latest = requestOf(id);
    if (!latest || follows(entry, latest))
      storeRequest(id, {
        entries: [...(latest?.entries ?? []), entry.id],
        state: "sending",
        sent: {...moment(), wall: entry.at},
        isEmergency,
      });

    const outcome = outcomeOf(entry);
    const time =
      outcome.state === "granted" && (await desk.ledger.block(height)).time;
    if (isLatest())
      storeRequest(id, {
        ...(time && {proved: moment()}),
        ...requestOf(id),
        ...outcome,
        height,
        time,
      });
  }

  /**
   * @param {Entry} entry
   * @returns {Promise<void>}
   */
  const note = (entry) =>
    take(entry).catch(() => wait(RETRY_MS).then(() => note(entry)));
  desk.outbox.watch(note);
  desk.outbox.ready.then(() =>
    desk.outbox.entries(desk.party.key.hex).forEach(note),
  );
  list.watch(() => {
    for (const [id, request] of Object.entries(requests())) {
      const row = !request.isOver && list.rowOf(id);
      if (row && isPast(row, request)) endRequest(id);
    }
  });
}

/**
 * Repeat an open request with the place and version of the pilot's tap. So the ledger
 * refuses it after a move or an abort that this page has not seen yet.
 * @param {Desk} desk
 * @param {string} id
 * @param {number} now
 */
export async function renewRequest(desk, id, now) {
  const request = requestOf(id);
  storeRequest(id, {
    ...request,
    isRenewing: true,
    renewal: {...request.renewal, sent: moment()},
  });
  const entry = await desk.outbox.send(
    desk.party.key,
    [
      operation("request_clearance", {
        ...request.granted,
        reservation: unhex(id),
      }),
    ],
    {note: RENEWAL_NOTE, now, validMs: TAKE_OFF_VALID_MS, isSeparate: true},
  );
  if (entry) desk.pending.settle(entry, true);
}
