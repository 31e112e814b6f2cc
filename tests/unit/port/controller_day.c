/* tests/unit/port/controller_day.c -- a controller and an aircraft
 * between its legs: early returns, home docks, and the staff's report that a
 * pad is empty. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

/* Begin with JA01 on pad A, after a cleared landing. */
static struct perch_reservation *begin_stay(bool by_air)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->state = PERCH_OCCUPIED;
	fixture.pads[PAD_A] =
		(struct pad_state){PAD_OCCUPIED, "JA01", .by_air = by_air};
	restart_core();
	return r;
}

/* Refuse each transaction of this kind for five minutes. Return their number.
 */
static size_t count_refused(enum core_tx_kind kind, enum refusal code)
{
	size_t count = 0;

	for (int64_t end = fixture.now + 5 * MINUTE; fixture.now < end;
		pass_time(500)) {
		if (!has_action(ACTION_SUBMIT, kind))
			continue;

		struct core_tx tx = submitted_tx(kind);
		fixture.actions.count = 0;
		send_event((struct core_event){
			.type = CORE_TX_STATUS, .id = tx.id, .code = code});
		count++;
	}
	return count;
}

/* ---- early returns ---- */

static struct perch_reservation *begin_blocked(const char *leaving)
{
	begin_stay(true);
	struct perch_reservation *r =
		add_reservation(PAD_A, leaving, PERCH_DEPARTURE);

	fixture.port.pads[PAD_A].blocked = true;
	send_ledger();
	return r;
}

TEST(an_aircraft_blocks_its_pad_for_others_only)
{
	clear(begin_blocked("JA01"));

	request_clearance(begin_blocked("JA02"));
	assert_int_equal(found_obstacle(), OBSTACLE_BLOCKED);
}

TEST(a_failsafe_return_does_not_use_up_the_next_round_trip)
{
	struct perch_reservation *take_off = begin_with(PERCH_DEPARTURE);
	struct perch_reservation *landing =
		add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);

	landing->has_pair = true;
	landing->pair = take_off->id;
	send_ledger();
	set_pad(PAD_A, "JA01", true);
	assert_false(submitted_tx(CORE_TX_LANDED).has_reservation);
}

TEST(a_round_trip_has_flown_although_it_is_back_before_its_report)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	clear(r);
	const struct core_reservation *take_off =
		core_find(&fixture.core, &r->id);
	assert_true(core_is_still_there(&fixture.core, take_off));

	set_pad(PAD_A, NULL, true);
	set_pad(PAD_A, "JA01", true);
	assert_false(core_is_still_there(&fixture.core, take_off));
}

TEST(a_take_off_that_is_aborted_just_after_a_landing_has_not_flown)
{
	struct perch_reservation *r = begin_with(PERCH_DEPARTURE);

	fixture.pads[PAD_A] = (struct pad_state){
		PAD_OCCUPIED, "JA01", .by_air = true, .landed_at = BEGIN};
	restart_core();
	clear(r);
	pass_time(2000);
	unclear(r);
	send_ledger();
	assert_true(comes_within(CORE_TX_UNUSED, 3 * MINUTE));
	assert_string_equal(submitted_tx(CORE_TX_UNUSED).aircraft, "JA01");
}

TEST(the_report_of_a_second_landing_follows_the_first_at_once)
{
	begin();
	set_pad(PAD_A, "JA01", true);
	set_pad(PAD_A, "JA02", true);
	grant_next(CORE_TX_LANDED);
	assert_string_equal(submitted_tx(CORE_TX_LANDED).aircraft, "JA02");
}

/* ---- home docks ---- */

TEST(an_aircraft_at_home_is_parked_once)
{
	struct perch_reservation *r = begin_stay(true);

	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
	fixture.pads[PAD_A].is_home = true;
	send_pads();

	struct core_tx tx = submitted_tx(CORE_TX_PARKED);
	grant(&tx, NULL);
	pass_time(MINUTE);
	r->until = CLOSED_FOR_EVER;
	restart_core();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
}

TEST(an_aircraft_that_leaves_at_once_is_not_parked)
{
	for (int64_t gap = 0; gap <= 1; gap++) {
		struct perch_reservation *stay = begin_stay(true);
		struct perch_reservation *next =
			add_reservation(PAD_A, "JA01", PERCH_DEPARTURE);

		stay->end = fixture.now + 1000;
		next->start = stay->end + gap;
		send_ledger();
		fixture.pads[PAD_A].is_home = true;
		send_pads();
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_PARKED), gap);
	}
}

TEST(a_refused_parking_is_seldom_repeated)
{
	begin_stay(true);
	fixture.pads[PAD_A].is_home = true;
	assert_int_equal(count_refused(CORE_TX_PARKED, REFUSAL_ROLE), 1);
}

TEST(an_unanswered_parking_holds_up_no_landing_on_the_next_pad)
{
	begin_stay(true);
	fixture.pads[PAD_A].is_home = true;
	send_pads();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_PARKED));
	clear(add_reservation(PAD_B, "JA02", PERCH_ARRIVAL));
}

TEST(an_aircraft_without_a_stay_may_be_switched_off_on_its_pad)
{
	begin();
	set_pad(PAD_A, "JA01", false);
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	assert_false(comes_within(CORE_TX_UNUSABLE, MINUTE));
}

/* ---- the staff's report ---- */

TEST(a_sensor_overrules_the_staff_until_the_aircraft_leaves)
{
	for (int by_air = 0; by_air < 2; by_air++) {
		begin_stay(by_air);
		fixture.count = 0;
		send_ledger();
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));

		struct core_tx tx = submitted_tx(CORE_TX_UNUSABLE);
		grant(&tx, NULL);
		pass_time(MINUTE);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));

		/* Each slot that has expired was followed by a relapse. */
		fixture.core.pads[PAD_A].outage.relapses = 5;
		struct perch_reservation *r =
			add_reservation(PAD_A, "JA01", PERCH_DEPARTURE);
		send_ledger();
		pass_time(CORE_RECOVER_MS);
		tx = submitted_tx(CORE_TX_USABLE);
		grant(&tx, NULL);
		clear(r);
	}
}

TEST(only_a_measurement_confirms_the_staff)
{
	for (int is_vouched = 0; is_vouched < 2; is_vouched++) {
		begin_stay(true);
		fixture.pads[PAD_A].is = PAD_UNKNOWN;
		send_pads();
		fixture.count = 0;
		send_ledger();
		fixture.pads[PAD_A].is_vouched = is_vouched;
		set_pad(PAD_A, NULL, false);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));

		set_pad(PAD_A, "JA01", false);
		assert_int_equal(has_action(ACTION_SUBMIT, CORE_TX_UNUSABLE),
			is_vouched);
	}
}

TEST(a_restart_does_not_repeat_a_landing_that_the_staff_have_denied)
{
	begin_stay(true);
	fixture.count = 0;
	restart_core();
	pass_time(5000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
}

TEST(the_next_aircraft_does_not_contradict_the_staff)
{
	begin_stay(true);
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	send_pads();
	fixture.count = 0;
	send_ledger();
	set_pad(PAD_A, "JA02", false);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
}

TEST(an_order_of_an_earlier_flight_proves_no_landing)
{
	struct perch_reservation *r = begin_cleared();

	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	fixture.port.pads[PAD_A].lock_count = 0;
	restart_core();
	r->id.bytes[0]++;
	r->state = PERCH_CONFIRMED;
	r->movement = PERCH_ANY;
	send_ledger();
	set_pad(PAD_A, "JA01", false);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
}

TEST(an_old_timetable_is_no_report_of_the_staff)
{
	begin_stay(false);
	start_core();
	fixture.count = 0;
	send_ledger();
	pass_time(5000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_UNUSABLE));
}

TEST(a_take_off_is_not_reported_by_a_timetable_that_lacks_its_clearance)
{
	begin_stay(true);
	start_core();
	set_pad(PAD_A, NULL, true);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED));

	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_DEPARTURE);
	set_lock(r, fixture.now + MINUTE);
	send_ledger();
	send_sync();
	assert_int_equal(submitted_tx(CORE_TX_DEPARTED).lock, 1);
}

TEST(a_landing_is_cleared_as_soon_as_its_pad_is_unblocked)
{
	struct core_tx tx = request_clear(begin_reserved(PERCH_ARRIVAL));

	fixture.port.pads[PAD_A].blocked = true;
	send_ledger();
	struct core_tx vacated = submitted_tx(CORE_TX_VACATED);
	send_event((struct core_event){
		.type = CORE_TX_STATUS, .id = tx.id, .code = REFUSAL_PAD_BUSY});
	grant(&vacated, &(struct perch_outcome){.has_fact = true});
	pass_time(CORE_RETRY_MS);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}
