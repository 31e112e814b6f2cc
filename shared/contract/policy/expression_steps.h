/* contract/policy/expression_steps.h -- shared by the parser of expressions,
 * their evaluation and their checks.
 */
#ifndef PERCH_CONTRACT_POLICY_EXPRESSION_STEPS_H
#define PERCH_CONTRACT_POLICY_EXPRESSION_STEPS_H

#include "contract/policy/expression.h"

/* Values that an expression has on its stack, at most. */
enum { STACK_MAX = EXPRESSION_STEPS_MAX / 2 };

/* The part of an expression whose last step is this one. */
struct expression_part {
	uint8_t first; /* its first step */
	struct text_span span;
};

/* The same as expression_parse, but also write the part of each step. */
bool expression_parse_parts(struct expression *out,
	struct expression_part parts[EXPRESSION_STEPS_MAX],
	struct expression_error *error, struct view text,
	enum expression_use use);

static inline bool step_compares(uint8_t kind)
{
	return kind >= STEP_LESS && kind <= STEP_UNEQUAL;
}

/* A comparison of a field with a number. `kind` is that with the field on its
 * left. */
struct threshold {
	uint8_t field, kind;
	int64_t number;
};
/* True if the step at `index` compares a field with a number. */
bool expression_threshold(
	const struct expression *self, size_t index, struct threshold *out);
/* Return the smallest value above `value` at which the comparison gets another
 * result, or INT64_MAX. */
int64_t threshold_next_edge(const struct threshold *self, int64_t value);

#endif
