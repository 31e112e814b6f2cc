/* tests/unit/extras/drivers/mavlink/fleet.c -- which aircraft is on which pad,
 * when their autopilots report what they really report. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include "drivers/mavlink/fleet.h"

enum { SECOND = 1000, REPORT_MS = 200, PAD = 0, EAST = 1390000000 };

static struct fleet fleet;
static bool is_disarmed; /* the heartbeats of the first aircraft say so */

static void set_up(void)
{
	is_disarmed = false;
}

AROUND_EACH(set_up, NULL);

static struct vehicle *add(uint8_t system, const char *aircraft, int home)
{
	struct vehicle *vehicle = fleet_add(&fleet, aircraft, home);

	vehicle->system = system;
	return vehicle;
}

/* Let the first aircraft report this state for a while. */
static void report(enum landed landed, time_ms how_long)
{
	for (time_ms end = fleet.now + how_long; fleet.now < end;) {
		fleet.now += REPORT_MS;
		if (is_disarmed)
			fleet.vehicles[0].disarmed_at = fleet.now;
		fleet_landed(&fleet, &fleet.vehicles[0], (uint8_t)landed);
	}
}

/* Let the first aircraft report this state at this latitude for a while. */
static void report_at(int32_t latitude, enum landed landed, time_ms how_long)
{
	for (time_ms i = 0; i < how_long; i += REPORT_MS) {
		fleet_position(&fleet, &fleet.vehicles[0], latitude, EAST);
		report(landed, REPORT_MS);
	}
}

static enum pad_is pad_is(void)
{
	struct pad_state state;

	fleet_pad_state(&fleet, PAD, &state);
	return state.is;
}

/* JA01 is in the air, and cleared to land on its pad. */
static struct fleet_pad *begin_arrival(void)
{
	struct fleet_pad *pad = &fleet.pads[PAD];

	fleet = (struct fleet){.now = SECOND, .radius = 5, .pad_count = 1};
	add(1, "JA01", PAD);
	report(IN_AIR, 3 * SECOND);
	assert_int_equal(pad_is(), PAD_EMPTY);
	pad->is_cleared = true;
	pad->movement = (struct movement){
		.aircraft = "JA01", .is_arrival = true, .until = INT64_MAX};
	return pad;
}

/* An aircraft bounces at touchdown: it lands once, and keeps its clearance
 * until then. Nobody else can get the pad meanwhile. */
TEST(a_bounce)
{
	struct fleet_pad *pad = begin_arrival();

	report(LANDING, 5 * SECOND);
	assert_int_equal(pad_is(), PAD_EMPTY);
	report(ON_GROUND, SECOND);
	assert_int_equal(pad_is(), PAD_UNKNOWN);
	report(IN_AIR, 2 * REPORT_MS);
	assert_int_equal(pad_is(), PAD_UNKNOWN);
	assert_true(pad->is_cleared);
	report(ON_GROUND, 3 * SECOND);
	assert_int_equal(pad_is(), PAD_OCCUPIED);
	assert_true(pad->by_air);
	assert_int_equal(pad->broken_off, 0);
}

/* An autopilot goes on reporting LANDING on the ground. While the aircraft is
 * cleared, it is on its approach. After that, the pad is not empty. */
TEST(landing_for_ever)
{
	struct fleet_pad *pad = begin_arrival();

	report(LANDING, 60 * SECOND);
	assert_int_equal(pad_is(), PAD_EMPTY);
	pad->is_cleared = false;
	report(LANDING, SECOND);
	assert_int_equal(pad_is(), PAD_UNKNOWN);
	report(IN_AIR, 3 * SECOND); /* JA01 has gone around after all */
	assert_int_equal(pad_is(), PAD_EMPTY);
}

/* An aircraft whose motors are off is on the ground. */
TEST(landing_without_motors)
{
	begin_arrival();
	report(LANDING, 5 * SECOND);
	is_disarmed = true;
	report(LANDING, 3 * SECOND);
	assert_int_equal(pad_is(), PAD_OCCUPIED);
}

static bool may_leave(void)
{
	struct pad_state state;

	fleet_pad_state(&fleet, PAD, &state);
	assert_int_equal(state.is, PAD_OCCUPIED);
	return state.may_leave;
}

/* An armed aircraft needs no authorisation any more. */
TEST(only_a_disarmed_aircraft_on_the_ground_stays)
{
	begin_arrival();
	report(ON_GROUND, 3 * SECOND);
	assert_true(may_leave());
	is_disarmed = true;
	report(ON_GROUND, SECOND);
	assert_false(may_leave());
	report(TAKEOFF, SECOND);
	assert_true(may_leave());

	is_disarmed = false; /* the heartbeats are lost */
	report(ON_GROUND, 4 * SECOND);
	assert_true(may_leave());
}

/* Each state of the air is a lift-off, also if they follow each other fast. */
TEST(a_lift_off)
{
	for (enum landed first = IN_AIR; first <= LANDING; first++) {
		struct fleet_pad *pad = begin_arrival();

		report(ON_GROUND, 3 * SECOND);
		time_ms lifted_at = fleet.now + REPORT_MS;
		report(first, 1600);
		assert_int_equal(pad_is(), PAD_OCCUPIED);
		report(TAKEOFF, SECOND);
		assert_int_equal(pad_is(), PAD_EMPTY);
		assert_int_equal(pad->lifted_at, lifted_at);
	}
}

TEST(a_disarmed_aircraft_does_not_lift_off)
{
	for (enum landed landed = IN_AIR; landed <= LANDING; landed++) {
		begin_arrival();
		is_disarmed = true;
		report(ON_GROUND, 3 * SECOND);
		report(landed, 10 * SECOND);
		assert_int_equal(pad_is(), PAD_OCCUPIED);
		is_disarmed = false;
	}
}

/* The last heartbeat before the flight does not put the aircraft down. */
TEST(landing_without_heartbeats)
{
	begin_arrival();
	fleet.vehicles[0].disarmed_at = fleet.now;
	report(IN_AIR, 60 * SECOND);
	report(LANDING, 5 * SECOND);
	assert_int_equal(pad_is(), PAD_EMPTY);
}

static void assert_unknown(const char *reason)
{
	struct pad_state state;

	fleet_pad_state(&fleet, PAD, &state);
	assert_int_equal(state.is, PAD_UNKNOWN);
	assert_string_equal(state.refusal, reason);
}

TEST(a_state_that_is_not_understood)
{
	for (enum landed good = ON_GROUND; good <= IN_AIR; good++) {
		begin_arrival();
		report(good, 3 * SECOND);
		enum pad_is before = pad_is();

		report(UNDEFINED, REPORT_MS);
		assert_unknown("unknown landed_state 0 from JA01");
		report((enum landed)7, 5 * SECOND);
		assert_unknown("unknown landed_state 7 from JA01");
		report(good, 3 * SECOND);
		assert_int_equal(pad_is(), before);
	}
}

/* No such position shows that JA01 has left its pad, or has come. */
TEST(a_position_that_is_not_understood)
{
	const int32_t pad = 350000000;
	const int32_t wrong[][2] = {{INT32_MAX, INT32_MAX}, {pad, INT32_MIN},
		{900000001, EAST}, {pad, 0}, {0, 0}};

	for (size_t i = 0; i < 2 * sizeof(wrong) / sizeof(wrong[0]); i++) {
		bool is_on_pad = i % 2 == 0;

		fleet = (struct fleet){
			.now = SECOND, .radius = 5, .pad_count = 1};
		fleet.pads[PAD] = (struct fleet_pad){
			.has_position = true, .position = {pad, EAST}};
		struct vehicle *vehicle = add(1, "JA01", -1);
		report_at(is_on_pad ? pad : 360000000, ON_GROUND, 4 * SECOND);

		for (int j = 0; j < 5; j++) {
			fleet_position(&fleet, vehicle, wrong[i / 2][0],
				wrong[i / 2][1]);
			report(ON_GROUND, SECOND);
		}
		assert_int_equal(
			pad_is(), is_on_pad ? PAD_OCCUPIED : PAD_EMPTY);
	}
}

/* An aircraft that lands at another port does not block this one's pads. */
TEST(landing_elsewhere)
{
	fleet = (struct fleet){.now = SECOND, .radius = 5, .pad_count = 1};
	fleet.pads[PAD] = (struct fleet_pad){
		.has_position = true, .position = {350000000, EAST}};
	add(1, "JA01", -1);
	report_at(360000000, IN_AIR, 3 * SECOND);
	report_at(360000000, LANDING, 3 * SECOND);
	assert_int_equal(pad_is(), PAD_EMPTY);
	report_at(360000000, ON_GROUND, 3 * SECOND);
	assert_int_equal(pad_is(), PAD_EMPTY);
}

/* The reports after the touchdown are lost, or the autopilot has no state. */
TEST(silent_at_touchdown)
{
	for (enum landed last = UNDEFINED; last <= ON_GROUND; last++) {
		begin_arrival();
		report(last, REPORT_MS);
		fleet.now += FLEET_SILENT_MS - REPORT_MS;
		assert_int_equal(pad_is(), PAD_UNKNOWN);
	}
}

/* JA01 loses its satellites 56 m away, and lands on the pad. Its last position
 * does not show that it is elsewhere. */
TEST(an_old_position)
{
	fleet = (struct fleet){.now = SECOND, .radius = 5, .pad_count = 1};
	fleet.pads[PAD] = (struct fleet_pad){
		.has_position = true, .position = {350000000, EAST}};
	fleet_position(&fleet, add(1, "JA01", -1), 350005000, EAST);
	report(IN_AIR, 2 * FLEET_POSITION_MS);
	report(ON_GROUND, 3 * SECOND);
	assert_int_equal(pad_is(), PAD_UNKNOWN);
}

/* JA01 stands on the pad. A single position is far off, also if no other
 * follows. Then JA01 is carried away. */
TEST(a_wrong_position)
{
	const int32_t pad = 350000000, far = 350010000;

	fleet = (struct fleet){.now = SECOND, .radius = 5, .pad_count = 1};
	fleet.pads[PAD] = (struct fleet_pad){
		.has_position = true, .position = {pad, EAST}};
	add(1, "JA01", -1);
	report_at(pad, ON_GROUND, 4 * SECOND);
	assert_int_equal(pad_is(), PAD_OCCUPIED);
	report_at(far, ON_GROUND, REPORT_MS);
	assert_int_equal(pad_is(), PAD_UNKNOWN);
	report_at(pad, ON_GROUND, REPORT_MS);
	assert_int_equal(pad_is(), PAD_OCCUPIED);
	report_at(far, ON_GROUND, REPORT_MS);
	report(ON_GROUND, 5 * SECOND);
	assert_int_equal(pad_is(), PAD_UNKNOWN);
	report_at(far, ON_GROUND, 4 * SECOND);
	assert_unknown("position off; if gone, report vacated: JA01");
}

/* JA01 lands on the pad. Its first position there is far off. */
TEST(a_wrong_position_at_touchdown)
{
	const int32_t pad = 350000000, far = 350010000;

	fleet = (struct fleet){.now = SECOND, .radius = 5, .pad_count = 1};
	fleet.pads[PAD] = (struct fleet_pad){
		.has_position = true, .position = {pad, EAST}};
	add(1, "JA01", -1);
	report_at(pad, IN_AIR, 4 * SECOND);
	report_at(pad, ON_GROUND, 1900);
	for (int i = 0; i < 10; i++) {
		report_at(far, ON_GROUND, REPORT_MS);
		assert_int_equal(pad_is(), PAD_UNKNOWN);
	}
	report_at(pad, ON_GROUND, 4 * SECOND);
	assert_int_equal(pad_is(), PAD_OCCUPIED);
	assert_true(fleet.pads[PAD].by_air);
}

/* ---- the air above a pad ---- */

enum { HERE = 350000000, AWAY = 350010000 };

static struct pad_state read_pad(void)
{
	struct pad_state state;

	fleet_pad_state(&fleet, PAD, &state);
	return state;
}

static void assert_overhead(const char *aircraft)
{
	struct pad_state state = read_pad();

	assert_string_equal(state.overhead, aircraft);
}

/* The pad has a position, and JA01 has not reported yet. */
static void begin_located(void)
{
	fleet = (struct fleet){.now = SECOND, .radius = 5, .pad_count = 1};
	fleet.pads[PAD] = (struct fleet_pad){
		.has_position = true, .position = {HERE, EAST}};
	add(1, "JA01", -1);
}

/* An aircraft that a pilot flies by hand reports IN_AIR from its lift-off. */
TEST(a_take_off_lasts_until_the_aircraft_has_flown_away)
{
	for (enum landed climb = IN_AIR; climb <= TAKEOFF; climb++) {
		begin_located();
		report_at(HERE, ON_GROUND, 4 * SECOND);
		assert_overhead("");
		report_at(HERE, climb, REPORT_MS);
		assert_overhead("JA01");
		report_at(HERE, climb, 120 * SECOND);
		report_at(HERE, IN_AIR, 120 * SECOND);
		assert_int_equal(pad_is(), PAD_EMPTY);
		assert_overhead("JA01");

		report_at(AWAY, IN_AIR, SECOND);
		assert_overhead("JA01");
		report_at(AWAY, IN_AIR, 2 * SECOND);
		assert_overhead("");
	}
}

TEST(without_positions_an_aircraft_gets_time_to_fly_away)
{
	begin_arrival()->is_cleared = false;
	report(ON_GROUND, 3 * SECOND);
	report(TAKEOFF, 120 * SECOND);
	report(IN_AIR, 29 * SECOND);
	assert_overhead("JA01");
	report(IN_AIR, 2 * SECOND);
	assert_overhead("");
}

/* A new process sees aircraft that climb or descend without its order. */
TEST(only_movements_above_the_pad_count)
{
	for (enum landed landed = IN_AIR; landed <= LANDING; landed++) {
		begin_located();
		report_at(AWAY, landed, 4 * SECOND);
		assert_overhead("");
		/* Two aircraft that wait must not block each other. */
		report_at(HERE, landed, 4 * SECOND);
		assert_overhead(landed == IN_AIR ? "" : "JA01");
	}

	fleet_landed(&fleet, add(2, "JA02", PAD), LANDING);
	assert_overhead(DRIVER_SEVERAL);
}

/* The pilot takes over for the last metres, which looks like a go-around. */
TEST(a_landing_that_is_finished_by_hand)
{
	begin_located();
	report_at(HERE, LANDING, 4 * SECOND);
	report_at(HERE, IN_AIR, 60 * SECOND);
	assert_overhead("JA01");
	report_at(HERE, ON_GROUND, 3 * SECOND);
	assert_overhead("");
}

static void sink(int32_t latitude, int rate, time_ms how_long)
{
	for (time_ms i = 0; i < how_long; i += REPORT_MS) {
		fleet_sink_rate(&fleet, &fleet.vehicles[0], rate);
		report_at(latitude, IN_AIR, REPORT_MS);
	}
}

/* The pilot takes over in a cleared descent, and goes on down or stops. */
TEST(only_an_aircraft_that_stops_sinking_has_broken_off)
{
	for (int rate = 0; rate <= 50; rate += 50) {
		begin_located();
		sink(HERE, 50, 5 * SECOND);
		fleet.pads[PAD].is_cleared = true;
		fleet.pads[PAD].movement = (struct movement){.aircraft = "JA01",
			.is_arrival = true,
			.until = INT64_MAX};
		report_at(HERE, LANDING, 3 * SECOND);
		sink(HERE, rate, 5 * SECOND);
		assert_int_equal(fleet.pads[PAD].broken_off, rate == 0);
	}
}

TEST(a_descent_by_hand)
{
	begin_located();
	sink(AWAY, 50, 5 * SECOND);
	assert_overhead("");
	sink(HERE, 50, SECOND);
	sink(HERE, 0, 5 * SECOND);
	assert_overhead("JA01");
	sink(HERE, 10, 6 * SECOND); /* JA01 only waits */
	sink(HERE, 100, SECOND);    /* a gust */
	assert_overhead("");
}

/* ---- landings near the end of a clearance ---- */

TEST(the_time_of_a_touchdown)
{
	begin_arrival();
	time_ms landed_at = fleet.now + REPORT_MS;

	report(ON_GROUND, 10 * SECOND);
	assert_int_equal(read_pad().landed_at, landed_at);
}

/* No position shows the pad, and the clearance ends before the landing counts.
 * After a go-around or a silence, the aircraft may be anywhere. */
TEST(a_landing_that_outlasts_its_clearance)
{
	enum { TOUCHES, DESCENDS, GOES_AROUND, IS_SILENT, CASES };

	for (int i = 0; i < CASES; i++) {
		struct fleet_pad *pad = begin_arrival();

		report(i == TOUCHES ? ON_GROUND : LANDING, SECOND);
		pad->is_cleared = false;
		if (i == GOES_AROUND)
			report(IN_AIR, 3 * SECOND);
		if (i == IS_SILENT)
			fleet.now += 60 * SECOND;
		if (i != TOUCHES)
			report(LANDING, 60 * SECOND);
		report(ON_GROUND, 3 * SECOND);
		assert_int_equal(
			pad_is(), i <= DESCENDS ? PAD_OCCUPIED : PAD_UNKNOWN);
	}
}

TEST(an_aircraft_that_descends_early_can_still_be_cleared)
{
	struct fleet_pad *pad = begin_arrival();
	struct pad_state state;

	*pad = (struct fleet_pad){
		.has_position = true, .position = {350000000, EAST}};
	report_at(pad->position.latitude, LANDING, 5 * SECOND);
	assert_int_equal(pad_is(), PAD_UNKNOWN);

	fleet.vehicles[0].booked = 1u << PAD;
	fleet_pad_state(&fleet, PAD, &state);
	assert_int_equal(state.is, PAD_EMPTY);
	assert_string_equal(state.overhead, "JA01");

	report_at(pad->position.latitude, ON_GROUND, REPORT_MS);
	assert_int_equal(pad_is(), PAD_UNKNOWN);
}

TEST(an_early_descent_needs_no_position_to_be_cleared)
{
	begin_arrival()->is_cleared = false;
	fleet.vehicles[0].booked = 1u << PAD;
	report(LANDING, 5 * SECOND);
	assert_int_equal(pad_is(), PAD_EMPTY);
	assert_overhead("JA01");
}

TEST(an_early_descent_stops_the_landing_of_another_aircraft)
{
	struct fleet_pad *pad = begin_arrival();

	*pad = (struct fleet_pad){.has_position = true,
		.position = {350000000, EAST},
		.is_cleared = true,
		.movement = {.aircraft = "JA02",
			.is_arrival = true,
			.until = fleet.now + 60 * SECOND}};
	fleet.vehicles[0].booked = 1u << PAD;
	report_at(pad->position.latitude, LANDING, 5 * SECOND);
	assert_int_equal(pad_is(), PAD_UNKNOWN);
}

/* A port has restarted twice: during a take-off, and before that aircraft's
 * return. The core reports the old take-off with the landing. */
TEST(an_approach_after_a_restart_is_no_take_off)
{
	for (int may_land = 0; may_land < 2; may_land++) {
		fleet = (struct fleet){
			.now = SECOND, .radius = 5, .pad_count = 1};
		struct vehicle *vehicle = add(1, "JA01", PAD);

		vehicle->unreported = vehicle->claims = 1u << PAD;
		vehicle->landing_until[PAD] = may_land ? 60 * SECOND : 0;
		report(IN_AIR, 3 * SECOND);
		assert_string_equal(
			fleet.pads[PAD].departed, may_land ? "" : "JA01");
	}
}

/* JA01 left while the controller was down, and is first heard just after the
 * next aircraft has lifted off. */
TEST(an_old_take_off_does_not_replace_a_later_one)
{
	fleet = (struct fleet){.now = SECOND, .radius = 5, .pad_count = 1};
	struct vehicle *vehicle = add(1, "JA01", PAD);

	vehicle->unreported = vehicle->claims = 1u << PAD;
	vehicle->take_off_until[PAD] = 10 * SECOND;
	fleet.now = 100 * SECOND;
	fleet.pads[PAD] = (struct fleet_pad){
		.by_air = true, .lifted_at = fleet.now, .departed = "JA02"};
	report(IN_AIR, 3 * SECOND);
	assert_string_equal(fleet.pads[PAD].departed, "JA02");
	assert_int_equal(fleet.pads[PAD].lifted_at, 100 * SECOND);
}
