// The errors of a client. index.d.ts says what each one means.
import {japaneseOf} from "./refusals.mjs";
import {conflictOf, quoteOf, slotOf} from "./values.mjs";
/** @import {DetailFields} from "#messages" */

export class PerchError extends Error {
  get name() {
    return this.constructor.name;
  }
}

export class Refused extends PerchError {
  /**
   * @param {string} code
   * @param {string} text
   * @param {DetailFields} [details]
   * @param {number | null} [operation]
   * @param {string} [textJa]
   */
  constructor(
    code,
    text,
    details = {},
    operation = null,
    textJa = japaneseOf(text),
  ) {
    super(`${code}: ${text}`);
    this.code = code;
    this.text = text;
    this.textJa = textJa;
    this.details = details;
    this.operation = operation;
    this.conflicts = (details.conflicts ?? []).map(conflictOf);
    this.free = (details.free ?? []).map(slotOf);
    this.quote = "hourly" in details ? quoteOf(details) : null;
  }
}

export class Pruned extends Refused {
  /**
   * @param {number} height
   * @param {number} firstHeight
   */
  constructor(height, firstHeight) {
    super(
      "not_found",
      `the nodes have pruned block ${height}, and their oldest block is ` +
        `${firstHeight}; begin at that height, or at "now"`,
    );
    this.firstHeight = firstHeight;
  }
}

export class NoAnswer extends PerchError {}

export class OutcomeUnknown extends NoAnswer {
  /**
   * @param {string} message
   * @param {Uint8Array} transaction
   */
  constructor(message, transaction) {
    super(message);
    this.transaction = transaction;
  }
}

export class NotSent extends OutcomeUnknown {}

export class Unproved extends PerchError {}

export class NotAsDeclared extends PerchError {
  /**
   * @param {string} text
   * @param {import("./index.d.ts").Reservation} landing
   */
  constructor(text, landing) {
    super(text);
    this.landing = landing;
  }
}

export class OtherHistory extends PerchError {}

/**
 * @param {unknown} condition
 * @param {string} text
 */
export function verify(condition, text) {
  if (!condition) throw new Unproved(text);
}
