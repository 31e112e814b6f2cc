/* tests/unit/contract/ops/remove_device.c -- each refusal of `remove_device`.
 */
#include "unit/fixtures/device_ops.h"

TEST(remove_device)
{
	if (test_protocol() < 2)
		skip();

	assert_int_equal(
		remove_device(ALICE, &phone(1)->key), REFUSAL_UNKNOWN_DEVICE);
	assert_int_equal(remove_device(ALICE, &keys_of(ALICE)->key),
		REFUSAL_UNKNOWN_DEVICE);
	assert_int_equal(add_device(ALICE, 1, DEVICE_FLY), 0);
	assert_int_equal(
		remove_device(BOB, &phone(1)->key), REFUSAL_UNKNOWN_DEVICE);
	assert_true(may_send(1));

	assert_int_equal(remove_device(ALICE, &phone(1)->key), 0);
	assert_int_equal(remove_device(ALICE, &phone(1)->key), 0);
	assert_false(may_send(1));
	assert_snapshot_loads();
}

/* A removed device can give its place away. A replaced key must not. */
TEST(a_replaced_key_is_no_device)
{
	if (test_protocol() < 2)
		skip();

	assert_int_equal(replace_key(&keys_of(ALICE)->key, &phone(1)->key), 0);
	ADD_OP(phone_tx(1), op_remove_device,
		&(struct op_remove_device){keys_of(ALICE)->key});
	assert_int_equal(submit_op(), REFUSAL_UNKNOWN_DEVICE);
}
