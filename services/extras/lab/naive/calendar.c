/* lab/naive/calendar.c -- the naive contract (naive.h): the local
 * time of a port, with the calendar of the C library.
 */
#include "calendar.h"

#include <time.h>

#include "base/check.h"
#include "units.h"

/* Return what the port's clock shows, in ms since 1970. */
static time_ms shown(const struct naive_site *site, time_ms at)
{
	uint64_t offset = site->has_local_time ? site->offset : 720;
	for (size_t i = 0; i < site->change_count; i++) {
		if ((time_ms)site->changes[i].at <= at)
			offset = site->changes[i].offset;
	}
	return at + ((time_ms)offset - 720) * MINUTE;
}

void naive_calendar(
	const struct naive_site *site, time_ms at, int64_t values[FIELD_COUNT])
{
	time_t seconds = shown(site, at) / 1000;
	struct tm date;
	CHECK(gmtime_r(&seconds, &date) != NULL);
	values[FIELD_MINUTE] = date.tm_hour * 60 + date.tm_min;
	values[FIELD_WEEKDAY] = date.tm_wday == 0 ? 7 : date.tm_wday;
	values[FIELD_DAY] = date.tm_mday;
	values[FIELD_MONTH] = date.tm_mon + 1;
}

/* Return the number of the latest day or week that the clock has shown so far.
 * A clock that is set back does not begin a day again. */
static int64_t span_number(
	const struct naive_site *site, enum naive_span span, time_ms at)
{
	time_ms latest = shown(site, at);
	for (size_t i = 0; i < site->change_count; i++) {
		time_ms before = (time_ms)site->changes[i].at - 1;
		if (before < at && shown(site, before) > latest)
			latest = shown(site, before);
	}
	/* The first day of 1970 was a Thursday. */
	return span == NAIVE_DAY ? latest / DAY : (latest / DAY + 3) / 7;
}

time_ms naive_span_begin(
	const struct naive_site *site, enum naive_span span, time_ms at)
{
	if (span == NAIVE_HOUR)
		return at - shown(site, at) % HOUR;
	int64_t number = span_number(site, span, at);
	time_ms begin = at / MINUTE * MINUTE;
	for (time_ms step = 8192 * (time_ms)MINUTE; step >= MINUTE; step /= 2) {
		if (span_number(site, span, begin - step) == number)
			begin -= step;
	}
	return begin;
}

bool naive_same_span(const struct naive_site *site, enum naive_span span,
	time_ms a, time_ms b)
{
	if (span == NAIVE_HOUR) {
		time_ms begin = naive_span_begin(site, span, a);
		return begin <= b && b < begin + HOUR;
	}
	return span_number(site, span, a) == span_number(site, span, b);
}

time_ms naive_next_minute(time_ms at)
{
	return (at / MINUTE + 1) * MINUTE;
}

uint32_t naive_date(const struct naive_site *site, time_ms at, int days)
{
	time_t seconds = (shown(site, at) + days * (time_ms)DAY) / 1000;
	struct tm date;

	CHECK(gmtime_r(&seconds, &date) != NULL);
	return (uint32_t)((date.tm_year + 1900) * 10000 +
			  (date.tm_mon + 1) * 100 + date.tm_mday);
}
