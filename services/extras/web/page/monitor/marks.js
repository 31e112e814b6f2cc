// The mark of each node: a colour and a letter, the same in all pictures. The
// letter is for people who cannot tell the colours apart.

const COLOURS = 16; // classes n0 to n15 in pictures.css
const FILLERS = new Set(["the", "a", "node", "of"]);
/** @type {Map<string, {name: string, letter: string, colour: string}>} */
let marks = new Map();

/**
 * @param {string} name
 * @param {Set<string>} taken
 */
function letter(name, taken) {
  const words = name.split(/[^\p{L}\p{N}]+/u).filter(Boolean);
  const good = words.filter((word) => !FILLERS.has(word.toLowerCase()));
  const wanted = [
    ...good.map((word) => (/^\d\d?$/.test(word) ? word : word[0])),
    ...good.join(""),
    ..."ABCDEFGHIJKLMNOPQRSTUVWXYZ",
  ].map((c) => c.toUpperCase());
  return wanted.find((c) => !taken.has(c)) ?? "?";
}

/** @param {string[]} names */
export function setMarks(names) {
  if (names.every((name) => marks.has(name)) && names.length === marks.size)
    return;
  /** @type {Set<string>} */
  const taken = new Set();
  marks = new Map(
    names.map((name, i) => {
      const mark = {
        name,
        letter: letter(name, taken),
        colour: "n" + (i % COLOURS),
      };
      taken.add(mark.letter);
      return [name, mark];
    }),
  );
}

/** @type {{name: null, letter: string, colour: string}} */
const NOBODY = {name: null, letter: "?", colour: "nobody"};
/**
 * @param {string | null} name
 * @returns {{name: string | null, letter: string, colour: string}}
 */
export const markOf = (name) => marks.get(name) ?? NOBODY;
