/* tests/unit/port/controller_reporters.c -- a controller that is not the
 * only one to report a movement: the staff or its predecessor can be faster.
 * The ledger must get each movement once. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

static struct pad_state *const measured = &fixture.pads[PAD_A];
static struct perch_pad *const record = &fixture.port.pads[PAD_A];

/* Return a person's report about the first lock of pad A. */
static struct perch_op report_of(enum perch_op_kind kind)
{
	return (struct perch_op){kind, .port = "haneda", .pad = "A", .lock = 1,
		.time = fixture.now, .identified = true};
}

/* Pass an operation about JA01, as the feed does. */
static void send_report(struct perch_op op)
{
	send_op_at(++fixture.height, op,
		(struct perch_outcome){.aircraft = "JA01"});
}

/* ---- the staff ---- */

/* Let the staff report the movement that this reservation is cleared for. */
static void report_by_staff(struct perch_reservation *r)
{
	bool lands = r->movement == PERCH_ARRIVAL;

	send_report(report_of(lands ? PERCH_OP_LANDED : PERCH_OP_DEPARTED));
	if (lands)
		r->state = PERCH_OCCUPIED;
	else
		remove_reservation(r);
	record->lock_count = 0;
	record->reports++;
	fixture.actions.count = 0;
	send_ledger();
}

/* A second report would block the pad as an incursion. */
TEST(a_sensor_may_show_a_take_off_some_seconds_after_the_staffs_report)
{
	for (int is_late = 0; is_late <= 1; is_late++) {
		report_by_staff(begin_take_off());
		pass_time(CORE_SKEW_MS + (is_late ? 500 : 0));
		set_pad(PAD_A, NULL, true);
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_DEPARTED), is_late);
	}
}

TEST(the_staffs_report_of_a_landing_covers_no_other_aircraft)
{
	for (int is_other = 0; is_other <= 1; is_other++) {
		struct perch_reservation *r = begin_cleared();

		measured->is = PAD_UNKNOWN;
		send_pads();
		report_by_staff(r);
		set_pad(PAD_A, is_other ? "JA02" : "", true);
		if (!is_other) {
			assert_false(comes_within(CORE_TX_NONE, 5000));
			continue;
		}

		grant_next(CORE_TX_VACATED);
		assert_string_equal(
			submitted_tx(CORE_TX_LANDED).aircraft, "JA02");
	}
}

TEST(the_staffs_report_of_a_landing_gives_its_lock_to_no_take_off)
{
	struct perch_reservation *r = begin_cleared();

	set_pad(PAD_A, "JA01", true);
	struct core_tx own = submitted_tx(CORE_TX_LANDED);
	report_by_staff(r);
	send_event((struct core_event){.type = CORE_TX_STATUS, .id = own.id});

	set_pad(PAD_A, NULL, true);
	assert_int_equal(submitted_tx(CORE_TX_DEPARTED).lock, 0);
}

/* The aircraft comes straight back, and leaves again without a clearance. */
TEST(the_staffs_report_covers_one_take_off_even_if_the_feed_repeats_it)
{
	for (int repeats = 0; repeats <= 1; repeats++) {
		report_by_staff(begin_take_off());
		set_pad(PAD_A, NULL, true);
		set_pad(PAD_A, "JA01", false);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED));

		if (repeats)
			send_report(report_of(PERCH_OP_DEPARTED));
		set_pad(PAD_A, NULL, true);
		assert_int_equal(submitted_tx(CORE_TX_DEPARTED).lock, 0);
	}
}

/* The feed lags so far that the aircraft has had its next clearance. */
TEST(the_staffs_report_about_an_earlier_lock_covers_no_new_movement)
{
	begin();
	record->last_lock = 1;
	clear(add_reservation(PAD_A, "JA01", PERCH_ARRIVAL));
	set_pad(PAD_A, "JA01", true);
	grant_next(CORE_TX_LANDED);

	send_report(report_of(PERCH_OP_DEPARTED));
	set_pad(PAD_A, NULL, true);
	assert_int_equal(submitted_tx(CORE_TX_DEPARTED).lock, 0);
}

/* The controller has measured the take-off before it could reach the nodes.
 * After a restart, nothing would show that the staff have reported it. */
TEST(a_movement_that_the_staff_have_reported_leaves_the_saved_journal)
{
	struct perch_reservation *r = begin_take_off();

	start_core();
	set_pad(PAD_A, NULL, true);
	assert_int_equal(fixture.saved.pads[PAD_A].count, 1);

	report_by_staff(r);
	restart_core();
	assert_false(comes_within(CORE_TX_DEPARTED, 5000));
}

/* The staff's report has taken the number that the old timetable offers. */
TEST(the_next_movement_is_numbered_after_the_staffs_report)
{
	struct perch_reservation *r = begin_take_off();

	start_core();
	set_pad(PAD_A, NULL, true);
	fixture.now += 20000;
	set_pad(PAD_A, "JA02", true);
	send_report(report_of(PERCH_OP_DEPARTED));
	send_sync();
	pass_time(500);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));

	remove_reservation(r);
	record->lock_count = 0;
	record->reports++;
	send_ledger();
	assert_int_equal(submitted_tx(CORE_TX_LANDED).sequence, 2);
}

/* The pilot has learnt of the clearance before the controller. One timetable
 * shows the lock before the staff's report ends it, or none does. */
TEST(a_movement_that_waits_for_the_staffs_block_is_no_incursion)
{
	for (int shows_lock = 0; shows_lock <= 1; shows_lock++) {
		struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

		set_pad(PAD_A, "JA01", false);
		struct core_tx tx = request_clear(r);
		apply(&tx);
		send_receipt(&tx, NULL);
		fixture.now += 3000;
		set_pad(PAD_A, NULL, true);

		uint64_t reported = fixture.height + 5;
		send_op_at(reported, report_of(PERCH_OP_DEPARTED),
			(struct perch_outcome){.aircraft = "JA01"});
		if (shows_lock)
			send_ledger();
		send_sync();

		fixture.height = reported;
		remove_reservation(r);
		record->lock_count = 0;
		record->reports++;
		fixture.actions.count = 0;
		send_ledger();
		assert_false(comes_within(CORE_TX_DEPARTED, 5000));
	}
}

TEST(the_staffs_report_covers_no_unreported_movement_of_another_aircraft)
{
	begin();
	set_pad(PAD_A, "JA02", false);
	fixture.now += CORE_SYNCED_MS + 1;
	set_pad(PAD_A, NULL, true);
	send_report(report_of(PERCH_OP_DEPARTED));

	record->reports++;
	send_ledger();
	send_sync();
	assert_string_equal(submitted_tx(CORE_TX_DEPARTED).aircraft, "JA02");
}

TEST(a_landing_is_reported_after_a_report_that_has_not_ended_its_lock)
{
	enum { INCURSION, UNIDENTIFIED, OTHER_PORT, OTHER_PAD, NEW_PAD, CASES };

	for (int i = 0; i < CASES; i++) {
		begin_cleared();
		struct perch_op op = report_of(PERCH_OP_LANDED);

		op.identified = i != UNIDENTIFIED;
		if (i == OTHER_PORT)
			snprintf(op.port, sizeof(op.port), "narita");
		if (i == OTHER_PAD || i == NEW_PAD)
			op.pad[0] = i == OTHER_PAD ? 'B' : 'D';
		send_op_at(++fixture.height, op,
			(struct perch_outcome){.aircraft = "JA01",
				.incursion = i == INCURSION});

		set_pad(PAD_A, "JA01", true);
		assert_int_equal(submitted_tx(CORE_TX_LANDED).lock, 1);
	}
}

TEST(a_take_off_is_reported_although_the_staff_have_called_its_lock_unused)
{
	unclear(begin_take_off());
	send_report(report_of(PERCH_OP_UNUSED));
	record->lock_count = 0;
	send_ledger();

	set_pad(PAD_A, NULL, true);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED));
}

/* ---- aircraft that the device does not see ---- */

static void set_standing(const char *aircraft, bool by_person)
{
	record->standing_count = 1;
	*record->standing = (struct perch_standing){
		.time = fixture.now, .by_person = by_person};
	snprintf(record->standing->aircraft, DRIVER_NAME_SIZE, "%s", aircraft);
	fixture.actions.count = 0;
	send_ledger();
}

/* The sensor is frozen at "empty", or sees only the people who unload. */
TEST(a_device_that_has_missed_an_aircraft_does_not_free_its_pad)
{
	begin();
	fixture.now += 1000;
	record->blocked = true;
	set_standing("JA01", true);
	assert_string_equal(grant_next(CORE_TX_UNUSABLE).state.refusal,
		"reported as occupied, but its device sees nothing");
	assert_false(comes_within(CORE_TX_VACATED, 10000));

	set_pad(PAD_A, "", false);
	set_pad(PAD_A, NULL, false);
	assert_false(comes_within(CORE_TX_VACATED, 10000));
}

/* A worker reports from the pad, and walks away. */
TEST(a_device_that_has_seen_something_else_asks_the_staff_to_free_the_pad)
{
	static const char *const names[] = {"", "JA02", "JA01"};

	for (size_t i = 0; i < 3; i++) {
		begin();
		/* The last name is only that of a prepared take-off. */
		fixture.pads[PAD_A].is_assumed = i == 2;
		set_pad(PAD_A, names[i], false);
		fixture.now += 1000;
		set_standing("JA01", true);
		pass_time(1000);
		fixture.actions.count = 0;
		set_pad(PAD_A, NULL, false);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_VACATED));
		assert_string_equal(grant_next(CORE_TX_UNUSABLE).state.refusal,
			"reported as occupied, but its device sees nothing");
		assert_false(comes_within(CORE_TX_VACATED, 10000));
	}
}

/* The controller reads a block a moment after that block's time. */
TEST(another_aircraft_does_not_outweigh_a_report_that_is_still_on_its_way)
{
	begin();
	set_pad(PAD_A, "JA02", false);
	set_standing("JA01", true);
	pass_time(1000);
	fixture.actions.count = 0;
	set_pad(PAD_A, NULL, false);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_VACATED));
	assert_false(comes_within(CORE_TX_VACATED, 10000));
}

TEST(a_device_that_has_seen_the_staffs_aircraft_reports_that_it_is_gone)
{
	begin();
	set_pad(PAD_A, "JA01", false);
	set_standing("JA01", true);
	pass_time(10000);
	fixture.now += 1000;
	set_pad(PAD_A, NULL, false);
	assert_int_equal(
		submitted_tx(CORE_TX_VACATED).occupied, record->standing->time);
}

/* The staff may have reported another aircraft in a block that the controller
 * has not read. The ledger must then refuse to free the pad. */
TEST(a_device_refutes_no_report_that_it_has_not_read)
{
	begin();
	set_pad(PAD_A, "JA02", false);
	set_standing("JA02", false);
	pass_time(10000);
	fixture.now += 1000;
	set_pad(PAD_A, NULL, false);
	assert_int_equal(submitted_tx(CORE_TX_VACATED).occupied, 0);
}

TEST(the_staffs_report_of_an_aircraft_stops_another_landing)
{
	begin_cleared();
	set_standing("JA02", true);
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
}

TEST(a_landing_that_the_staff_have_reported_without_a_lock_counts_once)
{
	begin();
	fixture.now += 1000;
	record->blocked = true;
	set_standing("JA01", true);
	set_pad(PAD_A, "JA01", true);
	assert_false(comes_within(CORE_TX_LANDED, 5000));
}

TEST(an_aircraft_that_only_a_radio_shows_is_recorded_until_it_is_gone)
{
	begin();
	*measured = (struct pad_state){
		PAD_OCCUPIED, "JA01", .needs_telemetry = true};
	send_pads();
	assert_string_equal(grant_next(CORE_TX_PLACED).aircraft, "JA01");
	set_standing("JA01", false);
	assert_false(comes_within(CORE_TX_NONE, 5000));

	set_pad(PAD_A, NULL, false);
	assert_true(comes_within(CORE_TX_VACATED, 2000));
}

/* ---- doubts ---- */

static void be_in_doubt(const char *aircraft)
{
	*measured = (struct pad_state){PAD_UNKNOWN};
	snprintf(measured->doubt, sizeof(measured->doubt), "%s", aircraft);
	send_pads();
}

TEST(a_doubt_that_lasts_is_reported)
{
	for (int is_named = 0; is_named <= 1; is_named++) {
		begin();
		be_in_doubt(is_named ? "JA01" : DRIVER_SEVERAL);
		assert_false(
			comes_within(CORE_TX_DOUBT, CORE_UNKNOWN_MS - 1000));
		assert_true(comes_within(CORE_TX_DOUBT, 2000));
		assert_string_equal(submitted_tx(CORE_TX_DOUBT).aircraft,
			is_named ? "JA01" : "");
	}
}

TEST(no_doubt_is_reported_before_the_driver_has_the_staffs_report)
{
	begin();
	record->seen_empty = fixture.now;
	send_ledger();
	be_in_doubt("JA01");
	assert_false(comes_within(CORE_TX_DOUBT, 2 * CORE_UNKNOWN_MS));

	measured->vacated_at = record->seen_empty;
	assert_true(comes_within(CORE_TX_DOUBT, 1000));
	assert_int_equal(submitted_tx(CORE_TX_DOUBT).time, record->seen_empty);
}

TEST(a_pad_that_is_measured_empty_ends_its_doubts)
{
	begin();
	be_in_doubt("");
	record->doubts_count = 1;
	record->doubts->time = fixture.now;
	send_ledger();
	assert_false(comes_within(CORE_TX_END_DOUBTS, 2000));

	set_pad(PAD_A, NULL, false);
	assert_true(comes_within(CORE_TX_END_DOUBTS, 2000));
	assert_int_equal(
		submitted_tx(CORE_TX_END_DOUBTS).time, record->doubts->time);
}

/* ---- a predecessor ---- */

/* Let a predecessor's report of a take-off at `time` take the pad's next
 * number. This process has sent its own report with that number. */
static void report_by_predecessor(int64_t time)
{
	struct perch_op op = report_of(PERCH_OP_DEPARTED);

	op.sequence = ++record->reports;
	op.time = time;
	assert_int_equal(submitted_tx(CORE_TX_DEPARTED).sequence, op.sequence);

	send_report(op);
	record->lock_count = 0;
	fixture.actions.count = 0;
	send_ledger();
}

/* The new process can only guess the time of the lift-off, so a different time
 * does not show a different take-off. */
TEST(an_inferred_take_off_is_the_one_that_the_predecessor_has_reported)
{
	for (int is_back = 0; is_back <= 1; is_back++) {
		begin_take_off();
		fixture.now += 20000;
		*measured = (struct pad_state){PAD_EMPTY, .by_air = !is_back};
		lose_disk();
		if (is_back)
			set_pad(PAD_A, "JA01", true);

		report_by_predecessor(BEGIN + 1000);
		assert_false(comes_within(CORE_TX_DEPARTED, MINUTE));
	}
}

/* The predecessor has measured the landing, and then a test hover. */
TEST(a_measured_take_off_whose_number_is_taken_outlasts_a_restart)
{
	for (int restarts = 0; restarts <= 1; restarts++) {
		begin_cleared();
		fixture.now += 20000;
		*measured = (struct pad_state){PAD_OCCUPIED, "JA01"};
		lose_disk();
		grant_next(CORE_TX_LANDED);
		set_pad(PAD_A, NULL, true);

		report_by_predecessor(BEGIN + 10000);
		if (restarts)
			restart_core();
		assert_true(comes_within(CORE_TX_DEPARTED, MINUTE));
		assert_int_equal(submitted_tx(CORE_TX_DEPARTED).sequence, 3);
	}
}
