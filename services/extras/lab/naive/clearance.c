/* lab/naive/clearance.c -- the naive contract (naive.h): gives and withdraws
 * clearances.
 */
#include <string.h>

#include "account.h"
#include "bill.h"
#include "change.h"
#include "day.h"
#include "decide.h"
#include "flight.h"
#include "gen/table.h"
#include "list.h"
#include "lock.h"
#include "outage.h"
#include "pads.h"
#include "window.h"

/* True if another aircraft is on the pad, or possibly moves in its pad
 * group. */
static bool is_busy(const struct naive *naive, const struct naive_entry *self,
	uint64_t movement)
{
	time_ms before = (time_ms)naive->genesis->ports[self->port].before;
	bool is_own = naive->protocol.version >= 2 && movement == 1;

	if (!is_own &&
		(naive->pads[self->port][self->pad].blocked ||
			naive->standing[self->port][self->pad].by_person))
		return true;
	for (size_t i = 0; i < naive->genesis->ports[self->port].pads_count;
		i++) {
		if (naive->protocol.version < 3 &&
			naive_same_group(naive, self->port, i, self->pad) &&
			!(is_own && i == self->pad) &&
			(uint64_t)naive->now <
				naive->pads[self->port][i].departing_until)
			return true;
	}
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];
		bool same = strcmp(at->aircraft, self->aircraft) == 0;

		if (at->port != self->port ||
			!naive_same_group(naive, at->port, at->pad, self->pad))
			continue;
		if (at->state == RESERVATION_CLEARED && at != self)
			return true;
		if (at->pad == self->pad && naive_is_on_pad(at) &&
			(!same || movement == 2))
			return true;
		if (naive->protocol.version < 3 &&
			at->state == RESERVATION_CONTINGENT && !same &&
			at->start - before <= naive->now &&
			naive->now < at->end)
			return true;
	}
	return naive_is_behind(naive, self, movement);
}

/* True if an aircraft on a pad can be expected to have left at this time. */
static bool leaves_by(
	struct naive *naive, const struct naive_entry *stay, time_ms time)
{
	if (stay->state != RESERVATION_OCCUPIED || stay->until == 0)
		return stay->end > naive->now;

	const struct naive_entry *next = naive_next_plan(naive, stay);
	return next != NULL && next->start < time &&
	       (stay->end > naive->now || stay->until <= time);
}

/* True if an aircraft that only a person has reported will be in the way. */
static bool meets_placed(const struct naive *naive,
	const struct naive_entry *up, const struct naive_entry *landing)
{
	const struct naive_standing *seen =
		&naive->standing[landing->port][landing->pad];
	bool is_round = up->port == landing->port && up->pad == landing->pad;

	if (seen->aircraft[0] == '\0')
		return seen->by_person && !is_round;
	if (is_round && strcmp(seen->aircraft, up->aircraft) == 0)
		return false;
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (at->port != landing->port || at->pad != landing->pad ||
			strcmp(at->aircraft, seen->aircraft) != 0)
			continue;
		if (naive_is_on_pad(at) ||
			(at->movement != 2 && at->start < landing->start &&
				(at->state == RESERVATION_CONFIRMED ||
					at->state == RESERVATION_CLEARED)))
			return false;
	}
	return seen->by_person;
}

/* True if the port of a landing has no reason to refuse it, but the weather. */
static bool is_ready(struct naive *naive, const struct naive_entry *up,
	const struct naive_entry *landing, time_ms until)
{
	struct naive_window window = {
		landing->port, landing->pad, landing->start, landing->end};
	const struct record_party *controller = naive_party(
		naive, &naive->genesis->ports[landing->port].controller);

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (at->port == landing->port && at->pad == landing->pad &&
			naive_is_on_pad(at) &&
			!leaves_by(naive, at, landing->start) &&
			strcmp(at->aircraft, landing->aircraft) != 0)
			return false;
	}
	return landing->state == RESERVATION_CONFIRMED &&
	       naive_is_open(naive, &window) &&
	       !naive_is_unusable(naive, landing) &&
	       !naive_is_stopped(naive, landing) &&
	       !meets_placed(naive, up, landing) &&
	       (!naive->pads[landing->port][landing->pad].blocked ||
		       (naive->protocol.version >= 2 &&
			       up->port == landing->port &&
			       up->pad == landing->pad)) &&
	       controller != NULL && controller->up &&
	       naive_deadline(naive, landing) > until;
}

static bool weather_permits(struct naive *naive, const struct naive_entry *self,
	uint64_t movement, time_ms until)
{
	struct naive_entry cleared = *self;

	cleared.movement = movement;
	naive->verdict.has_no_slots = true;
	return naive_permits(naive, &cleared, NAIVE_CLEAR, naive->now, until,
		&naive->verdict);
}

/* Check the landing of a take-off that nothing else refuses, and protect it. */
static enum refusal take_off(
	struct naive *naive, struct naive_entry *self, time_ms until)
{
	struct naive_entry *landing = naive_landing(naive, self);
	size_t next = naive_next_landing(naive, self);
	bool is_inherited = landing == NULL && next < naive->count;

	if (is_inherited) {
		landing = &naive->list[next];
		if (naive_pair(naive, landing) != NULL)
			return REFUSAL_DESTINATION;
	}
	if (self->stranded ||
		(landing != NULL && !is_ready(naive, self, landing, until)))
		return REFUSAL_DESTINATION;
	if (landing != NULL && !weather_permits(naive, landing, 2, until))
		return REFUSAL_PORT_RULE;

	if (is_inherited && naive_is_guessed(naive, landing))
		is_inherited = false;
	self->paired &= !self->airborne;
	naive_ground(self);
	self->stranded = false;
	self->unreported = true;

	struct naive_entry *stay = naive_find_stay(
		naive, view_text(self->aircraft), self->port, self->pad);
	if (stay != NULL && key_equal(&stay->owner, &self->owner))
		stay->unidentified = false;
	naive_end_guesses(naive, self);
	if (landing == NULL)
		return REFUSAL_GRANTED;

	if (!is_inherited) {
		self->presumed |= !self->paired;
		naive_link(self, landing);
	}
	landing->airborne = true;
	landing->terms.backed |= landing->terms.was_priced;
	landing->disputed = false;
	landing->asked = 0;
	return REFUSAL_GRANTED;
}

/* Check that the port answers an open request. */
static enum refusal check_request(struct naive *naive,
	const struct naive_context *context, const struct naive_entry *self,
	const struct op_clear *op)
{
	const struct naive_entry *half = naive_pair(naive, self);

	if (!naive_controls(naive, context, self->port))
		return REFUSAL_NOT_CONTROLLER;
	if ((self->emergency ? self->on_pad
			     : self->state != RESERVATION_CONFIRMED) ||
		(self->movement != 0 && self->movement != op->movement) ||
		(self->paired && op->movement == 2 && !self->airborne))
		return REFUSAL_STATE;
	if (half != NULL && half->unreported &&
		(op->movement == 1 || half->state == RESERVATION_CLEARED))
		return REFUSAL_STATE;
	if (self->asked == 0 || self->nonce != op->nonce)
		return REFUSAL_NONCE;
	if (!(naive_party(naive, &self->owner)->up && context->signer->up) &&
		!(naive_must_come_down(naive, self) && op->movement == 2))
		return REFUSAL_SUSPENDED;
	return REFUSAL_GRANTED;
}

/* Check that the aircraft can use its pad now. */
static enum refusal check_pad(struct naive *naive,
	const struct naive_entry *self, const struct op_clear *op)
{
	time_ms until = (time_ms)op->until, now = naive->now;
	time_ms age = now - (time_ms)op->measured;

	if ((now < self->start && !self->emergency) || until <= now ||
		until > self->end || until - now > 300000)
		return REFUSAL_WINDOW;
	if (!naive_is_open_for(naive, self, until))
		return REFUSAL_PAD_CLOSED;
	if (naive_is_stopped(naive, self))
		return REFUSAL_PAD_STOPPED;
	if (naive_is_unusable(naive, self) && !self->emergency)
		return REFUSAL_PAD_UNUSABLE;

	if (op->pad_state == 0 || age > 5000 || age < -5000 ||
		(op->movement == 1 && op->pad_state == 1))
		return REFUSAL_PAD_STALE;
	if (op->movement == 2 ? op->pad_state == 2
			      : !naive_names(self, op->on_pad))
		return REFUSAL_PAD_BUSY;
	if (is_busy(naive, self, op->movement))
		return REFUSAL_PAD_BUSY;
	return naive_check_locks(naive, self, op->movement);
}

static enum refusal apply_clear(
	struct naive *naive, const struct naive_context *context)
{
	struct op_clear op;

	if (op_clear_decode(&op, context->body) != ERR_OK || op.movement == 0)
		return REFUSAL_MALFORMED;

	struct naive_entry *self = naive_find(naive, &op.reservation);
	time_ms until = (time_ms)op.until, now = naive->now;
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	RETURN_IF_REFUSED(check_request(naive, context, self, &op));
	RETURN_IF_REFUSED(check_pad(naive, self, &op));
	if (!(op.movement == 2 && (self->delayed || self->emergency)) &&
		!weather_permits(naive, self, op.movement, until))
		return REFUSAL_PORT_RULE;

	if (op.movement == 2)
		self = naive_fly_on(naive, self);
	else
		RETURN_IF_REFUSED(take_off(naive, self, until));

	naive_note_seen(naive, view_text(self->aircraft), self->port, self->pad,
		self->start, now);
	if (until >= now + 5000 || until == self->end)
		self->terms.asked = self->terms.overdue =
			self->terms.interrupted = 0;
	naive_set(self, RESERVATION_CLEARED);
	self->until = until;
	self->movement = op.movement;
	if (!self->emergency)
		self->asked = 0;
	naive_lock(naive, self);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_clear = {
	.apply = apply_clear,
	.roles = BY_CONTROLLER,
	.devices = FROM_CONTROL,
};

static enum refusal apply_revoke(
	struct naive *naive, const struct naive_context *context)
{
	struct op_revoke op;

	if (op_revoke_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (context->signer->role != ROLE_AUTHORITY &&
		!naive_controls(naive, context, self->port))
		return REFUSAL_NOT_CONTROLLER;
	if (self->state == RESERVATION_CLEARED) {
		if (!self->airborne || naive->now < self->end)
			naive_note_hindrance(naive, self);
		naive_withdraw(naive, self);

		const struct naive_device *device =
			naive_device(naive, &context->tx->wallet);
		if (naive->protocol.version >= 3 && device != NULL &&
			device->role == DEVICE_MANAGE)
			naive_stop(naive, context,
				&(struct naive_window){self->port, self->pad},
				0);
		return REFUSAL_GRANTED;
	}
	if (naive_is_doubtful(naive, self) &&
		naive->now >= self->end + 3600 * 1000) {
		naive_give_up(naive, self);
		return REFUSAL_GRANTED;
	}
	if (self->emergency || self->unidentified ||
		!naive_stop_blocking(naive, self))
		return REFUSAL_STATE;
	naive_note_hindrance(naive, self);
	self->version++;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_revoke = {
	.apply = apply_revoke,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE | FROM_CONTROL,
};
