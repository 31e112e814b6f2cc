/* contract/booking/time.c -- effects of time on a reservation.
 *
 * Time ends a reservation that nobody uses, withdraws an unused clearance, and
 * marks an overstay. It never frees a pad with an aircraft on it, and never
 * takes the landing place of an aircraft in the air.
 */
#include "contract/booking/time.h"

#include "base/check.h"
#include "contract/booking/deadline.h"
#include "contract/booking/emergency.h"
#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/booking/stay.h"
#include "contract/booking/transitions.h"
#include "contract/rule_changes.h"
#include "contract/state/itinerary.h"
#include "contract/state/pad.h"
#include "contract/state/timetable.h"

/* An operator needs this long to get ready after a pad was unusable. */
enum { RECOVERY_MS = 5 * 60 * 1000 };

/* Return until when the pad was last unusable or stopped. */
static time_ms unusable_until(
	const struct state *state, const struct reservation *self)
{
	const struct pad *pad = &state->ports[self->port].pads[self->pad];

	return pad_is_stopped(pad) ? INT64_MAX : pad->unusable_until;
}

/* A closure leaves reservations if it has too many for one operation. */
static bool is_closed(const struct state *state, const struct reservation *self)
{
	return !pad_is_open(&state->ports[self->port].pads[self->pad],
		self->start, self->end);
}

bool flight_was_hindered(
	const struct state *state, const struct reservation *self, time_ms at)
{
	uint32_t index = self->paired ? reservation_half(state, self)
				      : flight_destination(state, self);
	const struct reservation *half =
		index == TABLE_NONE ? self : reservation_at(state, index);
	time_ms since = self->start < half->start ? self->start : half->start;

	if (since < at - RECOVERY_MS)
		since = at - RECOVERY_MS;
	return unusable_until(state, self) > since ||
	       unusable_until(state, half) > since || is_closed(state, self) ||
	       is_closed(state, half);
}

static void spare(struct state *state, uint32_t index)
{
	struct reservation *self = reservation_begin_edit(state, index);

	self->flags |= FLAG_SPARED;
	reservation_end_edit(state, index, self->state, NULL);
}

bool flight_spare(struct state *state, uint32_t index, time_ms deadline)
{
	const struct reservation *self = reservation_at(state, index);
	uint32_t half = reservation_half(state, self);

	if (self->state != RESERVATION_CONFIRMED || self->end <= state->time ||
		(self->flags & FLAG_SPARED) != 0 ||
		!flight_was_hindered(state, self, deadline))
		return false;

	spare(state, index);
	if (half != TABLE_NONE)
		spare(state, half);
	return true;
}

/* If an outage took the time in which a reservation could be used, or a pad was
 * unusable or closed, it expires: nobody failed to show up. So does a take-off
 * that its port never reported. */
static enum reservation_state next_state(
	const struct state *state, const struct reservation *self)
{
	if (self->emergency)
		return RESERVATION_CONTINGENT;
	if (self->state != RESERVATION_CONFIRMED)
		return transition_at_deadline(self->state);
	if ((self->flags & FLAG_AIRBORNE) != 0)
		return RESERVATION_CONTINGENT;
	if ((self->flags & FLAG_UNREPORTED) != 0)
		return RESERVATION_EXPIRED;

	time_ms own = reservation_own_deadline(state, self);
	if (flight_was_hindered(state, self, own))
		return RESERVATION_EXPIRED;
	return self->end <= state->time && outage_extend(state, self, own) > own
		       ? RESERVATION_EXPIRED
		       : RESERVATION_NO_SHOW;
}

/* The window is over, and its aircraft is still on the pad. */
static void outlast_window(
	struct state *state, uint32_t index, const struct cause *cause)
{
	if (!rule_active(state, RULE_OWN_PAD)) {
		reservation_lapse(state, index, RESERVATION_OVERSTAY, cause);
		return;
	}
	stay_outlast(state, index, cause);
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
	if (flight_spare(state, index, reservation_own_deadline(state, self)))
		return;
	if (self->emergency && from == RESERVATION_CONTINGENT) {
		emergency_end(state, index, cause);
		return;
	}
	if (to == RESERVATION_OVERSTAY) {
		outlast_window(state, index, cause);
		return;
	}
	if (to < RESERVATION_RELEASED) {
		reservation_lapse(state, index, to, cause);
		return;
	}
	uint32_t half = reservation_half(state, self);
	if (from == RESERVATION_HELD)
		flight_strand(state, index);
	if (from == RESERVATION_CONFIRMED &&
		(self->flags & FLAG_UNREPORTED) != 0)
		flight_note_departure(state, index, state->time);
	reservation_end(state, index, to, cause);
	if (half == TABLE_NONE ||
		(reservation_at(state, half)->flags & FLAG_AIRBORNE) != 0)
		return;

	/* Protocol version 1 can take the protection from the landing of a
	 * cleared take-off. That take-off then ends at its own deadline. */
	if (reservation_at(state, half)->state == RESERVATION_CLEARED)
		return;
	if (reservation_at(state, half)->state != from)
		to = next_state(state, reservation_at(state, half));
	CHECK(to >= RESERVATION_RELEASED);
	reservation_end(state, half, to, cause);
}
