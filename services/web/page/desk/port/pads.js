// The pads of a port: the button that stops one, their closures, and the forms that
// release a pad, close it, open it, and report it empty.
import {loadPort} from "../../common/api.js";
import {el} from "../../common/dom.js";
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
  isWholeClosure,
  outcomeText,
  outdatedShape,
} from "../signing.js";
import {operation} from "../wire.js";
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
/** @import {Details} from "#messages" */
/** @import {Pad} from "#openapi" */
/** @import {Entry} from "../outbox.js" */
/** @import {PortDay, PortView} from "../port.js" */
/** @import {EncodedOp} from "../wire.js" */
/** @import {Reading} from "./parts.js" */

/**
 * The content of the form for a pad.
 * @typedef {object} Task
 * @property {string} kind "close", "open", "release" or "vacate"
 * @property {string} pad
 * @property {string} when "now" or "planned"
 * @property {number} from
 * @property {number} until
 * @property {number} [hours] the end follows the start by so many hours, until
 *   the user types one
 * @property {string} reason
 * @property {number} edition a new one resets the field `until`
 * @property {string} [opened] limitsOf() the pad when the form opened, if the
 *   task ends or repeats one of them. A new closure undoes nothing
 * @property {boolean} [isOutdated] they have changed since then
 */

/** @typedef {Pick<Task, "kind" | "pad"> & Partial<Task>} NewTask */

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
 * One transaction handles only some reservations of a busy pad. So the same
 * closure is signed again for as long as that helps, as `perch-wallet
 * close-pad` does. first: its granted entry. Return the sums of the verified
 * receipts.
 * @param {Entry} first
 * @param {() => Promise<Entry | null>} sendAgain
 * @param {(sum: Details["closed"]) => void} onProgress
 */
async function finishClosure(first, sendAgain, onProgress) {
  const sum = {ended: 0, diverted: 0, left: 0, isFinished: false};
  for (
    let entry = first;
    entry?.state === "granted";
    entry = await sendAgain()
  ) {
    const {ended, diverted, left} = entry.receipt.ops[0].details;
    Object.assign(sum, {
      ended: sum.ended + ended,
      diverted: sum.diverted + diverted,
      left,
      isFinished: isWholeClosure({ended, diverted, left}),
    });
    if (sum.isFinished || ended + diverted === 0) break;
    onProgress(sum);
  }
  return sum;
}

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
 * @returns {Reading & {tried?: EncodedOp[]}}
 */
function readTask(port, task) {
  const {pad} = task,
    reason = oneLine(task.reason),
    isPlanned = task.when === "planned";
  if (task.kind === "vacate")
    return {ops: [operation("vacated", {port, pad, time: Date.now()})]};
  if (task.kind === "release")
    return {ops: [operation("report_unusable", {port, pad, reason: ""})]};
  if (task.kind === "open") {
    const ops = [
      operation("open_pad", {port, pad, planned: Number(isPlanned)}),
    ];
    return {tried: ops, ops};
  }

  const period = {from: isPlanned ? task.from : 0, until: task.until};
  /** @param {string} why */
  const close = (why) => [
    operation("close_pad", {port, pad, ...period, reason: why}),
  ];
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
 * Return a text that changes with the port's own closures of a pad, and with its stop.
 * @param {Pad} pad
 */
const limitsOf = (pad) =>
  JSON.stringify([
    pad.open,
    pad.closures.filter((one) => !one.by_authority),
    isStopped(pad) && pad.unusable,
  ]);

const TASKS = {
  close: N_("Close {0}…"),
  open: N_("Open {0}…"),
  unplan: N_("Call off the closure of {0}…"),
  finish: N_("Finish closing {0}…"),
  release: N_("Release {0}…"),
  vacate: N_("Report {0} empty…"),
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

  /**
   * Return true if the task ends or repeats only what its author has seen.
   * @param {Pad} pad
   */
  function compare(pad) {
    task.isOutdated ||= Boolean(task.opened) && task.opened !== limitsOf(pad);
    return !task.isOutdated;
  }

  // These operations have no version, and the list can be seconds old.
  const mayProceed = async () =>
    !task.opened ||
    compare((await loadPort(port)).pads.find(({name}) => name === task.pad));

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
    const {pad} = task;
    task = null;
    report = outcome;
    preview.stop();
    view.renew();
    view.focus(
      outcome ? "#port-report" : `[data-pad="${pad}"] [data-task=close]`,
    );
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
    const [{name, fields}] = entry.ops,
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
      () => sendAgain(ops),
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
    const counts = () => [sum.ended, sum.diverted, sum.left].map(number);
    return end(
      sum.isFinished
        ? {
            mood: "good",
            text: () =>
              say(
                "Closed: {0}, {1}. Reservations revoked, with the other halves of " +
                  "their flights: {2}. Moved, or now an emergency: {3}. Staying: {4}.",
                where(),
                periodText(fields),
                ...counts(),
              ),
          }
        : {
            mood: "bad",
            text: () =>
              say(
                "The closure of {0} is not finished: {3} reservations are still in " +
                  "it (revoked: {1}, moved: {2}). Use “Finish closing”.",
                where(),
                ...counts(),
              ),
          },
    );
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

    if (task?.kind === "release" && task.pad === pad && !isBusy()) task = null;
    report = null;
    show({
      mood: "warn",
      text: () =>
        say(
          "The stop is not on the ledger yet. If this stays, stop the pad's device by hand.",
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

  // ---- the list ----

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
        "data-task": name,
        "aria-disabled": isBusy(),
        onclick: () => begin(next),
      },
      sayWord(TASKS, name, next.pad),
    );

  /**
   * @param {Pad} whole
   * @param {Pad["closures"][number]} closure
   * @param {PortDay} day
   */
  function closureShape(whole, closure, day) {
    const pad = whole.name,
      opened = limitsOf(whole);
    const {by_authority: isOthers, planned, from, until} = closure;
    const when = planned ? "planned" : "now";
    const isHalf = day.unfinished.some(
      (one) =>
        one.pad === pad &&
        one.by_authority === isOthers &&
        one.planned === planned,
    );

    return el(
      "div",
      {key: `${isOthers} ${when}`, class: "row closure"},
      el(
        "p",
        {},
        isOthers
          ? say(
              "The authority's closure, which only it can end: {0}.",
              periodText({port, from, until}),
            )
          : say("The port's closure: {0}.", periodText({port, from, until})),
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
          pad,
          opened,
          when,
          ...(planned && {from}),
          until: until < FOR_EVER ? until : 0,
        }),
      !isOthers &&
        button(from > Date.now() && planned ? "unplan" : "open", {
          kind: "open",
          pad,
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
        ({state, ops: [{name, fields}]}) =>
          (state === "sending" || state === "waiting") &&
          (name.endsWith("_pad") || name === "report_unusable") &&
          fields.port === port &&
          fields.pad === pad,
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
      return ["bad", say(NC_("pad", "closed"))];
    if (pad.blocked) return ["bad", say("blocked")];
    if (controllerState() === "silent") return ["bad", say("no controller")];
    if (pad.unusable_until > Date.now()) return ["warn", say("unusable")];
    if (controllerState() === "unready") return ["bad", say("not ready")];
    return controllerState() === "alive"
      ? ["good", say("in service")]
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
        say(
          "Watch the pad: a controller that is cut off, or of release 1.1 or older, does not obey.",
        ),
      ),
      button("release", {
        kind: "release",
        pad: pad.name,
        opened: limitsOf(pad),
      }),
    );

  /**
   * @param {Pad} pad
   * @param {PortDay} day
   */
  function padShape(pad, day) {
    return el(
      "li",
      {key: pad.name, "data-pad": pad.name, class: "stack"},
      el(
        "div",
        {class: "bar"},
        el(
          "p",
          {},
          el("b", {}, say("Pad {0}", pad.name)),
          " ",
          badge(pad, day),
        ),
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
          button("open", {
            kind: "open",
            pad: pad.name,
            opened: limitsOf(pad),
          }),
        button("close", {kind: "close", pad: pad.name}),
        button("vacate", {kind: "vacate", pad: pad.name}),
      ),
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
      shownClosures(pad).map((closure) => closureShape(pad, closure, day)),
      task?.pad === pad.name &&
        (isBusy() || compare(pad)
          ? taskShape(pad)
          : outdatedShape(say("Start again"), () => end(null))),
    );
  }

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
    const {data, error, isCurrent} = preview.get(tried, {pad: task.pad});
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
          label: isClosure
            ? say("Sign and close pad {0}", task.pad)
            : say("Sign and end the closure", task.pad),
          onSettled: (entry) => onSettled(entry, ops),
        }),
    ];
  }

  /**
   * The ledger merges two immediate closures, and keeps the later end.
   * @param {Pad} pad
   */
  function longerShape({closures}) {
    const present = closures.find((one) => !one.by_authority && !one.planned);
    return (
      task.when === "now" &&
      task.until > Date.now() &&
      present?.until > task.until &&
      el(
        "p",
        {class: "longer message warn", role: "alert"},
        say(
          "The pad is already closed {0}. A new closure does not shorten " +
            "that. For an earlier end, open the pad when it is ready.",
          periodText({port, ...present}),
        ),
      )
    );
  }

  /** @param {Pad} pad */
  function taskShape(pad) {
    const {tried, ops, problem: found} = readTask(port, task);
    return el(
      "div",
      {id: "port-task", key: "task " + task.kind},
      form(
        "task",
        el(
          "div",
          {class: "bar"},
          el("h4", {tabindex: -1}, sayWord(TASK_TITLES, task.kind, task.pad)),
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
            longerShape(pad),
          ),
        tried && !isFinishing && dryRunShape(tried, ops),
        task.kind === "vacate" &&
          signer.shape(ops, {
            label: say("I see that pad {0} is empty", task.pad),
            validMs: REPORT_VALID_MS,
            onSettled,
          }),
        task.kind === "release" &&
          signer.shape(ops, {
            label: say("Sign and release pad {0}", task.pad),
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
    /** @param {PortDay} day */
    shape: (day) =>
      el(
        "section",
        {key: "pads", id: "port-pads", class: "stack"},
        el("h3", {}, say("Pads")),
        el(
          "p",
          {
            id: "port-report",
            role: "status",
            tabindex: -1,
            class: report ? "message " + report.mood : "unseen",
          },
          report?.text(),
        ),
        el(
          "ul",
          {class: "rows"},
          day.port.pads.map((pad) => padShape(pad, day)),
        ),
      ),
  };
}
