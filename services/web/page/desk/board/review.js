// A task's form, the whole effect and price of its plan, and the one button that
// confirms it. A dry run of all transactions finds the prices, and another one follows
// the click. So nothing is sent unless the ledger would grant everything.
import {wait} from "../../common/api.js";
import {classes, el} from "../../common/dom.js";
import {number, say} from "../../common/words.js";
import {detailTexts} from "../book_outcome.js";
import {obstacleOf} from "../book_plan.js";
import {
  agreedOps,
  feesOf,
  hasRisen,
  simulateSeries,
  unlimitedOps,
} from "../dry_run.js";
import {flightList, isLive} from "../flight_list.js";
import {HOUR} from "../local.js";
import {
  createSigner,
  errorText,
  outdatedShape,
  sentencesShape,
} from "../signing.js";
import {openOperation} from "../wire.js";
import {effectShape, effectsOf, sumText} from "./effect.js";
import {about, emptyPlan} from "./plan.js";
/** @import {Child} from "../../common/dom.js" */
/** @import {Price} from "../dry_run.js" */
/** @import {Flight, Row} from "../flight_list.js" */
/** @import {Desk} from "../main.js" */
/** @import {EncodedOp} from "../wire.js" */
/** @import {Effect} from "./effect.js" */
/** @import {Jobs} from "./job.js" */
/** @import {Plan} from "./plan.js" */

/**
 * @typedef {object} Task
 * @property {() => string} title
 * @property {() => string} label of the button
 * @property {(plan: Plan) => Child} fields
 * @property {() => Promise<Plan>} plan
 * @property {boolean} [isRest] it takes the place of a job that has stopped
 */

/**
 * @typedef {Plan & {ops?: EncodedOp[][], effects?: Effect[][], fees?: Price[],
 *   seen?: Flight[]}} Offer
 */

const TYPING_MS = 150;
const LISTED_MAX = 3; // more texts get a box that scrolls

/**
 * Return the pad-hours that a plan adds to the operator's use of its quota.
 * @param {Plan["batches"]} batches
 */
function addedHours(batches) {
  /** @param {{start: number, end: number}} slot */
  const hours = ({start, end}) => Math.ceil((end - start) / HOUR);
  return batches
    .flatMap(({steps}) => steps.filter(({leg}) => leg))
    .map(
      ({name, leg, fields: {start = leg.start, end = leg.end}}) =>
        hours({start, end}) - (name === "reserve" ? 0 : hours(leg)),
    );
}

/**
 * Try all transactions. Return their results, and the words for a refusal.
 * @param {Desk} desk
 * @param {Plan} plan
 * @param {EncodedOp[][]} ops
 */
async function tryOut(desk, {batches}, ops) {
  const results = await simulateSeries(desk, ops);
  const receipt = results.at(-1)?.receipt;
  const obstacle = receipt && obstacleOf(batches[results.length - 1], receipt);
  if (!obstacle && results.length === ops.length) return {results};
  if (!obstacle || (receipt.code === "full" && results.length > 1))
    return {
      refusal: say(
        "These are too many flights for one confirmation. Take fewer days or aircraft at a time.",
      ),
    };

  const {code, leg, details} = obstacle;
  if (details?.type === "quota") {
    const at = batches
      .flatMap(({steps}) => steps.filter((step) => step.leg))
      .findIndex((step) => step.leg === leg);
    let {used} = details;
    const needed = Math.max(
      ...addedHours(batches)
        .slice(at)
        .map((more) => (used += more)),
    );
    return {
      refusal: say(
        "This needs a quota of {0} pad-hours, and {1} has {2}. Each slot counts " +
          "at least one. Book fewer flights, or ask the network's authority to " +
          "raise the quota.",
        number(needed),
        desk.party.name,
        number(details.quota),
      ),
    };
  }
  const text = details
    ? detailTexts(obstacle, desk).join(" ")
    : desk.refusal(code, obstacle.step);
  return {refusal: leg ? about(leg, text) : text};
}

/**
 * @param {Desk} desk
 * @param {Task} task
 * @returns {Promise<Offer>}
 */
async function findOffer(desk, task) {
  const list = flightList(desk),
    seen = await list.loaded(),
    plan = await task.plan();
  if (plan.obstacles.length > 0 || plan.batches.length === 0) return plan;

  const tried = plan.batches.map(({steps}) => unlimitedOps(steps));
  const {results, refusal} = await tryOut(desk, plan, tried);
  if (refusal) return {...plan, obstacles: [refusal]};
  const ops = plan.batches.map(({steps}, i) => agreedOps(steps, results[i]));
  const effects = effectsOf(ops.flat().map(openOperation), list);
  return {...plan, ops, effects, seen, fees: feesOf(results)};
}

/**
 * True if a leg of the offer's aircraft was added, moved or lost since the offer.
 * @param {Offer} offer
 * @param {Flight[]} flights
 */
function isOutdated({effects, seen}, flights) {
  const fleet = new Set(effects.map(([{aircraft}]) => aircraft));
  /** @param {Flight[]} all */
  const rowsOf = (all) =>
    all.flatMap(({legs}) => legs).filter(({aircraft}) => fleet.has(aircraft));
  /** @param {Row} row */
  const slotOf = (row) =>
    isLive(row) ? [row.pad, row.start, row.end].join() : undefined;
  const slots = new Map(
    rowsOf(seen).map((row) => [row.reservation, slotOf(row)]),
  );
  return rowsOf(flights).some(
    (row) =>
      row.state !== "released" && slots.get(row.reservation) !== slotOf(row),
  );
}

/**
 * @param {string} name
 * @param {string} mood
 * @param {string[]} texts
 */
const textsShape = (name, mood, texts) =>
  texts.length > 0 &&
  el(
    "ul",
    {
      key: name,
      class: classes(
        name,
        "message",
        mood,
        texts.length > LISTED_MAX && "long",
      ),
      tabindex: texts.length > LISTED_MAX ? 0 : null,
    },
    texts.map((text) => el("li", {}, text)),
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
  /** @type {Offer} */
  let offer = emptyPlan();
  let turn = 0,
    isAsking = true,
    showsAll = false;

  async function ask() {
    if (signer.isBusy()) return;
    const own = ++turn;
    isAsking = true;
    redraw();
    await wait(TYPING_MS);
    if (own !== turn) return;
    const found = await findOffer(desk, task).catch((error) => ({
      ...emptyPlan(),
      obstacles: [errorText(error)],
    }));
    if (own !== turn) return;
    [offer, isAsking] = [found, false];
    if (offer.effects) onOffer(offer.effects);
    redraw();
  }

  async function send() {
    const {batches, ops} = offer;
    const {results, refusal} = await tryOut(desk, offer, ops);
    if (refusal) {
      offer = {
        ...offer,
        ops: null,
        effects: null,
        obstacles: [say("Nothing was sent. {0}", refusal)],
      };
      return;
    }
    if (hasRisen(offer.fees, feesOf(results))) {
      offer = {...offer, fees: feesOf(results)};
      throw new Error(say("The fee has risen. Read it, and confirm again."));
    }
    if (jobs.current() && !(task.isRest && jobs.current().problem)) return;
    jobs.start(
      task.title(),
      batches.map(({purpose}, i) => ({
        purpose,
        ops: ops[i],
        fees: feesOf([results[i]]),
      })),
      offer.fees,
    );
    onSigned();
  }

  function offerShape() {
    const {ops, effects} = offer,
      fees = sumText(offer.fees);
    if (!signer.isBusy() && jobs.current() && !task.isRest)
      return el(
        "p",
        {class: "message warn"},
        say("First finish or drop the change at the top of this page."),
      );
    if (!signer.isBusy() && !isAsking && isOutdated(offer, list.flights))
      return outdatedShape(say("Plan again"), ask);

    const replaced = sumText(
      effects.flat().map((one) => one.replaces && one.old.terms),
    );
    return [
      fees &&
        el(
          "p",
          {key: "fee", class: "fee message warn"},
          say(
            "It is too late to give the old time back for free. According to the " +
              "server, you also pay {0} for it.",
            fees,
          ),
        ),
      replaced &&
        el(
          "p",
          {key: "replaced", class: "note"},
          say(
            "According to the server, the price below replaces the present price " +
              "of {0}.",
            replaced,
          ),
        ),
      signer.shape(ops.flat(), {
        label: task.label(),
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
        el(
          "summary",
          {class: "note"},
          say("All operations (transactions: {0})", ops.length),
        ),
        showsAll && sentencesShape(ops.flat().map(openOperation)),
      ),
    ];
  }

  const shape = () => [
    el(
      "div",
      {key: "fields", class: "stack", inert: signer.isBusy()},
      task.fields(offer),
    ),
    el(
      "div",
      {
        key: "remarks",
        class: "stack remarks",
        role: "status",
        "aria-busy": isAsking,
      },
      textsShape("obstacles", "bad", offer.obstacles),
      offer.obstacles.length > 0 &&
        el(
          "p",
          {},
          el("button", {name: "plan", onclick: ask}, say("Plan again")),
        ),
      textsShape("warnings", "warn", offer.warnings),
      isAsking &&
        !offer.ops &&
        el("p", {class: "note"}, say("Asking for the price…")),
    ),
    offer.ops && offerShape(),
  ];

  queueMicrotask(ask);
  return {
    task,
    shape,
    title: task.title,
    isBusy: signer.isBusy,
    effects: () => offer.effects ?? [],
    close: () => turn++,
  };
}
