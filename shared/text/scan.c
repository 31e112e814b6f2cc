/* text/scan.c -- see scan.h. */
#include "text/scan.h"

#include <string.h>
#include <strings.h>

#define DIGITS "0123456789"

bool scan_text(const char **at, const char *text)
{
	if (strncasecmp(*at, text, strlen(text)) != 0)
		return false;
	*at += strlen(text);
	return true;
}

void scan_spaces(const char **at)
{
	*at += strspn(*at, " ");
}

bool scan_minus(const char **at)
{
	return scan_text(at, "-") || scan_text(at, "\u2212");
}

bool scan_digits(const char **at, int64_t *out, size_t least, size_t most)
{
	size_t count = strspn(*at, DIGITS);

	if (count < least || count > most)
		return false;
	for (*out = 0; count > 0; count--)
		*out = *out * 10 + *(*at)++ - '0';
	return true;
}

size_t scan_fraction(const char **at, double *out, const char *marks)
{
	size_t count = strspn(*at, marks) == 1 ? strspn(*at + 1, DIGITS) : 0;

	*out = 0;
	for (size_t i = count; i > 0; i--)
		*out = (*out + ((*at)[i] - '0')) / 10;
	*at += count > 0 ? count + 1 : 0;
	return count;
}
