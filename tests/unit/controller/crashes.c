/* tests/unit/controller/crashes.c -- a controller that keeps crashing lets its
 * standby take over. */
/* test: short sanitized arm64 */
#include "controller/io/crashes.h"
#include "scratch_data.h"
#include "unit/port/port_fixture.h"

/* Restart the controller for 5 minutes. Return how long its lease was free. */
static time_ms restart_every(time_ms period, bool crashes)
{
	struct scratch_data data;
	time_ms free_ms = 0;

	scratch_data_open(&data);
	world.config.is_standby = true;
	while (world.elapsed < 5 * MINUTE) {
		world.config.pause_ms =
			crashes_count_start(&data.directory, true_time());
		start();
		set_feed(PERCH_OK);
		for (time_ms i = 0; i < period; i += STEP_MS) {
			pass_time(STEP_MS);
			if (state_at_voter() == READINESS_SILENT)
				free_ms += STEP_MS;
		}
		if (!crashes)
			crashes_forget(&data.directory);
	}
	scratch_data_remove(&data);
	assert_int_equal(state_at_voter(), READINESS_READY);
	return free_ms;
}

TEST(a_crash_loop_frees_the_lease_once)
{
	assert_in_range(restart_every(8 * SECOND, true),
		LEASE_HEARTBEAT_MS - STEP_MS, 2 * LEASE_HEARTBEAT_MS);
}

TEST(orderly_restarts_keep_the_lease)
{
	assert_int_equal(restart_every(20 * SECOND, false), 0);
}

TEST(rare_crashes_keep_the_lease)
{
	assert_int_equal(restart_every(CRASHES_APART_MS, true), 0);
}
