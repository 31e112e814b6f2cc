/* sim/island/evaluator.h -- answers a pilot's calls, as the evaluator and the
 * nodes do.
 *
 * Like the real one, it keeps only transitions. So a history shows neither a
 * request nor the flag `airborne` before the reservation's next change.
 */
#ifndef PERCH_SIM_ISLAND_EVALUATOR_H
#define PERCH_SIM_ISLAND_EVALUATOR_H

#include "fly/pilot/pilot.h"
#include "sim/apron/apron.h"

struct island_evaluator {
	time_ms slow_until, silent_until, lags_until;
	uint64_t lag_height;
	/* The transitions of each aircraft, oldest first. */
	struct island_history {
		size_t count, max;
		struct perch_transition *all;
	} histories[APRON_AIRCRAFT];
	uint32_t current_ports; /* bits of the timetables that are up to date */
	struct perch_timetable timetables[APRON_PORTS];
};

/* A call of a pilot that has no answer yet. */
struct island_call {
	enum pilot_action_kind kind;
	uint64_t ticket, number;
	struct perch_id id;
	size_t port;
	time_ms from, due;
	uint64_t height; /* the evaluator's, when it was asked */
	bool is_lost;
	struct station_tx *tx; /* owned; NULL for a query */
};

void evaluator_free(struct island_evaluator *evaluator);
void evaluator_on_block(struct island_evaluator *evaluator, struct apron *apron,
	uint32_t ports);
/* Let it stay at the present block until then. */
void evaluator_lag(struct island_evaluator *evaluator,
	const struct apron *apron, time_ms until);
uint64_t evaluator_height(
	const struct island_evaluator *evaluator, const struct apron *apron);
/* The answer's pointers are valid until the next call. */
struct pilot_answer evaluator_answer(struct island_evaluator *evaluator,
	struct apron *apron, const struct apron_aircraft *aircraft,
	const struct island_call *call);

#endif
