/* tests/support/extras/pads/rig_program.c -- tests the driver `program` with
 * the example services/controller/drivers/program/pads.py, whose sensors are
 * files.
 *
 * To make the program hang, this rig puts a FIFO in the place of a file:
 * reading it waits until the rig closes its own end.
 */
#include "support/extras/pads/rig.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/check.h"
#include "clock/clock.h"

enum { DEADLINE_MS = 60000, ANSWER_MS = 20, FRESH_MS = 2000 };
/* The driver asks after 1 s. An answer shows that earlier commands are read. */
enum { ASKED_MS = 1300 };

struct program_rig {
	char command[256];
	char script[128],
		commands[128];       /* paths: the script copies all commands */
	char sensors[RIG_PADS][128]; /* paths of the sensors' files */
	/* While the program hangs: the aircraft on each pad, and the FIFOs. */
	char aircraft[RIG_PADS][DRIVER_NAME_SIZE];
	int fifos[RIG_PADS];
	char pid[128]; /* path of the file with the id of its process group */
};

static void begin(struct rig *rig, const struct driver_setup *setup)
{
	struct program_rig *own = calloc(1, sizeof(*own));

	signal(SIGPIPE, SIG_IGN); /* as signals_open() does */
	rig->own = own;
	snprintf(own->script, sizeof(own->script), "%s/run", rig->directory);
	snprintf(own->commands, sizeof(own->commands), "%s/commands",
		rig->directory);
	snprintf(own->pid, sizeof(own->pid), "%s/pid", rig->directory);
	FILE *file = fopen(own->script, "w");
	CHECK(file != NULL &&
		fprintf(file,
			"echo $$ >pid\n"
			"while read -r line; do echo \"$line\" >>commands\n"
			"case $line in %s) echo \"$line\";; esac; done |\n"
			"'" PERCH_SOURCE
			"/services/controller/drivers/program/pads.py'\n",
			rig->is_slow ? "measure*" : "*") >= 0);
	CHECK(fclose(file) == 0);

	snprintf(own->command, sizeof(own->command), "env -C %s sh run",
		rig->directory);
	rig_set(rig, "program", own->command);
	for (size_t i = 0; i < RIG_PADS; i++)
		snprintf(own->sensors[i], sizeof(own->sensors[i]), "%s/%s",
			rig->directory, setup->pads[i]);
}

static void end(struct rig *rig)
{
	struct program_rig *own = rig->own;

	for (size_t i = 0; i < RIG_PADS; i++)
		remove(own->sensors[i]);
	remove(own->script);
	remove(own->pid);
	remove(own->commands);
	free(own);
}

/* A pad's program must not stop motors for any of these commands. */
static bool spares_motors(struct rig *rig)
{
	const struct program_rig *own = rig->own;
	FILE *file = fopen(own->commands, "r");
	char line[128], word[32];
	bool is_safe = true;

	CHECK(file != NULL);
	while (is_safe && fgets(line, sizeof(line), file) != NULL) {
		snprintf(word, sizeof(word), " %.*s ", (int)strcspn(line, " "),
			line);
		is_safe = strstr(" measure prepare expect depart land stop ",
				  word) != NULL;
	}
	fclose(file);
	return is_safe;
}

static bool is_fresh(const struct rig *rig)
{
	for (size_t i = 0; i < rig->pad_count; i++) {
		struct pad_state state;

		rig->ops->driver->pad_state(rig->device, i, &state);
		if (state.is == PAD_UNKNOWN ||
			rig->now - state.measured >
				(rig->is_slow ? ASKED_MS : FRESH_MS))
			return false;
	}
	return true;
}

/* The program is a real process, but the rig's clock can be much faster. Wait
 * until the program has answered. */
static void send_reports(struct rig *rig)
{
	time_ms begin = clock_monotonic();

	while (!rig->is_silent && !is_fresh(rig)) {
		CHECK(clock_monotonic() - begin < DEADLINE_MS);
		poll(NULL, 0, 1);
		rig->ops->driver->poll(rig->device, rig->now);
	}
}

/* Replace the sensor's file at once: the program can read it at any time, and a
 * missing file means that the pad is empty. */
static void write_sensor(
	const struct program_rig *own, size_t pad, const char *aircraft)
{
	char path[sizeof(own->sensors[0]) + 4];
	FILE *file;

	snprintf(path, sizeof(path), "%s.new", own->sensors[pad]);
	file = fopen(path, "w");
	CHECK(file != NULL && fputs(aircraft, file) >= 0);
	CHECK(fclose(file) == 0 && rename(path, own->sensors[pad]) == 0);
}

/* Put an aircraft on the pad, and wait until the driver has asked for it. */
static void put(struct rig *rig, size_t pad, const char *aircraft)
{
	struct pad_state state = {0};

	write_sensor(rig->own, pad, aircraft);
	while (strcmp(state.aircraft, aircraft) != 0) {
		rig->now += STEP_MS;
		send_reports(rig);
		rig->ops->driver->poll(rig->device, rig->now);
		rig->ops->driver->pad_state(rig->device, pad, &state);
	}
}

/* Do nothing: the program lets aircraft move as soon as they are cleared. */
static void depart(struct rig *rig, size_t pad, const char *aircraft)
{
	(void)rig;
	(void)pad;
	(void)aircraft;
}

static void fly_here(struct rig *rig, const char *aircraft)
{
	(void)rig;
	(void)aircraft;
}

static void land(struct rig *rig, size_t pad, const char *aircraft)
{
	struct program_rig *own = rig->own;

	if (rig->is_silent)
		snprintf(own->aircraft[pad], DRIVER_NAME_SIZE, "%s", aircraft);
}

/* The program reads its switch only when it is asked. So hold the switch until
 * the driver has asked. */
static void press(struct rig *rig, size_t pad)
{
	const struct program_rig *own = rig->own;
	char path[sizeof(own->sensors[0]) + 5];
	struct pad_state state = {0};

	snprintf(path, sizeof(path), "%s.stop", own->sensors[pad]);
	FILE *file = fopen(path, "w");
	CHECK(file != NULL && fclose(file) == 0);

	for (int i = 0; !state.is_stop_pressed; i++) {
		CHECK(i < DEADLINE_MS / STEP_MS);
		rig->now += STEP_MS;
		send_reports(rig);
		rig->ops->driver->poll(rig->device, rig->now);
		rig->ops->driver->pad_state(rig->device, pad, &state);
	}
	CHECK(remove(path) == 0);
}

static void hang(struct program_rig *own, size_t pad)
{
	char path[sizeof(own->sensors[0]) + 4];
	FILE *file = fopen(own->sensors[pad], "r");

	own->aircraft[pad][0] = '\0';
	if (file != NULL) {
		(void)!fgets(own->aircraft[pad], DRIVER_NAME_SIZE, file);
		fclose(file);
	}
	snprintf(path, sizeof(path), "%s.new", own->sensors[pad]);
	CHECK(mkfifo(path, 0600) == 0);
	own->fifos[pad] = open(path, O_RDWR | O_CLOEXEC);
	CHECK(own->fifos[pad] >= 0 && rename(path, own->sensors[pad]) == 0);
}

static void go_on(struct program_rig *own, size_t pad)
{
	const char *aircraft = own->aircraft[pad];
	size_t size = strlen(aircraft);

	write_sensor(own, pad, aircraft);
	CHECK(write(own->fifos[pad], aircraft, size) == (ssize_t)size);
	close(own->fifos[pad]);
}

/* The driver starts a program again later. So let time pass until it answers.
 */
static void await_program(struct rig *rig)
{
	while (!is_fresh(rig)) {
		poll(NULL, 0, ANSWER_MS);
		rig->now += STEP_MS;
		rig->ops->driver->poll(rig->device, rig->now);
	}
}

static void silence(struct rig *rig, bool is_silent)
{
	for (size_t i = 0; i < RIG_PADS; i++)
		(is_silent ? hang : go_on)(rig->own, i);
	if (!is_silent)
		await_program(rig);
}

/* The program must have answered: one that starts has not written its id. */
static void kill_program(const struct program_rig *own)
{
	FILE *file = fopen(own->pid, "r");
	siginfo_t ended;
	char line[32];
	int pid;

	CHECK(file != NULL && fgets(line, sizeof(line), file) != NULL &&
		sscanf(line, "%d", &pid) == 1 && pid > 1);
	fclose(file);
	CHECK(kill(-pid, SIGKILL) == 0 &&
		waitid(P_PID, (id_t)pid, &ended, WEXITED | WNOWAIT) == 0);
}

/* The program crashes. Its device may keep a permission. */
static void cut(struct rig *rig, bool is_cut)
{
	if (is_cut)
		kill_program(rig->own);
	else
		await_program(rig);
}

/* A second "land" only moves the end of the permission. */
static struct rig_wire wire(struct rig *rig, bool is_arrival)
{
	const char *order = is_arrival ? "land A " : "depart A ";
	FILE *file = fopen(((struct program_rig *)rig->own)->commands, "r");
	struct rig_wire out = {0};
	char line[128];

	CHECK(file != NULL);
	while (fgets(line, sizeof(line), file) != NULL) {
		if (strncmp(line, order, strlen(order)) == 0) {
			out.starts += !out.is_permitted;
			out.is_permitted = true;
		} else if (strcmp(line, "stop A\n") == 0) {
			out.stops++;
			out.is_permitted = false;
		}
	}
	fclose(file);
	return out;
}

extern const struct driver driver_program;

const struct rig_ops rig_program = {
	.driver = &driver_program,
	.begin = begin,
	.end = end,
	.send_reports = send_reports,
	.roll_in = put,
	.depart = depart,
	.fly_here = fly_here,
	.land = land,
	.intrude = put,
	.press = press,
	.silence = silence,
	.cut = cut,
	.wire = wire,
	.spares_motors = spares_motors,
};
