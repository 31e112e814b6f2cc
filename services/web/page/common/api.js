// Requests to the server, and its errors.

export const API = new URL("../api/v1/", import.meta.url);
const AGAIN_MS = 1000;
const BUSY_MAX = 10; // how often a busy server is asked again
const TIMEOUT_MS = 5000; // time until an answer begins
const SLOW_MS = 60000; // time for the rest of it: a viewer's link may be slow
const REFUSED = 422; // the status of a transaction that the nodes have refused

export const wait = (ms) => new Promise((done) => setTimeout(done, ms));

// Return an error. code: a word that never changes, like "busy".
export const failure = (code, text) => Object.assign(new Error(text), {code});

const parse = (bytes) => JSON.parse(new TextDecoder().decode(bytes));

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

// Return the bytes of an answer. path: a URL, or below /api/v1/. A failure throws the
// server's explanation with its `code`, or an error that `isUnanswered`.
export async function loadBytes(path, options = {}, timeout = TIMEOUT_MS) {
  for (let tries = 0; ; tries++) {
    const {status, bytes, error, text} = await load(path, options, timeout);
    if (!status) return bytes;
    if (error !== "busy" || tries === BUSY_MAX)
      throw Object.assign(failure(error, text), {
        isRefusal: status === REFUSED,
      });
    await wait(AGAIN_MS); // another viewer is first
  }
}

const ask = async (...request) => parse(await loadBytes(...request));

// Return the object of an answer. query: the parameters, if there are any. A list
// gets commas.
export const get = (path, query) =>
  ask(query ? path + "?" + new URLSearchParams(query) : path);

// The same for a request that has bytes.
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

export const loadRefusals = () => get("refusals");

// Return the port with this name, or undefined. It is first among those whose
// names begin like that.
export const loadPort = async (name) =>
  (await get("ports", {prefix: name, limit: 1})).ports.find(
    (port) => port.name === name,
  );

// Return the ports with these names, as far as they exist.
export const loadPorts = async (names) =>
  (await Promise.all([...new Set(names)].map(loadPort))).filter(Boolean);

// Send a command to the demo cluster. Return its text.
export async function control(token, command, names) {
  const {text} = await ask(
    "demo/" + command + "?" + new URLSearchParams(names),
    {method: "POST", headers: {"X-Perch-Token": token}},
    SLOW_MS,
  );
  return text;
}

// Return what the page says about an error: "" if the server does not answer.
export const reason = (error) =>
  error instanceof TypeError ? "" : (error?.message ?? "");
