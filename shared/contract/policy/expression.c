/* contract/policy/expression.c -- evaluates an expression. */
#include "contract/policy/expression.h"

#include "contract/policy/expression_steps.h"

/* C leaves an overflow undefined. The builtins report it, with gcc and clang.
 * A result of INT64_MIN is NO_VALUE, too, so no operand of / and % is that. */
static int64_t compute(uint8_t kind, int64_t a, int64_t b)
{
	int64_t result;
	switch (kind) {
	case STEP_ADD:
		return __builtin_add_overflow(a, b, &result) ? NO_VALUE
							     : result;
	case STEP_SUBTRACT:
		return __builtin_sub_overflow(a, b, &result) ? NO_VALUE
							     : result;
	case STEP_MULTIPLY:
		return __builtin_mul_overflow(a, b, &result) ? NO_VALUE
							     : result;
	case STEP_DIVIDE:
		return b == 0 ? NO_VALUE : a / b;
	case STEP_REMAINDER:
		return b == 0 ? NO_VALUE : a % b;
	case STEP_LESS:
		return a < b;
	case STEP_AT_MOST:
		return a <= b;
	case STEP_GREATER:
		return a > b;
	case STEP_AT_LEAST:
		return a >= b;
	case STEP_EQUAL:
		return a == b;
	case STEP_UNEQUAL:
		return a != b;
	case STEP_AND:
		return a & b;
	}
	return a | b;
}

/* One operand is NO_VALUE. The other one can still decide an `and` or an `or`,
 * on either side (Kleene's logic, as for NULL in SQL). */
static int64_t compute_unknown(uint8_t kind, int64_t a, int64_t b)
{
	if (kind == STEP_AND && (a == 0 || b == 0))
		return 0;
	return kind == STEP_OR && (a == 1 || b == 1) ? 1 : NO_VALUE;
}

int64_t expression_run(
	const struct expression *self, const int64_t values[FIELD_COUNT])
{
	int64_t stack[STACK_MAX], *below = stack, top = 0;
	const struct expression_step *step = self->steps;

	for (; step < self->steps + self->count; step++) {
		if (step->kind <= STEP_FIELD) {
			*below++ = top;
			top = (step->kind == STEP_FIELD
					? values
					: self->numbers)[step->index];
		} else if (step->kind >= STEP_ADD) {
			/* The parser puts two operands before this step. */
			/* NOLINTNEXTLINE(clang-analyzer-core.uninitialized.Assign) */
			int64_t left = *--below;
			top = left == NO_VALUE || top == NO_VALUE
				      ? compute_unknown(step->kind, left, top)
				      : compute(step->kind, left, top);
		} else if (top != NO_VALUE) {
			top = step->kind == STEP_NOT ? !top : -top;
		}
	}
	return top;
}

/* ---- comparisons of a field with a number ---- */

bool expression_threshold(
	const struct expression *self, size_t index, struct threshold *out)
{
	static const uint8_t mirrored[] = {STEP_GREATER, STEP_AT_LEAST,
		STEP_LESS, STEP_AT_MOST, STEP_EQUAL, STEP_UNEQUAL};
	uint8_t kind = self->steps[index].kind;

	if (!step_compares(kind))
		return false;

	struct expression_step a = self->steps[index - 2];
	struct expression_step b = self->steps[index - 1];
	if (a.kind == STEP_FIELD && b.kind == STEP_NUMBER)
		*out = (struct threshold){
			a.index, kind, self->numbers[b.index]};
	else if (a.kind == STEP_NUMBER && b.kind == STEP_FIELD)
		*out = (struct threshold){b.index, mirrored[kind - STEP_LESS],
			self->numbers[a.index]};
	else
		return false;
	return true;
}

int64_t threshold_next_edge(const struct threshold *self, int64_t value)
{
	bool at_number =
		self->kind != STEP_AT_MOST && self->kind != STEP_GREATER;
	bool after_number =
		self->kind != STEP_LESS && self->kind != STEP_AT_LEAST;
	if (at_number && self->number > value)
		return self->number;
	return after_number && self->number >= value && self->number < INT64_MAX
		       ? self->number + 1
		       : INT64_MAX;
}

int64_t expression_next_edge(
	const struct expression *self, enum rule_field field, int64_t value)
{
	int64_t first = INT64_MAX;
	for (size_t i = 2; i < self->count; i++) {
		struct threshold threshold;
		if (!expression_threshold(self, i, &threshold) ||
			threshold.field != field)
			continue;
		int64_t edge = threshold_next_edge(&threshold, value);
		first = edge < first ? edge : first;
	}
	return first;
}
