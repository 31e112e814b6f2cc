/* tests/unit/extras/drivers/pads.c -- the tests that every pad driver must
 * pass: the simulation, MAVLink, MQTT, a program, and the example of
 * run/docs/internals/drivers.md. For each driver, a rig (pads/rig.h) simulates
 * the device.
 *
 * The suite checks what the ledger relies on: a driver reports only what its
 * device has measured, no aircraft moves without a clearance, and a silent
 * device never counts as an empty pad. After each test, the rig confirms that
 * no command could have stopped a motor.
 */
/* test: ci sanitized arm64 optimised needs=mqtt */
/* test: seconds=40 sources=support/extras/pads */
/* test: links=perch_memory_broker */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "controller/drivers/sim/world.h"
#include "support/extras/pads/bench.h"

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

	/* The telemetry of ISO 5491 cannot tell it from a passer-by. */
	assert_int_equal(read_pad(0).is_unidentified, rig.ops == &rig_iso5491);
}

/* Something else comes onto the pad, while the cleared aircraft is still in the
 * air. */
static void an_object_is_not_the_cleared_aircraft(void)
{
	finish();
	begin_slowly(rig.ops);
	fly_here(B);
	fly_here(A);
	assert_int_equal(clear_arrival(A), ERR_OK);
	rig.ops->intrude(&rig, 0, B);

	for (time_ms i = 0; i < SOON_MS; i += STEP_MS) {
		step();
		struct pad_state state = read_pad(0);
		if (state.is != PAD_OCCUPIED || state.is_unidentified)
			continue;
		assert_string_not_equal(state.aircraft, "");
		assert_string_not_equal(state.aircraft, A);
	}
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
	/* An aircraft is the device only of a pad where it may be. */
	if (driver() == rig_mavlink.driver) {
		fly_here(A);
		assert_int_equal(clear_arrival(A), ERR_OK);
	}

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

static void a_new_pad_needs_no_restart(void)
{
	restart_with_pads(1);
	wait_for(0, PAD_EMPTY);
	roll_in(A);
	assert_int_equal(clear_departure(A, LONG_MS), ERR_OK);

	add_pad();
	assert_int_equal(read_pad(0).is, PAD_OCCUPIED);
	departs(A);
	(void)driver()->abort(rig.device, 0);

	rig.pad_count++;
	wait_for(1, PAD_EMPTY);
	rig.ops->roll_in(&rig, 1, B);
	wait_for(1, PAD_OCCUPIED);
	assert_int_equal(read_pad(0).is, PAD_EMPTY);
}

static void a_new_pad_may_be_occupied(void)
{
	if (rig.ops == &rig_sim)
		return; /* its world moves a drone away that nobody needs */
	rig.ops->roll_in(&rig, 1, B);
	restart_with_pads(1);
	advance(SOON_MS);

	add_pad();
	for (time_ms i = 0; read_pad(1).is != PAD_OCCUPIED; i += STEP_MS) {
		assert_int_equal(read_pad(1).is, PAD_UNKNOWN);
		assert_true(i < SOON_MS);
		rig.pad_count = 2;
		step();
	}
}

/* Only the driver `mqtt` needs a setting for each pad. */
static void a_pad_without_a_device_stops_no_other(void)
{
	add_pad();
	for (int i = 0; i < 2; i++) {
		advance(SOON_MS);
		assert_int_equal(read_pad(0).is, PAD_EMPTY);
		if (driver() == rig_dji.driver) {
			assert_int_equal(read_pad(2).is, PAD_UNKNOWN);
			assert_non_null(
				strstr(read_pad(2).refusal, "mqtt-devices"));
			assert_int_equal(send_order(2, driver()->clear_arrival,
						 B, true, LONG_MS),
				ERR_UNREACHABLE);
			assert_int_equal(driver()->close(rig.device, 2),
				ERR_UNREACHABLE);
		}
		restart_with_pads(3);
	}
	wait_for(0, PAD_EMPTY);
	lands_when_cleared();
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
	{"a stranger is not the cleared aircraft",
		an_object_is_not_the_cleared_aircraft},
	{"goes around", goes_around},
	{"an intruder is seen", intruder_is_seen},
	{"silence is unknown", silence_is_unknown},
	{"lost with an aircraft on it", lost_with_an_aircraft_on_it},
	{"lost in the middle of a landing", lost_in_the_middle_of_a_landing},
	{"measured anew after a restart", measured_anew_after_a_restart},
	{"a new pad needs no restart", a_new_pad_needs_no_restart},
	{"a new pad may be occupied", a_new_pad_may_be_occupied},
	{"a pad without a device", a_pad_without_a_device_stops_no_other},
};

/* ---- no driver stops the motors of an aircraft that may be in the air ---- */

enum trouble { NO_TROUBLE, SILENCE, RESTART, LOST_ORDERS, TROUBLES };

/* Let an aircraft move for this long, and then withdraw its permission in every
 * way. The driver may still believe that it stands on the pad. */
static void withdraw_in_flight(
	bool is_arrival, time_ms after, enum trouble trouble)
{
	struct movement movement = {
		.aircraft = "JA01", .is_arrival = is_arrival};

	(is_arrival ? fly_here : roll_in)(A);
	movement.until = rig.now + SOON_MS;
	assert_int_equal(
		is_arrival ? clear_arrival(A) : clear_departure(A, SOON_MS),
		ERR_OK);
	(is_arrival ? rig.ops->land : rig.ops->depart)(&rig, 0, A);
	advance(after);

	if (trouble == SILENCE) {
		set_silent(true);
		wait_for(0, PAD_UNKNOWN);
	} else if (trouble != NO_TROUBLE) {
		close_driver();
		open_driver();
	}
	if (trouble == RESTART && driver()->resume != NULL)
		driver()->resume(rig.device, 0, &movement);

	(void)driver()->abort(rig.device, 0);
	advance(SECOND);
	(void)(is_arrival ? clear_arrival(A) : clear_departure(A, SECOND));
	(void)driver()->close(rig.device, 0);
	advance(SECOND);
	(void)send_order(0, driver()->prepare, B, false, LONG_MS);
	advance(SOON_MS);
	if (trouble == SILENCE)
		set_silent(false);
	advance(SECOND);
}

static void motors_keep_running(const struct rig_ops *ops)
{
	const time_ms delays[] = {0, SECOND, 8 * SECOND};

	print_message("  %s: motors keep running\n", ops->driver->name);
	for (enum trouble trouble = 0; trouble < TROUBLES; trouble++) {
		for (size_t i = 0; i < 2 * 3; i++) {
			begin(ops);
			withdraw_in_flight(i % 2 == 1, delays[i / 2], trouble);
			finish();
		}
	}
}

static void run_suite(const struct rig_ops *ops)
{
	for (size_t i = 0; i < sizeof(suite) / sizeof(suite[0]); i++) {
		print_message("  %s: %s\n", ops->driver->name, suite[i].name);
		begin(ops);
		suite[i].run();
		finish();
	}
	motors_keep_running(ops);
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
	world_clear(&world, home, &movement, now);
	world_step(&world, now);
	world_step(&world, now += LONG_MS);
	world_pad_state(&world, home, now, &seen);
	assert_int_equal(seen.is, PAD_OCCUPIED);
	world.permille[FAULT_STUCK] = 0;
	world_step(&world, now += 2 * LONG_MS); /* the fault has ended */
	world_clear(&world, home, &movement, now);
	world_step(&world, now);
	world_step(&world, now += 11 * LONG_MS);
	world_pad_state(&world, home, now, &seen);
	assert_int_equal(seen.is, PAD_EMPTY);
	world.permille[FAULT_INTRUDER] = 1000;
	movement.is_arrival = true;
	assert_int_equal(world_prepare(&world, away, &movement, now), ERR_OK);
	world_clear(&world, away, &movement, now);
	world_step(&world, now);
	world_step(&world, now += LONG_MS);
	world_pad_state(&world, away, now, &seen);
	assert_string_equal(seen.aircraft, "INTRUDER1");
	assert_int_equal(seen.broken_off, 1);
}

TEST(a_late_drone_starts_at_the_end_of_its_clearance)
{
	static struct world world;
	struct movement late = {.aircraft = "JU01", .until = 100 * SECOND};
	struct movement other = {.aircraft = "JA01", .until = 100 * SECOND};
	struct pad_state seen[2];

	world_start(&world, 1, WORLD_SPEED_MAX);
	memcpy(world.late, "JU", 2);
	int pads[] = {
		world_pad(&world, "naha", "A"), world_pad(&world, "naha", "B")};
	for (int i = 0; i < 2; i++) {
		const struct movement *movement = i == 0 ? &late : &other;

		assert_int_equal(
			world_prepare(&world, pads[i], movement, 0), ERR_OK);
		world_clear(&world, pads[i], movement, 0);
	}

	for (time_ms now = 0; now < late.until; now += SECOND) {
		world_step(&world, now);
		world_pad_state(&world, pads[0], now, &seen[0]);
		world_pad_state(&world, pads[1], now, &seen[1]);
		if (now == 80 * SECOND) {
			assert_int_equal(seen[0].is, PAD_OCCUPIED);
			assert_int_equal(seen[1].is, PAD_EMPTY);
		}
	}
	assert_int_equal(seen[0].is, PAD_EMPTY);
}

/* The port renews the clearance whenever half of its time is over. */
TEST(a_late_drone_lands_in_an_emergency)
{
	static struct world world;
	struct movement landing = {.aircraft = "JU01", .is_arrival = true};
	struct pad_state seen = {};

	world_start(&world, 1, WORLD_SPEED_MAX);
	memcpy(world.late, "JU", 2);
	int pad = world_pad(&world, "naha", "A");

	time_ms now = 0;
	for (; now < 600 * SECOND && seen.is != PAD_OCCUPIED; now += 20) {
		if (now % (60 * SECOND) == 0) {
			landing.until = now + 120 * SECOND;
			world_clear(&world, pad, &landing, now);
		}
		world_step(&world, now);
		world_pad_state(&world, pad, now, &seen);
	}
	assert_in_range(now, 105 * SECOND, 106 * SECOND);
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
	world_clear(world, pad, &movement, at);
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
		world_clear(&world, haneda, &movement, now + 2 * SECOND);
		world_step(&world, now + 2 * SECOND);
		world_step(&world, now + 3 * SECOND);
	}
	/* The last one comes back. Then it leaves its hangar through a port of
	 * another driver, and lands at naha. */
	lands_in(&world, haneda, movement.aircraft, now);
	lands_in(&world, naha, movement.aircraft, now + LONG_MS);
}

/* Roll a drone out for a take-off, and check that it is on the pad. */
static void rolls_out(
	struct world *world, int pad, const char *name, time_ms at)
{
	struct movement movement = {0};
	struct pad_state seen;

	snprintf(movement.aircraft, sizeof(movement.aircraft), "%s", name);
	assert_int_equal(world_prepare(world, pad, &movement, at), ERR_OK);
	world_step(world, at + SECOND);
	world_pad_state(world, pad, at + SECOND, &seen);
	assert_string_equal(seen.aircraft, name);
}

/* For a while, another program serves haneda. It starts the drones that were
 * rolled out there, and lands a drone that has left naha. */
TEST(a_port_is_replaced_and_returns)
{
	static struct world world;
	struct movement third = {.aircraft = "JA3", .until = 2 * LONG_MS};
	struct pad_state seen;

	world_start(&world, 1, WORLD_SPEED_MAX);
	int a = world_pad(&world, "haneda", "A");
	int b = world_pad(&world, "haneda", "B");
	int naha = world_pad(&world, "naha", "A");
	rolls_out(&world, a, "JA1", 0);
	rolls_out(&world, b, "JA2", 0);
	world_forget_elsewhere(&world, naha, "JA1");
	lands_in(&world, naha, "JA1", LONG_MS);
	rolls_out(&world, naha, "JA3", LONG_MS + SECOND);
	world_clear(&world, naha, &third, LONG_MS + SECOND);
	world_step(&world, LONG_MS + 2 * SECOND);

	world_forget(&world, "haneda", 2 * LONG_MS);
	world_pad_state(&world, b, 2 * LONG_MS, &seen);
	assert_int_equal(seen.is, PAD_EMPTY);
	lands_in(&world, b, "JA2", 2 * LONG_MS);
	rolls_out(&world, a, "JA3", 3 * LONG_MS);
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
		struct pad_state state = {.is = seconds[i][0],
			.measured = LONG_MS + (time_ms)i * SECOND};

		driver_settle(&real, &settling, &state);
		assert_int_equal(state.is, seconds[i][1]);
	}
}

/* A device restarts, prints its default state once, and goes on booting. An
 * aircraft was on the pad before, or has come during the silence. */
TEST(one_measurement_frees_no_pad)
{
	static const struct driver real = {.settle_ms = 2 * SECOND};

	for (enum pad_is was = PAD_EMPTY; was <= PAD_OCCUPIED; was++) {
		struct settling settling = {0};

		for (time_ms now = 0; now < 25 * SECOND; now += SECOND) {
			struct pad_state state = {.is = was, .measured = now};

			if (now >= 5 * SECOND)
				state.is = PAD_UNKNOWN;
			if (now >= 20 * SECOND)
				state = (struct pad_state){.is = PAD_EMPTY,
					.measured = 20 * SECOND};
			driver_settle(&real, &settling, &state);
			assert_int_equal(
				state.is, now >= 2 * SECOND && now < 5 * SECOND
						  ? was
						  : PAD_UNKNOWN);
		}
	}
}
