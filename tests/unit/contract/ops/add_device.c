/* tests/unit/contract/ops/add_device.c -- each refusal of `add_device`, and
 * those that a party's other keys cause.
 */
#include "unit/fixtures/device_ops.h"

#include "support/signatures.h"

TEST(only_a_port_has_wired_devices_from_version_3_on)
{
	if (test_protocol() < 2)
		skip();

	assert_int_equal(add_device(ALICE, 1, DEVICE_WIRED), REFUSAL_MALFORMED);
	assert_int_equal(add_device(TOWER, 1, DEVICE_WIRED),
		test_protocol() < 3 ? REFUSAL_MALFORMED : 0);
}

TEST(add_device_needs_a_role_and_an_end_to_come)
{
	if (test_protocol() < 2)
		skip();

	assert_int_equal(
		add_device(ALICE, 1, DEVICE_CONTROL), REFUSAL_MALFORMED);
	assert_int_equal(
		add_device(ALICE, 1, DEVICE_REMOVED), REFUSAL_MALFORMED);
	assert_int_equal(
		add_device(ALICE, 1, DEVICE_REPLACED), REFUSAL_MALFORMED);
	assert_int_equal(add_device(TOWER, 1, DEVICE_FLY), REFUSAL_MALFORMED);
	assert_int_equal(add_device_named(new_tx(ALICE, TX_MODE_ALL), phone(1),
				 "alice", DEVICE_FLY, f->now),
		REFUSAL_PAST);
	assert_false(may_send(1));
}

TEST(only_a_manager_adds_a_device)
{
	if (test_protocol() < 2)
		skip();

	assert_int_equal(add_device(ALICE, 1, DEVICE_BOOK), 0);
	assert_int_equal(add_device_named(phone_tx(1), phone(1), "alice",
				 DEVICE_MANAGE, 0),
		REFUSAL_DEVICE_ROLE);
}

/* A key of mixed order can have a signature that verifies. */
TEST(add_device_needs_a_key_of_prime_order)
{
	static const char prefix[] = "perch/1/consent";
	uint8_t message[sizeof(prefix) + HASH_SIZE + 5];
	struct odd_signature odd;
	struct signature consent;
	uint8_t nonce = 0;

	if (test_protocol() < 2)
		skip();

	memcpy(message, prefix, sizeof(prefix));
	memcpy(message + sizeof(prefix), &f->genesis->network, HASH_SIZE);
	memcpy(message + sizeof(prefix) + HASH_SIZE, "alice", 5);
	do {
		assert_in_range(++nonce, 1, 100);
		odd = odd_sign((struct odd_point){5, 4},
			(struct odd_point){nonce, 0},
			view_of(message, sizeof(message)));
		memcpy(&consent, odd.bytes, sizeof(consent));
	} while (signature_check(&consent, &odd.key, "consent",
			 &f->genesis->network, view_text("alice")) != ERR_OK);

	struct op_add_device op = {odd.key, DEVICE_FLY,
		.consent = view_of(&consent, sizeof(consent))};
	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_add_device, &op);
	assert_int_equal(submit_op(), REFUSAL_CONSENT);
}

/* Bob has seen the join request of a phone that wants to join Alice. */
TEST(add_device_needs_consent_to_this_party)
{
	if (test_protocol() < 2)
		skip();

	assert_int_equal(add_device_named(new_tx(BOB, TX_MODE_ALL), phone(1),
				 "alice", DEVICE_FLY, 0),
		REFUSAL_CONSENT);
	struct op_add_device without = {phone(1)->key, DEVICE_FLY};
	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_add_device, &without);
	assert_int_equal(submit_op(), REFUSAL_CONSENT);

	assert_int_equal(add_device_named(new_tx(ALICE, TX_MODE_ALL), phone(1),
				 "Alice", DEVICE_BOOK, 0),
		0);
	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_add_device, &without);
	assert_int_equal(submit_op(), 0);
	ADD_OP(new_tx(BOB, TX_MODE_ALL), op_add_device, &without);
	assert_int_equal(submit_op(), REFUSAL_EXISTS);
}

TEST(a_join_request_changes_no_device)
{
	if (test_protocol() < 2)
		skip();

	assert_int_equal(add_device(ALICE, 1, DEVICE_FLY), 0);
	assert_int_equal(add_device(ALICE, 1, DEVICE_MANAGE), REFUSAL_EXISTS);
	assert_int_equal(
		add_device_named(phone_tx(1), phone(2), "alice", DEVICE_FLY, 0),
		REFUSAL_DEVICE_ROLE);
}

/* Check that no operation gives this key a role. */
static void assert_key_is_refused(const struct keypair *pair, uint64_t code)
{
	struct op_set_node node = {pair->key, view_text("four"), 1};

	assert_int_equal(add_device_named(new_tx(BOB, TX_MODE_ALL), pair, "bob",
				 DEVICE_FLY, 0),
		code);
	assert_int_equal(
		register_party(AUTHORITY, &pair->key, "new", ROLE_OPERATOR),
		code);
	assert_int_equal(replace_key(&keys_of(BOB)->key, &pair->key), code);
	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_set_node, &node);
	assert_int_equal(submit_op(), code);
}

TEST(a_key_has_one_role_and_never_returns)
{
	if (test_protocol() < 2)
		skip();

	assert_int_equal(add_device(ALICE, 1, DEVICE_FLY), 0);
	assert_key_is_refused(phone(1), REFUSAL_EXISTS);
	assert_key_is_refused(keys_of(ALICE), REFUSAL_EXISTS);

	assert_int_equal(remove_device(ALICE, &phone(1)->key), 0);
	assert_int_equal(add_device(ALICE, 1, DEVICE_FLY), REFUSAL_KEY_RETIRED);
	assert_key_is_refused(phone(1), REFUSAL_KEY_RETIRED);

	assert_int_equal(replace_key(&keys_of(ALICE)->key, &phone(2)->key), 0);
	next_block(HOUR);
	assert_key_is_refused(keys_of(ALICE), REFUSAL_KEY_RETIRED);
	assert_int_equal(replace_key(&phone(2)->key, &keys_of(ALICE)->key),
		REFUSAL_KEY_RETIRED);
	assert_snapshot_loads();
}

TEST(a_new_party_needs_a_new_name)
{
	uint64_t code = test_protocol() < 2 ? 0 : REFUSAL_NAME_TAKEN;

	assert_int_equal(register_party(AUTHORITY, &phone(1)->key, "alice",
				 ROLE_OPERATOR),
		code);
	assert_int_equal(register_party(AUTHORITY, &phone(2)->key, "ALICE",
				 ROLE_OBSERVER),
		code);
	assert_int_equal(register_party(AUTHORITY, &phone(3)->key, "alice2",
				 ROLE_OPERATOR),
		0);
}

TEST(a_removed_device_gives_its_place_when_its_transactions_have_expired)
{
	if (test_protocol() < 2)
		skip();

	/* A replaced key takes no place. */
	f->genesis->parties[0].key = phone(202)->key;
	ledger_restart(&state_limits_small);
	assert_int_equal(
		replace_key(&phone(202)->key, &keys_of(ALICE)->key), 0);

	for (int i = 0; i < DEVICES_MAX; i++)
		assert_int_equal(add_device(ALICE, i, DEVICE_BOOK), 0);
	assert_int_equal(
		add_device(ALICE, 200, DEVICE_FLY), REFUSAL_TOO_MANY_DEVICES);
	assert_int_equal(change_device(ALICE, 7, DEVICE_MANAGE), 0);
	assert_int_equal(add_device(TOWER, 201, DEVICE_CONTROL), 0);

	add_reservation(phone_tx(7), "east");
	assert_int_equal(submit_op(), 0);
	assert_int_equal(remove_device(ALICE, &phone(7)->key), 0);
	assert_int_equal(
		add_device(ALICE, 200, DEVICE_FLY), REFUSAL_TOO_MANY_DEVICES);

	next_block(2 * MINUTE);
	assert_int_equal(add_device(ALICE, 200, DEVICE_FLY), 0);
	assert_true(
		may_send(6) && !may_send(7) && may_send(8) && may_send(200));
	assert_snapshot_loads();
}
