/* tests/unit/port/pace.c -- when a controller is idle, and how often it
 * sends its heartbeat. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include "port/core/limits.h"
#include "port/view/pace.h"

#define BEGIN INT64_C(1800000000000)

enum { MINUTE = 60000 };

TEST(a_controller_becomes_idle_without_events)
{
	struct pace pace = {.stirred_at = BEGIN - 1};

	pace_stir(&pace, BEGIN);
	assert_false(pace_is_idle(&pace, BEGIN + PACE_SETTLE_MS - 1));
	assert_true(pace_is_idle(&pace, BEGIN + PACE_SETTLE_MS));
}

TEST(an_idle_view_may_be_9_seconds_old)
{
	struct pace pace = {.stirred_at = BEGIN - MINUTE};

	assert_true(pace_excuses(&pace, BEGIN, BEGIN + 9000));
	assert_false(pace_excuses(&pace, BEGIN, BEGIN + 9001));

	/* A computer that has just booted has had no view yet. */
	pace.stirred_at = -MINUTE;
	assert_false(pace_excuses(&pace, 0, 1000));
}

TEST(further_events_do_not_extend_the_time_to_wake_up)
{
	struct pace pace = {.stirred_at = BEGIN - MINUTE};
	int64_t woke = BEGIN + 4500;

	pace_stir(&pace, woke);
	pace_stir(&pace, woke + 2000);
	assert_true(pace_excuses(&pace, BEGIN, woke + CORE_SYNCED_MS));
	assert_false(pace_excuses(&pace, BEGIN, woke + CORE_SYNCED_MS + 1));
}

TEST(an_idle_controller_keeps_its_pace_on_any_link)
{
	const struct pace idle = {.stirred_at = BEGIN - MINUTE};

	assert_int_equal(pace_interval(&idle, 0, false, BEGIN), 5000);
	assert_int_equal(pace_interval(&idle, 1200, true, BEGIN), 5000);
}

TEST(a_slow_link_leaves_time_for_two_round_trips_before_the_view_expires)
{
	const struct pace awake = {.stirred_at = BEGIN};

	assert_int_equal(pace_interval(&awake, 0, false, BEGIN), 2500);
	assert_int_equal(pace_interval(&awake, 550, false, BEGIN), 2500);
	assert_int_equal(pace_interval(&awake, 600, false, BEGIN), 2400);
	assert_int_equal(pace_interval(&awake, 1200, false, BEGIN), 1200);
	assert_int_equal(pace_interval(&awake, 1400, false, BEGIN), 1000);
	assert_int_equal(pace_interval(&awake, MINUTE, false, BEGIN), 1000);
}

TEST(without_a_feed_a_heartbeat_goes_each_second)
{
	const struct pace awake = {.stirred_at = BEGIN};

	assert_int_equal(pace_interval(&awake, 0, true, BEGIN), 1000);
}

TEST(a_heartbeat_is_repeated_after_two_round_trips_or_a_second)
{
	assert_int_equal(pace_retry(2500, 20), 1000);
	assert_int_equal(pace_retry(2400, 600), 1200);
	assert_int_equal(pace_retry(1200, 1200), 1200);
}
