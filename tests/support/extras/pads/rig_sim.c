/* tests/support/extras/pads/rig_sim.c -- tests the driver `sim`. A second
 * driver, at another port of the same simulated world, sends the aircraft.
 */
#include "support/extras/pads/rig.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "controller/drivers/sim/world.h"

struct sim_rig {
	char path[128];
	struct driver_setup elsewhere;
	void *other; /* driver at the other port */
};

static void begin(struct rig *rig, const struct driver_setup *setup)
{
	struct sim_rig *own = calloc(1, sizeof(*own));

	rig->own = own;
	snprintf(own->path, sizeof(own->path), "%s/world", rig->directory);
	rig_set(rig, "sim-world", own->path);
	if (rig->is_slow)
		rig_set(rig, "sim-late", "JA");
	own->elsewhere = *setup;
	own->elsewhere.port = "elsewhere";
	own->other = calloc(1, driver_find("sim")->size);
	rig->ops->driver->open(own->other, &own->elsewhere, rig->now);
}

static void end(struct rig *rig)
{
	struct sim_rig *own = rig->own;

	rig->ops->driver->end(own->other);
	remove(own->path);
	free(own->other);
	free(own);
}

/* Poll the driver of the other port: each poll moves the simulated world on. */
static void send_reports(struct rig *rig)
{
	struct sim_rig *own = rig->own;

	rig->ops->driver->poll(own->other, rig->now);
}

static void roll_in(struct rig *rig, size_t pad, const char *aircraft)
{
	struct movement movement = {0};

	snprintf(movement.aircraft, sizeof(movement.aircraft), "%s", aircraft);
	CHECK(rig->ops->driver->prepare(rig->device, pad, &movement) == ERR_OK);
}

/* Do nothing: simulated drones take off and land as soon as they are
 * cleared. */
static void do_nothing(struct rig *rig, size_t pad, const char *aircraft)
{
	(void)rig;
	(void)pad;
	(void)aircraft;
}

static bool is_on_other(const struct rig *rig, const char *aircraft)
{
	const struct sim_rig *own = rig->own;
	struct pad_state state;

	rig->ops->driver->pad_state(own->other, 0, &state);
	return state.is == PAD_OCCUPIED &&
	       strcmp(state.aircraft, aircraft) == 0;
}

static void run_until(struct rig *rig, const char *aircraft, bool is_on)
{
	for (int i = 0; is_on_other(rig, aircraft) != is_on; i++) {
		CHECK(i < 1000);
		rig->now += STEP_MS;
		send_reports(rig);
	}
}

/* Let the aircraft in the air never reach its port. */
static void prolong_flights(const struct rig *rig)
{
	static struct world world;
	FILE *file = fopen(((struct sim_rig *)rig->own)->path, "r+");

	CHECK(file != NULL && fseek(file, 16, SEEK_SET) == 0 &&
		fread(&world, sizeof(world), 1, file) == 1);
	for (size_t i = 0; i < world.drone_count; i++) {
		if (world.drones[i].phase == DRONE_FLYING)
			world.drones[i].until = INT64_MAX;
	}
	CHECK(fseek(file, 16, SEEK_SET) == 0 &&
		fwrite(&world, sizeof(world), 1, file) == 1);
	fclose(file);
}

/* Let the aircraft take off at the other port, and prepare its arrival here. */
static void fly_here(struct rig *rig, const char *aircraft)
{
	struct sim_rig *own = rig->own;
	const struct driver *driver = rig->ops->driver;
	struct movement movement = {.until = rig->now + 15000};

	snprintf(movement.aircraft, sizeof(movement.aircraft), "%s", aircraft);
	CHECK(driver->prepare(own->other, 0, &movement) == ERR_OK);
	run_until(rig, aircraft, true);
	CHECK(driver->clear_departure(own->other, 0, &movement) == ERR_OK);
	run_until(rig, aircraft, false);
	if (rig->is_slow)
		prolong_flights(rig);
	movement.is_arrival = true;
	CHECK(driver->prepare(rig->device, 0, &movement) == ERR_OK);
	rig->now += 60000; /* enough for the flight at 20 times normal speed */
	send_reports(rig);
}

static void intrude(struct rig *rig, size_t pad, const char *aircraft)
{
	(void)aircraft; /* the simulated world chooses the intruder's name */
	CHECK(rig->ops->driver->fault(rig->device, pad, "intruder", 600000) ==
		ERR_OK);
}

static void break_off(struct rig *rig, size_t pad, const char *aircraft)
{
	(void)aircraft;
	CHECK(rig->ops->driver->fault(rig->device, pad, "goaround", 600000) ==
		ERR_OK);
}

static void press(struct rig *rig, size_t pad)
{
	CHECK(rig->ops->driver->fault(rig->device, pad, "stop", 0) == ERR_OK);
}

static void silence(struct rig *rig, bool is_silent)
{
	time_ms how_long = is_silent ? 3600000 : 0;

	for (size_t i = 0; i < RIG_PADS; i++)
		CHECK(rig->ops->driver->fault(
			      rig->device, i, "lost", how_long) == ERR_OK);
}

/* The world's file is this device. */
static struct rig_wire wire(struct rig *rig, bool is_arrival)
{
	static struct world world;
	FILE *file = fopen(((struct sim_rig *)rig->own)->path, "r");

	(void)is_arrival;
	CHECK(file != NULL && fseek(file, 16, SEEK_SET) == 0 &&
		fread(&world, sizeof(world), 1, file) == 1);
	fclose(file);

	const struct world_pad *pad =
		&world.pads[world_pad(&world, "haneda", "A")];
	return (struct rig_wire){.is_permitted = rig->now < pad->cleared_until,
		.stops = pad->broken_off};
}

extern const struct driver driver_sim;

const struct rig_ops rig_sim = {
	.driver = &driver_sim,
	.begin = begin,
	.end = end,
	.send_reports = send_reports,
	.roll_in = roll_in,
	.depart = do_nothing,
	.fly_here = fly_here,
	.land = do_nothing,
	.intrude = intrude,
	.break_off = break_off,
	.press = press,
	.silence = silence,
	.wire = wire,
};
