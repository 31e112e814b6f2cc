/* lab/naive/flight.c -- the naive contract (naive.h): links a take-off with its
 * landing.
 */
#include "flight.h"

#include <string.h>

#include "aircraft.h"
#include "list.h"
#include "units.h"

/* True if `at` is a planned use of the same aircraft by the same operator. */
static bool is_planned_with(
	const struct naive_entry *self, const struct naive_entry *at)
{
	return at != self && self->aircraft[0] != '\0' &&
	       strcmp(at->aircraft, self->aircraft) == 0 &&
	       key_equal(&at->owner, &self->owner) &&
	       (at->state == RESERVATION_HELD ||
		       at->state == RESERVATION_CONFIRMED ||
		       at->state == RESERVATION_CLEARED);
}

static bool is_earlier(const struct naive_entry *a, const struct naive_entry *b)
{
	return a->start < b->start ||
	       (a->start == b->start && memcmp(&a->id, &b->id, ID_SIZE) < 0);
}

/* True if `b` can be the landing of `a`, and is the aircraft's next plan. */
static bool is_next(const struct naive *naive, const struct naive_entry *a,
	const struct naive_entry *b)
{
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (is_planned_with(a, at) && is_earlier(a, at) &&
			is_earlier(at, b))
			return false;
	}
	return is_earlier(a, b) && a->movement != 2 && b->movement != 1 &&
	       b->start - a->end <= DAY;
}

/* The same, if `b` belongs to no other take-off. */
static bool leads_to(const struct naive *naive, const struct naive_entry *a,
	const struct naive_entry *b)
{
	return is_next(naive, a, b) && !b->paired && !b->airborne;
}

size_t naive_next_landing(
	const struct naive *naive, const struct naive_entry *departure)
{
	size_t i = 0;

	while (i < naive->count &&
		!(is_planned_with(departure, &naive->list[i]) &&
			is_next(naive, departure, &naive->list[i])))
		i++;
	return i;
}

struct naive_entry *naive_landing(
	struct naive *naive, const struct naive_entry *departure)
{
	if (naive_pair(naive, departure) != NULL)
		return naive_pair(naive, departure);

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (is_planned_with(departure, at) &&
			leads_to(naive, departure, at))
			return at;
	}
	return NULL;
}

const struct id *naive_may_overlap(
	struct naive *naive, const struct naive_entry *entry)
{
	const struct naive_entry *other = naive_find(naive, &entry->pair);

	if (!entry->paired || other == NULL)
		return NULL;
	if (other->state == RESERVATION_CONTINGENT)
		return &entry->pair;
	return naive_pair(naive, entry) != NULL && !entry->presumed &&
			       !other->presumed
		       ? &entry->pair
		       : NULL;
}

static struct naive_notes *notes_of(struct naive *naive,
	struct naive_notes *all, const struct naive_entry *entry)
{
	return &all[naive_party(naive, &entry->owner) - naive->parties];
}

static void push(struct naive_notes *notes, const char *aircraft, time_ms time)
{
	if (notes->count == 32)
		memmove(notes->list, notes->list + 1,
			--notes->count * sizeof(notes->list[0]));
	memcpy(notes->list[notes->count].aircraft, aircraft,
		strlen(aircraft) + 1);
	notes->list[notes->count++].time = time;
}

static void note(struct naive_notes *notes, const char *aircraft, time_ms time)
{
	if (aircraft[0] != '\0')
		push(notes, aircraft, time);
}

/* Return the notes without those of this aircraft in [from, to]. */
static struct naive_notes without(const struct naive_notes *notes,
	const char *aircraft, time_ms from, time_ms to)
{
	struct naive_notes rest = {0};

	for (size_t i = 0; i < notes->count; i++) {
		const struct naive_note *at = &notes->list[i];

		if (strcmp(at->aircraft, aircraft) != 0 || at->time < from ||
			at->time > to)
			rest.list[rest.count++] = *at;
	}
	return rest;
}

static bool has_note(const struct naive_notes *notes, const char *aircraft,
	time_ms from, time_ms to)
{
	return without(notes, aircraft, from, to).count < notes->count;
}

bool naive_is_expected(
	const struct naive *naive, const struct naive_entry *self)
{
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (at->airborne && key_equal(&at->owner, &self->owner) &&
			strcmp(at->aircraft, self->aircraft) == 0)
			return true;
	}
	return false;
}

void naive_forget_left(struct naive *naive, const struct naive_entry *entry)
{
	struct naive_notes *left = notes_of(naive, naive->left, entry);

	*left = without(left, entry->aircraft, 0, INT64_MAX);
}

bool naive_has_left_since(
	struct naive *naive, const struct naive_entry *entry, time_ms time)
{
	return has_note(notes_of(naive, naive->left, entry), entry->aircraft,
		time + 1, naive->now);
}

void naive_note_left(
	struct naive *naive, const struct naive_entry *departure, time_ms time)
{
	if (naive->protocol.version < 3 || time > naive->now)
		time = naive->now;
	if (time < naive->now - MINUTE)
		time = naive->now - MINUTE;

	if (naive_is_expected(naive, departure) ||
		naive_has_left_since(naive, departure, time))
		return;
	naive_forget_left(naive, departure);
	note(notes_of(naive, naive->left, departure), departure->aircraft,
		time);
}

static bool has_left(struct naive *naive, const char *aircraft,
	const struct key *owner, time_ms time)
{
	const struct naive_entry entry = {.owner = *owner};

	return has_note(notes_of(naive, naive->left, &entry), aircraft,
		time - DAY / 8, INT64_MAX);
}

bool naive_has_just_left(struct naive *naive, const struct naive_entry *entry)
{
	return has_note(notes_of(naive, naive->left, entry), entry->aircraft,
		naive->now - MINUTE, INT64_MAX);
}

bool naive_lacks_landing(struct naive *naive, const struct naive_entry *entry)
{
	return !naive_is_expected(naive, entry) &&
	       has_left(naive, entry->aircraft, &entry->owner, naive->now);
}

bool naive_needs_landing(struct naive *naive, const struct naive_entry *entry)
{
	bool is_unreported = false;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		is_unreported |= at->unreported &&
				 at->state != RESERVATION_CONTINGENT &&
				 key_equal(&at->owner, &entry->owner) &&
				 strcmp(at->aircraft, entry->aircraft) == 0;
	}
	return entry->movement != 1 && entry->start <= naive->now + DAY / 8 &&
	       (has_left(naive, entry->aircraft, &entry->owner, entry->start) ||
		       (is_unreported && !naive_is_expected(naive, entry)));
}

bool naive_may_book(struct naive *naive, const struct naive_entry *entry)
{
	return naive_has_aircraft(naive, entry->aircraft, &entry->owner) ||
	       (entry->movement == 2 && naive_needs_landing(naive, entry));
}

bool naive_is_guessed(struct naive *naive, const struct naive_entry *entry)
{
	if (entry->paired && naive->protocol.version >= 2)
		return false;
	return entry->airborne && has_note(notes_of(naive, naive->left, entry),
					  entry->aircraft, 0, INT64_MAX);
}

void naive_ground(struct naive_entry *entry)
{
	entry->airborne = entry->disputed = entry->delayed = false;
	entry->seen = false;
}

bool naive_is_from_field(
	const struct naive *naive, const struct naive_entry *entry)
{
	return entry->state == RESERVATION_CONFIRMED && !entry->paired &&
	       entry->movement != 1 && entry->start - naive->now <= 30 * MINUTE;
}

bool naive_is_announced(struct naive *naive, const struct naive_entry *entry)
{
	const struct naive_entry *take_off = naive_pair(naive, entry);

	return naive->protocol.version >= 3 &&
	       entry->state == RESERVATION_CONFIRMED && entry->movement == 2 &&
	       entry->nonce > 0 &&
	       (naive_is_from_field(naive, entry) ||
		       naive->now >=
			       (take_off != NULL ? take_off : entry)->start);
}

void naive_end_guesses(struct naive *naive, const struct naive_entry *self)
{
	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (key_equal(&at->owner, &self->owner) &&
			strcmp(at->aircraft, self->aircraft) == 0 &&
			naive_is_guessed(naive, at))
			naive_ground(at);
	}
	naive_forget_left(naive, self);
}

struct naive_entry *naive_next_plan(
	struct naive *naive, const struct naive_entry *self)
{
	struct naive_entry *first = NULL;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (is_planned_with(self, at) && is_earlier(self, at) &&
			(first == NULL || is_earlier(at, first)))
			first = at;
	}
	return first;
}

/* An aircraft that left three hours before at most lands with its first plan.
 */
static void guess(struct naive *naive, struct naive_entry *self)
{
	struct naive_entry *next = naive_next_plan(naive, self);

	for (size_t i = 0; i < naive->count; i++) {
		if (is_planned_with(self, &naive->list[i]) &&
			is_earlier(&naive->list[i], self))
			return;
	}
	if (self->paired ||
		!has_left(naive, self->aircraft, &self->owner, self->start))
		return;

	if (next != NULL)
		naive_ground(next);
	if (self->movement != 1 && !naive_is_expected(naive, self)) {
		self->airborne = true;
		self->seen |= naive->protocol.version >= 3;
		self->asked = 0;
	}
}

void naive_strand(struct naive *naive, const struct naive_entry *landing)
{
	if (landing->state == RESERVATION_WAITLISTED)
		return;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (is_planned_with(landing, at) && !at->paired &&
			leads_to(naive, at, landing))
			at->stranded = true;
	}
	if (landing->movement != 1 && !landing->paired && !landing->airborne &&
		landing->state <= RESERVATION_CONFIRMED)
		note(notes_of(naive, naive->lost, landing), landing->aircraft,
			landing->start);
}

void naive_adopt(struct naive *naive, struct naive_entry *landing)
{
	if (landing->state != RESERVATION_CONFIRMED || landing->airborne)
		return;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (is_planned_with(landing, at) && at->unreported &&
			!at->paired && leads_to(naive, at, landing)) {
			naive_link(at, landing);
			naive_forget_left(naive, landing);
			at->presumed = landing->airborne = true;
			landing->terms.backed |= landing->terms.was_priced;
			landing->asked = 0;
		}
	}
	guess(naive, landing);
}

void naive_guess_again(struct naive *naive, struct naive_entry ended)
{
	ended.start = -1;
	struct naive_entry *first = naive_next_plan(naive, &ended);

	if (first != NULL)
		naive_adopt(naive, first);
}

void naive_strand_new(struct naive *naive, struct naive_entry *made)
{
	struct naive_notes *lost = notes_of(naive, naive->lost, made);
	const struct naive_entry *next = naive_next_plan(naive, made);

	if (!made->paired && made->movement != 2)
		made->stranded = has_note(lost, made->aircraft, made->start + 1,
					 made->end + DAY) &&
				 (next == NULL || has_note(lost, made->aircraft,
							  made->start + 1,
							  next->start - 1));
}

void naive_rebook(struct naive *naive, struct naive_entry *made)
{
	struct naive_notes *lost = notes_of(naive, naive->lost, made);

	if (made->state != RESERVATION_WAITLISTED)
		naive_strand_new(naive, made);
	if (!made->paired && made->movement != 1 &&
		made->state != RESERVATION_WAITLISTED)
		*lost = without(lost, made->aircraft, made->start - DAY,
			made->start + DAY);

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (made->state != RESERVATION_WAITLISTED &&
			is_planned_with(made, at) && !at->paired &&
			leads_to(naive, at, made))
			at->stranded = false;
	}
}

void naive_link(struct naive_entry *a, struct naive_entry *b)
{
	a->paired = b->paired = true;
	a->pair = b->id;
	b->pair = a->id;
}

void naive_withdraw(const struct naive *naive, struct naive_entry *entry)
{
	naive_set(entry, entry->emergency ? RESERVATION_CONTINGENT
					  : RESERVATION_CONFIRMED);
	if (entry->movement == 1 || naive->protocol.version >= 3)
		entry->until = naive->now;
	if (entry->movement != 1 && naive->protocol.version >= 3)
		entry->airborne = true;
}

static bool has_good_pad(struct naive *naive, const struct naive_entry *entry)
{
	const struct record_party *controller = naive_party(
		naive, &naive->genesis->ports[entry->port].controller);
	struct naive_window now = {
		entry->port, entry->pad, naive->now, naive->now + 1};

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (at->port == now.port && at->pad == now.pad &&
			naive_is_on_pad(at))
			return false;
	}
	return controller != NULL && controller->up &&
	       !naive->pads[now.port][now.pad].blocked &&
	       !naive->standing[now.port][now.pad].by_person &&
	       !naive_is_stopped(naive, entry) &&
	       !naive_is_unusable(naive, entry) && naive_is_open(naive, &now);
}

bool naive_try_move(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *to, size_t most)
{
	struct naive_notes *moved = notes_of(naive, naive->moved, entry);
	struct naive_notes others = without(
		moved, entry->aircraft, naive->now - 2 * MINUTE + 1, INT64_MAX);

	if (naive->protocol.version < 3 || !has_good_pad(naive, entry) ||
		(to->port == entry->port &&
			naive_same_group(naive, to->port, to->pad, entry->pad)))
		return true;
	if (moved->count - others.count >= most)
		return false;
	push(moved, entry->aircraft, naive->now);
	return true;
}
