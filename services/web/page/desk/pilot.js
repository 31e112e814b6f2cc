// The pilot's view: ask for a clearance, and see whether there is one. clearance.js
// decides that, and start.js whether the aircraft may start. Abort, go-around and
// emergency need no answer of the server to be signed.
import {classes, el, fill} from "../common/dom.js";
import {profileOf, shortName, watchNames} from "../common/names.js";
import {
  N_,
  countdown,
  isParked,
  ownerWords,
  say,
  sayWord,
  settings,
} from "../common/words.js";
import {callShape} from "./call.js";
import {
  followClearance,
  requestNonce,
  TAKE_OFF_VALID_MS,
  watchRequests,
  withdrawRequest,
} from "./clearance.js";
import {copyText, saveFile} from "./files.js";
import {legText, movementText} from "./flight_change.js";
import {flightList, isLive, pilotAddress} from "./flight_list.js";
import {clockText} from "./link.js";
import {clockOf, HOUR, length, loadClock, MINUTE} from "./local.js";
import {endsTooSoon, tooSoonText} from "./party.js";
import {
  actionOps,
  actionText,
  addPilotSentences,
  cancellable,
  grantsOf,
  takeOffsOf,
} from "./pilot_actions.js";
import {qrPath, qrShape} from "./qr.js";
import {isUnready, readinessText} from "./readiness.js";
import {routeOf, setbackText} from "./setbacks.js";
import {createAnnouncer, enableSignals, isMuted} from "./signals.js";
import {createSigner, errorText} from "./signing.js";
import {canTakeOff} from "./start.js";
import {operation, unhex} from "./wire.js";
/** @import {Verifier} from "../common/verifier.js" */
/** @import {Code, Verdict} from "./clearance.js" */
/** @import {Flight, Row} from "./flight_list.js" */
/** @import {Desk, View} from "./main.js" */
/** @import {Entry} from "./outbox.js" */
/** @import {QrPath} from "./qr.js" */
/** @import {Situation} from "./pilot_actions.js" */
/** @import {Signer} from "./signing.js" */
/** @import {PossibleStart} from "./start.js" */

/**
 * The state of one address. So a late answer neither blocks another flight, nor
 * appears there.
 * @typedef {object} Visit
 * @property {Record<string, Signer>} signers
 * @property {number[]} aborts the times of the taps without an answer
 * @property {number} [askedAt] the time of the last request to take off
 * @property {string} [aircraft] the aircraft that the pilot expects
 * @property {Entry | null} done the entry of its last action
 */

/** @typedef {{mayStart: boolean, title: string, remark?: string}} Warning */

const DRAW_MS = 100;
const CHOICES_MAX = 20;
const LATE_MS = 10000; // no movement should begin in a clearance's last seconds
const UNSENT_MS = 2000; // then the pilot should not rely on the ledger
const EARLY_MS = HOUR; // the ledger moves a take-off forward by so much at most
const EACH = 1; // the mode of a transaction whose operations are independent
const SIGNERS = ["request", "leave", "around", "emergency", "stop", "end"];
const QR_PIXELS_MIN = 200; // rather than a smaller code, a phone scrolls
const PHONE_PIXELS = 700; // flights.css has another layout below this width
// The room for the code's label and buttons, beside it or below it.
const BESIDE_PIXELS = 96;
const BELOW_PIXELS = 100;
const GAPS_PIXELS = 12; // above and below the code

// ---- words ----

const STATES = {
  held: N_("The reservation is only held. Confirm it in My flights."),
  waitlisted: N_("You are on the waiting list, and have no pad."),
  occupied: N_("The aircraft has landed, so its clearance is used."),
  parked: N_("The aircraft is parked at {0}, pad {1}."),
  overstay: N_("Your slot is over, and the aircraft is still on the pad."),
  contingent: N_(
    "This flight is not as planned, and the ledger gives it no " +
      "clearance. Its place is {0}, pad {1}, until {2}. Follow the port's " +
      "orders.",
  ),
  released: N_("This part of the flight is done."),
  ended: N_("The reservation has ended."),
};

const REASONS = {
  unheard: N_("No answer from the server in the last 5 seconds."),
  unconfirmed: N_("Waiting for a majority of the nodes."),
  cut_off: N_(
    "No majority of the nodes confirms that the server is up to date.",
  ),
  unknown: N_("The server has no such reservation. It may have ended."),
  not_own: N_("This reservation belongs to another operator."),
  checking: N_("Verifying the port's answer…"),
  unproved: N_(
    "The server has no valid proof of a clearance for your request. Do not move.",
  ),
  over: N_("This clearance is over. Do not use it."),
  other_request: N_(
    "The ledger's clearance does not answer this browser's latest " +
      "request. Use the device that asked, or wait until it ends.",
  ),
  unasked: N_(
    "A reservation is not a clearance. Ask for a clearance when you are " +
      "ready.",
  ),
  ask_again: N_("No request is open. Ask again."),
  other_asked: N_("Another device has asked. Ask here to get the answer here."),
  refused: N_("Your request was refused. {0}."),
  revoked: N_("The clearance is revoked. Call the port before you ask again."),
  expired: N_("The clearance has expired."),
  aborted: N_("The take-off was aborted. You keep the slot."),
  stayed: N_(
    "The clearance is over, and the port has measured the aircraft on its pad.",
  ),
  lapsed: N_(
    "Your request did not reach the ledger in time, and has expired. Ask again.",
  ),
  moved: N_("The request ended because the slot was moved. Ask again."),
  changed: N_(
    "The reservation has changed, and its request has ended. Ask again.",
  ),
  voided: N_(
    "The request ended because the aircraft was cleared to take off, " +
      "took off or landed after it. Ask again.",
  ),
  no_early_landing: N_(
    "You cannot leave now, because the landing slot cannot begin " +
      "earlier. Wait for your slot, or move the flight.",
  ),
  in_doubt: N_("Your request may still reach the ledger."),
  still_open: N_("Your request is still open on the ledger."),
  stranded: N_(
    "The landing after this take-off was taken away. The port clears the " +
      "take-off once you book another landing.",
  ),
  not_free: N_(
    "The pad was not available for an early landing. Ask again, or wait " +
      "for your slot: {0}.",
  ),
  sending: N_("Your request is on its way…"),
  asked: N_("You have asked. The port checks its pad…"),
  early: N_("You have asked. The port answers when your slot begins: {0}."),
  not_left: N_("The take-off comes first."),
  too_old: N_(
    "The request is older than 2 minutes, so the port does not answer it. Ask again, or abort the take-off.",
  ),
  stopped: N_("The port's staff have stopped {0}, pad {1}: {2}"),
  unusable: N_("{0}, pad {1} cannot be used now: {2}"),
  blocked: N_("{0}, pad {1} is blocked until it is measured empty."),
  closed: N_("{0}, pad {1} is closed."),
  port_refused: N_("The ledger has refused the port's clearance. {0}"),
  unready: N_("{0} Your request stays open; call the port."),
  destination: N_("The take-off waits for its destination. {0}"),
  silent: N_(
    "The port does not answer. Its pad may not be ready, or its " +
      "controller is down. Your request stays open; call the port.",
  ),
};

/**
 * @param {Desk} desk
 * @param {Verdict} verdict
 * @param {Row} row
 */
function reasonText(desk, verdict, row) {
  const {reason, port, pad, text, code, error, refusal} = verdict;
  if (reason === "clock") return clockText(error);
  if (reason === "state") {
    if (!isLive(row) && row.setback?.to === row.state) return setbackText(row);
    const word = isParked(row)
      ? "parked"
      : isLive(row) || row.state === "released"
        ? row.state
        : "ended";
    return sayWord(
      STATES,
      word,
      row.port,
      row.pad,
      clockOf(row.port).time(row.end),
    );
  }
  if (reason === "refused" && code === "destination")
    return say(
      "You cannot leave now, because the landing slot cannot begin " +
        "earlier. Wait for your slot, or move the flight.",
    );
  /** @type {Record<string, () => string[]>} */
  const valuesOf = {
    not_free: () => [clockOf(row.port).moment(row.start)],
    early: () => [clockOf(row.port).moment(row.start)],
    unready: () => [readinessText(port, verdict.readiness)],
    destination: () => [readinessText(port, verdict.readiness)],
    refused: () => [desk.refusal(code, {name: verdict.operation})],
    port_refused: () => [
      refusal.details?.type === "port_rule"
        ? `${refusal.details.port}: ${ownerWords(refusal.details)}`
        : desk.refusal(refusal.code, refusal),
    ],
  };
  const values = valuesOf[reason]?.() ?? [port, pad, text];
  return sayWord(REASONS, reason, ...values);
}

/** @param {Row[]} legs */
const portsOf = (legs) => legs.map(({port}) => port);

/** @param {string} port */
function displayShape(port) {
  const profile = profileOf("port", port);
  return profile?.display_name && el("small", {}, shortName(profile));
}

/**
 * Explain a possible start, unless the verdict's reason does that.
 * @param {Situation} situation
 * @param {Verdict} verdict
 */
function startText({id, legs, starts}, {reason}) {
  /** @param {PossibleStart["stage"]} stage */
  const has = (stage) => starts.some((one) => one.stage === stage);
  const other = starts.find(
    (one) =>
      one.reservation !== id &&
      one.port &&
      isLive(one) &&
      (one.stage === "asked" ||
        legs.every((leg) => leg.reservation !== one.reservation)),
  );
  if (other) return say("Another request can start it. {0}.", legText(other));
  if (has("cleared"))
    return (
      reason !== "checking" &&
      say(
        "A take-off was cleared. The port has not yet reported that the " +
          "aircraft has stayed.",
      )
    );
  return (
    has("signed") &&
    !["sending", "in_doubt"].includes(reason) &&
    say("A request from this browser may still reach the ledger.")
  );
}

// ---- the QR code ----

/**
 * Return the width for a code. On a phone, it fits the rest of the screen.
 * @param {HTMLElement} root
 */
function qrRoom(root) {
  const above = root.querySelector(".controls");
  const calls = root.querySelector(":scope > .call")?.clientHeight ?? 0;
  const warning = root.querySelector("#destination")?.clientHeight ?? 0;
  if (!above) return QR_PIXELS_MIN;
  const {clientWidth, clientHeight} = document.documentElement;
  const {width, bottom} = above.getBoundingClientRect();
  if (clientWidth >= PHONE_PIXELS) return width;

  const height =
    clientHeight - bottom - scrollY - calls - warning - GAPS_PIXELS;
  return Math.max(
    Math.min(width, height - BELOW_PIXELS),
    Math.min(width - BESIDE_PIXELS, height),
    QR_PIXELS_MIN,
  );
}

// ---- the view ----

/**
 * Return the half of a flight that the pilot needs next.
 * @param {Flight} flight
 */
const nextLeg = ({legs}) =>
  legs.find(
    (leg) => isLive(leg) && (leg.state !== "contingent" || leg === legs.at(-1)),
  ) ?? legs.at(-1);

/** @param {Row} row */
const isOnPad = (row) =>
  isLive(row) &&
  (row.on_pad || row.state === "occupied" || row.state === "overstay");

/** @param {Row} row */
const isFlying = (row) =>
  Boolean(row) &&
  isLive(row) &&
  (row.airborne || (row.state === "cleared" && !canTakeOff(row)));

const CLEARED = {
  1: N_("Cleared to take off"),
  2: N_("Cleared to land"),
};

const REQUESTS = {
  any: N_("Ask for the clearance"),
  departure: N_("Ask to take off"),
  arrival: N_("Ask to land"),
  early: N_("Ask to land early"),
};

const ACTIONS = {
  abort: N_("Abort the take-off"),
  stop: N_("Stop the take-off…"),
  end: N_("Landed elsewhere: end the flight…"),
  around: N_("Go around"),
  emergency: N_("Emergency"),
};

// The warnings of the emergency's dialog.
const TROUBLES = {
  stopped: N_(
    "The port's staff have stopped {0}, pad {1}: {2}. A person may be on it. It does not open for an emergency, so the port offers another pad if it can.",
  ),
  closed: N_(
    "{0}, pad {1} is closed. It stays closed unless you choose it here. Otherwise the port offers another pad if it can.",
  ),
};

const CONFIRMATIONS = {
  stop: N_("Yes, stop and give up the flight"),
  end: N_("Yes, it is on the ground"),
  around: N_("Yes, go around"),
  emergency: N_("Yes, declare an emergency"),
};

/**
 * @param {HTMLElement} root
 * @param {Desk} desk
 * @returns {View}
 */
export function createPilot(root, desk) {
  const list = flightList(desk);
  /** @type {Map<string, Visit>} */
  const visits = new Map(); // by the reservation of an address
  /** @type {{file?: string, path?: QrPath}} */
  let drawn = {}; // the last QR code; it has no path if the file is too large
  let announce = createAnnouncer();
  /** @type {string | null} */
  let given = null; // the reservation of the address; "": none; null: the view is hidden
  /** @type {string | null} */
  let chosen = null; // the half that the pilot has picked, if any
  /** @type {(ReturnType<typeof followClearance> & {id: string}) | null} */
  let followed = null;
  /** @type {string | null} */
  let asking = null; // the action that waits for its confirmation
  /** @type {Visit | null} */
  let visit = null; // that of the present address, or null
  /** @type {{port: string, pad: string} | null} */
  let insisted = null; // the closed pad that the pilot has chosen for an emergency
  let aircraft = "";
  let timer = 0;
  let signedAt = 0;
  /** @type {Verifier | null} */
  let verifier = null;
  /** @type {Promise<WakeLockSentinel | null> | null} */
  let awake = null;

  /** @param {string} id */
  function visitOf(id) {
    if (!visits.has(id)) {
      visits.set(id, {
        done: null,
        aborts: [],
        signers: Object.fromEntries(
          SIGNERS.map((name) => [name, createSigner(desk, draw)]),
        ),
      });
    }
    return visits.get(id);
  }

  /** @param {string} id */
  function follow(id) {
    if (followed?.id === id) return;
    followed?.stop();
    if (!id) announce = createAnnouncer();
    followed = id && {id, ...followClearance(desk, id, draw)};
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

  /**
   * Return the warning of a verdict other than "cleared". A pilot who
   * is about to land must read "not cleared" first.
   * @param {Situation} situation
   * @param {Verdict} verdict
   * @param {Row} row
   * @returns {Warning}
   */
  function warningOf(situation, verdict, row) {
    const {starts, mayStart} = situation;
    if (isFlying(row) && starts.every(({stage}) => stage !== "cleared"))
      return {
        mayStart,
        title: say("Not cleared"),
        remark: mayStart
          ? say("On the ground, the aircraft may start. Stay clear.")
          : say("The ledger has the aircraft in the air."),
      };
    const remark =
      starts.length === 0 && followed.hasRestarted()
        ? say(
            "The server has restarted. For up to 6 minutes, it cannot exclude an " +
              "earlier clearance. You can ask as usual.",
          )
        : startText(situation, verdict);
    return mayStart
      ? {mayStart, title: say("The aircraft may start. Stay clear"), remark}
      : {
          mayStart,
          title: say("Not cleared"),
          remark: say("The port will not start the aircraft."),
        };
  }

  /**
   * @param {Verdict} verdict
   * @param {Row} row
   * @param {Warning} warning
   */
  function verdictShape(verdict, row, {mayStart, title, remark}) {
    const {clearance, left} = verdict,
      isCleared = verdict.reason === "cleared";
    const clock = isCleared && clockOf(clearance.port);
    return el(
      "section",
      {
        key: "verdict",
        id: "verdict",
        "data-reason": verdict.reason,
        class: classes(
          "verdict",
          isCleared ? "cleared" : mayStart ? "amber" : "red",
        ),
      },
      el(
        "div",
        {role: "alert"},
        el("h2", {}, isCleared ? sayWord(CLEARED, clearance.movement) : title),
        el(
          "p",
          {},
          isCleared
            ? say(
                "{0} at {1}, pad {2}, until {3} ({4})",
                clearance.aircraft,
                clearance.port,
                clearance.pad,
                clock.time(clearance.until),
                clock.zone(clearance.until),
              )
            : reasonText(desk, verdict, row),
        ),
        !isCleared && remark && el("p", {class: "remark"}, remark),
        (verdict.reason === "silent" || row?.state === "contingent") &&
          callShape([row?.port]),
        verdict.readiness && callShape([verdict.port]),
        isCleared &&
          left < LATE_MS &&
          el("p", {}, say("Too late to begin the movement.")),
      ),
      left > 0 &&
        el(
          "p",
          {class: "left", role: "timer"},
          isCleared
            ? countdown(left)
            : say(
                "in {0}",
                left < HOUR ? countdown(left) : length(left - (left % MINUTE)),
              ),
        ),
    );
  }

  /** @param {Row} row */
  const aircraftFlights = ({aircraft: id}) =>
    (list.flights ?? []).filter(({legs}) => id && legs[0].aircraft === id);

  /**
   * True if the aircraft holds the pad of a take-off that begins soon.
   * @param {Row} row
   * @param {Situation} situation
   */
  const mayLeaveEarly = (row, {protocol, now}) =>
    protocol > 1 &&
    row?.state === "confirmed" &&
    canTakeOff(row) &&
    !row.airborne &&
    now < row.start &&
    row.start - now < EARLY_MS &&
    aircraftFlights(row).some(({legs}) =>
      legs.some(
        (leg) => isOnPad(leg) && leg.port === row.port && leg.pad === row.pad,
      ),
    );

  /**
   * True if a row is a take-off, and this device could end before the landing. A
   * slot for any movement may be where an aircraft in the air wants to land.
   * @param {Row} row
   */
  function outlastsDevice(row) {
    if (row.movement !== "departure" || row.airborne) return false;
    const landing =
      list.rowOf(row.pair) ??
      aircraftFlights(row)
        .map(({legs}) => legs[0])
        .find(
          (leg) =>
            isLive(leg) &&
            leg.start > row.start &&
            leg.movement !== "departure",
        );
    return endsTooSoon(
      desk.party,
      list.flights ? (landing ?? row).end : Infinity,
    );
  }

  /**
   * A request to take off expires by the earlier of two clocks, so neither a
   * fast device nor a server that lies can prolong it. With a wrong clock, the
   * page could not show the clearance, so it starts no aircraft.
   * @param {string} name
   * @param {Row} row
   * @param {string} named
   * @param {string} label
   * @param {Verdict} verdict
   */
  function signRequestShape(name, row, named, label, verdict) {
    const reservation = unhex(row.reservation),
      isTakeOff = canTakeOff(row) && !row.airborne;
    const ops = [
      ...(name === "leave" ? [operation("leave_early", {reservation})] : []),
      operation("request_clearance", {
        reservation,
        nonce: requestNonce(row),
        aircraft: named,
      }),
    ];
    return visit.signers[name].shape(ops, {
      label,
      onSign: () =>
        Object.assign(visit, {
          done: null,
          askedAt: isTakeOff ? performance.now() : NaN,
        }),
      isStale:
        !named ||
        outlastsDevice(row) ||
        (isTakeOff && (verdict.reason === "clock" || visit.aborts.length > 0)),
      note: canTakeOff(row) ? null : "landing",
      isUrgent: !isTakeOff,
      ...(isTakeOff && {now: followed.earlierNow, validMs: TAKE_OFF_VALID_MS}),
    });
  }

  /**
   * The request always names its aircraft, because a controller may start that.
   * So the ledger refuses it if the server has shown another aircraft's
   * reservation.
   * @param {Row} row
   * @param {Verdict} verdict
   * @param {Situation} situation
   */
  function requestShape(row, verdict, {protocol, now}) {
    let named = "",
      problem = null;
    try {
      named =
        row.aircraft ||
        (aircraft && verifier?.aircraftId(aircraft, settings.language)) ||
        "";
    } catch (error) {
      problem = error.message;
    }
    const isEarly = protocol > 1 && row.airborne && now < row.start;
    return el(
      "section",
      {key: "request", id: "request", class: "stack"},
      !row.aircraft &&
        el(
          "label",
          {class: "field"},
          el("span", {}, say("Id of the aircraft")),
          el("input", {
            name: "aircraft",
            autocapitalize: "characters",
            autocomplete: "off",
            value: aircraft,
            "aria-invalid": problem !== null,
            oninput({target}) {
              aircraft = target.value;
              draw();
            },
          }),
        ),
      problem && el("p", {class: "note"}, problem),
      list.flights &&
        outlastsDevice(row) &&
        el(
          "p",
          {key: "ends", class: "message bad ends"},
          tooSoonText(desk.party),
        ),
      isEarly &&
        el(
          "p",
          {class: "message warn"},
          say(
            "Your slot has not begun. If the pad is free, this request lets it " +
              "begin now, and the port may charge the added time. Ask only when " +
              "the aircraft is near.",
          ),
        ),
      signRequestShape(
        "request",
        row,
        named,
        sayWord(REQUESTS, isEarly ? "early" : row.movement),
        verdict,
      ),
    );
  }

  /**
   * The old aircraft's pilot must not start a spare by asking again.
   * @param {Row} row
   */
  function spareShape(row) {
    if (!row?.aircraft || row.state !== "confirmed" || row.airborne)
      return null;
    if (!row.reassigned_in) visit.aircraft ??= row.aircraft;
    if (visit.aircraft === row.aircraft) return null;

    const onclick = () => {
      visit.aircraft = row.aircraft;
      draw();
    };
    return el(
      "section",
      {key: "spare", id: "spare", class: "stack"},
      el(
        "p",
        {class: "message warn", role: "alert"},
        say(
          "Aircraft {0} has taken over this flight. This page no longer applies to the old aircraft.",
          row.aircraft,
        ),
      ),
      el("button", {onclick}, say("I fly {0}", row.aircraft)),
    );
  }

  /**
   * Describe what the pilot can do next, while the aircraft is not cleared.
   * @param {Row} row
   * @param {Verdict} verdict
   * @param {Situation} situation
   */
  function stepsShape(row, verdict, situation) {
    const {legs, protocol} = situation,
      landing = legs.findLast(isLive);
    const mayEnd =
      protocol > 1 &&
      isFlying(landing) &&
      legs.every((leg) => leg.state !== "cleared" || leg === landing);
    const next =
      row &&
      isOnPad(row) &&
      aircraftFlights(row).find(
        ({legs: [first]}) =>
          isLive(first) && canTakeOff(first) && first.start > row.start,
      );

    // "Leave now" is first, so it cannot slide under a finger that has just asked.
    return el(
      "div",
      {key: "steps", class: "stack"},
      mayLeaveEarly(row, situation) &&
        el(
          "section",
          {key: "leave", id: "leave"},
          signRequestShape(
            "leave",
            row,
            row.aircraft,
            say("Leave now"),
            verdict,
          ),
        ),
      (followed.mayAsk() || verdict.reason === "not_free") &&
        requestShape(row, verdict, situation),
      next &&
        el(
          "a",
          {id: "next-leg", class: "button", href: pilotAddress(next)},
          say("Next leg: {0}", routeOf(next.legs)),
        ),
      mayEnd &&
        el(
          "button",
          {name: "end", onclick: () => confirm("end")},
          say("Landed elsewhere: end the flight…"),
        ),
    );
  }

  /**
   * @param {Code} code
   * @param {boolean} isConfirmed
   */
  function codeShape(code, isConfirmed) {
    if (verifier && drawn.file !== code.file) {
      drawn = {file: code.file};
      try {
        drawn.path = qrPath(verifier, verifier.clearanceText(unhex(code.file)));
      } catch (error) {
        desk.notify(error.message, "warn");
      }
    }
    const name = `${code.aircraft}-${code.port}-${code.height}.clearance`;
    return el(
      "div",
      {key: "code", class: classes("code", !isConfirmed && "unconfirmed")},
      drawn.path &&
        qrShape(drawn.path, qrRoom(root), say("The clearance as a QR code")),
      el(
        "p",
        {key: "tools", class: "choice"},
        !isConfirmed &&
          el("b", {key: "mark", id: "unconfirmed"}, say("Not confirmed")),
        el(
          "button",
          {
            id: "copy",
            onclick: () =>
              copyText(desk, verifier.clearanceText(unhex(code.file))),
          },
          say("Copy as text"),
        ),
        el(
          "button",
          {id: "save", onclick: () => saveFile(name, unhex(code.file))},
          say("Save the file"),
        ),
        el(
          "a",
          {class: "button", href: "../check", target: "_blank"},
          say("Open the checker"),
        ),
      ),
    );
  }

  /** @param {{reservation: string}[]} rows */
  const withdraw = (rows) =>
    rows.forEach((one) => withdrawRequest(desk, one.reservation));

  /**
   * An abort has no signer, because nothing may disable it. Another tap sends a
   * new transaction if the last one is overdue.
   * @param {Situation} situation
   */
  async function abort(situation) {
    const own = visit,
      at = performance.now();
    if (at - own.aborts.at(-1) < UNSENT_MS) return;
    const sent = desk.outbox.send(
      desk.party.key,
      actionOps("abort", situation),
      {mode: EACH, now: followed.now(), isUrgent: true},
    );
    own.aborts.push(at);
    own.done = null;
    withdraw(takeOffsOf(situation));
    draw();

    try {
      own.done = await sent;
      desk.pending.settle(own.done, own === visit);
    } catch (error) {
      desk.notify(say("Nothing was sent. {0}", errorText(error)), "bad");
    }
    own.aborts = own.aborts.filter((time) => time !== at);
  }

  /**
   * The button stays after an abort, so a second tap cannot hit "Ask to take
   * off".
   * @param {Situation} situation
   */
  function abortShape(situation) {
    const hasAbort = situation.protocol > 1,
      name = hasAbort ? "abort" : "stop";
    return (
      (hasAbort ? takeOffsOf : cancellable)(situation).length > 0 &&
      el(
        "button",
        {
          key: name,
          name,
          class: "abort",
          onclick: () => (hasAbort ? abort(situation) : confirm(name)),
        },
        sayWord(ACTIONS, name),
      )
    );
  }

  /**
   * @param {Visit} visit
   * @param {Situation} situation
   */
  function doneShape({done, aborts}, {legs, starts}) {
    // The ledger grants an abort until the port has reported the take-off.
    const hasLeft =
      done?.ops[0].name === "abort_take_off" &&
      starts.length === 0 &&
      legs[0]?.state === "released" &&
      isFlying(followed.row());
    const isOverdue = performance.now() > aborts[0] + UNSENT_MS;
    const [isBad, text] = hasLeft
      ? [
          true,
          say(
            "The abort came too late: the aircraft has taken off. It keeps its landing.",
          ),
        ]
      : done
        ? [grantsOf(done).length === 0, actionText(desk, done)]
        : [
            isOverdue,
            aborts.length > 0 &&
              (isOverdue
                ? say(
                    "The ledger has not answered. The desk tries for 2 minutes. Call the " +
                      "port now.",
                  )
                : say("The abort is on its way…")),
          ];
    return el(
      "div",
      {key: "done", id: "done", role: "alert"},
      text &&
        el(
          "p",
          {class: classes("message", isBad ? "bad" : "warn")},
          text,
          (isBad || legs.some(({state}) => state === "contingent")) &&
            callShape(portsOf(legs)),
        ),
    );
  }

  /** @param {string} name */
  function confirm(name) {
    asking = name;
    insisted = null;
    draw();
    const dialog = root.querySelector("dialog");
    if (!name) dialog.close();
    else if (!dialog.open) dialog.showModal();
  }

  /**
   * Warn of an emergency's pad that is stopped or closed. An emergency that names
   * a closed pad opens it, so only the pilot's choice names it.
   * @param {Situation} situation
   */
  function troubleShape({legs}) {
    const landing = legs.findLast(isLive);
    const {reason, port, pad, text} =
      (landing && followed.troubleOf(landing)) || {};
    if (
      insisted &&
      (insisted.port !== landing?.port || insisted.pad !== landing?.pad)
    )
      insisted = null;
    return (
      (reason === "stopped" || reason === "closed") &&
      el(
        "div",
        {
          key: "trouble",
          id: "trouble",
          class: "message bad stack",
          role: "alert",
        },
        el("p", {}, sayWord(TROUBLES, reason, port, pad, text)),
        reason === "closed" &&
          el(
            "label",
            {},
            el("input", {
              type: "checkbox",
              name: "insist",
              checked: insisted !== null,
              onchange({target}) {
                insisted = target.checked ? {port, pad} : null;
                draw();
              },
            }),
            " ",
            say("I must land on this closed pad"),
          ),
      )
    );
  }

  /** @param {Situation} situation */
  function dialogShape(situation) {
    const name = asking,
      {id, legs, protocol} = situation;
    const trouble = name === "emergency" && troubleShape(situation);
    const ops = name && actionOps(name, situation, insisted);
    const own = visit,
      signer = own.signers[name];
    return el(
      "dialog",
      {
        key: "dialog",
        class: "urgent",
        "aria-label": sayWord(ACTIONS, name),
        onclose: ({target}) => target.open || confirm(null),
      },
      name && [
        protocol === 1 &&
          ops.length > 1 &&
          el(
            "p",
            {key: "why", class: "message warn"},
            say(
              "This ledger (protocol version 1) cannot abort a take-off. Before " +
                "the clearance, this cancels the flight. After it, this declares an " +
                "emergency.",
            ),
          ),
        trouble,
        signer.shape(ops, {
          danger: true,
          mode: EACH,
          label: sayWord(CONFIRMATIONS, name),
          now: followed.now,
          isUrgent: true,
          onSign() {
            withdraw([{reservation: id}, ...legs, ...takeOffsOf(situation)]);
            signedAt = performance.now();
          },
          onSettled(entry) {
            own.done = entry;
            for (const {details} of grantsOf(entry).filter(
              (op) => op.details?.port,
            ))
              loadClock(details.port).catch(() => {});
            if (own === visit && asking === name) confirm(null);
          },
        }),
        signer.isBusy() &&
          performance.now() > signedAt + UNSENT_MS &&
          el(
            "p",
            {class: "message bad", role: "alert"},
            say(
              "The ledger has not answered. The desk tries for 2 minutes. Call the " +
                "port now.",
            ),
            callShape(portsOf(legs)),
          ),
        el(
          "button",
          {
            key: "back",
            class: "back",
            autofocus: true,
            onclick: () => confirm(null),
          },
          say("Back"),
        ),
      ],
    );
  }

  /** @param {Pick<Flight, "legs">} flight */
  const legsShape = ({legs}) =>
    el(
      "div",
      {class: "choice halves"},
      legs.map((leg) =>
        el(
          "button",
          {
            key: leg.reservation,
            name: leg.movement,
            "aria-pressed": leg.reservation === followed.id,
            onclick() {
              chosen = leg.reservation;
              draw();
            },
          },
          el("b", {}, movementText(leg.movement), " ", leg.port, "/", leg.pad),
          displayShape(leg.port),
          el(
            "span",
            {},
            [leg.start, leg.end].map(clockOf(leg.port).time).join("–"),
          ),
        ),
      ),
      // Any tap turns the sound on, so this button needs no action.
      isMuted() && el("button", {key: "sound", id: "sound"}, say("Sound on")),
    );

  /**
   * Warn of the destination, unless the verdict does that. The warning comes after
   * the buttons, so it cannot move one under a finger.
   * @param {Verdict} verdict
   * @param {Row} row
   */
  function destinationShape(verdict, row) {
    const {port, readiness = "ready"} = followed.destination() ?? {};
    const matters = isUnready(readiness)
      ? !(verdict.readiness && verdict.port === port) && !isOnPad(row)
      : readiness === "unknown" && row.state === "confirmed" && !row.airborne;
    return (
      matters &&
      el(
        "p",
        {
          key: "destination",
          id: "destination",
          class: classes("message", isUnready(readiness) ? "bad" : "warn"),
          role: "status",
        },
        readinessText(port, readiness),
      )
    );
  }

  function drawFlight() {
    const flight = list.flightOf(given);
    // A server that starts again does not list a take-off that has ended.
    given = flight?.legs.findLast(isLive)?.reservation ?? given;
    if (
      flight?.legs.some(
        (leg) => leg.reservation === chosen && leg.state === "released",
      )
    )
      chosen = null;
    follow(chosen ?? (flight ? nextLeg(flight).reservation : given));
    const row = followed.row(),
      legs = flight?.legs ?? (row ? [row] : []);
    const other = legs.find(
      (leg) => leg.reservation !== followed.id && isLive(leg),
    );
    followed.renew();
    const verdict = followed.verdict(other);
    // A request counts from the tap on, while it is still being signed and stored.
    const isAsking =
      performance.now() - visit.askedAt < TAKE_OFF_VALID_MS &&
      (visit.signers.request.isBusy() || visit.signers.leave.isBusy());
    const starts = followed.starts(legs);
    const mayStart =
      !followed.isFresh() ||
      followed.hasRestarted() ||
      starts.length > 0 ||
      isAsking;
    // Without an answer, try the abort: version 1 only refuses it.
    const situation = {
      id: followed.id,
      legs,
      starts,
      mayStart,
      protocol: followed.protocol() ?? 2,
      now: followed.now(),
    };
    list.needClocks([...legs, ...starts.filter(({port}) => port)]);
    const code = followed.code(verdict),
      isCleared = verdict.reason === "cleared";
    announce(
      isCleared ? "green" : mayStart ? "amber" : "red",
      [followed.id, row?.nonce, row?.state].join(),
      performance.now(),
    );

    fill(
      root,
      el(
        "div",
        {key: "flight", class: "columns"},
        el(
          "div",
          {class: "stack controls"},
          legsShape({legs}),
          verdictShape(verdict, row, warningOf(situation, verdict, row)),
          el(
            "div",
            {key: "urgent", class: "urgent"},
            abortShape(situation),
            ["around", "emergency"].map((name) =>
              el(
                "button",
                {
                  key: name,
                  name,
                  class: "danger",
                  onclick: () => confirm(name),
                },
                sayWord(ACTIONS, name),
              ),
            ),
          ),
          doneShape(visit, situation),
        ),
        code
          ? codeShape(code, isCleared)
          : (spareShape(row) ?? stepsShape(row, verdict, situation)),
      ),
      callShape(portsOf(legs)),
      destinationShape(verdict, row),
      dialogShape(situation),
    );
  }

  function drawChoices() {
    const flights = (list.flights ?? [])
      .filter(({legs}) => legs.some(isLive))
      .slice(0, CHOICES_MAX);
    flights.forEach(({legs}) => list.needClocks(legs));
    fill(
      root,
      el(
        "section",
        {key: "choices", class: "stack"},
        el("h2", {}, say("Which flight do you fly?")),
        flights.length === 0
          ? el(
              "p",
              {class: "empty"},
              list.flights ? say("You have no flight.") : say("Loading…"),
            )
          : el(
              "ul",
              {class: "choices stack"},
              flights.map((flight) =>
                el(
                  "li",
                  {key: flight.id},
                  el(
                    "a",
                    {class: "button", href: pilotAddress(flight)},
                    el(
                      "b",
                      {},
                      routeOf(flight.legs),
                      " ",
                      flight.legs[0].aircraft,
                    ),
                    el("span", {}, legText(nextLeg(flight))),
                  ),
                ),
              ),
            ),
      ),
    );
  }

  // A drawing that fails must not leave an old verdict on the screen.
  function draw() {
    try {
      if (given) drawFlight();
      else if (given === "") drawChoices();
    } catch (error) {
      fill(
        root,
        verdictShape({reason: "unproved"}, null, {
          mayStart: true,
          title: say("The aircraft may start. Stay clear"),
        }),
      );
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
      given = /^[0-9a-f]{32}$/.test(reservation) ? reservation : "";
      visit = visitOf(given);
      desk.ledger.module().then(
        (loaded) => (verifier = loaded),
        () => {},
      );
      timer = given ? setInterval(draw, DRAW_MS) : 0;
      stayAwake();
      draw();
    },
    hide() {
      clearInterval(timer);
      follow(null);
      visit.done = null;
      given = chosen = asking = visit = null;
      aircraft = "";
      stayAwake();
      fill(root);
    },
  };
}
