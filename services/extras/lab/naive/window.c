/* lab/naive/window.c -- the naive contract (naive.h): whether a window is free,
 * and whom a higher tier may displace.
 */
#include "window.h"

#include <string.h>

#include "aircraft.h"
#include "flight.h"
#include "list.h"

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

static bool gives_way(
	const struct naive_entry *at, const struct naive_entry *entry)
{
	return entry->airborne && at->emergency && !at->seen && !at->on_pad;
}

bool naive_is_free_for(const struct naive *naive,
	const struct naive_entry *entry, const struct naive_window *window)
{
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (at != entry && naive_collides(naive, window, at) &&
			(!gives_way(at, entry) || at->start == window->start))
			return false;
	}
	return true;
}

void naive_skip_starts(const struct naive *naive,
	const struct naive_entry *entry, struct naive_window *window)
{
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (at != entry && gives_way(at, entry) &&
			at->start == window->start &&
			at->port == window->port &&
			naive_same_group(
				naive, at->port, at->pad, window->pad)) {
			window->start++;
			naive_skip_starts(naive, entry, window);
			return;
		}
	}
}

bool naive_leaves_first(const struct naive *naive,
	const struct naive_entry *entry, const struct naive_window *window)
{
	bool is_credible = window->end - naive->now <= 30 * 60 * 1000;
	size_t count = 0;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		is_credible |= naive_is_on_pad(at) &&
			       at->port == window->port &&
			       at->pad == window->pad &&
			       key_equal(&at->owner, &entry->owner);
		if (at == entry || !naive_collides(naive, window, at))
			continue;
		if (!(at->airborne || (!at->paired && at->movement == 2 &&
					      at->asked != 0)) ||
			at->pad != window->pad ||
			at->state == RESERVATION_CLEARED ||
			(at->start > naive->now && at->asked == 0) ||
			at->start == window->start)
			return false;
		count++;
	}
	return naive->protocol.version >= 3 && entry->movement == 1 &&
	       is_credible && count >= 1 && count <= 8;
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

static bool is_vacated(const struct naive_entry *entry)
{
	return entry->unidentified && !naive_is_on_pad(entry);
}

bool naive_in_other_leg(struct naive *naive, const struct naive_entry *entry)
{
	const struct naive_entry *half =
		entry->paired ? naive_find(naive, &entry->pair) : NULL;
	struct naive_window all = naive->other_half;

	if (all.end == 0 && half != NULL && half->state <= RESERVATION_CLEARED)
		all = (struct naive_window){0, 0, half->start, half->end};

	bool is_flight = all.end != 0;
	if (naive->protocol.version < 2 || entry->aircraft[0] == '\0' ||
		(!is_flight && naive_needs_landing(naive, entry)))
		return false;
	if (!is_flight || entry->start < all.start)
		all.start = entry->start;
	if (entry->end > all.end)
		all.end = entry->end;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];
		bool flies = at->airborne && !at->disputed;

		if (at == half || at->state == RESERVATION_WAITLISTED ||
			(entry->version != 0 &&
				id_equal(&at->id, &entry->id)) ||
			!key_equal(&at->owner, &entry->owner) ||
			strcmp(at->aircraft, entry->aircraft) != 0 ||
			at->end <= all.start || is_vacated(at) ||
			(is_flight && !flies &&
				at->state > RESERVATION_CLEARED))
			continue;

		const struct naive_entry *up = naive_pair(naive, at);
		if (up == NULL || at->movement != 2 || at->airborne)
			up = at;
		if (up->start < all.end || (is_flight && flies && at->paired))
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
			!is_vacated(at) &&
			!(pair != NULL && id_equal(&at->id, pair)) &&
			strcmp(at->aircraft, aircraft) == 0 &&
			at->start < window->end && window->start < at->end)
			return true;
	}

	struct naive_entry moved = naive_moved(entry, window);
	const struct naive_entry *half = pair != NULL
						 ? naive_find(naive, pair)
						 : naive_pair(naive, entry);
	const struct naive_entry *old = naive_find(naive, &entry->id);
	bool is_same_time = entry->version != 0 && old != NULL &&
			    old->aircraft[0] != '\0' &&
			    old->state != RESERVATION_WAITLISTED &&
			    old->start == window->start &&
			    old->end == window->end;

	if (!entry->airborne && !is_same_time &&
		naive_in_other_leg(naive, &moved))
		return true;
	return !entry->airborne &&
	       (half != NULL || !naive_needs_landing(naive, &moved)) &&
	       naive_partner_is_busy(naive, aircraft, owner, window, half);
}

/* ---- changes of reservations ---- */

bool naive_can_move(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *to, const struct naive_window *taken)
{
	return to->end > naive->now && naive_is_open(naive, to) &&
	       (taken == NULL || !windows_collide(naive, to, taken)) &&
	       naive_has_room(naive, entry, to) &&
	       naive_is_free_for(naive, entry, to) &&
	       !naive_busy(naive, entry, to, naive_may_overlap(naive, entry));
}

static bool is_on_ground(
	const struct naive *naive, const struct naive_entry *entry)
{
	if (naive->protocol.version >= 3 && entry->movement == 2 &&
		((entry->state == RESERVATION_CONFIRMED && entry->until != 0) ||
			(entry->asked != 0 && entry->start <= naive->now)))
		return false;
	return (entry->state == RESERVATION_HELD ||
		       entry->state == RESERVATION_CONFIRMED) &&
	       !entry->airborne && !entry->unreported;
}

bool naive_can_displace(
	struct naive *naive, const struct naive_entry *entry, uint64_t tier)
{
	const struct naive_entry *half = naive_pair(naive, entry);

	return entry->tier < tier && is_on_ground(naive, entry) &&
	       (half == NULL || is_on_ground(naive, half));
}

bool naive_can_shorten(struct naive *naive, const struct naive_entry *entry,
	uint64_t tier, time_ms end)
{
	const struct naive_entry *half = naive_pair(naive, entry);

	return naive->protocol.version >= 3 && entry->tier < tier &&
	       (entry->state == RESERVATION_CONFIRMED ||
		       entry->state == RESERVATION_CLEARED) &&
	       !entry->seen && !entry->unreported &&
	       (half == NULL || !half->unreported) &&
	       end - naive->now >= 3600 * 1000 &&
	       end - entry->start >= 15 * 60 * 1000;
}

time_ms naive_end_before(
	const struct naive *naive, const struct naive_window *window)
{
	const struct record_port *port = &naive->genesis->ports[window->port];

	return window->start - (time_ms)(port->before + port->after);
}

bool naive_is_in_way(const struct naive *naive,
	const struct naive_window *window, uint64_t tier,
	const struct naive_entry *at)
{
	return naive_collides(naive, window, at) &&
	       !(at->emergency && !at->seen && !at->on_pad && at->tier < tier &&
		       at->start != window->start);
}

bool naive_can_displace_all(
	struct naive *naive, const struct naive_window *window, uint64_t tier)
{
	size_t count = 0;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (!naive_is_in_way(naive, window, tier, at))
			continue;
		if (++count > 8 ||
			!(naive_can_displace(naive, at, tier) ||
				naive_can_shorten(naive, at, tier,
					naive_end_before(naive, window))))
			return false;
	}
	return true;
}
