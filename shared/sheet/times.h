/* sheet/times.h -- dates and times in the forms that spreadsheets write.
 *
 * Each function returns NULL, or the cause and the fix of a mistake, not yet
 * translated. A date is its midnight in ms since 1970, as if it were UTC.
 */
#ifndef PERCH_SHEET_TIMES_H
#define PERCH_SHEET_TIMES_H

#include "contract/policy/local_time.h"

struct sheet_time {
	time_ms date;   /* 0: the cell names none */
	time_ms of_day; /* whole seconds, up to 48 hours */
	bool has_offset;
	int64_t offset_minutes;
};

const char *sheet_date_parse(time_ms *out, const char *text);
const char *sheet_time_parse(struct sheet_time *out, const char *text);
/* Find the one moment at which a port's clock shows this time on this date. */
const char *sheet_time_resolve(time_ms *out, const struct sheet_time *time,
	time_ms date, const struct local_time *clock);

#endif
