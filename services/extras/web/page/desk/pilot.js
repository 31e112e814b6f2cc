// The pilot's view follows one flight. This file gathers its situation ten times a
// second, pilot/phase.js decides what that means, and pilot/page.js draws it.
import {fill} from "../common/dom.js";
import {watchNames} from "../common/names.js";
import {followClearance} from "./clearance.js";
import {flightList, isLive} from "./flight_list.js";
import {emergencyAhead} from "./no_clearance.js";
import {addPilotSentences, concernsPilot} from "./pilot/actions.js";
import {halfToFollow, legsOf} from "./pilot/halves.js";
import {failedShape} from "./pilot/head.js";
import {checkMove} from "./pilot/moves.js";
import {choicesShape, flightShape} from "./pilot/page.js";
import {isFlying, landingOf, phaseOf} from "./pilot/phase.js";
import {findElsewhere, nextFlight} from "./pilot/steps.js";
import {isOverdue} from "./pilot/urgent.js";
import {createPlaces} from "./places.js";
import {TAKE_OFF_VALID_MS, watchRequests} from "./requests.js";
import {createAnnouncer, enableSignals} from "./signals.js";
import {createSigner} from "./signing.js";
/** @import {Verifier} from "../common/verifier.js" */
/** @import {Text} from "../common/words.js" */
/** @import {FlightList, Row} from "./flight_list.js" */
/** @import {Desk, View} from "./main.js" */
/** @import {Entry} from "./outbox.js" */
/** @import {Phase, Situation} from "./pilot/phase.js" */
/** @import {Signal} from "./signals.js" */
/** @import {Signer} from "./signing.js" */

/**
 * The state of one address. So a late answer neither blocks another flight, nor
 * appears there.
 * @typedef {object} Visit
 * @property {Desk} desk its notices go to `remark`, because the view hides the frame's
 * @property {Record<string, Signer>} signers
 * @property {number[]} aborts the times of the taps without an answer
 * @property {number} [askedAt] the time of the last request to take off
 * @property {string} [aircraft] the aircraft that the pilot expects
 * @property {Entry | null} done the entry of its last action
 * @property {{text: Text, isBad: boolean, at: number} | null} remark the result of a tap
 *   that has made no entry
 * @property {Entry} [grounded] the last emergency that was refused with `grounded`
 * @property {ReturnType<typeof createPlaces>} places
 * @property {number} [signedAt] the time of the last confirmed action
 * @property {boolean} isShown
 * @property {{subject: string, at: number, isInAir?: boolean} | null} shown the phase
 *   and the landing's pad, since when, and whether the pilot has denied a landing
 * @property {string | null} chosen the half that the pilot has picked
 * @property {string | null} asking the action whose dialog is open
 * @property {number} [seenVersion] the landing's version when that dialog opened
 * @property {boolean} [isOnGround] the pilot has confirmed that, to end the flight
 * @property {string | null} movement the pilot's choice in a slot for any movement
 * @property {string} typed the aircraft for a slot that names none
 * @property {number} pages how many pages of the list of flights are shown
 */

/**
 * All that one drawing needs.
 * @typedef {object} Scene
 * @property {HTMLElement} root
 * @property {Desk} desk that of the visit
 * @property {FlightList} list
 * @property {Visit} visit
 * @property {ReturnType<typeof followClearance>} followed
 * @property {Verifier} verifier
 * @property {() => void} draw
 * @property {Situation} situation
 * @property {Phase} phase
 */

const DRAW_MS = 100;
const SIGNERS = ["request", "leave", "end", "inAir"];
/** @type {Omit<Visit, "desk" | "signers" | "places" | "aborts">} */
const HIDDEN = {
  isShown: false,
  shown: null,
  done: null,
  remark: null,
  chosen: null,
  asking: null,
  movement: null,
  typed: "",
  pages: 1,
};
/** @type {Record<string, Signal>} */
const SIGNALS = {
  green: "green",
  amber: "amber",
  red: "setback",
  blue: "calm",
  grey: "calm",
};

/**
 * Return why a landing's pad cannot be used. A cause that bars the landing comes first.
 * @param {Pick<Scene, "visit" | "followed">} scene
 * @param {Row | undefined} landing
 * @param {Situation["emergency"]} emergency
 * @returns {Pick<Situation, "trouble" | "isBarred">}
 */
function findTrouble({visit, followed}, landing, emergency) {
  if (!landing || !(visit.asking || isFlying(landing))) return {};
  const trouble = followed.troubleOf(landing);
  if (trouble && followed.isBarred(landing)) return {trouble, isBarred: true};
  return emergency?.overlaps ? {trouble: emergency, isBarred: true} : {trouble};
}

/**
 * @param {Pick<Scene, "list" | "visit" | "followed">} scene
 * @param {Row[]} legs
 * @returns {Situation}
 */
function situationOf({list, visit, followed}, legs) {
  const id = followed.id(),
    row = followed.answer()?.flight;
  const landing = landingOf({legs}),
    starts = followed.starts(legs);
  const emergency = emergencyAhead(followed.answer()?.destination);

  // A request counts from the tap on, while it is still being signed and stored.
  const isAsking =
    performance.now() - visit.askedAt < TAKE_OFF_VALID_MS &&
    (visit.signers.request.isBusy() || visit.signers.leave.isBusy());
  // The row of the pilot's own diversion can come before its receipt.
  const isDiverting = visit.places.isBusy() && !isOverdue(visit);
  return {
    id,
    row,
    legs,
    starts,
    verdict: followed.verdict(
      legs.find((leg) => leg.reservation !== id && isLive(leg)),
    ),
    mayStart:
      !followed.isFresh() ||
      followed.hasRestarted() ||
      starts.length > 0 ||
      isAsking,
    now: followed.now(),
    emergency,
    ...findTrouble({visit, followed}, landing, emergency),
    isMoved: checkMove(landing) && !isDiverting,
    mayRecall: followed.mayRecall(row),
    isDenied: visit.shown?.isInAir,
    elsewhere: findElsewhere(list, legs.find(isLive)),
    hasNext: Boolean(nextFlight(list, row)),
  };
}

/**
 * @param {HTMLElement} root
 * @param {Desk} desk
 * @returns {View}
 */
export function createPilot(root, desk) {
  const list = flightList(desk);
  /** @type {Map<string, Visit>} */
  const visits = new Map(); // by the reservation of an address
  let announce = createAnnouncer();
  /** @type {string | null} */
  let given = null; // the reservation of the address; "": none; null: the view is hidden
  /** @type {Scene["followed"] | null} */
  let followed = null;
  /** @type {Visit | null} */
  let visit = null; // that of the present address, or null
  let timer = 0;
  /** @type {Promise<WakeLockSentinel | null> | null} */
  let awake = null;

  /** @param {string} id */
  function visitOf(id) {
    if (!visits.has(id)) {
      /** @type {Desk} */
      const own = Object.assign(Object.create(desk), {
        notify: remarkOn.bind(null, id),
      });
      visits.set(id, {
        ...HIDDEN,
        desk: own,
        places: createPlaces(own, draw),
        aborts: [],
        signers: Object.fromEntries(
          SIGNERS.map((name) => [name, createSigner(own, draw)]),
        ),
      });
    }
    return visits.get(id);
  }

  /**
   * @param {string} id
   * @param {Text} text
   * @param {string} [mood]
   */
  function remarkOn(id, text, mood) {
    visits.get(id).remark = {
      text,
      isBad: mood === "bad",
      at: performance.now(),
    };
    draw();
  }

  // Follow the half that the pilot needs, and return the flight's rows.
  function follow() {
    const listed = list.flightOf(given)?.legs ?? [];
    // A server that has restarted may not have the take-off that has ended.
    const legs = legsOf(
      followed?.isMissing() ? null : followed?.answer(),
      listed,
    );
    const isAwaited = followed && !followed.answer() && !followed.isMissing();
    const awaited = isAwaited ? followed.id() : null;
    const id = halfToFollow(legs, listed, given, visit.chosen, awaited);
    // An old list must not bring back a chosen half that the flight has left.
    if (id !== visit.chosen) visit.chosen = null;
    if (legs.some((leg) => leg.reservation === given))
      given = (legs.findLast(isLive) ?? legs.at(-1)).reservation;

    followed ??= followClearance(desk, id, draw);
    if (followed.id() !== id) followed.turn(id);
    return legsOf(followed.answer(), listed);
  }

  // A locked screen shows no clearance. The browser ends the lock with each hiding.
  function stayAwake() {
    awake?.then((lock) => lock?.release());
    awake =
      given && !document.hidden
        ? navigator.wakeLock
            ?.request("screen")
            .catch(/** @returns {null} */ () => null)
        : null;
  }

  function drawFlight() {
    const legs = follow();
    followed.renew();

    const situation = situationOf({list, visit, followed}, legs),
      phase = phaseOf(situation);
    const {id, row, starts} = situation;
    const subject = [phase.phase, legs.at(-1)?.port, legs.at(-1)?.pad].join();
    if (visit.shown?.subject !== subject) {
      visit.shown = {subject, at: performance.now()};
      if (!visit.asking) visit.places.reset();
      if (phase.colour === "red") scrollTo(0, 0);
    }

    desk.pending.limit((entry) => concernsPilot(entry, situation));
    list.needClocks([...legs, ...starts.filter(({port}) => port)]);
    announce(
      SIGNALS[phase.colour],
      [id, row?.nonce, phase.colour === "red" ? subject : row?.state].join(),
      performance.now(),
    );
    fill(
      root,
      flightShape({
        root,
        desk: visit.desk,
        list,
        visit,
        followed,
        verifier: desk.ledger.loaded(),
        draw,
        situation,
        phase,
      }),
    );
  }

  // A drawing that fails must not leave an old verdict on the screen.
  function draw() {
    try {
      if (given) drawFlight();
      else if (given === "") fill(root, choicesShape({list, visit, draw}));
    } catch (error) {
      fill(root, failedShape());
      announce("amber", "", performance.now());
      throw error;
    }
  }

  addPilotSentences(list);
  enableSignals();
  watchRequests(desk, list);
  list.watch(draw);
  watchNames(draw);
  document.addEventListener("visibilitychange", stayAwake);

  return {
    show({reservation = ""}) {
      given = /^[0-9a-f]{32}$/i.test(reservation)
        ? reservation.toLowerCase()
        : "";
      visit = visitOf(given);
      visit.isShown = true;
      desk.pending.limit(() => false);
      timer = given ? setInterval(draw, DRAW_MS) : 0;
      stayAwake();
      draw();
    },
    hide() {
      clearInterval(timer);
      desk.pending.limit(null);
      followed?.stop();
      announce = createAnnouncer();
      Object.assign(visit, HIDDEN);
      given = visit = followed = null;
      stayAwake();
      fill(root);
    },
  };
}
