/* tests/unit/extras/fly/pilot/pilot_ground.c -- the pilot before a take-off,
 * and after a landing. */
/* test: short sanitized */
#include "pilot_fixture.h"

#include "fly/pilot/autopilot/mission.h"

AROUND_EACH(set_up, stop_pilot);

/* ---- booking ---- */

TEST(a_mission_is_booked_once_cleared_twice_and_arrives)
{
	for (time_ms delay = 0; delay <= SECOND; delay += SECOND) {
		set_up_unbooked();
		delay_evaluator(delay);
		run_to_call(&REQUESTS);
		assert_int_equal(host.permits.until[0][LEG_TAKE_OFF], 0);
		clear(take_off, MINUTE);
		run_for(3 * SECOND);
		assert_screen("CLEARED take-off haneda/A");
		assert_int_equal(
			host.permits.until[0][LEG_TAKE_OFF], take_off->until);

		leave();
		run_to(MINUTE);
		aircraft.is_near = true;
		run_to_call(&REQUESTS);
		clear(landing, 2 * MINUTE);
		run_for(3 * SECOND);
		assert_screen("CLEARED to land kansai/A");
		assert_int_equal(
			host.permits.until[0][LEG_LANDING], landing->until);

		touch_down(pads[KANSAI].position);
		report_landing();
		run_for(10 * SECOND);
		assert_string_equal(host.ending.word, "arrived");
		assert_int_equal(ledger.count, 2);
	}
}

static void assert_books_nothing(const char *text)
{
	run_for(MINUTE);
	assert_screen(text);
	assert_int_equal(SENT(RESERVE).count, 0);
}

TEST(nothing_is_booked_until_the_preflight_check_has_passed)
{
	set_up_unbooked();
	aircraft.is_checking = true;
	assert_books_nothing("reading the mission");

	aircraft.is_checking = false;
	memcpy(aircraft.refusal, "set X", sizeof("set X"));
	assert_books_nothing("NOT cleared: set X");

	aircraft.refusal[0] = '\0';
	run_to_call(&SENT(RESERVE));
}

TEST(a_mission_that_is_being_replaced_is_not_booked)
{
	set_up_unbooked();
	aircraft.mission.is_replaced = true;
	assert_books_nothing("reading the mission");
}

TEST(a_booked_take_off_is_not_requested_during_a_new_check)
{
	set_up_at(MINUTE);
	run_for(SECOND);
	aircraft.is_checking = true;
	run_to(MINUTE + 5 * SECOND);
	assert_int_equal(REQUESTS.count, 0);

	aircraft.is_checking = false;
	run_to_call(&REQUESTS);
}

/* Give the mission a waypoint 1 m above a place, and return that item. */
static struct mission_item *put_stop(struct position place)
{
	static struct mission mission = {4};

	mission.items[1] = (struct mission_item){
		ITEM_TAKE_OFF, .height_m = 30, .level = LEVEL_HOME};
	mission.items[2] = (struct mission_item){
		ITEM_WAYPOINT, place, 1, .level = LEVEL_TERRAIN};
	mission.items[3] = (struct mission_item){ITEM_LAND};
	aircraft.mission.items = &mission;
	aircraft.mission.legs[0].take_off_item = 1;
	aircraft.mission.legs[0].landing_item = 3;
	aircraft.habits.cruise_m_s = 10;
	return &mission.items[2];
}

TEST(a_mission_that_uses_a_pad_without_a_landing_is_not_booked)
{
	set_up_unbooked();
	struct mission_item *stop = put_stop(pads[OSHIMA].position);

	stop->kind = ITEM_PLACE;
	assert_books_nothing("item 2 delivers at oshima/A");
	stop->kind = ITEM_WAYPOINT;
	assert_books_nothing("item 2 is low above oshima/A");

	stop->place = field;
	run_to_call(&SENT(RESERVE));
}

TEST(such_a_mission_is_named_in_the_air_until_its_item_is_passed)
{
	set_up_unbooked();
	run_to_call(&REQUESTS);
	clear(take_off, MINUTE);
	run_for(3 * SECOND);
	leave();
	aircraft.item = 2;
	put_stop(pads[OSHIMA].position);
	run_for(5 * SECOND);
	assert_screen("item 2 is low above oshima/A");
	assert_int_equal(host.permits.pad.overflown.latitude,
		pads[OSHIMA].position.latitude);

	/* Another fault of the mission does not hide it. */
	struct position landing_place = aircraft.mission.legs[0].to;
	aircraft.mission.legs[0].to.latitude += 1000;
	run_for(5 * SECOND);
	assert_screen("is beside");
	assert_true(position_is_valid(host.permits.pad.overflown));
	aircraft.mission.legs[0].to = landing_place;

	aircraft.item = 3;
	run_for(5 * SECOND);
	assert_screen("will ask to land");
	assert_false(position_is_valid(host.permits.pad.overflown));
}

TEST(a_refused_booking_is_tried_again_only_for_an_armed_aircraft)
{
	for (size_t is_armed = 0; is_armed < 2; is_armed++) {
		set_up_unbooked();
		aircraft.is_armed = is_armed;
		SENT(RESERVE).refusal = "closed";
		run_for(15 * SECOND);
		assert_screen("not booked, closed");
		assert_int_equal(SENT(RESERVE).count, 1 + is_armed);
	}
}

TEST(the_crew_reads_why_the_ledger_refuses_its_request)
{
	set_up_at(0);
	take_off->flags |= PERCH_STRANDED;
	run_to_call(&REQUESTS);
	run_for(10 * SECOND);
	assert_screen("NOT cleared: landing was taken away; book another");
}

static void lose_slot(void)
{
	run_to(LIFT_OFF);
	change(take_off, 0, PERCH_PREEMPTED);
	change(landing, 0, PERCH_PREEMPTED);
}

TEST(a_lost_slot_is_booked_again_only_for_an_armed_aircraft)
{
	for (size_t is_armed = 0; is_armed < 2; is_armed++) {
		set_up();
		aircraft.is_armed = is_armed;
		lose_slot();
		run_to(MINUTE);
		assert_int_equal(
			host.ending.outcome == PILOT_REFUSED, !is_armed);
		assert_int_equal(SENT(RESERVE).count, is_armed);
	}
}

TEST(nothing_is_booked_while_the_price_of_the_mission_is_unknown)
{
	aircraft.is_armed = true;
	lose_slot();
	CALLS(READ_LOG).back_ms = SECOND;
	run_for(1);
	CALLS(READ_HISTORY).refusal = "busy";
	run_to(MINUTE);

	CALLS(READ_HISTORY).refusal = NULL;
	run_to_call(&SENT(RESERVE));
	assert_in_range(SENT(RESERVE).first, MINUTE, MINUTE + 4 * SECOND);
	assert_int_equal(host.booking.spent, 2 * PRICE);
}

TEST(no_booking_follows_an_unanswered_one_while_that_is_valid)
{
	set_up_unbooked();
	SENT(RESERVE).there_ms = NEVER;
	run_to(90 * SECOND);
	assert_int_equal(SENT(RESERVE).count, 2);
	assert_true(SENT(RESERVE).last >= SENT(RESERVE).first + MINUTE);
}

TEST(a_booking_whose_answer_is_lost_is_flown)
{
	set_up_unbooked();
	SENT(RESERVE).back_ms = NEVER;
	run_to_call(&REQUESTS);
	assert_int_equal(SENT(RESERVE).count, 1);
}

TEST(a_booking_that_the_flight_log_lacks_is_not_made_again)
{
	set_up_unbooked();
	host.hides_log = true;
	run_to(3 * MINUTE);
	assert_int_equal(SENT(RESERVE).count, 1);
	assert_screen("no answer from the ledger");
}

TEST(a_booking_that_ends_before_it_is_read_counts_towards_the_limit)
{
	set_up_unbooked();
	SENT(RESERVE).back_ms = 2 * LIFT_OFF;
	lose_slot();
	run_to_call(&SENT(RESERVE));
	assert_int_equal(host.booking.spent, 2 * PRICE);
}

/* ---- a clearance that ends ---- */

static void change_mission(void)
{
	aircraft.mission.legs[0].to = pads[OSHIMA].position;
	aircraft.mission.generation++;
}

TEST(a_changed_mission_aborts_gives_back_and_books_anew)
{
	run_for(SECOND);
	change_mission();
	run_for(10 * SECOND);
	assert_int_equal(SENT(ABORT_TAKE_OFF).count, 1);
	assert_int_equal(landing->state, PERCH_CANCELLED);
	assert_int_equal(ledger.count, 4);
	assert_int_not_equal(ledger.all[2].asked, 0);
}

TEST(only_a_persons_abort_outlasts_the_flight_that_ignored_it)
{
	for (int is_by_person = 0; is_by_person < 2; is_by_person++) {
		set_up();
		run_for(SECOND);
		SENT(CANCEL).refusal = "airborne";
		if (is_by_person)
			change(take_off, PERCH_OP_ABORT_TAKE_OFF,
				PERCH_CONFIRMED);
		run_for(5 * SECOND);
		add_leg(KANSAI, HANEDA);
		aircraft.mission.generation++;
		run_for(5 * SECOND);
		assert_int_equal(SENT(ABORT_TAKE_OFF).count, !is_by_person);

		lift_off();
		report_take_off();
		run_for(MINUTE);
		size_t requests = SENT(REQUEST_CLEARANCE).count;
		SENT(CANCEL).refusal = NULL;
		touch_down(pads[KANSAI].position);
		aircraft.leg = 1;
		report_landing();
		run_for(MINUTE);
		assert_int_equal(SENT(REQUEST_CLEARANCE).count == requests,
			is_by_person);
	}
}

TEST(the_screen_and_the_permit_both_lose_a_clearance_to_take_off)
{
	for (int cause = 0; cause < 6; cause++) {
		set_up();
		run_for(SECOND);
		clear(take_off, MINUTE);
		run_for(SECOND);
		assert_screen("CLEARED");

		if (cause == 0)
			change(take_off, PERCH_OP_REVOKE, PERCH_CONFIRMED);
		else if (cause == 1)
			delay_evaluator(NEVER);
		else if (cause == 2)
			CALLS(READ_HEAD).back_ms = NEVER;
		else if (cause == 3)
			aircraft.refusal[0] = 'X';
		else if (cause == 4)
			host.lag = 1;
		else
			change_mission();
		run_for(7 * SECOND);
		assert_screen("NOT cleared");
		assert_int_equal(host.permits.until[0][LEG_TAKE_OFF], 0);
	}
}

TEST(a_revocation_is_shown_while_the_motors_spin_up)
{
	run_for(SECOND);
	clear(take_off, MINUTE);
	run_for(SECOND);
	aircraft.is_armed = true;
	aircraft.landed = TAKEOFF;
	change(take_off, PERCH_OP_REVOKE, PERCH_CONFIRMED);
	run_for(1);
	assert_screen("NOT cleared: revoked");
}

TEST(a_slow_evaluator_of_a_busy_ledger_is_not_silent)
{
	host.is_busy = true;
	delay_evaluator(4 * SECOND);
	run_to_call(&REQUESTS);
	clear(take_off, MINUTE);
	run_for(30 * SECOND);
	assert_screen("CLEARED");
	assert_int_equal(times_shown("no answer"), 0);
}

/* ---- a spare aircraft ---- */

static void give_flight_to(const char *name)
{
	for (struct perch_reservation *r = take_off; r <= landing; r++) {
		snprintf(r->aircraft, sizeof(r->aircraft), "%s", name);
		change(r, PERCH_OP_REASSIGN, PERCH_CONFIRMED);
	}
}

TEST(a_flight_that_another_aircraft_has_got_is_left_alone)
{
	set_up_unbooked();
	run_to_call(&REQUESTS);
	run_for(SECOND);
	give_flight_to("JA02");
	run_for(MINUTE);
	assert_int_equal(REQUESTS.count, 1);
	assert_int_equal(SENT(CANCEL).count, 0);
	assert_int_equal(ledger.count, 2);
	assert_string_equal(host.ending.word, "cancelled");
}

TEST(a_spare_aircraft_ignores_the_abort_of_the_aircraft_before)
{
	give_flight_to("JA02");
	change(take_off, PERCH_OP_ABORT_TAKE_OFF, PERCH_CONFIRMED);
	give_flight_to("JA01");
	run_to_call(&REQUESTS);
	clear(take_off, MINUTE);
	run_for(3 * SECOND);
	assert_screen("CLEARED take-off haneda/A");
}

/* ---- leaving early ---- */

/* Leaving now costs 660. */
static void set_up_dear_flight(void)
{
	set_up_at(10 * MINUTE);
	landing->terms->rate_count = 1;
	landing->terms->rate->hourly_max = 3600;
	change(landing, PERCH_OP_AMEND, PERCH_CONFIRMED);
	SENT(AMEND).refusal = "price";
}

TEST(leaving_early_is_paid_only_from_the_rest_of_the_limit)
{
	for (size_t is_enough = 0; is_enough < 2; is_enough++) {
		set_up_dear_flight();
		settings.max_price = 2 * PRICE + 659 + is_enough;
		aircraft.is_armed = true;
		run_for(SECOND);
		assert_int_equal(SENT(LEAVE_EARLY).count, is_enough);
	}
}

TEST(without_an_evaluator_an_aircraft_leaves_early_only_for_nothing)
{
	for (size_t is_free = 0; is_free < 2; is_free++) {
		if (is_free)
			set_up_at(10 * MINUTE);
		else
			set_up_dear_flight();
		run_for(SECOND);
		delay_evaluator(NEVER);
		aircraft.is_armed = true;
		run_for(30 * SECOND);
		assert_int_equal(SENT(LEAVE_EARLY).count, is_free);
	}
}

TEST(a_take_off_behind_a_waiting_aircraft_goes_first_and_its_crew_reads_why)
{
	set_up_unbooked();
	host.free_at = 5 * MINUTE;
	SENT(LEAVE_EARLY).refusal = "state";
	SENT(AMEND).refusal = "price";
	ledger.other = (struct perch_reservation){.port = "haneda",
		.pad = "A",
		.aircraft = "JA02",
		.state = PERCH_CONFIRMED,
		.flags = PERCH_AIRBORNE};
	run_for(10 * SECOND);
	assert_int_equal(take_off->start, began + 5 * MINUTE);
	assert_int_equal(times_shown("JA02"), 0);
	assert_false(host.booking.is_unattended);

	/* A price is signed only when that aircraft has asked to land. */
	ledger.other.nonce = 1;
	run_for(10 * SECOND);
	assert_int_equal(times_shown("JA02 waits to land: you leave first"), 1);
	assert_true(host.booking.is_unattended);
	assert_int_equal(host.booking.spent, 2 * PRICE);

	SENT(AMEND).refusal = NULL;
	run_for(15 * SECOND);
	assert_int_not_equal(take_off->asked, 0);
}

TEST(an_aircraft_with_a_contingent_landing_waits_without_a_request)
{
	set_up_at(10 * MINUTE);
	ledger.other = (struct perch_reservation){.port = "haneda",
		.pad = "A",
		.aircraft = "JA02",
		.state = PERCH_CONTINGENT,
		.movement = PERCH_ARRIVAL,
		.flags = PERCH_AIRBORNE};
	run_to_call(&SENT(LEAVE_EARLY));
}

TEST(after_a_restart_a_take_off_leaves_early_only_for_an_aircraft_that_waits)
{
	set_up_at(10 * MINUTE);
	run_for(10 * SECOND);
	assert_int_equal(SENT(LEAVE_EARLY).count, 0);

	ledger.other = (struct perch_reservation){.port = "haneda",
		.pad = "A",
		.aircraft = "JA02",
		.state = PERCH_CONFIRMED,
		.movement = PERCH_ARRIVAL,
		.nonce = 1};
	run_to_call(&SENT(LEAVE_EARLY));
}

/* ---- after the landing ---- */

TEST(a_landing_that_its_port_never_reports_is_kept_and_has_no_known_result)
{
	leave();
	run_to(MINUTE);
	lock_for(landing);
	touch_down(pads[KANSAI].position);
	run_to(4 * MINUTE);
	assert_int_equal(host.ending.outcome, PILOT_UNKNOWN);
	assert_string_equal(host.ending.word, "unreported");
	assert_in_range(
		host.ended_at, 3 * MINUTE - SECOND, 3 * MINUTE + 4 * SECOND);
	assert_int_equal(SENT(END_FLIGHT).count + SENT(CANCEL).count, 0);
}

TEST(a_return_ends_its_own_flight_once_the_port_says_that_it_has_stayed)
{
	leave();
	run_to(MINUTE);
	memcpy(landing->port, pads[HANEDA].port, sizeof(landing->port));
	change(landing, PERCH_OP_DECLARE_EMERGENCY, PERCH_CONTINGENT);
	lock_for(landing);
	touch_down(pads[HANEDA].position);
	run_for(30 * SECOND);
	assert_int_equal(SENT(END_FLIGHT).count, 0);

	landing->flags |= PERCH_DISPUTED;
	ledger.lock.number = 0;
	change(landing, PERCH_OP_UNUSED, PERCH_CONTINGENT);
	run_for(15 * SECOND);
	assert_int_equal(SENT(END_FLIGHT).count, 1);
	assert_string_equal(host.ending.word, "landed_elsewhere");
}

/* No port sees this flight. */
static void hop_into_field(void)
{
	run_to(LIFT_OFF);
	lift_off();
	run_for(SECOND);
	touch_down(field);
	run_to(MINUTE);
	assert_int_equal(host.ending.outcome, PILOT_REFUSED);
	assert_string_equal(host.ending.word, "landed_elsewhere");
}

TEST(a_landing_whose_flight_cannot_be_ended_is_cancelled)
{
	SENT(END_FLIGHT).refusal = "state";
	hop_into_field();
	assert_int_equal(SENT(END_FLIGHT).count, 1);
	assert_int_equal(SENT(CANCEL).count, 1);
}

TEST(a_hop_gives_back_a_later_flight_only_if_it_is_not_the_desks)
{
	for (size_t is_own = 0; is_own < 2; is_own++) {
		set_up_at(50 * SECOND);
		if (!is_own)
			give_to_desk();
		hop_into_field();
		assert_int_equal(SENT(END_FLIGHT).count, is_own);
		assert_int_equal(SENT(CANCEL).count, 0);
	}
}

static void arrive(size_t pad)
{
	leave();
	run_to(MINUTE);
	touch_down(pads[pad].position);
	aircraft.leg = 1;
	report_landing();
	run_for(5 * SECOND);
}

TEST(a_mission_goes_on_after_a_stop_unless_its_next_flight_was_cancelled)
{
	for (size_t is_cancelled = 0; is_cancelled < 2; is_cancelled++) {
		set_up();
		add_leg(KANSAI, OSHIMA);
		book(KANSAI, OSHIMA, 10 * MINUTE);
		run_for(SECOND);
		for (size_t i = 2; i < 4 && is_cancelled; i++)
			change(&ledger.all[i], PERCH_OP_CANCEL,
				PERCH_CANCELLED);

		arrive(KANSAI);
		assert_int_equal(ledger.all[2].asked == 0, is_cancelled);
		assert_int_equal(host.ending.is_final, is_cancelled);
		assert_int_equal(SENT(RESERVE).count, 0);
	}
}

TEST(a_refusal_keeps_no_armed_aircraft_at_a_stop_from_its_clearance)
{
	add_leg(KANSAI, OSHIMA);
	book(KANSAI, OSHIMA, 10 * MINUTE);
	run_for(SECOND);
	aircraft.refusal[0] = 'X';
	arrive(KANSAI);
	assert_int_equal(ledger.all[2].asked, 0);

	aircraft.is_armed = true;
	run_for(5 * SECOND);
	assert_int_not_equal(ledger.all[2].asked, 0);
}

TEST(the_last_text_is_sent_also_in_a_gap_of_the_telemetry)
{
	leave();
	run_to(MINUTE);
	touch_down(pads[KANSAI].position);
	run_for(SECOND);
	aircraft.is_connected = false;
	report_landing();
	run_for(5 * SECOND);
	assert_screen("is booked until");
}

TEST(a_radio_gap_is_no_new_battery_but_a_restart_is)
{
	set_up_unbooked();
	settings.flies_again = true;
	aircraft.mission.legs[0].to = pads[HANEDA].position;
	book(HANEDA, HANEDA, 0);
	arrive(HANEDA);

	for (unsigned restarts = 0; restarts < 2; restarts++) {
		aircraft.is_connected = false;
		run_for(MINUTE);
		aircraft.is_connected = true;
		aircraft.restarts = restarts;
		run_for(10 * SECOND);
		assert_int_equal(SENT(RESERVE).count, restarts);
	}
	assert_int_equal(host.booking.spent, 0);
	assert_int_equal(landing->end, ledger.all[2].start);
}

/* PX4 returns to its mission mode by itself when it disarms. */
TEST(the_mission_mode_books_again_only_well_after_the_disarming)
{
	set_up_unbooked();
	settings.flies_again = true;
	aircraft.mission.legs[0].to = pads[HANEDA].position;
	book(HANEDA, HANEDA, 0);
	leave();
	run_to(MINUTE);
	touch_down(pads[HANEDA].position);
	report_landing();

	for (size_t is_late = 0; is_late < 2; is_late++) {
		aircraft.mode = FLIGHT_RETURNING;
		run_for(2 * SECOND);
		aircraft.mode = FLIGHT_MISSION;
		run_for(10 * SECOND);
		assert_int_equal(SENT(RESERVE).count, is_late);
	}
}

TEST(a_new_battery_on_the_way_books_no_further_mission)
{
	set_up_unbooked();
	settings.flies_again = true;
	aircraft.mission.legs[0].to = pads[HANEDA].position;
	book(HANEDA, HANEDA, 0);
	leave();
	aircraft.restarts++; /* at a stop in a field */
	arrive(HANEDA);
	run_for(MINUTE);
	assert_int_equal(SENT(RESERVE).count, 0);
}

TEST(an_unanswered_longer_stay_is_sent_again_only_until_the_ledger_has_it)
{
	settings.flies_again = true;
	arrive(KANSAI);
	SENT(EXTEND).there_ms = NEVER;
	run_to(9 * MINUTE + SECOND);

	SENT(EXTEND).there_ms = 0;
	SENT(EXTEND).back_ms = NEVER;
	run_to(26 * MINUTE);
	assert_int_equal(SENT(EXTEND).count, 2);
	assert_int_equal(landing->end, began + 26 * MINUTE);
}

TEST(an_aircraft_that_has_landed_elsewhere_does_not_wait_to_land)
{
	set_up_at(20 * MINUTE);
	ledger.other = (struct perch_reservation){.port = "haneda",
		.pad = "A",
		.aircraft = "JA02",
		.movement = PERCH_ARRIVAL,
		.state = PERCH_CONTINGENT,
		.flags = PERCH_AIRBORNE | PERCH_DISPUTED,
		.start = began - 6 * HOUR,
		.end = began - 5 * HOUR};
	run_for(30 * SECOND);
	assert_int_equal(SENT(LEAVE_EARLY).count + SENT(AMEND).count, 0);
}
