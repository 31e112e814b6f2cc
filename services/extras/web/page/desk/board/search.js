// Which flights and aircraft match the words in the board's search field.

/** @typedef {{reservation?: string, aircraft?: string | null, port?: string}} Leg */

const ID_LENGTH_MIN = 4; // a shorter word would match ids by chance

/**
 * A Japanese keyboard types wide letters and digits.
 * @param {string} text
 */
const folded = (text) => text.normalize("NFKC").toLowerCase();

/**
 * Return a test for the legs of a flight. Each word must be a part of the aircraft's or
 * a port's name, or the beginning of a reservation's id.
 * @param {string} query
 * @param {(port: string) => string | null | undefined} displayNameOf
 * @returns {(legs: Leg[]) => boolean}
 */
export function matcherOf(query, displayNameOf) {
  const words = folded(query).split(/\s+/).filter(Boolean);
  /** @param {Leg} leg */
  const namesOf = ({aircraft, port}) =>
    folded([aircraft, port, port && displayNameOf(port)].join(" "));

  return (legs) =>
    words.every((word) =>
      legs.some(
        (leg) =>
          namesOf(leg).includes(word) ||
          (word.length >= ID_LENGTH_MIN && leg.reservation?.startsWith(word)),
      ),
    );
}
