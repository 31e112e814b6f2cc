/* tests/unit/extras/drivers/mavlink/claims.c -- which pads two MAVLink aircraft
 * keep from each other: side by side, switched off, in a failsafe, and across a
 * restart.
 */
/* test: short sanitized arm64 */
#include "claims_fixture.h"

/* ---- pads side by side ---- */

TEST(the_nearest_pad_counts)
{
	start(BESIDE);
	be(one, ON_GROUND, BESIDE);
	assert_pads(too_close, "JA01");
	be(one, ON_GROUND, 7); /* its position drifts */
	assert_pads(too_close, "JA01");
	be(one, ON_GROUND, 1);
	assert_pads(too_close, "JA01");

	book((struct perch_reservation){
		.pad = "A", .movement = PERCH_DEPARTURE, .asked = 1});
	assert_pads("JA01", too_close);
}

TEST(a_cleared_landing_between_two_pads)
{
	start(BESIDE);
	be(one, IN_AIR, 1);
	assert_pads("empty", "empty");
	clear_to_land(one, B);
	be(one, LANDING, 1);
	assert_pads(too_close, "empty");
	assert_false(fleet_lands_uncleared(&fleet, one->vehicle));
	be(one, ON_GROUND, 1);
	assert_pads(too_close, "JA01");

	be(one, TAKEOFF, 1);
	assert_pads("empty", "empty");
	assert_string_equal(state_of(A)->overhead, "JA01");
}

TEST(a_neighbour_keeps_nobody_on_the_ground)
{
	start(BESIDE);
	be(one, ON_GROUND, 0);
	be(two, ON_GROUND, BESIDE);
	assert_pads("JA01", "JA02");
	switch_off(one);
	start(BESIDE);
	assert_pads(unheard, "JA02");

	be(two, TAKEOFF, BESIDE);
	assert_pads(unheard, unheard);
	assert_true(driver_has_departed(state_of(B), "JA02"));
	be(two, ON_GROUND, BESIDE);
	switch_off(two);
	assert_false(driver_has_departed(state_of(B), "JA02"));
}

TEST(neighbours_whose_positions_are_nearest_to_one_pad)
{
	start(BESIDE);
	be(one, ON_GROUND, 0);
	be(two, ON_GROUND, 1);
	book((struct perch_reservation){
		.pad = "A", .movement = PERCH_DEPARTURE, .asked = 1});
	assert_pads("JA01", "JA02");
}

/* The ledger allows a clearance in each group. */
TEST(close_pads_take_one_landing_at_a_time)
{
	for (int north = BESIDE; north <= APART; north += APART - BESIDE) {
		start(north);
		be(one, IN_AIR, FAR);
		clear_to_land(one, A);
		assert_string_equal(state_of(A)->overhead, "");
		assert_string_equal(
			state_of(B)->overhead, north == BESIDE ? "JA01" : "");
	}
}

TEST(a_position_just_beyond_the_radius)
{
	start(APART);
	be(one, IN_AIR, 7);
	clear_to_land(one, A);
	be(one, LANDING, 7);
	be(one, ON_GROUND, 7);
	assert_pads("JA01", "empty");
	start(APART);
	assert_pads("JA01", "empty");
	be(one, ON_GROUND, 11);
	assert_pads(off, "empty");
}

/* The stay cannot end while the neighbour keeps its pad unknown. */
TEST(an_old_stay_claims_no_pad)
{
	const struct perch_reservation stay = {
		.pad = "A", .state = PERCH_OCCUPIED};

	start(BESIDE);
	be(one, ON_GROUND, 0);
	be(two, ON_GROUND, BESIDE);
	book(stay);
	be(one, IN_AIR, FAR);
	book(stay);
	switch_off(one);
	be(two, IN_AIR, FAR);
	assert_pads("empty", "empty");
}

TEST(two_aircraft_on_one_pad)
{
	start(APART);
	be(one, ON_GROUND, 0);
	be(two, ON_GROUND, 1);
	assert_pads("a second aircraft is here: JA02", "empty");
	be(two, TAKEOFF, 1);
	assert_pads("JA01", "empty");
	assert_false(state_of(A)->by_air); /* JA01 has not landed */

	be(two, ON_GROUND, 1);
	switch_off(one);
	assert_pads(unheard, "empty");
	vacate(A);
	assert_pads("JA02", "empty");
	assert_true(state_of(A)->by_air);
}

/* ---- aircraft that are not heard ---- */

TEST(its_own_pad_counts_until_it_is_seen_elsewhere)
{
	one->home = B;
	start(APART);
	start(APART);
	assert_pads("empty", unheard);
	assert_true(state_of(B)->is_silent);

	be(one, ON_GROUND, FAR);
	switch_off(one);
	assert_pads("empty", "empty");
	start(APART);
	assert_pads("empty", "empty");
	be(one, ON_GROUND, NO_FIX); /* a new battery at the other port */
	assert_pads("empty", "empty");
}

TEST(a_new_battery_on_the_pad)
{
	start(APART);
	be(one, ON_GROUND, APART);
	switch_off(one);
	assert_pads("empty", unheard);
	be(one, ON_GROUND, NO_FIX);
	assert_pads("empty", "JA01");
	start(APART);
	assert_pads("empty", no_position);
	be(one, ON_GROUND, APART);
	assert_pads("empty", "JA01");
}

TEST(a_new_battery_after_a_landing_out_of_range)
{
	start(APART);
	be(one, ON_GROUND, 0);
	be(one, IN_AIR, FAR);
	switch_off(one);
	assert_pads("empty", "empty");
	be(one, UNDEFINED, NO_FIX);
	assert_pads("empty", "empty");
	be(one, ON_GROUND, NO_FIX);
	assert_pads("empty", "empty");
}

TEST(lost_above_the_pad)
{
	start(APART);
	be(one, IN_AIR, 0);
	switch_off(one);
	start(APART);
	assert_pads(unheard, "empty");
	vacate(A);
	assert_true(state_of(A)->is_vouched);
	assert_false(state_of(B)->is_vouched);
	start(APART);
	assert_pads("empty", "empty");
}

TEST(lost_with_a_clearance)
{
	start(APART);
	be(one, IN_AIR, FAR);
	clear_to_land(one, B);
	switch_off(one);
	record.pads[B].lock_count = 1;
	*record.pads[B].lock = (struct perch_lock){.aircraft = "JA01",
		.movement = PERCH_ARRIVAL,
		.withdrawn = fleet.now};
	start(APART);
	assert_pads("empty", unheard);
	be(one, IN_AIR, FAR);
	switch_off(one);
	assert_pads("empty", "empty");
}

TEST(lost_on_its_way)
{
	start(APART);
	be(one, IN_AIR, FAR);
	switch_off(one);
	book((struct perch_reservation){.pad = "B", .asked = 1});
	book((struct perch_reservation){.pad = "A",
		.flags = PERCH_AIRBORNE,
		.start = fleet.now + 60 * SECOND});
	assert_pads("empty", "empty");
	book((struct perch_reservation){.pad = "A", .flags = PERCH_AIRBORNE});
	assert_pads(unheard, "empty");

	be(one, ON_GROUND, FAR); /* JA01 is down in a field */
	assert_pads("empty", "empty");
}

TEST(lost_before_its_take_off)
{
	start(APART);
	be(one, ON_GROUND, FAR);
	switch_off(one);
	book((struct perch_reservation){.pad = "B", .flags = PERCH_AIRBORNE});
	assert_pads("empty", unheard);
}

TEST(lost_between_two_pads)
{
	start(APART);
	be(one, TAKEOFF, 0);
	switch_off(one);
	book((struct perch_reservation){.pad = "B", .flags = PERCH_AIRBORNE});
	assert_pads(unheard, unheard);
}

/* PX4 sends no position at all when it has none. */
TEST(the_last_position_is_from_the_air)
{
	start(FAR);
	be(one, IN_AIR, 20);
	one->is_on = false;
	for (int i = 0; i < 30; i++) {
		step();
		fleet_landed(&fleet, one->vehicle, ON_GROUND);
	}
	assert_pads(no_position, "empty");
}

TEST(the_ledger_replaces_a_lost_folder)
{
	start(APART);
	book((struct perch_reservation){.pad = "B", .state = PERCH_OVERSTAY});
	assert_pads("empty", unheard);
	be(one, ON_GROUND, NO_FIX);
	assert_pads("empty", "JA01");
}

TEST(the_ledger_has_an_unlisted_aircraft_on_a_pad)
{
	one->is_unlisted = true;
	start(APART);
	book((struct perch_reservation){.pad = "A", .flags = PERCH_AIRBORNE});
	book((struct perch_reservation){.pad = "B", .state = PERCH_OCCUPIED});
	assert_pads(unlisted, unlisted);
	vacate(A);
	book((struct perch_reservation){0});
	assert_pads("empty", "empty");
}

TEST(a_claim_outlasts_the_list)
{
	start(APART);
	be(one, ON_GROUND, APART);
	fleet_remove(one->vehicle);
	switch_off(one);
	assert_ptr_not_equal(
		memory_add(&fleet, &setup, "JA03", GUEST), one->vehicle);

	one->is_unlisted = true;
	start(APART);
	assert_pads("empty", unheard);
	assert_null(fleet_find(&fleet, "JA01"));
	vacate(B);
	assert_pads("empty", "empty");
	assert_ptr_equal(
		memory_add(&fleet, &setup, "JA03", GUEST), &fleet.vehicles[0]);
}

TEST(a_restart_without_positions_puts_no_aircraft_home)
{
	one->home = A;
	start(NO_FIX);
	be(one, IN_AIR, NO_FIX);
	clear_to_land(one, B);
	be(one, ON_GROUND, NO_FIX);
	start(NO_FIX);
	assert_pads(no_position, no_position);
	book((struct perch_reservation){.pad = "B", .state = PERCH_OCCUPIED});
	assert_pads("empty", "JA01");
}

/* ---- failsafes ---- */

TEST(a_failsafe_takes_the_pad_from_a_cleared_aircraft)
{
	start(APART);
	be(two, IN_AIR, FAR);
	clear_to_land(two, A);
	one->vehicle->is_in_failsafe = true;
	be(one, IN_AIR, FAR);
	assert_pads("empty", "empty");
	be(one, IN_AIR, 0);
	book((struct perch_reservation){.pad = "A", .flags = PERCH_AIRBORNE});
	assert_pads("failsafe, must land: JA01", "empty");

	fleet.pads[A].is_cleared = false; /* now JA01 can be cleared */
	assert_pads("empty", "empty");
	assert_string_equal(state_of(A)->overhead, "JA01");
}

TEST(a_failsafe_hides_no_landing_that_the_ledger_lacks)
{
	start(APART);
	be(two, IN_AIR, FAR);
	one->vehicle->is_in_failsafe = true;
	be(one, LANDING, 0);
	be(two, ON_GROUND, 0);
	assert_pads("JA02", "empty");
	assert_string_equal(state_of(A)->overhead, "JA01");

	set_standing(A, "JA02");
	read_ledger();
	assert_pads("failsafe, must land: JA01", "empty");
}

TEST(a_pad_that_was_only_crossed_is_free_again)
{
	start(2 * APART); /* farther than a GNSS error */
	be(one, LANDING, 0);
	be(one, LANDING, 2 * APART);
	assert_pads("empty", "landing without a clearance: JA01");

	one->vehicle->is_in_failsafe = true;
	be(one, IN_AIR, 0);
	assert_pads("failsafe, must land: JA01", "empty");
	assert_string_equal(state_of(B)->overhead, "");
}

/* A return begins with a climb, which is no go-around. */
TEST(a_failsafe_keeps_its_clearance)
{
	start(APART);
	clear_to_land(one, A);
	be(one, LANDING, 0);
	one->vehicle->is_in_failsafe = true;
	be(one, IN_AIR, 0);
	assert_pads("empty", "empty");
	assert_int_equal(state_of(A)->broken_off, 0);
}
