/* tests/unit/contract/earth.c -- distances in integers agree with those in
 * floating point, also at 180 degrees and at the poles.
 */
/* test: short sanitized links=m */
#include "unit/unit.h"

#include <math.h>

#include "base/random.h"
#include "contract/state/earth.h"

static struct earth_point at(double north, double east)
{
	return (struct earth_point){(uint64_t)llround((north + 90) * 1e7),
		(uint64_t)llround((east + 180) * 1e7)};
}

/* The chord between two vectors: another formula than the contract's. */
static double chord_cm(struct earth_point a, struct earth_point b)
{
	const double radians = acos(-1) / 1.8e9;
	double north_a = radians * (double)a.latitude;
	double north_b = radians * (double)b.latitude;
	double east = radians * ((double)b.longitude - (double)a.longitude);

	return 637100000 * hypot(hypot(sin(north_a) - sin(north_b) * cos(east),
					 sin(north_b) * sin(east)),
				   cos(north_a) - cos(north_b));
}

static uint64_t metres(struct earth_point a, struct earth_point b)
{
	return (earth_distance_cm(a, b) + 50) / 100;
}

TEST(known_distances)
{
	/* Haneda in the Tokyo datum, and two islands of Fiji. */
	assert_in_range(
		metres(at(35.546146, 139.783030), at(35.5494, 139.7798)), 464,
		466);
	assert_in_range(metres(at(-16.69, -179.877), at(-16.803, 179.341)),
		83500, 84500);

	assert_int_equal(metres(at(10, -180), at(10, 180)), 0);
	assert_int_equal(metres(at(90, -70), at(90, 110)), 0);
	assert_int_equal(metres(at(-89.999, -90), at(-89.999, 90)), 222);
	assert_in_range(metres(at(90, 0), at(-90, 0)), 12741990, 12742010);
	assert_in_range(metres(at(0, 0), at(0, 180)), 12741990, 12742010);
}

TEST(near_points_are_exact_to_6_cm)
{
	const uint64_t pole = 1800000000, turn = 2 * pole, span = 40000;
	struct random random;

	random_seed(&random, 1);
	for (int i = 0; i < 200000; i++) {
		struct earth_point a = {
			random_below(&random, i % 4 < 2 ? pole - span : span),
			random_below(&random, i % 3 > 0 ? turn : span)};
		uint64_t east = random_below(&random, i % 4 < 2 ? span : turn);
		struct earth_point b = {
			a.latitude + random_below(&random, span),
			(a.longitude + turn - east) % turn};

		if (i % 2 == 0) {
			a.latitude = pole - a.latitude;
			b.latitude = pole - b.latitude;
		}
		uint64_t cm = earth_distance_cm(a, b);
		assert_true(fabs((double)cm - chord_cm(a, b)) <= 6);
		assert_int_equal(earth_distance_cm(b, a), cm);
		assert_true(earth_is_within(a, b, (uint32_t)cm));
		assert_true(
			cm == 0 || !earth_is_within(a, b, (uint32_t)cm - 1));
	}
}
