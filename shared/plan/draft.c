/* plan/draft.c -- a draft's halves, needs and notes. */
#include "plan/internal.h"

/* A timetable is fetched for so much longer than needed, because searches go
 * forward. Needs of one port are merged up to the second length. */
#define READ_AHEAD_MS (3 * LOCAL_HOUR_MS)
#define NEED_MS_MAX (2 * LOCAL_DAY_MS)

/* ---- halves ---- */

struct half *draft_find(
	const struct plan_draft *draft, const struct perch_id *id)
{
	const struct known_row *row = known_find_row(draft->facts, id);

	return row == NULL ? NULL : &draft->halves[row - draft->facts->rows];
}

static size_t halves_max(const struct plan_draft *draft)
{
	return draft->facts->row_count + 2 * PLAN_FLIGHTS_MAX;
}

/* The ledger also links a single take-off with a landing that it presumes. */
static struct half *find_pair(
	const struct plan_draft *draft, const struct half *half)
{
	const struct perch_reservation *own = &half->row->record;
	struct half *pair =
		own->has_pair ? draft_find(draft, &own->pair) : NULL;

	if (pair == NULL || own->movement + pair->movement !=
				    PERCH_DEPARTURE + PERCH_ARRIVAL)
		return NULL;

	const struct perch_reservation *other = &pair->row->record;
	return other->has_pair && memcmp(&other->pair, &own->id, ID_SIZE) == 0
		       ? pair
		       : NULL;
}

void draft_open(struct plan_draft *draft)
{
	draft->halves = malloc(halves_max(draft) * sizeof(*draft->halves));
	CHECK(draft->halves != NULL);
	draft->half_count = draft->facts->row_count;
	(void)draft_spend(draft, 30 * draft->half_count);

	for (size_t i = 0; i < draft->half_count; i++) {
		const struct known_row *row = &draft->facts->rows[i];
		const struct perch_reservation *record = &row->record;
		struct pad_time time = {known_find_pad(row->port, record->pad),
			record->start, record->end};

		draft->halves[i] = (struct half){row, row->port,
			record->aircraft, record->movement, .old = time,
			.want = time, .at = time, .goal = time,
			.flight = PLAN_NO_FLIGHT, .usual_pad = time.pad,
			.version = record->version, .is_booked = true};
	}
	for (size_t i = 0; i < draft->half_count; i++)
		draft->halves[i].pair = find_pair(draft, &draft->halves[i]);
	index_aircraft(draft);
}

void draft_close(struct plan_draft *draft)
{
	index_free(draft);
	free(draft->halves);
	free(draft->open.items);
	free(draft->noted.items);
}

bool draft_is_stuck(const struct plan_draft *draft)
{
	return draft->is_too_large || draft->is_malformed ||
	       draft->plan->need_count > 0;
}

void draft_touch(struct plan_draft *draft, struct half *half, size_t flight)
{
	if (half->is_open)
		return;
	half->is_open = true;
	half->flight = flight;
	halves_add(&draft->open, half);
}

struct half *draft_add(struct plan_draft *draft, const struct half *half)
{
	CHECK(draft->half_count < halves_max(draft));
	struct half *added = &draft->halves[draft->half_count++];

	*added = *half;
	draft_touch(draft, added, half->flight);
	return added;
}

/* ---- an aircraft's day ---- */

static struct half *first_live(struct half *half)
{
	return half_live_pair(half) != NULL ? half_first(half) : half;
}

/* An aircraft can land before its window, and no flight comes before the end of
 * one that is under way. */
static time_ms begin_of(const struct half *first, bool is_old)
{
	if (half_is_on_pad(first))
		return first->old.start / 2;
	if (first->row != NULL && first->row->record.has_pair &&
		first->movement == PERCH_ARRIVAL &&
		(first->row->record.flags & PERCH_DISPUTED) == 0)
		return first->old.start - HORIZON_MS;
	return is_old ? first->old.start : first->want.start;
}

static int compare_in_day(struct half *one, struct half *other, bool is_old)
{
	struct half *firsts[] = {first_live(one), first_live(other)};
	time_ms later =
		begin_of(firsts[0], is_old) - begin_of(firsts[1], is_old);

	if (firsts[0] == firsts[1])
		return (int)one->movement - (int)other->movement;
	return later == 0  ? halves_by_start(&firsts[0], &firsts[1])
	       : later < 0 ? -1
			   : 1;
}

static int as_booked(const void *a, const void *b)
{
	return compare_in_day(
		*(struct half *const *)a, *(struct half *const *)b, true);
}

static int as_wanted(const void *a, const void *b)
{
	return compare_in_day(
		*(struct half *const *)a, *(struct half *const *)b, false);
}

/* True if the fleet's known flights include one of this aircraft after all that
 * the plan changes. Its later flights cannot be their neighbours then. */
static bool has_later_flight(const struct plan_draft *draft,
	const struct halves *all, const char *aircraft)
{
	time_ms changed = 0, unchanged = 0;

	for (size_t i = 0; i < all->count; i++) {
		const struct half *half = all->items[i];

		if (strcmp(half->aircraft, aircraft) != 0)
			continue;
		if (half->is_open)
			changed = latest_of(changed,
				latest_of(half->old.end, half->want.end));
		else if (half_is_take_off(half) &&
			 half_live_pair(half) != NULL &&
			 half->pair->old.start < draft->fleet_until)
			unchanged = latest_of(unchanged, half->old.start);
	}
	return changed != 0 && unchanged > changed;
}

/* A page of a timetable can have a landing after the fleet's known flights,
 * without its take-off. That landing is not under way. */
static bool is_stray(const struct plan_draft *draft, const struct half *half)
{
	return half->row != NULL && half->row->record.has_pair &&
	       half->pair == NULL && half->old.start >= draft->fleet_until;
}

struct halves draft_day(
	struct plan_draft *draft, const char *aircraft, bool is_old)
{
	struct halves all = index_of_aircraft(draft, aircraft), day = {0};
	bool is_partial = has_later_flight(draft, &all, aircraft);

	if (aircraft[0] == '\0' ||
		(!is_partial && !need_flights(draft, PLAN_NEED_FLIGHTS,
					aircraft, draft->now)))
		return day;
	for (size_t i = 0; i < all.count; i++) {
		struct half *half = all.items[i];

		if (is_partial && is_stray(draft, half))
			continue;
		if ((is_old ? half->row != NULL : !half->is_gone) &&
			strcmp(aircraft, is_old ? half->row->record.aircraft
						: half->aircraft) == 0 &&
			half_is_live(half))
			halves_add(&day, half);
	}

	(void)draft_spend(draft, 50 * day.count);
	halves_sort(&day, is_old ? as_booked : as_wanted);
	return day;
}

/* ---- notes ---- */

struct plan_note *draft_note(struct plan_draft *draft, enum plan_level level,
	enum plan_note_kind kind, const struct half *subject,
	const struct half *other)
{
	struct plan *plan = draft->plan;
	struct plan_note *note = APPEND(plan->notes, plan->note_count);

	*note = (struct plan_note){kind, level, PLAN_NO_FLIGHT};
	plan->obstacle_count += level == PLAN_OBSTACLE;
	draft->is_malformed |= kind >= NOTE_UNKNOWN_PAD;
	(void)draft_spend(draft, 100);
	halves_add(&draft->noted,
		subject != NULL ? &draft->halves[subject - draft->halves]
				: NULL);
	halves_add(&draft->noted,
		other != NULL ? &draft->halves[other - draft->halves] : NULL);

	if (subject != NULL) {
		note->flight = subject->flight;
		note->subject = half_window(subject, subject->want);
	}
	if (other != NULL)
		note->other = half_window(other, other->want);
	return note;
}

struct plan_note *draft_note_wish(struct plan_draft *draft,
	enum plan_level level, enum plan_note_kind kind, size_t flight,
	const struct half *other)
{
	const struct plan_wish *wish = &draft->plan->flights[flight].wish;
	const struct plan_slot *slot = &wish->halves[0];
	struct plan_note *note = draft_note(draft, level, kind, NULL, other);

	note->flight = flight;
	note->subject = (struct plan_window){.start = slot->start,
		.end = slot->start + slot->length_ms,
		.movement = PERCH_DEPARTURE};
	SET_TEXT(note->subject.aircraft, wish->aircraft);
	SET_TEXT(note->subject.port, slot->port);
	SET_TEXT(note->subject.pad, slot->pad);
	return note;
}

/* ---- needs ---- */

static void list_need(struct plan_draft *draft, const struct plan_need *need)
{
	struct plan *plan = draft->plan;

	if (!draft_spend(draft, plan->need_count))
		return;
	for (size_t i = 0; i < plan->need_count; i++) {
		struct plan_need *old = &plan->needs[i];
		struct period both = {
			earlier_of(old->period.from, need->period.from),
			latest_of(old->period.until, need->period.until)};

		if (old->kind != need->kind ||
			old->period.from > need->period.until ||
			need->period.from > old->period.until ||
			memcmp(&old->id, &need->id, ID_SIZE) != 0 ||
			strcmp(old->name, need->name) != 0)
			continue;
		if (need->kind != PLAN_NEED_TIMETABLE ||
			both.until - both.from <= NEED_MS_MAX) {
			old->period = both;
			return;
		}
	}
	*APPEND(plan->needs, plan->need_count) = *need;
}

static bool require(struct plan_draft *draft, const struct plan_need *need)
{
	if (draft_spend(draft, draft->facts->done_count) &&
		known_is_done(draft->facts, need))
		return true;
	list_need(draft, need);
	return false;
}

const struct known_port *need_port(struct plan_draft *draft, const char *name)
{
	const struct known_port *port = known_find_port(draft->facts, name);
	struct plan_need need = {PLAN_NEED_PORT};

	(void)draft_spend(draft, draft->facts->port_count);
	if (port != NULL && port->exists)
		return port;
	SET_TEXT(need.name, name);
	if (name[0] == '\0' || require(draft, &need))
		SET_TEXT(draft_note(draft, PLAN_OBSTACLE, NOTE_UNKNOWN_PAD,
				 NULL, NULL)
				 ->detail,
			name);
	return NULL;
}

bool need_timetable(struct plan_draft *draft, const struct known_port *port,
	time_ms from, time_ms until)
{
	/* An aircraft can wait for days, but nothing is booked so far ahead. */
	from = latest_of(from, 0);
	until = earlier_of(until, from + HORIZON_MS + LOCAL_DAY_MS);
	(void)draft_spend(draft, port->covered_count);
	for (size_t i = 0; i < port->covered_count; i++) {
		if (port->covered[i].from <= from &&
			until <= port->covered[i].until)
			return true;
	}

	struct plan_need need = {PLAN_NEED_TIMETABLE,
		.period = {from, latest_of(from, until) + READ_AHEAD_MS}};
	SET_TEXT(need.name, port->record.name);
	list_need(draft, &need);
	return false;
}

/* The period has whole days, so that it stays the same while facts are fetched.
 */
static struct period period_from(const struct plan_draft *draft, time_ms from)
{
	time_ms first =
		latest_of(earlier_of(from, draft->now) - LOCAL_DAY_MS, 0);
	time_ms last = draft->now + HORIZON_MS + LOCAL_DAY_MS;

	return (struct period){
		first - first % LOCAL_DAY_MS, last - last % LOCAL_DAY_MS};
}

bool need_flights(struct plan_draft *draft, enum plan_need_kind kind,
	const char *aircraft, time_ms from)
{
	struct plan_need need = {kind, .period = period_from(draft, from)};

	SET_TEXT(need.name, aircraft);
	return require(draft, &need);
}

bool need_fleet(struct plan_draft *draft, time_ms from, time_ms until)
{
	struct period time = period_from(draft, from);

	draft->fleet_until = time.until = earlier_of(time.until, until);
	return require(
		draft, &(struct plan_need){PLAN_NEED_FLIGHTS, .period = time});
}

bool need_log(struct plan_draft *draft, struct period time)
{
	return time.from >= time.until ||
	       require(draft,
		       &(struct plan_need){PLAN_NEED_LOG, .period = time});
}

bool need_history(struct plan_draft *draft, const struct half *half)
{
	struct half *own = &draft->halves[half->row - draft->facts->rows];
	struct plan *plan = draft->plan;

	if (!half->row->is_history_done && !own->has_asked_history)
		*APPEND(plan->needs, plan->need_count) = (struct plan_need){
			PLAN_NEED_HISTORY, .id = half->row->record.id};
	own->has_asked_history = true;
	return half->row->is_history_done;
}

static bool need_reservation(
	struct plan_draft *draft, const struct perch_id *id)
{
	return require(
		draft, &(struct plan_need){PLAN_NEED_RESERVATION, .id = *id});
}

struct half *need_half(struct plan_draft *draft, const struct perch_id *id)
{
	struct half *half = draft_find(draft, id);

	if (half == NULL)
		(void)need_reservation(draft, id);
	return half;
}

/* One page of a timetable has many live records. */
bool need_record(struct plan_draft *draft, const struct half *half)
{
	if (half == NULL || half->row == NULL)
		return true;

	const struct perch_reservation *record = &half->row->record;
	draft->halves[half->row - draft->facts->rows].is_relied = true;
	if (!half->port->exists && need_port(draft, record->port) == NULL)
		return false;
	if (half->old.pad == NO_PAD) {
		SET_TEXT(draft_note(draft, PLAN_OBSTACLE, NOTE_UNKNOWN_PAD,
				 half, NULL)
				 ->detail,
			record->pad);
		return false;
	}
	return record->version != 0 ||
	       ((!half_is_live(half) ||
			need_timetable(draft, half->port, record->end - 1,
				record->end)) &&
		       need_reservation(draft, &record->id));
}
