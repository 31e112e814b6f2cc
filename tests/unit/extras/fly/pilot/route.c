/* tests/unit/extras/fly/pilot/route.c -- the decisions of `fly --mavlink`:
 * pads, windows, and what a landing needs. */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "fly/pilot/goal.h"

/* A position so many metres north of the first pad. */
#define NORTH(metres)                                                          \
	{                                                                      \
		355494000 + 90 * (metres), 1397798000                          \
	}
#define AT(metres) ((struct position)NORTH(metres))

enum { NOW = 1000000 };
enum { BOOKING = 1, MOVE = 2, EMERGENCY = 4, EXTENSION = 8, REQUEST = 16 };

static struct site all[] = {
	{"haneda", "A", "", NORTH(0), .buffers_ms = 10000},
	{"haneda", "B", "", NORTH(4), .buffers_ms = 10000},
	{"kansai", "A", "", NORTH(1000), .buffers_ms = 30000},
	{"moved", "A", "", NORTH(1500)},
	{"single", "A", "", NORTH(2000)},
	{"large", "A", .location = NORTH(3000)},
};
static const struct sites sites = {all, sizeof(all) / sizeof(*all),
	.fields = {NORTH(500), NORTH(-30), NORTH(3400)}, .field_count = 3};

static struct aircraft_status aircraft;
static struct perch_reservation landing;
static struct trip_route route;
static struct goal goal;

/* A delivery from haneda/A to kansai/A, and back with a stop in a field. */
static void plan(void)
{
	aircraft = (struct aircraft_status){.landed = ON_GROUND,
		.position = NORTH(0),
		.home = NORTH(0),
		.mode = FLIGHT_MISSION,
		.mission = {MISSION_READY, 1, 3,
			{
				{NORTH(0), NORTH(1000), 1, 2, 0, 200000},
				{NORTH(1000), NORTH(500), 4, 5, 20000, 100000},
				{NORTH(500), NORTH(0), 7, 8, 40000, 100000},
			}}};
	route_plan(&route, &sites, &aircraft, 0);
}

static void take_off(void)
{
	plan();
	aircraft.landed = IN_AIR;
	aircraft.position = AT(900);
	aircraft.remaining_ms = 50000;
	goal = (struct goal){0};
	landing = (struct perch_reservation){.port = "kansai",
		.pad = "A",
		.start = NOW,
		.end = NOW + 300000,
		.state = PERCH_CONFIRMED,
		.has_pair = true,
		.flags = PERCH_AIRBORNE};
}

static int needs_at(int seconds)
{
	time_ms now = NOW + 1000 * seconds;

	route_plan(&route, &sites, &aircraft, aircraft.leg);
	goal_update(&goal, &sites, &aircraft, &route, &landing, now);
	struct landing_needs needs = goal_needs(&goal, &landing, false, now);
	return needs.booking * BOOKING + needs.move * MOVE +
	       needs.emergency * EMERGENCY + needs.extension * EXTENSION +
	       needs.request * REQUEST;
}

TEST(the_nearest_pad_counts)
{
	assert_ptr_equal(sites_pad(&sites, AT(1)), &all[0]);
	assert_ptr_equal(sites_pad(&sites, AT(3)), &all[1]);
	assert_ptr_equal(sites_pad(&sites, AT(1001)), &all[2]);
	assert_ptr_equal(sites_pad(&sites, AT(2004)), &all[4]);

	assert_int_equal(sites_match(&sites, AT(2)).fit, SITE_AMBIGUOUS);
	assert_int_equal(sites_match(&sites, AT(10)).fit, SITE_BESIDE);
	assert_int_equal(sites_match(&sites, (struct position){0}).fit,
		SITE_NO_POSITION);
}

TEST(only_a_declared_place_away_from_all_pads_is_a_field)
{
	assert_int_equal(sites_match(&sites, AT(30)).fit, SITE_UNKNOWN);
	assert_int_equal(sites_match(&sites, AT(529)).fit, SITE_FIELD);
	assert_int_equal(sites_match(&sites, AT(531)).fit, SITE_UNKNOWN);
	assert_int_equal(sites_match(&sites, AT(-3)).fit, SITE_PAD);
	assert_int_equal(sites_match(&sites, AT(-15)).fit, SITE_BESIDE);
	assert_int_equal(sites_match(&sites, AT(3390)).fit, SITE_UNPLACED);
	assert_int_equal(sites_match(&sites, AT(3410)).fit, SITE_FIELD);
}

TEST(a_stop_in_a_field_is_part_of_a_flight)
{
	plan();
	assert_int_equal(route.fault.fit, SITE_PAD);
	assert_int_equal(route.count, 2);
	assert_ptr_equal(route.hops[1].sites[LEG_TAKE_OFF], &all[2]);
	assert_ptr_equal(route.hops[1].sites[LEG_LANDING], &all[0]);
	assert_int_equal(route.hops[1].flight_ms, 240000);

	aircraft.mission.legs[2].to = AT(12);
	route_plan(&route, &sites, &aircraft, 0);
	assert_int_equal(route.fault.fit, SITE_BESIDE);
	assert_int_equal(route.fault_item, 8);

	take_off();
	aircraft.leg = 1;
	aircraft.is_near = true;
	memcpy(landing.port, "haneda", sizeof("haneda"));
	assert_int_equal(needs_at(0), 0);
}

TEST(a_gnss_error_puts_no_parked_aircraft_into_a_field)
{
	plan();
	aircraft.position = AT(-25);
	route_plan(&route, &sites, &aircraft, 0);
	assert_int_equal(route.fault.fit, SITE_BESIDE);
	assert_ptr_equal(route.fault.site, &all[0]);

	aircraft.position = AT(-35);
	route_plan(&route, &sites, &aircraft, 0);
	assert_int_equal(route.fault.fit, SITE_PAD);
	assert_null(route.hops[0].sites[LEG_TAKE_OFF]);
}

/* The ledger cancels no cleared landing, so a new booking would never come. */
TEST(a_cleared_flight_from_a_field_moves_its_landing_to_a_new_goal)
{
	take_off();
	landing.has_pair = false;
	landing.flags = 0;
	landing.state = PERCH_CLEARED;
	aircraft.mission.legs[0].to = AT(2004);
	assert_int_equal(needs_at(0), 0);
	assert_int_equal(needs_at(3), MOVE);
}

TEST(windows_hold_the_pad_between_flights)
{
	plan();
	route_schedule(&route, 0, 0, 180000);
	assert_int_equal(route.hops[0].start[LEG_LANDING], 90000);
	assert_int_equal(route.hops[0].end[LEG_LANDING], 510000);
	assert_int_equal(route.hops[1].start[LEG_TAKE_OFF], 540000);

	route.hops[0].sites[LEG_LANDING] = &all[1];
	route_schedule(&route, 0, 0, 180000);
	assert_int_equal(route.hops[0].start[LEG_LANDING], 190000);
}

TEST(a_landing_is_requested_near_its_pad)
{
	take_off();
	assert_int_equal(needs_at(0), 0);
	aircraft.is_near = true;
	assert_int_equal(needs_at(1), REQUEST);
	aircraft.mode = FLIGHT_PILOT;
	assert_int_equal(needs_at(4), REQUEST);
	assert_int_equal(needs_at(250), REQUEST | EXTENSION);

	/* A request gets a late aircraft the next minutes, if they are free. */
	landing.state = PERCH_CONTINGENT;
	assert_int_equal(needs_at(310), MOVE | REQUEST);
}

TEST(only_an_aircraft_that_must_land_has_an_emergency)
{
	take_off();
	aircraft.mode = FLIGHT_RETURNING;
	aircraft.speed_m_s = 10;
	aircraft.north_m_s = -10;
	assert_int_equal(needs_at(0), 0);
	aircraft.position.latitude -= 2700;
	assert_int_equal(needs_at(3), 0);
	assert_int_equal(needs_at(5), MOVE);
	assert_ptr_equal(goal.site, &all[0]);
	aircraft.position = AT(10);
	assert_int_equal(needs_at(10), MOVE);
	assert_int_equal(needs_at(60), MOVE);
	aircraft.is_failsafe = true;
	assert_int_equal(needs_at(61), MOVE);
	assert_int_equal(needs_at(73), MOVE | EMERGENCY);

	take_off();
	aircraft.is_near = aircraft.is_held = aircraft.is_failsafe = true;
	assert_int_equal(needs_at(0), REQUEST);
	assert_int_equal(needs_at(60), REQUEST);

	take_off();
	aircraft.is_battery_low = aircraft.is_near = true;
	landing.start = NOW + 100000;
	assert_int_equal(needs_at(0), REQUEST);
	assert_int_equal(needs_at(3), REQUEST | MOVE);
	assert_int_equal(needs_at(12), REQUEST | EMERGENCY);
	landing.state = PERCH_CLEARED;
	assert_int_equal(needs_at(13), 0);
}

TEST(a_take_off_that_nobody_reports_gets_a_landing)
{
	take_off();
	landing.flags = 0;
	assert_int_equal(needs_at(0), 0);
	assert_int_equal(needs_at(8), REQUEST);
	assert_int_equal(needs_at(20), REQUEST + BOOKING);
}

TEST(a_clearance_needs_its_proof_and_its_pad)
{
	struct perch_clearance proof = {
		.port = "haneda", .pad = "A", .until = NOW};
	struct perch_reservation r = {.state = PERCH_CLEARED};

	assert_int_equal(goal_cleared_until(&all[0], &r, &proof, 1), NOW);
	assert_int_equal(goal_cleared_until(&all[0], &r, &proof, NOW), 0);
	assert_int_equal(goal_cleared_until(&all[1], &r, &proof, 1), 0);
	assert_int_equal(goal_cleared_until(&all[2], &r, &proof, 1), 0);
	assert_int_equal(goal_cleared_until(NULL, &r, &proof, 1), 0);

	r.state = PERCH_CONFIRMED; /* revoked */
	assert_int_equal(goal_cleared_until(&all[0], &r, &proof, 1), 0);
}
