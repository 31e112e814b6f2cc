/* lab/naive/calendar.h -- the naive contract (naive.h): the local time of a
 * port, with the calendar of the C library.
 */
#ifndef PERCH_LAB_NAIVE_CALENDAR_H
#define PERCH_LAB_NAIVE_CALENDAR_H

#include "naive.h"

/* Set `minute`, `weekday`, `day` and `month` to those of a moment. */
void naive_calendar(
	const struct naive_site *site, time_ms at, int64_t values[FIELD_COUNT]);
/* Return when the local hour, day or week of a moment begins. */
time_ms naive_span_begin(
	const struct naive_site *site, enum naive_span span, time_ms at);
/* True if `b` is in the hour, day or week of `a`. */
bool naive_same_span(const struct naive_site *site, enum naive_span span,
	time_ms a, time_ms b);
/* Return the first whole minute after a moment. */
time_ms naive_next_minute(time_ms at);

/* Return the local date of a moment, like 20270101, so many days later. */
uint32_t naive_date(const struct naive_site *site, time_ms at, int days);

#endif
