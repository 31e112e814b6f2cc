// The desk's connection: whether it is good, and when the ledger has changed.
import {listen} from "../common/stream.js";
import {N_} from "../common/words.js";
/** @import {Block} from "#openapi" */
/** @import {Status} from "../common/feed.js" */

/**
 * link     null, or the marked text for what is wrong; only if that has changed
 * change   the ledger has new blocks, or some may have been missed
 * block    an event of the server's stream
 * @typedef {["link", string | null] | ["change", undefined?] | ["block",
 *   Block]} LinkEvent
 */

const CHANGE_MS = 500; // time between two reports of a change
export const CLOSED = N_(
  "This network is closed, and no key of this browser is enrolled. Ask " +
    "your company's manager, or the authority.",
);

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
  function takeStatus({network: {id}, stale, final}) {
    // The keys and the verifier belong to one network.
    if (id !== (network ??= id)) location.reload();
    isWorking = !stale && final.voters_up >= final.signatures_needed;
    report();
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
