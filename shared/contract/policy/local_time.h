/* contract/policy/local_time.h -- the local time of a port.
 *
 * The ledger has the port's offset from UTC, and the times of its next changes.
 * A time zone database would not do: it differs between nodes.
 */
#ifndef PERCH_CONTRACT_POLICY_LOCAL_TIME_H
#define PERCH_CONTRACT_POLICY_LOCAL_TIME_H

#include "gen/policy.h"

enum {
	OFFSET_UTC = 720, /* the utc_offset of UTC (policy.cddl) */
	OFFSET_CHANGES_MAX = POLICY_RECORD_CHANGES_MAX,
};
#define LOCAL_MINUTE_MS INT64_C(60000)
#define LOCAL_HOUR_MS (60 * LOCAL_MINUTE_MS)
#define LOCAL_DAY_MS (24 * LOCAL_HOUR_MS)

struct local_time {
	bool is_set;     /* false: UTC */
	uint64_t offset; /* a utc_offset */
	size_t count;
	struct offset_change changes[OFFSET_CHANGES_MAX];
};

/* Set a local time. False, and nothing is set: a change is not at a whole
 * minute, or not at least a day after the one before. So a window has one at
 * most. */
bool local_time_set(struct local_time *self, uint64_t offset,
	const struct offset_change *changes, size_t count);
/* Return the first change of the offset after `at`, or INT64_MAX. */
time_ms local_next_change(const struct local_time *self, time_ms at);
/* Return how many minutes the port's clock is ahead of UTC at this moment. */
int64_t local_offset_minutes(const struct local_time *self, time_ms at);

/* A moment in the Gregorian calendar. */
struct local_date {
	int64_t year, month, day; /* month and day: from 1 */
	int64_t weekday;          /* 1 Monday to 7 Sunday (ISO 8601) */
	int64_t minute;           /* since midnight */
	uint64_t offset;          /* the clock's utc_offset then */
};
struct local_date local_date_at(const struct local_time *self, time_ms at);

static inline time_ms earlier_of(time_ms a, time_ms b)
{
	return a < b ? a : b;
}

/* The time [from, until), in UTC. */
struct period {
	time_ms from, until;
};
/* Return the clock hour, the day, or the week from Monday on, of a moment. A
 * day has 23 or 25 hours if summer time begins or ends. */
struct period local_hour(const struct local_time *self, time_ms at);
struct period local_day(const struct local_time *self, time_ms at);
struct period local_week(const struct local_time *self, time_ms at);

#endif
