/* config/duration.c -- durations and UTC times as text. */
#include "config/duration.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { DIGITS_MAX = 12 };
#define TIME_MAX_MS INT64_C(4102444800000) /* year 2100, the schemas' limit */

enum err duration_parse(const char *text, time_ms *out)
{
	static const struct {
		const char *unit;
		time_ms ms;
	} units[] = {
		{"ms", 1},
		{"s", 1000},
		{"m", 60 * 1000},
		{"h", 60 * 60 * 1000},
		{"d", 24 * 60 * 60 * 1000},
	};
	static const time_ms most = (time_ms)366 * 24 * 60 * 60 * 1000;
	size_t digits = strspn(text, "0123456789");

	if (digits == 0 || digits > DIGITS_MAX)
		return ERR_ENCODING;

	time_ms value = strtoll(text, NULL, 10);
	const char *unit = text + digits;
	if (value == 0 && *unit == '\0') {
		*out = 0;
		return ERR_OK;
	}

	for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++) {
		if (strcmp(unit, units[i].unit) != 0)
			continue;
		if (value > most / units[i].ms)
			return ERR_ENCODING;
		*out = value * units[i].ms;
		return ERR_OK;
	}
	return ERR_ENCODING;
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

/* Convert "Z" or "+09:00" to the milliseconds by which it is ahead of UTC. */
static bool read_offset(const char *text, time_ms *out)
{
	char utc[32];
	if (strcmp(text, "Z") == 0 || strcmp(text, "z") == 0)
		text = "+00:00";
	if (strlen(text) != 6 || (text[0] != '+' && text[0] != '-'))
		return false;
	snprintf(utc, sizeof(utc), "1970-01-01T%s:00Z", text + 1);
	if (utc_parse(utc, out) != ERR_OK)
		return false;
	*out = text[0] == '+' ? *out : -*out;
	return true;
}

enum err rfc3339_parse(const char *text, time_ms *out)
{
	enum { DAY = 10, MINUTES = 16, SECONDS = 19 }; /* lengths up to these */
	char utc[] = "0000-00-00T00:00:00.000Z";
	size_t size = strlen(text), at;
	time_ms local, offset;

	if (size <= MINUTES || (text[DAY] != 'T' && text[DAY] != 't'))
		return ERR_ENCODING;

	at = text[MINUTES] == ':' && size > SECONDS ? SECONDS : MINUTES;
	memcpy(utc, text, at);
	utc[DAY] = 'T';
	if (at == SECONDS && text[at] == '.') {
		size_t digits = strspn(text + at + 1, "0123456789");
		memcpy(utc + at + 1, text + at + 1, digits < 3 ? digits : 3);
		at += digits == 0 ? 0 : digits + 1;
	}

	if (utc_parse(utc, &local) != ERR_OK ||
		!read_offset(text + at, &offset) || local < offset ||
		local - offset > TIME_MAX_MS)
		return ERR_ENCODING;
	*out = local - offset;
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
