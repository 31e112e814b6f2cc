/* contract/booking/landing.c -- landing places that people end.
 *
 * Time alone never takes the landing place of an aircraft in the air. But the
 * aircraft may have landed elsewhere, or never have taken off: then its
 * operator, the port or the authority can end it.
 */
#include "contract/booking/landing.h"

#include "contract/booking/reservation.h"
#include "contract/state/timetable.h"

bool landing_is_doubtful(
	const struct state *state, const struct reservation *self)
{
	return (self->flags & FLAG_AIRBORNE) != 0 &&
	       reservation_half(state, self) == TABLE_NONE &&
	       ((self->flags & FLAG_DISPUTED) != 0 ||
		       self->end + OVERDUE_MS <= state->time);
}

bool landing_is_overdue(
	const struct state *state, const struct reservation *self)
{
	return landing_is_doubtful(state, self) &&
	       self->end + OVERDUE_MS <= state->time;
}

bool landing_may_end_at(
	const struct state *state, const struct reservation *self, time_ms end)
{
	return (self->flags & FLAG_AIRBORNE) == 0 || end <= self->end ||
	       end <= state->time + OVERDUE_MS;
}

void landing_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause)
{
	bool contingent =
		reservation_at(state, index)->state == RESERVATION_CONTINGENT;

	reservation_end(
		state, index, contingent ? RESERVATION_RELEASED : to, cause);
}

/* Return when the window ends if it is ended now: after its start. */
static time_ms present_end(
	const struct state *state, const struct reservation *self)
{
	return state->time > self->start ? state->time : self->start + 1;
}

bool contingent_blocks(
	const struct state *state, const struct reservation *self)
{
	return self->state == RESERVATION_CONTINGENT &&
	       self->end > present_end(state, self);
}

void contingent_end_window(
	struct state *state, uint32_t index, const struct cause *cause)
{
	struct reservation *self = reservation_begin_edit(state, index);

	reservation_set_end(state, self, present_end(state, self));
	reservation_end_edit(state, index, RESERVATION_CONTINGENT, cause);
}
