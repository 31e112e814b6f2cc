/* tests/unit/extras/drivers/mavlink/strays.c -- which reports of another
 * MAVLink aircraft withdraw a clearance. The core gets its measurements from
 * fleet.h. */
/* test: short sanitized arm64 */
#include "unit/port/core_fixture.h"

#include "drivers/mavlink/fleet.h"

enum { STEP_MS = 100, WATCH_MS = 40000 };
/* Places are metres north of pad A. */
enum { AT_A = 0, AT_B = 30, AT_C = 200, FAR = 3000, NO_FIX = -1000, SILENT };

struct report {
	enum landed landed;
	int north, sink_rate;
	bool is_in_failsafe;
};

/* Each case has the usual report of JA02, and another one. */
static const struct report cases[][2] = {
	{{LANDING, FAR}, {LANDING, AT_B}},
	{{LANDING, FAR}, {LANDING, AT_A}},
	{{IN_AIR, FAR, 100}, {IN_AIR, AT_B, 100}},
	{{IN_AIR, AT_B}, {LANDING, AT_B}},
	{{IN_AIR, AT_B}, {IN_AIR, AT_B, .is_in_failsafe = true}},
	{{ON_GROUND, AT_B}, {IN_AIR, AT_B}},
	{{ON_GROUND, FAR}, {ON_GROUND, AT_A}},
	{{ON_GROUND, AT_C}, {UNDEFINED, AT_A}},
};
enum { CASES = sizeof(cases) / sizeof(cases[0]) };

static struct fleet fleet;
static time_ms period;    /* between two reports of JA02 */
static struct report own; /* JA01 repeats this in each step */

static struct position position_at(int north)
{
	if (north == NO_FIX)
		return (struct position){0};
	return (struct position){350000000 + 90 * north, 1390000000};
}

static void send_report(struct vehicle *vehicle, struct report report)
{
	struct position at = position_at(report.north);

	fleet_received(&fleet, vehicle);
	vehicle->is_in_failsafe = report.is_in_failsafe;
	fleet_landed(&fleet, vehicle, (uint8_t)report.landed);
	fleet_position(&fleet, vehicle, at.latitude, at.longitude);
	fleet_sink_rate(&fleet, vehicle, report.sink_rate);
}

/* Let JA02 report for a while. Return true if the core has aborted JA01. */
static bool is_aborted(struct report report, time_ms span)
{
	bool has_abort = false;

	for (time_ms i = 0; i < span; i += STEP_MS) {
		fleet.now = fixture.now += STEP_MS;
		if (own.north != SILENT)
			send_report(&fleet.vehicles[0], own);
		if (i % period == 0 && report.north != SILENT)
			send_report(&fleet.vehicles[1], report);
		for (size_t pad = 0; pad < PADS; pad++)
			fleet_pad_state(&fleet, pad, &fixture.pads[pad]);

		fixture.actions.count = 0;
		send_sync();
		send_pads();
		has_abort |= has_action(ACTION_ABORT, CORE_TX_NONE);
	}
	return has_abort;
}

static void start_fleet(void)
{
	const int places[PADS] = {AT_A, AT_B, AT_C};

	fleet = (struct fleet){.now = fixture.now,
		.opened_at = fixture.now,
		.radius = 5,
		.pad_count = PADS};
	for (size_t i = 0; i < PADS; i++)
		fleet.pads[i] = (struct fleet_pad){.has_position = true,
			.position = position_at(places[i])};
	fleet_add(&fleet, "JA01", -1);
	fleet_add(&fleet, "JA02", -1);
	own = (struct report){IN_AIR, FAR};
}

static void clear_in_fleet(const struct perch_reservation *r)
{
	fleet.pads[PAD_A].is_cleared = true;
	fleet.pads[PAD_A].movement = (struct movement){
		.aircraft = "JA01", .is_arrival = true, .until = r->until};
}

/* JA01 is cleared to land on A, and is still far away. */
static struct perch_reservation *begin_approach(struct report usual)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	start_fleet();
	is_aborted(usual, 4 * period + FLEET_POSITION_MS);
	r->flags = PERCH_AIRBORNE;
	send_ledger();
	clear(r);
	clear_in_fleet(r);
	return r;
}

TEST(one_stray_report_withdraws_no_clearance)
{
	unsigned faults = 0;

	for (period = 500; period <= FLEET_SILENT_MS; period += 500) {
		for (unsigned i = 0; i < CASES; i++) {
			begin_approach(cases[i][0]);
			if (is_aborted(cases[i][1], period) ||
				is_aborted(cases[i][0], WATCH_MS))
				faults |= 1u << i;
		}
	}
	assert_int_equal(faults, 0);
}

TEST(the_same_report_withdraws_it_if_it_lasts)
{
	for (period = 500; period <= 1000; period += 500) {
		for (unsigned i = 0; i < CASES; i++) {
			begin_approach(cases[i][0]);
			assert_true(is_aborted(
				cases[i][1], CORE_UNKNOWN_MS + period));
		}
	}
}

TEST(a_movement_withdraws_it_if_the_link_is_lost_before_it_has_lasted)
{
	const struct report last[][2] = {{{IN_AIR, AT_B}, {LANDING, AT_B}},
		{{IN_AIR, AT_B}, {IN_AIR, AT_B, .is_in_failsafe = true}},
		{{ON_GROUND, AT_B}, {TAKEOFF, AT_B}},
		{{ON_GROUND, AT_B}, {IN_AIR, AT_B}}};

	period = 500;
	for (size_t i = 0; i < sizeof(last) / sizeof(*last); i++) {
		begin_approach(last[i][0]);
		assert_false(is_aborted(last[i][1], FLEET_SETTLE_MS));
		assert_true(is_aborted((struct report){.north = SILENT},
			FLEET_SILENT_MS + period));
	}
}

TEST(a_descent_at_the_edge_of_a_pad_withdraws_it)
{
	period = 500;
	begin_approach((struct report){IN_AIR, AT_B + 4});
	assert_false(is_aborted((struct report){LANDING, AT_B + 4}, 1000));
	assert_false(is_aborted((struct report){LANDING, AT_B + 6}, 1000));
	assert_true(is_aborted((struct report){LANDING, AT_B + 4}, 1000));
}

TEST(a_descent_by_hand_at_the_edge_of_a_pad_withdraws_it)
{
	bool has_abort = false;

	period = 500;
	begin_approach((struct report){IN_AIR, AT_B + 4});
	for (int i = 0; i < 3; i++) {
		has_abort |= is_aborted(
			(struct report){IN_AIR, AT_B + 4, 100}, 3 * period);
		has_abort |= is_aborted(
			(struct report){IN_AIR, AT_B + 6, 100}, period);
	}
	assert_true(has_abort);
}

TEST(a_descent_by_hand_has_to_last_only_once)
{
	period = 500;
	begin_approach((struct report){IN_AIR, AT_B});
	assert_true(is_aborted((struct report){IN_AIR, AT_B, 100},
		FLEET_SETTLE_MS + 2 * period));
}

/* A touchdown counts after 2 s, and the pad is unknown until then. */
TEST(a_stray_report_before_the_touchdown_withdraws_no_clearance)
{
	const struct report parked = {ON_GROUND, FAR};

	period = 1000;
	for (time_ms ahead = 0; ahead <= CORE_UNKNOWN_MS; ahead += period) {
		begin_approach(parked);
		own = (struct report){LANDING, AT_A};
		assert_false(is_aborted(parked, FLEET_POSITION_MS));
		assert_false(
			is_aborted((struct report){ON_GROUND, AT_A}, period));
		assert_false(is_aborted(parked, ahead));

		own.landed = ON_GROUND;
		assert_false(is_aborted(parked, CORE_UNKNOWN_MS));
		assert_int_equal(fixture.pads[PAD_A].is, PAD_OCCUPIED);
	}
}

TEST(the_wait_after_a_restart_withdraws_no_clearance_at_the_touchdown)
{
	const struct report absent = {UNDEFINED, NO_FIX};

	period = 1000;
	for (time_ms wait = 0; wait < FLEET_POSITION_MS; wait += period) {
		struct perch_reservation *r =
			begin_approach((struct report){ON_GROUND, FAR});

		start_fleet();
		clear_in_fleet(r);
		own = (struct report){LANDING, AT_A};
		assert_false(is_aborted(absent, wait));

		own.landed = ON_GROUND;
		assert_false(is_aborted(
			absent, FLEET_POSITION_MS + FLEET_SETTLE_MS - wait));
		assert_int_equal(fixture.pads[PAD_A].is, PAD_OCCUPIED);
	}
}

TEST(a_gap_or_a_stray_position_after_the_touchdown_withdraws_no_clearance)
{
	const struct report parked = {ON_GROUND, FAR};
	const struct {
		int north;
		time_ms span;
	} faults[] = {{SILENT, 2 * CORE_UNKNOWN_MS}, {FAR, 1500}};

	period = 1000;
	for (size_t i = 0; i < sizeof(faults) / sizeof(*faults); i++) {
		begin_approach(parked);
		own = (struct report){LANDING, AT_A};
		assert_false(is_aborted(parked, FLEET_POSITION_MS));
		own.landed = ON_GROUND;
		assert_false(is_aborted(parked, FLEET_SETTLE_MS - STEP_MS));

		own.north = faults[i].north;
		assert_false(is_aborted(parked, faults[i].span));
		own.north = AT_A;
		assert_false(is_aborted(parked, CORE_UNKNOWN_MS));
		assert_int_equal(fixture.pads[PAD_A].is, PAD_OCCUPIED);
	}
}

TEST(a_touchdown_elsewhere_delays_no_withdrawal)
{
	period = 1000;
	begin_approach((struct report){IN_AIR, FAR});
	own = (struct report){ON_GROUND, FAR};
	assert_true(is_aborted((struct report){LANDING, AT_A},
		FLEET_SETTLE_MS + CORE_UNKNOWN_MS + period));
}

TEST(a_second_aircraft_on_the_pad_withdraws_it_later)
{
	const struct report beside = {ON_GROUND, AT_A};

	period = 1000;
	begin_approach((struct report){ON_GROUND, FAR});
	own = (struct report){ON_GROUND, AT_A};
	assert_true(is_aborted(beside, CORE_TOUCHDOWN_MS + period));
}

/* JA02 is switched on, but does not show where it is. */
TEST(a_restart_names_the_aircraft_that_it_waits_for)
{
	const struct report absent = {UNDEFINED, NO_FIX};
	const struct pad_state *state = &fixture.pads[PAD_A];

	period = 1000;
	struct perch_reservation *r =
		begin_approach((struct report){ON_GROUND, FAR});
	start_fleet();
	clear_in_fleet(r);
	assert_false(is_aborted(absent, CORE_UNKNOWN_MS + period));
	assert_int_equal(state->is, PAD_UNKNOWN);
	assert_string_equal(state->refusal, "waiting for reports of JA02");
	assert_false(state->is_silent); /* the staff need not come */
	assert_false(is_aborted(absent, WATCH_MS));
	assert_int_equal(state->is, PAD_EMPTY);
}

/* ArduPilot sends its landed state only on request. */
TEST(a_position_alone_does_not_end_that_wait)
{
	period = 1000;
	begin();
	start_fleet();
	is_aborted(
		(struct report){UNDEFINED, AT_B}, FLEET_POSITION_MS - period);
	assert_int_equal(fixture.pads[PAD_A].is, PAD_UNKNOWN);
}

/* JA03 is heard, and shows nothing. */
TEST(that_wait_hides_no_known_danger)
{
	const struct report dangers[] = {{ON_GROUND, AT_A}, {LANDING, AT_B}};

	period = 500;
	for (size_t i = 0; i < sizeof(dangers) / sizeof(*dangers); i++) {
		struct perch_reservation *r =
			begin_approach((struct report){IN_AIR, FAR});

		start_fleet();
		fleet_received(&fleet, fleet_add(&fleet, "JA03", -1));
		clear_in_fleet(r);
		assert_true(is_aborted(dangers[i], CORE_UNKNOWN_MS + period));
	}
}

TEST(that_wait_does_not_close_the_pad_of_a_parked_aircraft)
{
	period = 500;
	begin();
	start_fleet();
	fleet_received(&fleet, fleet_add(&fleet, "JA03", -1));
	is_aborted((struct report){ON_GROUND, AT_A}, CORE_UNKNOWN_MS + period);
	assert_int_equal(fixture.pads[PAD_A].is, PAD_UNKNOWN);
	assert_true(fixture.pads[PAD_A].is_precaution);
}
