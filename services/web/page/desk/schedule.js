// Read a schedule in CSV. The server parses it with the wallet's code, so both
// read a file alike. Its answer only proposes what to sign.
import {post} from "../common/api.js";
import {say, settings} from "../common/words.js";

/**
 * @typedef {object} ScheduledFlight
 * @property {number} row as a spreadsheet counts
 * @property {string} aircraft in the ledger's form
 * @property {string} from
 * @property {string} fromPad "": any
 * @property {string} to
 * @property {string} toPad "": any
 * @property {number} departure start of the take-off's slot
 * @property {number} arrival start of the landing's slot
 * @property {number | null} slot in ms; null: each port's own
 */

/**
 * `column` is a heading, or "" for a whole row or the file.
 * @typedef {{row: number, column: string, text: string}} Mistake
 */

const KIB_MAX = 128; // SCHEDULE_BYTES_MAX of shared/sheet/schedule.h
const UPLOAD_MS = 30000;

/**
 * Return the rows without a mistake in order of departure, and the mistakes in
 * order of row. Throw if the server does not answer.
 * @param {Uint8Array<ArrayBuffer>} bytes
 * @returns {Promise<{flights: ScheduledFlight[], mistakes: Mistake[]}>}
 */
export async function readSchedule(bytes) {
  if (bytes.length > KIB_MAX * 1024) {
    const text = say("the file has more than {0} KiB; split it", KIB_MAX);
    return {flights: [], mistakes: [{row: 1, column: "", text}]};
  }

  const {flights, mistakes, more} = await post(
    `schedule?lang=${settings.language}`,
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
    flights: flights.map(({from_pad: fromPad, to_pad: toPad, ...rest}) => ({
      ...rest,
      fromPad,
      toPad,
    })),
    mistakes,
  };
}
