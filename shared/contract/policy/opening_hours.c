/* contract/policy/opening_hours.c -- evaluates opening hours.
 *
 * The rules paint the minutes of one local day, in their order. They paint only
 * the part that the question is about, so the sun is rarely computed in full.
 */
#include "contract/policy/opening_hours.h"

#include <string.h>

#include "contract/policy/opening_hours_parts.h"

/* ---- a set of the minutes of a day ---- */

struct day_minutes {
	uint64_t words[(MINUTES_A_DAY + 63) / 64];
};

static void paint(
	struct day_minutes *self, int64_t from, int64_t until, bool is_open)
{
	from = from < 0 ? 0 : from;
	until = until > MINUTES_A_DAY ? MINUTES_A_DAY : until;

	for (; from < until; from = (from | 63) + 1) {
		uint64_t bits = UINT64_MAX << (from & 63);
		if (until <= (from | 63))
			bits &= ~(UINT64_MAX << (until & 63));
		uint64_t *word = &self->words[from >> 6];
		*word = is_open ? *word | bits : *word & ~bits;
	}
}

/* Return the first minute in [from, until) in this state, or a later one. */
static int64_t find(const struct day_minutes *self, int64_t from, int64_t until,
	bool is_open)
{
	for (; from < until; from = (from | 63) + 1) {
		uint64_t word = self->words[from >> 6];
		uint64_t bits = (is_open ? word : ~word) >> (from & 63);
		if (bits != 0)
			return from + __builtin_ctzll(bits);
	}
	return until;
}

/* ---- the days that a rule selects ---- */

struct calendar_day {
	uint32_t key;    /* its date_key() */
	uint16_t weeks;  /* its WEEK_ bits */
	uint8_t weekday; /* 0 is Monday */
	bool is_holiday;
};

static bool is_holiday(const struct opening_place *place, int64_t day)
{
	size_t low = 0, high = place->holiday_count;
	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (place->holidays[middle] < day)
			low = middle + 1;
		else
			high = middle;
	}
	return low < place->holiday_count && place->holidays[low] == day;
}

/* Describe a day since 1970, as far as the hours ask about it. */
static struct calendar_day calendar_day_of(const struct opening_hours *self,
	const struct opening_place *place, int64_t day)
{
	static const struct local_time utc = {.is_set = false};
	struct calendar_day out = {
		.weeks = WEEK_EVERY,
		.weekday = (uint8_t)((day + 3) % 7),
		.is_holiday = self->uses_holidays && is_holiday(place, day),
	};
	if (!self->uses_dates)
		return out;

	struct local_date date = local_date_at(&utc, day * LOCAL_DAY_MS);
	int64_t left = days_of_month(date.year, date.month) - date.day;
	/* No text names a later year, and the key must not overflow. */
	out.key = date_key(
		date.year < 10000 ? date.year : 10000, date.month, date.day);
	out.weeks = (uint16_t)(WEEK_FIRST << (date.day - 1) / 7 |
			       WEEK_LAST << left / 7);
	return out;
}

static bool dates_contain(struct opening_dates dates, uint32_t key)
{
	if (dates.first < KEYS_A_YEAR)
		key %= KEYS_A_YEAR;
	if (dates.first > dates.last)
		return key >= dates.first || key <= dates.last;
	return key >= dates.first && key <= dates.last;
}

static bool selects(const struct opening_hours *self,
	const struct opening_rule *rule, struct calendar_day day)
{
	if (!(rule->weeks[day.weekday] & day.weeks) &&
		!(rule->on_holidays && day.is_holiday))
		return false;

	for (size_t i = rule->dates_from; i < rule->dates_until; i++) {
		if (dates_contain(self->dates[i], day.key))
			return true;
	}
	return rule->dates_from == rule->dates_until;
}

/* ---- painting ---- */

enum { SUN_DAYS = 4 }; /* yesterday to the day after tomorrow */

struct hours_scan {
	const struct opening_hours *hours;
	const struct opening_place *place;

	/* The present piece of time has one local date and one offset. */
	int64_t day;         /* since 1970 */
	int64_t midnight;    /* the UTC minute of its 00:00, by this offset */
	int64_t from, until; /* minutes of the day */
	struct day_minutes open;

	struct sun_place sun;
	int64_t mean_noon;
	struct sun_day sun_days[SUN_DAYS]; /* a cache, by the day */
};

/* Return the sun of the day that is so many days after the present one. */
static struct sun_day *sun_after(struct hours_scan *scan, int64_t days)
{
	struct sun_day *sun =
		&scan->sun_days[(uint64_t)(scan->day + days) % SUN_DAYS];
	int64_t noon = scan->mean_noon + days * MINUTES_A_DAY;
	if (sun->mean_noon != noon)
		sun_day_init(sun, &scan->sun, noon);
	return sun;
}

/* Return a time of another day as a minute of the piece, clamped to it. */
static int64_t minute_of(
	struct hours_scan *scan, struct opening_time time, int64_t days)
{
	if (time.event == BY_CLOCK) {
		int64_t minute = days * MINUTES_A_DAY + time.minutes;
		return minute < scan->from    ? scan->from
		       : minute > scan->until ? scan->until
					      : minute;
	}

	int64_t zero = scan->midnight - time.minutes;
	return sun_day_event(sun_after(scan, days + time.days), time.event,
		       zero + scan->from, zero + scan->until) -
	       zero;
}

/* Does the span need light that this day does not have? */
static bool lacks_light(
	struct hours_scan *scan, struct opening_span span, int64_t days)
{
	uint8_t from = span.from.event, until = span.until.event;
	return ((from == SUN_DAWN || from == SUN_RISE) &&
		       sun_day_is_dark(sun_after(scan, days), from)) ||
	       ((until == SUN_SET || until == SUN_DUSK) &&
		       sun_day_is_dark(sun_after(scan, days), until));
}

/* Paint the spans that a rule has on the day so many days after this one. */
static void paint_rule(
	struct hours_scan *scan, const struct opening_rule *rule, int64_t days)
{
	for (size_t i = rule->spans_from; i < rule->spans_until; i++) {
		struct opening_span span = scan->hours->spans[i];
		int64_t from = minute_of(scan, span.from, days);
		if (from == scan->until)
			continue;

		int64_t until = minute_of(scan, span.until, days);
		if (from < until && !lacks_light(scan, span, days))
			paint(&scan->open, from, until, !rule->closes);
	}
	if (days == 0 && rule->spans_from == rule->spans_until)
		paint(&scan->open, scan->from, scan->until, !rule->closes);
}

/* Paint the part of yesterday's or tomorrow's spans that is on this day. */
static void paint_neighbour(
	struct hours_scan *scan, const struct opening_rule *rule, int64_t days)
{
	bool may_reach =
		days < 0 && rule->clock_end - MINUTES_A_DAY > scan->from;
	if (rule->sun_reach > 0) {
		int64_t noon =
			scan->mean_noon - scan->midnight + days * MINUTES_A_DAY;
		may_reach |= days < 0 ? noon + rule->sun_reach > scan->from
				      : noon - rule->sun_reach < scan->until;
	}

	if (may_reach && selects(scan->hours, rule,
				 calendar_day_of(scan->hours, scan->place,
					 scan->day + days)))
		paint_rule(scan, rule, days);
}

static void paint_piece(struct hours_scan *scan)
{
	const struct opening_hours *hours = scan->hours;
	struct calendar_day today =
		calendar_day_of(hours, scan->place, scan->day);

	size_t first = hours->rule_count;
	while (first > 0) {
		const struct opening_rule *rule = &hours->rules[--first];
		if (first > 0 && rule->replaces && selects(hours, rule, today))
			break;
	}

	memset(&scan->open, 0, sizeof(scan->open));
	for (size_t i = first; i < hours->rule_count; i++) {
		const struct opening_rule *rule = &hours->rules[i];
		if (selects(hours, rule, today))
			paint_rule(scan, rule, 0);
		if (rule->clock_end > MINUTES_A_DAY || rule->sun_reach > 0) {
			paint_neighbour(scan, rule, -1);
			paint_neighbour(scan, rule, 1);
		}
	}
}

/* Begin a piece at the minute of `from`. Its end is `until`, midnight or a
 * change of the offset. */
static void begin_piece(struct hours_scan *scan, time_ms from, time_ms until)
{
	const struct local_time *local_time = scan->place->local_time;
	int64_t minute = from / LOCAL_MINUTE_MS;
	/* One day more keeps the first hours of 1970 from being negative. */
	int64_t wall =
		minute + local_offset_minutes(local_time, from) + MINUTES_A_DAY;
	scan->day = wall / MINUTES_A_DAY - 1;
	scan->from = wall % MINUTES_A_DAY;
	scan->midnight = minute - scan->from;

	time_ms change = local_next_change(local_time, from);
	time_ms end = change < until ? change : until;
	int64_t last = (end - 1) / LOCAL_MINUTE_MS - scan->midnight;
	scan->until = last < MINUTES_A_DAY ? last + 1 : MINUTES_A_DAY;

	if (scan->hours->uses_sun)
		scan->mean_noon = sun_mean_noon(&scan->sun, scan->midnight);
}

static time_ms first_moment(const struct opening_hours *self,
	const struct opening_place *place, struct period period, bool is_open)
{
	struct hours_scan scan;
	scan.hours = self;
	scan.place = place;
	scan.mean_noon = 0;
	if (self->uses_sun) {
		if (!place->has_location)
			return is_open || period.from > period.until
				       ? period.until
				       : period.from;
		scan.sun = sun_place_of(place->latitude, place->longitude);
		for (size_t i = 0; i < SUN_DAYS; i++)
			scan.sun_days[i].mean_noon = INT64_MIN;
	}

	for (time_ms at = period.from; at < period.until;) {
		begin_piece(&scan, at, period.until);
		paint_piece(&scan);

		int64_t found =
			find(&scan.open, scan.from, scan.until, is_open);
		if (found == scan.from)
			return at;
		if (found < scan.until)
			return (scan.midnight + found) * LOCAL_MINUTE_MS;
		at = (scan.midnight + scan.until) * LOCAL_MINUTE_MS;
	}
	return period.until;
}

time_ms opening_hours_first_closed(const struct opening_hours *self,
	const struct opening_place *place, time_ms from, time_ms until)
{
	return first_moment(self, place, (struct period){from, until}, false);
}

time_ms opening_hours_first_open(const struct opening_hours *self,
	const struct opening_place *place, time_ms from, time_ms until)
{
	return first_moment(self, place, (struct period){from, until}, true);
}

/* ---- hours that are never open ---- */

/* The days on which a rule may paint, as far as the text shows them. */
struct kind_of_day {
	const struct opening_rule *dated; /* its dates, or NULL for any */
	size_t weekday;
	uint16_t weeks;
	bool is_holiday;
};

static bool dates_cover(struct opening_dates outer, struct opening_dates inner)
{
	if (outer.first == inner.first && outer.last == inner.last)
		return true;
	return outer.first <= inner.first && inner.first <= inner.last &&
	       inner.last <= outer.last;
}

static bool selects_all(const struct opening_hours *self,
	const struct opening_rule *rule, struct kind_of_day kind)
{
	if ((kind.weeks & ~rule->weeks[kind.weekday]) &&
		!(rule->on_holidays && kind.is_holiday))
		return false;
	if (rule->dates_from == rule->dates_until)
		return true;
	if (!kind.dated || kind.dated->dates_from == kind.dated->dates_until)
		return false;

	for (size_t i = kind.dated->dates_from; i < kind.dated->dates_until;
		i++) {
		size_t k = rule->dates_from;
		while (k < rule->dates_until &&
			!dates_cover(self->dates[k], self->dates[i]))
			k++;
		if (k == rule->dates_until)
			return false;
	}
	return true;
}

/* Paint the most that a rule can open, or the least that it closes. */
static void paint_at_best(struct day_minutes *open,
	const struct opening_hours *self, const struct opening_rule *rule,
	int64_t days)
{
	int64_t shift = days * MINUTES_A_DAY;
	for (size_t i = rule->spans_from; i < rule->spans_until; i++) {
		struct opening_span span = self->spans[i];
		bool is_overnight = span.until.days > 0 ||
				    span.until.minutes > MINUTES_A_DAY;
		if (span.from.event == BY_CLOCK && span.until.event == BY_CLOCK)
			paint(open, shift + span.from.minutes,
				shift + span.until.minutes, !rule->closes);
		else if (!rule->closes)
			paint(open, shift,
				shift + (is_overnight ? 2 : 1) * MINUTES_A_DAY,
				true);
	}
	if (rule->spans_from == rule->spans_until)
		paint(open, shift, shift + MINUTES_A_DAY, !rule->closes);
}

/* Do the later rules leave a minute that the rule at `index` opens? */
static bool survives(const struct opening_hours *self, size_t index,
	struct kind_of_day kind, int64_t days)
{
	struct day_minutes open = {{0}};
	paint_at_best(&open, self, &self->rules[index], days);

	for (size_t i = index + 1; i < self->rule_count; i++) {
		const struct opening_rule *rule = &self->rules[i];
		if (!selects_all(self, rule, kind))
			continue;
		if (rule->replaces)
			return false;
		if (rule->closes)
			paint_at_best(&open, self, rule, 0);
	}
	return find(&open, 0, MINUTES_A_DAY, true) < MINUTES_A_DAY;
}

bool opening_hours_never_open(const struct opening_hours *self)
{
	for (size_t i = 0; i < self->rule_count; i++) {
		const struct opening_rule *rule = &self->rules[i];
		for (size_t day = 0; day < 7 && !rule->closes; day++) {
			struct kind_of_day plain = {
				rule, day, rule->weeks[day], false};
			struct kind_of_day holiday = {
				rule, day, WEEK_EVERY, true};
			struct kind_of_day next = {
				NULL, (day + 1) % 7, WEEK_EVERY, false};

			if ((plain.weeks && survives(self, i, plain, 0)) ||
				(rule->on_holidays &&
					survives(self, i, holiday, 0)))
				return false;
			if ((plain.weeks || rule->on_holidays) &&
				survives(self, i, next, -1))
				return false;
		}
	}
	return true;
}
