// The user's keys. The browser signs with them, but gives their secret to no
// script: they are not extractable (WebCrypto).
//
// A key belongs to the network for which it was made or imported. So a server
// that sends another genesis later, with voters of its own, cannot have
// anything verified for this key.
import {failure} from "../common/api.js";
import {put, readAll, remove} from "./store.js";
import {hex, unhex} from "./wire.js";
/** @import {Ledger} from "./ledger.js" */

/**
 * @typedef {object} Key
 * @property {string} hex the public key
 * @property {string} network
 * @property {(bytes: Uint8Array<ArrayBuffer>) => Promise<Uint8Array>} sign
 */

/** @typedef {{hex: string, network: string, secret: CryptoKey}} StoredKey */

const ED25519 = {name: "Ed25519"};
const BEFORE_SEED = "302e020100300506032b657004220420"; // PKCS #8 (RFC 8410 §7)

/**
 * @param {StoredKey} key
 * @returns {Key}
 */
const keyOf = ({secret, ...names}) => ({
  ...names,
  sign: async (bytes) =>
    new Uint8Array(await crypto.subtle.sign(ED25519, secret, bytes)),
});

/**
 * Throw "insecure" on a page without TLS, and "old_browser" without Ed25519.
 * @param {(subtle: SubtleCrypto) => Promise<Key>} action
 */
async function withWebCrypto(action) {
  if (!crypto.subtle)
    throw failure("insecure", "a browser keeps keys only for pages with https");
  try {
    return await action(crypto.subtle);
  } catch (error) {
    throw error.name === "NotSupportedError"
      ? failure("old_browser", "this browser cannot sign with Ed25519")
      : error;
  }
}

/**
 * @param {Ledger} ledger
 * @param {Uint8Array} publicKey
 * @param {CryptoKey} secret
 */
async function keep(ledger, publicKey, secret) {
  const {id} = await ledger.network();
  const row = {network: id, hex: hex(publicKey), secret};
  await put("keys", row);
  return keyOf(row);
}

/**
 * @param {string} network its id
 * @returns {Promise<Key[]>}
 */
export const keysOf = async (network) =>
  (await readAll("keys")).filter((row) => row.network === network).map(keyOf);

/**
 * Return the keys for the server's network. Without any key, this does not wait
 * for the genesis.
 * @param {Ledger} ledger
 * @returns {Promise<Key[]>}
 */
export async function listKeys(ledger) {
  const rows = await readAll("keys");
  const id = rows.length > 0 && (await ledger.id());
  return rows.filter((row) => row.network === id).map(keyOf);
}

/**
 * Return the number of keys that belong to other networks.
 * @param {Ledger} ledger
 * @returns {Promise<number>}
 */
export const countOtherKeys = async (ledger) =>
  (await readAll("keys")).length - (await listKeys(ledger)).length;

/**
 * @param {Ledger} ledger
 * @returns {Promise<Key>}
 */
export const makeKey = (ledger) =>
  withWebCrypto(async (subtle) => {
    const pair = /** @type {CryptoKeyPair} */ (
      await subtle.generateKey(ED25519, false, ["sign"])
    );
    const publicKey = new Uint8Array(
      await subtle.exportKey("raw", pair.publicKey),
    );
    // No copy of this key exists, so ask the browser never to evict it.
    navigator.storage?.persist?.();
    return keep(ledger, publicKey, pair.privateKey);
  });

/**
 * Import the text of a key file (protocol.md, section 1). Errors: "passphrase"
 * if it is encrypted, and "key_file" if it is damaged or something else.
 * @param {Ledger} ledger
 * @param {string} text
 * @returns {Promise<Key>}
 */
export const importKey = (ledger, text) =>
  withWebCrypto(async (subtle) => {
    /** @param {string} name */
    const line = (name) =>
      new RegExp(`^${name} ([0-9a-f]{64})\\r?$`, "m").exec(text)?.[1] ?? "";
    if (/^sealed /m.test(text))
      throw failure("passphrase", "the key file has a passphrase");
    if (!/^perch-key 1\r?$/m.test(text) || !line("public") || !line("seed"))
      throw failure("key_file", "this is no key file of Perch");

    const publicKey = unhex(line("public"));
    const secret = await subtle.importKey(
      "pkcs8",
      unhex(BEFORE_SEED + line("seed")),
      ED25519,
      false,
      ["sign"],
    );
    // A test signature shows that the two lines belong together.
    const probe = new Uint8Array(1);
    const isPair = await subtle.verify(
      ED25519,
      await subtle.importKey("raw", publicKey, ED25519, false, ["verify"]),
      await subtle.sign(ED25519, secret, probe),
      probe,
    );
    if (!isPair)
      throw failure("key_file", "the seed does not belong to the public key");
    return keep(ledger, publicKey, secret);
  });

/**
 * @param {Key} key
 * @returns {Promise<undefined>}
 */
export const forgetKey = (key) => remove("keys", [key.network, key.hex]);
