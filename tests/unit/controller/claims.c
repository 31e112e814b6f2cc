/* tests/unit/controller/claims.c -- which pads two MAVLink aircraft keep from
 * each other: side by side, switched off, in a failsafe, and across a restart.
 */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <perch/client.h>
#include <stdio.h>

#include "controller/drivers/mavlink/memory.h"
#include "unit/fixtures/directory.h"
#include "store/directory.h"

enum { SECOND = 1000, STEP_MS = 500, A = 0, B = 1, GUEST = -1 };
/* Places are metres north of pad A. */
enum { BESIDE = 4, APART = 30, FAR = 3000, NO_FIX = -1000 };

static struct craft {
	const char *serial;
	int home, north;
	bool is_on, is_unlisted;
	enum landed landed;
	struct vehicle *vehicle;
} crafts[2], *const one = &crafts[0], *const two = &crafts[1];

static struct fleet fleet;
static char folder[PATH_SIZE];
static struct directory data;
static bool was_replaced;
static unsigned unusable; /* by the ledger, at the next start */
static const struct driver_setup setup = {
	.pad_count = 2, .pads = {"A", "B"}, .data = &data};

static void set_up(void)
{
	char why[200];

	directory_make(folder);
	assert_int_equal(directory_lock(&data, folder, "pads", why), ERR_OK);
	was_replaced = false;
	unusable = 0;
	*one = (struct craft){"JA01", GUEST};
	*two = (struct craft){"JA02", GUEST};
}

static void tear_down(void)
{
	directory_unlock(&data);
	directory_remove(folder);
}

AROUND_EACH(set_up, tear_down);

static struct position position_at(int north)
{
	if (north == NO_FIX)
		return (struct position){0};
	return (struct position){350000000 + 90 * north, 1390000000};
}

static void step(void)
{
	fleet.now += STEP_MS;
	for (struct craft *craft = one; craft <= two; craft++) {
		struct position at = position_at(craft->north);

		if (!craft->is_on)
			continue;
		fleet_received(&fleet, craft->vehicle);
		fleet_landed(&fleet, craft->vehicle, (uint8_t)craft->landed);
		fleet_position(
			&fleet, craft->vehicle, at.latitude, at.longitude);
	}
	fleet_expect(&fleet);
	memory_save_claims(&fleet, &setup);
}

static void settle(void)
{
	for (time_ms i = 0; i < 6 * SECOND; i += STEP_MS)
		step();
}

/* Start the controller, with pad B at this place. */
static void start(int north)
{
	time_ms now = fleet.now + 60 * SECOND;

	fleet = (struct fleet){.now = now,
		.opened_at = now,
		.radius = 5,
		.pad_count = 2,
		.was_replaced = was_replaced,
		.unusable = unusable};
	fleet.pads[A].position = position_at(0);
	fleet.pads[B].position = position_at(north);
	fleet.pads[A].has_position = fleet.pads[B].has_position =
		north != NO_FIX;

	memory_load_claims(&fleet, &setup);
	for (struct craft *craft = one; craft <= two; craft++) {
		if (!craft->is_unlisted)
			craft->vehicle = memory_add(
				&fleet, &setup, craft->serial, craft->home);
	}
	settle();
}

static void be(struct craft *craft, enum landed landed, int north)
{
	craft->is_on = true;
	craft->landed = landed;
	craft->north = north;
	settle();
}

static void switch_off(struct craft *craft)
{
	craft->is_on = false;
	settle();
}

static void vacate(size_t pad)
{
	fleet_vacated(&fleet, pad, fleet.now);
	settle();
}

static void clear_to_land(const struct craft *craft, size_t pad)
{
	fleet.pads[pad].is_cleared = true;
	fleet.pads[pad].movement.is_arrival = true;
	fleet.pads[pad].movement.until = INT64_MAX;
	snprintf(fleet.pads[pad].movement.aircraft, DRIVER_NAME_SIZE, "%s",
		craft->serial);
}

/* Make this the only reservation. It is JA01's. */
static void book(struct perch_reservation r)
{
	snprintf(r.aircraft, sizeof(r.aircraft), "JA01");
	r.end = INT64_MAX;
	fleet_timetable(&fleet, &setup, &r, 1);
	settle();
}

static const struct pad_state *state_of(size_t pad)
{
	static struct pad_state state;

	fleet_pad_state(&fleet, pad, &state);
	return &state;
}

/* Return "empty", the aircraft on the pad, or why the pad is unknown. */
static const char *describe(size_t pad)
{
	const struct pad_state *state = state_of(pad);

	if (state->is == PAD_UNKNOWN)
		return state->refusal;
	assert_string_equal(state->refusal, "");
	assert_in_range(state->measured, fleet.now - SECOND, fleet.now);
	return state->is == PAD_EMPTY ? "empty" : state->aircraft;
}

#define assert_pads(a, b)                                                      \
	do {                                                                   \
		assert_string_equal(describe(A), a);                           \
		assert_string_equal(describe(B), b);                           \
	} while (0)

static const char unheard[] = "not heard, may be here: JA01";
static const char too_close[] = "too close to this pad: JA01";
static const char off[] = "position off; if gone, report vacated: JA01";
static const char no_position[] = "no usable position of JA01";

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
	start(APART);
	assert_pads("empty", "empty");
	assert_true(state_of(A)->is_vouched);
	assert_false(state_of(B)->is_vouched);
}

TEST(lost_with_a_clearance)
{
	start(APART);
	be(one, IN_AIR, FAR);
	clear_to_land(one, B);
	switch_off(one);
	fleet.pads[B].is_cleared = false;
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
	book((struct perch_reservation){.pad = "B", .flags = PERCH_AIRBORNE});
	assert_pads(unheard, "empty");

	be(one, ON_GROUND, FAR); /* JA01 is down in a field */
	switch_off(one);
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
	assert_pads("empty", unheard);
	fleet_timetable(&fleet, &setup, NULL, 0);
	vacate(B);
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

/* ---- positions that are off (rule 11) ---- */

enum { ERROR = -15 }; /* south of A, and so far from B */

static void stand_on_a(void)
{
	start(APART);
	be(one, ON_GROUND, 0);
}

TEST(no_position_takes_an_aircraft_off_its_pad)
{
	stand_on_a();
	for (int north = 0; north > ERROR; north--)
		be(one, ON_GROUND, north);
	assert_pads(off, "empty");
	assert_true(state_of(A)->is_position_off);
	be(one, ON_GROUND, FAR);
	assert_pads(off, "empty");

	switch_off(one); /* a new battery */
	assert_pads(unheard, "empty");
	be(one, UNDEFINED, NO_FIX);
	be(one, ON_GROUND, NO_FIX);
	assert_pads(off, "empty");
	be(one, ON_GROUND, FAR);
	start(APART);
	assert_pads(off, "empty");

	be(one, ON_GROUND, 0);
	assert_pads("JA01", "empty");
	assert_false(state_of(A)->by_air);
}

TEST(a_jump_onto_another_pad_frees_nothing)
{
	stand_on_a();
	be(one, ON_GROUND, APART);
	assert_pads(off, too_close);
	start(APART);
	assert_pads(off, too_close);
	be(one, ON_GROUND, 0);
	assert_pads("JA01", "empty");

	be(one, ON_GROUND, APART); /* now people have carried it */
	vacate(B);
	assert_pads(off, too_close);
	vacate(A);
	assert_pads("empty", "JA01");
	assert_false(state_of(A)->by_air || state_of(B)->by_air);
}

TEST(a_lift_off_with_a_wrong_position_is_the_pads_take_off)
{
	for (int north = ERROR; north <= APART; north += APART - ERROR) {
		stand_on_a();
		be(one, ON_GROUND, north);
		be(one, IN_AIR, north);
		assert_true(driver_has_departed(state_of(A), "JA01"));
		assert_string_equal(state_of(A)->overhead, "JA01");
		assert_false(driver_has_departed(state_of(B), "JA01"));

		be(one, IN_AIR, FAR);
		assert_string_equal(state_of(A)->overhead, "");
		be(one, ON_GROUND, FAR);
		start(APART);
		assert_pads("empty", "empty");
	}
}

TEST(the_staff_free_a_pad_that_the_position_has_left_before)
{
	stand_on_a();
	time_ms before = fleet.now;
	vacate(A);
	assert_pads("JA01", "empty");
	be(one, ON_GROUND, ERROR);
	fleet_vacated(&fleet, A, before);
	assert_pads(off, "empty");

	vacate(A);
	assert_pads("empty", "empty");
	assert_false(state_of(A)->by_air);
	start(APART);
	assert_pads("empty", "empty");
}

TEST(a_clock_that_was_set_back_delays_no_report)
{
	stand_on_a();
	fleet.now += 3600 * SECOND;
	settle();
	be(one, ON_GROUND, ERROR);
	fleet.now -= 3600 * SECOND;
	settle();
	fleet_vacated(&fleet, A, fleet.now);
	assert_pads("empty", "empty");
}

/* The pads are too near for a flight to show by its distance. */
TEST(a_hop_in_a_gap_may_end_on_either_pad)
{
	stand_on_a();
	switch_off(one);
	book((struct perch_reservation){.pad = "B", .flags = PERCH_AIRBORNE});
	be(one, ON_GROUND, APART);
	assert_pads(off, "JA01");
	be(one, ON_GROUND, APART - ERROR);
	assert_pads(off, off);
}

TEST(an_aircraft_that_is_switched_on_beside_a_pad_blocks_nothing)
{
	start(APART);
	be(one, ON_GROUND, ERROR);
	book((struct perch_reservation){.pad = "A", .asked = 1});
	assert_pads("empty", "empty");

	book((struct perch_reservation){.pad = "A"});
	one->north = 0; /* one stray position */
	step();
	be(one, ON_GROUND, ERROR);
	assert_pads("empty", "empty");
}

TEST(a_request_to_take_off_says_where_an_aircraft_stands)
{
	const struct perch_reservation request = {
		.pad = "A", .movement = PERCH_DEPARTURE, .asked = 1};

	start(APART);
	be(one, ON_GROUND, ERROR);
	book(request);
	assert_pads(off, "empty");
	vacate(A);
	book(request);
	assert_pads("empty", "empty");
}

TEST(a_hover_with_a_small_error_keeps_the_pad)
{
	stand_on_a();
	be(one, ON_GROUND, -7);
	be(one, IN_AIR, -7);
	assert_string_equal(state_of(A)->overhead, "JA01");
	be(one, ON_GROUND, ERROR);
	assert_pads(off, "empty");
}

TEST(a_position_after_a_gap_is_not_where_the_aircraft_stood)
{
	struct position at = position_at(FAR);

	stand_on_a();
	switch_off(one);
	fleet_position(&fleet, one->vehicle, at.latitude, at.longitude);
	be(one, IN_AIR, FAR);
	assert_string_equal(state_of(A)->overhead, "");
}

TEST(an_aircraft_that_was_carried_to_another_pad_keeps_that_too)
{
	stand_on_a();
	be(one, ON_GROUND, APART);
	be(one, ON_GROUND, FAR);
	vacate(A);
	assert_pads("empty", off);
}

TEST(a_touchdown_beside_a_pad_may_be_on_it)
{
	enum { CLEARED, BOOKED, UNHEARD, JUMPS, UNEXPECTED, TOO_FAR, CASES };

	for (int is = 0; is < CASES; is++) {
		int north = is == TOO_FAR ? -40 : -30;

		one->is_on = false;
		start(APART);
		be(one, is == UNHEARD ? ON_GROUND : IN_AIR, FAR);
		if (is == CLEARED || is == TOO_FAR)
			clear_to_land(one, A);
		if (is == BOOKED || is == UNHEARD)
			book((struct perch_reservation){
				.pad = "A", .flags = PERCH_AIRBORNE});
		if (is == JUMPS)
			be(one, LANDING, 0);
		if (is == UNHEARD)
			switch_off(one);
		else
			be(one, LANDING, north);

		time_ms before = fleet.now - FLEET_SILENT_MS;
		be(one, ON_GROUND, north);
		fleet_vacated(&fleet, A, before);
		assert_pads(is != TOO_FAR ? off : "empty", "empty");
		vacate(A);
		assert_pads("empty", "empty");

		/* The ledger still has JA01 on its way. */
		fleet.pads[A].is_cleared = false;
		switch_off(one);
		assert_pads("empty", "empty");
	}
}

/* No booking is left, as after the operator has ended the flight. */
TEST(an_aircraft_that_was_lost_above_a_pad_may_be_on_it)
{
	for (int restarts = 0; restarts < 2; restarts++) {
		one->home = restarts ? GUEST : A;
		start(APART);
		be(one, IN_AIR, 0);
		switch_off(one);
		if (restarts)
			start(APART);
		be(one, ON_GROUND, NO_FIX);
		be(one, ON_GROUND, ERROR);
		assert_pads(off, "empty");
	}
}

TEST(a_touchdown_on_another_pad_may_be_on_the_cleared_one)
{
	start(APART);
	be(one, IN_AIR, FAR);
	clear_to_land(one, A);
	be(one, LANDING, APART);
	be(one, ON_GROUND, APART);
	assert_pads(off, "JA01");
	assert_true(state_of(B)->by_air);
	vacate(A);
	assert_pads("empty", "JA01");
}

TEST(a_position_between_two_pads_may_be_nearer_to_the_wrong_one)
{
	start(7);
	be(one, ON_GROUND, 3);
	be(one, ON_GROUND, ERROR);
	assert_pads(off, off);
}

TEST(an_aircraft_beside_a_pad_keeps_nobody_on_it)
{
	start(APART);
	be(two, ON_GROUND, 0);
	be(one, IN_AIR, FAR);
	book((struct perch_reservation){.pad = "A", .flags = PERCH_AIRBORNE});
	be(one, ON_GROUND, ERROR);
	assert_pads("JA02", "empty");
	be(two, IN_AIR, FAR);
	assert_pads(off, "empty");
	assert_true(driver_has_departed(state_of(A), "JA02"));
}

TEST(a_new_computer_has_the_ledgers_stay)
{
	const struct perch_reservation stay = {
		.pad = "A", .state = PERCH_OCCUPIED};

	start(APART);
	be(one, ON_GROUND, ERROR);
	book(stay);
	assert_pads(off, "empty");

	/* Its take-off is not on the ledger yet. */
	be(one, IN_AIR, FAR);
	be(one, ON_GROUND, FAR);
	fleet.pads[A].departed[0] = '\0';
	book(stay);
	assert_pads("empty", "empty");
}

/* An aircraft that people have put on its pad has no stay. */
TEST(a_new_computer_keeps_a_pad_unknown_that_the_ledger_has_as_unusable)
{
	*one = (struct craft){"JA01", GUEST, ERROR, true, .landed = ON_GROUND};
	unusable = 1u << A | 1u << B;
	start(APART);
	assert_pads(off, "empty");
	vacate(A);
	assert_pads("empty", "empty");

	fleet.now += FLEET_AWAY_MS;
	be(two, ON_GROUND, ERROR);
	assert_pads("empty", "empty");
}

TEST(a_stored_claim_explains_an_unusable_pad)
{
	stand_on_a();
	switch_off(one);
	be(two, ON_GROUND, ERROR);
	unusable = 1u << A;
	start(APART);
	be(one, IN_AIR, FAR);
	assert_pads("empty", "empty");
}

TEST(another_controller_may_have_seen_the_flight)
{
	stand_on_a();
	one->north = FAR;
	was_replaced = true;
	start(APART);
	assert_pads("empty", "empty");
}

/* The marks of release 1 have only the claim, too. */
TEST(a_claim_to_the_home_pad_outlasts_another_controller)
{
	one->home = A;
	for (int north = ERROR; north <= APART; north += APART - ERROR) {
		stand_on_a();
		one->north = north;
		was_replaced = true;
		start(APART);
		assert_string_equal(describe(A), off);
	}
}

TEST(a_flight_in_a_gap_needs_a_clearance_and_a_distance)
{
	enum {
		FLOWN,
		RESTARTED,
		NEW_DISK,
		UNCLEARED,
		LATE,
		NO_GAP,
		NEAR,
		TOO_FAR,
		WAS_OFF,
		CASES
	};

	for (int is = 0; is < CASES; is++) {
		struct perch_reservation list[] = {
			{.pad = "A",
				.aircraft = "JA01",
				.state = PERCH_OCCUPIED},
			{.pad = "A",
				.aircraft = "JA01",
				.state = PERCH_CONFIRMED,
				.movement = PERCH_DEPARTURE,
				.flags = PERCH_UNREPORTED}};

		tear_down();
		set_up();
		if (is == NEW_DISK)
			start(APART);
		else
			stand_on_a();
		list[1].until = fleet.now + (is == LATE ? SECOND : 60 * SECOND);
		fleet_timetable(&fleet, &setup, list, is == UNCLEARED ? 1 : 2);
		settle();
		if (is == WAS_OFF)
			be(one, ON_GROUND, 200);
		if (is != NO_GAP)
			switch_off(one);
		if (is == RESTARTED)
			start(APART);

		be(one, ON_GROUND,
			is == NEAR      ? -90
			: is == TOO_FAR ? FAR
					: 200);
		assert_pads(is <= NEW_DISK ? "empty" : off, "empty");
	}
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

TEST(a_pad_that_was_only_crossed_is_free_again)
{
	start(APART);
	be(one, LANDING, 0);
	be(one, LANDING, APART);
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
