/* tests/unit/extras/web/control.c -- commands that the page gives to a demo
 * cluster.
 */
/* test: short sanitized needs=web */
#include "unit/unit.h"

#include <poll.h>
#include <string.h>

#include "web/control.h"

static struct control control;

static void setup(void)
{
	control = (struct control){.program = "/bin/sh"};
}

AROUND_EACH(setup, NULL);

/* Run a shell command to its end. Return whether it failed. */
static bool run(const char *command)
{
	const char *const words[] = {"-c", command, NULL};
	bool failed;

	assert_true(control_start(&control, words));
	assert_false(control_start(&control, words));
	while (!control_ended(&control, &failed))
		poll(&(struct pollfd){.fd = control.fd, .events = POLLIN}, 1,
			1000);
	return failed;
}

TEST(output_and_failure_are_reported)
{
	assert_false(run("echo cut >&2"));
	assert_string_equal(control.text, "cut\n");
	assert_true(run("echo no such node; exit 2"));
	assert_string_equal(control.text, "no such node\n");
	assert_true(run("kill -9 $$"));
}

/* A command with much output does not wait for its reader for ever. */
TEST(long_output_is_shortened)
{
	assert_false(run("yes | head -c 1000000"));
	assert_int_equal(strlen(control.text), CONTROL_TEXT_SIZE - 1);
}

TEST(a_missing_program_is_an_error)
{
	const char *const words[] = {"heal", NULL};

	control.program = "/nothing/here";
	assert_false(control_start(&control, words));
	control.program = NULL;
	assert_false(control_start(&control, words));
}
