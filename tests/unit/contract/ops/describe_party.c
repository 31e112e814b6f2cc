/* tests/unit/contract/ops/describe_party.c -- each refusal of `describe_party`.
 */
#include "unit/fixtures/device_ops.h"

static uint64_t describe(
	enum who who, const struct key *party, const char *telephone)
{
	struct op_describe_party op = {view_of(party, party ? KEY_SIZE : 0),
		view_text("島ドローン"), view_text(telephone)};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_describe_party, &op);
	return submit_op();
}

TEST(describe_party)
{
	const struct key *alice = &keys_of(ALICE)->key;

	if (test_protocol() < 2)
		skip();

	assert_int_equal(describe(BOB, alice, ""), REFUSAL_ROLE);
	assert_int_equal(describe(AUTHORITY, NULL, ""), REFUSAL_ROLE);
	assert_int_equal(
		describe(AUTHORITY, &phone(1)->key, ""), REFUSAL_UNKNOWN_PARTY);
	assert_int_equal(describe(AUTHORITY, alice, "110"), 0);
	assert_int_equal(describe(ALICE, NULL, "+81 3-1234-5678"), 0);

	struct record_profile profile = state_profile(f->memory.state, 0);
	assert_true(view_equal(profile.display_name, view_text("島ドローン")));
	assert_true(
		view_equal(profile.telephone, view_text("+81 3-1234-5678")));
	assert_snapshot_loads();
}

TEST(a_telephone_number_has_only_digits)
{
	static const char *const wrong[] = {
		"11", "1234567890123456", "-110", "1+10", "110;x", "１１０"};

	if (test_protocol() < 2)
		skip();

	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		assert_int_equal(
			describe(ALICE, NULL, wrong[i]), REFUSAL_TELEPHONE);
	assert_int_equal(describe(ALICE, NULL, "123456789012345"), 0);
}
