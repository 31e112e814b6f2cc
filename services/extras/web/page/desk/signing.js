// Say in words what a key is about to sign, and sign it with one button.
//
// The words are made from the decoded bytes of the operations, not from the form
// that has produced them. An operation without words cannot be signed.
// They speak of flights, pads, times and money; ids go behind "Details".
import {detailsShape} from "../common/details.js";
import {classes, el} from "../common/dom.js";
import {groupBy} from "../common/lists.js";
import {signedName} from "../common/names.js";
import {N_, number, say, sayWord, settings} from "../common/words.js";
import {amount, clockOf, length} from "./local.js";
import {hex, openOperation, states} from "./wire.js";
/** @import {OperationFields, Operations} from "#messages" */
/** @import {State} from "#openapi" */
/** @import {Failure} from "../common/api.js" */
/** @import {Child} from "../common/dom.js" */
/** @import {Op} from "./codec.mjs" */
/** @import {Desk} from "./main.js" */
/** @import {Entry} from "./outbox.js" */
/** @import {EncodedOp, OpReceipt, Receipt} from "./wire.js" */

/**
 * A `detail` goes behind "Details". The `limits` of all operations are added up.
 * @typedef {string | {detail: string} | {limits: OperationFields}} Sentence
 */

/**
 * @typedef {{[Name in keyof Operations]?: (fields: Operations[Name], ops: Op[])
 *   => Sentence[]}} Describers
 */

/**
 * @typedef {object} SignOptions
 * @property {string} label
 * @property {number} [mode]
 * @property {string | null} [note]
 * @property {() => number} [now]
 * @property {number} [validMs]
 * @property {boolean} [isUrgent] it is tried also while the connection seems lost
 * @property {boolean} [isSeparate]
 * @property {(entry: Entry) => EncodedOp[] | null} [again] may answer the first
 *   outcome with operations that have the same words, which are then sent at once
 * @property {() => Promise<boolean>} [mayProceed] is asked after the click; false
 *   signs nothing
 * @property {Child} [words] shorter ones for many operations, made from their bytes
 * @property {() => Promise<void>} [send] signs them as several transactions
 * @property {() => void} [onSign]
 * @property {(entry: Entry) => void} [onSettled]
 * @property {boolean} [danger] the button is red, and works also while the
 *   connection seems lost: an emergency must be tried
 * @property {boolean} [isStale] the offer is about to be replaced, and cannot
 *   be signed
 */

/** @typedef {ReturnType<typeof createSigner>} Signer */

// ---- words for operations ----

/** @type {Map<string, (fields: OperationFields, ops: Op[]) => Sentence[]>} */
const describers = new Map();

/**
 * Add functions by the name of their operation. Each takes the decoded fields
 * and all operations of the transaction, and returns a list of sentences. The
 * first one is the title; false gives none.
 * @param {Describers} added
 */
export const addSentences = (added) =>
  Object.entries(added).forEach(([name, describe]) =>
    describers.set(
      name,
      /** @type {(fields: OperationFields) => Sentence[]} */ (describe),
    ),
  );

/**
 * Return for each currency the sum of the prices, and the highest price of an hour.
 * @param {OperationFields[]} all
 * @param {"" | "alternate_"} place
 */
const totalsOf = (all, place) =>
  [...groupBy(all, (one) => one[`${place}currency`])]
    .map(([currency, own]) => ({
      currency,
      price: own.reduce((sum, one) => sum + (one[`${place}price_max`] ?? 0), 0),
      hourly: Math.max(...own.map((one) => one[`${place}hourly_max`] ?? 0)),
    }))
    .filter(({price, hourly}) => price + hourly > 0);

/**
 * Return the sentences for the highest prices that operations have together.
 * @param {...OperationFields} all
 * @returns {string[]}
 */
export function limitSentences(...all) {
  const booked = totalsOf(all, ""),
    alternates = totalsOf(all, "alternate_");
  if (booked.length + alternates.length === 0)
    return [say("It is free of charge.")];

  const prices = booked.map(({price, currency}) => amount(price, currency));
  const notice = Math.max(...all.map((one) => one.notice_max ?? -1));
  return [
    say(
      "You pay at most {0}.",
      prices.join(" + ") || amount(0, all[0].currency),
    ),
    ...booked.map(
      ({hourly, currency}) =>
        hourly > 0 &&
        say(
          "If you stay longer, an hour costs at most {0}.",
          amount(hourly, currency),
        ),
    ),
    ...alternates.map(({price, hourly, currency}) =>
      say(
        "At the alternate, you pay at most {0}, and {1} for each extra hour.",
        amount(price, currency),
        amount(hourly, currency),
      ),
    ),
    notice > 0 &&
      say("Cancelling is free until {0} before the start.", length(notice)),
    notice === 0 && say("Cancelling is free until the start."),
  ].filter(Boolean);
}

/**
 * Name a reservation in view. That is for an operation which has nothing but the id,
 * while the words about its flight are only the server's.
 * @param {Uint8Array} reservation
 */
export const idText = (reservation) =>
  say("Reservation {0}.", hex(reservation).slice(0, 8));

/**
 * @param {Uint8Array} reservation
 * @returns {Sentence}
 */
export const idSentence = (reservation) => ({detail: idText(reservation)});

const RESERVATIONS = {
  0: N_("Use {0}, pad {1}: {2}"),
  1: N_("Take off at {0}, pad {1}: {2}"),
  2: N_("Land at {0}, pad {1}: {2}"),
};

addSentences({
  reserve: (op) => [
    sayWord(
      RESERVATIONS,
      op.movement,
      signedName(op.port),
      op.pad,
      clockOf(op.port).span(op.start, op.end),
    ),
    op.aircraft !== "" && say("Aircraft {0}.", op.aircraft),
    op.wait > 0 && say("If the pad is taken, you join the waiting list."),
    op.tier > 0 &&
      say(
        "Priority {0}: this booking displaces reservations of lower priority.",
        op.tier,
      ),
    op.alternate_port !== "" &&
      say(
        "Alternate: {0}, pad {1}.",
        signedName(op.alternate_port),
        op.alternate_pad,
      ),
    op.commitment.length > 0 && say("It has confidential details."),
    {limits: op},
    op.pair > 0 &&
      op.movement === 2 && {
        detail: say("You get take-off and landing, or neither."),
      },
  ],
});

/**
 * Return the sentences of an operation by their kind.
 * @param {Op} op
 * @param {Op[]} ops its transaction
 */
function wordsOf({name, fields}, ops) {
  const all = describers.get(name)?.(fields, ops).filter(Boolean) ?? [
    say(
      "The desk cannot display this operation, so it does not sign it. Use " +
        "perch-wallet.",
    ),
  ];
  const [title, ...texts] = all.filter((one) => typeof one === "string");
  const others = all.filter((one) => typeof one === "object");
  return {
    title,
    texts,
    details: others.flatMap((one) => ("detail" in one ? [one.detail] : [])),
    limits: others.flatMap((one) => ("limits" in one ? [one.limits] : [])),
  };
}

/** @param {string[]} texts */
const paragraph = (texts) =>
  texts.length > 0 &&
  el("p", {}, texts.join(settings.language === "ja" ? "" : " "));

/**
 * Describe decoded operations: a title for each, and once what they all share.
 * @param {Op[]} ops
 * @param {boolean} [hasDetails]
 * @returns {Child}
 */
export function sentencesShape(ops, hasDetails = true) {
  const all = ops.map((op) => wordsOf(op, ops));
  const limits = all.flatMap((one) => one.limits);
  const shared = (all[0]?.texts ?? []).filter((text) =>
    all.every(({texts}) => texts.includes(text)),
  );
  const details = all.flatMap((one) => [
    ...(limits.length > 1 ? one.limits : []).map((own) =>
      [one.title + ".", ...limitSentences(own)].join(" "),
    ),
    ...one.details,
  ]);

  return el(
    "div",
    {class: "sentences"},
    all.map(({title, texts}) =>
      el(
        "div",
        {},
        el("p", {}, title),
        paragraph(texts.filter((text) => !shared.includes(text))),
      ),
    ),
    paragraph([
      ...shared,
      ...(limits.length > 0 ? limitSentences(...limits) : []),
    ]),
    hasDetails &&
      details.length > 0 &&
      detailsShape(
        "words " + all[0].title,
        [...new Set(details)].map((text) => el("p", {}, text)),
      ),
  );
}

// ---- words for outcomes ----

/** @type {Record<string, string>} */
const ERRORS = {
  unreachable: N_("The server does not answer."),
  insecure: N_(
    "A browser keeps keys only for a page with https, or on localhost. " +
      "Open the desk at such an address.",
  ),
  old_browser: N_("This browser cannot sign with Ed25519. Update it."),
  storage: N_(
    "The browser stores nothing for this page. Allow site data, or leave " +
      "the private window.",
  ),
  key_file: N_(
    "This is not a Perch key file, or it is damaged. Choose a file made " +
      "by perch-wallet key new.",
  ),
  passphrase: N_(
    "This key file has a passphrase, so the desk cannot import it. Make a " +
      "key here instead, and ask the authority to replace your old key " +
      "with it.",
  ),
  expired: N_(
    "Your request has arrived too late. Check the clock of this device.",
  ),
  unproved: N_("The answer has no valid proof, so the desk rejects it."),
  no_verifier: N_(
    "The desk cannot verify anything, because a module is missing. Ask " +
      "your administrator to build it with run/verifier.sh.",
  ),
  reset: N_(
    "The network was reset, according to an unverified report. The desk " +
      "verifies nothing until you confirm the reset under Keys.",
  ),
  members_file: N_(
    "This is not the file GENESIS.members of this network, or it is " +
      "damaged. Ask the authority for it.",
  ),
  sign_in: N_(
    "This network is closed to non-members. No key in this browser is " +
      "enrolled, or your company is suspended. Ask your company's manager, " +
      "or the authority.",
  ),
  not_final: N_("The answer is not final yet."),
};

// The server and the modules explain these in English only, with their values.
/** @type {Record<string, string>} */
const ENGLISH_ERRORS = {
  busy: N_("The server is busy. Try again in a moment."),
  full: N_("The server is busy. Try again in a moment."),
  behind: N_("The server is behind the network. Try again in a moment."),
  not_found: N_("The server does not have the requested data."),
  too_large: N_("The data is too large for the server."),
  role: N_("This key may not do this."),
  network: N_("The server now belongs to another network. Reload the page."),
};

/**
 * Return the sentence for an error of api.js, keys.js or outbox.js.
 * @param {Failure} failure
 * @returns {string}
 */
export function errorText({code, message, isTranslated}) {
  if (isTranslated) return message;
  const word = message?.includes("run/verifier.sh") ? "no_verifier" : code;
  if (Object.hasOwn(ERRORS, word)) return say(ERRORS[word]);
  return settings.language !== "en" && Object.hasOwn(ENGLISH_ERRORS, word)
    ? say(ENGLISH_ERRORS[word])
    : message;
}

/**
 * Return the word that says why a transaction was refused.
 * @param {Receipt} receipt
 * @returns {string}
 */
export const causeOf = (receipt) =>
  [receipt, ...receipt.ops].find(
    ({code}) => code !== "granted" && code !== "rolled_back",
  )?.code;

/**
 * Return the cause and the fix of a receipt's refusal.
 * @param {Desk} desk
 * @param {{name: string, fields: object}[]} ops
 * @param {Receipt} receipt
 * @returns {string}
 */
export function causeText(desk, ops, receipt) {
  const code = causeOf(receipt),
    at = receipt.ops.findIndex((op) => op.code === code);
  return desk.refusal(code, ops[at], receipt.ops[at]?.details);
}

/**
 * True if an operation of a receipt has made a reservation with this state.
 * @param {OpReceipt} receipt
 * @param {State} state
 * @returns {boolean}
 */
export const hasState = ({details}, state) => states[details?.state] === state;

/**
 * True if the receipt of a granted `close_pad` shows that it has handled all. Those
 * that an operation without any effect has left must stay.
 * @param {OpReceipt} receipt
 * @returns {boolean}
 */
export const isWholeClosure = ({details: {ended, diverted, left}}) =>
  left === 0 || ended + diverted === 0;

const UNDECIDED = {
  sending: N_("Sent. The answer has not come yet."),
  lapsed: N_(
    "Your request has expired, and seems to have had no effect, but this " +
      "is unverified. Check the outcome before you sign again.",
  ),
};

/**
 * @param {Entry} entry
 * @param {Desk} desk
 * @returns {string}
 */
export function outcomeText({state, problem, ops, receipt}, desk) {
  if (state === "waiting")
    return say(
      "The outcome is not known yet. The desk sends your request again; it " +
        "takes effect only once. {0}",
      errorText(problem),
    );
  if (state === "refused" && receipt.ops.some(({code}) => code === "granted")) {
    return ops
      .map((op, i) =>
        receipt.ops[i].code === "granted"
          ? say("{0}: granted.", wordsOf(op, ops).title)
          : say(
              "{0}: refused ({1}).",
              wordsOf(op, ops).title,
              desk.refusal(receipt.ops[i].code, op, receipt.ops[i].details),
            ),
      )
      .join(" ");
  }
  if (state === "refused")
    return say("Refused: {0}", causeText(desk, ops, receipt));
  if (state !== "granted") return sayWord(UNDECIDED, state);
  if (ops[0].name === "close_pad" && !receipt.ops.every(isWholeClosure))
    return say(
      "Only a part of this closure is confirmed. Check whether it has finished.",
    );

  const made = receipt.ops.filter((_, i) => ops[i].name === "reserve");
  /** @param {State} wanted */
  const areAll = (wanted) =>
    made.length > 0 && made.every((op) => hasState(op, wanted));
  return areAll("confirmed")
    ? say("Reserved.")
    : areAll("held")
      ? say("Held. Confirm it in time, or it expires.")
      : say("Granted.");
}

/**
 * Describe the details of an outcome: its transaction, and the block that proves it.
 * @param {Entry} entry
 * @returns {Child}
 */
export const proofShape = ({id, state, height}) =>
  detailsShape(
    "transaction " + id,
    (state === "granted" || state === "refused") &&
      el("p", {}, say("This browser has verified block {0}.", number(height))),
    el("p", {}, say("Transaction"), " ", id),
  );

// ---- the button ----

/**
 * Describe what a form shows in place of its button, once the ledger differs from
 * what the form was opened with.
 * @param {string} label of the button that lets the user go on
 * @param {() => void} onclick
 * @param {Child} [present] what the ledger has now
 * @returns {Child}
 */
export const outdatedShape = (label, onclick, present) =>
  el(
    "div",
    {key: "outdated", class: "outdated message warn stack", role: "alert"},
    el(
      "p",
      {},
      say(
        "The data has been changed since you opened the form, perhaps by " +
          "a colleague. Your form could undo that change.",
      ),
    ),
    present,
    el("p", {}, el("button", {type: "button", onclick}, label)),
  );

/** @param {HTMLElement} button */
const wordsAbove = (button) => button.previousSibling.textContent;

/**
 * redraw(): the view draws itself again. Return
 *   shape(ops, options): the words and the button, for the view's drawing
 *   isBusy(): a transaction of this signer is not settled yet
 * @param {Desk} desk
 * @param {() => void} redraw
 */
export function createSigner(desk, redraw) {
  /** @type {EncodedOp[] | null} */
  let signed = null; // the operations that are on their way
  /** @type {string | null} */
  let pressed = null; // the words at the beginning of a click

  /**
   * A press on the button leaves a field, and its new value can bring another
   * offer before the release. Such a click signs nothing.
   * @param {{currentTarget: HTMLElement, detail: number}} event
   */
  function hasChanged({currentTarget, detail}) {
    const before = pressed;
    pressed = null;
    return (
      detail > 0 && before !== null && before !== wordsAbove(currentTarget)
    );
  }

  /**
   * @param {EncodedOp[]} ops
   * @param {SignOptions} options
   */
  async function sign(ops, options) {
    const {mode, note, now, validMs, isUrgent, isSeparate} = options,
      {mayProceed, send, again, onSign, onSettled} = options;
    const address = location.hash;
    /** @param {EncodedOp[]} sent */
    const deliver = (sent) =>
      desk.outbox.send(desk.party.key, sent, {
        mode,
        note,
        validMs,
        isUrgent,
        isSeparate,
        now: now?.(),
      });
    let entry = null;
    signed = ops;
    onSign?.();
    redraw();
    try {
      if (send) await send();
      else if (!mayProceed || (await mayProceed())) entry = await deliver(ops);

      const repeated = entry && again?.(entry);
      if (repeated) {
        desk.pending.settle(entry, true);
        entry = await deliver(repeated);
      }
    } catch (error) {
      desk.notify(() => say("Nothing was sent. {0}", errorText(error)), "bad");
    }

    signed = null;
    if (entry) onSettled?.(entry);
    redraw();
    // The user may have gone to another view. Then the frame shows the outcome.
    if (entry) desk.pending.settle(entry, address === location.hash);
  }

  /**
   * SendOptions of outbox.js explains the options that it has, too.
   * @param {EncodedOp[]} offered
   * @param {SignOptions} options
   */
  function shape(offered, options) {
    const ops = signed ?? offered;
    const opened = ops.map(openOperation);
    const isPossible =
      !signed &&
      !options.isStale &&
      (desk.isOnline || options.danger || options.isUrgent) &&
      opened.length > 0 &&
      opened.every(({name}) => describers.has(name));

    // The answer can come between the clicks of a double click, or while a key
    // repeats. The button may mean something else by then.
    return el(
      "div",
      {key: "signing", class: "signing"},
      el("p", {class: "note"}, say("You sign this")),
      options.words ?? sentencesShape(opened),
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
        signed ? say("Waiting for the answer…") : options.label,
      ),
    );
  }

  return {shape, isBusy: () => signed !== null};
}
