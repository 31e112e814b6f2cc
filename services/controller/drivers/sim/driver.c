/* controller/drivers/sim/driver.c -- the pad driver `sim`: simulated pads and
 * drones.
 *
 * The simulated world is one file, which the controllers of all ports share.
 * Each poll locks the file and advances the world to the present. If the file
 * cannot be read, or its content is invalid, the pads are reported as unknown,
 * like those of a silent device.
 */
#include "controller/driver.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "po/po.h"
#include "world.h"

static const char magic[16] = "perch-world 1\n";
static const char world_is_full[] =
	N_("too many simulated pads; use another sim-world");

/* Content of the file with the simulated world. */
struct world_image {
	char magic[16];
	struct world world;
};

struct sim {
	int fd;
	int changes_fd; /* readable after a write to the file; -1: none */
	time_ms now;
	struct driver_setup setup;
	bool only_watches;
	bool forgets;     /* the setting sim-forget */
	size_t pad_count; /* the first pads of the setup, which the world has */
	int pads[PERCH_PADS_MAX]; /* indices of the port's pads in world.pads */
	struct pad_state states[PERCH_PADS_MAX];
	bool must_abort[PERCH_PADS_MAX]; /* the device has missed an abort */
	struct {
		time_ms until; /* the end of the last press, as last read */
		time_ms pressed_at; /* the last poll that has read a press */
	} buttons[PERCH_PADS_MAX];
	struct world_image image, old_image;
};

static const struct setting settings[] = {
	{"sim-world", "FILE",
		"sim: file of the simulated world, which all controllers "
		"share; created if it does not exist"},
	{"sim-speed", "N",
		"sim: speed of a new world, 1 to 1000 times real time "
		"(default: 20)",
		"20"},
	{"sim-seed", "N",
		"sim: seed of the random faults of a new world (default: 1)",
		"1"},
	{"sim-faults", "LIST",
		"sim: random faults of a new world, per 1000 movements, like "
		"goaround=100,lost=5,overstay=20 (default: none)"},
	{"sim-late", "TEXT",
		"sim: in a new world, drones whose id begins with TEXT wait "
		"until the last seconds of a clearance before they use it "
		"(default: none)",
		""},
	{"sim-forget", NULL,
		"sim: at startup, discard the stored positions of this port's "
		"drones, because another program may have controlled the port"},
	{0},
};

/* ---- the file with the world ---- */

static bool needs_a_pad(const struct drone *drone)
{
	return drone->phase == DRONE_ROLLING || drone->phase == DRONE_PARKED ||
	       drone->phase == DRONE_STARTING ||
	       drone->phase == DRONE_LANDING || drone->phase == DRONE_LANDED ||
	       drone->phase == DRONE_LEAVING;
}

static bool is_sane(const struct world_image *image)
{
	const struct world *world = &image->world;

	if (memcmp(image->magic, magic, sizeof(magic)) != 0 ||
		world->pad_count > WORLD_PADS_MAX ||
		world->drone_count > WORLD_DRONES_MAX || world->speed == 0 ||
		memchr(world->late, 0, sizeof(world->late)) == NULL)
		return false;
	for (uint32_t i = 0; i < world->pad_count; i++) {
		const struct world_pad *pad = &world->pads[i];

		if (memchr(pad->port, 0, sizeof(pad->port)) == NULL ||
			memchr(pad->name, 0, sizeof(pad->name)) == NULL ||
			memchr(pad->cleared, 0, sizeof(pad->cleared)) == NULL)
			return false;
	}
	for (uint32_t i = 0; i < world->drone_count; i++) {
		const struct drone *drone = &world->drones[i];

		if (memchr(drone->name, 0, sizeof(drone->name)) == NULL ||
			memchr(drone->port, 0, sizeof(drone->port)) == NULL ||
			drone->phase > DRONE_LEAVING || drone->pad < -1 ||
			drone->pad >= (int32_t)world->pad_count ||
			(drone->pad < 0 && needs_a_pad(drone)))
			return false;
	}
	return true;
}

/* Lock and read the world's file. On an error, unlock it and return false. */
static bool lock_world(struct sim *sim)
{
	if (flock(sim->fd, LOCK_EX) != 0)
		return false;
	if (pread(sim->fd, &sim->image, sizeof(sim->image), 0) ==
			(ssize_t)sizeof(sim->image) &&
		is_sane(&sim->image)) {
		sim->old_image = sim->image;
		return true;
	}
	flock(sim->fd, LOCK_UN);
	return false;
}

/* Write the world's file if the world has changed, and unlock it. */
static bool unlock_world(struct sim *sim)
{
	/* Padding that differs only causes a needless write. */
	/* NOLINTNEXTLINE(bugprone-suspicious-memory-comparison) */
	int order = memcmp(&sim->old_image, &sim->image, sizeof(sim->image));
	bool good = order == 0 ||
		    pwrite(sim->fd, &sim->image, sizeof(sim->image), 0) ==
			    (ssize_t)sizeof(sim->image);

	flock(sim->fd, LOCK_UN);
	return good;
}

/* After the world, the file has two lists with a time for each pad: the end of
 * its last storm, and the end of the last press of its stop button. */
enum ending { ENDING_STORM, ENDING_PRESS };

static off_t place_of(const struct sim *sim, size_t pad, enum ending ending)
{
	size_t index = (size_t)ending * WORLD_PADS_MAX + (size_t)sim->pads[pad];

	return (off_t)(sizeof(sim->image) + index * sizeof(time_ms));
}

/* Return 0 if the pad has never had such an event. */
static time_ms read_end(const struct sim *sim, size_t pad, enum ending ending)
{
	time_ms until;

	return pread(sim->fd, &until, sizeof(until),
		       place_of(sim, pad, ending)) == (ssize_t)sizeof(until)
		       ? until
		       : 0;
}

static enum err write_end(
	struct sim *sim, size_t pad, enum ending ending, time_ms until)
{
	return pwrite(sim->fd, &until, sizeof(until),
		       place_of(sim, pad, ending)) == (ssize_t)sizeof(until)
		       ? ERR_OK
		       : ERR_UNREACHABLE;
}

/* Read the setting sim-faults, a list such as "goaround=100,lost=5". */
static void read_faults(const struct driver_setup *setup, struct world *world)
{
	const char *at = options_text(setup->options, "sim-faults");

	while (at != NULL && *at != '\0') {
		char name[16] = "";
		unsigned permille = 0;
		int size = 0;
		enum fault fault;

		sscanf(at, "%15[^=]=%4u%n", name, &permille, &size);
		fault = fault_find(name);
		if (size == 0 || (at[size] != ',' && at[size] != '\0') ||
			fault == FAULTS || permille > 1000)
			driver_refuse(setup, "sim-faults", at,
				"expected FAULT=RATE with a rate per 1000 "
				"movements, like goaround=100; the faults are "
				"lost, goaround, stuck, overstay and intruder");
		world->permille[fault] = permille;
		at += size + (at[size] == ',');
	}
}

/* If the world's file is empty, write a new world to it while it is locked. */
static void begin_world(struct sim *sim, const struct driver_setup *setup)
{
	uint64_t speed =
		options_number(setup->options, "sim-speed", 1, WORLD_SPEED_MAX);
	uint64_t seed =
		options_number(setup->options, "sim-seed", 1, INT64_MAX);

	if (flock(sim->fd, LOCK_EX) == 0 && lseek(sim->fd, 0, SEEK_END) == 0) {
		memcpy(&sim->image, magic, sizeof(magic)); /* sets .magic */
		world_start(&sim->image.world, seed, (unsigned)speed);
		read_faults(setup, &sim->image.world);
		snprintf(sim->image.world.late, sizeof(sim->image.world.late),
			"%s", options_text(setup->options, "sim-late"));
		if (pwrite(sim->fd, &sim->image, sizeof(sim->image), 0) !=
			(ssize_t)sizeof(sim->image))
			options_refuse(
				setup->options, "sim-world", strerror(errno));
	}
	flock(sim->fd, LOCK_UN);
}

/* Add the port's pads to the locked world, as far as it has room. */
static void find_pads(struct sim *sim)
{
	for (; sim->pad_count < sim->setup.pad_count; sim->pad_count++) {
		size_t i = sim->pad_count;

		sim->pads[i] = world_pad(
			&sim->image.world, sim->setup.port, sim->setup.pads[i]);
		if (sim->pads[i] < 0)
			break;
		sim->buttons[i].until = read_end(sim, i, ENDING_PRESS);
	}

	for (size_t i = sim->pad_count; i < sim->setup.pad_count; i++)
		driver_copy_reason(sim->states[i].refusal,
			view_text(po_text(sim->setup.japanese, world_is_full)));
}

static int watch_file(const char *path)
{
	int fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	if (fd < 0 || inotify_add_watch(fd, path, IN_MODIFY) >= 0)
		return fd;
	close(fd);
	return -1;
}

static void sim_open(void *self, const struct driver_setup *setup, time_ms now)
{
	struct sim *sim = self;
	const char *path = options_text(setup->options, "sim-world");

	sim->now = now;
	if (path == NULL || path[0] == '\0')
		options_refuse(setup->options, "sim-world",
			"specify the file of the simulated world");
	sim->fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (sim->fd < 0)
		driver_refuse(setup, "sim-world", path, strerror(errno));
	sim->changes_fd = watch_file(path);
	begin_world(sim, setup);
	sim->setup = *setup;

	bool is_read = lock_world(sim);
	if (is_read)
		find_pads(sim);
	sim->forgets = !sim->only_watches &&
		       options_flag(setup->options, "sim-forget");
	if (is_read && sim->forgets)
		world_forget(&sim->image.world, setup->port, now);
	if (!is_read || !unlock_world(sim) || sim->pad_count == 0)
		driver_refuse(setup, "sim-world", path,
			"the file is from another release, or has too many "
			"pads; remove it");
}

static bool sim_open_to_watch(
	void *self, const struct driver_setup *setup, time_ms now)
{
	if (setup->pad_count == 0)
		return false;
	((struct sim *)self)->only_watches = true;
	sim_open(self, setup, now);
	return true;
}

/* The next poll adds them to the world. */
static void sim_add_pads(
	void *self, const struct driver_setup *setup, time_ms now)
{
	(void)now;
	((struct sim *)self)->setup = *setup;
}

static void sim_end(void *self)
{
	struct sim *sim = self;
	close(sim->fd);
	if (sim->changes_fd >= 0)
		close(sim->changes_fd);
}

/* ---- functions of the driver ---- */

static void measure_weather(struct sim *sim, size_t pad)
{
	static const double calm[WEATHER_KINDS] = {3, 5, 0, 10000};
	static const double storm[WEATHER_KINDS] = {15, 22, 0, 10000};
	bool is_storm = sim->now < read_end(sim, pad, ENDING_STORM);

	for (size_t i = 0; i < WEATHER_KINDS; i++)
		sim->states[pad].weather[i] = (struct weather_reading){
			is_storm ? storm[i] : calm[i], sim->now};
}

/* A new end shows a press that has begun and ended between two polls. */
static void read_button(struct sim *sim, size_t pad)
{
	time_ms until = read_end(sim, pad, ENDING_PRESS);

	if (sim->now < until || until != sim->buttons[pad].until)
		sim->buttons[pad].pressed_at = sim->now;
	sim->buttons[pad].until = until;
	sim->states[pad].is_stop_pressed =
		driver_shows_press(sim->buttons[pad].pressed_at, sim->now);
}

/* Return false if the pad's device in the locked world is silent. If not, give
 * it the abort that it has missed. */
static bool reach(struct sim *sim, size_t pad)
{
	struct pad_state state;

	world_pad_state(&sim->image.world, sim->pads[pad], sim->now, &state);
	if (state.is == PAD_UNKNOWN)
		return false;

	if (sim->must_abort[pad])
		world_abort(&sim->image.world, sim->pads[pad], sim->now);
	sim->must_abort[pad] = false;
	return true;
}

static void sim_poll(void *self, time_ms now)
{
	struct sim *sim = self;
	struct inotify_event change;
	while (read(sim->changes_fd, &change, sizeof(change)) > 0)
		continue;
	bool good = !sim->only_watches && lock_world(sim);

	sim->now = now;
	if (good) {
		find_pads(sim);
		for (size_t i = 0; i < sim->pad_count; i++)
			(void)reach(sim, i);
		world_step(&sim->image.world, now);
		for (size_t i = 0; i < sim->pad_count; i++) {
			world_pad_state(&sim->image.world, sim->pads[i], now,
				&sim->states[i]);
			if (sim->states[i].is != PAD_UNKNOWN)
				measure_weather(sim, i);
		}
		good = unlock_world(sim);
	}
	for (size_t i = 0; !good && i < sim->pad_count; i++)
		sim->states[i].is = PAD_UNKNOWN;
	for (size_t i = 0; i < sim->pad_count; i++)
		read_button(sim, i);
}

/* Only a write to the file changes a pad on which no drone moves. */
static time_ms sim_rest(const void *self, int *fd)
{
	const struct sim *sim = self;
	const struct world *world = &sim->image.world;
	for (size_t i = 0; i < sim->pad_count; i++) {
		if (sim->must_abort[i] || sim->states[i].is_stop_pressed)
			return 0;
		for (uint32_t j = 0; j < world->drone_count; j++) {
			const struct drone *drone = &world->drones[j];
			if (drone->pad == sim->pads[i] && needs_a_pad(drone) &&
				drone->phase != DRONE_PARKED)
				return 0;
		}
	}
	*fd = sim->changes_fd;
	return *fd < 0 ? 0 : INT64_MAX;
}

static void sim_pad_state(const void *self, size_t pad, struct pad_state *out)
{
	*out = ((const struct sim *)self)->states[pad];
}

/* Lock the world before a pad's device gets an order. Return false if the
 * device is silent: then it does not receive orders, either. */
static bool lock_reachable(struct sim *sim, size_t pad)
{
	if (pad >= sim->pad_count || !lock_world(sim))
		return false;
	if (reach(sim, pad))
		return true;
	flock(sim->fd, LOCK_UN);
	return false;
}

static enum err sim_prepare(
	void *self, size_t pad, const struct movement *movement)
{
	struct sim *sim = self;
	enum err err;

	if (!lock_reachable(sim, pad))
		return ERR_UNREACHABLE;
	err = world_prepare(
		&sim->image.world, sim->pads[pad], movement, sim->now);
	return unlock_world(sim) ? err : ERR_UNREACHABLE;
}

static enum err sim_clear(
	void *self, size_t pad, const struct movement *movement)
{
	struct sim *sim = self;

	if (driver_is_in_the_way(&sim->states[pad], movement))
		return ERR_BUSY;
	if (!lock_reachable(sim, pad))
		return ERR_UNREACHABLE;
	if (movement->is_arrival && sim->forgets)
		world_forget_elsewhere(
			&sim->image.world, sim->pads[pad], movement->aircraft);
	/* An early arrival is cleared without time for a preparation. */
	if (movement->is_arrival)
		(void)world_prepare(
			&sim->image.world, sim->pads[pad], movement, sim->now);
	world_clear(&sim->image.world, sim->pads[pad], movement, sim->now);
	return unlock_world(sim) ? ERR_OK : ERR_UNREACHABLE;
}

static enum err sim_abort(void *self, size_t pad)
{
	struct sim *sim = self;

	sim->must_abort[pad] = true;
	if (!lock_reachable(sim, pad))
		return ERR_UNREACHABLE;
	return unlock_world(sim) ? ERR_OK : ERR_UNREACHABLE;
}

static enum err sim_close(void *self, size_t pad)
{
	struct sim *sim = self;

	sim->must_abort[pad] = true;
	if (!lock_reachable(sim, pad))
		return ERR_UNREACHABLE;
	world_close(&sim->image.world, sim->pads[pad], sim->now);
	return unlock_world(sim) ? ERR_OK : ERR_UNREACHABLE;
}

/* Cause a fault, also when the pad's device is silent. */
static enum err sim_fault(
	void *self, size_t pad, const char *name, time_ms how_long)
{
	struct sim *sim = self;
	enum fault fault = fault_find(name);
	if (pad >= sim->pad_count)
		return ERR_UNREACHABLE;
	if (strcmp(name, "wind") == 0)
		return write_end(sim, pad, ENDING_STORM, sim->now + how_long);
	if (strcmp(name, "stop") == 0)
		return write_end(sim, pad, ENDING_PRESS, sim->now + how_long);
	if (fault == FAULTS)
		return ERR_NOT_FOUND;
	if (!lock_world(sim))
		return ERR_UNREACHABLE;
	world_step(&sim->image.world, sim->now);
	world_fault(
		&sim->image.world, sim->pads[pad], fault, sim->now, how_long);
	return unlock_world(sim) ? ERR_OK : ERR_UNREACHABLE;
}

const struct driver driver_sim = {
	.name = "sim",
	.size = sizeof(struct sim),
	.settings = settings,
	.open = sim_open,
	.open_to_watch = sim_open_to_watch,
	.end = sim_end,
	.add_pads = sim_add_pads,
	.poll = sim_poll,
	.rest = sim_rest,
	.pad_state = sim_pad_state,
	.prepare = sim_prepare,
	.clear_departure = sim_clear,
	.clear_arrival = sim_clear,
	.abort = sim_abort,
	.close = sim_close,
	.fault = sim_fault,
};
