/* tests/unit/extras/fly/pilot/pilot_air.c -- the pilot moves a landing, or
 * declares an emergency. */
/* test: short sanitized */
#include "pilot_fixture.h"

AROUND_EACH(set_up, stop_pilot);

enum { URGENT_MS = 12 * SECOND }; /* from a low battery to the emergency */

#define MOVES SENT(GO_AROUND)
#define EMERGENCIES SENT(DECLARE_EMERGENCY)

/* ---- a return ---- */

/* Return at 10 m/s along one of the axes. */
static void head(int north, int east, time_ms duration)
{
	aircraft.mode = FLIGHT_RETURNING;
	aircraft.north_m_s = 10 * north;
	aircraft.east_m_s = 10 * east;
	aircraft.speed_m_s = north != 0 || east != 0 ? 10 : 0;
	for (time_ms end = now + duration; now < end; run_for(1)) {
		aircraft.position.latitude += 225 * north;
		aircraft.position.longitude += 276 * east;
	}
}

static void leave_with_rally_point(size_t pad)
{
	aircraft.rally[aircraft.rally_count++] = pads[pad].position;
	leave();
}

TEST(a_return_to_a_rally_point_at_the_destination_keeps_its_landing)
{
	leave_with_rally_point(KANSAI);
	head(0, 0, 10 * SECOND);
	head(1, 0, 52 * SECOND);
	assert_int_equal(MOVES.count, 0);
	assert_int_not_equal(landing->asked, 0);
}

TEST(a_landing_moves_once_a_return_heads_for_home_or_a_third_pad)
{
	for (int is_home = 0; is_home < 2; is_home++) {
		set_up();
		leave_with_rally_point(OSHIMA);
		head(-is_home, !is_home, 4 * SECOND);
		assert_int_equal(MOVES.count, 0);
		head(-is_home, !is_home, 4 * SECOND);
		assert_int_equal(MOVES.count, 1);
		assert_string_equal(
			landing->port, is_home ? "haneda" : "oshima");
	}
}

TEST(a_turn_that_sweeps_past_other_pads_moves_nothing)
{
	leave_with_rally_point(OSHIMA);
	head(0, 1, 2500);
	head(-1, 0, 2500);
	head(0, -1, 10 * SECOND);
	assert_int_equal(MOVES.count, 0);
}

/* The last report counts as fresh for some seconds. */
static void lose_radio(void)
{
	for (; aircraft.position_age_ms < 3 * SECOND; run_for(PILOT_TICK_MS))
		aircraft.position_age_ms += PILOT_TICK_MS;
	aircraft.is_connected = false;
	run_for(MINUTE);
}

TEST(a_radio_gap_above_home_is_no_course)
{
	leave();
	aircraft.position = aircraft.home;
	head(0, 0, SECOND);
	lose_radio();
	aircraft.is_connected = true;
	aircraft.position_age_ms = 0;
	aircraft.sink_m_s = -2;
	run_for(5 * SECOND);
	assert_int_equal(MOVES.count, 0);
}

TEST(a_radio_gap_in_a_turn_is_no_course)
{
	leave_with_rally_point(OSHIMA);
	head(0, 1, SECOND);
	lose_radio();
	assert_int_equal(MOVES.count, 0);
	assert_int_not_equal(landing->asked, 0);
}

/* The other pad has become free while the aircraft has turned unheard. */
TEST(a_landing_does_not_move_to_a_pad_from_which_a_return_has_turned_away)
{
	leave_with_rally_point(OSHIMA);
	host.taken = SIZE_MAX;
	head(0, 1, 8 * SECOND);
	assert_int_not_equal(host.taken, SIZE_MAX);
	lose_radio();

	host.taken = 0;
	aircraft.is_connected = true;
	aircraft.position_age_ms = 0;
	head(1, 0, 10 * SECOND);
	assert_int_equal(MOVES.count, 0);
}

TEST(a_move_ends_if_the_return_turns_away_during_its_dry_run)
{
	leave_with_rally_point(OSHIMA);
	CALLS(DRY_RUN).back_ms = SECOND / 2;
	while (CALLS(DRY_RUN).count == 0 && now < 5 * MINUTE)
		head(0, 1, 1);
	assert_int_equal(CALLS(DRY_RUN).count, 1);
	head(1, 0, 10 * SECOND);
	assert_int_equal(MOVES.count, 0);
}

TEST(a_return_above_home_ends_there_only_if_it_does_not_climb)
{
	leave();
	aircraft.position = aircraft.home;
	aircraft.sink_m_s = -2;
	head(0, 0, 20 * SECOND);
	assert_int_equal(MOVES.count, 0);

	aircraft.sink_m_s = 1;
	run_for(8 * SECOND);
	assert_string_equal(landing->port, "haneda");
}

TEST(a_return_reads_cleared_only_while_it_heads_for_its_pad)
{
	leave();
	clear(landing, 3 * MINUTE);
	head(0, -1, SECOND);
	assert_screen("returning: may land only on kansai/A");
	head(1, 0, SECOND);
	assert_screen("CLEARED to land kansai/A until");
}

/* ---- surprises ---- */

TEST(the_crew_is_warned_once_of_a_clearance_that_ends_before_the_touchdown)
{
	for (time_ms lack = 0; lack < 2; lack++) {
		set_up();
		leave();
		clear(landing, FLIGHT_MS - lack);
		run_to(MINUTE);
		assert_int_equal(times_shown("may end before"), lack);
	}
}

TEST(an_aircraft_that_flies_on_after_its_reported_landing_books_another)
{
	leave();
	run_to(MINUTE);
	report_landing();
	run_for(10 * SECOND);
	assert_int_equal(SENT(RESERVE).count, 1);
}

/* The nodes were stalled, so the report comes after the next take-off. */
TEST(the_report_of_its_landing_ends_the_green_of_an_aircraft_that_flies_on)
{
	leave();
	run_to(MINUTE);
	aircraft.is_near = true;
	run_for(SECOND);
	clear(landing, 3 * MINUTE);
	run_for(SECOND);
	assert_screen("CLEARED to land");

	report_landing();
	run_for(2 * SECOND);
	assert_screen("NOT cleared: the port reports a landing");
}

/* A pilot lands by hand, and the wallet's telemetry lags. */
TEST(a_small_gnss_error_at_the_touchdown_gives_no_warning)
{
	leave();
	run_to(MINUTE);
	aircraft.is_near = true;
	aircraft.position = pads[KANSAI].position;
	aircraft.position.latitude += 720; /* 8 m */
	run_for(SECOND);
	clear(landing, 3 * MINUTE);
	run_for(SECOND);

	report_landing();
	run_for(2 * SECOND);
	assert_screen("CLEARED to land");
}

TEST(a_report_that_overtakes_the_telemetry_ends_no_flight_early)
{
	run_to(LIFT_OFF);
	report_take_off();
	run_for(3 * SECOND);
	lift_off();
	run_to(MINUTE);

	report_landing();
	run_for(3 * SECOND);
	touch_down(pads[KANSAI].position);
	run_for(20 * SECOND);
	assert_int_equal(SENT(RESERVE).count + SENT(CANCEL).count, 0);
	assert_string_equal(host.ending.word, "arrived");
}

TEST(a_clearance_without_time_to_leave_the_hold_does_not_end_it)
{
	for (int is_from_field = 0; is_from_field < 2; is_from_field++) {
		set_up();
		leave();
		run_to(MINUTE);
		aircraft.is_near = aircraft.is_held = true;
		run_for(SECOND);

		landing->flags = is_from_field ? 0 : PERCH_AIRBORNE;
		landing->has_pair = false;
		ledger.is_blocked = true;
		landing->end = began + now + FLIGHT_MS + 5 * SECOND;
		clear(landing, FLIGHT_MS + 5 * SECOND);
		run_for(SECOND);
		assert_screen("NOT cleared: kansai/A slot too short");
		assert_int_equal(host.permits.until[0][LEG_LANDING], 0);

		ledger.is_blocked = false;
		run_for(5 * SECOND);
		assert_int_equal(MOVES.count, 1);
	}
}

TEST(a_new_mission_in_a_hold_does_not_send_the_crew_to_the_old_pad)
{
	leave();
	run_to(MINUTE);
	aircraft.is_near = aircraft.is_held = true;
	aircraft.mission.legs[0].to = pads[OSHIMA].position;
	run_for(SECOND);
	assert_screen("NOT cleared: lands on oshima/A, booked kansai/A");
}

TEST(a_paused_mission_takes_a_colleagues_pad_only_there_and_by_hand)
{
	leave();
	run_to(MINUTE);
	ledger.is_blocked = true;
	send_to(OSHIMA);
	run_for(SECOND);
	aircraft.mode = FLIGHT_PILOT;
	aircraft.is_near = aircraft.is_paused = true;
	run_for(10 * SECOND);
	assert_screen("NOT cleared: fly to oshima/A");

	aircraft.position = pads[OSHIMA].position;
	run_for(SECOND);
	clear(landing, 3 * MINUTE);
	run_for(SECOND);
	assert_screen("CLEARED to land oshima/A by hand");
}

TEST(a_mission_that_has_left_without_a_clearance_asks_to_land)
{
	for (int is_hover = 0; is_hover < 2; is_hover++) {
		set_up();
		run_to(LIFT_OFF);
		lift_off();
		aircraft.mode = is_hover ? FLIGHT_PILOT : FLIGHT_MISSION;
		run_for(10 * SECOND);
		assert_int_equal(landing->asked == 0, is_hover);
	}

	/* The port has seen it leave, so the request begins the flight. */
	aircraft.mode = FLIGHT_MISSION;
	run_to_call(&REQUESTS);
	report_take_off();
	run_for(MINUTE);
	assert_int_equal(SENT(RESERVE).count + SENT(CANCEL).count, 0);
}

TEST(a_take_off_that_no_port_reports_gets_a_landing_of_its_own)
{
	run_to(LIFT_OFF);
	lift_off();
	run_to(MINUTE);
	assert_int_equal(landing->state, PERCH_CANCELLED);
	assert_int_equal(SENT(RESERVE).count, 1);
}

TEST(a_landing_is_not_booked_behind_its_own_unanswered_booking)
{
	static struct perch_tx late;

	set_up_unbooked();
	lift_off();
	SENT(RESERVE).there_ms = NEVER;
	run_to_call(&SENT(RESERVE));
	for (size_t i = 0; i < OPEN_MAX; i++) {
		if (open_calls[i].action.kind == PILOT_BOOK)
			late = open_calls[i].tx;
	}

	SENT(RESERVE).there_ms = SECOND;
	run_to_call(&SENT(RESERVE));
	execute(&late);
	host.free_at = ledger.all[0].end - began;
	run_for(20 * SECOND);
	assert_int_equal(ledger.count, 1);
}

/* During a stall of finality, the booking can be in a block that becomes final
 * long after the transaction has expired. */
TEST(a_mission_outlasts_an_unanswered_booking_and_cancels_its_landing)
{
	static struct perch_tx late;

	set_up_unbooked();
	lift_off();
	SENT(RESERVE).there_ms = NEVER;
	run_to_call(&SENT(RESERVE));
	for (size_t i = 0; i < OPEN_MAX; i++) {
		if (open_calls[i].action.kind == PILOT_BOOK)
			late = open_calls[i].tx;
	}

	SENT(CANCEL).there_ms = NEVER;
	touch_down(field);
	run_for(3 * MINUTE);
	assert_int_equal(host.ended_at, 0);

	SENT(CANCEL).there_ms = 0;
	execute(&late);
	run_for(MINUTE);
	assert_int_equal(ledger.all[0].state, PERCH_CANCELLED);
	assert_int_not_equal(host.ended_at, 0);
}

TEST(a_lost_booking_delays_the_end_on_an_idle_ledger_only_until_it_expires)
{
	set_up_unbooked();
	lift_off();
	SENT(RESERVE).there_ms = NEVER;
	run_to_call(&SENT(RESERVE));
	touch_down(field);
	run_for(2 * MINUTE);
	assert_in_range(host.ended_at - SENT(RESERVE).last, MINUTE,
		MINUTE + 5 * SECOND);
	assert_int_equal(SENT(CANCEL).count, 1);
}

/* Only the timetable shows that a landing's aircraft is in the air. */
TEST(a_late_timetable_causes_no_second_landing)
{
	for (int restarts = 0; restarts < 2; restarts++) {
		set_up();
		CALLS(READ_TIMETABLE).back_ms = NEVER;
		run_to(2 * LIFT_OFF);
		leave();
		if (restarts)
			stop_pilot();
		run_for(MINUTE);
		assert_int_equal(SENT(RESERVE).count + SENT(CANCEL).count, 0);
	}
}

/* ---- a move ---- */

static void descend_at(size_t pad)
{
	aircraft.mode = FLIGHT_LANDING;
	aircraft.position = pads[pad].position;
}

static const struct perch_reservation *const later = &ledger.all[2];

/* The aircraft has two flights, and comes down on a pad of neither. */
static void divert(void)
{
	set_up();
	add_leg(KANSAI, HANEDA);
	book(KANSAI, HANEDA, 10 * MINUTE);
	leave();
	descend_at(OSHIMA);
}

TEST(a_move_arrives_before_its_window_on_a_slow_link)
{
	for (time_ms delay = 0; delay <= 8000; delay += 500) {
		divert();
		CALLS(DRY_RUN).there_ms = MOVES.there_ms = delay;
		run_to_call(&MOVES);
		run_for(delay);
		assert_string_equal(landing->port, "oshima");
		assert_true(began + now <= landing->start);
	}
}

TEST(the_allowance_for_a_slow_link_shrinks_again)
{
	divert();
	CALLS(DRY_RUN).there_ms = 8 * SECOND;
	run_to_call(&MOVES);
	CALLS(DRY_RUN).there_ms = 0;
	for (size_t pad = HANEDA; pad <= KANSAI; pad++) {
		descend_at(pad);
		run_to_call(&MOVES);
	}
	assert_int_equal(landing->start, began + MOVES.last + 2 * SECOND);
}

TEST(later_flights_are_given_back_only_if_both_windows_are_taken)
{
	for (size_t taken = 1; taken <= 2; taken++) {
		divert();
		host.taken = taken;
		run_to_call(&MOVES);
		assert_int_equal(later->state == PERCH_CANCELLED, taken == 2);
	}
}

TEST(the_next_evaluator_is_asked_if_all_windows_are_taken)
{
	for (size_t taken = 3; taken <= 4; taken++) {
		divert();
		host.taken = taken;
		run_to_call(&MOVES);
		assert_int_equal(host.switches, taken == 4);
	}
}

TEST(a_flight_that_the_mission_lacks_is_given_back_for_a_landing)
{
	for (size_t taken = 1; taken <= 2; taken++) {
		set_up();
		leave();
		book(KANSAI, HANEDA, 10 * MINUTE);
		descend_at(OSHIMA);
		host.taken = taken;
		run_to_call(&MOVES);
		assert_int_equal(later->state == PERCH_CANCELLED, taken == 2);
	}
}

TEST(a_slow_dry_run_costs_no_later_flight)
{
	divert();
	host.taken = 1;
	CALLS(DRY_RUN).back_ms = PILOT_TICK_MS;
	run_to_call(&CALLS(DRY_RUN));
	CALLS(DRY_RUN).back_ms = 1500;
	run_to_call(&MOVES);
	assert_int_equal(later->state, PERCH_CONFIRMED);
}

TEST(a_late_move_expires_and_the_next_one_gets_more_time)
{
	divert();
	MOVES.there_ms = 5 * SECOND;
	run_for(30 * SECOND);
	assert_int_equal(MOVES.count, 3);
	assert_string_equal(landing->port, "oshima");
	assert_int_equal(later->state, PERCH_CONFIRMED);
}

TEST(a_move_is_dropped_if_the_mission_resumes_or_the_radio_fails)
{
	for (int resumes = 0; resumes < 2; resumes++) {
		divert();
		CALLS(DRY_RUN).back_ms = 500;
		run_to_call(&CALLS(DRY_RUN));
		if (resumes)
			aircraft.mode = FLIGHT_MISSION;
		else
			aircraft.is_connected = false;
		run_for(10 * SECOND);
		assert_int_equal(MOVES.count, 0);
	}
}

TEST(a_move_is_not_repeated_while_the_history_lacks_it)
{
	divert();
	CALLS(READ_HISTORY).back_ms = 4 * SECOND;
	run_for(40 * SECOND);
	assert_int_equal(MOVES.count, 1);
}

TEST(a_colleagues_move_is_not_undone_at_once)
{
	leave();
	run_to(MINUTE);
	send_to(OSHIMA);
	run_to_call(&MOVES);
	assert_int_equal(MOVES.first, MINUTE + 7 * SECOND);
}

TEST(a_next_flight_that_the_landing_is_put_behind_is_booked_again)
{
	add_leg(KANSAI, HANEDA);
	book(KANSAI, HANEDA, 10 * MINUTE);
	leave();
	landing->start += 11 * MINUTE;
	landing->end += 11 * MINUTE;
	send_to(KANSAI);
	aircraft.is_near = true;
	run_for(10 * SECOND);
	assert_int_equal(later->state, PERCH_CANCELLED);

	touch_down(pads[KANSAI].position);
	aircraft.leg = 1;
	report_landing();
	run_to_call(&SENT(RESERVE));
}

/* ---- its price ---- */

static void assert_forfeited(uint64_t amount)
{
	aircraft.is_battery_low = ledger.is_blocked = false;
	MOVES.there_ms = MOVES.back_ms = 0;
	descend_at(HANEDA);
	run_to_call(&MOVES);
	assert_int_equal(host.bid, MAX_PRICE - 4 * PRICE - amount);
}

TEST(a_landing_moves_at_an_unknown_price_and_bids_nothing)
{
	divert();
	CALLS(READ_LOG).refusal = CALLS(READ_QUOTE).refusal = "busy";
	run_to_call(&MOVES);
	assert_int_equal(host.bid, 0);

	CALLS(READ_LOG).refusal = NULL;
	assert_forfeited(PRICE);
}

/* Lose two transactions, and the answer to the third. */
static void lose_three(struct fake_link *link)
{
	link->there_ms = NEVER;
	run_to_call(link);
	run_to_call(link);
	assert_true(link->last >= link->first + TIMEOUT_MS);
	*link = (struct fake_link){.back_ms = NEVER};
	run_to_call(link);
	run_for(35 * SECOND);
}

TEST(unanswered_moves_count_once_when_the_ledger_shows_one)
{
	divert();
	lose_three(&MOVES);
	assert_forfeited(PRICE / 2);
}

TEST(unanswered_emergencies_count_once_when_the_ledger_shows_one)
{
	divert();
	aircraft.is_battery_low = ledger.is_blocked = true;
	lose_three(&EMERGENCIES);
	assert_forfeited(PRICE);
}

TEST(an_emergency_counts_if_it_is_read_before_its_timeout)
{
	divert();
	aircraft.is_battery_low = ledger.is_blocked = true;
	CALLS(READ_LOG).back_ms = 5 * SECOND;
	EMERGENCIES.back_ms = NEVER;
	run_for(MINUTE);
	assert_forfeited(PRICE);
}

/* ---- an emergency ---- */

static void assert_declares_in_time(void)
{
	time_ms due = now + URGENT_MS;

	aircraft.is_battery_low = true;
	run_for(30 * SECOND);
	assert_int_equal(EMERGENCIES.count, 1);
	assert_int_equal(EMERGENCIES.first, due);
}

TEST(no_unanswered_call_delays_an_emergency)
{
	struct fake_link *const links[] = {&CALLS(READ_HEAD), &CALLS(READ_LOG),
		&CALLS(READ_HISTORY), &CALLS(READ_TIMETABLE),
		&CALLS(READ_QUOTE), &CALLS(DRY_RUN), &MOVES};

	for (size_t i = 0; i < sizeof(links) / sizeof(*links); i++) {
		divert();
		links[i]->there_ms = NEVER;
		assert_declares_in_time();
		assert_int_equal(landing->state, PERCH_CONTINGENT);
		assert_string_equal(landing->port, "oshima");
	}
}

TEST(a_flight_from_a_field_gets_an_emergency_on_a_pad_that_cannot_be_booked)
{
	set_up_unbooked();
	aircraft.position = aircraft.mission.legs[0].from = field;
	run_for(10 * SECOND);
	lift_off();
	run_for(2 * MINUTE);
	assert_int_equal(ledger.count, 1);

	SENT(RESERVE).refusal = "slot_taken";
	descend_at(OSHIMA);
	assert_declares_in_time();
	assert_string_equal(ledger.all[0].port, "oshima");
}

TEST(a_move_on_the_booked_pad_does_not_put_off_the_emergency)
{
	leave();
	descend_at(KANSAI);
	assert_declares_in_time();
	assert_int_equal(MOVES.count, 1);
}

TEST(without_an_evaluator_the_booked_pad_gets_an_emergency_unless_held)
{
	for (int is_held = 0; is_held < 2; is_held++) {
		set_up();
		leave();
		delay_evaluator(NEVER);
		run_for(MINUTE);
		descend_at(KANSAI);
		aircraft.is_protected = is_held;
		aircraft.is_battery_low = true;
		run_for(30 * SECOND);
		assert_int_equal(EMERGENCIES.count, !is_held);
	}
}

TEST(a_late_move_does_not_undo_a_colleagues_one)
{
	divert();
	MOVES.there_ms = SECOND;
	run_to_call(&MOVES);
	send_to(HANEDA);
	run_for(2 * SECOND);
	assert_string_equal(landing->port, "haneda");
}

static void declare_for_closed_pad(void)
{
	divert();
	ledger.is_blocked = true;
	ledger.closed_from = began;
	assert_declares_in_time();
}

static void insist_as_person(void)
{
	landing->flags |= PERCH_INSISTS;
	landing->nonce++;
	landing->asked = began + now;
	change(landing, PERCH_OP_DECLARE_EMERGENCY, PERCH_CONTINGENT);
}

TEST(no_way_of_coming_down_insists_on_a_closed_pad)
{
	const enum flight_mode modes[] = {
		FLIGHT_MISSION, FLIGHT_PILOT, FLIGHT_RETURNING, FLIGHT_LANDING};

	for (size_t i = 0; i < sizeof(modes) / sizeof(*modes); i++) {
		set_up();
		leave();
		run_to(MINUTE);
		ledger.closed_from = began;
		aircraft.mode = modes[i];
		aircraft.is_near = aircraft.is_battery_low = true;
		aircraft.position = pads[KANSAI].position;
		aircraft.sink_m_s = 1;
		run_for(2 * MINUTE);
		assert_int_equal(EMERGENCIES.count, 1);
		assert_false(ledger.insists);
		assert_int_equal(times_shown("kansai/A is CLOSED"), 1);
		assert_int_equal(times_shown("kansai/A closed: divert"), 1);
	}
}

/* A further emergency of the pilot would withdraw that person's decision. */
TEST(a_person_insists_and_the_clearance_still_shows_the_closure)
{
	declare_for_closed_pad();
	assert_true(ledger.has_read);
	insist_as_person();
	run_for(MINUTE);
	assert_int_equal(EMERGENCIES.count, 1);

	clear(landing, 3 * MINUTE);
	run_for(5 * SECOND);
	assert_screen("still CLOSED, but CLEARED to land oshima/A");
}

TEST(a_clearance_shows_no_closure_that_has_ended_before_it)
{
	declare_for_closed_pad();
	insist_as_person();
	ledger.closed_from = 0;
	run_for(10 * SECOND);
	clear(landing, 3 * MINUTE);
	run_for(5 * SECOND);
	assert_screen("CLEARED to land oshima/A until");
}

TEST(a_closure_after_the_emergency_causes_no_second_one)
{
	divert();
	ledger.is_blocked = true;
	assert_declares_in_time();
	ledger.closed_from = began + now;
	run_for(MINUTE);
	assert_int_equal(EMERGENCIES.count, 1);
}

/* A late one would undo a move to another pad. A slow link needs more time. */
TEST(only_the_first_emergency_expires_when_the_pilot_stops_waiting)
{
	divert();
	aircraft.is_battery_low = ledger.is_blocked = true;
	EMERGENCIES.there_ms = TIMEOUT_MS + SECOND;
	run_to_call(&EMERGENCIES);
	run_for(TIMEOUT_MS + 2 * SECOND);
	assert_int_equal(landing->flags & PERCH_EMERGENCY, 0);
	run_for(TIMEOUT_MS + 2 * SECOND);
	assert_int_not_equal(landing->flags & PERCH_EMERGENCY, 0);
}

TEST(a_late_move_does_not_end_an_emergency)
{
	divert();
	aircraft.is_battery_low = ledger.is_blocked = true;
	MOVES.there_ms = 1500;
	run_for(URGENT_MS - 2 * SECOND);
	ledger.is_blocked = false;
	run_to_call(&EMERGENCIES);
	run_for(10 * SECOND);
	assert_int_equal(MOVES.count, 1);
	assert_int_equal(EMERGENCIES.count, 1);
	assert_int_equal(landing->state, PERCH_CONTINGENT);
}

TEST(a_go_around_ends_an_emergency_even_if_the_landing_stays_contingent)
{
	divert();
	ledger.is_blocked = true;
	assert_declares_in_time();

	change(landing, PERCH_OP_GO_AROUND, PERCH_CONTINGENT);
	run_for(30 * SECOND);
	assert_int_equal(EMERGENCIES.count, 2);
}

TEST(refused_emergencies_leave_time_for_a_move_and_a_request)
{
	divert();
	aircraft.is_battery_low = ledger.is_blocked = true;
	EMERGENCIES =
		(struct fake_link){.back_ms = 3 * SECOND, .refusal = "state"};
	delay_evaluator(750);
	run_to_call(&EMERGENCIES);

	ledger.is_blocked = false;
	run_for(20 * SECOND);
	assert_string_equal(landing->port, "oshima");
	assert_int_not_equal(landing->asked, 0);
}

static void wait_in_emergency(void)
{
	leave();
	run_to(MINUTE);
	aircraft.is_near = true;
	assert_declares_in_time();
}

TEST(an_emergency_is_permitted_by_its_clearance_and_each_renewal)
{
	wait_in_emergency();
	assert_screen("EMERGENCY at kansai/A: not cleared yet");
	assert_int_equal(host.permits.until[0][LEG_LANDING], 0);
	assert_int_equal(host.lists_shown, 1);

	size_t requests = REQUESTS.count;
	for (int i = 0; i < 3; i++) {
		clear(landing, MINUTE);
		run_for(40 * SECOND);
		assert_screen("CLEARED to land kansai/A");
		assert_int_equal(
			host.permits.until[0][LEG_LANDING], landing->until);
	}
	assert_int_equal(times_shown("may end before"), 0);

	/* The request stays open, and the old proof does not count again. */
	change(landing, PERCH_OP_STOP_PAD, PERCH_CONTINGENT);
	run_for(5 * SECOND);
	CALLS(READ_PROOF).back_ms = NEVER;
	clear(landing, SECOND * 5);
	run_for(SECOND);
	assert_int_equal(host.permits.until[0][LEG_LANDING], 0);
	assert_int_equal(REQUESTS.count + EMERGENCIES.count, requests + 1);
}

TEST(a_colleagues_emergency_interrupts_no_cleared_landing)
{
	static struct perch_tx tx;

	leave();
	run_to(MINUTE);
	aircraft.is_near = true;
	run_for(SECOND);
	clear(landing, 3 * MINUTE);
	run_for(SECOND);

	assert_int_equal(
		perch_tx_declare_emergency(
			&tx, &(struct perch_declare_emergency){&landing->id}),
		PERCH_OK);
	execute(&tx);
	run_for(SECOND);
	assert_int_equal(host.permits.until[0][LEG_LANDING], landing->until);
}

TEST(an_emergency_that_the_port_has_ended_is_declared_again)
{
	wait_in_emergency();
	landing->flags = PERCH_AIRBORNE;
	landing->end = began + now;
	change(landing, PERCH_OP_END_EMERGENCY, PERCH_CONTINGENT);
	run_for(5 * SECOND);
	assert_int_equal(EMERGENCIES.count, 2);
}

/* ---- another aircraft ---- */

static void wait_behind(unsigned state)
{
	leave();
	run_to(MINUTE);
	aircraft.is_near = aircraft.is_held = true;
	ledger.other = (struct perch_reservation){.port = "kansai",
		.pad = "A",
		.aircraft = "JA02",
		.state = state,
		.movement = PERCH_ARRIVAL};
}

TEST(the_crew_in_the_air_reads_which_aircraft_must_leave)
{
	wait_behind(PERCH_OCCUPIED);
	run_for(SECOND);
	assert_screen("NOT cleared: JA02 must leave first");
}

TEST(the_crew_in_the_air_reads_what_the_staff_have_put_on_the_pad)
{
	wait_behind(PERCH_CONFIRMED);
	ledger.standing = (struct perch_standing){"JA03", .by_person = true};
	run_for(SECOND);
	assert_screen("NOT cleared: JA03 must leave first");

	ledger.standing.aircraft[0] = '\0';
	run_for(5 * SECOND);
	assert_screen("NOT cleared: kansai/A occupied");
}

TEST(the_crew_in_the_air_reads_which_lock_is_in_the_way)
{
	wait_behind(PERCH_CONFIRMED);
	lock_for(&ledger.other);
	run_for(SECOND);
	assert_screen("NOT cleared: kansai/A locked by JA02");
	run_for(3 * MINUTE + 5 * SECOND);
	assert_screen("locked; the port must check it");

	assert_declares_in_time();
	assert_screen("EMERGENCY: kansai/A locked: divert");
}

TEST(the_own_lock_is_not_in_the_way_after_a_new_key)
{
	wait_behind(PERCH_CONFIRMED);
	lock_for(landing);
	landing->operator_key.bytes[0] = ledger.lock.operator_key.bytes[0] = 9;
	run_for(5 * SECOND);
	assert_null(strstr(host.screen, "locked"));
}

TEST(a_return_onto_another_aircraft_gets_a_warning)
{
	wait_behind(PERCH_OCCUPIED);
	aircraft.is_held = false;
	head(1, 0, 50 * SECOND);
	assert_screen("NOT cleared: kansai/A occupied: divert");
}

TEST(an_aircraft_that_waits_before_an_occupied_pad_keeps_its_new_pad)
{
	wait_behind(PERCH_OCCUPIED);
	assert_declares_in_time();
	send_to(OSHIMA);
	run_for(30 * SECOND);
	assert_int_equal(EMERGENCIES.count, 1);

	aircraft.is_held = false;
	aircraft.is_paused = true;
	run_for(SECOND);
	assert_int_equal(EMERGENCIES.count, 1);

	aircraft.is_paused = false; /* the mission goes on after all */
	run_for(1);
	assert_int_equal(EMERGENCIES.count, 2);
}

TEST(an_early_flight_from_a_field_pays_for_its_window_only_in_the_air)
{
	set_up_unbooked();
	aircraft.position = field;
	host.free_at = 5 * MINUTE;
	SENT(AMEND).refusal = "price";
	run_for(10 * SECOND);
	assert_false(host.booking.is_unattended);

	lift_off();
	aircraft.is_near = true;
	run_for(10 * SECOND);
	assert_true(host.booking.is_unattended && host.booking.is_in_air);
	assert_int_equal(host.booking.spent, PRICE);
}

static unsigned hazards(void)
{
	run_for(3 * SECOND);
	return host.permits.pad.hazards;
}

TEST(a_pad_is_occupied_by_a_landing_a_clearance_or_a_take_off_that_is_due)
{
	struct perch_reservation *other = &ledger.other;

	wait_behind(PERCH_CONFIRMED);
	assert_int_equal(hazards(), 0);
	other->state = PERCH_CLEARED;
	assert_int_equal(hazards(), 1);
	other->state = PERCH_CONFIRMED;
	assert_int_equal(hazards(), 1);
	other->state = PERCH_OCCUPIED;
	assert_int_equal(hazards(), 2);

	other->state = PERCH_CONFIRMED;
	assert_int_equal(hazards(), 2);
	other->movement = PERCH_DEPARTURE;
	other->pad[0] = 'B';
	assert_int_equal(hazards(), 2);
	other->pad[0] = 'A';
	assert_int_equal(hazards(), 3);

	other->pad[0] = 'B';
	assert_int_equal(hazards(), 3);
	ledger.is_blocked = true;
	assert_int_equal(hazards(), 4);
	other->pad[0] = 'A';
	assert_int_equal(hazards(), 5);
}

TEST(a_report_of_the_staff_hides_no_further_aircraft_on_the_pad)
{
	wait_behind(PERCH_CONFIRMED);
	ledger.standing = (struct perch_standing){"JA03", .by_person = true};
	assert_int_equal(hazards(), 1);
	ledger.other.state = PERCH_OCCUPIED;
	assert_int_equal(hazards(), 2);
	ledger.is_blocked = true;
	assert_int_equal(hazards(), 3);
}

TEST(an_aircraft_in_the_place_of_another_is_a_new_hazard)
{
	wait_behind(PERCH_CONFIRMED);
	ledger.incursions = 7; /* long ago */
	assert_int_equal(hazards(), 0);
	ledger.standing = (struct perch_standing){"JA03", began, true};
	assert_int_equal(hazards(), 1);
	ledger.standing = (struct perch_standing){"JA04", began + now, true};
	assert_int_equal(hazards(), 2);

	ledger.is_blocked = true;
	ledger.incursions++;
	assert_int_equal(hazards(), 3);
	ledger.incursions++;
	assert_int_equal(hazards(), 4);
	assert_int_equal(hazards(), 4);
}

/* Both movements lie between two reads, because the evaluator was slow. */
TEST(a_landing_after_another_aircrafts_take_off_is_a_new_hazard)
{
	wait_behind(PERCH_OCCUPIED);
	assert_int_equal(hazards(), 1);
	ledger.other.id.bytes[0]++;
	memcpy(ledger.other.aircraft, "JA03", sizeof("JA03"));
	assert_int_equal(hazards(), 2);
	assert_int_equal(hazards(), 2);
}

TEST(an_aircraft_that_a_device_reports_as_placed_is_a_new_hazard)
{
	wait_behind(PERCH_CONFIRMED);
	ledger.standing = (struct perch_standing){"JA01", began, false};
	assert_int_equal(hazards(), 0); /* the pilot's own */
	ledger.standing = (struct perch_standing){"JA03", began + now, false};
	assert_int_equal(hazards(), 1);
	assert_int_equal(hazards(), 1);
}

TEST(an_aircraft_that_the_staff_have_put_back_is_a_new_hazard)
{
	wait_behind(PERCH_CONFIRMED);
	ledger.standing = (struct perch_standing){"JA03", began, true};
	assert_int_equal(hazards(), 1);
	ledger.standing.time = began + now;
	assert_int_equal(hazards(), 2);
}

/* ---- windows that are too short, and pads that are stopped ---- */

TEST(a_move_takes_no_short_clearance_from_an_aircraft_that_must_land)
{
	leave();
	run_to(MINUTE);
	aircraft.is_near = aircraft.is_held = true;
	run_for(SECOND);
	landing->end = began + now + FLIGHT_MS + 5 * SECOND;
	clear(landing, FLIGHT_MS + 5 * SECOND);
	CALLS(DRY_RUN).back_ms = SECOND;
	run_to_call(&CALLS(DRY_RUN));

	aircraft.is_battery_low = true;
	run_for(2 * PILOT_TICK_MS);
	assert_int_not_equal(host.permits.until[0][LEG_LANDING], 0);
	aircraft.is_held = false;
	aircraft.landed = LANDING;
	run_for(5 * SECOND);
	assert_int_equal(MOVES.count, 0);
}

TEST(each_stop_each_closure_and_the_first_fault_are_hazards)
{
	leave();
	aircraft.is_near = aircraft.is_held = true;
	run_for(10 * SECOND);
	assert_int_equal(hazards(), 0);

	ledger.stop = "a gull";
	assert_int_equal(hazards(), 1);
	assert_int_equal(hazards(), 1);

	ledger.stop = "a child";
	ledger.stops_before = 1;
	assert_int_equal(hazards(), 2);

	ledger.closed_from = began + now;
	assert_int_equal(hazards(), 3);

	for (int i = 0; i < 2; i++) {
		ledger.fault = "landing without a clearance: JA01";
		assert_int_equal(hazards(), 4);
		ledger.fault = NULL;
		assert_int_equal(hazards(), 4);
	}
}
