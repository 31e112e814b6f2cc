// What operators and pilots read about a pad that a port's staff have stopped.
import {isolated, portName} from "../common/names.js";
import {say, stoppedSince, stopReason} from "../common/words.js";
import {clockOf} from "./local.js";
/** @import {Pad} from "#openapi" */

/**
 * @param {string} port
 * @param {Pad} pad a stopped one
 * @returns {string}
 */
export const stoppedText = (port, pad) =>
  say(
    "{0}, pad {1} is stopped since {2}: {3}",
    portName(port),
    pad.name,
    clockOf(port).moment(stoppedSince(pad)),
    isolated(stopReason(pad)),
  );
