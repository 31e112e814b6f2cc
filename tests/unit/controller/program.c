/* tests/unit/controller/program.c -- tests the pad driver `program` with
 * programs that print nonsense, end or hang.
 *
 * unit_pads tests the driver with a program that works. The programs here are
 * shell scripts, and the driver's clock moves only when a test moves it.
 */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <poll.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "clock/clock.h"
#include "service/child.h"
#include "controller/driver.h"
#include "controller/drivers/program/pad_report.h"
#include "unit/fixtures/directory.h"
#include "service/process.h"

enum { SECOND = 1000, DEADLINE_MS = 60000, STEP_MS = 5 };

static struct setting settings[] = {{.name = "program"}, {0}};
static struct options options = {
	.program = "unit_program", .settings = settings};
static struct driver_setup setup = {.port = "haneda",
	.pad_count = 2,
	.pads = {"A", "B"},
	.options = &options};
static const struct driver *driver;
static void *device;
static time_ms now = 10000000;

static void before(void)
{
	make_top();
	assert_true(signals_open() >= 0);
	driver = driver_find("program");
	device = calloc(1, driver->size);
}

static void after(void)
{
	free(device);
	remove_top();
}

AROUND_EACH(before, after);

/* Start the driver with a shell script. Its first argument is the test's
 * directory. */
static void set_script(const char *text)
{
	static char command[3 * PATH_SIZE];
	char path[PATH_SIZE];
	FILE *file = fopen(path_of(path, top, "script"), "w");

	assert_true(fputs(text, file) >= 0 && fclose(file) == 0);
	snprintf(command, sizeof(command), "sh %s %s", path, top);
	settings[0].value = command;
}

static void open_script(const char *text)
{
	set_script(text);
	driver->open(device, &setup, now);
}

static struct pad_state poll_pad(size_t pad)
{
	struct pad_state state;

	driver->poll(device, now);
	driver->pad_state(device, pad, &state);
	return state;
}

/* Poll until a pad has this state. The driver's clock goes on by `step` for
 * each STEP_MS of real time. */
static struct pad_state wait_pad(size_t pad, enum pad_is is, time_ms step)
{
	time_ms begin = clock_monotonic();
	struct pad_state state;

	while ((state = poll_pad(pad)).is != is) {
		assert_true(clock_monotonic() - begin < DEADLINE_MS);
		poll(NULL, 0, STEP_MS);
		now += step;
	}
	return state;
}

static struct pad_state wait_press(size_t pad)
{
	time_ms begin = clock_monotonic();
	struct pad_state state;

	while (!(state = poll_pad(pad)).is_stop_pressed) {
		assert_true(clock_monotonic() - begin < DEADLINE_MS);
		poll(NULL, 0, STEP_MS);
	}
	return state;
}

static bool exists(const char *name)
{
	char path[PATH_SIZE];

	return access(path_of(path, top, name), F_OK) == 0;
}

/* Create an empty file, for which a script waits. */
static void create(const char *name)
{
	char path[PATH_SIZE];
	FILE *file = fopen(path_of(path, top, name), "w");

	assert_true(file && fclose(file) == 0);
}

/* End a program that writes its commands to a file, and check them. */
static void assert_commands(const char *expected)
{
	char path[PATH_SIZE], text[200] = "";
	FILE *file;

	driver->end(device);
	file = fopen(path_of(path, top, "commands"), "r");
	assert_non_null(file);
	assert_true(fread(text, 1, sizeof(text) - 1, file) > 0);
	fclose(file);
	assert_string_equal(text, expected);
}

/* ---- lines ---- */

TEST(reads_refusals)
{
	static const char *const lines[][2] = {
		{"B refused rain", "rain"},
		{" B  refused  too much\twind \r", "too much?wind"},
		/* 64 bytes end inside the 22nd character. */
		{"B refused 風風風風風風風風風風風風風風風風風風風風風雨",
			"風風風風風風風風風風風風風風風風風風風風風"},
	};
	struct pad_report report;
	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		assert_null(pad_report_read(
			&report, &setup, view_text(lines[i][0])));
		assert_int_equal(report.pad, 1);
		assert_string_equal(report.refusal, lines[i][1]);
	}
}

/* A refusal stands beside the pad's state, and ends by itself. */
TEST(refuses_for_three_seconds)
{
	open_script("echo A refused cover stuck\n"
		    "while read command pad; do echo $pad empty; done\n");
	assert_string_equal(wait_pad(0, PAD_EMPTY, 0).refusal, "cover stuck");
	assert_string_equal(wait_pad(1, PAD_EMPTY, 0).refusal, "");
	now += DRIVER_REFUSAL_MS;
	assert_string_equal(wait_pad(0, PAD_EMPTY, 0).refusal, "");
	driver->end(device);
}

/* A press is no state, so it neither needs nor renews one. */
TEST(a_press_counts_on_an_unknown_pad)
{
	open_script("echo A stop; echo A unknown\n"
		    "echo B empty; echo B stop at the north gate\n"
		    "exec cat >$1/commands");
	assert_int_equal(wait_press(1).is, PAD_EMPTY);
	assert_true(poll_pad(0).is_stop_pressed);
	assert_int_equal(poll_pad(0).is, PAD_UNKNOWN);

	now += DRIVER_PRESS_MS;
	assert_false(poll_pad(0).is_stop_pressed);
	driver->end(device);
}

/* The controller was paused meanwhile, so the line is old. */
TEST(a_press_outlasts_its_program)
{
	siginfo_t ended;

	open_script("echo A stop");
	assert_int_equal(waitid(P_ALL, 0, &ended, WEXITED | WNOWAIT), 0);
	now += 10 * DRIVER_PRESS_MS;
	assert_true(poll_pad(0).is_stop_pressed);
	assert_true(poll_pad(0).is_stop_pressed);
	driver->end(device);
}

TEST(a_press_without_the_lease_stops_the_device_and_outlasts_the_takeover)
{
	set_script("mkdir $1/once || exit; echo A stop\n"
		   "while read command pad; do\n"
		   "[ $command = stop ] && echo $pad occupied JA01; done\n");
	assert_true(driver->open_to_watch(device, &setup, now));
	assert_true(wait_pad(0, PAD_OCCUPIED, 0).is_stop_pressed);

	assert_true(driver->enter_service(device, &setup));
	assert_true(poll_pad(0).is_stop_pressed);
	assert_int_equal(poll_pad(0).is, PAD_UNKNOWN);
	driver->end(device);
}

/* Its device would then ignore the controller that is in service. */
TEST(beside_another_controller_the_program_does_not_start)
{
	struct driver_setup shared = setup;

	shared.is_shared = true;
	set_script("exec cat");
	assert_false(driver->open_to_watch(device, &shared, now));
}

TEST(a_press_counts_before_the_pads_are_known)
{
	struct driver_setup unnamed = setup;

	unnamed.pad_count = 0;
	set_script("echo B stop; exec cat");
	assert_true(driver->open_to_watch(device, &unnamed, now));
	wait_press(0);
	driver->end(device);
}

TEST(reads_the_weather)
{
	static const struct driver_setup odd = {
		.pad_count = 1, .pads = {"weather"}};
	static const char *const bad[] = {"weather wind", "weather wind -1",
		"weather visibility 0xFFFF", "weather visibility 1e999",
		"weather wind 4,5", "weather wind 1.2.3",
		"weather wind 1 wind 2", "weather wind 1 snow 2",
		"weather wind 1 gust 1 rain 1 visibility 1 wind"};
	struct pad_report report;

	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_non_null(
			pad_report_read(&report, &odd, view_text(bad[i])));

	assert_null(pad_report_read(
		&report, &odd, view_text("weather occupied wind")));
	assert_true(report.is == PAD_OCCUPIED && report.has_weather == 0);

	assert_null(pad_report_read(
		&report, &odd, view_text("weather rain 9e-05 wind -1e-17")));
	assert_true(report.weather[WEATHER_RAIN] == 9e-5);
	assert_true(report.weather[WEATHER_WIND] == 0);

	assert_null(pad_report_read(
		&report, &odd, view_text("weather rain NaN gust -nan wind 3")));
	assert_true(report.weather[WEATHER_RAIN] == -1);
	assert_true(report.weather[WEATHER_WIND] == 3);

	open_script("echo weather visibility 5000 wind 2 gust 7\n"
		    "echo weather wind 4.5 gust unknown\n"
		    "while read command pad; do echo $pad empty; done\n");
	struct pad_state state = wait_pad(1, PAD_EMPTY, 0);
	assert_true(state.weather[WEATHER_WIND].value == 4.5);
	assert_true(state.weather[WEATHER_GUST].value < 0);
	assert_true(state.weather[WEATHER_VISIBILITY].value == 5000);
	assert_true(state.weather[WEATHER_VISIBILITY].at > 0);
	assert_int_equal(state.weather[WEATHER_RAIN].at, 0);

	driver->end(device);
}

TEST(reads_lines)
{
	static const struct {
		const char *line;
		size_t pad;
		enum pad_is is;
		bool by_air;
		const char *aircraft;
	} good[] = {
		{"A empty", 0, PAD_EMPTY, false, ""},
		{"B occupied", 1, PAD_OCCUPIED, false, ""},
		{" A\toccupied  JA01XY \r", 0, PAD_OCCUPIED, false, "JA01XY"},
		{"A landed JA01XY", 0, PAD_OCCUPIED, true, "JA01XY"},
		{"A landed JA.ｊｕ１２３４５６７８９０", 0, PAD_OCCUPIED, true,
			"JU1234567890"},
		{"A departed JA01XY", 0, PAD_EMPTY, true, ""},
		{"A unknown", 0, PAD_UNKNOWN, false, ""},
		{"A occupied 12345678901234567890123456789012", 0, PAD_OCCUPIED,
			false, "12345678901234567890123456789012"},
	};
	static const char *const bad[] = {"", "A", "empty", "a empty",
		"C empty", "A Empty", "A empt", "A emptyy",
		"A empty now please", "A refused", "A refused \r",
		"C refused rain", "C stop", "stop A", "A stopped",
		"A occupied 123456789012345678901234567890123",
		"A occupied JA01\x1b", "A occupied \xff", "\x01 A empty"};
	struct pad_report report;

	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		assert_null(pad_report_read(
			&report, &setup, view_text(good[i].line)));
		assert_int_equal(report.pad, good[i].pad);
		assert_int_equal(report.is, good[i].is);
		assert_int_equal(report.by_air, good[i].by_air);
		assert_string_equal(report.aircraft, good[i].aircraft);
	}
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_non_null(
			pad_report_read(&report, &setup, view_text(bad[i])));
}

/* The end of a line that is too long is no line of its own. */
TEST(ignores_nonsense)
{
	open_script("printf 'A empty\\nB occupied JA01\\n'\n"
		    "printf 'C empty\\n\\n\\001\\377\\n%0256dB empty\\n' 1\n"
		    "echo A landed JA02\n"
		    "exec cat >$1/commands");
	assert_string_equal(wait_pad(0, PAD_OCCUPIED, 0).aircraft, "JA02");
	assert_true(poll_pad(0).by_air);
	assert_string_equal(wait_pad(1, PAD_OCCUPIED, 0).aircraft, "JA01");
	driver->end(device);
	assert_true(exists("commands"));
}

/* The lines that are not understood are the only ones with a warning. */
TEST(a_wrong_line_is_no_all_clear)
{
	open_script("echo weather wind 2 gust 3\n"
		    "echo weather wind 21,5\n"
		    "echo A empty; echo A ocupied; echo A empty\n"
		    "while read command pad; do echo $pad empty; done\n");
	struct pad_state other = wait_pad(1, PAD_EMPTY, 0);
	assert_true(other.weather[WEATHER_WIND].value < 0);
	assert_true(other.weather[WEATHER_GUST].value < 0);

	assert_int_equal(poll_pad(0).is, PAD_UNKNOWN);
	assert_string_equal(poll_pad(0).refusal, "unreadable line: A ocupied");
	now += DRIVER_REFUSAL_MS;
	assert_string_equal(wait_pad(0, PAD_EMPTY, STEP_MS).refusal, "");
	driver->end(device);
}

/* A new state counts 2 s later, perhaps after the end of the clearance. */
TEST(a_movement_has_the_time_of_its_first_line)
{
	time_ms moved_at = now;

	open_script("echo A landed JA01; echo B departed\n"
		    "until [ -e $1/later ]; do sleep 0.01; done\n"
		    "echo A occupied JA01; echo B empty; exec cat >/dev/null");
	wait_pad(1, PAD_EMPTY, 0);
	now += 4 * SECOND;
	wait_pad(1, PAD_UNKNOWN, 0);
	create("later");

	assert_int_equal(wait_pad(1, PAD_EMPTY, 0).lifted_at, moved_at);
	assert_int_equal(poll_pad(0).landed_at, moved_at);
	driver->end(device);
}

/* A reader of tags can be slower than the pad's sensor. */
TEST(a_later_name_identifies_a_landing)
{
	struct movement order = {"JA01", true, now + 60 * SECOND};

	open_script("echo A empty\n"
		    "until [ -e $1/down ]; do sleep 0.01; done\n"
		    "echo A occupied\n"
		    "until [ -e $1/read ]; do sleep 0.01; done\n"
		    "echo A occupied JA01; echo B empty; exec cat >/dev/null");
	assert_false(wait_pad(0, PAD_EMPTY, 0).is_unidentified);
	driver->resume(device, 0, &order);
	create("down");
	assert_true(wait_pad(0, PAD_OCCUPIED, 0).is_unidentified);

	create("read");
	wait_pad(1, PAD_EMPTY, 0);
	assert_false(poll_pad(0).is_unidentified);
	assert_true(poll_pad(0).by_air);
	driver->end(device);
}

TEST(an_object_from_a_gap_has_not_landed)
{
	for (int gap = 0; gap < 2; gap++) {
		struct movement order = {"JA01", true, now + 60 * SECOND};
		char script[200], name[] = {(char)('0' + gap), '\0'};

		snprintf(script, sizeof(script),
			"echo A empty; until [ -e $1/%s ]; do sleep 0.01; "
			"done\n"
			"echo A occupied; exec cat >/dev/null",
			name);
		memset(device, 0, driver->size);
		open_script(script);
		wait_pad(0, PAD_EMPTY, 0);
		driver->resume(device, 0, &order);

		now += gap * 10 * SECOND;
		poll_pad(0);
		create(name);
		assert_int_equal(wait_pad(0, PAD_OCCUPIED, 0).by_air, !gap);
		driver->end(device);
	}
}

/* A line can wait while the controller's process or its machine is paused. */
TEST(ignores_old_lines)
{
	time_ms begin = clock_monotonic();

	open_script("echo A empty; touch $1/printed; exec cat");
	while (!exists("printed")) {
		assert_true(clock_monotonic() - begin < DEADLINE_MS);
		poll(NULL, 0, STEP_MS);
	}
	now += 4 * SECOND;
	assert_int_equal(poll_pad(0).is, PAD_UNKNOWN);
	driver->end(device);
}

/* ---- programs that end or hang ---- */

/* The pad is unknown as soon as the program has ended. The program is started
 * again. */
TEST(starts_again)
{
	open_script("if [ -e $1/again ]; then echo A occupied; exec cat; fi\n"
		    "touch $1/again; echo A empty; read a; read b; read c\n"
		    "exit 3");
	wait_pad(0, PAD_EMPTY, 0);
	/* The driver asks for the third time now. If the program was quicker
	 * than its first question, it needs another one. */
	now += SECOND;
	wait_pad(0, PAD_UNKNOWN, STEP_MS);
	wait_pad(0, PAD_OCCUPIED, STEP_MS * 10);
	driver->end(device);
}

/* True unless the process has ended. It can still be a zombie then. */
static bool runs(pid_t pid)
{
	char path[64], line[256] = "";
	const char *name_end;
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%d/stat", (int)pid);
	file = fopen(path, "r");
	if (file == NULL)
		return false;
	(void)!fgets(line, sizeof(line), file);
	fclose(file);
	name_end = strrchr(line, ')');
	return name_end != NULL && name_end[2] != 'Z' && name_end[2] != 'X';
}

/* A process that the program has started ends with it. Otherwise, two processes
 * could control the device after the restart. */
TEST(no_second_program)
{
	char path[PATH_SIZE], id[32] = "";
	FILE *file;

	open_script("if [ -e $1/helper ]; then echo A empty; exec cat; fi\n"
		    "sh -c 'echo $$ >$0/new; mv $0/new $0/helper\n"
		    "exec sleep 1000' $1 3<&- 2<&- &\n"
		    "until [ -e $1/helper ]; do sleep 0.01; done");
	wait_pad(0, PAD_EMPTY, STEP_MS * 10);
	file = fopen(path_of(path, top, "helper"), "r");
	assert_non_null(file);
	assert_non_null(fgets(id, sizeof(id), file));
	fclose(file);
	assert_false(runs((pid_t)strtol(id, NULL, 10)));
	driver->end(device);
}

/* An order waits in the input of a program that hangs. When the time of the
 * order is over, the program is killed, because it could still obey. */
TEST(no_late_take_off)
{
	struct movement order = {.aircraft = "JA01", .until = now + 9 * SECOND};

	open_script("if [ -e $1/hangs ]; then echo A empty; exec cat; fi\n"
		    "mkfifo $1/hangs; echo A occupied JA01\n"
		    "read line <$1/hangs; cat >$1/obeyed");
	wait_pad(0, PAD_OCCUPIED, 0);
	assert_int_equal(driver->clear_departure(device, 0, &order), ERR_OK);
	(void)poll_pad(0);
	now = order.until;
	(void)poll_pad(0);
	wait_pad(0, PAD_EMPTY, STEP_MS * 10);
	assert_true(now < order.until + 20 * SECOND);
	assert_false(exists("obeyed"));
	driver->end(device);
}

/* A program can print states while the part of it that reads orders hangs. */
TEST(no_late_take_off_despite_reports)
{
	struct movement order = {.aircraft = "JA01", .until = now + 9 * SECOND};

	open_script("if [ -e $1/hangs ]; then echo B empty; exec cat; fi\n"
		    "mkfifo $1/hangs\n"
		    "while echo A occupied JA01; do sleep 0.01; done &\n"
		    "read line <$1/hangs; cat >$1/obeyed");
	wait_pad(0, PAD_OCCUPIED, 0);
	assert_int_equal(driver->clear_departure(device, 0, &order), ERR_OK);
	wait_pad(1, PAD_EMPTY, STEP_MS * 10);
	assert_true(now < order.until + 20 * SECOND);
	assert_false(exists("obeyed"));
	driver->end(device);
}

/* If the machine's clock is set back, a permission would last too long, so it
 * ends at once. */
TEST(sends_commands)
{
	struct movement order = {
		.aircraft = "JA01", .is_arrival = true, .until = now + 60999};

	open_script("read a; read b; echo A empty; exec cat >$1/commands");
	wait_pad(0, PAD_EMPTY, 0);
	assert_int_equal(driver->clear_arrival(device, 0, &order), ERR_OK);
	(void)poll_pad(0);
	now -= 3600 * SECOND;
	(void)poll_pad(0);
	assert_commands("land A JA01 60\nmeasure A\n"
			"stop A\nmeasure A\nmeasure B\n");
}

/* When a movement is over, the next order can follow at once. */
TEST(stops_before_the_next_order)
{
	struct movement order = {
		.aircraft = "JA01", .is_arrival = true, .until = now + 60999};

	open_script("read a; read b; echo A empty; exec cat >$1/commands");
	wait_pad(0, PAD_EMPTY, 0);
	assert_int_equal(driver->clear_arrival(device, 0, &order), ERR_OK);
	(void)poll_pad(0);
	assert_int_equal(driver->abort(device, 0), ERR_OK);
	snprintf(order.aircraft, sizeof(order.aircraft), "JA02");
	assert_int_equal(driver->clear_arrival(device, 0, &order), ERR_OK);
	assert_commands("land A JA01 60\nmeasure A\nstop A\n");
}

TEST(an_abort_ends_a_preparation)
{
	struct movement next = {"JA01", true, now + 60999};

	open_script("read a; read b; echo A empty; echo B empty\n"
		    "exec cat >$1/commands\n");
	wait_pad(1, PAD_EMPTY, 0);
	for (int i = 0; i < 2; i++) {
		assert_int_equal(driver->prepare(device, 0, &next), ERR_OK);
		assert_int_equal(driver->abort(device, 0), ERR_OK);
		assert_int_equal(driver->abort(device, 0), ERR_OK);
	}
	assert_commands("expect A JA01 60\nstop A\nexpect A JA01 60\nstop A\n");
}

/* An operator chooses the name of an aircraft. It must not become a command. */
TEST(no_command_in_a_name)
{
	struct movement order = {
		.aircraft = "X 9\ndepart B JA02", .until = now + 60 * SECOND};

	order.is_arrival = true;
	open_script("echo A empty; exec cat >$1/commands");
	wait_pad(0, PAD_EMPTY, 0);
	assert_int_equal(driver->prepare(device, 0, &order), ERR_NOT_FOUND);
	assert_int_equal(
		driver->clear_arrival(device, 0, &order), ERR_NOT_FOUND);
	driver->end(device);
}

/* ---- the end of the controller ---- */

/* A program that neither reads nor prints ends with the controller, even if the
 * controller is killed. */
TEST(no_orphan)
{
	time_ms begin = clock_monotonic();
	pid_t program = 0, controller;
	int ends[2], status;

	assert_int_equal(pipe(ends), 0);
	controller = fork();
	if (controller == 0) {
		struct child child;

		(void)!child_start(&child, "sleep 1000", NULL);
		(void)!write(ends[1], &child.pid, sizeof(child.pid));
		raise(SIGKILL);
	}
	assert_int_equal(
		read(ends[0], &program, sizeof(program)), sizeof(program));
	assert_true(program > 0);
	assert_int_equal(waitpid(controller, &status, 0), controller);
	while (runs(program)) {
		assert_true(clock_monotonic() - begin < DEADLINE_MS);
		poll(NULL, 0, 1);
	}
	close(ends[0]);
	close(ends[1]);
}

/* The controller was killed at a take-off or landing. The new process finds the
 * order, and so recognizes the flight. */
TEST(a_flight_during_a_restart)
{
	static const struct {
		const char *report;
		bool is_arrival, by_air;
		time_ms since; /* from the order's end to the first report */
	} cases[] = {
		{"A empty", false, true, 0},
		{"A empty", false, true, 600 * SECOND},
		{"A occupied JA01", false, false, 0},
		{"A occupied JA01", true, true, 0},
		{"A occupied JA01", true, false, 600 * SECOND},
		{"A occupied JA02", true, false, 0},
		{"A empty", true, false, 0},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct movement order = {.aircraft = "JA01",
			.is_arrival = cases[i].is_arrival,
			.until = now - cases[i].since};
		char script[200];

		snprintf(script, sizeof(script),
			"while read word pad; do echo %s; done",
			cases[i].report);
		memset(device, 0, driver->size);
		open_script(script);
		driver->resume(device, 0, &order);
		assert_int_equal(
			wait_pad(0,
				strstr(cases[i].report, "empty") != NULL
					? PAD_EMPTY
					: PAD_OCCUPIED,
				STEP_MS)
				.by_air,
			cases[i].by_air);
		driver->end(device);
	}
}

/* At a take-off, the sensor sees the aircraft once more. It has flown all the
 * same. */
TEST(a_flicker_at_take_off)
{
	struct movement order = {
		.aircraft = "JA01", .until = now + 60 * SECOND};

	open_script("echo A occupied JA01\n"
		    "while read word pad; do\n"
		    "[ $word != depart ] || break\n"
		    "echo A occupied JA01; done\n"
		    "echo A empty\n"
		    "until [ -e $1/flown ]; do sleep 0.01; done\n"
		    "echo A occupied JA01\n"
		    "until [ -e $1/flickered ]; do sleep 0.01; done\n"
		    "while :; do echo A empty; sleep 0.1; done");
	wait_pad(0, PAD_OCCUPIED, 0);
	assert_int_equal(driver->clear_departure(device, 0, &order), ERR_OK);
	assert_true(wait_pad(0, PAD_EMPTY, STEP_MS).by_air);
	create("flown");
	assert_false(wait_pad(0, PAD_OCCUPIED, STEP_MS).by_air);
	create("flickered");
	assert_true(wait_pad(0, PAD_EMPTY, STEP_MS).by_air);
	driver->end(device);
}

/* ---- a new pad that the program does not know ---- */

static void add_unknown_pad(const char *reaction)
{
	struct driver_setup grown = setup;
	char script[300];

	snprintf(script, sizeof(script),
		"echo start >>$1/commands\n"
		"while read command pad rest; do case $command$pad in\n"
		"measureC) %s;;\n"
		"measure?) echo $pad empty;;\n"
		"land?) echo $command $pad >>$1/commands;;\n"
		"esac; done\n",
		reaction);
	open_script(script);
	wait_pad(1, PAD_EMPTY, 0);

	grown.pads[grown.pad_count++][0] = 'C';
	driver_add_pads(driver, device, &grown, now);
}

/* Let this time pass, and the program answer for pad B each second. */
static void serve_for(time_ms how_long)
{
	for (time_ms end = now + how_long; now < end;) {
		time_ms begin = clock_monotonic(), asked = now += SECOND;

		while (poll_pad(1).measured < asked) {
			assert_true(clock_monotonic() - begin < DEADLINE_MS);
			poll(NULL, 0, 1);
		}
	}
}

TEST(a_program_may_ignore_a_new_pad)
{
	add_unknown_pad("true");
	serve_for(60 * SECOND);

	assert_int_equal(poll_pad(2).is, PAD_UNKNOWN);
	assert_non_null(strstr(poll_pad(2).refusal, "pad program"));
	assert_commands("start\n");
}

TEST(a_new_pad_crashes_a_program_twice_and_not_during_an_order)
{
	struct movement landing = {"JA01", true, now + 60 * SECOND};
	time_ms begin = clock_monotonic();

	add_unknown_pad("exit 1");
	assert_int_equal(driver->clear_arrival(device, 0, &landing), ERR_OK);
	serve_for(20 * SECOND);
	assert_int_equal(driver->abort(device, 0), ERR_OK);

	while (poll_pad(2).refusal[0] == '\0') {
		assert_true(clock_monotonic() - begin < DEADLINE_MS);
		poll(NULL, 0, STEP_MS);
		now += STEP_MS;
	}
	now += SECOND;
	serve_for(60 * SECOND);
	assert_commands("start\nland A\nstart\nstart\n");
}
