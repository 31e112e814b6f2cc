/* tests/unit/contract/ops/end_flight.c -- the end of a flight names a version.
 */
#include "unit/contract/pads_fixture.h"

TEST(a_late_end_leaves_a_newer_emergency)
{
	needs_version_3();
	struct id id = fly_east();
	struct op_end_flight late = {id, record_at(&id).version};

	GRANT(emergency(ALICE, &id, NULL, NULL));
	assert_int_equal(end_flight_with(ALICE, &late), REFUSAL_VERSION);
	assert_true(has_flag(&id, RECORD_EMERGENCY));

	GRANT(end_flight(ALICE, &id));
	assert_false(has_flag(&id, RECORD_EMERGENCY));
}

TEST(a_late_end_leaves_a_newer_go_around)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_end_flight late = {id, record_at(&id).version};

	GRANT(go_around(ALICE, &id, "east", "c", f->now, f->now + 5 * MINUTE));
	assert_int_equal(end_flight_with(ALICE, &late), REFUSAL_VERSION);
	assert_true(has_flag(&id, RECORD_AIRBORNE));
}
