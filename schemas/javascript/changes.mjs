// Follow the reservations of a port or a company.
//
// A block does not name the reservations that it displaces or lets expire. So the
// changes come from an evaluator's history, with two checks: they must lead from
// one proved timetable to the next, and each must fit its certified block.
import {Refused, verify} from "./errors.mjs";
import {Feed} from "./feed.mjs";
import {hex, nameOf, sentence} from "./messages.mjs";
import {blockOf} from "./proofs.mjs";
import {WAITLISTED, grantedIn, isLive} from "./reservations.mjs";
import {MOVEMENTS, reservationOf} from "./values.mjs";
/** @import {Messages} from "#messages" */
/** @import {Fields} from "./codec.mjs" */
/** @import {Evaluator, Evaluators, Timetable} from "./evaluator.mjs" */
/** @import {Block, Change} from "./index.d.ts" */

/**
 * An entry that a timetable confirms has the proved record as `proved`. A view is
 * an evaluator's checked answers, with all changes up to `height`. `wereLive` has
 * each "ID PORT" that a former timetable or a certified booking has shown.
 * @typedef {Messages["record_reservation"]} Booking
 * @typedef {Messages["history_entry"] & {proved?: Booking}} Entry
 * @typedef {Timetable & {byId: Map<string, Booking>}} Table
 * @typedef {{source?: Evaluator, height: number, tables: Map<string, Table>,
 *   entries: Entry[], wereLive: Set<string>}} View
 */

const OPERATOR = 1; // a role
const CONFIRMED = 2,
  CLEARED = 3,
  CONTINGENT = 6;
const DAY_MS = 86400000;

/** @param {Entry} entry */
const idOf = ({reservation}) => hex(reservation.id);
/** @param {Entry} entry */
const portOf = ({reservation}) => reservation.port;
/** @param {Entry} entry */
const identityOf = (entry) => `${idOf(entry)} ${entry.height} ${entry.to}`;
/** @param {Entry} entry */
const stayOf = (entry) => `${idOf(entry)} ${portOf(entry)}`;

/**
 * @param {View} view
 * @param {Entry} entry
 */
const hasSeen = ({wereLive, tables}, entry) =>
  tables.get(portOf(entry))?.byId.has(idOf(entry)) ||
  wereLive.has(stayOf(entry));

/**
 * Return the fields of a timetable's record that never change without an entry in
 * the history. In old blocks, an emergency shortens contingent windows without
 * one.
 * @param {string} port
 * @param {Booking} [record]
 */
function placeIn(port, record) {
  if (record?.port !== port || !isLive(record)) return null;
  const {state, pad, start, end} = record;
  return [state, start, state === CONTINGENT ? 0 : end, pad].join();
}

/**
 * @param {Entry[]} entries
 * @param {number} height
 */
const lastEntries = (entries, height) =>
  new Map(
    entries
      .filter((each) => each.height <= height)
      .map((each) => [idOf(each), each]),
  );

/**
 * @param {Entry[]} entries
 * @param {number} height of the first one, at least
 */
function checkOrder(entries, height) {
  const states = new Map();
  for (const entry of entries) {
    verify(entry.height >= height, "a history that is out of order");
    verify(entry.to === entry.reservation.state, "an entry with two states");
    verify(
      (states.get(idOf(entry)) ?? 0) <= WAITLISTED || entry.from === 0,
      "a change after a reservation's end",
    );
    height = entry.height;
    states.set(idOf(entry), entry.to);
  }
}

/**
 * @param {Block} block
 * @param {Booking} record
 * @param {Pick<Change, "cause" | "nonce" | "proved"> & Partial<Change>} more
 * @returns {Change}
 */
function changeOf({height, time}, record, more) {
  const {id, state, port, pad, start, end, operator, emergency, landed} =
    reservationOf(record);
  return {
    height,
    time,
    kind: "changed",
    reservation: id,
    state,
    port,
    pad,
    start,
    end,
    operator,
    aircraft: record.aircraft,
    movement: MOVEMENTS[record.movement],
    emergency,
    landed,
    ...more,
  };
}

export class Changes {
  #done = 0; // height of the last block whose changes were yielded
  #least = 0; // height that an evaluator needs; fixed while it catches up
  /** @type {Set<string>} */
  #keys = new Set(); // of the company and its devices
  /** @type {Set<string>} */
  #owned = new Set(); // ids that a proof or a block gives to the company
  /** @type {Map<Evaluator, number>} */
  #cursors = new Map(); // each numbers its history by itself
  /** @type {View} */
  #view = {height: 0, tables: new Map(), entries: [], wereLive: new Set()};

  /**
   * @param {Evaluators} evaluators
   * @param {{port?: string, company?: Uint8Array}} subject
   * @param {number} timeoutMs of each try with an evaluator
   */
  constructor(evaluators, {port, company}, timeoutMs) {
    this.evaluators = evaluators;
    this.network = evaluators.network;
    this.port = port;
    this.company = company;
    this.timeoutMs = timeoutMs;
  }

  /**
   * Prove the present timetables, and return the changes from a height on.
   * @param {number} height
   */
  async begin(height) {
    const deadline = performance.now() + this.timeoutMs;
    this.#done = height - 1;
    this.#least = this.network.height;
    this.#view = await this.evaluators.retry(
      (each) => this.#firstView(each, this.evaluators.share(deadline)),
      deadline,
    );
    return this.#follow();
  }

  async *#follow() {
    const subject = () => ({port: this.port, company: this.company});
    // A port's feed lacks the changes of a company's keys.
    const feed =
      this.port && this.company ? null : new Feed(this.network, subject);
    for await (const opened of this.network.blocks(
      this.#done + 1,
      null,
      feed,
    )) {
      const block = blockOf(opened);
      this.#followCompany(block);
      this.#least = this.network.height;
      yield* await this.evaluators.retry(
        (each) => this.#step(each, block),
        Infinity,
      );
    }
  }

  /**
   * Return the changes of the next block. A failure leaves the stream as it was.
   * @param {Evaluator} evaluator
   * @param {Block} block
   */
  async #step(evaluator, block) {
    let view = this.#view;
    if (view.source !== evaluator || view.height < block.height) {
      const ports = view.entries.map(portOf);
      for (const [port, {records}] of view.tables)
        if (records.some((each) => this.#isWanted(each))) ports.push(port);
      view = await this.#readView(
        evaluator,
        ports,
        performance.now() + this.timeoutMs,
      );
    }

    let count = 0;
    while (view.entries[count]?.height <= block.height) count++;
    const changes = this.#changesIn(view, block, view.entries.slice(0, count));
    for (const entry of view.entries.splice(0, count))
      if (entry.proved && entry.to > WAITLISTED)
        this.#owned.delete(idOf(entry));
    [this.#view, this.#done] = [view, block.height];
    return changes;
  }

  // ---- the company ----

  /** @param {Booking} record */
  #isWanted({id, operator_key}) {
    return (
      !this.company ||
      this.#keys.has(hex(operator_key)) ||
      this.#owned.has(hex(id))
    );
  }

  /** @param {Block} block */
  #followCompany(block) {
    for (const {wallet, name, fields, reservation} of grantedIn(block)) {
      if (
        this.port &&
        reservation?.port === this.port &&
        this.#keys.has(wallet)
      )
        this.#owned.add(reservation.id);
      if (name === "add_device" && this.#keys.has(wallet))
        this.#keys.add(hex(fields.device));
      if (name === "replace_key" && this.#keys.has(hex(fields.party))) {
        this.company = fields.by;
        this.#keys.add(hex(fields.by));
      }
    }
  }

  /**
   * @param {Evaluator} evaluator
   * @param {number} deadline
   */
  async #readKeys(evaluator, deadline) {
    const party = await evaluator.page(
      "party_info",
      {key: this.company},
      this.#least,
      deadline,
    );
    if (party.role !== OPERATOR)
      throw new Refused(
        "not_found",
        "no operator has this key; give changes() a port, or an operator's " +
          "key as company",
      );
    const others = party.keys.filter(({role}) => role).map(({key}) => key);
    return [this.company, party.party, ...others];
  }

  /**
   * @param {Evaluator} evaluator
   * @param {number} deadline
   */
  async #firstView(evaluator, deadline) {
    if (this.company)
      this.#keys = new Set(
        (await this.#readKeys(evaluator, deadline)).map(hex),
      );
    if (this.#least === 0) {
      // No block can prove the state of the genesis.
      if (this.port && !this.network.genesis.pads.has(this.port))
        throw new Refused("not_found", sentence("unknown_pad"));
      return this.#view;
    }

    const ports = [];
    /** @type {Fields} */
    const query = {
      wallet: this.company,
      from: Date.now() - 2 * DAY_MS,
      until: Date.now() + 400 * DAY_MS,
    };
    while (!this.port && query.next?.length !== 0) {
      const log = await evaluator.page(
        "flight_log",
        query,
        this.#least,
        deadline,
      );
      ports.push(...log.flights.filter(isLive).map(({port}) => port));
      query.next = log.next;
    }
    return this.#readView(evaluator, ports, deadline);
  }

  // ---- the history, and its check against timetables ----

  /**
   * Return the entries after the block `done`. A query names no height, so find
   * the first one by an exponential search.
   * @param {Evaluator} evaluator
   * @param {number} least
   * @param {number} deadline
   * @returns {Promise<Entry[]>}
   */
  async #readEntries(evaluator, least, deadline) {
    const subject = this.port ? {port: this.port} : {wallet: this.company};
    /** @param {number} after */
    const read = (after) =>
      evaluator.page("history", {...subject, after}, least, deadline);

    let page,
      old,
      low = 0;
    for (let high = 0, probe = this.#cursors.get(evaluator) ?? 0; ;) {
      page = await read(probe);
      old = page.transitions.filter(({height}) => height <= this.#done);
      if (old.length > 0) {
        low = old.at(-1).sequence;
        if (old.length < page.transitions.length || !page.more) break;
      } else if (probe === low) break;
      else high = probe;
      probe = high
        ? Math.max(low, Math.floor((low + high) / 2))
        : Math.min(2 * low, Number.MAX_SAFE_INTEGER);
    }
    this.#cursors.set(evaluator, Math.max(0, low - 1));

    const lacking = Math.max(...page.gaps.map(({last}) => last));
    if (lacking > this.#done)
      throw new Refused(
        "not_found",
        `the evaluator lacks the changes up to block ${lacking}; begin after ` +
          "it, or use another evaluator",
      );
    const entries = page.transitions.slice(old.length);
    while (page.more && entries.length > 0) {
      page = await read(entries.at(-1).sequence);
      entries.push(...page.transitions);
    }
    return entries;
  }

  /**
   * @param {Evaluator} evaluator
   * @param {string} port
   * @param {number} deadline
   * @returns {Promise<Table>}
   */
  async #readTable(evaluator, port, deadline) {
    const known = this.#view.tables.get(port);
    const table = await evaluator.readPort(port, this.#least, deadline, known);
    if (table.records === known?.records) return {...table, byId: known.byId};

    const byId = new Map(table.records.map((each) => [hex(each.id), each]));
    if (this.port && this.company)
      for (const [id, record] of byId)
        if (this.#isWanted(record)) this.#owned.add(id);
    return {...table, byId};
  }

  /**
   * @param {Evaluator} evaluator
   * @param {string[]} ports
   * @param {number} deadline
   * @returns {Promise<View>}
   */
  async #readView(evaluator, ports, deadline) {
    /** @type {View["tables"]} */
    const tables = new Map();
    let entries, heights;
    do {
      for (const port of new Set(this.port ? [this.port] : ports))
        tables.set(port, await this.#readTable(evaluator, port, deadline));
      heights =
        tables.size > 0
          ? [...tables.values()].map(({height}) => height)
          : [this.#least];
      entries = await this.#readEntries(
        evaluator,
        Math.max(...heights),
        deadline,
      );
      ports = entries.map(portOf).filter((port) => !tables.has(port));
    } while (!this.port && ports.length > 0);

    // A port's history has the diversions from it, but no booking of another port.
    verify(
      entries.every((each) => each.from !== 0 || tables.has(portOf(each))),
      "the history of another port",
    );
    checkOrder(entries, this.#done + 1);
    for (const [port, table] of tables) {
      verify(
        this.#unexplained(table, entries).length === 0,
        "a history that contradicts its proof",
      );
      for (const [id, entry] of lastEntries(entries, table.height))
        if (portOf(entry) === port && entry.to !== WAITLISTED)
          entry.proved = table.byId.get(id) ?? entry.reservation;
    }
    const height = Math.min(...heights);
    const wereLive = new Set(
      entries.filter((each) => hasSeen(this.#view, each)).map(stayOf),
    );
    return {source: evaluator, height, tables, entries, wereLive};
  }

  /**
   * Return the reservations whose proved state does not follow from the port's
   * former timetable and these entries.
   * @param {Table} table
   * @param {Entry[]} entries
   */
  #unexplained(table, entries) {
    const port = table.port.name,
      known = this.#view.tables.get(port);
    let former = (known?.height >= this.#done ? known : table).byId;
    if (!this.#view.source && this.#done === 0) former = new Map();

    const last = lastEntries(entries, table.height),
      ids = new Set(last.keys());
    if (former !== table.byId)
      for (const [id, record] of [...former, ...table.byId])
        if (this.#isWanted(record)) ids.add(id);
    const wrong = [...ids].filter(
      (id) =>
        placeIn(port, last.get(id)?.reservation ?? former.get(id)) !==
        placeIn(port, table.byId.get(id)),
    );

    // The former timetable can be ahead of the stream. Its changes must stay.
    const present = new Set(entries.map(identityOf));
    const lost = this.#view.entries.filter(
      (each) => each.proved && !present.has(identityOf(each)),
    );
    return [...wrong, ...lost.map(idOf)];
  }

  // ---- the check against a block ----

  /**
   * @param {View} view
   * @param {Block} block
   * @param {Entry[]} entries of this block
   */
  #changesIn(view, block, entries) {
    const granted = grantedIn(block);
    const causes = new Set(
      block.transactions.flatMap((tx) => tx.operations.map(({name}) => name)),
    ).add("time");
    const cleared = new Set(
      granted
        .filter(({name}) => name === "clear")
        .map(({fields}) => hex(fields.reservation)),
    );
    const booked = new Map(
      granted.map(({reservation}) => [reservation?.id, reservation?.port]),
    );
    for (const {reservation} of granted)
      if (reservation && reservation.state !== "waitlisted")
        view.wereLive.add(`${reservation.id} ${reservation.port}`);

    const changes = [];
    for (const entry of entries) {
      const {from, to, reservation, proved = reservation} = entry;
      const cause = entry.cause ? nameOf(entry.cause) : "time";
      verify(
        entry.height === block.height && // else the feed has skipped its block
          causes.has(cause) &&
          (from !== 0 || booked.get(idOf(entry)) === portOf(entry)) &&
          (to !== CLEARED || from === CLEARED || cleared.has(idOf(entry))),
        "a change that its block does not have",
      );
      if (!this.port || this.#isWanted(reservation) || this.#isWanted(proved))
        changes.push(
          changeOf(block, proved, {
            cause,
            nonce: reservation.nonce,
            // A timetable also lacks the reservations that it has never had.
            proved: "proved" in entry && hasSeen(view, entry),
          }),
        );
    }

    const listed = new Set(entries.filter(({from}) => from === 0).map(idOf));
    for (const {wallet, name, fields, details, reservation} of granted) {
      if (
        reservation &&
        (this.port ? reservation.port === this.port : this.#keys.has(wallet))
      )
        verify(listed.has(reservation.id), "a history that lacks a booking");
      if (name === "request_clearance")
        this.#addRequest(changes, view, block, {
          ...fields,
          version: details.version,
        });
    }
    return changes;
  }

  /**
   * A request is in no history. Put it before the changes that answer it.
   * @param {Change[]} changes
   * @param {View} view
   * @param {Block} block
   * @param {Fields} request its fields, with the version of its receipt
   */
  #addRequest(changes, {tables, entries}, block, request) {
    const id = hex(request.reservation);
    const live = [...tables.values()]
      .map(({byId}) => byId.get(id))
      .find(Boolean);
    const history = entries.filter((each) => idOf(each) === id);
    const record = live ?? history[0]?.reservation;
    if (!record || !this.#isWanted(record)) return;

    // An old block's request has its own nonce, and its receipt has no version.
    const later = history.filter(({reservation}) =>
      "nonce" in request
        ? reservation.nonce >= request.nonce
        : reservation.version > request.version,
    );
    const change = changeOf(block, record, {
      kind: "requested",
      state: "confirmed",
      port: this.port ?? record.port,
      cause: "request_clearance",
      nonce: request.nonce ?? (later[0]?.reservation ?? record).nonce,
      proved: live?.state === CONFIRMED && live.asked === +block.time,
    });

    const own = changes.filter(
      (each) => each.reservation === id && each.kind === "changed",
    );
    const answers = later.filter(({height}) => height === block.height).length;
    const [first] = answers > 0 ? own.slice(-answers) : [];
    changes.splice(first ? changes.indexOf(first) : changes.length, 0, change);
  }
}
