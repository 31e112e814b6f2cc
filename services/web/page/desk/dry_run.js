// Ask the server what a transaction would get now. The answer has no proof: it
// helps to choose, and is never shown as an outcome.
import {post} from "../common/api.js";
import {packEach} from "../javascript/codec.mjs";
import {openReceipt, unhex, unsignedTx} from "./wire.js";
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Desk} from "./main.js" */
/** @import {EncodedOp, Receipt} from "./wire.js" */

/** @typedef {{price: number, currency: string}} Price */

/**
 * @typedef {{receipt: Receipt} & Pick<Answer<"simulate", "post">, "quotes" |
 *   "fees">} Result
 */

const SERIES_TXS_MAX = 64;
const SERIES_BYTES_MAX = 128 * 1024;
const SERIES_MS = 30000; // a large series can wait for its client's turn
const FEE_RISE = 1.05;

/**
 * Each operation has a quote or null, whatever its
 * limits are. The fees are for windows that the operations give up.
 * @param {Desk} desk
 * @param {EncodedOp[]} ops
 * @param {number} [mode]
 * @returns {Promise<Result>}
 */
export async function simulate(desk, ops, mode = 0) {
  const {receipt, quotes, fees} = await post(
    "simulate",
    unsignedTx(desk.party.key.hex, ops, mode),
  );
  return {receipt: openReceipt(unhex(receipt)), quotes, fees};
}

/**
 * Try transactions one after the other. The results end after the first refusal,
 * or early if the series is too large.
 * @param {Desk} desk
 * @param {EncodedOp[][]} series
 * @returns {Promise<Result[]>}
 */
export async function simulateSeries(desk, series) {
  const body = packEach(
    series.map((ops) => unsignedTx(desk.party.key.hex, ops)),
  );
  if (series.length > SERIES_TXS_MAX || body.length > SERIES_BYTES_MAX)
    return [];
  const {results} = await post("simulate-series", body, SERIES_MS);
  return results.map((one) => ({
    ...one,
    receipt: openReceipt(unhex(one.receipt)),
  }));
}

/**
 * @param {Result[]} results
 * @returns {Price[]}
 */
export const feesOf = (results) =>
  results.flatMap(({fees}) => fees).map((fee) => ({...fee, price: fee.amount}));

/**
 * A fee grows with each second, so a small rise needs no new confirmation.
 * @param {Price[]} shown
 * @param {Price[]} fees
 * @returns {boolean}
 */
export const hasRisen = (shown, fees) =>
  fees.some(({currency}) => {
    const [before, after] = [shown, fees].map((all) =>
      all.reduce(
        (sum, one) => sum + (one.currency === currency ? one.price : 0),
        0,
      ),
    );
    return after > before * FEE_RISE;
  });
