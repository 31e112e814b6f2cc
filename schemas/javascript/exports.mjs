// The entry for require(). It cannot wait for WebAssembly, so it needs the
// native libsodium.
export {Client} from "./client.mjs";
export {
  NoAnswer,
  NotAsDeclared,
  NotSent,
  OtherHistory,
  OutcomeUnknown,
  PerchError,
  Pruned,
  Refused,
  Unproved,
} from "./errors.mjs";
export {aircraftId, states} from "./messages.mjs";
export {operationOf} from "./transactions.mjs";
