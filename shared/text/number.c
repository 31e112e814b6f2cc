/* text/number.c -- see number.h. */
#include "text/number.h"

#include <errno.h>
#include <locale.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

#define DIGITS "0123456789"

/* strtod follows the locale, and a program that uses libperch may set one with
 * a decimal comma. uselocale affects only this thread. */
static double scan_with_point(const char *text, char **end)
{
	locale_t plain = newlocale(LC_ALL_MASK, "C", (locale_t)0);
	CHECK(plain != (locale_t)0);

	locale_t before = uselocale(plain);
	double number = strtod(text, end);
	uselocale(before);
	freelocale(plain);
	return number;
}

bool number_scan(const char **at, double *out)
{
	char *end;
	double number = scan_with_point(*at, &end);

	if (end == *at || !isfinite(number))
		return false;

	*out = number;
	*at = end;
	return true;
}

bool number_is_hexadecimal(const char *text)
{
	return strpbrk(text, "xX") != NULL;
}

bool number_parse(double *out, const char *text)
{
	double number;

	if (!number_scan(&text, &number) || *text != '\0')
		return false;
	*out = number;
	return true;
}

bool number_parse_whole(uint64_t *out, const char *text)
{
	char *rest;
	double number;

	errno = 0;
	uint64_t whole = strtoull(text, &rest, 10);
	if (strspn(text, DIGITS) == 0 || errno != 0 ||
		number_is_hexadecimal(text) || strcmp(rest, ".000") == 0)
		return false;

	/* From 2^53 on, a float has lost its last digits. */
	if (*rest != '\0') {
		if (!number_parse(&number, text) || number >= 0x1p53 ||
			number != (double)(uint64_t)number)
			return false;
		whole = (uint64_t)number;
	}
	*out = whole;
	return true;
}
