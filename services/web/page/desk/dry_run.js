// Ask the server what a transaction would get now. The answer has no proof: it
// helps to choose, and is never shown as an outcome.
import {post} from "../common/api.js";
import {packEach} from "../javascript/codec.mjs";
import {DAY} from "./local.js";
import {openReceipt, operation, unhex, unsignedTx} from "./wire.js";
/** @import {OperationFields} from "#messages" */
/** @import {Quote} from "#openapi" */
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Desk} from "./main.js" */
/** @import {Step} from "./turnaround.js" */
/** @import {EncodedOp, Receipt} from "./wire.js" */

/**
 * A quote, or the highest prices to try.
 * @typedef {Partial<Omit<Quote, "port" | "pad">>} Price
 */

/**
 * @typedef {{receipt: Receipt} & Pick<Answer<"simulate", "post">, "quotes" |
 *   "fees">} Result
 */

const SERIES_TXS_MAX = 64;
const SERIES_BYTES_MAX = 128 * 1024;
const SERIES_MS = 30000; // a large series can wait for its client's turn
const FEE_RISE = 1.05;
const ANY = 1e12; // as a highest price: any. Only dry runs have it
const NO_LIMITS = {
  price: ANY,
  hourly: ANY,
  alternate_price: ANY,
  alternate_hourly: ANY,
  notice: 30 * DAY,
  currency: "",
};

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

/**
 * @param {Step[]} steps
 * @param {(i: number) => Price} quoteAt
 */
const encode = (steps, quoteAt) =>
  steps.map(({name, fields, leg}, i) =>
    operation(name, leg ? {...fields, ...limitsOf(name, quoteAt(i))} : fields),
  );

/**
 * Return operations that agree to any price. Never sign them.
 * @param {Step[]} steps
 * @returns {EncodedOp[]}
 */
export const unlimitedOps = (steps) => encode(steps, () => NO_LIMITS);

/**
 * Return operations with the prices of that dry run as their limits. A quote does
 * not know the operations before it, but a receipt does.
 * @param {Step[]} steps
 * @param {Result} result
 * @returns {EncodedOp[]}
 */
export const agreedOps = (steps, {quotes, receipt}) =>
  encode(steps, (i) => ({
    hourly: 0,
    notice: 0,
    currency: "",
    ...quotes[i],
    price: receipt.ops[i].details?.price ?? 0,
  }));
