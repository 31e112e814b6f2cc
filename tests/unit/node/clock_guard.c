/* tests/unit/node/clock_guard.c -- when a node's clock needs a proof. */
/* test: short */
#include "unit/unit.h"

#include "node/peers/clock_guard.h"

enum {
	HOUR = 60 * 60 * 1000,
	UP = 5000, /* the machine started five seconds ago */
};

static const time_ms noon = 1800000000000;

static bool yes(void)
{
	return true;
}

static bool no(void)
{
	return false;
}

static struct clock_guard guard_after(time_ms block_time)
{
	struct clock_guard guard = {0};

	clock_guard_start(&guard, block_time, UP);
	return guard;
}

TEST(a_new_ledger_starts_at_once)
{
	struct clock_guard guard = {0};

	assert_true(clock_guard_confirms(&guard, UP, noon, no));
	/* The first reading is the measure for the next ones. */
	assert_false(clock_guard_confirms(&guard, UP, noon + HOUR, no));
}

TEST(a_short_pause_needs_no_proof)
{
	struct clock_guard guard = guard_after(noon);

	assert_true(clock_guard_confirms(&guard, UP, noon + HOUR, no));
	guard = guard_after(noon);
	assert_true(clock_guard_confirms(&guard, UP, noon - 9 * HOUR, no));
}

/* Nine hours ahead for six seconds, until the time service has set it. */
TEST(a_clock_with_local_time_is_wrong_until_it_is_set)
{
	struct clock_guard guard = guard_after(noon);

	for (time_ms ms = 0; ms < 6000; ms += 100)
		assert_false(clock_guard_confirms(
			&guard, UP + ms, noon + 9 * HOUR + ms, no));
	assert_true(clock_guard_confirms(&guard, UP + 6000, noon + 6000, no));
	assert_false(clock_guard_confirms(
		&guard, UP + 6100, noon + 9 * HOUR + 6100, no));
}

TEST(after_a_nights_rest_a_synchronised_clock_is_right)
{
	struct clock_guard guard = guard_after(noon);

	assert_false(clock_guard_confirms(&guard, UP, noon + 9 * HOUR, no));
	assert_true(clock_guard_confirms(&guard, UP, noon + 9 * HOUR, yes));
	/* From now on, only a jump needs a proof. */
	assert_true(clock_guard_confirms(&guard, UP + 1, noon + 9 * HOUR, no));
}

TEST(without_a_time_service_the_wait_ends)
{
	struct clock_guard guard = guard_after(noon);
	time_ms rested = noon + 9 * HOUR, last = CLOCK_WAIT_MS - 1;

	assert_false(clock_guard_confirms(&guard, UP, rested, no));
	assert_false(
		clock_guard_confirms(&guard, UP + last, rested + last, no));
	assert_true(clock_guard_confirms(
		&guard, UP + last + 1, rested + last + 1, no));
	assert_true(clock_guard_confirms(
		&guard, UP + last + 2, rested + last + 2, no));
}

TEST(a_jump_needs_a_proof_but_a_correction_does_not)
{
	struct clock_guard guard = {0};
	time_ms up = UP, wall = noon;

	assert_true(clock_guard_confirms(&guard, up, wall, no));
	/* A time service speeds the clock up to correct it. */
	for (int second = 0; second < 100; second++)
		assert_true(clock_guard_confirms(
			&guard, up += 1000, wall += 1100, no));
	assert_true(clock_guard_confirms(&guard, up, wall - HOUR, no));
	assert_false(clock_guard_confirms(&guard, up, wall, no));
	assert_false(clock_guard_confirms(
		&guard, up, wall - HOUR + CLOCK_JUMP_MS + 1, no));
	assert_true(clock_guard_confirms(
		&guard, up, wall - HOUR + CLOCK_JUMP_MS, no));
}
