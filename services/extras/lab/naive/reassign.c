/* lab/naive/reassign.c -- the naive contract (naive.h): the operation reassign.
 */
#include <string.h>

#include "aircraft.h"
#include "bill.h"
#include "decide.h"
#include "flight.h"
#include "list.h"
#include "terms.h"
#include "window.h"

static bool is_planned(const struct naive_entry *entry)
{
	if (entry == NULL || entry->airborne || entry->unreported)
		return false;
	return entry->state == RESERVATION_HELD ||
	       (entry->state == RESERVATION_CONFIRMED &&
		       (entry->movement != 2 || entry->until == 0));
}

static enum refusal ask_ports(struct naive *naive,
	const struct naive_entry *old, const char spare[33])
{
	struct naive_entry new = *old;
	const struct naive_rate *rate = &old->terms.rate;

	memcpy(new.aircraft, spare, sizeof(new.aircraft));
	naive->verdict.has_no_slots = true;
	RETURN_IF_REFUSED(naive_decide(naive, &new, NAIVE_SPARE, new.start));
	RETURN_IF_REFUSED(naive_price_spare(naive, new, old->aircraft, rate));
	if (!old->alternate.named)
		return REFUSAL_GRANTED;

	new.port = old->alternate.port;
	new.pad = old->alternate.pad;
	if (new.port != old->port || old->terms.alternate.agreed.applies)
		rate = &old->terms.alternate;
	RETURN_IF_REFUSED(
		naive_decide(naive, &new, NAIVE_SPARE_ALTERNATE, new.start));
	return naive_price_spare(naive, new, old->aircraft, rate);
}

static bool is_busy(
	struct naive *naive, struct naive_entry entry, const char spare[33])
{
	struct naive_window window = {
		entry.port, entry.pad, entry.start, entry.end};

	memcpy(entry.aircraft, spare, sizeof(entry.aircraft));
	entry.version = 0; /* as for a new reservation */
	return naive_busy(
		naive, &entry, &window, entry.paired ? &entry.pair : NULL);
}

static void hand_over(
	struct naive *naive, struct naive_entry *entry, const char spare[33])
{
	memcpy(entry->aircraft, spare, sizeof(entry->aircraft));
	naive_note_void(naive, entry);
	entry->asked = 0;
	if (entry->state != RESERVATION_HELD)
		entry->until = 0;
	entry->version++;
}

static enum refusal apply_reassign(
	struct naive *naive, const struct naive_context *context)
{
	struct op_reassign op;
	char spare[33] = "";

	if (op_reassign_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	memcpy(spare, op.aircraft.data, op.aircraft.size);

	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&self->owner, &context->signer->key))
		return REFUSAL_NOT_OWNER;
	if (self->version != op.version)
		return REFUSAL_VERSION;

	struct naive_entry *half =
		self->paired ? naive_pair(naive, self) : self;
	if (!is_planned(self) || !is_planned(half))
		return REFUSAL_STATE;
	if (spare[0] == '\0' || strcmp(spare, self->aircraft) == 0)
		return REFUSAL_AIRCRAFT;
	if (!naive_has_aircraft(naive, spare, &self->owner))
		return REFUSAL_AIRCRAFT_TAKEN;
	RETURN_IF_REFUSED(ask_ports(naive, self, spare));
	RETURN_IF_REFUSED(ask_ports(naive, half, spare));
	if (is_busy(naive, *self, spare) || is_busy(naive, *half, spare))
		return REFUSAL_AIRCRAFT_BUSY;

	const struct naive_entry old = *self;
	hand_over(naive, self, spare);
	if (half != self)
		hand_over(naive, half, spare);
	naive_guess_again(naive, old);
	if (!self->stranded)
		naive_rebook(naive, self);
	naive_adopt(naive, self);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_reassign = {
	.apply = apply_reassign,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK,
	.since = 3,
};
