// The errors of a client. index.d.ts says what each one means.
import {getSystemErrorName} from "node:util";
/** @import {Conflict, Fields, Price, Reservation, Slot} from "./index.d.ts" */

export class PerchError extends Error {
  get name() {
    return this.constructor.name;
  }
}

export class Refused extends PerchError {
  /** @type {Conflict[]} */
  conflicts = [];
  /** @type {Slot[]} */
  free = [];
  /** @type {Required<Price> | null} */
  quote = null;

  /**
   * @param {string} code
   * @param {string} text
   * @param {Fields} [details]
   * @param {number | null} [operation]
   * @param {string} [textJa]
   */
  constructor(code, text, details = {}, operation = null, textJa = "") {
    super(`${code}: ${text}`);
    this.code = code;
    this.text = text;
    this.textJa = textJa || text;
    this.details = details;
    this.operation = operation;
  }
}

export class Pruned extends Refused {
  firstHeight = 0;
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
   * @param {Reservation} landing
   */
  constructor(text, landing) {
    super(text);
    this.landing = landing;
  }
}

export class OtherHistory extends PerchError {}

/**
 * Convert the record "Error" of libperch.
 * @param {Fields} record
 * @returns {Error}
 */
export function errorOf(record) {
  const {kind, code, text, textJa, details, operation, transaction} = record;
  const {conflicts, free, quote, firstHeight, errno} = record;

  switch (kind) {
    case "invalid":
      return code === "type" ? new TypeError(text) : new RangeError(text);
    case "file":
      return Object.assign(
        new Error(text),
        errno > 0 && {errno: -errno, code: getSystemErrorName(-errno)},
      );
    case "Refused":
      return Object.assign(
        new Refused(code, text, details, operation, textJa),
        {conflicts, free, quote},
      );
    case "Pruned":
      return Object.assign(new Pruned(code, text), {firstHeight});
    case "interrupted":
      return transaction.length === 0
        ? new NoAnswer("the client is closed")
        : new OutcomeUnknown(`the client is closed: ${text}`, transaction);
    case "OutcomeUnknown":
      return new OutcomeUnknown(text, transaction);
    case "NotSent":
      return new NotSent(text, transaction);
    case "Unproved":
      return new Unproved(text);
    case "NotAsDeclared":
      return new NotAsDeclared(text, record.landing);
    case "OtherHistory":
      return new OtherHistory(text);
    default:
      return new NoAnswer(text);
  }
}
