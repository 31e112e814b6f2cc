// Ask the server's planner for the transactions of a request, and check them.
import {failure, loadPorts} from "../../common/api.js";
import {groupBy} from "../../common/lists.js";
import {N_, say, sayWord, settings} from "../../common/words.js";
import {risksAhead} from "../board/risks.js";
import {postCurrent} from "../dry_run.js";
import {flightList} from "../flight_list.js";
import {clockOf, loadClock} from "../local.js";
import {causeOf} from "../signing.js";
import {hex, openOperation, openReceipt, states, unhex} from "../wire.js";
import {checkPlan} from "./check.js";
/** @import {Plan, PlanNote} from "#openapi" */
/** @import {Op} from "../codec.mjs" */
/** @import {Risk} from "../board/risks.js" */
/** @import {Flight} from "../flight_list.js" */
/** @import {Leg} from "../legs.js" */
/** @import {Desk} from "../main.js" */
/** @import {EncodedOp, OpDetails, Receipt} from "../wire.js" */
/** @import {Known, Request} from "./check.js" */

/**
 * The ledger's reason against a transaction.
 * @typedef {object} Refusal
 * @property {string} code
 * @property {Op} [op]
 * @property {Partial<Leg>} [leg] the window that the operation asks for
 * @property {OpDetails | null} [details]
 * @property {string} [closure] says until when its pad is closed
 */

/**
 * A plan with its request. `ops` has the checked operations of each transaction, and
 * is empty unless they may be signed. `seen`: the flights at the time of the check.
 * @typedef {Partial<Plan> & {request?: Request, ops: EncodedOp[][], seen?: Flight[],
 *   refused?: Refusal | null, risks: (Risk & {leg: Leg})[], mistakes?: string[],
 *   warnings?: string[]}} Offer
 */

const PLAN_MS = 30000; // a large plan can wait for its client's turn

const EXCESSES = {
  operation: N_("It contains another kind of operation."),
  flight: N_("It changes a flight that you have not selected."),
  aircraft: N_("It gives a flight to another aircraft."),
  time: N_("It moves a slot to another time."),
  pad: N_("It moves a slot to another pad."),
  booking: N_("It books another flight."),
  loss: N_("It could lose, split or duplicate a flight."),
  length: N_("It changes the length of a slot."),
  price: N_("Its price limits are higher than its price."),
};
/** @type {Record<string, string>} */
const SAME_AS = {unknown: "flight", half: "time", cut: "length"};

/**
 * @param {...string} mistakes of the form
 * @returns {Offer}
 */
export const emptyOffer = (...mistakes) => ({
  ops: [],
  flights: [],
  notes: [],
  cost: [],
  risks: [],
  mistakes,
});

/**
 * Return one sum for each currency.
 * @param {Plan["cost"]} costs
 * @returns {Plan["cost"]}
 */
export const sumCosts = (costs) =>
  [...groupBy(costs, ({currency}) => currency)].map(([currency, own]) => ({
    currency,
    more: own.reduce((sum, {more}) => sum + more, 0),
    fees: own.reduce((sum, {fees}) => sum + fees, 0),
  }));

/**
 * @param {Flight[]} flights
 * @returns {Known}
 */
export const knownOf = (flights) => ({flights, states, clockOf});

/**
 * Return the refusal in a transaction's receipt, or null.
 * @param {Desk} desk
 * @param {EncodedOp[]} ops
 * @param {Receipt} receipt
 * @returns {Refusal | null}
 */
export function refusalOf(desk, ops, receipt) {
  const code = causeOf(receipt),
    at = receipt.ops.findIndex((op) => op.code === code);
  if (!code || !ops[at]) return code ? {code} : null;

  const op = openOperation(ops[at]),
    {reservation, version} = op.fields;
  const row = reservation && flightList(desk).rowOf(hex(reservation));
  const {aircraft, port, pad, start, end} = {...row, ...op.fields};
  // A row can be outdated, but the ledger checks the version before the state.
  const state = row && row.version === version ? row.state : undefined;
  return {
    code,
    op,
    leg: port && {aircraft, port, pad, start, end, state},
    details: receipt.ops[at].details,
  };
}

/**
 * Return the risks that the board would show for the plan's flights, each text once.
 * @param {Desk} desk
 * @param {Plan} plan
 */
async function findRisks(desk, {flights}) {
  const planned = flights
    .filter(
      ({status, after}) =>
        ["new", "changed"].includes(status) && after.some(Boolean),
    )
    .map(({after}) => after.filter(Boolean));
  const found = await loadPorts(planned.flat().map(({port}) => port));
  const ports = new Map(found.map((port) => [port.name, port]));
  return planned
    .flatMap((legs) =>
      risksAhead(legs, ports, desk.party).map((risk) => ({
        ...risk,
        leg: legs[0],
      })),
    )
    .filter(
      (risk, i, all) => all.findIndex(({text}) => text === risk.text) === i,
    );
}

/**
 * @param {Desk} desk
 * @param {Request} request
 * @returns {Promise<Offer>}
 */
async function loadOffer(desk, request) {
  const seen = await flightList(desk).loaded();
  const body = JSON.stringify({...request, wallet: desk.party.key.hex});
  const plan = await postCurrent(
    desk,
    `plan?lang=${settings.language}`,
    new TextEncoder().encode(body),
    PLAN_MS,
  );
  const ops = plan.transactions.map(({steps}) =>
    steps.map(({kind, body}) => ({kind, body: unhex(body)})),
  );

  // An unknown port has no clock, and a note says so.
  const ports = [
    ...plan.flights.flatMap(({wish}) => wish.halves),
    ...plan.notes.flatMap(({subject, other}) => [subject, other]),
  ]
    .filter(Boolean)
    .map(({port}) => port);
  const [risks] = await Promise.all([
    plan.is_ready ? findRisks(desk, plan) : [],
    Promise.allSettled([...new Set(ports)].map(loadClock)),
  ]);
  const {refusal} = plan;
  const refused =
    refusal &&
    refusalOf(
      desk,
      ops[refusal.transaction],
      openReceipt(unhex(refusal.receipt)),
    );
  return {
    ...plan,
    mistakes: [],
    request,
    seen,
    risks,
    refused,
    ops: plan.is_ready ? ops : [],
  };
}

/**
 * Return what the check needs to know. It reads a port only for a changed window.
 * @param {Offer} offer
 * @param {Op[]} ops
 * @returns {Promise<Known>}
 */
async function loadKnown({seen}, ops) {
  const ids = new Set(
    ops
      .filter(({name}) => ["amend", "extend"].includes(name))
      .map(({fields}) => hex(fields.reservation)),
  );
  const ports = await loadPorts(
    seen
      .flatMap(({legs}) => legs)
      .filter(({reservation}) => ids.has(reservation))
      .map(({port}) => port),
  );
  return {...knownOf(seen), ports};
}

/**
 * Return an offer's notes. Those about a swap's stand-in come from the operations,
 * because the server could leave them out.
 * @param {Offer} offer
 * @param {boolean} restsWithStandIn between two transactions
 */
function notesOf({request, notes}, restsWithStandIn) {
  const all = notes.filter(({word}) => word !== "stand_in");
  if (!restsWithStandIn) return all;
  const text = say(
    "This swap takes several steps. If it stops partway, every slot is " +
      "kept, but some flights are listed under {0} until you finish the " +
      "swap.",
    request.stand_in,
  );
  return [
    ...all,
    /** @type {PlanNote} */ ({level: "warning", word: "stand_in", text}),
  ];
}

/**
 * Return the offer for a request. Throw if its plan does more than that.
 * @param {Desk} desk
 * @param {Request} form it can change while the answer is on its way
 * @returns {Promise<Offer>}
 */
export async function askPlanner(desk, form) {
  const request = {...form};
  for (let isLast = false; ; isLast = true) {
    const offer = await loadOffer(desk, request);
    if (offer.ops.length === 0) return offer;
    const [verifier, known] = await Promise.all([
      desk.ledger.module(),
      loadKnown(offer, offer.ops.flat().map(openOperation)),
    ]);
    const {excess, rests_with_stand_in} = checkPlan(
      verifier,
      request,
      {transactions: offer.transactions, cost: offer.cost},
      known,
    );
    if (!excess) return {...offer, notes: notesOf(offer, rests_with_stand_in)};
    if (isLast)
      throw failure("excess", () =>
        say(
          "This plan does more than you asked for, so the desk does not sign " +
            "it. {0} If this happens again, tell your administrator.",
          sayWord(EXCESSES, SAME_AS[excess] ?? excess),
        ),
      );
    await flightList(desk).refresh(); // an honest server can be a block ahead of the page
  }
}
