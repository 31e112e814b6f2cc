/* port/view/beats.h -- counts the answers to the last heartbeats, to find
 * out whether the timetable is current.
 *
 * A voter answers when a majority has confirmed that it has every final block.
 * It names its height, and the last block that concerned the port. Any
 * max_faulty + 1 such answers include an honest one. So if that many name no
 * block above the timetable's, the timetable was current when the heartbeat was
 * sent. Example, with one liar: the answers name the blocks 70, 70 and 9000. A
 * timetable of block 70 or later is current, and nothing is read.
 *
 * All times are monotonic, in ms.
 */
#ifndef PERCH_PORT_VIEW_BEATS_H
#define PERCH_PORT_VIEW_BEATS_H

#include "event.h"

enum {
	BEATS_MAX = 8, /* older heartbeats are too old for a current view */
	/* When enough voters have answered a heartbeat, wait this long for the
	 * others. */
	BEATS_STRAGGLER_MS = 500,
};

/* One voter's confirmed answer. */
struct beat_claim {
	size_t voter; /* index in beats.voters */
	uint64_t height, changed;
};

struct beat {
	time_ms sent_at;
	uint64_t known;      /* a block that was final before that */
	unsigned honest;     /* as in struct voters_quorum */
	time_ms answered_at; /* by that many voters; 0: not yet */
	size_t count;
	struct beat_claim claims[PERCH_SIGNERS_MAX];
};

/* A voter's connection. A restore restarts every node, and the new blocks can
 * reach the height of the lost ones, so a height alone could confirm a lost
 * timetable. An answer on a new connection therefore confirms only a timetable
 * of the voter's newest block, or of `least_height` or more. That is above all
 * blocks that were known at the connection's first answer. */
struct beat_voter {
	struct perch_key node;
	uint64_t connection, least_height;
	time_ms received_at;
};

/* All zeros at first. */
struct beats {
	size_t count; /* sent so far */
	struct beat ring[BEATS_MAX];
	struct beat_voter voters[PERCH_SIGNERS_MAX];
	time_ms sent_at; /* the last heartbeat; 0: none */
	/* The last heartbeat that enough voters have answered: when it was
	 * sent, and how long that took. */
	time_ms confirmed_at, delay_ms;
};

/* Facts that at least one honest voter has stated in answer to a heartbeat. */
struct beat_result {
	bool lacks_known; /* the ledger has lost beat.known */
	uint64_t height; /* the ledger has this block; with lacks_known: at most
			  */
	uint64_t changed; /* a timetable below this block may be outdated */
};

void beats_on_send(struct beats *beats, uint64_t known, time_ms now);
/* Record an answer. Return false if it was not confirmed or came too late, or
 * if too few voters have answered its heartbeat yet. */
bool beats_on_answer(struct beats *beats, struct beat_result *out,
	const struct port_lease_answer *answer, time_ms now);
/* Return the last time at which a timetable of this height was current, or 0.
 */
time_ms beats_current_at(const struct beats *beats, uint64_t height);
/* Return the height that a timetable needs to be current, if the answers are
 * all in and disagree; else 0. One liar can cause that only at a port that
 * reaches fewer than 2 * max_faulty + 1 voters. */
uint64_t beats_needed(const struct beats *beats, time_ms now);

#endif
