/* tests/unit/unit.h -- defines tests, includes cmocka for them, and detects a
 * failed CHECK.
 *
 * A whole test program looks like this. unit.c has its main(), which runs the
 * tests in the order of the file. Only its line of markers is left out here
 * (run/docs/internals/testing.md#markers):
 *
 *	#include "unit/unit.h"
 *
 *	TEST(sums_are_right)
 *	{
 *		assert_int_equal(1 + 1, 2);
 *	}
 *
 * Tests can share static variables, which a function sets before each test:
 *
 *	static void set_up(void) { ... }
 *	static void tear_down(void) { ... }
 *	AROUND_EACH(set_up, tear_down);
 */
#ifndef PERCH_TESTS_UNIT_UNIT_H
#define PERCH_TESTS_UNIT_UNIT_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

/* The number of random runs of a test. With a sanitizer, which is slow, a fifth
 * of them reaches the same code. */
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define RUNS_OF(count) ((count) / 5)
#else
#define RUNS_OF(count) (count)
#endif

/* Run a function before main(). Its line is its priority, so such functions run
 * in the order of the file. */
#define UNIT_EARLY __attribute__((constructor(1000 + __LINE__)))

#define TEST(name)                                                             \
	static void test_##name(void **);                                      \
	UNIT_EARLY static void unit_add_##name(void)                           \
	{                                                                      \
		unit_add(#name, test_##name);                                  \
	}                                                                      \
	static void test_##name(__attribute__((unused)) void **unit_state)

/* Define the test that runs last, also after those of the program's other
 * files. */
#define TEST_LAST(name)                                                        \
	static void test_##name(void **);                                      \
	__attribute__((constructor)) static void unit_add_##name(void)         \
	{                                                                      \
		unit_add(#name, test_##name);                                  \
	}                                                                      \
	static void test_##name(__attribute__((unused)) void **unit_state)

/* Define a test that needs something that a machine may lack. It runs only if
 * the command line names it, and ctest runs it as unit_FILE_NAME. So the file's
 * other tests pass while this one calls unit_skip(). A comment on its line can
 * give it a level of its own. */
#define TEST_APART(name)                                                       \
	static void test_##name(void **);                                      \
	UNIT_EARLY static void unit_add_##name(void)                           \
	{                                                                      \
		unit_add_apart(#name, test_##name);                            \
	}                                                                      \
	static void test_##name(__attribute__((unused)) void **unit_state)

/* Run two functions before and after each test, even if the test fails, or once
 * before and after all tests. Either function may be NULL. */
#define AROUND_EACH(before, after)                                             \
	const struct unit_around unit_each = {before, after}
#define AROUND_ALL(before, after)                                              \
	const struct unit_around unit_all = {before, after}

struct unit_around {
	void (*before)(void);
	void (*after)(void);
};
extern const struct unit_around unit_each, unit_all;

void unit_add(const char *name, CMUnitTestFunction function);
void unit_add_apart(const char *name, CMUnitTestFunction function);

/* End a test that cannot run here. run/test.sh repeats the reason. */
void unit_skip(const char *reason);
#define UNIT_NO_VECTORS                                                        \
	"PERCH_VECTORS lacks its file; see "                                   \
	"run/docs/internals/testing.md#published-test-vectors"

/* Run all tests and return the exit code. A program with arguments defines its
 * own main(), which calls this. */
int unit_run_tests(void);

/* Run act(argument) in a child process, without its messages. Return the exit
 * code, which is 0 if act returns, or -1 if it aborts. */
__attribute__((noinline, unused)) static int unit_run(
	void (*act)(void *argument), void *argument)
{
	int status = 0;
	pid_t child = fork();

	assert_true(child >= 0);
	if (child == 0) {
		struct rlimit no_core = {0, 0};
		int quiet = open("/dev/null", O_WRONLY);

		setrlimit(RLIMIT_CORE, &no_core);
		dup2(quiet, STDERR_FILENO);
		signal(SIGABRT, SIG_DFL);
		act(argument);
		_exit(0);
	}
	assert_int_equal(waitpid(child, &status, 0), child);
	if (WIFEXITED(status))
		return WEXITSTATUS(status);
	assert_int_equal(WTERMSIG(status), SIGABRT);
	return -1;
}

/* True if act(argument) aborts. */
__attribute__((unused)) static bool unit_aborts(
	void (*act)(void *argument), void *argument)
{
	return unit_run(act, argument) == -1;
}

#endif
