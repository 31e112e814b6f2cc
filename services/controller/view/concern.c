/* controller/view/concern.c -- see concern.h. */
#include "concern.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

static bool is_same(const struct perch_id *a, const struct perch_id *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

void known_flights_set(struct known_flights *known,
	const struct perch_reservation *list, size_t count)
{
	if (count > known->count_max) {
		free(known->list);
		known->count_max = 2 * count;
		known->list = malloc(known->count_max * sizeof(*known->list));
		CHECK(known->list != NULL);
	}

	known->count = count;
	for (size_t i = 0; i < count; i++) {
		struct known_flight *flight = &known->list[i];

		flight->id = list[i].id;
		flight->pair = list[i].has_pair ? list[i].pair : list[i].id;
		memcpy(flight->aircraft, list[i].aircraft,
			sizeof(flight->aircraft));
	}
}

void known_flights_end(struct known_flights *known)
{
	free(known->list);
	*known = (struct known_flights){.port = known->port};
}

bool op_names_port(const struct known_flights *known, const struct perch_op *op,
	const struct perch_outcome *outcome)
{
	return strcmp(op->port, known->port) == 0 ||
	       strcmp(outcome->port, known->port) == 0;
}

bool op_names_flight(const struct known_flights *known,
	const struct perch_op *op, const struct perch_outcome *outcome)
{
	const char *aircraft =
		outcome->aircraft[0] != '\0' ? outcome->aircraft : op->aircraft;

	for (size_t i = 0; i < known->count; i++) {
		const struct known_flight *own = &known->list[i];

		if (is_same(&own->id, &op->reservation) ||
			is_same(&own->pair, &op->reservation) ||
			(aircraft[0] != '\0' &&
				strcmp(own->aircraft, aircraft) == 0))
			return true;
	}
	return false;
}

bool op_concerns(const struct known_flights *known, bool is_current,
	const struct perch_op *op, const struct perch_outcome *outcome)
{
	if (op_names_port(known, op, outcome))
		return true;

	switch (op->kind) {
	case PERCH_OP_RESERVE:
	case PERCH_OP_RESERVATION:
	case PERCH_OP_SET_NODE:
	case PERCH_OP_REPORT_WEATHER:
		return false;
	case PERCH_OP_AMEND:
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
		return !is_current || outcome->incursion ||
		       op_names_flight(known, op, outcome);
	default:
		/* Rare operations, such as a closure that diverts flights. */
		return true;
	}
}

bool op_may_fly(const struct perch_op *op)
{
	switch (op->kind) {
	case PERCH_OP_REQUEST_CLEARANCE:
	case PERCH_OP_CLEAR:
	case PERCH_OP_DEPARTED:
	case PERCH_OP_LANDED:
	case PERCH_OP_GO_AROUND:
	case PERCH_OP_DECLARE_EMERGENCY:
		return true;
	default:
		return false;
	}
}

bool op_only_stops(const struct perch_op *op)
{
	return op->kind == PERCH_OP_REVOKE ||
	       op->kind == PERCH_OP_ABORT_TAKE_OFF ||
	       op->kind == PERCH_OP_GO_AROUND || op->kind == PERCH_OP_STOP_PAD;
}
