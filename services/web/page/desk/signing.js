// Say in words what a key is about to sign, and sign it with one button.
//
// The words are made from the decoded bytes of the operations, not from the form
// that has produced them. An operation without words cannot be signed.
import {classes, el} from "../common/dom.js";
import {number, say} from "../common/words.js";
import {amount, clockOf, length} from "./local.js";
import {openOperation, states} from "./wire.js";

// ---- words for operations ----

const describers = new Map();

// Add functions by the name of their operation. Each takes the decoded fields
// and all operations of the transaction, and returns a list of sentences. The
// first one is the title; false gives none.
export const addSentences = (added) =>
  Object.entries(added).forEach(([name, describe]) =>
    describers.set(name, describe),
  );

// Return the sentences for the highest prices that an operation has.
export function limitSentences(fields) {
  const {
    price_max: price = 0,
    hourly_max: hourly = 0,
    notice_max: notice,
    alternate_price_max: otherPrice = 0,
    alternate_hourly_max: otherHourly = 0,
    currency,
    alternate_currency: otherCurrency,
  } = fields;
  if (price + hourly + otherPrice + otherHourly === 0)
    return [say("sign_free")];

  return [
    say("sign_price", amount(price, currency)),
    hourly > 0 && say("sign_hourly", amount(hourly, currency)),
    otherPrice + otherHourly > 0 &&
      say(
        "sign_alternate_price",
        amount(otherPrice, otherCurrency),
        amount(otherHourly, otherCurrency),
      ),
    notice > 0 && say("sign_notice", length(notice)),
    notice === 0 && say("sign_no_notice"),
  ].filter(Boolean);
}

addSentences({
  reserve: (op) => [
    say(
      "sign_reserve_" + op.movement,
      op.port,
      op.pad,
      clockOf(op.port).span(op.start, op.end),
    ),
    op.aircraft !== "" && say("sign_aircraft", op.aircraft),
    op.wait > 0 && say("sign_wait"),
    op.tier > 0 && say("sign_tier", op.tier),
    op.alternate_port !== "" &&
      say("sign_alternate", op.alternate_port, op.alternate_pad),
    op.commitment.length > 0 && say("sign_details"),
    ...limitSentences(op),
    op.pair > 0 && op.movement === 2 && say("sign_pair"),
  ],
});

// Describe decoded operations: a list of {name, fields}.
export const sentencesShape = (ops) =>
  el(
    "div",
    {class: "sentences"},
    ops.map(({name, fields}) => {
      const [title, ...rest] = describers
        .get(name)?.(fields, ops)
        .filter(Boolean) ?? [say("sign_unknown")];
      return el(
        "div",
        {},
        el("p", {}, title),
        rest.length > 0 && el("p", {}, rest.join(" ")),
      );
    }),
  );

// ---- words for outcomes ----

// Return the sentence for an error of api.js, keys.js or outbox.js.
export function errorText({code, message}) {
  const word =
    "error_" + (message?.includes("run/verifier.sh") ? "no_verifier" : code);
  return say(word) === word ? message : say(word);
}

// Return the word that says why a transaction was refused.
export const causeOf = (receipt) =>
  [receipt, ...receipt.ops].find(
    ({code}) => code !== "granted" && code !== "rolled_back",
  )?.code;

// True if an operation of a receipt has made a reservation with this state.
export const hasState = ({details}, state) => states[details?.state] === state;

const CLOSED_AT_ONCE = 256; // reservations that one `close_pad` handles

// True if the details of a granted `close_pad` show that it has handled all.
export const isWholeClosure = ({ended, diverted, left}) =>
  left === 0 || ended + diverted + left <= CLOSED_AT_ONCE;

export function outcomeText({state, problem, ops, receipt, height}, desk) {
  if (state === "waiting") return say("outcome_waiting", errorText(problem));
  if (state === "refused" && receipt.ops.some(({code}) => code === "granted")) {
    return ops
      .map(({name, fields}, i) =>
        say(
          receipt.ops[i].code === "granted"
            ? "outcome_part_granted"
            : "outcome_part_refused",
          describers.get(name)?.(fields, ops)[0] ?? name,
          desk.refusal(receipt.ops[i].code),
        ),
      )
      .join(" ");
  }
  if (state === "refused")
    return say("outcome_refused", desk.refusal(causeOf(receipt)));
  if (state !== "granted") return say("outcome_" + state);
  if (ops[0].name === "close_pad" && !isWholeClosure(receipt.ops[0].details))
    return say("port_outcome_half", number(height));

  const made = receipt.ops.filter((_, i) => ops[i].name === "reserve");
  const areAll = (wanted) =>
    made.length > 0 && made.every((op) => hasState(op, wanted));
  return say(
    areAll("confirmed")
      ? "outcome_reserved"
      : areAll("held")
        ? "outcome_held"
        : "outcome_granted",
    number(height),
  );
}

// ---- the button ----

const wordsAbove = (button) => button.previousSibling.textContent;

// redraw(): the view draws itself again. Return
//   shape(ops, options): the words and the button, for the view's drawing
//   isBusy(): a transaction of this signer is not settled yet
export function createSigner(desk, redraw) {
  let signed = null; // the operations that are on their way
  let pressed = null; // the words at the beginning of a click

  // A press on the button leaves a field, and its new value can bring another offer
  // before the release. Such a click signs nothing.
  function hasChanged({currentTarget, detail}) {
    const before = pressed;
    pressed = null;
    return (
      detail > 0 && before !== null && before !== wordsAbove(currentTarget)
    );
  }

  async function sign(
    ops,
    {mode, note, now, validMs, isUrgent, onSign, onSettled},
  ) {
    const address = location.hash;
    let entry = null;
    signed = ops;
    onSign?.();
    redraw();
    try {
      entry = await desk.outbox.send(desk.party.key, ops, {
        mode,
        note,
        validMs,
        isUrgent,
        now: now?.(),
      });
    } catch (error) {
      desk.notify(say("sign_unsent", errorText(error)), "bad");
    }

    signed = null;
    if (entry) onSettled?.(entry);
    redraw();
    // The user may have gone to another view. Then the frame shows the outcome.
    if (entry) desk.pending.settle(entry, address === location.hash);
  }

  // options: {mode, note, now(), validMs, isUrgent, label, onSign(), onSettled(entry),
  // danger, isStale}; outbox.js explains the first five. A dangerous button is
  // red, and works also while the connection seems lost: an emergency must be
  // tried. A stale offer is about to be replaced, and cannot be signed.
  function shape(offered, options) {
    const ops = signed ?? offered;
    const opened = ops.map(openOperation);
    const isPossible =
      !signed &&
      !options.isStale &&
      (desk.isOnline || options.danger) &&
      opened.length > 0 &&
      opened.every(({name}) => describers.has(name));

    // The answer can come between the clicks of a double click, or while a key
    // repeats. The button may mean something else by then.
    return el(
      "div",
      {key: "signing", class: "signing"},
      el("p", {class: "note"}, say("sign_title")),
      sentencesShape(opened),
      el(
        "button",
        {
          type: "button",
          "aria-disabled": !isPossible,
          class: classes("sign", options.danger ? "danger" : "primary"),
          onkeydown: (event) => !(event.repeat && event.key === "Enter"),
          onpointerdown({currentTarget}) {
            pressed = options.isUrgent ? null : wordsAbove(currentTarget);
          },
          onclick(event) {
            if (
              !hasChanged(event) &&
              isPossible &&
              !signed &&
              event.detail <= 1
            )
              sign(ops, options);
          },
        },
        signed ? say("sign_busy") : options.label,
      ),
    );
  }

  return {shape, isBusy: () => signed !== null};
}
