/* sheet/names.c -- see names.h. */
#include "sheet/names.h"

#include <stdlib.h>
#include <string.h>

#include "po/po.h"
#include "text/scan.h"

#define DIGITS "0123456789"
#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define GAP " ,;"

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
		return N_("the trailing zeros may be decimal places that a "
			  "spreadsheet has added; write the number without the "
			  "added zeros");

	if (has_zeros)
		cell[digits] = '\0';
	return NULL;
}

/* True for "North" and "pad/roof", but not for "A/north" or "P12". */
static bool is_word(const char *text)
{
	size_t size = strspn(text, LETTERS);

	return size >= 3 && strchr(GAP "/", text[size]) != NULL;
}

static bool has_group(const char *pad)
{
	return pad[strcspn(pad, GAP "/")] == '/';
}

/* True if a space between these two pads may be meant as a part of one name. */
static bool may_be_one_pad(const char *left, const char *right)
{
	if (has_group(left))
		return is_word(right) && !has_group(right);
	return is_word(left) || is_word(right);
}

/* True for "1-4", "P1 - P4" and "A-D", but not for "A-1" or "2-1". */
static bool is_range(const char *cell)
{
	size_t prefix = strspn(cell, LETTERS),
	       digits = strspn(cell + prefix, DIGITS);
	const char *last = cell + prefix + digits;

	scan_spaces(&last);
	if (!scan_minus(&last) && !scan_text(&last, "~") &&
		!scan_text(&last, "\u2013") && !scan_text(&last, "\u301c"))
		return false;
	scan_spaces(&last);

	if (digits == 0)
		return prefix == 1 && has_only(last, LETTERS) &&
		       last[1] == '\0' && cell[0] < last[0];
	if (strncmp(cell, last, prefix) != 0 ||
		!has_only(last + prefix, DIGITS))
		return false;
	return strtoul(cell + prefix, NULL, 10) <
	       strtoul(last + prefix, NULL, 10);
}

const char *sheet_split_pads(char out[SHEET_CELL_SIZE], const char *cell)
{
	const char *at = cell + strspn(cell, GAP);
	bool has_comma = false, has_space = false;

	if (is_range(cell))
		return N_("this looks like a range of pads; list each pad, "
			  "like 1,2,3,4, or add a comma at the end if this is "
			  "the name of one pad");

	while (*at != '\0') {
		size_t size = strcspn(at, GAP), gap = strspn(at + size, GAP);
		const char *next = at + size + gap;

		memcpy(out, at, size);
		out += size;
		if (*next == '\0')
			break;

		bool is_space = gap == strspn(at + size, " ");
		has_space |= is_space;
		has_comma |= !is_space;
		if ((has_space && has_comma) ||
			(is_space && may_be_one_pad(at, next)))
			return N_("the name of a pad cannot contain a "
				  "space; write it like North-pad, and "
				  "put a comma between pads");
		*out++ = ',';
		at = next;
	}
	*out = '\0';
	return NULL;
}
