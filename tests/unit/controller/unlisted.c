/* tests/unit/controller/unlisted.c -- the claims of aircraft that a `mavlink`
 * port does not list.
 */
/* test: short arm64 */
#include "unit/unit.h"

#include "visitors_fixture.h"

static const char *on_b_with(const struct perch_reservation *landing)
{
	driver->timetable(&mav, landing, landing != NULL);
	driver->confirm(&mav);
	return on_pad(1);
}

TEST(an_unlisted_aircraft_may_land_unseen)
{
	begin("haneda", FIRST);
	struct perch_reservation landing = {.pad = "B",
		.aircraft = "JA02",
		.state = PERCH_CONFIRMED,
		.asked = now,
		.start = now,
		.end = now + SOON_MS};
	assert_string_equal(on_b_with(&landing), "empty");

	landing.flags = PERCH_AIRBORNE;
	driver->vacated(&mav, 1, now, false);
	assert_string_equal(on_b_with(&landing), "unknown");

	landing.state = PERCH_CONTINGENT; /* an emergency, or overdue */
	assert_string_equal(on_b_with(&landing), "unknown");
	first_is_undisturbed();
	assert_string_equal(on_b_with(&landing), "unknown");
	driver->vacated(&mav, 1, now, false);
	assert_string_equal(on_b_with(&landing), "empty");

	restart();
	advance(SOON_MS);
	assert_string_equal(on_b_with(&landing), "empty");
	landing.end = now + SOON_MS; /* a new emergency */
	assert_string_equal(on_b_with(&landing), "unknown");
	finish();
}

static struct perch_reservation due_on(const char *pad, const char *aircraft)
{
	struct perch_reservation landing = {.state = PERCH_CONFIRMED,
		.flags = PERCH_AIRBORNE,
		.start = now,
		.end = now + 600000};

	snprintf(landing.pad, sizeof(landing.pad), "%s", pad);
	snprintf(landing.aircraft, sizeof(landing.aircraft), "%s", aircraft);
	return landing;
}

/* Show a landing, and then end its flight. */
static void end_flight(struct perch_reservation landing)
{
	driver->timetable(&mav, &landing, 1);
	advance(SOON_MS);
	driver->timetable(&mav, &landing, 1);
	driver->timetable(&mav, NULL, 0);
}

static const char *on_b_after_restart(void)
{
	advance(SOON_MS);
	restart();
	advance(SOON_MS);
	return on_pad(1);
}

TEST(the_end_of_an_unlisted_flight_frees_no_pad)
{
	begin("haneda", FIRST);
	struct perch_reservation early = due_on("B", "JA02");
	early.start += 2 * SOON_MS;
	end_flight(early);
	assert_string_equal(on_pad(1), "empty");

	time_ms before = now;
	end_flight(due_on("B", "JA02"));
	assert_string_equal(on_pad(1), "unknown");
	driver->vacated(&mav, 1, before, false);
	assert_string_equal(on_b_with(NULL), "unknown");
	assert_string_equal(on_b_after_restart(), "unknown");
	assert_string_equal(on_b_with(NULL), "unknown");

	driver->vacated(&mav, 1, now, false);
	assert_string_equal(on_b_with(NULL), "empty");
	assert_string_equal(on_b_after_restart(), "empty");
	finish();
}

TEST(an_aircraft_that_is_listed_later_shows_where_it_is)
{
	begin("haneda", FIRST);
	second->port = 0;
	end_flight(due_on("B", "JA02"));
	write_list(FIRST SECOND);
	advance(SOON_MS);
	assert_string_equal(on_b_with(NULL), "unknown");
	second->port = first->port;
	move(second, ON_GROUND, IN_FIELD);
	assert_string_equal(on_b_with(NULL), "empty");
	finish();
}

/* JA03 may stand on B. Its company's JA02 is listed later, and heard away. */
TEST(a_second_aircraft_does_not_replace_a_claim)
{
	for (int restarts = 0; restarts <= 1; restarts++) {
		begin("haneda", FIRST);
		second->port = 0;
		end_flight(due_on("B", "JA03"));
		end_flight(due_on("B", "JA02"));
		if (restarts)
			assert_string_equal(on_b_after_restart(), "unknown");

		write_list(FIRST SECOND);
		second->port = 0;
		advance(SOON_MS);
		assert_string_equal(on_b_with(NULL), "unknown");
		second->port = first->port;
		move(second, IN_AIR, IN_FIELD);
		assert_string_equal(on_b_with(NULL), "unknown");

		driver->vacated(&mav, 1, now, false);
		assert_string_equal(on_b_with(NULL), "empty");
		assert_string_equal(on_b_after_restart(), "empty");
		finish();
	}
}

TEST(only_the_same_aircraft_moves_a_claim)
{
	begin("haneda", FIRST);
	end_flight(due_on("B", "JA03"));
	end_flight(due_on("C", "JA04"));
	assert_string_equal(on_b_after_restart(), "unknown");
	assert_string_equal(on_pad(2), "unknown");

	end_flight(due_on("D", "JA03"));
	assert_string_equal(on_b_after_restart(), "empty");
	assert_string_equal(on_pad(3), "unknown");

	end_flight(due_on("C", "JA03")); /* joins JA04, so it moves no more */
	end_flight(due_on("B", "JA03"));
	assert_string_equal(on_b_after_restart(), "unknown");
	assert_string_equal(on_pad(2), "unknown");
	assert_string_equal(on_pad(3), "empty");
	finish();
}

TEST(another_company_has_claims_of_its_own)
{
	begin("haneda", FIRST);
	end_flight(due_on("C", "JA04"));
	end_flight(due_on("D", "JA05"));

	struct perch_reservation other = due_on("B", "JA03");
	memset(&other.operator_key, 1, sizeof(other.operator_key));
	end_flight(other);
	driver->vacated(&mav, 2, now, false);
	end_flight(due_on("C", "JA03"));
	assert_string_equal(on_b_after_restart(), "unknown");
	finish();
}

static struct perch_reservation seen_due_on(
	const char *pad, const char *aircraft)
{
	struct perch_reservation landing = due_on(pad, aircraft);

	landing.flags |= PERCH_SEEN;
	return landing;
}

TEST(invented_flights_keep_two_pads_for_each_company)
{
	begin("haneda", FIRST);
	end_flight(due_on("C", "JA03"));
	end_flight(due_on("D", "JA04"));
	end_flight(due_on("D", "JA06")); /* a claim of several still counts */
	assert_string_equal(on_b_after_restart(), "empty");

	struct perch_reservation third = due_on("B", "JA05");
	assert_string_equal(on_b_with(&third), "unknown");
	assert_int_equal(mav.lookout.fleet.needs_look, 0);
	assert_string_equal(on_b_with(NULL), "empty");
	assert_int_equal(mav.lookout.fleet.needs_look, 1 << 1);
	advance(STEP_MS);
	assert_int_equal(mav.lookout.fleet.needs_look, 0); /* logged */

	end_flight(seen_due_on("C", "JA03")); /* no longer counts */
	end_flight(third);
	assert_string_equal(on_b_after_restart(), "unknown");
	finish();
}

TEST(an_invented_flight_does_not_move_the_claim_of_a_seen_one)
{
	begin("haneda", FIRST);
	end_flight(seen_due_on("B", "JA03"));
	assert_string_equal(on_b_after_restart(), "unknown");
	end_flight(due_on("C", "JA03"));
	assert_string_equal(on_pad(1), "unknown");
	finish();
}

TEST(each_seen_flight_of_a_company_keeps_its_pad)
{
	begin("haneda", FIRST);
	end_flight(due_on("C", "JA03"));
	end_flight(due_on("D", "JA04"));
	end_flight(seen_due_on("B", "JA05"));
	assert_string_equal(on_pad(1), "unknown");
	assert_string_equal(on_b_after_restart(), "unknown");

	driver->vacated(&mav, 1, now, false);
	assert_string_equal(on_b_with(NULL), "empty");
	assert_string_equal(on_pad(2), "unknown");
	assert_string_equal(on_pad(3), "unknown");
	finish();
}

TEST(many_companies_do_not_take_the_room_of_a_claim)
{
	begin("haneda", FIRST);
	for (int i = 1; i <= 200; i++) {
		struct perch_reservation other = due_on("C", "JA03");

		memset(&other.operator_key, i, sizeof(other.operator_key));
		driver->timetable(&mav, &other, 1);
	}
	end_flight(due_on("B", "JA05"));
	assert_string_equal(on_b_after_restart(), "unknown");
	finish();
}

TEST(a_stay_keeps_its_pad_although_the_fleet_has_no_room)
{
	begin("haneda", FIRST);
	for (int i = 1; i < FLEET_VEHICLES_MAX; i++) {
		char aircraft[DRIVER_NAME_SIZE];

		snprintf(aircraft, sizeof(aircraft), "JB%d", i);
		fleet_claim(&mav.lookout.fleet, aircraft, 2);
	}
	struct perch_reservation stay = {
		.pad = "B", .aircraft = "JA03", .state = PERCH_OCCUPIED};
	assert_string_equal(on_b_with(&stay), "unknown");

	driver->vacated(&mav, 1, now, false);
	assert_string_equal(on_b_with(NULL), "empty");
	finish();
}

TEST(no_serial_moves_the_claim_of_several_aircraft)
{
	begin("haneda", FIRST);
	end_flight(due_on("B", "JA03"));
	end_flight(due_on("B", "JA04"));
	end_flight(due_on("C", DRIVER_SEVERAL));
	assert_string_equal(on_b_after_restart(), "unknown");
	finish();
}

/* ---- flights that end while the driver has no timetable ---- */

/* The ledger keeps this of a landing on B after `end_flight`. */
static struct perch_reservation ended_now(void)
{
	return (struct perch_reservation){.pad = "B",
		.aircraft = "JA02",
		.state = PERCH_CONTINGENT,
		.movement = PERCH_ARRIVAL,
		.flags = PERCH_PRESUMED,
		.start = now - 120001, /* before the port's buffers */
		.end = now - 120000};
}

static void begin_with_unheard_flight(bool is_listed)
{
	begin("haneda", is_listed ? FIRST SECOND : FIRST);
	move(second, IN_AIR, IN_FIELD);
	second->port = 0;
	advance(SOON_MS);
	assert_string_equal(on_b_with(NULL), "empty");
}

static const char *on_b_after_outage(
	const struct perch_reservation *landing, bool restarts)
{
	advance(SOON_MS);
	if (restarts)
		restart();
	second->port = 0;
	advance(2 * SOON_MS);
	return on_b_with(landing);
}

TEST(a_flight_that_ends_during_an_outage_keeps_its_pad)
{
	for (int i = 0; i < 4; i++) {
		bool is_listed = i % 2 == 1, restarts = i >= 2;

		begin_with_unheard_flight(is_listed);
		driver->vacated(&mav, 1, now, false);
		advance(SOON_MS);
		struct perch_reservation ended = ended_now();
		assert_string_equal(
			on_b_after_outage(&ended, restarts), "unknown");
		assert_string_equal(on_b_after_outage(NULL, true), "unknown");

		driver->vacated(&mav, 1, now, false);
		assert_string_equal(on_b_with(&ended), "empty");
		assert_string_equal(on_b_after_outage(&ended, true), "empty");
		finish();
	}
}

TEST(a_flight_that_is_seen_to_end_before_its_window_keeps_no_pad)
{
	for (int is_listed = 0; is_listed <= 1; is_listed++) {
		begin_with_unheard_flight(is_listed);
		struct perch_reservation ended = ended_now();

		assert_string_equal(on_b_with(&ended), "empty");
		assert_string_equal(on_b_after_outage(&ended, true), "empty");
		finish();
	}
}

TEST(reports_after_the_outage_end_the_claim_of_an_ended_flight)
{
	begin_with_unheard_flight(true);
	struct perch_reservation ended = ended_now();
	assert_string_equal(on_b_after_outage(&ended, true), "unknown");

	second->port = first->port;
	move(second, ON_GROUND, IN_FIELD);
	assert_string_equal(on_b_after_outage(&ended, true), "empty");
	finish();
}

TEST(an_earlier_landing_does_not_make_an_old_report_count)
{
	begin("haneda", FIRST);
	struct perch_reservation both[] = {
		due_on("B", "JA03"), due_on("B", "JA04")};
	both[1].end = now + STEP_MS;
	advance(4 * SOON_MS);
	driver->timetable(&mav, both, 2);
	driver->vacated(&mav, 1, both[1].end, false);
	assert_string_equal(on_b_with(NULL), "unknown");
	finish();
}

/* JA02 may have landed beside it, or before it. */
TEST(a_listed_aircraft_does_not_show_that_an_unlisted_one_is_absent)
{
	begin("haneda", SECOND);
	struct perch_reservation emergency = {.pad = "B",
		.aircraft = "JA03",
		.state = PERCH_CONTINGENT,
		.flags = PERCH_AIRBORNE,
		.start = now,
		.end = now + SOON_MS};

	advance(SOON_MS);
	assert_string_equal(on_b_with(&emergency), "JA02");
	move(second, IN_AIR, IN_FIELD);
	assert_string_equal(on_b_with(&emergency), "unknown");
	finish();
}
