/* tests/unit/contract/ops/report_restore.c -- a restore is recorded, and stops
 * every pad. */
#include "contract/restores.h"
#include "unit/contract/pads_fixture.h"
#include "unit/fixtures/ledger_ops.h"

/* Report a backup of this height and time, and start the next block. */
static void report_restore(int node, uint64_t height, time_ms since)
{
	struct op_report_restore op = {height, (uint64_t)since};
	struct tx_builder *builder = new_tx(ALICE, TX_MODE_ALL);

	builder->tx.wallet = node_keys(node)->key;
	ADD_OP(builder, op_report_restore, &op);
	GRANT(submit_op());
	next_block(1);
	assert_snapshot_loads();
}

static const struct record_restores *restores(void)
{
	return state_restores(f->memory.state);
}

TEST(a_restore_stops_every_pad_until_a_manager_overrides)
{
	needs_version_4();
	hire_workers();
	struct id id = approach_east();
	uint64_t height = state_height(f->memory.state);
	time_ms since = f->now;

	next_block(1000);
	report_restore(1, height, since);
	assert_int_equal(restores()->periods_count, 1);
	assert_int_equal(restores()->periods[0].since, since);
	assert_int_equal(restores()->periods[0].until, since + 1000);
	assert_int_equal(pad_named("west", "b").stops_count, 1);
	assert_int_equal(stops_on("b"), 1);
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
	assert_sound();

	uint64_t number = pad_named("east", "a").stops[0].number;
	GRANT(request_clearance(ALICE, &id, 2));
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_STOPPED);
	assert_int_equal(release_by(ANN, "a", number), REFUSAL_OTHER_STOP);
	assert_int_equal(override_by(BOX, "a", number), REFUSAL_DEVICE_ROLE);
	GRANT(override_by(ANN, "a", number));

	/* Another node's late report of that restore stops nothing again. */
	report_restore(0, height, since);
	assert_int_equal(restores()->periods_count, 1);
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}

static struct record_stop last_stop_of_a(void)
{
	return pad_named("east", "a").stops[stops_on("a") - 1];
}

static void assert_reason(const char *text)
{
	assert_true(view_equal(last_stop_of_a().reason, view_text(text)));
}

TEST(a_restore_keeps_the_reason_of_the_common_stop)
{
	needs_version_4();
	hire_workers();
	for (int i = 10; i < 18; i++) {
		next_block(1);
		GRANT(add_device(TOWER, i, DEVICE_CONTROL));
		stop_by(i, "a");
	}
	uint64_t number = last_stop_of_a().number;

	/* After the first restore, the reason has no room for another. */
	for (int i = 0; i < 2; i++) {
		next_block(1000);
		report_restore(1, state_height(f->memory.state), f->now);
		assert_int_equal(stops_on("a"), 8);
		assert_reason("sweeping; and the ledger was restored");

		/* An override from before the restore does not end it. */
		assert_true(last_stop_of_a().number > number);
		number = last_stop_of_a().number;
	}
}

TEST(a_byzantine_node_alone_records_no_restore)
{
	needs_version_4();
	f->genesis->max_faulty = 1;
	ledger_restart(&state_limits_small);
	const struct key *first = &node_keys(0)->key;

	assert_true(state_awaits_restore(f->memory.state, first, 0, f->now));
	report_restore(0, 0, T0 - DAY);
	report_restore(0, 0, T0 - DAY);
	assert_int_equal(stops_on("a"), 0);

	/* A node that was restored by mistake soon accepts clearances again. */
	assert_false(state_lacks_restore_report(f->memory.state, first, 0));
	assert_true(state_awaits_restore(f->memory.state, first, 0, f->now));
	assert_false(state_awaits_restore(
		f->memory.state, first, 0, f->now + MINUTE));

	report_restore(1, 0, T0);
	assert_int_equal(stops_on("a"), 1);
	assert_int_equal(restores()->periods[0].since, T0 - DAY);
	assert_false(state_awaits_restore(f->memory.state, first, 0, f->now));
}

TEST(a_mistaken_report_does_not_count_for_a_later_restore)
{
	needs_version_4();
	f->genesis->max_faulty = 1;
	ledger_restart(&state_limits_small);
	report_restore(0, 0, T0);
	next_block(DAY);

	uint64_t height = state_height(f->memory.state);
	time_ms since = f->now;
	assert_true(state_awaits_restore(
		f->memory.state, &node_keys(0)->key, height, f->now));
	next_block(HOUR);
	report_restore(1, height, since);
	assert_int_equal(stops_on("a"), 0);
	report_restore(0, height, since);
	assert_int_equal(restores()->periods[0].since, since);
}

TEST(no_lost_period_is_forgotten)
{
	needs_version_4();
	time_ms first = f->now;

	for (int i = 0; i < 2 * RECORD_RESTORES_PERIODS_MAX; i++) {
		uint64_t height = state_height(f->memory.state);
		time_ms since = f->now;

		next_block(DAY);
		report_restore(1, height, since);
	}
	assert_int_equal(
		restores()->periods_count, RECORD_RESTORES_PERIODS_MAX);
	assert_int_equal(restores()->periods[0].since, first);
	assert_int_equal(
		restores()->periods[0].until + 1, restores()->periods[1].since);
	assert_int_equal(stops_on("a"), 1);
}

TEST(a_reset_of_the_nodes_is_a_restore)
{
	struct op_reset_nodes op = {.node = node_keys(1)->key};
	time_ms last = f->now;

	next_block(HOUR);
	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_reset_nodes, &op);
	GRANT(submit_op());
	assert_int_equal(stops_on("a"), test_protocol() >= 4);
	assert_int_equal(restores()->periods_count, test_protocol() >= 4);
	assert_true(restores()->periods[0].since <= (uint64_t)last);
}
