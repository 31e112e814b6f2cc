/* contract/booking/grounding.c -- see grounding.h. */
#include "contract/booking/grounding.h"

#include "contract/booking/divert.h"
#include "contract/booking/landing.h"
#include "contract/booking/reservation.h"
#include "contract/booking/time.h"
#include "contract/state/pad.h"
#include "contract/state/timetable.h"

/* Remove what the clearance has done to one half of the flight. */
static void ground(struct state *state, uint32_t index, bool stays_paired,
	const struct cause *cause)
{
	struct reservation *self = reservation_begin_edit(state, index);

	self->flags &=
		(uint8_t) ~(FLAGS_IN_AIR | FLAG_UNREPORTED | FLAG_PRESUMED);
	self->paired &= stays_paired;
	self->seen = false;
	reservation_end_edit(state, index, self->state, cause);
}

/* Return how a take-off ends whose landing has lost its window. */
static enum reservation_state last_state(const struct state *state,
	const struct reservation *self, const struct reservation *landing)
{
	if (landing->end > state->time)
		return RESERVATION_REVOKED;
	return flight_was_hindered(state, self, self->end)
		       ? RESERVATION_EXPIRED
		       : RESERVATION_NO_SHOW;
}

/* Do what had to wait for this report: end a flight whose landing has lost its
 * window, and displace a take-off whose pad was closed. Returns the take-off's
 * new state. */
static enum reservation_state catch_up(
	struct op_context *context, const struct fact *fact, uint32_t landing)
{
	struct state *state = context->state;
	const struct cause *cause = &context->cause;
	const struct reservation *self = reservation_at(state, fact->index);
	const struct pad *pad = &state->ports[self->port].pads[self->pad];

	if (landing != TABLE_NONE && reservation_at(state, landing)->state ==
					     RESERVATION_CONTINGENT) {
		enum reservation_state to =
			last_state(state, self, reservation_at(state, landing));

		reservation_end(state, fact->index, to, cause);
		reservation_end(state, landing, RESERVATION_RELEASED, cause);
		return to;
	}

	if (self->end > context->now &&
		!pad_is_open(pad, context->now, self->end))
		displace(state, fact->index, NULL, RESERVATION_REVOKED, cause);
	return reservation_find(state, &fact->id) == TABLE_NONE
		       ? RESERVATION_REVOKED
		       : RESERVATION_CONFIRMED;
}

enum reservation_state grounding_apply(
	struct op_context *context, const struct fact *fact)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, fact->index);
	uint32_t landing = reservation_half(state, self);
	bool stays_paired = (self->flags & FLAG_PRESUMED) == 0;

	/* The operator has said that the aircraft flies, so people decide. */
	if (self->state == RESERVATION_CONTINGENT) {
		landing_drop_ended(state, fact->index, &context->cause);
		reservation_end(state, fact->index, RESERVATION_RELEASED,
			&context->cause);
		fact_dispute(context, fact, true);
		return RESERVATION_RELEASED;
	}

	ground(state, fact->index, stays_paired, &context->cause);
	if (landing != TABLE_NONE)
		ground(state, landing, stays_paired, NULL);
	return catch_up(context, fact, landing);
}
