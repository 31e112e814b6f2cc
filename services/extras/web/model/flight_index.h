/* web/model/flight_index.h -- each operator's reservations, in order of their
 * last change.
 *
 * The ledger's state has no list by operator, and no reservation that has
 * ended. The index has both, so no question reads other operators' rows. It
 * begins with the state that perch-web has downloaded: the heights of earlier
 * changes are 0, and reservations that have ended earlier are missing.
 */
#ifndef PERCH_WEB_FLIGHT_INDEX_H
#define PERCH_WEB_FLIGHT_INDEX_H

#include <perch/block.h>
#include <perch/types.h>

#include "contract/contract.h"
#include "plan/places.h"

/* Each operator keeps its newest ended reservations: an equal part of
 * ENDED_ALL_MAX, but ENDED_OWN_MAX at most. */
enum { ENDED_ALL_MAX = 1 << 19, ENDED_OWN_MAX = 512 };

/* A change of a reservation. */
struct flight_change {
	uint64_t height; /* 0: there was none, or it is not known */
	time_ms time;
	uint8_t from, to; /* enum reservation_state */
	uint8_t cause;    /* an operation in its newest form; 0: time */
	bool has_moved;   /* to another window */
};

/* The circumstances of a setback. The reservation may have moved on since. */
struct setback_place {
	/* The slot that the setback has left the reservation with. */
	char port[PERCH_NAME_MAX + 1], pad[PERCH_NAME_MAX + 1];
	time_ms start, end;
	/* The closure that has caused it. Empty: none, or not known. */
	char closed_port[PERCH_NAME_MAX + 1], reason[64 + 1];
	time_ms closed_until; /* as tx_closures_until() returned it then */
};

struct flight_past {
	struct flight_change last;
	/* The last change that took something away, and that the operator has
	 * not asked for. */
	struct flight_change setback;
	/* NULL without a setback. The index owns it; valid until the next
	 * block. */
	struct setback_place *place;
	/* The time of the first request in this window that has got no
	 * clearance, or 0. An ended landing has that of its take-off. */
	time_ms unanswered;
	/* Its last clearance in this window was withdrawn; for an ended
	 * landing, that of its take-off. */
	bool is_withdrawn;
	/* Heights of the last blocks with a receipt that grants the reservation
	 * a window, that clears it, and that refuses to clear it; or 0. */
	uint64_t granted, cleared, uncleared;
	uint64_t booked;     /* the same for the block that has made it */
	uint64_t asked;      /* the same for a granted request or emergency */
	uint64_t reassigned; /* the same for a change of its aircraft */
	time_ms booked_at;   /* the time of the block `booked` */
	/* Until then, the pad may obey an order to take off, even if the
	 * reservation has ended or has become a landing. 0: no take-off was
	 * cleared, or the port has reported its outcome. */
	time_ms may_start_until;
	/* The window's length without time that was added to reach the
	 * aircraft's next take-off. 0: not known. */
	time_ms own_length;
	bool is_held; /* its last granted window has reached that take-off */
	struct landing_past landing;
};

struct flight_row {
	struct perch_reservation reservation; /* now, or at its end */
	struct flight_past past;
};

struct flight_index;

/* Index the live reservations of a state, which is borrowed. */
struct flight_index *flight_index_new(const struct state *state);
/* NULL is allowed. */
void flight_index_free(struct flight_index **index);
/* Add the block that the state has just executed, and all its changes. */
void flight_index_take(struct flight_index *index,
	const struct perch_block *block, const struct transitions *transitions);

/* Return false if this reservation is neither live nor kept. */
bool flight_index_find(const struct flight_index *index, const struct id *id,
	struct flight_row *out);

/* A reader's place among an operator's ended rows. It starts as zero. */
struct ended_cursor {
	uint32_t count, row;
};

/* Write the operator's next ended row; false after the last one. */
bool flight_index_next_ended(const struct flight_index *index,
	const struct key *operator_key, struct ended_cursor *cursor,
	struct flight_row *out);

/* The ledger ends a reservation as a no-show even if it has waited for a dead
 * controller. Return the time of that request; 0 for any other reservation. */
time_ms flight_index_unanswered(const struct flight_index *index,
	const struct perch_reservation *reservation);

/* True for a no-show whose last clearance was withdrawn. */
bool flight_index_is_withdrawn(const struct flight_index *index,
	const struct perch_reservation *reservation);

/* Find an ended take-off whose pad may still obey its order, for the operator
 * and aircraft of `leg`, which is in the index. False: there is none. */
bool flight_index_ended_start(const struct flight_index *index,
	const struct perch_reservation *leg, time_ms now,
	struct flight_row *out);
/* Return the time until which a pad may obey an order from a block before this
 * index, or 0. The state has no trace of it if its take-off has ended. */
time_ms flight_index_starts_known_from(const struct flight_index *index);

/* Write the next landing whose aircraft waits in the air for a clearance, in no
 * order; false after the last one. `cursor` starts at 0. `since` is later than
 * now for a request before its window. */
bool flight_index_next_wait(const struct flight_index *index, size_t *cursor,
	struct record_reservation *out, time_ms *since);

/* Return a number that changes with each row of an operator; 0 for an unknown
 * key. */
uint64_t flight_index_version(
	const struct flight_index *index, const struct key *operator_key);
/* The same for the rows with the operator and aircraft of this reservation. It
 * rarely changes with other rows, too. */
uint64_t flight_index_aircraft_version(
	const struct flight_index *index, const struct id *id);

/* A reader's place among the rows of one operator. */
struct flight_cursor {
	uint64_t index; /* a random number of the index */
	uint64_t begun; /* number of the newest change when the reader began */
	uint64_t after; /* number of the last change that it has read */
};

/* Return the place before all rows. */
struct flight_cursor flight_index_begin(const struct flight_index *index);
/* False if a reader would miss a change from here on: the cursor is of another
 * index, or an ended row that it has not read is dropped. */
bool flight_index_continues(const struct flight_index *index,
	const struct key *operator_key, const struct flight_cursor *cursor);
/* Write the operator's next row. A row comes again after each change. Return
 * false if there is none now, also for an unknown key. */
bool flight_index_next(const struct flight_index *index,
	const struct key *operator_key, struct flight_cursor *cursor,
	struct flight_row *out);

#endif
