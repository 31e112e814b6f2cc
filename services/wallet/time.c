/* wallet/time.c -- the times that a user types.
 *
 * A time that the calendar or the local clocks do not have is refused. mktime
 * would return another one, and the user would reserve a slot at that time.
 */
#include "wallet.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "config/duration.h"
#include "day.h"
#include "zone.h"

enum { DAY = 24 * 60 * 60, FORMATTED_MAX = 32 };
/* The ledger refuses a start before the time of the transaction's block. This
 * is the default of --timeout, within which that block is expected. */
enum { START_DELAY_MS = 10000 };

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

/* Refuse a time that the local clocks skip between two moments, at which they
 * have different offsets. */
static _Noreturn void refuse_skipped(const struct wallet *wallet,
	const char *name, time_t before, time_t after)
{
	time_t offset = day_offset_at(before);
	struct tm last, next;

	while (after - before > 1) {
		time_t middle = before + (after - before) / 2;

		if (day_offset_at(middle) == offset)
			before = middle;
		else
			after = middle;
	}
	localtime_r(&before, &last);
	localtime_r(&after, &next);
	refuse(wallet, name,
		N_("this local time does not exist, because the clocks are put "
		   "forward"),
		"%Y-%m-%dT%H:%M", &last, &next);
}

/* Return the moment at which the local clocks show a time, which is given as if
 * it were UTC. Exit if there is no such moment, or two. */
static time_ms find_moment(
	const struct wallet *wallet, const char *name, time_ms shown)
{
	zone_require_local(wallet);

	struct moments at = day_moments_of((time_t)(shown / 1000));
	struct tm first, second;

	if (at.early > at.late)
		refuse_skipped(wallet, name, at.late, at.early);
	if (at.early < at.late) {
		gmtime_r(&at.early, &first);
		gmtime_r(&at.late, &second);
		refuse(wallet, name,
			N_("this local time occurs twice, because the clocks "
			   "are put back"),
			"%Y-%m-%dT%H:%M:%SZ", &first, &second);
	}
	return (time_ms)at.early * 1000 + shown % 1000;
}

/* Parse a local time like 2026-01-31T08:30. */
static bool read_local(const struct wallet *wallet, const char *name,
	const char *text, time_ms *out)
{
	struct written_time typed;

	if (!written_time_parse(&typed, text) || typed.has_offset ||
		typed.date == 0 || typed.of_day >= LOCAL_DAY_MS)
		return false;

	*out = find_moment(wallet, name, typed.date + typed.of_day);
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
		*out = (time_ms)(shown - day_offset_at(near)) * 1000;
		if (strcmp(wallet_format_time(printed, *out), text) == 0)
			return true;
	}
	return false;
}

/* ---- times without a date or a sign ---- */

static bool is_end(const char *name)
{
	return strcmp(name, "until") == 0 || strcmp(name, "arrive") == 0;
}

/* True if the command has a --from that is not the present. */
static bool starts_later(const struct wallet *wallet)
{
	for (const struct setting *s = wallet->settings; s->name != NULL; s++) {
		if (strcmp(s->name, "from") == 0)
			return wallet_text(wallet, "from") != NULL &&
			       !wallet_is_now(wallet, "from");
	}
	return false;
}

static enum day_rule rule_of(const struct wallet *wallet, const char *name)
{
	if (is_end(name))
		return starts_later(wallet) ? DAY_LATER_END : DAY_END;
	return strstr(name, "since") != NULL || strcmp(name, "measured") == 0
		       ? DAY_LAST
		       : DAY_NEXT;
}

/* True for `amend` and `extend`, whose reservation may be on any day. */
static bool changes_reservation(const struct wallet *wallet)
{
	return wallet->command->group == GROUP_RESERVE &&
	       wallet->command->words != NULL;
}

/* Digits alone, like 2027 or 600, could also be a year or seconds. */
static bool has_only_digits(const char *text)
{
	return text[strspn(text, "0123456789")] == '\0';
}

static bool parse_time_of_day(struct written_time *out, const char *text)
{
	return !has_only_digits(text) && written_time_parse(out, text) &&
	       !out->has_date && !out->may_be_period &&
	       out->of_day < LOCAL_DAY_MS;
}

static struct day_choice choose_day(const struct wallet *wallet,
	const char *name, const struct written_time *typed)
{
	/* A command may read an option again after that time has passed. */
	static time_ms started_at;
	enum day_rule rule = rule_of(wallet, name);

	if (started_at == 0)
		started_at = perch_now();
	if (!typed->has_offset)
		zone_require_local(wallet);
	return day_choose(typed, rule,
		rule == DAY_LATER_END ? wallet_time(wallet, "from")
				      : started_at);
}

/* Return the moment of a time of day other than the current minute. Exit if its
 * day is in doubt. */
static time_ms find_day(const struct wallet *wallet, const char *name,
	const struct written_time *typed)
{
	struct day_choice choice = choose_day(wallet, name, typed);
	time_ms time = typed->has_offset
			       ? choice.shown - typed->offset_minutes * 60000
			       : find_moment(wallet, name, choice.shown);
	char full[FORMATTED_MAX], why[400];

	if (choice.verdict == DAY_IS_CLEAR)
		return time;

	offset_format(full, time, (int)((choice.shown - time) / 60000));
	snprintf(why, sizeof(why),
		is_end(name) ? wallet_localize(wallet,
				       "this end time is before the start, or "
				       "more than 12 hours after it; correct "
				       "the time, or give the date, like %s")
		: rule_of(wallet, name) == DAY_LAST
			? wallet_localize(wallet, "this time is in the coming "
						  "hour; give `now`, "
						  "or the date, like %s")
			: wallet_localize(wallet,
				  "this time has passed within the last hour; "
				  "give `now`, or the date, like %s"),
		full);
	wallet_refuse_value(wallet, name, why);
}

/* Print which moment an option means, once. */
static void print_meaning(
	const struct wallet *wallet, const char *name, time_ms time)
{
	static bool is_printed[WALLET_SETTINGS_MAX];
	size_t i = 0;
	char text[64];

	while (strcmp(wallet->settings[i].name, name) != 0)
		i++;
	if (!is_printed[i])
		fprintf(stderr,
			wallet_localize(wallet, "%s: --%s %s means %s\n"),
			wallet->program, name, wallet_text(wallet, name),
			wallet_format_time(text, time));
	is_printed[i] = true;
}

/* Parse a time of day like 21:00, or a duration like 30min. */
static bool read_short(const struct wallet *wallet, const char *name,
	const char *text, time_ms *out)
{
	struct written_time typed;
	time_ms length;
	bool is_duration = !has_only_digits(text) &&
			   duration_parse(text, &length) == ERR_OK;

	if (!is_duration && !parse_time_of_day(&typed, text))
		return false;

	enum day_rule rule = rule_of(wallet, name);
	if (strcmp(name, "at") == 0)
		wallet_refuse_value(wallet, name,
			N_("this time could be in the past or in the future; "
			   "give a date or a sign, like 2026-01-31T08:30 or "
			   "-10m"));
	if (changes_reservation(wallet))
		wallet_refuse_value(wallet, name,
			N_("this value could be relative to now or to the "
			   "reservation; give the date, like 2026-01-31T20:30, "
			   "or a sign, like +30m, to count from now"));
	if (is_duration && strstr(text, "\u65e5") != NULL)
		wallet_refuse_value(wallet, name,
			N_("this value could be a day of the month or a number "
			   "of days; give a date or a sign, like "
			   "2026-01-15T08:30, +15d or -15d"));
	if (is_duration && rule == DAY_LATER_END)
		wallet_refuse_value(wallet, name,
			N_("this duration could be relative to now or to "
			   "--from; give a time like 21:00, or write +30m for "
			   "30 minutes from now"));

	*out = is_duration ? perch_now() + (rule == DAY_LAST ? -length : length)
			   : find_day(wallet, name, &typed);
	print_meaning(wallet, name, *out);
	return true;
}

/* ---- all forms ---- */

bool wallet_is_now(const struct wallet *wallet, const char *name)
{
	const char *text = wallet_text(wallet, name);
	struct written_time typed;

	return text != NULL &&
	       (strcasecmp(text, "now") == 0 ||
		       (strcmp(name, "at") != 0 &&
			       !changes_reservation(wallet) &&
			       parse_time_of_day(&typed, text) &&
			       choose_day(wallet, name, &typed).verdict ==
				       DAY_IS_NOW));
}

bool wallet_time_is_relative(const struct wallet *wallet, const char *name)
{
	const char *text = wallet_text(wallet, name);
	time_ms length;

	return text != NULL && (text[0] == '+' || text[0] == '-' ||
				       wallet_is_now(wallet, name) ||
				       duration_parse(text, &length) == ERR_OK);
}

int64_t wallet_start(const struct wallet *wallet, const char *name)
{
	return wallet_time(wallet, name) +
	       (wallet_is_now(wallet, name) ? START_DELAY_MS : 0);
}

int64_t wallet_time(const struct wallet *wallet, const char *name)
{
	const char *text = wallet_text(wallet, name);
	time_ms out = 0;

	if (text == NULL)
		return -1;
	if (wallet_is_now(wallet, name))
		return perch_now();
	if (text[0] == '+' && duration_parse(text + 1, &out) == ERR_OK)
		return perch_now() + out;
	/* The ledger decides whether a time in the past is allowed. */
	if (text[0] == '-' && duration_parse(text + 1, &out) == ERR_OK)
		return perch_now() - out;
	check_day(wallet, name, text);
	if (rfc3339_parse(text, &out) == ERR_OK || read_printed(text, &out) ||
		read_local(wallet, name, text, &out) ||
		read_short(wallet, name, text, &out))
		return out;

	struct tm typed = {0};
	if (strptime(text, "%Y-%m-%d", &typed) != NULL &&
		typed.tm_year + 1900 >= 2100)
		wallet_refuse_value(wallet, name,
			N_("the time must be before the year 2100"));
	wallet_refuse_value(wallet, name,
		N_("expected a time like now, +10m, 21:00, 2026-01-31T08:30 "
		   "(local time) or 2026-01-31T08:30:00Z"));
}
