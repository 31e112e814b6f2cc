/* calls/history_reader.h -- reads a history page by page, without a proof, and
 * waits until the evaluator has a block.
 */
#ifndef PERCH_CALLS_HISTORY_READER_H
#define PERCH_CALLS_HISTORY_READER_H

#include <perch/call.h>

#include "client/history.h"

/* Reads the state changes of a reservation, a wallet or a port from the
 * evaluator, oldest first. Set one of the first three members, or none for the
 * changes of the whole ledger. */
struct history_reader {
	const struct perch_id *reservation;
	const struct perch_key *wallet;
	const char *port;
	struct history_cursor cursor;
	int64_t since; /* the evaluator has no older blocks; 1: it has all */
	struct perch_event event; /* the last answer */
	size_t next;              /* index of the next change in `event` */
};

/* Return the next state change, which is valid until the next request. NULL:
 * there is none, or the call has failed. If threads share the client, call this
 * inside a scope. */
const struct perch_transition *history_reader_next(
	struct perch_call *call, struct history_reader *history);
/* False if the reader's last query has failed. */
static inline bool history_is_answered(const struct history_reader *history)
{
	return history->event.type == PERCH_EVENT_HISTORY;
}

/* Wait until the evaluator has a block. This sends at least one query. */
bool history_await_height(struct perch_call *call, uint64_t height);

/* A node's answer about its final block. It has no proof. */
struct reported_head {
	size_t node;
	uint64_t final_height;
};
/* Ask one node for its final height, and wait until the evaluator has reached
 * it. Each of the two steps has the call's time limit. This needs no quorum.
 * `head` is written if the node answers. */
bool history_catch_up(struct perch_call *call, struct reported_head *head);

#endif
