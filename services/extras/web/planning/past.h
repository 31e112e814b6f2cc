/* web/planning/past.h -- the histories and flight logs that one request has
 * fetched from the evaluator.
 *
 * A list counts only if it is whole, and not older than the state that needed
 * it. If the evaluator is silent or stays behind, the lists are missing.
 */
#ifndef PERCH_WEB_PLANNING_PAST_H
#define PERCH_WEB_PLANNING_PAST_H

#include "monitor/listing.h"
#include "plan/facts.h"

enum { PAST_BATCH_MAX = 16 }; /* queries that are open at once */

struct past_list {
	struct plan_need need; /* PLAN_NEED_HISTORY or PLAN_NEED_LOG */
	enum { PAST_WANTED, PAST_WHOLE, PAST_MISSING } status;
	uint64_t height; /* the list has all changes up to this block */
	size_t count;
	struct perch_transition *changes;  /* owned */
	struct perch_logged_flight *lines; /* owned */

	unsigned evaluator; /* each has its own numbers for the changes */
	struct listing_place place;
};

/* Zeroed memory is an empty value. Times are monotonic. */
struct plan_past {
	struct perch_key company;
	struct past_list *lists; /* owned */
	size_t count, bytes_used;
	bool is_full; /* the request needs too many lists or lines */

	struct past_query {
		uint64_t request;
		size_t list;
	} open[PAST_BATCH_MAX];
	size_t open_count;
	time_ms began, progress_at, again_at;
	bool has_given_up;
};

void past_clear(struct plan_past *past);

/* Return a whole list with all changes up to the block `changed`, valid until
 * the next call. Otherwise return NULL, and want it as of the block `height`.
 */
const struct past_list *past_find(struct plan_past *past,
	const struct plan_need *need, uint64_t changed, uint64_t height);
/* True if a wanted list may still come. */
bool past_is_pending(const struct plan_past *past);

/* Send a batch of queries, and return their number. */
size_t past_ask(struct plan_past *past, struct perch *client, time_ms now);
/* False: the event answers no query of the batch. */
bool past_take(
	struct plan_past *past, const struct perch_event *event, time_ms now);
/* Apply the timeouts. True if the wait for the batch is over. */
bool past_poll(struct plan_past *past, time_ms now);

#endif
