/* plan/select.c -- find the flights that a request selects. */
#include "plan/internal.h"

bool select_is_explicit(const struct plan_request *request)
{
	return request->action == PLAN_AMEND ||
	       (request->scope == PLAN_FLIGHT && !request->is_series);
}

static void pick(struct halves *list, struct half *first)
{
	if (!first->is_marked)
		halves_add(list, first);
	first->is_marked = true;
}

static bool is_cancelled(const struct half *half)
{
	return half->row->record.state == PERCH_CANCELLED &&
	       (half->pair == NULL ||
		       half->pair->row->record.state == PERCH_CANCELLED);
}

/* True for the first half of a flight that a wider selection can include. A
 * lost flight brings no cancelled one back. */
static bool is_candidate(const struct plan_draft *draft, struct half *half,
	const struct half *named)
{
	return half == half_first(half) && half->aircraft[0] != '\0' &&
	       half->row->record.state != PERCH_WAITLISTED &&
	       half_is_dropped(half) ==
		       (draft->request->action == PLAN_REBOOK) &&
	       (!is_cancelled(half) || is_cancelled(named));
}

static int by_aircraft(const void *a, const void *b)
{
	int order = strcmp((*(struct half *const *)a)->aircraft,
		(*(struct half *const *)b)->aircraft);

	return order != 0 ? order : halves_by_start(a, b);
}

/* A working day goes on after midnight, until the aircraft's next long stop. */
static void add_rest_of_day(struct plan_draft *draft, struct halves *list,
	const struct half *named, const char *aircraft)
{
	time_ms from = named->old.start, landed = from;
	time_ms midnight = local_day(&named->port->clock, from).until;
	struct halves later = {0};

	for (size_t i = 0; i < draft->facts->row_count && draft_spend(draft, 2);
		i++) {
		struct half *half = &draft->halves[i];

		if (half->old.start >= from &&
			half->old.start <
				latest_of(midnight, from + LOCAL_DAY_MS) &&
			is_candidate(draft, half, named) &&
			(draft->request->scope == PLAN_FLEET ||
				strcmp(half->aircraft, aircraft) == 0))
			halves_add(&later, half);
	}
	halves_sort(&later, by_aircraft);

	for (size_t i = 0; i < later.count && draft_spend(draft, 30); i++) {
		struct half *half = later.items[i];

		if (i > 0 && strcmp(half->aircraft,
				     later.items[i - 1]->aircraft) != 0)
			landed = from;
		if (port_is_night(named->port, landed, half->old.start))
			continue;
		pick(list, half);
		landed = (half->pair != NULL ? half->pair : half)->old.start;
	}
	free(later.items);
}

/* ---- the other side of a swap ---- */

/* Return when a flight is over, without its turnaround. */
static time_ms end_of_flight(const struct half *first)
{
	const struct half *last = first->pair != NULL ? first->pair : first;

	return last->old.start + first->old.end - first->old.start;
}

/* Add the flights that the request's aircraft has in the time of the listed
 * ones. That time begins with the first flight that can still change. */
static void add_other_side(struct plan_draft *draft, struct halves *list)
{
	const struct plan_request *request = draft->request;
	const struct half *first = NULL;

	for (size_t i = 0; i < list->count && first == NULL; i++) {
		if (half_can_change(list->items[i]))
			first = list->items[i];
	}
	if (first == NULL || first->aircraft[0] == '\0' ||
		strcmp(first->aircraft, request->aircraft) == 0)
		return;
	if (request->is_series)
		(void)need_flights(draft, PLAN_NEED_LOG, request->aircraft,
			first->old.start);
	if (!need_flights(draft, PLAN_NEED_FLIGHTS, request->aircraft,
		    first->old.start))
		return;

	draft->giver = first->aircraft;
	for (size_t i = 0; i < draft->facts->row_count && draft_spend(draft, 2);
		i++) {
		struct half *half = &draft->halves[i];

		if (strcmp(half->aircraft, request->aircraft) == 0 &&
			is_candidate(draft, half, first) &&
			half->old.start < end_of_flight(first) &&
			first->old.start < end_of_flight(half))
			pick(list, half);
	}
	if (request->scope == PLAN_DAY)
		add_rest_of_day(draft, list, first, request->aircraft);
}

/* ---- series ---- */

/* Return the flight of one date that repeats another, or NULL. Either can have
 * been delayed, so their times at the copy's booking count first. */
static struct half *find_copy(struct plan_draft *draft,
	const struct halves *date, const struct half *model)
{
	const struct known_port *port = model->port;
	time_ms booked = port_time_of_day(port, past_first_start(draft, model));
	time_ms present = port_time_of_day(port, model->old.start);
	struct half *second_best = NULL;

	/* Most copies have one of these times, which saves the other histories.
	 */
	for (size_t i = 0; i < 2 * date->count && draft_spend(draft, 20); i++) {
		struct half *half = date->items[i % date->count];
		time_ms time = port_time_of_day(port, half->old.start);

		if ((time == booked || time == present) != (i < date->count))
			continue;

		time_ms first =
			port_time_of_day(port, past_first_start(draft, half));
		time_ms then =
			past_start_at(draft, model, half->row->record.height);
		if (first == port_time_of_day(port, then))
			return half;
		if (second_best == NULL &&
			(first == booked || first == present ||
				time == present))
			second_best = half;
	}
	return second_best;
}

/* Count to the nearest day, because a delay can cross midnight. */
static int64_t days_after(const struct half *half, const struct half *model)
{
	return (half->old.start - model->old.start + LOCAL_DAY_MS / 2) /
	       LOCAL_DAY_MS;
}

static void add_series(
	struct plan_draft *draft, struct halves *list, const struct half *model)
{
	struct halves later = {0};

	if (!need_record(draft, model))
		return;

	struct halves all = index_of_aircraft(draft, model->aircraft);
	for (size_t i = 0; i < all.count; i++) {
		struct half *half = all.items[i];

		if (days_after(half, model) > 0 &&
			past_is_same_route(half, model) &&
			is_candidate(draft, half, model))
			halves_add(&later, half);
	}
	halves_sort(&later, halves_by_start);

	for (size_t i = 0, end = 0; i < later.count; i = end) {
		while (end < later.count &&
			days_after(later.items[end], model) ==
				days_after(later.items[i], model))
			end++;

		struct half *copy = find_copy(draft,
			&(struct halves){later.items + i, end - i}, model);
		if (copy != NULL)
			pick(list, copy);
	}
	free(later.items);
}

/* ---- the selection ---- */

/* A working day, its last flight and that flight's windows take less than this.
 */
#define FLEET_DAY_MS (4 * LOCAL_DAY_MS)

/* True if the facts have the flights among which the request selects. */
static bool need_selection(struct plan_draft *draft, const struct half *named)
{
	const struct plan_request *request = draft->request;
	bool is_fleet = request->scope == PLAN_FLEET;
	const char *aircraft = is_fleet ? "" : named->aircraft;
	time_ms from = named->old.start;

	if (!is_fleet && aircraft[0] == '\0')
		return true;
	if (request->action == PLAN_REPEAT || request->action == PLAN_REBOOK ||
		request->is_series)
		(void)need_flights(draft, PLAN_NEED_LOG, aircraft, from);
	else if (is_fleet && request->selected_count == 1 &&
		 (request->action == PLAN_DELAY ||
			 request->action == PLAN_CANCEL))
		return need_fleet(draft, from,
			latest_of(from, draft->now) + FLEET_DAY_MS);
	return need_flights(draft, PLAN_NEED_FLIGHTS, aircraft, from);
}

/* Return the half with which a named flight begins, or NULL. */
static struct half *find_named(
	struct plan_draft *draft, const struct plan_selected *selected)
{
	const struct plan_request *request = draft->request;
	struct half *half = need_half(draft, &selected->id);

	if (half == NULL && selected->start == 0)
		draft_note(draft, PLAN_OBSTACLE, NOTE_UNKNOWN_RESERVATION, NULL,
			NULL)
			->subject.id = selected->id;
	if (half == NULL)
		return NULL;

	if (!need_selection(draft, half))
		return NULL;
	if (half->row->record.has_pair)
		(void)need_half(draft, &half->row->record.pair);

	if (selected->start != 0)
		return half->old.start == selected->start ? half : NULL;
	return request->action == PLAN_AMEND ? half : half_first(half);
}

struct halves select_flights(struct plan_draft *draft)
{
	const struct plan_request *request = draft->request;
	bool is_wider = !select_is_explicit(request);
	struct halves list = {0};

	for (size_t i = 0; i < request->selected_count; i++) {
		struct half *named = find_named(draft, &request->selected[i]);

		if (named == NULL || !need_record(draft, named))
			continue;
		pick(&list, named);
		if (request->selected[i].aircraft[0] != '\0')
			named->taker = request->selected[i].aircraft;
		if (is_wider && request->scope != PLAN_FLIGHT)
			add_rest_of_day(draft, &list, named, named->aircraft);
	}
	if (request->action == PLAN_REASSIGN && request->swaps &&
		request->selected[0].aircraft[0] == '\0')
		add_other_side(draft, &list);

	size_t count =
		is_wider && request->is_series && request->action != PLAN_REPEAT
			? list.count
			: 0;
	for (size_t i = 0; i < count; i++)
		add_series(draft, &list, list.items[i]);

	for (size_t i = 0; i < list.count; i++) {
		list.items[i]->is_marked = false;
		(void)need_record(draft, list.items[i]);
		(void)need_record(draft, list.items[i]->pair);
	}
	halves_sort(&list, halves_by_start);
	return list;
}
