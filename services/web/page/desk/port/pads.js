// The pads of a port: their closures, and the forms that close and open one.
import {el} from "../../dom.js";
import {number, say} from "../../words.js";
import {clockOf} from "../local.js";
import {createSigner, isWholeClosure, outcomeText} from "../signing.js";
import {operation} from "../wire.js";
import {bind, byteCount, choice, errorText, field, form, message, periodProblem,
  problem, problemShape} from "./parts.js";
import {affectedShape, createPreview, refusalShape} from "./preview.js";
import {FOR_EVER, periodText, whereText} from "./sentences.js";

const REASON_BYTES = 64;

// One transaction handles only some reservations of a busy pad. So the same
// closure is signed again for as long as that helps, as `perch-wallet close-pad`
// does. first: its granted entry. Return the sums of the verified receipts.
async function finishClosure(first, sendAgain, onProgress) {
  const sum = {ended: 0, diverted: 0, left: 0, isFinished: false};
  for (let entry = first; entry?.state === "granted"; entry = await sendAgain()) {
    const {ended, diverted, left} = entry.receipt.ops[0].details;
    Object.assign(sum, {ended: sum.ended + ended, diverted: sum.diverted + diverted,
      left, isFinished: isWholeClosure({ended, diverted, left})});
    if (sum.isFinished || ended + diverted === 0)
      break;
    onProgress(sum);
  }
  return sum;
}

// Return {ops}, or {problem}.
function readTask(port, task) {
  const {pad, reason} = task, isPlanned = task.when === "planned";
  const period = {from: isPlanned ? task.from : 0, until: task.until};
  if (task.kind === "open")
    return {ops: [operation("open_pad", {port, pad, planned: Number(isPlanned)})]};

  if (isPlanned && period.from === 0)
    return problem("from", "port_needs_from");
  if (!isPlanned && !reason.trim())
    return problem("reason", "port_needs_reason");
  if (byteCount(reason.trim()) > REASON_BYTES)
    return problem("reason", "port_long_reason");
  return periodProblem(period) ??
    {ops: [operation("close_pad", {port, pad, ...period, reason: reason.trim()})]};
}

// view: {desk, port, mayChange, redraw, focus, renew}
export function createPads(view) {
  const {desk, port, redraw} = view;
  const signer = createSigner(desk, redraw);
  const preview = createPreview(desk, port, redraw);
  let task = null; // {kind, pad, when, from, until, reason}
  let report = null; // {mood, text()}: the outcome of the last task
  let isFinishing = false;

  const isBusy = () => isFinishing || signer.isBusy();

  function begin(next) {
    if (isBusy())
      return;
    task = {when: "now", from: 0, until: 0, reason: "", ...next};
    report = null;
    preview.stop();
    view.focus("#port-task h3");
  }

  function end(outcome) {
    const {pad} = task;
    task = null;
    report = outcome;
    preview.stop();
    view.renew();
    view.focus(outcome ? "#port-report" : `[data-pad="${pad}"] [data-task=close]`);
  }

  async function sendAgain(ops) {
    const entry = await desk.outbox.send(desk.party.key, ops).catch(() => null);
    if (entry)
      desk.pending.settle(entry, true);
    return entry;
  }

  async function onSettled(entry, ops) {
    const [{name, fields}] = entry.ops, where = () => whereText(fields);
    if (entry.state !== "granted")
      return end({mood: "bad", text: () => outcomeText(entry, desk)});
    if (name === "open_pad")
      return end({mood: "good", text: () => say("port_opened", where())});

    isFinishing = true;
    const sum = await finishClosure(entry, () => sendAgain(ops), ({left}) => {
      report = {mood: "warn", text: () => say("port_closing", where(), number(left))};
      redraw();
    });
    isFinishing = false;
    const counts = () => [sum.ended, sum.diverted, sum.left].map(number);
    return end(sum.isFinished ? {mood: "good", text: () =>
      say("port_closed", where(), periodText(fields), ...counts())}
      : {mood: "bad", text: () => say("port_half_closed", where(), ...counts())});
  }

  // ---- the list ----

  const button = (name, next) => view.mayChange && el("button", {type: "button",
    key: name, "data-task": name, "aria-disabled": isBusy(), onclick: () => begin(next)},
  say("port_task_" + name, next.pad));

  function closureShape(pad, closure, day) {
    const {by_authority: isOthers, planned, from, until} = closure;
    const when = planned ? "planned" : "now";
    const isHalf = day.unfinished.some((one) => one.pad === pad &&
      one.by_authority === isOthers && one.planned === planned);

    return el("div", {key: `${isOthers} ${when}`, class: "row closure"},
      el("p", {}, say(isOthers ? "port_closure_authority" : "port_closure",
        periodText({port, from, until})),
      isHalf && el("b", {class: "half"}, " ", say("port_unfinished"))),
      !isOthers && isHalf && button("finish", {kind: "close", pad, when, from,
        until: until < FOR_EVER ? until : 0}),
      !isOthers && button(from > Date.now() && planned ? "unplan" : "open",
        {kind: "open", pad, when}));
  }

  function padShape(pad, day) {
    // An immediate closure has begun, also if this device's clock is slow.
    const closures = pad.closures.filter(({until}) => until > Date.now());
    const isClosed = !pad.open ||
      closures.some(({planned, from}) => !planned || from <= Date.now());
    const [mood, word] = day.unfinished.some((one) => one.pad === pad.name)
      ? ["bad", "port_pad_half"] : isClosed ? ["bad", "closed"]
        : pad.blocked ? ["bad", "blocked"]
          : pad.unusable_until > Date.now() ? ["warn", "unusable"]
            : ["good", "port_pad_open"];

    return el("li", {key: pad.name, "data-pad": pad.name, class: "stack"},
      el("div", {class: "bar"},
        el("p", {}, el("b", {}, say("port_pad", pad.name)), " ",
          el("span", {class: "badge " + mood}, say(word))),
        !pad.open && button("open", {kind: "open", pad: pad.name}),
        button("close", {kind: "close", pad: pad.name})),
      closures.map((closure) => closureShape(pad.name, closure, day)));
  }

  // ---- the form ----

  function closeFields(wrong) {
    const inputs = bind(task, redraw, wrong), clock = clockOf(port);
    return [
      choice("port_when", [["now", "port_when_now"], ["planned", "port_when_planned"]],
        task.when, (when) => {
          task.when = when;
          redraw();
        }),
      el("div", {class: "row"},
        task.when === "planned" && field("port_close_from", inputs.moment("from", clock)),
        field("port_close_until", inputs.moment("until", clock))),
      field("port_reason", inputs.text("reason")),
    ];
  }

  function signShape(ops) {
    const {data, error, isCurrent} = preview.get(ops, {pad: task.pad});
    const isClosure = task.kind === "close";
    const sign = () => signer.shape(ops, {danger: isClosure,
      label: say(isClosure ? "port_do_close" : "port_do_open", task.pad),
      onSettled: (entry) => onSettled(entry, ops)});

    if (signer.isBusy())
      return sign();
    if (!isCurrent)
      return el("p", {class: "note"}, say("port_previewing"));
    // Ice on a pad does not wait for a preview.
    if (error)
      return [message("warn", say("port_no_preview", errorText(error))),
        error.code !== "encoding" && sign()];
    if (data.code !== "granted")
      return refusalShape(desk, data);
    return [isClosure && affectedShape(data, "port_none_in_closure"), sign()];
  }

  function taskShape() {
    const {ops, problem: found} = readTask(port, task);
    return el("section", {id: "port-task", key: `${task.kind} ${task.pad}`}, form("task",
      el("div", {class: "bar"},
        el("h3", {tabindex: -1}, say("port_title_" + task.kind, task.pad)),
        el("button", {type: "button", class: "dismiss", "aria-disabled": isBusy(),
          onclick: () => isBusy() || end(null)}, say("port_cancel"))),
      task.kind === "close" && el("fieldset", {class: "stack", disabled: isBusy()},
        closeFields(found?.field)),
      problemShape(found),
      el("div", {class: "stack"}, ops && !isFinishing && signShape(ops))));
  }

  return {
    renew: () => isBusy() || preview.renew(),
    stop: preview.stop,
    shape: (day) => el("div", {key: "pads", class: "stack"},
      el("section", {id: "port-pads", class: "stack"},
        el("h3", {}, say("port_pads")),
        el("p", {id: "port-report", role: "status", tabindex: -1,
          class: report ? "message " + report.mood : "unseen"}, report?.text()),
        el("ul", {class: "rows"}, day.port.pads.map((pad) => padShape(pad, day)))),
      task && taskShape()),
  };
}
