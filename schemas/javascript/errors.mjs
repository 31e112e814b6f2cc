// The errors of a client. index.d.ts says what each one means.
import {conflictOf, quoteOf, slotOf} from "./values.mjs";

export class PerchError extends Error {
  get name() {
    return this.constructor.name;
  }
}

export class Refused extends PerchError {
  constructor(code, text, details = {}, operation = null) {
    super(`${code}: ${text}`);
    Object.assign(this, {code, text, details, operation});
    this.conflicts = (details.conflicts ?? []).map(conflictOf);
    this.free = (details.free ?? []).map(slotOf);
    this.quote = "hourly" in details ? quoteOf(details) : null;
  }
}

export class NoAnswer extends PerchError {}

export class OutcomeUnknown extends NoAnswer {
  constructor(message, transaction) {
    super(message);
    this.transaction = transaction;
  }
}

export class Unproved extends PerchError {}

export class OtherHistory extends PerchError {}

export function verify(condition, text) {
  if (!condition) throw new Unproved(text);
}
