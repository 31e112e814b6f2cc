// Closures of one pad or of a whole port: the rounds in which the ledger handles
// them. Nothing here has a DOM.
import {number, say} from "../../common/words.js";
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
 * @param {OperationFields} fields of `close_pad`
 * @param {ClosureSums} sums
 * @returns {string}
 */
export function closedText(fields, {ended, diverted, left, isFinished}) {
  const where = whereText(fields),
    counts = [ended, diverted, left].map(number);
  return isFinished
    ? say(
        "Closed: {0}, {1}. Reservations revoked, with the other halves of " +
          "their flights: {2}. Moved: {3}. Staying: {4}.",
        where,
        periodText(fields),
        ...counts,
      )
    : say(
        "The closure of {0} is not finished: {3} reservations are still in " +
          "it (revoked: {1}, moved: {2}). Use “Finish closing”.",
        where,
        ...counts,
      );
}
