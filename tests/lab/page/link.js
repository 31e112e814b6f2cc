// A run, and its link: the text after the # of the page's address.
//
// The simulator reads engine, seed, nodes, liars, at and do, and refuses bad
// values. The other names belong to the page.

export const SECOND = 1e6; // all moments are in simulated microseconds
export const END = 600 * SECOND;

export const newRun = (values) => ({
  engine: "ordered",
  vs: "", // a second engine, side by side
  seed: 1, nodes: 5, liars: 0,
  story: "",
  turns: [], // the moments at which the story's pages were turned
  guess: "", // number of the viewer's answer to the story's question
  do: [], // clicks, like 8000000.kill.A
  at: 0,
  ...values,
});

export function parseLink(text) {
  const run = newRun();
  for (const [name, value] of new URLSearchParams(text.split("#").pop())) {
    if (Object.hasOwn(run, name))
      run[name] = Array.isArray(run[name]) ? value.split(",").filter(Boolean)
        : value;
  }
  return {...run, at: Number(run.at), turns: run.turns.map(Number)};
}

// The moment comes last: a chat program may drop a link's final punctuation,
// but not a digit.
export const formatLink = (run) => Object.entries(run)
  .filter(([, value]) => String(value) !== "")
  .map(([name, value]) => `${name}=${value}`).join("&");

export const timeOf = (click) => parseInt(click, 10);

// Return a moment like 1:02.5.
export function moment(us, decimals = 1) {
  const unit = 10 ** decimals;
  const seconds = Math.floor(us % (60 * SECOND) * unit / SECOND) / unit;
  return Math.floor(us / (60 * SECOND)) + ":" +
    seconds.toFixed(decimals).padStart(3 + decimals, "0");
}
