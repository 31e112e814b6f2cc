/* tests/unit/contract/opening_hours.c -- the meaning of opening hours, and the
 * texts that are refused. system_opening_hours compares with the reference. */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "contract/policy/opening_hours.h"
#include "contract/policy/sun.h"
#include "unit/fixtures/manual.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static const struct local_time utc = {.is_set = false},
			       japan = {.is_set = true,
				       .offset = OFFSET_UTC + 540},
			       norway = {.is_set = true,
				       .offset = OFFSET_UTC + 60};
static const uint32_t holidays[] = {
	20819, 20829, 20860}; /* 2027: 01-01, 01-11, 02-11 */
static const struct opening_place tokyo = {&japan, true, 1256581000, 3197414000,
					  holidays, COUNT(holidays)},
				  tokyo_in_utc = {&utc, true, 1256581000,
					  3197414000},
				  reykjavik = {&utc, true, 1541500000,
					  1580600000},
				  tromso = {&norway, true, 1596500000,
					  1989600000},
				  nowhere = {&utc};

static struct opening_hours parsed(const char *text)
{
	struct opening_hours hours;
	struct opening_error error;
	if (!opening_hours_parse(&hours, &error, view_text(text)))
		fail_msg("%s: %s at %d", text, opening_faults[error.fault].name,
			error.span.at);
	return hours;
}

static time_ms midnight_of(const struct opening_place *place, int date)
{
	struct tm parts = {.tm_year = date / 10000 - 1900,
		.tm_mon = date / 100 % 100 - 1,
		.tm_mday = date % 100};
	time_ms at = timegm(&parts) * INT64_C(1000);
	return at -
	       local_offset_minutes(place->local_time, at - 3 * LOCAL_HOUR_MS) *
		       LOCAL_MINUTE_MS;
}

/* Return the open times of 24 hours, in hours and minutes since midnight. */
static const char *open_times(
	const char *text, const struct opening_place *place, int date)
{
	static char out[200];
	struct opening_hours hours = parsed(text);
	time_ms midnight = midnight_of(place, date),
		end = midnight + LOCAL_DAY_MS;
	int size = 0;
	out[0] = out[1] = '\0';

	for (time_ms at = midnight; (at = opening_hours_first_open(
					     &hours, place, at, end)) < end;) {
		int from = (int)((at - midnight) / LOCAL_MINUTE_MS);
		at = opening_hours_first_closed(&hours, place, at, end);
		int until = (int)((at - midnight) / LOCAL_MINUTE_MS);
		size += snprintf(out + size, sizeof(out) - (size_t)size,
			",%02d:%02d-%02d:%02d", from / 60, from % 60,
			until / 60, until % 60);
	}
	return out + 1;
}

struct day_case {
	const char *text;
	int date;
	const char *open;
};

static void check_days(const struct opening_place *place,
	const struct day_case *cases, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		const char *open =
			open_times(cases[i].text, place, cases[i].date);
		if (strcmp(open, cases[i].open) != 0)
			fail_msg("%s on %d: \"%s\"", cases[i].text,
				cases[i].date, open);
	}
}

#define ALL_DAY "00:00-24:00"

/* 2027-01-04 is a Monday. */
TEST(weekdays_and_rules)
{
	static const struct day_case cases[] = {
		{"24/7", 20270104, ALL_DAY},
		{"off", 20270104, ""},
		{"Fr-Mo", 20270104, ALL_DAY},
		{"Fr-Mo", 20270105, ""},
		{"Mo-Fr 09:00-17:00; We 13:00-15:00", 20270106, "13:00-15:00"},
		{"Mo-Fr 09:00-12:00, We 13:00-15:00", 20270106,
			"09:00-12:00,13:00-15:00"},
		{"Mo-Fr 09:00-17:00; We 12:00-13:00 off", 20270106,
			"09:00-12:00,13:00-17:00"},
		{"Mo-Fr 22:00-02:00", 20270109, "00:00-02:00"},
		{"Mo-Fr 22:00-26:00", 20270104, "22:00-24:00"},
		{"Mo-Fr 22:00-02:00; Sa off", 20270109, ""},
		{"Mo-Fr 22:00-02:00; Sa 10:00-12:00", 20270109, "10:00-12:00"},
		{"Mo-Fr 22:00-02:00; Fr off", 20270109, "00:00-02:00"},
		{"Sa off; Fr 22:00-02:00", 20270109, "00:00-02:00"},
		{"Mo 10:00-10:00", 20270105, "00:00-10:00"},
		{"mon,THU 8:30-12:30 14:00-18:00, tue 08:30-12:30;", 20270107,
			"08:30-12:30,14:00-18:00"},
		{"daily 06:00 - 22:00 open", 20270110, "06:00-22:00"},
	};
	check_days(&tokyo, cases, COUNT(cases));
}

TEST(dates_and_holidays)
{
	static const struct day_case cases[] = {
		{"24/7; Dec 29-Jan 03 off", 20270103, ""},
		{"24/7; Dec 29-Jan 03 off", 20270104, ALL_DAY},
		{"2026 Dec 29-2027 Jan 03", 20270103, ALL_DAY},
		{"2026 Dec 29-2027 Jan 03", 20280103, ""},
		{"Nov-Feb: Tu 10:00-12:00", 20280229, "10:00-12:00"},
		{"Feb 29", 20270301, ""},
		{"Dec 01-Feb 29", 20270301, ""},
		{"Feb 22-28", 20270228, ALL_DAY},
		{"Feb 25-Feb 24", 20270104, ALL_DAY},
		{"2026,2028-2030", 20290104, ALL_DAY},
		{"2027 Jan-Mar 10:00-12:00", 20270331, "10:00-12:00"},
		{"Jun We[2-3]", 20270616, ALL_DAY},
		{"Dec 31 22:00-02:00", 20270101, "00:00-02:00"},
		{"Su[-1]", 20270131, ALL_DAY},
		{"Su[-1]", 20270124, ""},
		{"Su[1,3-4]", 20270124, ALL_DAY},
		{"Mo-Fr 09:00-17:00; PH off", 20270111, ""},
		{"Mo-Fr 09:00-17:00; PH off", 20270112, "09:00-17:00"},
		{"Su,PH 22:00-01:00", 20270212, "00:00-01:00"},
		{"Jan PH", 20270101, ALL_DAY},
		{"Jan PH", 20270211, ""},
	};
	check_days(&tokyo, cases, COUNT(cases));
}

TEST(the_sun_in_tokyo)
{
	static const struct day_case cases[] = {
		{"sunrise-sunset", 20261222, "06:47-16:32"},
		{"dawn-dusk", 20261222, "06:19-17:00"},
		{"(sunrise+00:30)-(sunset-01:00)", 20261222, "07:17-15:32"},
		{"17:00-sunset", 20261222, ""},
		{"17:00-sunset", 20260621, "17:00-19:00"},
		{"sunrise-06:00", 20261222, ""},
		{"sunset-18:00", 20260621, ""},
		{"sunset-sunrise", 20261222, "00:00-06:47,16:32-24:00"},
		{"Mo 22:00-sunrise", 20261222, "00:00-06:47"},
		{"Mo sunset-02:00; Mo off", 20261222, "00:00-02:00"},
		{"Mo sunrise-01:00", 20261222, "00:00-01:00"},
		{"06:00-18:00; sunset-sunrise off", 20261222, "06:47-16:32"},
	};
	check_days(&tokyo, cases, COUNT(cases));
}

TEST(the_sun_beyond_midnight_and_near_the_pole)
{
	static const struct day_case north[] = {
		{"sunrise-sunset", 20271221, ""},
		{"(sunrise-01:00)-(sunset+01:00)", 20271221, ""},
		{"09:00-sunset", 20271221, ""},
		{"sunrise-15:00", 20271221, ""},
		{"dawn-dusk", 20271221, "09:31-13:53"},
		{"sunset-sunrise", 20271221, ALL_DAY},
		{"sunrise-sunset", 20270621, ALL_DAY},
		{"sunset-sunrise", 20270621, ""},
	};
	check_days(&tromso, north, COUNT(north));

	assert_string_equal(open_times("sunrise-sunset", &reykjavik, 20270621),
		"00:00-00:04,02:55-24:00");
	assert_string_equal(
		open_times("sunrise-sunset", &tokyo_in_utc, 20261221),
		"00:00-07:31,21:47-24:00");
	assert_string_equal(
		open_times("24/7; sunset-sunrise off", &nowhere, 20270621), "");
}

/* The hours must not open a dark minute, or close a bright one. Only a sun that
 * grazes the horizon at noon or midnight may be missed. */
TEST(daylight_is_when_the_sun_is_up)
{
	const struct opening_place *places[] = {
		&tokyo, &tokyo_in_utc, &reykjavik, &tromso};
	struct opening_hours hours = parsed("sunrise-sunset");

	for (size_t i = 0; i < COUNT(places); i++) {
		struct sun_place sun =
			sun_place_of(places[i]->latitude, places[i]->longitude);
		time_ms from = midnight_of(places[i], 20270101);
		for (time_ms at = from; at < from + 365 * LOCAL_DAY_MS;
			at += 7 * LOCAL_MINUTE_MS) {
			bool is_open = opening_hours_first_closed(&hours,
					       places[i], at, at + 1) > at;
			assert_true(is_open == sun_is_up(&sun, SUN_DAYLIGHT,
						       at / 1000 + 30));
		}
	}
}

TEST(a_window_is_exact_to_the_millisecond)
{
	struct opening_hours hours = parsed("Mo-Fr 09:00-17:00");
	time_ms friday = midnight_of(&tokyo, 20270108),
		close = friday + 17 * LOCAL_HOUR_MS;

	assert_int_equal(opening_hours_first_closed(
				 &hours, &tokyo, close - 5, close - 1),
		close - 1);
	assert_int_equal(opening_hours_first_closed(
				 &hours, &tokyo, close - 5, close + 1),
		close);
	assert_int_equal(opening_hours_first_closed(
				 &hours, &tokyo, close + 5, close + 9),
		close + 5);
	assert_int_equal(
		opening_hours_first_open(&hours, &tokyo, close, close + 9),
		close + 9);
	assert_int_equal(opening_hours_first_open(&hours, &tokyo, close,
				 close + 7 * LOCAL_DAY_MS),
		friday + 81 * LOCAL_HOUR_MS);
}

/* Hours follow the port's clock: it skips 02:00 to 03:00, or shows it twice. */
TEST(summer_time)
{
	struct local_time berlin;
	struct offset_change changes[] = {
		{.at = (uint64_t)(midnight_of(&nowhere, 20270328) +
				  LOCAL_HOUR_MS),
			.offset = OFFSET_UTC + 120},
		{.at = (uint64_t)(midnight_of(&nowhere, 20271031) +
				  LOCAL_HOUR_MS),
			.offset = OFFSET_UTC + 60},
	};
	assert_true(local_time_set(&berlin, OFFSET_UTC + 60, changes, 2));

	static const struct day_case cases[] = {
		{"01:00-02:30,04:00-05:00", 20270328,
			"01:00-02:00,03:00-04:00"},
		{"01:00-02:30,04:00-05:00", 20271031,
			"01:00-02:30,03:00-03:30,05:00-06:00"},
		{"Su 22:00-02:00", 20270329, "00:00-02:00"},
		{"Sa 22:00-02:00", 20270329, ""},
	};
	check_days(&(struct opening_place){&berlin}, cases, COUNT(cases));
}

static const char *fault_of(const char *text)
{
	static char out[OPENING_BYTES_MAX + 20];
	struct opening_hours hours;
	struct opening_error error;
	if (opening_hours_parse(&hours, &error, view_text(text)))
		return "accepted";
	snprintf(out, sizeof(out), "%s %.*s", opening_faults[error.fault].name,
		error.span.size, text + error.span.at);
	return out;
}

TEST(faults_have_a_place)
{
	static const char *const cases[][2] = {
		{"", "unexpected "},
		{"Mo 10:00", "unexpected "},
		{"Mo-Fry 06:00-22:00", "unexpected Fry"},
		{"06:00-22:00 Mo-Fr", "unexpected Mo"},
		{"Mo 10:00-12:00 Tu 10:00-12:00", "unexpected Tu"},
		{"Mo;;Tu", "unexpected ;"},
		{"Dec 24, Mo 10:00-12:00", "unexpected ,"},
		{"PH Mo off", "unexpected Mo"},
		{"月曜 10:00-12:00", "unexpected 月曜"},
		{"Mo 10:00+", "unsupported +"},
		{"24/7; SH off", "unsupported SH"},
		{"week 01-10 Mo", "unsupported week"},
		{"Mo 10:00-12:00 || Tu", "unsupported |"},
		{"Mo \"call us\"", "unsupported \""},
		{"24/7; PH +1 day off", "unsupported +"},
		{"24:00-02:00", "bad_time 24:00"},
		{"10:00-48:01", "bad_time 48:01"},
		{"10:60-12:00", "bad_time 10:60"},
		{"10:00-12", "bad_time 12"},
		{"(dawn-12:01)-dusk", "bad_time 12:01"},
		{"Feb 30", "bad_date Feb 30"},
		{"2027 Feb 29", "bad_date 2027 Feb 29"},
		{"Dec 26-24", "bad_date Dec 26-24"},
		{"2027 Dec 29-Jan 03", "bad_date 2027 Dec 29-Jan 03"},
		{"2027 Jan 01,Dec 25", "bad_date Dec 25"},
		{"2027,2028 Jun", "bad_date 2028 Jun"},
		{"Jan 01,Jun We[2]", "unsupported We["},
		{"Su[6]", "bad_date 6"},
		{"Mo-Fr 08:00-12:00; 14:00-18:00", "replaces_all 14:00-18:00"},
		{"Su off", "never_open Su off"},
		{"Mo 10:00-12:00; Mo-Fr off",
			"never_open Mo 10:00-12:00; Mo-Fr off"},
		{"PH sunrise-sunset; PH off",
			"never_open PH sunrise-sunset; PH off"},
		{"Dec 24; Dec off", "never_open Dec 24; Dec off"},
		{"10:00-12:00; 09:00-13:00 off",
			"never_open 10:00-12:00; 09:00-13:00 off"},
		{"Mo 10:00-12:00, Tu dusk-sunset", "never_open dusk-sunset"},
	};
	for (size_t i = 0; i < COUNT(cases); i++)
		assert_string_equal(fault_of(cases[i][0]), cases[i][1]);
}

TEST(limits)
{
	static const struct {
		const char *part, *fault;
		size_t most;
	} cases[] = {
		{";Mo", "too_many Mo", OPENING_RULES_MAX},
		{",1:00-2:00", "too_many 1:00-2:00", OPENING_SPANS_MAX},
		{",Jan", "too_many Jan", OPENING_DATES_MAX},
	};

	for (size_t i = 0; i < COUNT(cases); i++) {
		char text[OPENING_BYTES_MAX] = "";
		size_t size = strlen(cases[i].part);
		for (size_t k = 0; k <= cases[i].most; k++) {
			memcpy(text + k * size, cases[i].part, size);
			assert_string_equal(fault_of(text + 1),
				k < cases[i].most ? "accepted"
						  : cases[i].fault);
		}
	}
}

TEST(the_examples_of_the_manual_are_true)
{
	char *rows = manual_table("reference/hours.md", "| purpose |");
	char cells[4][CELL_SIZE], hours[CELL_SIZE] = "";
	int year, month, day;

	while (manual_row(&rows, cells, 4)) {
		if (cells[1][0] != '\0')
			memcpy(hours, cells[1], sizeof(hours));
		assert_int_equal(
			sscanf(cells[2], "%*s %d-%d-%d", &year, &month, &day),
			3);

		const char *open = open_times(
			hours, &tokyo, year * 10000 + month * 100 + day);
		assert_string_equal(cells[3], *open != '\0' ? open : "closed");
	}
}

TEST(the_mistakes_of_the_manual_have_their_faults)
{
	char *rows = manual_table("reference/hours.md", "| `fault` |");
	char cells[2][CELL_SIZE];
	struct opening_hours hours;
	struct opening_error error;

	while (manual_row(&rows, cells, 2)) {
		if (strcmp(cells[1], "-") == 0)
			continue;
		assert_false(opening_hours_parse(
			&hours, &error, view_text(cells[1])));
		assert_string_equal(opening_faults[error.fault].name, cells[0]);
	}
}
