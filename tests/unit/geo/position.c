/* tests/unit/geo/position.c -- distances, bearings and degrees. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include "geo/position.h"

TEST(distances)
{
	static const struct {
		struct position a, b;
		unsigned metres;
	} cases[] = {
		{{355494000, 1397798000}, {355494360, 1397798000}, 4},
		{{600000000, 0}, {600000000, 10000}, 55},
		{{0, 1799999000}, {0, -1799999000}, 22},
		{{899999000, 0}, {899999000, 1800000000}, 22},
		{{0, -900000000}, {0, 900000000}, 20015115},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		assert_float_equal(
			(float)position_distance(cases[i].a, cases[i].b),
			(float)cases[i].metres, 1);
}

TEST(bearings)
{
	static const struct {
		struct position from, to;
		unsigned degrees;
	} cases[] = {
		{{355494000, 1397798000}, {355497000, 1397798000}, 0},
		{{355494000, 1397798000}, {355594000, 1397797999}, 0},
		{{355494000, 1397798000}, {355494000, 1397848000}, 90},
		{{355494000, 1397798000}, {355491000, 1397798000}, 180},
		/* At 60 degrees north, a degree of longitude is half as long.
		 */
		{{600000000, 100020000}, {600010000, 100000000}, 315},
		{{-166900000, -1798770000}, {-168030000, 1793410000}, 261},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		assert_int_equal(position_bearing(cases[i].from, cases[i].to),
			cases[i].degrees);
}

TEST(a_pad_on_the_prime_meridian_has_a_position)
{
	assert_true(position_is_valid(position_of_degrees(51.4779, 0)));
	assert_true(position_equals(position_of_degrees(35.5494, -139.7798),
		(struct position){355494000, -1397798000}));
}
