/* contract/policy/expression.h -- the language of a port's rules and prices.
 *
 * An expression compares and adds up integers. It has no loop, so its cost is
 * known when it is set. Every step has one result on every machine: there is no
 * float, and an overflow gives NO_VALUE. run/docs/reference/policy.md has the
 * grammar.
 *
 * Nodes must agree on what is an expression. So a change of the parser or its
 * checks needs a new protocol version.
 */
#ifndef PERCH_CONTRACT_POLICY_EXPRESSION_H
#define PERCH_CONTRACT_POLICY_EXPRESSION_H

#include "base/view.h"

enum {
	EXPRESSION_BYTES_MAX = 512,
	EXPRESSION_STEPS_MAX = 64, /* numbers, fields and operators */
	EXPRESSION_NESTING_MAX = 16,
};

/* The value of a field that is not known, of a division by zero, and of a
 * result beyond +-INT64_MAX. */
#define NO_VALUE INT64_MIN

/* ---- fields: what an expression can ask about a request ---- */

enum rule_field {
	FIELD_MOVEMENT,
	FIELD_TIER,
	FIELD_CLASS,
	FIELD_MASS,
	FIELD_LENGTH,
	FIELD_LEAD,
	FIELD_START,
	FIELD_MINUTE,
	FIELD_WEEKDAY,
	FIELD_DAY,
	FIELD_MONTH,
	FIELD_DAYLIGHT,
	FIELD_HOLIDAY,
	FIELD_PER_HOUR,
	FIELD_PER_DAY,
	FIELD_PAD_PER_HOUR,
	FIELD_PAD_PER_DAY,
	FIELD_OWN_PER_HOUR,
	FIELD_OWN_PER_DAY,
	FIELD_GAP,
	FIELD_WEEK_HOURS,
	FIELD_WIND,
	FIELD_GUST,
	FIELD_RAIN,
	FIELD_VISIBILITY,
	FIELD_WEATHER_AGE,
};
enum { FIELD_COUNT = FIELD_WEATHER_AGE + 1 };

/* Sets of fields: the sum of 2^n for the number n of each. */
#define FIELD_SET(first, last) ((2u << FIELD_##last) - (1u << FIELD_##first))
#define FIELD_BIT(name) (1u << FIELD_##name)
enum {
	/* These change during a window. */
	FIELDS_CALENDAR = FIELD_SET(MINUTE, HOLIDAY),
	FIELDS_CONDITIONS = FIELD_SET(DAYLIGHT, HOLIDAY), /* 1 or 0 */
	FIELDS_COUNTS = FIELD_SET(PER_HOUR, PAD_PER_DAY),
	FIELDS_OWN_COUNTS = FIELD_SET(OWN_PER_HOUR, OWN_PER_DAY),
	/* The reservations that have a window now decide about these. */
	FIELDS_TRAFFIC = FIELD_SET(PER_HOUR, GAP),
	FIELDS_WEATHER = FIELD_SET(WIND, WEATHER_AGE),
	/* The port's local time decides about these. */
	FIELDS_LOCAL = FIELD_SET(START, MONTH) |
		       FIELD_SET(HOLIDAY, OWN_PER_DAY) | FIELD_BIT(WEEK_HOURS),
};

struct field_kind {
	const char *name;
	int64_t min, max;    /* a value outside is clamped to these */
	const char *meaning; /* with the unit */
};
extern const struct field_kind field_kinds[FIELD_COUNT];

/* ---- expressions ---- */

enum step_kind {
	STEP_NUMBER,
	STEP_FIELD,
	STEP_NEGATE,
	STEP_NOT,
	STEP_ADD, /* this one and those below have two operands */
	STEP_SUBTRACT,
	STEP_MULTIPLY,
	STEP_DIVIDE,
	STEP_REMAINDER,
	STEP_LESS, /* from here to STEP_UNEQUAL: comparisons */
	STEP_AT_MOST,
	STEP_GREATER,
	STEP_AT_LEAST,
	STEP_EQUAL,
	STEP_UNEQUAL,
	STEP_AND,
	STEP_OR,
};

/* An expression in postfix order. It has no pointer, so it can be copied. */
struct expression {
	uint32_t fields; /* the set of fields that it reads */
	/* Fields that it reads other than to compare them with a number. That
	 * is never `minute`: the parser reads `start` in its place. */
	uint32_t computed;
	uint8_t count;
	struct expression_step {
		uint8_t kind;  /* enum step_kind */
		uint8_t index; /* the field, or a position in `numbers` */
	} steps[EXPRESSION_STEPS_MAX];
	int64_t numbers[EXPRESSION_STEPS_MAX / 2];
};

enum expression_use {
	EXPRESSION_RULE,  /* a condition: 1 or 0 */
	EXPRESSION_PRICE, /* a number; it cannot read the weather */
	EXPRESSION_HOURS, /* opening hours: hours.h parses them */
};

enum expression_fault {
	FAULT_NO_OPERAND,
	FAULT_NO_OPERATOR,
	FAULT_UNKNOWN_FIELD,
	FAULT_BAD_NUMBER,
	FAULT_OPEN_BRACKET,
	FAULT_TOO_LONG,
	FAULT_TOO_DEEP,
	FAULT_NO_CONDITION,
	FAULT_CHAINED,
	FAULT_WEATHER,
	FAULT_NEVER_TRUE,
	FAULT_NEVER_FALSE,
	FAULT_NO_VALUE,
};
enum { FAULT_COUNT = FAULT_NO_VALUE + 1 };

/* The word of a fault in receipts, and its cause and fix for people. */
struct fault_words {
	const char *name, *text;
};
extern const struct fault_words fault_kinds[FAULT_COUNT];

/* A part of an expression's text, in bytes. */
struct text_span {
	uint16_t at, size;
};

struct expression_error {
	enum expression_fault fault;
	struct text_span span;
};

/* Parse a text, which may have any bytes. Return false, and set `error`, if it
 * is no expression for this use. */
bool expression_parse(struct expression *out, struct expression_error *error,
	struct view text, enum expression_use use);
/* Parse a text, and look for parts that are never true, for a rule that is
 * never false, and for a price that never has a value. The search takes about
 * as long as one signature at most. If it ends without a result, the text is
 * accepted. */
bool expression_check(struct expression *out, struct expression_error *error,
	struct view text, enum expression_use use);

/* Return the value, or NO_VALUE. Only the fields that the expression reads need
 * a value, which may be NO_VALUE. */
int64_t expression_run(
	const struct expression *self, const int64_t values[FIELD_COUNT]);
/* Return the smallest value of a field above `value` at which a comparison of
 * that field with a number gets another result, or INT64_MAX. */
int64_t expression_next_edge(
	const struct expression *self, enum rule_field field, int64_t value);

#endif
