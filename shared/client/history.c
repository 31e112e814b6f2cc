/* client/history.c -- see history.h. */
#include "history.h"

#include <string.h>

bool history_begin_page(struct history_cursor *cursor, unsigned evaluator)
{
	if (evaluator != cursor->evaluator && cursor->after != 0) {
		cursor->after = 0;
		cursor->repeated = cursor->count;
		return false;
	}
	cursor->evaluator = evaluator;
	return true;
}

/* True if the evaluator lacks that block, or any block if `height` is 0. */
static bool is_in_gap(const struct perch_history *page, uint64_t height)
{
	for (size_t i = 0; i < page->gaps_count; i++) {
		const struct perch_gap *gap = &page->gaps[i];

		if (!gap->is_restore &&
			(height == 0 ||
				(gap->first <= height && height <= gap->last)))
			return true;
	}
	return false;
}

int64_t history_restored_at(const struct perch_history *page)
{
	int64_t last = 0;

	for (size_t i = 0; i < page->gaps_count; i++) {
		if (page->gaps[i].is_restore)
			last = page->gaps[i].until;
	}
	return last;
}

void history_rewind(struct history_cursor *cursor)
{
	if (cursor->height != 0)
		*cursor = (struct history_cursor){.old_height = cursor->height};
}

bool history_is_gone(
	const struct history_cursor *cursor, const struct perch_history *page)
{
	return cursor->height == 0 && !is_in_gap(page, cursor->old_height);
}

bool history_advance(
	struct history_cursor *cursor, const struct perch_transition *to)
{
	cursor->after = to->sequence;
	if (to->height < cursor->height)
		return false;
	if (to->height > cursor->height) {
		cursor->height = to->height;
		cursor->time = to->time;
		cursor->count = cursor->repeated = 0;
	}

	if (cursor->repeated > 0) {
		cursor->repeated--;
		return false;
	}
	cursor->count++;
	return true;
}

bool history_same_id(const struct perch_id *a, const struct perch_id *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

bool history_same_pad(
	const struct perch_reservation *a, const struct perch_reservation *b)
{
	return strcmp(a->port, b->port) == 0 && strcmp(a->pad, b->pad) == 0;
}

const struct perch_reservation *history_find_live(
	const struct perch_timetable *timetable, const struct perch_id *id)
{
	for (size_t i = 0; i < timetable->reservations_count; i++) {
		if (history_same_id(&timetable->reservations[i].id, id))
			return &timetable->reservations[i];
	}
	return NULL;
}

bool reservation_has_landed(const struct perch_reservation *reservation)
{
	return landing_is_on_pad(reservation) ||
	       (reservation->flags & PERCH_UNIDENTIFIED) != 0;
}

bool landing_can_be_recalled(
	const struct perch_reservation *landing, int64_t now)
{
	enum { RECALL_MS = 15 * 60000 }; /* contract/booking/recall.h */

	return (landing->flags & PERCH_UNIDENTIFIED) != 0 &&
	       landing->state < PERCH_RELEASED &&
	       (!landing_is_on_pad(landing) || now < landing->end + RECALL_MS);
}

bool history_view_for(
	struct perch_transition *change, const char *aircraft, uint64_t since)
{
	struct perch_reservation *r = &change->reservation;

	change->cause = perch_op_newest(change->cause);
	if (r->aircraft[0] == '\0' || strcmp(r->aircraft, aircraft) == 0)
		return true;

	change->to = r->state = PERCH_CANCELLED;
	return change->cause == PERCH_OP_REASSIGN && r->version >= since;
}
