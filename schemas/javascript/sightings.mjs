// Sign an operation for a reservation as its caller has seen it.
//
// A request, a go-around and the end of a flight name a place or a version, so
// that a late one undoes no newer change. An aircraft must land without an
// evaluator, too: the ledger's refusals then show the reservation.
import {NotAsDeclared, PerchError, Refused, Unproved} from "./errors.mjs";
import {hex, must, parseHex} from "./messages.mjs";
import {mayEnd, mayRepeat} from "./places.mjs";
import {MOVEMENTS, updated} from "./values.mjs";
/** @import {Client} from "./client.mjs" */
/** @import {Fields} from "./codec.mjs" */
/** @import {Reservation} from "./index.d.ts" */

/**
 * The calls of a client that this module needs.
 * @typedef {object} Source
 * @property {(operations: [string, Fields][]) => ReturnType<Client["submit"]>} submit
 * @property {(id: Uint8Array, deadline: number) => Promise<Reservation>} read
 * @property {(deadline: number) => Promise<number>} time of the newest block
 * @property {() => void} needKey throws if the client cannot sign
 */

const READ_MS = 3000; // an aircraft waits so long for an evaluator; a refusal has the same facts
const NOWHERE = "?"; // no port or pad has this name
const VERSION_TRIES = 3;

/** @param {Reservation | string} reservation */
export const idOf = (reservation) =>
  parseHex("reservation", Object(reservation).id ?? reservation, 16);

/**
 * Return the reservation, or for an id one that is at no place and has no version.
 * @param {Reservation | string} reservation
 * @returns {Reservation}
 */
export const unseen = (reservation) =>
  typeof reservation === "object"
    ? reservation
    : {
        id: hex(idOf(reservation)),
        port: NOWHERE,
        pad: NOWHERE,
        start: new Date(0),
        end: new Date(0),
        state: "",
        operator: "",
        price: 0,
        currency: "",
        movement: "any",
        version: 0,
      };

/**
 * @param {Reservation} seen
 * @param {string} [aircraft]
 * @returns {[string, Fields]}
 */
export const requestOf = (
  {id, movement, port, pad, version},
  aircraft = "",
) => [
  "request_clearance",
  {
    reservation: idOf(id),
    movement: MOVEMENTS.indexOf(movement),
    port,
    pad,
    version,
    aircraft,
  },
];

export class Sightings {
  #source;

  /** @param {Source} source */
  constructor(source) {
    this.#source = source;
  }

  /**
   * Return what the caller has seen. For an id, that is the present state. Without
   * an evaluator, the ledger shows it when it refuses a request for another place.
   * The movement of the result is then undefined.
   * @param {Reservation | string} reservation
   * @returns {Promise<Reservation>}
   */
  async seen(reservation) {
    this.#source.needKey();
    const id = idOf(reservation);
    if (typeof reservation === "object") return reservation;
    const present = await this.#readQuickly(id);
    if (present) return present;

    const blank = unseen(reservation);
    const refused = await this.probe({...blank, movement: "arrival"});
    if (refused.code !== "moved") throw refused;
    return {...updated(blank, refused.details), movement: undefined};
  }

  /**
   * Return the fields that keep a late emergency from undoing a later move. The
   * caller's copy may be older than its own last move, so this reads the landing.
   * @param {Uint8Array} id
   * @returns {Promise<Fields>}
   */
  async movesFrom(id) {
    this.#source.needKey();
    const seen = await this.#readQuickly(id);
    if (!seen) return {};
    const {version, port, pad, start} = seen;
    return {version, from_port: port, from_pad: pad, from_start: +start};
  }

  /** A slow clock would insist on no recent closure, and a fast one on unseen ones. */
  async ledgerTime() {
    try {
      return await this.#source.time(performance.now() + READ_MS);
    } catch (error) {
      if (!(error instanceof PerchError)) throw error;
      return Date.now();
    }
  }

  /**
   * Throw if a granted emergency has not got the pad that it names.
   * @param {Reservation} landing
   * @param {{port: string, pad: string, insists: number}} wanted
   */
  async checkEmergency(landing, {port, pad, insists}) {
    if (landing.port !== port || landing.pad !== pad)
      throw new NotAsDeclared(
        `the emergency is for ${landing.port}/${landing.pad}`,
        landing,
      );
    const present = insists ? await this.#readQuickly(idOf(landing)) : null;
    if (present?.emergency && !present.insists)
      throw new NotAsDeclared(
        "the pad stays closed: a closure has just begun",
        landing,
      );
  }

  /** @param {Uint8Array} id */
  async #readQuickly(id) {
    try {
      return await this.#source.read(id, performance.now() + READ_MS);
    } catch (error) {
      // A RangeError says that the nodes name no evaluator.
      if (!(error instanceof PerchError || error instanceof RangeError))
        throw error;
      return null;
    }
  }

  /**
   * Return the ledger's refusal of a request. The second operation is always
   * refused, so the request has no effect.
   * @param {Reservation} seen
   */
  async probe(seen) {
    try {
      await this.#source.submit([
        requestOf(seen),
        requestOf({...seen, port: NOWHERE}),
      ]);
    } catch (error) {
      if (error instanceof Refused) return error;
      throw error;
    }
    throw new Unproved("a receipt that grants a request for no port");
  }

  /**
   * @param {Reservation | string} reservation
   * @param {"departure" | "arrival"} [movement]
   */
  async seenForRequest(reservation, movement) {
    must(
      [undefined, "departure", "arrival"].includes(movement),
      `movement: ${movement}, not "departure" or "arrival"`,
    );
    const seen = await this.seen(reservation);
    const meant = movement ?? seen.movement ?? (await this.#onlyMovement(seen));
    must(
      meant !== "any",
      'the reservation permits any movement; give the movement "departure" or "arrival"',
    );
    return {...seen, movement: meant};
  }

  /**
   * The ledger refuses a movement that the reservation does not permit with `state`.
   * @param {Reservation} seen
   * @returns {Promise<Reservation["movement"]>}
   */
  async #onlyMovement(seen) {
    /** @param {Reservation["movement"]} movement */
    const isRefused = async (movement) =>
      (await this.probe({...seen, movement})).code === "state";
    if (await isRefused("departure")) return "arrival";
    return (await isRefused("arrival")) ? "departure" : "any";
  }

  /**
   * @param {Reservation} seen
   * @param {Fields} fields
   */
  async goAround(seen, fields) {
    const {found, details} = await this.#submitAsSeen(
      "go_around",
      fields,
      seen,
      mayRepeat,
    );
    return updated(found, details, {wentAround: true});
  }

  /**
   * Submit an operation with the version of a landing, and again after a harmless
   * change. Return the landing that it has found, and the details of its receipt.
   * @param {string} name
   * @param {Fields} fields
   * @param {Reservation} seen
   * @param {(seen: Reservation, present: Reservation) => boolean | Promise<boolean>} isHarmless
   */
  async #submitAsSeen(name, fields, seen, isHarmless) {
    for (let tries = 1; ; tries++) {
      try {
        const [done] = await this.#source.submit([
          [name, {...fields, version: seen.version}],
        ]);
        return {found: seen, details: done.details};
      } catch (error) {
        if (
          error.code !== "version" ||
          !error.details.state ||
          tries === VERSION_TRIES
        )
          throw error;
        const present = await this.#present(seen, error.details);
        if (!present || !(await isHarmless(seen, present))) throw error;
        seen = present;
      }
    }
  }

  /**
   * Return the landing that a refusal shows, with its flags, or null if they are
   * unknown. A declaration gives a new window, and a vacated landing is contingent.
   * In those cases, only a proof has the flags.
   * @param {Reservation} seen
   * @param {Fields} details
   */
  async #present(seen, details) {
    const shown = updated(seen, details, {emergency: seen.emergency});
    if (+shown.start === +seen.start && shown.state !== "contingent")
      return shown;
    return this.#readQuickly(idOf(seen));
  }

  /** @param {Reservation | string} landing */
  async endFlight(landing) {
    const reservation = idOf(landing);
    await this.#submitAsSeen(
      "end_flight",
      {reservation},
      await this.seen(landing),
      // No receipt shows a go-around.
      async (seen, shown) =>
        mayEnd(seen, (await this.#readQuickly(reservation)) ?? shown),
    );
  }
}
