/* wallet/day.c -- see day.h. */
#include "day.h"

#include <stdlib.h>

enum { MINUTE = 60, HOUR = 60 * MINUTE, DAY = 24 * HOUR };

time_t day_offset_at(time_t moment)
{
	struct tm here;

	localtime_r(&moment, &here);
	return here.tm_gmtoff;
}

struct moments day_moments_of(time_t shown)
{
	/* The clocks may change on that day. So try the offset of the day
	 * before, and that of the day after. */
	time_t early = shown - day_offset_at(shown - DAY);
	time_t late = shown - day_offset_at(shown + DAY);
	bool early_fits = early + day_offset_at(early) == shown;
	bool late_fits = late + day_offset_at(late) == shown;

	if (early_fits != late_fits)
		early = late = early_fits ? early : late;
	return (struct moments){early, late};
}

static struct moments moments_on(const struct written_time *typed, time_t day)
{
	time_t shown = day * DAY + typed->of_day / 1000;
	time_t fixed = shown - typed->offset_minutes * MINUTE;

	return typed->has_offset ? (struct moments){fixed, fixed}
				 : day_moments_of(shown);
}

struct day_choice day_choose(
	const struct written_time *typed, enum day_rule rule, time_ms base_ms)
{
	time_t base = base_ms / 1000, step = rule == DAY_LAST ? -1 : 1;
	time_t offset = typed->has_offset ? typed->offset_minutes * MINUTE
					  : day_offset_at(base);
	time_t today = (base + offset) / DAY, day = today;
	struct moments at = moments_on(typed, day);

	if ((at.early > base) != (step > 0) && (at.late > base) != (step > 0))
		at = moments_on(typed, day += step);

	/* The same time on the other side of `base`. */
	time_t missed = moments_on(typed, day - step).late;
	struct day_choice choice = {
		DAY_IS_CLEAR, (time_ms)day * DAY * 1000 + typed->of_day};

	if (rule >= DAY_END && day != today && at.late - base > 12 * HOUR)
		choice.verdict = DAY_TOO_LONG;
	else if (rule < DAY_END && missed / MINUTE == base / MINUTE)
		choice.verdict = DAY_IS_NOW;
	else if (rule != DAY_LATER_END && llabs(missed - base) <= HOUR)
		choice.verdict = DAY_JUST_MISSED;
	return choice;
}
