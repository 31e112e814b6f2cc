/* web/planning/gather.c -- see gather.h. */
#include "gather.h"

#include <string.h>

#include "contract/keys.h"
#include "plan/ledger.h"

enum { WORK_ROW = 300 }; /* reading a reservation, and adding it as a fact */
enum { WORK_SKIPPED = 100 }; /* only reading it */

static bool is_own(const struct fact_sources *from, const struct perch_key *key)
{
	uint32_t party;

	if (!state_key(from->state, (const struct key *)key, &party, NULL))
		return false;

	struct key present = state_party_key(from->state, party);
	return key_equal(&present, &from->company);
}

/* ---- the index ---- */

static bool find_row(const struct fact_sources *from, const struct perch_id *id,
	struct flight_row *out)
{
	return flight_index_find(from->flights, (const struct id *)id, out);
}

/* For a reservation from before its start, the index only guesses the length.
 */
static void add_row(struct plan_facts *facts, const struct flight_row *row)
{
	plan_add_own(facts, &row->reservation,
		row->past.booked != 0 ? row->past.own_length : 0);
}

static size_t add_if_own(struct plan_facts *facts,
	const struct fact_sources *from,
	const struct record_reservation *record)
{
	struct flight_row row;

	if (is_own(from, (const struct perch_key *)&record->operator_key) &&
		flight_index_find(from->flights, &record->id, &row))
		add_row(facts, &row);
	return WORK_ROW;
}

size_t gather_ended(struct plan_facts *facts, const struct fact_sources *from)
{
	struct ended_cursor cursor = {0};
	struct flight_row row;

	while (flight_index_next_ended(
		from->flights, &from->company, &cursor, &row))
		add_row(facts, &row);
	return (size_t)WORK_ROW * cursor.count;
}

static size_t add_fleet(struct plan_facts *facts,
	const struct fact_sources *from, time_ms until, size_t work_max)
{
	struct flight_cursor cursor = flight_index_begin(from->flights);
	struct flight_row row;
	size_t work = 0;

	while (work <= work_max && flight_index_next(from->flights,
					   &from->company, &cursor, &row)) {
		bool is_needed = row.reservation.start < until;

		if (is_needed)
			add_row(facts, &row);
		work += is_needed ? WORK_ROW : WORK_SKIPPED;
	}
	return work;
}

static size_t add_aircraft(struct plan_facts *facts,
	const struct fact_sources *from, const char *aircraft, size_t work_max)
{
	struct record_reservation record;
	uint64_t cursor = 0;
	size_t work = WORK_ROW;

	while (work <= work_max &&
		state_aircraft_booking_next(
			from->state, view_text(aircraft), &cursor, &record))
		work += add_if_own(facts, from, &record);
	return work;
}

static size_t add_timetable(struct plan_facts *facts,
	const struct fact_sources *from, const struct plan_need *need,
	size_t work_max)
{
	const struct state *state = from->state;
	struct record_reservation record;
	size_t port, work = WORK_ROW;

	if (!state_port_find(state, view_text(need->name), &port))
		return work;

	uint64_t cursor = state_timetable_seek(state, port, need->period.from);
	while (work <= work_max &&
		state_timetable_next(
			state, port, need->period.from, &cursor, &record) &&
		(time_ms)record.start < need->period.until)
		work += add_if_own(facts, from, &record);
	if (work <= work_max)
		work += plan_read_state(facts, state, need, from->is_japanese);
	return work;
}

/* ---- the evaluator ---- */

/* Return the number of a reservation's changes up to the state's block. */
static size_t find_history(const struct fact_sources *from,
	const struct perch_id *id, const struct perch_transition **out)
{
	const struct plan_need need = {.kind = PLAN_NEED_HISTORY, .id = *id};
	uint64_t height = state_height(from->state);
	struct flight_row row;
	const struct past_list *list = past_find(from->past, &need,
		find_row(from, id, &row) ? row.past.last.height : 0, height);
	size_t count = 0;

	if (list == NULL)
		return 0;
	while (count < list->count && list->changes[count].height <= height)
		count++;
	*out = list->changes;
	return count;
}

static size_t add_history(struct plan_facts *facts,
	const struct fact_sources *from, const struct perch_id *id)
{
	const struct perch_transition *changes = NULL;
	size_t count = find_history(from, id, &changes);

	for (size_t i = 0; i < count; i++)
		plan_add_change(facts, &changes[i]);
	return WORK_ROW * (count + 1) + from->past->count;
}

/* A reservation that the index lacks cannot be live. */
static size_t add_reservation(struct plan_facts *facts,
	const struct fact_sources *from, const struct perch_id *id)
{
	const struct perch_transition *changes = NULL;
	struct flight_row row;

	if (find_row(from, id, &row)) {
		if (is_own(from, &row.reservation.operator_key))
			add_row(facts, &row);
		return WORK_ROW;
	}

	size_t count = find_history(from, id, &changes);
	if (count > 0 && changes[count - 1].to >= PERCH_RELEASED &&
		is_own(from, &changes[count - 1].reservation.operator_key))
		plan_add_own(facts, &changes[count - 1].reservation, 0);
	return WORK_ROW + from->past->count;
}

static size_t add_log(struct plan_facts *facts, const struct fact_sources *from,
	const struct plan_need *need)
{
	uint64_t height = state_height(from->state);
	const struct past_list *list = past_find(from->past, need, 0, height);
	size_t count = list != NULL ? list->count : 0;
	struct flight_row row;

	for (size_t i = 0; i < count; i++) {
		const struct perch_logged_flight *line = &list->lines[i];
		bool is_live = line->state != 0 && line->state < PERCH_RELEASED;

		if (!is_own(from, &line->operator_key))
			continue;

		bool is_indexed = find_row(from, &line->reservation, &row);
		if (is_indexed)
			add_row(facts, &row);
		if (line->height <= height && (is_indexed || !is_live))
			plan_add_line(facts, line);
	}
	return 2 * WORK_ROW * count + from->past->count;
}

size_t gather_facts(struct plan_facts *facts, const struct fact_sources *from,
	const struct plan_need *need, size_t work_max)
{
	size_t work = 0;

	switch (need->kind) {
	case PLAN_NEED_TIMETABLE:
		work = add_timetable(facts, from, need, work_max);
		break;
	case PLAN_NEED_PORT:
		work = plan_read_state(
			facts, from->state, need, from->is_japanese);
		break;
	case PLAN_NEED_FLIGHTS:
		work = need->name[0] == '\0'
			       ? add_fleet(facts, from, need->period.until,
					 work_max)
			       : add_aircraft(
					 facts, from, need->name, work_max);
		break;
	case PLAN_NEED_LOG:
		work = add_log(facts, from, need);
		break;
	case PLAN_NEED_RESERVATION:
		work = add_reservation(facts, from, &need->id);
		break;
	case PLAN_NEED_HISTORY:
		work = add_history(facts, from, &need->id);
		break;
	}
	plan_need_done(facts, need);
	return work;
}
