/* lab/naive/list.c -- the naive contract (naive.h): finds reservations, pads
 * and parties, and answers simple questions about them.
 */
#include "list.h"

#include <string.h>

#include "wire/aircraft_id.h"

void naive_copy(struct naive *to, const struct naive *from)
{
	memcpy(to, from,
		offsetof(struct naive, list) +
			from->count * sizeof(from->list[0]));
	memcpy(to->clauses, from->clauses,
		from->clause_count * sizeof(from->clauses[0]));
	memcpy(to->ended, from->ended,
		from->ended_count * sizeof(from->ended[0]));
}

struct record_party *naive_party(struct naive *naive, const struct key *key)
{
	for (size_t i = 0; i < naive->genesis->party_count; i++) {
		if (key_equal(&naive->parties[i].key, key))
			return &naive->parties[i];
	}
	return NULL;
}

bool naive_pad(const struct naive *naive, struct view port, struct view pad,
	struct naive_window *out)
{
	for (size_t i = 0; i < naive->genesis->port_count; i++) {
		const struct record_port *at = &naive->genesis->ports[i];

		for (size_t k = 0; k < at->pads_count; k++) {
			if (view_equal(at->name, port) &&
				view_equal(at->pads[k].name, pad)) {
				out->port = i;
				out->pad = k;
				return true;
			}
		}
	}
	return false;
}

struct naive_entry *naive_find(struct naive *naive, const struct id *id)
{
	for (size_t i = 0; i < naive->count; i++) {
		if (id_equal(&naive->list[i].id, id))
			return &naive->list[i];
	}
	return NULL;
}

struct naive_entry *naive_pair(
	struct naive *naive, const struct naive_entry *entry)
{
	struct naive_entry *half =
		entry->paired ? naive_find(naive, &entry->pair) : NULL;

	return half != NULL && half->paired && id_equal(&half->pair, &entry->id)
		       ? half
		       : NULL;
}

bool naive_names(const struct naive_entry *entry, struct view aircraft)
{
	struct aircraft_id id;

	return view_equal(
		view_text(entry->aircraft), aircraft_id_or_text(&id, aircraft));
}

struct naive_entry naive_moved(
	const struct naive_entry *entry, const struct naive_window *to)
{
	struct naive_entry moved = *entry;
	moved.port = to->port;
	moved.pad = to->pad;
	moved.start = to->start;
	moved.end = to->end;
	return moved;
}

bool naive_same_group(
	const struct naive *naive, size_t port, size_t a, size_t b)
{
	const struct record_pad *pads = naive->genesis->ports[port].pads;

	return view_equal(pads[a].group, pads[b].group);
}

bool naive_start_is_taken(
	const struct naive *naive, const struct naive_window *to)
{
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (at->state != RESERVATION_WAITLISTED &&
			at->port == to->port && at->start == to->start &&
			naive_same_group(naive, to->port, at->pad, to->pad))
			return true;
	}
	return false;
}

bool naive_is_ended(const struct naive_entry *entry)
{
	return entry->presumed && entry->movement == 2;
}

bool naive_is_on_pad(const struct naive_entry *entry)
{
	return entry->state == RESERVATION_OCCUPIED ||
	       entry->state == RESERVATION_OVERSTAY ||
	       (entry->state == RESERVATION_CONTINGENT && entry->on_pad);
}

bool naive_is_doubtful(struct naive *naive, const struct naive_entry *entry)
{
	return entry->airborne && naive_pair(naive, entry) == NULL &&
	       (entry->disputed || naive->now >= entry->end + 3600 * 1000);
}

bool naive_is_open(const struct naive *naive, const struct naive_window *window)
{
	const struct record_pad *pad = &naive->pads[window->port][window->pad];

	for (size_t i = 0; i < NAIVE_CLOSURES; i++) {
		if ((uint64_t)window->start < pad->closures[i].until &&
			(uint64_t)window->end > pad->closures[i].from)
			return false;
	}
	return pad->open != 0;
}

bool naive_is_unusable(
	const struct naive *naive, const struct naive_entry *entry)
{
	const struct record_pad *pad = &naive->pads[entry->port][entry->pad];

	return pad->unusable.size > 0 &&
	       (uint64_t)naive->now < pad->unusable_until;
}

bool naive_is_stopped(
	const struct naive *naive, const struct naive_entry *entry)
{
	return naive->pads[entry->port][entry->pad].stops_count > 0;
}

bool naive_controls(const struct naive *naive,
	const struct naive_context *context, size_t port)
{
	return key_equal(
		&naive->genesis->ports[port].controller, &context->signer->key);
}

/* Count the reservations of a party (NULL: of all) in a window's pad group, or
 * at its whole port. */
static size_t count_at(const struct naive *naive,
	const struct naive_window *window, bool at_port,
	const struct key *party)
{
	size_t count = 0;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		count += at->state != RESERVATION_WAITLISTED &&
			 at->port == window->port &&
			 (party == NULL || key_equal(&at->owner, party)) &&
			 (at_port || naive_same_group(naive, at->port, at->pad,
					     window->pad));
	}
	return count;
}

bool naive_has_room(const struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *to)
{
	bool stays = entry->state != RESERVATION_WAITLISTED &&
		     entry->port == to->port;

	if (stays && naive_same_group(naive, to->port, entry->pad, to->pad))
		return true;
	return count_at(naive, to, false, NULL) < naive->limits->group_max &&
	       (stays || count_at(naive, to, true, NULL) <
				 naive->limits->port_max);
}

static bool takes(const struct naive *naive, const struct naive_window *window,
	bool at_port, const struct key *party)
{
	size_t max =
		at_port ? naive->limits->port_max : naive->limits->group_max;
	size_t free = max - count_at(naive, window, at_port, NULL);

	return free > max / 8 ||
	       free > max / 32 + count_at(naive, window, at_port, party);
}

bool naive_group_takes(const struct naive *naive,
	const struct naive_window *window, const struct key *party)
{
	return takes(naive, window, false, party);
}

bool naive_port_takes(const struct naive *naive,
	const struct naive_window *window, const struct key *party)
{
	return takes(naive, window, true, party);
}

uint64_t naive_hours(time_ms start, time_ms end)
{
	uint64_t hours = 0;

	for (; start < end; start += 3600 * 1000)
		hours++;
	return hours;
}

uint64_t naive_used(const struct naive *naive, const struct key *party)
{
	uint64_t hours = 0;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (key_equal(&at->owner, party))
			hours += naive_hours(at->start, at->end);
	}
	return hours;
}

bool naive_may_last(
	struct naive *naive, const struct naive_entry *entry, time_ms length)
{
	uint64_t now = naive_hours(entry->start, entry->end);
	uint64_t then = naive_hours(0, length);
	uint64_t others = naive_used(naive, &entry->owner) - now;

	return then <= now ||
	       others + then <= naive_party(naive, &entry->owner)->quota;
}

void naive_set(struct naive_entry *entry, enum reservation_state state)
{
	entry->state = state;
	entry->until = 0;
	entry->version++;
}

uint64_t naive_limit_nonce(const struct naive *naive,
	const struct naive_entry *entry, uint64_t nonce)
{
	uint64_t limit = (uint64_t)naive->now + 300000;

	if (limit < entry->nonce + 100)
		limit = entry->nonce + 100;
	return naive->protocol.version < 2 || nonce <= limit ? nonce : limit;
}
