/* tests/unit/contract/ops/end_devices.c -- `end_devices` after a theft. */
#include "unit/fixtures/device_ops.h"

TEST(end_devices)
{
	const struct key *stolen = &keys_of(ALICE)->key;

	if (test_protocol() < 2)
		skip();

	assert_int_equal(add_device(ALICE, 1, DEVICE_FLY), 0);
	assert_int_equal(add_device(ALICE, 2, DEVICE_FLY), 0);
	next_block(MINUTE);

	/* The thief promotes an old device, and adds one that adds another. */
	time_ms theft = f->now;
	assert_int_equal(change_device(ALICE, 2, DEVICE_MANAGE), 0);
	assert_int_equal(add_device(ALICE, 3, DEVICE_MANAGE), 0);
	assert_int_equal(add_device_named(phone_tx(3), phone(4), "alice",
				 DEVICE_BOOK, 0),
		0);
	assert_int_equal(add_device(TOWER, 5, DEVICE_CONTROL), 0);
	next_block(MINUTE);

	assert_int_equal(replace_key(stolen, &phone(9)->key), 0);
	assert_int_equal(end_devices(stolen, theft), REFUSAL_UNKNOWN_PARTY);
	assert_int_equal(end_devices(&phone(9)->key, theft), 0);
	assert_true(may_send(1) && may_send(5));
	assert_false(may_send(2) || may_send(3) || may_send(4));

	assert_int_equal(end_devices(&phone(9)->key, 0), 0);
	assert_false(may_send(1));
	assert_int_equal(add_device_named(phone_tx(9), keys_of(ALICE), "alice",
				 DEVICE_FLY, 0),
		REFUSAL_KEY_RETIRED);
	assert_snapshot_loads();
}
