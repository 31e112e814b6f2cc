/* tests/unit/controller/claims_unheard.c -- the claims that a MAVLink aircraft
 * gains while it is not heard. */
/* test: short sanitized arm64 */
#include "claims_fixture.h"

enum { UNSEEN = 0, ERROR = 7, BEYOND = 40, PADS = 5 };

static void be_due(const char *pad)
{
	struct perch_reservation landing = {.flags = PERCH_AIRBORNE};

	snprintf(landing.pad, sizeof(landing.pad), "%s", pad);
	book(landing);
}

static void end_flight(void)
{
	fleet_timetable(&fleet, &setup, NULL, 0);
	settle();
}

static void lose_at(enum landed landed, int north)
{
	be(one, landed, north);
	switch_off(one);
}

TEST(a_diversion_claims_its_pad)
{
	start(APART);
	be_due("A");
	be_due("B");
	end_flight();
	start(APART);
	assert_pads(unheard, unheard);
	be(one, IN_AIR, FAR);
	assert_pads("empty", "empty");
}

TEST(a_silent_aircraft_in_a_field_may_fly_on)
{
	start(APART);
	be(one, IN_AIR, FAR);
	be_due("A");
	be(one, ON_GROUND, FAR);
	assert_pads("empty", "empty");

	switch_off(one);
	assert_pads(unheard, "empty");
	be(one, ON_GROUND, FAR);
	assert_pads("empty", "empty");

	switch_off(one);
	end_flight();
	be(one, ON_GROUND, 2 * ERROR);
	assert_pads(off, "empty");
}

TEST(an_early_clearance_claims_its_pad_without_an_order)
{
	start(APART);
	book((struct perch_reservation){.pad = "B",
		.state = PERCH_CLEARED,
		.start = fleet.now + 60 * SECOND});
	end_flight();
	assert_pads("empty", unheard);
}

TEST(only_a_position_beyond_the_error_ends_the_claim)
{
	for (int north = ERROR; north <= BEYOND; north += BEYOND - ERROR) {
		start(FAR);
		be(one, IN_AIR, 2 * FAR);
		lose_at(ON_GROUND, 2 * FAR);
		end_flight();
		be_due("A");
		end_flight();
		be(one, ON_GROUND, north);
		assert_pads(north == ERROR ? "JA01" : "empty", "empty");
		be(one, IN_AIR, FAR);
	}
}

TEST(the_end_of_a_request_to_take_off_ends_no_claim)
{
	start(FAR);
	lose_at(ON_GROUND, 2 * FAR);
	book((struct perch_reservation){
		.pad = "A", .movement = PERCH_DEPARTURE, .asked = 1});
	end_flight();
	be(one, ON_GROUND, 2 * ERROR);
	assert_pads(off, "empty");
}

TEST(a_report_without_a_position_ends_no_claim)
{
	for (int restarts = 0; restarts <= 1; restarts++) {
		one->home = A;
		start(APART);
		lose_at(ON_GROUND, 0);
		time_ms before = fleet.now;
		be_due("B");
		end_flight();
		if (restarts) {
			start(APART);
			book((struct perch_reservation){
				.pad = "A", .state = PERCH_OCCUPIED});
		}

		be(one, ON_GROUND, NO_FIX);
		fleet_vacated(&fleet, B, before, restarts);
		assert_pads("JA01", no_position);
		vacate(B);
		assert_pads("JA01", "empty");
	}
}

TEST(a_clearance_does_not_show_where_an_aircraft_has_landed)
{
	start(APART);
	lose_at(IN_AIR, FAR);
	be_due("A");
	clear_to_land(one, B);
	settle();
	be(one, ON_GROUND, NO_FIX);
	assert_pads(no_position, "JA01");
}

TEST(no_position_shows_that_a_pad_without_one_is_empty)
{
	start(APART);
	fleet_move_pad(&fleet, B, position_at(NO_FIX));
	lose_at(IN_AIR, FAR);
	be_due("B");
	end_flight();
	be(one, ON_GROUND, 2 * APART);
	assert_pads("empty", no_position);
	vacate(B);
	assert_pads("empty", "empty");
}

TEST(another_controller_may_have_seen_the_landing_elsewhere)
{
	start(APART);
	be_due("A");

	was_replaced = true;
	start(APART);
	book((struct perch_reservation){
		.pad = "B", .start = fleet.now, .state = PERCH_OCCUPIED});
	assert_pads(unheard, unheard);
	be(one, ON_GROUND, APART);
	assert_pads("empty", "JA01");
}

TEST(a_quadplane_that_reports_in_air_on_its_pad_keeps_the_claim)
{
	for (int climbs = 0; climbs <= 1; climbs++) {
		start(APART);
		one->vehicle->is_vtol = true;
		lose_at(IN_AIR, FAR);
		be_due("A");

		/* It may also hover there, and wait for its clearance. */
		be(one, IN_AIR, 0);
		assert_pads("empty", "empty");
		assert_string_equal(state_of(A)->overhead, "JA01");
		end_flight();
		assert_pads("landing without a clearance: JA01", "empty");

		one->vehicle->altitude += climbs * FLEET_LIFT_MM;
		be(one, IN_AIR, climbs ? 0 : FAR);
		assert_pads("empty", "empty");
		assert_string_equal(state_of(A)->overhead, "");
	}
}

TEST(a_quadplane_keeps_the_claim_despite_a_wrong_or_missing_position)
{
	static const int fixes[] = {-7, NO_FIX};

	for (size_t i = 0; i < 2; i++) {
		start(APART);
		one->vehicle->is_vtol = true;
		lose_at(IN_AIR, FAR);
		be_due("A");
		be(one, IN_AIR, fixes[i]);
		assert_string_equal(state_of(A)->overhead, "JA01");
	}
}

TEST(a_quadplane_that_waits_in_another_mode_blocks_nothing)
{
	start(APART);
	one->vehicle->is_vtol = true;
	lose_at(IN_AIR, FAR);
	be_due("A");
	be(one, IN_AIR, 0);
	one->vehicle->has_other_mode = true;
	settle();
	assert_string_equal(state_of(A)->overhead, "");
}

/* The new process has not heard ON_GROUND. A standby has only the ledger. */
TEST(a_restart_frees_no_pad_under_a_quadplane_that_reports_in_air)
{
	for (int is_standby = 0; is_standby <= 1; is_standby++) {
		was_replaced = is_standby;
		start(APART);
		lose_at(ON_GROUND, 0);
		struct perch_reservation stay = {.pad = "A",
			.start = fleet.now,
			.state = PERCH_OCCUPIED};

		start(APART);
		book(stay);
		one->vehicle->is_vtol = true;
		be(one, IN_AIR, 0);
		book(stay);
		assert_pads("landing without a clearance: JA01", "empty");

		be(one, IN_AIR, FAR);
		assert_pads("empty", "empty");
	}
}

TEST(a_quadplane_without_a_position_does_not_leave_by_in_air)
{
	start(APART);
	one->vehicle->is_vtol = true;
	be(one, ON_GROUND, 0);
	be(one, ON_GROUND, NO_FIX);
	be(one, IN_AIR, NO_FIX);
	fleet.now += FLEET_AWAY_MS;
	settle();
	assert_pads(no_position, "empty");
}

TEST(a_silent_quadplane_far_away_blocks_no_other_pad)
{
	start(APART);
	one->vehicle->is_vtol = true;
	lose_at(IN_AIR, FAR);
	be_due("A");
	assert_pads(unheard, "empty");
	assert_string_equal(state_of(A)->overhead, "");
}

TEST(a_replacement_alone_ends_no_presumed_claim)
{
	start(APART);
	be_due("A");

	was_replaced = true;
	start(APART);
	one->vehicle->is_vtol = true;
	be(one, IN_AIR, 0);
	assert_pads("landing without a clearance: JA01", "empty");
}

enum { BUFFERS_MS = 120 * SECOND };

/* Start with a flight of JA01 to A that has ended at this time. */
static const char *on_a_after_end(
	time_ms at, struct perch_reservation other, time_ms seen_empty)
{
	static struct perch_port record = {
		.pads_count = 2, .before = BUFFERS_MS};
	struct perch_reservation list[] = {{.pad = "A",
						   .aircraft = "JA01",
						   .state = PERCH_CONTINGENT,
						   .movement = PERCH_ARRIVAL,
						   .flags = PERCH_PRESUMED,
						   .start = at - BUFFERS_MS - 1,
						   .end = at - BUFFERS_MS},
		other};

	start(APART);
	record.pads[A].seen_empty = seen_empty;
	fleet_record(&fleet, &record);
	fleet_timetable(&fleet, &setup, list, 2);
	return (one->vehicle->claims & 1u << A) != 0 ? "claimed" : "free";
}

TEST(a_new_disk_skips_an_ended_flight_if_the_ledger_has_newer_facts)
{
	time_ms at = fleet.now = 3600 * SECOND;
	struct perch_reservation none = {0};
	struct perch_reservation stays[] = {{.pad = "A", .aircraft = "JA02"},
		{.pad = "B", .aircraft = "JA01"},
		{.pad = "B", .aircraft = "JA02"}};

	assert_string_equal(on_a_after_end(at, none, at + 1), "free");
	assert_string_equal(on_a_after_end(at, none, at - 1), "claimed");
	for (size_t i = 0; i < 3; i++) {
		stays[i].state = PERCH_OCCUPIED;
		stays[i].start = at - 1;
		assert_string_equal(on_a_after_end(at, stays[i], 0), "claimed");
		stays[i].start = at + 1;
		assert_string_equal(on_a_after_end(at, stays[i], 0),
			i < 2 ? "free" : "claimed");
	}
}

/* ---- rule 8 ---- */

static const struct driver_setup large = {
	.pad_count = PADS, .pads = {"A", "B", "C", "D", "E"}};

/* Make a flight due on each of these pads in turn, and then end it. Return the
 * pads that are not empty afterwards. */
static const char *fly(uint8_t id, unsigned flags, const char *pads)
{
	static char closed[PADS + 1];
	struct perch_reservation landing = {
		.id = {{id}}, .aircraft = "JA01", .end = INT64_MAX};
	size_t count = 0;

	fleet_grow(&fleet, PADS);
	landing.flags = PERCH_AIRBORNE | flags;
	for (; *pads != '\0'; pads++) {
		landing.pad[0] = *pads;
		fleet_timetable(&fleet, &large, &landing, 1);
		assert_string_equal(describe((size_t)(*pads - 'A')), unheard);
	}
	fleet_timetable(&fleet, &large, NULL, 0);

	for (size_t pad = 0; pad < PADS; pad++) {
		if (state_of(pad)->is != PAD_EMPTY)
			closed[count++] = (char)('A' + pad);
	}
	closed[count] = '\0';
	return closed;
}

TEST(invented_flights_keep_two_pads)
{
	start(APART);
	assert_string_equal(fly(1, UNSEEN, "ABCD"), "AB");
	assert_string_equal(fly(2, UNSEEN, "E"), "AB");
	assert_int_equal(fleet.needs_look, 4 | 8 | 16);
}

TEST(a_seen_flight_also_keeps_its_last_pad)
{
	start(APART);
	assert_string_equal(fly(1, PERCH_SEEN, "ABCD"), "ABD");
	assert_int_equal(fleet.needs_look, 4);
	assert_string_equal(fly(1, UNSEEN, "C"), "ABD");
	assert_string_equal(fly(2, PERCH_SEEN, "C"), "ABCD");
	assert_string_equal(fly(3, PERCH_SEEN, "E"), "ABCDE");
}
