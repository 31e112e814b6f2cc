/* lab/naive/change.c -- the naive contract (naive.h): ends and moves
 * reservations, which frees their windows for others.
 */
#include "change.h"

#include "bill.h"
#include "decide.h"
#include "doubt.h"
#include "fees.h"
#include "flight.h"
#include "list.h"
#include "rate.h"
#include "recalled.h"
#include "terms.h"
#include "units.h"
#include "waiting.h"
#include "window.h"

void naive_end(struct naive *naive, struct naive_entry *entry)
{
	naive_leave_doubt(naive, entry);
	naive_bill_end(naive, entry);
	if (entry->state != RESERVATION_WAITLISTED)
		naive_pad_freed(naive, entry->port, entry->pad);
	*entry = naive->list[--naive->count];
}

void naive_release(struct naive *naive, struct naive_entry *entry)
{
	naive_count_end(naive, entry, RESERVATION_RELEASED);
	naive_end(naive, entry);
}

void naive_give_up(struct naive *naive, struct naive_entry *entry)
{
	if (entry->state == RESERVATION_CONTINGENT)
		naive_release(naive, entry);
	else
		naive_end(naive, entry);
}

void naive_keep_ended(struct naive *naive, struct naive_entry *entry)
{
	const struct record_port *port = &naive->genesis->ports[entry->port];
	time_ms buffers = (time_ms)(port->before + port->after);
	struct naive_window to = {entry->port, entry->pad,
		naive->now - (buffers < HOUR ? buffers : HOUR) - 1, 0};
	struct naive_terms *terms = &entry->terms;

	while (naive_start_is_taken(naive, &to))
		to.start--;
	to.end = to.start + 1;

	naive_leave_doubt(naive, entry);
	naive_bill_end(naive, entry);
	terms->parts[0] = terms->parts[1] = (struct naive_part){to.start, 0};
	terms->carried = terms->asked = terms->overdue = terms->interrupted = 0;
	terms->gone = terms->unbilled_until = 0;

	entry->airborne = entry->delayed = entry->stranded = false;
	entry->disputed = entry->emergency = entry->insists = false;
	entry->presumed = true;
	entry->movement = 2;
	naive_move(naive, entry, &to, RESERVATION_CONTINGENT);
}

void naive_end_flight(struct naive *naive, struct naive_entry *entry)
{
	struct naive_entry ended = *entry;

	naive_end(naive, entry);
	struct naive_entry *half = naive_pair(naive, &ended);
	if (half != NULL)
		naive_end(naive, half);
}

void naive_move(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *to, enum reservation_state state)
{
	time_ms hold = (time_ms)naive->genesis->ports[to->port].hold;
	bool leaves_pad = to->port != entry->port || to->pad != entry->pad;

	if (leaves_pad && entry->unbooked)
		naive_end_doubts(naive, &naive->doubts[entry->port][entry->pad],
			0, &entry->id);
	else if (leaves_pad || to->start > naive->now)
		naive_leave_doubt(naive, entry);

	if (entry->state != RESERVATION_WAITLISTED)
		naive_pad_freed(naive, entry->port, entry->pad);
	if (entry->state != state ||
		(state != RESERVATION_HELD && state != RESERVATION_CLEARED))
		entry->until =
			state == RESERVATION_HELD ? naive->now + hold : 0;
	if (state == RESERVATION_HELD && entry->until > to->end)
		entry->until = to->end;
	entry->spared = false;
	entry->overlaps = naive_leaves_first(naive, entry, to);
	entry->port = to->port;
	entry->pad = to->pad;
	entry->start = to->start;
	entry->end = to->end;
	if (state == RESERVATION_CONFIRMED)
		entry->emergency = entry->insists = false;
	if (!entry->emergency)
		entry->asked = 0;
	entry->state = state;
	entry->version++;
}

bool naive_divert(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *taken)
{
	struct naive_window to = {entry->alternate.port, entry->alternate.pad,
		entry->start, entry->end};

	if (!entry->alternate.named ||
		!naive_can_move(naive, entry, &to, taken) ||
		!naive_may_move(naive, entry, &to))
		return false;
	naive_pay_move(naive, entry, &to);
	entry->alternate.named = false;
	naive_move(naive, entry, &to,
		entry->state == RESERVATION_HELD ? RESERVATION_HELD
						 : RESERVATION_CONFIRMED);
	return true;
}

void naive_displace(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *taken)
{
	if (naive_divert(naive, entry, taken))
		return;
	naive_strand(naive, entry);
	naive_end_flight(naive, entry);
}

struct naive_entry *naive_fly_on(
	struct naive *naive, struct naive_entry *landing)
{
	struct naive_entry *departure = naive_pair(naive, landing);
	struct id id = landing->id;

	naive_forget_left(naive, landing);
	if (departure == NULL)
		return landing;

	departure->state = RESERVATION_CONTINGENT;
	departure->version++;
	departure->paired = departure->presumed = false;
	departure->asked = 0;

	time_ms end = departure->start + 1;
	if (end < naive->now)
		end = naive->now;
	if (end < departure->until)
		end = departure->until;
	if (!departure->unreported)
		naive_release(naive, departure);
	else if (end < departure->end)
		departure->end = end;
	return naive_find(naive, &id);
}

bool naive_stop_blocking(struct naive *naive, struct naive_entry *entry)
{
	time_ms end = naive->now;

	if (end <= entry->start)
		end = entry->start + 1;
	if (entry->state != RESERVATION_CONTINGENT || entry->end <= end)
		return false;
	entry->end = end;
	return true;
}

void naive_shorten(struct naive *naive, struct naive_entry *entry, time_ms end)
{
	naive_fees_shorten(naive, entry, end);
	entry->end = end;
	entry->version++;
}

void naive_end_emergency(struct naive *naive, struct naive_entry *entry)
{
	if (entry->state == RESERVATION_CLEARED && entry->until > naive->now)
		entry->until = naive->now;
	entry->state = RESERVATION_CONTINGENT;
	entry->emergency = entry->insists = false;
	entry->asked = 0;
	entry->version++;
	if (!naive_is_on_pad(entry))
		naive_stop_blocking(naive, entry);
}

bool naive_can_recall(
	const struct naive *naive, const struct naive_entry *entry)
{
	bool is_old = naive_is_on_pad(entry) &&
		      naive->now >= entry->end + 15 * MINUTE;

	return entry->unidentified && !is_old;
}

bool naive_must_come_down(struct naive *naive, const struct naive_entry *entry)
{
	if (naive->protocol.version < 3)
		return entry->airborne;
	if (entry->state != RESERVATION_HELD && entry->movement == 2 &&
		entry->until > 0 && !naive_is_on_pad(entry))
		return true;
	return entry->airborne || naive_is_from_field(naive, entry) ||
	       naive_is_announced(naive, entry) || naive_is_ended(entry) ||
	       naive_can_recall(naive, entry) ||
	       naive_lacks_landing(naive, entry);
}

void naive_recall(struct naive *naive, struct naive_entry *entry)
{
	naive_fees_overstay(naive, entry, true);
	naive_recalled_open(naive, entry);
	if (naive_is_on_pad(entry))
		naive->pads[entry->port][entry->pad].blocked = 1;
	naive_set(entry, RESERVATION_CONTINGENT);
	entry->on_pad = entry->unidentified = false;
	entry->airborne = true;
}
