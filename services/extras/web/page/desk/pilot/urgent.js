// Abort, go-around, emergency and the end of a flight: their buttons, their dialog
// and their outcome. None needs an answer of the server to be signed.
import {classes, el} from "../../common/dom.js";
import {N_, say, sayWord} from "../../common/words.js";
import {callShape} from "../call.js";
import {loadClock} from "../local.js";
import {placeOutcome} from "../places.js";
import {MOVEMENTS, withdrawRequest} from "../requests.js";
import {errorText, sentencesShape} from "../signing.js";
import {hex, operation} from "../wire.js";
import {
  abortOps,
  actionText,
  endOps,
  grantsOf,
  isPlacing,
  takeOffsOf,
} from "./actions.js";
import {accept, isMeant} from "./moves.js";
import {isFlying, landingOf} from "./phase.js";
/** @import {Child} from "../../common/dom.js" */
/** @import {Entry} from "../outbox.js" */
/** @import {Scene} from "../pilot.js" */

const UNSENT_MS = 2000; // then the pilot should not rely on the ledger
const EACH = 1; // the mode of a transaction whose operations are independent

const ACTIONS = {
  abort: N_("Abort the take-off"),
  end: N_("It has landed: end the flight…"),
  left: N_("It has taken off: go to the landing"),
  around: N_("Go around"),
  divert: N_("Divert…"),
  more: N_("Other actions"),
  emergency: N_("Emergency"),
};

const UNSENT = N_("No answer yet. The desk keeps trying. Call the port now.");

/**
 * @param {Scene} scene
 * @returns {Child}
 */
export const callsShape = ({situation}) =>
  callShape(situation.legs.map(({port}) => port));

/**
 * @param {Scene} scene
 * @param {{reservation: string}[]} rows
 */
const withdraw = ({desk}, rows) =>
  rows.forEach((one) => withdrawRequest(desk, one.reservation));

/**
 * Stop sending a landing's go-arounds, so that none delays its emergency. The ledger
 * refuses one that arrives after the emergency.
 * @param {Scene} scene
 * @param {string} landing
 */
function withdrawGoArounds({desk}, landing) {
  for (const {id, receipt, ops} of desk.outbox.entries(desk.party.key.hex)) {
    const [{name, fields}] = ops;
    if (!receipt && name === "go_around" && hex(fields.reservation) === landing)
      desk.outbox.dismiss(id).catch(() => {});
  }
}

// ---- the buttons ----

/**
 * An abort has no signer, because nothing may disable it. Another tap sends a
 * new transaction if the last one is overdue.
 * @param {Scene} scene
 */
async function abort(scene) {
  const {desk, visit, followed, situation, draw} = scene,
    at = performance.now();
  if (at - visit.aborts.at(-1) < UNSENT_MS) return;
  const sent = desk.outbox.send(desk.party.key, abortOps(situation), {
    mode: EACH,
    now: followed.now(),
    isUrgent: true,
    isSeparate: true,
  });
  visit.aborts.push(at);
  visit.done = visit.remark = null;
  withdraw(scene, takeOffsOf(situation));
  draw();

  try {
    visit.done = await sent;
    desk.pending.settle(visit.done, visit.isShown);
  } catch (error) {
    desk.notify(() => say("Nothing was sent. {0}", errorText(error)), "bad");
  }
  visit.aborts = visit.aborts.filter((time) => time !== at);
}

/**
 * Return the version that the refusal of the last action has shown, or 0.
 * @param {Scene["visit"]} visit
 * @returns {number}
 */
const refusedVersion = ({done}) => done?.receipt?.ops[0]?.details?.version ?? 0;

/**
 * Open the dialog of an action, or close it.
 * @param {Scene} scene
 * @param {string | null} name
 */
export function confirm({root, visit, situation, draw}, name) {
  // The dialog hides the flight, so the pilot sees no change after this one.
  // Without a row, only a refusal shows the version.
  if (!visit.asking)
    visit.seenVersion = landingOf(situation)?.version ?? refusedVersion(visit);
  Object.assign(visit, {asking: name, isOnGround: false});
  visit.places.reset();
  draw();
  const dialog = root.querySelector("dialog");
  if (!name) dialog?.close();
  else if (!dialog.open) dialog.showModal();
  else /** @type {HTMLElement} */ (dialog.querySelector(".back")).focus();
}

/**
 * Away from the pad, a go-around is called a diversion.
 * @param {Scene} scene
 * @param {string} name
 */
const labelOf = ({phase: {phase}}, name) =>
  sayWord(
    ACTIONS,
    name === "around" && ["flying", "moved", "withdrawn"].includes(phase)
      ? "divert"
      : name,
  );

/**
 * @param {Scene} scene
 * @param {string} name
 * @returns {Child}
 */
export const buttonShape = (scene, name) =>
  el(
    "button",
    {
      key: name,
      name,
      class: classes(
        name === "emergency" && "danger",
        name === "abort" && "abort",
      ),
      onclick() {
        if (name === "abort") abort(scene);
        if (name === "left")
          scene.visit.chosen = landingOf(scene.situation).reservation;
        confirm(scene, name === "abort" || name === "left" ? null : name);
      },
    },
    labelOf(scene, name),
  );

/**
 * @param {Scene} scene
 * @returns {Child}
 */
export const urgentShape = (scene) =>
  el(
    "div",
    {key: "urgent", class: "urgent"},
    scene.phase.buttons.map((name) => buttonShape(scene, name)),
  );

// ---- the outcome ----

/**
 * Return whether the pilot must act, and the news of the last action.
 * @param {Scene} scene
 * @returns {[boolean, string]}
 */
function newsOf({desk, visit, situation}) {
  const {done, aborts, remark} = visit,
    {row, legs, starts} = situation;
  if (remark?.isBad) return [true, remark.text()];
  if (!done) {
    const isLate =
      performance.now() > aborts[0] + UNSENT_MS ||
      (!visit.asking && isOverdue(visit));
    return isLate
      ? [true, say(UNSENT)]
      : [false, aborts.length > 0 && say("The abort is on its way…")];
  }

  // The ledger grants an abort until the port has reported the take-off.
  if (
    done.ops[0].name === "abort_take_off" &&
    starts.length === 0 &&
    legs[0]?.state === "released" &&
    isFlying(row)
  )
    return [
      true,
      say(
        "The abort came too late: the aircraft has taken off. It keeps its landing.",
      ),
    ];

  // After a later change, the head has the flight's state. A refusal stays, because
  // the pilot may still need that action.
  const grants = grantsOf(done);
  const isOld =
    grants.length > 0 &&
    done !== visit.grounded &&
    legs.some(({change}) => change?.height > done.height);
  const isMissed =
    grants.some(isPlacing) &&
    isPlacing(done.ops[0]) &&
    !placeOutcome(desk, done).isAsChosen;
  return [
    grants.length === 0 || isMissed || done === visit.grounded,
    !isOld && actionText(desk, done),
  ];
}

/**
 * Offer a refused emergency again, behind a request to land: then the ledger takes
 * the pilot's word for a flight that is due. That gives up the take-off, which a
 * pilot on the ground does not want. So it needs a tap of its own.
 * @param {Scene} scene
 * @returns {Child}
 */
function inAirShape(scene) {
  const {done, grounded, signers} = scene.visit,
    landing = landingOf(scene.situation);
  const isOffered =
    grounded && done === grounded && landing?.movement !== "departure";
  if (!isOffered && !signers.inAir.isBusy()) return null;

  const [emergency] = grounded.ops,
    {reservation} = emergency.fields;
  /** @param {{port?: string, pad?: string, version?: number}} seen */
  const opsAt = ({port, pad, version}) => [
    operation("request_clearance", {
      reservation,
      movement: MOVEMENTS.arrival,
      port,
      pad,
      version,
      aircraft: "",
    }),
    operation("declare_emergency", emergency.fields),
  ];
  const options = signOptions(scene, "emergency");

  return el(
    "div",
    {key: "in-air", id: "in-air"},
    // Without a row, a refusal shows the landing's pad.
    signers.inAir.shape(opsAt(landing ?? {port: "-", pad: "-", version: 0}), {
      ...options,
      words: sentencesShape([emergency]),
      label: say("It is in the air: declare the emergency"),
      danger: true,
      isUrgent: true,
      again({receipt}) {
        const {code, details} = receipt?.ops[0] ?? {};
        return code === "moved" ? opsAt(details) : null;
      },
      onSettled: (entry) => options.onSettled(withoutRequest(entry)),
    }),
  );
}

/**
 * Return the entry of a granted emergency as if that had been sent alone.
 * @param {Entry} entry
 * @returns {Entry}
 */
function withoutRequest(entry) {
  const {state, ops, receipt} = entry;
  if (state !== "granted") return entry;
  return {
    ...entry,
    ops: ops.slice(1),
    receipt: {...receipt, ops: receipt.ops.slice(1)},
  };
}

/**
 * @param {Scene} scene
 * @returns {Child}
 */
export function doneShape(scene) {
  const [isBad, text] = newsOf(scene);
  return el(
    "div",
    {key: "done", id: "done", role: "alert"},
    text &&
      el(
        "p",
        {class: classes("message", isBad && "bad")},
        text,
        isBad && callsShape(scene),
      ),
    inAirShape(scene),
  );
}

// ---- signing ----

/**
 * True if a confirmed action has waited too long for its outcome.
 * @param {Scene["visit"]} visit
 * @returns {boolean}
 */
export const isOverdue = ({places, signers, signedAt}) =>
  [places, signers.end, signers.inAir].some((one) => one.isBusy()) &&
  performance.now() > signedAt + UNSENT_MS;

/**
 * Return the options that all confirmed actions share. A place counts as accepted
 * only if it is the one that the pilot has asked for.
 * @param {Scene} scene
 * @param {string} name
 */
function signOptions(scene, name) {
  const {visit, followed, situation} = scene,
    {id, legs} = situation;
  return {
    now: followed.now,
    onSign() {
      if (name === "emergency")
        withdrawGoArounds(scene, landingOf(situation)?.reservation ?? id);
      withdraw(scene, [{reservation: id}, ...legs, ...takeOffsOf(situation)]);
      Object.assign(visit, {
        done: null,
        remark: null,
        signedAt: performance.now(),
      });
    },
    /** @param {Entry} entry */
    onSettled(entry) {
      if (entry.problem?.code === "dismissed") return;
      visit.done = entry;
      if (entry.receipt?.ops[0]?.code === "grounded") visit.grounded = entry;
      for (const {reservation, fields, details} of grantsOf(entry).filter(
        isPlacing,
      )) {
        const {port, pad} = details;
        loadClock(port).catch(() => {});
        if (isMeant({fields, details}, landingOf(situation), situation.isMoved))
          accept({reservation, port, pad}, entry.height);
      }
      if (visit.asking === name) confirm(scene, null);
    },
  };
}

/**
 * @param {Scene} scene
 * @param {string} name "around" or "emergency"
 * @returns {Child}
 */
export function placesShape(scene, name) {
  const {visit, situation} = scene,
    isEmergency = name === "emergency";
  const {reason, text} = situation.trouble || {};
  return visit.places.shape(
    landingOf(situation) ?? {reservation: situation.id},
    {
      ...signOptions(scene, name),
      isEmergency,
      isPilot: true,
      mustChoose: !visit.asking,
      isClosed: reason === "closed",
      isTaken: situation.emergency?.overlaps,
      more: isEmergency ? abortOps(situation) : [],
      warning: isEmergency &&
        reason === "stopped" && [
          text,
          el("br", {}),
          say(
            "A person may be on the pad. The pad does not open for an " +
              "emergency, so tap another pad.",
          ),
        ],
    },
  );
}

// ---- the dialog ----

/** @param {Scene} scene */
const groundShape = ({visit, draw}) =>
  el(
    "label",
    {class: "message warn"},
    el("input", {
      type: "checkbox",
      name: "on-ground",
      onchange({target}) {
        visit.isOnGround = target.checked;
        draw();
      },
    }),
    " ",
    say("I have made sure that the aircraft is on the ground."),
  );

/**
 * @param {Scene} scene
 * @param {string} name
 */
function contentShape(scene, name) {
  const {visit, situation, phase} = scene;
  if (name === "more") return phase.more.map((one) => buttonShape(scene, one));
  if (name === "around" || name === "emergency")
    return placesShape(scene, name);

  return [
    groundShape(scene),
    visit.signers.end.shape(endOps(situation, visit.seenVersion), {
      ...signOptions(scene, name),
      label: say("Yes, it is on the ground"),
      isStale: !visit.isOnGround,
      danger: true,
      isUrgent: true,
      mode: EACH,
    }),
  ];
}

/**
 * @param {Scene} scene
 * @returns {Child}
 */
export function dialogShape(scene) {
  const {visit, situation} = scene,
    name = visit.asking;
  const close = () => confirm(scene, null);
  return el(
    "dialog",
    {
      key: "dialog",
      class: "urgent",
      "aria-label": labelOf(scene, name),
      onclose: ({target}) => target.open || close(),
    },
    name && [
      el("h2", {}, labelOf(scene, name).replace("…", "")),
      name === "around" &&
        landingOf(situation)?.emergency &&
        el(
          "p",
          {key: "ends", class: "message warn"},
          say("This ends the emergency. To keep it, press Emergency instead."),
        ),
      isOverdue(visit) &&
        el(
          "p",
          {key: "late", class: "message bad", role: "alert"},
          say(UNSENT),
          callsShape(scene),
        ),
      contentShape(scene, name),
      el(
        "button",
        {
          key: "back",
          class: "back",
          autofocus: true,
          // This button appears under the second half of a double tap on Emergency.
          onclick: ({detail}) => detail > 1 || close(),
        },
        say("Back"),
      ),
    ],
  );
}
