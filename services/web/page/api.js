// Requests to the server, and its errors.

const AGAIN_MS = 1000;
const BUSY_MAX = 10; // how often a busy server is asked again
const PATIENCE_MS = 5000; // time until an answer begins
const SLOW_MS = 60000; // time for the rest of it: a viewer's link may be slow

export const wait = (ms) => new Promise((done) => setTimeout(done, ms));

async function load(path, options, patience) {
  const stop = new AbortController();
  const late = () => stop.abort(new DOMException("", "TimeoutError"));
  let timer = setTimeout(late, patience);
  try {
    const answer = await fetch("api/v1/" + path,
      {...options, signal: stop.signal});
    clearTimeout(timer);
    timer = setTimeout(late, SLOW_MS);
    return {isGood: answer.ok, data: await answer.json()};
  } finally {
    clearTimeout(timer);
  }
}

// Return the object of the answer. A failure throws the server's explanation.
async function ask(path, options, patience) {
  for (let tries = 0; ; tries++) {
    const {isGood, data} = await load(path, options, patience);
    if (isGood)
      return data;
    if (data.error !== "busy" || tries === BUSY_MAX)
      throw new Error(data.text);
    await wait(AGAIN_MS); // another viewer is first
  }
}

// query: the parameters, if there are any. A list gets commas.
export const get = (path, query) =>
  ask(query ? path + "?" + new URLSearchParams(query) : path, {}, PATIENCE_MS);

export const loadRefusals = () => get("refusals");

// Send a command to the demo cluster. Return its text.
export async function control(token, command, names) {
  const {text} = await ask(
    "demo/" + command + "?" + new URLSearchParams(names),
    {method: "POST", headers: {"X-Perch-Token": token}}, SLOW_MS);
  return text;
}

// Return what the page says about an error: "" if the server does not answer.
export const reason = (error) => error instanceof TypeError ||
  error?.name === "TimeoutError" ? "" : error?.message ?? "";
