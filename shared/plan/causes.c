/* plan/causes.c -- find the notes that have one cause.
 *
 * A closed port or a busy aircraft gives a note for each flight. A program gets
 * all of them, and a person reads one.
 */
#include "plan/internal.h"

/* False if a note needs its own remedy, like another company's slot, a skipped
 * day, or a mistake in one row of a file. */
static bool can_repeat(const struct plan_note *note, enum plan_action action)
{
	enum plan_note_kind kind = note->kind;

	if (note->level == PLAN_SKIPPED)
		return false;
	if (kind == NOTE_BUSY || kind == NOTE_ELSEWHERE ||
		kind == NOTE_NEXT_ELSEWHERE)
		return note->level == PLAN_OBSTACLE && action != PLAN_IMPORT;
	return note->closed_until != 0 || kind == NOTE_CLOSED ||
	       kind == NOTE_RULE || kind == NOTE_PAST || kind == NOTE_HORIZON ||
	       kind == NOTE_TOO_FAR || kind == NOTE_NO_ROOM ||
	       kind == NOTE_NO_DETAILS || kind == NOTE_UNKNOWN_PAD;
}

static bool has_same_cause(const struct plan_note *a, const struct plan_note *b)
{
	return a->kind == b->kind && a->level == b->level &&
	       a->closed_until == b->closed_until &&
	       strcmp(a->other.aircraft, b->other.aircraft) == 0 &&
	       strcmp(a->detail, b->detail) == 0 &&
	       (a->kind == NOTE_BUSY ||
		       strcmp(a->other.port, b->other.port) == 0) &&
	       (a->closed_until == 0 ||
		       strcmp(a->other.pad, b->other.pad) == 0);
}

/* Let a note stand for those with its cause, or for all others. */
static void merge(struct plan *plan, struct plan_note *first, bool takes_all)
{
	bool is_counted[PLAN_FLIGHTS_MAX] = {0};

	for (size_t i = 0; i < plan->note_count; i++) {
		struct plan_note *note = &plan->notes[i];

		if (!takes_all && !has_same_cause(first, note))
			continue;
		note->is_repeated = note != first;
		/* NOTE_LATER stands for a trip, and not for one flight. */
		if (note->flight != PLAN_NO_FLIGHT &&
			note->kind != NOTE_LATER &&
			note->level == first->level) {
			first->flight_count += !is_counted[note->flight];
			is_counted[note->flight] = true;
		}
	}
}

void causes_merge(struct plan *plan, const struct plan_request *request)
{
	/* A busy aircraft's two days are mixed, so its stops fail as well. */
	for (size_t i = 0;
		request->action == PLAN_REASSIGN && i < plan->note_count; i++) {
		if (plan->notes[i].kind == NOTE_BUSY) {
			merge(plan, &plan->notes[i], true);
			return;
		}
	}

	for (size_t i = 0; i < plan->note_count; i++) {
		struct plan_note *note = &plan->notes[i];

		if (!note->is_repeated && can_repeat(note, request->action))
			merge(plan, note, false);
	}
}
