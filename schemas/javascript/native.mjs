// Call libperch (shared/binding/binding.h), and convert its values and errors.
// The library runs each call in a thread of its own. The event loop stays alive
// while a call is running, and no longer.
import {Decoder, Encoder} from "@msgpack/msgpack";
import {addon} from "./addon.mjs";
import {NoAnswer, errorOf} from "./errors.mjs";
/** @import {Fields} from "./index.d.ts" */

// ---- values ----

const encoder = new Encoder();
const decoder = new Decoder();

/**
 * Check an argument, and leave out its fields that are null or undefined.
 * @param {string} name
 * @param {unknown} value
 * @returns {unknown}
 */
function toLibrary(name, value) {
  if (["bigint", "function", "symbol"].includes(typeof value))
    throw new TypeError(`${name}: a ${typeof value} is no valid argument`);
  if (typeof value === "string" && !value.isWellFormed())
    throw new RangeError(
      `${name}: ${JSON.stringify(value).slice(0, 60)} has half a character`,
    );

  if (Array.isArray(value)) return value.map((each) => toLibrary(name, each));
  if (Object(value) !== value) return value;
  if (value instanceof Uint8Array || value instanceof Date) return value;

  /** @type {Fields} */
  const fields = {};
  for (const [key, each] of Object.entries(value))
    if (each !== undefined && each !== null) fields[key] = toLibrary(key, each);
  return fields;
}

/** @type {Map<string, string>} */
const camelNames = new Map();

/** @param {string} name */
const camelCase = (name) =>
  name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());

/**
 * A record loses its type, and gets names in camelCase. Any other map has the
 * fields of a message, which keep their names.
 * @param {any} value
 * @returns {any}
 */
function fromLibrary(value) {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(fromLibrary);
  if (value instanceof Date || value instanceof Uint8Array) return value;

  /** @type {Fields} */
  const fields = {};
  const isRecord = "" in value;
  for (const name in value) {
    if (name === "") continue;
    const key = isRecord
      ? camelNames.getOrInsertComputed(name, camelCase)
      : name;
    fields[key] = fromLibrary(value[name]);
  }
  return fields;
}

// ---- calls ----

/**
 * @typedef {object} Job
 * @property {Handle} target
 * @property {Handle} [made] takes the object that the call opens
 * @property {(value: any) => void} resolve
 * @property {(error: Error) => void} reject
 */

/** @type {Map<number, Job>} */
const running = new Map();
let lastNumber = 0;

/**
 * Return the value of a job that has ended, or throw its error.
 * @param {object} job
 * @param {Handle} [made]
 */
function finish(job, made) {
  const opened = made && addon.take(job, made);
  const value = /** @type {any} */ (decoder.decode(addon.finish(job)));
  if (value?.[""] !== "Error") return fromLibrary(value);

  if (opened) addon.close(opened);
  throw errorOf(fromLibrary(value));
}

addon.listen((number) => {
  const job = running.get(number);
  running.delete(number);
  if (running.size === 0) addon.keepAlive(false);

  try {
    job.resolve(finish(job, job.made));
  } catch (error) {
    job.reject(error);
  }
});

/**
 * Make a call that never waits.
 * @param {Handle | null} target
 * @param {string} name
 * @param {Fields} [args]
 * @param {Handle} [made]
 */
export function callAtOnce(target, name, args = {}, made = undefined) {
  const job = {};
  addon.start(job, target, name, encoder.encode(toLibrary(name, args)), 0);
  return finish(job, made);
}

/** A client of the library, or an object that a client has opened. */
export class Handle {
  isClosed = false;
  /** @type {any} The result of the call that has opened this object. */
  value;
  /** @type {Set<WeakRef<Handle>>} The garbage collector frees an abandoned one. */
  #children = new Set();

  /** @param {Fields} args of the call "open" */
  static openClient(args) {
    const client = new Handle();
    client.value = callAtOnce(null, "open", args, client);
    return client;
  }

  /**
   * @param {string} name
   * @param {Fields} [args]
   * @param {Handle} [made]
   * @returns {Promise<any>}
   */
  async call(name, args = {}, made = undefined) {
    if (this.isClosed) throw new NoAnswer("the client is closed");

    const {promise, resolve, reject} = Promise.withResolvers();
    const job = {target: this, made, resolve, reject};
    do lastNumber = (lastNumber % 0xffffffff) + 1;
    while (running.has(lastNumber));
    const number = lastNumber;

    addon.start(job, this, name, encoder.encode(toLibrary(name, args)), number);
    if (running.size === 0) addon.keepAlive(true);
    running.set(number, job);
    try {
      return await promise;
    } finally {
      // A call that began during close() may have connected again.
      if (this.isClosed) addon.close(this);
    }
  }

  /**
   * Make a call that opens an object, which is closed with this one.
   * @param {string} name
   * @param {Fields} args
   */
  async open(name, args) {
    const child = new Handle();
    child.value = await this.call(name, args, child);
    if (this.isClosed) child.close();

    for (const each of this.#children)
      if (each.deref()?.isClosed ?? true) this.#children.delete(each);
    this.#children.add(new WeakRef(child));
    return child;
  }

  /** End the running calls with NoAnswer, and refuse later ones. */
  close() {
    this.isClosed = true;
    for (const child of this.#children) child.deref()?.close();
    for (const job of running.values())
      if (job.target === this) addon.cancel(job);
    addon.close(this);
  }
}
