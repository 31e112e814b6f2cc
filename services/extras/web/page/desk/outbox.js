// Signed transactions, until their outcome is proved.
//
// The signed bytes are on the disk before they are sent. After a time-out or a
// reload, the same bytes are sent again, and take effect once (protocol.md,
// section 6). The server's answer only names a block: the outcome is read from
// that block, after its certificate is verified.
import {failure, post, wait} from "../common/api.js";
import {put, readAll, remove} from "./store.js";
import {hex, openTx, signTx, unpack, unsignedTx} from "./wire.js";
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Failure} from "../common/api.js" */
/** @import {Key} from "./keys.js" */
/** @import {Ledger} from "./ledger.js" */
/** @import {EncodedOp, Receipt, Tx} from "./wire.js" */

/**
 * sending   no answer yet
 * waiting   the outcome is unknown
 * granted   all operations were granted
 * refused   the receipt says why
 * lapsed    its time is over, and the server says that no block has it. No
 *           certificate can prove that
 * @typedef {"sending" | "waiting" | "granted" | "refused" | "lapsed"}
 *   EntryState
 */

/**
 * @typedef {object} Delivery
 * @property {EntryState} state
 * @property {string} network
 * @property {Uint8Array<ArrayBuffer>} signed
 * @property {number} at the time of signing
 * @property {number} skew the signer's clock less this device's
 * @property {string | null} note
 * @property {boolean} [isUrgent]
 * @property {Failure | null} problem the last error
 * @property {number} [height]
 * @property {Receipt} [receipt]
 */

/** @typedef {Tx & Delivery} Entry */

/**
 * @typedef {object} SendOptions
 * @property {number} [mode]
 * @property {string | null} [note] any text of the caller
 * @property {number} [now] the server's time, for an emergency on a device with
 *   a wrong clock. Nothing else should use a later time than the device's: with
 *   a false time, a server could keep a signature for later
 * @property {number} [validMs] the transaction expires so long after `now`
 * @property {boolean} [isUrgent] send it even if the disk is slow or full, and
 *   retry without back-off
 * @property {boolean} [isSeparate] sign anew, also while the same operations are on
 *   their way: those may have taken effect, and been undone since
 */

/** @typedef {ReturnType<typeof openOutbox>} Outbox */

const TIMEOUTS_MS = [5000, 10000, 30000, 60000]; // for the first tries, and later
const PAUSE_MS = [200, 500, 1000, 2000, 5000];
const WINDOW_MS = 300000; // a block can have a transaction so long before its end
const LAG_MS = 30000; // so long may the server's state lack a block that it has named
const KEPT_MS = 24 * 3600000; // then a settled entry is dropped

/**
 * @param {number[]} list
 * @param {number} tries
 */
const step = (list, tries) => list[Math.min(tries, list.length - 1)];
/** @param {Entry} entry */
const isOpen = ({state}) => state === "sending" || state === "waiting";

/**
 * True if an answer says that no block has the transaction, or ever will.
 * @param {Answer<"transactions", "post">} answer
 * @param {Entry} entry
 */
const isMissing = ({status, as_of_time: time, since = 0}, {validUntil}) =>
  status === "unknown" &&
  time >= validUntil &&
  since > 0 &&
  since < validUntil - WINDOW_MS;

/**
 * Return the outcome that an answer points to, or throw why there is none.
 * @param {Ledger} ledger
 * @param {Entry} entry
 * @param {Answer<"transactions", "post">} answer
 * @returns {Promise<Partial<Delivery>>}
 */
async function prove(ledger, entry, answer) {
  if (isMissing(answer, entry))
    throw Object.assign(failure("expired", ""), {isRefusal: true});
  if (answer.status !== "final") throw failure("not_final", "");

  const verifier = await ledger.verifier();
  const hash = hex(verifier.hash(unpack("envelope", entry.signed).body));
  const {height, txs} = await ledger
    .block(answer.height ?? 0)
    .catch((error) => {
      throw error.isUnanswered || error.code === "reset"
        ? error
        : failure("unproved", error.message);
    });
  const receipt = txs.find((tx) => tx.hash === hash)?.receipt;
  if (!receipt)
    throw failure("unproved", "the block that the server names lacks it");
  const isGranted = [receipt, ...receipt.ops].every(
    (one) => one.code === "granted",
  );
  return {state: isGranted ? "granted" : "refused", height, receipt};
}

/** @param {Ledger} ledger */
export function openOutbox(ledger) {
  /** @type {Map<string, Entry>} */
  const entries = new Map(); // by id; an entry is replaced, never changed
  /** @type {Map<string, Promise<Entry>>} */
  const running = new Map(); // promises of send(), by wallet and operations
  /** @type {Set<(entry: Entry) => void>} */
  const watchers = new Set();
  let newest = {height: 0, at: 0}; // the last block with an outcome, and when it was seen

  /** @param {Entry} entry */
  function report(entry) {
    const {height = 0} = entry;
    if (height > newest.height) newest = {height, at: Date.now()};
    entries.set(entry.id, entry);
    watchers.forEach((watcher) => queueMicrotask(() => watcher(entry)));
    return entry;
  }

  /**
   * Nothing is lost if this write fails: after a reload, the entry settles
   * again.
   * @param {Entry} entry
   * @param {Partial<Delivery>} outcome
   */
  function settle(entry, outcome) {
    /** @type {Entry} */
    const settled = {...entry, problem: null, ...outcome};
    if (!entries.has(entry.id)) return settled;
    put("outbox", settled).catch(() => {});
    return report(settled);
  }

  /**
   * A refusal by the server ends nothing early: until the transaction's time is
   * over, a server that lies could still pass it on.
   * @param {Entry} entry
   * @returns {Promise<Entry>}
   */
  async function deliver(entry) {
    for (let tries = 0; entries.has(entry.id); tries++) {
      const isOver = Date.now() + entry.skew >= entry.validUntil;
      if (entry.isUrgent && !isOver) tries = Math.min(tries, 1);
      try {
        const timeout = step(TIMEOUTS_MS, tries);
        const answer = await post("transactions", entry.signed, timeout);
        return settle(entry, await prove(ledger, entry, answer));
      } catch ({code, message, isRefusal}) {
        const problem = {
          code: typeof code === "string" ? code : "unproved",
          message,
        };
        if (isRefusal && isOver)
          return settle(entry, {state: "lapsed", problem});
        if (entries.has(entry.id))
          report({...entry, state: "waiting", problem});
      }
      await wait(step(PAUSE_MS, tries));
    }
    return {
      ...entry,
      state: "waiting",
      problem: {code: "dismissed", message: ""},
    };
  }

  /**
   * The same operations share one transaction while its outcome is unknown, so
   * a second click books nothing.
   * @param {string} wallet
   * @param {EncodedOp[]} ops
   * @param {() => Promise<Entry>} action
   */
  function once(wallet, ops, action) {
    const name = [
      wallet,
      ...ops.flatMap((op) => [op.kind, hex(op.body)]),
    ].join();
    if (!running.has(name))
      running.set(
        name,
        action().finally(() => running.delete(name)),
      );
    return running.get(name);
  }

  async function resume() {
    const rows = await readAll("outbox");
    const id = rows.length > 0 && (await ledger.id());
    for (const row of rows.sort((a, b) => a.at - b.at)) {
      if (!isOpen(row) && Date.now() - row.at > KEPT_MS)
        await remove("outbox", row.id);
      else if (
        row.network === id &&
        !entries.has(row.id) &&
        isOpen(report(row))
      )
        once(
          row.wallet,
          unpack("tx", unpack("envelope", row.signed).body).ops,
          () => deliver(row),
        );
    }
  }

  // The server may be down when the page opens.
  const ready = (async () => {
    for (let tries = 0; ; tries++) {
      try {
        return await resume();
      } catch (error) {
        if (error.code === "storage") return;
        await wait(step(PAUSE_MS, tries));
      }
    }
  })();

  /**
   * Sign operations, and return their entry when it is settled or dismissed. An
   * error means that nothing was sent.
   * @param {Key} key
   * @param {EncodedOp[]} ops
   * @param {SendOptions} [options]
   */
  async function send(
    key,
    ops,
    {
      mode = 0,
      note = null,
      now = Date.now(),
      validMs,
      isUrgent,
      isSeparate,
    } = {},
  ) {
    const skew = now - Date.now();
    const signAndDeliver = async () => {
      if (key.network !== (await ledger.id()))
        throw failure("network", "the key belongs to another network");
      const signed = await signTx(
        key,
        unsignedTx(key.hex, ops, mode, now, validMs),
      );
      /** @type {Entry} */
      const entry = {
        ...openTx(signed),
        network: key.network,
        at: Date.now(),
        note,
        signed,
        skew,
        isUrgent,
        state: "sending",
        problem: null,
      };
      const stored = put("outbox", entry);
      if (isUrgent) stored.catch(() => {});
      else await stored;
      return deliver(report(entry));
    };

    await ready;
    return isSeparate ? signAndDeliver() : once(key.hex, ops, signAndDeliver);
  }

  return {
    ready, // a promise: the entries of earlier pages are known
    resume, // also take those that other tabs have stored since
    send,
    /**
     * True if a state of this height lacks an outcome that has just been proved.
     * The nodes can send an outcome before the server has executed its block.
     * @param {number} height
     */
    isAhead: (height) =>
      height < newest.height && Math.abs(Date.now() - newest.at) < LAG_MS,
    /**
     * Return the entries of a wallet, the oldest first.
     * @param {string} wallet
     */
    entries: (wallet) =>
      [...entries.values()].filter((one) => one.wallet === wallet),
    /**
     * Call a function with each new or changed entry. Return one that ends
     * this.
     * @param {(entry: Entry) => void} watcher
     */
    watch(watcher) {
      watchers.add(watcher);
      return () => watchers.delete(watcher);
    },
    /**
     * Drop an entry. An open one can still take effect until its time is over.
     * @param {string} id
     */
    dismiss(id) {
      entries.delete(id);
      return remove("outbox", id);
    },
  };
}
