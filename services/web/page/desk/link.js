// The desk's connection: whether it is good, when the ledger has changed, and
// whether this device's clock agrees with the server's.
import {get} from "../common/api.js";
import {listen} from "../common/stream.js";
import {N_, say} from "../common/words.js";
import {length} from "./local.js";
import {CLOCK_MS} from "./start.js";
/** @import {Block} from "#openapi" */
/** @import {Status} from "../common/feed.js" */

/**
 * link     null, or the marked text for what is wrong; only if that has changed
 * change   the ledger has new blocks, or some may have been missed
 * block    an event of the server's stream
 * clock    ms by which this device is ahead of the server; 0: the clock is right
 * @typedef {["link", string | null] | ["clock", number] | ["change", undefined?] | ["block",
 *   Block]} LinkEvent
 */

const CHANGE_MS = 500; // time between two reports of a change
export const CLOSED = N_(
  "This network is closed, and no key of this browser is enrolled. Ask " +
    "your company's manager, or the authority.",
);

/**
 * @param {number} error ms by which this device is ahead of the server
 * @returns {string}
 */
export function clockText(error) {
  const by = length(Math.round(Math.abs(error) / 1000) * 1000);
  return error > 0
    ? say(
        "This device's clock is wrong: it is {0} ahead of the server's. Set it to automatic.",
        by,
      )
    : say(
        "This device's clock is wrong: it is {0} behind the server's. Set it to automatic.",
        by,
      );
}

/**
 * Return the error of this device's clock, or 0 if it is tolerable. A time that
 * has waited on its way looks wrong, too. So a request of this tab decides.
 * @param {number} reported the server's time, some time ago
 */
async function findClockError(reported) {
  const sent = Date.now();
  if (!(Math.abs(sent - reported) > CLOCK_MS)) return 0;
  const {now} = await get("status");
  const error = Math.max(sent - now, 0) || Math.min(Date.now() - now, 0);
  return Math.abs(error) > CLOCK_MS ? error : 0;
}

/** @param {(...event: LinkEvent) => void} emit */
export function followLink(emit) {
  let isAnswered = true,
    isWorking = true;
  /** @type {string | null} */
  let problem = null;
  /** @type {string | null} */
  let network = null;
  /** @type {string | null} */
  let refusal = null; // why the server lets no key of this browser in
  let isResting = false,
    hasChanged = false;

  function report() {
    const now =
      refusal ??
      (!isAnswered || !navigator.onLine
        ? N_(
            "The server does not answer. What you see may be old. The desk tries again.",
          )
        : isWorking
          ? null
          : N_(
              "The server reaches too few nodes. What you see may be old, and " +
                "nothing becomes final.",
            ));
    if (now === problem) return;
    problem = now;
    emit("link", problem);
    if (!problem || refusal) change(); // a refusal means that a key has changed
  }

  function change() {
    hasChanged = isResting;
    if (isResting) return;
    isResting = true;
    emit("change");
    setTimeout(() => {
      isResting = false;
      if (hasChanged) change();
    }, CHANGE_MS);
  }

  /**
   * @param {string | null} why
   * @param {string} [code]
   */
  function takeLink(why, code) {
    refusal = code === "sign_in" ? CLOSED : code === "host" ? why : null;
    isAnswered = why === null;
    report();
  }

  /** @param {Status} status */
  function takeStatus({network: {id}, stale, final, now}) {
    // The keys and the verifier belong to one network.
    if (id !== (network ??= id)) location.reload();
    isWorking = !stale && final.voters_up >= final.signatures_needed;
    report();
    findClockError(now).then(
      (error) => emit("clock", error),
      () => {},
    );
  }

  addEventListener("online", report);
  addEventListener("offline", report);
  listen((...[type, data]) => {
    if (type === "link") takeLink(data);
    else if (type === "network") takeStatus(data);
    else if (type === "block") emit("block", data);
    if (type === "block" || type === "start") change();
  }, takeLink);
}
