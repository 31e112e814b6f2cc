/* contract/booking/divert.c -- reservations that a higher tier or a closure
 * displaces.
 *
 * A tier is a priority. A displaced reservation moves to its alternate pad, if
 * its owner has named one and that is free.
 */
#include "contract/booking/flight.h"

/* True if two windows are in one pad group and overlap, buffers included. */
static bool collides(const struct state *state, const struct window *a,
	const struct window *b)
{
	const struct port *port = &state->ports[a->port];
	time_ms gap = port->before + port->after;

	return a->port == b->port &&
	       port->pads[a->pad].group == port->pads[b->pad].group &&
	       a->start < b->end + gap && b->start < a->end + gap;
}

bool pad_is_free_for(const struct state *state, uint32_t index,
	const struct window *to, const struct window *taken)
{
	const struct reservation *self = reservation_at(state, index);
	const struct port *port = &state->ports[to->port];
	const struct pad *pad = &port->pads[to->pad];
	bool same_group = self->port == to->port &&
			  port->pads[self->pad].group == pad->group;
	uint32_t other;

	return to->end > state->time && pad_is_open(pad, to->start, to->end) &&
	       (taken == NULL || !collides(state, to, taken)) &&
	       (same_group || port->groups[pad->group].count <
				      state->limits.group_max) &&
	       window_conflicts(state, to, index, &other, 1) == 0;
}

bool can_divert_to(const struct state *state, uint32_t index,
	const struct window *to, const struct window *taken)
{
	const struct reservation *self = reservation_at(state, index);
	struct application application = application_of(state, index, to);

	return pad_is_free_for(state, index, to, taken) &&
	       window_check_aircraft(state, &application,
		       flight_may_overlap(state, self)) == REFUSAL_GRANTED;
}

bool rules_permit_diversion(struct state *state, uint32_t index,
	const struct window *to, bool only_authority)
{
	struct application application = application_of(state, index, to);
	/* Nobody plans a diversion ahead. */
	application.skipped = FIELD_BIT(LEAD);
	application.only_authority = only_authority;
	return policy_permits(state, &application);
}

bool divert_to(struct state *state, uint32_t index, const struct window *to,
	const struct window *taken, const struct cause *cause)
{
	struct reservation *self = reservation_at(state, index);

	if (!can_divert_to(state, index, to, taken) ||
		!rules_permit_diversion(state, index, to, false))
		return false;

	enum reservation_state next = self->state == RESERVATION_HELD
					      ? RESERVATION_HELD
					      : RESERVATION_CONFIRMED;
	deal_relocate(state, index, to, next, cause);
	table_touch(&state->reservations, index);
	self->alternate_port = TABLE_NONE; /* an alternate can be used once */
	reservation_set_window(state, index, to, next, cause);
	return true;
}

bool divert(struct state *state, uint32_t index, const struct window *taken,
	const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	struct window to = window_of(self);

	to.port = self->alternate_port;
	to.pad = self->alternate_pad;
	return to.port != TABLE_NONE &&
	       divert_to(state, index, &to, taken, cause);
}

static bool may_end(const struct reservation *self)
{
	return (self->state == RESERVATION_HELD ||
		       self->state == RESERVATION_CONFIRMED) &&
	       (self->flags & (FLAG_AIRBORNE | FLAG_UNREPORTED)) == 0;
}

bool can_displace(const struct state *state, uint32_t index, uint8_t tier)
{
	const struct reservation *self = reservation_at(state, index);
	uint32_t half = reservation_half(state, self);

	return self->tier < tier && may_end(self) &&
	       (half == TABLE_NONE || may_end(reservation_at(state, half)));
}

void flight_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause)
{
	uint32_t half = reservation_half(state, reservation_at(state, index));

	flight_strand(state, index);
	reservation_end(state, index, to, cause);
	if (half != TABLE_NONE)
		reservation_end(state, half, to, cause);
}

void displace(struct state *state, uint32_t index, const struct window *taken,
	enum reservation_state to, const struct cause *cause)
{
	if (!divert(state, index, taken, cause))
		flight_end(state, index, to, cause);
}
