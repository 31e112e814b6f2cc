// A run, and its link: the text after the # of the page's address.
//
// The simulator refuses unknown names and bad values. It leaves story, turns
// and guess to the page.

/**
 * A run that was read from a link has texts for its numbers, except `at`.
 * @typedef {object} Run
 * @property {string} engine
 * @property {string} vs a second engine, side by side
 * @property {number} seed
 * @property {number} nodes
 * @property {number} max_faulty
 * @property {string} story
 * @property {number[]} turns the moments at which the story's pages were turned
 * @property {string | number} guess the number of the viewer's answer to the
 *   story's question
 * @property {string[]} do clicks, like 8000000.kill.A
 * @property {number} at
 */

export const SECOND = 1e6; // all moments are in simulated microseconds
export const END = 600 * SECOND;

/**
 * @param {Partial<Run>} [values]
 * @returns {Run}
 */
export const newRun = (values) => ({
  engine: "raft",
  vs: "",
  seed: 1,
  nodes: 5,
  max_faulty: 0,
  story: "",
  turns: [],
  guess: "",
  do: [],
  at: 0,
  ...values,
});

/**
 * Split a link as ../link.c does: the first # and the first value of a name
 * count, and nothing is decoded. The run keeps an unknown name, and a bad
 * moment as NaN, so that the simulator refuses them.
 * @param {string} text
 * @returns {Run}
 */
export function parseLink(text) {
  const run = newRun();
  const pairs = text.slice(text.indexOf("#") + 1).split("&");
  for (const [name, usual] of Object.entries(run)) {
    const value = pairs
      .find((pair) => pair.startsWith(name + "="))
      ?.slice(name.length + 1);
    if (value)
      Object.assign(run, {
        [name]: Array.isArray(usual) ? value.split(",") : value,
      });
  }

  const given = pairs.map((pair) => /^([^=]*)=(.+)/s.exec(pair)?.slice(1));
  const unknown = given.filter((pair) => pair && !Object.hasOwn(run, pair[0]));
  return {
    ...Object.fromEntries(unknown),
    ...run,
    at: /^\d+$/.test(String(run.at)) ? Number(run.at) : NaN,
    turns: run.turns.map(Number),
  };
}

/**
 * True if a text has a name with a value, as a link has.
 * @param {string} text
 * @returns {boolean}
 */
export const isLink = (text) => /(^|[#&])[\w-]+=/.test(text);

/**
 * The moment comes last: a chat program may drop a link's final punctuation,
 * but not a digit.
 * @param {Run} run
 * @returns {string}
 */
export const formatLink = (run) =>
  Object.entries(run)
    .filter(([, value]) => String(value) !== "")
    .map(([name, value]) => `${name}=${value}`)
    .join("&");

/**
 * @param {string} click
 * @returns {number}
 */
export const timeOf = (click) => parseInt(click, 10);

/**
 * Return a moment like 1:02.5.
 * @param {number} us
 * @param {number} [decimals]
 * @returns {string}
 */
export function moment(us, decimals = 1) {
  const unit = 10 ** decimals;
  const seconds = Math.floor(((us % (60 * SECOND)) * unit) / SECOND) / unit;
  return (
    Math.floor(us / (60 * SECOND)) +
    ":" +
    seconds.toFixed(decimals).padStart(3 + decimals, "0")
  );
}
