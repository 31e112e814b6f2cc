/* tests/unit/contract/sun.c -- the sun's times are those of the almanacs.
 *
 * The sources are Japan's observatory (NAOJ), the US Naval Observatory (USNO)
 * and PyEphem 4.1.4.
 */
/* test: short */
#include "unit/unit.h"

#include <stdlib.h>
#include <time.h>

#include "base/random.h"
#include "contract/policy/sun.h"

struct site {
	double north, east;
	int zone; /* hours ahead of UTC */
};
static const struct site tokyo = {35.6581, 139.7414, 9},
			 kagoshima = {31.6, 130.55, 9},
			 nemuro = {43.3333, 145.5833, 9},
			 wakkanai = {45.415, 141.673, 9},
			 yonaguni = {24.467, 122.98, 9}, north_60 = {60, 0, 0},
			 north_80 = {80, 0, 0}, reykjavik = {64.15, -21.94, 0},
			 tromso = {69.65, 18.96, 1};

struct sky {
	struct sun_place place;
	struct sun_day day;
	int64_t midnight; /* a UTC minute */
};

static void look(struct sky *self, const struct site *site, int date)
{
	struct tm parts = {.tm_year = date / 10000 - 1900,
		.tm_mon = date / 100 % 100 - 1,
		.tm_mday = date % 100};
	self->midnight = timegm(&parts) / 60 - site->zone * 60;
	self->place = sun_place_of((uint32_t)((site->north + 90) * 1e7 + 0.5),
		(uint32_t)((site->east + 180) * 1e7 + 0.5));
	sun_day_init(&self->day, &self->place,
		sun_mean_noon(&self->place, self->midnight));
}

static int64_t event_of(struct sun_day *day, enum sun_event event)
{
	return sun_day_event(day, event, INT64_MIN, INT64_MAX);
}

TEST(minutes_of_the_observatories)
{
	static const struct {
		const struct site *site;
		int date, times[2], tolerance; /* as hhmm, and in minutes */
	} cases[] = {
		{&tokyo, 20260320, {545, 1752}, 0},
		{&tokyo, 20260621, {425, 1900}, 0},
		{&tokyo, 20260923, {529, 1737}, 0},
		{&tokyo, 20261222, {647, 1632}, 0},
		{&kagoshima, 20260621, {513, 1926}, 0},
		{&nemuro, 20260320, {522, 1729}, 0},
		{&north_60, 20190101, {902, 1505}, 1},
		{&north_60, 20190621, {236, 2128}, 1},
		{&north_80, 20190221, {1120, 1310}, 2},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct sky sky;
		look(&sky, cases[i].site, cases[i].date);
		for (size_t k = 0; k < 2; k++) {
			int minute = cases[i].times[k] / 100 * 60 +
				     cases[i].times[k] % 100;
			assert_in_range(
				event_of(&sky.day, k ? SUN_SET : SUN_RISE) -
					sky.midnight,
				minute - cases[i].tolerance,
				minute + cases[i].tolerance);
		}
	}
}

TEST(seconds_of_an_ephemeris)
{
	static const struct {
		const struct site *site;
		int date;
		enum sun_event event;
		int time, tolerance; /* as hhmmss, and in seconds */
	} cases[] = {
		{&wakkanai, 20270621, SUN_RISE, 34440, 5},
		{&wakkanai, 20270621, SUN_SET, 192519, 5},
		{&yonaguni, 20270101, SUN_RISE, 73145, 5},
		{&yonaguni, 20270101, SUN_SET, 181103, 5},
		{&reykjavik, 20270621, SUN_RISE, 25441, 10},
		{&reykjavik, 20270620, SUN_SET, 240410, 10},
		{&tokyo, 20260320, SUN_DAWN, 51959, 5},
		{&tokyo, 20260320, SUN_DUSK, 181748, 5},
		{&tokyo, 20261222, SUN_DAWN, 61839, 5},
		{&tokyo, 20261222, SUN_DUSK, 170010, 5},
		{&tromso, 20271221, SUN_DAWN, 93105, 5},
		{&tromso, 20271221, SUN_DUSK, 135301, 5},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct sky sky;
		look(&sky, cases[i].site, cases[i].date);
		enum sun_event event = cases[i].event;
		enum sun_level level = event == SUN_RISE || event == SUN_SET
					       ? SUN_DAYLIGHT
					       : SUN_TWILIGHT;
		int time = cases[i].time, tolerance = cases[i].tolerance;
		int64_t second = sky.midnight * 60 + time / 10000 * 3600 +
				 time / 100 % 100 * 60 + time % 100;

		assert_true(sun_is_up(&sky.place, level, second - tolerance) !=
			    sun_is_morning(event));
		assert_true(sun_is_up(&sky.place, level, second + tolerance) ==
			    sun_is_morning(event));
		assert_true(llabs(event_of(&sky.day, event) * 60 - second) <=
			    30 + tolerance);
	}
}

static int minutes_of_daylight(const struct sky *sky)
{
	int count = 0;
	for (int64_t minute = 0; minute < 1440; minute++)
		count += sun_is_up(&sky->place, SUN_DAYLIGHT,
			(sky->midnight + minute) * 60 + 30);
	return count;
}

TEST(polar_night)
{
	struct sky sky;
	look(&sky, &north_80, 20190220);
	assert_int_equal(minutes_of_daylight(&sky), 0);
	assert_true(sun_day_is_dark(&sky.day, SUN_RISE));
	assert_int_equal(
		event_of(&sky.day, SUN_RISE), event_of(&sky.day, SUN_SET));

	look(&sky, &tromso, 20271221);
	assert_true(sun_day_is_dark(&sky.day, SUN_SET));
	assert_false(sun_day_is_dark(&sky.day, SUN_DUSK));
}

TEST(polar_day)
{
	struct sky sky, next;
	look(&sky, &north_80, 20190414);
	look(&next, &north_80, 20190415);
	assert_int_equal(minutes_of_daylight(&sky), 1440);
	assert_false(sun_day_is_dark(&sky.day, SUN_RISE));
	assert_int_equal(
		event_of(&sky.day, SUN_SET), event_of(&next.day, SUN_RISE));
}

/* A temperate place takes short cuts, and any place answers from earlier
 * questions. Neither may change an event. */
TEST(short_cuts_give_the_defined_events)
{
	struct random random;
	random_seed(&random, 1);
	for (int i = 0; i < 20000; i++) {
		uint32_t latitude = (uint32_t)random_below(&random, 1800000001);
		if (i % 4 == 0)
			latitude = i % 8 ? 300000000 : 1500000000;
		struct sun_place place = sun_place_of(
			latitude, (uint32_t)random_below(&random, 3600000001));
		struct sun_place plain = place;
		plain.is_temperate = false;

		struct sun_day quick, slow;
		int64_t noon = sun_mean_noon(
			&place, (int64_t)random_below(&random, 100000000));
		sun_day_init(&quick, &place, noon);
		sun_day_init(&slow, &plain, noon);
		for (int k = 0; k < 12; k++) {
			enum sun_event event = (enum sun_event)(k % 4);
			int64_t exact = event_of(&slow, event);
			int64_t low = exact - 200 +
				      (int64_t)random_below(&random, 300);
			int64_t high =
				low + 1 + (int64_t)random_below(&random, 100);
			assert_int_equal(
				sun_day_event(&quick, event, low, high),
				exact < low    ? low
				: exact > high ? high
					       : exact);
		}
	}
}
