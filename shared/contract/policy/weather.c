/* contract/policy/weather.c -- see weather.h. */
#include "contract/policy/weather.h"

#include "contract/contract.h"
#include "contract/policy/policy.h"

enum { VALUES = FIELD_WEATHER_AGE - FIELD_WIND };

static int64_t value_at(const struct weather *report, unsigned index)
{
	const uint64_t values[VALUES] = {
		report->wind, report->gust, report->rain, report->visibility};

	return (report->has >> index & 1) != 0 ? (int64_t)values[index]
					       : NO_VALUE;
}

/* Return the bits of `has` for which both reports have a value, and that of `a`
 * is worse. */
static uint64_t worse_values(const struct weather *a, const struct weather *b)
{
	uint64_t worse = (a->wind > b->wind ? 1u : 0) |
			 (a->gust > b->gust ? 2u : 0) |
			 (a->rain > b->rain ? 4u : 0) |
			 (a->visibility < b->visibility ? 8u : 0);

	return worse & a->has & b->has;
}

/* Return the report, or an empty report if it does not count now. */
static const struct weather *if_valid(const struct weather *report, time_ms now)
{
	static const struct weather none;
	time_ms age = now - (time_ms)report->measured;

	return report->measured != 0 && age >= -MEASURED_MS_MAX &&
			       age <= WEATHER_MS_MAX
		       ? report
		       : &none;
}

void weather_fill_fields(int64_t out[FIELD_COUNT],
	const struct weather *measured, const struct weather *by_hand,
	uint32_t read, time_ms now)
{
	const struct weather *a = if_valid(measured, now);
	const struct weather *b = if_valid(by_hand, now);
	const struct weather *newer = a->measured >= b->measured ? a : b;
	const struct weather *older = newer == a ? b : a;
	uint64_t only_older = older->has & ~newer->has;
	uint64_t of_older = only_older | worse_values(older, newer);

	for (unsigned i = 0; i < VALUES; i++)
		out[FIELD_WIND + i] =
			value_at((of_older >> i & 1) != 0 ? older : newer, i);

	/* A worker also reports the rain, which no rule reads. That must not
	 * make the weather old while the sensor of the wind is current. */
	bool needs_older = (only_older & read >> FIELD_WIND) != 0;
	time_ms at = (time_ms)(needs_older ? older : newer)->measured;
	out[FIELD_WEATHER_AGE] = at == 0 ? NO_VALUE : (now - at + 999) / 1000;
}
