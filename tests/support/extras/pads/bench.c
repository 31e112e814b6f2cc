/* tests/support/extras/pads/bench.c -- see bench.h.
 */
#include "support/extras/pads/bench.h"

#include <stdio.h>
#include <string.h>
#include <sys/resource.h>

#include "clock/clock.h"
#include "unit/unit.h"

/* A driver call must not wait. Up to SLOW_MAX calls may sleep or spin for
 * CALL_MS or more, because starting a program sleeps, too. */
enum { CALL_MS = 200, SLOW_MAX = 3 };
enum { DAY_MS = 24 * 3600 * 1000 };

struct rig rig;
static struct options options = {
	.program = "unit_pads", .settings = rig.settings};
static struct driver_setup setup;
static unsigned slow; /* number of such calls */
bool may_be_empty;

/* ---- driver calls, and how long they take ---- */

const struct driver *driver(void)
{
	return rig.ops->driver;
}

struct pad_state read_pad(size_t pad)
{
	struct pad_state state;

	driver()->pad_state(rig.device, pad, &state);
	return state;
}

struct thread_usage {
	time_ms at, cpu_ms;
	long sleeps;
};

static struct thread_usage read_usage(void)
{
	struct rusage own;

	assert_int_equal(getrusage(RUSAGE_THREAD, &own), 0);
	return (struct thread_usage){
		.at = clock_monotonic(),
		.cpu_ms = (own.ru_utime.tv_sec + own.ru_stime.tv_sec) * 1000 +
			  (own.ru_utime.tv_usec + own.ru_stime.tv_usec) / 1000,
		.sleeps = own.ru_nvcsw,
	};
}

/* A call that was only preempted has not waited. */
static void timed(struct thread_usage begin)
{
	struct thread_usage end = read_usage();

	if (end.sleeps > begin.sleeps)
		slow += end.at - begin.at >= CALL_MS;
	else
		slow += end.cpu_ms - begin.cpu_ms >= CALL_MS;
}

/* Advance the clock by one step and poll the driver. */
void step(void)
{
	struct thread_usage begin;

	rig.now += STEP_MS;
	if (rig.ops->send_reports != NULL)
		rig.ops->send_reports(&rig);
	begin = read_usage();
	driver()->poll(rig.device, rig.now);
	timed(begin);
	if (!may_be_empty)
		assert_int_not_equal(read_pad(0).is, PAD_EMPTY);
}

void advance(time_ms how_long)
{
	for (time_ms i = 0; i < how_long; i += STEP_MS)
		step();
}

void wait_for(size_t pad, enum pad_is is)
{
	for (time_ms i = 0; read_pad(pad).is != is; i += STEP_MS) {
		assert_true(i < SOON_MS);
		step();
	}
}

enum err send_order(size_t pad,
	enum err (*order)(void *, size_t, const struct movement *),
	const char *aircraft, bool is_arrival, time_ms for_ms)
{
	struct movement movement = {
		.is_arrival = is_arrival, .until = rig.now + for_ms};
	struct thread_usage begin = read_usage();
	enum err err;

	snprintf(movement.aircraft, sizeof(movement.aircraft), "%s", aircraft);
	if (order != driver()->prepare)
		rig.ordered_at = rig.now;
	err = order == NULL ? ERR_OK : order(rig.device, pad, &movement);
	timed(begin);
	return err;
}

enum err clear_departure(const char *aircraft, time_ms for_ms)
{
	return send_order(
		0, driver()->clear_departure, aircraft, false, for_ms);
}

enum err clear_arrival(const char *aircraft)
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

void open_driver(void)
{
	rig.device = calloc(1, driver()->size);
	driver()->open(rig.device, &setup, rig.now);
}

bool open_driver_to_watch(void)
{
	rig.device = calloc(1, driver()->size);
	if (driver()->open_to_watch(rig.device, &setup, rig.now))
		return true;
	free(rig.device);
	rig.device = NULL;
	return false;
}

bool open_driver_to_hold(bool is_arrival)
{
	struct driver_setup held = setup;

	held.has_landing = is_arrival;
	held.has_take_off = !is_arrival;
	rig.device = calloc(1, driver()->size);
	return driver()->open_to_hold(rig.device, &held, rig.now);
}

bool open_driver_without_pads(void)
{
	struct driver_setup unnamed = setup;

	unnamed.pad_count = 0;
	rig.device = calloc(1, driver()->size);
	return driver()->open_to_watch(rig.device, &unnamed, rig.now);
}

void close_driver(void)
{
	if (driver()->end != NULL)
		driver()->end(rig.device);
	free(rig.device);
	rig.device = NULL;
}

void restart_with_pads(size_t count)
{
	close_driver();
	setup.pad_count = count;
	rig.pad_count = count < RIG_PADS ? count : RIG_PADS;
	open_driver();
}

void add_pad(void)
{
	setup.pad_count++;
	driver_add_pads(driver(), rig.device, &setup, rig.now);
}

void place_pads(const char *list)
{
	char name[2];
	double latitude, longitude;
	int size;

	memset(setup.positions, 0, sizeof(setup.positions));
	while (sscanf(list, "%1s@%lf:%lf%n", name, &latitude, &longitude,
		       &size) == 3) {
		setup.positions[name[0] - 'A'] =
			position_of_degrees(latitude, longitude);
		list += size + (list[size] == ',');
	}
	assert_string_equal(list, "");
	if (rig.device != NULL)
		driver()->move_pads(rig.device, &setup);
}

/* The clock is a day ahead, so a driver that reads the wall clock fails. */
static void begin_rig(const struct rig_ops *ops, bool is_slow)
{
	rig = (struct rig){.ops = ops,
		.now = clock_wall() + DAY_MS,
		.is_slow = is_slow,
		.pad_count = RIG_PADS};
	for (size_t i = 0; ops->driver->settings[i].name != NULL; i++)
		rig.settings[i] = ops->driver->settings[i];
	setup = (struct driver_setup){.port = "haneda",
		.pad_count = RIG_PADS,
		.pads = {"A", "B", "C"},
		.options = &options,
		.positions = {
			{350001000, 1390000000}, {350002000, 1390000000}}};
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

void begin(const struct rig_ops *ops)
{
	begin_rig(ops, false);
}

void begin_slowly(const struct rig_ops *ops)
{
	begin_rig(ops, true);
}

void finish(void)
{
	assert_true(slow <= SLOW_MAX);
	close_driver();
	if (driver() != driver_find("sim")) { /* its world has no motors */
		assert_non_null(rig.ops->spares_motors);
		assert_true(rig.ops->spares_motors(&rig));
	}
	rig.ops->end(&rig);
	assert_int_equal(rmdir(rig.directory), 0);
}

void set_silent(bool is_silent)
{
	rig.is_silent = is_silent;
	if (rig.ops->silence != NULL)
		rig.ops->silence(&rig, is_silent);
}

/* A device may name an aircraft later than it sees it, but never wrongly. */
void wait_for_aircraft(const char *aircraft)
{
	wait_for(0, PAD_OCCUPIED);
	for (time_ms i = 0; read_pad(0).aircraft[0] == '\0'; i += STEP_MS) {
		assert_true(i < SOON_MS && read_pad(0).must_be_ready);
		step();
	}
	assert_string_equal(read_pad(0).aircraft, aircraft);
}

void roll_in(const char *aircraft)
{
	rig.ops->roll_in(&rig, 0, aircraft);
	wait_for_aircraft(aircraft);
}

/* Let the aircraft try to depart for a minute. It must stay on the pad. */
void cannot_depart(const char *aircraft)
{
	may_be_empty = false;
	for (time_ms i = 0; i < LONG_MS; i += 5 * SECOND) {
		rig.ops->depart(&rig, 0, aircraft);
		advance(5 * SECOND);
		assert_int_equal(read_pad(0).is, PAD_OCCUPIED);
	}
	may_be_empty = true;
}

void departs(const char *aircraft)
{
	for (time_ms i = 0; read_pad(0).is != PAD_EMPTY; i += STEP_MS) {
		assert_true(i < SOON_MS);
		rig.ops->depart(&rig, 0, aircraft);
		step();
	}
	assert_true(read_pad(0).by_air);
}

/* Let an aircraft fly near this port, long enough that it counts. */
void fly_here(const char *aircraft)
{
	rig.ops->fly_here(&rig, aircraft);
	advance(3 * SECOND);
}

void lands(const char *aircraft)
{
	for (time_ms i = 0; read_pad(0).is != PAD_OCCUPIED; i += STEP_MS) {
		assert_true(i < SOON_MS);
		rig.ops->land(&rig, 0, aircraft);
		step();
	}
}
