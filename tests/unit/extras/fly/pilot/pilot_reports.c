/* tests/unit/extras/fly/pilot/pilot_reports.c -- the pilot after a landing that
 * only a sensor has seen, or that had no lock. */
/* test: short sanitized */
#include "pilot_fixture.h"

AROUND_EACH(set_up, stop_pilot);

static void get_clearance(void)
{
	leave();
	run_to(MINUTE);
	aircraft.is_near = true;
	run_for(SECOND);
	clear(landing, 3 * MINUTE);
	run_for(SECOND);
}

static void descend(double height_m)
{
	aircraft.landed = LANDING;
	aircraft.position = pads[KANSAI].position;
	aircraft.height_m = height_m;
	aircraft.sink_m_s = 1;
}

static void assert_recalled(void)
{
	run_for(10 * SECOND);
	assert_int_equal(landing->state, PERCH_CONFIRMED);
	assert_int_not_equal(landing->asked, 0);
	assert_int_equal(SENT(RESERVE).count + SENT(END_FLIGHT).count, 0);
	assert_int_equal(host.ended_at, 0);
}

/* ---- an unidentified landing ---- */

TEST(an_aircraft_in_the_air_recalls_an_unidentified_landing)
{
	for (int i = 0; i < 4; i++) {
		set_up();
		get_clearance();
		report_object();
		if (i & 1)
			report_object_gone();
		if (i & 2)
			stop_pilot();
		run_for(SECOND);
		assert_int_equal(host.permits.until[0][LEG_LANDING], 0);
		assert_recalled();

		clear(landing, 3 * MINUTE);
		run_for(SECOND);
		assert_screen("CLEARED to land");
		report_landing();
		touch_down(pads[KANSAI].position);
		run_for(10 * SECOND);
		assert_string_equal(host.ending.word, "arrived");
	}
}

TEST(a_passer_by_stops_a_descent_that_is_high_enough)
{
	get_clearance();
	descend(20);
	report_object();
	run_for(SECOND);
	assert_int_equal(host.permits.until[0][LEG_LANDING], 0);

	aircraft.is_held = true;
	aircraft.sink_m_s = 0;
	assert_recalled();
}

TEST(a_descent_that_nothing_holds_is_warned_of_a_passer_by)
{
	for (int is_by_hand = 0; is_by_hand < 2; is_by_hand++) {
		set_up();
		get_clearance();
		descend(20);
		aircraft.mode = is_by_hand ? FLIGHT_PILOT : FLIGHT_RETURNING;
		aircraft.landed = IN_AIR;
		run_for(SECOND);
		assert_screen("CLEARED to land");
		report_object();
		run_for(SECOND);
		assert_screen("NOT cleared: something is on kansai/A");

		aircraft.height_m = 2;
		run_for(SECOND);
		assert_screen("NOT cleared: something is on kansai/A");
	}
}

/* The autopilot needs a moment to notice the ground, and the pad can be on a
 * roof. */
TEST(a_report_that_may_be_the_touchdown_ends_the_clearance_without_a_warning)
{
	for (int is_down = 0; is_down < 2; is_down++) {
		set_up();
		get_clearance();
		descend(is_down ? 20 : 1);
		aircraft.landed = IN_AIR;
		aircraft.sink_m_s = !is_down;
		host.terminal[0] = '\0';
		report_object();
		run_for(2 * SECOND);
		assert_screen("kansai/A reports a landing");
		assert_int_equal(times_shown("NOT cleared"), 0);
	}
}

TEST(late_telemetry_recalls_no_landing)
{
	get_clearance();
	descend(1);
	report_object();
	run_for(15 * SECOND);
	assert_int_not_equal(host.permits.until[0][LEG_LANDING], 0);

	touch_down(aircraft.position);
	run_for(5 * SECOND);
	assert_string_equal(host.ending.word, "arrived");
	assert_int_equal(landing->state, PERCH_OCCUPIED);
}

TEST(without_telemetry_an_unidentified_landing_counts)
{
	for (int has_autopilot = 0; has_autopilot < 2; has_autopilot++) {
		set_up();
		settings.has_autopilot = has_autopilot;
		get_clearance();
		aircraft.is_connected = false;
		report_object();
		run_for(20 * SECOND);
		report_object_gone();
		run_for(20 * SECOND);
		assert_int_equal(REQUESTS.count, 2);
		assert_int_equal(
			host.ending.outcome == PILOT_GRANTED, !has_autopilot);
	}
}

TEST(an_emergency_recalls_a_landing_whose_request_is_refused)
{
	get_clearance();
	REQUESTS.refusal = "pad_closed";
	ledger.is_blocked = aircraft.is_battery_low = true;
	report_object();
	run_for(20 * SECOND);
	assert_int_not_equal(landing->flags & PERCH_EMERGENCY, 0);
}

TEST(a_vacated_landing_is_ended_before_the_next_booking)
{
	get_clearance();
	stop_pilot();
	report_object();
	report_object_gone();
	touch_down(pads[HANEDA].position);

	run_to_call(&SENT(RESERVE));
	assert_int_equal(SENT(END_FLIGHT).count, 1);
}

/* ---- a landing without a lock ---- */

TEST(a_flight_that_is_down_without_a_lock_is_ended)
{
	for (int has_lock = 0; has_lock < 2; has_lock++) {
		set_up();
		leave();
		if (has_lock)
			lock_for(landing);
		touch_down(pads[KANSAI].position);
		run_for(20 * SECOND);
		assert_int_equal(SENT(END_FLIGHT).count, !has_lock);

		ledger.lock.number = 0;
		run_for(20 * SECOND);
		assert_int_equal(SENT(END_FLIGHT).count, 1);
		assert_int_equal(times_shown("no landing was recorded"), 1);
		assert_string_equal(host.ending.word, "arrived");
	}
}

TEST(only_the_telemetry_ends_an_emergency_from_after_the_touchdown)
{
	for (int has_link = 0; has_link < 2; has_link++) {
		set_up();
		leave();
		SENT(END_FLIGHT).there_ms = SECOND;
		touch_down(pads[KANSAI].position);
		run_to_call(&SENT(END_FLIGHT));

		aircraft.is_connected = has_link;
		landing->flags |= PERCH_EMERGENCY;
		landing->asked = began + now;
		change(landing, PERCH_OP_DECLARE_EMERGENCY, PERCH_CONTINGENT);
		run_for(20 * SECOND);
		assert_int_equal(landing->state == PERCH_CANCELLED, has_link);

		aircraft.is_connected = true;
		run_for(20 * SECOND);
		assert_int_equal(landing->state, PERCH_CANCELLED);
		assert_int_equal(SENT(CANCEL).count, 0);
	}
}

TEST(a_vacated_landing_is_ended_although_its_version_has_changed)
{
	get_clearance();
	stop_pilot();
	report_object();
	report_object_gone();
	touch_down(pads[HANEDA].position);
	SENT(END_FLIGHT).there_ms = SECOND;
	run_to_call(&SENT(END_FLIGHT));
	change(landing, PERCH_OP_EXTEND, PERCH_CONTINGENT);

	run_to_call(&SENT(RESERVE));
	assert_true(landing->end <= began + now);
}

TEST(without_telemetry_the_crew_reads_how_to_end_a_disputed_flight)
{
	settings.has_autopilot = false;
	leave();
	landing->flags |= PERCH_DISPUTED;
	change(landing, PERCH_OP_LANDED, PERCH_CONFIRMED);
	run_to(2 * MINUTE);
	assert_int_equal(times_shown("end-flight"), 1);
	assert_int_equal(SENT(END_FLIGHT).count, 0);
}

/* ---- a wrong `end_flight` ---- */

/* As landing_set_ended() of the contract does. */
static void end_by_mistake(void)
{
	landing->flags = PERCH_PRESUMED;
	landing->end = began + now;
	landing->start = landing->end - 1;
	change(landing, PERCH_OP_END_FLIGHT, PERCH_CONTINGENT);
}

static const struct position a_field = {350000000, 1380000000};

/* The emergency arrives before its call has timed out, or after that. */
TEST(a_flight_is_ended_again_after_its_own_late_emergency)
{
	for (time_ms late = 15 * SECOND; late < MINUTE; late += 35 * SECOND) {
		set_up();
		leave();
		ledger.keeps_ended = true;
		aircraft.is_near = aircraft.is_battery_low = true;
		SENT(DECLARE_EMERGENCY).there_ms = NEVER;
		run_to_call(&SENT(DECLARE_EMERGENCY));
		run_to_call(&SENT(DECLARE_EMERGENCY));
		touch_down(a_field);
		run_for(late);
		assert_int_equal(landing->flags, PERCH_PRESUMED);

		landing->flags = PERCH_AIRBORNE | PERCH_EMERGENCY;
		change(landing, PERCH_OP_DECLARE_EMERGENCY, PERCH_CONTINGENT);
		run_for(90 * SECOND);
		assert_int_equal(landing->flags, PERCH_PRESUMED);
		assert_int_not_equal(host.ended_at, 0);
	}
}

TEST(a_flight_that_was_ended_in_the_air_gets_its_emergency)
{
	for (int i = 0; i < 4; i++) {
		set_up();
		leave();
		end_by_mistake();
		if (i & 1)
			stop_pilot();
		if (i & 2)
			host.free_at = 20 * MINUTE;
		else
			SENT(RESERVE).refusal = "pad_closed";
		SENT(AMEND).refusal = "slot_taken";
		run_for(10 * SECOND);
		aircraft.is_near = true;
		run_for(MINUTE);
		assert_int_equal(ledger.count, i & 2 ? 3 : 2);
		assert_int_equal(SENT(DECLARE_EMERGENCY).count, 0);

		aircraft.is_battery_low = true;
		run_for(20 * SECOND);
		assert_int_equal(SENT(DECLARE_EMERGENCY).count, 1);
		assert_int_not_equal(landing->flags & PERCH_EMERGENCY, 0);
		clear(landing, 3 * MINUTE);
		run_for(SECOND);
		assert_screen("CLEARED to land");
	}
}

TEST(an_emergency_on_an_ended_landing_leaves_no_second_request)
{
	const struct perch_reservation *second = &ledger.all[2];

	leave();
	end_by_mistake();
	host.free_at = 20 * MINUTE;
	SENT(AMEND).refusal = "slot_taken";
	run_for(10 * SECOND);
	aircraft.is_near = true;
	run_for(MINUTE);
	assert_int_not_equal(second->asked, 0);
	assert_int_equal(second->state, PERCH_CONFIRMED);

	aircraft.is_battery_low = true;
	SENT(CANCEL).there_ms = NEVER;
	run_to_call(&SENT(CANCEL));
	assert_int_not_equal(landing->flags & PERCH_EMERGENCY, 0);

	SENT(CANCEL).there_ms = 0;
	run_for(MINUTE);
	assert_int_equal(second->state, PERCH_CANCELLED);
	assert_int_equal(SENT(CANCEL).count, 2);
}

TEST(earlier_ended_landings_hide_no_second_request)
{
	leave();
	end_by_mistake();
	for (uint8_t i = 1; i <= 6; i++) {
		struct perch_reservation *old = &ledger.all[ledger.count++];

		*old = *landing;
		old->id.bytes[0] ^= i;
		change(old, PERCH_OP_END_FLIGHT, PERCH_CONTINGENT);
	}

	const struct perch_reservation *second = &ledger.all[ledger.count];
	host.free_at = 20 * MINUTE;
	SENT(AMEND).refusal = "slot_taken";
	run_for(10 * SECOND);
	aircraft.is_near = true;
	run_for(MINUTE);
	assert_int_not_equal(second->asked, 0);

	aircraft.is_battery_low = true;
	run_for(MINUTE);
	assert_int_equal(second->state, PERCH_CANCELLED);
}

/* An emergency revives the ended landing, beside the one that has replaced it.
 * Return that one. */
static struct perch_reservation *get_second_landing(void)
{
	struct perch_reservation *second = &ledger.all[2];

	leave();
	end_by_mistake();
	host.free_at = 20 * MINUTE;
	SENT(AMEND).refusal = "slot_taken";
	SENT(CANCEL).refusal = "airborne";
	run_for(10 * SECOND);
	aircraft.is_near = aircraft.is_battery_low = true;
	run_for(MINUTE);
	assert_int_not_equal(landing->flags & PERCH_EMERGENCY, 0);

	second->flags |= PERCH_AIRBORNE;
	change(second, PERCH_OP_DEPARTED, PERCH_CONFIRMED);
	return second;
}

TEST(each_landing_in_the_air_ends_after_the_touchdown)
{
	for (int is_switched_off = 0; is_switched_off < 2; is_switched_off++) {
		set_up();
		struct perch_reservation *second = get_second_landing();

		touch_down(a_field);
		run_for(SECOND);
		aircraft.is_connected = !is_switched_off;
		run_for(30 * SECOND);
		assert_int_equal(second->state, PERCH_CANCELLED);
		if (!is_switched_off)
			assert_int_equal(landing->state, PERCH_CANCELLED);
	}
}

TEST(a_cleared_landing_stays_while_the_aircraft_may_fly_unheard)
{
	struct perch_reservation *second = get_second_landing();

	touch_down(a_field);
	run_for(SECOND);
	aircraft.is_connected = false;
	clear(second, MINUTE);
	run_for(30 * SECOND);
	assert_int_equal(second->state, PERCH_CLEARED);
}

TEST(a_requested_landing_stays_while_the_aircraft_may_fly_unheard)
{
	for (int is_unread = 0; is_unread < 2; is_unread++) {
		set_up();
		struct perch_reservation *second = get_second_landing();
		size_t cancels = SENT(CANCEL).count;

		touch_down(a_field);
		run_for(SECOND);
		aircraft.is_connected = false;
		second->nonce++;
		second->asked = began + now;
		CALLS(READ_TIMETABLE).back_ms = is_unread ? NEVER : 0;
		run_for(MINUTE);
		assert_int_equal(second->state, PERCH_CONFIRMED);
		assert_int_equal(SENT(CANCEL).count, cancels);
	}
}

TEST(a_second_landing_ends_before_the_next_leg)
{
	struct perch_reservation *second = get_second_landing();

	add_leg(KANSAI, HANEDA);
	touch_down(pads[KANSAI].position);
	report_landing();
	run_for(30 * SECOND);
	assert_int_equal(second->state, PERCH_CANCELLED);
}

TEST(an_ended_landing_gets_no_emergency_for_a_landing_in_a_field)
{
	leave();
	aircraft.mission.legs[0].to = a_field;
	end_by_mistake();
	run_for(10 * SECOND);
	aircraft.is_near = aircraft.is_battery_low = true;
	run_for(MINUTE);
	assert_int_equal(SENT(DECLARE_EMERGENCY).count, 0);
}

/* ---- nothing shows that the aircraft still flies ---- */

static void lose_aircraft(bool has_autopilot)
{
	set_up();
	settings.has_autopilot = has_autopilot;
	leave();
	run_to(MINUTE);
	aircraft.is_near = true;
	run_for(SECOND);
	aircraft.is_connected = false;
}

/* The port clears each request, and nothing lands. */
static void clear_in_vain(time_ms end)
{
	while (now < end) {
		if (landing->state == PERCH_CLEARED &&
			began + now >= landing->until)
			change(landing, 0, PERCH_CONFIRMED);
		else if (landing->asked != 0)
			clear(landing, 3 * MINUTE);
		run_for(SECOND);
	}
}

TEST(without_telemetry_the_requests_end_some_minutes_after_the_window)
{
	for (int i = 0; i < 6; i++) {
		lose_aircraft(i % 2);
		if (i / 2 == 1)
			clear_in_vain(40 * MINUTE);
		if (i / 2 == 2)
			delay_evaluator(NEVER);
		run_to(40 * MINUTE);
		assert_in_range(REQUESTS.last, 16 * MINUTE, 20 * MINUTE);
		assert_int_equal(times_shown("`end-flight`"), 1);
		assert_int_equal(SENT(END_FLIGHT).count, 0);
	}
}

/* Any port can raise a dispute, so it takes nothing away. */
TEST(without_telemetry_a_disputed_landing_is_served_as_long_as_any_other)
{
	for (int has_autopilot = 0; has_autopilot < 2; has_autopilot++) {
		lose_aircraft(has_autopilot);
		landing->flags |= PERCH_DISPUTED;
		change(landing, PERCH_OP_LANDED, PERCH_CONFIRMED);
		clear_in_vain(30 * MINUTE);
		assert_in_range(REQUESTS.last, 16 * MINUTE, 20 * MINUTE);
	}
}

TEST(an_overdue_aircraft_is_served_as_soon_as_its_telemetry_returns)
{
	lose_aircraft(true);
	run_to(30 * MINUTE);
	aircraft.is_connected = true;
	run_for(SECOND);
	assert_true(landing->end > began + now);
	assert_true(REQUESTS.last >= 30 * MINUTE);

	aircraft.is_connected = false;
	run_to(35 * MINUTE);
	assert_true(landing->end > began + now);
}

TEST(an_overdue_aircraft_is_served_in_the_window_that_a_person_has_asked_for)
{
	lose_aircraft(false);
	run_to(30 * MINUTE);
	landing->end = began + now + 3 * MINUTE;
	change(landing, PERCH_OP_REQUEST_CLEARANCE, PERCH_CONFIRMED);
	run_for(SECOND);
	assert_int_not_equal(landing->asked, 0);
}

TEST(no_policy_diverts_an_overdue_aircraft)
{
	lose_aircraft(false);
	stop_pilot();
	settings.divert_ms = 30 * SECOND;
	run_to(30 * MINUTE);
	host.free_pads = 1 << OSHIMA;
	run_for(MINUTE);
	assert_int_equal(SENT(GO_AROUND).count, 0);
}
