// Keys, signatures and hashes (schemas/protocol.md, sections 3 and 4).
//
// Only libsodium decides whether a signature is valid: Node.js itself accepts
// some that the nodes refuse.
import {accessSync, constants, readFileSync, statSync} from "node:fs";
import {Dealer, context} from "zeromq";
import {must, pack, parseHex, rules} from "./messages.mjs";
import sodium from "./sodium.cjs";

// A connection with its monitor takes three sockets. The default of 1,023 would
// serve only about a hundred clients in a process.
context.maxSockets = Math.max(
  context.maxSockets,
  Math.min(16384, context.maxSocketsLimit),
);

// With this option, a small message keeps the whole buffer into which it was read.
// Then the limit on bytes in relay.mjs would not limit memory.
const ZERO_COPY_RECV = 10;
// @ts-expect-error zeromq.js has no public name for it.
context.setBoolOption(ZERO_COPY_RECV, false);

/**
 * @param {...Uint8Array} parts
 * @returns {Uint8Array}
 */
export function h(...parts) {
  const hash = Buffer.allocUnsafe(32);
  sodium.crypto_generichash(hash, Buffer.concat(parts));
  return hash;
}

/**
 * @param {string} name
 * @param {Uint8Array} network
 * @param {Uint8Array} body
 * @returns {Buffer}
 */
export const signedBytes = (name, network, body) =>
  Buffer.concat([Buffer.from(`perch/1/${name}\0`), network, body]);

/**
 * @param {Uint8Array} key
 * @param {Uint8Array} signature
 * @param {Uint8Array} message
 * @returns {boolean}
 */
export const hasSigned = (key, signature, message) =>
  sodium.crypto_sign_verify_detached(signature, message, key);

/** Return 16 random bytes. */
export function newId() {
  const id = Buffer.allocUnsafe(16);
  sodium.randombytes_buf(id);
  return id;
}

/** @param {Uint8Array} key */
function curveKey(key) {
  const converted = Buffer.alloc(32);
  sodium.crypto_sign_ed25519_pk_to_curve25519(converted, key);
  return converted;
}

/**
 * @param {string} name
 * @param {string} digits
 * @returns {Buffer}
 */
export function parseKey(name, digits) {
  try {
    const key = parseHex(name, digits, 32);
    curveKey(key);
    return key;
  } catch {
    throw new RangeError(
      `${name}: not a key; expected 64 hex digits (perch-wallet key show)`,
    );
  }
}

/**
 * Return whether root may write to this file, which only a read-only mount
 * prevents.
 * @param {string} path
 */
function rootCanWrite(path) {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Refuse a file that other users can read. Root can provide a file to a group,
 * as systemd and Kubernetes do (shared/config/secret.c).
 * @param {string} path
 */
function checkPrivate(path) {
  if (!process.geteuid) return; // Windows has no such modes
  const {uid, mode} = statSync(path);
  const isProvided =
    uid === 0 && (process.geteuid() !== 0 || !rootCanWrite(path));
  must(
    (mode & (isProvided ? 0o037 : 0o077)) === 0,
    `${path}: other users may read the secret in this file; ` +
      (isProvided
        ? "root has to give it the mode 0440"
        : "run chmod 600 on it"),
  );
}

/**
 * @param {string} path
 * @returns {Buffer}
 */
export function readSeed(path) {
  const seed = /^seed ([0-9a-f]{64})$/m.exec(readFileSync(path, "utf8"));
  must(
    seed,
    `${path} has no key, or one with a passphrase; use an unencrypted key file`,
  );
  checkPrivate(path);
  return Buffer.from(seed[1], "hex");
}

const LETTERS =
  "0123456789abcdefghijklmnopqrstuvwxyz" +
  "ABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";

/** @param {Uint8Array} key */
function z85(key) {
  let text = "";
  for (let i = 0; i < 32; i += 4)
    for (let power = 85 ** 4; power >= 1; power /= 85)
      text +=
        LETTERS[Math.floor(Buffer.from(key).readUInt32BE(i) / power) % 85];
  return text;
}

// A key pair in a network. It signs, and authenticates connections.
export class Identity {
  key = Buffer.alloc(32);
  #secret = Buffer.alloc(64);
  #curveSecret = Buffer.alloc(32);

  /**
   * @param {Uint8Array} network
   * @param {Uint8Array} seed
   */
  constructor(network, seed) {
    this.network = network;
    sodium.crypto_sign_seed_keypair(this.key, this.#secret, seed);
    sodium.crypto_sign_ed25519_sk_to_curve25519(
      this.#curveSecret,
      this.#secret,
    );
  }

  /**
   * @param {string} name
   * @param {Uint8Array} body
   * @param {Uint8Array} [network]
   */
  sign(name, body, network = this.network) {
    const signature = Buffer.alloc(64);
    sodium.crypto_sign_detached(
      signature,
      signedBytes(name, network, body),
      this.#secret,
    );
    return signature;
  }

  /**
   * @param {string} name
   * @param {Uint8Array} body
   * @param {Uint8Array} [network] another id, for a dry run
   */
  envelope(name, body, network) {
    const {message, signed} = rules[name];
    return pack("envelope", {
      version: 1,
      type: message,
      sender: this.key,
      body,
      signature: signed && this.sign(name, body, network),
    });
  }

  /**
   * Return a socket for one connection. Only the server with this key can answer.
   * @param {Uint8Array} server
   */
  socketFor(server) {
    return new Dealer({
      linger: 0,
      maxMessageSize: 65569,
      reconnectInterval: 2 ** 30, // never: another program may have the relay's port
      heartbeatInterval: 2000,
      heartbeatTimeout: 6000,
      receiveHighWaterMark: 0,
      curvePublicKey: z85(curveKey(this.key)),
      curveSecretKey: z85(this.#curveSecret),
      curveServerKey: z85(curveKey(server)),
    });
  }
}
