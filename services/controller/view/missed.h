/* controller/view/missed.h -- finds each `revoke` in blocks that were skipped.
 *
 * In a timetable, a revoked clearance looks like an expired one. The port's
 * history at the evaluator shows the difference. It has no proof and names no
 * sender, so it can stop a pad, but permits nothing.
 *
 * A history is read by sequence numbers, which rise with the height. The first
 * skipped block is found by bisection.
 */
#ifndef PERCH_CONTROLLER_VIEW_MISSED_H
#define PERCH_CONTROLLER_VIEW_MISSED_H

#include "step.h"

/* The limits count confirmed heads, one each second, so that another outage
 * does not use them up. */
enum {
	MISSED_WAIT_HEADS = 5, /* aircraft wait no longer for the search */
	MISSED_HEADS_MAX = 120,
};

struct missed_revoke {
	uint64_t height; /* 0: there is none */
	time_ms time;
};

struct missed {
	uint64_t after, last; /* the skipped heights; last 0: no search */
	unsigned heads;       /* confirmed since the search began */
	bool is_open;         /* a query is unanswered */
	bool has_failed;      /* the next query waits for a head */

	/* Sequence numbers of this evaluator. */
	unsigned evaluator;
	uint64_t read;    /* no entry up to it is still needed */
	uint64_t too_far; /* a page after it may leave some out; 0: unknown */
	uint64_t asked;   /* the open query's page begins after it */

	struct missed_revoke revokes[PERCH_PADS_MAX]; /* each pad's newest */
};

/* Search the blocks in (after, last], too. */
void missed_search(const struct step *step, uint64_t after, uint64_t last);
void missed_end(const struct step *step);
/* True if the view must not count as current yet. */
bool missed_is_awaited(const struct missed *missed);

void missed_on_head(const struct step *step);
void missed_on_answer(const struct step *step, const struct port_event *event);
void missed_ask(const struct step *step);

#endif
