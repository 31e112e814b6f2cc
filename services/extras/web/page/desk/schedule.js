// Read a schedule in CSV. The server parses it with the wallet's code, so both
// read a file alike. Its answer only proposes what to sign.
import {post} from "../common/api.js";
import {say, settings} from "../common/words.js";
/** @import {PlanWish} from "#openapi" */

/**
 * `column` is a heading, or "" for a whole row or the file.
 * @typedef {{row: number, column: string, text: string}} Mistake
 */

const KIB_MAX = 1024; // SCHEDULE_BYTES_MAX of shared/sheet/schedule.h
const UPLOAD_MS = 30000;

/**
 * Return the rows without a mistake in order of departure, and the mistakes in
 * order of row. `ignored` has a warning for each column that was not read. Throw if
 * the server does not answer.
 * @param {Uint8Array<ArrayBuffer>} bytes
 * @param {string} dateOrder "dmy", "mdy", "ymd", or "" if the user has not chosen
 * @returns {Promise<{flights: PlanWish[], mistakes: Mistake[], ignored: string[],
 *   needsDateOrder?: boolean}>}
 */
export async function readSchedule(bytes, dateOrder) {
  if (bytes.length > KIB_MAX * 1024) {
    const text = say("the file has more than {0} KiB; split it", KIB_MAX);
    return {flights: [], mistakes: [{row: 1, column: "", text}], ignored: []};
  }

  const {flights, mistakes, more, ignored, needs_date_order} = await post(
    `schedule?lang=${settings.language}${dateOrder && `&date_order=${dateOrder}`}`,
    bytes,
    UPLOAD_MS,
  );
  if (more)
    mistakes.push({
      row: mistakes[mistakes.length - 1].row,
      column: "",
      text: say("more mistakes follow; correct these first"),
    });

  return {
    flights: flights.map((one) => ({
      row: one.row,
      aircraft: one.aircraft,
      halves: [
        {
          port: one.from,
          pad: one.from_pad,
          start: one.departure,
          length_ms: one.slot,
        },
        {
          port: one.to,
          pad: one.to_pad,
          start: one.arrival,
          length_ms: one.slot,
        },
      ],
      alternate_port: one.alternate_port,
      alternate_pad: one.alternate_pad,
    })),
    mistakes,
    needsDateOrder: needs_date_order,
    ignored: ignored.map(({row, text}) => say("Row {0}: {1}", row, text)),
  };
}
