/* contract/state/entries.h -- layout of profiles, keys, reservations, outages,
 * approvals, executed transactions and nodes.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_ENTRIES_H
#define PERCH_CONTRACT_STATE_ENTRIES_H

#include "contract/state.h"

enum { NAME_BYTES_MAX = 32 };

struct name {
	uint8_t size;
	char text[NAME_BYTES_MAX];
};

struct profile {
	uint8_t name_size, telephone_size;
	uint8_t name[RECORD_PROFILE_DISPLAY_NAME_BYTES_MAX];
	uint8_t telephone[RECORD_PROFILE_TELEPHONE_BYTES_MAX];
};

/* A record_key. */
struct party_key {
	struct key key;
	time_ms since, until;
	uint32_t party;
	uint32_t next; /* the party's next younger one, or TABLE_NONE */
	uint8_t role;  /* enum device_role */
	uint8_t label_size;
	uint8_t label[RECORD_KEY_LABEL_BYTES_MAX];
};

/* Bits of reservation.flags. */
enum {
	/* The aircraft may be in the air, and lands with this reservation. */
	FLAG_AIRBORNE = RECORD_AIRBORNE,
	FLAG_ON_PAD = RECORD_ON_PAD, /* CONTINGENT, aircraft is on the pad */
	/* Another port reports that this aircraft has landed there. */
	FLAG_DISPUTED = RECORD_DISPUTED,
	/* On a take-off: its clearance has paired it with a landing, and the
	 * pair ends if the aircraft stays. On a landing: its operator has ended
	 * the flight (landing_is_ended). */
	FLAG_PRESUMED = RECORD_PRESUMED,
	/* The weather has cost this flight a window: it lands in the next. */
	FLAG_DELAYED = RECORD_DELAYED,
	/* The landing after this take-off was taken away. */
	FLAG_STRANDED = RECORD_STRANDED,
	/* This take-off was cleared, and its port has not said what became of
	 * that. */
	FLAG_UNREPORTED = RECORD_UNREPORTED,
	/* A pad was unusable, so the port's no_show does not apply. */
	FLAG_SPARED = RECORD_SPARED,
	FLAGS_IN_AIR = FLAG_AIRBORNE | FLAG_DISPUTED | FLAG_DELAYED,
};

/* All fields that searches read are in the first 64 bytes, one cache line.
 * Loading a reservation from memory costs more time than all work that is done
 * with it. */
struct reservation {
	struct id id;
	time_ms start, end;
	uint32_t bucket_next; /* next reservation in the bucket, by id */
	/* The aircraft's next live reservation. In a waitlisted reservation:
	 * the next waitlisted reservation of its party. */
	uint32_t aircraft_next;
	uint32_t port, party; /* indexes of the port and the operator */
	uint32_t version;
	uint32_t heap_parent; /* a root: itself; TABLE_NONE: no deadline */
	uint32_t aircraft;    /* index in state->aircraft, or TABLE_NONE */
	uint8_t pad;
	uint8_t state; /* enum reservation_state */
	uint8_t movement;
	bool paired : 1;
	bool is_private : 1;   /* state->commitments has one for it */
	bool has_terms : 1;    /* state->terms has them */
	bool overlaps : 1;     /* RECORD_OVERLAPS (booking/overlap.h) */
	bool emergency : 1;    /* RECORD_EMERGENCY (booking/emergency.h) */
	bool insists : 1;      /* RECORD_INSISTS */
	bool seen : 1;         /* RECORD_SEEN */
	bool unidentified : 1; /* RECORD_UNIDENTIFIED (booking/recall.h) */

	struct id pair; /* the flight's other reservation, if paired */
	uint64_t height;
	time_ms until, asked;
	uint64_t nonce;
	uint32_t aircraft_before;
	uint32_t alternate_port; /* port's index; TABLE_NONE: no alternate */
	uint32_t place; /* position in the block: 64 * tx index + op index */
	uint8_t tier;
	uint8_t flags;
	uint8_t alternate_pad;
	bool went_around : 1; /* RECORD_WENT_AROUND */
	bool unbooked : 1;    /* RECORD_UNBOOKED (state/doubt.h) */
};
_Static_assert(sizeof(struct reservation) == 128, "two lines of a cache");

/* The commitment to a reservation's confidential details. */
struct commitment {
	uint32_t reservation; /* its index */
	struct hash hash;
};

enum {
	TERMS_RATES = 3,
	TERMS_FIRST_BYTES = 54,
	TERMS_PIECE_BYTES = 56,
	TERMS_PIECES_MAX = 8,
};

/* The terms of a reservation (stored_terms.c). */
struct stored_terms {
	uint8_t rates;  /* a bit for each rate that it has */
	uint8_t pieces; /* count of those that follow these bytes */
	uint8_t bytes[TERMS_FIRST_BYTES];
};

/* The part of a rate that most reservations of a port share. */
struct stored_tariff {
	struct tariff_key {
		uint64_t port, notice;
		uint8_t currency[RECORD_RATE_CURRENCY_BYTES_MAX];
		uint64_t currency_size;
	} key;
	uint32_t count; /* number of rates that have it */
};

/* Further packed bytes of terms. */
struct terms_piece {
	struct terms_piece_key {
		uint32_t reservation, number;
	} key;
	uint8_t bytes[TERMS_PIECE_BYTES];
};

/* An entry of a pad group's tree (group.c). That of a leaf stands for a
 * reservation, which a search need not load. That of a branch names a child. */
struct group_entry {
	time_ms start;
	uint32_t index; /* the reservation's index, or the child's offset */
	union {
		uint32_t party; /* the reservation's operator */
		uint32_t below; /* count of reservations below the child */
	};
};

enum {
	GROUP_NODE_ENTRIES = 31, /* a node has 512 bytes */
	GROUP_SMALL_ENTRIES = 7, /* a small node has only the first 128 */
};

struct group_node {
	uint32_t count;
	uint32_t next_free;
	bool is_leaf;
	uint8_t capacity; /* entries */
	struct group_entry entries[GROUP_NODE_ENTRIES];
};

/* A reservation's entry in a heap of deadlines (deadline.c). */
struct deadline {
	int64_t time_and_rank;
	uint32_t left, right; /* indexes of reservations, or TABLE_NONE */
};

enum deadline_heap {
	HEAP_FIXED, /* no outage puts these off */
	/* The last outage puts off all of these that are due in it or in its
	 * grace. */
	HEAP_SPARED,
	HEAP_YOUNG, /* made since the last outage, and due in its grace */
	HEAPS,
};

/* An aircraft that live or waitlisted reservations name. */
struct aircraft {
	struct name serial;
	uint32_t count; /* number of these reservations */
	uint32_t first; /* the first live one, or TABLE_NONE */
};

/* The last outage in which the ledger made no block (outage.c). Times are 0 if
 * there was none. */
struct ledger_outage {
	time_ms since;   /* time of the last block before it */
	time_ms end;     /* time of the first block after it */
	uint64_t height; /* that block's height */
	/* The last outage that was longer than a transaction can be valid:
	 * times of the blocks before and after it. */
	time_ms long_from, long_end;
	/* The outage is being taken back: the next block's time is later than
	 * this, but may be earlier than that of the last block. */
	time_ms floor;
};

enum {
	APPROVALS_MAX = 8, /* limit of the signatures that can be required */
	APPROVALS_WAITING_MAX = 16,
};

/* Operations that too few keys of the authority have signed so far. */
struct approval {
	struct hash ops;
	time_ms until;
	uint32_t count;
	struct key keys[APPROVALS_MAX];
};

/* Key of an executed transaction. */
struct executed_tx_key {
	uint32_t sender; /* index of its wallet in state->senders */
	struct id id;
};

/* A wallet with executed transactions in the state. */
struct sender {
	struct key wallet;
	uint32_t count; /* number of these transactions, never 0 */
};

struct executed_tx {
	struct executed_tx_key key;
	uint32_t next; /* index of the next entry in the same replay_slot */
	struct hash tx;
	uint64_t place; /* height << 16 | index in that block */
	time_ms valid_until;
};
_Static_assert(sizeof(struct executed_tx) == 72, "a ledger holds millions");

enum { ADDRESS_BYTES_MAX = 128 };

struct address {
	uint8_t size;
	char text[ADDRESS_BYTES_MAX];
};

struct contract_node {
	struct key key;
	struct name name;
	uint8_t role;
	uint8_t protocol_version; /* latest one that it supports; 0: unknown */
	uint8_t engines;          /* as in state_node_engines */
	uint32_t weight; /* its vote's weight; 1 unless it is a voter */
	struct address request, publish, peer;
};

#endif
