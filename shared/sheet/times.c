/* sheet/times.c -- see times.h. */
#include "sheet/times.h"

#include <stdio.h>
#include <stdlib.h>

#include "config/duration.h"
#include "po/po.h"
#include "sheet/scan.h"

/* Spreadsheets count days from 1899-12-30. */
enum { SERIAL_1970 = 25569, SERIAL_2000 = 36526, SERIAL_2100 = 73051 };
enum { DAY_S = 24 * 60 * 60 };

/* The Japanese signs for year, month, day, hour and minute. */
#define NEN "\u5e74"
#define GATSU "\u6708"
#define NICHI "\u65e5"
#define JI "\u6642"
#define FUN "\u5206"

static bool from_serial(time_ms *out, int64_t serial)
{
	if (serial < SERIAL_2000 || serial >= SERIAL_2100)
		return false;
	*out = (serial - SERIAL_1970) * LOCAL_DAY_MS;
	return true;
}

/* Take a date with the year first, or D.M.YYYY. With slashes and the year last,
 * the order of day and month depends on the country. */
static bool scan_date(const char **text, time_ms *out)
{
	const char *at = *text;
	int64_t year, month, day;

	if (scan_digits(&at, &year, 4, 4)) {
		const char *mark = *at == '/' ? "/" : *at == '.' ? "." : "-";
		bool has_signs = scan_text(&at, NEN);

		if (!(has_signs || scan_text(&at, mark)) ||
			!scan_digits(&at, &month, 1, 2) ||
			!scan_text(&at, has_signs ? GATSU : mark) ||
			!scan_digits(&at, &day, 1, 2) ||
			(has_signs && !scan_text(&at, NICHI)))
			return false;
	} else if (!scan_digits(&at, &day, 1, 2) || !scan_text(&at, ".") ||
		   !scan_digits(&at, &month, 1, 2) || !scan_text(&at, ".") ||
		   !scan_digits(&at, &year, 4, 4)) {
		return false;
	}

	char iso[64];
	time_ms midnight;
	snprintf(iso, sizeof(iso), "%04d-%02d-%02dT00:00:00Z", (int)year,
		(int)month, (int)day);
	if (utc_parse(iso, &midnight) != ERR_OK ||
		!from_serial(out, midnight / LOCAL_DAY_MS + SERIAL_1970))
		return false;
	*text = at;
	return true;
}

const char *sheet_date_parse(time_ms *out, const char *text)
{
	const char *at = text;
	struct sheet_time midnight;
	int64_t number;

	if (sheet_time_parse(&midnight, text) == NULL && midnight.date != 0 &&
		midnight.of_day == 0 && !midnight.has_offset) {
		*out = midnight.date;
		return NULL;
	}
	if (scan_date(&at, out) && *at == '\0')
		return NULL;

	if (scan_digits(&text, &number, 1, 2) && *text == '/')
		return N_("the order of day and month is not clear; give the "
			  "column the format YYYY-MM-DD");
	return N_("expected a date that exists, like 2027-01-31");
}

/* Parse a number of days, which is a time that has lost its format. */
static bool parse_serial(struct sheet_time *out, const char *at)
{
	int64_t days;
	double fraction;

	if (!scan_digits(&at, &days, 1, 5))
		return false;
	size_t decimals = scan_fraction(&at, &fraction, ".,");
	int64_t seconds = (int64_t)(fraction * DAY_S + 0.5);

	/* Four decimals are steps of 9 s: such a number has been cut. */
	if (*at != '\0' || (decimals < 5 && seconds % 60 != 0))
		return false;
	out->of_day = seconds * 1000;
	if (from_serial(&out->date, days))
		return true;

	/* People also write 1.30 for 01:30. */
	out->of_day += days * LOCAL_DAY_MS;
	return days < 2 && decimals > 2;
}

static bool scan_sixtieths(const char **at, int64_t *out)
{
	return scan_digits(at, out, 2, 2) && *out < 60;
}

static bool scan_time_of_day(const char **at, time_ms *out)
{
	int64_t hour, minute, second = 0;
	double fraction = 0;

	if (!scan_digits(at, &hour, 1, 2) || hour >= 48 ||
		!(scan_text(at, ":") || scan_text(at, JI)) ||
		!scan_sixtieths(at, &minute))
		return false;
	if (!scan_text(at, FUN) && scan_text(at, ":")) {
		if (!scan_sixtieths(at, &second))
			return false;
		(void)scan_fraction(at, &fraction, ".,");
	}

	scan_spaces(at);
	bool is_pm = scan_text(at, "PM");
	if (is_pm || scan_text(at, "AM")) {
		if (hour > 12)
			return false;
		hour = hour % 12 + (is_pm ? 12 : 0);
	}

	/* Converters of workbooks write 09:05 as 09:04:59.999. */
	*out = ((hour * 60 + minute) * 60 + second + (fraction >= 0.5)) * 1000;
	return true;
}

static bool parse_clock(struct sheet_time *out, const char *at)
{
	int64_t hours, minutes;

	*out = (struct sheet_time){0};
	if (scan_date(&at, &out->date) && !scan_text(&at, "T"))
		scan_spaces(&at);
	if (!scan_time_of_day(&at, &out->of_day))
		return false;

	bool is_west = scan_text(&at, "-");
	out->has_offset = is_west || scan_text(&at, "+");
	if (out->has_offset) {
		if (!scan_digits(&at, &hours, 2, 2) || !scan_text(&at, ":") ||
			!scan_sixtieths(&at, &minutes))
			return false;
		out->offset_minutes =
			(hours * 60 + minutes) * (is_west ? -1 : 1);
	}
	return *at == '\0';
}

const char *sheet_time_parse(struct sheet_time *out, const char *text)
{
	struct sheet_time time = {0};

	if (!parse_serial(&time, text) && !parse_clock(&time, text))
		return N_("expected a time like 09:05, or 24:10 for the next "
			  "day");
	*out = time;
	return NULL;
}

const char *sheet_time_resolve(time_ms *out, const struct sheet_time *time,
	time_ms date, const struct local_time *clock)
{
	time_ms shown = (time->date != 0 ? time->date : date) + time->of_day;
	time_ms found = 0;

	if (time->date != 0 && llabs(time->date - date) > LOCAL_DAY_MS)
		return N_(
			"this is more than a day from the row's date; correct "
			"one of them");

	/* The clock may change near that time, once a day at most. */
	for (int day = -1; day <= 1; day++) {
		int64_t offset =
			local_offset_minutes(clock, shown + day * LOCAL_DAY_MS);
		time_ms at = shown - offset * LOCAL_MINUTE_MS;

		if (local_offset_minutes(clock, at) != offset ||
			(time->has_offset && time->offset_minutes != offset))
			continue;
		if (found != 0 && found != at)
			return N_("the port's clock shows this time twice, "
				  "because summer time ends; add the offset, "
				  "as in 02:30+02:00");
		found = at;
	}

	if (found == 0 && time->has_offset)
		return N_("the port's clock has another offset then; give the "
			  "port's own time");
	if (found == 0)
		return N_("the port's clock skips this time, because summer "
			  "time begins; choose another time");
	*out = found;
	return NULL;
}
