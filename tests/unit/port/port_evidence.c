/* tests/unit/port/port_evidence.c -- the conclusions drawn from the
 * times of blocks, from receipts, and from reports of the staff. */
/* test: short sanitized arm64 */
#include "port_fixture.h"

/* ---- the times of blocks ---- */

static struct port_clock own;

/* Read both clocks, `after` ms from the start. Return the port's error. */
static time_ms read_clocks(time_ms after, time_ms wall_error)
{
	port_clock_read(&own,
		(struct clocks){BEGIN + after + wall_error, HOUR + after});
	return own.now - (BEGIN + after);
}

static void show_block(uint64_t height, time_ms time)
{
	port_clock_on_block(&own, &(struct port_block){height, .time = time});
}

TEST(the_first_block_takes_back_the_last_step_if_that_was_wrong)
{
	port_clock_start(&own, (struct clocks){BEGIN - HOUR, HOUR});
	assert_int_equal(read_clocks(SECOND, 0), 0);
	assert_int_equal(read_clocks(2 * SECOND, MINUTE), MINUTE);

	show_block(1, BEGIN + 2 * SECOND);
	assert_int_equal(read_clocks(3 * SECOND, MINUTE), 0);
}

TEST(a_block_that_comes_late_does_not_set_the_proved_time_back)
{
	port_clock_start(&own, (struct clocks){BEGIN, HOUR});
	show_block(1, BEGIN);
	read_clocks(MINUTE, 0);
	show_block(2, BEGIN + SECOND);
	assert_int_equal(port_clock_proved(&own), BEGIN + MINUTE);
}

TEST(the_proved_time_goes_back_if_the_authority_corrects_the_ledger)
{
	port_clock_start(&own, (struct clocks){BEGIN, HOUR});
	show_block(1, BEGIN + HOUR);
	show_block(2, BEGIN);
	assert_int_equal(port_clock_proved(&own), BEGIN);
}

TEST(a_lost_block_proves_no_time)
{
	port_clock_start(&own, (struct clocks){BEGIN, HOUR});
	show_block(9, BEGIN + HOUR);
	port_clock_forget(&own);
	show_block(5, BEGIN);
	assert_int_equal(port_clock_proved(&own), BEGIN);
}

/* Let the clocks of all nodes show this time now. */
static void show_nodes(time_ms time)
{
	time_ms offset = time - own.read.monotonic;

	port_clock_bound(&own, offset, offset);
}

/* Otherwise the interlock would count an order as over while it still holds. */
TEST(a_fast_crystal_does_not_carry_the_proved_time_far_beyond_the_nodes)
{
	const time_ms counted = BEGIN + HOUR;

	port_clock_start(&own, (struct clocks){BEGIN, HOUR});
	show_block(1, BEGIN);
	read_clocks(HOUR, 0);
	show_nodes(counted - PORT_CLOCK_NEAR_MS);
	assert_int_equal(port_clock_proved(&own), counted);
	show_nodes(counted - 5 * SECOND);
	assert_int_equal(port_clock_proved(&own), counted - 5 * SECOND);

	/* Yet the newest block's own time has passed. */
	show_block(2, counted);
	show_nodes(counted - 5 * SECOND);
	assert_int_equal(port_clock_proved(&own), counted);
}

/* ---- receipts ---- */

/* Measure an aircraft that rests at home on pad A. Return true if the
 * controller submits a transaction. */
static bool measure_at_home(void)
{
	size_t submitted = world.core_counts[ACTION_SUBMIT];
	struct pad_state state = measure();

	state.is_home = true;
	send_event((struct port_event){PORT_PADS, .states = &state});
	return world.core_counts[ACTION_SUBMIT] > submitted;
}

/* Let the controller send `parked`. Return a status with its id. */
static struct perch_tx_status park(void)
{
	const struct core_tx *tx = &world.last_core[ACTION_SUBMIT].tx;

	world.aircraft = "JA01";
	book(0)->state = PERCH_OCCUPIED;
	start_with_feed();
	assert_true(measure_at_home());
	assert_int_equal(tx->kind, CORE_TX_PARKED);
	return (struct perch_tx_status){.id = tx->id};
}

TEST(a_refused_parking_is_soon_sent_again_only_if_it_had_expired)
{
	for (int has_expired = 0; has_expired <= 1; has_expired++) {
		set_up();
		struct perch_tx_status status = park();

		status.refused = true;
		send_event((struct port_event){PORT_TX_STATUS,
			.err = has_expired ? PERCH_ERR_EXPIRED : PERCH_ERR_FULL,
			.tx_status = &status});
		pass_time(5 * SECOND);
		assert_int_equal(measure_at_home(), has_expired);
	}
}

/* A weather report goes before a `clear`, and counts without it. */
TEST(a_granted_first_operation_does_not_hide_the_refusal_of_the_last)
{
	struct perch_tx_status status = park();

	status.status = PERCH_FINAL;
	status.has_receipt = true;
	status.op_count = 2;
	status.ops[1].code = REFUSAL_STATE;
	send_event((struct port_event){PORT_TX_STATUS, .tx_status = &status});
	assert_int_equal(world.core_counts[ACTION_DONE], 0);
	assert_int_equal(world.last_core[ACTION_REFUSED].code, REFUSAL_STATE);
}

/* ---- reports of the staff ---- */

/* Record the report on the ledger, and return it. */
static struct perch_op vacated_now(void)
{
	world.record.pads[0].seen_empty = true_time();
	return (struct perch_op){PERCH_OP_VACATED, .port = "haneda", .pad = "A",
		.time = true_time()};
}

TEST(the_driver_gets_a_report_once_and_after_its_time_to_notice)
{
	const struct perch_outcome granted = {0};

	world.config.takes_vacated = true;
	start_with_feed();
	const struct perch_op report = vacated_now();

	publish(report, granted);
	pass_time(DRIVER_VACATED_MS - STEP_MS);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 0);
	pass_time(STEP_MS);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 1);

	/* A feed that starts again can repeat a block. */
	deliver((struct port_event){.block = world.head}, report, granted);
	pass_time(DRIVER_VACATED_MS);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 1);
}

TEST(the_staff_are_not_asked_for_a_report_that_they_have_just_made)
{
	world.config.takes_vacated = true;
	world.are_pads_silent = world.is_aircraft_silent = true;
	start_with_feed();
	pass_time(CORE_UNKNOWN_MS / 2);
	publish(vacated_now(), (struct perch_outcome){0});
	pass_time(DRIVER_VACATED_MS);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 1);
	assert_int_equal(world.note_counts[NOTE_SILENT_AIRCRAFT], 0);
}
