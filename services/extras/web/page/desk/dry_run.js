// Ask the server what a transaction would get now. The answer has no proof: it
// helps to choose, and is never shown as an outcome.
import {post, wait} from "../common/api.js";
import {packEach} from "./codec.mjs";
import {openReceipt, unhex, unsignedTx} from "./wire.js";
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Desk} from "./main.js" */
/** @import {EncodedOp, Receipt} from "./wire.js" */

/** @typedef {{price: number, currency: string}} Price */

/**
 * @typedef {Answer<"simulate-series", "post">} Series
 * @typedef {{receipt: Receipt} & Pick<Series["results"][number], "quotes" |
 *   "fees">} Result
 */

const SERIES_TXS_MAX = 64;
const SERIES_BYTES_MAX = 128 * 1024;
const SERIES_MS = 30000; // a large series can wait for its client's turn
const FEE_RISE = 1.05;
const LAGGING_MS = 200; // between two questions to a server that lacks a block

/**
 * Like post(), for a question about the server's state. Ask again until that state
 * includes what this page has signed. An older one would refuse a plan's second
 * step, because the first has not happened there.
 * @template {string} Path
 * @param {Desk} desk
 * @param {Path} path
 * @param {Uint8Array<ArrayBuffer>} body
 * @param {number} [timeout]
 * @returns {Promise<Answer<Path, "post">>}
 */
export async function postCurrent(desk, path, body, timeout) {
  for (; ; await wait(LAGGING_MS)) {
    const answer = await post(path, body, timeout);
    const {as_of} = /** @type {Series} */ (answer);
    if (!desk.outbox.isAhead(as_of.height)) return answer;
  }
}

/**
 * Each operation has a quote or null, whatever its
 * limits are. The fees are for windows that the operations give up.
 * @param {Desk} desk
 * @param {EncodedOp[]} ops
 * @returns {Promise<Result>}
 */
export async function simulate(desk, ops) {
  const [result] = await simulateSeries(desk, [ops]);
  return result;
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
  const {results} = await postCurrent(desk, "simulate-series", body, SERIES_MS);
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
