/* tests/unit/contract/ops/end_emergency.c -- a port ends one declaration. */
#include "unit/contract/pads_fixture.h"

TEST(end_emergency_is_for_an_emergency_at_the_own_port)
{
	needs_version_3();
	struct id id = approach_east(), none = {{9}};

	assert_int_equal(
		end_emergency(TOWER, &none), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(end_emergency(TOWER, &id), REFUSAL_STATE);
	GRANT(emergency(ALICE, &id, NULL, NULL));
	assert_int_equal(
		end_emergency(WEST_TOWER, &id), REFUSAL_NOT_CONTROLLER);

	GRANT(end_emergency(AUTHORITY, &id));
	assert_int_equal(record_at(&id).flags, RECORD_AIRBORNE | RECORD_SEEN);
	assert_int_equal(record_at(&id).asked, 0);
	assert_int_equal(lock_at("east", "a").withdrawn, f->now);
}

TEST(a_late_end_leaves_a_new_declaration)
{
	needs_version_3();
	struct id id = fly_east();

	GRANT(emergency(ALICE, &id, NULL, NULL));
	uint64_t nonce = record_at(&id).nonce;
	GRANT(emergency(ALICE, &id, NULL, NULL));
	assert_int_equal(end_emergency_with(TOWER, &id, nonce), REFUSAL_NONCE);
}

TEST(a_late_revoke_ends_no_emergency)
{
	needs_version_3();
	struct id id = approach_east();

	GRANT(emergency(ALICE, &id, "east", "c"));
	assert_int_equal(revoke_clearance(TOWER, &id), REFUSAL_STATE);

	/* `revoke` only withdraws a clearance, and the request stays open. */
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	GRANT(revoke_clearance(TOWER, &id));
	assert_true(has_flag(&id, RECORD_EMERGENCY));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}
