/* contract/policy/expression_words.c -- the names and meanings of an
 * expression's fields, and the sentences about its faults.
 */
#include "contract/policy/expression.h"

#include "po/po.h"

enum { MANY = 1000000 };

const struct field_kind field_kinds[FIELD_COUNT] = {
	[FIELD_MOVEMENT] = {"movement", 1, 2, "`departure` or `arrival`"},
	[FIELD_TIER] = {"tier", 0, 7, "priority: 0 (ordinary) to 7"},
	[FIELD_CLASS] = {"class", 0, 15, "class of the aircraft: 0 to 15"},
	[FIELD_MASS] = {"mass", 1, 10000000,
		"maximum take-off mass in grams, up to 10000000"},
	[FIELD_LENGTH] = {"length", 1, 1440,
		"length of the window, in minutes, rounded up"},
	[FIELD_LEAD] = {"lead", 0, 43200,
		"minutes until the window starts, rounded down; up to 43200"},
	[FIELD_START] = {"start", 0, 1439,
		"local time at which the window starts: 1320 or `22:00`"},
	[FIELD_MINUTE] = {"minute", 0, 1439,
		"local time of each minute of the window; see below"},
	[FIELD_WEEKDAY] = {"weekday", 1, 7, "1 (`mon`) to 7 (`sun`)"},
	[FIELD_DAY] = {"day", 1, 31, "day of the month: 1 to 31"},
	[FIELD_MONTH] = {"month", 1, 12, "month of the year: 1 to 12"},
	[FIELD_DAYLIGHT] = {"daylight", 0, 1,
		"true from sunrise to sunset; needs the port's location"},
	[FIELD_HOLIDAY] = {"holiday", 0, 1,
		"true on dates of set-holidays; unknown if the year has none"},
	[FIELD_PER_HOUR] = {"per_hour", 1, MANY,
		"movements at the port in this clock hour, including this one"},
	[FIELD_PER_DAY] = {"per_day", 1, MANY,
		"movements at the port on this day, including this one"},
	[FIELD_PAD_PER_HOUR] = {"pad_per_hour", 1, MANY,
		"movements on the pad in this clock hour, including this one"},
	[FIELD_PAD_PER_DAY] = {"pad_per_day", 1, MANY,
		"movements on the pad on this day, including this one"},
	[FIELD_OWN_PER_HOUR] = {"own_per_hour", 1, MANY,
		"like per_hour, but only the operator's live reservations"},
	[FIELD_OWN_PER_DAY] = {"own_per_day", 1, MANY,
		"like per_day, but only the operator's live reservations"},
	[FIELD_GAP] = {"gap", 0, 1440,
		"minutes to the nearest window of the pad group, rounded down"},
	[FIELD_WEEK_HOURS] = {"week_hours", 1, MANY,
		"operator's hours here this week, with this window, rounded "
		"up"},
	[FIELD_WIND] = {"wind", 0, 200, "wind in m/s, rounded up"},
	[FIELD_GUST] = {"gust", 0, 200, "gusts in m/s, rounded up"},
	[FIELD_RAIN] = {"rain", 0, 1000, "rain in mm/h, rounded up"},
	[FIELD_VISIBILITY] = {"visibility", 0, 100000,
		"visibility in metres, rounded down"},
	[FIELD_WEATHER_AGE] = {"weather_age", 0, 3600,
		"seconds since the weather was measured, rounded up"},
};

const struct fault_words fault_kinds[FAULT_COUNT] = {
	[FAULT_NO_OPERAND] = {"no_operand",
		N_("expected a number, a field or a bracket here")},
	[FAULT_NO_OPERATOR] = {"no_operator",
		N_("expected an operator or the end of the expression; the "
		   "operators are + - * / % < <= > >= == != and or")},
	[FAULT_UNKNOWN_FIELD] = {"unknown_field",
		N_("no field has this name; `perch-wallet set-rule --help` "
		   "lists the fields")},
	[FAULT_BAD_NUMBER] = {"bad_number",
		N_("write a whole number without a unit or a leading zero (25 "
		   "kg is 25000), or a time from 00:00 to 24:00")},
	[FAULT_OPEN_BRACKET] = {"open_bracket",
		N_("this bracket is not closed; add the `)`")},
	[FAULT_TOO_LONG] = {"too_long",
		N_("an expression may have at most 64 numbers, fields and "
		   "operators, and at most 512 bytes; split it into two rules "
		   "or prices")},
	[FAULT_TOO_DEEP] = {"too_deep",
		N_("brackets, `not` and `-` may be nested at most 16 deep; "
		   "simplify the expression")},
	[FAULT_NO_CONDITION] = {"no_condition",
		N_("expected a condition, but this is a number; compare it, as "
		   "in `weekday == sat or weekday == sun`")},
	[FAULT_CHAINED] = {"chained", N_("comparisons cannot be chained; join "
					 "two comparisons with `and`")},
	[FAULT_WEATHER] = {"weather",
		N_("a price cannot depend on the weather, which is not known "
		   "when a pad is reserved; remove this field")},
	[FAULT_NEVER_TRUE] = {"never_true",
		N_("this condition is never true, so it never applies; check "
		   "the units and ranges of its fields, and whether you meant "
		   "`or` instead of `and`")},
	[FAULT_NEVER_FALSE] = {"never_false",
		N_("nobody could satisfy this rule: it refuses every request; "
		   "state when to refuse, or close the pad")},
	[FAULT_NO_VALUE] = {"no_value",
		N_("this always divides by zero or overflows; correct it")},
};
