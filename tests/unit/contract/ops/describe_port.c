/* tests/unit/contract/ops/describe_port.c -- each refusal of `describe_port`.
 */
#include "unit/fixtures/device_ops.h"

static uint64_t describe(enum who who, const char *port, const char *telephone)
{
	struct op_describe_port op = {
		view_text(port), view_text("東の港"), view_text(telephone)};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_describe_port, &op);
	return submit_op();
}

TEST(describe_port)
{
	size_t east;

	if (test_protocol() < 2)
		skip();

	assert_int_equal(describe(TOWER, "south", ""), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(describe(TOWER, "west", ""), REFUSAL_NOT_CONTROLLER);
	assert_int_equal(describe(TOWER, "east", "tower"), REFUSAL_TELEPHONE);
	assert_int_equal(describe(TOWER, "east", "11"), REFUSAL_TELEPHONE);
	assert_int_equal(
		describe(TOWER, "east", "0123456789012345"), REFUSAL_TELEPHONE);
	assert_int_equal(describe(TOWER, "east", "012345678901234"), 0);
	assert_int_equal(describe(AUTHORITY, "west", ""), 0);
	assert_snapshot_loads();

	assert_int_equal(describe(TOWER, "east", "118"), 0);
	assert_true(state_port_find(f->memory.state, view_text("east"), &east));
	struct record_profile profile =
		state_port_profile(f->memory.state, east);
	assert_true(view_equal(profile.display_name, view_text("東の港")));
	assert_true(view_equal(profile.telephone, view_text("118")));
	assert_snapshot_loads();
}
