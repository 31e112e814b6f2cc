/* tests/unit/extras/web/web_ical.c -- the lines of an iCalendar file. */
/* test: short sanitized needs=web */
#include "unit/unit.h"

#include <stdlib.h>
#include <string.h>

#include "web/exports/ical.h"

#define TEN "0123456789"
#define SEVENTY TEN TEN TEN TEN TEN TEN TEN

static void expect_line(const char *text, const char *expected)
{
	char *line;
	size_t size;
	FILE *out = open_memstream(&line, &size);

	ical_text(out, "X", text);
	fclose(out);
	assert_string_equal(line, expected);
	free(line);
}

TEST(a_text_cannot_begin_another_property)
{
	expect_line("a,b;c\\d:\"", "X:a\\,b\\;c\\\\d:\"\r\n");
	expect_line("a\r\nEND:VEVENT\x7f", "X:a \\nEND:VEVENT \r\n");
}

TEST(lines_are_folded_after_75_octets_between_characters)
{
	expect_line(SEVENTY "abc", "X:" SEVENTY "abc\r\n");
	expect_line(SEVENTY "abcd", "X:" SEVENTY "abc\r\n d\r\n");
	expect_line(SEVENTY "ab,", "X:" SEVENTY "ab\r\n \\,\r\n");
	expect_line(
		SEVENTY "\u7fbd\u7530", "X:" SEVENTY "\u7fbd\r\n \u7530\r\n");
	expect_line(SEVENTY "\U0001f681", "X:" SEVENTY "\r\n \U0001f681\r\n");
	expect_line(SEVENTY "abc" SEVENTY "abcde",
		"X:" SEVENTY "abc\r\n " SEVENTY "abcd\r\n e\r\n");
}
