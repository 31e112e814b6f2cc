/* tests/unit/extras/fly/pilot/pilot_go_around.c -- only a person lifts a
 * colleague's go-around. */
/* test: short sanitized */
#include "pilot_fixture.h"

AROUND_EACH(set_up, stop_pilot);

#define EMERGENCIES SENT(DECLARE_EMERGENCY)

static void send_around(void)
{
	leave();
	run_to(MINUTE);
	aircraft.is_near = true;
	run_for(SECOND);
	clear(landing, MINUTE);
	run_for(SECOND);
	send_to(KANSAI);
	run_for(SECOND);
}

static void ask_as_person(void)
{
	landing->flags &= ~(unsigned)PERCH_WENT_AROUND;
	landing->nonce++;
}

static void restart(void)
{
	stop_pilot();
	run_for(10 * SECOND);
}

/* ---- a low battery ---- */

TEST(a_low_battery_lifts_no_go_around_of_an_aircraft_that_can_wait)
{
	for (int i = 0; i < 4; i++) {
		set_up();
		send_around();
		aircraft.is_battery_low = true;
		aircraft.is_held = i == 0;
		aircraft.is_protected = i == 1; /* its hold is still ahead */
		aircraft.is_paused = i == 2;
		aircraft.mode = i >= 2 ? FLIGHT_PILOT : FLIGHT_MISSION;
		run_for(MINUTE);
		assert_int_equal(EMERGENCIES.count, 0);
		assert_screen("went around, battery low");

		ask_as_person();
		run_for(5 * SECOND);
		assert_int_equal(EMERGENCIES.count, 1);
	}
}

TEST(a_colleagues_move_hides_no_low_battery)
{
	send_around();
	aircraft.is_held = true;
	SENT(GO_AROUND).refusal = "slot_taken"; /* the pilot cannot move back */
	send_to(OSHIMA);
	run_for(SECOND);
	assert_screen("fly to oshima/A, or wait");

	aircraft.is_battery_low = true;
	run_for(SECOND);
	assert_screen("battery low; fly to oshima/A");
}

/* The pad of the go-around has the earliest slot, but is no advice. */
TEST(after_a_go_around_the_crew_gets_the_places_and_nothing_moves)
{
	settings.divert_ms = 30 * SECOND;
	host.free_pads = 1 << KANSAI | 1 << OSHIMA;
	send_around();
	aircraft.is_held = true;
	run_for(9 * SECOND);
	assert_int_equal(host.lists_shown, 1);
	assert_int_equal(times_shown("is free: oshima/A"), 1);

	host.free_pads = 1 << OSHIMA;
	run_for(MINUTE);
	ask_as_person();
	run_for(20 * SECOND);
	assert_int_equal(SENT(GO_AROUND).count, 0);
	run_for(20 * SECOND);
	assert_int_equal(SENT(GO_AROUND).count, 1);
}

TEST(an_aircraft_that_comes_despite_a_go_around_gets_its_emergency)
{
	static const enum flight_mode modes[] = {
		FLIGHT_MISSION, FLIGHT_LANDING, FLIGHT_PILOT};

	for (size_t i = 0; i < 3; i++) {
		set_up();
		send_around();
		aircraft.is_battery_low = aircraft.is_held = true;
		run_for(MINUTE);

		aircraft.is_held = false;
		aircraft.mode = modes[i];
		aircraft.position = pads[KANSAI].position;
		aircraft.sink_m_s = 1;
		run_for(3 * SECOND);
		assert_int_equal(EMERGENCIES.count, 1);
	}
}

/* ---- a restart ---- */

TEST(a_restart_lifts_no_go_around)
{
	send_around();
	restart();
	run_for(MINUTE);
	assert_int_equal(REQUESTS.count, 2);
	assert_screen("went around; ask again");

	ask_as_person();
	run_for(5 * SECOND);
	assert_int_equal(REQUESTS.count, 3);
}

TEST(a_go_around_that_was_lifted_before_a_restart_stays_lifted)
{
	send_around();
	ask_as_person();
	restart();
	assert_int_equal(REQUESTS.count, 3);
}

TEST(after_a_restart_a_landing_is_requested_where_it_was_moved_to)
{
	leave();
	aircraft.mission.legs[0].to = pads[OSHIMA].position;
	run_to_call(&SENT(GO_AROUND));
	restart();
	aircraft.is_near = true;
	run_for(SECOND);
	assert_int_not_equal(landing->asked, 0);
}

TEST(a_restart_lifts_no_go_around_that_the_pilot_has_moved_back)
{
	leave();
	run_to(MINUTE);
	send_to(OSHIMA);
	run_to_call(&SENT(GO_AROUND));
	restart();
	aircraft.is_near = true;
	run_for(MINUTE);
	assert_string_equal(landing->port, "kansai");
	assert_int_equal(landing->nonce, 0);
}
