// Closures of one pad or of a whole port: the rounds in which the ledger handles
// them. Nothing here has a DOM.
import {N_, number, say} from "../../common/words.js";
import {isWholeClosure} from "../signing.js";
import {operation} from "../wire.js";
import {periodText, whereText} from "./sentences.js";
/** @import {OperationFields} from "#messages" */
/** @import {Entry} from "../outbox.js" */
/** @import {EncodedOp} from "../wire.js" */

/** @typedef {{ended: number, diverted: number, left: number, isFinished: boolean}} ClosureSums */

/**
 * One operation handles only some reservations of busy pads. So the closure is signed
 * again with its number, for as long as that helps, as `perch-wallet close-pad` does.
 * Return the sums of the verified receipts.
 * @param {Entry} first the granted closure
 * @param {(op: EncodedOp) => Promise<Entry | null>} send
 * @param {(sums: ClosureSums) => void} onProgress
 * @returns {Promise<ClosureSums>}
 */
export async function finishClosure(first, send, onProgress) {
  let [last] = first.receipt.ops;
  const {closure, ended, diverted, left} = last.details;
  const sums = {ended, diverted, left, isFinished: isWholeClosure(last)};
  const op = operation("close_pad", {
    ...first.ops[0].fields,
    number: closure.number,
  });

  while (!sums.isFinished) {
    onProgress(sums);
    const entry = await send(op);
    if (entry?.state !== "granted") break;

    [last] = entry.receipt.ops;
    sums.ended += last.details.ended;
    sums.diverted += last.details.diverted;
    sums.left = last.details.left;
    sums.isFinished = isWholeClosure(last);
  }
  return sums;
}

/**
 * Return the sentence for a number of reservations, or nothing for none.
 * @param {number} count
 * @param {string} one a marked text
 * @param {string} many a marked text for the count
 */
const countText = (count, one, many) =>
  count > 0 && say(count === 1 ? one : many, number(count));

/**
 * @param {OperationFields} fields of `close_pad`
 * @param {ClosureSums} sums
 * @returns {string}
 */
export const closedText = (fields, {ended, diverted, left, isFinished}) =>
  [
    isFinished
      ? say("You have closed {0} {1}.", whereText(fields), periodText(fields))
      : say(
          "The closure of {0} is not finished. Press “Finish closing”.",
          whereText(fields),
        ),
    countText(
      ended,
      N_("1 reservation was revoked, with the rest of its flight."),
      N_("{0} reservations were revoked, with the rest of their flights."),
    ),
    countText(
      diverted,
      N_("1 reservation has moved to its alternate."),
      N_("{0} reservations have moved to their alternates."),
    ),
    countText(
      left,
      N_("1 reservation remains during the closure."),
      N_("{0} reservations remain during the closure."),
    ),
  ]
    .filter(Boolean)
    .join(" ");
