/* web/planning/past.c -- see past.h. */
#include "past.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

enum {
	LISTS_MAX = 2 * PLAN_FLIGHTS_MAX,
	BYTES_MAX = 8 << 20, /* about 16,000 changes or lines */
	SILENCE_MS = 3000,
	TOTAL_MS = 8000,
	AGAIN_MS = 50, /* pause for an evaluator that is behind */
	LOG_PLACE_SIZE = 32,
};

void past_clear(struct plan_past *past)
{
	for (size_t i = 0; i < past->count; i++) {
		free(past->lists[i].changes);
		free(past->lists[i].lines);
	}
	free(past->lists);
	*past = (struct plan_past){0};
}

/* Return the array with `more` items after its `count`. */
static void *append(struct plan_past *past, void *array, size_t count,
	const void *items, size_t more, size_t size)
{
	if (more == 0)
		return array;

	uint8_t *grown = realloc(array, (count + more) * size);
	CHECK(grown != NULL);
	memcpy(grown + count * size, items, more * size);
	past->bytes_used += more * size;
	past->is_full |= past->bytes_used > BYTES_MAX;
	return grown;
}

/* ---- wanted lists ---- */

static bool covers(const struct plan_need *had, const struct plan_need *need)
{
	if (had->kind != need->kind)
		return false;
	if (need->kind == PLAN_NEED_HISTORY)
		return memcmp(&had->id, &need->id, sizeof(need->id)) == 0;
	return strcmp(had->name, need->name) == 0 &&
	       had->period.from <= need->period.from &&
	       had->period.until >= need->period.until;
}

const struct past_list *past_find(struct plan_past *past,
	const struct plan_need *need, uint64_t changed, uint64_t height)
{
	for (size_t i = 0; i < past->count; i++) {
		const struct past_list *list = &past->lists[i];

		if (covers(&list->need, need) && list->height >= changed)
			return list->status == PAST_WHOLE ? list : NULL;
	}
	if (past->has_given_up)
		return NULL;

	struct past_list wanted = {.need = *need, .height = height};
	past->is_full |= past->count == LISTS_MAX;
	if (!past->is_full)
		past->lists = append(past, past->lists, past->count++, &wanted,
			1, sizeof(wanted));
	return NULL;
}

bool past_is_pending(const struct plan_past *past)
{
	if (past->has_given_up || past->is_full)
		return false;
	for (size_t i = past->count; i > 0; i--) {
		if (past->lists[i - 1].status == PAST_WANTED)
			return true;
	}
	return false;
}

/* ---- queries ---- */

static enum perch_err ask(const struct plan_past *past,
	const struct past_list *list, struct perch *client, uint64_t *request)
{
	const struct plan_need *need = &list->need;
	bool is_fleet = need->name[0] == '\0';

	if (need->kind == PLAN_NEED_HISTORY)
		return perch_history(client, &need->id, NULL, NULL,
			list->count == 0
				? 0
				: list->changes[list->count - 1].sequence,
			request);
	return perch_ask_flight_log(client, is_fleet ? &past->company : NULL,
		is_fleet ? NULL : need->name, NULL, need->period.from,
		need->period.until, listing_next(&list->place), request);
}

size_t past_ask(struct plan_past *past, struct perch *client, time_ms now)
{
	/* Only the evaluator's delay is silence, not the wait for a turn. */
	if (past->again_at == 0)
		past->progress_at = now;
	if (past->began == 0)
		past->began = now;
	past->again_at = 0;

	CHECK(past->open_count == 0);
	for (size_t i = 0; i < past->count && past->open_count < PAST_BATCH_MAX;
		i++) {
		struct past_query query = {.list = i};
		struct past_list *list = &past->lists[i];

		if (list->status != PAST_WANTED)
			continue;
		if (ask(past, list, client, &query.request) == PERCH_OK)
			past->open[past->open_count++] = query;
		else
			list->status = PAST_MISSING;
	}
	return past->open_count;
}

/* ---- answers ---- */

static void take_history(struct plan_past *past, struct past_list *list,
	const struct perch_history *part, unsigned evaluator)
{
	if (list->count > 0 && list->evaluator != evaluator) {
		list->count = 0;
		return;
	}

	list->evaluator = evaluator;
	list->changes =
		append(past, list->changes, list->count, part->transitions,
			part->transitions_count, sizeof(*list->changes));
	list->count += part->transitions_count;
	if (!part->more)
		list->status = PAST_WHOLE;

	/* A gap since the booking can hide a change. */
	if (list->count > 0 && part->gaps_count > 0 &&
		!part->gaps[part->gaps_count - 1].is_restore &&
		part->gaps[part->gaps_count - 1].last >=
			list->changes[0].reservation.height)
		list->status = PAST_MISSING;
}

static void take_log(struct plan_past *past, struct past_list *list,
	const struct perch_flight_log *part)
{
	list->lines = append(past, list->lines, list->count, part->flights,
		part->flights_count, sizeof(*list->lines));
	list->count += part->flights_count;
	if (!listing_advance(&list->place, part->next, LOG_PLACE_SIZE))
		list->status = part->next.size == 0 ? PAST_WHOLE : PAST_MISSING;
}

static void take_answer(struct plan_past *past, struct past_list *list,
	const struct perch_event *event, time_ms now)
{
	bool is_log = list->need.kind == PLAN_NEED_LOG;

	if (event->type !=
		(is_log ? PERCH_EVENT_FLIGHT_LOG : PERCH_EVENT_HISTORY)) {
		past->has_given_up = true;
		return;
	}
	if ((is_log ? event->flight_log->as_of : event->history->as_of).height <
		list->height) {
		past->again_at = now + AGAIN_MS;
		return;
	}

	past->progress_at = now;
	if (is_log)
		take_log(past, list, event->flight_log);
	else
		take_history(past, list, event->history, event->evaluator);
}

bool past_take(
	struct plan_past *past, const struct perch_event *event, time_ms now)
{
	for (size_t i = 0; i < past->open_count; i++) {
		struct past_query query = past->open[i];

		if (query.request == event->request) {
			past->open[i] = past->open[--past->open_count];
			take_answer(past, &past->lists[query.list], event, now);
			return true;
		}
	}
	return false;
}

/* Queries that time out here stay open in libperch, so that it fails over to
 * another evaluator for the next request. */
bool past_poll(struct plan_past *past, time_ms now)
{
	if (now > past->progress_at + SILENCE_MS ||
		now > past->began + TOTAL_MS)
		past->has_given_up = true;
	return past->has_given_up ||
	       (past->open_count == 0 && now >= past->again_at);
}
