// Find the present state of one reservation.
import {NoAnswer, Refused, verify} from "./errors.mjs";
import {hex, same} from "./messages.mjs";
import {blockOf} from "./proofs.mjs";
import {reservationOf} from "./values.mjs";
/** @import {Messages} from "#messages" */
/** @import {Evaluator, Timetable} from "./evaluator.mjs" */
/** @import {Block} from "./index.d.ts" */
/** @import {Network} from "./network.mjs" */

export const WAITLISTED = 7; // higher states have ended

/** @param {{state: number}} record */
export const isLive = ({state}) => state > 0 && state < WAITLISTED;

/** @param {Block} block */
export const grantedIn = ({transactions}) =>
  transactions.flatMap(({wallet, operations}) =>
    operations
      .filter(({code}) => code === "granted")
      .map((op) => ({...op, wallet})),
  );

/**
 * Return the port and the alternate that a certified block has for a booking.
 * @param {Network} network
 * @param {Messages["record_reservation"]} record
 * @param {number} deadline
 * @returns {Promise<string[]>}
 */
async function bookedPorts(network, {id, height}, deadline) {
  let block;
  try {
    block = await network.first(async (node) => {
      const found = await network.certifiedBlock(node, height);
      verify(found.height === height, "another block");
      return found;
    }, deadline);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    verify(
      height > 0 && height <= network.height,
      "a booking in a block that does not exist",
    );
    return []; // the block is pruned
  }

  const op = grantedIn(blockOf(block)).find(
    ({reservation}) => reservation?.id === hex(id),
  );
  verify(op, "a booking that its block does not have");
  return [op.reservation.port, op.fields.alternate_port].filter(Boolean);
}

/**
 * Prove a live reservation, or else that none of its ports has it.
 * @param {Evaluator} evaluator
 * @param {Uint8Array} id
 * @param {number} least
 * @param {number} deadline
 */
export async function readReservation(evaluator, id, least, deadline) {
  const history = await evaluator.readHistory(id, least, deadline);
  const last = history.at(-1).reservation;
  verify(same(last.id, id), "the history of another reservation");
  /** @param {Timetable} table */
  const find = ({records}) => records.find((each) => same(each.id, id));

  if (isLive(last)) {
    verify(last.start < last.end, "a reservation that ends before its start");
    const window = {start: last.start, end: last.start + 1};
    const table = await evaluator.readWindow(
      last.port,
      window,
      least,
      deadline,
    );
    if (find(table)) return reservationOf(find(table));
    const later = await evaluator.readHistory(id, table.height, deadline);
    verify(
      later.length > history.length,
      "a reservation that its port does not have",
    );
    throw new NoAnswer(
      "the reservation changed while it was being verified; try again",
    );
  }

  const ports = new Set([
    ...history.map(({reservation}) => reservation.port),
    ...(await bookedPorts(evaluator.network, last, deadline)),
  ]);
  for (const port of ports) {
    const record = find(await evaluator.readPort(port, least, deadline));
    if (record) return reservationOf(record);
  }
  return reservationOf(last);
}
