/* tests/unit/controller/port_steps.c -- a controller's clock, its list of pads,
 * and its transactions. */
/* test: short sanitized arm64 */
#include "port_fixture.h"

/* ---- the clock ---- */

static time_ms port_error(void)
{
	return port_time(&port, clocks()) - true_time();
}

TEST(a_step_away_from_the_ledger_is_logged_once_and_not_followed)
{
	for (time_ms step = -3 * MINUTE; step <= 3 * MINUTE;
		step += 6 * MINUTE) {
		set_up();
		start_without_quorum();
		world.wall_error = step;
		pass_time(5 * SECOND);
		assert_int_equal(port_error(), 0);
		assert_int_equal(world.note_counts[NOTE_CLOCK], 1);
		assert_int_equal(world.last_note[NOTE_CLOCK].time, step);
		assert_int_equal(world.note_counts[NOTE_CUT_OFF], 0);
	}
}

TEST(a_step_towards_the_ledger_is_followed_and_keeps_the_age_of_the_view)
{
	world.wall_error = 3 * MINUTE;
	start_without_quorum();
	assert_int_equal(port_error(), 3 * MINUTE);

	world.wall_error = 0;
	world.is_cut_off = true;
	pass_time(CORE_SYNCED_MS + STEP_MS);
	assert_int_equal(port_error(), 0);
	assert_false(core_is_synced(&port.core));
}

TEST(the_next_block_heals_a_step_that_an_old_one_has_let_in)
{
	world.head.time -= HOUR;
	start_without_quorum();
	world.wall_error = -3 * MINUTE;
	assert_int_equal(port_error(), -3 * MINUTE);

	publish((struct perch_op){PERCH_OP_RESERVE}, (struct perch_outcome){0});
	assert_int_equal(port_error(), 0);
}

TEST(without_a_block_each_step_is_followed)
{
	world.is_cut_off = true;
	start();
	world.wall_error = PORT_CLOCK_STEP_MS;
	assert_int_equal(port_error(), 0);
	world.wall_error = HOUR;
	assert_int_equal(port_error(), HOUR);
}

TEST(the_interlock_counts_from_blocks_and_saved_orders_only)
{
	world.wall_error = HOUR;
	world.head.time -= 10 * MINUTE;
	world.interlock.record.count = 1;
	world.interlock.record.orders[0].counted_at = BEGIN - MINUTE;
	start_without_quorum();
	assert_int_equal(world.interlock.proved_time, true_time() - MINUTE);

	publish((struct perch_op){PERCH_OP_RESERVE}, (struct perch_outcome){0});
	pass_time(5 * SECOND);
	assert_int_equal(world.interlock.proved_time, true_time());
}

/* ---- pads ---- */

static void change_port(void)
{
	add_blocks(1);
	pass_time(READING_MS + STEP_MS);
}

TEST(pads_are_added_and_regrouped_while_the_port_runs)
{
	start_with_feed();
	world.record.pads[0] =
		(struct perch_pad){.name = "A", .group = "north"};
	world.record.pads[world.record.pads_count++] =
		(struct perch_pad){.name = "B", .group = "north"};
	change_port();

	assert_int_equal(world.counts[PORT_ADD_PADS], 2);
	assert_int_equal(world.interlock.pad_count, 2);
	assert_string_equal(world.interlock.pads[0].group, "north");
	assert_string_equal(world.interlock.pads[1].name, "B");
	assert_int_equal(port.core.port.pads_count, 2);
}

TEST(no_pad_takes_over_the_device_of_another)
{
	start_with_feed();
	world.record.pads[0].name[0] = 'Z';
	change_port();
	pass_time(CORE_SYNCED_MS);
	assert_int_equal(world.note_counts[NOTE_OTHER_PADS], 1);
	assert_string_equal(port.core.port.pads[0].name, "A");
	assert_false(port.is_synced);
}

static void report_vacated(time_ms time)
{
	publish((struct perch_op){PERCH_OP_VACATED, .port = "haneda",
			.pad = "A", .time = time},
		(struct perch_outcome){0});
}

TEST(the_driver_gets_a_new_report_of_the_staff_after_its_timetable)
{
	world.config.takes_vacated = true;
	start_with_feed();
	report_vacated(BEGIN - 1);
	pass_time(DRIVER_VACATED_MS);

	time_ms reported = true_time();
	world.is_evaluator_silent = true;
	report_vacated(reported + HOUR);
	pass_time(DRIVER_VACATED_MS + SECOND);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 0);

	world.is_evaluator_silent = false;
	pass_time(SECOND);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 1);
	assert_int_equal(world.last[PORT_PASS_VACATED].time, reported);
}

TEST(only_the_time_tells_a_report_of_the_staff_from_one_with_the_same_key)
{
	world.config.takes_vacated = true;
	start_with_feed();
	world.record.pads[0].blocked = true;
	change_port();
	const struct core_tx own = port.core.pads[0].pending.tx;
	assert_int_equal(own.kind, CORE_TX_VACATED);

	report_vacated(own.time);
	pass_time(DRIVER_VACATED_MS + SECOND);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 0);

	report_vacated(true_time());
	pass_time(DRIVER_VACATED_MS + SECOND);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 1);
}

/* ---- transactions ---- */

static struct perch_tx_status status;

/* Let the controller send a transaction, and prepare its receipt. */
static const struct pending_submit *submit(void)
{
	set_up();
	start_with_feed();
	world.record.pads[0].blocked = true;
	change_port();
	status = (struct perch_tx_status){.id = port.core.pads[0].pending.tx.id,
		.status = PERCH_FINAL,
		.has_receipt = true,
		.height = world.head.height + 1,
		.op_count = 1};
	return &port.core.pads[0].pending;
}

static void send_status(void)
{
	send_event((struct port_event){PORT_TX_STATUS, .tx_status = &status});
}

TEST(a_receipt_wakes_a_read_but_only_a_proved_one_is_waited_for)
{
	for (int proved = 0; proved <= 1; proved++) {
		const struct pending_submit *pending = submit();
		size_t reads = world.counts[PORT_READ_TIMETABLE];

		status.proved = proved;
		send_status();
		assert_int_equal(actions.core.items[0].type, ACTION_DONE);
		assert_int_equal(core_is_pending(&port.core, pending), proved);
		assert_int_equal(port.view.newest == status.height, proved);
		pass_time(proved ? 0 : READING_SOON_MS);
		assert_int_equal(world.counts[PORT_READ_TIMETABLE], reads + 1);
	}
}

TEST(only_a_receipt_or_a_refusal_answers_a_transaction)
{
	const struct pending_submit *pending = submit();

	status.status = PERCH_UNKNOWN;
	status.has_receipt = false;
	send_status();
	assert_true(pending->is_sent);

	status.refused = true;
	send_status();
	assert_int_equal(actions.core.items[0].type, ACTION_REFUSED);
}

TEST(the_operation_that_has_reverted_the_others_is_the_cause)
{
	submit();
	status.op_count = 2;
	status.ops[0].code = REFUSAL_STATE;
	status.ops[1].code = REFUSAL_ROLLED_BACK;
	send_status();
	assert_int_equal(actions.core.items[0].type, ACTION_REFUSED);
	assert_int_equal(actions.core.items[0].code, REFUSAL_STATE);
}

TEST(a_transaction_is_sent_again_with_its_id_and_its_expiry)
{
	static struct perch_tx tx;
	const struct core_tx vacated = {.kind = CORE_TX_VACATED,
		.id = {{9}},
		.time = 1000,
		.valid_until = 2000};

	start();
	assert_int_equal(port_make_tx(&tx, &port, &vacated), PERCH_OK);
	assert_int_equal(tx.id.bytes[0], 9);
	assert_int_equal(tx.valid_until, 2000);
	assert_int_equal(tx.ops[0].kind, PERCH_OP_VACATED);
}
