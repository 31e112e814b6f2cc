/* tests/unit/controller/pace.c -- when proofs replace the blocks, and when a
 * controller is idle. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

#include "controller/view/pace.h"

TEST(only_a_controller_with_a_feed_becomes_idle)
{
	struct pace pace = {0};

	assert_false(pace_stir(&pace, BEGIN));
	assert_false(pace_is_idle(&pace, BEGIN + MINUTE));
	pace.has_feed = true;
	assert_false(pace_is_idle(&pace, BEGIN + PACE_SETTLE_MS - 1));
	assert_true(pace_is_idle(&pace, BEGIN + PACE_SETTLE_MS));
}

TEST(an_idle_view_may_be_34_seconds_old)
{
	struct pace pace = {.has_feed = true, .stirred_at = BEGIN - MINUTE};

	assert_true(pace_excuses(&pace, BEGIN, BEGIN + 34000));
	assert_false(pace_excuses(&pace, BEGIN, BEGIN + 34001));
	assert_false(pace_excuses(&pace, BEGIN, BEGIN - 1));
	assert_false(pace_excuses(&pace, 0, BEGIN));
}

TEST(further_events_do_not_extend_the_time_to_wake_up)
{
	struct pace pace = {.has_feed = true, .stirred_at = BEGIN - MINUTE};
	int64_t woke = BEGIN + 20000;

	assert_true(pace_stir(&pace, woke));
	assert_false(pace_stir(&pace, woke + 2000));
	assert_true(pace_may_go_on(&pace, BEGIN, woke + PACE_LATE_MS));
	assert_false(pace_may_go_on(&pace, BEGIN, woke + PACE_LATE_MS + 1));
	assert_true(pace_excuses(&pace, BEGIN, woke + CORE_SYNCED_MS));
	assert_false(pace_excuses(&pace, BEGIN, woke + CORE_SYNCED_MS + 1));
}

TEST(proofs_replace_blocks_only_with_a_feed_and_a_quick_link)
{
	struct pace pace = {.has_feed = true};

	assert_false(pace_may_begin(&pace, 100, BEGIN));
	pace.read_ms = 200;
	assert_true(pace_may_begin(&pace, 100, BEGIN));
	assert_false(pace_may_begin(&pace, PACE_QUICK_MS, BEGIN));
	assert_true(pace_may_go_on(&pace, BEGIN, BEGIN));

	pace.has_feed = false;
	assert_false(pace_may_begin(&pace, 100, BEGIN));
	assert_false(pace_may_go_on(&pace, BEGIN, BEGIN));
}

TEST(each_late_proof_doubles_the_time_with_all_blocks)
{
	static const int64_t seconds[] = {
		5, 10, 20, 40, 80, 160, 320, 600, 600};
	struct pace pace = {.has_feed = true};
	int64_t now = BEGIN;

	for (size_t i = 0; i < sizeof(seconds) / sizeof(*seconds); i++) {
		pace_hold(&pace, now);
		pace.read_ms = 1;
		now += 1000 * seconds[i];
		assert_false(pace_may_begin(&pace, 1, now));
		assert_true(pace_may_begin(&pace, 1, ++now));
	}

	pace_hold(&pace, now + PACE_HOLD_MS_MAX);
	assert_int_equal(pace.hold_ms, PACE_HOLD_MS_MIN);
}
