// Sign in to a closed network, with the keys of this browser.
//
// The server's cookie serves all tabs and their shared stream. Any enrolled key
// may read the timetables, so the cookie may be that of another tab's party. When it
// stops working, api.js signs in again, with the first key that is still enrolled.
// A party's own lists need its own token: see withToken(). No clock of this device
// takes part.
import {ask, failure, get} from "../common/api.js";
import {keysOf} from "./keys.js";
import {hex, signAs} from "./wire.js";
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Key} from "./keys.js" */

/**
 * Return a token for a key. The server also sets it as its cookie.
 * @param {Key} key
 * @param {string} challenge
 * @returns {Promise<string>}
 */
async function openSession(key, challenge) {
  const body = `${challenge}.${location.host}`;
  const signature = await signAs(
    key,
    "sign_in",
    new TextEncoder().encode(body),
  );
  /** @type {Answer<"session", "post">} */
  const {token} = await ask("session", {
    method: "POST",
    headers: {"X-Perch-Proof": [key.hex, hex(signature), body].join(".")},
  });
  return token;
}

/** Get a new cookie. The error "sign_in": no key of this browser is enrolled. */
export async function signIn() {
  const {challenge, network} = await get("challenge");
  for (const key of await keysOf(network)) {
    try {
      await openSession(key, challenge);
      return;
    } catch (error) {
      if (error.code !== "role") throw error;
    }
  }
  throw failure("sign_in", "no key of this browser is enrolled");
}

/** @type {Map<string, string>} */
const tokens = new Map(); // by public key

/**
 * Make a request whose answer only this key's party gets.
 * @template T
 * @param {Key} key
 * @param {(options: RequestInit) => Promise<T>} request
 * @returns {Promise<T>}
 */
export async function withToken(key, request) {
  const attempt = () => {
    const token = tokens.get(key.hex);
    return request(token ? {headers: {Authorization: "Bearer " + token}} : {});
  };

  try {
    return await attempt();
  } catch (error) {
    if (error.code !== "role" && error.code !== "sign_in") throw error;
  }
  const {challenge} = await get("challenge");
  tokens.set(key.hex, await openSession(key, challenge));
  return attempt();
}
