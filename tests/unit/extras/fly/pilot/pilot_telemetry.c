/* tests/unit/extras/fly/pilot/pilot_telemetry.c -- the pilot with telemetry
 * that is late or noisy, and in a process that was frozen. */
/* test: short sanitized */
#include "pilot_fixture.h"

AROUND_EACH(set_up, stop_pilot);

enum { METRE = 90 }; /* units of latitude */

#define MOVES SENT(GO_AROUND)
#define EMERGENCIES SENT(DECLARE_EMERGENCY)

static void descend_at(size_t pad)
{
	leave();
	run_to(MINUTE);
	aircraft.mode = FLIGHT_LANDING;
	aircraft.landed = LANDING;
	aircraft.position = pads[pad].position;
}

/* ---- the ledger is ahead ---- */

TEST(the_report_of_a_cleared_take_off_begins_no_hold)
{
	for (int is_revoked = 0; is_revoked < 2; is_revoked++) {
		set_up();
		aircraft.is_armed = true;
		run_for(SECOND);
		clear(take_off, MINUTE);
		run_for(SECOND);
		if (is_revoked)
			change(take_off, PERCH_OP_REVOKE, PERCH_CONFIRMED);
		report_take_off();
		run_for(3 * SECOND);
		assert_int_equal(
			host.permits.until[0][LEG_TAKE_OFF] == 0, is_revoked);

		run_for(3 * SECOND);
		assert_int_equal(host.permits.until[0][LEG_TAKE_OFF], 0);
	}
}

TEST(the_report_of_a_cleared_landing_begins_no_hold)
{
	add_leg(KANSAI, KANSAI);
	descend_at(KANSAI);
	run_for(SECOND);
	clear(landing, MINUTE);
	run_for(SECOND);
	report_landing();
	run_for(10 * SECOND);
	assert_int_equal(host.permits.until[0][LEG_LANDING], landing->until);

	aircraft.leg = 1;
	run_for(1);
	assert_int_equal(host.permits.until[1][LEG_LANDING], 0);
}

TEST(a_reported_touchdown_on_another_pad_ends_no_flight_in_the_air)
{
	ledger.is_blocked = true;
	descend_at(OSHIMA);
	run_for(30 * SECOND);
	landing->flags |= PERCH_DISPUTED;
	change(landing, PERCH_OP_LANDED, PERCH_CONFIRMED);
	aircraft.landed = IN_AIR;
	run_for(20 * SECOND);
	assert_int_equal(SENT(RESERVE).count + SENT(END_FLIGHT).count, 0);
}

TEST(a_late_descent_by_hand_books_no_second_landing)
{
	descend_at(KANSAI);
	aircraft.mode = FLIGHT_PILOT;
	aircraft.landed = IN_AIR;
	aircraft.sink_m_s = 0.5;
	run_for(SECOND);
	clear(landing, MINUTE);
	report_landing();
	run_for(15 * SECOND);
	touch_down(aircraft.position);
	run_for(5 * SECOND);
	assert_string_equal(host.ending.word, "arrived");
}

/* ---- the position ---- */

TEST(a_landing_awaits_its_report_through_a_drift_or_a_boot_without_a_fix)
{
	for (int drifts = 0; drifts < 2; drifts++) {
		set_up();
		descend_at(KANSAI);
		lock_for(landing);
		touch_down(drifts ? aircraft.position : (struct position){0});
		run_for(SECOND);
		aircraft.position.latitude += 7 * METRE;
		run_for(30 * SECOND);
		assert_int_equal(SENT(END_FLIGHT).count, 0);

		report_landing();
		run_for(5 * SECOND);
		assert_string_equal(host.ending.word, "arrived");
	}
}

TEST(a_circle_that_crosses_a_colleagues_pad_does_not_ask_there)
{
	leave();
	run_to(MINUTE);
	ledger.is_blocked = true;
	send_to(OSHIMA);
	run_for(SECOND);
	aircraft.mode = FLIGHT_PILOT;
	aircraft.is_near = aircraft.is_paused = true;
	aircraft.speed_m_s = 19;
	aircraft.position = pads[OSHIMA].position;
	run_for(2 * SECOND);
	assert_int_equal(landing->asked, 0);
}

/* ---- gaps ---- */

TEST(a_move_that_is_granted_in_a_radio_gap_gets_its_time_to_clear)
{
	descend_at(OSHIMA);
	aircraft.is_battery_low = ledger.is_blocked = true;
	run_for(7 * SECOND);
	ledger.is_blocked = false;
	MOVES.back_ms = 500;
	run_to_call(&MOVES);

	aircraft.is_connected = false;
	run_for(SECOND);
	aircraft.is_connected = true;
	run_for(8 * SECOND);
	assert_int_equal(EMERGENCIES.count, 0);
}

TEST(a_whole_flight_in_a_radio_gap_is_no_new_mission)
{
	for (int has_fix = 0; has_fix < 2; has_fix++) {
		set_up();
		aircraft.is_armed = true;
		run_to(LIFT_OFF);
		lock_for(landing);
		aircraft.is_connected = false;
		run_for(30 * SECOND);
		aircraft.is_connected = true;
		touch_down(
			has_fix ? pads[KANSAI].position : (struct position){0});
		run_for(5 * SECOND);
		aircraft.position = pads[KANSAI].position;
		run_for(15 * SECOND);
		assert_screen("landed, but not yet on the ledger");
	}
}

TEST(an_unseen_flight_outlasts_a_fix_after_its_take_offs_window)
{
	aircraft.is_armed = true;
	run_to(LIFT_OFF);
	aircraft.is_connected = false;
	run_for(30 * SECOND);
	size_t requests = REQUESTS.count;
	lock_for(landing);
	aircraft.is_connected = true;
	touch_down((struct position){0});
	run_for(MINUTE);
	assert_int_equal(REQUESTS.count, requests);
	aircraft.position = pads[KANSAI].position;
	run_for(15 * SECOND);
	assert_screen("landed, but not yet on the ledger");
}

/* ---- a frozen process ---- */

TEST(an_answer_after_a_freeze_declares_nothing_by_the_old_telemetry)
{
	descend_at(OSHIMA);
	aircraft.is_battery_low = true;
	CALLS(DRY_RUN).back_ms = SECOND;
	run_to_call(&CALLS(DRY_RUN));

	now += 15 * SECOND;
	answer_calls();
	assert_int_equal(EMERGENCIES.count, 0);
}

TEST(a_history_from_before_a_freeze_does_not_count_as_current)
{
	for (time_ms phase = 0; phase < 2 * SECOND; phase += PILOT_TICK_MS) {
		set_up();
		CALLS(READ_HISTORY).back_ms = 500;
		run_to_call(&REQUESTS);
		clear(take_off, MINUTE);
		run_for(3 * SECOND + phase);

		change(take_off, PERCH_OP_REVOKE, PERCH_CONFIRMED);
		now += 15 * SECOND;
		run_for(500);
		assert_int_equal(host.permits.until[0][LEG_TAKE_OFF], 0);
	}
}
