// Closures of one pad or of a whole port: the rounds in which the ledger handles
// them, and the pads that were closed together. Nothing here has a DOM.
import {groupBy} from "../../common/lists.js";
import {number, say} from "../../common/words.js";
import {isWholeClosure} from "../signing.js";
import {FOR_EVER, periodText, whereText} from "./sentences.js";
/** @import {OperationFields} from "#messages" */
/** @import {Pad} from "#openapi" */
/** @import {Entry} from "../outbox.js" */

/** @typedef {{ended: number, diverted: number, left: number, isFinished: boolean}} ClosureSums */

/**
 * One transaction handles only some reservations of busy pads. So each pad's closure
 * is signed again, alone, for as long as that helps, as `perch-wallet close-pad` does.
 * Return the sums of the verified receipts.
 * @param {Entry} first the granted closure of all pads
 * @param {(index?: number) => Promise<Entry | null>} sendAgain one operation, or all
 * @param {(sums: ClosureSums) => void} onProgress
 * @returns {Promise<ClosureSums>}
 */
export async function finishClosure(first, sendAgain, onProgress) {
  const sums = {ended: 0, diverted: 0, left: 0, isFinished: true};
  for (const {details} of first.receipt.ops) {
    sums.ended += details.ended;
    sums.diverted += details.diverted;
    sums.left += details.left;
  }

  for (const [index, receipt] of first.receipt.ops.entries()) {
    let last = receipt.details,
      isWhole = isWholeClosure(receipt, index);
    while (!isWhole) {
      onProgress(sums);
      const entry = await sendAgain(index);
      if (entry?.state !== "granted") return {...sums, isFinished: false};

      const [again] = entry.receipt.ops;
      sums.left += again.details.left - last.left;
      last = again.details;
      sums.ended += last.ended;
      sums.diverted += last.diverted;
      isWhole = isWholeClosure(again, 0);
      if (last.ended + last.diverted === 0) break;
    }
    sums.isFinished &&= isWhole;
  }

  // Only pads with the same start open together, and each round has set a new one.
  const hadRounds = !first.receipt.ops.every(isWholeClosure);
  if (hadRounds && first.ops.length > 1 && !first.ops[0].fields.from)
    await sendAgain();
  return sums;
}

/**
 * @param {OperationFields} fields of joinPads()
 * @param {ClosureSums} sums
 * @returns {string}
 */
export function closedText(fields, {ended, diverted, left, isFinished}) {
  const where = whereText(fields),
    counts = [ended, diverted, left].map(number);
  if (!isFinished)
    return say(
      "The closure of {0} is not finished: {3} reservations are still in " +
        "it (revoked: {1}, moved: {2}). Use “Finish closing”.",
      where,
      ...counts,
    );

  const text = say(
    "Closed: {0}, {1}. Reservations revoked, with the other halves of " +
      "their flights: {2}. Moved, or now an emergency: {3}. Staying: {4}.",
    where,
    periodText(fields),
    ...counts,
  );
  return diverted > 0 && fields.pad.includes(",")
    ? text +
        " " +
        say("A reservation whose alternate was closed, too, can count twice.")
    : text;
}

/**
 * Return the port's immediate closure of a pad.
 * @param {Pad} pad
 */
const closureOf = ({closures}) =>
  closures.find(
    (one) => !one.by_authority && !one.planned && one.until > Date.now(),
  );

/**
 * Return the end of that closure, or 0.
 * @param {Pad} pad
 * @returns {number}
 */
export const closedUntil = (pad) => closureOf(pad)?.until ?? 0;

/**
 * True if a pad was closed with the whole port, and not for a cause of its own, such
 * as repairs. shared/ledger/port_closure.h has the rule.
 * @param {Pad} pad
 * @param {Pad[]} pads
 */
function isClosedWithPort(pad, pads) {
  const own = closureOf(pad);
  if (!own || own.until % 1000 !== 0 || own.until > FOR_EVER) return false;
  if (pads.some((one) => one.open && !closureOf(one))) return false;

  const together = pads.map(closureOf).filter((one) => one?.from === own.from);
  return (
    together.length > 1 && together.every(({until}) => until + 1 >= own.until)
  );
}

/**
 * Return the closures of the whole port, and the plans that several pads share.
 * @param {Pad[]} pads
 * @param {(pad: Pad) => Pad["closures"]} closuresOf
 * @returns {{pads: Pad[], closure: Pad["closures"][number]}[]}
 */
export function sharedClosures(pads, closuresOf) {
  const own = pads
    .filter(({open}) => open)
    .flatMap((pad) => closuresOf(pad).map((closure) => ({pad, closure})))
    .filter(({closure}) => !closure.by_authority)
    .filter(({pad, closure}) => closure.planned || isClosedWithPort(pad, pads));
  const groups = groupBy(
    own,
    ({closure: {planned, from, until}}) => `${planned} ${from} ${until}`,
  );
  return [...groups.values()]
    .filter((group) => group.length > 1)
    .map((group) => ({
      pads: group.map(({pad}) => pad),
      closure: group[0].closure,
    }));
}

/**
 * Return a pad's end in an immediate closure. Among several pads, one with a closure
 * of its own gets another end, as in `perch-wallet close-pad`.
 * @param {Pad} pad
 * @param {Pad[]} pads
 * @param {number} until 0: no end
 * @returns {number}
 */
export function endAmong(pad, pads, until) {
  if (pads.length === 1) return until;

  const end = Math.min(Math.ceil((until || FOR_EVER) / 1000) * 1000, FOR_EVER);
  const withPort = pads.filter(
    (one) => !closureOf(one) || isClosedWithPort(one, pads),
  );
  if (withPort.includes(pad)) return end;

  const earliest = Math.min(...pads.map(closedUntil));
  const latest = Math.max(end, earliest, ...withPort.map(closedUntil));
  const last = Math.ceil(latest / 1000) * 1000;
  // A later end would revoke a slot that starts at the port's end.
  if (closedUntil(pad) < last && last < FOR_EVER) return last - 1;
  return last <= FOR_EVER ? last + 1 : last;
}
