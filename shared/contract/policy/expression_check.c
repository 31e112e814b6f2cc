/* contract/policy/expression_check.c -- finds expressions that cannot be meant,
 * such as `minute >= 22:00 and minute < 06:00`.
 *
 * It evaluates a part for ranges of values instead of single ones (interval
 * arithmetic). If that does not decide, it splits the range of one field, and
 * looks at both halves. The range of a result is never too narrow, so a fault
 * that it reports is real. It does not find all: the work has a limit, and it
 * takes the fields as independent, although no February has a day 30.
 */
#include "contract/policy/expression_steps.h"

#include "base/check.h"

enum {
	WORK_MAX = 8192, /* steps that one check evaluates */
	SPLITS_MAX = 64, /* depth of the search */
};

/* The values from `low` to `high`. If low > high, there is no value. */
struct interval {
	int64_t low, high;
};
static const struct interval none = {1, 0};

struct value_search {
	const struct expression *expression;
	size_t first, last; /* steps of the part */
	struct interval fields[FIELD_COUNT];
	size_t work;
};

static int64_t least(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static int64_t most(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

/* ---- operators on intervals ---- */

/* Return a sum, a product or a quotient. Clamp it to +-INT64_MAX. */
static int64_t clamped(uint8_t kind, int64_t a, int64_t b)
{
	int64_t result;
	if (kind == STEP_DIVIDE)
		return a / b;
	if (kind == STEP_ADD && __builtin_add_overflow(a, b, &result))
		return a < 0 ? -INT64_MAX : INT64_MAX;
	if (kind != STEP_ADD && __builtin_mul_overflow(a, b, &result))
		return (a < 0) != (b < 0) ? -INT64_MAX : INT64_MAX;
	return most(result, -INT64_MAX);
}

/* These operators have their extremes at the ends of both intervals. */
static struct interval corners(
	uint8_t kind, struct interval a, struct interval b)
{
	int64_t p = clamped(kind, a.low, b.low);
	int64_t q = clamped(kind, a.low, b.high);
	int64_t r = clamped(kind, a.high, b.low);
	int64_t s = clamped(kind, a.high, b.high);
	return (struct interval){
		least(least(p, q), least(r, s)), most(most(p, q), most(r, s))};
}

static struct interval negated(struct interval a)
{
	return (struct interval){-a.high, -a.low};
}

static struct interval divided(
	uint8_t kind, struct interval a, struct interval b)
{
	int64_t size = most(a.high, -a.low), rest = most(b.high, -b.low) - 1;
	if (rest < 0)
		return none;
	if (kind == STEP_DIVIDE)
		return b.low > 0 || b.high < 0 ? corners(kind, a, b)
					       : (struct interval){-size, size};
	if (a.low == a.high && b.low == b.high)
		return (struct interval){a.low % b.low, a.low % b.low};
	return (struct interval){
		most(least(a.low, 0), -rest), least(most(a.high, 0), rest)};
}

/* A condition is {0, 0}, {1, 1}, {0, 1} or `none`. */
static struct interval inverted(struct interval a)
{
	return (struct interval){1 - a.high, 1 - a.low};
}

static struct interval less(struct interval a, struct interval b)
{
	return (struct interval){a.high < b.low, a.low < b.high};
}

static struct interval equal(struct interval a, struct interval b)
{
	return (struct interval){a.low == b.high && a.high == b.low,
		a.low <= b.high && b.low <= a.high};
}

static struct interval combined(
	uint8_t kind, struct interval a, struct interval b)
{
	if (kind == STEP_AND)
		return (struct interval){
			least(a.low, b.low), least(a.high, b.high)};
	if (kind == STEP_OR)
		return (struct interval){
			most(a.low, b.low), most(a.high, b.high)};
	if (a.low > a.high || b.low > b.high)
		return none;

	switch (kind) {
	case STEP_SUBTRACT:
		return corners(STEP_ADD, a, negated(b));
	case STEP_DIVIDE:
	case STEP_REMAINDER:
		return divided(kind, a, b);
	case STEP_LESS:
		return less(a, b);
	case STEP_AT_MOST:
		return inverted(less(b, a));
	case STEP_GREATER:
		return less(b, a);
	case STEP_AT_LEAST:
		return inverted(less(a, b));
	case STEP_EQUAL:
		return equal(a, b);
	case STEP_UNEQUAL:
		return inverted(equal(a, b));
	}
	return corners(kind, a, b);
}

/* Return an interval that has all values of the part. */
static struct interval evaluate(struct value_search *search)
{
	const struct expression *self = search->expression;
	struct interval stack[STACK_MAX], *below = stack, top = none;

	for (size_t i = search->first; i <= search->last; i++) {
		struct expression_step step = self->steps[i];
		if (step.kind <= STEP_FIELD)
			*below++ = top;
		CHECK(below > stack); /* a part begins with an operand */
		if (step.kind == STEP_NUMBER)
			top.low = top.high = self->numbers[step.index];
		else if (step.kind == STEP_FIELD)
			top = search->fields[step.index];
		else if (step.kind == STEP_NEGATE)
			top = negated(top);
		else if (step.kind == STEP_NOT)
			top = inverted(top);
		else
			top = combined(step.kind, *--below, top);
	}

	search->work += search->last + 1 - search->first;
	return top;
}

/* ---- the search ---- */

/* Choose a field and the first value of its upper half: a number with which the
 * part compares it, or else the middle of its range. False: each field has one
 * value. */
static bool choose_split(
	const struct value_search *search, uint8_t *field, int64_t *upper)
{
	const struct expression *self = search->expression;
	struct threshold threshold;

	for (size_t i = search->first; i <= search->last; i++) {
		if (!expression_threshold(self, i, &threshold))
			continue;
		*field = threshold.field;
		*upper = threshold_next_edge(
			&threshold, search->fields[*field].low);
		if (*upper <= search->fields[*field].high)
			return true;
	}

	for (size_t i = search->first; i <= search->last; i++) {
		if (self->steps[i].kind != STEP_FIELD)
			continue;
		*field = self->steps[i].index;
		struct interval range = search->fields[*field];
		*upper = (range.low + range.high + 1) / 2;
		if (range.low < range.high)
			return true;
	}
	return false;
}

/* False only if the condition has this value for no values of the fields. */
static bool may_be(struct value_search *search, int64_t value, unsigned splits)
{
	uint8_t field;
	int64_t upper;

	if (search->work > WORK_MAX || splits == SPLITS_MAX)
		return true;

	struct interval result = evaluate(search);
	if (value < result.low || value > result.high)
		return false;
	if (result.low == result.high || !choose_split(search, &field, &upper))
		return true;

	struct interval whole = search->fields[field];
	search->fields[field].high = upper - 1;
	bool found = may_be(search, value, splits + 1);
	search->fields[field] = (struct interval){upper, whole.high};
	found = found || may_be(search, value, splits + 1);
	search->fields[field] = whole;
	return found;
}

/* Find the first fault. search->last is then the last step of its part. */
static bool find_fault(struct value_search *search,
	const struct expression_part *parts, enum expression_use use,
	enum expression_fault *fault)
{
	const struct expression *self = search->expression;

	*fault = FAULT_NEVER_TRUE;
	for (size_t i = 0; i < self->count; i++) {
		uint8_t kind = self->steps[i].kind;
		search->first = parts[i].first;
		search->last = i;
		/* An `or` can be true, because its operands can. */
		if ((step_compares(kind) || kind == STEP_AND ||
			    kind == STEP_NOT) &&
			!may_be(search, 1, 0))
			return true;
	}

	if (use == EXPRESSION_RULE) {
		*fault = FAULT_NEVER_FALSE;
		return !may_be(search, 0, 0);
	}

	struct interval price = evaluate(search);
	*fault = FAULT_NO_VALUE;
	return price.low > price.high;
}

bool expression_check(struct expression *out, struct expression_error *error,
	struct view text, enum expression_use use)
{
	struct expression_part parts[EXPRESSION_STEPS_MAX];
	struct expression parsed;
	struct value_search search = {.expression = &parsed};
	enum expression_fault fault;

	if (!expression_parse_parts(&parsed, parts, error, text, use))
		return false;

	for (size_t i = 0; i < FIELD_COUNT; i++)
		search.fields[i] = (struct interval){
			field_kinds[i].min, field_kinds[i].max};
	if (find_fault(&search, parts, use, &fault)) {
		*error = (struct expression_error){
			fault, parts[search.last].span};
		return false;
	}

	*out = parsed;
	return true;
}
