// Plan the rest of a job that has stopped. A step whose outcome is unknown may have
// taken effect, so the new request must do nothing twice.
import {say, sayStored} from "../../common/words.js";
import {flightList, isLive} from "../flight_list.js";
import {askPlanner, emptyOffer} from "../plan/ask.js";
import {newFlightsOf} from "../plan/check.js";
import {editorOf, stopsShape} from "../plan/forms.js";
import {hex, openOperation} from "../wire.js";
/** @import {OperationFields} from "#messages" */
/** @import {PlanFlight, PlanWish} from "#openapi" */
/** @import {FlightList} from "../flight_list.js" */
/** @import {Desk} from "../main.js" */
/** @import {Offer} from "../plan/ask.js" */
/** @import {Request} from "../plan/check.js" */
/** @import {Job} from "./job.js" */
/** @import {Task} from "./review.js" */

/**
 * The flights that a transaction books, and the reservations that it moves, cancels
 * or reassigns, with their old starts. A swap's also have their new aircraft.
 * @typedef {Pick<Request, "flights" | "selected">} Purpose
 */

/**
 * Return the wish for a new flight. It comes from the checked operations, but only
 * the planner's own wish has a landing's length without its turnaround.
 * @param {OperationFields[]} halves
 * @param {PlanFlight[]} planned
 * @returns {PlanWish}
 */
function wishOf(halves, planned) {
  const {aircraft, tier, alternate_port} = halves.at(-1);
  const own = planned.find(
    ({wish}) =>
      wish.aircraft === aircraft && wish.halves[0].start === halves[0].start,
  );
  return {
    aircraft,
    tier,
    alternate_port,
    prefers_pads: true,
    halves: halves.map(({port, pad, start}, i) => ({
      port,
      pad,
      start,
      length_ms: own?.wish.halves[i]?.length_ms,
    })),
  };
}

/**
 * True if a request names the pads or the length of its one flight.
 * @param {Request} [request]
 */
const isSingle = (request) =>
  request?.action === "amend" || request?.pads?.some(Boolean);

/**
 * Return the purpose of each transaction.
 * @param {Offer} offer
 * @returns {Purpose[]}
 */
export function purposesOf({request, ops, flights, seen}) {
  const starts = new Map(
    seen.flatMap(({legs}) => legs).map((row) => [row.reservation, row.start]),
  );
  const txs = ops.map((tx) => tx.map(openOperation));
  const takers = new Map(
    txs
      .flat()
      .filter(({name}) => request?.swaps && name === "reassign")
      .map(({fields}) => [hex(fields.reservation), fields.aircraft]),
  );
  return txs.map((tx) => {
    const ids = isSingle(request)
      ? [request.selected[0].reservation]
      : tx
          .filter(({name, fields}) =>
            name === "amend"
              ? fields.start !== starts.get(hex(fields.reservation))
              : ["cancel", "reassign"].includes(name),
          )
          .map(({fields}) => hex(fields.reservation));
    return {
      flights: newFlightsOf(tx).map((halves) => wishOf(halves, flights)),
      selected: ids.map((id) => ({
        reservation: id,
        start: starts.get(id),
        aircraft: takers.get(id),
      })),
    };
  });
}

/**
 * Return the request for the rest of a job. An import skips flights that are booked.
 * @param {Job} job
 * @param {FlightList} list
 * @returns {Request}
 */
function restOf({request, batches, done}, list) {
  const {action} = request,
    purposes = batches.slice(done).map(({purpose}) => purpose);
  if (action === "import") return request;
  /** @type {Request} */
  const rest = {
    ...request,
    scope: "flight",
    is_series: false,
    searches: false,
    selected: [],
  };
  if (["book", "repeat", "rebook"].includes(action))
    return {
      ...rest,
      action: "import",
      changes: "add",
      flights: purposes.flatMap(({flights}) => flights),
    };

  const left = new Map(
    purposes
      .flatMap(({selected}) => selected)
      .map((one) => [one.reservation, one]),
  );
  const moves = ["delay", "amend"].includes(action);
  rest.selected = list.flights
    .flatMap(({legs}) => legs)
    .filter((row) => left.has(row.reservation) && isLive(row))
    .filter((row) =>
      moves
        ? row.start === left.get(row.reservation).start
        : row.aircraft !==
          (left.get(row.reservation).aircraft ?? request.aircraft),
    )
    .map(({reservation, start}) =>
      moves && !isSingle(request)
        ? {reservation, start}
        : {reservation, aircraft: left.get(reservation).aircraft},
    );
  return rest;
}

/**
 * @param {Desk} desk
 * @param {Job} job
 * @param {() => void} ask
 * @returns {Task}
 */
export function restTask(desk, job, ask) {
  const list = flightList(desk),
    request = {...job.request};

  async function plan() {
    await list.refresh();
    await list.loaded();
    const rest = restOf({...job, request}, list);
    const offer =
      (rest.flights ?? rest.selected).length > 0 &&
      (await askPlanner(desk, rest));
    return offer && (!offer.is_ready || offer.ops.length > 0)
      ? offer
      : emptyOffer(say("Nothing is left to do. Press Drop the rest."));
  }

  return {
    title: () => sayStored(job.title),
    isRest: true,
    plan,
    fields: (offer) => stopsShape(request, editorOf(request, ask), offer),
  };
}
