/* wallet/time.c -- the times that a user types.
 *
 * A time that the calendar or the local clocks do not have is refused. mktime
 * would return another one, and the user would reserve a slot at that time.
 */
#include "wallet.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "config/duration.h"
#include "text/written_time.h"
#include "zone.h"

enum { DAY = 24 * 60 * 60, FORMATTED_MAX = 32 };

/* Refuse a setting because of what is wrong with it, and name the two times
 * that the user can type instead. `format` is strftime's. */
static _Noreturn void refuse(const struct wallet *wallet, const char *name,
	const char *text, const char *format, const struct tm *first,
	const struct tm *second)
{
	char texts[2][FORMATTED_MAX], why[256];

	strftime(texts[0], FORMATTED_MAX, format, first);
	strftime(texts[1], FORMATTED_MAX, format, second);
	snprintf(why, sizeof(why), wallet_localize(wallet, "%s: use %s or %s"),
		wallet_localize(wallet, text), texts[0], texts[1]);
	wallet_refuse_option(wallet, name, why);
}

/* Refuse a date like 2026-02-30. */
static void check_day(
	const struct wallet *wallet, const char *name, const char *text)
{
	struct tm typed = {0}, day, last, next;
	time_t moment;

	if (strptime(text, "%Y-%m-%d", &typed) == NULL)
		return;
	day = typed;
	moment = timegm(&day);
	if (day.tm_mday == typed.tm_mday)
		return;
	/* timegm has gone on into the next month. */
	moment -= (day.tm_mday - 1) * DAY;
	gmtime_r(&moment, &next);
	moment -= DAY;
	gmtime_r(&moment, &last);
	refuse(wallet, name, N_("this day does not exist"), "%Y-%m-%d", &last,
		&next);
}

/* Return how far the local clocks are ahead of UTC, in seconds. */
static time_t offset_at(time_t moment)
{
	struct tm here;

	localtime_r(&moment, &here);
	return here.tm_gmtoff;
}

/* Refuse a time that the local clocks skip between two moments, at which they
 * have different offsets. */
static _Noreturn void refuse_skipped(const struct wallet *wallet,
	const char *name, time_t before, time_t after)
{
	time_t offset = offset_at(before);
	struct tm last, next;

	while (after - before > 1) {
		time_t middle = before + (after - before) / 2;

		if (offset_at(middle) == offset)
			before = middle;
		else
			after = middle;
	}
	localtime_r(&before, &last);
	localtime_r(&after, &next);
	refuse(wallet, name,
		N_("this time does not exist, because the clocks here skip it"),
		"%Y-%m-%dT%H:%M", &last, &next);
}

/* Return the moment at which the local clocks show a time. `shown` is that time
 * as if it were UTC. Exit if there is no such moment, or two. */
static time_t find_moment(
	const struct wallet *wallet, const char *name, time_t shown)
{
	/* The clocks may change on that day. So try the offset of the day
	 * before, and that of the day after. */
	time_t early = shown - offset_at(shown - DAY);
	time_t late = shown - offset_at(shown + DAY);
	bool early_fits = early + offset_at(early) == shown;
	bool late_fits = late + offset_at(late) == shown;
	struct tm first, second;

	if (!early_fits && !late_fits)
		refuse_skipped(wallet, name, late, early);
	if (early_fits && late_fits && early != late) {
		gmtime_r(&early, &first);
		gmtime_r(&late, &second);
		refuse(wallet, name,
			N_("the clocks here show this time twice, because they "
			   "are put back"),
			"%Y-%m-%dT%H:%M:%SZ", &first, &second);
	}
	return early_fits ? early : late;
}

/* Parse a local time like 2026-01-31T08:30. */
static bool read_local(const struct wallet *wallet, const char *name,
	const char *text, time_ms *out)
{
	struct written_time typed;

	if (!written_time_parse(&typed, text) || typed.has_offset ||
		typed.date == 0 || typed.of_day >= LOCAL_DAY_MS)
		return false;

	time_ms shown = typed.date + typed.of_day;
	zone_require_local(wallet);
	*out = (time_ms)find_moment(wallet, name, (time_t)(shown / 1000)) *
		       1000 +
	       shown % 1000;
	return true;
}

/* Parse the wallet's own "2026-01-31 17:30:00 JST (08:30:00Z)". An abbreviation
 * can stand for several zones, so only those of the local zone count. */
static bool read_printed(const char *text, time_ms *out)
{
	const char *at = text;
	struct written_time typed;
	char printed[64];

	if (!written_time_scan(&at, &typed) || typed.date == 0)
		return false;

	time_t shown = (time_t)((typed.date + typed.of_day) / 1000);
	for (time_t near = shown - DAY; near <= shown + DAY; near += DAY) {
		*out = (time_ms)(shown - offset_at(near)) * 1000;
		if (strcmp(wallet_format_time(printed, *out), text) == 0)
			return true;
	}
	return false;
}

int64_t wallet_time(const struct wallet *wallet, const char *name)
{
	const char *text = wallet_text(wallet, name);
	time_ms out = 0;

	if (text == NULL)
		return -1;
	if (strcmp(text, "now") == 0)
		return perch_now();
	if (text[0] == '+' && duration_parse(text + 1, &out) == ERR_OK)
		return perch_now() + out;
	/* The ledger decides whether a time in the past is allowed. */
	if (text[0] == '-' && duration_parse(text + 1, &out) == ERR_OK)
		return perch_now() - out;
	check_day(wallet, name, text);
	if (rfc3339_parse(text, &out) == ERR_OK || read_printed(text, &out) ||
		read_local(wallet, name, text, &out))
		return out;

	struct tm typed = {0};
	if (strptime(text, "%Y-%m-%d", &typed) != NULL &&
		typed.tm_year + 1900 >= 2100)
		wallet_refuse_value(wallet, name,
			N_("the time must be before the year 2100"));
	wallet_refuse_value(wallet, name,
		N_("expected a time like +10m, 2026-01-31T08:30 (local time) "
		   "or 2026-01-31T08:30:00Z"));
}
