/* tests/unit/unit.c -- the main() of the unit tests.
 *
 *	unit_NAME [PATTERN]	run each TEST, or the tests whose names match
 */
#include "unit.h"

#include "base/check.h"
#include "crypto/crypto.h"

enum { TESTS_MAX = 256, EXIT_SKIPPED = 77 };

/* cmocka skips the entries without a name. */
static struct CMUnitTest tests[TESTS_MAX];
static size_t test_count;
static bool is_apart[TESTS_MAX];
static bool has_pattern, has_skipped;

/* Defaults for programs without AROUND_EACH or AROUND_ALL. */
__attribute__((weak)) const struct unit_around unit_each = {NULL, NULL};
__attribute__((weak)) const struct unit_around unit_all = {NULL, NULL};

static int call(void (*function)(void))
{
	if (function != NULL)
		function();
	return 0;
}

static int before_each(void **state)
{
	(void)state;
	return call(unit_each.before);
}

static int after_each(void **state)
{
	(void)state;
	return call(unit_each.after);
}

static int before_all(void **state)
{
	(void)state;
	crypto_start();
	return call(unit_all.before);
}

static int after_all(void **state)
{
	(void)state;
	return call(unit_all.after);
}

void unit_add(const char *name, CMUnitTestFunction function)
{
	CHECK(test_count < TESTS_MAX);
	tests[test_count++] = (struct CMUnitTest){
		name, function, before_each, after_each, NULL};
}

void unit_add_apart(const char *name, CMUnitTestFunction function)
{
	unit_add(name, function);
	is_apart[test_count - 1] = true;
}

void unit_skip(const char *reason)
{
	print_message("skipped: %s\n", reason);
	has_skipped = true;
	skip();
}

int unit_run_tests(void)
{
	CHECK(test_count > 0);
	for (size_t i = 0; i < test_count; i++) {
		if (is_apart[i] && !has_pattern)
			tests[i] = (struct CMUnitTest){0};
	}

	if (cmocka_run_group_tests(tests, before_all, after_all) != 0)
		return EXIT_FAILURE;
	return has_skipped ? EXIT_SKIPPED : EXIT_SUCCESS;
}

__attribute__((weak)) int main(int argc, char **argv)
{
	has_pattern = argc > 1;
	if (has_pattern)
		cmocka_set_test_filter(argv[1]);
	return unit_run_tests();
}
