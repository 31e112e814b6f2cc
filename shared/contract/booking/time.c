/* contract/booking/time.c -- effects of time on a reservation.
 *
 * Time ends a reservation that nobody uses, withdraws an unused clearance, and
 * marks an overstay. It never frees a pad with an aircraft on it, and never
 * takes the landing place of an aircraft in the air.
 */
#include "contract/booking/flight.h"
#include "contract/booking/pad.h"
#include "contract/booking/pause.h"

#include "base/check.h"

/* How long a reservation is kept after an unused clearance. Perhaps it was
 * used, and the report is late. */
enum { REPORT_MS = 5 * 60 * 1000 };

static time_ms later_of(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

/* Return until when a pad is kept for an aircraft that does not come: to the
 * end of the window if it is in the air, or else for the port's tolerance
 * (no_show). */
static time_ms no_show_deadline(
	const struct state *state, const struct reservation *self)
{
	time_ms no_show = state->ports[self->port].no_show;

	if (no_show == 0 || (self->flags & (FLAG_AIRBORNE | FLAG_SPARED)) != 0)
		return self->end;
	return earlier_of(self->end, self->start + no_show);
}

static time_ms own_deadline(
	const struct state *state, const struct reservation *self)
{
	if ((self->flags & FLAG_UNREPORTED) != 0 &&
		self->state != RESERVATION_CLEARED)
		return later_of(self->end, self->until + OVERDUE_MS);

	switch ((enum reservation_state)self->state) {
	case RESERVATION_HELD:
	case RESERVATION_CLEARED:
		return self->until;
	case RESERVATION_CONFIRMED: /* until: of a clearance that has lapsed */
		return later_of(no_show_deadline(state, self),
			self->until == 0 ? 0 : self->until + REPORT_MS);
	case RESERVATION_OCCUPIED:
		return self->end;
	case RESERVATION_CONTINGENT:
		return (self->flags & (FLAG_AIRBORNE | FLAG_ON_PAD)) == 0
			       ? self->end
			       : INT64_MAX;
	case RESERVATION_WAITLISTED:
		return self->start;
	case RESERVATION_NONE:
	case RESERVATION_OVERSTAY:
	case RESERVATION_RELEASED:
	case RESERVATION_CANCELLED:
	case RESERVATION_EXPIRED:
	case RESERVATION_NO_SHOW:
	case RESERVATION_PREEMPTED:
	case RESERVATION_REVOKED:
		break;
	}
	return INT64_MAX;
}

time_ms reservation_deadline(
	const struct state *state, const struct reservation *self)
{
	return pause_extend(state, self, own_deadline(state, self));
}

time_ms reservation_hold_until(
	const struct state *state, const struct reservation *self)
{
	return earlier_of(
		self->end, state->time + state->ports[self->port].hold);
}

/* If a pause took the time in which a reservation could be used, or a pad was
 * unusable, it expires: nobody failed to show up. So does a take-off that its
 * port never reported. */
static enum reservation_state next_state(
	const struct state *state, const struct reservation *self)
{
	if (self->state != RESERVATION_CONFIRMED)
		return transition_at_deadline(self->state);
	if ((self->flags & FLAG_AIRBORNE) != 0)
		return RESERVATION_CONTINGENT;
	if ((self->flags & FLAG_UNREPORTED) != 0)
		return RESERVATION_EXPIRED;

	time_ms own = own_deadline(state, self);
	if (flight_was_hindered(state, self, own))
		return RESERVATION_EXPIRED;
	return self->end <= state->time && pause_extend(state, self, own) > own
		       ? RESERVATION_EXPIRED
		       : RESERVATION_NO_SHOW;
}

/* If the reservation ends, the flight's other half ends, too, unless its
 * aircraft may be in the air. */
void time_apply_deadline(
	struct state *state, uint32_t index, const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	uint8_t from = self->state;
	enum reservation_state to = next_state(state, self);

	CHECK(to != RESERVATION_NONE);
	if (flight_spare(state, index, own_deadline(state, self)))
		return;
	if (to < RESERVATION_RELEASED) {
		reservation_lapse(state, index, to, cause);
		return;
	}
	uint32_t half = reservation_half(state, self);
	if (from == RESERVATION_HELD)
		flight_strand(state, index);
	if (from == RESERVATION_CONFIRMED &&
		(self->flags & FLAG_UNREPORTED) != 0)
		flight_note_departure(state, index);
	reservation_end(state, index, to, cause);
	if (half == TABLE_NONE ||
		(reservation_at(state, half)->flags & FLAG_AIRBORNE) != 0)
		return;

	if (reservation_at(state, half)->state != from)
		to = next_state(state, reservation_at(state, half));
	CHECK(to >= RESERVATION_RELEASED);
	reservation_end(state, half, to, cause);
}
