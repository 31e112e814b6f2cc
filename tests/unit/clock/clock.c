/* tests/unit/clock/clock.c -- the monotonic clock never goes back, and random
 * numbers vary. */
/* test: short */
#include "unit/unit.h"

#include "clock/clock.h"

TEST(monotonic_never_steps_back)
{
	uint64_t start = clock_monotonic_us();
	uint64_t last = start;

	while (last < start + 3000) {
		uint64_t now = clock_monotonic_us();

		assert_true(now >= last);
		last = now;
	}
}

TEST(units_agree)
{
	uint64_t before = clock_monotonic_us() / 1000;
	time_ms now = clock_monotonic();
	uint64_t after = clock_monotonic_us() / 1000;

	assert_true(now >= (time_ms)before && now <= (time_ms)after);
}

TEST(uptime_includes_suspensions)
{
	time_ms awake = clock_monotonic();

	assert_true(clock_uptime() >= awake);
}

TEST(wall_is_milliseconds_of_this_century)
{
	assert_true(clock_wall() > 1577836800000); /* 2020-01-01 */
	assert_true(clock_wall() < 4102444800000); /* 2100-01-01 */
}

TEST(random_uses_every_bit)
{
	uint64_t ones = 0;
	uint64_t zeros = 0;

	for (int i = 0; i < 128; i++) {
		uint64_t bits = clock_random();

		ones |= bits;
		zeros |= ~bits;
	}
	assert_true(ones == UINT64_MAX && zeros == UINT64_MAX);
}
