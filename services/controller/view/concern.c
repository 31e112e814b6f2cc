/* controller/view/concern.c -- see concern.h. */
#include "concern.h"

#include <string.h>

static bool is_same(const struct perch_id *a, const struct perch_id *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

/* True if an operation names a reservation of the timetable, the other half of
 * its flight, or its aircraft. */
static bool names_flight(const struct port_reader *timetable,
	const struct perch_op *op, const struct perch_outcome *outcome)
{
	const char *aircraft =
		outcome->aircraft[0] != '\0' ? outcome->aircraft : op->aircraft;

	for (size_t i = 0; i < timetable->count; i++) {
		const struct perch_reservation *own = &timetable->list[i];

		if (is_same(&own->id, &op->reservation) ||
			(own->has_pair &&
				is_same(&own->pair, &op->reservation)) ||
			(aircraft[0] != '\0' &&
				strcmp(own->aircraft, aircraft) == 0))
			return true;
	}
	return false;
}

bool op_concerns(const struct port_reader *timetable, bool is_current,
	const struct perch_op *op, const struct perch_outcome *outcome)
{
	if (strcmp(op->port, timetable->port) == 0 ||
		strcmp(outcome->port, timetable->port) == 0)
		return true;

	switch (op->kind) {
	case PERCH_OP_RESERVE:
	case PERCH_OP_AMEND:
	case PERCH_OP_RESERVATION:
	case PERCH_OP_SET_NODE:
	case PERCH_OP_REPORT_WEATHER:
		return false;
	case PERCH_OP_CANCEL:
	case PERCH_OP_CONFIRM:
	case PERCH_OP_REQUEST_CLEARANCE:
	case PERCH_OP_CLEAR:
	case PERCH_OP_REVOKE:
	case PERCH_OP_ABORT_TAKE_OFF:
	case PERCH_OP_PARKED:
	case PERCH_OP_DEPARTED:
	case PERCH_OP_LANDED:
	case PERCH_OP_VACATED:
		return !is_current || !timetable->is_proved ||
		       outcome->incursion ||
		       names_flight(timetable, op, outcome);
	default:
		/* Rare operations, such as a closure that diverts flights. */
		return true;
	}
}

bool op_may_move(const struct perch_op *op)
{
	switch (op->kind) {
	case PERCH_OP_AMEND:
	case PERCH_OP_GO_AROUND:
	case PERCH_OP_DECLARE_EMERGENCY:
	case PERCH_OP_CLOSE_PAD:
	case PERCH_OP_STAYED: /* on a pad that was closed meanwhile */
		return true;
	case PERCH_OP_RESERVE:
		return op->tier > 0;
	default:
		return false;
	}
}
