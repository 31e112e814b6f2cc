// Sign and send the transactions of a confirmed plan, one after the other.
//
// The browser stores the operations that the user has seen, and how many transactions
// are granted. So a reload goes on, and signs nothing else. The outbox has the
// transaction that was on its way, and finds its outcome.
import {failure, wait} from "../../common/api.js";
import {feesOf, hasRisen, simulateSeries} from "../dry_run.js";
import {MINUTE} from "../local.js";
import {recall, remember} from "../memory.js";
import {PART_NOTE} from "../pending.js";
import {causeOf, causeText, errorText, outcomeText} from "../signing.js";
import {hex, openOperation, unhex} from "../wire.js";
import {say, sayStored, storedText} from "../../common/words.js";
/** @import {StoredText, Text} from "../../common/words.js" */
/** @import {Price} from "../dry_run.js" */
/** @import {Desk} from "../main.js" */
/** @import {Request} from "../plan/check.js" */
/** @import {EncodedOp} from "../wire.js" */
/** @import {Purpose} from "./rest.js" */

/**
 * @typedef {object} Job
 * @property {string} id
 * @property {StoredText} title
 * @property {Request} [request] none: the job only confirms flights
 * @property {number} at the time of the confirmation
 * @property {{ops: [number, string][], purpose: Purpose, fees: Price[]}[]} batches
 * @property {Price[]} fees as confirmed; a batch has those of its last dry run
 * @property {number} done so many batches are granted
 * @property {StoredText} [problem] why it has stopped
 */

/** @typedef {ReturnType<typeof openJobs>} Jobs */

const CONSENT_MS = 10 * MINUTE; // after this, the user must look at the rest again
const AGAIN_MS = 2000; // after a dry run without an answer

/**
 * A key has one job at a time, which all its tabs show.
 * @param {Desk} desk
 * @param {() => void} redraw
 * @param {() => boolean} isShown the board, which has the job's banner
 */
export function openJobs(desk, redraw, isShown) {
  const {key} = desk.party,
    name = "job " + key.hex;
  /** @returns {Job | null} */
  const load = () => JSON.parse(recall("localStorage", name));
  let shown = load();
  /** @type {Error | null} */
  let unanswered = null; // the last dry run's error

  /** @param {Job | null} job */
  function store(job) {
    remember("localStorage", name, JSON.stringify(job));
    shown = job;
    redraw();
  }

  /**
   * Return a step's dry run. Ask again for as long as the confirmation lasts.
   * @param {Job} job
   * @param {EncodedOp[]} ops
   */
  async function tryOut({at}, ops) {
    for (; Math.abs(Date.now() - at) <= CONSENT_MS; await wait(AGAIN_MS)) {
      try {
        return await simulateSeries(desk, [ops]);
      } catch (error) {
        if (!error.isUnanswered && !["busy", "behind"].includes(error.code))
          throw error;
        unanswered = error;
        redraw();
      }
    }
    throw failure("old", () =>
      say("You confirmed this change more than 10 minutes ago."),
    );
  }

  /**
   * Throw unless the confirmation covers the next step. An operation has limits for
   * its prices, but none for the fee, which grows with time.
   * @param {Job} job
   * @param {EncodedOp[]} ops
   */
  async function checkConsent(job, ops) {
    const results = await tryOut(job, ops).finally(() => (unanswered = null));
    const code = causeOf(results[0].receipt);
    if (code)
      throw failure(code, () =>
        say(
          "Refused: {0}",
          causeText(desk, ops.map(openOperation), results[0].receipt),
        ),
      );

    job.batches[job.done].fees = feesOf(results);
    if (
      hasRisen(
        job.fees,
        job.batches.flatMap(({fees}) => fees),
      )
    )
      throw failure("fee", () =>
        say("The fee has risen. Check the new fee, and confirm again."),
      );
  }

  /**
   * Return the settled entry of a job's next transaction.
   * @param {Job} job
   */
  async function sendNext(job) {
    const {id, batches, done} = job;
    const note = `${PART_NOTE}${id} ${done}`;
    const sent = desk.outbox.entries(key.hex).find((one) => one.note === note);
    if (sent && !["sending", "waiting"].includes(sent.state)) return sent;
    const ops = batches[done].ops.map(([kind, body]) => ({
      kind,
      body: unhex(body),
    }));
    if (!sent) await checkConsent(job, ops);
    return desk.outbox.send(key, ops, {note});
  }

  /** @param {Job} job */
  async function run(job) {
    try {
      await desk.outbox.resume(); // another tab may have signed the next one
      while (job.done < job.batches.length) {
        const entry = await sendNext(job);
        if (entry.state !== "granted")
          throw failure("", () => outcomeText(entry, desk));
        job.done++;
        store(job.done < job.batches.length ? job : null);
        desk.outbox.dismiss(entry.id).catch(() => {});
        if (!shown) desk.notify(() => say("{0}: done.", sayStored(job.title)));
      }
    } catch (error) {
      store({...job, problem: storedText(() => errorText(error))});
      if (!isShown())
        desk.notify(
          () => say("{0}: stopped. See My flights.", sayStored(job.title)),
          "bad",
        );
    }
  }

  // The lock passes to another tab when this one is closed.
  const resume = () =>
    navigator.locks.request(name, async () => {
      shown = load();
      if (shown && !shown.problem) await run(shown);
    });

  addEventListener("storage", (event) => {
    if (event.key !== name) return;
    shown = load();
    redraw();
    resume();
  });
  desk.outbox.watch(redraw);
  if (shown) resume();

  return {
    current: () => shown,
    /** Return why the present step takes long, or undefined. */
    waitText: () =>
      unanswered
        ? errorText(unanswered)
        : desk.outbox
            .entries(key.hex)
            .filter(
              ({note, state}) =>
                note?.startsWith(PART_NOTE) && state === "waiting",
            )
            .map((entry) => outcomeText(entry, desk))[0],
    forget: () => store(null),
    /**
     * @param {Text} title
     * @param {Request | undefined} request
     * @param {{ops: EncodedOp[], purpose: Purpose, fees: Price[]}[]} batches
     * @param {Price[]} confirmed the fees that the user has seen
     */
    start(title, request, batches, confirmed) {
      store({
        id: crypto.randomUUID(),
        title: storedText(title),
        request,
        at: Date.now(),
        fees: confirmed,
        done: 0,
        batches: batches.map(({ops, purpose, fees}) => ({
          ops: ops.map(({kind, body}) => [kind, hex(body)]),
          purpose,
          fees,
        })),
      });
      resume();
    },
  };
}
