/* tests/unit/contract/cause.c -- the choice of a refusal's message. */
/* test: short */
#include "contract/cause.h"

#include <stdio.h>
#include <string.h>

#include "unit/unit.h"

static char text[CAUSE_TEXT_SIZE];

static bool has(enum refusal code, const char *facts, const char *part)
{
	return strstr(cause_text(text, code, facts, false), part) != NULL;
}

TEST(without_facts_no_cause_is_claimed)
{
	for (int code = 0; code <= REFUSAL_LAST + 1; code++) {
		assert_string_equal(cause_text(text, code, "", false),
			refusal_text(code, "en"));
		assert_string_equal(cause_text(text, code, "", true),
			refusal_text(code, "ja"));
	}
	assert_null(cause_command((enum refusal)255));
}

TEST(all_conditions_must_hold)
{
	assert_true(
		has(REFUSAL_STATE, "op=confirm\nstate=overstay\n", "in use"));
	assert_true(has(REFUSAL_STATE, "op=confirm\nstate=over\n", "not held"));
	assert_true(has(REFUSAL_STATE, "state=confirmed\n", "wrong state"));
	assert_true(has(REFUSAL_NOTICE, "from=5\n", "must begin"));
}

TEST(an_empty_fact_differs_from_an_unknown_fact)
{
	assert_true(has(REFUSAL_AIRCRAFT, "op=request_clearance\naircraft=\n",
		"changed"));
	assert_false(
		has(REFUSAL_AIRCRAFT, "op=request_clearance\n", "changed"));
}

TEST(a_value_is_copied_as_it_is_or_left_out)
{
	char facts[2 * CAUSE_TEXT_SIZE];

	assert_true(has(REFUSAL_UNKNOWN_PAD, "port={pad}%s\n", ": {pad}%s;"));
	for (int size = 1; size <= CAUSE_TEXT_SIZE; size++) {
		snprintf(facts, sizeof(facts), "port=%0*d", size, 0);
		assert_true(
			has(REFUSAL_UNKNOWN_PAD, facts, "; check the name"));
	}
}
