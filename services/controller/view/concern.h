/* controller/view/concern.h -- which operations of a block can change this
 * port's timetable.
 *
 * A controller may read every block of the country. If it asked the evaluator
 * after each flight somewhere else, it would never stop asking.
 */
#ifndef PERCH_CONTROLLER_CORE_CONCERN_H
#define PERCH_CONTROLLER_CORE_CONCERN_H

#include <perch/block.h>

/* The names of a reservation in the timetable that an operation can have. */
struct known_flight {
	struct perch_id id, pair; /* `pair` is `id` if it has no other half */
	char aircraft[PERCH_NAME_MAX + 1];
};

struct known_flights {
	const char *port;
	size_t count, count_max;
	struct known_flight *list; /* owned */
};

void known_flights_set(struct known_flights *known,
	const struct perch_reservation *list, size_t count);
void known_flights_end(struct known_flights *known);

bool op_names_port(const struct known_flights *known, const struct perch_op *op,
	const struct perch_outcome *outcome);
/* True if an operation names a reservation of the timetable, the other half of
 * its flight, or its aircraft. */
bool op_names_flight(const struct known_flights *known,
	const struct perch_op *op, const struct perch_outcome *outcome);
/* True if the timetable must be read again after this granted operation.
 * `is_current`: the timetable has all changes that are known so far. */
bool op_concerns(const struct known_flights *known, bool is_current,
	const struct perch_op *op, const struct perch_outcome *outcome);
/* True if an aircraft may be in the air or on a pad after this operation. */
bool op_may_fly(const struct perch_op *op);
/* True if this operation permits nothing, and only stops a movement. */
bool op_only_stops(const struct perch_op *op);

#endif
