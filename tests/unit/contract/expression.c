/* tests/unit/contract/expression.c -- the language of a port's rules: values,
 * faults and their places, and its description in schemas/.
 * tests/support/compilers has a million random cases. */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "contract/policy/expression.h"
#include "unit/fixtures/manual.h"

static int64_t value_of(const char *text)
{
	const int64_t values[FIELD_COUNT] = {
		[FIELD_MASS] = NO_VALUE, [FIELD_LENGTH] = 10};
	struct expression expression;
	struct expression_error error;
	assert_true(expression_parse(
		&expression, &error, view_text(text), EXPRESSION_PRICE));
	return expression_run(&expression, values);
}

TEST(values)
{
	static const struct {
		const char *text;
		int64_t value;
	} cases[] = {
		{"300 + 20 * length", 500},
		{"10 - 3 - 2", 5},
		{"100 / 10 / 5", 2},
		{"-7 / 2", -3},
		{"-7 % 2", -1},
		{"7 % -2", 1},
		{" 6:05+24:00 ", 1805},
		{"mon + 10 * sun + 100 * arrival + 1000 * departure", 1271},
		{"1 > 0 or 1 > 0 and 1 < 0", 1},
		{"not 1 < 0 and 1 < 0", 0},
		{"9223372036854775807", INT64_MAX},
		{"9223372036854775807 + 1", NO_VALUE},
		{"-9223372036854775807 - 1", NO_VALUE},
		{"4294967296 * 2147483648", NO_VALUE},
		{"1 / 0", NO_VALUE},
		{"1 % 0 * 0", NO_VALUE},
		{"not mass > 5", NO_VALUE},
		{"mass > 5 and length > 5", NO_VALUE},
		{"mass > 5 and length < 5", 0},
		{"length < 5 and mass > 5", 0},
		{"mass > 5 or length > 5", 1},
		{"length < 5 or mass > 5", NO_VALUE},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		if (value_of(cases[i].text) != cases[i].value)
			fail_msg("%s has another value", cases[i].text);
	}
}

/* Check a text in which [ and ] mark the place of the fault. */
static void expect_fault(
	const char *marked, enum expression_use use, const char *fault)
{
	char text[1024] = "";
	size_t at = strcspn(marked, "["), size = strcspn(marked, "]") - at - 1;
	struct expression expression;
	struct expression_error error;
	snprintf(text, sizeof(text), "%.*s%.*s%s", (int)at, marked, (int)size,
		marked + at + 1, marked + at + size + 2);
	if (expression_check(&expression, &error, view_text(text), use))
		fail_msg("%s is accepted", text);
	if (strcmp(fault_kinds[error.fault].name, fault) != 0 ||
		error.span.at != at || error.span.size != size)
		fail_msg("%s: %s at %u, size %u", marked,
			fault_kinds[error.fault].name, error.span.at,
			error.span.size);
}

TEST(faults_and_their_places)
{
	static const char *const cases[][2] = {
		{"[]", "no_operand"},
		{"tier < []", "no_operand"},
		{"tier < 6 and [or] wind > 5", "no_operand"},
		{"[!](tier < 6)", "no_operand"},
		{"tier [=] 6", "no_operator"},
		{"tier < 6 [&]& wind > 5", "no_operator"},
		{"tier < 6 [AND] wind > 5", "no_operator"},
		{"tier < 6[)]", "no_operator"},
		{"(tier < 6 [wind])", "no_operator"},
		{"tier < 6 and [minuet] > 5", "unknown_field"},
		{"[風速] > 5", "unknown_field"},
		{"mass > [25kg]", "bad_number"},
		{"wind > [5.5]", "bad_number"},
		{"minute < [0600]", "bad_number"},
		{"minute < [24:01]", "bad_number"},
		{"minute < [6:60]", "bad_number"},
		{"mass > [9223372036854775808]", "bad_number"},
		{"tier < 6 and [(]wind > 5", "open_bracket"},
		{"(((((((((((((((([(]tier < 6)))))))))))))))))", "too_deep"},
		{"weekday == sat or [sun]", "no_condition"},
		{"[(wind + 1)] and tier < 6", "no_condition"},
		{"not [wind]", "no_condition"},
		{"[wind]", "no_condition"},
		{"360 <= minute [<] 1320", "chained"},
		{"tier < 6 and [(minute >= 1320 and minute < 360)]",
			"never_true"},
		{"[minute >= 2200] or minute < 600", "never_true"},
		{"[weekday == sat and tier < 6 and weekday == sun]",
			"never_true"},
		{"[mass > 25000 and mass * 2 < 50000]", "never_true"},
		{"[not length > 0]", "never_true"},
		{"[minute < 22:00 or minute >= 06:00]", "never_false"},
		{"[weekday != sat or weekday != sun]", "never_false"},
		{"[per_hour >= 1]", "never_false"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		expect_fault(cases[i][0], EXPRESSION_RULE, cases[i][1]);

	expect_fault("100 * [wind]", EXPRESSION_PRICE, "weather");
	expect_fault("[1 + length / (2 - 2)]", EXPRESSION_PRICE, "no_value");
	expect_fault("5 * [(month == 13)]", EXPRESSION_PRICE, "never_true");
}

TEST(sixty_four_steps)
{
	char text[1024] = "-1";
	struct expression expression;
	struct expression_error error;
	for (size_t i = 0; i < 31; i++)
		memcpy(text + 2 + 2 * i, "+1", 2);
	assert_int_equal(value_of(text), 30);
	const char *more[] = {"+1", "+day"};
	for (size_t i = 0; i < 2; i++) {
		snprintf(text + 64, 8, "%s", more[i]);
		assert_false(expression_parse(&expression, &error,
			view_text(text), EXPRESSION_PRICE));
		assert_int_equal(error.fault, FAULT_TOO_LONG);
	}
	snprintf(text, sizeof(text), "%512s", "1");
	assert_int_equal(value_of(text), 1);
	snprintf(text, sizeof(text), "%513s", "1");
	assert_false(expression_parse(
		&expression, &error, view_text(text), EXPRESSION_PRICE));
}

static void expect_in(const char *name, const char *format, const char *word)
{
	static char text[1 << 15];
	char path[512], part[64];
	snprintf(path, sizeof(path), PERCH_SOURCE "/%s", name);
	FILE *file = fopen(path, "r");
	assert_non_null(file);
	text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
	fclose(file);
	snprintf(part, sizeof(part), format, word);
	if (strstr(text, part) == NULL)
		fail_msg("%s does not have %s", name, part);
}

/* Other programs have only the documents to go by. */
TEST(schemas_have_all_words)
{
	for (size_t i = 0; i < FIELD_COUNT; i++) {
		char row[64];
		snprintf(row, sizeof(row), "| `%s` | %d to %d |",
			field_kinds[i].name, (int)field_kinds[i].min,
			(int)field_kinds[i].max);
		expect_in("run/docs/reference/policy.md", "%s", row);
		expect_in("schemas/policy.abnf", "%%s\"%s\"",
			field_kinds[i].name);
	}
	for (size_t i = 0; i < FAULT_COUNT; i++)
		expect_in("run/docs/reference/policy.md", "| `%s` |",
			fault_kinds[i].name);
}

/* Read a request like "tier 0, mass unknown". Other fields are unknown, too. */
static void read_request(int64_t values[FIELD_COUNT], char *text)
{
	char name[32], value[32];

	for (size_t i = 0; i < FIELD_COUNT; i++)
		values[i] = NO_VALUE;
	while (text != NULL) {
		size_t i = 0;

		assert_int_equal(
			sscanf(strsep(&text, ","), "%31s %31s", name, value),
			2);
		while (i < FIELD_COUNT &&
			strcmp(field_kinds[i].name, name) != 0)
			i++;
		assert_true(i < FIELD_COUNT);
		if (i < FIELD_COUNT && strcmp(value, "unknown") != 0)
			values[i] = value_of(value);
	}
}

static void check_examples(const char *header, enum expression_use use)
{
	char *rows = manual_table("reference/policy.md", header);
	char cells[4][CELL_SIZE], result[32];
	int64_t values[FIELD_COUNT];
	struct expression expression;
	struct expression_error error;

	while (manual_row(&rows, cells, 4)) {
		if (cells[1][0] != '\0')
			assert_true(expression_check(
				&expression, &error, view_text(cells[1]), use));
		read_request(values, cells[2]);

		int64_t value = expression_run(&expression, values);
		snprintf(result, sizeof(result), "%lld", (long long)value);
		if (use == EXPRESSION_PRICE && value != NO_VALUE)
			assert_string_equal(cells[3], result);
		else
			assert_string_equal(
				cells[3], value == 0 ? "permitted" : "refused");
	}
}

TEST(the_examples_of_the_manual_are_true)
{
	check_examples("| purpose | rule |", EXPRESSION_RULE);
	check_examples("| purpose | price |", EXPRESSION_PRICE);
}

TEST(the_mistakes_of_the_manual_have_their_faults)
{
	char *rows = manual_table("reference/policy.md", "| `fault` |");
	char cells[3][CELL_SIZE];
	struct expression expression;
	struct expression_error error;

	while (manual_row(&rows, cells, 3)) {
		if (strcmp(cells[1], "-") == 0)
			continue;
		assert_false(expression_check(&expression, &error,
			view_text(cells[1]),
			strstr(cells[2], "a price") ? EXPRESSION_PRICE
						    : EXPRESSION_RULE));
		assert_string_equal(fault_kinds[error.fault].name, cells[0]);
	}
}
