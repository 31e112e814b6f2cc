/* tests/unit/controller/claims_fixture.h -- two MAVLink aircraft at a port with
 * two pads, whose claims are kept on a disk. */
#ifndef PERCH_TESTS_UNIT_CONTROLLER_CLAIMS_FIXTURE_H
#define PERCH_TESTS_UNIT_CONTROLLER_CLAIMS_FIXTURE_H

#include "unit/unit.h"

#include <perch/client.h>
#include <stdio.h>

#include "controller/drivers/mavlink/memory.h"
#include "unit/fixtures/directory.h"
#include "store/directory.h"

enum { SECOND = 1000, STEP_MS = 500, A = 0, B = 1, GUEST = -1 };
/* Places are metres north of pad A. */
enum { BESIDE = 4, APART = 30, FAR = 3000, NO_FIX = -1000 };

static struct test_craft {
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
	*one = (struct test_craft){"JA01", GUEST};
	*two = (struct test_craft){"JA02", GUEST};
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
	for (struct test_craft *craft = one; craft <= two; craft++) {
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
	for (struct test_craft *craft = one; craft <= two; craft++) {
		if (!craft->is_unlisted)
			craft->vehicle = memory_add(
				&fleet, &setup, craft->serial, craft->home);
	}
	settle();
}

static void jump(struct test_craft *craft, enum landed landed, int north)
{
	craft->is_on = true;
	craft->landed = landed;
	craft->north = north;
	settle();
}

/* An aircraft that flies far away first lifts off where it stands. */
static void be(struct test_craft *craft, enum landed landed, int north)
{
	if (craft->is_on && craft->landed == ON_GROUND && landed == IN_AIR &&
		north >= FAR)
		jump(craft, IN_AIR, craft->north);
	jump(craft, landed, north);
}

static void switch_off(struct test_craft *craft)
{
	craft->is_on = false;
	settle();
}

static void vacate(size_t pad)
{
	fleet_vacated(&fleet, pad, fleet.now, false);
	settle();
}

static void clear_to_land(const struct test_craft *craft, size_t pad)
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

__attribute__((unused)) static const char unheard[] =
	"not heard, may be here: JA01";
__attribute__((unused)) static const char too_close[] =
	"too close to this pad: JA01";
__attribute__((unused)) static const char off[] =
	"position off; if gone, report vacated: JA01";
__attribute__((unused)) static const char near[] =
	"near; if the pad is empty, report vacated: JA01";
__attribute__((unused)) static const char no_position[] =
	"no usable position of JA01";

#endif
