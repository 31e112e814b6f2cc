/* lab/naive/emergency.c -- the naive contract (naive.h): go-arounds and
 * emergencies.
 */
#include <string.h>

#include "bill.h"
#include "change.h"
#include "day.h"
#include "decide.h"
#include "flight.h"
#include "gen/table.h"
#include "list.h"
#include "lock.h"
#include "terms.h"
#include "window.h"

enum { EMERGENCY = 15 * 60 * 1000 };

static bool is_exempt(const struct naive *naive, const struct naive_entry *self,
	const struct naive_window *to)
{
	return (self->state == RESERVATION_CONTINGENT || self->emergency) &&
	       to->port == self->port && to->end <= naive->now + EMERGENCY;
}

static bool rules_let_go_around(struct naive *naive,
	const struct naive_context *context, const struct naive_entry *self,
	const struct naive_window *to)
{
	struct naive_entry moved = naive_moved(self, to);
	if (is_exempt(naive, self, to))
		return true;
	return naive_permits(naive, &moved,
		naive_controls(naive, context, to->port) ? NAIVE_OFFER
							 : NAIVE_MOVE,
		to->start, to->end, NULL);
}

static bool is_calm(struct naive *naive, const struct naive_entry *entry)
{
	struct naive_entry landing = *entry;

	landing.movement = 2;
	return naive_permits(
		naive, &landing, NAIVE_CLEAR, naive->now, naive->now + 1, NULL);
}

/* True if the port could clear this landing now. */
static bool is_welcome(struct naive *naive, const struct naive_entry *entry)
{
	const struct record_party *controller = naive_party(
		naive, &naive->genesis->ports[entry->port].controller);

	return controller != NULL && controller->up &&
	       !naive->pads[entry->port][entry->pad].blocked &&
	       !naive_is_unusable(naive, entry) && is_calm(naive, entry);
}

/* Go around to the alternate; with `if_calm`, only if it is welcome there. */
static bool go_to_alternate(
	struct naive *naive, struct naive_entry *self, bool if_calm)
{
	struct naive_window to = {self->alternate.port, self->alternate.pad,
		self->start, self->end};

	if (self->end - naive->now < 60000) {
		to.start = naive->now;
		to.end = naive->now + EMERGENCY;
	}
	if (self->alternate.named)
		naive_skip_starts(naive, self, &to);
	struct naive_entry there = naive_moved(self, &to);
	if (!self->alternate.named || (if_calm && !is_welcome(naive, &there)) ||
		!naive_can_move(naive, self, &to, NULL) ||
		!naive_may_move(naive, self, &to))
		return false;

	naive_pay_move(naive, self, &to);
	self->alternate.named = false;
	naive_move(naive, self, &to, RESERVATION_CONFIRMED);
	return true;
}

/* Go around to the window that the operation names. */
static bool go_to_window(struct naive *naive,
	const struct naive_context *context, struct naive_entry *self,
	const struct op_go_around *op)
{
	struct naive_window to;

	if (op->port.size == 0 || !naive_pad(naive, op->port, op->pad, &to))
		return false;
	to.start = (time_ms)op->start;
	to.end = (time_ms)op->end;
	if (naive->protocol.version >= 3 && to.start < naive->now)
		to.start = naive->now;
	naive_skip_starts(naive, self, &to);

	/* The window is given in spite of the aircraft's other plans. Before
	 * protocol version 3, only a port can do that, with its own pad. */
	bool is_busy =
		naive_busy(naive, self, &to, naive_may_overlap(naive, self));
	char first = self->aircraft[0];
	if (naive->protocol.version >= 3 ||
		naive_controls(naive, context, to.port))
		self->aircraft[0] = '\0';
	bool is_free = naive_can_move(naive, self, &to, NULL);
	self->aircraft[0] = first;

	if (to.start < naive->now || to.end < to.start + 1000 ||
		to.end - to.start > EMERGENCY ||
		to.end > naive->now + 2 * EMERGENCY || !is_free ||
		!rules_let_go_around(naive, context, self, &to))
		return false;
	if (context->signer->role == ROLE_OPERATOR &&
		!naive_try_move(naive, self, &to, 1))
		return false;

	bool only_lands = is_exempt(naive, self, &to);
	struct naive_window rest = {self->port, self->pad, to.start, self->end};
	if (to.port == rest.port && to.pad == rest.pad &&
		to.start >= self->start && to.end < rest.end &&
		naive_turnaround(naive, self) != NULL &&
		naive_can_move(naive, self, &rest, NULL))
		to = rest;

	naive_pay_move(naive, self, &to);
	bool comes_first = is_busy && naive->protocol.version >= 3;
	if (only_lands || comes_first)
		self->movement = 2;
	naive_move(naive, self, &to,
		is_busy && !comes_first ? RESERVATION_CONTINGENT
					: RESERVATION_CONFIRMED);
	return true;
}

static bool is_in_air(const struct naive_entry *self)
{
	return !naive_is_on_pad(self) &&
	       (self->airborne || (self->state == RESERVATION_CLEARED &&
					  self->movement == 2));
}

static void keep_slot(struct naive *naive, struct naive_entry *self)
{
	naive_note_void(naive, self);
	if (self->emergency) {
		naive_end_emergency(naive, self);
		return;
	}

	self->asked = 0;
	if (self->until > naive->now)
		self->until = naive->now;
	if (self->state == RESERVATION_CLEARED)
		self->state = RESERVATION_CONFIRMED;
	self->version++;
}

static enum refusal apply_go_around(
	struct naive *naive, const struct naive_context *context)
{
	static struct naive before;
	struct op_go_around op;

	if (op_go_around_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;

	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&self->owner, &context->signer->key))
		return REFUSAL_NOT_OWNER;
	if (!is_in_air(self) && !naive_is_announced(naive, self) &&
		!naive_can_recall(naive, self))
		return REFUSAL_STATE;
	if (op.version != self->version) {
		naive->verdict.shown = self;
		return REFUSAL_VERSION;
	}

	bool is_unconfirmed =
		!is_in_air(self) && !naive_can_recall(naive, self);
	if (is_unconfirmed)
		naive_copy(&before, naive);
	if (naive_can_recall(naive, self))
		naive_recall(naive, self);
	self = naive_fly_on(naive, self);
	self->airborne = self->went_around = true;
	self->terms.backed |= self->terms.was_priced;
	naive->is_bidding = true;
	naive->bid =
		(struct naive_bid){op.price_max, op.hourly_max, op.currency};
	if (op.port.size > 0 ? !go_to_window(naive, context, self, &op)
			     : !go_to_alternate(naive, self, false))
		keep_slot(naive, self);
	if (is_unconfirmed && self->start - naive->now > 2 * EMERGENCY) {
		naive->undo = &before;
		naive->verdict.has_price = false;
		return REFUSAL_STATE;
	}
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_go_around = {
	.apply = apply_go_around,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK | FROM_FLY,
	.when_suspended = true,
	.since = 3,
};

static enum refusal apply_go_around_v2(
	struct naive *naive, const struct naive_context *context)
{
	bool by_port = context->signer->role == ROLE_CONTROLLER;
	struct op_go_around_v2 op;

	if (op_go_around_v2_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;

	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (context->signer->role == ROLE_OPERATOR &&
		!key_equal(&self->owner, &context->signer->key))
		return REFUSAL_NOT_OWNER;
	if (context->signer->role == ROLE_CONTROLLER &&
		!naive_controls(naive, context, self->port))
		return REFUSAL_NOT_CONTROLLER;
	if (!is_in_air(self))
		return REFUSAL_STATE;
	struct naive_entry *half = naive_pair(naive, self);
	if (by_port && half != NULL && half->state == RESERVATION_CLEARED)
		return REFUSAL_STATE;

	bool delayed = by_port && !is_calm(naive, self);
	self = naive_fly_on(naive, self);
	self->airborne = true;
	self->delayed |= delayed;

	naive->is_bidding = !by_port;
	naive->bid =
		(struct naive_bid){op.price_max, op.hourly_max, op.currency};
	if (by_port && naive->now < self->end)
		naive_note_hindrance(naive, self);
	if (!by_port)
		self->terms.backed |= self->terms.was_priced;

	struct op_go_around named = {.port = op.port,
		.pad = op.pad,
		.start = op.start,
		.end = op.end};
	bool has_moved = (delayed && go_to_alternate(naive, self, true)) ||
			 go_to_window(naive, context, self, &named) ||
			 go_to_alternate(naive, self, false);
	if (!has_moved && self->state != RESERVATION_CONTINGENT)
		naive_set(self, RESERVATION_CONTINGENT);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_go_around_v2 = {
	.apply = apply_go_around_v2,
	.roles = BY_OPERATOR | BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_BOOK | FROM_FLY | FROM_CONTROL,
	.when_suspended = true,
	.until = 2,
};

/* True if the aircraft is in the air or on the pad, or was permitted to move in
 * the last minutes, or comes from a field and has asked to land. */
static bool can_move(struct naive *naive, const struct naive_entry *entry)
{
	bool was_cleared = entry->state != RESERVATION_HELD && entry->until > 0;

	return naive_is_announced(naive, entry) || entry->airborne ||
	       naive_is_on_pad(entry) || naive_is_ended(entry) ||
	       naive_can_recall(naive, entry) ||
	       (was_cleared && naive->now < entry->until + EMERGENCY);
}

/* Give the aircraft a pad, starting now. */
static void take_pad(struct naive *naive, struct naive_entry *self,
	const struct naive_window *wanted)
{
	struct naive_window to = {self->port, self->pad, 0, 0};

	if (wanted != NULL && naive_has_room(naive, self, wanted) &&
		naive_try_move(naive, self, wanted, 2))
		to = *wanted;
	else if (wanted != NULL)
		self->insists = false;
	to.start = naive->now;
	while (naive_start_is_taken(naive, &to))
		to.start++;
	to.end = to.start + EMERGENCY;

	bool stays_cleared = self->emergency &&
			     self->state == RESERVATION_CLEARED &&
			     self->movement == 2 && to.port == self->port &&
			     to.pad == self->pad &&
			     naive_is_open_for(naive, self, self->until);
	if (self->unreported)
		naive_give_up_take_off(naive, self);
	self->airborne = true;
	self->unreported = self->stranded = self->presumed = false;
	self->movement = 2;

	/* An emergency is counted once, whatever it leaves unpaid. */
	struct record_party *owner = naive_party(naive, &self->owner);
	uint64_t count = owner->emergencies;
	naive_pay_move(naive, self, &to);
	owner->emergencies = count;
	bool leaves_pad = to.port != self->port || to.pad != self->pad;
	naive_move(naive, self, &to,
		stays_cleared ? RESERVATION_CLEARED : RESERVATION_CONTINGENT);
	self->unbooked |= leaves_pad && naive->protocol.version >= 4;
}

/* An aircraft has one emergency. Before protocol version 3, that is any
 * contingent window. */
static void end_others(struct naive *naive, const struct naive_entry *self)
{
	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (at == self || self->aircraft[0] == '\0' ||
			strcmp(at->aircraft, self->aircraft) != 0 ||
			!key_equal(&at->owner, &self->owner))
			continue;
		if (at->emergency)
			naive_end_emergency(naive, at);
		if (naive->protocol.version < 3 && !at->unreported)
			naive_stop_blocking(naive, at);
	}
}

/* Make a reservation an emergency that asks to land. */
static void begin_request(struct naive *naive, struct naive_entry *self,
	const struct naive_window *wanted, time_ms known)
{
	const struct record_pad *pad =
		wanted != NULL ? &naive->pads[wanted->port][wanted->pad]
			       : &naive->pads[self->port][self->pad];
	bool is_elsewhere = wanted != NULL && (wanted->port != self->port ||
						      wanted->pad != self->pad);

	if (naive_can_recall(naive, self) ||
		(naive_is_on_pad(self) && is_elsewhere))
		naive_recall(naive, self);

	self->emergency = true;
	if (self->insists && !is_elsewhere && known != 0 && known < self->asked)
		known = self->asked - 1;
	if (wanted != NULL)
		self->insists = known != 0;
	else
		known = self->asked - 1;
	for (size_t i = 0; i < NAIVE_CLOSURES; i++) {
		time_ms from = (time_ms)pad->closures[i].from;

		if (from > known && from < naive->now &&
			(time_ms)pad->closures[i].until > naive->now)
			self->insists = false;
	}
	self->went_around = false;
	self->nonce = self->nonce == 9007199254740991 ? 1 : self->nonce + 1;
	self->asked = naive->now;
}

static bool is_at(struct naive *naive, const struct naive_entry *self,
	struct view port, struct view pad)
{
	struct naive_window at;

	return naive_pad(naive, port, pad, &at) && at.port == self->port &&
	       at.pad == self->pad;
}

/* True if the emergency comes too late to choose a pad. */
static bool is_late(struct naive *naive, const struct naive_entry *self,
	const struct op_declare_emergency *op)
{
	if (op->version == 0 || op->version == self->version ||
		(op->insists != 0 && is_at(naive, self, op->port, op->pad)))
		return false;
	return !is_at(naive, self, op->from_port, op->from_pad) ||
	       (self->emergency && (time_ms)op->from_start != self->start) ||
	       (naive_is_on_pad(self) && !self->unidentified);
}

static enum refusal declare(struct naive *naive,
	const struct naive_context *context, struct op_declare_emergency op)
{
	struct naive_window wanted;

	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL || self->state == RESERVATION_WAITLISTED)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&self->owner, &context->signer->key))
		return REFUSAL_NOT_OWNER;
	if (op.port.size > 0 && !naive_pad(naive, op.port, op.pad, &wanted))
		return REFUSAL_UNKNOWN_PAD;
	if (is_late(naive, self, &op))
		op.port.size = 0;
	struct naive_entry *half = naive_pair(naive, self);
	if (!can_move(naive, self) &&
		(half == NULL || !can_move(naive, half)) &&
		(naive->protocol.version < 2 ||
			!naive_lacks_landing(naive, self)))
		return REFUSAL_GROUNDED;
	if (half != NULL && self->movement == 1)
		self = half;
	if (naive->protocol.version >= 3 && naive_lacks_landing(naive, self))
		self->seen = true;
	self = naive_fly_on(naive, self);
	end_others(naive, self);
	if (naive->protocol.version >= 3)
		begin_request(naive, self, op.port.size > 0 ? &wanted : NULL,
			(time_ms)op.insists);
	self->terms.backed |= self->terms.was_priced;
	if (naive_is_on_pad(self)) {
		naive_set(self, RESERVATION_CONTINGENT);
		self->on_pad = true;
		self->asked = 0;
		time_ms end =
			EMERGENCY +
			(self->start > naive->now ? self->start : naive->now);
		if (naive->protocol.version >= 3 && self->end > end)
			self->until = end;
		else
			self->end = end;
	} else {
		take_pad(naive, self, op.port.size > 0 ? &wanted : NULL);
	}
	context->signer->emergencies++;
	return REFUSAL_GRANTED;
}

static enum refusal apply_declare_emergency(
	struct naive *naive, const struct naive_context *context)
{
	struct op_declare_emergency op;

	if (op_declare_emergency_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	return declare(naive, context, op);
}

const struct naive_op naive_op_declare_emergency = {
	.apply = apply_declare_emergency,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK | FROM_FLY,
	.since = 3,
};

static enum refusal apply_end_emergency(
	struct naive *naive, const struct naive_context *context)
{
	struct op_end_emergency op;

	if (op_end_emergency_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;

	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (context->signer->role != ROLE_AUTHORITY &&
		!naive_controls(naive, context, self->port))
		return REFUSAL_NOT_CONTROLLER;
	if (!self->emergency)
		return REFUSAL_STATE;
	if (op.nonce != self->nonce)
		return REFUSAL_NONCE;

	naive_note_hindrance(naive, self);
	naive_end_emergency(naive, self);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_end_emergency = {
	.apply = apply_end_emergency,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.since = 3,
};

static enum refusal apply_declare_emergency_v2(
	struct naive *naive, const struct naive_context *context)
{
	struct op_declare_emergency_v2 op;

	if (op_declare_emergency_v2_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	return declare(naive, context,
		(struct op_declare_emergency){op.reservation, op.port, op.pad});
}

const struct naive_op naive_op_declare_emergency_v2 = {
	.apply = apply_declare_emergency_v2,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK | FROM_FLY,
	.until = 2,
};
