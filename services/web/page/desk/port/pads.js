// The pads of a port: the button that stops one, their closures, and the forms that
// release a pad, close it, open it, and report it empty. Several pads close or open
// in one transaction.
import {loadPort} from "../../common/api.js";
import {el} from "../../common/dom.js";
import {groupBy} from "../../common/lists.js";
import {
  NC_,
  N_,
  STOP,
  isStopped,
  number,
  say,
  sayWord,
  stopReason,
} from "../../common/words.js";
import {HOUR, MINUTE, clockOf, length} from "../local.js";
import {
  createSigner,
  joinPads,
  outcomeText,
  outdatedShape,
} from "../signing.js";
import {operation} from "../wire.js";
import {
  closedText,
  closedUntil,
  endAmong,
  finishClosure,
  sharedClosures,
} from "./closures.js";
import {
  bind,
  byteCount,
  choice,
  errorText,
  field,
  form,
  hasHidden,
  message,
  oneLine,
  periodProblem,
  problem,
  problemShape,
} from "./parts.js";
import {affectedShape, createPreview, refusalShape} from "./preview.js";
import {FOR_EVER, periodText, whereText} from "./sentences.js";
/** @import {Pad} from "#openapi" */
/** @import {Entry} from "../outbox.js" */
/** @import {PortDay, PortView} from "../port.js" */
/** @import {EncodedOp} from "../wire.js" */
/** @import {Reading} from "./parts.js" */

/**
 * The content of the form for a pad.
 * @typedef {object} Task
 * @property {string} kind "close", "open", "release" or "vacate"
 * @property {string[]} pads several only to close or open them
 * @property {string} when "now" or "planned"
 * @property {number} from
 * @property {number} until
 * @property {number} [hours] the end follows the start by so many hours, until
 *   the user types one
 * @property {string} reason
 * @property {number} edition a new one resets the field `until`
 * @property {string} [opened] limitsOf() the pads when the form opened, if the
 *   task ends or repeats one of them. A new closure undoes nothing
 * @property {boolean} [isOutdated] they have changed since then
 */

/** @typedef {Pick<Task, "kind" | "pads"> & Partial<Task>} NewTask */

/** @typedef {{mood: string, text: () => string}} TaskReport */

const REASON_BYTES = 64;
// A late report could end the next aircraft's stay, and a late release the next stop.
const REPORT_VALID_MS = 30000;
const STOP_REASON = STOP + "keep clear"; // as that of `perch-wallet stop-pad`
const USUAL_HOURS = [1, 3, 24];
const DEFAULT_HOURS = 3; // a closure without an end revokes all later days, too
const QUARTER = 15 * MINUTE; // more than the notice that a planned closure needs

/**
 * @param {number} time
 * @param {number} unit
 */
const roundUp = (time, unit) => Math.ceil(time / unit) * unit;

/**
 * @param {string} reason
 * @param {boolean} isPlanned
 */
function reasonProblem(reason, isPlanned) {
  if (!isPlanned && !reason)
    return problem(null, say("An immediate closure needs a reason."));
  if (hasHidden(reason))
    return problem(
      "reason",
      say("A text has an invisible character. Type it again."),
    );
  return byteCount(reason) > REASON_BYTES
    ? problem(
        "reason",
        say(
          "The reason is too long. Use at most 64 letters, or 21 Japanese " +
            "characters.",
        ),
      )
    : null;
}

/**
 * Return the operations that are `tried` for the preview, and those to sign.
 * The reason changes no effect, so the preview need not wait for it.
 * @param {string} port
 * @param {Task} task
 * @param {Pad[]} pads those of the task
 * @returns {Reading & {tried?: EncodedOp[]}}
 */
function readTask(port, task, pads) {
  const [pad] = task.pads,
    reason = oneLine(task.reason),
    isPlanned = task.when === "planned";
  if (task.kind === "vacate")
    return {ops: [operation("vacated", {port, pad, time: Date.now()})]};
  if (task.kind === "release")
    return {ops: [operation("report_unusable", {port, pad, reason: ""})]};
  if (task.kind === "open") {
    const ops = task.pads.map((name) =>
      operation("open_pad", {port, pad: name, planned: Number(isPlanned)}),
    );
    return {tried: ops, ops};
  }

  const period = {from: isPlanned ? task.from : 0, until: task.until};
  /** @param {string} why */
  const close = (why) =>
    pads.map((one) =>
      operation("close_pad", {
        port,
        pad: one.name,
        from: period.from,
        until: isPlanned ? task.until : endAmong(one, pads, task.until),
        reason: why,
      }),
    );
  if (isPlanned && period.from === 0)
    return problem(
      "from",
      say("Give the start, at least 10 minutes from now."),
    );
  return (
    periodProblem(period) ?? {
      tried: close("?"),
      ...(reasonProblem(reason, isPlanned) ?? {ops: close(reason)}),
    }
  );
}

/**
 * Return a text that changes with the port's own closures of pads, and with their stops.
 * @param {...Pad} pads
 */
const limitsOf = (...pads) =>
  JSON.stringify(
    pads.map((pad) => [
      pad.open,
      pad.closures.filter((one) => !one.by_authority),
      isStopped(pad) && pad.unusable,
    ]),
  );

const TASKS = {
  close: N_("Close {0}…"),
  open: N_("Open {0}…"),
  unplan: N_("Call off the closure of {0}…"),
  finish: N_("Finish closing {0}…"),
  release: N_("Release {0}…"),
  vacate: N_("Report {0} empty…"),
};

const JOINT_TASKS = {
  close: N_("Close the whole port…"),
  open: N_("Open these {0} pads…"),
  unplan: N_("Call off the closure of these {0} pads…"),
  finish: N_("Finish closing these {0} pads…"),
};

const JOINT_TITLES = {
  close: N_("Close {0} pads"),
  open: N_("End a closure of {0} pads"),
};

const TASK_TITLES = {
  close: N_("Close pad {0}"),
  open: N_("End a closure of pad {0}"),
  release: N_("Release pad {0}"),
  vacate: N_("Report pad {0} empty"),
};

/**
 * Let a closure end so many hours after its start. 0: no end.
 * @param {Task} task
 * @param {number} hours
 */
function setLength(task, hours) {
  const start =
    (task.when === "planned" && task.from) || roundUp(Date.now(), MINUTE);
  task.hours = hours;
  task.until = hours && start + hours * HOUR;
  task.edition++;
}

/**
 * @param {PortView} view
 * @param {() => string} controllerState
 */
export function createPads(view, controllerState) {
  const {desk, port, redraw} = view;
  const signer = createSigner(desk, redraw);
  const preview = createPreview(desk, port, redraw);
  /** @type {Task | null} */
  let task = null;
  /** @type {TaskReport | null} */
  let report = null; // the outcome of the last task
  let isFinishing = false;
  /** @type {Map<string, TaskReport>} */
  const stops = new Map(); // the progress of this page's last stop, by pad

  const isBusy = () => isFinishing || signer.isBusy();

  /** @param {Pad[]} all the port's pads */
  const padsOfTask = (all) => all.filter(({name}) => task.pads.includes(name));

  /**
   * Return true if the task ends or repeats only what its author has seen.
   * @param {Pad[]} all the port's pads
   */
  function compare(all) {
    task.isOutdated ||=
      Boolean(task.opened) && task.opened !== limitsOf(...padsOfTask(all));
    return !task.isOutdated;
  }

  // These operations have no version, and the list can be seconds old.
  const mayProceed = async () =>
    !task.opened || compare((await loadPort(port)).pads);

  /** @param {NewTask} next */
  function begin(next) {
    if (isBusy()) return;
    task = {
      when: "now",
      from: roundUp(Date.now() + QUARTER, QUARTER),
      until: 0,
      reason: "",
      edition: 0,
      ...next,
    };
    if (!("until" in next)) setLength(task, DEFAULT_HOURS);
    report = null;
    preview.stop();
    view.focus(
      task.kind === "close" ? "#port-task [name=reason]" : "#port-task h4",
    );
  }

  /** @param {TaskReport | null} outcome */
  function end(outcome) {
    const place =
      task.pads.length > 1 ? "#port-board" : `[data-pad="${task.pads[0]}"]`;
    task = null;
    report = outcome;
    preview.stop();
    view.renew();
    view.focus(outcome ? "#port-report" : `${place} [data-task^=close]`);
  }

  /** @param {EncodedOp[]} ops */
  async function sendAgain(ops) {
    const entry = await desk.outbox
      .send(desk.party.key, ops)
      .catch(/** @returns {null} */ () => null);
    if (entry) desk.pending.settle(entry, true);
    return entry;
  }

  /**
   * @param {Entry} entry
   * @param {EncodedOp[]} [ops]
   */
  async function onSettled(entry, ops) {
    const [{name, fields}] = joinPads(entry.ops),
      where = () => whereText(fields);
    if (entry.state !== "granted")
      return end({mood: "bad", text: () => outcomeText(entry, desk)});
    if (name === "vacated")
      return end({
        mood: "good",
        text: () => say("Reported empty: {0}.", where()),
      });
    if (name === "report_unusable") {
      stops.delete(fields.pad);
      return end({mood: "good", text: () => say("Released: {0}.", where())});
    }
    if (name === "open_pad")
      return end({
        mood: "good",
        text: () => say("This closure of {0} is ended.", where()),
      });

    isFinishing = true;
    const sum = await finishClosure(
      entry,
      (index) => sendAgain(index === undefined ? ops : [ops[index]]),
      ({left}) => {
        report = {
          mood: "warn",
          text: () =>
            say(
              "Still at work on {0}: {1} reservations are left. Keep this page open.",
              where(),
              number(left),
            ),
        };
        redraw();
      },
    );
    isFinishing = false;
    return end({
      mood: sum.isFinished ? "good" : "bad",
      text: () => closedText(fields, sum),
    });
  }

  /**
   * A stop has no form and no signer, because nothing may delay or disable it.
   * @param {string} pad
   */
  async function stopPad(pad) {
    /** @param {TaskReport | null} progress */
    function show(progress) {
      if (progress) stops.set(pad, progress);
      else stops.delete(pad);
      redraw();
    }

    if (task?.kind === "release" && task.pads[0] === pad && !isBusy())
      task = null;
    report = null;
    show({
      mood: "warn",
      text: () =>
        say(
          "The stop is not confirmed yet. If this stays, stop the pad's device by hand.",
        ),
    });
    try {
      const entry = await desk.outbox.send(
        desk.party.key,
        [operation("report_unusable", {port, pad, reason: STOP_REASON})],
        {isUrgent: true},
      );
      const isGranted = entry.state === "granted";
      desk.pending.settle(entry, isGranted);
      show(
        isGranted
          ? null
          : {
              mood: "bad",
              text: () =>
                say("The pad is not stopped. {0}", outcomeText(entry, desk)),
            },
      );
      view.renew();
    } catch (error) {
      show({
        mood: "bad",
        text: () => say("Nothing was sent. {0}", errorText(error)),
      });
    }
  }

  // ---- the rows of the board ----

  /**
   * @param {string} name
   * @param {NewTask} next
   */
  const button = (name, next) =>
    el(
      "button",
      {
        type: "button",
        key: name,
        "data-task": next.pads.length > 1 ? name + "-all" : name,
        "aria-disabled": isBusy(),
        onclick: () => begin(next),
      },
      next.pads.length > 1
        ? sayWord(JOINT_TASKS, name, next.pads.length)
        : sayWord(TASKS, name, next.pads[0]),
    );

  /**
   * @param {Pad[]} closed
   * @param {Pad["closures"][number]} closure
   * @param {PortDay} day
   */
  function closureShape(closed, closure, day) {
    const pads = closed.map(({name}) => name),
      opened = limitsOf(...closed);
    const {by_authority: isOthers, planned, from, until} = closure;
    const period = periodText({port, from, until}, "moment");
    const when = planned ? "planned" : "now";
    const isHalf = day.unfinished.some(
      (one) =>
        pads.includes(one.pad) &&
        one.by_authority === isOthers &&
        one.planned === planned,
    );

    return el(
      "div",
      {key: `${isOthers} ${when} ${pads}`, class: "row closure"},
      el(
        "p",
        {},
        isOthers
          ? say("The authority's closure, which only it can end: {0}.", period)
          : pads.length > 1
            ? say("Pads {0} are closed {1}.", pads.join(", "), period)
            : say("The port's closure: {0}.", period),
        isHalf &&
          el(
            "b",
            {class: "half"},
            " ",
            say(
              "Some reservations still lie within the closure, and their operators " +
                "have not been told.",
            ),
          ),
      ),
      !isOthers &&
        isHalf &&
        button("finish", {
          kind: "close",
          pads,
          opened,
          when,
          ...(planned && {from}),
          until: until < FOR_EVER ? until : 0,
        }),
      !isOthers &&
        button(from > Date.now() && planned ? "unplan" : "open", {
          kind: "open",
          pads,
          opened,
          when,
        }),
    );
  }

  /**
   * True while no verified block says what became of a transaction about the
   * pad.
   * @param {string} pad
   */
  const isUnsettled = (pad) =>
    desk.outbox
      .entries(desk.party.key.hex)
      .some(
        ({state, ops}) =>
          (state === "sending" || state === "waiting") &&
          ops.some(
            ({name, fields}) =>
              (name.endsWith("_pad") || name === "report_unusable") &&
              fields.port === port &&
              fields.pad === pad,
          ),
      );

  /**
   * Return [mood, text].
   * @param {Pad} pad
   * @param {Pad["closures"]} closures
   * @param {PortDay} day
   */
  function padState(pad, closures, day) {
    if (isUnsettled(pad.name)) return ["warn", say("change not verified yet")];
    if (isStopped(pad)) return ["bad", say(NC_("pad", "stopped"))];
    if (day.unfinished.some((one) => one.pad === pad.name))
      return ["bad", say("closure unfinished")];
    // An immediate closure has begun, also if this device's clock is slow.
    if (
      !pad.open ||
      closures.some(({planned, from}) => !planned || from <= Date.now())
    )
      return ["", say(NC_("pad", "closed"))];
    if (pad.blocked) return ["bad", say("blocked")];
    if (controllerState() === "silent") return ["bad", say("no controller")];
    if (pad.unusable_until > Date.now()) return ["warn", say("unusable")];
    if (controllerState() === "unready") return ["bad", say("not ready")];
    return controllerState() === "alive"
      ? ["active", say("in service")]
      : ["warn", say("state unknown")];
  }

  /** @param {Pad} pad */
  const shownClosures = (pad) =>
    isUnsettled(pad.name)
      ? []
      : pad.closures.filter(({until}) => until > Date.now());

  /**
   * @param {Pad} pad
   * @param {PortDay} day
   */
  function badge(pad, day) {
    const [mood, text] = padState(pad, shownClosures(pad), day);
    return el("span", {class: "badge " + mood}, text);
  }

  /** @param {Pad} pad */
  const stoppedShape = (pad) =>
    el(
      "div",
      {key: "stopped", class: "row closure stopped"},
      el(
        "p",
        {role: "alert"},
        el("b", {}, say("Stopped by the staff: “{0}”.", stopReason(pad))),
        " ",
        say("Watch the pad: a controller that is cut off does not obey."),
      ),
      button("release", {
        kind: "release",
        pads: [pad.name],
        opened: limitsOf(pad),
      }),
    );

  /** @param {Pad} pad */
  const buttonsShape = (pad) =>
    el(
      "div",
      {class: "choice"},
      el(
        "button",
        {
          type: "button",
          key: "stop",
          "data-task": "stop",
          onclick: () => stopPad(pad.name),
        },
        say("Stop {0}", pad.name),
      ),
      !pad.open &&
        button("open", {kind: "open", pads: [pad.name], opened: limitsOf(pad)}),
      button("close", {kind: "close", pads: [pad.name]}),
      button("vacate", {kind: "vacate", pads: [pad.name]}),
    );

  /**
   * Describe a pad's stop, its closures, and its open form.
   * @param {Pad} pad
   * @param {PortDay} day
   */
  const footShape = (pad, day) => [
    stops.has(pad.name) &&
      el(
        "p",
        {
          key: "stopping",
          role: "alert",
          class: "stopping message " + stops.get(pad.name).mood,
        },
        stops.get(pad.name).text(),
      ),
    isStopped(pad) && stoppedShape(pad),
    shownClosures(pad).map((closure) => closureShape([pad], closure, day)),
    task?.pads.join() === pad.name && formShape(day),
  ];

  /** @param {PortDay} day */
  const closeAllShape = ({port: {pads}}) =>
    pads.length > 1 &&
    button("close", {kind: "close", pads: pads.map(({name}) => name)});

  /**
   * Describe the closures and the form of several pads, and the last task's outcome.
   * @param {PortDay} day
   */
  const wholeShape = (day) => [
    el(
      "div",
      {key: "whole", id: "port-whole", class: "stack"},
      sharedClosures(day.port.pads, shownClosures).map(({pads, closure}) =>
        closureShape(pads, closure, day),
      ),
      task?.pads.length > 1 && formShape(day),
    ),
    el(
      "p",
      {
        key: "report",
        id: "port-report",
        role: "status",
        tabindex: -1,
        class: report ? "message " + report.mood : "unseen",
      },
      report?.text(),
    ),
  ];

  // ---- the form ----

  /**
   * hours 0: no end.
   * @param {number} hours
   */
  const lengthButton = (hours) =>
    el(
      "button",
      {
        type: "button",
        "data-hours": hours,
        "aria-pressed": task.hours === hours,
        onclick() {
          setLength(task, hours);
          redraw();
        },
      },
      hours ? say("For {0}", length(hours * HOUR)) : say("No end"),
    );

  function onStart() {
    if (task.hours) setLength(task, task.hours);
    redraw();
  }

  function onEnd() {
    task.hours = task.until === 0 ? 0 : undefined;
    redraw();
  }

  /** @param {string} wrong */
  function closeFields(wrong) {
    const inputs = bind(task, redraw, wrong),
      clock = clockOf(port);
    return [
      field(N_("Reason, which anybody can read"), inputs.text("reason")),
      el(
        "div",
        {class: "row", key: "from"},
        choice(
          N_("When"),
          [
            ["now", N_("At once")],
            ["planned", N_("Later")],
          ],
          task.when,
          (when) => {
            task.when = when;
            onStart();
          },
        ),
        task.when === "planned" &&
          field(
            N_("From (the port's time)"),
            bind(task, onStart, wrong).moment("from", clock),
          ),
      ),
      field(
        N_("Until (the port's time; empty: no end)"),
        bind(task, onEnd, wrong).moment("until", clock, task.edition),
      ),
      el("div", {class: "choice"}, [...USUAL_HOURS, 0].map(lengthButton)),
    ];
  }

  /**
   * Ice on a pad does not wait for a preview that has failed.
   * @param {EncodedOp[]} tried
   * @param {EncodedOp[]} ops
   */
  function dryRunShape(tried, ops) {
    const {data, error, isCurrent} = preview.get(tried, {pad: task.pads[0]});
    const isClosure = task.kind === "close",
      isRefused = data && data.code !== "granted";
    return [
      el(
        "div",
        {key: "preview", "aria-busy": !isCurrent},
        error
          ? message("warn", say("There is no preview. {0}", errorText(error)))
          : isRefused
            ? refusalShape(desk, data)
            : !data
              ? el("p", {class: "note"}, say("Trying the change…"))
              : isClosure &&
                affectedShape(data, say("No reservation lies in this time.")),
      ),
      ops &&
        !isRefused &&
        signer.shape(ops, {
          danger: isClosure,
          isStale: !isCurrent,
          mayProceed,
          label: !isClosure
            ? say("Sign and end the closure")
            : task.pads.length > 1
              ? say("Sign and close {0} pads", task.pads.length)
              : say("Sign and close pad {0}", task.pads[0]),
          onSettled: (entry) => onSettled(entry, ops),
        }),
    ];
  }

  /**
   * The ledger merges two immediate closures, and keeps the later end.
   * @param {Pad[]} pads
   */
  function longerShape(pads) {
    if (task.when !== "now" || !(task.until > Date.now())) return null;

    const longer = pads.filter((pad) => closedUntil(pad) > task.until);
    return [...groupBy(longer, closedUntil)].map(([until, own]) =>
      el(
        "p",
        {class: "longer message warn", role: "alert"},
        say(
          "Already closed: {0}, {1}. A new closure does not shorten " +
            "that. For an earlier end, open the pad when it is ready.",
          whereText({port, pad: own.map(({name}) => name).join(", ")}),
          periodText({port, until}, "moment"),
        ),
      ),
    );
  }

  /** @param {PortDay} day */
  const formShape = ({port: {pads}}) =>
    isBusy() || compare(pads)
      ? taskShape(padsOfTask(pads))
      : outdatedShape(say("Start again"), () => end(null));

  /** @param {Pad[]} pads */
  function taskShape(pads) {
    const {tried, ops, problem: found} = readTask(port, task, pads);
    return el(
      "div",
      {id: "port-task", key: "task " + task.kind},
      form(
        "task",
        el(
          "div",
          {class: "bar"},
          el(
            "h4",
            {tabindex: -1},
            task.pads.length > 1
              ? sayWord(JOINT_TITLES, task.kind, task.pads.length)
              : sayWord(TASK_TITLES, task.kind, task.pads[0]),
          ),
          el(
            "button",
            {
              type: "button",
              class: "dismiss",
              "aria-disabled": isBusy(),
              onclick: () => isBusy() || end(null),
            },
            say("Discard"),
          ),
        ),
        task.kind === "close" &&
          el(
            "fieldset",
            {class: "stack", disabled: isBusy()},
            closeFields(found?.field),
            longerShape(pads),
          ),
        tried && !isFinishing && dryRunShape(tried, ops),
        task.kind === "vacate" &&
          signer.shape(ops, {
            label: say("I see that pad {0} is empty", task.pads[0]),
            validMs: REPORT_VALID_MS,
            onSettled,
          }),
        task.kind === "release" &&
          signer.shape(ops, {
            label: say("Sign and release pad {0}", task.pads[0]),
            validMs: REPORT_VALID_MS,
            mayProceed,
            onSettled,
          }),
        problemShape(found),
      ),
    );
  }

  return {
    renew: () => isBusy() || preview.renew(),
    stop: preview.stop,
    badge,
    closures: shownClosures,
    buttonsShape,
    footShape,
    closeAllShape,
    wholeShape,
  };
}
