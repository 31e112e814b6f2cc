/* tests/unit/sheet/pad_position.c -- a pad's position is read correctly, or
 * refused with the name of its mistake.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "sheet/pad_position.h"

#define COUNT_OF(cases) (sizeof(cases) / sizeof((cases)[0]))

static void assert_says(const char *input, const char *got, const char *words)
{
	if (strstr(got, words) == NULL)
		fail_msg("%s gives \"%s\", and not \"%s\"", input, got, words);
}

TEST(forms_and_digits)
{
	static const char *const cases[][2] = {
		{"35.54940,139.77980", "35.549400 139.779800"},
		{"353312.0N1394652.0E", "35.553333 139.781111"},
		{"3533.000N13947.000E", "35.550000 139.783333"},
		{"512839.0N 0002741.0W", "51.477500 -0.461389"},
		{"51°28'39.0\", -0°27'41.0\"", "51.477500 -0.461389"},
		{"北緯35度33分12.0秒 東経139度46分52.0秒",
			"35.553333 139.781111"},
		{"5.147750e+01,-5e-05", "51.477500 -0.000050"},

		{"35.5494,139.77980", "too few digits"},
		{"35.54940,139.7798", "too few digits"},
		{"3.55494e1,139.77980", "too few digits"},
		{"353312N 1394652E", "too few digits"},
		{"3533.00N13947.00E", "too few digits"},
		{"51°28'39\", -0°27'41\"", "too few digits"},
		{"139.779834,35.549612", "swapped"},
		{"0,0", "without a fix"},
		{"0.000000,-0.000000", "without a fix"},
		{"-49989.929,-4853.586", "not a valid position"},
		{"355496120,1397798340", "not a valid position"},
		{"35.549612", "not a valid position"},
	};
	struct perch_pad_position at;
	char degrees[64];

	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		const char *why = pad_position_read(&at, cases[i][0]);

		if (why == NULL)
			snprintf(degrees, sizeof(degrees), "%f %f", at.latitude,
				at.longitude);
		assert_says(cases[i][0], why ? why : degrees, cases[i][1]);
	}
}

TEST(elevations)
{
	static const char *const wrong[] = {
		"", "16ft", "5,5", "nan", "0x10", "-451", "9001"};
	struct perch_pad_position at;

	assert_null(pad_position_read_elevation(&at, "-3.5"));
	assert_true(at.elevation == -3.5);
	assert_null(pad_position_read_elevation(&at, "12m"));
	assert_true(at.elevation == 12);

	assert_says("nothing", pad_position_read_elevation(&at, NULL),
		"above mean sea level");
	for (size_t i = 0; i < COUNT_OF(wrong); i++)
		assert_non_null(pad_position_read_elevation(&at, wrong[i]));
}

TEST(mistakes_against_the_location)
{
	static const struct {
		double port[2], pad[2];
		const char *words;
	} cases[] = {
		{{35.5494, 139.7798}, {35.5529, 139.7798}, "fits"},
		{{35.5494, 139.7798}, {35.5531, 139.7798}, "within 400 m"},
		{{-16.8, 179.9995}, {-16.8, -179.9975}, "fits"},
		{{48.1, 11.5}, {11.5001, 48.1001}, "swapped"},
		{{32.9, -97.04}, {32.9001, 97.0401}, "minus"},
		{{-33.9, 151.2}, {33.9001, 151.2001}, "minus"},
		{{-34.6, -58.4}, {34.6001, 58.4001}, "minus"},
		/* At Greenwich, the ledger would accept a lost minus. */
		{{51.4775, -0.002}, {51.4775, 0.002}, "minus"},
		{{51.4775, -0.0005}, {51.4775, 0.0005}, "fits"},

		{{35.5494, 139.7798}, {35.546146, 139.783030}, "Tokyo"},
		/* The pad is 100 m from the port, and the datum leaves 365. */
		{{35.5487, 139.7805}, {35.546146, 139.783030}, "Tokyo"},
		{{35.5478, 139.7814}, {35.546146, 139.783030}, "fits"},
		/* The same offset means nothing outside Japan. */
		{{35.5487, 39.7805}, {35.546146, 39.783030}, "fits"},
	};

	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		struct perch_location port = {.latitude = cases[i].port[0],
			.longitude = cases[i].port[1]};
		struct perch_pad_position pad = {
			cases[i].pad[0], cases[i].pad[1]};
		const char *why = pad_position_check(&pad, &port);
		char name[32];

		snprintf(name, sizeof(name), "case %zu", i);
		assert_says(name, why ? why : "fits", cases[i].words);
	}
}
