/* contract/policy/opening_hours_parts.h -- the definitions that the parser and
 * the evaluator of opening hours share.
 */
#ifndef PERCH_CONTRACT_POLICY_OPENING_HOURS_PARTS_H
#define PERCH_CONTRACT_POLICY_OPENING_HOURS_PARTS_H

#include "contract/policy/opening_hours.h"
#include "contract/policy/sun.h"

enum {
	MINUTES_A_DAY = 24 * 60,
	BY_CLOCK = SUN_EVENT_COUNT,

	/* Bits for the first to the fifth such weekday of a month, and for the
	 * last to the fifth last one. */
	WEEK_FIRST = 1,
	WEEK_LAST = 1 << 5,
	WEEK_EVERY = (1 << 10) - 1,

	KEYS_A_YEAR = 16 * 32,
};

/* Return a number that sorts dates. The year 0 stands for every year. */
static inline uint32_t date_key(int64_t year, int64_t month, int64_t day)
{
	return (uint32_t)(year * KEYS_A_YEAR + month * 32 + day);
}

/* The year 0 is a leap year. */
static inline int64_t days_of_month(int64_t year, int64_t month)
{
	if (month != 2)
		return 30 + (month + month / 8) % 2;
	return 28 + (year % 4 == 0 && (year % 100 != 0 || year % 400 == 0));
}

/* Is it evident that no minute is open, whatever the place and the year? */
bool opening_hours_never_open(const struct opening_hours *self);

#endif
