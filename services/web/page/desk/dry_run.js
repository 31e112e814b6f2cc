// Ask the server what a transaction would get now. The answer has no proof: it
// helps to choose, and is never shown as an outcome.
import {post} from "../common/api.js";
import {openReceipt, unhex, unsignedTx} from "./wire.js";
/** @import {OperationFields} from "#messages" */
/** @import {Quote} from "#openapi" */
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Desk} from "./main.js" */
/** @import {EncodedOp, Receipt} from "./wire.js" */

/**
 * A quote, or the highest prices to try.
 * @typedef {Partial<Omit<Quote, "port" | "pad">>} Price
 */

/**
 * Each operation has a quote or null, whatever its
 * limits are. The fees are for windows that the operations give up.
 * @param {Desk} desk
 * @param {EncodedOp[]} ops
 * @param {number} [mode]
 * @returns {Promise<{receipt: Receipt} & Pick<Answer<"simulate", "post">,
 *   "quotes" | "fees">>}
 */
export async function simulate(desk, ops, mode = 0) {
  const {receipt, quotes, fees} = await post(
    "simulate",
    unsignedTx(desk.party.key.hex, ops, mode),
  );
  return {receipt: openReceipt(unhex(receipt)), quotes, fees};
}

/**
 * Return the price limits with which an operation of this name agrees to a
 * quote.
 * @param {string} name
 * @param {Price} quote
 * @returns {OperationFields}
 */
export function limitsOf(name, quote) {
  const price = {price_max: quote.price, currency: quote.currency};
  const window = {...price, hourly_max: quote.hourly, notice_max: quote.notice};
  return {
    extend: price,
    reserve: window,
    amend: {
      ...window,
      alternate_price_max: quote.alternate_price ?? 0,
      alternate_hourly_max: quote.alternate_hourly ?? 0,
      alternate_currency: quote.alternate_currency ?? "",
    },
  }[name];
}
