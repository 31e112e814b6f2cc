/* tests/unit/extras/drivers/mavlink/claims_fixture.h -- two MAVLink aircraft at
 * a port with two pads, with a disk and a simple model of the ledger. */
#ifndef PERCH_TESTS_UNIT_CONTROLLER_CLAIMS_FIXTURE_H
#define PERCH_TESTS_UNIT_CONTROLLER_CLAIMS_FIXTURE_H

#include "unit/unit.h"

#include <perch/client.h>
#include <stdio.h>

#include "drivers/mavlink/memory.h"
#include "unit/fixtures/directory.h"
#include "disk/directory.h"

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
/* The ledger. It takes the controller's reports only while `is_connected`. */
static struct perch_port record;
static struct perch_reservation booking; /* JA01's; without a pad: none */
static bool is_connected;
static const struct driver_setup setup = {
	.pad_count = 2, .pads = {"A", "B"}, .data = &data};

static void set_up(void)
{
	char why[200];

	directory_make(folder);
	assert_int_equal(directory_lock(&data, folder, "pads", why), ERR_OK);
	record = (struct perch_port){.pads_count = 2};
	booking = (struct perch_reservation){0};
	is_connected = false;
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

static void read_ledger(void)
{
	for (size_t pad = 0; pad < record.pads_count; pad++)
		fleet.pads[pad].record = record.pads[pad];
	fleet_timetable(&fleet, &setup, &booking, booking.pad[0] != '\0');
}

static struct perch_doubt *add_doubt(size_t pad, const char *aircraft)
{
	struct perch_pad *p = &record.pads[pad];
	size_t at = 0;

	while (at < p->doubts_count &&
		strcmp(p->doubts[at].aircraft, aircraft) != 0)
		at++;
	assert_true(at < sizeof(p->doubts) / sizeof(p->doubts[0]));
	if (at == p->doubts_count)
		p->doubts[p->doubts_count++] = (struct perch_doubt){0};
	p->doubts[at].time = fleet.now;
	snprintf(p->doubts[at].aircraft, DRIVER_NAME_SIZE, "%s", aircraft);
	return &p->doubts[at];
}

static void set_standing(size_t pad, const char *aircraft)
{
	struct perch_pad *p = &record.pads[pad];

	p->standing_count = 1;
	p->standing->time = fleet.now;
	snprintf(p->standing->aircraft, DRIVER_NAME_SIZE, "%s", aircraft);
}

/* Report the pads as the controller's core does, and read the result. */
static void report_pads(void)
{
	for (size_t pad = 0; pad < record.pads_count; pad++) {
		struct perch_pad *p = &record.pads[pad];
		struct pad_state state;

		fleet_pad_state(&fleet, pad, &state);
		if (state.is == PAD_EMPTY)
			p->standing_count = p->doubts_count = 0;
		else if (state.is == PAD_OCCUPIED)
			set_standing(pad, state.aircraft);
		else if (driver_has_departed(&state, p->standing->aircraft))
			p->standing_count = 0;
		if (state.doubt[0] != '\0')
			add_doubt(pad, strcmp(state.doubt, DRIVER_SEVERAL) == 0
					       ? ""
					       : state.doubt)
				->reported = true;
	}
	read_ledger();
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
	memory_save_marks(&fleet, &setup);
}

static void settle(void)
{
	for (time_ms i = 0; i < 6 * SECOND; i += STEP_MS)
		step();
	if (!is_connected)
		return;

	report_pads();
	while (memory_save_marks(&fleet, &setup))
		continue;
}

/* Start the controller, with pad B at this place. */
static void start(int north)
{
	time_ms now = fleet.now + 60 * SECOND;

	fleet = (struct fleet){
		.now = now, .opened_at = now, .radius = 5, .pad_count = 2};
	fleet.pads[A].position = position_at(0);
	fleet.pads[B].position = position_at(north);
	fleet.pads[A].has_position = fleet.pads[B].has_position =
		north != NO_FIX;

	memory_load_doubts(&fleet, &setup);
	for (struct test_craft *craft = one; craft <= two; craft++) {
		if (!craft->is_unlisted)
			craft->vehicle = memory_add(
				&fleet, &setup, craft->serial, craft->home);
	}
	read_ledger();
	settle();
}

/* Start a standby, or a controller with a new disk. */
__attribute__((unused)) static void start_on_new_disk(int north)
{
	char why[200];

	tear_down();
	directory_make(folder);
	assert_int_equal(directory_lock(&data, folder, "pads", why), ERR_OK);
	start(north);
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
	record.pads[pad].standing_count = record.pads[pad].doubts_count = 0;
	record.pads[pad].seen_empty = fleet.now;
	if (is_connected)
		read_ledger();
	fleet_vacated(&fleet, pad, fleet.now);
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

/* Make this the only reservation. It is JA01's. A landing that was due leaves a
 * doubt, unless it keeps its pad. */
static void book(struct perch_reservation r)
{
	if ((booking.flags & PERCH_AIRBORNE) != 0 &&
		booking.start <= fleet.now && booking.pad[0] != r.pad[0])
		add_doubt((size_t)(booking.pad[0] - 'A'), "JA01");

	booking = r;
	snprintf(booking.aircraft, sizeof(booking.aircraft), "JA01");
	booking.end = INT64_MAX;
	read_ledger();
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
__attribute__((unused)) static const char unidentified[] =
	"an aircraft may be here; if empty, report vacated";
__attribute__((unused)) static const char unlisted[] =
	"not listed, may be here: JA01";
__attribute__((unused)) static const char no_position[] =
	"no usable position of JA01";

#endif
