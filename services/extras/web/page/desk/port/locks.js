// What keeps other aircraft waiting at a port: the pads' locks, and emergencies.
//
// The controller ends a lock by its report. These forms are the way out if it cannot.
// Each names the lock or the declaration that it was opened with, so it ends no later one.
import {el} from "../../common/dom.js";
import {N_, say, sayWord} from "../../common/words.js";
import {clockOf} from "../local.js";
import {may} from "../party.js";
import {causeOf, createSigner, outcomeText, outdatedShape} from "../signing.js";
import {lastKnownShape} from "../stale.js";
import {operation, unhex} from "../wire.js";
import {movementShape} from "./movements.js";
import {REPORT_VALID_MS} from "./pads.js";
import {choice, form} from "./parts.js";
import {PLACE} from "./standing.js";
/** @import {Lock, Pad, Reservation} from "#openapi" */
/** @import {Child} from "../../common/dom.js" */
/** @import {Entry} from "../outbox.js" */
/** @import {PortDay, PortView} from "../port.js" */
/** @import {createPads, TaskReport} from "./pads.js" */

/**
 * @typedef {object} LockTask
 * @property {string} kind a key of TASKS
 * @property {string} pad
 * @property {string} aircraft
 * @property {number} [key] each opening has a new one, so no earlier tick is shown
 * @property {Lock} [lock]
 * @property {Reservation} [emergency]
 * @property {boolean} [isSure] the user has ticked what the report vouches for
 * @property {number} [seenAt] the time of that tick, so the signed words stand still
 * @property {string} [moved] "within" or "after" the clearance, if the form has to ask
 */

/** @typedef {TaskReport & {lost?: LockTask}} LockReport lost: it found no lock */

const TASKS = {
  departed: N_("It has taken off…"),
  landed: N_("It has landed…"),
  stayed: N_("It is still on the pad…"),
  unused: N_("Nothing moves there…"),
  end_emergency: N_("End the emergency…"),
};

// {0} is the aircraft, and {1} the pad.
const OATHS = {
  departed: N_("I have seen {0} take off from pad {1}."),
  landed: N_("I see {0} on pad {1}."),
  stayed: N_("I see {0} on pad {1}, and have made sure that it cannot start."),
  unused: N_(
    "I have made sure that {0} is neither starting from pad {1} nor approaching it.",
  ),
  end_emergency: N_("I have made sure that {0} no longer needs pad {1}."),
};

// {0} is the pad, {1} the aircraft, and {2} a time.
const IN_FORCE = {
  departure: N_("Pad {0}: {1} is cleared to take off until {2}."),
  arrival: N_("Pad {0}: {1} is cleared to land until {2}."),
};
const WITHDRAWN = {
  departure: N_("Pad {0}: the clearance of {1} to take off ended at {2}."),
  arrival: N_("Pad {0}: the clearance of {1} to land ended at {2}."),
};

/** @param {Lock} lock */
const endOf = ({withdrawn, until}) => withdrawn || until;

/**
 * True if a task reports a movement whose clearance is over. People report minutes
 * late, so the present time would make a cleared movement an incursion.
 * @param {LockTask} task
 */
const isLate = ({kind, lock, seenAt}) =>
  ["departed", "landed"].includes(kind) && seenAt >= endOf(lock);

/**
 * @param {string} port
 * @param {LockTask} task
 */
function taskOp(port, task) {
  const {kind, pad, aircraft, lock, emergency, seenAt, moved} = task;
  if (emergency)
    return operation("end_emergency", {
      reservation: unhex(emergency.reservation),
      nonce: emergency.nonce,
    });

  // Like the controller, take the clearance's last moment if the true time is unknown.
  const time = isLate(task) && moved !== "after" ? endOf(lock) - 1 : seenAt;
  // A person's report has the sequence 0: the ledger numbers it.
  const report = {port, pad, lock: lock.number, aircraft, time};
  if (kind === "departed") return operation("departed", report);
  if (kind === "landed") return operation("landed", {...report, identified: 1});
  return operation("unused", {
    ...report,
    aircraft: kind === "stayed" ? aircraft : "",
  });
}

/**
 * True if a task's lock or declaration is no longer the present one.
 * @param {LockTask} task
 * @param {PortDay} day
 */
const isGone = ({pad, lock, emergency}, {port, coming}) =>
  emergency
    ? !coming.some(
        (one) =>
          one.emergency &&
          one.reservation === emergency.reservation &&
          one.nonce === emergency.nonce,
      )
    : port.pads.find(({name}) => name === pad)?.lock?.number !== lock.number;

/**
 * Return the kinds of reports that can end a lock.
 * @param {Lock} lock
 */
function kindsOf({movement, withdrawn}) {
  if (movement === "arrival")
    return withdrawn > 0 ? ["landed", "unused"] : ["landed"];
  return withdrawn > 0 ? ["departed", "stayed", "unused"] : ["departed"];
}

/**
 * True if a person's report of a landing has lost its lock, and the pad shows no
 * aircraft. A sensor that is frozen at "empty" makes the controller send `unused`, and
 * the next aircraft would be cleared onto the first.
 * @param {LockTask | undefined} task
 * @param {Pad[]} pads
 */
function isMissed(task, pads) {
  const pad =
    task?.kind === "landed" && pads.find(({name}) => name === task.pad);
  return Boolean(pad) && !pad.standing && pad.lock?.aircraft !== task.aircraft;
}

/**
 * @param {PortView} view
 * @param {ReturnType<typeof createPads>} padForms
 */
export function createLocks(view, padForms) {
  const {desk, port, redraw} = view;
  const signer = createSigner(desk, redraw);
  /** @type {LockTask | null} */
  let task = null;
  /** @type {LockReport | null} */
  let report = null; // the outcome of the last task
  let openings = 0;

  /** @param {LockReport | null} outcome */
  function end(outcome) {
    [task, report] = [null, outcome];
    view.renew();
    view.focus(outcome ? "#lock-report" : "#port-locks h3");
  }

  /** @param {Entry} entry */
  const onSettled = (entry) =>
    end(
      entry.state === "granted"
        ? {mood: "good", text: () => say("Your report is recorded.")}
        : {
            mood: "bad",
            text: () => outcomeText(entry, desk),
            lost:
              entry.state === "refused" &&
              causeOf(entry.receipt) === "unknown_lock"
                ? task
                : undefined,
          },
    );

  /** @param {LockTask} next */
  const button = (next) =>
    may(desk.party, "manage") &&
    el(
      "button",
      {
        type: "button",
        key: next.kind,
        "data-task": next.kind,
        "aria-disabled": signer.isBusy(),
        onclick() {
          if (signer.isBusy()) return;
          task = {...next, key: ++openings, seenAt: Math.round(desk.now())};
          report = null;
          view.focus("#lock-task h4");
        },
      },
      sayWord(TASKS, next.kind),
    );

  /**
   * @param {Pad} pad a locked one
   * @param {Pad[]} pads
   */
  function lockShape({name, group, lock}, pads) {
    const {aircraft, movement, withdrawn} = lock;
    const time = clockOf(port).time(endOf(lock));
    const names = pads
      .filter((one) => one.group === group)
      .map((one) => one.name);
    const advice =
      desk.now() < desk.ledger.loaded().reportDue(lock)
        ? say(
            "The aircraft may still be moving. The controller reports " +
              "when the movement has ended.",
          )
        : say(
            "The controller's report is overdue. Look at the pad, and report what you see.",
          );
    return el(
      "li",
      {key: "lock " + name, "data-lock": name},
      el(
        "p",
        {},
        el(
          "b",
          {},
          sayWord(
            withdrawn > 0 ? WITHDRAWN : IN_FORCE,
            movement,
            name,
            aircraft,
            time,
          ),
        ),
        " ",
        names.length > 1
          ? say("No other aircraft is cleared at pads {0}.", names.join(", "))
          : say("No other aircraft is cleared there."),
        withdrawn > 0 && [" ", advice],
      ),
      el(
        "div",
        {class: "choice"},
        kindsOf(lock).map((kind) => button({kind, pad: name, aircraft, lock})),
      ),
    );
  }

  /** @param {Reservation} emergency */
  function emergencyShape(emergency) {
    const {reservation, pad, aircraft, seen} = emergency;
    return el(
      "li",
      {key: reservation, "data-emergency": reservation},
      movementShape(emergency),
      !seen &&
        el("p", {class: "note"}, say("No port has seen this flight take off.")),
      el(
        "div",
        {class: "choice"},
        button({kind: "end_emergency", pad, aircraft, emergency}),
      ),
    );
  }

  const movedShape = () => [
    el(
      "p",
      {},
      say(
        "The clearance ended at {0}. When did the aircraft move? If you do not know, choose the first answer.",
        clockOf(port).time(endOf(task.lock)),
      ),
    ),
    choice(
      N_("Time of the movement"),
      [
        ["within", N_("Within its clearance")],
        ["after", N_("Later: an incursion")],
      ],
      task.moved,
      (chosen) => {
        if (!signer.isBusy()) task.moved = chosen;
        redraw();
      },
    ),
  ];

  /** @param {LockTask} missed */
  const missedShape = ({pad, aircraft}) =>
    el(
      "div",
      {
        key: "missed",
        id: "lock-missed",
        class: "message warn stack",
        role: "alert",
      },
      el(
        "p",
        {},
        say(
          "The lock has ended, and pad {1} shows no aircraft. If you see {0} there, report that now. Otherwise another aircraft may be cleared to land there.",
          aircraft,
          pad,
        ),
      ),
      el(
        "div",
        {class: "choice"},
        el(
          "button",
          {
            type: "button",
            "data-task": "place",
            "aria-disabled": padForms.isBusy(),
            onclick() {
              if (padForms.isBusy()) return;
              task = report = null;
              padForms.begin({kind: "place", pad, aircraft});
            },
          },
          say(PLACE),
        ),
        el(
          "button",
          {type: "button", onclick: () => end(null)},
          say("Discard"),
        ),
      ),
    );

  function taskShape() {
    const {kind, pad, aircraft, isSure, moved} = task;
    return el(
      "div",
      {id: "lock-task", key: "task " + task.key},
      form(
        "lock",
        el(
          "div",
          {class: "bar"},
          el(
            "h4",
            {tabindex: -1},
            say("Report on {0} at pad {1}", aircraft, pad),
          ),
          el(
            "button",
            {
              type: "button",
              class: "dismiss",
              "aria-disabled": signer.isBusy(),
              onclick: () => signer.isBusy() || end(null),
            },
            say("Discard"),
          ),
        ),
        el(
          "label",
          {class: "check"},
          el("input", {
            type: "checkbox",
            name: "sure",
            checked: Boolean(isSure),
            onchange({target}) {
              task.isSure = target.checked;
              task.seenAt = Math.round(desk.now());
              redraw();
            },
          }),
          sayWord(OATHS, kind, aircraft, pad),
        ),
        isLate(task) && movedShape(),
        signer.shape([taskOp(port, task)], {
          label: task.emergency
            ? say("Sign and end the emergency")
            : say("Sign and end the lock"),
          danger: true,
          isStale: !isSure || (isLate(task) && !moved),
          now: desk.now,
          validMs: REPORT_VALID_MS,
          onSettled,
        }),
      ),
    );
  }

  /**
   * The form comes first, so no lock that comes or goes moves its button.
   * @param {PortDay} day
   * @returns {Child}
   */
  function shape(day) {
    const {pads} = day.port;
    // A stop can end the clearance while the form is open.
    if (task?.lock && !signer.isBusy() && !isGone(task, day))
      task.lock = pads.find(({name}) => name === task.pad).lock;

    const rows = [
      ...day.coming.filter((one) => one.emergency).map(emergencyShape),
      ...pads.filter(({lock}) => lock).map((pad) => lockShape(pad, pads)),
    ];
    return (
      (rows.length > 0 || task || report) &&
      el(
        "section",
        {key: "locks", id: "port-locks", class: "stack"},
        el(
          "h3",
          {tabindex: -1},
          lastKnownShape(day.isStale),
          say("Locks and emergencies"),
        ),
        task &&
          (signer.isBusy() || !isGone(task, day)
            ? taskShape()
            : isMissed(task, pads)
              ? missedShape(task)
              : outdatedShape(say("Start again"), () => end(null))),
        report &&
          el(
            "p",
            {
              key: "report",
              id: "lock-report",
              role: "status",
              tabindex: -1,
              class: "message " + report.mood,
            },
            report.text(),
          ),
        isMissed(report?.lost, pads) && missedShape(report.lost),
        rows.length > 0 && el("ul", {key: "rows", class: "rows"}, rows),
      )
    );
  }

  return {shape};
}
