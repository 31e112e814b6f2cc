// Check a plan from the server before signing it. The rules are those of libperch
// (shared/plan/bounds.h), and run in the verifier. This file only lists their input,
// in the order of services/extras/check/plan_case.c.
//
// This file has no DOM, requests or imports: tests/support/javascript/excess.mjs runs it.
/** @import {OperationFields} from "#messages" */
/** @import {Plan, PlanRequest, PlanWish, Port, State} from "#openapi" */
/** @import {Value, Verifier} from "../../common/verifier.js" */
/** @import {Op} from "../codec.mjs" */
/** @import {Flight, Row} from "../flight_list.js" */
/** @import {Clock} from "../local.js" */

/** @typedef {Omit<PlanRequest, "wallet">} Request */

/**
 * The company's flights as the board shows them, and their ports.
 * @typedef {object} Known
 * @property {Flight[]} flights
 * @property {State[]} states all, in the ledger's order
 * @property {(port: string) => Pick<Clock, "policy">} clockOf
 * @property {Pick<Port, "name" | "before" | "after" | "duration">[]} [ports]
 *   checkPlan() needs the port of each amended reservation
 */

/** @typedef {Pick<OperationFields, "aircraft" | "port" | "pad" | "start" | "end">} Window */

/**
 * Return the number of items, and then the values of each.
 * @template Item
 * @param {Item[] | undefined} items
 * @param {(item: Item) => Value[]} valuesOf
 * @returns {Value[]}
 */
const listOf = (items, valuesOf) => [
  items?.length,
  ...(items ?? []).flatMap(valuesOf),
];

/** @param {PlanWish} wish */
const wishValues = (wish) => [
  wish.aircraft,
  ...[wish.halves[0], wish.halves[1]].flatMap((half) => [
    half?.port,
    half?.pad,
    half?.start,
    half?.length_ms,
  ]),
  wish.prefers_pads,
  wish.alternate_port,
  wish.alternate_pad,
  wish.tier,
];

/** @param {Request} request */
const requestValues = (request) => [
  request.action,
  ...listOf(request.selected, (one) => [
    one.reservation,
    one.start,
    one.aircraft,
  ]),
  request.scope,
  request.is_series,
  request.swaps,
  request.aircraft,
  ...listOf(request.flights, wishValues),
  request.changes === "apply",
  request.searches,
  request.changes_pads,
  request.by_ms,
  request.length_ms,
  request.pads?.[0],
  request.pads?.[1],
  request.stand_in,
  request.weekdays,
  request.last_date,
];

/** @param {Pick<Plan, "transactions" | "cost">} plan */
const planValues = ({transactions, cost}) => [
  ...listOf(
    transactions.flatMap(({steps}, tx) => steps.map((step) => ({tx, step}))),
    ({tx, step}) => [tx, step.kind, step.body],
  ),
  ...listOf(cost, ({currency, more}) => [currency, more]),
];

/**
 * @param {Row} row
 * @param {State[]} states
 */
const rowValues = (row, states) => [
  row.reservation,
  row.aircraft,
  row.port,
  row.pad,
  row.start,
  row.end,
  row.movement,
  states.indexOf(row.state),
  row.version,
  row.tier,
  row.airborne,
  row.on_pad,
  row.alternate_port,
  row.terms?.currency,
  row.terms?.price,
  Boolean(row.booked_in),
  Boolean(row.setback),
  row.setback?.moved,
];

/** @param {Known} known */
function knownValues({flights, states, clockOf, ports = []}) {
  const halves = flights.flatMap(({legs}) => legs.map((row, i) => ({row, i})));
  const names = new Set(halves.map(({row}) => row.port));
  return [
    ...listOf(halves, ({row, i}) => [i, ...rowValues(row, states)]),
    ...listOf([...names], (name) => {
      const port = ports.find((one) => one.name === name),
        {offset, changes} = clockOf(name).policy;
      return [
        ...[name, port?.before, port?.after, port?.duration, offset],
        ...listOf(changes, (change) => [change.at, change.offset]),
      ];
    }),
  ];
}

// The last selection from each list, because the board asks whenever it draws.
/** @type {WeakMap<Flight[], {key: string, flights: Flight[]}>} */
const selections = new WeakMap();

/**
 * Return the flights that a request selects, whatever their state. The request can be
 * an unfinished form.
 * @param {Verifier} verifier
 * @param {Request} request
 * @param {Known} known
 * @returns {Flight[]}
 */
export function selectionOf(verifier, request, known) {
  const {action, selected, scope, is_series, swaps, aircraft} = request;
  const values = requestValues({
    action,
    selected,
    scope,
    is_series,
    swaps,
    aircraft,
  });
  const key = JSON.stringify(values),
    last = selections.get(known.flights);
  if (last?.key === key) return last.flights;

  const marks = verifier.selectRows([
    ...values,
    ...planValues({transactions: [], cost: []}),
    ...knownValues(known),
  ]);
  const flights = known.flights
    .flatMap((flight) => flight.legs.map((_, i) => i === 0 && flight))
    .filter((flight, row) => flight && marks[row]);
  selections.set(known.flights, {key, flights});
  return flights;
}

/**
 * @param {Verifier} verifier
 * @param {Request} request
 * @param {Pick<Plan, "transactions" | "cost">} plan
 * @param {Known} known
 */
export const checkPlan = (verifier, request, plan, known) =>
  verifier.checkPlan([
    ...requestValues(request),
    ...planValues(plan),
    ...knownValues(known),
  ]);

/**
 * Return the halves of each flight or single slot that a transaction reserves.
 * @param {Op[]} tx
 * @returns {OperationFields[][]}
 */
export function newFlightsOf(tx) {
  /** @type {Map<number, OperationFields[]>} */
  const flights = new Map();
  tx.filter(({name}) => name === "reserve").forEach(({fields}, i) => {
    const key = fields.pair || -1 - i;
    flights.set(key, [...(flights.get(key) ?? []), fields]);
  });
  return [...flights.values()].map((halves) =>
    halves.sort((a, b) => a.movement - b.movement),
  );
}
