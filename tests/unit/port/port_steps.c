/* tests/unit/port/port_steps.c -- a controller's clock, its list of pads,
 * and its transactions. */
/* test: short sanitized arm64 */
#include "port_fixture.h"

/* ---- the clock ---- */

static time_ms port_error(void)
{
	return port_time(&port, clocks()) - true_time();
}

TEST(each_event_sets_the_time_even_before_the_pads_are_measured)
{
	world.is_cut_off = true;
	start();
	pass_time(SECOND);
	assert_int_equal(port.clock.now, true_time());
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

TEST(the_nodes_bound_a_clock_only_if_it_is_far_from_theirs)
{
	struct port_clock clock;

	port_clock_start(&clock, (struct clocks){BEGIN, HOUR});
	assert_int_equal(port_clock_read(&clock, clock.read), 0);
	time_ms offset = clock.offset;

	port_clock_resume(&clock, BEGIN);
	port_clock_bound(&clock, offset - MINUTE, offset - PORT_CLOCK_NEAR_MS);
	assert_int_equal(port_clock_read(&clock, clock.read), 0);
	assert_int_equal(port_clock_proved(&clock), BEGIN);

	port_clock_bound(&clock, offset - HOUR, offset - MINUTE);
	assert_int_equal(port_clock_read(&clock, clock.read), -MINUTE);
	assert_int_equal(port_clock_proved(&clock), BEGIN - MINUTE);
}

TEST(a_slow_answer_allows_each_time_from_question_to_answer)
{
	world.silent_voters = 15;
	start();
	world.is_cut_off = true;
	struct heartbeat beat = port.duty.tenure.sent;
	pass_time(SECOND);

	world.silent_voters = 0;
	answer_heartbeat(beat);
	assert_int_equal(port.clock.low, port.clock.offset);
	assert_int_equal(port.clock.high - port.clock.low,
		clocks().monotonic - (time_ms)beat.sequence);
}

/* ---- pads ---- */

static void change_port(void)
{
	add_blocks(1);
	next_heartbeat();
}

TEST(pads_are_added_and_regrouped_while_the_port_runs)
{
	start_with_feed();
	world.record.pads[0] =
		(struct perch_pad){.name = "A", .group = "north"};
	world.record.pads[world.record.pads_count++] =
		(struct perch_pad){.name = "B", .group = "north"};
	add_blocks(1);
	send_timetable();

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
	world.record.pads[world.record.pads_count - 1].seen_empty = time;
	publish((struct perch_op){PERCH_OP_VACATED, .port = "haneda",
			.pad = "A", .time = time},
		(struct perch_outcome){0});
}

TEST(the_driver_gets_a_new_report_of_the_staff_after_its_timetable)
{
	world.config.takes_vacated = true;
	world.record.pads[0].name[0] = 'B';
	world.record.pads[world.record.pads_count++].name[0] = 'A';
	start_with_feed();
	pass_time(SECOND);

	time_ms reported = true_time();
	world.is_evaluator_silent = true;
	report_vacated(reported);
	pass_time(DRIVER_VACATED_MS + SECOND);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 0);

	world.is_evaluator_silent = false;
	pass_time(SECOND);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 1);
	assert_int_equal(world.last[PORT_PASS_VACATED].time, reported);
	assert_int_equal(world.last[PORT_PASS_VACATED].pad, 1);
}

TEST(the_driver_gets_a_report_that_the_staff_have_made_before_its_start)
{
	world.config.takes_vacated = true;
	world.record.pads[0].seen_empty = BEGIN - MINUTE;
	start_with_feed();
	pass_time(SECOND);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 1);
	assert_int_equal(world.last[PORT_PASS_VACATED].time, BEGIN - MINUTE);
}

TEST(a_report_of_the_staff_ends_the_longer_recovery_of_its_pad)
{
	world.config.takes_vacated = true;
	start_with_feed();
	pass_time(SECOND);
	port.core.pads[0].outage.relapses = 4;
	report_vacated(true_time());
	pass_time(DRIVER_VACATED_MS + SECOND);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 1);
	assert_int_equal(port.core.pads[0].outage.relapses, 0);
}

TEST(a_proved_report_of_the_staff_needs_no_further_answer_of_the_nodes)
{
	world.config.takes_vacated = true;
	start_with_feed();
	report_vacated(true_time());
	pass_time(SECOND);

	world.is_cut_off = true;
	pass_time(DRIVER_VACATED_MS);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 1);
}

TEST(a_driver_that_takes_no_report_of_the_staff_gets_none)
{
	start_with_feed();
	report_vacated(true_time());
	pass_time(DRIVER_VACATED_MS + SECOND);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 0);
}

TEST(after_a_restore_a_report_of_the_staff_counts_in_a_lower_block)
{
	world.config.takes_vacated = true;
	start_with_feed();
	report_vacated(true_time());
	pass_time(DRIVER_VACATED_MS + SECOND);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 1);

	world.head.height = HEIGHT - 5;
	add_blocks(1);
	pass_time(10 * SECOND);
	assert_int_equal(world.note_counts[NOTE_RESTORED], 1);

	report_vacated(true_time());
	pass_time(DRIVER_VACATED_MS + SECOND);
	assert_int_equal(world.counts[PORT_PASS_VACATED], 2);
}

TEST(the_staff_are_asked_once_about_a_silent_aircraft_on_a_free_pad)
{
	enum { FREE, BROKEN, OCCUPIED, CASES };

	for (int is = 0; is < CASES; is++) {
		set_up();
		world.config.takes_vacated = world.are_pads_silent = true;
		world.is_aircraft_silent = is != BROKEN;
		if (is == OCCUPIED)
			book(0)->state = PERCH_OCCUPIED;
		start_with_feed();
		assert_int_equal(world.note_counts[NOTE_SILENT_AIRCRAFT], 0);
		pass_time(CORE_UNKNOWN_MS);
		assert_int_equal(
			world.note_counts[NOTE_SILENT_AIRCRAFT], is == FREE);
	}
}

TEST(the_staff_are_asked_once_about_a_position_that_is_off_its_stay)
{
	world.config.takes_vacated = world.are_pads_silent = true;
	world.is_position_off = true;
	book(0)->state = PERCH_OCCUPIED;
	start_with_feed();
	assert_int_equal(world.note_counts[NOTE_POSITION_OFF], 0);
	pass_time(3 * CORE_UNKNOWN_MS);
	assert_int_equal(world.note_counts[NOTE_POSITION_OFF], 1);
	assert_int_equal(world.note_counts[NOTE_SILENT_AIRCRAFT], 0);
}

/* ---- transactions ---- */

/* Let the core send `vacated` for a blocked pad. Return a receipt for it. */
static struct perch_tx_status submit(void)
{
	world.record.pads[0].blocked = true;
	start_with_feed();
	while (world.core_counts[ACTION_SUBMIT] == 0 && world.elapsed < MINUTE)
		pass_time(STEP_MS);
	assert_true(port.core.pads[0].pending.is_sent);
	return (struct perch_tx_status){
		.id = world.last_core[ACTION_SUBMIT].tx.id,
		.status = PERCH_FINAL,
		.height = HEIGHT + 1,
		.has_receipt = true,
		.op_count = 1};
}

static void send_status(const struct perch_tx_status *status, const char *text)
{
	send_event((struct port_event){
		PORT_TX_STATUS, .text = text, .tx_status = status});
}

TEST(only_a_proved_receipt_names_a_new_height_and_causes_a_read)
{
	for (int proved = 0; proved <= 1; proved++) {
		set_up();
		struct perch_tx_status status = submit();

		status.proved = proved;
		send_status(&status, NULL);
		assert_int_equal(world.core_counts[ACTION_DONE], 1);
		assert_int_equal(port.core.pads[0].pending.height,
			proved ? HEIGHT + 1 : 0);
		assert_int_equal(port.view.newest, HEIGHT + proved);
		assert_int_equal(port.view.reading.is_outdated, proved);
	}
}

TEST(after_an_unproved_receipt_the_leases_cause_the_read)
{
	struct perch_tx_status status = submit();

	pass_first_block();
	add_other_blocks(1);
	next_heartbeat();
	status.height = add_blocks(1).height;
	send_status(&status, NULL);
	assert_false(port.view.reading.is_outdated);
	next_heartbeat();
	assert_int_equal(port.core.read_height, status.height);
}

/* Let the pad measure this wind until the core reports it. Return a proved
 * receipt, of a block that does not concern the port. */
static struct perch_tx_status report_wind(double wind)
{
	const struct core_tx *tx = &world.last_core[ACTION_SUBMIT].tx;
	size_t count = world.core_counts[ACTION_SUBMIT];
	time_ms end = world.elapsed + 2 * MINUTE;

	world.wind = wind;
	while (world.core_counts[ACTION_SUBMIT] == count && world.elapsed < end)
		pass_time(STEP_MS);
	assert_int_equal(world.core_counts[ACTION_SUBMIT], count + 1);
	assert_int_equal(tx->kind, CORE_TX_WEATHER);
	assert_int_equal(tx->weather.values[WEATHER_WIND], wind);

	return (struct perch_tx_status){.id = tx->id,
		.status = PERCH_FINAL,
		.height = add_other_blocks(1).height,
		.has_receipt = true,
		.proved = true,
		.op_count = 1};
}

TEST(a_weather_receipt_causes_no_read_and_delays_no_later_report)
{
	book(HOUR);
	world.weather_fields = 1 << WEATHER_WIND;
	start_with_feed();
	pass_first_block();
	size_t reads = world.counts[PORT_READ_TIMETABLE];

	for (size_t wind = 1; wind <= 3; wind++) {
		time_ms before = world.elapsed;
		struct perch_tx_status status = report_wind((double)wind);

		if (wind > 1) /* the first report needs a minute of values */
			assert_in_range(world.elapsed - before, 0,
				CORE_WORSE_MS + SECOND);
		send_status(&status, NULL);
		assert_int_equal(world.core_counts[ACTION_DONE], wind);
		assert_int_equal(world.counts[PORT_READ_TIMETABLE], reads);
	}
}

TEST(the_operation_that_has_reverted_the_others_is_the_refusal)
{
	struct perch_tx_status status = submit();

	status.height = HEIGHT;
	status.op_count = 2;
	status.ops[0].code = REFUSAL_STATE;
	status.ops[1].code = REFUSAL_ROLLED_BACK;
	send_status(&status, NULL);
	assert_int_equal(world.last_core[ACTION_REFUSED].code, REFUSAL_STATE);
	assert_false(port.view.reading.is_outdated);
}

TEST(only_a_receipt_or_a_nodes_refusal_ends_a_transaction)
{
	struct perch_tx_status status = submit();

	status.has_receipt = false;
	send_status(&status, "no node has answered");
	assert_true(port.core.pads[0].pending.is_sent);

	status.refused = true;
	send_status(&status, "the pool is full");
	assert_int_equal(world.core_counts[ACTION_REFUSED], 1);
	assert_string_equal(
		world.last_note[NOTE_REFUSED].text, "the pool is full");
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

TEST(a_transaction_without_a_kind_is_an_error)
{
	static struct perch_tx tx;
	const struct core_tx none = {.kind = CORE_TX_NONE};

	start();
	assert_int_equal(port_make_tx(&tx, &port, &none), PERCH_ERR_TYPE);
}

TEST(the_answer_about_a_destination_reaches_its_pad)
{
	start_with_feed();
	port.core.pads[0].destination.is_open = true;
	send_event((struct port_event){
		PORT_DESTINATION, .verdict = {true, READINESS_READY}});
	assert_false(port.core.pads[0].destination.is_open);
}

static struct perch_tx expected;

/* Check that the transaction has the operations of `expected`, and empty that.
 * Return its mode. */
static enum perch_mode check_tx(struct core_tx tx, enum core_tx_kind kind)
{
	static struct perch_tx made;

	tx.kind = kind;
	assert_int_equal(port_make_tx(&made, &port, &tx), PERCH_OK);
	assert_int_equal(made.op_count, expected.op_count);
	for (size_t i = 0; i < made.op_count; i++) {
		assert_int_equal(made.ops[i].kind, expected.ops[i].kind);
		assert_int_equal(made.ops[i].size, expected.ops[i].size);
		assert_memory_equal(made.ops[i].body, expected.ops[i].body,
			made.ops[i].size);
	}
	expected.op_count = 0;
	return made.mode;
}

#define EXPECT(name, ...)                                                      \
	assert_int_equal(perch_tx_##name(&expected, __VA_ARGS__), PERCH_OK)

TEST(a_report_names_its_lock_and_its_sequence)
{
	struct core_tx tx = {
		.aircraft = "JA01", .lock = 3, .sequence = 5, .time = BEGIN};

	start();
	EXPECT(departed,
		&(struct perch_departed){"haneda", "A", 3, 5, "JA01", BEGIN});
	check_tx(tx, CORE_TX_DEPARTED);
	EXPECT(unused, "haneda", "A", 3, "JA01", BEGIN);
	check_tx(tx, CORE_TX_UNUSED);

	for (int is_identified = 0; is_identified <= 1; is_identified++) {
		tx.is_identified = is_identified;
		EXPECT(landed, &(struct perch_landed){"haneda", "A", 3, 5,
				       "JA01", is_identified, BEGIN});
		check_tx(tx, CORE_TX_LANDED);
	}
}

TEST(each_other_transaction_has_its_operation)
{
	const struct core_tx tx = {.has_reservation = true,
		.reservation = {{7}},
		.aircraft = "JA01",
		.nonce = 4,
		.state.refusal = "a crate",
		.time = BEGIN};

	start();
	EXPECT(revoke, &tx.reservation);
	check_tx(tx, CORE_TX_REVOKE);
	EXPECT(end_emergency, &tx.reservation, 4);
	check_tx(tx, CORE_TX_END_EMERGENCY);
	EXPECT(stayed, "haneda", "A", &tx.reservation, "JA01", BEGIN);
	check_tx(tx, CORE_TX_STAYED);
	EXPECT(parked, "haneda", "A", "JA01");
	check_tx(tx, CORE_TX_PARKED);
	EXPECT(stop_by_button, "haneda", "A", "a crate");
	check_tx(tx, CORE_TX_STOP);
	EXPECT(report_unusable, "haneda", "A", "a crate");
	check_tx(tx, CORE_TX_UNUSABLE);
}

TEST(a_clearance_follows_its_weather_and_names_only_what_is_on_the_pad)
{
	struct core_tx tx = {.movement = PERCH_DEPARTURE,
		.state = {.is = PAD_OCCUPIED, .aircraft = "JA01"}};
	struct perch_clear clear = {.reservation = &tx.reservation,
		.movement = PERCH_DEPARTURE,
		.pad_state = PERCH_PAD_OCCUPIED,
		.on_pad = "JA01"};
	const struct perch_report_weather weather = {
		"haneda", BEGIN, 15, 1, 2, 3, 4};

	start();
	EXPECT(clear, &clear);
	assert_int_equal(check_tx(tx, CORE_TX_CLEAR), PERCH_ALL);

	tx.state.is = PAD_EMPTY;
	tx.weather = (struct core_weather){BEGIN, 15, {1, 2, 3, 4}};
	clear.pad_state = PERCH_PAD_EMPTY;
	clear.on_pad = NULL;
	EXPECT(report_weather, &weather);
	EXPECT(clear, &clear);
	assert_int_equal(check_tx(tx, CORE_TX_CLEAR), PERCH_EACH);

	EXPECT(report_weather, &weather);
	check_tx(tx, CORE_TX_WEATHER);
}
