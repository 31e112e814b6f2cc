/* sheet/times.c -- see times.h. */
#include "sheet/times.h"

#include <stdlib.h>

#include "po/po.h"
#include "text/scan.h"

/* Spreadsheets count days from 1899-12-30. */
enum { SERIAL_1970 = 25569, SERIAL_2000 = 36526, SERIAL_2100 = 73051 };
enum { DAY_S = 24 * 60 * 60 };

static bool from_serial(time_ms *out, int64_t serial)
{
	if (serial < SERIAL_2000 || serial >= SERIAL_2100)
		return false;
	*out = (serial - SERIAL_1970) * LOCAL_DAY_MS;
	return true;
}

static bool is_in_century(time_ms date)
{
	return from_serial(&date, date / LOCAL_DAY_MS + SERIAL_1970);
}

const char *sheet_date_parse(time_ms *out, const char *text)
{
	struct written_time midnight;

	if (sheet_time_parse(&midnight, text) == NULL && midnight.has_date &&
		midnight.of_day == 0 && !midnight.has_offset) {
		*out = midnight.date;
		return NULL;
	}
	if (written_date_parse(out, text) && is_in_century(*out))
		return NULL;
	return N_("expected a day from 2000 to 2099, with its year and without "
		  "a time, like 2027-01-31 or 31 Jan 2027");
}

/* Parse a number of days, which is a time that has lost its format. */
static bool parse_serial(struct written_time *out, const char *at)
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
	out->has_date = from_serial(&out->date, days);
	if (out->has_date)
		return true;

	/* People also write 1.30 for 01:30. */
	out->of_day += days * LOCAL_DAY_MS;
	return days < 2 && decimals > 2;
}

const char *sheet_time_parse(struct written_time *out, const char *text)
{
	struct written_time time = {0};

	if (!(parse_serial(&time, text) || written_time_parse(&time, text)) ||
		(time.has_date && !is_in_century(time.date)))
		return N_("expected a time like 09:05, or 24:10 for the next "
			  "day");

	/* Converters of workbooks write 09:05 as 09:04:59.999. */
	time.of_day = (time.of_day + 500) / 1000 * 1000;
	*out = time;
	return NULL;
}

/* Resolve a time that has an offset. `shown`: that time as if it were UTC. */
static const char *resolve_offset(time_ms *out, const struct written_time *time,
	time_ms shown, const struct local_time *clock)
{
	time_ms at = shown - time->offset_minutes * LOCAL_MINUTE_MS;
	if (time->is_offset_derived &&
		local_offset_minutes(clock, at) != time->offset_minutes)
		at += LOCAL_DAY_MS; /* west of UTC */
	time_ms at_port =
		at + local_offset_minutes(clock, at) * LOCAL_MINUTE_MS;

	if ((time->may_be_period || time->is_offset_derived) &&
		at_port != shown)
		return N_("the port has a different UTC offset at that time; "
			  "give the port's local time");
	/* The row's date could be that of either clock. */
	if (!time->has_date && at_port / LOCAL_DAY_MS != shown / LOCAL_DAY_MS)
		return N_("this time falls on a different date at the port; "
			  "add the date, as in 2027-01-31T23:00Z, or give the "
			  "port's local time");

	*out = at;
	return NULL;
}

const char *sheet_time_resolve(time_ms *out, const struct written_time *time,
	time_ms date, const struct local_time *clock)
{
	time_ms shown = (time->has_date ? time->date : date) + time->of_day;
	time_ms found = 0;

	if (time->has_date && llabs(time->date - date) > LOCAL_DAY_MS)
		return N_("this time is more than a day from the row's date; "
			  "correct the time or the date");
	if (time->has_offset)
		return resolve_offset(out, time, shown, clock);

	/* The clock may change near that time, once a day at most. */
	for (int day = -1; day <= 1; day++) {
		int64_t offset =
			local_offset_minutes(clock, shown + day * LOCAL_DAY_MS);
		time_ms at = shown - offset * LOCAL_MINUTE_MS;

		if (local_offset_minutes(clock, at) != offset)
			continue;
		if (found != 0 && found != at)
			return N_("the port's clock shows this time twice, "
				  "because summer time ends; add the offset, "
				  "as in 02:30+02:00");
		found = at;
	}

	if (found == 0)
		return N_("the port's clock skips this time, because summer "
			  "time begins; choose another time");
	*out = found;
	return NULL;
}
