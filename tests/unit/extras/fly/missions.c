/* tests/unit/extras/fly/missions.c -- whole missions of `fly --mavlink`, with
 * the real contract and a simulated clock.
 *
 * These are the stories in which the ledger's own rules matter: windows, prices
 * and flights that are given back, also across a restart of the wallet. The
 * tests in ./pilot choose the ledger's answers and delays.
 */
/* test: short sanitized sources=sim/island/craft.c */
/* test: sources=sim/island/craft_link.c */
#include "missions_fixture.h"

#include "client/call.h"

#include <sys/stat.h>
#include <termios.h>

#include "client/host.h"

AROUND_EACH(set_up, tear_down);

/* ---- booking ---- */

TEST(a_delivery_keeps_the_buffers_and_is_confirmed_where_a_port_asks_for_it)
{
	struct op_set_port kansai = unchanged_port("kansai");

	kansai.before = kansai.after = 2 * SECOND;
	kansai.lead = 3 * SECOND;
	kansai.hold = 2 * MINUTE;
	GRANTED(set_port(&kansai));
	world.stop_s = 15;
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_A);
	start_wallet("");
	reads("stop on kansai/A too short: wait 19 s");
	assert_int_equal(times_shown("is taken"), 0);

	takes_off(HANEDA_A);
	assert_int_equal(seen_now(booking(1)).nonce, 0); /* too far to ask */
	lands(KANSAI_A);
	takes_off(KANSAI_A);
	lands(HANEDA_A);
	ends("arrived");
	expect_states("released released released occupied");
}

TEST(a_mission_waits_for_a_taken_pad_and_leaves_as_soon_as_that_is_free)
{
	struct id rival = rival_takes(KANSAI_A, SECOND, 30 * MINUTE);

	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("");
	reads("kansai/A is taken");
	reads("NOT cleared: haneda/A slot at");
	run_for(MINUTE);
	expect_states("confirmed confirmed");

	GRANTED(cancel(BOB, &rival));
	takes_off(HANEDA_A);
	lands(KANSAI_A);
	assert_true(now < T0 + 5 * MINUTE);
}

TEST(a_new_mission_replaces_a_cleared_flight)
{
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("");
	reads("CLEARED take-off");
	upload(KANSAI_B);
	reads("landing slot kansai/B");
	reads("CLEARED take-off");
	expect_states("cancelled cancelled cleared confirmed");
}

TEST(an_abort_ends_the_wallet_but_not_its_next_run)
{
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--again");
	reads("CLEARED take-off");
	GRANTED(abort_take_off(ALICE, booking(0), 0));
	reads("NOT cleared: take-off aborted");
	ends("aborted");
	assert_false(wallet_runs());
	expect_states("confirmed confirmed");

	run_for(SECOND);
	start_wallet("");
	reads("CLEARED take-off");
}

TEST(an_unused_slot_is_given_back_once_the_aircraft_is_disarmed)
{
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--for=45s");
	reads("CLEARED take-off");
	craft_arm(&craft);
	reads("slot ended; disarm");

	craft.is_armed = false;
	reads("to book again, restart the wallet");
	ends("expired");
	expect_states("cancelled cancelled");
}

TEST(a_mission_between_fields_books_nothing)
{
	prepare_mission(FIELD, FIELD);
	start_wallet("");
	reads("uses no pad");
	run_for(MINUTE);
	expect_states("");
}

/* ---- stops ---- */

TEST(a_mission_that_is_rewound_at_a_stop_keeps_its_flights)
{
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_A);
	start_wallet("");
	takes_off(HANEDA_A);
	lands(KANSAI_A);
	reads("CLEARED take-off kansai/A");

	craft.is_armed = false;
	craft_set_item(&craft, 1);
	reads("NOT cleared: set the mission to item 4");
	run_for(30 * SECOND);
	expect_states("released occupied cleared confirmed");
}

TEST(a_return_that_somebody_cancels_in_flight_is_not_booked_again)
{
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_A);
	start_wallet("");
	takes_off(HANEDA_A);
	GRANTED(cancel(ALICE, booking(3)));
	lands(KANSAI_A);
	reads("NOT cleared: slot ended, cancelled");
	run_for(MINUTE);
	expect_states("released occupied cancelled cancelled");
}

/* ---- the desk's flights ---- */

TEST(a_flight_of_the_desk_is_neither_booked_again_nor_moved_by_arming)
{
	desk_books(HANEDA_A, 90 * MINUTE, KANSAI_A, 95 * MINUTE, 2 * MINUTE);
	prepare_mission(HANEDA_A, KANSAI_A);
	craft_arm(&craft);
	start_wallet("");
	reads("NOT cleared: haneda/A slot at");
	run_for(MINUTE);
	expect_states("confirmed confirmed");
	assert_int_equal(seen_now(booking(0)).version, 1);
}

TEST(a_device_finds_its_companys_flight_and_outlasts_the_companys_key)
{
	GRANTED(add_device(ALICE, 1, DEVICE_BOOK));
	convert_key(&world.key, &phone(1)->key);
	desk_books(HANEDA_A, 15 * SECOND, KANSAI_A, 80 * SECOND, 4 * MINUTE);
	desk_books(KANSAI_A, 6 * MINUTE, HANEDA_A, 8 * MINUTE, 2 * MINUTE);
	prepare_mission(HANEDA_A, KANSAI_B);
	start_wallet("");
	reads("NOT cleared: lands on kansai/B, booked kansai/A");

	upload(KANSAI_A, HANEDA_A);
	takes_off(HANEDA_A);
	GRANTED(replace_key(&keys_of(ALICE)->key, &keys_of(UNKNOWN_KEY)->key));
	lands(KANSAI_A);
	reads("CLEARED take-off kansai/A");
	expect_states("released occupied cleared confirmed");
}

TEST(a_long_stop_in_a_field_extends_the_landing)
{
	desk_books(HANEDA_A, 15 * SECOND, KANSAI_A, 80 * SECOND, 4 * MINUTE);
	time_ms booked_end = (time_ms)seen_now(booking(1)).end;

	world.stop_s = 300;
	prepare_mission(HANEDA_A, FIELD, KANSAI_A);
	start_wallet("");
	reads("item 2 lands in a field");
	takes_off(HANEDA_A);
	lands(KANSAI_A);
	assert_true(now > booked_end);
	expect_states("released occupied");
}

TEST(a_late_aircraft_books_the_desks_later_flights_again)
{
	desk_books(HANEDA_A, 15 * SECOND, KANSAI_A, 76 * SECOND, 45 * SECOND);
	desk_books(KANSAI_A, 125 * SECOND, HANEDA_A, 5 * MINUTE, 2 * MINUTE);
	desk_books(HANEDA_A, 30 * MINUTE, KANSAI_B, 35 * MINUTE, 2 * MINUTE);
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_A, KANSAI_B);
	start_wallet("");
	takes_off(HANEDA_A);
	reads("given back: 2");
	lands(KANSAI_A);
	reads("CLEARED take-off kansai/A");
	expect_states("released occupied cancelled cancelled cancelled "
		      "cancelled cleared confirmed confirmed confirmed");
}

TEST(a_lost_landing_costs_the_desk_no_later_flight)
{
	desk_books(FIELD, 0, KANSAI_A, MINUTE, 5 * MINUTE);
	desk_books(KANSAI_A, 50 * MINUTE, HANEDA_A, 55 * MINUTE, 2 * MINUTE);
	prepare_mission(FIELD, KANSAI_A, HANEDA_A);
	start_wallet("");
	reads("landing slot haneda/A");
	launch();
	reads("will ask to land");

	GRANTED(cancel(ALICE, booking(0)));
	lands(KANSAI_A);
	expect_states("cancelled confirmed confirmed occupied");
}

/* ---- an aircraft in the air without a booking ---- */

TEST(an_aircraft_without_a_booking_lands_and_then_books_its_next_flight)
{
	prepare_mission(FIELD, KANSAI_A, HANEDA_A);
	launch();
	start_wallet("");
	lands(KANSAI_A);
	takes_off(KANSAI_A);

	craft.home = spots[KANSAI_A];
	craft_set_mode(&craft, CRAFT_RETURN);
	lands(KANSAI_A);
	expect_states("released released occupied");
}

TEST(without_a_limit_an_aircraft_from_a_field_waits_for_the_desk)
{
	port_charges("kansai", "500000", 0);
	prepare_mission(FIELD, KANSAI_A);
	launch();
	start_wallet("");
	reads("not booked, price");
	expect_states("");

	desk_books(FIELD, 0, KANSAI_A, 10 * SECOND, 10 * MINUTE);
	lands(KANSAI_A);
	ends("arrived");
	expect_states("occupied");
}

/* Let an aircraft from a field lose the landing that the desk has signed. */
static void lose_signed_landing(const char *options, const char *new_price)
{
	port_charges("kansai", "500 + 10 * length", 0);
	desk_books(FIELD, 0, KANSAI_A, MINUTE, 2 * MINUTE);
	prepare_mission(FIELD, KANSAI_A);
	start_wallet(options);
	reads("landing slot kansai/A");
	launch();
	reads("will ask to land");

	port_charges("kansai", new_price, 0);
	GRANTED(cancel(ALICE, booking(0)));
}

TEST(without_a_limit_a_lost_landing_is_booked_at_its_signed_price)
{
	lose_signed_landing("", "500 + 10 * length");
	lands(KANSAI_A);
	expect_states("cancelled occupied");
}

TEST(without_a_limit_a_lost_landing_is_not_booked_at_a_higher_price)
{
	lose_signed_landing("", "600 + 10 * length");
	reads("not booked, price");
	expect_states("cancelled");
}

/* Let an aircraft from a field turn from its free pad to an expensive one. */
static void turn_to_expensive_pad(const char *options)
{
	port_charges("haneda", "500000", 0);
	prepare_mission(FIELD, KANSAI_A);
	start_wallet(options);
	reads("landing slot kansai/A");
	launch();
	reads("will ask to land");

	upload(HANEDA_A);
	craft_set_item(&craft, 2);
	reads("not booked, price");
}

TEST(an_aircraft_keeps_its_landing_while_the_price_of_another_is_refused)
{
	turn_to_expensive_pad("");
	run_for(30 * SECOND);
	expect_states("confirmed");

	upload(KANSAI_A);
	craft_set_item(&craft, 2);
	reads("CLEARED to land kansai/A");
	craft_set_mode(&craft, CRAFT_AUTO);
	reads("landed on kansai/A");
	expect_states("occupied");
	expect_bill(0, 0);
}

TEST(the_desks_landing_replaces_the_one_that_an_aircraft_has_kept)
{
	turn_to_expensive_pad("");
	GRANTED(cancel(ALICE, booking(0)));
	desk_books(FIELD, 0, HANEDA_A, 10 * SECOND, 10 * MINUTE);
	lands(HANEDA_A);
	ends("arrived");
	expect_states("cancelled occupied");
}

TEST(an_aircraft_from_a_field_that_must_land_signs_the_ports_price)
{
	turn_to_expensive_pad("--max-price=100");
	craft.is_failsafe = true;
	lands(HANEDA_A);
	expect_states("cancelled occupied");
	expect_bill(1, 500000);
}

TEST(a_landing_without_a_booking_leaves_the_desks_later_flight_alone)
{
	desk_books(KANSAI_B, 30 * MINUTE, HANEDA_B, 35 * MINUTE, 2 * MINUTE);
	prepare_mission(FIELD, KANSAI_B);
	launch();
	start_wallet("");
	lands(KANSAI_B);
	ends("arrived");
	expect_states("confirmed confirmed occupied");
}

/* ---- missions that end elsewhere ---- */

/* Take off from haneda/A, and turn back after 100 m. */
static void turn_back(bool is_failsafe)
{
	takes_off(HANEDA_A);
	RUN_UNTIL(spot_distance(craft.place, craft.home) > 100);
	craft.is_failsafe = is_failsafe;
	craft_set_mode(&craft, CRAFT_RETURN);
}

/* PX4 ends a failsafe and its mode when it disarms. */
static void disarm_as_px4(void)
{
	craft.is_armed = craft.is_failsafe = false;
	craft_set_mode(&craft, CRAFT_AUTO);
}

TEST(after_a_failsafe_return_only_a_new_battery_books_again)
{
	port_charges("kansai", "10 * length", 0);
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_A);
	start_wallet("--again --max-price=1000");
	turn_back(true);
	lands(HANEDA_A);
	ends("landed_elsewhere");
	disarm_as_px4();
	run_for(10 * SECOND);
	craft.is_on = false;
	run_for(10 * SECOND);
	expect_states("released occupied cancelled cancelled");

	craft_boot(&craft);
	reads("CLEARED take-off haneda/A");
}

TEST(a_flight_that_ends_in_a_field_is_ended_although_the_battery_is_pulled)
{
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_A);
	start_wallet("");
	takes_off(HANEDA_A);
	RUN_UNTIL(spot_distance(craft.place, craft.home) > 150);
	craft_set_mode(&craft, CRAFT_LAND);
	reads("NOT cleared: lands off pad");
	RUN_UNTIL(!craft.is_armed);

	craft.is_on = false;
	ends("landed_elsewhere");
	/* An ended flight stays contingent, so that it can declare an
	 * emergency. */
	expect_states("released contingent cancelled cancelled");
}

TEST(a_failsafe_return_to_a_taken_pad_is_an_emergency)
{
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--again");
	turn_back(true);
	struct id rival = rival_takes(HANEDA_A, SECOND, 10 * MINUTE);
	lands(HANEDA_A);
	ends("landed_elsewhere");
	expect_states("released contingent");

	/* The next flight begins within the emergency's window. */
	GRANTED(cancel(BOB, &rival));
	craft.is_failsafe = false;
	upload(KANSAI_B);
	reads("CLEARED take-off haneda/A");
	assert_true(now < T0 + 5 * MINUTE);
}

TEST(unused_flights_are_given_back_after_an_outage)
{
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_B);
	start_wallet("");
	turn_back(false);
	reads("CLEARED to land haneda/A");
	RUN_UNTIL(craft.height_m < 1);
	world.is_frozen = true;
	RUN_UNTIL(!craft.is_armed);
	expect_states("released occupied confirmed confirmed");

	world.are_nodes_down = true;
	world.is_frozen = false;
	reads("unused flights are still booked");
	run_for(MINUTE);
	world.are_nodes_down = false;
	ends("landed_elsewhere");
	expect_states("released occupied cancelled cancelled");
}

TEST(a_low_battery_holds_before_an_occupied_pad_and_keeps_its_diversion)
{
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--divert=45s");
	takes_off(HANEDA_A);
	GRANTED(landed(TOWER, "kansai", "A", NULL, "JA2"));
	reads("holding: not cleared to land");

	run_for(20 * SECOND);
	craft.flown_s = craft.endurance_s * 82 / 100;
	reads("battery low, NOT cleared: take over");
	reads("EMERGENCY: kansai/A occupied");
	reads("DIVERT: fly to kansai/B");

	/* A second emergency would move the landing back. */
	run_for(MINUTE);
	assert_true(view_equal(seen_now(booking(1)).pad, view_text("B")));
	assert_int_equal(craft.mode, CRAFT_HOLD);

	craft.target = spots[KANSAI_B];
	craft_set_mode(&craft, CRAFT_GUIDED);
	lands(KANSAI_B);
}

/* ---- restarts of the wallet ---- */

TEST(a_restart_in_the_air_books_nothing_twice)
{
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_A);
	start_wallet("");
	takes_off(HANEDA_A);
	start_wallet("");
	lands(KANSAI_A);
	takes_off(KANSAI_A);
	lands(HANEDA_A);
	ends("arrived");
	expect_states("released released released occupied");
}

TEST(a_mission_that_was_changed_without_the_wallet_replaces_its_own_flights)
{
	port_charges("kansai", "10 * length", 0);
	prepare_mission(HANEDA_A, KANSAI_B);
	start_wallet("--depart=+20m --max-price=1000");
	reads("landing slot kansai/B");

	kill_wallet();
	upload(KANSAI_A);
	start_wallet("--max-price=1000");
	reads("CLEARED take-off");
	expect_states("cancelled cancelled cleared confirmed");
}

TEST(a_mission_that_was_shortened_without_the_wallet_gives_its_return_back)
{
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_A);
	start_wallet("");
	takes_off(HANEDA_A);

	kill_wallet();
	upload(KANSAI_A);
	craft_set_item(&craft, 2);
	start_wallet("");
	lands(KANSAI_A);
	ends("arrived");
	expect_states("released occupied cancelled cancelled");
}

/* Restart the wallet in a cleared descent. The aircraft stays as it has touched
 * down, and the wallet has yet to read its mission. */
static void restart_before_touchdown(void)
{
	reads("CLEARED to land kansai/A");
	RUN_UNTIL(craft.height_m < 5);
	world.hides_mission = true;
	start_wallet("");
	RUN_UNTIL(craft.landed == ON_GROUND);
	if (craft.mode == CRAFT_AUTO)
		craft_set_item(&craft, craft.item + 1);
	world.is_still = true;
	run_for(5 * SECOND);
}

TEST(a_restart_just_before_a_stop_keeps_the_return)
{
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_A);
	start_wallet("");
	takes_off(HANEDA_A);
	restart_before_touchdown();

	world.hides_mission = false;
	reads("CLEARED take-off kansai/A");
	expect_states("released occupied cleared confirmed");
}

/* An autopilot can be set to go on with its mission in a failsafe. */
TEST(a_restart_keeps_the_return_of_a_mission_that_goes_on_in_a_failsafe)
{
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_A);
	start_wallet("");
	takes_off(HANEDA_A);
	restart_before_touchdown();

	craft.is_failsafe = true;
	world.hides_mission = false;
	reads("CLEARED take-off kansai/A");
	expect_states("released occupied cleared confirmed");
}

/* A failsafe brings the aircraft back to its stop, with a later item than that
 * of the stop. */
static void return_to_stop_in_failsafe(void)
{
	prepare_mission(FIELD, KANSAI_A, HANEDA_A);
	launch();
	craft_set_item(&craft, 4);
	craft.home = spots[KANSAI_A];
	craft_fail(&craft, CRAFT_RETURN);
	start_wallet("");
}

TEST(a_restart_just_before_the_end_of_a_failsafe_books_nothing)
{
	return_to_stop_in_failsafe();
	restart_before_touchdown();

	world.hides_mission = false;
	ends("landed_elsewhere");
	expect_states("occupied");
}

TEST(a_restart_books_nothing_if_the_failsafe_ends_with_the_disarming)
{
	return_to_stop_in_failsafe();
	restart_before_touchdown();

	disarm_as_px4();
	world.hides_mission = false;
	ends("landed_elsewhere");
	expect_states("occupied");
}

/* ---- the file of bookings ---- */

static void block_file(void)
{
	char path[PATH_SIZE];

	path_of(path, top, "alice.key." AIRCRAFT ".booked");
	assert_int_equal(mkdir(path, 0700), 0);
}

TEST(without_its_file_the_wallet_books_no_mission)
{
	block_file();
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("");
	ends("not_reserved");
	expect_states("");
}

TEST(without_its_file_the_wallet_still_books_a_landing_in_the_air)
{
	block_file();
	prepare_mission(FIELD, KANSAI_A);
	launch();
	start_wallet("");
	lands(KANSAI_A);
}

TEST(a_booking_without_an_answer_is_given_back_after_a_crash)
{
	world.loses_receipts = true;
	prepare_mission(HANEDA_A, KANSAI_B);
	start_wallet("--depart=+20m");
	reads("not booked");
	kill_wallet();
	expect_states("confirmed confirmed");

	world.loses_receipts = false;
	upload(KANSAI_A);
	start_wallet("");
	reads("CLEARED take-off");
	expect_states("cancelled cancelled cleared confirmed");
}

/* The file has room for few ids, and an armed aircraft tries again and again.
 */
TEST(refused_bookings_push_no_flight_out_of_the_file)
{
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--depart=+20m");
	reads("landing slot kansai/A");

	port_charges("haneda", "500", 0);
	upload(KANSAI_A, HANEDA_A);
	craft_arm(&craft);
	start_wallet("--max-price=100");
	reads("not booked, price");
	run_for(PILOT_BOOKINGS_MAX * 20 * SECOND);

	upload(KANSAI_B);
	start_wallet("--max-price=1000");
	reads("landing slot kansai/B");
	expect_states("cancelled cancelled confirmed confirmed");
}

TEST(a_paid_change_pushes_no_flight_out_of_the_file)
{
	port_charges("kansai", "10 * length", 0);
	struct id rival = rival_takes(KANSAI_A, SECOND, 5 * MINUTE);
	prepare_mission(FIELD, KANSAI_A, HANEDA_A);
	start_wallet("--max-price=1000");
	reads("NOT cleared: kansai/A slot at");
	uint64_t booked = bill();

	launch();
	GRANTED(cancel(BOB, &rival));
	RUN_UNTIL(bill() > booked);

	kill_wallet();
	upload(KANSAI_A);
	craft_set_item(&craft, 2);
	start_wallet("--max-price=1000");
	lands(KANSAI_A);
	expect_states("occupied cancelled cancelled");
}

/* ---- prices ---- */

TEST(a_stop_keeps_the_price_limit_and_its_currency_across_restarts)
{
	port_charges("haneda", "10 * length", 0);
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_A);
	start_wallet("--max-price=80");
	reads("--max-price too low");
	takes_off(HANEDA_A);
	lands(KANSAI_A);
	world.is_still = true;
	reads("NOT cleared: kansai/A slot at");
	expect_bill(1, 80);

	start_wallet("--max-price=900USD");
	reads("NOT cleared: kansai/A slot at");
	run_for(10 * SECOND);
	expect_bill(1, 80);

	start_wallet("--max-price=200");
	reads("CLEARED take-off kansai/A");
	expect_bill(81, 200);
}

TEST(a_battery_change_extends_the_last_landing_once)
{
	prepare_mission(HANEDA_A, KANSAI_B);
	start_wallet("--again");
	takes_off(HANEDA_A);
	lands(KANSAI_B);
	time_ms booked_end = (time_ms)seen_now(booking(1)).end;

	run_for(booked_end + 16 * MINUTE - SECOND - now);
	assert_int_equal(seen_now(booking(1)).end, booked_end + 16 * MINUTE);
	assert_int_equal(times_shown("kansai/B is booked until"), 2);
}

TEST(a_battery_change_gets_the_rest_of_the_price_limit)
{
	port_charges("kansai", "10 * length", 0);
	prepare_mission(FIELD, KANSAI_B);
	launch();
	start_wallet("--again --for=30s --max-price=85");
	lands(KANSAI_B);
	expect_bill(1, 45);

	reads("kansai/B is booked until");
	reads("kansai/B is booked until");
	expect_bill(46, 85);
}

TEST(a_drifting_position_books_nothing_twice)
{
	port_charges("kansai", "500", HOUR);
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--max-price=1200 --depart=+20m");
	reads("landing slot");

	craft.place.north -= 8;
	reads("is beside haneda/A");
	run_for(MINUTE);
	expect_states("confirmed confirmed");
}

TEST(a_cancellation_fee_counts_towards_the_price_limit)
{
	port_charges("kansai", "500", HOUR);
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--max-price=900 --depart=+20m");
	reads("landing slot");

	carry_to(HANEDA_B);
	ends("not_reserved");
	expect_bill(500, 500);
}

TEST(free_moves_leave_the_price_limit_alone)
{
	port_charges("kansai", "500", 0);
	port_charges("haneda", "10 * length", 0);
	prepare_mission(HANEDA_A, KANSAI_A, HANEDA_A);
	start_wallet("--again --max-price=1400");
	takes_off(HANEDA_A);
	GRANTED(go_around(ALICE, booking(1), "kansai", "A", now + 15 * SECOND,
		now + 5 * MINUTE));
	reads("went around");

	GRANTED(request_movement(ALICE, booking(1), MOVEMENT_ARRIVAL));
	lands(KANSAI_A);
	time_ms landed_at = now;
	reads("CLEARED take-off kansai/A");
	assert_true(now < landed_at + world.stop_s * SECOND);
}

TEST(a_return_is_paid_and_the_next_mission_has_the_whole_limit)
{
	port_charges("haneda", "300", 0);
	port_charges("kansai", "200", HOUR);
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--again --max-price=800");
	turn_back(false);
	lands(HANEDA_A);
	reads("waiting for the next mission");
	expect_bill(300 + 200 + 300, 300 + 200 + 300);

	upload(KANSAI_B);
	start_wallet("--max-price=500");
	reads("CLEARED take-off");
}

TEST(a_moved_landing_counts_with_its_old_window)
{
	port_charges("kansai", "100 * length", HOUR);
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--again --max-price=1100");
	takes_off(HANEDA_A);
	upload(KANSAI_B);
	craft_set_item(&craft, 2);
	reads("landing moved to kansai/B");
	lands(KANSAI_B);
	uint64_t before = bill();

	reads("kansai/B is booked until");
	reads("kansai/B is booked until");
	expect_bill(before + 1, 1100);
}

TEST(a_script_without_a_limit_books_no_price)
{
	port_charges("kansai", "500", 0);
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("");
	ends("not_reserved");
	expect_states("");
}

static void kansai_charges_in_dollars(const char *formula)
{
	struct op_set_price op = {.port = view_text("kansai"),
		.name = view_text("base"),
		.formula = view_text(formula),
		.currency = view_text("USD")};

	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_set_price, &op);
	GRANTED(submit_op());
}

TEST(a_limit_without_a_currency_signs_no_dollars)
{
	kansai_charges_in_dollars("500");
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--max-price=600");
	ends("not_reserved");
	expect_states("");

	start_wallet("--max-price=600USD");
	reads("landing slot kansai/A");
}

TEST(a_limit_in_another_currency_does_not_forbid_the_signed_price)
{
	lose_signed_landing("--max-price=9000USD", "500 + 10 * length");
	lands(KANSAI_A);
}

TEST(a_low_hourly_limit_does_not_forbid_the_signed_rate)
{
	lose_signed_landing(
		"--max-price=9000 --max-hourly=1", "500 + 10 * length");
	lands(KANSAI_A);
}

TEST(a_signed_price_in_another_currency_does_not_replace_the_limit)
{
	lose_signed_landing("--max-price=9000USD", "500 + 10 * length");
	kansai_charges_in_dollars("50");
	lands(KANSAI_A);
}

TEST(a_price_that_the_crew_has_accepted_is_no_limit_in_another_currency)
{
	port_charges("kansai", "500", 0);
	world.keyboard = "y\n";
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--depart=+20m");
	reads("landing slot kansai/A");

	kansai_charges_in_dollars("500");
	upload(KANSAI_B);
	craft_arm(&craft);
	reads("not booked, price");
}

TEST(a_script_without_a_limit_returns_to_a_pad_with_a_price)
{
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("");
	reads("landing slot");
	port_charges("haneda", "500000", 0);
	turn_back(false);
	lands(HANEDA_A);
	expect_bill(0, 0);
}

TEST(a_price_that_the_crew_declines_ends_the_wallet)
{
	port_charges("kansai", "500", 0);
	world.keyboard = "n\n";
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--again");
	ends("not_reserved");
	assert_false(wallet_runs());
	expect_states("");
}

TEST(an_armed_aircraft_is_booked_again_for_at_most_the_accepted_price)
{
	port_charges("kansai", "500", 0);
	world.keyboard = "y\n";
	prepare_mission(HANEDA_A, KANSAI_A);
	start_wallet("--depart=+20m");
	reads("landing slot kansai/A");

	upload(KANSAI_B);
	craft_arm(&craft);
	reads("landing slot kansai/B");

	port_charges("kansai", "501", 0);
	upload(KANSAI_A);
	reads("not booked, price");
	assert_int_equal(world.questions, 1);
}

/* ---- the calls that fly/booking.c and quote.c make by themselves ---- */

__typeof__(perch_now) __wrap_perch_now;
__typeof__(perch_self) __wrap_perch_self;
__typeof__(perch_await_evaluators) __wrap_perch_await_evaluators;
__typeof__(call_wait_with) __wrap_call_wait_with;
__typeof__(wallet_send) __wrap_wallet_send;
__typeof__(isatty) __wrap_isatty;
__typeof__(tcflush) __wrap_tcflush;

int64_t __wrap_perch_now(void)
{
	return now;
}

struct perch_key __wrap_perch_self(const struct perch *client)
{
	return world.key;
}

/* So each quote comes from a transaction that the contract refuses. */
bool __wrap_perch_await_evaluators(struct perch *client)
{
	return false;
}

/* The wallet of these tests has no client. */
void __wrap_call_wait_with(struct perch *client,
	bool (*next)(
		void *context, struct perch_event *event, int64_t timeout_ms),
	void *context)
{
}

struct result __wrap_wallet_send(struct wallet *wallet, struct perch_tx *tx)
{
	const struct perch_tx_status *status = execute(tx, &world.key, false);

	if (!world.loses_receipts)
		return wallet_result_of(wallet, status);
	return (struct result){.exit_code = EXIT_UNKNOWN,
		.reason = "timeout",
		.valid_until = now + MINUTE};
}

int __wrap_isatty(int fd)
{
	return world.keyboard != NULL;
}

/* Each question begins with this call. Type the answer. */
int __wrap_tcflush(int fd, int queue)
{
	size_t size = strlen(world.keyboard);
	int ends[2];

	world.questions++;
	assert_int_equal(pipe(ends), 0);
	assert_int_equal(write(ends[1], world.keyboard, size), size);
	assert_int_equal(dup2(ends[0], fd), fd);
	close(ends[0]);
	close(ends[1]);
	return 0;
}
