/* web/planning/gather.h -- give the planner its facts, all as of the state's
 * block.
 *
 * The evaluator's lists can be of an earlier or a later block. They only add
 * what was true before the state's block, and the state decides the rest.
 */
#ifndef PERCH_WEB_PLANNING_GATHER_H
#define PERCH_WEB_PLANNING_GATHER_H

#include "web/model/flight_index.h"
#include "past.h"

struct fact_sources {
	const struct state *state;
	const struct flight_index *flights;
	struct plan_past *past;
	struct key company; /* the operator's present key */
	bool is_japanese;
};

/* Both functions return their work, in steps of about 5 ns. */

/* Add the company's ended reservations that the index has. Call this first. */
size_t gather_ended(struct plan_facts *facts, const struct fact_sources *from);
/* Add the facts of a need. They are incomplete, and must be dropped, if the
 * work exceeds `work_max`, or if the past is pending or full afterwards. */
size_t gather_facts(struct plan_facts *facts, const struct fact_sources *from,
	const struct plan_need *need, size_t work_max);

#endif
