/* calls/reservation.h -- reads the history of a reservation, and single blocks.
 * Call these inside a scope.
 */
#ifndef PERCH_CALLS_RESERVATION_H
#define PERCH_CALLS_RESERVATION_H

#include "calls/evaluators.h"

/* The blocks that an evaluator lacks, as in struct perch_history. */
struct history_gaps {
	bool is_known; /* an evaluator has answered */
	int64_t since;
	size_t count;
	struct perch_gap all[sizeof((struct perch_history){0}.gaps) /
			     sizeof(struct perch_gap)];
};

/* Changes of reservations, oldest first. Zero it before its first use. */
struct past_changes {
	size_t count, capacity;
	struct perch_transition *items;
	struct history_gaps gaps; /* of the last answer */
};

void transitions_append(
	struct past_changes *self, const struct perch_transition *item);
void transitions_free(struct past_changes *self);

/* Replace the list by the changes of a reservation: at least one, without a
 * proof. The first function is one try of the second. */
bool transitions_read(struct asking *asking, const struct perch_id *id,
	struct past_changes *out);
bool transitions_ask(struct perch_call *call, const struct perch_id *id,
	struct past_changes *out);

struct reservation_query {
	const struct perch_id *id;
	enum reservation_proof {
		PROVE_NOTHING,
		PROVE_LIVE, /* prove a live reservation only */
		PROVE_ALL,  /* as perch_read_reservation does */
	} proof;
	uint64_t least; /* an answer from an older block is outdated */
	/* The call sets this, also if it is refused with "not_found". */
	struct history_gaps gaps;
	time_ms ledger_time; /* 0: no head was read */
};
/* Read a reservation. This opens its own scope. */
bool reservation_ask(struct perch_call *call, struct reservation_query *query,
	struct perch_reservation *out);
/* The same for a step that must not wait. This sets query->least and
 * query->ledger_time from the ledger's head. The evaluator then gets
 * `limit_ms`, and more on a link on which the head was slow. */
bool reservation_ask_quickly(struct perch_call *call,
	struct reservation_query *query, time_ms limit_ms,
	struct perch_reservation *out);

/* Read the time of the newest block, within a few seconds. */
bool ledger_time_read(struct perch_call *call, time_ms *out);
/* Fetch a certified block. Only its height, time, bytes and size are set, and
 * it is valid until the call waits again. Refused if no node has it. */
bool certified_block_read(
	struct perch_call *call, uint64_t height, struct perch_block *out);

static inline bool reservation_is_live(const struct perch_reservation *self)
{
	return self->state > PERCH_NONE && self->state < PERCH_WAITLISTED;
}

#endif
