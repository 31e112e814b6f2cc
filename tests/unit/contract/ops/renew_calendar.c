/* tests/unit/contract/ops/renew_calendar.c -- the effect of `renew_calendar`.
 */
#include "unit/fixtures/device_ops.h"

TEST(renew_calendar)
{
	if (test_protocol() < 2)
		skip();

	assert_snapshot_loads();
	ADD_OP(new_tx(BOB, TX_MODE_ALL), op_renew_calendar,
		&(struct op_renew_calendar){0});
	assert_int_equal(submit_op(), 0);
	assert_int_equal(state_calendar(f->memory.state, 0), 0);
	assert_int_equal(state_calendar(f->memory.state, 1), 1);
	assert_snapshot_loads();
}
