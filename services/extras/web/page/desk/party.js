// The party for which a key signs, and what the key may do there.
//
// The key that signs is `party.key`. It is the party's own one, `party.hex`, or
// that of one of its devices. The authority can replace the own key while a device
// goes on, so whatever must last is filed under `party.key.hex`.
//
// All of this is the server's word. It chooses views and buttons, and the ledger
// checks each transaction by itself.
import {get, wait} from "../common/api.js";
import {N_, say, sayWord} from "../common/words.js";
import {watchTopics} from "./link.js";
import {DAY, HOUR, ownClock} from "./local.js";
import {recall, remember} from "./memory.js";
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Key} from "./keys.js" */
/** @import {Desk} from "./main.js" */

/**
 * The state "forgotten": this browser has seen the key enrolled, and the ledger
 * no longer knows it.
 * @typedef {Omit<Answer<"parties/KEY">, "key" | "key_state"> & {key: Key, hex:
 *   string, key_state: Answer<"parties/KEY">["key_state"] | "forgotten"}} Party
 */

/** @typedef {"manage" | "book" | "fly"} Right */

const PROTOCOL = 4; // the only version whose operations the desk signs
const PAUSE_MS = 1000; // between two questions about the party
const RESERVE_MS = HOUR; // a device outlasts its flight's landing slot by so much
const WARNING_MS = 3 * DAY; // before a device ends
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
 * True if this device could end while a flight that lands by `end` is in the air.
 * @param {Party} party
 * @param {number} end
 * @returns {boolean}
 */
export const endsTooSoon = ({device}, end) =>
  device?.until > 0 && device.until < end + RESERVE_MS;

/**
 * @param {Party} party
 * @returns {string}
 */
export const tooSoonText = ({device}) =>
  say(
    "This device expires on {0}, less than an hour after the landing " +
      "slot, so it cannot ask to take off. Ask a manager to extend the " +
      "device.",
    ownClock().fullMoment(device.until),
  );

/**
 * Return a warning if this device ends within days, or else false.
 * @param {Party} party
 * @returns {string | false}
 */
export const endingText = (party) =>
  canSign(party) &&
  party.device?.until > 0 &&
  party.device.until < Date.now() + WARNING_MS &&
  say(
    "This device expires on {0}. A manager of {1} can extend it.",
    ownClock().fullMoment(party.device.until),
    party.name,
  );

/**
 * Return why the desk does not work on this network, and the cure; else false.
 * @param {Pick<Party, "protocol">} party
 * @returns {string | false}
 */
export const oldNetworkText = ({protocol}) =>
  protocol < PROTOCOL &&
  say(
    "This network runs protocol version {0}, and the desk needs version {1}. " +
      "Ask the network's authority to raise the version with perch-wallet upgrade.",
    protocol,
    PROTOCOL,
  );

const RETIRED = {
  ended: N_(
    "This device has expired. Ask a manager of your company to extend it. " +
      "In the air, call a colleague, who can take over the flight.",
  ),
  removed: N_(
    "This device was removed from its company. To work again, ask to join " +
      "with a new key. In the air, call a colleague, who can take over the flight.",
  ),
  replaced: N_(
    "The authority has replaced this key, and it may be stolen. Press " +
      "Forget under Keys. Then use your company's new key, or join as a " +
      "device.",
  ),
  forgotten: N_(
    "This key was replaced or removed, and may be stolen. Never register " +
      "it again. Press Forget under Keys, and ask your company what to do " +
      "next.",
  ),
};

/**
 * Return why a key that was enrolled cannot sign, and the fix; else false.
 * @param {Party} party
 * @returns {string | false}
 */
export const retiredText = ({key_state: state}) =>
  Object.hasOwn(RETIRED, state) && sayWord(RETIRED, state);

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

  watchTopics(() => (isOld = true))(["party/" + party.key.hex]);
  desk.on("link", () => (isOld = true)); // a closed network cuts a removed key off
  poll();
  return renew;
}
