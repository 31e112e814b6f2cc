// The offer for a wish: its price, what is in its way, the button that signs it,
// and its outcome.
//
// An offer never gets dearer or moves to another pad while the user reads it. If
// the ledger changes, the obstacle appears beside it, with a button for the next.
import {classes, el} from "../common/dom.js";
import {say, settings} from "../common/words.js";
import {bookedShape, obstacleShape} from "./book_outcome.js";
import {avoid, check, itineraryOf, plan} from "./book_plan.js";
import {callShape} from "./call.js";
import {clockOf} from "./local.js";
import {refusalOf} from "./plan/ask.js";
import {
  costShape,
  freePadShape,
  noteCallShape,
  noteText,
} from "./plan/words.js";
import {
  createSigner,
  errorText,
  limitSentences,
  outcomeText,
} from "./signing.js";
import {openOperation} from "./wire.js";
/** @import {PlanNote} from "#openapi" */
/** @import {Failure} from "../common/api.js" */
/** @import {Booking, Obstacle, Wish} from "./book_plan.js" */
/** @import {Desk} from "./main.js" */
/** @import {Entry} from "./outbox.js" */

/**
 * The state of the offer's card.
 * @typedef {object} Shown
 * @property {Booking | null} [offer]
 * @property {Obstacle | null} [obstacle]
 * @property {Booking | null} [next] the offer that avoids an obstacle which has
 *   come later
 * @property {Entry} [booked]
 * @property {Booking} [signed] the offer that is booked
 * @property {Entry} [lapsed]
 * @property {Failure} [error]
 * @property {string} [itinerary]
 */

const LATE_MS = 5000; // the soonest offer is renewed so long before it is too late

/** @param {Booking} offer */
const limitsOf = ({ops: [ops]}) =>
  String(ops.map((op) => limitSentences(openOperation(op).fields)));

/**
 * The view itself says that an offer is later than wished, or too fast. A closure is
 * named once: here, unless the obstacle does.
 * @param {Booking} offer
 * @param {Obstacle} [obstacle]
 */
const notesShape = ({notes, risks}, obstacle) => [
  notes
    .filter(
      ({word, closed_until}) =>
        word !== "later" || (closed_until && obstacle?.code !== "pad_closed"),
    )
    .map((note) =>
      el(
        "p",
        {class: note.level === "remark" ? "note" : "message warn"},
        noteText(note),
        noteCallShape(note),
      ),
    ),
  risks
    .filter(({word}) => word !== "speed")
    .map(({mood, text, ports = []}) =>
      el("p", {class: classes("message", mood)}, text, callShape(ports)),
    ),
];

/**
 * loadWish(): a promise of the user's wish, or of null if it is not complete.
 * redraw(): the view draws itself again. onBooked(): the outcome is drawn.
 * again(): the user wants to book once more. moveStop(note): the user wants
 * the free pad of that note. Return
 *   ask(): find an offer for the wish
 *   watch(): look whether the offer still holds
 *   resume(): replace an offer whose time has passed while nobody watched it
 *   legs(): those of the offer or of the booking, or none
 *   shape(), isBusy()
 * @param {Desk} desk
 * @param {{loadWish: () => Promise<Wish | null>, redraw: () => void, onBooked:
 *   () => void, again: () => void, moveStop: (note: PlanNote) =>
 *   void}} options
 */
export function createOffer(
  desk,
  {loadWish, redraw, onBooked, again, moveStop},
) {
  const signer = createSigner(desk, redraw);
  /** @type {Wish | null} */
  let wish = null;
  /** @type {Shown} */
  let shown = {};
  let turn = 0; // an answer for an earlier turn is dropped
  let isAsking = false,
    isWatching = false,
    language = settings.language;

  /** @param {() => Promise<Shown>} find */
  async function replace(find) {
    const own = ++turn;
    isAsking = true;
    language = settings.language;
    redraw();
    const found = await find().catch((error) => ({error}));
    if (own !== turn) return;
    shown = found;
    isAsking = false;
    redraw();
  }

  const ask = () =>
    replace(async () => {
      const own = turn,
        wanted = await loadWish();
      if (own === turn) wish = wanted;
      return wanted
        ? {itinerary: itineraryOf(desk, wanted), ...(await plan(desk, wanted))}
        : {};
    });

  /** @param {Booking} offer */
  const isTooLate = ({legs}) =>
    wish.start === null &&
    legs.some(
      ({start}, i) => start < Date.now() + wish.stops[i].port.lead + LATE_MS,
    );

  function resume() {
    const isLate = !isAsking && shown.offer && isTooLate(shown.offer);
    // The notes come from the server in one language.
    const isForeign =
      language !== settings.language && !shown.booked && !shown.lapsed;
    if (!signer.isBusy() && (isLate || isForeign)) ask();
  }

  /**
   * Return what to show after a look at the present state.
   * @returns {Promise<Shown>}
   */
  async function review() {
    const {offer} = shown;
    const isLate = isTooLate(offer);
    const obstacle = isLate
      ? {code: "past"}
      : ((await check(desk, offer)) ??
        (offer.itinerary === itineraryOf(desk, wish)
          ? null
          : {code: "itinerary"}));
    if (!obstacle) return "next" in shown ? {offer} : shown;

    const next = await avoid(desk, wish, offer.legs[0].start, obstacle);
    if (
      obstacle.code === "itinerary" &&
      JSON.stringify(next?.ops) === JSON.stringify(offer.ops)
    )
      return {offer: next};
    if (isLate && next && limitsOf(next) === limitsOf(offer))
      return {offer: next};

    // A proved refusal stays in view while dry runs only repeat it.
    const proved = {...obstacle, height: shown.obstacle?.height};
    const isSame = JSON.stringify(proved) === JSON.stringify(shown.obstacle);
    return {offer, obstacle: isSame ? proved : obstacle, next};
  }

  async function watch() {
    if (isAsking || isWatching || signer.isBusy()) return;
    if (
      shown.error ||
      (shown.offer === null &&
        "itinerary" in shown &&
        shown.itinerary !== itineraryOf(desk, wish))
    )
      ask();
    if (!shown.offer) return;

    const [own, before] = [turn, shown];
    isWatching = true;
    const found = await review().catch(() => before);
    isWatching = false;
    if (own === turn && shown === before && !signer.isBusy()) {
      shown = found;
      redraw();
    }
  }

  /**
   * @param {Booking} offer
   * @param {Entry} entry
   */
  function settle(offer, entry) {
    if (entry.state === "refused") {
      const obstacle = {
        ...refusalOf(desk, offer.ops[0], entry.receipt),
        height: entry.height,
      };
      shown = {offer, obstacle};
      replace(async () => ({
        obstacle,
        offer: await avoid(desk, wish, offer.legs[0].start, obstacle).catch(
          /** @returns {null} */ () => null,
        ),
      }));
      return;
    }

    turn++;
    isAsking = false;
    shown =
      entry.state === "granted"
        ? {booked: entry, signed: offer}
        : {lapsed: entry};
    redraw();
    if (shown.booked) onBooked();
  }

  /** @param {Shown} shown */
  function nextShape({next, obstacle}) {
    const {port, start} = next.legs[0];
    return el(
      "button",
      {
        id: "next",
        onclick({currentTarget}) {
          const card = currentTarget.closest("section");
          shown = {offer: next};
          redraw();
          card.querySelector(".sign").focus();
        },
      },
      obstacle.code === "price"
        ? say("Take the new price")
        : say(
            "Take the next free slot: {0}, pad {1}",
            clockOf(port).time(start),
            next.legs.map(({pad}) => pad).join(" → "),
          ),
    );
  }

  /** @param {Shown} shown */
  function offerShape({offer, obstacle, next}) {
    const label =
      !obstacle || next !== undefined
        ? say("Sign and book")
        : obstacle.code === "price"
          ? say("Sign and book at this price")
          : say("Sign and book this next free time");
    return [
      costShape(offer.cost, true),
      notesShape(offer, obstacle),
      signer.shape(offer.ops[0], {
        label,
        isStale: isAsking || obstacle?.code === "itinerary",
        onSettled: (entry) => settle(offer, entry),
      }),
    ];
  }

  /** @param {Shown} shown */
  function statusShape({offer, obstacle, next, lapsed, error}) {
    if (lapsed)
      return el(
        "div",
        {class: "message warn stack"},
        el("p", {}, outcomeText(lapsed, desk)),
        el("button", {onclick: again}, say("Book another")),
      );
    if (error) return el("p", {class: "message bad"}, errorText(error));
    if (obstacle)
      return obstacleShape(obstacle, desk, [
        freePadShape(obstacle.notes ?? [], moveStop),
        next && nextShape(shown),
      ]);
    return (
      !offer &&
      el(
        "p",
        {class: "empty"},
        isAsking
          ? say("Looking for a free time…")
          : wish
            ? say(
                "The search has found no free time. Try another day or pad, or a " +
                  "shorter slot.",
              )
            : say("Choose the ports and an aircraft."),
      )
    );
  }

  const shape = () =>
    shown.booked
      ? bookedShape(shown.booked, shown.signed.seen, desk, again)
      : [
          el("div", {key: "status", role: "status"}, statusShape(shown)),
          shown.offer && offerShape(shown),
        ];

  return {
    ask,
    watch,
    resume,
    shape,
    legs: () => (shown.offer ?? shown.signed)?.legs ?? [],
    isBusy: signer.isBusy,
  };
}
