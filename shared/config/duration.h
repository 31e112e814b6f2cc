/* config/duration.h -- durations like "250ms", "5s", "10m", "2h", "1d", and UTC
 * times, as text.
 */
#ifndef PERCH_CONFIG_DURATION_H
#define PERCH_CONFIG_DURATION_H

#include "base/err.h"
#include "base/view.h"

/* Convert a duration like "90s", "1m30s" or "1.5m" to milliseconds, at most 366
 * days. "0" needs no unit. ERR_ENCODING: malformed or too long. */
MUST_CHECK enum err duration_parse(const char *text, time_ms *out);
/* The same for one whole number and its unit. The genesis has only this form
 * and that of utc_parse, because earlier releases must read the same file. */
MUST_CHECK enum err duration_parse_plain(const char *text, time_ms *out);

/* Write a duration that is not negative, like "2h" or "1m10s". Return `out`. */
char *duration_format(char out[32], time_ms duration);

/* Convert a UTC time in ISO 8601, to the second or millisecond, with "Z" at the
 * end: 2026-01-31T08:30:00Z. ERR_ENCODING: anything else. */
MUST_CHECK enum err utc_parse(const char *text, time_ms *out);

/* Convert a time of RFC 3339, like 2026-01-31T17:30:00.123456+09:00, or any
 * other form of text/written_time.h with a date and an offset. ERR_ENCODING:
 * anything else, or a time before 1970 or after 2100. */
MUST_CHECK enum err rfc3339_parse(const char *text, time_ms *out);

/* Write a UTC time to `out`, like 2026-01-31T08:30:00Z. Return `out`. */
char *utc_format(char out[32], time_ms time);
/* The same as a clock shows it that is so many minutes east of UTC, like
 * 2026-01-31T17:30:00+09:00. */
char *offset_format(char out[32], time_ms time, int minutes);

#endif
