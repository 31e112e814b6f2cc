/* tests/unit/hours.c -- `set-rule --open`: the condition that it writes refuses
 * exactly the minutes outside the opening hours.
 */
#include "unit.h"

#include <stdio.h>
#include <string.h>

#include "base/random.h"
#include "wallet/policy.h"

static const char *closed(const char *hours)
{
	static char text[HOURS_TEXT_SIZE];
	struct text_span error;
	if (!hours_closed(text, &error, hours))
		snprintf(text, sizeof(text), "wrong: %.*s", error.size,
			hours + error.at);
	return text;
}

TEST(examples)
{
	static const char *const cases[][2] = {
		{"mon-fri 06:00-22:00", "weekday <= fri and (minute < 06:00 or "
					"minute >= 22:00) or weekday >= sat"},
		{"6:00-24:00", "minute < 06:00"},
		{"daily 22:00-06:00", "minute >= 06:00 and minute < 22:00"},
		{"Sat,Sun", "weekday <= fri"},
		{"fri-tue", "weekday >= wed and weekday <= thu"},
		{"mon-sat; sun 10:00-24:00",
			"weekday == sun and (minute < 10:00)"},
		{"mon-sun 00:00-24:00", ""},
		{"mon-fry 06:00-22:00", "wrong: mon-fry"},
		{"06:00-22:00 mon-fri", "wrong: mon-fri"},
		{"mon 6-22", "wrong: 6-22"},
		{"mon 06:00", "wrong: 06:00"},
		{"06:00 - 22:00", "wrong: 06:00"},
		{"06:00-06:00", "wrong: 06:00-06:00"},
		{"06:00-24:01", "wrong: 06:00-24:01"},
		{" , ", "wrong: "},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		assert_string_equal(closed(cases[i][0]), cases[i][1]);
}

/* Write random hours, and mark their hours of the week. */
static void some_hours(
	struct random *random, char text[100], bool is_open[7 * 24])
{
	static const char *const days[] = {
		"mon", "tue", "wed", "thu", "fri", "sat", "sun"};
	for (size_t used = 0, parts = 1 + random_below(random, 2); parts > 0;
		parts--) {
		size_t day = random_below(random, 7),
		       more = random_below(random, 7);
		size_t from = random_below(random, 24),
		       length = 1 + random_below(random, 23);
		used += (size_t)snprintf(text + used, 100 - used,
			"%s-%s %zu:00-%02zu:00, ", days[day],
			days[(day + more) % 7], from, (from + length) % 24);
		for (size_t i = 0; i < (more + 1) * length; i++)
			is_open[((day + i / length) * 24 + from + i % length) %
				(7 * 24)] = true;
	}
}

TEST(random_hours)
{
	struct random random;
	size_t tried = 0;

	random_seed(&random, 1);
	for (int i = 0; i < 2000; i++) {
		bool is_open[7 * 24] = {false};
		char hours[100];
		struct expression rule;
		struct expression_error error;

		some_hours(&random, hours, is_open);
		if (!expression_check(&rule, &error, view_text(closed(hours)),
			    EXPRESSION_RULE)) {
			assert_true(error.fault == FAULT_TOO_LONG ||
				    closed(hours)[0] == '\0');
			continue;
		}

		for (int64_t at = 0; at < 7 * 24 * 60;
			at += at % 60 == 0 ? 59 : 1) {
			int64_t values[FIELD_COUNT] = {
				[FIELD_MINUTE] = at % 1440,
				[FIELD_WEEKDAY] = at / 1440 + 1};
			if (expression_run(&rule, values) == is_open[at / 60])
				fail_msg("%s gives %s", hours, closed(hours));
		}
		tried++;
	}

	assert_true(tried > 1000);
}
