/* contract/booking/reservation.c -- makes, changes and ends reservations.
 *
 * Each change keeps the indexes, the deadline, the quota and the terms up to
 * date, and records a transition.
 */
#include "contract/booking/reservation.h"

#include <string.h>

#include "base/check.h"
#include "contract/booking/deadline.h"
#include "contract/booking/landing.h"
#include "contract/booking/overlap.h"
#include "contract/booking/quota.h"
#include "contract/booking/transitions.h"
#include "contract/policy/usage.h"
#include "contract/prices/settle.h"
#include "contract/prices/terms.h"
#include "contract/state/doubt.h"
#include "contract/state/freed.h"
#include "contract/state/lock.h"
#include "contract/state/mark.h"
#include "contract/state/timetable.h"
#include "contract/state/stored_terms.h"
#include "contract/state/undo.h"

static void attach(struct state *state, uint32_t index)
{
	struct reservation *self = reservation_at(state, index);

	self->heap_parent = TABLE_NONE;
	deadline_renew(state, index);
	timetable_add(state, index, self);
}

static void detach(struct state *state, uint32_t index)
{
	struct reservation *self = reservation_at(state, index);

	deadline_remove(state, index);
	timetable_remove(state, index, self);
	if (self->state != RESERVATION_WAITLISTED)
		waiting_note_pad(state, self->port, self->pad);
}

/* Every end of a clearance comes through here, so none can leave its lock in
 * force. */
static void note_transition(struct state *state, const struct reservation *self,
	enum reservation_state from, enum reservation_state to,
	const struct cause *cause)
{
	if (from == RESERVATION_CLEARED && to != RESERVATION_CLEARED)
		lock_withdraw(state, self, cause_is_by(cause, self->party));
}

/* ---- changing a reservation ---- */

static void put_commitment(
	struct state *state, uint32_t index, struct view hash)
{
	struct commitment *stored = table_at(
		&state->commitments, table_put(&state->commitments, &index));

	CHECK(hash.size == HASH_SIZE);
	memcpy(&stored->hash, hash.data, HASH_SIZE);
}

uint32_t reservation_insert(struct state *state,
	const struct reservation *draft, struct view serial,
	struct view commitment)
{
	uint32_t index = table_put(&state->reservations, &draft->id);

	CHECK(index != TABLE_NONE);
	/* No arena_touch is needed: table_put has saved the old bytes for a
	 * rollback. */
	struct reservation *self = reservation_at(state, index);
	*self = *draft;
	self->aircraft = aircraft_retain(state, serial);
	self->is_private = commitment.size > 0;
	if (self->is_private)
		put_commitment(state, index, commitment);

	attach(state, index);
	quota_count(state, draft, true);
	return index;
}

struct reservation *reservation_begin_edit(struct state *state, uint32_t index)
{
	deadline_remove(state, index);
	timetable_count_out(state, index);
	table_touch(&state->reservations, index);
	return reservation_at(state, index);
}

void reservation_end_edit(struct state *state, uint32_t index,
	enum reservation_state from, const struct cause *cause)
{
	struct reservation *self = reservation_at(state, index);

	timetable_count_in(state, index);
	deadline_renew(state, index);
	mark_reservation(state, self);
	if (cause == NULL) {
		CHECK(from == self->state);
		return;
	}
	note_transition(state, self, from, self->state, cause);
	self->version++;
	transitions_add(state, self, from, cause);
}

void reservation_set_state(struct state *state, uint32_t index,
	enum reservation_state to, const struct cause *cause)
{
	struct reservation *self = reservation_begin_edit(state, index);
	enum reservation_state from = self->state;

	self->state = (uint8_t)to;
	self->until = 0;
	reservation_end_edit(state, index, from, cause);
}

void reservation_lapse(struct state *state, uint32_t index,
	enum reservation_state to, const struct cause *cause)
{
	struct reservation *self = reservation_begin_edit(state, index);
	enum reservation_state from = self->state;

	self->state = (uint8_t)to;
	reservation_end_edit(state, index, from, cause);
}

void reservation_set_end(
	struct state *state, struct reservation *self, time_ms end)
{
	quota_count(state, self, false);
	self->end = end;
	quota_count(state, self, true);
}

void reservation_set_window(struct state *state, uint32_t index,
	const struct window *window, enum reservation_state to,
	const struct cause *cause)
{
	struct reservation *self = reservation_at(state, index);
	enum reservation_state from = self->state;
	struct view left = name_view(&state->ports[self->port].name);

	doubt_note_move(state, self, window);
	note_transition(state, self, from, to, cause);
	detach(state, index);
	quota_count(state, self, false);
	table_touch(&state->reservations, index);
	self->port = window->port;
	self->pad = window->pad;
	self->start = window->start;
	self->end = window->end;
	quota_count(state, self, true);
	if (to == RESERVATION_CONFIRMED)
		self->emergency = self->insists = false;
	if (!self->emergency)
		self->asked = 0;
	self->flags &= (uint8_t)~FLAG_SPARED;
	if (from != to || (to != RESERVATION_HELD && to != RESERVATION_CLEARED))
		self->until = 0;
	if (to == RESERVATION_HELD && from != to)
		self->until = reservation_hold_until(state, self);
	if (to == RESERVATION_HELD && self->until > self->end)
		self->until = self->end;
	self->state = (uint8_t)to;
	self->version++;
	self->overlaps = overlap_is_permitted(
		state, self->party, self->movement, window, TABLE_NONE);
	attach(state, index);

	struct transition *added = transitions_add(state, self, from, cause);
	if (added != NULL) {
		CHECK(left.size < sizeof(added->left_port));
		memcpy(added->left_port, left.data, left.size);
		added->left_port[left.size] = '\0';
	}
}

/* Remove a reservation from the tables. The caller has saved it for an undo. */
static void discard(struct state *state, uint32_t index)
{
	struct reservation *self = reservation_at(state, index);

	if (self->has_terms)
		stored_terms_remove(state, index);
	if (self->is_private)
		table_remove(&state->commitments,
			table_find(&state->commitments, &index));
	self->has_terms = self->is_private = false;
	aircraft_release(state, self->aircraft);
	table_remove(&state->reservations, index);
}

void reservation_end(struct state *state, uint32_t index,
	enum reservation_state to, const struct cause *cause)
{
	struct reservation *self = reservation_at(state, index);
	enum reservation_state from = self->state;

	doubt_note_end(state, self);
	if (!landing_is_ended(self))
		terms_end(state, index, to, cause);
	note_transition(state, self, from, to, cause);
	detach(state, index);
	quota_count(state, self, false);
	table_touch(&state->reservations, index);
	self->state = (uint8_t)to;
	self->version++;
	transitions_add(state, self, from, cause);
	if (!landing_is_ended(self))
		usage_count(state, self);
	discard(state, index);
}

/* ---- requests for a clearance ---- */

void aircraft_void_requests(
	struct state *state, struct view aircraft, uint32_t port)
{
	for (uint32_t at = aircraft_first(state, aircraft);
		at != TABLE_NONE && !undo_is_exceeded(state);
		at = reservation_at(state, at)->aircraft_next) {
		struct reservation *self = reservation_at(state, at);

		if (self->asked == 0 || self->emergency || self->port != port)
			continue;
		/* A port must not escape a request in the window this way. */
		if (state->time < self->start)
			terms_note_void(state, at);
		/* One report can void thousands, so save only the field. */
		arena_touch(state->arena, &self->asked, sizeof(self->asked));
		self->asked = 0;
		mark_reservation(state, self);
	}
}
