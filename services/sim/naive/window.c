/* sim/naive/window.c -- the naive contract (naive.h): collisions of
 * windows, and changes of reservations that free a window for others.
 */
#include <string.h>

#include "base/check.h"
#include "naive.h"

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

	for (size_t i = 0; i < 4; i++) {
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

enum refusal naive_window_check(
	const struct naive *naive, const struct naive_window *window)
{
	const struct record_port *port = &naive->genesis->ports[window->port];
	time_ms day = 24 * 3600 * 1000;

	if (!naive_is_open(naive, window))
		return REFUSAL_PAD_CLOSED;
	if (window->start < naive->now + (time_ms)port->lead)
		return REFUSAL_PAST;
	if (window->end < window->start + 1000 ||
		window->end - window->start > day)
		return REFUSAL_BAD_WINDOW;
	return window->end > naive->now + 30 * day ? REFUSAL_HORIZON
						   : REFUSAL_GRANTED;
}

bool naive_controls(const struct naive *naive,
	const struct naive_context *context, size_t port)
{
	return key_equal(
		&naive->genesis->ports[port].controller, &context->tx->wallet);
}

static bool windows_collide(const struct naive *naive,
	const struct naive_window *a, const struct naive_window *b)
{
	const struct record_port *port = &naive->genesis->ports[a->port];
	time_ms gap = (time_ms)port->before + (time_ms)port->after;

	return a->port == b->port && a->start < b->end + gap &&
	       b->start < a->end + gap &&
	       naive_same_group(naive, a->port, a->pad, b->pad);
}

bool naive_collides(const struct naive *naive,
	const struct naive_window *window, const struct naive_entry *entry)
{
	struct naive_window own = {
		entry->port, entry->pad, entry->start, entry->end};

	return entry->state != RESERVATION_WAITLISTED &&
	       windows_collide(naive, window, &own);
}

struct naive_entry *naive_conflict(struct naive *naive,
	const struct naive_window *window, const struct naive_entry *without)
{
	struct naive_entry *first = NULL;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (at != without && naive_collides(naive, window, at) &&
			(first == NULL || at->start < first->start))
			first = at;
	}
	return first;
}

bool naive_partner_is_busy(struct naive *naive, const char *aircraft,
	const struct key *owner, const struct naive_window *window,
	const struct naive_entry *half)
{
	time_ms start = window->start, end = window->end;

	if (half != NULL && half->start < start)
		start = half->start;
	if (half != NULL && half->end > end)
		end = half->end;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];
		const struct naive_entry *other = naive_pair(naive, at);

		if (other == NULL)
			other = at;
		if (at->state != RESERVATION_WAITLISTED &&
			strcmp(at->aircraft, aircraft) == 0 &&
			naive_share(naive, aircraft, &at->owner, owner) &&
			(start < at->end || start < other->end) &&
			(at->airborne || at->start < end || other->start < end))
			return true;
	}
	return false;
}

bool naive_busy(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *window, const struct id *pair)
{
	const char *aircraft = entry->aircraft;
	const struct key *owner = &entry->owner;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (aircraft[0] != '\0' &&
			(entry->version == 0 ||
				!id_equal(&at->id, &entry->id)) &&
			key_equal(&at->owner, owner) &&
			at->state != RESERVATION_WAITLISTED &&
			!(pair != NULL && id_equal(&at->id, pair)) &&
			strcmp(at->aircraft, aircraft) == 0 &&
			at->start < window->end && window->start < at->end)
			return true;
	}

	struct naive_entry moved = naive_moved(entry, window);
	const struct naive_entry *half = pair != NULL
						 ? naive_find(naive, pair)
						 : naive_pair(naive, entry);
	return !entry->airborne &&
	       (half != NULL || !naive_needs_landing(naive, &moved)) &&
	       naive_partner_is_busy(naive, aircraft, owner, window, half);
}

bool naive_group_full(
	const struct naive *naive, const struct naive_window *window)
{
	size_t count = 0;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		count +=
			at->state != RESERVATION_WAITLISTED &&
			at->port == window->port &&
			naive_same_group(naive, at->port, at->pad, window->pad);
	}
	return count >= naive->limits->group_max;
}

/* ---- quotas ---- */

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

/* ---- changes of reservations ---- */

void naive_end(struct naive *naive, struct naive_entry *entry)
{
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

void naive_end_flight(struct naive *naive, struct naive_entry *entry)
{
	struct naive_entry ended = *entry;

	naive_end(naive, entry);
	struct naive_entry *half = naive_pair(naive, &ended);
	if (half != NULL)
		naive_end(naive, half);
}

void naive_set(struct naive_entry *entry, enum reservation_state state)
{
	entry->state = state;
	entry->until = 0;
	entry->version++;
}

void naive_move(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *to, enum reservation_state state)
{
	time_ms hold = (time_ms)naive->genesis->ports[to->port].hold;

	if (entry->state != RESERVATION_WAITLISTED)
		naive_pad_freed(naive, entry->port, entry->pad);
	if (entry->state != state || state != RESERVATION_HELD)
		entry->until =
			state == RESERVATION_HELD ? naive->now + hold : 0;
	if (state == RESERVATION_HELD && entry->until > to->end)
		entry->until = to->end;
	entry->spared = false;
	entry->port = to->port;
	entry->pad = to->pad;
	entry->start = to->start;
	entry->end = to->end;
	entry->asked = 0;
	entry->state = state;
	entry->version++;
}

bool naive_can_move(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *to, const struct naive_window *taken)
{
	bool stays = entry->port == to->port &&
		     naive_same_group(naive, to->port, entry->pad, to->pad);

	return to->end > naive->now && naive_is_open(naive, to) &&
	       (taken == NULL || !windows_collide(naive, to, taken)) &&
	       (stays || !naive_group_full(naive, to)) &&
	       naive_conflict(naive, to, entry) == NULL &&
	       !naive_busy(naive, entry, to, naive_may_overlap(naive, entry));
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

static bool is_on_ground(const struct naive_entry *entry)
{
	return (entry->state == RESERVATION_HELD ||
		       entry->state == RESERVATION_CONFIRMED) &&
	       !entry->airborne && !entry->unreported;
}

bool naive_can_displace(
	struct naive *naive, const struct naive_entry *entry, uint64_t tier)
{
	const struct naive_entry *half = naive_pair(naive, entry);

	return entry->tier < tier && is_on_ground(entry) &&
	       (half == NULL || is_on_ground(half));
}

bool naive_can_displace_all(
	struct naive *naive, const struct naive_window *window, uint64_t tier)
{
	size_t count = 0;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (!naive_collides(naive, window, at))
			continue;
		if (++count > 8 || !naive_can_displace(naive, at, tier))
			return false;
	}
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
