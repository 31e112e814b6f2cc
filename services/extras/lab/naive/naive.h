/* lab/naive/naive.h -- the whole contract once more, in code that is as
 * plain and slow as can be: one list of reservations, and every rule searches
 * it from end to end.
 *
 * It follows run/docs/internals/contract.md and shares no idea with the code
 * that it checks: no order, no index, and a copy instead of an undo log. Ports,
 * pads and nodes are those of the genesis, in its order. naive_run compares
 * each receipt, and naive_equals a whole state.
 *
 * A new operation needs a function, its name in ops.h, and a row in naive.c.
 */
#ifndef PERCH_LAB_NAIVE_NAIVE_H
#define PERCH_LAB_NAIVE_NAIVE_H

#include "contract/contract.h"
#include "policy.h"

enum {
	NAIVE_MAX = 4096, /* maximum of reservations */
	NAIVE_PORTS = 8,
	NAIVE_PADS = 16,    /* maximum of pads per port */
	NAIVE_CLOSURES = 8, /* maximum of closures per pad */
	NAIVE_PARTIES = 16,
	NAIVE_NODES = 64,
	NAIVE_DEVICES = 64,  /* maximum of devices that were ever added */
	NAIVE_AIRCRAFT = 16, /* maximum of registered aircraft */
};

struct naive_window {
	size_t port, pad;
	time_ms start, end;
};

struct naive_entry {
	struct id id, pair;
	bool paired, airborne, on_pad, disputed;
	bool presumed, delayed, stranded, unreported, spared, overlaps;
	bool seen, emergency, insists, unidentified, went_around, unbooked;
	size_t port, pad;
	time_ms start, end, until, asked;
	struct key owner;
	uint64_t state, version, movement, height, order, nonce, tier;
	struct naive_place {
		bool named;
		size_t port, pad;
	} alternate;
	char aircraft[33];
	struct naive_terms terms;
	/* released, no_show or expired, once it ends so */
	enum reservation_state last;
};

/* The lock of a pad. Its number is 0 if the pad has none. */
struct naive_lock {
	uint64_t number, first, movement;
	struct id reservation;
	struct key owner;
	char aircraft[33];
	time_ms from, until, withdrawn;
	bool by_operator, unseen;
};

/* The last report of something on a pad. */
struct naive_standing {
	bool is_set, by_person;
	time_ms time;
	char aircraft[33];
};

/* The aircraft that may be on a pad unreported. */
struct naive_doubts {
	size_t count;
	struct naive_doubt {
		time_ms time;
		struct id landing; /* all zero: none */
		char aircraft[33];
		size_t unseen_of; /* 1 + an index in `parties`, or 0 */
		bool is_reported;
	} items[3];
};

/* The bill that a recalled landing has left on its pad. */
struct naive_recalled {
	bool is_open;
	struct id reservation;
	uint64_t height, hourly;
	size_t party; /* index in `parties` */
	time_ms length, until;
	char aircraft[33];
};

struct naive_profile {
	char display_name[129], telephone[25];
};

struct naive {
	const struct genesis *genesis;
	const struct state_limits *limits;
	struct record_limits allowed; /* the network's own limits */
	time_ms now;
	uint64_t height;
	struct record_party parties[NAIVE_PARTIES];
	/* A text has only its size here. A closure with `until` 0 is none. */
	struct record_pad pads[NAIVE_PORTS][NAIVE_PADS];
	struct naive_lock locks[NAIVE_PORTS][NAIVE_PADS];
	struct naive_standing standing[NAIVE_PORTS][NAIVE_PADS];
	struct naive_doubts doubts[NAIVE_PORTS][NAIVE_PADS];
	struct naive_recalled recalled[NAIVE_PORTS][NAIVE_PADS];
	bool says_stop[NAIVE_PORTS][NAIVE_PADS]; /* the last report's text */
	uint64_t numbers[NAIVE_PORTS]; /* the next record's number, or 0 */
	struct record_location locations[NAIVE_PORTS];
	uint64_t weights[NAIVE_NODES]; /* one for each node of the genesis */
	bool weight_changed;           /* true: this block has set a weight */
	struct epoch epoch;            /* the test sets the first engine */
	struct engine_plan plan;
	uint64_t engines[NAIVE_NODES]; /* engines that each node has reported */
	struct protocol protocol;
	uint64_t versions[NAIVE_NODES]; /* that each node has signalled */
	/* The block of the last restore, and the nodes that have reported the
	 * next one, as bits. */
	uint64_t restore_height, restored_nodes, report_height;
	/* The last outage, and the last one of more than 5 minutes. `earliest`:
	 * after a set_time, the next block's time is later than this. */
	time_ms outage_since, outage_end, jump_from, jump_end, earliest;
	uint64_t outage_height;
	size_t registration_count;
	struct naive_registration {
		char aircraft[33];
		struct key owner, hirer;       /* hirer zero: it is not lent */
		uint64_t aircraft_class, mass; /* mass 0: no description */
		bool by_authority;
	} registrations[NAIVE_AIRCRAFT];
	size_t device_count;
	struct naive_device {
		struct key key, owner;
		uint64_t role;
		time_ms since, until;
		char label[65];
	} devices[NAIVE_DEVICES];
	struct naive_profile profiles[NAIVE_PARTIES],
		port_profiles[NAIVE_PORTS];
	uint64_t calendars[NAIVE_PARTIES];
	/* Each party has aircraft that left without a landing, and landings
	 * that were taken away, and landings that it has moved. */
	struct naive_notes {
		size_t count;
		struct naive_note {
			char aircraft[33];
			time_ms time;
		} list[32];
	} left[NAIVE_PARTIES], lost[NAIVE_PARTIES], moved[NAIVE_PARTIES];
	size_t tx_count; /* transactions in this block; set by the test */
	size_t freed_count;
	struct naive_pads {
		size_t port;
		bool has[NAIVE_PADS];
	} freed[NAIVE_PORTS];
	/* The wanted window of the last refusal with free slots.
	 * Its pad is NAIVE_PADS if the request was for any pad of the port. */
	struct naive_window wanted;
	struct naive_entry request; /* the reservation that wanted it */
	/* The window that the transaction gives the other half of the present
	 * operation's flight; `end` 0: none. */
	struct naive_window other_half;
	enum naive_occasion occasion;
	/* NULL, or the state to return to once a refusal has been compared. */
	const struct naive *undo;
	bool is_later_op; /* not the first one of its transaction */
	struct naive_verdict verdict;
	/* The present operation and its signer; both zero for time. */
	uint64_t kind;
	struct key actor;
	bool is_bidding; /* the operator goes around, with `bid` */
	struct naive_bid bid;
	uint64_t billed;    /* sum of what this block has settled */
	uint64_t contested; /* the part of that which is disputed */
	uint64_t waivable;  /* the part that delays have cost, from version 3 on
			     */
	uint64_t waivers;   /* reservations whose delays have become free */
	uint64_t disputes;  /* or disputed */
	struct naive_site sites[NAIVE_PORTS];
	char why[200]; /* the first difference from the ledger */
	size_t count, clause_count, ended_count;
	struct naive_entry list[NAIVE_MAX];
	struct naive_clause clauses[NAIVE_PORTS * 68]; /* each list in order */
	struct naive_ended ended[NAIVE_MAX];
};

/* Start with the genesis, at height 0. */
void naive_start(struct naive *naive, const struct genesis *genesis,
	const struct state_limits *limits);
/* Copy all but the unused parts of the lists. */
void naive_copy(struct naive *to, const struct naive *from);
/* True if the naive contract has this operation. */
bool naive_has(uint64_t kind);
/* Begin a block: reservations expire, and waiting ones get their windows if
 * these are free. */
void naive_begin(struct naive *naive, time_ms now);
/* Execute a transaction that is neither expired nor a replay, and compare the
 * receipt. Return false if its codes, or details of a reservation or a taken
 * window, differ; `why` then has the difference. */
bool naive_run(struct naive *naive, const struct tx_view *tx, uint16_t tx_index,
	const struct receipt *receipt);
/* True if the ledger's state has the same reservations, pads and parties.
 * Otherwise, `why` has the first difference. */
bool naive_equals(struct naive *naive, const struct state *state);

#endif
