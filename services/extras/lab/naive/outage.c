/* lab/naive/outage.c -- the naive contract (naive.h): when time alone
 * changes a reservation, and outages, in which the ledger made no block.
 */
#include "outage.h"

#include <string.h>

#include "flight.h"
#include "list.h"
#include "ops.h"
#include "units.h"

static time_ms usual_deadline(
	const struct naive *naive, const struct naive_entry *entry)
{
	time_ms no_show = (time_ms)naive->genesis->ports[entry->port].no_show;

	if (entry->state == RESERVATION_HELD ||
		entry->state == RESERVATION_CLEARED)
		return entry->until;
	if (entry->unreported)
		return entry->end > entry->until + HOUR ? entry->end
							: entry->until + HOUR;
	if (entry->state == RESERVATION_WAITLISTED)
		return entry->start;
	if (entry->state == RESERVATION_OVERSTAY)
		return INT64_MAX;
	if (naive_is_ended(entry))
		return entry->end + 3 * HOUR;
	if (entry->emergency && entry->on_pad && entry->until > 0 &&
		entry->until < entry->end)
		return entry->until;
	if (entry->emergency)
		return entry->end;
	if (entry->unidentified && !naive_is_on_pad(entry))
		return entry->until + 15 * MINUTE;
	if (entry->state == RESERVATION_CONTINGENT &&
		(entry->airborne || entry->on_pad))
		return INT64_MAX;
	if (entry->state == RESERVATION_OCCUPIED && entry->until > entry->end)
		return entry->until;
	time_ms end = entry->end;
	if (entry->state == RESERVATION_CONFIRMED && !entry->airborne &&
		!entry->spared && no_show > 0 && entry->start + no_show < end)
		end = entry->start + no_show;
	if (entry->state == RESERVATION_CONFIRMED && entry->until > 0 &&
		entry->until + 5 * MINUTE > end)
		end = entry->until + 5 * MINUTE;
	return end;
}

time_ms naive_deadline(
	const struct naive *naive, const struct naive_entry *entry)
{
	time_ms usual = usual_deadline(naive, entry);
	time_ms spared = naive->outage_end + 5 * MINUTE;

	if (entry->height >= naive->outage_height || usual >= spared ||
		usual <= naive->outage_since)
		return usual;
	if (entry->state == RESERVATION_HELD ||
		entry->state == RESERVATION_WAITLISTED)
		return spared;
	return entry->state == RESERVATION_CONFIRMED && !entry->airborne
		       ? spared
		       : usual;
}

bool naive_is_sooner(const struct naive *naive, const struct naive_entry *a,
	const struct naive_entry *b)
{
	if (naive_deadline(naive, a) != naive_deadline(naive, b))
		return naive_deadline(naive, a) < naive_deadline(naive, b);
	if (usual_deadline(naive, a) != usual_deadline(naive, b))
		return usual_deadline(naive, a) < usual_deadline(naive, b);
	return memcmp(&a->id, &b->id, ID_SIZE) < 0;
}

static bool is_closed(
	const struct naive *naive, const struct naive_entry *entry)
{
	const struct record_pad *pad = &naive->pads[entry->port][entry->pad];

	for (size_t i = 0; i < NAIVE_CLOSURES; i++) {
		if ((uint64_t)entry->start < pad->closures[i].until &&
			(uint64_t)entry->end > pad->closures[i].from)
			return true;
	}
	return pad->open == 0;
}

bool naive_was_hindered_at(
	const struct naive *naive, const struct naive_entry *entry, time_ms end)
{
	size_t next = naive_next_landing(naive, entry);
	time_ms start = entry->start;
	uint64_t until = naive->pads[entry->port][entry->pad].unusable_until;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (entry->paired ? !at->paired ||
					    !id_equal(&at->id, &entry->pair)
				  : i != next)
			continue;
		if (is_closed(naive, at) || naive_is_stopped(naive, at))
			return true;
		if (at->start < start)
			start = at->start;
		if (naive->pads[at->port][at->pad].unusable_until > until)
			until = naive->pads[at->port][at->pad].unusable_until;
	}
	return is_closed(naive, entry) || naive_is_stopped(naive, entry) ||
	       ((time_ms)until > start && (time_ms)until > end - 5 * MINUTE);
}

bool naive_was_hindered(
	const struct naive *naive, const struct naive_entry *entry)
{
	return naive_was_hindered_at(
		naive, entry, usual_deadline(naive, entry));
}

enum reservation_state naive_last_state(
	const struct naive *naive, const struct naive_entry *entry)
{
	bool spared =
		naive_deadline(naive, entry) > usual_deadline(naive, entry);
	if (entry->state == RESERVATION_CONTINGENT)
		return RESERVATION_RELEASED;
	if (entry->state != RESERVATION_CONFIRMED || entry->unreported ||
		naive_was_hindered(naive, entry) ||
		(spared && entry->end <= naive->now))
		return RESERVATION_EXPIRED;
	return RESERVATION_NO_SHOW;
}

void naive_outage(struct naive *naive, time_ms now)
{
	time_ms length = now - naive->now;

	if (naive->epoch.engine == 1 ||
		(length <= 15 * SECOND && naive->earliest == 0))
		return;

	bool was_idle = naive->earliest == 0;
	for (size_t i = 0; i < naive->count; i++)
		was_idle &= naive_deadline(naive, &naive->list[i]) >=
			    now + 5 * MINUTE;

	bool open = naive->jump_end != 0 &&
		    naive->now < naive->jump_end + 5 * MINUTE;
	if (naive->earliest != 0) {
		naive->outage_since = naive->jump_from;
		if (now - naive->earliest > 5 * MINUTE)
			naive->jump_end = now; /* the clocks are ahead again */
		else
			naive->jump_from = naive->jump_end = 0;
	} else {
		if (!open &&
			(naive->now - naive->outage_since > HOUR ||
				naive->now >= naive->outage_end + 5 * MINUTE))
			naive->outage_since = naive->now;
		if (length > 5 * MINUTE && !open)
			naive->jump_from = naive->now;
		if (length > 5 * MINUTE)
			naive->jump_end = now;
	}
	naive->outage_end = now;
	naive->outage_height = was_idle ? 0 : naive->height;
	naive->earliest = 0;
}

static time_ms due_for_time(const struct naive *naive)
{
	time_ms first = INT64_MAX;

	if (naive->earliest != 0)
		return INT64_MIN;
	for (size_t i = 0; i < naive->count; i++) {
		time_ms deadline = naive_deadline(naive, &naive->list[i]);

		if (deadline < first)
			first = deadline;
	}
	if (naive->epoch.engine == 1 || first <= naive->now + 10 * SECOND)
		return first;
	if (first <= naive->now + 10 * SECOND + 6 * MINUTE)
		return naive->now + 10 * SECOND;
	return first == INT64_MAX ? first : first - 6 * MINUTE;
}

time_ms naive_block_due(const struct naive *naive)
{
	time_ms due = due_for_time(naive), pulse = INT64_MAX;

	if (naive->protocol.next != 0)
		pulse = naive->now + 10 * SECOND;
	if (naive->height < naive->protocol.height ||
		naive->height < naive->plan.height)
		pulse = naive->now + SECOND;
	return pulse < due ? pulse : due;
}

static enum refusal apply_set_time(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_time op;

	if (op_set_time_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	time_ms earliest = naive->jump_from + 5 * MINUTE;
	if ((time_ms)op.now > earliest)
		earliest = (time_ms)op.now;
	if (naive->jump_end == 0 || earliest >= naive->now ||
		naive->now >= naive->jump_end + 5 * MINUTE)
		return REFUSAL_NO_JUMP;
	naive->earliest = earliest;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_set_time = {
	.apply = apply_set_time,
	.roles = BY_AUTHORITY,
};
