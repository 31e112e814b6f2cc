/* client/failover.h -- chooses one of several evaluators for each query.
 *
 * A client stays with its current evaluator while that one works, because the
 * pages of a timetable must come from the evaluator that sent the proof. It
 * connects to the others at the first trouble.
 *
 * After a refusal, a timeout or an outdated answer, a query goes to each other
 * evaluator once. The first to give a good answer becomes the current one. If
 * none does, the query returns to the evaluator whose answer was best, and the
 * user gets that answer.
 */
#ifndef PERCH_CLIENT_FAILOVER_H
#define PERCH_CLIENT_FAILOVER_H

#include "gen/common.h"
#include <perch/client.h>

struct request;

/* Evaluators are numbered as in the configuration, or by directory.c. */
struct failover {
	unsigned count, current;
	bool reads_proofs;      /* the client has received a port's proof */
	uint64_t final_height;  /* newest one that the nodes have reported */
	uint64_t due_height;    /* an answer from an older block is outdated */
	uint64_t coming_height; /* becomes due_height at coming_at */
	time_ms coming_at;
};

/* The evaluators that one query has been sent to. */
struct failover_round {
	unsigned asked;  /* the last one */
	unsigned failed; /* those (bits) that gave no good answer */
	unsigned best;   /* the failed one with the highest rank */
	uint64_t best_rank;
	bool was_read_ahead; /* the answer may be older than the query */
};

/* Handle a refusal of any request, or ERR_TIMEOUT for a late answer. Return
 * true if the request was queued again. */
bool failover_on_refusal(struct perch *client, struct request *request,
	enum err err, time_ms now);
/* The same for a valid answer, which is in client->answer. */
bool failover_on_answer(
	struct perch *client, struct request *request, time_ms now);
/* Note the final height that an event shows, if any. */
void failover_on_event(
	struct perch *client, const struct perch_event *event, time_ms now);

#endif
