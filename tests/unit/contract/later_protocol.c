/* tests/unit/contract/later_protocol.c -- the change to a later protocol
 * version.
 *
 * This program is linked with tests/support/later/protocol.c, so it supports
 * a version after the newest one.
 */
/* test: short version_1 version_2 version_3 links=perch_later */
#include "support/later/protocol.h"
#include "unit/fixtures/ledger_ops.h"

AROUND_EACH(ledger_open, ledger_close);

static void signal_from_all(uint64_t version)
{
	for (int i = 0; i < NODES; i++)
		assert_int_equal(signal_version(i, version), 0);
}

static uint64_t send_later_op(void)
{
	struct tx *tx = &new_tx(AUTHORITY, TX_MODE_ALL)->tx;

	tx->ops[tx->ops_count++] =
		(struct op){.kind = OP_LATER, .body = view_text("\x90")};
	return submit_op();
}

/* Reserve a window that the later version refuses, on a day of its own. */
static uint64_t reserve_long(void)
{
	time_ms start = f->now + (time_ms)(f->height + 1) * 24 * HOUR;

	return reserve(
		ALICE, "east", "a", start, start + LATER_WINDOW_MS_MAX + 1);
}

/* Check how the ledger acts, and that a snapshot keeps the version. */
static void assert_follows(uint8_t version, uint8_t next)
{
	struct state_memory copy;

	assert_int_equal(send_later_op(),
		version < PROTOCOL_LATER ? REFUSAL_MALFORMED : 0);
	assert_int_equal(reserve_long(),
		version < PROTOCOL_LATER ? 0 : REFUSAL_BAD_WINDOW);

	ledger_copy(&copy);
	assert_int_equal(state_protocol(copy.state).version, version);
	assert_int_equal(state_protocol(copy.state).next, next);
	state_memory_close(&copy);
}

TEST(they_begin_at_the_planned_height)
{
	signal_from_all(PROTOCOL_LATER);
	assert_int_equal(upgrade(PROTOCOL_LATER, 3), 0);
	next_block(1);
	assert_follows(test_protocol(), PROTOCOL_LATER);

	next_block(1);
	assert_follows(PROTOCOL_LATER, 0);
	assert_int_equal(upgrade(1, 9), REFUSAL_PROTOCOL_VERSION);
}

TEST(a_genesis_begins_with_them)
{
	f->genesis->protocol_version = PROTOCOL_LATER;
	ledger_restart(&state_limits_small);
	assert_follows(PROTOCOL_LATER, 0);
}

/* A voter goes back to an older release, so the planned version never comes
 * into force. */
TEST(a_voter_is_downgraded)
{
	signal_from_all(PROTOCOL_LATER);
	assert_int_equal(upgrade(PROTOCOL_LATER, 3), 0);
	assert_int_equal(signal_version(1, 1), 0);
	next_block(1);
	next_block(1);
	assert_follows(test_protocol(), 0);
}

TEST(the_plan_is_cancelled)
{
	signal_from_all(PROTOCOL_LATER);
	assert_int_equal(upgrade(PROTOCOL_LATER, 3), 0);
	assert_int_equal(upgrade(0, 0), 0);
	next_block(1);
	next_block(1);
	assert_follows(test_protocol(), 0);
}

/* An older release refuses the new operation at once. So must this one, and not
 * wait for the authority's second key. */
TEST(a_later_operation_is_no_proposal)
{
	ledger_restart_two_keys();
	assert_int_equal(send_later_op(), REFUSAL_MALFORMED);
}

/* The refusal names a voter that is not ready, but only if that is the cause.
 */
TEST(names_unready_voters)
{
	struct detail_unready detail;

	assert_int_equal(upgrade(1, 9), REFUSAL_PROTOCOL_VERSION);
	assert_int_equal(f->result.receipt.ops[0].details.size, 0);

	assert_int_equal(signal_version(0, PROTOCOL_LATER), 0);
	assert_int_equal(signal_version(2, PROTOCOL_LATER), 0);
	assert_int_equal(upgrade(PROTOCOL_LATER, 9), REFUSAL_PROTOCOL_VERSION);
	assert_int_equal(detail_unready_decode(
				 &detail, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_true(view_equal(detail.node, view_text("two")));
}

/* The genesis registers its nodes as parties, and a removed node remains one.
 * It must not report in the name of the node that has its place now. */
TEST(a_removed_node_reports_nothing)
{
	for (int gone = 0; gone < NODES; gone++) {
		ledger_restart(&state_limits_small);
		add_set_node(new_tx(AUTHORITY, TX_MODE_ALL), gone, "gone", 0);
		assert_int_equal(submit_op(), 0);

		assert_int_equal(signal_version(gone, 9), REFUSAL_ROLE);
		for (int i = 0; i < NODES; i++)
			assert_int_equal(state_node_protocol(f->memory.state,
						 &node_keys(i)->key),
				0);
	}
}
