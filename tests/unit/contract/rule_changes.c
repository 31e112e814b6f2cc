/* tests/unit/contract/rule_changes.c -- both sides of those changes of protocol
 * version 3 whose old side no other test shows. */
/* test: short version_2 version_3 */
#include "pads_fixture.h"

AROUND_EACH(ledger_open, ledger_close);

static bool is_new(void)
{
	return test_protocol() >= 3;
}

TEST(a_managers_revoke_stops_the_pad_only_in_version_3)
{
	GRANT(add_device(TOWER, ANN, DEVICE_MANAGE));
	struct op_revoke op = {approach_east()};

	ADD_OP(phone_tx(ANN), op_revoke, &op);
	GRANT(submit_op());
	assert_int_equal(stops_on("a"), is_new());
}

TEST(a_higher_tier_overlaps_an_unseen_emergency_only_in_version_3)
{
	struct id unseen = call_in(BOB, "B1", "c");

	GRANT(clear(TOWER, &unseen, MOVEMENT_ARRIVAL));
	GRANT(go_around(BOB, &unseen, NULL, NULL, 0, 0));
	GRANT(emergency(BOB, &unseen, "east", "c"));
	GRANT(grant_tier(AUTHORITY, &keys_of(CAROL)->key, 1));
	assert_int_equal(reserve_tier(CAROL, "east", "c", f->now + MINUTE,
				 f->now + 2 * MINUTE, 1),
		is_new() ? REFUSAL_GRANTED : REFUSAL_PRIORITY);
}
