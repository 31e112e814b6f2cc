/* tests/unit/pads.c -- the tests that every pad driver must pass: the
 * simulation, MAVLink, MQTT, a program, and the example of
 * services/controller/README.md. For each driver, a rig (pads/rig.h) simulates
 * the device.
 *
 * The suite checks what the ledger relies on: a driver reports only what its
 * device has measured, no aircraft moves without a clearance, and a silent
 * device never counts as an empty pad.
 */
#include "unit.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "controller/world.h"
#include "pads/rig.h"

/* A driver call must not wait. Up to SLOW_MAX calls may take CALL_MS or more,
 * because a busy machine can delay any call. */
enum {
	SECOND = 1000,
	SOON_MS = 15000,
	LONG_MS = 60000,
	CALL_MS = 200,
	SLOW_MAX = 3
};

static const char A[] = "JA01", B[] = "JA02";

static struct rig rig;
static struct options options = {
	.program = "unit_pads", .settings = rig.settings};
static struct driver_setup setup;
static unsigned slow;     /* driver calls of CALL_MS or more, in real time */
static bool may_be_empty; /* false: reporting pad 0 as empty is an error */

/* ---- driver calls, and how long they take ---- */

static const struct driver *driver(void)
{
	return rig.ops->driver;
}

static struct pad_state read_pad(size_t pad)
{
	struct pad_state state;

	driver()->pad_state(rig.device, pad, &state);
	return state;
}

static void timed(time_ms begin)
{
	slow += clock_monotonic() - begin >= CALL_MS;
}

/* Advance the clock by one step and poll the driver. */
static void step(void)
{
	time_ms begin;

	rig.now += STEP_MS;
	if (rig.ops->send_reports != NULL)
		rig.ops->send_reports(&rig);
	begin = clock_monotonic();
	driver()->poll(rig.device, rig.now);
	timed(begin);
	if (!may_be_empty)
		assert_int_not_equal(read_pad(0).is, PAD_EMPTY);
}

static void advance(time_ms how_long)
{
	for (time_ms i = 0; i < how_long; i += STEP_MS)
		step();
}

static void wait_for(size_t pad, enum pad_is is)
{
	for (time_ms i = 0; read_pad(pad).is != is; i += STEP_MS) {
		assert_true(i < SOON_MS);
		step();
	}
}

static enum err send_order(size_t pad,
	enum err (*order)(void *, size_t, const struct movement *),
	const char *aircraft, bool is_arrival, time_ms for_ms)
{
	struct movement movement = {
		.is_arrival = is_arrival, .until = rig.now + for_ms};
	time_ms begin = clock_monotonic();
	enum err err;

	snprintf(movement.aircraft, sizeof(movement.aircraft), "%s", aircraft);
	err = order == NULL ? ERR_OK : order(rig.device, pad, &movement);
	timed(begin);
	return err;
}

static enum err clear_departure(const char *aircraft, time_ms for_ms)
{
	return send_order(
		0, driver()->clear_departure, aircraft, false, for_ms);
}

static enum err clear_arrival(const char *aircraft)
{
	return send_order(0, driver()->clear_arrival, aircraft, true, LONG_MS);
}

/* ---- opening a driver with its device ---- */

void rig_set(struct rig *self, const char *name, const char *value)
{
	struct setting *setting = self->settings;

	while (strcmp(setting->name, name) != 0)
		setting++;
	setting->value = value;
}

static void open_driver(void)
{
	rig.device = calloc(1, driver()->size);
	driver()->open(rig.device, &setup, rig.now);
}

static void close_driver(void)
{
	if (driver()->end != NULL)
		driver()->end(rig.device);
	free(rig.device);
}

static void begin(const struct rig_ops *ops)
{
	rig = (struct rig){.ops = ops, .now = clock_wall()};
	for (size_t i = 0; ops->driver->settings[i].name != NULL; i++)
		rig.settings[i] = ops->driver->settings[i];
	setup = (struct driver_setup){.port = "haneda",
		.pad_count = RIG_PADS,
		.pads = {"A", "B"},
		.options = &options};
	slow = 0;
	may_be_empty = true;

	snprintf(
		rig.directory, sizeof(rig.directory), "/tmp/perch-pads-XXXXXX");
	assert_non_null(mkdtemp(rig.directory));

	ops->begin(&rig, &setup);
	open_driver();

	/* All pads are unknown until the device has reported something. */
	for (size_t i = 0; i < RIG_PADS; i++)
		assert_int_equal(read_pad(i).is, PAD_UNKNOWN);
	wait_for(0, PAD_EMPTY);
	wait_for(1, PAD_EMPTY);
}

static void finish(void)
{
	assert_true(slow <= SLOW_MAX);
	close_driver();
	rig.ops->end(&rig);
	assert_int_equal(rmdir(rig.directory), 0);
}

static void set_silent(bool is_silent)
{
	rig.is_silent = is_silent;
	if (rig.ops->silence != NULL)
		rig.ops->silence(&rig, is_silent);
}

/* A device may name an aircraft later than it sees it, but never wrongly. */
static void wait_for_aircraft(const char *aircraft)
{
	wait_for(0, PAD_OCCUPIED);
	for (time_ms i = 0; read_pad(0).aircraft[0] == '\0'; i += STEP_MS) {
		assert_true(i < SOON_MS && read_pad(0).must_be_ready);
		step();
	}
	assert_string_equal(read_pad(0).aircraft, aircraft);
}

static void roll_in(const char *aircraft)
{
	rig.ops->roll_in(&rig, 0, aircraft);
	wait_for_aircraft(aircraft);
}

/* Let the aircraft try to depart for a minute. It must stay on the pad. */
static void cannot_depart(const char *aircraft)
{
	may_be_empty = false;
	for (time_ms i = 0; i < LONG_MS; i += 5 * SECOND) {
		rig.ops->depart(&rig, 0, aircraft);
		advance(5 * SECOND);
		assert_int_equal(read_pad(0).is, PAD_OCCUPIED);
	}
	may_be_empty = true;
}

static void departs(const char *aircraft)
{
	for (time_ms i = 0; read_pad(0).is != PAD_EMPTY; i += STEP_MS) {
		assert_true(i < SOON_MS);
		rig.ops->depart(&rig, 0, aircraft);
		step();
	}
	assert_true(read_pad(0).by_air);
}

/* Let an aircraft fly near this port, long enough that it counts. */
static void fly_here(const char *aircraft)
{
	rig.ops->fly_here(&rig, aircraft);
	advance(3 * SECOND);
}

static void lands(const char *aircraft)
{
	for (time_ms i = 0; read_pad(0).is != PAD_OCCUPIED; i += STEP_MS) {
		assert_true(i < SOON_MS);
		rig.ops->land(&rig, 0, aircraft);
		step();
	}
}

/* ---- the tests that each driver must pass ---- */

static void measures(void)
{
	assert_in_range(read_pad(0).measured, rig.now - 5 * SECOND, rig.now);
	roll_in(A);
	assert_false(read_pad(0).by_air);
	assert_in_range(read_pad(0).measured, rig.now - 5 * SECOND, rig.now);
	assert_int_equal(read_pad(1).is, PAD_EMPTY);
}

static void nothing_leaves_uncleared(void)
{
	roll_in(A);
	send_order(0, driver()->prepare, A, false, LONG_MS);
	cannot_depart(A);
}

/* When another aircraft needs the pad, the simulation removes an aircraft that
 * has no clearance. */
static void makes_room(void)
{
	if (rig.ops != &rig_sim)
		return; /* only the simulation moves aircraft by itself */
	roll_in(A);
	assert_int_equal(clear_departure(A, STEP_MS), ERR_OK);
	send_order(0, driver()->prepare, B, false, LONG_MS);
	assert_string_equal(read_pad(0).aircraft, A);
	for (time_ms i = 0; strcmp(read_pad(0).aircraft, B) != 0;
		i += STEP_MS) {
		assert_true(i < SOON_MS);
		rig.now += 2 * STEP_MS; /* A's clearance expires */
		step();
		send_order(0, driver()->prepare, B, false, LONG_MS);
	}
	cannot_depart(B);
}

static void departs_once(void)
{
	roll_in(A);
	assert_int_equal(clear_departure(A, LONG_MS), ERR_OK);
	assert_int_equal(clear_departure(A, LONG_MS), ERR_OK);
	departs(A);
	if (rig.ops == &rig_sim)
		return; /* the simulated aircraft has flown away */
	rig.ops->roll_in(&rig, 0, A);
	wait_for(0, PAD_OCCUPIED);
	cannot_depart(A);
}

static void only_the_one_that_is_cleared(void)
{
	roll_in(A);
	(void)clear_departure(B, LONG_MS);
	cannot_depart(A);
}

static void only_in_time(void)
{
	roll_in(A);
	assert_int_equal(clear_departure(A, STEP_MS), ERR_OK);
	rig.now += 2 * STEP_MS;
	cannot_depart(A);
}

static void abort_is_received(void)
{
	roll_in(A);
	assert_int_equal(clear_departure(A, LONG_MS), ERR_OK);
	assert_int_equal(driver()->abort(rig.device, 0), ERR_OK);
	cannot_depart(A);
}

static void closed_is_closed(void)
{
	roll_in(A);
	assert_int_equal(clear_departure(A, LONG_MS), ERR_OK);
	assert_int_equal(driver()->close(rig.device, 0), ERR_OK);
	cannot_depart(A);
	send_order(0, driver()->prepare, A, false, LONG_MS);
	assert_int_equal(clear_departure(A, LONG_MS), ERR_OK);
	departs(A);
}

static void lands_when_cleared(void)
{
	fly_here(A);
	send_order(0, driver()->prepare, A, true, LONG_MS);
	assert_int_equal(read_pad(0).is, PAD_EMPTY);
	assert_int_equal(clear_arrival(A), ERR_OK);
	lands(A);
	assert_string_equal(read_pad(0).aircraft, A);
	assert_true(read_pad(0).by_air);
}

static void goes_around(void)
{
	uint32_t before = read_pad(0).broken_off;

	if (rig.ops->break_off == NULL)
		return;
	fly_here(A);
	assert_int_equal(clear_arrival(A), ERR_OK);
	rig.ops->land(&rig, 0, A);
	/* A simulated approach takes less than a second. */
	advance(rig.ops == &rig_sim ? STEP_MS : 3 * SECOND);
	rig.ops->break_off(&rig, 0, A);
	for (time_ms i = 0; read_pad(0).broken_off == before; i += STEP_MS) {
		assert_true(i < SOON_MS);
		step();
	}
	assert_int_equal(read_pad(0).is, PAD_EMPTY);
	assert_int_equal(read_pad(0).broken_off, before + 1);
}

/* With an unexpected aircraft, a pad is occupied or unknown, never empty. */
static void intruder_is_seen(void)
{
	fly_here(B);
	rig.ops->intrude(&rig, 0, B);
	step();
	may_be_empty = false;
	advance(20 * SECOND);
	may_be_empty = true;
}

/* The rule of all drivers: when the device falls silent, the pad becomes
 * unknown within five seconds. It becomes empty again only after the device has
 * reported so. Even if a driver breaks this rule, no aircraft gets a clearance
 * for the pad, because the contract rejects old measurements. */
static void silence_is_unknown(void)
{
	set_silent(true);
	wait_for(0, PAD_UNKNOWN);
	may_be_empty = false;
	advance(LONG_MS);
	assert_int_equal(read_pad(0).is, PAD_UNKNOWN);
	(void)clear_arrival(A); /* must neither crash nor wait */
	(void)send_order(0, driver()->prepare, A, true, LONG_MS);
	(void)driver()->abort(rig.device, 0);
	may_be_empty = true;
	set_silent(false);
	wait_for(0, PAD_EMPTY);
}

static void lost_with_an_aircraft_on_it(void)
{
	roll_in(A);
	may_be_empty = false;
	set_silent(true);
	wait_for(0, PAD_UNKNOWN);
	advance(LONG_MS);
	set_silent(false);
	wait_for(0, PAD_OCCUPIED);
	assert_string_equal(read_pad(0).aircraft, A);
}

static void lost_in_the_middle_of_a_landing(void)
{
	fly_here(A);
	assert_int_equal(clear_arrival(A), ERR_OK);
	rig.ops->land(&rig, 0, A);
	step();
	set_silent(true);
	wait_for(0, PAD_UNKNOWN);
	may_be_empty = false;
	advance(3 * SECOND);
	/* The aircraft lands while the device is silent. */
	rig.ops->land(&rig, 0, A);
	advance(SECOND);
	set_silent(false);
	wait_for(0, PAD_OCCUPIED);
	may_be_empty = true;
}

static void measured_anew_after_a_restart(void)
{
	roll_in(A);
	may_be_empty = false;
	close_driver();
	open_driver();
	assert_int_equal(read_pad(0).is, PAD_UNKNOWN);
	wait_for_aircraft(A);
	may_be_empty = true;
}

static const struct {
	const char *name;
	void (*run)(void);
} suite[] = {
	{"measures", measures},
	{"nothing leaves uncleared", nothing_leaves_uncleared},
	{"makes room", makes_room},
	{"departs once", departs_once},
	{"only the one that is cleared", only_the_one_that_is_cleared},
	{"only in time", only_in_time},
	{"abort is heard", abort_is_received},
	{"closed is closed", closed_is_closed},
	{"lands when cleared", lands_when_cleared},
	{"goes around", goes_around},
	{"an intruder is seen", intruder_is_seen},
	{"silence is unknown", silence_is_unknown},
	{"lost with an aircraft on it", lost_with_an_aircraft_on_it},
	{"lost in the middle of a landing", lost_in_the_middle_of_a_landing},
	{"measured anew after a restart", measured_anew_after_a_restart},
};

static void run_suite(const struct rig_ops *ops)
{
	for (size_t i = 0; i < sizeof(suite) / sizeof(suite[0]); i++) {
		print_message("  %s: %s\n", ops->driver->name, suite[i].name);
		begin(ops);
		suite[i].run();
		finish();
	}
}

TEST(sim)
{
	run_suite(&rig_sim);
}

TEST(mavlink)
{
	run_suite(&rig_mavlink);
}

TEST(mavlink_signed)
{
	run_suite(&rig_signed);
}

TEST(program)
{
	run_suite(&rig_program);
}

TEST(dji)
{
	run_suite(&rig_dji);
}

TEST(iso5491)
{
	run_suite(&rig_iso5491);
}

TEST(example)
{
	run_suite(&rig_file);
}

/* An impostor says once a second that the aircraft on the pad is in the air. */
static void impersonate(time_ms how_long, enum pad_is is)
{
	may_be_empty = false;
	for (time_ms i = 0; i < how_long; i += SECOND) {
		rig_impersonate(&rig, A);
		advance(SECOND);
		assert_int_equal(read_pad(0).is, is);
	}
}

TEST(an_impostor)
{
	begin(&rig_mavlink);
	roll_in(A);
	impersonate(LONG_MS, PAD_UNKNOWN);
	wait_for(0, PAD_OCCUPIED);
	assert_string_equal(read_pad(0).aircraft, A);
	may_be_empty = true;
	finish();
}

TEST(an_impostor_without_the_key)
{
	begin(&rig_signed);
	roll_in(A);
	impersonate(LONG_MS, PAD_OCCUPIED);
	may_be_empty = true;
	finish();
}

/* An autopilot goes on from another port. It counts when its old one has been
 * silent. */
TEST(a_new_address)
{
	begin(&rig_mavlink);
	roll_in(A);
	rig_change_address(&rig, A);
	may_be_empty = false;
	step();
	assert_int_equal(read_pad(0).is, PAD_UNKNOWN);
	advance(4 * SECOND);
	assert_int_equal(read_pad(0).is, PAD_OCCUPIED);
	may_be_empty = true;
	finish();
}

/* The controller restarts while an aircraft is on its approach. The pad is
 * still empty, because the open orders name this aircraft. */
TEST(restarts_during_a_landing)
{
	const struct movement landing = {
		.aircraft = "JA01", .is_arrival = true, .until = INT64_MAX};

	begin(&rig_mavlink);
	fly_here(A);
	assert_int_equal(clear_arrival(A), ERR_OK);
	rig.ops->land(&rig, 0, A);
	advance(3 * SECOND);
	close_driver();
	open_driver();
	driver()->resume(rig.device, 0, &landing);
	advance(10 * SECOND);
	assert_int_equal(read_pad(0).is, PAD_EMPTY);
	lands(A);
	assert_string_equal(read_pad(0).aircraft, A);
	finish();
}

/* The controller restarts while an aircraft takes off. The pad's new state is
 * the result of a flight, not of rolling. */
TEST(restarts_during_a_take_off)
{
	struct movement departure = {.aircraft = "JA01", .until = INT64_MAX};

	begin(&rig_mavlink);
	roll_in(A);
	close_driver();
	rig.ops->fly_here(&rig, A);
	open_driver();
	driver()->resume(rig.device, 0, &departure);
	wait_for(0, PAD_EMPTY);
	assert_true(read_pad(0).by_air);
	finish();
}

/* With a chance of 1000 permille, the simulation causes a fault at the next
 * movement. FAULT_STUCK: a cleared drone does not take off. FAULT_INTRUDER: a
 * drone without a clearance lands first. */
TEST(random_faults)
{
	static struct world world;
	struct movement movement = {.aircraft = "JA01", .until = 3600000};
	struct pad_state seen;
	time_ms now = LONG_MS;
	int home, away;

	world_start(&world, 1, 1);
	home = world_pad(&world, "haneda", "A");
	away = world_pad(&world, "naha", "A");
	assert_int_equal(world_prepare(&world, home, &movement, 0), ERR_OK);
	world.permille[FAULT_STUCK] = 1000;
	world_clear(&world, home, &movement);
	world_step(&world, now);
	world_step(&world, now += LONG_MS);
	world_pad_state(&world, home, now, &seen);
	assert_int_equal(seen.is, PAD_OCCUPIED);
	world.permille[FAULT_STUCK] = 0;
	world_step(&world, now += 2 * LONG_MS); /* the fault has ended */
	world_clear(&world, home, &movement);
	world_step(&world, now);
	world_step(&world, now += 11 * LONG_MS);
	world_pad_state(&world, home, now, &seen);
	assert_int_equal(seen.is, PAD_EMPTY);
	world.permille[FAULT_INTRUDER] = 1000;
	movement.is_arrival = true;
	assert_int_equal(world_prepare(&world, away, &movement, now), ERR_OK);
	world_clear(&world, away, &movement);
	world_step(&world, now);
	world_step(&world, now += LONG_MS);
	world_pad_state(&world, away, now, &seen);
	assert_string_equal(seen.aircraft, "INTRUDER1");
	assert_int_equal(seen.broken_off, 1);
}

/* Clear a drone to land, and check that it does. */
static void lands_in(struct world *world, int pad, const char *name, time_ms at)
{
	struct movement movement = {.is_arrival = true, .until = at + SECOND};
	struct pad_state seen;

	snprintf(movement.aircraft, sizeof(movement.aircraft), "%s", name);
	(void)world_prepare(world, pad, &movement, at);
	world_step(world, at);
	world_pad_state(world, pad, at, &seen);
	assert_int_equal(seen.is, PAD_EMPTY); /* the drone is not cleared */
	world_clear(world, pad, &movement);
	world_step(world, at);
	world_step(world, at + 50);
	world_pad_state(world, pad, at + 50, &seen);
	assert_string_equal(seen.aircraft, name);
	world_step(world, at + SECOND); /* the drone leaves the pad */
}

/* Drones come from ports with another driver, and fly back there. None circles
 * for ever, and none uses up the simulation's memory. */
TEST(flights_to_and_from_other_drivers)
{
	static struct world world;
	struct movement movement = {.aircraft = "JA000"};
	int haneda, naha;
	time_ms now = 0;

	world_start(&world, 1, WORLD_SPEED_MAX);
	haneda = world_pad(&world, "haneda", "A");
	naha = world_pad(&world, "naha", "A");
	for (int i = 0; i < 2 * WORLD_DRONES_MAX; i++, now += LONG_MS) {
		snprintf(movement.aircraft, sizeof(movement.aircraft), "JA%03d",
			i);
		lands_in(&world, haneda, movement.aircraft, now);
		movement.until = now + 3 * SECOND;
		assert_int_equal(
			world_prepare(&world, haneda, &movement, now + SECOND),
			ERR_OK);
		world_step(&world, now + 2 * SECOND);
		world_clear(&world, haneda, &movement);
		world_step(&world, now + 2 * SECOND);
		world_step(&world, now + 3 * SECOND);
	}
	/* The last one comes back. Then it leaves its hangar through a port of
	 * another driver, and lands at naha. */
	lands_in(&world, haneda, movement.aircraft, now);
	lands_in(&world, naha, movement.aircraft, now + LONG_MS);
}

/* Each driver of the table must have a simulated device (rig) here. */
TEST(every_driver_has_a_rig)
{
	static const struct rig_ops *const rigs[] = {
		&rig_sim, &rig_mavlink, &rig_program, &rig_dji};
	size_t count = 0;

	for (size_t i = 0; drivers[i] != NULL; i++, count++) {
		bool has_rig = false;
		for (size_t j = 0; j < 4; j++)
			has_rig = has_rig || rigs[j]->driver == drivers[i];
		assert_true(has_rig);
		assert_ptr_equal(driver_find(drivers[i]->name), drivers[i]);
	}
	assert_int_equal(count, 4);
	assert_null(driver_find("no such driver"));
}

/* A new state of a pad counts when it has lasted. Until then, the pad is
 * unknown. After a flicker, the old state counts at once. */
TEST(a_flickering_sensor)
{
	static const struct driver real = {.settle_ms = 2 * SECOND};
	struct settling settling = {0};
	/* Each second: the state that the sensor reports, and the one
	 * that counts. */
	const enum pad_is seconds[][2] = {
		{PAD_EMPTY, PAD_UNKNOWN},
		{PAD_EMPTY, PAD_UNKNOWN},
		{PAD_EMPTY, PAD_EMPTY},
		{PAD_OCCUPIED, PAD_UNKNOWN},
		{PAD_EMPTY, PAD_EMPTY},
		{PAD_OCCUPIED, PAD_UNKNOWN},
		{PAD_OCCUPIED, PAD_UNKNOWN},
		{PAD_OCCUPIED, PAD_OCCUPIED},
		{PAD_UNKNOWN, PAD_UNKNOWN},
		{PAD_OCCUPIED, PAD_OCCUPIED},
		{PAD_EMPTY, PAD_UNKNOWN},
		{PAD_UNKNOWN, PAD_UNKNOWN},
		{PAD_UNKNOWN, PAD_UNKNOWN},
		{PAD_EMPTY, PAD_UNKNOWN},
	};

	for (size_t i = 0; i < sizeof(seconds) / sizeof(seconds[0]); i++) {
		struct pad_state state = {.is = seconds[i][0]};

		driver_settle(&real, &settling, &state,
			LONG_MS + (time_ms)i * SECOND);
		assert_int_equal(state.is, seconds[i][1]);
	}
}
