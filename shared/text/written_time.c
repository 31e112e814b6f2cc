/* text/written_time.c -- see written_time.h. */
#include "text/written_time.h"

#include <string.h>
#include <time.h>

#include "text/scan.h"

/* The Japanese signs for year, month, day, hour and minute. */
#define NEN "\u5e74"
#define GATSU "\u6708"
#define NICHI "\u65e5"
#define JI "\u6642"
#define FUN "\u5206"
/* Japanese for AM and PM, which precede the time. */
#define GOZEN "\u5348\u524d"
#define GOGO "\u5348\u5f8c"

/* ---- dates ---- */

/* Take a date with the year first, or D.M.YYYY. With slashes and the year last,
 * the order of day and month depends on the country. */
static bool scan_date_parts(
	const char **at, int64_t *year, int64_t *month, int64_t *day)
{
	int64_t packed;

	if (scan_digits(at, &packed, 8, 8)) {
		*year = packed / 10000;
		*month = packed / 100 % 100;
		*day = packed % 100;
		return true;
	}

	if (!scan_digits(at, year, 4, 4))
		return scan_digits(at, day, 1, 2) && scan_text(at, ".") &&
		       scan_digits(at, month, 1, 2) && scan_text(at, ".") &&
		       scan_digits(at, year, 4, 4);
	if (scan_text(at, NEN))
		return scan_digits(at, month, 1, 2) && scan_text(at, GATSU) &&
		       scan_digits(at, day, 1, 2) && scan_text(at, NICHI);

	const char *mark = **at == '/' ? "/" : **at == '.' ? "." : "-";
	return scan_text(at, mark) && scan_digits(at, month, 1, 2) &&
	       scan_text(at, mark) && scan_digits(at, day, 1, 2);
}

bool written_date_scan(const char **text, time_ms *out)
{
	const char *at = *text;
	int64_t year, month, day;

	if (!scan_date_parts(&at, &year, &month, &day) || year < 1970 ||
		year > 2100)
		return false;

	/* timegm moves the 30th of February into March. */
	struct tm date = {.tm_year = (int)year - 1900,
		.tm_mon = (int)month - 1,
		.tm_mday = (int)day};
	time_t midnight = timegm(&date);
	if (midnight < 0 || date.tm_mon != month - 1)
		return false;

	*out = (time_ms)midnight * 1000;
	*text = at;
	return true;
}

bool written_date_parse(time_ms *out, const char *text)
{
	time_ms date;

	if (!written_date_scan(&text, &date) || *text != '\0')
		return false;
	*out = date;
	return true;
}

/* ---- offsets ---- */

/* Take an offset with a sign, and at least `digits_min` digits of hours. */
static bool scan_signed(const char **text, int64_t *out, size_t digits_min)
{
	const char *at = *text;
	bool is_west = scan_minus(&at);
	int64_t hours, minutes = 0;

	if (!is_west && !scan_text(&at, "+"))
		return false;

	if (scan_digits(&at, &hours, 4, 4)) {
		minutes = hours % 100;
		hours /= 100;
	} else if (!scan_digits(&at, &hours, digits_min, 2) ||
		   (scan_text(&at, ":") && !scan_digits(&at, &minutes, 2, 2))) {
		return false;
	}
	if (hours >= 24 || minutes >= 60)
		return false;

	*out = (hours * 60 + minutes) * (is_west ? -1 : 1);
	*text = at;
	return true;
}

/* One digit is too few: airlines write 06:00+1 for the next day. */
bool written_offset_scan(const char **text, int64_t *out)
{
	if (!scan_text(text, "Z"))
		return scan_signed(text, out, 2);
	*out = 0;
	return true;
}

/* Take the offset after a time, also as "UTC" or the desk's "(UTC+9)". */
static bool scan_zone(const char **text, int64_t *out)
{
	const char *at = *text;
	int64_t minutes = 0;

	scan_spaces(&at);
	bool has_bracket = scan_text(&at, "(");
	if (scan_text(&at, "UTC") || scan_text(&at, "GMT"))
		(void)scan_signed(&at, &minutes, 1);
	else if (has_bracket || !written_offset_scan(&at, &minutes))
		return false;
	if (has_bracket && !scan_text(&at, ")"))
		return false;

	/* Java adds the zone's name, like "[Asia/Tokyo]". */
	if (*at == '[' && strchr(at, ']') != NULL)
		at = strchr(at, ']') + 1;

	*out = minutes;
	*text = at;
	return true;
}

/* ---- times ---- */

struct clock_digits {
	int64_t hour, minute, second;
	bool has_seconds;
};

/* Take AM or PM. Return the hour at which that half of the day begins, or -1.
 */
static int64_t scan_half_of_day(const char **text)
{
	const char *at = *text;

	/* Java and JavaScript may print a narrow space here. */
	if (!scan_text(&at, "\u202f"))
		scan_spaces(&at);
	bool is_pm = scan_text(&at, "PM") || scan_text(&at, "P.M.");
	if (!is_pm && !scan_text(&at, "AM") && !scan_text(&at, "A.M."))
		return -1;

	*text = at;
	return is_pm ? 12 : 0;
}

/* Take 9:05, 9:05:30, the 9 of 9 AM, or 0905, which a spreadsheet shortens to
 * 905. Without a date before it, 090530 could itself be a date. */
static bool scan_clock(const char **at, struct clock_digits *out, bool has_date)
{
	int64_t packed;

	if (has_date && scan_digits(at, &packed, 6, 6)) {
		*out = (struct clock_digits){
			packed / 10000, packed / 100 % 100, packed % 100, true};
		return true;
	}
	if (scan_digits(at, &packed, 3, 4)) {
		out->hour = packed / 100;
		out->minute = packed % 100;
		return true;
	}

	if (!scan_digits(at, &out->hour, 1, 2))
		return false;
	if (scan_half_of_day(&(const char *){*at}) >= 0)
		return true;
	if (scan_text(at, JI)) {
		if (scan_digits(at, &out->minute, 1, 2))
			(void)scan_text(at, FUN);
		return true;
	}

	if (!scan_text(at, ":") || !scan_digits(at, &out->minute, 2, 2))
		return false;
	out->has_seconds = scan_text(at, ":");
	return !out->has_seconds || scan_digits(at, &out->second, 2, 2);
}

/* Take the fraction of a second, if there is one. Return its whole ms. */
static time_ms scan_milliseconds(const char **at)
{
	const char *mark = *at;
	double fraction;
	size_t count = scan_fraction(at, &fraction, ".,");
	time_ms ms = 0;

	for (size_t i = 1; i <= 3; i++)
		ms = ms * 10 + (i <= count ? mark[i] - '0' : 0);
	return ms;
}

/* Take the wallet's " JST (08:30:00Z)". An abbreviation can stand for several
 * zones, so the offset is the difference of the two times. */
static bool scan_time_in_utc(const char **text, struct written_time *time)
{
	enum { DAY = 24 * 60 };
	const char *at = *text;
	struct clock_digits utc = {0};

	if (!time->has_date || !scan_text(&at, " "))
		return false;
	at += strcspn(at, " ");
	if (!scan_text(&at, " (") || !scan_clock(&at, &utc, false) ||
		!scan_text(&at, "Z)") || utc.hour >= 24 || utc.minute >= 60)
		return false;

	int64_t ahead = time->of_day / 60000 - utc.hour * 60 - utc.minute;
	time->offset_minutes = (ahead + DAY) % DAY;
	*text = at;
	return true;
}

bool written_time_scan(const char **text, struct written_time *out)
{
	const char *at = *text;
	struct written_time time = {0};
	struct clock_digits clock = {0};

	time.has_date = written_date_scan(&at, &time.date);
	bool is_iso = time.has_date && scan_text(&at, "T");
	if (time.has_date && !is_iso)
		scan_spaces(&at);

	int64_t half = scan_text(&at, GOGO)    ? 12
		       : scan_text(&at, GOZEN) ? 0
					       : -1;
	if (half >= 0)
		scan_spaces(&at);
	if (!scan_clock(&at, &clock, time.has_date) || clock.hour >= 48 ||
		clock.minute >= 60 || clock.second >= 60)
		return false;
	time_ms ms = clock.has_seconds ? scan_milliseconds(&at) : 0;

	/* In Japan, 12:30 "before noon" may mean 00:30 or 12:30. */
	if (half == 0 && clock.hour == 12)
		return false;
	if (half < 0)
		half = scan_half_of_day(&at);
	if (half >= 0 && clock.hour > 12)
		return false;
	int64_t hour = half >= 0 ? clock.hour % 12 + half : clock.hour;
	int64_t minute = hour * 60 + clock.minute;
	time.of_day = (minute * 60 + clock.second) * 1000 + ms;

	/* The wallet's own "2027-01-04 09:00 -05:00" is no period. */
	const char *next = time.has_date ? at : at + strspn(at, " ");
	time.may_be_period = !is_iso && !clock.has_seconds && scan_minus(&next);
	time.is_offset_derived = scan_time_in_utc(&at, &time);
	time.has_offset =
		time.is_offset_derived || scan_zone(&at, &time.offset_minutes);

	*out = time;
	*text = at;
	return true;
}

bool written_time_parse(struct written_time *out, const char *text)
{
	struct written_time time;

	if (!written_time_scan(&text, &time) || *text != '\0')
		return false;
	*out = time;
	return true;
}
