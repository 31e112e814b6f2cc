/* lab/naive/join.c -- the naive contract (naive.h): the operations join, split
 * and terminate.
 */
#include <string.h>

#include "aircraft.h"
#include "bill.h"
#include "change.h"
#include "doubt.h"
#include "flight.h"
#include "gen/table.h"
#include "list.h"
#include "units.h"
#include "window.h"

static enum refusal apply_join(
	struct naive *naive, const struct naive_context *context)
{
	struct op_join op;

	if (op_join_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_entry *both[2] = {
		naive_find(naive, &op.first), naive_find(naive, &op.second)};
	if (both[0] == NULL || both[1] == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	for (size_t i = 0; i < 2; i++) {
		if (!key_equal(&both[i]->owner, &context->signer->key))
			return REFUSAL_NOT_OWNER;
		if (both[i]->state != RESERVATION_CONFIRMED ||
			both[i]->paired ||
			(both[i]->airborne &&
				!naive_is_guessed(naive, both[i])) ||
			both[i]->unreported)
			return REFUSAL_STATE;
	}

	bool swapped = both[1]->start < both[0]->start;
	struct naive_entry *up = both[swapped], *down = both[!swapped];
	struct naive_entry *named = up->aircraft[0] != '\0' ? up : down;
	struct naive_entry *other = named == up ? down : up;
	struct naive_window window = {
		other->port, other->pad, other->start, other->end};
	bool gets_name = other->aircraft[0] == '\0';
	if (!gets_name && strcmp(up->aircraft, down->aircraft) != 0)
		return REFUSAL_AIRCRAFT;
	if (gets_name &&
		!naive_has_aircraft(naive, named->aircraft, &other->owner))
		return REFUSAL_AIRCRAFT_TAKEN;

	struct naive_entry renamed = *other;
	memcpy(renamed.aircraft, named->aircraft, sizeof(renamed.aircraft));
	renamed.paired = true;
	renamed.pair = named->id;
	if (naive_in_other_leg(naive, &renamed))
		return REFUSAL_AIRCRAFT_BUSY;
	if (gets_name ? naive_busy(naive, &renamed, &window, &named->id)
		      : naive_partner_is_busy(naive, named->aircraft,
				&other->owner, &window, named))
		return REFUSAL_AIRCRAFT_BUSY;
	if (up->movement == 2 || down->movement == 1 ||
		up->tier != down->tier || down->start - up->start < 60000 ||
		down->start - up->end > DAY)
		return REFUSAL_PAIR_TIME;
	for (size_t i = 0; i < 2 && naive->protocol.version >= 2; i++) {
		struct naive_window at = {both[i]->port, both[i]->pad,
			both[i]->start, both[i]->end};

		if (!naive_is_open(naive, &at))
			return REFUSAL_PAD_CLOSED;
	}

	memmove(other->aircraft, named->aircraft, sizeof(other->aircraft));
	naive_note_void(naive, down);
	naive_link(up, down);
	naive_leave_doubt(naive, up);
	naive_leave_doubt(naive, down);
	up->movement = 1;
	down->movement = 2;
	up->stranded = down->stranded = false;
	up->airborne = down->airborne = up->disputed = down->disputed = false;
	up->seen = down->seen = false;
	up->version++;
	down->version++;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_join = {
	.apply = apply_join,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK,
};

static enum refusal apply_split(
	struct naive *naive, const struct naive_context *context)
{
	struct op_split op;

	if (op_split_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_entry *a = naive_find(naive, &op.reservation);
	if (a == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&a->owner, &context->signer->key))
		return REFUSAL_NOT_OWNER;

	struct naive_entry *b = naive_pair(naive, a);
	if (b == NULL || a->state != RESERVATION_CONFIRMED ||
		b->state != RESERVATION_CONFIRMED || a->airborne ||
		b->airborne || a->unreported || b->unreported)
		return REFUSAL_STATE;
	if (a->aircraft[0] != '\0' && a->start < b->end && b->start < a->end)
		return REFUSAL_AIRCRAFT_BUSY;

	a->paired = b->paired = false;
	a->version++;
	b->version++;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_split = {
	.apply = apply_split,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK,
};

static void terminate_one(struct naive *naive, struct naive_entry *entry)
{
	if (naive_is_on_pad(entry))
		naive->pads[entry->port][entry->pad].blocked = 1;
	if (naive_is_on_pad(entry) || entry->state == RESERVATION_CONTINGENT ||
		entry->emergency)
		naive_release(naive, entry);
	else
		naive_end(naive, entry);
}

static enum refusal apply_terminate(
	struct naive *naive, const struct naive_context *context)
{
	struct op_terminate op;

	if (op_terminate_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (naive_party(naive, &self->owner)->up && !self->airborne &&
		!self->unreported)
		return REFUSAL_STATE;

	struct naive_entry ended = *self;
	naive_leave_doubt(naive, self);
	naive_strand(naive, self);
	if (self->airborne)
		naive_end_guesses(naive, self);
	terminate_one(naive, self);
	if (naive_pair(naive, &ended) != NULL)
		terminate_one(naive, naive_pair(naive, &ended));
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_terminate = {
	.apply = apply_terminate,
	.roles = BY_AUTHORITY,
};
