/* config/duration.c -- durations and UTC times as text. */
#include "config/duration.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "text/number.h"
#include "text/scan.h"
#include "text/written_time.h"

enum { DIGITS_MAX = 12 };
#define TIME_MAX_MS INT64_C(4102444800000) /* year 2100, the schemas' limit */
#define DAY_MS INT64_C(86400000)
#define DURATION_MAX_MS (366 * DAY_MS)

/* The genesis has only the symbols. Words are in any letter case, and a word
 * comes before the words with which it begins. */
static const struct unit {
	const char *symbol;
	time_ms ms;
	const char *words[4];
} units[] = {
	{"ms", 1, {"millisecond", "msec"}},
	{"s", 1000, {"second", "sec", "\u79d2"}},
	{"m", 60 * 1000, {"minute", "min", "\u5206"}},
	{"h", 60 * 60 * 1000, {"hour", "hr", "\u6642\u9593"}},
	{"d", DAY_MS, {"day", "\u65e5"}},
};
enum { UNITS = sizeof(units) / sizeof(units[0]) };

/* Take a unit's symbol, and return its length, or 0. Capitals are refused: 1M
 * may be a month. */
static time_ms scan_symbol(const char **at)
{
	for (const struct unit *unit = units; unit < units + UNITS; unit++) {
		size_t size = strlen(unit->symbol);

		if (strncmp(*at, unit->symbol, size) == 0) {
			*at += size;
			return unit->ms;
		}
	}
	return 0;
}

/* The same for a symbol or a word, which may follow spaces. */
static time_ms scan_unit(const char **at)
{
	scan_spaces(at);
	for (const struct unit *unit = units; unit < units + UNITS; unit++) {
		for (size_t i = 0; unit->words[i] != NULL; i++) {
			if (scan_text(at, unit->words[i])) {
				(void)scan_text(at, "s");
				return unit->ms;
			}
		}
	}
	return scan_symbol(at);
}

enum err duration_parse(const char *text, time_ms *out)
{
	time_ms last_unit = INT64_MAX;
	double total = 0, count;

	do {
		if (last_unit != INT64_MAX)
			scan_spaces(&text);
		if (strspn(text, "0123456789.") == 0 ||
			number_is_hexadecimal(text) ||
			!number_scan(&text, &count))
			return ERR_ENCODING;
		time_ms unit = scan_unit(&text);
		if (unit >= last_unit || (unit == 0 && count != 0))
			return ERR_ENCODING;
		total += count * (double)unit;
		last_unit = unit;
	} while (*text != '\0');

	/* Nothing is rounded to 0, which often means "no limit". */
	if (total > (double)DURATION_MAX_MS || (total > 0 && total < 0.5))
		return ERR_ENCODING;
	*out = (time_ms)(total + 0.5);
	return ERR_OK;
}

enum err duration_parse_plain(const char *text, time_ms *out)
{
	size_t digits = strspn(text, "0123456789");
	const char *at = text + digits;

	if (digits == 0 || digits > DIGITS_MAX)
		return ERR_ENCODING;

	time_ms count = strtoll(text, NULL, 10), unit = scan_symbol(&at);
	if (*at != '\0' || count > (unit == 0 ? 0 : DURATION_MAX_MS / unit))
		return ERR_ENCODING;
	*out = count * unit;
	return ERR_OK;
}

enum err utc_parse(const char *text, time_ms *out)
{
	enum { SECONDS = 19 }; /* length of 2026-01-31T08:30:00 */
	struct tm utc = {0};
	time_ms ms = 0;
	char again[32];

	const char *rest = strptime(text, "%Y-%m-%dT%H:%M:%S", &utc);
	if (rest == NULL)
		return ERR_ENCODING;

	if (*rest == '.' && strspn(rest + 1, "0123456789") == 3) {
		ms = strtol(rest + 1, NULL, 10);
		rest += 4;
	}
	ms += (time_ms)timegm(&utc) * 1000;
	if (strcmp(rest, "Z") != 0 || ms < 0 || ms > TIME_MAX_MS)
		return ERR_ENCODING;

	/* strptime accepts spaces and short numbers, timegm the 30th of
	 * February. So format the result and compare. */
	if (strncmp(utc_format(again, ms), text, SECONDS) != 0)
		return ERR_ENCODING;

	*out = ms;
	return ERR_OK;
}

enum err rfc3339_parse(const char *text, time_ms *out)
{
	struct written_time time;

	if (!written_time_parse(&time, text) || !time.has_date ||
		!time.has_offset || time.may_be_period ||
		time.is_offset_derived || time.of_day >= DAY_MS)
		return ERR_ENCODING;

	time_ms at = time.date + time.of_day - time.offset_minutes * 60000;
	if (at < 0 || at > TIME_MAX_MS)
		return ERR_ENCODING;
	*out = at;
	return ERR_OK;
}

char *utc_format(char out[32], time_ms time)
{
	time_t seconds = (time_t)(time / 1000);
	struct tm utc;
	gmtime_r(&seconds, &utc);
	strftime(out, 32, "%Y-%m-%dT%H:%M:%SZ", &utc);
	return out;
}

char *offset_format(char out[32], time_ms time, int minutes)
{
	char *zone = strchr(utc_format(out, time + minutes * 60000), 'Z');

	if (minutes != 0)
		snprintf(zone, sizeof("+09:00"), "%c%02u:%02u",
			minutes < 0 ? '-' : '+',
			(unsigned)abs(minutes) / 60 % 24,
			(unsigned)abs(minutes) % 60);
	return out;
}

char *duration_format(char out[32], time_ms duration)
{
	static const struct {
		time_ms length;
		const char *name;
	} parts[] = {{3600000, "h"}, {60000, "m"}, {1000, "s"}, {1, "ms"}};
	size_t used = 0;

	snprintf(out, 32, "0s");
	for (size_t i = 0; i < sizeof(parts) / sizeof(*parts); i++) {
		if (duration >= parts[i].length)
			used += (size_t)snprintf(out + used, 32 - used,
				"%lld%s",
				(long long)(duration / parts[i].length),
				parts[i].name);
		duration %= parts[i].length;
	}
	return out;
}
