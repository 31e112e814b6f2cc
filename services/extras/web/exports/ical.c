/* web/exports/ical.c -- see ical.h. */
#include "ical.h"

#include <string.h>
#include <time.h>

enum { LINE_OCTETS_MAX = 75, CHARACTER_OCTETS_MAX = 4 };

/* Write the first character of a text as a value has it, and return the rest of
 * the text. */
static const char *escape(char out[CHARACTER_OCTETS_MAX + 1], const char *text)
{
	unsigned char first = (unsigned char)*text++;
	size_t size = 0;

	if (strchr("\\;,\n", first) != NULL) {
		out[size++] = '\\';
		out[size++] = first == '\n' ? 'n' : (char)first;
	} else if (first < ' ' || first == 0x7f) {
		out[size++] = ' ';
	} else {
		out[size++] = (char)first;
		while (size < CHARACTER_OCTETS_MAX && (*text & 0xc0) == 0x80)
			out[size++] = *text++;
	}
	out[size] = '\0';
	return text;
}

void ical_text(FILE *out, const char *name, const char *text)
{
	char character[CHARACTER_OCTETS_MAX + 1];
	size_t used = strlen(name) + 1;

	fprintf(out, "%s:", name);
	while (*text != '\0') {
		text = escape(character, text);
		used += strlen(character);
		if (used > LINE_OCTETS_MAX) {
			fputs("\r\n ", out);
			used = 1 + strlen(character);
		}
		for (const char *at = character; *at != '\0'; at++)
			putc_unlocked(*at, out);
	}
	fputs("\r\n", out);
}

void ical_time(FILE *out, const char *name, time_ms time)
{
	time_t seconds = (time_t)(time / 1000);
	struct tm utc;
	char text[32];

	gmtime_r(&seconds, &utc);
	strftime(text, sizeof(text), "%Y%m%dT%H%M%SZ", &utc);
	ical_text(out, name, text);
}
