/* contract/booking/stay.c -- an aircraft on a pad, between two legs. */
#include "contract/booking/stay.h"

#include "contract/booking/reservation.h"
#include "contract/state/itinerary.h"
#include "contract/state/timetable.h"

/* The ledger parks an aircraft for so long at a time, because its take-off can
 * be cancelled or moved meanwhile. */
enum { PARKING_MS = 15 * 60 * 1000 };

uint32_t stay_find(const struct state *state, struct view aircraft,
	const struct window *where)
{
	struct occupant_walk walk =
		occupants_of(state, where->port, where->pad);
	uint32_t at, last = TABLE_NONE;

	while (aircraft.size > 0 &&
		(at = occupant_next(state, &walk)) != TABLE_NONE) {
		if (view_equal(aircraft, reservation_aircraft(state,
						 reservation_at(state, at))))
			last = at;
	}
	return last;
}

bool stay_exists(const struct state *state, struct view aircraft)
{
	uint32_t at = aircraft_first(state, aircraft);

	while (at != TABLE_NONE &&
		!reservation_on_pad(reservation_at(state, at)))
		at = reservation_at(state, at)->aircraft_next;
	return at != TABLE_NONE;
}

void stay_park(struct state *state, uint32_t stay, time_ms until,
	const struct cause *cause)
{
	struct reservation *self = reservation_begin_edit(state, stay);
	enum reservation_state from = self->state;

	/* A contingent stay may overlap others, so it keeps its state. */
	if (from == RESERVATION_OVERSTAY)
		self->state = RESERVATION_OCCUPIED;
	self->until = until;
	reservation_end_edit(state, stay, from, cause);
}

static bool waits_for(const struct state *state, const struct reservation *stay,
	const struct reservation *next)
{
	const struct port *port = &state->ports[stay->port];

	return next->movement != MOVEMENT_ARRIVAL && next->port == stay->port &&
	       next->pad == stay->pad &&
	       next->start <= stay->end + port->before + port->after &&
	       state->time < next->end;
}

const struct reservation *stay_take_off(
	const struct state *state, const struct reservation *landing)
{
	uint32_t index = itinerary_neighbour(state, landing, true);

	if (index == TABLE_NONE)
		return NULL;

	const struct reservation *next = reservation_at(state, index);
	return waits_for(state, landing, next) ? next : NULL;
}

void stay_outlast(struct state *state, uint32_t stay, const struct cause *cause)
{
	const struct reservation *next =
		stay_take_off(state, reservation_at(state, stay));
	time_ms latest = state->time + PARKING_MS;

	if (next != NULL)
		stay_park(state, stay, next->end < latest ? next->end : latest,
			cause);
	else
		reservation_set_state(state, stay, RESERVATION_OVERSTAY, cause);
}
