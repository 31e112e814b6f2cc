/* contract/invariants.h -- checks for what must never happen.
 *
 * run/docs/internals/contract.md explains the rules. The checks share no code
 * with the guards that prevent a violation. Property tests run them after every
 * operation, the evaluator and the observer after every block. A violation is a
 * bug in the rules, which all nodes share. So a reader reports it and
 * continues.
 */
#ifndef PERCH_CONTRACT_INVARIANTS_H
#define PERCH_CONTRACT_INVARIANTS_H

#include "contract/contract.h"

/* X(number in run/docs/internals/contract.md, text). Rules 16 and 18 are
 * missing, because they are not about the ledger's content but about its users:
 * a node that is behind answers `behind` or nothing, and a controller takes
 * clearances from final receipts only. */
#define INVARIANT_LIST(X)                                                      \
	X(1, "two unexpired clearances in one pad group")                      \
	X(2, "two live reservations of one pad group overlap")                 \
	X(3, "a clearance relies on a measurement of the pad that is too old " \
	     "or does not permit the movement")                                \
	X(4, "a movement without exactly one clearance is not recorded as an " \
	     "incursion")                                                      \
	X(5, "a clearance answers a request from before the aircraft's last "  \
	     "movement")                                                       \
	X(6, "a departure is cleared and its landing is not confirmed")        \
	X(7, "half a pair")                                                    \
	X(8, "an aircraft in the air has no reserved landing place")           \
	X(9, "a closure contains a new reservation or a valid clearance")      \
	X(10, "a reservation is displaced without a higher granted tier, or "  \
	      "after its flight has begun")                                    \
	X(11, "an overstay ends although the pad was not measured empty")      \
	X(12, "a reservation makes a forbidden state transition, or the "      \
	      "wrong role signed an operation")                                \
	X(13, "block time goes back, or a state root differs")                 \
	X(14, "one aircraft in two places")                                    \
	X(15, "one transaction id takes effect twice")                         \
	X(17, "an operator has reserved more than its quota")                  \
	X(19, "a reservation for an aircraft of another operator")             \
	X(20, "two rules or prices with the same name apply at one time, or "  \
	      "two prices differ in currency")                                 \
	X(21, "more is due than the operator has signed")                      \
	X(22, "a rule of the authority depends on a setting of the port")      \
	X(23, "a stopped pad has a lock, or a stop ends without its own key "  \
	      "or an override")                                                \
	X(24, "a lock exists without its clearance, or ends without a report") \
	X(25, "a report changes a flight other than the flight of its lock")   \
	X(26, "an aircraft in the air gets another window without its "        \
	      "operator's signature")                                          \
	X(27, "an operation undoes another operation that its sender had not " \
	      "seen")                                                          \
	X(28, "a pad's position is far from its port, or is set before "       \
	      "protocol version 3")

/* The result of a check. Fill it with zeros before the first one. */
enum { MUTED_MAX = 256 };
struct violation {
	int rule;
	struct id id; /* the reservation or transaction; zero: none */
	char what[160];
	size_t muted_count;
	struct hash muted[MUTED_MAX]; /* a ring: hashes of `what` */
};

/* Let further checks with `found` skip the violation that it describes. A
 * lasting violation would repeat in each block, and hide later ones. */
void violation_mute(struct violation *found);

/* Return a rule's text, such as "one aircraft in two places", or NULL if there
 * is no such rule. */
const char *invariant_text(int rule);

/* Check a whole state. True: a violation was found. */
bool violation_in_state(const struct state *state, struct violation *found);

/* A pad with a lock or a stop, as it was after the last block that changed it.
 */
struct recent_pad {
	uint32_t place; /* 1 + PADS_MAX * port + pad; 0: the entry is free */
	bool is_locked;
	bool was_named; /* a report in this block may have ended the lock */
	uint8_t movement;
	uint32_t first, number; /* the lock's; both 0: not known */
	struct id reservation;
	uint64_t aircraft; /* serial number's hash, first 8 bytes */
	struct {
		uint32_t number; /* 0: none, or it was released */
		uint32_t key;    /* its first 4 bytes */
	} stops[RECORD_PAD_STOPS_MAX];
};

/* A reservation with an emergency, a go-around or an unidentified landing, as
 * it was after its last transition. */
struct recent_flight {
	struct id reservation;
	uint32_t version;
	uint32_t flags;
};

/* The last few thousand movements and clearance requests, kept from block to
 * block in fixed space. Fill the struct with zeros before the first block. */
enum { RECENT_EVENTS_MAX = 4096, RECENT_PADS_MAX = 1024 };
struct recent_events {
	time_ms time;      /* block time of the last block */
	uint64_t op_count; /* count of operations so far */
	struct {
		struct id reservation;
		uint64_t nonce, asked; /* `asked`: op_count at the request */
		bool used;
	} requests[RECENT_EVENTS_MAX];
	struct {
		uint64_t aircraft; /* serial number's hash, first 8 bytes */
		uint64_t moved;    /* op_count at the last movement */
	} movements[RECENT_EVENTS_MAX];
	struct recent_pad pads[RECENT_PADS_MAX];
	struct recent_flight flights[RECENT_PADS_MAX];
};

/* Check a block that was just connected, and all that it changed. `state` is
 * the state after this block. `transitions` has all changes of reservations in
 * this block, and no others. True: a violation was found. */
bool violation_in_block(struct recent_events *recent, const struct state *state,
	const struct block_ref *block, const struct transitions *transitions,
	struct violation *found);

/* ---- shared by the files invariants*.c ---- */

/* Write the violated rule to `found`, and return true unless it is muted. */
bool violation_report(struct violation *found, int rule, const struct id *id);
/* Check a port (`port`: its index in state->ports). Unless `is_whole`, check
 * only a part of each large pad group. */
bool violation_in_port(const struct state *state, uint32_t port, bool is_whole,
	struct violation *found);
/* Check the locks of a port. */
bool violation_in_locks(
	const struct state *state, uint32_t port, struct violation *found);
/* Check what a block does to locks, stops and aircraft in the air (rules 23 to
 * 27). `keeps_keys`: the block replaces and removes no key. */
bool violation_at_pads(struct recent_events *recent, const struct state *state,
	const struct block *body, const struct transitions *transitions,
	bool keeps_keys, struct violation *found);
/* Check a reservation's other half. If it is live, check it against its
 * neighbours in the pad group, and the others of its aircraft. */
bool violation_in_booking(const struct state *state,
	const struct record_reservation *record, struct violation *found);

#endif
