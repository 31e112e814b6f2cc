/* contract/booking/emergency.c -- see emergency.h. */
#include "contract/booking/emergency.h"

#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/booking/reservation.h"
#include "contract/emergency_priority.h"
#include "contract/rule_changes.h"
#include "contract/state/lock.h"
#include "contract/state/pad.h"
#include "contract/state/timetable.h"

/* True if a closure that began after `known` has shut the pad. For example, a
 * pilot insists despite the wind, and the staff close for a fire while that
 * transaction is on its way. */
static bool has_closed_since(
	const struct state *state, const struct window *where, time_ms known)
{
	const struct pad *pad = &state->ports[where->port].pads[where->pad];

	for (size_t i = 0; i < CLOSURES_MAX; i++) {
		const struct pad_closure *closure = &pad->closures[i];

		if (known < closure->from && closure->from < state->time &&
			state->time < closure->until)
			return true;
	}
	return false;
}

static bool insists(const struct state *state, const struct reservation *self,
	const struct window *wanted, time_ms insisted)
{
	const struct window own = window_of(self);
	bool holds = self->insists &&
		     !has_closed_since(state, &own, self->asked - 1);

	if (wanted == NULL)
		return holds;
	if (insisted == 0)
		return false;

	/* A late emergency knows fewer closures than the one that has overtaken
	 * it. It must not stop the descent that this one has got. */
	return (holds && wanted->port == own.port && wanted->pad == own.pad) ||
	       !has_closed_since(state, wanted, insisted);
}

void emergency_begin(struct state *state, uint32_t index,
	const struct window *wanted, time_ms insisted)
{
	if (!rule_active(state, RULE_EMERGENCY_REQUEST))
		return;

	struct reservation *self = reservation_begin_edit(state, index);
	self->emergency = true;
	self->insists = insists(state, self, wanted, insisted);
	self->went_around = false;
	self->nonce = flight_next_nonce(self);
	self->asked = state->time;
	reservation_end_edit(state, index, self->state, NULL);
}

void emergency_end(
	struct state *state, uint32_t index, const struct cause *cause)
{
	struct reservation *self = reservation_begin_edit(state, index);
	enum reservation_state from = self->state;

	self->state = RESERVATION_CONTINGENT;
	self->emergency = self->insists = false;
	self->asked = 0;
	if (from == RESERVATION_CLEARED)
		self->until = earlier_of(self->until, state->time);
	if (!reservation_on_pad(self))
		reservation_set_end(state, self,
			earlier_of(
				self->end, landing_present_end(state, self)));
	reservation_end_edit(state, index, from, cause);
}

bool pad_is_open_for(const struct state *state, const struct reservation *self,
	time_ms from, time_ms until)
{
	const struct pad *pad = &state->ports[self->port].pads[self->pad];

	if (!self->insists)
		return pad_is_open(pad, from, until);

	/* The pilot has not seen a closure that begins later. */
	for (size_t i = 0; i < CLOSURES_MAX; i++) {
		const struct pad_closure *closure = &pad->closures[i];

		if (from < closure->until && closure->from < until &&
			closure->from >= self->asked)
			return false;
	}
	return true;
}

/* True if other flights wait for this one. They do not while people keep it
 * from landing, because that can last. */
static bool has_priority(
	const struct state *state, const struct reservation *self)
{
	const struct pad *pad = &state->ports[self->port].pads[self->pad];

	if (!self->emergency || self->end <= state->time)
		return false;
	return reservation_on_pad(self) ||
	       (self->seen && !pad_is_stopped(pad) &&
		       pad_is_open_for(
			       state, self, state->time, state->time + 1));
}

bool emergency_has_priority(const struct state *state, const struct id *id)
{
	uint32_t index = reservation_find(state, id);

	return index != TABLE_NONE &&
	       has_priority(state, reservation_at(state, index));
}

bool emergency_goes_first(const struct state *state,
	const struct reservation *self, uint64_t movement)
{
	struct group_reader reader = {
		.group = group_of(state, self->port, self->pad)};
	const struct group_entry *entry;
	bool is_behind = false;

	if (reader.group->irregular == 0 || has_priority(state, self))
		return false;

	/* A window starts some milliseconds late if its start was taken. */
	for (; (entry = group_peek(state, &reader)) != NULL &&
		entry->start <= state->time + WINDOW_MS_MIN;
		group_skip(&reader)) {
		const struct reservation *other = scanned_at(state, entry);

		if (!other->emergency)
			continue;
		/* An emergency cannot land until this aircraft has left. */
		if (movement == MOVEMENT_DEPARTURE && other->pad == self->pad &&
			!reservation_on_pad(other))
			return false;
		is_behind |= (other->aircraft != self->aircraft ||
				     other->party != self->party) &&
			     has_priority(state, other);
	}
	return is_behind;
}

/* A lock on a pad that nobody can use anyway does not count, so that the
 * aircraft can land beside it. */
bool emergency_exceeds_share(
	const struct state *state, const struct reservation *self)
{
	const struct port *port = &state->ports[self->port];

	if (!self->emergency || self->seen)
		return false;

	for (size_t i = 0; i < port->pad_count; i++) {
		const struct pad *pad = &port->pads[i];

		if (pad->lock.is_unseen &&
			lock_party(state, &pad->lock) == self->party &&
			pad->group != port->pads[self->pad].group &&
			!pad_is_stopped(pad) &&
			!pad_is_unusable(pad, state->time) &&
			pad_is_open(pad, state->time, state->time + 1))
			return true;
	}
	return false;
}
