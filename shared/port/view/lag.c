/* port/view/lag.c -- see lag.h. */
#include "lag.h"

void lag_on_timetable(struct lag *lag, uint64_t height)
{
	if (height >= lag->last.height)
		lag->since = lag->last.at;
	if (height < lag->goal.height)
		return;

	if (lag->since < lag->goal.at)
		lag->since = lag->goal.at;
	lag->goal = lag->last;
}
