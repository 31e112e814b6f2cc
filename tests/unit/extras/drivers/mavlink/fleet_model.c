/* tests/unit/extras/drivers/mavlink/fleet_model.c -- random flights of MAVLink
 * aircraft, whose true places the test knows. Positions are inexact, links and
 * satellites fail, the position of a parked aircraft jumps, and the controller
 * restarts. No pad with an aircraft may be empty, and no pad may stay unknown
 * when all aircraft are carried away and the staff have reported that. */
/* test: short arm64 */
#include "unit/unit.h"

#include <perch/client.h>
#include <stdio.h>

#include "base/random.h"
#include "drivers/mavlink/fleet.h"

enum { PADS = 3, CRAFTS = 3, FIELD = PADS, STEP_MS = 500, PHASE_STEPS = 16 };
enum { SEEDS = 300, STEPS = 1000, ERROR_M = 4, FAR_M = 3000 };

static struct craft {
	int place, goal; /* a pad, or FIELD */
	enum landed landed;
	bool is_booked, has_link, has_fix;
	bool is_known; /* its last flight was booked, or heard */
	int error;
	int jump; /* a further error of a parked aircraft, in metres */
	int steps, clear_steps; /* steps of this phase, and since a fault */
} crafts[CRAFTS];

static const char *const serials[CRAFTS] = {"JA01", "JA02", "JA03"};
static const struct driver_setup setup = {
	.pad_count = PADS, .pads = {"A", "B", "C"}};
static struct fleet fleet;
static struct random dice;
static int spacing;

static int below(int bound)
{
	return (int)random_below(&dice, (uint64_t)bound);
}

static struct position position_of(int place, int error)
{
	int north = (place == FIELD ? FAR_M : place * spacing) + error;

	return (struct position){350000000 + 90 * north, 1390000000};
}

/* Only the marks outlast a restart. claims.c tests their files. */
static void restart(void)
{
	static struct fleet old;

	old = fleet;
	fleet = (struct fleet){.now = old.now,
		.opened_at = old.now,
		.radius = ERROR_M + 1,
		.pad_count = PADS};
	for (int i = 0; i < PADS; i++)
		fleet.pads[i] = (struct fleet_pad){
			.has_position = true, .position = position_of(i, 0)};
	for (int i = 0; i < CRAFTS; i++) {
		struct vehicle_marks marks =
			fleet_marks(&old, &old.vehicles[i]);

		fleet_add(&fleet, serials[i], -1);
		for (size_t pad = 0; pad < PADS; pad++) {
			if ((marks.pads[MARK_DOUBT] >> pad & 1) != 0)
				fleet_restore(&fleet, serials[i], MARK_DOUBT,
					pad, old.now);
		}
	}
}

/* A flight begins only after the port has seen the end of the last one. */
static void fly(struct craft *craft)
{
	if (craft->landed == ON_GROUND && craft->clear_steps < PHASE_STEPS)
		return;
	if (craft->landed == ON_GROUND)
		craft->is_booked = false;
	if (++craft->steps < PHASE_STEPS || below(10) != 0)
		return;

	craft->steps = craft->clear_steps = 0;
	if (craft->landed == ON_GROUND) {
		craft->landed = TAKEOFF;
		craft->goal = below(PADS + 1);
		craft->is_booked = craft->goal != FIELD && below(3) != 0;
		craft->is_known = craft->is_booked;
	} else if (craft->landed == TAKEOFF) {
		craft->landed = IN_AIR;
		craft->place = FIELD;
	} else if (craft->landed == IN_AIR) {
		craft->landed = LANDING;
		craft->place = craft->goal;
	} else {
		craft->landed = ON_GROUND;
	}
}

static void disturb(struct craft *craft)
{
	craft->has_link ^= below(craft->has_link ? 80 : 40) == 0;
	craft->has_fix ^= below(craft->has_fix ? 120 : 40) == 0;
	if (below(8) == 0)
		craft->error = below(2 * ERROR_M + 1) - ERROR_M;

	/* The port must have seen where the aircraft has come down. */
	if (craft->landed != ON_GROUND) {
		craft->jump = 0;
		craft->is_known |= craft->clear_steps >= PHASE_STEPS / 2;
	} else if (craft->is_known && craft->clear_steps >= PHASE_STEPS &&
		   below(20) == 0) {
		craft->jump = (int[]){0, 15, -15, spacing, 500}[below(5)];
	}

	/* The port cannot know of an unbooked landing that it never sees. */
	if (!craft->is_booked && craft->landed == LANDING && craft->steps < 2)
		craft->has_link = craft->has_fix = true;
}

static void report(void)
{
	static struct perch_reservation list[CRAFTS];
	size_t count = 0;

	fleet.now += STEP_MS;
	for (int i = 0; i < CRAFTS; i++) {
		struct craft *craft = &crafts[i];
		struct vehicle *vehicle = &fleet.vehicles[i];
		struct position at =
			position_of(craft->place, craft->error + craft->jump);

		if (craft->is_booked) {
			list[count] = (struct perch_reservation){
				.pad = {setup.pads[craft->goal][0]},
				.flags = PERCH_AIRBORNE};
			snprintf(list[count++].aircraft, sizeof(list->aircraft),
				"%s", serials[i]);
		}
		craft->clear_steps++;
		if (!craft->has_link || !craft->has_fix)
			craft->clear_steps = 0;
		if (!craft->has_link)
			continue;

		/* Without a fix, one autopilot sends zeros, another nothing. */
		fleet_received(&fleet, vehicle);
		if (craft->has_fix)
			fleet_position(
				&fleet, vehicle, at.latitude, at.longitude);
		else if (i == 0)
			fleet_position(&fleet, vehicle, 0, 0);
		fleet_landed(&fleet, vehicle, (uint8_t)craft->landed);
	}
	fleet_timetable(&fleet, &setup, list, count);
}

/* True if no other aircraft can be ordered to land on this one. */
static bool is_protected(const struct craft *craft)
{
	struct pad_state state;

	/* The positions may end at the start of a descent, and the link just
	 * before that shows. Then the silence takes as long again to show. */
	if (craft->place == FIELD || craft->landed == TAKEOFF ||
		(craft->landed == LANDING &&
			craft->steps * STEP_MS < 2 * FLEET_SILENT_MS))
		return true;

	fleet_pad_state(&fleet, (size_t)craft->place, &state);
	if (craft->landed == ON_GROUND && craft->has_link)
		return state.is != PAD_EMPTY;
	return state.is != PAD_EMPTY || state.overhead[0] != '\0';
}

static void carry_all_away(void)
{
	for (int i = 0; i < CRAFTS; i++)
		crafts[i] = (struct craft){.place = FIELD,
			.landed = ON_GROUND,
			.has_link = true,
			.has_fix = true};
	for (int i = 0; i < PHASE_STEPS; i++)
		report();
	for (size_t i = 0; i < PADS; i++)
		fleet_vacated(&fleet, i, fleet.now);
	report();

	for (size_t i = 0; i < PADS; i++) {
		struct pad_state state;

		fleet_pad_state(&fleet, i, &state);
		assert_int_equal(state.is, PAD_EMPTY);
		assert_string_equal(state.overhead, "");
	}
}

static void run(unsigned seed)
{
	random_seed(&dice, seed);
	spacing = (int[]){4, 8, 12, 30, 200}[seed % 5];
	fleet = (struct fleet){.now = 1000000};
	restart();
	carry_all_away();

	for (int step = 0; step < STEPS; step++) {
		if (below(150) == 0)
			restart();
		for (int i = 0; i < CRAFTS; i++) {
			fly(&crafts[i]);
			disturb(&crafts[i]);
		}
		report();

		for (int i = 0; i < CRAFTS; i++) {
			if (!is_protected(&crafts[i]))
				fail_msg("seed %u, step %d: the pad of %s is "
					 "free",
					seed, step, serials[i]);
		}
	}
	carry_all_away();
}

TEST(a_pad_with_an_aircraft_is_never_free)
{
	for (unsigned seed = 0; seed < SEEDS; seed++)
		run(seed);
}
