/* sheet/names.c -- see names.h. */
#include "sheet/names.h"

#include <ctype.h>
#include <string.h>

#include "po/po.h"
#include "text/scan.h"

#define DIGITS "0123456789"

/* A spreadsheet keeps 15 digits of a number, and writes zeros for the others.
 */
enum { EXACT_DIGITS_MAX = 15, SUSPECT_ZEROS_MIN = 3 };

static bool has_only(const char *text, const char *characters)
{
	return text[0] != '\0' && text[strspn(text, characters)] == '\0';
}

/* 1581E123 is a serial number, and 1.58E9 is not. */
static bool has_exponent(const char *at, size_t digits, bool has_fraction)
{
	if (!scan_text(&at, "E"))
		return false;
	return (scan_text(&at, "+") ||
		       (digits == 1 &&
			       (scan_text(&at, "-") || has_fraction))) &&
	       has_only(at, DIGITS);
}

const char *sheet_restore_digits(char *cell)
{
	size_t digits = strspn(cell, DIGITS);
	const char *at = cell + digits;
	double fraction;
	size_t decimals = scan_fraction(&at, &fraction, ".,");
	bool has_zeros = decimals > 0 && fraction == 0 && *at == '\0';

	if (digits == 0)
		return NULL;
	if (has_exponent(at, digits, decimals > 0) ||
		(has_zeros && digits > EXACT_DIGITS_MAX) ||
		(digits >= EXACT_DIGITS_MAX + SUSPECT_ZEROS_MIN &&
			has_only(cell + EXACT_DIGITS_MAX, "0")))
		return N_("the spreadsheet has rounded this as a number; "
			  "format the column as text, and type it again");
	/* 123.000 may be a hundred and twenty-three thousand. */
	if (has_zeros && decimals > 2)
		return N_("the zeros may be decimals that a spreadsheet has "
			  "added; write only the digits that belong to it");

	if (has_zeros)
		cell[digits] = '\0';
	return NULL;
}

/* True for "North" and "pad/roof", but not for "A/north" or "P12". */
static bool is_word(const char *text)
{
	size_t size = 0;

	while (isalpha((uint8_t)text[size]))
		size++;
	return size >= 3 && strchr(" ,;/", text[size]) != NULL;
}

const char *sheet_split_pads(char out[SHEET_CELL_SIZE], const char *cell)
{
	const char *at = cell + strspn(cell, " ,;");
	bool follows_space = false;

	while (*at != '\0') {
		size_t size = strcspn(at, " ,;"),
		       gap = strspn(at + size, " ,;");
		bool precedes_space = gap > 0 && gap == strspn(at + size, " ");

		if ((follows_space || precedes_space) && is_word(at))
			return N_("the name of a pad cannot contain a "
				  "space; write it like North-pad, and "
				  "put a comma between pads");
		memcpy(out, at, size);
		out += size;
		at += size + gap;
		if (*at != '\0')
			*out++ = ',';
		follows_space = precedes_space;
	}
	*out = '\0';
	return NULL;
}
