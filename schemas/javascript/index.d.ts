// Ids, keys and hashes are hex digits, as perch-wallet prints them.

/** The fields of a message of schemas/messages.md. Its times are milliseconds. */
export type Fields = Record<string, any>;

/** A port's quote, or the most that you agree to pay, in whole units of `currency`. */
export interface Price {
  /** For the slot. */
  amount: number;
  currency: string;
  /** For each hour of overstay. */
  hourly?: number;
  /** Cancelling is free until so long before the start. */
  noticeMs?: number;
}

export interface Slot {
  pad: string;
  start: Date;
  end: Date;
}

/** A reservation that is in the way. */
export interface Conflict extends Slot {
  id: string;
  /** A name, or empty if the reservation is confidential. */
  operator: string;
}

export interface Reservation extends Slot {
  id: string;
  port: string;
  /** A word of `states`. Only "confirmed" is firm: "held" ends unless you confirm it. */
  state: string;
  /** A key. */
  operator: string;
  /** For the slot, in `currency`. */
  price: number;
  currency: string;
  /** The time of an open request for a clearance. */
  asked?: Date | null;
  /** The aircraft may rest on the pad beyond the window. */
  parked?: boolean;
}

/** An event of changes(). It never permits a movement. */
export interface Change extends Slot {
  height: number;
  time: Date;
  /** The reservation has a new state or window, or its operator asks for a clearance with this `nonce`. */
  kind: "changed" | "requested";
  /** An id. */
  reservation: string;
  /** A word of `states`, such as "preempted", "revoked" or "expired". */
  state: string;
  port: string;
  /** The operation, such as "reserve" for a displacement; or "time". */
  cause: string;
  operator: string;
  aircraft: string;
  movement: "departure" | "arrival" | "any";
  nonce: number;
  /** A proved timetable of this or a later block has this state and window, has this request open, or lacks this ended reservation, which was proved to be live at this port before. */
  proved: boolean;
}

/** The last request for a clearance. It never permits a movement. */
export interface RequestStatus {
  state: "none" | "open" | "closed";
  /**
   * Open: "waiting", or the ledger's refusal of the port's `clear`.
   * Closed: "cleared", "aborted", "moved", "movement", "contingent" or "ended".
   */
  code: string;
  text: string;
}

export interface Validity {
  /** The transaction expires if no block has it by then: by default a minute. Up to 4 minutes. */
  validMs?: number;
}

export interface Flight {
  departure: Reservation;
  arrival: Reservation;
}

/** A port in a window, after the block `height`. */
export interface Inquiry {
  /** Pads that are open, with no reservation in the way. The port's hours and rules can still refuse them. */
  free: string[];
  /** Without those on the waiting list. */
  reservations: Reservation[];
  height: number;
}

/** An operation and its result. */
export interface Operation {
  name: string;
  fields: Fields;
  /** "granted", or the word of a refusal. */
  code: string;
  details: Fields;
  /** The reservation that it has made, changed or cancelled. */
  reservationId: string;
  /** The reservation that it has made. */
  reservation: Reservation | null;
}

export interface Transaction {
  id: string;
  hash: string;
  wallet: string;
  /** If this is not "granted", no operation ran, and each has this code. */
  code: string;
  operations: Operation[];
}

export interface Block {
  height: number;
  hash: string;
  parent: string;
  time: Date;
  proposer: string;
  transactions: Transaction[];
}

export interface Device {
  key: string;
  /** "replaced" is an earlier key of the company itself. */
  role: "manage" | "book" | "fly" | "control" | "removed" | "replaced";
  label: string;
  /** When it was added or changed. */
  since: Date | null;
  /** When it ends, or was removed. */
  until: Date | null;
}

export interface Signing {
  /** The signed bytes are stored here before they are sent. If the file exists, its bytes are sent again, and take effect only once. */
  file?: string;
}

export interface Place {
  port: string;
  pad: string;
  start: Date;
  /** Without it, the slot must cost nothing. */
  priceMax?: Price | null;
}

/**
 * Calls that sign resolve when a certified block has the transaction. They throw
 * Refused if it has no effect, and OutcomeUnknown if that is not known in time.
 * Many calls can wait at the same time, and take effect in any order. Bookings of
 * one turn of the event loop share signatures and messages.
 */
export class Client {
  constructor(
    genesis: string,
    options?: {
      /** The file of the key that signs: a company's own, or a device's. Without one, you can only read. */
      key?: string;
      /** KEY@tcp://host:port, for inquire(), reservation() and changes(). A genesis has no such address. For failover, give an array, or several with commas. */
      evaluator?: string | string[];
      /** Then a call throws NoAnswer; a minute by default. A stream waits for ever, and emits a PerchWarning with the cause. */
      timeoutMs?: number;
    },
  );

  /** The public key of this client. */
  readonly key: string;

  /** Reserve a pad. */
  reserve(
    slot: Place & Signing & {end: Date; aircraft?: string},
  ): Promise<Reservation>;

  /** Reserve a take-off and a landing: both, or neither. Each lasts `slotMs`, 5 minutes by default.
   * `after` is the aircraft's last landing: the flight must start on its pad, which is then held until the take-off.
   * That needs an evaluator. */
  fly(
    flight: Signing & {
      aircraft: string;
      departure: Place;
      arrival: Place;
      slotMs?: number;
      after?: Reservation;
      turnaroundPriceMax?: Place["priceMax"];
    },
  ): Promise<Flight>;

  /** Cancel a reservation, and the other half of its flight. With the `after` of `fly`, a second transaction gives the turnaround back. An error can then concern only that one, with the flight already cancelled. */
  cancel(
    reservation: Reservation | string,
    options?: Signing & {after?: Reservation},
  ): Promise<void>;

  /**
   * Ask the port for a clearance to take off or land. The request stays open until the port answers: see requestStatus() and abort().
   * With `now`, an aircraft that has landed on the pad leaves before its window. `aircraft` is for a reservation without one.
   * It expires after 10 s, and is then sent again for a minute if the evaluator shows a landing. Give `validMs` only for a landing.
   */
  requestClearance(
    reservation: Reservation | string,
    options?: Validity & {now?: boolean; aircraft?: string},
  ): Promise<void>;

  /** Return what became of the last request for a clearance. An open request and its refusal are proved; the rest is the evaluator's word. */
  requestStatus(reservation: Reservation | string): Promise<RequestStatus>;

  /**
   * Stop a take-off, before or after its clearance, and keep its slot. Give either half of the flight. After any error, the aircraft may start.
   * `mayStart`: it was cleared, and the port has not yet measured that the aircraft stays; or another leg can start it. Stay clear, and abort again to ask.
   */
  abort(reservation: Reservation | string): Promise<{mayStart: boolean}>;

  /** Give up the landing of an aircraft that is on the ground elsewhere. */
  endFlight(landing: Reservation | string): Promise<void>;

  /** Report, with the port's key, that you see this pad empty now. */
  vacated(place: {port: string; pad: string}): Promise<void>;

  /** Report, with the port's key, that an aircraft is at home on this pad. */
  parked(place: {port: string; pad: string; aircraft: string}): Promise<void>;

  /** Return this key's request to become a device of the company with this unique name. It has no secret, and nothing is sent. The whole network can read the label. */
  joinRequest(company: string, label?: string): string;

  /** Admit the device of a join request or its link, and return its key. A present device is refused (`exists`); to change it, submit `add_device` without consent. */
  addDevice(
    request: string,
    options: {
      role: "manage" | "book" | "fly" | "control";
      until?: Date;
      label?: string;
    },
  ): Promise<string>;

  /** End a device at once. Its reservations and clearances stay. */
  removeDevice(key: string): Promise<void>;

  /** Return the devices of this key's company, also removed ones. This is the evaluator's word. */
  devices(): Promise<Device[]>;

  /** Sign any operations of schemas/messages.md, as [NAME, fields] for op_NAME. All take effect, or none. */
  submit(
    operations: [string, Fields][],
    options?: Signing & Validity,
  ): Promise<Operation[]>;

  /** Send a transaction again, and return its outcome. Give its file, or `transaction` of an OutcomeUnknown. */
  resume(transaction: string | Uint8Array): Promise<Operation[]>;

  /**
   * Return a port's free pads and reservations in a window. The answer is proved, and includes all that was final before this call.
   * Only Refused ("not_found": there is no such port) is the evaluator's word.
   */
  inquire(window: {port: string; start: Date; end: Date}): Promise<Inquiry>;

  /**
   * Return a reservation after all that was final before this call. A live one is proved. For any other, it is proved that its ports
   * do not have it. Its state, and Refused ("not_found"), are then the evaluator's word.
   */
  reservation(reservation: Reservation | string): Promise<Reservation>;

  /**
   * Return a stream of the changes and requests of reservations, in order, until close(): those at a port, of the company with this key,
   * or by default of your own. It begins at "now", which is fixed when the promise resolves. To resume, give the height of the last event:
   * that block's events come again. Unproved: each evaluator contradicts a proof.
   */
  changes(options?: {
    port?: string;
    company?: string;
    height?: number | "now";
  }): Promise<AsyncGenerator<Change, void>>;

  /** Begin after the newest final block. That height is fixed when the promise resolves, so the stream has every later booking. */
  blocks(from: {height: "now"}): Promise<AsyncGenerator<Block, void>>;

  /** Yield all certified blocks from a height on, in order, until close(). It throws Pruned if the nodes lack the next one. `parent` is the hash of the block before, if you have read that. */
  blocks(from?: {
    height?: number;
    parent?: string;
  }): AsyncGenerator<Block, void>;

  /** Send the request NAME_query of schemas/messages.md. The answer is one server's word, and is not verified. Only "tx" is confirmed, by more than max-faulty voters. */
  ask(name: string, fields?: Fields): Promise<Fields>;

  /** Close the connections, which keep Node.js running. Streams end, and other calls throw NoAnswer. */
  close(): void;
}

/** The base of the errors below. A wrong argument is a TypeError or a RangeError. */
export class PerchError extends Error {}

/** The network has refused. A refused transaction has had no effect. */
export class Refused extends PerchError {
  /** A word of schemas/messages.md, such as "slot_taken". */
  code: string;
  /** The cause and the fix, as a sentence. */
  text: string;
  /** The position of the refused operation, from 0. */
  operation: number | null;
  conflicts: Conflict[];
  /** The next free slots. */
  free: Slot[];
  /** With the code "price": the price that the port asks. */
  quote: Required<Price> | null;
  /** All details of the receipt, such as a port's rule. */
  details: Fields;
}

/** The nodes have deleted a block. */
export class Pruned extends Refused {
  /** The oldest block that a node has proved to have. */
  firstHeight: number;
}

/** No answer was proved in time. The message has each server's problem. */
export class NoAnswer extends PerchError {}

/** A transaction may have taken effect, or may still do so. Do not book again: pass `transaction`, or its file, to resume(). */
export class OutcomeUnknown extends NoAnswer {
  transaction: Uint8Array;
}

/** This call has reached no node, so it is safe to repeat it. Programs for release 1.0 catch the base class, and resume `transaction`: that works, too. */
export class NotSent extends OutcomeUnknown {}

/** A server's answer is malformed, or contradicts its proof. */
export class Unproved extends PerchError {}

/** The nodes have certified a block in place of one that was read: they were restored from a backup, or reset. */
export class OtherHistory extends PerchError {}

/** Convert an aircraft's id to the ledger's form. */
export function aircraftId(text: string): string;

/** The states of a reservation, by number. */
export const states: readonly string[];
