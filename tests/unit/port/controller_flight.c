/* tests/unit/port/controller_flight.c -- a controller and an aircraft
 * that may be in the air: unused clearances, late reports, round trips and
 * go-arounds. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

/* End the clearance on the ledger now, as `revoke` does. */
static void end_clearance(struct perch_reservation *r)
{
	r->state = PERCH_CONFIRMED;
	r->until = fixture.now;
	send_ledger();
}

/* ---- the outcome of a take-off ---- */

TEST(unused_waits_until_no_order_can_move_the_aircraft)
{
	for (int restarts = 0; restarts < 2; restarts++) {
		struct perch_reservation *r = begin_take_off();
		int64_t over = r->until - CORE_MARGIN_MS + INTERLOCK_SETTLE_MS;

		end_clearance(r);
		assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
		if (restarts > 0)
			restart_core();
		assert_true(comes_within(CORE_TX_UNUSED, 2 * MINUTE));
		struct core_tx tx = submitted_tx(CORE_TX_UNUSED);
		assert_int_equal(tx.time, over);
		assert_memory_equal(&tx.reservation, &r->id, sizeof(r->id));
		assert_string_equal(tx.aircraft, "JA01");
		assert_int_equal(tx.lock, 1);

		grant(&tx, NULL);
		assert_false(comes_within(CORE_TX_NONE, MINUTE));
	}
}

/* Let the take-off's lock end with the pad in this state. */
static void end_lock_with(struct pad_state state)
{
	end_clearance(begin_take_off());
	fixture.pads[PAD_A] = state;
	assert_true(comes_within(CORE_TX_UNUSED, 2 * MINUTE));
	assert_string_equal(grant_next(CORE_TX_UNUSED).aircraft, "");
}

TEST(a_stay_needs_a_measurement_of_this_aircraft)
{
	static const struct pad_state others[] = {
		{PAD_EMPTY}, {PAD_OCCUPIED, ""}, {PAD_OCCUPIED, "JA02"}};

	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
		end_lock_with(others[i]);
		assert_false(comes_within(CORE_TX_STAYED, 4000));

		fixture.pads[PAD_A].may_leave = true;
		set_pad(PAD_A, "JA01", false);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_STAYED));
		fixture.pads[PAD_A].may_leave = false;
		send_pads();
		assert_string_equal(
			submitted_tx(CORE_TX_STAYED).aircraft, "JA01");
	}
}

TEST(an_aircraft_that_has_come_by_air_since_has_not_stayed)
{
	for (int has_object = 0; has_object <= 1; has_object++) {
		end_lock_with((struct pad_state){
			has_object ? PAD_OCCUPIED : PAD_EMPTY});
		set_pad(PAD_A, "JA01", true);
		grant_next(CORE_TX_LANDED);
		assert_false(comes_within(CORE_TX_STAYED, MINUTE));
	}
}

TEST(a_lock_that_the_staff_have_ended_early_proves_no_stay)
{
	struct perch_reservation *r = begin_take_off();
	int64_t over = r->until - CORE_MARGIN_MS + INTERLOCK_SETTLE_MS;

	fixture.port.pads[PAD_A].lock_count = 0;
	end_clearance(r);
	assert_true(comes_within(CORE_TX_STAYED, 2 * MINUTE));
	assert_int_equal(fixture.now, over);
}

TEST(no_lock_ends_on_a_blind_pad)
{
	end_clearance(begin_take_off());
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	assert_false(comes_within(CORE_TX_UNUSED, 10 * MINUTE));
}

TEST(without_its_orders_a_controller_assumes_that_it_has_ordered)
{
	struct perch_reservation *r = begin_take_off();
	int64_t over = r->until - CORE_MARGIN_MS + INTERLOCK_SETTLE_MS;

	end_clearance(r);
	lose_disk();
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
	assert_true(comes_within(CORE_TX_UNUSED, 10 * MINUTE));
	assert_int_equal(submitted_tx(CORE_TX_UNUSED).time, over);
}

TEST(people_learn_once_that_a_stay_cannot_be_proved)
{
	struct perch_reservation *r = begin_take_off();
	size_t count = 0;

	set_pad(PAD_A, "", false);
	end_clearance(r);
	assert_true(comes_within(CORE_TX_UNUSED, 2 * MINUTE));
	grant_next(CORE_TX_UNUSED);
	count += found_obstacle() == OBSTACLE_UNIDENTIFIED;
	request_clearance(r);
	while (fixture.now < BEGIN + 4 * MINUTE) {
		fixture.actions.count = 0;
		pass_time(500);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
		if (found_obstacle() != OBSTACLE_UNIDENTIFIED)
			continue;
		assert_false(
			interlock_has_order(&fixture.interlock, PAD_A, false));
		count++;
	}
	assert_int_equal(count, 1);
}

TEST(a_measurement_from_before_the_withdrawal_ends_no_lock)
{
	struct perch_reservation *r = begin_take_off();

	fixture.now += 2 * MINUTE;
	send_sync();
	send_pads();
	unclear(r);
	lock_at(PAD_A)->withdrawn = fixture.now + 1;
	send_ledger();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_UNUSED));
	assert_true(comes_within(CORE_TX_UNUSED, 500));
}

TEST(an_aircraft_that_can_still_leave_has_not_stayed)
{
	struct perch_reservation *r = begin_take_off();

	fixture.pads[PAD_A].may_leave = true;
	end_clearance(r);
	assert_false(comes_within(CORE_TX_UNUSED, 10 * MINUTE));

	fixture.pads[PAD_A].may_leave = false;
	assert_true(comes_within(CORE_TX_UNUSED, 1000));
}

/* The clock is wrong for one measurement, which ends the interlock's order. */
TEST(a_step_of_the_clock_does_not_shorten_the_wait)
{
	struct perch_reservation *r = begin_take_off();
	int64_t over = r->until - CORE_MARGIN_MS + INTERLOCK_SETTLE_MS;

	fixture.now += 5 * MINUTE;
	send_pads();
	fixture.now -= 5 * MINUTE;
	send_pads();
	end_clearance(r);
	assert_true(comes_within(CORE_TX_UNUSED, 2 * MINUTE));
	assert_int_equal(submitted_tx(CORE_TX_UNUSED).time, over);
}

/* The ledger ignores a measurement from a clock that is ahead. */
TEST(an_ignored_stay_is_seldom_repeated)
{
	end_lock_with((struct pad_state){PAD_EMPTY});
	set_pad(PAD_A, "JA01", false);
	struct core_tx tx = submitted_tx(CORE_TX_STAYED);

	send_receipt(&tx, &(struct perch_outcome){.has_fact = true});
	send_ledger();
	assert_false(comes_within(CORE_TX_STAYED, MINUTE - 1000));
	assert_true(comes_within(CORE_TX_STAYED, 2000));
}

/* JA02 was carried away before its port could report that it has stayed. */
TEST(one_take_off_is_reported_for_one_aircraft)
{
	begin_take_off();
	add_reservation(PAD_A, "JA02", PERCH_DEPARTURE)->flags =
		PERCH_UNREPORTED;
	send_ledger();
	set_pad(PAD_A, NULL, true);
	struct core_tx tx = submitted_tx(CORE_TX_DEPARTED);
	assert_string_equal(tx.aircraft, "JA01");

	grant(&tx, NULL);
	assert_false(comes_within(CORE_TX_DEPARTED, MINUTE));
}

TEST(an_unreported_aircraft_does_not_make_room)
{
	struct perch_reservation *r = begin_take_off();

	end_clearance(r);
	r->end = fixture.now;
	add_reservation(PAD_A, "JA02", PERCH_DEPARTURE);
	send_ledger();
	assert_false(has_action(ACTION_PREPARE, CORE_TX_NONE));

	r->flags = 0;
	send_ledger();
	assert_true(has_action(ACTION_PREPARE, CORE_TX_NONE));
}

/* No driver has to say that the aircraft may have left. */
TEST(a_take_off_in_a_silence_keeps_its_clearance)
{
	struct perch_reservation *r = begin_take_off();

	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	assert_false(comes_within(CORE_TX_REVOKE, 12000));

	set_pad(PAD_A, NULL, true);
	struct core_tx tx = submitted_tx(CORE_TX_DEPARTED);
	assert_memory_equal(&tx.reservation, &r->id, sizeof(r->id));
	assert_true(tx.time < r->until);
}

/* A lift-off counts some seconds later, perhaps after the clearance's end. */
TEST(the_take_off_has_the_time_of_the_lift_off)
{
	begin_take_off();
	pass_time(3000);
	time_ms lifted_at = fixture.now - 2000;

	fixture.pads[PAD_A].lifted_at = lifted_at;
	set_pad(PAD_A, NULL, true);
	assert_int_equal(submitted_tx(CORE_TX_DEPARTED).time, lifted_at);
}

/* A touchdown also counts some seconds later. */
TEST(the_landing_has_the_time_of_the_touchdown)
{
	struct perch_reservation *r = begin_cleared();

	fixture.now = r->until + 1000;
	fixture.pads[PAD_A].landed_at = r->until - 1000;
	set_pad(PAD_A, "JA01", true);
	assert_int_equal(submitted_tx(CORE_TX_LANDED).time, r->until - 1000);
}

TEST(nobody_is_cleared_below_a_climbing_aircraft)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	memcpy(fixture.pads[PAD_B].overhead, "JA02", sizeof("JA02"));
	send_pads();
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_MOVING);
	assert_false(comes_within(CORE_TX_CLEAR, 26000));

	fixture.pads[PAD_B].overhead[0] = '\0';
	assert_true(comes_within(CORE_TX_CLEAR, 1000));
}

/* The orders of the earlier process have expired, or are lost. */
TEST(the_ledger_shows_which_take_off_lacks_its_report)
{
	struct perch_reservation *r = begin_with(PERCH_DEPARTURE);

	set_lock(r, fixture.now + MINUTE);
	fixture.now += 10 * MINUTE;
	fixture.pads[PAD_A].by_air = true;
	restart_core();
	struct core_tx tx = submitted_tx(CORE_TX_DEPARTED);
	assert_memory_equal(&tx.reservation, &r->id, sizeof(r->id));
}

/* ---- aborts ---- */

static void send_abort(const struct perch_reservation *r, uint64_t height)
{
	send_op_at(height, (struct perch_op){PERCH_OP_ABORT_TAKE_OFF},
		(struct perch_outcome){.reservation = r->id});
}

/* Change the ledger as `abort_take_off` does. */
static void abort_take_off(struct perch_reservation *r)
{
	lock_at(PAD_A)->by_operator = true;
	end_clearance(r);
}

TEST(an_older_timetable_does_not_undo_an_abort)
{
	struct perch_reservation *r = begin_take_off();

	send_abort(r, fixture.height + 2);
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));

	send_ledger();
	pass_time(3000);
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
}

TEST(an_abort_counts_before_the_timetable_has_its_clearance)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	struct core_tx tx = request_clear(r);
	send_abort(r, fixture.height + 3);
	grant(&tx, NULL);
	pass_time(5000);
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	end_clearance(r);
	clear(r);
}

TEST(a_controller_that_was_frozen_reads_the_ledger_before_a_start)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	struct core_tx tx = request_clear(r);
	fixture.now += 20000;
	send_pads();
	grant(&tx, NULL);
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));

	send_sync();
	assert_true(has_action(ACTION_MOVE, CORE_TX_NONE));
}

TEST(a_take_off_that_is_contingent_or_over_is_stopped)
{
	for (int i = 0; i < 4; i++) {
		begin_take_off()->state = PERCH_CONTINGENT;
		fixture.count = (size_t)i % 2;
		(i < 2 ? send_ledger : restart_core)();
		assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));

		pass_time(3000);
		assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
	}
}

TEST(an_idle_device_proves_a_stay_soon_after_an_abort)
{
	struct perch_reservation *r = begin_take_off();

	fixture.pads[PAD_A].is_bound = true;
	send_pads();
	abort_take_off(r);
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_UNREADY);
	assert_false(comes_within(CORE_TX_UNUSED, 20000));

	fixture.pads[PAD_A].is_idle = true;
	assert_false(comes_within(CORE_TX_UNUSED, CORE_IDLE_MS));
	assert_true(comes_within(CORE_TX_UNUSED, 1000));

	struct core_tx tx = submitted_tx(CORE_TX_UNUSED);
	grant(&tx, NULL);
	tx = submitted_tx(CORE_TX_CLEAR);
	grant(&tx, NULL);
	assert_true(has_action(ACTION_MOVE, CORE_TX_NONE));
}

TEST(an_idle_device_proves_nothing_after_a_revoke)
{
	end_clearance(begin_take_off());
	fixture.pads[PAD_A].is_idle = true;
	assert_false(comes_within(CORE_TX_UNUSED, MINUTE));
}

TEST(an_abort_after_an_emergency_is_as_quick)
{
	struct perch_reservation *r = begin_take_off();

	abort_take_off(r);
	r->state = PERCH_CONTINGENT;
	send_ledger();
	fixture.pads[PAD_A].is_idle = true;
	assert_true(comes_within(CORE_TX_UNUSED, 2 * CORE_IDLE_MS));
}

/* `length`: for how long the clearance lasts. */
static void end_emergency(int64_t landing_ms, int64_t length)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	fixture.core.config.landing_ms = landing_ms;
	clear_emergency(r, false);

	fixture.count = 0;
	send_ledger();
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));

	r = add_reservation(PAD_B, "JA02", PERCH_ARRIVAL);
	send_ledger();
	request_clearance(r);
	assert_false(comes_within(CORE_TX_NONE,
		length - CORE_MARGIN_MS + INTERLOCK_SETTLE_MS - 500));
	assert_true(comes_within(CORE_TX_UNUSED, 500));
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	grant_next(CORE_TX_UNUSED);
	grant_clear();
}

TEST(an_emergency_that_ends_in_a_field_frees_the_approach)
{
	end_emergency(0, MINUTE);
	end_emergency(3 * MINUTE, 3 * MINUTE);
}

/* ---- round trips ---- */

static struct perch_reservation *add_return(
	const struct perch_reservation *departure, size_t pad)
{
	struct perch_reservation *r =
		add_reservation(pad, "JA01", PERCH_ARRIVAL);

	r->has_pair = true;
	r->pair = departure->id;
	r->flags = PERCH_AIRBORNE;
	return r;
}

TEST(an_aircraft_that_has_not_left_has_not_landed)
{
	struct perch_reservation *r = begin_take_off();

	add_return(r, PAD_A);
	end_clearance(r);
	assert_false(comes_within(CORE_TX_LANDED, MINUTE));
	assert_true(comes_within(CORE_TX_UNUSED, MINUTE));
}

TEST(an_aircraft_that_has_not_left_gets_no_landing)
{
	struct perch_reservation *r = begin_take_off();
	struct perch_reservation *landing = add_return(r, PAD_C);

	end_clearance(r);
	request_clearance(landing);
	assert_int_equal(found_obstacle(), OBSTACLE_GROUND);

	landing->state = PERCH_CONTINGENT;
	landing->end = fixture.now + 1000;
	send_ledger();
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
	assert_int_not_equal(found_obstacle(), OBSTACLE_NO_SLOT);
}

/* The ledger is away, and the aircraft is back before it answers. */
TEST(a_take_off_is_reported_before_the_return)
{
	struct perch_reservation *r = begin_take_off();

	add_return(r, PAD_A);
	send_ledger();
	set_pad(PAD_A, NULL, true);
	int64_t left_at = fixture.now;
	fixture.now += 2 * MINUTE;
	end_clearance(r);
	set_pad(PAD_A, "JA01", true);

	fixture.actions.count = 0;
	assert_true(comes_within(CORE_TX_DEPARTED, CORE_VALID_MS));
	struct core_tx tx = submitted_tx(CORE_TX_DEPARTED);
	assert_int_equal(tx.time, left_at);
	grant(&tx, NULL);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
}

/* ---- the clock ---- */

TEST(a_pad_recovers_after_the_clock_was_set_back)
{
	begin();
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	assert_true(comes_within(CORE_TX_UNUSABLE, MINUTE));
	struct core_tx tx = submitted_tx(CORE_TX_UNUSABLE);
	grant(&tx, NULL);

	fixture.now -= 24 * 60 * MINUTE;
	core_correct_clock(&fixture.core, -24 * 60 * MINUTE);
	set_pad(PAD_A, NULL, false);
	assert_true(comes_within(CORE_TX_USABLE, MINUTE));
}
