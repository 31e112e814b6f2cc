/* tests/unit/config/duration.c -- durations such as `5s`, and points of time
 * such as `2026-01-31T08:30:00Z`. */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "config/duration.h"

TEST(durations_of_the_genesis)
{
	static const struct {
		const char *text;
		time_ms ms;
	} good[] = {
		{"0", 0},
		{"0s", 0},
		{"250ms", 250},
		{"5s", 5000},
		{"10m", 600000},
		{"2h", 7200000},
		{"1d", 86400000},
		{"366d", 31622400000},
		{"007s", 7000},
	};
	static const char *const bad[] = {"", "5", "s", "-5s", "+5s", " 5s",
		"5 s", "5S", "5sec", "1.5s", "5s ", "367d", "31622400001ms",
		"99999999999999999999s", "1h30m"};

	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		time_ms got = -1;

		assert_int_equal(
			duration_parse_plain(good[i].text, &got), ERR_OK);
		assert_int_equal(got, good[i].ms);
	}
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		time_ms got = -1;

		assert_int_equal(
			duration_parse_plain(bad[i], &got), ERR_ENCODING);
		assert_int_equal(got, -1);
	}
}

TEST(durations)
{
	static const struct {
		const char *text;
		time_ms ms;
	} good[] = {{"0", 0}, {"0.0", 0}, {"1h30m", 5400000}, {"1.5s", 1500},
		{"0.30000000000000004s", 300}, {"1e+03ms", 1000},
		{"1h0m0s", 3600000}, {"366d", 31622400000}, {"30min", 1800000},
		{"30 Min", 1800000}, {"2hours", 7200000}, {"90sec", 90000},
		{"1 hr 30 mins", 5400000}, {"1 day", 86400000}, {"5 msec", 5},
		{"1時間30分", 5400000}};
	static const char *const bad[] = {"", "5", "s", "-5s", "+5s", " 5s",
		"5s ", "1M", "1month", "5mi", "5ss", "1 30m", "1hour 30",
		"1h30", "1m1h", "1s1s", "1h-5m", "1,5s", "infs", "0x1s",
		"1e-9s", "1e308d", "366d1ms"};
	char text[32];
	time_ms got;

	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		assert_int_equal(duration_parse(good[i].text, &got), ERR_OK);
		assert_int_equal(got, good[i].ms);
	}
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		if (duration_parse(bad[i], &got) != ERR_ENCODING)
			fail_msg("%s is a duration", bad[i]);
	}

	for (time_ms ms = 0; ms <= 31622400000; ms += ms / 7 + 1) {
		assert_int_equal(
			duration_parse(duration_format(text, ms), &got),
			ERR_OK);
		assert_int_equal(got, ms);
	}
}

TEST(points_of_time)
{
	static const struct {
		const char *text;
		time_ms ms;
	} good[] = {
		{"1970-01-01T00:00:00Z", 0},
		{"2026-01-31T08:30:00Z", 1769848200000},
		{"2026-01-31T08:30:00.125Z", 1769848200125},
		{"2024-02-29T23:59:59Z", 1709251199000},
		{"2100-01-01T00:00:00Z", 4102444800000},
	};
	static const char *const bad[] = {"", "2026-01-31", "now",
		"2026-01-31T08:30:00", "2026-01-31 08:30:00Z",
		"2026-01-31T08:30:00+09:00", "2026-13-31T08:30:00Z",
		"2026-02-30T08:30:00Z", "2025-02-29T08:30:00Z",
		"2026-01-31T24:00:00Z", "2026-01-31T08:30:60Z",
		"2026-1-31T08:30:00Z", " 2026-01-31T08:30:00Z",
		"2026-01-31T08:30:00.1Z", "2026-01-31T08:30:00Zx",
		"1969-12-31T23:59:59Z", "2100-01-01T00:00:00.001Z"};

	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		time_ms got = -1;

		assert_int_equal(utc_parse(good[i].text, &got), ERR_OK);
		assert_int_equal(got, good[i].ms);
	}
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		time_ms got = -1;

		if (utc_parse(bad[i], &got) != ERR_ENCODING)
			fail_msg("%s is a time", bad[i]);
		assert_int_equal(got, -1);
	}
}

TEST(times_of_other_programs)
{
	static const struct {
		const char *text;
		time_ms ms; /* after 2026-01-31T08:30:00Z */
	} good[] = {{"2026-01-31T08:30:00Z", 0}, {"2026-01-31T08:30Z", 0},
		{"2026-01-31t08:30:01z", 1000}, {"2026-01-31T17:30+09:00", 0},
		{"2026-01-31T17:30:00+0900", 0}, {"2026-01-31 17:30:00+09", 0},
		{"2026-01-31 08:30:00Z", 0}, {"2026-01-31 03:30 -05:00", 0},
		{"2026-01-31T03:30-05:00", 0},
		{"2026-01-31 08:30:00,029 UTC", 29}, {"20260131T083001Z", 1000},
		{"2026/1/31 5:30 PM (UTC+9)", 0},
		{"2026-01-31T17:30+09:00[Asia/Tokyo]", 0},
		{"2026-01-31T05:00:00.5-03:30", 500},
		{"2026-01-31T08:30:00.123456789+00:00", 123}};
	static const char *const bad[] = {"", "2026-01-31T08:30",
		"2026-01-31T08:30:00", "2026-01-31T08:30:Z",
		"2026-01-31T08:30:00.Z", "2026-01-31T08:30.5Z",
		"2026-02-30T08:30:00Z", "2026-01-31T08:30:00+900",
		"2026-01-31T08:30+1", "2026-01-31T08:30+0960",
		"2026-01-31 08:30-09:00", "2026-01-31 08:30 CST", "08:30Z",
		"2026-01-31T24:30Z", "20261301T0830Z", "2026-01-00T08:30Z",
		"2026-01-31T08:30:00+24:00", "2026-01-31T08:30:00Z ",
		"1970-01-01T00:00:00+09:00"};
	time_ms got;

	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		assert_int_equal(rfc3339_parse(good[i].text, &got), ERR_OK);
		assert_int_equal(got, 1769848200000 + good[i].ms);
	}

	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		if (rfc3339_parse(bad[i], &got) != ERR_ENCODING)
			fail_msg("%s is a time", bad[i]);
	}
}

TEST(a_time_is_written_as_it_is_read)
{
	char text[32];
	time_ms got;

	assert_string_equal(
		utc_format(text, 1769848200999), "2026-01-31T08:30:00Z");
	for (time_ms time = 0; time < 4102444800000; time += 9876543000) {
		assert_int_equal(
			utc_parse(utc_format(text, time), &got), ERR_OK);
		assert_int_equal(got, time);

		int minutes = 840 - (int)(time / 1000 % 1561);
		assert_int_equal(
			rfc3339_parse(offset_format(text, time, minutes), &got),
			ERR_OK);
		assert_int_equal(got, time);
	}
}
