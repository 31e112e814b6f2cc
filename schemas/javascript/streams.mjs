// Iterate over a stream of libperch.
import {NoAnswer} from "./errors.mjs";
/** @import {Handle} from "./native.mjs" */

/**
 * Yield the items of a stream until it is closed. The library returns a string
 * when the stream makes no progress.
 * @param {Handle} source
 * @returns {AsyncGenerator<any, void>}
 */
export async function* itemsOf(source) {
  try {
    while (!source.isClosed) {
      const items = await source.call("next");
      if (typeof items === "string") {
        process.emitWarning(items, "PerchWarning");
        continue;
      }
      for (const item of items) {
        if (source.isClosed) return;
        yield item;
      }
    }
  } catch (error) {
    if (!(error instanceof NoAnswer && source.isClosed)) throw error;
  } finally {
    source.close();
  }
}
