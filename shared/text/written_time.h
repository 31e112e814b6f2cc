/* text/written_time.h -- dates, times and offsets as people and other programs
 * write them. run/docs/reference/values.md lists the forms.
 *
 * The parser reports which parts a text has. Its caller decides which ones it
 * needs, and whose clock a time without an offset is on. A date is its midnight
 * in ms since 1970, as if it were UTC. Outputs are written only on success.
 */
#ifndef PERCH_TEXT_WRITTEN_TIME_H
#define PERCH_TEXT_WRITTEN_TIME_H

#include "base/view.h"

struct written_time {
	bool has_date, has_offset;
	/* The offset may be the end of a period instead, as in 09:00-09:30. */
	bool may_be_period;
	/* The offset is the difference of the times in "17:30:00 JST
	 * (08:30:00Z)", modulo 24 hours. A person may have edited only one of
	 * them, so compare it with a known clock. */
	bool is_offset_derived;
	time_ms date;
	time_ms of_day;         /* below 48 hours: timetables write 24:10 */
	int64_t offset_minutes; /* east of UTC */
};

/* Take a date that exists, in the years 1970 to 2100. */
bool written_date_scan(const char **text, time_ms *out);
/* Take an offset like Z, +09:00, +0900 or +09, as minutes east of UTC. */
bool written_offset_scan(const char **text, int64_t *out);
/* Take a time of day, with or without a date and an offset. */
bool written_time_scan(const char **text, struct written_time *out);

/* The same for a text that has nothing else. */
bool written_date_parse(time_ms *out, const char *text);
bool written_time_parse(struct written_time *out, const char *text);

#endif
