// Ids, keys and hashes are hex digits, as perch-wallet prints them.

/** The fields of a message of schemas/messages.md. Its times are milliseconds. */
export type Fields = Record<string, any>;

/** A port's quote, or the most that you agree to pay. */
export interface Price {
  /** The price of the slot, in whole units of `currency`. */
  amount: number;
  /** The unit of the amounts, such as "JPY" or "EUR-cent". */
  currency: string;
  /** The price of each hour of overstay, in whole units of `currency`. */
  hourly?: number;
  /** The notice period in milliseconds: cancelling is free until this long before the start. */
  noticeMs?: number;
}

/** A pad and a time window. */
export interface Slot {
  /** The name of the pad. */
  pad: string;
  /** The start of the window, inclusive. */
  start: Date;
  /** The end of the window, exclusive. */
  end: Date;
}

/** A reservation that is in the way of a refused booking. */
export interface Conflict extends Slot {
  /** The id of the reservation: 32 hex digits. */
  id: string;
  /** The operator's unique name, or empty if the reservation is confidential. */
  operator: string;
}

/** The right to a slot. A reservation is not a clearance, and permits no movement. */
export interface Reservation extends Slot {
  /** The id of the reservation: 32 hex digits. */
  id: string;
  /** The unique name of the port. */
  port: string;
  /** The state. Only "confirmed" is firm: a "held" reservation expires unless you confirm it. */
  state: string;
  /** The operator's public key: 64 hex digits. */
  operator: string;
  /** The price of the slot, in whole units of `currency`. */
  price: number;
  /** The unit of `price`, such as "JPY". It may be empty if the slot is free. */
  currency: string;
  /** The time of the open request for a clearance, if there is such a request. */
  asked?: Date | null;
  /** True if the aircraft is parked, and may stay on the pad beyond the window. */
  parked?: boolean;
  /** The permitted movement. */
  movement: "departure" | "arrival" | "any";
  /** A number that each change raises. A request to take off and a go-around name it, so they undo no change that you have not seen. */
  version: number;
  /** The end of the clearance, if a proof shows the state "cleared". Begin no movement in its last 10 seconds. */
  clearedUntil?: Date | null;
  /** True during a declared emergency. The state is "contingent" while it waits, and then "cleared". No state alone means an emergency. */
  emergency?: boolean;
  /** True if the port has reported the landing, and the reservation has not ended. */
  landed?: boolean;
  /** True if that report is only a sensor's, which may have seen a passer-by. If the aircraft is still in the air, call recallLanding(). */
  unidentified?: boolean;
  /** True after a go-around, until the next request to land. That needs the present version. */
  wentAround?: boolean;
  /** True if a proof shows that its emergency opens a closed pad. */
  insists?: boolean;
}

/** A person or a button has stopped a pad. Nothing moves there until the stop is released. */
export interface Stop {
  /** The number that releaseStop() needs. */
  number: number;
  /** The public key that owns the stop. It is all zeros for the joined stop of further keys, which only an override ends. */
  key: string;
  /** Why the pad is stopped. */
  reason: string;
  /** When the pad was stopped. */
  since: Date;
}

/** A period in which a pad is closed. */
export interface Closure {
  /** The number that openPad() needs. */
  number: number;
  /** True if the authority has closed the pad, and false if the port has. */
  byAuthority: boolean;
  /** Why the pad is closed. */
  reason: string;
  /** The start of the closure, inclusive. */
  start: Date;
  /** The end of the closure, or null if it lasts until the pad is opened. */
  end: Date | null;
}

/** A clearance locks its pad's group. No other aircraft is cleared there until the port reports the movement, or that the lock is unused. */
export interface Lock {
  /** The number that unused() needs. */
  number: number;
  /** The name of the pad that has the lock. */
  pad: string;
  /** The id of the reservation that was cleared. It may have moved or ended since. */
  reservation: string;
  /** The operator's public key: 64 hex digits. */
  operator: string;
  /** The id of the aircraft. */
  aircraft: string;
  /** The movement that was cleared. */
  movement: "departure" | "arrival";
  /** The end of the clearance. The lock outlasts it. */
  until: Date;
  /** When the clearance was withdrawn or ran out, or null while it is in force. */
  withdrawn: Date | null;
}

/** The centre of a pad, in WGS 84. */
export interface Position {
  /** Degrees north; south is negative. */
  latitude: number;
  /** Degrees east; west is negative. */
  longitude: number;
  /** Metres above mean sea level. */
  elevation: number;
}

/** A pad and its condition. */
export interface Pad {
  /** The name of the pad. */
  name: string;
  /** The name of its pad group, which shares one approach. */
  group: string;
  /** The stops of the pad. */
  stops: Stop[];
  /** The present and the planned closures. That of the genesis has the number 0. */
  closures: Closure[];
  /** The fault that the pad's device reports, or empty. */
  fault: string;
  /** True after an incursion, until the pad is measured empty. */
  blocked: boolean;
  /** The lock of the pad's last clearance, until a report ends it. */
  lock: Lock | null;
  /** Where the pad is, if its port has stated that. */
  position: Position | null;
}

/** The options of a request for a clearance. */
export interface Asking {
  /** A slot for any movement needs this. */
  movement?: "departure" | "arrival";
  /** If true, an aircraft that has landed on the pad leaves before its window. */
  now?: boolean;
  /** The id of the aircraft. It is needed if the reservation has none. */
  aircraft?: string;
}

/** An event of Client.changes(). It never permits a movement. */
export interface Change extends Slot {
  /** The height of the block with the change. Pass it to changes() to resume. */
  height: number;
  /** The time of that block. */
  time: Date;
  /** "changed" for a new state or window, or "requested" for a request for a clearance. */
  kind: "changed" | "requested";
  /** The id of the reservation: 32 hex digits. */
  reservation: string;
  /** The state after the change, such as "preempted", "revoked" or "expired". */
  state: string;
  /** The unique name of the port. */
  port: string;
  /** The operation that made the change, such as "reserve", or "time" for a deadline. */
  cause: string;
  /** The operator's public key: 64 hex digits. */
  operator: string;
  /** The id of the aircraft, or empty if the reservation names none. */
  aircraft: string;
  /** "departure", "arrival" or "any". */
  movement: "departure" | "arrival" | "any";
  /** The number of the reservation's last request for a clearance. The event of a request that was replaced soon can have the number of a later request. */
  nonce: number;
  /** True if a proved timetable of this or a later block confirms the event: it has this state and window, has this request open, or lacks this ended reservation, which was proved to be live at this port before. */
  proved: boolean;
  /** True if the flight has a declared emergency after the change. */
  emergency: boolean;
  /** True if the flight counts as landed after the change, as for a Reservation. */
  landed: boolean;
}

/** The status of the last request for a clearance. It never permits a movement. */
export interface RequestStatus {
  /** "none" if no clearance was requested, otherwise "open" or "closed". */
  state: "none" | "open" | "closed";
  /** The reason for the state. Open: "waiting", "stopped", "locked", or the ledger's refusal of the port's `clear`. Closed: "cleared", "stopped", "aborted", "reassigned", "moved", "movement", "contingent" or "ended". Without a request: "none". */
  code: string;
  /** An English sentence that explains `code`. */
  text: string;
  /** With the code "stopped": the present stops of the pad. */
  stops: Stop[];
  /** With the code "locked": the lock that holds the pad's group. */
  lock: Lock | null;
}

/** The voters' answer to a heartbeat. */
export interface Lease {
  /** True if a quorum has granted the port's lease to this client. */
  granted: boolean;
  /** Clear aircraft only while performance.now() is below this. It includes earlier grants. */
  until: number;
  /** True if another controller has the lease. */
  taken: boolean;
  /** Milliseconds since another controller last got the lease, or one hour at most. Its orders may still be in force. */
  otherAgeMs: number;
}

/** Whether a port can land an aircraft now. It never permits a movement. */
export interface Readiness {
  /** "ready", or "unknown" if the port sends no heartbeats. Otherwise the cause: "silent", "ledger", "clock", "key", "disk", "pads", "waiting" or "other". For a flight also "unlisted": the port has not listed the aircraft. */
  state: string;
  /** True if a take-off must wait: the state is not "ready", and no alternate is ready. */
  mustWait: boolean;
  /** True if a standby controller is waiting. */
  standby: boolean;
  /** True if a second controller runs that is no standby. */
  second: boolean;
}

/** The option that limits how long a transaction stays valid. */
export interface Validity {
  /** The transaction expires unless it is in a block within this many milliseconds: 60,000 by default, and 240,000 at most. */
  validMs?: number;
}

/** A take-off and its landing, which were granted together. */
export interface Flight {
  /** The reservation of the take-off. */
  departure: Reservation;
  /** The reservation of the landing. */
  arrival: Reservation;
}

/** The free pads and the reservations of a port in a time window. */
export interface Inquiry {
  /** The pads that are open and have no reservation in the way. The port's hours and rules can still refuse a booking. */
  free: string[];
  /** The reservations in the window, without those on the waiting list. */
  reservations: Reservation[];
  /** The height of the block as of which the answer is proved. */
  height: number;
}

/** An operation of a transaction, and its result. */
export interface Operation {
  /** The name of the operation, such as "reserve". */
  name: string;
  /** The signed fields, as in schemas/messages.md. Times are milliseconds since 1970, UTC. */
  fields: Fields;
  /** "granted", or the code of a refusal, such as "slot_taken". */
  code: string;
  /** The details of the receipt, as in schemas/messages.md. */
  details: Fields;
  /** The id of the reservation that the operation has made, changed or cancelled. */
  reservationId: string;
  /** The new reservation, if the operation has made one. */
  reservation: Reservation | null;
}

/** Operations that were signed together, and their results. */
export interface Transaction {
  /** The id that the signer chose: 32 hex digits. */
  id: string;
  /** The hash of the transaction: 64 hex digits. */
  hash: string;
  /** The signer's public key: 64 hex digits. */
  wallet: string;
  /** If this is not "granted", no operation ran, and each operation has this code. */
  code: string;
  /** The operations, in the signed order. */
  operations: Operation[];
}

/** A final block that the client has verified. */
export interface Block {
  /** The number of the block. The first block has the height 1. */
  height: number;
  /** The hash of the block: 64 hex digits. */
  hash: string;
  /** The hash of the previous block. */
  parent: string;
  /** The ledger's time in this block. */
  time: Date;
  /** The public key of the node that made the block. */
  proposer: string;
  /** The transactions in the order of execution, including refused transactions. */
  transactions: Transaction[];
}

/** A key that signs for a company, or did so earlier. */
export interface Device {
  /** The device's public key: 64 hex digits. */
  key: string;
  /** "manage", "book", "fly", "control", "wired" or "removed". An earlier key of the company itself is "replaced". */
  role:
    "manage" | "book" | "fly" | "control" | "wired" | "removed" | "replaced";
  /** The name of the device. The whole network can read it. */
  label: string;
  /** When the device was added or last changed. */
  since: Date | null;
  /** When the device expires or was removed. A device without this time does not expire. */
  until: Date | null;
}

/** The option that makes a call safe to repeat after a crash. */
export interface Signing {
  /** The signed bytes are stored here before they are sent. If the file exists, its bytes are sent again, and take effect only once. */
  file?: string;
}

/** The pad and the start of a take-off or a landing, and a price limit. */
export interface Place {
  /** The unique name of the port. */
  port: string;
  /** The name of the pad. */
  pad: string;
  /** The start of the window. */
  start: Date;
  /** The most that you agree to pay. Without it, a slot with a price is refused with the code "price" and a quote. */
  priceMax?: Price | null;
}

/** A flight for plan() to book. Without a pad, the planner chooses. */
export interface Leg {
  /** The id of the aircraft. */
  aircraft: string;
  /** The place and the start of the take-off. */
  departure: {port: string; pad?: string; start: Date};
  /** The place and the start of the landing. */
  arrival: {port: string; pad?: string; start: Date};
}

/** A request for plan(). Give one of `book`, `delay`, `cancel` and `reassign`. */
export interface Planning extends Signing {
  /** New flights. */
  book?: Leg[];
  /** Either half of each flight that moves by `byMs`. */
  delay?: (Reservation | string)[];
  /** Either half of each flight to cancel. */
  cancel?: (Reservation | string)[];
  /** Either half of each flight that goes to `aircraft`. */
  reassign?: (Reservation | string)[];
  /** The delay in milliseconds, up to 12 hours. A negative one moves flights backwards. */
  byMs?: number;
  /** The aircraft that takes the flights of `reassign`. */
  aircraft?: string;
  /** The length of each new window without a turnaround, 5 minutes by default. */
  slotMs?: number;
  /** Also hold a pad overnight. */
  holdsNights?: boolean;
  /** The limit for all added prices together. Give an array for several currencies. */
  priceMax?: Price | Price[] | null;
}

/**
 * A client of a Perch network.
 *
 * Calls that sign resolve when a certified block has the transaction. They throw
 * Refused if it has no effect, and OutcomeUnknown if that is not known in time.
 * Many calls can wait at the same time, and take effect in any order. Bookings that
 * wait at the same time share signatures and messages.
 */
export class Client {
  /** Create a client of the network that the file at the path `genesis` defines. Call close() when you are done. */
  constructor(
    genesis: string,
    options?: {
      /** The file of the key that signs: a company's own, or a device's. Without one, you can only read. */
      key?: string;
      /** The name of a chain of the genesis; by default its first one. An evaluator serves one chain, so give one that runs with the same `--chain`. */
      chain?: string;
      /** KEY@tcp://host:port, in place of the evaluators that the nodes name. For failover, give an array, or several with commas. */
      evaluator?: string | string[];
      /** The address of a perch-web, such as https://perch.example.com, for plan(). By default, it is read from the file GENESIS.planner. */
      planner?: string;
      /** The time limit of a call in milliseconds, 60,000 by default. The call then throws NoAnswer. A stream waits for ever, and emits a PerchWarning with the cause. */
      timeoutMs?: number;
    },
  );

  /** The public key of this client: 64 hex digits. */
  readonly key: string;

  /** Reserve a pad from `start` to `end`, and return the reservation. Throws Refused, for example "slot_taken" with the next `free` slots, or "price" with a `quote` if the slot costs more than `priceMax`. */
  reserve(
    slot: Place & Signing & {end: Date; aircraft?: string},
  ): Promise<Reservation>;

  /** Reserve a take-off and a landing: both, or neither. Each lasts `slotMs`, 5 minutes by default.
   * Without `after`, no turnaround is held. With `after`, the aircraft's last landing, this is plan() with `book` and `holdsNights`.
   * The three price limits then count together. */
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

  /** Cancel a reservation, and the other half of its flight. With the `after` of `fly`, this is plan() with `cancel`, which gives the turnaround back. */
  cancel(
    reservation: Reservation | string,
    options?: Signing & {after?: Reservation},
  ): Promise<void>;

  /** Book or change flights with their turnarounds: all, or none. Ask the planner, check its plan, and sign it. Return the new flights in the order of `book`. This needs a planner and an evaluator.
   * Throws Refused with the planner's obstacle, or with "price" and a `quote`. Throws Unproved if the plan does anything else than you ask.
   * An existing `file` is sent again if it has the same action, flights and aircraft; `byMs` is not compared. */
  plan(planning: Planning): Promise<Flight[]>;

  /**
   * Ask the port once for a clearance to take off or land, and return the reservation with its present window and version. waitForClearance() also renews the request.
   *
   * Give the Reservation that you have seen. The request is refused if that is now on another pad ("moved"), or if a take-off was aborted, stopped or changed ("version").
   * A landing is refused after a go-around or a reported landing that you have not seen ("version"), and when it has landed ("landed"): see recallLanding().
   * An id stands for the present state, so never repeat a call with an id by program. A request to take off expires after 10 s; give `validMs` only for a landing.
   */
  requestClearance(
    reservation: Reservation | string,
    options?: Asking & Validity,
  ): Promise<Reservation>;

  /**
   * Ask as requestClearance() does, and renew the request until a proof shows the clearance. Return the reservation, which then has `clearedUntil`. This needs an evaluator.
   *
   * The call waits through a stop and an outage, and asks again when a landing's window is over. It undoes nobody's decision:
   * it throws Refused with "aborted", "reassigned", "moved", "withdrawn", "landed" or "ended", or for a take-off "emergency". After any other error, **the request may still be open**.
   * A landing in an emergency waits for its clearance like any other.
   */
  waitForClearance(
    reservation: Reservation | string,
    options?: Asking & {
      /** After so many milliseconds, the call throws NoAnswer. By default, it has no limit. */
      timeoutMs?: number;
      /** Ends the wait with the signal's reason. This aborts no take-off. */
      signal?: AbortSignal;
      /** Gets each new reason for the wait. */
      onStatus?: (status: RequestStatus) => void;
      /** After so many milliseconds without a clearance, a landing takes the best place as divert() does, and asks there, at most six times, and never in an emergency. Without this, it waits for its own pad. */
      divertAfterMs?: number;
      /** The most that all diversions together may add to the price. Without it, a diversion must cost nothing more. */
      priceMax?: Price | null;
      /** Gets the landing after each diversion. */
      onDivert?: (landing: Reservation) => void;
    },
  ): Promise<Reservation>;

  /** Return what became of the last request for a clearance. An open request and its refusal are proved; the rest comes from the evaluator without proof. */
  requestStatus(reservation: Reservation | string): Promise<RequestStatus>;

  /**
   * Stop a take-off, before or after its clearance, and keep its slot. Give either half of the flight. After any error, the aircraft may start.
   * `mayStart`: it was cleared, and the port has not yet measured that the aircraft stays; or another leg can start it. Stay clear, and abort again to ask.
   */
  abort(reservation: Reservation | string): Promise<{mayStart: boolean}>;

  /**
   * Break off a landing: this ends its clearance, its request and an emergency. Return where the landing is now. It keeps its slot, unless `to` is free for `slotMs`, 5 minutes by default.
   * A price above `priceMax` causes no refusal, but counts as an emergency. Throws Refused ("version") if the landing has moved, has landed, or has a new emergency since you have seen it.
   */
  goAround(
    landing: Reservation | string,
    options?: {
      to?: {port: string; pad: string; start: Date};
      slotMs?: number;
      priceMax?: Price | null;
    },
  ): Promise<Reservation>;

  /**
   * Move a landing in the air to the first free window of the pad `to`, or else to the best place: another pad of its port that is free now, its alternate, or the earliest free window at its port.
   * Return where the landing is now, and ask for a clearance there. Without `priceMax`, the move must cost nothing more.
   * Throws Refused ("no_place") if no place is usable and within the limit; the landing is then unchanged. This needs an evaluator.
   */
  divert(
    landing: Reservation | string,
    options?: {to?: {port: string; pad: string}; priceMax?: Price | null},
  ): Promise<Reservation>;

  /**
   * Declare an emergency, at the reserved pad or at `to`. Return the landing, which has a window of 15 minutes and a request that goes first: call waitForClearance() with it.
   * With `insists`, the port also clears a pad that is closed already. A stop holds in any case.
   * Throws NotAsDeclared if the emergency gets another pad, or a new closure holds.
   * If no port has reported the take-off of a flight that is due, give its landing.
   */
  declareEmergency(
    reservation: Reservation | string,
    options?: {to?: {port: string; pad: string}; insists?: boolean},
  ): Promise<Reservation>;

  /**
   * Say that the aircraft is still in the air, although a sensor has reported its landing (`unidentified`). Call this only if its telemetry or its pilot says so.
   * Return the landing, for waitForClearance(). Throws Refused ("state") if the port has identified the aircraft; then only an emergency at another pad contradicts the report.
   */
  recallLanding(landing: Reservation | string): Promise<Reservation>;

  /**
   * Give up the landing of an aircraft that is on the ground elsewhere. Never call this while the aircraft flies: it loses its landing slot.
   * Throws Refused ("version") if the landing has moved, has gone around, was recalled, or has a new emergency since you have seen it.
   */
  endFlight(landing: Reservation | string): Promise<void>;

  /**
   * Report to all voters, as the port's controller, that the port is "ready" (the default), or why it is not (see Readiness), and ask for its lease.
   * Call this every 5 s: 15 s after the last call, no aircraft starts towards the port. With `standby`, a client without the lease counts as the port's standby.
   * Nodes grant nothing to a key that may not clear aircraft.
   */
  heartbeat(beat: {
    port: string;
    state?: string;
    standby?: boolean;
  }): Promise<Lease>;

  /** Return whether a port can land an aircraft now, as more than max-faulty voters report it. A name that is no port is "unknown". */
  portReadiness(port: string): Promise<Readiness>;

  /** Return the same for the destination of a take-off or landing. A take-off without a landing is "unknown". Throws Refused ("not_found") unless the reservation is live. */
  flightReadiness(reservation: Reservation | string): Promise<Readiness>;

  /** Report, with the port's key, that you see this pad empty now. */
  vacated(place: {port: string; pad: string}): Promise<void>;

  /**
   * Report, with the port's key, that no aircraft can still move under the withdrawn lock with this number. That frees the pad's group.
   * Give `aircraft` if you see it on the pad: its cleared take-off has then not happened.
   */
  unused(report: {
    port: string;
    pad: string;
    lock: number;
    aircraft?: string;
  }): Promise<void>;

  /** Report, with the port's key, that an aircraft is parked on this pad. */
  parked(place: {port: string; pad: string; aircraft: string}): Promise<void>;

  /** Stop a pad, or with null all pads, with a key of the port. Return the stop's number. The stop withdraws the pad's clearance, and lasts until releaseStop(). */
  stopPad(stop: {
    port: string;
    pad: string | null;
    reason: string;
  }): Promise<number>;

  /** End this key's stop on a pad, or with null on all pads. Other keys' stops stay. With `override`, the port's own key or a manager ends another key's stop. */
  releaseStop(stop: {
    port: string;
    pad: string | null;
    number: number;
    override?: boolean;
  }): Promise<void>;

  /**
   * Close a pad, or with null all pads, at once or from `start` on, until `end` or openPad(). Return the closure's number.
   * Its reservations move to their alternates, or end; a landing in the air stays. A busy port takes several transactions.
   */
  closePad(closure: {
    port: string;
    pad: string | null;
    reason: string;
    start?: Date;
    end?: Date;
  }): Promise<number>;

  /** End one closure on a pad, or with null on all pads. Other closures stay. */
  openPad(closure: {
    port: string;
    pad: string | null;
    number: number;
  }): Promise<void>;

  /** Return this key's request to become a device of the company with this unique name. It has no secret, and nothing is sent. The whole network can read the label. */
  joinRequest(company: string, label?: string): string;

  /** Admit the device of a join request or its link, and return its key. A present device is refused (`exists`); to change it, submit `add_device` without consent. */
  addDevice(
    request: string,
    options: {
      role: "manage" | "book" | "fly" | "control" | "wired";
      until?: Date;
      label?: string;
    },
  ): Promise<string>;

  /** Remove the device with this public key at once. Its reservations and clearances stay. */
  removeDevice(key: string): Promise<void>;

  /** Return the devices of this key's company, also removed ones. The list comes from the evaluator, without proof. */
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
   * Only Refused ("not_found": there is no such port) comes from the evaluator without proof.
   */
  inquire(window: {port: string; start: Date; end: Date}): Promise<Inquiry>;

  /** Return a port's pads with stops, closures, faults and locks, proved as for inquire(). */
  pads(port: string): Promise<Pad[]>;

  /**
   * Return a reservation after all that was final before this call. A live one is proved. For any other, it is proved that its ports
   * do not have it. Its state, and Refused ("not_found"), then come from the evaluator without proof.
   */
  reservation(reservation: Reservation | string): Promise<Reservation>;

  /**
   * Return a stream of the changes and requests of reservations, in order, until close(): those at a port, of the company with this key,
   * or by default of your own. For the authority, an observer or a client without a key, the default is the whole network.
   * A port's key has no default, and is refused without `port` or `company`.
   * The stream begins at "now", which is fixed when the promise resolves. To resume, give the height of the last event:
   * that block's events come again. Throws Unproved if every evaluator contradicts a proof.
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

  /** Send the request NAME_query of schemas/messages.md. The answer comes from a single server, and is not verified. Only "tx" is confirmed, by more than max-faulty voters. */
  ask(name: string, fields?: Fields): Promise<Fields>;

  /** Close the connections. Streams end, and other calls throw NoAnswer; one that may have sent its transaction throws OutcomeUnknown. Only running calls keep Node.js running. */
  close(): void;
}

/** The fields that all tasks of a Controller have. */
export interface PadTask {
  /** A text that stays the same while the task lasts. Compare tasks by it. */
  key: string;
  /** The name of the pad. */
  pad: string;
  /** The id of the aircraft. An Occupant has an empty one for an unknown aircraft. */
  aircraft: string;
}

/** A task about a take-off or landing. */
export interface Movement extends PadTask {
  /** The id of the reservation: 32 hex digits. */
  reservation: string;
  /** True for a landing, and false for a take-off. */
  isLanding: boolean;
}

/** An aircraft asks for a clearance. Answer with clear() or postpone(). */
export interface Request extends Movement {
  /** The kind of the task. */
  kind: "Request";
  /** True if the pilot has declared an emergency. */
  isEmergency: boolean;
  /** The time of the request. Start an aircraft only if it stood on the pad by then. */
  asked: Date;
  /** True if the pad is closed, and the pilot of an emergency insists on it. */
  isClosed: boolean;
  /** True if an emergency's Clearance ends soon. It goes on if you clear this request. */
  isRenewal: boolean;
}

/** The aircraft may move, but only while tasks() returns this task. Answer with moved() or revoke(). */
export interface Clearance extends Movement {
  /** The kind of the task. */
  kind: "Clearance";
  /** The first number of the pad's lock, which tells this clearance from the next one. */
  lock: number;
  /** The last moment at which the movement may begin. A renewal moves it. */
  until: Date;
}

/** A clearance has ended, and locks its pad group until it is reported. Stop the aircraft, but never its motors in the air. Answer with moved() or stayed(). If you cannot tell yet, postpone() it. */
export interface Unreported extends Movement {
  /** The kind of the task. */
  kind: "Unreported";
  /** The first number of the pad's lock, as in the Clearance. */
  lock: number;
}

/** The ledger has a pad as occupied, although it should be empty by now, or doubts that it is empty. Answer with vacated() or postpone(). */
export interface Occupant extends PadTask {
  /** The kind of the task. */
  kind: "Occupant";
}

/** A task of a Controller. */
export type Task = Request | Clearance | Unreported | Occupant;

/** The controller of one port. It sends heartbeats, and turns the port's proved state into tasks. Your program measures the pads, answers the tasks, and lets an aircraft move only while it has a Clearance.
 *
 * **Call tasks() at least once a second, or await nextTask()**, also while you wait for a person. After 10 s without a call, the port is silent, and no aircraft starts towards it.
 * The port is also not ready while no pad is usable, or while a landing has waited for a minute in which your program has answered no task.
 *
 * An answer states what you measure at that moment. It returns at once, and is sent in the background. An answer to a task that is out of date has no effect, except that moved() reports any new movement. A refused task returns later. */
export class Controller {
  /** Start a controller in the network that the file at the path `genesis` defines. Call close() when you are done. */
  constructor(
    genesis: string,
    options: {
      /** The unique name of the port. */
      port: string;
      /** The file of the port's own key, or of that of a device with the role "wired". */
      key: string;
      /** As for Client. */
      evaluator?: string | string[];
    },
  );

  /** Take `port`, `genesis`, `key` and `evaluator` from a settings file of perch-controller. */
  static fromConfig(path: string): Controller;

  /** The unique name of the port. */
  readonly port: string;
  /** Set this to false while your sensors fail: the port is then not ready. */
  hasWorkingPad: boolean;
  /** Gets outages and the ledger's refusals, during tasks(), nextTask() and close(). By default, each warning is emitted as a PerchWarning. */
  onLog: (text: string, isWarning: boolean) => void;

  /** Return the present tasks, the most urgent first: Unreported and emergencies; then clearances, landings, take-offs and occupants.
   * Throws PerchError if another controller serves the port, the network is too old, or the controller is closed, and Refused ("not_found") if there is no such port. Then stop all aircraft. */
  tasks(): Task[];

  /** Wait for a task, and return the most urgent one. After clear(), wait for its outcome, so that no other question hides the Clearance. Throws like tasks(). */
  nextTask(): Promise<Task>;

  /** State that the pad is empty for this landing, or that this aircraft is on it for its take-off. **This permits no movement**: wait for the Clearance. */
  clear(request: Request): void;

  /** Leave a task out of tasks() for `delayMs`: by default 20 s. The pad group of an Unreported gets no clearance for another aircraft meanwhile. */
  postpone(task: Request | Unreported | Occupant, delayMs?: number): void;

  /** Withdraw a clearance. It becomes Unreported at once. */
  revoke(clearance: Clearance): void;

  /** Stop a pad, because a person has pressed a button beside it. Its Clearance becomes Unreported at once, also without the network. Only a manager's override ends the stop. */
  stopPad(pad: string, reason?: string): void;

  /** Report that the aircraft has landed or taken off. A movement after the end of the clearance is an incursion. The report outlasts an outage. For the Clearance of a take-off, it also states that the pad is empty now. */
  moved(
    task: Clearance | Unreported,
    options?: {
      /** The measured time of the movement: by default now. */
      at?: Date;
      /** True if a person or a device has recognised the aircraft that has landed. Otherwise it may be a passer-by, so the task returns as Unreported when the clearance has run out. */
      identified?: boolean;
    },
  ): void;

  /** Report that the aircraft has not moved, and no longer will. Never say so because a sensor is silent, and answer with moved() if an unknown object is on a landing's pad. */
  stayed(task: Unreported): void;

  /** Report that the pad is empty. Set `byPerson` if a person has looked. A sensor may miss an aircraft that the staff have reported, so its answer only postpones that task. */
  vacated(occupant: Occupant, options?: {byPerson?: boolean}): void;

  /** Send the remaining answers for up to 5 s, and give the port up. The port is then silent, and another controller can take over at once. `await using` calls this, too. */
  close(): Promise<void>;
}

/** The base class of this package's errors. A wrong argument is a TypeError or a RangeError. */
export class PerchError extends Error {}

/** The network has refused. A refused transaction has had no effect. */
export class Refused extends PerchError {
  /** A word of schemas/messages.md, such as "slot_taken". */
  code: string;
  /** The cause and the fix, as a sentence. */
  text: string;
  /** The same in Japanese, for a refusal of the ledger; otherwise `text`. */
  textJa: string;
  /** The position of the refused operation, from 0. */
  operation: number | null;
  /** The reservations that are in the way. */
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
  /** The signed bytes of the transaction, for resume(). */
  transaction: Uint8Array;
}

/** This call has reached no node, so it is safe to repeat it. A program that catches only the base class resumes `transaction`: that works, too. */
export class NotSent extends OutcomeUnknown {}

/** A server's answer is malformed, or contradicts its proof. */
export class Unproved extends PerchError {}

/** An emergency stands, but on another pad than you have named, or its pad stays closed although you insist. Declare it again, or wait for the clearance of `landing`. */
export class NotAsDeclared extends PerchError {
  landing: Reservation;
}

/** The nodes have certified a block in place of one that was read: they were restored from a backup, or reset. */
export class OtherHistory extends PerchError {}

/** Convert an aircraft's id to the ledger's form, such as "ja-01xy" to "JA01XY". Throws a RangeError if the id has other characters than letters, digits and separators, or is too long. */
export function aircraftId(text: string): string;

/** Decode a step of a plan from perch-web's /api/v1/plan, for submit(). Throws if the step is damaged, or neither books nor changes a flight. */
export function operationOf(step: {
  name: string;
  body: string;
}): [string, Fields];

/** The states of a reservation, by number. */
export const states: readonly string[];
