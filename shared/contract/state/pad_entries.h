/* contract/state/pad_entries.h -- layout of a pad and its parts: its closures,
 * stops, lock, standing aircraft, doubts and position.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_PAD_ENTRIES_H
#define PERCH_CONTRACT_STATE_PAD_ENTRIES_H

#include "contract/state/entries.h"

/* A record_closure, without the text of its reason. */
struct pad_closure {
	time_ms from, until; /* both 0: none */
	uint32_t number;
	bool by_authority, is_planned;
	uint8_t reason_size;
};

/* A record_stop. */
struct pad_stop {
	struct key key; /* zeros: the common stop */
	time_ms since;
	uint32_t number;
	uint8_t reason_size;
	uint8_t reason[RECORD_STOP_REASON_BYTES_MAX];
};

/* A record_lock. */
struct pad_lock {
	uint32_t number, first; /* both 0: the pad has no lock */
	struct id reservation;
	struct key operator_key;
	time_ms from, until, withdrawn;
	struct name aircraft;
	uint8_t movement;
	bool by_operator, is_unseen;
};

/* The last report of something on a pad (standing.h). */
struct pad_standing {
	bool is_set, by_person;
	bool is_recalled; /* pad_restrictions.recalled has its bill */
	struct name aircraft;
	time_ms time;
};

/* A record_doubt. */
struct pad_doubt {
	time_ms time;
	struct id landing; /* zeros unless has_landing */
	uint32_t unseen_of;
	struct name aircraft;
	bool has_landing, is_reported;
};

/* A record_recalled (prices/recalled.h). */
struct pad_recalled {
	struct id reservation;
	uint64_t height, window, hourly;
	time_ms start, end, length, until;
	uint32_t party;
	struct name aircraft, currency;
};

/* The numbers are those of record_position. */
struct pad_position {
	bool is_known;
	uint32_t latitude, longitude, elevation;
};

enum {
	CLOSURES_MAX = RECORD_PAD_CLOSURES_MAX,
	STOPS_MAX = RECORD_PAD_STOPS_MAX,
	DOUBTS_MAX = RECORD_PAD_DOUBTS_MAX,
};

struct pad {
	struct name name;
	uint8_t group;
	bool open;
	bool blocked;       /* blocked after an incursion, until found empty */
	uint32_t occupants; /* count of reservations with aircraft on the pad */
	uint32_t incursions, reports;
	struct pad_closure closures[CLOSURES_MAX]; /* by number, with gaps */
	struct pad_lock lock;                      /* lock.h */
	uint32_t last_lock, used_lock;
	struct pad_position position;
	struct pad_standing standing; /* standing.h */
	time_ms seen_empty;           /* by a person; 0: never */
	/* Before protocol version 3: the end of a take-off's clearance after
	 * an abort, or after an emergency has moved its reservation; 0: none,
	 * or the take-off was reported. */
	time_ms departing_until;
	time_ms unusable_until; /* the end of the last report or stop, or 0 */
	uint8_t stop_count, doubt_count;
	uint8_t unusable_size; /* of its reason; 0: the report was withdrawn */
};

/* The large parts of a pad's stops, closures, report, doubts and bill. Most
 * pads have none, so these lie outside the port, in memory that is not touched
 * until it is needed. */
struct pad_restrictions {
	struct pad_stop stops[STOPS_MAX]; /* pad.stop_count, by number */
	uint8_t reasons[CLOSURES_MAX][RECORD_CLOSURE_REASON_BYTES_MAX];
	uint8_t unusable[RECORD_PAD_UNUSABLE_BYTES_MAX]; /* pad.unusable_size */
	struct pad_doubt doubts[DOUBTS_MAX];             /* pad.doubt_count */
	struct pad_recalled recalled;
};

#endif
