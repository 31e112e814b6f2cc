// The controller of libperch (perch/controller.h), which runs the code of
// perch-controller in a thread of its own. index.d.ts describes its calls.
import {PerchError, Refused} from "./errors.mjs";
import {Handle, callAtOnce} from "./native.mjs";
import {durationOf, msOf, optionsOf, pathOf} from "./values.mjs";
/** @import {Fields, Task} from "./index.d.ts" */

/**
 * The times of a task can change while it lasts.
 * @param {Task} task
 */
const keyOf = (task) =>
  Object.values(task)
    .filter((value) => !(value instanceof Date))
    .join("/");

export class Controller {
  #handle = new Handle();
  #hasWorkingPad = true;

  /**
   * @param {string} text
   * @param {boolean} isWarning
   */
  onLog = (text, isWarning) => {
    if (isWarning) process.emitWarning(text, "PerchWarning");
  };

  /**
   * @param {string} genesis
   * @param {{port: string, key: string, evaluator?: string | string[]}} options
   */
  constructor(genesis, options) {
    const {port, key, evaluator} = optionsOf(
      "options",
      options,
      "port, key, evaluator",
    );
    const client = Handle.openClient({
      genesis: pathOf("genesis", genesis),
      key: pathOf("key", key),
      evaluator: Array.isArray(evaluator) ? evaluator.join(",") : evaluator,
    });
    callAtOnce(client, "controller", {port}, this.#handle);
    this.port = port;
  }

  /** @param {string} path */
  static fromConfig(path) {
    const found = callAtOnce(null, "controller_settings", {
      path: pathOf("path", path),
    });
    const [genesis, key, evaluator, port] = [
      "genesis",
      "key",
      "evaluator",
      "port",
    ].map((name) => Buffer.from(found[name]).toString());
    return new this(genesis, {port, key, evaluator: evaluator || undefined});
  }

  get hasWorkingPad() {
    return this.#hasWorkingPad;
  }

  set hasWorkingPad(isWorking) {
    callAtOnce(this.#handle, "set_working", {is_working: Boolean(isWorking)});
    this.#hasWorkingPad = isWorking;
  }

  async close() {
    this.#read(await this.#handle.call("finish"));
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  // ---- tasks ----

  tasks() {
    return this.#read(callAtOnce(this.#handle, "tasks"));
  }

  async nextTask() {
    for (;;) {
      const [task] = this.#read(await this.#handle.call("next_task"));
      if (task) return task;
    }
  }

  /**
   * @param {Fields} result
   * @returns {Task[]}
   */
  #read({log, tasks, failure}) {
    for (const line of log) this.onLog(line.text, line.is_warning);

    if (failure?.code === "not_found")
      throw new Refused(failure.code, failure.text);
    if (failure) throw new PerchError(failure.text);
    return tasks.map((/** @type {Task} */ task) => ({
      ...task,
      key: keyOf(task),
    }));
  }

  // ---- answers ----

  /** @param {Task} request */
  clear(request) {
    this.#answer("clear", request);
  }

  /**
   * @param {Task} task
   * @param {number} [delayMs]
   */
  postpone(task, delayMs) {
    this.#answer("postpone", task, {delay_ms: durationOf("delayMs", delayMs)});
  }

  /** @param {Task} clearance */
  revoke(clearance) {
    this.#answer("revoke", clearance);
  }

  /**
   * @param {string} pad
   * @param {string} [reason]
   */
  stopPad(pad, reason) {
    callAtOnce(this.#handle, "stop_pad", {pad, reason});
  }

  /**
   * @param {Task} task
   * @param {{at?: Date, identified?: boolean}} [options]
   */
  moved(task, options = {}) {
    const {at, identified} = optionsOf("options", options, "at, identified");
    this.#answer("moved", task, {at: at && msOf("at", at), identified});
  }

  /** @param {Task} unreported */
  stayed(unreported) {
    this.#answer("stayed", unreported);
  }

  /**
   * @param {Task} occupant
   * @param {{byPerson?: boolean}} [options]
   */
  vacated(occupant, options = {}) {
    const {byPerson} = optionsOf("options", options, "byPerson");
    this.#answer("vacated", occupant, {by_person: byPerson});
  }

  /**
   * @param {string} name
   * @param {Fields} task
   * @param {Fields} [args]
   */
  #answer(name, task, args = {}) {
    const {kind, pad, aircraft, reservation, lock} = task;
    const flags = {
      is_landing: task.isLanding,
      is_emergency: task.isEmergency,
      is_closed: task.isClosed,
      is_renewal: task.isRenewal,
    };
    callAtOnce(this.#handle, name, {
      kind,
      pad,
      aircraft,
      reservation,
      lock,
      ...flags,
      ...args,
    });
  }
}
