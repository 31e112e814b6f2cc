/* monitor/csv.c -- see csv.h. */
#include "monitor/csv.h"

#include <stdbool.h>
#include <string.h>

#include "config/duration.h"

void csv_begin(FILE *out, const char *headings)
{
	fprintf(out, "\ufeff%s\r\n", headings);
}

/* Spreadsheets for Japanese also take the signs of full width. */
static bool is_formula(const char *text)
{
	static const char *const signs[] = {
		"=", "+", "-", "@", "\uff1d", "\uff0b", "\uff0d", "\uff20"};

	text += strspn(text, " \"\t\r\n");
	for (size_t i = 0; i < sizeof(signs) / sizeof(*signs); i++) {
		if (strncmp(text, signs[i], strlen(signs[i])) == 0)
			return true;
	}
	return false;
}

/* A spreadsheet would compute a cell that begins like a formula, so an
 * apostrophe stands before that. In many countries, a semicolon begins a cell,
 * too. A port can report any text as an aircraft. */
void csv_cell(FILE *out, const char *text)
{
	bool quoted = strpbrk(text, ",\"\r\n") != NULL;

	fputs(quoted ? "\"" : "", out);
	for (const char *at = text; *at != '\0'; at++) {
		if ((at == text || at[-1] == ';') && is_formula(at))
			fputc('\'', out);
		if (*at == '"')
			fputc('"', out);
		fputc(*at, out);
	}
	fputs(quoted ? "\"" : "", out);
	fputc(',', out);
}

const char *csv_local_time(char out[32], int64_t time, int offset)
{
	offset_format(out, time, offset);
	out[time == 0 ? 0 : strlen("2027-01-31T09:05:00")] = '\0';
	return out;
}
