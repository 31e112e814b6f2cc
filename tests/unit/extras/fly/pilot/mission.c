/* tests/unit/extras/fly/pilot/mission.c -- the legs that the wallet finds in a
 * mission.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <math.h>

#include "support/extras/missions.h"
#include "fly/pilot/autopilot/mission.h"

static struct mission mission;
static struct mission_plan plan;
static struct mission_start start;

static void set_up(void)
{
	mission.count = 0;
	start = (struct mission_start){north(0), north(-50), 0, 300, 10};
}

AROUND_EACH(set_up, NULL);

static enum mission_status add(struct planned item)
{
	struct mavlink_mission_item_int report = item_report(item, 0);

	mission.items[mission.count++] = mission_item_of(
		&report, start.is_arduplane ? ARDUPLANE : ARDUCOPTER);
	mission_find_legs(&mission, &plan, &start);
	return plan.status;
}

#define ADD(...) add((struct planned){__VA_ARGS__})
#define assert_at(place, m)                                                    \
	assert_int_equal((place).latitude, north(m).latitude)

TEST(a_delivery_has_two_legs)
{
	assert_int_equal(ADD(DO_SPEED, 0, 1, -1), MISSION_EMPTY);
	assert_int_equal(ADD(NAV_VTOL_TAKEOFF), MISSION_NO_LANDING);
	ADD(NAV_VTOL_LAND, 1000);
	ADD(NAV_DELAY, 0, 20);
	ADD(NAV_DELAY, 0, 10);
	ADD(NAV_TAKEOFF);
	ADD(NAV_RTL);
	assert_int_equal(ADD(NAV_WAYPOINT, 9), MISSION_READY);

	assert_int_equal(plan.leg_count, 2);
	assert_at(plan.legs[0].from, 0);
	assert_at(plan.legs[0].to, 1000);
	assert_at(plan.legs[1].from, 1000);
	assert_at(plan.legs[1].to, -50);
	assert_int_equal(plan.legs[1].ground_ms, 30000);
	assert_in_range(plan.legs[0].flight_ms, 130000, 150000);
	assert_int_equal(mission_last_delay(&mission, 3), 0);
	assert_int_equal(mission_last_delay(&mission, 4), 10000);
}

TEST(a_landing_without_a_place_is_at_the_last_waypoint)
{
	ADD(NAV_TAKEOFF);
	ADD(NAV_WAYPOINT, 700, NAN);
	ADD(NAV_LAND);
	ADD(DO_LAND_START);
	assert_int_equal(ADD(NAV_WAYPOINT, 9), MISSION_READY);
	assert_at(plan.legs[0].to, 700);
}

TEST(speeds_and_loops_count)
{
	ADD(NAV_TAKEOFF);
	ADD(DO_SPEED, 0, 1, 2);
	ADD(DO_SPEED, 0, 2, 9); /* the rate of climb */
	ADD(JUMP_TAG, 0, 77);
	ADD(NAV_WAYPOINT, 1000);
	ADD(NAV_WAYPOINT, 2000);
	ADD(DO_JUMP_TAG, 0, 77, 2);
	ADD(DO_JUMP, 0, 9, -1);
	ADD(NAV_LAND, 9000);
	ADD(NAV_LAND);
	assert_in_range(plan.legs[0].flight_ms, 3000000, 3100000);

	struct mission_rest rest = mission_rest_from(&mission, 4, &start);
	assert_in_range((int)rest.distance_m, 1990, 2010);
	assert_true(rest.speed_m_s == 2);
}

TEST(a_loop_may_be_endless_but_must_not_land)
{
	ADD(NAV_TAKEOFF);
	assert_int_equal(ADD(DO_JUMP, 0, 0, -1), MISSION_NO_LANDING);
	assert_int_equal(ADD(NAV_LAND), MISSION_READY);
	assert_int_equal(ADD(DO_JUMP, 0, 0, 1), MISSION_LOOPS);
	assert_int_equal(plan.leg_count, 0);
}

TEST(a_leg_must_not_fly_items_behind_its_landing)
{
	for (float repeats = -1; repeats <= 1; repeats += 2) {
		set_up();
		ADD(NAV_TAKEOFF);
		ADD(DO_JUMP, 0, 3, repeats);
		ADD(NAV_RTL);
		ADD(NAV_WAYPOINT, 600);
		assert_int_equal(ADD(DO_JUMP, 0, 2, repeats), MISSION_LOOPS);
	}
}

TEST(a_leg_must_not_fly_items_before_its_take_off)
{
	ADD(DO_JUMP, 0, 2, 1);
	ADD(NAV_WAYPOINT, 600);
	ADD(NAV_TAKEOFF);
	ADD(DO_JUMP, 0, 0, 1);
	assert_int_equal(ADD(NAV_LAND), MISSION_LOOPS);

	set_up();
	ADD(DO_SPEED, 0, 1, 5);
	ADD(NAV_TAKEOFF);
	ADD(DO_JUMP, 0, 0, 1);
	assert_int_equal(ADD(NAV_LAND), MISSION_READY);
}

TEST(px4_reports_an_endless_jump_without_a_sign)
{
	ADD(NAV_TAKEOFF);
	ADD(DO_JUMP, 0, 0, UINT16_MAX);
	assert_int_equal(ADD(NAV_LAND), MISSION_READY);
	/* ArduPilot never takes this one. */
	assert_int_equal(ADD(DO_JUMP, 0, 0, -2), MISSION_READY);
}

TEST(a_landing_sequence_that_takes_off_is_a_leg)
{
	ADD(NAV_TAKEOFF);
	ADD(NAV_LAND, 700);
	ADD(DO_LAND_START);
	ADD(NAV_DELAY, 0, 30);
	ADD(NAV_TAKEOFF);
	ADD(NAV_LAND, 100);
	assert_int_equal(plan.leg_count, 2);
}

TEST(legs_are_limited)
{
	for (int i = 0; i < MISSION_LEGS_MAX; i++) {
		ADD(NAV_TAKEOFF);
		assert_int_equal(ADD(NAV_LAND), MISSION_READY);
	}
	assert_int_equal(ADD(NAV_TAKEOFF), MISSION_TOO_LONG);
}

TEST(turns_take_their_time)
{
	ADD(NAV_TAKEOFF);
	ADD(NAV_LAND, 1000);
	time_ms direct_ms = plan.legs[0].flight_ms;

	mission.count = 1;
	ADD(NAV_LOITER_TURNS, 0, 10, 0, -100); /* 628 m each, at 10 m/s */
	ADD(NAV_LOITER_TURNS, 0, 5);           /* 18 s each */
	ADD(NAV_LAND, 1000);
	assert_in_range(plan.legs[0].flight_ms - direct_ms, 718000, 719000);
}

TEST(arduplane_skips_a_delay_in_the_air_and_a_ground_speed)
{
	start.is_arduplane = true;
	ADD(NAV_VTOL_TAKEOFF);
	ADD(NAV_DELAY, 0, 600);
	ADD(DO_SPEED, 0, 1, 2);
	ADD(NAV_VTOL_LAND, 1000);
	assert_in_range(plan.legs[0].flight_ms, 150000, 170000);
}
