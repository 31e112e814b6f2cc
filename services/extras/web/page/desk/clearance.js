// Decide whether an aircraft is cleared at this moment. In any doubt, it is not.
//
// "Cleared" needs all of these:
// - This browser's latest request is granted in a verified block. An emergency is a
//   request, too.
// - The verifier accepts a clearance file for that reservation, which the ledger
//   has granted after that request, or which the emergency has kept.
// - The request is not over, nor is this clearance: see requests.js.
// - The clearance has not ended by any clock: this device's, the server's, or that
//   of the request's block plus all time since the request was sent. The last one
//   can only be ahead of the ledger's, whatever the server says.
// - Less than 5 seconds ago, a majority of the nodes confirmed the server's state,
//   in which the clearance is neither used nor revoked. No certificate proves that.
//   answers.js bounds the age of what the server says.
import {isInAir} from "./airborne.js";
import {
  followAnswers,
  isUndone,
  moment,
  since,
  steadySince,
} from "./answers.js";
import {outcomesOf} from "./flight_list.js";
import {HOUR} from "./local.js";
import {
  landingTrouble,
  padTrouble,
  whyClosed,
  whyFailed,
  whyWaiting,
} from "./no_clearance.js";
import {owns} from "./party.js";
import {followPorts} from "./port_list.js";
import {
  endClearance,
  endRequest,
  hasFailed,
  isLost,
  isOwnRequest,
  isPast,
  lacksEmergency,
  MOVEMENTS,
  RENEW_MS,
  renewRequest,
  requestOf,
  requests,
  storeRequest,
} from "./requests.js";
import {
  canTakeOff,
  CLOCK_MS,
  hasAllStarts,
  possibleStarts,
  signedTakeOffs,
} from "./start.js";
import {hex, states, unhex} from "./wire.js";
/** @import {Lock, Port} from "#openapi" */
/** @import {Clearance} from "../common/verifier.js" */
/** @import {Heard, Moment} from "./answers.js" */
/** @import {OpOutcome, Row} from "./flight_list.js" */
/** @import {Desk} from "./main.js" */
/** @import {ClearanceRequest} from "./requests.js" */

/**
 * @typedef {object} Verdict
 * @property {string} reason only "cleared" permits the movement
 * @property {Clearance} [clearance] the content of the proof of "cleared"
 * @property {number} [left] ms until the clearance ends, or the slot begins
 * @property {string} [port] of a pad with a trouble, or one that is not ready
 * @property {string} [readiness] why that port is not ready
 * @property {string} [pad]
 * @property {string} [text] why that pad is closed or unusable, or the sentence for its stop
 * @property {number} [until] when the report for that pad's lock is due
 * @property {boolean} [isBlocked] that pad is blocked, too
 * @property {boolean} [overlaps] an emergency has that pad when the landing is due
 * @property {Lock} [lock] that pad's lock, which is in the way
 * @property {string} [code] why the request was refused
 * @property {string} [operation] the name of its refused operation
 * @property {OpOutcome} [refusal] the port's refused `clear`
 * @property {number} [error] ms between two clocks
 */

// With the view's own period, these are less than 5 and 3 seconds.
const CLEARED_MS = 4800; // so old may the confirmation of a clearance be
const NO_START_MS = 2800; // the same for a state that excludes a start
const FIRST_MS = 2000; // by then, a healthy network has confirmed the server
const AGAIN_MS = 2000; // after a failure
const REQUEST_MS = 120000; // a port answers no older request to take off
const LAST_MS = 30000; // in a window's last seconds, a request to land extends it
// With these reasons, the page has no word against a clearance that it has verified.
const DOUBTS = [
  "unheard",
  "behind",
  "unconfirmed",
  "cut_off",
  "clock",
  "checking",
];

/**
 * True if an aircraft in the air has too little of its window left. It asks for the
 * same pad, and gets the next minutes if they are free. An emergency lasts to its end.
 * @param {Row} row
 * @param {number} now
 * @returns {boolean}
 */
export const isWindowOver = ({state, airborne, on_pad, emergency, end}, now) =>
  airborne &&
  !emergency &&
  !on_pad &&
  (state === "confirmed"
    ? end - now < LAST_MS
    : state === "contingent" && end <= now);

// ---- proofs ----

/**
 * Return {file, clearance} if a block has the clearance for this request, or
 * null. The ledger grants a request only for a reservation of the signer's party.
 * So the clearance is the party's, whichever own key it shows.
 *
 * An emergency on the pad of a cleared landing keeps that clearance. The emergency's
 * verified receipt says so.
 * @param {Desk} desk
 * @param {Row} row
 * @param {ClearanceRequest} request
 */
async function prove(desk, row, request) {
  const [verifier, {certified, time}] = await Promise.all([
    desk.ledger.verifier(),
    desk.ledger.block(row.cleared_in),
  ]);
  const file = verifier.makeClearance(certified, unhex(row.reservation));
  const {verdict, clearance} = verifier.checkClearance(file, {
    at: time,
    port: row.port,
    pad: row.pad,
    aircraft: row.aircraft,
    movement: MOVEMENTS[row.movement],
  });

  if (verdict !== "valid") return null;

  const isAnswer =
    clearance.nonce === String(row.nonce) &&
    clearance.height >= request.height &&
    clearance.version > request.granted?.version;
  const isKept =
    request.keepsClearance && clearance.version < request.granted.version;
  const isOwn =
    clearance.is_clearance &&
    clearance.movement === MOVEMENTS[row.movement] &&
    clearance.aircraft === row.aircraft &&
    hex(clearance.reservation) === row.reservation &&
    isOwnRequest(row, request) &&
    (isAnswer || isKept);
  return isOwn ? {file, clearance} : null;
}

/**
 * Return the outcome of the port's last `clear` for this request, if it was
 * refused.
 * @param {Desk} desk
 * @param {Row} row
 */
async function findRefusal(desk, row) {
  const {txs} = await desk.ledger.block(row.uncleared_in);
  return (
    txs
      .flatMap(outcomesOf)
      .findLast(
        ({name, fields, code}) =>
          name === "clear" &&
          hex(fields.reservation) === row.reservation &&
          fields.nonce === row.nonce &&
          code !== "granted",
      ) ?? null
  );
}

/**
 * Return a function of a key and an action. It returns the action's result for
 * the latest key: undefined while it runs, and null for a while after it has
 * failed.
 * @template Result
 * @param {() => void} changed
 * @returns {(key: string, action: () => Promise<Result>) => Result | null |
 *   undefined}
 */
function latest(changed) {
  /** @type {{key?: string, result?: Result | null}} */
  let known = {};
  return (key, action) => {
    if (known.key !== key) {
      known = {key};
      const own = known;
      action()
        .catch(
          /** @returns {null} */ () => {
            setTimeout(() => {
              own.key = null;
            }, AGAIN_MS);
            return null;
          },
        )
        .then((result) => {
          own.result = result;
          changed();
        });
    }
    return known.result;
  };
}

// ---- one reservation ----

/**
 * Follow a reservation until stop(). changed(): the verdict may be another one. It
 * also changes with time alone. Return
 *   id()            the followed reservation
 *   turn(id)        follow another reservation. If that is the flight's other half, the
 *                   last answer stays valid, so the page has no moment without one
 *   verdict(other)  other: the flight's other half, if it is live
 *   renew()         keep an open request young, or its window, while its pilot watches
 *   troubleOf(landing) why its pad cannot be used, as a verdict, if that is known
 *   isBarred(landing)  after troubleOf(): it will also be so when the landing is due
 *   code(verdict)   the clearance, also while it is not confirmed, or undefined
 *   starts(legs)    possibleStarts() of the last answer, however old
 *   isFresh()       that answer is recent and confirmed, so it can exclude a start
 *   hasRestarted()  the server started so recently that it may have missed a clearance
 *   destination()   the port of the landing and its readiness, if the server answers
 *   mayAsk()        the ledger takes a request, and has none of ours that counts
 *   mayRecall(row)  the pilot can still say that a reported landing has not taken place
 *   answer()        the server's last answer, however old, or null
 *   isMissing()     the server has reported since then that it has no such reservation
 *   now()           the best guess of the ledger's time
 *   earlierNow()    the earlier one of this device's time and the server's
 * @param {Desk} desk
 * @param {string} id
 * @param {() => void} changed
 */
export function followClearance(desk, id, changed) {
  /** @type {ReturnType<typeof latest<Awaited<ReturnType<typeof prove>>>>} */
  const proofOf = latest(changed);
  /** @type {ReturnType<typeof latest<OpOutcome>>} */
  const refusalOf = latest(changed);
  const verifier = desk.ledger.loaded();
  /** @type {Heard | null} */
  let heard = null; // the newest answer
  let isVoid = false; // the page has slept since then
  let firstAt = 0; // the first answer after a sleep only starts a confirmation
  let problem = ""; // the code of the last failure since that answer
  let hasOutbox = false;
  /** @type {Port[]} */
  let ports = [];
  const known = followPorts(desk, changed);
  /** @type {Set<string>} */
  const portNames = new Set(); // all that were needed
  /** @type {Moment | null} */
  let watched = null; // the last time that the page showed a request that counts
  /** @type {Awaited<ReturnType<typeof prove>>} */
  let shown = null; // the last proof that was green
  /** @type {AbortController} */
  let listening;

  /** @param {Heard} answer */
  function take(answer) {
    const request = requestOf(id);
    if (!isHeard()) firstAt = performance.now();
    [heard, isVoid, problem] = [answer, false, ""];
    if (
      request &&
      (isPast(answer.flight, request, answer.as_of.height) ||
        isUndone(request, answer))
    )
      endRequest(id);
    else if (
      request?.proof?.height <= answer.as_of.height &&
      answer.flight.state !== "cleared"
    )
      endClearance(id, request.proof.height);
    else if (request?.proof && isUndone(request.proof, answer))
      storeRequest(id, {...request, proof: undefined});
    changed();
  }

  function sleep() {
    isVoid = true;
    changed();
  }

  // The server's clock shows a time between these two.
  const earliest = () => heard.now + steadySince(heard.came);
  const newest = () => heard.now + since(heard.made);
  /** @param {ClearanceRequest} [request] a granted one */
  const latestNow = (request) =>
    Math.max(
      Date.now(),
      heard ? newest() : 0,
      request ? request.time + since(request.sent) : 0,
    );
  const clockError = () =>
    Math.max(Date.now() - heard.now - steadySince(heard.made), 0) ||
    Math.min(Date.now() - earliest(), 0);

  const isMissing = () => problem === "not_found";
  const isHeard = () =>
    heard && !isVoid && navigator.onLine && since(heard.made) < CLEARED_MS;
  /** @param {number} ms */
  const isFresh = (ms) =>
    Boolean(
      !isMissing() &&
      hasOutbox &&
      isHeard() &&
      desk.isOnline &&
      Number.isFinite(heard.age) &&
      Math.max(heard.age, 0) + since(heard.made) < ms,
    );

  /**
   * True if the last answer may lack the effect of a request.
   * @param {ClearanceRequest} [request]
   */
  const isOnItsWay = (request) =>
    Boolean(request) &&
    !request.isOver &&
    !hasFailed(request) &&
    !isLost(request) &&
    !(request.height <= heard.as_of.height);

  /** @returns {Verdict} */
  function whyUnsure() {
    if (isMissing()) return {reason: "unknown"};
    if (!isHeard())
      return {reason: problem === "behind" ? "behind" : "unheard"};
    if (Math.abs(clockError()) > CLOCK_MS)
      return {reason: "clock", error: clockError()};
    if (!owns(desk.party, heard.flight)) return {reason: "not_own"};
    return (
      !isFresh(CLEARED_MS) && {
        reason:
          performance.now() - firstAt < FIRST_MS ? "unconfirmed" : "cut_off",
      }
    );
  }

  /**
   * @param {Row} row
   * @param {ClearanceRequest} request
   * @returns {Verdict}
   */
  function judgeCleared(row, request) {
    if (isOnItsWay(request)) return {reason: "checking"};
    if (lacksEmergency(row, request)) return {reason: "other_emergency"};
    if (!isOwnRequest(row, request)) return {reason: "other_request"};
    if (request.isOver) return {reason: "over"};
    const key = [
      id,
      request.height,
      request.time, // heights repeat after a restore
      row.cleared_in,
      row.until,
      row.nonce,
      row.port,
      row.pad,
      row.aircraft,
      row.movement,
    ];
    const newest = proofOf(key.join(), () => prove(desk, row, request));
    // While a renewal is verified, the clearance before it still holds.
    const isRenewed =
      newest === undefined &&
      row.emergency &&
      Boolean(shown) &&
      shown.clearance.height === request.proof?.height;
    const proof = isRenewed ? shown : newest;
    if (!proof) return {reason: proof === undefined ? "checking" : "unproved"};

    const {clearance} = proof,
      {aircraft, port, height, until} = clearance;
    const left = until - latestNow(request);
    if (!(left > 0) || height <= request.endedIn) {
      endClearance(id, height);
      return {reason: "over"};
    }
    shown = proof;
    if (request.proof?.height !== height || request.proof.until !== until)
      storeRequest(id, {
        ...request,
        proof: {
          file: hex(proof.file),
          aircraft,
          port,
          height,
          until,
          landing: canTakeOff(row) ? row.pair : null,
          proved: moment(),
        },
      });
    return {reason: "cleared", clearance, left};
  }

  /**
   * A page that opens without a connection has only the id of the landing, also
   * while the take-off is cleared.
   * @param {Verdict} verdict
   */
  function code({reason}) {
    const request =
      heard || requestOf(id)?.proof
        ? requestOf(id)
        : Object.values(requests()).find(({proof}) => proof?.landing === id);
    const isKept =
      DOUBTS.includes(reason) && request?.proof?.until > latestNow(request);
    return reason === "cleared" || isKept ? request.proof : undefined;
  }

  /** @param {string[]} names */
  function refreshPorts(names) {
    names.forEach((name) => portNames.add(name));
    known.need([...portNames]);
    // A server that is behind can list a closure or a stop that has ended.
    if (problem !== "behind") ports = [...known.ports.values()];
  }

  /** @param {Row} landing */
  function troubleOf(landing) {
    refreshPorts([heard?.flight.port ?? landing.port, landing.port]);
    return padTrouble(verifier, landing, ports, now());
  }

  /** @param {Row} landing */
  const isBarred = (landing) =>
    Boolean(landingTrouble(verifier, landing, ports, now()));

  /**
   * True if the port no longer answers an open request to take off, and the page
   * does not renew it: a pilot who comes back must not find the aircraft starting.
   * @param {Row} row
   */
  const isTooOld = (row) =>
    row.movement === "departure" &&
    row.asked > 0 &&
    earliest() - row.asked > REQUEST_MS &&
    !(earliest() < row.start && watched && since(watched) < REQUEST_MS);

  // A renewal names the same pad, so it moves nothing.
  function renew() {
    const row = heard?.flight,
      request = requestOf(id);
    const isWaiting =
      !document.hidden &&
      !whyUnsure() &&
      row.state === "confirmed" &&
      row.asked > 0 &&
      isOwnRequest(row, request) &&
      request.granted &&
      !request.isOver &&
      !(
        row.change?.cause === "revoke" && row.change.height >= request.height
      ) &&
      !isTooOld(row);
    if (!isWaiting) return;

    watched = moment();
    const isDue = canTakeOff(row)
      ? row.start - earliest() < 2 * RENEW_MS
      : isWindowOver(row, earliest());
    if (isDue && since((request.renewal ?? request).sent) > RENEW_MS)
      renewRequest(desk, id, earlierNow()).catch(() => {}); // the next one follows
  }

  /**
   * @param {Row} row
   * @param {Row} [other]
   */
  function judgeWaiting(row, other) {
    refreshPorts([row.port, other?.port ?? row.port]);
    const refusal =
      row.uncleared_in > 0 &&
      refusalOf(`${id} ${row.uncleared_in} ${row.nonce}`, () =>
        findRefusal(desk, row),
      );
    const {destination} = heard;
    return whyWaiting(
      verifier,
      {row, other, ports, refusal, destination, now: earliest()},
      requestOf(id).time,
    );
  }

  /**
   * The ledger refuses a request to take off from a stopped pad, so the page names
   * the stop before the pilot asks.
   * @param {Row} row
   * @param {ClearanceRequest} request
   * @returns {Verdict}
   */
  function judgeUnasked(row, request) {
    const trouble = row.start - now() < HOUR && troubleOf(row);
    if (trouble && trouble.reason === "stopped") return trouble;
    return (
      whyFailed(row, request) ?? {
        reason: row.nonce > 0 ? whyClosed(row) : "unasked",
      }
    );
  }

  /**
   * @param {Row} row
   * @param {ClearanceRequest} request
   * @returns {Verdict}
   */
  function judgeEmergency(row, request) {
    if (isOnItsWay(request)) return {reason: "sending"};
    return lacksEmergency(row, request)
      ? {reason: "other_emergency"}
      : judgeWaiting(row);
  }

  /** @param {Row} [row] */
  const mayRecall = (row) =>
    Boolean(row?.unidentified) &&
    verifier.mayRecall({...row, state: states.indexOf(row.state)}, now());

  /** @param {Row} row */
  const takesRequest = (row) =>
    row.state === "confirmed" ||
    (row.state === "contingent" && isInAir(row) && !row.emergency) ||
    mayRecall(row);

  /** @param {Row[]} legs */
  const starts = (legs) =>
    heard ? possibleStarts(heard, legs, signedTakeOffs()) : [];
  const isUnsettled = () =>
    starts([]).some(
      ({reservation, stage}) => reservation === id && stage === "signed",
    );

  /**
   * @param {Row} other
   * @returns {Verdict}
   */
  function verdict(other) {
    const unsure = whyUnsure();
    if (unsure) return unsure;
    const {flight: row} = heard,
      request = requestOf(id);
    if (row.state === "cleared") return judgeCleared(row, request);
    if (row.emergency && isInAir(row)) return judgeEmergency(row, request);
    if (!takesRequest(row)) return {reason: "state"};
    if (isOnItsWay(request)) {
      const hasExpired =
        !request.isEmergency &&
        canTakeOff(row) &&
        row.asked === 0 &&
        !isUnsettled();
      return {reason: hasExpired ? "lapsed" : "sending"};
    }
    if (row.state !== "confirmed")
      return whyFailed(row, request) ?? {reason: "state"};
    if (row.asked === 0)
      return isUnsettled() ? {reason: "in_doubt"} : judgeUnasked(row, request);
    if (isTooOld(row)) return {reason: "too_old"};
    // A withdrawn request gets no receipt, and may have arrived.
    if (request?.isOver && !request.height && !isLost(request))
      return {reason: "still_open"};
    if (!isOwnRequest(row, request)) return {reason: "other_asked"};
    return request.isOver ? {reason: "still_open"} : judgeWaiting(row, other);
  }

  function mayAsk() {
    const row = heard?.flight,
      request = requestOf(id);
    return (
      Boolean(row) &&
      takesRequest(row) &&
      owns(desk.party, row) &&
      (!request ||
        request.isOver ||
        isTooOld(row) ||
        hasFailed(request) ||
        isLost(request))
    );
  }

  function listen() {
    listening = new AbortController();
    followAnswers(desk, id, {
      signal: listening.signal,
      take,
      sleep,
      fail: ({code}) => (problem = code),
    });
  }

  /** @param {string} next */
  function turn(next) {
    const {flight, other} = heard ?? {};
    heard =
      other?.reservation === next
        ? {...heard, flight: other, other: isMissing() ? null : flight}
        : null;
    [id, problem, watched, shown] = [next, "", null, null];
    listening.abort();
    listen();
  }

  function stop() {
    listening.abort();
    known.need([]);
  }

  listen();
  desk.outbox.ready.then(() => (hasOutbox = true));

  // A sleep since the last answer looks like a wrong clock, and must count.
  const now = () =>
    heard && Math.abs(clockError()) > CLOCK_MS
      ? Math.round(heard.now + since(heard.came))
      : Date.now();
  const earlierNow = () => Math.min(Date.now(), heard.now + since(heard.came));

  return {
    id: () => id,
    turn,
    verdict,
    renew,
    troubleOf,
    isBarred,
    code,
    mayAsk,
    mayRecall,
    starts,
    isFresh: () => isFresh(NO_START_MS),
    now,
    answer: () => heard,
    isMissing,
    hasRestarted: () => Boolean(heard) && !hasAllStarts(heard),
    destination: () => (isHeard() ? heard.destination : null),
    earlierNow,
    stop,
  };
}
