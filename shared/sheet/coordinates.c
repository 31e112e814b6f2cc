/* sheet/coordinates.c -- see coordinates.h. */
#include "sheet/coordinates.h"

#include <string.h>

#include "text/number.h"
#include "text/scan.h"

#define DIGITS "0123456789"

enum { SPELLINGS_MAX = 5 };

struct coordinate {
	double degrees;
	double step; /* degrees for 1 in its last digit */
};

/* By axis: the positive and the negative half, as a letter and in Japanese. */
static const char *const hemispheres[2][2][SPELLINGS_MAX] = {
	{{"N", "\u5317\u7def"}, {"S", "\u5357\u7def"}},
	{{"E", "\u6771\u7d4c"}, {"W", "\u897f\u7d4c"}},
};
/* Degrees, minutes and seconds. Editors replace quotes by curly ones. */
static const char *const units[3][SPELLINGS_MAX] = {
	{"\u00b0", "\u00ba", "\u5ea6"},
	{"'", "\u2032", "\u2019", "\u5206"},
	{"\"", "''", "\u2033", "\u201d", "\u79d2"},
};

/* Return the value of the last of so many decimals. */
static double last_digit(long decimals)
{
	double value = 1;

	for (long i = 0; i < decimals && i < 20; i++)
		value /= 10;
	return value;
}

/* Take one of these spellings, and the spaces before it. */
static bool scan_any(const char **text, const char *const list[SPELLINGS_MAX])
{
	const char *at = *text;

	scan_spaces(&at);
	for (size_t i = 0; i < SPELLINGS_MAX && list[i] != NULL; i++) {
		if (scan_text(&at, list[i])) {
			*text = at;
			return true;
		}
	}
	return false;
}

/* Return the hemisphere's sign, or 0 if the text names none. */
static int scan_hemisphere(const char **at, enum coordinate_axis axis)
{
	if (scan_any(at, hemispheres[axis][0]))
		return 1;
	return scan_any(at, hemispheres[axis][1]) ? -1 : 0;
}

/* Take degrees, and then minutes and seconds that have their signs. */
static bool scan_angle(
	const char **text, struct coordinate *out, const char *marks)
{
	static const double per_degree[] = {1, 60, 3600};

	out->degrees = 0;
	for (size_t i = 0; i < 3; i++) {
		const char *at = *text;
		int64_t whole;
		double fraction;

		scan_spaces(&at);
		if (!scan_digits(&at, &whole, 1, 3))
			return i > 0;
		size_t decimals = scan_fraction(&at, &fraction, marks);
		bool has_unit = scan_any(&at, units[i]);
		if (i > 0 && (!has_unit || whole >= 60))
			return scan_any(&at, units[0]); /* the longitude */

		out->degrees += ((double)whole + fraction) / per_degree[i];
		out->step = last_digit((long)decimals) / per_degree[i];
		*text = at;
		if (decimals > 0 || !has_unit)
			break;
	}
	return true;
}

/* Take degrees in any form of a float, like 1e-05, if the coordinate ends with
 * them. */
static bool scan_float(
	const char **text, struct coordinate *out, const char *marks)
{
	const char *at = *text;

	if (strspn(at, DIGITS ".") == 0 || !number_scan(&at, &out->degrees))
		return false;

	const char *end = *text + strspn(*text, DIGITS);
	long decimals = *end == '.' ? (long)strspn(++end, DIGITS) : 0;
	end += decimals;
	int64_t exponent = 0;
	if (end < at && scan_text(&end, "e")) {
		bool is_small = scan_minus(&end);

		(void)scan_text(&end, "+");
		(void)scan_digits(&end, &exponent, 1, 3);
		decimals += (long)(is_small ? exponent : -exponent);
	}
	out->step = last_digit(decimals);

	scan_spaces(&at);
	if (*at != '\0' && (*at != ',' || strchr(marks, ',') != NULL))
		return false;

	*text = at;
	return true;
}

/* Take DDMM or DDMMSS. A longitude has three digits of degrees. */
static bool scan_packed(const char **at, struct coordinate *out,
	const char *marks, enum coordinate_axis axis)
{
	size_t size = axis == AXIS_LATITUDE ? 4 : 5;
	int64_t number;
	double fraction;
	bool has_seconds = scan_digits(at, &number, size + 2, size + 2);

	if (!has_seconds && !scan_digits(at, &number, size, size))
		return false;
	out->step = last_digit((long)scan_fraction(at, &fraction, marks)) /
		    (has_seconds ? 3600 : 60);
	if (!has_seconds) {
		number *= 100;
		fraction *= 60;
	}

	int64_t minutes = number / 100 % 100, seconds = number % 100;
	int64_t total = number / 10000 * 3600 + minutes * 60 + seconds;
	out->degrees = ((double)total + fraction) / 3600;
	return minutes < 60 && seconds < 60;
}

static bool scan_coordinate(const char **at, struct coordinate *out,
	const char *marks, enum coordinate_axis axis)
{
	int hemisphere = scan_hemisphere(at, axis);

	scan_spaces(at);
	bool has_minus = scan_minus(at);
	bool has_sign = has_minus || scan_text(at, "+");
	bool is_packed = strspn(*at, DIGITS) > 3;
	/* The E of N35E139 is no exponent. */
	bool is_float =
		!is_packed && hemisphere == 0 && scan_float(at, out, marks);
	if (is_packed ? !scan_packed(at, out, marks, axis)
		      : !is_float && !scan_angle(at, out, marks))
		return false;

	/* A long number without a hemisphere may be metres of a plane grid. */
	if (hemisphere == 0)
		hemisphere = scan_hemisphere(at, axis);
	if ((hemisphere == 0 ? is_packed : has_sign) ||
		out->degrees > (axis == AXIS_LATITUDE ? 90 : 180))
		return false;

	if (has_minus || hemisphere < 0)
		out->degrees = -out->degrees;
	scan_spaces(at);
	return true;
}

bool coordinate_parse(double *out, const char *text, enum coordinate_axis axis)
{
	struct coordinate one;

	if (!scan_coordinate(&text, &one, ".,", axis) || *text != '\0')
		return false;
	*out = one.degrees;
	return true;
}

bool coordinates_parse_step(double out[2], double *step, const char *text)
{
	struct coordinate north, east;

	if (!scan_coordinate(&text, &north, ".", AXIS_LATITUDE))
		return false;
	/* 35-33 is no pair. */
	if (!scan_text(&text, ",") && !scan_text(&text, "/") && *text == '-' &&
		text[-1] != ' ')
		return false;
	if (!scan_coordinate(&text, &east, ".", AXIS_LONGITUDE) ||
		*text != '\0')
		return false;

	out[0] = north.degrees;
	out[1] = east.degrees;
	*step = north.step > east.step ? north.step : east.step;
	return true;
}

bool coordinates_parse(double out[2], const char *text)
{
	double step;

	return coordinates_parse_step(out, &step, text);
}
