/* sheet/times.h -- dates and times in the forms that spreadsheets write.
 *
 * Each function returns NULL, or the cause and the fix of a mistake, not yet
 * translated. A date is its midnight in ms since 1970, as if it were UTC.
 */
#ifndef PERCH_SHEET_TIMES_H
#define PERCH_SHEET_TIMES_H

#include "contract/policy/local_time.h"
#include "text/written_time.h"

const char *sheet_date_parse(time_ms *out, const char *text);
/* The time is rounded to the second. */
const char *sheet_time_parse(struct written_time *out, const char *text);
/* Find the one moment that a time means on this date at a port. */
const char *sheet_time_resolve(time_ms *out, const struct written_time *time,
	time_ms date, const struct local_time *clock);

#endif
