// A task's form, the cost and whole effect of its plan, and the one button that
// confirms it. A dry run of all transactions follows the click. So nothing is sent
// unless the ledger would grant everything.
import {failure, wait} from "../../common/api.js";
import {classes, el} from "../../common/dom.js";
import {number, say, settings} from "../../common/words.js";
import {callShape} from "../call.js";
import {feesOf, hasRisen, simulateSeries} from "../dry_run.js";
import {flightList, isLive} from "../flight_list.js";
import {HOUR, clockOf} from "../local.js";
import {emptyOffer, refusalOf, sumCosts} from "../plan/ask.js";
import {
  about,
  costShape,
  noteCallShape,
  noteText,
  refusalTexts,
} from "../plan/words.js";
import {
  createSigner,
  errorText,
  outdatedShape,
  sentencesShape,
} from "../signing.js";
import {openOperation} from "../wire.js";
import {effectShape, effectsOf} from "./effect.js";
import {purposesOf} from "./rest.js";
/** @import {PlanNote, PlanWindow} from "#openapi" */
/** @import {Child} from "../../common/dom.js" */
/** @import {Price} from "../dry_run.js" */
/** @import {Flight, Row} from "../flight_list.js" */
/** @import {Desk} from "../main.js" */
/** @import {Offer, Refusal} from "../plan/ask.js" */
/** @import {Request} from "../plan/check.js" */
/** @import {Effect} from "./effect.js" */
/** @import {Jobs} from "./job.js" */

/**
 * @typedef {object} Task
 * @property {() => string} title
 * @property {Request} [request] the board marks its selection
 * @property {(offer: Offer) => Child} fields
 * @property {() => Promise<Offer>} plan
 * @property {(note: PlanNote) => Child} [remedy] a button for a warning
 * @property {() => Child} [retry] it takes the place of "Plan again" after an obstacle
 * @property {string} [action] the button of the flight's card below which it appears
 * @property {boolean} [isRest] it takes the place of a job that has stopped
 */

/** @typedef {Offer & {effects?: Effect[][]}} Shown */

const TYPING_MS = 150;
const ROUTINE = ["held", "returned", "parked"]; // notes that only a single flight shows

const tooManyText = () =>
  say(
    "There are too many flights for one confirmation. Select fewer days " +
      "or aircraft at a time.",
  );

/** @param {Offer} offer */
function labelOf({request}) {
  switch (request?.action) {
    case undefined:
      return say("Sign and confirm");
    case "cancel":
      return say("Sign and cancel");
    case "reassign":
      return request.swaps
        ? say("Sign and swap")
        : say("Sign and change the aircraft");
    case "delay":
    case "amend":
      return request.length_ms ? say("Sign and shorten") : say("Sign and move");
    default:
      return request.changes === "apply"
        ? say("Sign and apply")
        : say("Sign and book");
  }
}

/**
 * Return the pad-hours of quota that a plan needs from its refused step on.
 * @param {Offer} offer
 */
function neededQuota({transactions, refusal, refused}) {
  /** @param {PlanWindow} window */
  const hours = (window) =>
    window ? Math.ceil((window.end - window.start) / HOUR) : 0;
  let {used} = refused.details;
  return Math.max(
    ...transactions
      .slice(refusal.transaction)
      .flatMap(({steps}) => steps)
      .slice(refusal.step)
      .map(({before, after}) => (used += hours(after) - hours(before))),
  );
}

/**
 * @param {Desk} desk
 * @param {Refusal} refusal
 */
const refusalText = (desk, refusal) =>
  about(refusal.leg, refusalTexts(desk, refusal).join(" "));

/**
 * @param {Offer} offer
 * @param {...PlanNote["level"]} levels
 * @returns {Child[]}
 */
const noteTexts = ({notes, flights}, ...levels) =>
  notes
    .filter(
      ({level, word, is_repeated}) =>
        levels.includes(level) &&
        !is_repeated &&
        (flights.length === 1 || !ROUTINE.includes(word)),
    )
    .map((note) => {
      const row = flights[note.flight]?.wish.row;
      const text =
        ROUTINE.includes(note.word) ||
        (note.word === "later" && note.closed_until)
          ? noteText(note)
          : about(note.subject, noteText(note));
      const placed = row ? say("Row {0}: {1}", row, text) : text;
      return [
        note.level === "skipped" ? say("Skipped: {0}", placed) : placed,
        note.flight_count > 1 &&
          " " + say("This applies to {0} flights.", number(note.flight_count)),
        noteCallShape(note),
      ];
    });

/**
 * @param {Desk} desk
 * @param {Offer} offer
 * @returns {Child[]}
 */
function obstacleTexts(desk, offer) {
  const {mistakes = [], refused} = offer;
  const texts = [...mistakes, ...noteTexts(offer, "obstacle")];
  // Only the ledger's refusal says why a reservation's state forbids a change.
  if (!refused || (texts.length > 0 && refused.code !== "state")) return texts;
  if (refused.details?.type !== "quota") return [refusalText(desk, refused)];
  return [
    say(
      "This needs a quota of {0} pad-hours, and {1} has {2}. Each slot " +
        "counts as at least one hour. Book fewer flights, or ask the " +
        "network's authority to raise the quota.",
      number(neededQuota(offer)),
      desk.party.name,
      number(refused.details.quota),
    ),
  ];
}

/**
 * Try all transactions. Return their results, or the words for a refusal.
 * @param {Desk} desk
 * @param {Offer} offer
 */
async function tryOut(desk, {ops}) {
  const results = await simulateSeries(desk, ops);
  const receipt = results.at(-1)?.receipt;
  const refused = receipt && refusalOf(desk, ops[results.length - 1], receipt);
  if (!refused && results.length === ops.length) return {results};
  const isTooLarge =
    !refused || (receipt.code === "full" && results.length > 1);
  return {refusal: isTooLarge ? tooManyText() : refusalText(desk, refused)};
}

/**
 * @param {Task} task
 * @returns {Promise<Shown>}
 */
async function findOffer(task) {
  try {
    const offer = await task.plan();
    const txs = offer.ops.map((ops) => ops.map(openOperation));
    return txs.flat().length > 0
      ? {...offer, effects: effectsOf(txs, offer.seen)}
      : {...offer, effects: null};
  } catch (error) {
    return emptyOffer(
      error.code === "too_large" ? tooManyText() : errorText(error),
    );
  }
}

/**
 * Return a cost with the fees of a later dry run.
 * @param {Offer["cost"]} cost
 * @param {Price[]} later
 */
const withFees = (cost, later) =>
  sumCosts([
    ...cost.map(({currency, more, fees}) => ({
      currency,
      more: more - fees,
      fees: 0,
    })),
    ...later.map(({currency, price}) => ({currency, more: price, fees: price})),
  ]);

/**
 * True if a leg of the offer's aircraft was added, moved or lost since the offer.
 * @param {Shown} offer
 * @param {Flight[]} flights
 */
function isOutdated({effects, seen}, flights) {
  const fleet = new Set(
    effects.flatMap(([{aircraft, old}]) => [
      aircraft,
      old ? old.aircraft : aircraft,
    ]),
  );
  /** @param {Flight[]} all */
  const rowsOf = (all) =>
    all.flatMap(({legs}) => legs).filter(({aircraft}) => fleet.has(aircraft));
  /** @param {Row} row */
  const slotOf = (row) =>
    isLive(row)
      ? [row.aircraft, row.pad, row.start, row.end].join()
      : undefined;
  const slots = new Map(
    rowsOf(seen).map((row) => [row.reservation, slotOf(row)]),
  );
  return rowsOf(flights).some(
    (row) =>
      row.state !== "released" && slots.get(row.reservation) !== slotOf(row),
  );
}

/**
 * The form or the list of flights names the day of a plan that has only one. Return a
 * function that removes that day from a remark.
 * @param {Offer} offer
 * @returns {(text: Child) => Child}
 */
function dayRemover({flights}) {
  const takeOffs = flights.map(({wish}) => wish.halves[0]),
    [first] = takeOffs;
  const {date, withoutDay} = clockOf(first?.port);
  const isOneDay =
    first && takeOffs.every(({start}) => date(start) === date(first.start));
  return (text) =>
    isOneDay && typeof text === "string" ? withoutDay(text, first.start) : text;
}

/**
 * @param {Offer} offer
 * @param {string} name
 * @param {string} mood
 * @param {Child[]} texts
 */
function textsShape(offer, name, mood, texts) {
  if (texts.length === 0) return null;
  const shorten = dayRemover(offer);
  return el(
    "ul",
    {key: name, class: classes(name, "message", mood)},
    texts.map((text) => el("li", {}, [text].flat().map(shorten))),
  );
}

/**
 * Describe the price, which stays in view with the button that signs. The warnings can
 * scroll away, so their count stays, too.
 * @param {Child} total
 * @param {number} count
 */
const footShape = (total, count) =>
  el(
    "div",
    {key: "sum", class: "sum", role: "status"},
    total,
    count > 0 &&
      el(
        "button",
        {
          class: "badge warn",
          onclick: ({currentTarget}) =>
            currentTarget.parentElement.previousElementSibling.scrollIntoView(),
        },
        say("Warnings: {0}", number(count)),
      ),
  );

/**
 * createTask(ask): its form calls ask() after each change. onOffer(effects): a new
 * plan can be signed. onSigned(): its job has begun.
 * @template {Task} Own
 * @param {Desk} desk
 * @param {(ask: () => void) => Own} createTask
 * @param {{jobs: Jobs, redraw: () => void, onOffer: (effects: Effect[][]) => void,
 *   onSigned: () => void}} options
 */
export function openReview(
  desk,
  createTask,
  {jobs, redraw, onOffer, onSigned},
) {
  const list = flightList(desk),
    signer = createSigner(desk, redraw),
    task = createTask(ask);
  /** @type {Shown} */
  let offer = emptyOffer();
  let turn = 0,
    isAsking = true,
    showsAll = false,
    language = settings.language; // of the notes

  async function ask() {
    if (signer.isBusy()) return;
    const own = ++turn;
    isAsking = true;
    language = settings.language;
    redraw();
    await wait(TYPING_MS);
    if (own !== turn) return;
    const found = await findOffer(task);
    if (own !== turn) return;
    [offer, isAsking] = [found, false];
    if (offer.effects) onOffer(offer.effects);
    redraw();
  }

  async function send() {
    const {request, ops, cost} = offer;
    const {results, refusal} = await tryOut(desk, offer);
    if (refusal) {
      offer = emptyOffer(say("Nothing was sent. {0}", refusal));
      return;
    }

    const confirmed = cost.map(({currency, fees}) => ({currency, price: fees}));
    if (hasRisen(confirmed, feesOf(results))) {
      offer = {...offer, cost: withFees(cost, feesOf(results))};
      throw failure("fee", () =>
        say("The fee has risen. Check the new fee, and confirm again."),
      );
    }

    if (jobs.current() && !(task.isRest && jobs.current().problem)) return;
    const batches = purposesOf(offer).map((purpose, i) => ({
      purpose,
      ops: ops[i],
      fees: feesOf([results[i]]),
    }));
    jobs.start(task.title, request, batches, confirmed);
    onSigned();
  }

  function offerShape() {
    const {request, ops, effects} = offer;
    if (!signer.isBusy() && jobs.current() && !task.isRest)
      return el(
        "p",
        {class: "message warn"},
        say("First finish or drop the change at the top of this page."),
      );
    if (!signer.isBusy() && !isAsking && isOutdated(offer, list.flights))
      return outdatedShape(say("Plan again"), ask);

    return [
      signer.shape(ops.flat(), {
        label: labelOf(offer),
        danger: request?.action === "cancel",
        isStale: isAsking,
        words: effectShape(effects, list),
        send,
      }),
      el(
        "details",
        {
          ontoggle() {
            showsAll = Boolean(this.open);
            redraw();
          },
        },
        el("summary", {class: "note"}, say("Details")),
        el("p", {}, say("Number of transactions: {0}.", ops.length)),
        showsAll && sentencesShape(ops.flat().map(openOperation)),
      ),
    ];
  }

  function remarksShape() {
    const {request, effects, risks} = offer,
      obstacles = obstacleTexts(desk, offer);
    /** @param {string} wanted */
    const riskTexts = (wanted) =>
      risks
        .filter(({mood}) => mood === wanted)
        .map(({leg, text, ports = []}) => [about(leg, text), callShape(ports)]);
    const isBooking =
      ["book", "import", "repeat", "rebook"].includes(request?.action) &&
      request.changes !== "apply";
    const [total, fee] =
      effects && request ? costShape(offer.cost, isBooking) : [];
    const dangers = riskTexts("bad");
    const warnings = [
      ...(offer.warnings ?? []),
      ...noteTexts(offer, "skipped"),
      ...riskTexts("warn"),
      ...noteTexts(offer, "warning"),
    ];
    const remarks = [
      fee,
      textsShape(offer, "obstacles", "bad", obstacles),
      obstacles.length > 0 &&
        el(
          "p",
          {},
          task.retry?.() ||
            el("button", {name: "plan", onclick: ask}, say("Plan again")),
        ),
      textsShape(offer, "risks", "bad", dangers),
      textsShape(offer, "warnings", "warn", warnings),
      task.remedy && offer.notes.map(task.remedy),
      obstacles.length === 0 &&
        textsShape(offer, "notes", "", noteTexts(offer, "remark")),
      isAsking &&
        !effects &&
        el("p", {class: "note"}, say("Asking for the price…")),
    ];
    return [
      el(
        "div",
        {
          key: "remarks",
          class: "stack remarks",
          role: "status",
          "aria-busy": isAsking,
        },
        remarks,
      ),
      footShape(
        total,
        effects ? dangers.length + warnings.length + (fee ? 1 : 0) : 0,
      ),
    ];
  }

  const shape = () => [
    el(
      "div",
      {key: "fields", class: "stack", inert: signer.isBusy()},
      task.fields(offer),
    ),
    remarksShape(),
    offer.effects && offerShape(),
  ];

  queueMicrotask(ask);
  return {
    task,
    shape,
    title: task.title,
    isBusy: signer.isBusy,
    effects: () => offer.effects ?? [],
    resume: () => language === settings.language || ask(),
    close: () => turn++,
  };
}
