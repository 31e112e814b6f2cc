/* tests/unit/controller/pace.c -- when a controller is idle. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include "controller/core/limits.h"
#include "controller/view/pace.h"

#define BEGIN INT64_C(1800000000000)

enum { MINUTE = 60000 };

TEST(a_controller_becomes_idle_without_events)
{
	struct pace pace = {.stirred_at = BEGIN - 1};

	assert_false(pace_stir(&pace, BEGIN));
	assert_false(pace_is_idle(&pace, BEGIN + PACE_SETTLE_MS - 1));
	assert_true(pace_is_idle(&pace, BEGIN + PACE_SETTLE_MS));
}

TEST(an_idle_view_may_be_34_seconds_old)
{
	struct pace pace = {.stirred_at = BEGIN - MINUTE};

	assert_true(pace_excuses(&pace, BEGIN, BEGIN + 34000));
	assert_false(pace_excuses(&pace, BEGIN, BEGIN + 34001));
	assert_false(pace_excuses(&pace, 0, BEGIN));
}

TEST(further_events_do_not_extend_the_time_to_wake_up)
{
	struct pace pace = {.stirred_at = BEGIN - MINUTE};
	int64_t woke = BEGIN + 20000;

	assert_true(pace_stir(&pace, woke));
	assert_false(pace_stir(&pace, woke + 2000));
	assert_true(pace_excuses(&pace, BEGIN, woke + CORE_SYNCED_MS));
	assert_false(pace_excuses(&pace, BEGIN, woke + CORE_SYNCED_MS + 1));
}
