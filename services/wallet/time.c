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

	if (strptime(text, "%Y-%m-%dT", &typed) == NULL)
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

/* Parse a local time like 2026-01-31T08:30, with or without seconds. */
static bool read_local(const struct wallet *wallet, const char *name,
	const char *text, time_ms *out)
{
	struct tm typed = {0};
	const char *end = strptime(text, "%Y-%m-%dT%H:%M", &typed);
	time_t shown;

	if (end != NULL && *end == ':')
		end = strptime(end, ":%S", &typed);
	/* strptime accepts leap seconds, which UTC in milliseconds lacks. */
	if (end == NULL || *end != '\0' || typed.tm_sec > 59)
		return false;
	shown = timegm(&typed);
	if (shown < DAY)
		return false;
	zone_require_local(wallet);
	*out = (time_ms)find_moment(wallet, name, shown) * 1000;
	return true;
}

/* Parse a time like 2026-01-31T17:30+09:00, in which a port's rules are stated.
 */
static bool read_with_offset(const char *text, time_ms *out)
{
	return strpbrk(text, "Zz") == NULL &&
	       rfc3339_parse(text, out) == ERR_OK;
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
	if (utc_parse(text, &out) == ERR_OK || read_with_offset(text, &out) ||
		read_local(wallet, name, text, &out))
		return out;

	struct tm typed = {0};
	if (strptime(text, "%Y-%m-%dT", &typed) != NULL &&
		typed.tm_year + 1900 >= 2100)
		wallet_refuse_value(wallet, name,
			N_("the time must be before the year 2100"));
	wallet_refuse_value(wallet, name,
		N_("expected a time like +10m, 2026-01-31T08:30 (local time) "
		   "or 2026-01-31T08:30:00Z"));
}
