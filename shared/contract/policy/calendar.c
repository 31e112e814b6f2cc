/* contract/policy/calendar.c -- daylight, holidays and opening hours at a port,
 * for its rules.
 *
 * Each function answers for a moment, and says how long the answer lasts. It
 * looks no further than its caller needs, because the sun is costly.
 */
#include "contract/policy/calendar.h"

#include "contract/policy/sun.h"

/* Work (booking_request.h) for one day, in the worst case. */
enum { SUN_WORK = 256, HOURS_WORK = 48, HOURS_PART_WORK = 4 };

/* Sunset is never later than so many minutes after the mean noon. */
enum { SUNSET_LATEST = 13 * 60, DAY_MINUTES = 24 * 60 };

static const struct local_time utc;

static void search_sun(struct policy_check *check, struct period range)
{
	const struct port *port = check->port;
	int64_t from = range.from / LOCAL_MINUTE_MS;
	int64_t end = (range.until - 1) / LOCAL_MINUTE_MS + 1;
	struct sun_place place = sun_place_of(port->latitude, port->longitude);
	int64_t noon = sun_mean_noon(&place, from - SUNSET_LATEST), set = from;
	struct sun_day day;

	/* Find the first day whose light is not over. */
	for (; set == from; noon += DAY_MINUTES) {
		sun_day_init(&day, &place, noon);
		set = sun_day_event(&day, SUN_SET, from, end);
	}

	int64_t rise = sun_day_event(&day, SUN_RISE, from, end);
	int64_t last = rise == from ? set : rise;

	check->work += SUN_WORK;
	check->is_day = rise == from;
	check->sun_changes = last < end;
	check->sun_time = (struct period){range.from, last * LOCAL_MINUTE_MS};
}

int64_t policy_check_daylight(
	struct policy_check *check, struct period range, time_ms *until)
{
	struct period known = check->sun_time;

	*until = INT64_MAX;
	if (!check->port->is_located)
		return NO_VALUE;

	if (range.from < known.from || range.from >= known.until ||
		(range.until > known.until && !check->sun_changes))
		search_sun(check, range);
	*until = check->sun_time.until;
	return check->is_day;
}

/* ---- opening hours ---- */

/* Times can pass midnight, so the hours of a day depend on its neighbours. */
enum { NEAR_DAYS = 3 };
struct near_days {
	int64_t first; /* yesterday, in days since 1970 */
	unsigned known,
		unknown; /* a bit for each that is or may be a holiday */
};

int64_t policy_holiday(const struct policy *policy, bool for_authority,
	const struct local_date *date)
{
	enum holiday found = holidays_at(policy_holidays(policy, true), date);

	if (!for_authority) {
		enum holiday own =
			holidays_at(policy_holidays(policy, false), date);
		found = own > found ? own : found;
	}
	return found == HOLIDAY_UNKNOWN ? NO_VALUE : found == HOLIDAY_YES;
}

static struct near_days near_days_of(const struct policy *policy,
	const struct port_clause *clause, int64_t today)
{
	struct near_days near = {.first = today - 1};

	for (unsigned i = 0; i < NEAR_DAYS; i++) {
		struct local_date date =
			local_date_at(&utc, (near.first + i) * LOCAL_DAY_MS);
		int64_t value =
			policy_holiday(policy, clause->by_authority, &date);

		near.known |= (value == 1 ? 1u : 0) << i;
		near.unknown |= (value == NO_VALUE ? 1u : 0) << i;
	}
	return near;
}

/* True if the hours are closed at the start of a range, with these holidays
 * from the day `first` on. Cut the range where that changes. */
static bool is_closed(struct policy_check *check,
	const struct opening_hours *hours, struct period *range, int64_t first,
	unsigned holidays)
{
	uint32_t days[NEAR_DAYS];
	struct opening_place place = {
		.local_time = &check->policy->local,
		.has_location = check->port->is_located,
		.latitude = check->port->latitude,
		.longitude = check->port->longitude,
		.holidays = days,
	};

	for (unsigned i = 0; i < NEAR_DAYS; i++) {
		if ((holidays >> i & 1) != 0)
			days[place.holiday_count++] = (uint32_t)(first + i);
	}
	check->work += HOURS_WORK + (hours->uses_sun ? SUN_WORK : 0u) +
		       HOURS_PART_WORK *
			       (size_t)(hours->rule_count + hours->span_count);

	time_ms closes = opening_hours_first_closed(
		hours, &place, range->from, range->until);
	range->until = closes > range->from
			       ? closes
			       : opening_hours_first_open(hours, &place,
					 range->from, range->until);
	return closes == range->from;
}

int64_t policy_check_closed(struct policy_check *check,
	const struct port_clause *clause, struct period range, time_ms *until)
{
	const struct opening_hours *hours = clause->opening;
	const struct local_time *local = &check->policy->local;
	time_ms shift =
		local_offset_minutes(local, range.from) * LOCAL_MINUTE_MS;
	int64_t today = (range.from + shift) / LOCAL_DAY_MS;
	struct near_days near = {0};

	range.until = earlier_of(
		earlier_of(range.until, local_next_change(local, range.from)),
		(today + 1) * LOCAL_DAY_MS - shift);
	if (hours->uses_holidays)
		near = near_days_of(check->policy, clause, today);

	/* Try all that the unknown days could be. */
	bool may_be[2] = {false, false};
	for (unsigned guess = 0; guess <= near.unknown; guess++) {
		if ((guess & ~near.unknown) == 0)
			may_be[is_closed(check, hours, &range, near.first,
				near.known | guess)] = true;
	}

	*until = range.until;
	return may_be[false] && may_be[true] ? NO_VALUE : may_be[true];
}
