/* tests/unit/port/controller_refusal.c -- a pad's device refuses, or must
 * confirm that it is ready. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

#include "contract/refusal.h"

static struct perch_reservation *begin_short_take_off(void)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);
	r->end = fixture.now + 40000;
	set_pad(PAD_A, "JA01", false);
	send_ledger();
	clear(r);
	return r;
}

/* Grant the report that pad A is unusable, which must have this reason. */
static void grant_report(const char *reason)
{
	struct core_tx tx = submitted_tx(CORE_TX_UNUSABLE);

	assert_string_equal(tx.state.refusal, reason);
	grant(&tx, NULL);
}

/* Let time pass, and grant each report at once. Return how many there were. */
static size_t count_reports(int64_t how_long)
{
	const struct pending_submit *pending =
		&fixture.core.pads[PAD_A].outage.pending;
	size_t count = 0;

	for (int64_t end = fixture.now + how_long; fixture.now < end;) {
		fixture.actions.count = 0;
		pass_time(500);
		if (!pending->is_sent)
			continue;
		struct core_tx tx = pending->tx;
		grant(&tx, NULL);
		send_ledger();
		count++;
	}
	return count;
}

/* The device says it once. The order is not repeated, and the operator can ask
 * again. */
TEST(a_refused_take_off_keeps_its_reservation)
{
	struct perch_reservation *r = begin_short_take_off();
	set_refusal("no route");
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
	grant_report("no route");

	set_refusal("");
	pass_time(CORE_ABORT_MS);
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
	struct core_tx tx = submitted_tx(CORE_TX_REVOKE);
	grant(&tx, NULL);

	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_RECOVERING);
	pass_time(CORE_RECOVER_MS);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	tx = submitted_tx(CORE_TX_USABLE);
	grant(&tx, NULL);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(an_aircraft_that_leaves_all_the_same_keeps_its_clearance)
{
	begin_short_take_off();
	set_refusal("wind");
	pass_time(CORE_ABORT_MS - 500);
	set_pad(PAD_A, NULL, true);
	pass_time(CORE_UNKNOWN_MS);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED));
}

TEST(a_request_is_not_cleared)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);
	set_refusal("rain");
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_REFUSED);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	grant_report("rain");
}

TEST(a_refused_landing_goes_on_for_half_a_minute)
{
	begin_cleared();
	set_refusal("rain");
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_UNUSABLE));
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
	assert_false(has_action(ACTION_CLOSE, CORE_TX_NONE));

	grant_report("rain");
	pass_time(CORE_REFUSED_MS - 500);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
	pass_time(500);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
}

TEST(nothing_is_sent_to_a_pad_that_refuses)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);
	set_refusal("emergency stop");
	declare_emergency(r, false);
	pass_time(CORE_UNKNOWN_MS);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	grant_report("emergency stop");
}

TEST(an_emergency_lands_in_bad_weather)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);
	fixture.pads[PAD_A].is_weather = true;
	set_refusal("rain");
	clear_emergency(r, false);
}

TEST(no_revoke_while_the_aircraft_may_be_in_the_air)
{
	begin_short_take_off();
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	pass_time(2 * CORE_UNKNOWN_MS);
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_UNUSABLE));
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
}

TEST(a_moment_without_a_reason_does_not_replace_the_reported_one)
{
	begin();
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	set_refusal("position off");
	assert_int_equal(count_reports(2 * MINUTE), 1);

	set_refusal("");
	assert_int_equal(count_reports(CORE_UNKNOWN_MS - 1000), 0);
	assert_int_equal(count_reports(1000), 1);
}

TEST(a_dock_is_cleared_only_for_its_task)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);
	fixture.pads[PAD_A].is_bound = true;
	send_pads();
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_UNREADY);
}

/* The report never lapses meanwhile. */
TEST(a_lasting_refusal_is_repeated_seldom)
{
	begin();
	set_refusal("rain");
	assert_int_equal(count_reports(CORE_UNKNOWN_MS - 500), 0);
	assert_int_equal(count_reports(500), 1);
	for (int minute = 0; minute < 60; minute += 6) {
		assert_in_range(count_reports(6 * MINUTE), 1, 2);
		assert_true(fixture.port.pads[PAD_A].unusable_until >
			    fixture.now + 4 * MINUTE);
	}

	set_refusal("");
	assert_int_equal(count_reports(MINUTE), 1);
	assert_string_equal(fixture.port.pads[PAD_A].unusable, "");
}

TEST(no_pad_is_reported_from_an_outdated_view)
{
	begin();
	set_refusal("rain");
	fixture.now += CORE_SYNCED_MS;
	for (int i = 0; i < 60; i++) {
		fixture.now += 500;
		send_pads();
	}
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_UNUSABLE));
	assert_true(comes_within(CORE_TX_UNUSABLE, 1000));
}

TEST(an_unreported_take_off_leaves_no_other_silent_pad_open)
{
	begin_with(PERCH_DEPARTURE)->flags = PERCH_UNREPORTED;
	send_ledger();
	fixture.pads[PAD_C].is = PAD_UNKNOWN;
	pass_time(CORE_UNKNOWN_MS + 1000);
	assert_true(has_action(ACTION_CLOSE, CORE_TX_NONE));
}

/* For an hour, the device refuses for 6 s with a new reason each time, and is
 * in order for 6 s. */
TEST(a_device_that_flickers_causes_few_blocks)
{
	char reason[DRIVER_REASON_SIZE];
	size_t count = 0;

	begin();
	for (int i = 0; i < 300; i++) {
		snprintf(reason, sizeof(reason), "gust %d", i);
		set_refusal(reason);
		count += count_reports(6000);
		set_refusal("");
		count += count_reports(6000);
	}
	assert_in_range(count, 2, 70);
}

TEST(a_pad_recovers_soon_for_an_aircraft_from_a_field)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	set_refusal("rain");
	assert_int_equal(count_reports(6000), 1);
	fixture.core.pads[PAD_A].outage.relapses = 5;
	request_clearance(r);
	set_refusal("");
	pass_time(CORE_RECOVER_MS);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_USABLE));
}

/* The controller is suspended, for example. */
TEST(a_report_that_the_ledger_refuses_is_repeated_seldom)
{
	const struct pending_submit *pending =
		&fixture.core.pads[PAD_A].outage.pending;
	size_t count = 0;

	begin();
	set_refusal("rain");
	for (int i = 0; i < 600; i++) {
		fixture.actions.count = 0;
		pass_time(1000);
		count += pending->is_sent;
		send_event((struct core_event){
			.type = CORE_TX_STATUS, .id = pending->tx.id});
	}
	assert_in_range(count, 10, 25);
}

static void assert_tried_seldom(unsigned code)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);
	size_t count = 0;

	r->end = fixture.now + 60 * MINUTE;
	set_pad(PAD_A, "JA01", false);
	send_ledger();
	request_clearance(r);

	for (int i = 0; i < 600; i++) {
		fixture.actions.count = 0;
		if (i % 25 == 24) /* the pilot renews the request */
			request_clearance(r);
		pass_time(1000);

		/* Each timetable gives the core a new array. */
		const struct pending_submit *pending =
			&fixture.core.reservations[0].pending;
		count += pending->is_sent;
		send_event((struct core_event){.type = CORE_TX_STATUS,
			.id = pending->tx.id,
			.code = code});
	}
	assert_in_range(count, 40, 70);
}

TEST(a_take_off_to_an_unusable_pad_is_tried_seldom)
{
	assert_tried_seldom(REFUSAL_DESTINATION);
}

TEST(a_take_off_is_tried_seldom_during_a_suspension)
{
	assert_tried_seldom(REFUSAL_SUSPENDED);
}

TEST(a_new_process_withdraws_an_old_report)
{
	begin();
	set_refusal("rain");
	assert_int_equal(count_reports(MINUTE), 1);
	fixture.pads[PAD_A].refusal[0] = '\0';
	restart_core();
	assert_int_equal(count_reports(MINUTE), 1);
	assert_string_equal(fixture.port.pads[PAD_A].unusable, "");
}

/* With the id of the first report, the ledger would not execute the second. */
TEST(each_report_has_its_own_id)
{
	struct core_tx reports[2];
	begin();
	for (size_t i = 0; i < 2; i++) {
		set_refusal("gusts");
		pass_time(CORE_UNKNOWN_MS);
		reports[i] = submitted_tx(CORE_TX_UNUSABLE);
		grant(&reports[i], NULL);
		set_refusal("");
		assert_int_equal(count_reports(MINUTE), 1);
	}
	assert_memory_not_equal(
		&reports[0].id, &reports[1].id, sizeof(reports[0].id));
}

TEST(an_unknown_pad_names_its_cause)
{
	begin_reserved(PERCH_DEPARTURE);
	set_pad(PAD_A, "JA01", false);
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	set_refusal("an intruder");
	pass_time(CORE_UNKNOWN_MS);
	grant_report("an intruder");
}

TEST(no_clearance_before_the_port_is_ready)
{
	struct pad_state *pad = &fixture.pads[PAD_A];
	struct perch_reservation *r = begin_with(PERCH_DEPARTURE);
	add_reservation(PAD_A, "JA02", PERCH_DEPARTURE)->start += 30000;
	pad->must_be_ready = true;
	set_pad(PAD_A, "", false);

	send_ledger();
	assert_int_equal(fixture.actions.count, 1);
	assert_string_equal(
		find_action(ACTION_PREPARE, CORE_TX_NONE)->movement.aircraft,
		"JA01");

	set_pad(PAD_A, "JA01", false);
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_UNREADY);

	pad->ready = (struct movement){.aircraft = "JA01", .is_arrival = true};
	send_pads();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	pad->ready.is_arrival = false;
	send_pads();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}
