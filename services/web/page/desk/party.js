// The party for which a key signs, and what the key may do there.
//
// The key that signs is `party.key`. It is the party's own one, `party.hex`, or
// that of one of its devices. The authority can replace the own key while a device
// goes on, so whatever must last is filed under `party.key.hex`.
//
// All of this is the server's word. It chooses views and buttons, and the ledger
// checks each transaction by itself.
import {get, wait} from "../common/api.js";
import {recall, remember} from "./memory.js";
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Key} from "./keys.js" */
/** @import {Desk} from "./main.js" */

/**
 * The state "forgotten": this browser has seen the key enrolled, and the ledger
 * no longer knows it. Protocol version 1 forgets a replaced key at once.
 * @typedef {Omit<Answer<"parties/KEY">, "key" | "key_state"> & {key: Key, hex:
 *   string, key_state: Answer<"parties/KEY">["key_state"] | "forgotten"}} Party
 */

/** @typedef {"manage" | "book" | "fly"} Right */

const PAUSE_MS = 1000; // between two questions about the party
/** @type {Record<string, Right[]>} */
const RIGHTS = {
  manage: ["manage", "book", "fly"],
  book: ["book", "fly"],
  fly: ["fly"],
};

/**
 * @param {Party} party
 * @returns {boolean}
 */
export const canSign = ({key_state: state}) =>
  state === "own" || state === "device";

/**
 * @param {Party} party
 * @param {Right} right
 * @returns {boolean}
 */
export const may = (party, right) =>
  canSign(party) &&
  Boolean(RIGHTS[party.device?.role ?? "manage"]?.includes(right));

/**
 * True if a key is the party's, or has been.
 * @param {Party} party
 * @param {string} hex
 * @returns {boolean}
 */
export const hasKey = (party, hex) =>
  hex === party.hex || party.keys.some(({key}) => key === hex);

/**
 * True if a reservation is the party's. Its row can show a new own key before
 * followParty() has seen that, so a device also goes by the name.
 * @param {Party} party
 * @param {{wallet?: string, operator?: string}} row
 * @returns {boolean}
 */
export const owns = (party, {wallet, operator}) =>
  hasKey(party, wallet) || (party.device !== null && operator === party.name);

/**
 * Return the party of a key. Its role is "none" unless the key can sign.
 * @param {Key} key
 * @returns {Promise<Party>}
 */
export async function loadParty(key) {
  const answer = await get(`parties/${key.hex}`);
  /** @type {Party} */
  const party = {...answer, key, hex: answer.party ?? key.hex};
  const name = "enrolled " + key.hex;

  if (canSign(party)) remember("localStorage", name, "yes");
  else if (party.key_state === "unknown" && recall("localStorage", name))
    party.key_state = "forgotten";
  return party;
}

/**
 * Keep `desk.party` up to date, and call changed() after each change. A key that
 * can no longer sign keeps the last data of its party, for the open views. Return
 * a function that asks the server at once.
 * @param {Desk} desk
 * @param {() => void} changed
 * @returns {() => Promise<void>}
 */
export function followParty(desk, changed) {
  const {party} = desk;
  const text = () => JSON.stringify({...party, as_of: null});
  let isOld = true,
    asked = 0,
    taken = 0;

  async function renew() {
    const number = ++asked;
    const present = await loadParty(party.key),
      before = text();
    if (number < taken) return;

    taken = number;
    Object.assign(
      party,
      canSign(present) ? present : {key_state: present.key_state},
    );
    if (text() !== before) changed();
  }

  // A device ends without a block, and a key that is out may get no stream.
  const isInDoubt = () =>
    !canSign(party) ||
    (party.device?.until > 0 && party.device.until <= Date.now());

  async function poll() {
    for (; ; await wait(PAUSE_MS)) {
      if (!isOld && (document.hidden || !isInDoubt())) continue;
      isOld = false;
      await renew().catch(() => (isOld = true));
    }
  }

  desk.on("change", () => (isOld = true));
  poll();
  return renew;
}
