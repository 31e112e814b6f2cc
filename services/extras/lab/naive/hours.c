/* lab/naive/hours.c -- the naive contract (naive.h): opening hours,
 * daylight and holidays, for one moment at a time.
 */
#include "hours.h"

#include <string.h>
#include <time.h>

#include "base/check.h"
#include "calendar.h"
#include "differs.h"
#include "time_line.h"

enum { DAY_SECONDS = 24 * 60 * 60 };

static const struct naive_site utc;

/* Return the days from 1970 to a date. A month may have too many days. */
static uint32_t days_of(uint64_t date)
{
	struct tm parts = {.tm_year = (int)(date / 10000) - 1900,
		.tm_mon = (int)(date / 100 % 100) - 1,
		.tm_mday = (int)(date % 100)};

	return (uint32_t)(timegm(&parts) / DAY_SECONDS);
}

/* ---- the fields ---- */

uint32_t naive_reads(const struct naive_clause *clause)
{
	uint32_t fields = clause->expression.fields;

	if (clause->is_hours && clause->source[0] != '\0')
		fields |= FIELD_BIT(WEEKDAY);
	if (strstr(clause->source, "PH") != NULL)
		fields |= FIELD_BIT(HOLIDAY);
	return fields | (clause->hours.uses_sun ? FIELD_BIT(DAYLIGHT) : 0);
}

int64_t naive_holiday(const struct naive *naive,
	const struct naive_clause *clause, uint32_t date)
{
	const struct naive_site *site = &naive->sites[clause->port];
	int64_t value = NO_VALUE;

	for (size_t i = 0; i < site->holiday_count; i++) {
		const struct naive_holiday *one = &site->holidays[i];

		if (clause->by_authority && !one->by_authority)
			continue;
		if (one->date == date)
			return 1;
		if (one->date / 10000 == date / 10000)
			value = 0;
	}
	return value;
}

static bool is_open(const struct naive *naive, size_t port,
	const struct opening_hours *hours, struct opening_place place,
	time_ms at)
{
	place.has_location = naive->locations[port].port.size > 0;
	place.latitude = (uint32_t)naive->locations[port].latitude;
	place.longitude = (uint32_t)naive->locations[port].longitude;
	return opening_hours_first_open(hours, &place, at, at + 1) == at;
}

/* The field `daylight` and these hours must mean the same. */
static int64_t daylight_at(const struct naive *naive, size_t port, time_ms at)
{
	static struct opening_hours hours;
	static const struct local_time none;
	struct opening_error error;

	if (naive->locations[port].port.size == 0)
		return NO_VALUE;
	if (!hours.uses_sun)
		CHECK(opening_hours_parse(
			&hours, &error, view_text("sunrise-sunset")));
	return is_open(naive, port, &hours, (struct opening_place){&none}, at);
}

void naive_moment(const struct naive *naive, const struct naive_clause *clause,
	time_ms at, int64_t values[FIELD_COUNT])
{
	const struct naive_site *site = &naive->sites[clause->port];

	naive_calendar(site, at, values);
	if ((clause->expression.fields & FIELD_BIT(DAYLIGHT)) != 0)
		values[FIELD_DAYLIGHT] = daylight_at(naive, clause->port, at);
	if ((clause->expression.fields & FIELD_BIT(HOLIDAY)) != 0)
		values[FIELD_HOLIDAY] =
			naive_holiday(naive, clause, naive_date(site, at, 0));
}

int64_t naive_closed(const struct naive *naive,
	const struct naive_clause *clause, time_ms at)
{
	const struct naive_site *site = &naive->sites[clause->port];
	int guesses = clause->hours.uses_holidays ? 8 : 1, open = 0;
	struct local_time local = {.is_set = false};
	uint32_t days[3];

	if (site->has_local_time)
		CHECK(local_time_set(&local, site->offset, site->changes,
			site->change_count));

	/* Guess for yesterday, today and tomorrow, unless they are known. */
	for (int guess = 0; guess < guesses; guess++) {
		struct opening_place place = {&local, .holidays = days};

		for (int i = 0; i < 3 && guesses > 1; i++) {
			uint32_t date = naive_date(site, at, i - 1);
			int64_t value = naive_holiday(naive, clause, date);

			if (value == NO_VALUE ? guess >> i & 1 : value)
				days[place.holiday_count++] = days_of(date);
		}
		open += is_open(naive, clause->port, &clause->hours, place, at);
	}
	return open == 0 ? 1 : open == guesses ? 0 : NO_VALUE;
}

/* ---- the settings on which clauses depend ---- */

static bool are_rivals(const struct naive_clause *old,
	const struct naive_clause *new, time_ms start)
{
	return old->is_hours && new->is_hours && old->port == new->port &&
	       old->by_authority == new->by_authority &&
	       old->pad_place ==
		       new->pad_place &&strcmp(old->name, new->name) != 0 &&
	       strstr(old->source, " if ") ==
		       NULL &&strstr(new->source, " if ") ==
		       NULL &&new->source[0] != '\0' &&
	       old->from < naive_clause_end(new) &&
	       start < naive_clause_end(old);
}

enum refusal naive_check_needs(
	const struct naive *naive, const struct naive_clause *new)
{
	const struct naive_site *site = &naive->sites[new->port];
	time_ms start = new->from > naive->now ? new->from : naive->now;
	uint32_t fields = naive_reads(new);
	uint32_t without_clock = FIELD_SET(MOVEMENT, LEAD) |
				 FIELD_BIT(DAYLIGHT) | FIELD_BIT(GAP) |
				 FIELDS_WEATHER;
	bool reads_sun = (fields & FIELD_BIT(DAYLIGHT)) != 0;

	if (reads_sun && naive->locations[new->port].port.size == 0)
		return REFUSAL_NO_LOCATION;
	if ((fields & FIELD_BIT(HOLIDAY)) != 0 &&
		naive_holiday(naive, new, naive_date(site, start, 0)) ==
			NO_VALUE)
		return REFUSAL_NO_HOLIDAYS;
	if (new->by_authority && reads_sun && site->own_location)
		return REFUSAL_PORT_SETTING;
	if (new->by_authority && (fields & ~without_clock) != 0 &&
		site->own_time)
		return REFUSAL_PORT_SETTING;

	for (size_t i = 0; i < naive->clause_count; i++) {
		if (are_rivals(&naive->clauses[i], new, start))
			return REFUSAL_OTHER_HOURS;
	}
	return REFUSAL_GRANTED;
}

bool naive_authority_reads(
	const struct naive *naive, size_t port, uint32_t fields)
{
	for (size_t i = 0; i < naive->clause_count; i++) {
		const struct naive_clause *at = &naive->clauses[i];

		if (at->port == port && at->by_authority &&
			naive_clause_end(at) > naive->now &&
			(fields == 0 || (naive_reads(at) & fields) != 0))
			return true;
	}
	return false;
}

/* ---- the lists of holidays ---- */

/* Remove a party's holidays from `first` to `last`. Return how many it had. */
static size_t take_out(struct naive_site *site, bool by_authority,
	uint64_t first, uint64_t last)
{
	size_t count = site->holiday_count;

	for (size_t i = count; i-- > 0;) {
		struct naive_holiday *one = &site->holidays[i];

		if (one->by_authority == by_authority && first <= one->date &&
			one->date <= last)
			*one = site->holidays[--site->holiday_count];
	}
	return count - site->holiday_count;
}

static size_t count_dates(struct naive_site site, bool by_authority,
	uint64_t first, uint64_t last)
{
	return take_out(&site, by_authority, first, last);
}

bool naive_change_holidays(struct naive *naive, size_t port, bool by_authority,
	const struct op_set_holidays *op)
{
	struct naive_site site = naive->sites[port];
	uint64_t year = naive_date(&utc, naive->now, 0) / 10000;

	for (size_t i = 0; i < op->removed_count; i++) {
		if (!take_out(&site, by_authority, op->removed[i],
			    op->removed[i]))
			return false;
	}
	take_out(&site, by_authority, 0, (year - 1) * 10000);

	for (size_t i = 0; i < op->added_count; i++) {
		uint64_t date = op->added[i];

		if (date < 19700101 || date / 10000 > year + 2 ||
			naive_date(&utc, 0, (int)days_of(date)) != date)
			return false;
		if (date / 10000 < year - 1)
			continue;

		take_out(&site, by_authority, date, date);
		if (count_dates(site, by_authority, 0, UINT32_MAX) == 128)
			return false;
		site.holidays[site.holiday_count++] =
			(struct naive_holiday){(uint32_t)date, by_authority};
	}

	naive->sites[port] = site;
	return true;
}

static bool dates_differ(struct naive *naive, const struct naive_site *site,
	bool by_authority, const uint64_t *got, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		if (naive_differs(naive, "a holiday",
			    count_dates(*site, by_authority, got[i], got[i]),
			    1) ||
			naive_differs(naive, "place of a holiday",
				count_dates(*site, by_authority, 0, got[i]),
				i + 1))
			return true;
	}
	return naive_differs(naive, "holidays",
		count_dates(*site, by_authority, 0, UINT32_MAX), count);
}

bool naive_holidays_differ(
	struct naive *naive, size_t port, const struct policy_record *got)
{
	const struct naive_site *site = &naive->sites[port];

	return dates_differ(naive, site, false, got->holidays,
		       got->holidays_count) ||
	       dates_differ(naive, site, true, got->authority_holidays,
		       got->authority_holidays_count);
}
