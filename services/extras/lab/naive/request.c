/* lab/naive/request.c -- the naive contract (naive.h): requests for a
 * clearance.
 */
#include <string.h>

#include "aircraft.h"
#include "bill.h"
#include "change.h"
#include "day.h"
#include "decide.h"
#include "flight.h"
#include "gen/table.h"
#include "list.h"
#include "terms.h"
#include "units.h"
#include "window.h"

static enum refusal may_name(
	struct naive *naive, struct naive_entry entry, const char *aircraft)
{
	struct naive_window window = {
		entry.port, entry.pad, entry.start, entry.end};

	memcpy(entry.aircraft, aircraft, sizeof(entry.aircraft));
	if (!naive_may_book(naive, &entry))
		return REFUSAL_AIRCRAFT_TAKEN;
	return naive_busy(naive, &entry, &window, NULL) ? REFUSAL_AIRCRAFT_BUSY
							: REFUSAL_GRANTED;
}

static bool has_lost_landing(
	const struct naive *naive, const struct naive_entry *self)
{
	return naive->protocol.version >= 2 && self->movement == 1 &&
	       self->stranded;
}

/* Give both halves of a flight their aircraft. */
static enum refusal name_aircraft(
	struct naive *naive, struct naive_entry *self, struct view name)
{
	struct naive_entry *half = naive_pair(naive, self);
	char aircraft[33] = "";

	if (name.size == 0)
		return REFUSAL_AIRCRAFT;
	memcpy(aircraft, name.data, name.size);
	RETURN_IF_REFUSED(may_name(naive, *self, aircraft));
	if (half != NULL)
		RETURN_IF_REFUSED(may_name(naive, *half, aircraft));

	struct naive_entry named = *self;
	memcpy(named.aircraft, aircraft, sizeof(aircraft));
	naive_strand_new(naive, &named);
	if (has_lost_landing(naive, &named))
		return REFUSAL_LANDING_LOST;

	if (half != NULL)
		memcpy(half->aircraft, aircraft, sizeof(aircraft));
	memcpy(self->aircraft, aircraft, sizeof(aircraft));
	naive_strand_new(naive, self);
	naive_adopt(naive, self);
	return REFUSAL_GRANTED;
}

static enum refusal ask(struct naive *naive, struct naive_entry *self,
	struct view aircraft, uint64_t nonce)
{
	/* An aircraft that may be in the air has to land. */
	bool is_down =
		!self->airborne && (self->until == 0 || self->movement != 2);

	if (self->aircraft[0] == '\0')
		RETURN_IF_REFUSED(name_aircraft(naive, self, aircraft));
	else if (aircraft.size > 0 && !naive_names(self, aircraft))
		return REFUSAL_AIRCRAFT;
	else if (is_down &&
		 !naive_has_aircraft(naive, self->aircraft, &self->owner))
		return REFUSAL_AIRCRAFT_TAKEN;
	if (has_lost_landing(naive, self))
		return REFUSAL_LANDING_LOST;

	naive_arrive_early(naive, self);
	naive_note_request(naive, self);
	self->nonce = nonce;
	self->asked = naive->now;
	return REFUSAL_GRANTED;
}

/* True if the aircraft was seen to leave without a clearance, and this can be
 * its landing. */
static bool has_slipped_away(
	struct naive *naive, const struct naive_entry *self)
{
	return naive->protocol.version >= 3 &&
	       self->state == RESERVATION_CONFIRMED && self->movement != 1 &&
	       !self->unreported && self->start - naive->now <= 3 * HOUR &&
	       naive_lacks_landing(naive, self);
}

static enum refusal check_owner(struct naive *naive,
	const struct naive_context *context, const struct naive_entry *self)
{
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&self->owner, &context->signer->key))
		return REFUSAL_NOT_OWNER;
	if (!context->signer->up && !naive_must_come_down(naive, self))
		return REFUSAL_SUSPENDED;
	return REFUSAL_GRANTED;
}

static bool is_late(const struct naive *naive, const struct naive_entry *self)
{
	if (self->state == RESERVATION_CONTINGENT)
		return self->airborne && !self->emergency;
	return self->airborne && self->state == RESERVATION_CONFIRMED &&
	       self->end - naive->now < 30 * SECOND;
}

static bool is_free(struct naive *naive, const struct naive_entry *self,
	const struct naive_window *window)
{
	return naive_is_open(naive, window) &&
	       naive_is_free_for(naive, self, window);
}

static enum refusal land_late(struct naive *naive, struct naive_entry *self)
{
	struct naive_window to = {
		self->port, self->pad, naive->now, naive->now + 3 * MINUTE};
	time_ms cleared_until = self->until;

	naive_skip_starts(naive, self, &to);

	/* A recalled landing may have more than that left, or only less. */
	struct naive_window rest = {to.port, to.pad, to.start, self->end};
	if (self->start <= naive->now &&
		self->end - naive->now >= 30 * SECOND &&
		(rest.end >= to.end ? naive_can_move(naive, self, &rest, NULL)
				    : !is_free(naive, self, &to) &&
					      is_free(naive, self, &rest)))
		to = rest;

	if (is_free(naive, self, &to)) {
		naive_pay_move(naive, self, &to);
		self->movement = 2;
		naive_move(naive, self, &to, RESERVATION_CONFIRMED);
		self->until = cleared_until;
		return REFUSAL_GRANTED;
	}
	if (self->state == RESERVATION_CONFIRMED && naive->now < self->end)
		return REFUSAL_GRANTED;

	struct naive_entry late = naive_moved(self, &to);
	naive->wanted = to;
	naive_request(naive, &late, NAIVE_RESERVE);
	return naive_is_open(naive, &to) ? REFUSAL_SLOT_TAKEN
					 : REFUSAL_PAD_CLOSED;
}

/* The operator says that the aircraft is in the air. This can move the entry in
 * the list. */
static enum refusal check_landing(
	struct naive *naive, struct naive_entry *self, uint64_t version)
{
	if (version != self->version &&
		(self->went_around || naive_can_recall(naive, self)))
		return REFUSAL_VERSION;

	self->went_around = false;
	if (naive_can_recall(naive, self)) {
		naive_recall(naive, self);
	} else if (has_slipped_away(naive, self)) {
		self = naive_fly_on(naive, self);
		self->airborne = self->seen = true;
	}
	return is_late(naive, self) ? land_late(naive, self) : REFUSAL_GRANTED;
}

static enum refusal check_take_off(struct naive *naive,
	const struct naive_context *context, struct naive_entry *self,
	uint64_t version)
{
	if (version != self->version)
		return REFUSAL_VERSION;
	if (naive_is_stopped(naive, self))
		return REFUSAL_PAD_STOPPED;
	if (self->airborne && !naive_is_guessed(naive, self))
		return REFUSAL_AIRBORNE;
	if (!context->signer->up)
		return REFUSAL_SUSPENDED;
	if (self->airborne)
		naive_ground(self);
	return REFUSAL_GRANTED;
}

/* The caller undoes the changes of a refusal. */
static enum refusal request(struct naive *naive,
	const struct naive_context *context, struct naive_entry *self,
	const struct op_request_clearance *op)
{
	struct naive_window seen;

	if (!naive_pad(naive, op->port, op->pad, &seen) ||
		seen.port != self->port || seen.pad != self->pad)
		return REFUSAL_MOVED;
	if (self->movement != 0 && self->movement != op->movement)
		return REFUSAL_STATE;
	if (op->movement == 2)
		RETURN_IF_REFUSED(check_landing(naive, self, op->version));
	self = naive_find(naive, &op->reservation);
	if (self->state != RESERVATION_CONFIRMED)
		return REFUSAL_STATE;
	if (op->movement == 1)
		RETURN_IF_REFUSED(
			check_take_off(naive, context, self, op->version));

	self->movement = op->movement;
	if (self->asked != 0)
		return ask(naive, self, op->aircraft, self->nonce);
	return ask(naive, self, op->aircraft,
		self->nonce == 9007199254740991 ? 1 : self->nonce + 1);
}

static enum refusal apply_request_clearance(
	struct naive *naive, const struct naive_context *context)
{
	static struct naive before;
	struct op_request_clearance op;

	if (op_request_clearance_decode(&op, context->body) != ERR_OK ||
		op.movement == 0)
		return REFUSAL_MALFORMED;
	struct naive_entry *self = naive_find(naive, &op.reservation);
	RETURN_IF_REFUSED(check_owner(naive, context, self));

	naive_copy(&before, naive);
	enum refusal code = request(naive, context, self, &op);
	if (code != REFUSAL_GRANTED)
		naive->undo = &before;
	if (code == REFUSAL_GRANTED || code == REFUSAL_MOVED ||
		code == REFUSAL_VERSION)
		naive->verdict.shown = naive_find(naive, &op.reservation);
	return code;
}

const struct naive_op naive_op_request_clearance = {
	.apply = apply_request_clearance,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK | FROM_FLY,
	.when_suspended = true,
	.since = 3,
};

/* ---- protocol versions 1 and 2 ---- */

static enum refusal apply_request_clearance_v2(
	struct naive *naive, const struct naive_context *context)
{
	struct op_request_clearance_v2 op;

	if (op_request_clearance_v2_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_entry *self = naive_find(naive, &op.reservation);
	RETURN_IF_REFUSED(check_owner(naive, context, self));

	if (self->state != RESERVATION_CONFIRMED)
		return REFUSAL_STATE;
	if (op.nonce <= self->nonce ||
		op.nonce != naive_limit_nonce(naive, self, op.nonce)) {
		naive->verdict.has_nonce =
			naive->protocol.version >= 2 &&
			(self->movement == 2 || self->airborne);
		naive->verdict.nonce = self->nonce;
		return REFUSAL_NONCE;
	}
	return ask(naive, self, op.aircraft, op.nonce);
}

const struct naive_op naive_op_request_clearance_v2 = {
	.apply = apply_request_clearance_v2,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK | FROM_FLY,
	.when_suspended = true,
	.until = 2,
};
