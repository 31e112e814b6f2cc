// A run, and its link: the text after the # of the page's address.
//
// The simulator refuses unknown names and bad values. It leaves story, turns
// and guess to the page.

export const SECOND = 1e6; // all moments are in simulated microseconds
export const END = 600 * SECOND;

export const newRun = (values) => ({
  engine: "raft",
  vs: "", // a second engine, side by side
  seed: 1,
  nodes: 5,
  max_faulty: 0,
  story: "",
  turns: [], // the moments at which the story's pages were turned
  guess: "", // number of the viewer's answer to the story's question
  do: [], // clicks, like 8000000.kill.A
  at: 0,
  ...values,
});

// Split a link as ../link.c does: the first # and the first value of a name
// count, and nothing is decoded. The run keeps an unknown name, and a bad
// moment as NaN, so that the simulator refuses them.
export function parseLink(text) {
  const run = newRun();
  const pairs = text.slice(text.indexOf("#") + 1).split("&");
  for (const [name, usual] of Object.entries(run)) {
    const value = pairs
      .find((pair) => pair.startsWith(name + "="))
      ?.slice(name.length + 1);
    if (value) run[name] = Array.isArray(usual) ? value.split(",") : value;
  }

  const given = pairs.map((pair) => /^([^=]*)=(.+)/s.exec(pair)?.slice(1));
  const unknown = given.filter((pair) => pair && !Object.hasOwn(run, pair[0]));
  return {
    ...Object.fromEntries(unknown),
    ...run,
    at: /^\d+$/.test(run.at) ? Number(run.at) : NaN,
    turns: run.turns.map(Number),
  };
}

// True if a text has a name with a value, as a link has.
export const isLink = (text) => /(^|[#&])[\w-]+=/.test(text);

// The moment comes last: a chat program may drop a link's final punctuation,
// but not a digit.
export const formatLink = (run) =>
  Object.entries(run)
    .filter(([, value]) => String(value) !== "")
    .map(([name, value]) => `${name}=${value}`)
    .join("&");

export const timeOf = (click) => parseInt(click, 10);

// Return a moment like 1:02.5.
export function moment(us, decimals = 1) {
  const unit = 10 ** decimals;
  const seconds = Math.floor(((us % (60 * SECOND)) * unit) / SECOND) / unit;
  return (
    Math.floor(us / (60 * SECOND)) +
    ":" +
    seconds.toFixed(decimals).padStart(3 + decimals, "0")
  );
}
