// The server's answers about one reservation, each with a bound of its age.
//
// The server pushes them, and a message can wait in any buffer on its way. So its
// arrival proves nothing. But the answer to a request was made after the request
// was sent, and each answer has the server's uptime. A message whose uptime is
// 700 ms more was therefore made at least 700 ms after that request was sent. This
// needs no clock that is set right, only two that run at about the same speed.
//
// While only the times of an answer change, the server pushes only these.
// Without a stream, the requests alone bring the answers.
import {failure, get, wait} from "../common/api.js";
import {listenAlone} from "../common/stream.js";
import {flightList} from "./flight_list.js";
import {unhex} from "./wire.js";
/** @import {Failure} from "../common/api.js" */
/** @import {Desk} from "./main.js" */
/** @import {FlightAnswer} from "./start.js" */

/** @typedef {{wall: number, steady: number, page: number}} Moment */

/**
 * A request, and the server's clock in its answer.
 * @typedef {Pick<FlightAnswer, "started" | "uptime"> & {sent: Moment}} Trip
 */

/**
 * The server has made this answer between the two moments.
 * @typedef {FlightAnswer & {made: Moment, came: Moment}} Heard
 */

/**
 * `version` names all of the answer but its times.
 * @typedef {FlightAnswer & {version: string}} Pushed
 */

/**
 * @typedef {object} Follower
 * @property {AbortSignal} signal ends all this
 * @property {(answer: Heard) => void} take gets an answer that is the newest
 * @property {(error: Failure) => void} fail a request has failed. The code "behind"
 *   also stands for an answer from an older block than an earlier answer
 * @property {() => void} sleep the page may miss answers from now on
 */

const ASK_MS = 400; // between an answer and the next request
const PUSHED_ASK_MS = 3000; // the same while the stream brings the answers
const PUSHED_MS = 1000; // the stream does that if its last one is so recent
const LATE_MS = 2500; // and was no older when it came
const TRIPS_MAX = 8; // the fastest of these gives the best bound
const SPREAD_MS = 5000; // by then, a majority of the nodes has a final block
const DRIFT = 0.01; // the two clocks' speeds differ by less

// ---- time ----

// The steady clock can stand still while a device sleeps, and the other one can be
// set back. So the longer of their two times counts. Each page has its own steady one.
const PAGE = Math.random();

/** @returns {Moment} */
export const moment = () => ({
  wall: Date.now(),
  steady: performance.now(),
  page: PAGE,
});

/**
 * @param {Moment} then
 * @returns {number}
 */
export const steadySince = (then) =>
  then.page === PAGE ? performance.now() - then.steady : 0;

/**
 * @param {Moment} then
 * @returns {number}
 */
export const since = (then) =>
  Math.max(Date.now() - then.wall, steadySince(then));

/**
 * Return the latest moment before which the server cannot have made an answer,
 * or undefined if no trip bounds that. A moment in the future shows that this
 * device's clocks have stood still since that trip.
 * @param {Trip[]} trips
 * @param {Pick<FlightAnswer, "started" | "uptime">} answer
 * @returns {Moment | undefined}
 */
export const madeAfter = (trips, {started, uptime}) =>
  trips
    .filter((trip) => trip.started === started)
    .map(({sent, uptime: then}) => {
      const ms = uptime - then - DRIFT * Math.abs(uptime - then);
      return {...sent, wall: sent.wall + ms, steady: sent.steady + ms};
    })
    .filter((made) => since(made) >= 0)
    .sort((a, b) => since(a) - since(b))[0];

// ---- blocks ----

/**
 * True if the nodes have confirmed a state below a block, well after this browser had
 * seen that block. They were restored from a backup that lacks it.
 * @param {{height?: number, proved?: Moment}} block
 * @param {Heard} answer
 * @returns {boolean}
 */
export const isUndone = ({height, proved}, {as_of, age, made}) =>
  Boolean(proved) &&
  as_of.height < height &&
  Number.isFinite(age) &&
  since(proved) > Math.max(age, 0) + since(made) + SPREAD_MS;

// The newest block of all answers to this tab. Another network reloads the tab.
/** @type {{height: number, proved?: Moment}} */
let tip = {height: 0};

/**
 * Note an answer's block. Return false if the answer shows the past.
 * @param {Heard} answer
 */
function advance(answer) {
  const {height} = answer.as_of;
  if (height > tip.height || isUndone(tip, answer))
    tip = {height, proved: answer.came};
  return height === tip.height;
}

// ---- answers ----

/**
 * Follow a reservation until the signal is aborted, or the page sleeps.
 * @param {Desk} desk
 * @param {string} id
 * @param {Omit<Follower, "sleep">} follower
 */
async function followAwake(desk, id, {signal, take, fail}) {
  /** @type {Trip[]} */
  let trips = [];
  /** @type {FlightAnswer | null} */
  let newest = null;
  /** @type {Pushed | null} */
  let pushed = null;
  let pushedAt = -Infinity;

  /**
   * Pass an answer on and return true, unless a newer one has overtaken it.
   * @param {FlightAnswer} answer
   * @param {Moment | undefined} made
   */
  function offer(answer, made) {
    const order =
      answer.started === newest?.started
        ? answer.uptime - newest.uptime ||
          answer.as_of.height - newest.as_of.height
        : 0;
    if (
      !made ||
      order < 0 ||
      signal.aborted ||
      answer.flight.reservation !== id ||
      !Number.isSafeInteger(answer.now)
    )
      return false;
    newest = answer;

    const heard = {...answer, made, came: moment()};
    const isCurrent = advance(heard);
    if (isCurrent) take(heard);
    else fail(failure("behind", ""));
    return isCurrent;
  }

  async function ask() {
    const sent = moment();
    const answer = await get(`flights/${id}`);
    const {started, uptime} = answer;
    trips = [
      ...trips.filter((trip) => trip.started === started),
      {sent, started, uptime},
    ].slice(-TRIPS_MAX);
    offer(answer, madeAfter(trips, answer) ?? sent);
    desk.ledger.renewMembers().catch(() => {});
  }

  const takers = {
    /** @param {Pushed} answer */
    flight(answer) {
      pushed = answer;
      const made = madeAfter(trips, answer);
      if (offer(answer, made) && since(made) < LATE_MS)
        pushedAt = performance.now();
    },
    /** @param {Pick<Pushed, "version" | "started" | "uptime" | "now" | "age" | "as_of">} times */
    times({version, started, uptime, now, age, as_of}) {
      if (pushed && version === pushed.version)
        takers.flight({...pushed, started, uptime, now, age, as_of});
    },
    /** @param {{height: number, certified: string}} block */
    certified: ({height, certified}) =>
      desk.ledger.block(height, unhex(certified)).catch(() => {}),
  };
  listenAlone(`events/flights/${id}?brief=1`, takers, signal);

  for (let askedAt = -Infinity; !signal.aborted; await wait(ASK_MS)) {
    const now = performance.now();
    if (now - pushedAt < PUSHED_MS && now - askedAt < PUSHED_ASK_MS) continue;
    await ask().catch((error) => signal.aborted || fail(error));
    askedAt = performance.now();
  }
}

/**
 * Follow a reservation while the page is visible. No trip outlasts a sleep,
 * during which the clocks may have stood still.
 * @param {Desk} desk
 * @param {string} id
 * @param {Follower} follower
 */
export function followAnswers(desk, id, follower) {
  const {signal} = follower;
  let awake = new AbortController();

  function begin() {
    awake.abort();
    awake = new AbortController();
    if (!document.hidden)
      followAwake(desk, id, {...follower, signal: awake.signal});
  }

  function restart() {
    begin();
    follower.sleep();
  }

  for (const type of ["visibilitychange", "freeze", "resume"])
    document.addEventListener(type, restart, {signal});
  for (const type of ["pagehide", "pageshow", "offline"])
    addEventListener(type, restart, {signal});
  signal.addEventListener("abort", () => awake.abort());
  flightList(desk).focus(id, signal);
  begin();
}
