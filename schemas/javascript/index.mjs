// A client of a Perch network that trusts no single node. index.d.ts describes
// each call, and Perch's run/docs/integrating/clients.md has examples.
export {Client} from "./client.mjs";
export {Controller} from "./controller.mjs";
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
export {operationOf} from "./planner.mjs";
export {aircraftId, states} from "./values.mjs";
