/* calls/request_status.h -- finds out what became of a request for a clearance
 * (schemas/protocol.md, "What became of a request").
 */
#ifndef PERCH_CALLS_REQUEST_STATUS_H
#define PERCH_CALLS_REQUEST_STATUS_H

#include <perch/flight.h>
#include <perch/reading.h>

#include "base/view.h"

/* ---- statuses and their texts; these are pure ---- */

/* Write the status that has a code of perch/flight.h, or a refusal's name. */
void request_status_set(struct perch_request_status *out,
	enum perch_request_state state, const char *code);
/* Write the status of a request that waits at a port. `code` is the reason
 * unless the port has an obstacle. */
void request_status_explain(struct perch_request_status *out,
	enum perch_request_state state, const char *code,
	const struct perch_reservation *flight,
	const struct perch_schedule *schedule, time_ms now);

/* Fail with the refusal that has such a code, such as "landed". */
bool request_fail_closed(struct perch_call *call, const char *code);

/* ---- closed requests ---- */

/* Find why a reservation's last request is closed, such as "aborted". This
 * comes from an evaluator's history, without a proof. */
bool request_read_closed(struct perch_call *call,
	const struct perch_reservation *flight, const char **code);

/* ---- the port's refused `clear` ---- */

/* A refused `clear` changes no state, so only the blocks have it. */
struct clear_search {
	uint64_t height; /* the next block to read; 0: one of the last ones */
	/* The port's last answer that this search has read. 0 as its code: the
	 * ledger has refused none. It has no `details`. */
	struct perch_outcome outcome;
	size_t size;
	uint8_t body[PERCH_OP_BYTES_MAX]; /* of that operation */
};

/* Read the recent blocks, from search->height on, for an answer to the flight's
 * request. After a failure, the search has what was read so far. */
bool clear_search_run(struct perch_call *call, struct clear_search *search,
	const struct perch_reservation *flight);

#endif
