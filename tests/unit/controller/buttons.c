/* tests/unit/controller/buttons.c -- programs for the stop buttons that print
 * nonsense or end.
 */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <sys/wait.h>

#include "controller/io/buttons.h"
#include "unit/fixtures/directory.h"

enum { STEP_MS = 100 };

static const char not_running[] =
	"the program of the stop buttons does not run";

static struct setting settings[] = {
	{.name = "mavlink-buttons"}, {.name = "buttons"}, {0}};
static const struct options options = {
	.program = "unit_buttons", .settings = settings};
static const struct driver_setup setup = {
	.pad_count = 2, .pads = {"A", "B"}, .options = &options};
static struct buttons buttons;
static char script[PATH_SIZE];
static time_ms now = 10000000;

static void before(void)
{
	make_top();
	buttons = (struct buttons){0};
}

static void after(void)
{
	buttons_close(&buttons);
	remove_top();
}

AROUND_EACH(before, after);

static void write_script(const char *text)
{
	FILE *file = fopen(path_of(script, top, "script"), "w");

	assert_true(fputs(text, file) >= 0 && fclose(file) == 0);
}

static void open_script(const char *text)
{
	static char command[2 * PATH_SIZE];

	write_script(text);
	snprintf(command, sizeof(command), "sh %s", script);
	settings[0].value = command;
	buttons_open(&buttons, &setup);
}

static struct pad_state state_of(size_t pad)
{
	struct pad_state state = {.is = PAD_EMPTY};

	buttons_pad_state(&buttons, pad, &state);
	return state;
}

/* Poll once, after the program has ended if it runs. */
static void poll_after_end(void)
{
	siginfo_t ended;

	if (buttons.child.pid != 0)
		assert_int_equal(waitid(P_PID, (id_t)buttons.child.pid, &ended,
					 WEXITED | WNOWAIT),
			0);
	buttons_poll(&buttons, &setup, now += STEP_MS);
}

TEST(only_a_stop_is_a_press)
{
	open_script("printf 'A empty\\nC stop\\n\\n\\001\\377\\n'\n"
		    "printf '%0255dA stop\\nB stop\\r\\n' 1");
	poll_after_end();
	assert_false(state_of(0).is_stop_pressed);
	assert_true(state_of(1).is_stop_pressed);
	assert_true(state_of(2).is_stop_pressed); /* any unknown pad */
}

TEST(none_starts_no_program)
{
	settings[1].value = "none";
	buttons_open(&buttons, &setup);
	buttons_poll(&buttons, &setup, now);
	settings[1].value = NULL;
	assert_int_equal(buttons.child.pid, 0);
	assert_string_equal(state_of(0).refusal, "");
}

TEST(the_pads_refuse_until_the_program_keeps_running)
{
	open_script("exit 1");
	for (int i = 0; i < 70; i++) {
		poll_after_end();
		assert_string_equal(state_of(0).refusal, not_running);
	}

	write_script("exec cat");
	for (int i = 0; state_of(0).refusal[0] != '\0'; i++) {
		assert_true(i < 100);
		buttons_poll(&buttons, &setup, now += STEP_MS);
	}
	assert_int_not_equal(buttons.child.pid, 0);
}
