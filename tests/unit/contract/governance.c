/* tests/unit/contract/governance.c -- the authority's approvals, planned
 * upgrades and new ports, in combination with other changes. */
/* test: short version_1 version_2 version_3 */
#include "halves.h"

AROUND_EACH(ledger_open, ledger_close);

TEST(a_downgraded_voter_drops_the_planned_upgrade)
{
	enum { LATER = 200, VOTER = 2 };

	for (int i = 0; i < NODES; i++)
		assert_int_equal(signal_version(i, LATER), 0);
	assert_int_equal(upgrade(LATER, f->height + 2), 0);
	assert_int_equal(set_node(1, VOTER), 0);
	assert_int_equal(signal_version(1, LATER - 1), 0);

	next_block(1);
	assert_int_equal(set_node(1, VOTER), REFUSAL_PROTOCOL_VERSION);
	next_block(1);
	assert_int_equal(set_node(1, VOTER), 0);
	assert_int_equal(
		state_protocol(f->memory.state).version, test_protocol());
}

TEST(the_first_key_learns_that_its_proposal_lacks_a_setting)
{
	ledger_restart_two_keys();
	assert_int_equal(set_location(TOWER, "east", 1, 1), 0);
	assert_int_equal(set_rule(AUTHORITY, "east", "day", "daylight"),
		REFUSAL_PORT_SETTING);
}

TEST(a_controller_gets_no_second_port_with_a_new_key)
{
	struct op_register_port op = {
		.name = view_text("south"),
		.controller = keys_of(UNKNOWN_KEY)->key,
		.duration = MINUTE,
		.pads_count = 1,
		.pads = {{view_text("a"), view_text("a")}},
	};

	assert_int_equal(
		replace_key(&keys_of(WEST_TOWER)->key, &op.controller), 0);
	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_register_port, &op);
	assert_int_equal(submit_op(), REFUSAL_EXISTS);
}

TEST(a_withdrawal_leaves_the_approvals_of_other_keys)
{
	add_party(f->genesis, AUTHORITY_2, "second", ROLE_AUTHORITY, 0, true);
	add_party(f->genesis, UNKNOWN_KEY, "third", ROLE_AUTHORITY, 0, true);
	ledger_restart(&state_limits_small);
	assert_int_equal(set_approvals(AUTHORITY, 3), 0);

	assert_int_equal(set_approvals(AUTHORITY, 1), REFUSAL_APPROVALS);
	assert_int_equal(set_approvals(AUTHORITY_2, 1), REFUSAL_APPROVALS);
	struct hash proposal = approval_hash(&f->builder.tx);
	assert_int_equal(withdraw(AUTHORITY, &proposal), 0);
	assert_int_equal(set_approvals(UNKNOWN_KEY, 1), REFUSAL_APPROVALS);
	assert_int_equal(set_approvals(AUTHORITY, 1), 0);
}
