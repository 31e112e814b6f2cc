// Requests to the server, and its errors.
/** @import {Port} from "#openapi" */
/** @import {Answer, ErrorAnswer, Query} from "./answers.d.ts" */

/**
 * An error of a request, of the verifier or of the browser's storage.
 * @typedef {object} Failure
 * @property {string} message
 * @property {string} [name]
 * @property {string} [code] a word that never changes, like "busy"
 * @property {boolean} [isTranslated] its message follows the reader's language
 * @property {boolean} [isUnanswered] the server has not answered
 * @property {boolean} [isPermanent] the same request would fail again
 * @property {boolean} [isRefusal] the nodes have refused a transaction
 */

/** @typedef {{from: number, until: number}} Period */

export const API = new URL("../api/v1/", import.meta.url);
const AGAIN_MS = 1000;
const BUSY_MAX = 10; // how often a busy server is asked again
const TIMEOUT_MS = 5000; // time until an answer begins
const SLOW_MS = 60000; // time for the rest of it: a viewer's link may be slow
const SEARCH_MAX = 64; // characters of up to 4 bytes; the server takes 256 bytes
const REFUSED = 422; // the status of a transaction that the nodes have refused
const TEMPORARY = [401, 408, 429, 500, 502, 503, 504]; // statuses that can pass

/** @type {(() => Promise<void>) | null} */
let getCookie = null; // null in the worker, which leaves that to the tabs
/** @type {Promise<void> | null} */
let signingIn = null;

/**
 * @param {number} ms
 * @returns {Promise<void>}
 */
export const wait = (ms) => new Promise((done) => setTimeout(done, ms));

/**
 * Return an error.
 * @param {string} code a word that never changes, like "busy"
 * @param {string | (() => string)} text a function says it in the reader's language
 * @returns {Error & Failure}
 */
export const failure = (code, text) =>
  typeof text === "function"
    ? Object.defineProperty(
        Object.assign(new Error(), {code, isTranslated: true}),
        "message",
        {get: text},
      )
    : Object.assign(new Error(text), {code});

/** @param {() => Promise<void>} action signs in to a closed network */
export const setSignIn = (action) => (getCookie = action);

/** Sign in. All callers share one attempt. */
export const renewSession = () =>
  (signingIn ??= getCookie?.().finally(() => (signingIn = null)) ?? null);

/** @param {Uint8Array} bytes */
const parse = (bytes) => JSON.parse(new TextDecoder().decode(bytes));

/**
 * @param {string | URL} path
 * @param {RequestInit} options
 * @param {number} timeout
 * @returns {Promise<{bytes: Uint8Array<ArrayBuffer>} | ErrorAnswer & {status:
 *   number}>}
 */
async function load(path, options, timeout) {
  const stop = new AbortController();
  let timer = setTimeout(() => stop.abort(), timeout);
  try {
    const answer = await fetch(new URL(path, API), {
      ...options,
      signal: stop.signal,
    });
    clearTimeout(timer);
    timer = setTimeout(() => stop.abort(), SLOW_MS);
    const bytes = new Uint8Array(await answer.arrayBuffer());
    // An error that is no JSON comes from a proxy that cannot reach the server.
    return answer.ok ? {bytes} : {status: answer.status, ...parse(bytes)};
  } catch {
    throw Object.assign(failure("unreachable", ""), {isUnanswered: true});
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Return the bytes of an answer. A failure throws the server's explanation with
 * its `code`, or an error that `isUnanswered`.
 * @param {string | URL} path a URL, or below /api/v1/
 * @param {RequestInit} [options]
 * @param {number} [timeout]
 * @returns {Promise<Uint8Array<ArrayBuffer>>}
 */
export async function loadBytes(path, options = {}, timeout = TIMEOUT_MS) {
  for (let tries = 0; ; tries++) {
    let answer = await load(path, options, timeout);
    if ("status" in answer && answer.error === "sign_in" && getCookie) {
      await renewSession();
      answer = await load(path, options, timeout);
    }
    if (!("status" in answer)) return answer.bytes;

    const {status, error, text} = answer;
    if (error !== "busy" || tries === BUSY_MAX)
      throw Object.assign(failure(error, text), {
        isPermanent: !TEMPORARY.includes(status),
        isRefusal: status === REFUSED,
      });
    await wait(AGAIN_MS); // another viewer is first
  }
}

/**
 * Return the object of an answer to any request.
 * @param {Parameters<typeof loadBytes>} request
 */
export const ask = async (...request) => parse(await loadBytes(...request));

/**
 * Return the part of an address after its "?". A list gets commas.
 * @param {object} query
 * @returns {string}
 */
export const queryText = (query) =>
  String(
    new URLSearchParams(
      Object.entries(query).map(([name, value]) => [name, String(value)]),
    ),
  );

/**
 * Return the object of an answer.
 * @template {string} Path
 * @param {Path} path below /api/v1/
 * @param {Query<Path>} [query]
 * @param {number} [timeout]
 * @returns {Promise<Answer<Path>>}
 */
export const get = (path, query, timeout) =>
  ask(query ? path + "?" + queryText(query) : path, {}, timeout);

/**
 * The same for a request that has bytes.
 * @template {string} Path
 * @param {Path} path
 * @param {Uint8Array<ArrayBuffer>} body
 * @param {number} [timeout]
 * @returns {Promise<Answer<Path, "post">>}
 */
export const post = (path, body, timeout) =>
  ask(
    path,
    {
      method: "POST",
      body,
      headers: {"Content-Type": "application/octet-stream"},
    },
    timeout,
  );

/**
 * Shorten a typed text to what the server's search for ports accepts.
 * @param {string} text
 * @returns {string}
 */
export const cutSearch = (text) => [...text].slice(0, SEARCH_MAX).join("");

/** @returns {Promise<Answer<"refusals">>} */
export const loadRefusals = () => get("refusals");

/**
 * Return the port with this name, or undefined. It is first among those whose
 * names begin like that.
 * @param {string} name
 * @returns {Promise<Port | undefined>}
 */
export const loadPort = async (name) =>
  (await get("ports", {prefix: name, limit: 1})).ports.find(
    (port) => port.name === name,
  );

/**
 * Return the ports with these names, as far as they exist.
 * @param {string[]} names
 * @returns {Promise<Port[]>}
 */
export const loadPorts = async (names) =>
  (await Promise.all([...new Set(names)].map(loadPort))).filter(
    (port) => port !== undefined,
  );

/**
 * Send a command to the demo cluster. Return its text.
 * @param {string} token
 * @param {string} command
 * @param {{a?: string, b?: string}} names
 * @returns {Promise<string>}
 */
export async function control(token, command, names) {
  /** @type {Answer<"demo/cut", "post">} */
  const {text} = await ask(
    "demo/" + command + "?" + new URLSearchParams(names),
    {method: "POST", headers: {"X-Perch-Token": token}},
    SLOW_MS,
  );
  return text;
}

/**
 * Return what the page says about an error: "" if the server does not answer.
 * @param {Failure} [error]
 * @returns {string}
 */
export const reason = (error) =>
  error instanceof TypeError ? "" : (error?.message ?? "");
