/* tests/fuzz/expression.c -- fuzz targets for the rules of a port: the parser
 * of expressions, and the text that shows an operation to those who must sign
 * it.
 */
#include "fuzz/targets.h"

#include "base/check.h"
#include "contract/policy/expression.h"
#include "gen/table.h"
#include "service/op_text.h"
#include "wire/wire.h"

/* Give each field its smallest or largest value, one of the expression's
 * numbers, or none. */
static void choose_values(int64_t values[FIELD_COUNT],
	const struct expression *self, uint32_t choice)
{
	for (size_t i = 0; i < FIELD_COUNT; i++) {
		const struct field_kind *kind = &field_kinds[i];
		choice = choice * 1664525 + 1013904223;
		int64_t number = self->numbers[choice >> 16 & 7];
		values[i] = choice >> 29 == 0 ? NO_VALUE
			    : choice >> 31 && number >= kind->min &&
					    number <= kind->max
				    ? number
			    : choice >> 28 & 1 ? kind->min
					       : kind->max;
	}
}

static void try_text(struct view text, enum expression_use use)
{
	struct expression self;
	struct expression_error error = {.span = {0, 0}}, again;
	int64_t values[FIELD_COUNT];

	bool is_good = expression_check(&self, &error, text, use);
	CHECK((size_t)error.span.at + error.span.size <= text.size);
	CHECK(expression_parse(&self, &again, text, use) ==
		(is_good || error.fault >= FAULT_NEVER_TRUE));
	if (!is_good && error.fault < FAULT_NEVER_TRUE)
		return;

	if (!is_good)
		CHECK(expression_parse(&self, &again,
			view_of(text.data + error.span.at, error.span.size),
			use));

	for (uint32_t i = 0; i < 16; i++) {
		choose_values(values, &self, i);
		int64_t value = expression_run(&self, values);
		CHECK(use == EXPRESSION_PRICE || value == 0 || value == 1 ||
			value == NO_VALUE);
		CHECK(is_good || value == NO_VALUE ||
			(error.fault != FAULT_NO_VALUE &&
				value == (error.fault == FAULT_NEVER_FALSE)));
		CHECK(expression_next_edge(&self, FIELD_MINUTE, i * 96) >
			i * 96);
	}
}

void fuzz_expression(struct view bytes)
{
	try_text(bytes, EXPRESSION_RULE);
	try_text(bytes, EXPRESSION_PRICE);
}

void fuzz_op_text(struct view bytes)
{
	char text[OP_TEXT_SIZE];
	for (unsigned kind = 0; kind <= OP_LAST + 1; kind++)
		CHECK(text_is_plain(view_text(op_text(text, kind, bytes))));
}
