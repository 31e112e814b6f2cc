/* contract/contract.h -- the reservation contract: executes operations.
 *
 * The same state, operation and block time give the same receipt on every node:
 * the code has no clock, no I/O and no allocation. An operation is a rule in
 * schemas/contract.cddl or policy.cddl, and a file ops/NAME.c. A refusal is a
 * code of the table in refusals.def.
 */
#ifndef PERCH_CONTRACT_CONTRACT_H
#define PERCH_CONTRACT_CONTRACT_H

#include "contract/prices/due.h"

/* Time limits, in milliseconds. */
enum {
	/* No aircraft can use less. A port can ask for more with a rule about
	 * `length`. */
	WINDOW_MS_MIN = 1000,
	/* Clients rely on this bound: see window_proof.h. */
	WINDOW_MS_MAX = 24 * 60 * 60 * 1000,
	/* Minimum time between the starts of a flight's two slots. */
	PAIR_FLIGHT_MS_MIN = 60 * 1000,
	/* Maximum time from the end of the first to the start of the second. */
	PAIR_FLIGHT_MS_MAX = WINDOW_MS_MAX,
	CLEARANCE_MS_MAX = 5 * 60 * 1000,
	MEASURED_MS_MAX = 5 * 1000, /* maximum age of a pad measurement */
	CLOSURE_NOTICE_MS_MIN = 10 * 60 * 1000,
	EMERGENCY_MS = 15 * 60 * 1000,     /* length of it, or of a go-around */
	GO_AROUND_MS_MAX = 30 * 60 * 1000, /* from now to its window's end */
	/* When the landing place of an aircraft in the air can be cancelled:
	 * so long after its window. A take-off waits as long for its report. */
	OVERDUE_MS = 60 * 60 * 1000,
};
#define HORIZON_MS (INT64_C(30) * 24 * 60 * 60 * 1000)

/* TX_MODE_ALL: one refused operation reverts the whole transaction. */
enum { TX_MODE_ALL, TX_MODE_EACH };

/* One reservation's change of state, for subscribers and the history. The
 * record is a copy taken after the change, so later changes do not affect
 * it. */
struct transition {
	enum reservation_state from, to;
	uint8_t cause; /* causing operation; 0: time, or a slot became free */
	uint16_t tx_index;
	uint32_t party; /* the operator's number; its key can change */
	/* The port of the window before, if that has changed; or empty. */
	char left_port[33];
	struct record_reservation record; /* the texts point into `storage` */
	char storage[256];
};

/* All changes of reservations' states in a block, in order. Those beyond
 * TRANSITIONS_MAX are counted, not stored. contract_begin empties the lines of
 * statements. A block with more than DUES_MAX / 4 takes no further
 * transaction, and an operation that would exceed DUES_MAX is refused. */
enum { TRANSITIONS_MAX = 2048, DUES_MAX = 8192 };
struct transitions {
	size_t count;
	size_t lost;
	size_t due_count, dues_lost;
	/* A reader that must lose no change gives room for the next ones. They
	 * count as `lost`, too. */
	struct transition *more;
	size_t more_max;
	struct transition items[TRANSITIONS_MAX];
	struct due dues[DUES_MAX];
	/* The numbers of the ports whose record or timetable the block has
	 * changed, also without a transition. A port can be listed twice, or
	 * because of a change that was reverted. Those beyond TRANSITIONS_MAX
	 * are counted, not stored. */
	size_t port_count;
	uint32_t ports[TRANSITIONS_MAX];
};

/* Fill in `ports` at the end of a block, before state_root. `transitions` may
 * be NULL. */
void transitions_list_ports(
	struct transitions *transitions, struct state *state);

/* Return the number of changes that are stored, with those in `more`, and one
 * of them. */
size_t transitions_stored(const struct transitions *transitions);
const struct transition *transitions_at(
	const struct transitions *transitions, size_t index);

/* A mark lets `transitions`, which may be NULL, be rolled back with the state.
 */
struct transitions_mark {
	size_t count, lost, due_count, dues_lost;
};
struct transitions_mark transitions_now(const struct transitions *transitions);
void transitions_rollback(
	struct transitions *transitions, struct transitions_mark mark);

/*
 * Start a block at block time `now`, which is later than state_time_floor
 * (CHECK). Changes that time alone causes, such as an expired hold, come first,
 * in order of their deadline. One block makes at most TIME_EFFECTS_MAX of them.
 * The others follow in the next block, which is due at once (state_deadline).
 * So it is if they have added DUES_MAX / 8 lines of statements. A transaction
 * does not wait for them: those that concern it are made before it.
 * All changes are added to `transitions`, if that is not NULL.
 */
enum { TIME_EFFECTS_MAX = 512 };
void contract_begin(struct state *state, uint64_t height, time_ms now,
	struct transitions *transitions);
/* Only for a dry run of transactions that would be in different blocks: give
 * the next one the room of a new block, less the undo journal's use since
 * `begun`. */
void contract_renew_trial(struct state *state, arena_mark begun);

/*
 * Execute one transaction, whose signature was verified, and write its receipt.
 * A refusal is a receipt, not an error. In mode `all`, one refused operation
 * reverts all operations of the transaction. Return false, without a receipt,
 * if the same transaction (id and content) was executed before. *member_free is
 * true while this block may still change the nodes; a granted change sets it to
 * false. `receipt` borrows from `scratch`, which holds RECEIPT_SCRATCH bytes.
 *
 * The state stores the id of each executed transaction, so that an id has one
 * outcome. If it cannot be stored, nothing changes, and the receipt's code is
 * replay, expired or full. Such a transaction is not allowed in any block: a
 * builder leaves it out, and a block that has one is invalid.
 */
enum { RECEIPT_SCRATCH = 40000 };
bool contract_execute(struct state *state, const struct tx_view *tx,
	uint16_t tx_index, bool *member_free, struct receipt *receipt,
	uint8_t *scratch, struct transitions *transitions);

/* True if a builder should keep this transaction for a later block: effects of
 * time are still to come that may leave room for it in its quota. */
bool contract_should_wait(const struct state *state, const struct tx_view *tx);

/* Return the most bytes of the undo journal that this block's transactions can
 * have used so far. */
uint64_t contract_charged(const struct state *state);

/* Return the id of the reservation that an operation of a transaction makes. */
struct id reservation_id_of(
	const struct key *wallet, const struct id *tx, size_t op_index);

/* Return the price of `length` ms at an hourly price, by the minute. */
uint64_t rate_for_time(uint64_t hourly, uint64_t length);
/* Return the price of `length` ms from a rate's three amounts alone. */
uint64_t rate_interpolate(const struct record_rate *rate, uint64_t length);

/* Return the hash by which the ledger knows a transaction's operations while
 * they wait for more keys of the authority (record_approval). */
struct hash approval_hash(const struct tx *tx);
/* Write the operations that wait, without those that have lapsed by `now` and
 * without former keys of the authority. Their `ops` are left empty. */
struct proposals;
void state_proposals(
	const struct state *state, time_ms now, struct proposals *out);

/* Find the next free windows of this duration that begin at `start` or later,
 * on one pad of a port (`pad` empty: on any pad). `port` is the port's position
 * in order of name. Skip times in which a rule of the port refuses every
 * request of tier 0. Returns how many were found, at most `slots_max`. */
struct free_slot {
	char pad[33];
	time_ms start, end;
};
size_t contract_free_slots(const struct state *state, size_t port,
	struct view pad, time_ms start, time_ms duration,
	struct free_slot *slots, size_t slots_max);

/* ---- interface of the operations (ops/NAME.c) ---- */

struct cause {
	/* List that gets the change of state, or NULL. */
	struct transitions *transitions;
	uint8_t kind; /* causing operation; 0: time, or a slot became free */
	uint16_t tx_index;
	uint32_t signer; /* index of the party, if `kind` is not 0 */
	struct bid *bid; /* NULL, or that of an operator's go-around */
};

struct op_context {
	struct state *state;
	time_ms now;
	uint64_t height;
	const struct tx_view *tx;
	size_t op_index;
	uint32_t party; /* index of the signing party; TABLE_NONE: a node */
	struct cause cause;
	bool *member_free;
	struct id reservation; /* out: id of the reservation made or changed */
	bool has_reservation;
	uint64_t displaced;
	bool has_price; /* out: a price of the port applies */
	uint64_t price;
	struct view currency;
	uint8_t details[512]; /* out: details for the receipt, encoded */
	size_t details_size;
};

struct op_kind {
	const char *name;
	uint8_t since;    /* first protocol version that has this operation */
	uint8_t until;    /* last one; 255: no version has replaced it */
	unsigned roles;   /* mask of the roles that may sign: 1 << party_role */
	unsigned devices; /* the same for devices: 1 << device_role */
	/* True: also accepted from a party that the authority has suspended.
	 * These are reported facts (such as `landed`) and go-arounds. */
	bool when_suspended;
};

/* Return the operation with this number, or NULL. The table is made from
 * schemas/contract.cddl. */
const struct op_kind *op_find(uint64_t number);

/* True if a protocol version has this operation, which may be NULL. */
static inline bool op_is_in_version(
	const struct op_kind *kind, unsigned version)
{
	return kind != NULL && kind->since <= version && version <= kind->until;
}
/* Decode an operation, and execute it with the function of its ops/NAME.c. */
enum refusal op_apply(struct op_context *context, const struct op *op);
/* Read an operation's field `reservation: id`. False: the operation has no such
 * field, or is malformed. */
bool op_read_reservation(const struct op *op, struct id *out);

#endif
