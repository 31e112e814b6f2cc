// The pads of a port: their state and closures, and the forms that close a pad, open
// it, override a colleague's stop, and report it empty or occupied. stops.js has the
// stops, and standing.js the parts of the last report.
import {el} from "../../common/dom.js";
import {isolated} from "../../common/names.js";
import {NC_, N_, isStopped, number, say, sayWord} from "../../common/words.js";
import {HOUR, MINUTE, clockOf, length} from "../local.js";
import {createSigner, outcomeText, outdatedShape} from "../signing.js";
import {lastKnownShape} from "../stale.js";
import {operation} from "../wire.js";
import {closedText, finishClosure} from "./closures.js";
import {isOver, nextText} from "./movements.js";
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
import {ownRecords, sharedClosures} from "./records.js";
import {FOR_EVER, listText, periodText, whereText} from "./sentences.js";
import {PLACE, placedFields, readPlaced, standingShape} from "./standing.js";
import {createStops, holderText, RELEASE_VALID_MS} from "./stops.js";
import {trafficOf} from "./traffic.js";
/** @import {Closure, Pad, Stop} from "#openapi" */
/** @import {Verifier} from "../../common/verifier.js" */
/** @import {Entry} from "../outbox.js" */
/** @import {PortDay, PortView} from "../port.js" */
/** @import {EncodedOp} from "../wire.js" */
/** @import {Reading} from "./parts.js" */

/**
 * The content of the form for a pad.
 * @typedef {object} Task
 * @property {string} kind "close", "finish", "open", "override", "place" or "vacate"
 * @property {string} pad "": all pads
 * @property {Closure} [closure] the one to finish or end; none: that of the genesis
 * @property {Stop} [stop] the one to override
 * @property {string[]} [targets] the pads that the override names; "": all pads
 * @property {boolean} [isSure] the user has confirmed that override
 * @property {string} aircraft the one that stands on the pad, as typed
 * @property {string} when "now" or "planned"
 * @property {number} from
 * @property {number} until
 * @property {number} [hours] the end follows the start by so many hours, until
 *   the user types one
 * @property {string} reason
 * @property {number} key each opening has a new one, so no field keeps an earlier entry
 * @property {number} edition a new one resets the field `until`
 */

/** @typedef {Pick<Task, "kind" | "pad"> & Partial<Task>} NewTask */

/** @typedef {{mood: string, text: () => string}} TaskReport */

export const REPORT_VALID_MS = 30000; // a late report could end the next aircraft's stay
const REASON_BYTES = 64;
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
 * @param {number} now
 * @param {Verifier} verifier
 * @returns {Reading & {tried?: EncodedOp[]}}
 */
function readTask(port, task, now, verifier) {
  const {kind, pad, closure, stop} = task,
    reason = oneLine(task.reason),
    isPlanned = task.when === "planned";
  if (kind === "place") return readPlaced(port, task, verifier);
  if (kind === "vacate")
    return {ops: [operation("vacated", {port, pad, time: now, by_person: 1})]};
  if (kind === "override")
    return {
      ops: task.targets.map((target) =>
        operation("release_stop", {
          port,
          pad: target,
          number: stop.number,
          override: 1,
        }),
      ),
    };
  if (kind === "open" || kind === "finish") {
    const ops = [
      kind === "open"
        ? operation("open_pad", {port, pad, number: closure?.number})
        : operation("close_pad", {
            port,
            pad,
            from: closure.planned ? closure.from : 0,
            until: closure.until < FOR_EVER ? closure.until : 0,
            reason: closure.reason,
            number: closure.number,
          }),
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
 * True if the stop or closure of a task is on none of its pads any more.
 * @param {Task} task
 * @param {Pad[]} pads
 */
function isGone({pad, closure, stop}, pads) {
  const record = closure ?? stop;
  return (
    Boolean(record) &&
    !pads
      .filter(({name}) => !pad || name === pad)
      .flatMap((one) =>
        (closure ? one.closures : one.stops).map((kept) => kept.number),
      )
      .includes(record.number)
  );
}

const TRAFFIC = {
  emergency: {mood: "bad", text: N_("emergency")},
  arrival: {mood: "active", text: NC_("pad", "landing")},
  departure: {mood: "active", text: NC_("pad", "take-off")},
  overstay: {mood: "bad", text: N_("overstays")},
  occupied: {mood: "active", text: NC_("pad", "occupied")},
  inbound: {mood: "active", text: NC_("pad", "inbound")},
  due: {mood: "active", text: NC_("pad", "movement due")},
  nearby: {mood: "warn", text: NC_("pad", "traffic nearby")},
  waiting: {mood: "warn", text: NC_("pad", "may be occupied")},
  free: {mood: "", text: NC_("pad", "free")},
  unknown: {mood: "warn", text: N_("status unknown")},
};

const TASKS = {
  close: N_("Close {0}…"),
  open: N_("End this closure of {0}…"),
  serve: N_("Open {0}…"),
  unplan: N_("Cancel the closure of {0}…"),
  finish: N_("Finish closing {0}…"),
  override: N_("Override…"),
  place: PLACE,
  vacate: N_("Report {0} empty…"),
};

const JOINT_TASKS = {
  close: N_("Close the whole port…"),
  open: N_("End this closure of all these pads…"),
  unplan: N_("Cancel this closure of all these pads…"),
  finish: N_("Finish closing these pads…"),
  override: N_("Override…"),
};

const JOINT_TITLES = {
  close: N_("Close the whole port"),
  finish: N_("Finish a closure of several pads"),
  open: N_("End a closure of several pads"),
  override: N_("Override a stop of several pads"),
};

const TASK_TITLES = {
  close: N_("Close pad {0}"),
  finish: N_("Finish a closure of pad {0}"),
  open: N_("End a closure of pad {0}"),
  override: N_("Override a stop of pad {0}"),
  place: N_("Report an aircraft on pad {0}"),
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
  let isFinishing = false,
    openings = 0;
  /** @type {string | null} */
  let opened = null; // the pad whose actions are shown
  const stops = createStops(view, (pad, stop, targets) =>
    button("override", {kind: "override", pad, stop, targets}),
  );

  const isBusy = () => isFinishing || signer.isBusy();

  /**
   * A pad's name opens its closure form at once, because ice and wind do not wait.
   * @param {string} pad
   */
  function toggle(pad) {
    if (isBusy()) return;
    if (opened === pad) return end(null);
    opened = pad;
    begin({kind: "close", pad});
  }

  /** @param {NewTask} next */
  function begin(next) {
    if (isBusy()) return;
    if (next.pad !== opened) opened = null;
    task = {
      when: "now",
      from: roundUp(Date.now() + QUARTER, QUARTER),
      until: 0,
      reason: "",
      aircraft: "",
      key: ++openings,
      edition: 0,
      ...next,
    };
    setLength(task, DEFAULT_HOURS);
    report = null;
    preview.stop();
    view.focus(
      task.kind === "close" ? "#port-task [name=reason]" : "#port-task h4",
    );
    document.querySelector("#port-task")?.scrollIntoView({block: "nearest"});
  }

  /** @param {TaskReport | null} outcome */
  function end(outcome) {
    const origin = task.pad
      ? `[data-pad="${task.pad}"] .pad`
      : "[data-task=close-all]";
    task = opened = null;
    report = outcome;
    preview.stop();
    view.renew();
    view.focus(outcome ? "#port-report" : origin);
  }

  /** @param {EncodedOp} op */
  async function sendAgain(op) {
    const entry = await desk.outbox
      .send(desk.party.key, [op])
      .catch(/** @returns {null} */ () => null);
    if (entry) desk.pending.settle(entry, true);
    return entry;
  }

  /** @param {Entry} entry */
  async function onSettled(entry) {
    const [{name, fields}] = entry.ops,
      where = () => listText(entry.ops.map((op) => whereText(op.fields)));
    if (entry.state !== "granted")
      return end({mood: "bad", text: () => outcomeText(entry, desk)});
    if (name === "vacated")
      return end({
        mood: "good",
        text: () => say("You have reported {0} as empty.", where()),
      });
    if (name === "placed")
      return end({
        mood: "good",
        text: () => say("You have reported {0} as occupied.", where()),
      });
    if (name === "release_stop")
      return end({
        mood: "good",
        text: () => say("You have ended the stop of {0}.", where()),
      });
    if (name === "open_pad")
      return end({
        mood: "good",
        text: () => say("You have ended the closure of {0}.", where()),
      });

    isFinishing = true;
    const sum = await finishClosure(entry, sendAgain, ({left}) => {
      report = {
        mood: "warn",
        text: () =>
          say(
            "Closing {0}. Keep this page open. Reservations still to handle: {1}.",
            where(),
            number(left),
          ),
      };
      redraw();
    });
    isFinishing = false;
    return end({
      mood: sum.isFinished ? "good" : "bad",
      text: () => closedText(fields, sum),
    });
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
        "data-task": next.pad ? name : name + "-all",
        "aria-disabled": isBusy(),
        onclick: () => begin(next),
      },
      sayWord(next.pad ? TASKS : JOINT_TASKS, name, next.pad),
    );

  /**
   * @param {string[]} pads
   * @param {Closure} closure
   * @param {PortDay} day
   */
  function closureShape(pads, closure, day) {
    const {by_authority: isOthers, planned, from, until, reason} = closure;
    const pad = pads.length > 1 ? "" : pads[0];
    const period = periodText({port, from, until});
    const isHalf = day.unfinished.some(
      (one) => pads.includes(one.pad) && one.number === closure.number,
    );

    return el(
      "div",
      {
        key: "closure " + closure.number,
        class: "row closure",
        "data-closure": closure.number,
      },
      el(
        "p",
        {},
        lastKnownShape(day.isStale),
        !pad && [say("Pads {0}:", pads.join(", ")), " "],
        isOthers
          ? say(
              "Closed by the authority {0}. Only the authority can end this closure.",
              period,
            )
          : say("Closed {0}.", period),
        reason && [" ", say("Reason: “{0}”.", isolated(reason))],
        isHalf &&
          el(
            "b",
            {class: "half"},
            " ",
            say(
              "Some reservations remain during the closure, and their operators have not been notified.",
            ),
          ),
      ),
      !isOthers && isHalf && button("finish", {kind: "finish", pad, closure}),
      !isOthers &&
        button(from > Date.now() && planned ? "unplan" : "open", {
          kind: "open",
          pad,
          closure,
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
              (name.endsWith("_pad") || name === "release_stop") &&
              fields.port === port &&
              [pad, ""].includes(fields.pad),
          ),
      );

  /**
   * Return [mood, text] of what keeps a pad out of service, or null.
   * @param {Pad} pad
   * @param {Pad["closures"]} closures
   * @param {PortDay} day
   */
  function troubleOf(pad, closures, day) {
    if (isUnsettled(pad.name)) return ["warn", say("change not verified yet")];
    if (day.isStale) return ["warn", say("status unknown")];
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
    if (pad.lock?.withdrawn > 0) return ["warn", say(NC_("pad", "locked"))];
    if (controllerState() === "silent") return ["bad", say("no controller")];
    if (pad.unusable && pad.unusable_until > Date.now())
      return ["warn", say("unusable")];
    if (controllerState() === "unready") return ["bad", say("not ready")];
    return controllerState() === "alive"
      ? null
      : ["warn", say("status unknown")];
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
  const trafficAt = (pad, {port: {pads}, coming, comingUntil}) =>
    trafficOf(
      pad,
      pads,
      coming.filter((one) => !isOver(one)),
      comingUntil,
      desk.now(),
    );

  /**
   * Describe a pad's state and next movement, as the button that shows its actions.
   * @param {Pad} pad
   * @param {PortDay} day
   */
  function headShape(pad, day) {
    const now = desk.now(),
      {comingUntil: until} = day;
    const {kind, aircraft, next} = trafficAt(pad, day);
    const trouble = troubleOf(pad, shownClosures(pad), day);
    const traffic = say(TRAFFIC[kind].text);
    const [mood, text] = trouble ?? [TRAFFIC[kind].mood, traffic];
    const isComing = kind === "inbound" || kind === "due";
    const lines = [
      trouble &&
        (aircraft || !["free", "unknown", "due"].includes(kind)) &&
        [traffic, aircraft].filter(Boolean).join(": "),
      next && !day.isStale && nextText(next, now),
      !next &&
        kind === "free" &&
        (until === Infinity
          ? say("Nothing booked")
          : say("Nothing booked before {0}", clockOf(port).moment(until))),
    ];

    return el(
      "button",
      {
        type: "button",
        class: "pad",
        "aria-expanded": opened === pad.name,
        onclick: () => toggle(pad.name),
      },
      el(
        "span",
        {},
        el("b", {}, say("Pad {0}", pad.name)),
        el("span", {class: "badge " + mood}, text),
        !trouble &&
          aircraft &&
          (!isComing || aircraft !== next.aircraft) &&
          el("span", {class: "cut"}, aircraft),
      ),
      lines.map(
        (line) =>
          line &&
          el("small", {}, day.isStale ? say("Last known: {0}", line) : line),
      ),
    );
  }

  /**
   * Describe a pad's stops, closures, actions and form. What several pads share
   * stands once above the board, and here only if the pad is opened.
   * @param {Pad} pad
   * @param {PortDay} day
   */
  function footShape(pad, day) {
    const {name} = pad,
      isOpened = opened === name,
      others = isOpened ? [] : day.port.pads,
      shared = sharedClosures(others, shownClosures);
    const isClosing = task?.pad === name && task.kind === "close";
    const actions = [
      !isClosing &&
        day.port.pads.length === 1 &&
        button("close", {kind: "close", pad: name}),
      !pad.open && button("serve", {kind: "open", pad: name}),
      (isOpened || pad.blocked || pad.standing?.by_person) &&
        button("vacate", {kind: "vacate", pad: name}),
      isOpened && button("place", {kind: "place", pad: name}),
    ];
    return [
      stops.padShape(pad, others, day.isStale),
      ownRecords(name, shownClosures(pad), shared).map((closure) =>
        closureShape([name], closure, day),
      ),
      standingShape(port, pad, day.isStale),
      (isClosing || task?.pad !== name) &&
        actions.some(Boolean) &&
        el("div", {key: "actions", class: "row"}, actions),
      task?.pad === name && formShape(day),
    ];
  }

  /** @param {PortDay} day */
  const toolsShape = ({port: {pads}}) =>
    pads.length > 1 &&
    el(
      "div",
      {key: "tools", id: "port-tools", class: "choice"},
      button("close", {kind: "close", pad: ""}),
    );

  /**
   * Describe the stops, closures and form of several pads, and the last task's outcome.
   * @param {PortDay} day
   */
  const wholeShape = (day) => [
    el(
      "div",
      {key: "whole", id: "port-whole", class: "stack"},
      stops.wholeShape(day),
      sharedClosures(day.port.pads, shownClosures).map(({pads, record}) =>
        closureShape(pads, record, day),
      ),
      task?.pad === "" && formShape(day),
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
    const {data, error, isCurrent} = preview.get(
      tried,
      task.pad ? {pad: task.pad} : {},
    );
    const isClosure = task.kind !== "open",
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
              ? el("p", {class: "note"}, say("Checking the change…"))
              : isClosure &&
                affectedShape(data, say("No reservation is affected.")),
      ),
      ops &&
        !isRefused &&
        signer.shape(ops, {
          danger: isClosure,
          isStale: !isCurrent,
          label: !isClosure
            ? say("Sign and end the closure")
            : task.pad
              ? say("Sign and close pad {0}", task.pad)
              : say("Sign and close all pads"),
          onSettled,
        }),
    ];
  }

  /**
   * The tick makes the manager read whose stop it is.
   * @param {EncodedOp[]} ops
   */
  function overrideShape(ops) {
    const holder = holderText(desk.party, task.stop);
    return [
      message(
        "warn",
        say(
          "This stop belongs to {0}, and not to you: “{1}”. Somebody may " +
            "be on the pad. If you can, ask the stop's owner to release it.",
          holder,
          isolated(task.stop.reason),
        ),
      ),
      el(
        "label",
        {class: "check"},
        el("input", {
          type: "checkbox",
          name: "sure",
          checked: Boolean(task.isSure),
          onchange({target}) {
            task.isSure = target.checked;
            redraw();
          },
        }),
        say("I have made sure that nobody is on the pad."),
      ),
      signer.shape(ops, {
        label: say("Override the stop of {0}", holder),
        danger: true,
        isStale: !task.isSure,
        validMs: RELEASE_VALID_MS,
        onSettled,
      }),
    ];
  }

  /** @param {PortDay} day */
  const formShape = ({port: {pads}}) =>
    isBusy() || !isGone(task, pads)
      ? taskShape(pads)
      : outdatedShape(say("Start again"), () => end(null));

  /** @param {Pad[]} pads */
  function taskShape(pads) {
    const now = Math.round(desk.now());
    const {
      tried,
      ops,
      problem: found,
    } = readTask(port, task, now, desk.ledger.loaded());
    return el(
      "div",
      {id: "port-task", key: "task " + task.key},
      form(
        "task",
        el(
          "div",
          {class: "bar"},
          el(
            "h4",
            {tabindex: -1},
            sayWord(task.pad ? TASK_TITLES : JOINT_TITLES, task.kind, task.pad),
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
          ),
        tried && !isFinishing && dryRunShape(tried, ops),
        task.kind === "vacate" &&
          signer.shape(ops, {
            label: say("I see that pad {0} is empty", task.pad),
            validMs: REPORT_VALID_MS,
            onSettled,
          }),
        task.kind === "place" && [
          placedFields(
            task,
            pads.find(({name}) => name === task.pad),
            redraw,
            found?.field,
          ),
          ops &&
            signer.shape(ops, {
              label: say("I see an aircraft on pad {0}", task.pad),
              onSettled,
            }),
        ],
        task.kind === "override" && overrideShape(ops),
        problemShape(found),
      ),
    );
  }

  return {
    renew: () => isBusy() || preview.renew(),
    stop: preview.stop,
    isBusy,
    begin,
    /** @param {Pad} pad */
    closures: (pad) => (isUnsettled(pad.name) ? [] : pad.closures),
    trafficAt,
    headShape,
    footShape,
    stops,
    /** @param {PortDay} day */
    follow: (day) => stops.follow(day, opened),
    toolsShape,
    wholeShape,
  };
}
