/* contract/policy/fields.c -- computes the fields that a port's rules read.
 *
 * Only those are computed that a rule needs. Counts come from binary searches
 * in the pad groups, so no index has to be kept for them. Only the fields about
 * the operator read an entry for each reservation of the port in their hour,
 * day or week.
 */
#include "contract/policy/fields.h"

#include "contract/policy/calendar.h"
#include "contract/policy/policy.h"
#include "contract/policy/usage.h"
#include "contract/policy/weather.h"
#include "contract/state/timetable.h"

enum { SEARCH_WORK = 12 }; /* steps of a binary search in a pad group */

void policy_check_begin(struct policy_check *check, const struct state *state,
	const struct booking_request *request)
{
	static const struct policy empty;
	check->state = state;
	check->port = &state->ports[request->window.port];
	check->policy = check->port->has_policy ? check->port->policy : &empty;
	check->request = *request;
	check->for_authority = false;
	check->known = 0;
	check->week = check->sun_time = (struct period){0, 0};
	check->work = 0;
}

void policy_check_move(struct policy_check *check, uint8_t pad, time_ms start)
{
	struct window *window = &check->request.window;
	window->pad = pad;
	window->end += start - window->start;
	window->start = start;
	check->known = 0;
}

static void put(
	struct policy_check *check, enum rule_field field, int64_t value)
{
	const struct field_kind *kind = &field_kinds[field];
	check->values[field] = value > kind->max    ? kind->max
			       : value >= kind->min ? value
			       : value == NO_VALUE  ? NO_VALUE
						    : kind->min;
	check->known |= 1u << field;
}

static int64_t rounded_up(time_ms time, time_ms unit)
{
	return (time + unit - 1) / unit;
}

/* ---- the request itself ---- */

static void fill_request(struct policy_check *check)
{
	const struct booking_request *asked = &check->request;
	const struct window *window = &asked->window;
	put(check, FIELD_MOVEMENT,
		asked->movement == MOVEMENT_ANY ? NO_VALUE : asked->movement);
	put(check, FIELD_TIER, asked->tier);
	put(check, FIELD_LENGTH,
		rounded_up(window->end - window->start, LOCAL_MINUTE_MS));
	put(check, FIELD_LEAD,
		(window->start - check->state->time) / LOCAL_MINUTE_MS);
}

static void fill_aircraft(struct policy_check *check)
{
	struct record_description kind;
	bool is_known = state_aircraft_description(
		check->state, check->request.aircraft, &kind);
	put(check, FIELD_CLASS,
		is_known ? (int64_t)kind.aircraft_class : NO_VALUE);
	put(check, FIELD_MASS, is_known ? (int64_t)kind.mass : NO_VALUE);
}

static void fill_calendar(struct policy_check *check, time_ms at)
{
	struct local_date date = local_date_at(&check->policy->local, at);
	check->values[FIELD_MINUTE] = date.minute;
	check->values[FIELD_WEEKDAY] = date.weekday;
	check->values[FIELD_DAY] = date.day;
	check->values[FIELD_MONTH] = date.month;
	check->known |= FIELD_SET(MINUTE, MONTH);
}

/* This fills the other fields of the date, too: the search for the next change
 * reads `minute`. */
static void fill_holiday(struct policy_check *check, time_ms at)
{
	struct local_date date = local_date_at(&check->policy->local, at);

	fill_calendar(check, at);
	put(check, FIELD_HOLIDAY,
		policy_holiday(check->policy, check->for_authority, &date));
}

static void fill_daylight(struct policy_check *check, time_ms at)
{
	time_ms until;

	put(check, FIELD_DAYLIGHT,
		policy_check_daylight(
			check, (struct period){at, at + 1}, &until));
}

static void fill_weather(struct policy_check *check)
{
	int64_t values[FIELD_COUNT];

	weather_fill_fields(values, &check->policy->weather,
		&check->policy->weather_by_hand, check->policy->fields,
		check->state->time);
	for (unsigned field = FIELD_WIND; field <= FIELD_WEATHER_AGE; field++)
		put(check, field, values[field]);
}

/* ---- other reservations ---- */

/* The places [first, end) in a pad group. */
struct places {
	uint32_t first, end;
};

/* Return the places of the reservations that start in a period. */
static struct places places_in(struct policy_check *check,
	const struct group *group, struct period period)
{
	check->work += 2 * SEARCH_WORK;
	return (struct places){group_place(check->state, group, period.from),
		group_place(check->state, group, period.until)};
}

/* Movements in an hour or a day: at the port, and on the request's pad. */
struct movements {
	struct period period;
	int64_t at_port, on_pad;
};

/* Begin with the request itself and the reservations that have ended. A
 * live one that it changes must not count twice. */
static struct movements movements_begin(const struct policy_check *check,
	const struct pad_tally *ended, struct period period)
{
	const struct booking_request *asked = &check->request;
	struct movements count = {period, 1 + tally_of(ended, period, PAD_ANY),
		1 + tally_of(ended, period, asked->window.pad)};
	if (asked->self == TABLE_NONE)
		return count;
	const struct reservation *self =
		reservation_at(check->state, asked->self);
	if (self->state != RESERVATION_WAITLISTED &&
		self->port == asked->window.port &&
		period.from <= self->start && self->start < period.until) {
		count.at_port--;
		count.on_pad -= self->pad == asked->window.pad;
	}
	return count;
}

static void movements_add(struct policy_check *check, struct movements *count,
	const struct group *group, struct places places)
{
	const struct window *window = &check->request.window;
	count->at_port += places.end - places.first;
	if (group != group_of(check->state, window->port, window->pad))
		return;
	count->on_pad += places.end - places.first;
	if (check->port->group_count == check->port->pad_count)
		return; /* the group has no other pad */

	struct group_reader reader = {.group = group, .place = places.first};
	for (; reader.place < places.end; group_skip(&reader)) {
		uint32_t index = group_peek(check->state, &reader)->index;

		count->on_pad -=
			reservation_at(check->state, index)->pad != window->pad;
	}
	check->work += places.end - places.first;
}

static void fill_counts(struct policy_check *check)
{
	const struct policy *policy = check->policy;
	time_ms start = check->request.window.start;
	struct movements hour = movements_begin(
		check, &policy->usage.hour, local_hour(&policy->local, start));
	struct movements day = movements_begin(
		check, &policy->usage.day, local_day(&policy->local, start));

	for (size_t i = 0; i < check->port->group_count; i++) {
		const struct group *group = &check->port->groups[i];

		movements_add(check, &day, group,
			places_in(check, group, day.period));
		movements_add(check, &hour, group,
			places_in(check, group, hour.period));
	}

	put(check, FIELD_PER_HOUR, hour.at_port);
	put(check, FIELD_PER_DAY, day.at_port);
	put(check, FIELD_PAD_PER_HOUR, hour.on_pad);
	put(check, FIELD_PAD_PER_DAY, day.on_pad);
}

/* True if the entry is another reservation of the request's operator. */
static bool is_other_own(
	const struct booking_request *asked, const struct group_entry *entry)
{
	return entry->party == asked->party && entry->index != asked->self;
}

/* Count the request, and the operator's other reservations at the port that
 * start in a period. */
static int64_t own_count(struct policy_check *check, struct period period)
{
	const struct booking_request *asked = &check->request;
	int64_t count = 1;

	if (asked->party == TABLE_NONE)
		return NO_VALUE;

	for (size_t i = 0; i < check->port->group_count; i++) {
		const struct group *group = &check->port->groups[i];
		struct places places = places_in(check, group, period);
		struct group_reader reader = {
			.group = group, .place = places.first};

		for (; reader.place < places.end; group_skip(&reader))
			count += is_other_own(
				asked, group_peek(check->state, &reader));
		check->work += (places.end - places.first) / 4;
	}
	return count;
}

/* The neighbours are the reservations that start last before the window, and
 * first in or after it. */
static void fill_gap(struct policy_check *check)
{
	const struct state *state = check->state;
	const struct booking_request *asked = &check->request;
	const struct window *window = &asked->window;
	const struct group *group = group_of(state, window->port, window->pad);
	uint32_t after = group_place(state, group, window->start);
	uint32_t before = after;
	time_ms gap = LOCAL_DAY_MS;

	if (before > 0 && group_at(state, group, before - 1) == asked->self)
		before--;
	if (after < group->count &&
		group_at(state, group, after) == asked->self)
		after++;

	if (before > 0)
		gap = window->start -
		      reservation_at(state, group_at(state, group, before - 1))
			      ->end;
	if (after < group->count) {
		time_ms next =
			reservation_at(state, group_at(state, group, after))
				->start;
		gap = next - window->end < gap ? next - window->end : gap;
	}

	check->work += SEARCH_WORK;
	check->gap = gap;
	put(check, FIELD_GAP, gap / LOCAL_MINUTE_MS);
}

/* Add up the operator's other reservations in a pad group that start in a week.
 * Waitlisted ones count, as they do for the quota. */
static time_ms time_in_group(struct policy_check *check,
	const struct group *group, struct period week)
{
	const struct booking_request *asked = &check->request;
	struct places places = places_in(check, group, week);
	struct group_reader reader = {.group = group, .place = places.first};
	time_ms sum = 0;

	for (; reader.place < places.end; group_skip(&reader)) {
		const struct group_entry *entry =
			group_peek(check->state, &reader);

		if (is_other_own(asked, entry))
			sum += reservation_at(check->state, entry->index)->end -
			       entry->start;
	}

	for (uint32_t i = 0; i < group->waiting_count; i++) {
		const struct reservation *at =
			reservation_at(check->state, group->waiting[i]);
		if (at->party == asked->party &&
			group->waiting[i] != asked->self &&
			week.from <= at->start && at->start < week.until)
			sum += at->end - at->start;
	}

	check->work += (places.end - places.first) / 4;
	return sum;
}

static void fill_week(struct policy_check *check)
{
	const struct booking_request *asked = &check->request;
	const struct window *window = &asked->window;
	struct period week = local_week(&check->policy->local, window->start);

	if (asked->party == TABLE_NONE) {
		put(check, FIELD_WEEK_HOURS, NO_VALUE);
		return;
	}

	if (week.from != check->week.from || week.until != check->week.until) {
		check->week = week;
		check->week_time =
			week_time_of(&check->policy->usage, week, asked->party);
		for (size_t i = 0; i < check->port->group_count; i++)
			check->week_time += time_in_group(
				check, &check->port->groups[i], week);
	}

	put(check, FIELD_WEEK_HOURS,
		rounded_up(check->week_time + window->end - window->start,
			LOCAL_HOUR_MS));
}

void policy_check_fill(struct policy_check *check, uint32_t fields, time_ms at)
{
	const struct local_time *local = &check->policy->local;
	time_ms start = check->request.window.start;

	if ((check->known & FIELDS_CALENDAR) != 0 && check->calendar_at != at)
		check->known &= ~(uint32_t)FIELDS_CALENDAR;
	check->calendar_at = at;

	while ((fields & ~check->known) != 0) {
		enum rule_field field =
			(enum rule_field)__builtin_ctz(fields & ~check->known);
		if (field == FIELD_CLASS || field == FIELD_MASS)
			fill_aircraft(check);
		else if (field <= FIELD_LEAD)
			fill_request(check);
		else if (field == FIELD_START)
			put(check, field, local_date_at(local, start).minute);
		else if (field <= FIELD_MONTH)
			fill_calendar(check, at);
		else if (field == FIELD_DAYLIGHT)
			fill_daylight(check, at);
		else if (field == FIELD_HOLIDAY)
			fill_holiday(check, at);
		else if (field <= FIELD_PAD_PER_DAY)
			fill_counts(check);
		else if (field == FIELD_OWN_PER_HOUR)
			put(check, field,
				own_count(check, local_hour(local, start)));
		else if (field == FIELD_OWN_PER_DAY)
			put(check, field,
				own_count(check, local_day(local, start)));
		else if (field == FIELD_GAP)
			fill_gap(check);
		else if (field == FIELD_WEEK_HOURS)
			fill_week(check);
		else
			fill_weather(check);
	}
}

void policy_check_fill_for(struct policy_check *check,
	const struct port_clause *clause, time_ms at)
{
	if (check->for_authority != clause->by_authority)
		check->known &= ~FIELD_BIT(HOLIDAY);
	check->for_authority = clause->by_authority;

	policy_check_fill(check, clause->expression.fields, at);
}
