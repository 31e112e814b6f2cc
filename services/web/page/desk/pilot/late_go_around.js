// Keep a pilot's earlier go-around from ending the emergency that has overtaken it.
//
// Before protocol version 3, the ledger cannot tell such a go-around from a wanted
// stop, but this device knows the order of signing. It repeats the emergency with the
// same fields and the same expiry.
// So the port sees nothing that a slow link could not have brought it.
import {wait} from "../../common/api.js";
import {hex, isIfOpen, operation} from "../wire.js";
/** @import {Desk} from "../main.js" */
/** @import {Entry} from "../outbox.js" */

const POLL_MS = 500;

/** @param {Entry} entry */
const timeOf = ({skew}) => Date.now() + skew;

/**
 * @param {Entry} entry
 * @param {string} landing
 */
const isAbout = ({ops: [{fields}]}, landing) =>
  Boolean(fields.reservation) && hex(fields.reservation) === landing;

/**
 * An emergency raises the landing's version, and a go-around may leave it as it is.
 * @param {Partial<Entry>} around
 * @param {Entry} last
 */
function hasEndedEmergency(around, last) {
  const [late] = around.receipt.ops,
    [early] = last.receipt.ops;
  return (
    last.ops[0].name === "declare_emergency" &&
    late?.code === "granted" &&
    early?.code === "granted" &&
    late.details.version >= early.details.version
  );
}

/**
 * @param {Desk} desk
 * @param {Entry} emergency
 */
async function repeat(desk, emergency) {
  const now = timeOf(emergency),
    validMs = emergency.validUntil - Math.round(now);
  if (validMs <= 0) return;

  const op = operation("declare_emergency", emergency.ops[0].fields);
  const options = {now, validMs, isUrgent: true, ifOpen: isIfOpen(emergency)};
  const entry = await desk.outbox.send(desk.party.key, [op], options);
  desk.pending.settle(entry, false);
}

/**
 * Wait for the outcomes of a go-around and of the pilot's last word on its landing.
 * @param {Desk} desk
 * @param {Entry} around
 * @param {string} landing
 */
async function follow(desk, around, landing) {
  let last = around,
    outcome = null;
  const unwatch = desk.outbox.watch((entry) => {
    if (isAbout(entry, landing) && entry.at >= last.at) last = entry;
  });

  do {
    await wait(POLL_MS);
    outcome ??= await desk.outbox.lookUp(around).catch(() => {});
  } while (!(outcome && last.receipt) && timeOf(last) < last.validUntil);
  unwatch();

  if (outcome && last.receipt && hasEndedEmergency(outcome, last))
    await repeat(desk, last);
}

/**
 * Stop sending a landing's go-arounds. Call this before an emergency is sent.
 * @param {Desk} desk
 * @param {string} landing
 */
export function withdrawGoArounds(desk, landing) {
  for (const entry of desk.outbox.entries(desk.party.key.hex)) {
    const isUnsettled = !entry.receipt && entry.ops[0].name === "go_around";
    if (!isUnsettled || !isAbout(entry, landing)) continue;
    desk.outbox.dismiss(entry.id).catch(() => {});
    follow(desk, entry, landing).catch(() => {});
  }
}
