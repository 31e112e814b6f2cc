/* tests/unit/extras/fly/pilot/pilot_requests.c -- the pilot's requests, with
 * and without an autopilot. */
/* test: short sanitized */
#include "pilot_fixture.h"

#include <perch/device.h>

AROUND_EACH(set_up, stop_pilot);

static void come_near(void)
{
	run_to(MINUTE);
	aircraft.is_near = true;
	run_for(1);
}

/* ---- a lost link ---- */

TEST(an_unheard_aircraft_gets_its_landing_requested_by_the_last_estimate)
{
	for (int was_seen_in_air = 0; was_seen_in_air < 2; was_seen_in_air++) {
		set_up();
		run_to(LIFT_OFF);
		if (was_seen_in_air)
			lift_off();
		run_for(1);
		aircraft.is_connected = false;
		run_to(2 * LIFT_OFF);
		report_take_off();

		run_to(3 * MINUTE);
		assert_int_equal(REQUESTS.count, 2);
		assert_int_equal(
			REQUESTS.last, LIFT_OFF + FLIGHT_MS - 45 * SECOND);
	}
}

TEST(no_landing_is_requested_for_an_unheard_aircraft_on_its_pad)
{
	run_to(LIFT_OFF);
	aircraft.is_connected = false;
	run_to(3 * MINUTE);
	assert_int_equal(REQUESTS.count, 1);
}

TEST(an_unheard_aircraft_follows_no_move_to_another_pad)
{
	leave();
	come_near();
	aircraft.is_connected = false;
	send_to(OSHIMA);
	run_to(3 * MINUTE);
	assert_int_equal(REQUESTS.last, MINUTE);
}

TEST(a_clearance_to_land_outlasts_the_radio_and_the_evaluator)
{
	leave();
	come_near();
	clear(landing, MINUTE);
	run_for(SECOND);
	delay_evaluator(NEVER);
	run_for(10 * SECOND);
	assert_screen("ledger silent");

	aircraft.is_connected = false;
	run_for(30 * SECOND);
	assert_int_equal(host.permits.until[0][LEG_LANDING], landing->until);
}

TEST(a_silent_evaluator_delays_no_request_to_land)
{
	for (int i = 0; i < 4; i++) {
		set_up();
		settings.has_autopilot = i % 2;
		leave();
		run_to(i < 2 ? MINUTE / 2 : MINUTE - SECOND);
		delay_evaluator(NEVER);
		come_near();
		assert_int_equal(REQUESTS.last, MINUTE);
	}
}

TEST(an_unanswered_extension_delays_no_request_and_no_other_follows_it)
{
	leave();
	run_to(50 * SECOND);
	SENT(EXTEND).there_ms = NEVER;
	aircraft.remaining_ms = 10 * MINUTE;
	come_near();
	assert_int_equal(SENT(EXTEND).count, 1);
	assert_int_equal(REQUESTS.last, MINUTE);
}

/* ---- a window that is short, or over ---- */

static void get_window(time_ms in, time_ms length)
{
	leave();
	come_near();
	run_for(10 * SECOND);
	landing->start = began + now + in;
	landing->end = landing->start + length;
	change(landing, PERCH_OP_AMEND, PERCH_CONFIRMED);
}

TEST(a_short_window_is_extended_before_the_request)
{
	SENT(EXTEND).there_ms = 2 * SECOND;
	get_window(0, MINUTE);
	run_to_call(&REQUESTS);
	assert_true(landing->end > began + now + FLIGHT_MS);
}

TEST(an_aircraft_whose_window_is_over_asks_for_its_own_pad)
{
	for (int i = 0; i < 4; i++) {
		set_up();
		settings.has_autopilot = i % 2;
		SENT(EXTEND).refusal = "slot_taken";
		get_window(-MINUTE, MINUTE);
		if (i >= 2)
			change(landing, 0, PERCH_CONTINGENT);

		run_for(10 * SECOND);
		assert_int_equal(landing->state, PERCH_CONFIRMED);
		assert_true(landing->end > began + now + 2 * MINUTE);
		assert_int_not_equal(landing->asked, 0);
		assert_int_equal(SENT(GO_AROUND).count, 0);
	}
}

TEST(an_open_request_is_renewed_before_its_window_ends)
{
	settings.has_autopilot = false;
	leave();
	run_to(9 * MINUTE);
	assert_int_equal(REQUESTS.count, 2);
	run_to(10 * MINUTE);
	assert_true(landing->end > began + 12 * MINUTE);
}

TEST(a_clearance_that_its_window_cuts_short_ends_no_hold)
{
	SENT(EXTEND).refusal = "slot_taken";
	get_window(0, MINUTE);
	run_to_call(&REQUESTS);
	clear(landing, landing->end - began - now);
	run_for(SECOND);
	assert_int_equal(host.permits.until[0][LEG_LANDING], 0);

	/* Once it has been enough, a slow approach does not take it back. */
	aircraft.remaining_ms = 40 * SECOND;
	run_for(30 * SECOND);
	assert_int_equal(host.permits.until[0][LEG_LANDING], landing->until);
}

TEST(a_stop_a_closure_or_an_occupant_bars_a_pad_after_the_clearances_end)
{
	for (int i = 0; i < 5; i++) {
		set_up();
		leave();
		come_near();
		if (i == 4)
			landing->flags |= PERCH_EMERGENCY | PERCH_INSISTS;
		clear(landing, 10 * SECOND);
		run_for(15 * SECOND);

		ledger.stop = i == 1 ? "a child" : NULL;
		ledger.is_blocked = i == 2;
		ledger.closed_from = i >= 3 ? began : 0;
		run_for(4 * SECOND);
		assert_int_equal(host.permits.pad.is_barred, i > 0 && i < 4);
	}
}

/* ---- answers that overtake each other ---- */

TEST(a_clearance_counts_before_the_answer_to_its_request)
{
	REQUESTS.back_ms = 5 * SECOND;
	run_for(SECOND);
	clear(take_off, MINUTE);
	for (int i = 0; i < 30; i++) {
		run_for(SECOND);
		assert_screen("CLEARED");
	}
	assert_int_equal(REQUESTS.count, 1);
}

TEST(no_new_warning_comes_just_before_a_clearance)
{
	leave();
	landing->start = began + 5 * MINUTE;
	change(landing, PERCH_OP_AMEND, PERCH_CONFIRMED);
	aircraft.is_held = true;
	come_near();
	run_for(10 * SECOND);
	assert_screen("kansai/A slot at");

	landing->start = began + now;
	change(landing, PERCH_OP_AMEND, PERCH_CONFIRMED);
	run_for(SECOND);
	clear(landing, 3 * MINUTE);
	run_for(SECOND);
	assert_screen("CLEARED to land");
	assert_int_equal(times_shown("waiting for kansai/A"), 0);
}

TEST(a_proof_that_comes_after_the_revocation_permits_nothing)
{
	CALLS(READ_PROOF).back_ms = 3 * SECOND;
	run_for(SECOND);
	clear(take_off, MINUTE);
	run_for(SECOND);
	change(take_off, PERCH_OP_REVOKE, PERCH_CONFIRMED);
	run_for(5 * SECOND);
	assert_int_equal(times_shown("CLEARED"), 0);
	assert_int_equal(host.permits.until[0][LEG_TAKE_OFF], 0);
}

TEST(a_request_that_was_closed_before_its_answer_is_made_again)
{
	leave();
	REQUESTS.back_ms = 5 * SECOND;
	come_near();
	change(landing, PERCH_OP_AMEND, PERCH_CONFIRMED);
	run_for(6 * SECOND);
	assert_int_not_equal(landing->asked, 0);
}

TEST(a_signal_aborts_a_request_that_has_no_answer_yet)
{
	REQUESTS.back_ms = NEVER;
	run_for(SECOND);
	step((struct pilot_event){PILOT_SIGNAL});
	assert_true(host.ending.must_abort);
}

TEST(a_flight_ends_although_its_proofs_never_come)
{
	settings.has_autopilot = false;
	settings.wants_proofs = true;
	CALLS(READ_PROOF).back_ms = NEVER;
	run_for(SECOND);
	clear(take_off, MINUTE);
	leave();
	come_near();
	clear(landing, MINUTE);
	report_landing();
	change(landing, 0, PERCH_RELEASED);
	run_for(TIMEOUT_MS + SECOND);
	assert_int_equal(host.ending.outcome, PILOT_GRANTED);
}

/* The evaluator executes the booking between the first two queries. */
TEST(a_new_flight_shows_its_take_off_first)
{
	settings.has_autopilot = false;
	CALLS(READ_HISTORY).back_ms = SECOND;
	run_for(1);
	for (size_t i = 0; i < OPEN_MAX; i++) {
		if (history_same_id(&open_calls[i].action.id, &take_off->id)) {
			open_calls[i].history.transitions_count = 0;
			open_calls[i].history.as_of.height--;
		}
	}

	run_for(SECOND);
	assert_int_equal(host.states_shown[LEG_LANDING], 0);
	run_for(2 * SECOND);
	assert_int_equal(host.states_shown[LEG_TAKE_OFF], 1);
	assert_int_equal(host.states_shown[LEG_LANDING], 1);
}

/* ---- --emergency ---- */

static void plan_emergency(void)
{
	set_up();
	settings.has_autopilot = false;
	settings.declares_emergency = true;
}

TEST(an_emergency_is_declared_once_in_the_air_and_in_the_landings_window)
{
	for (size_t has_left = 0; has_left < 2; has_left++) {
		plan_emergency();
		if (has_left)
			leave();
		run_to(2 * MINUTE);
		assert_int_equal(SENT(DECLARE_EMERGENCY).count, has_left);
	}
	assert_int_equal(SENT(DECLARE_EMERGENCY).first, MINUTE);
}

TEST(an_unanswered_emergency_is_declared_again)
{
	plan_emergency();
	SENT(DECLARE_EMERGENCY).there_ms = NEVER;
	leave();
	run_to(MINUTE + 3 * TIMEOUT_MS + SECOND);
	assert_int_equal(SENT(DECLARE_EMERGENCY).count, 2);
}

TEST(a_refused_emergency_does_not_keep_the_landing_from_being_requested)
{
	plan_emergency();
	SENT(DECLARE_EMERGENCY).refusal = "state";
	leave();
	run_to(2 * MINUTE);
	assert_int_equal(REQUESTS.last, MINUTE);
}

/* ---- the wallet's key is a device ---- */

static void be_device(time_ms until)
{
	host.company.party = (struct perch_key){{1}};
	host.company.keys_count = 1;
	host.company.keys[0] = (struct perch_party_key){
		.role = PERCH_DEVICE_BOOK, .until = until};
}

TEST(an_own_key_asks_for_its_company_once)
{
	set_up_at(MINUTE / 2);
	run_to(45 * SECOND);
	assert_int_equal(REQUESTS.count, 1);
	assert_int_equal(CALLS(READ_PARTY).count, 1);
}

TEST(a_device_takes_off_only_if_it_lasts_an_hour_after_the_landings_window)
{
	for (time_ms lack = 0; lack <= 1; lack++) {
		set_up();
		settings.has_autopilot = false;
		be_device(landing->end + HOUR - lack);
		run_to(10 * SECOND);
		assert_int_equal(host.ending.outcome == PILOT_REFUSED, lack);
		assert_int_equal(REQUESTS.count, !lack);
	}
	assert_string_equal(host.ending.word, "device_ends");
}

TEST(a_mission_of_the_desk_waits_until_its_device_is_extended)
{
	give_to_desk();
	be_device(landing->end + HOUR - 1);
	run_to(MINUTE / 2);
	assert_screen("device ends too soon");
	assert_int_equal(REQUESTS.count, 0);

	be_device(0);
	run_to(45 * SECOND);
	assert_int_equal(REQUESTS.count, 1);
}

TEST(a_device_asks_to_land_after_a_new_key_of_its_company_without_a_query)
{
	for (int i = 0; i < 2; i++) {
		set_up();
		settings.has_autopilot = i;
		be_device(0);
		leave();
		host.company.party = (struct perch_key){{2}};
		come_near();
		assert_int_equal(REQUESTS.last, MINUTE);
		assert_true(CALLS(READ_PARTY).last < LIFT_OFF);
	}
}

/* A single node may have lied, so the requests go on. */
TEST(the_crew_learns_that_the_device_was_removed)
{
	be_device(0);
	leave();
	REQUESTS.refusal = "role";
	come_near();
	run_for(3 * SECOND);
	assert_screen("device removed");
	assert_int_equal(REQUESTS.last, MINUTE + 3 * SECOND);
}

/* ---- asking again ---- */

TEST(a_request_to_take_off_is_renewed_within_its_window)
{
	for (int i = 0; i < 2; i++) {
		set_up_at(MINUTE);
		settings.has_autopilot = i;
		give_to_desk();
		run_to(3 * MINUTE);
		assert_int_equal(REQUESTS.first, MINUTE);
		assert_int_equal(REQUESTS.last, MINUTE + 40 * SECOND);
	}
}

static void stop_take_off(unsigned cause)
{
	run_to(LIFT_OFF);
	take_off->flags = PERCH_UNREPORTED;
	take_off->until = began + now;
	change(take_off, cause, PERCH_CONFIRMED);
	run_to(MINUTE / 2);
	take_off->flags = 0;
	change(take_off, PERCH_OP_UNUSED, PERCH_CONFIRMED);
	run_to(MINUTE - SECOND);
}

TEST(no_request_follows_an_abort_or_a_revoked_take_off)
{
	for (int i = 0; i < 4; i++) {
		set_up();
		settings.has_autopilot = i % 2;
		stop_take_off(
			i < 2 ? PERCH_OP_ABORT_TAKE_OFF : PERCH_OP_REVOKE);
		assert_int_equal(REQUESTS.count, 1);
	}
	assert_screen("revoked; call the port");
}

TEST(a_revoked_take_off_is_not_booked_again)
{
	for (int i = 0; i < 2; i++) {
		set_up();
		settings.has_autopilot = i;
		aircraft.is_armed = true;
		stop_take_off(PERCH_OP_REVOKE);
		change(take_off, 0, PERCH_EXPIRED);
		change(landing, 0, PERCH_EXPIRED);
		run_to(2 * MINUTE);
		assert_int_equal(SENT(RESERVE).count, 0);
		assert_int_equal(host.ending.outcome == PILOT_REFUSED, !i);
		assert_false(host.ending.may_repeat);
	}
}

TEST(a_request_that_an_abort_overtakes_is_not_repeated)
{
	for (int i = 0; i < 2; i++) {
		set_up();
		settings.has_autopilot = i;
		aircraft.is_armed = true;
		REQUESTS.there_ms = SECOND;
		run_to_call(&REQUESTS);

		/* The refusal has the new version before the history does. */
		CALLS(READ_HISTORY).there_ms = 5 * SECOND;
		run_for(1);
		change(take_off, PERCH_OP_ABORT_TAKE_OFF, PERCH_CONFIRMED);
		run_to(MINUTE - SECOND);
		assert_int_equal(take_off->nonce, 0);
	}
}

TEST(a_stop_delays_a_take_off_but_after_the_clearance_a_person_must_ask)
{
	for (int i = 0; i < 4; i++) {
		bool was_cleared = i >= 2;

		set_up();
		settings.has_autopilot = i % 2;
		run_for(SECOND);
		if (was_cleared)
			clear(take_off, MINUTE);
		run_for(SECOND);
		ledger.stop = "a child";
		change(take_off, PERCH_OP_STOP_PAD, PERCH_CONFIRMED);
		run_to(10 * SECOND);
		assert_int_equal(
			times_shown("haneda/A stopped since 08:00:00: a child"),
			1);

		size_t count = REQUESTS.count;
		run_to(30 * SECOND);
		assert_int_equal(REQUESTS.count, count);
		ledger.stop = NULL;
		run_to(35 * SECOND);
		assert_int_equal(take_off->asked == 0, was_cleared);
	}
}

static void wait_for_clearance(bool has_autopilot)
{
	set_up();
	settings.has_autopilot = has_autopilot;
	leave();
	come_near();
	run_to(70 * SECOND);
}

TEST(a_landing_is_requested_again_after_a_stop_or_a_revocation)
{
	for (int i = 0; i < 4; i++) {
		wait_for_clearance(i % 2);
		change(landing, i < 2 ? PERCH_OP_STOP_PAD : PERCH_OP_REVOKE,
			PERCH_CONFIRMED);
		run_for(SECOND);
		assert_int_not_equal(landing->asked, 0);
	}
}

TEST(no_request_follows_a_colleagues_go_around)
{
	for (int i = 0; i < 4; i++) {
		wait_for_clearance(i % 2);
		send_to(i < 2 ? KANSAI : OSHIMA);
		run_to(12 * MINUTE);
		assert_int_equal(REQUESTS.count, 2);
	}
}

/* The ledger refuses the pilot's request that was on its way. The person's
 * request has no entry in the history. */
TEST(a_persons_request_ends_the_wait_after_a_colleagues_go_around)
{
	for (int i = 0; i < 2; i++) {
		set_up();
		settings.has_autopilot = i;
		leave();
		REQUESTS.there_ms = SECOND;
		come_near();
		send_to(KANSAI);
		run_for(20 * SECOND);
		assert_int_equal(landing->nonce, 0);
		assert_int_equal(REQUESTS.count, 2);

		landing->flags &= ~(unsigned)PERCH_WENT_AROUND;
		landing->nonce++;
		run_for(5 * SECOND);
		assert_int_equal(REQUESTS.count, 3);
	}
}

TEST(a_request_after_the_pilots_own_go_around_needs_no_history)
{
	leave();
	landing->start = began + 5 * MINUTE;
	change(landing, PERCH_OP_AMEND, PERCH_CONFIRMED);
	aircraft.is_near = aircraft.is_battery_low = true;
	SENT(GO_AROUND).there_ms = SECOND;
	run_to_call(&SENT(GO_AROUND));

	delay_evaluator(NEVER);
	run_for(8 * SECOND);
	assert_int_equal(landing->flags, PERCH_AIRBORNE);
	assert_int_not_equal(landing->asked, 0);
}

TEST(no_request_follows_a_landing_that_the_ledger_has_moved_in_the_air)
{
	wait_for_clearance(false);
	memcpy(landing->port, "oshima", sizeof("oshima"));
	change(landing, 0, PERCH_CONFIRMED);
	run_for(MINUTE);
	assert_int_equal(REQUESTS.count, 2);
}

TEST(a_request_on_its_way_names_the_old_pad)
{
	settings.has_autopilot = false;
	leave();
	REQUESTS.there_ms = SECOND;
	run_to_call(&REQUESTS);
	send_to(OSHIMA);
	run_for(MINUTE);
	assert_int_equal(landing->nonce, 0);
}

TEST(after_a_persons_request_the_pilot_asks_again)
{
	wait_for_clearance(false);
	send_to(OSHIMA);
	run_for(10 * SECOND);
	landing->flags &= ~(unsigned)PERCH_WENT_AROUND;
	landing->nonce++;
	clear(landing, SECOND);
	change(landing, 0, PERCH_CONFIRMED);
	run_for(3 * SECOND);
	assert_int_equal(REQUESTS.count, 3);
}
