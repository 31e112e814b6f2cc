/* tests/unit/contract/seats.c -- the authority gives and takes its seats. It
 * begins with two keys, and both must sign. */
/* test: short version_2 version_3 */
#include "unit/contract/halves.h"
#include "unit/fixtures/device_ops.h"

#define THIRD UNKNOWN_KEY

static void open_with_two_keys(void)
{
	ledger_open();
	ledger_restart_two_keys();
}

AROUND_EACH(open_with_two_keys, ledger_close);

static uint64_t give_seat(void)
{
	const struct key *key = &keys_of(THIRD)->key;

	assert_int_equal(
		register_party(AUTHORITY, key, "third", ROLE_AUTHORITY),
		REFUSAL_APPROVALS);
	return register_party(AUTHORITY_2, key, "third", ROLE_AUTHORITY);
}

static uint64_t set_seat(enum who holder, bool up)
{
	assert_int_equal(set_party(AUTHORITY, &keys_of(holder)->key, 0, up),
		REFUSAL_APPROVALS);
	return set_party(AUTHORITY_2, &keys_of(holder)->key, 0, up);
}

static uint64_t approve_tier(enum who who)
{
	return grant_tier(who, &keys_of(ALICE)->key, 3);
}

static void begin_with_three_keys(void)
{
	if (test_protocol() < 3)
		skip();
	assert_int_equal(give_seat(), 0);
}

TEST(seats_need_version_3)
{
	bool has_seats = test_protocol() >= 3;

	assert_int_equal(give_seat(), has_seats ? 0 : REFUSAL_MALFORMED);
	assert_int_equal(
		set_seat(AUTHORITY, false), has_seats ? 0 : REFUSAL_ROLE);
}

TEST(a_new_key_approves)
{
	begin_with_three_keys();
	assert_int_equal(approve_tier(THIRD), REFUSAL_APPROVALS);
	assert_sound();
	assert_int_equal(approve_tier(AUTHORITY), 0);
}

TEST(approvals_end_with_the_seat)
{
	begin_with_three_keys();
	assert_int_equal(approve_tier(THIRD), REFUSAL_APPROVALS);
	assert_int_equal(set_seat(THIRD, false), 0);
	assert_sound();
	assert_int_equal(approve_tier(AUTHORITY), REFUSAL_APPROVALS);
	assert_int_equal(approve_tier(THIRD), REFUSAL_SUSPENDED);

	assert_int_equal(set_seat(THIRD, true), 0);
	assert_int_equal(approve_tier(AUTHORITY), REFUSAL_APPROVALS);
	assert_int_equal(approve_tier(THIRD), 0);
}

TEST(enough_keys_stay)
{
	begin_with_three_keys();
	assert_int_equal(set_seat(THIRD, false), 0);
	assert_int_equal(set_seat(THIRD, false), 0);
	assert_int_equal(set_seat(AUTHORITY, false), REFUSAL_TOO_FEW_KEYS);

	/* A new key does not bring a suspended seat back. */
	struct key old = keys_of(THIRD)->key, next = phone(1)->key;
	assert_int_equal(replace_as(AUTHORITY, &old, &next), REFUSAL_APPROVALS);
	assert_int_equal(replace_as(AUTHORITY_2, &old, &next), 0);
	assert_int_equal(set_approvals(AUTHORITY, 3), REFUSAL_APPROVALS);
	assert_int_equal(set_approvals(AUTHORITY_2, 3), REFUSAL_TOO_FEW_KEYS);
}

/* A suspended port may sign `revoke`, and so may the authority. */
TEST(a_former_seat_revokes_nothing)
{
	struct op_revoke op = {0};

	begin_with_three_keys();
	assert_int_equal(set_seat(THIRD, false), 0);
	ADD_OP(new_tx(THIRD, TX_MODE_ALL), op_revoke, &op);
	assert_int_equal(submit(), REFUSAL_SUSPENDED);
}
