/* wallet/day.h -- chooses the day of a time that is typed without a date.
 *
 * These functions read no clock. Local times are those of TZ.
 */
#ifndef PERCH_WALLET_DAY_H
#define PERCH_WALLET_DAY_H

#include <time.h>

#include "text/written_time.h"

/* The moments at which the local clocks show a time. They are equal unless the
 * clocks skip that time (early > late), or show it twice (early < late). */
struct moments {
	time_t early, late;
};

/* Return how far the local clocks are ahead of UTC, in seconds. */
time_t day_offset_at(time_t moment);
/* `shown` is the local time as if it were UTC. */
struct moments day_moments_of(time_t shown);

enum day_rule {
	DAY_LAST,      /* the last such time up to the present */
	DAY_NEXT,      /* the first such time after the present */
	DAY_END,       /* the same, as the end of a period that begins now */
	DAY_LATER_END, /* the first such time after the start of a period */
};

struct day_choice {
	enum day_verdict {
		DAY_IS_CLEAR,
		DAY_IS_NOW,      /* the current minute; `shown` is a day away */
		DAY_JUST_MISSED, /* the same for the hour around the present */
		DAY_TOO_LONG, /* an end on the next day, after over 12 hours */
	} verdict;
	time_ms shown; /* the date and the typed time, as if they were UTC */
};

/* `base` is the present, or the period's start for DAY_LATER_END. */
struct day_choice day_choose(
	const struct written_time *typed, enum day_rule rule, time_ms base);

#endif
