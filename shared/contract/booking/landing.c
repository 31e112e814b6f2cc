/* contract/booking/landing.c -- landing places that people end or move.
 *
 * Time alone never takes the landing place of an aircraft in the air. But the
 * aircraft may have landed elsewhere, or never have taken off: then its
 * operator, the port or the authority can end it.
 */
#include "contract/booking/landing.h"

#include "contract/booking/reservation.h"
#include "contract/booking/unpaired_leg.h"
#include "contract/prices/settle.h"
#include "contract/rule_changes.h"
#include "contract/state/doubt.h"
#include "contract/state/pad.h"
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

time_ms landing_present_end(
	const struct state *state, const struct reservation *self)
{
	return state->time > self->start ? state->time : self->start + 1;
}

bool contingent_blocks(
	const struct state *state, const struct reservation *self)
{
	return self->state == RESERVATION_CONTINGENT &&
	       self->end > landing_present_end(state, self);
}

void contingent_end_window(
	struct state *state, uint32_t index, const struct cause *cause)
{
	struct reservation *self = reservation_begin_edit(state, index);

	reservation_set_end(state, self, landing_present_end(state, self));
	reservation_end_edit(state, index, RESERVATION_CONTINGENT, cause);
}

/* ---- after `end_flight` ---- */

/* Return a millisecond on the reservation's pad that is over, with the port's
 * buffers up to an hour. The starts of a pad group must be unique. */
static struct window past_moment(
	const struct state *state, const struct reservation *self)
{
	const struct port *port = &state->ports[self->port];
	const struct group *group = group_of(state, self->port, self->pad);
	time_ms start = state->time - 1 -
			earlier_of(port->before + port->after, OVERDUE_MS);

	while (group_has_start(state, group, start))
		start--;
	return (struct window){self->port, self->pad, start, start + 1};
}

void landing_set_ended(
	struct state *state, uint32_t index, const struct cause *cause)
{
	struct reservation *self = reservation_at(state, index);
	struct window to = past_moment(state, self);

	doubt_note_end(state, self);
	terms_end_window(state, index, to.start, cause);
	table_touch(&state->reservations, index);
	self->emergency = self->insists = false; /* if so, it is contingent */
	self->flags = FLAG_PRESUMED;
	self->movement = MOVEMENT_ARRIVAL;
	reservation_set_window(
		state, index, &to, RESERVATION_CONTINGENT, cause);
}

void landing_drop_ended(
	struct state *state, uint32_t take_off, const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, take_off);
	uint32_t at = aircraft_first(state, reservation_aircraft(state, self));

	for (; at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		if (landing_is_ended(one) && one->paired &&
			id_equal(&one->pair, &self->id)) {
			reservation_end(state, at, RESERVATION_RELEASED, cause);
			return;
		}
	}
}

/* ---- moves between pad groups ---- */

static bool move_counts(const struct state *state,
	const struct reservation *self, const struct window *to)
{
	const struct pad *pad = &state->ports[self->port].pads[self->pad];

	if (!rule_active(state, RULE_FEW_MOVES))
		return false;
	return group_of(state, to->port, to->pad) !=
		       group_of(state, self->port, self->pad) &&
	       pad_is_open(pad, state->time, state->time + 1) &&
	       pad_is_in_service(state, self->port, self->pad) &&
	       pad->occupants == 0 && !pad->standing.by_person;
}

bool landing_may_move(const struct state *state, const struct reservation *self,
	const struct window *to, uint32_t moves_max)
{
	return !move_counts(state, self, to) ||
	       unpaired_leg_count(state, UNPAIRED_MOVE, self,
		       state->time - MOVES_MS + 1) < moves_max;
}

void landing_count_move(struct state *state, const struct reservation *self,
	const struct window *to)
{
	if (move_counts(state, self, to))
		unpaired_leg_add(state, UNPAIRED_MOVE, self, state->time);
}
