/* tests/fuzz/extras/desk_lines.c -- fuzz target: the lines that the desk passes
 * to verifier.wasm are refused, or the rules can judge them. */
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "check/plan_case.h"
#include "check/wait_case.h"
#include "fuzz/extras/targets.h"

/* Reading changes the text, so each reader gets a copy. */
static char *text_of(struct view bytes)
{
	char *text = calloc(bytes.size + 1, 1);

	CHECK(text != NULL);
	if (bytes.size > 0)
		memcpy(text, bytes.data, bytes.size);
	return text;
}

static void judge_plan(const struct plan_case *given)
{
	struct bounds *bounds = bounds_new(&given->input);
	struct bounds_rate excess;

	/* Without a limit, no stated cost is accepted. */
	if (bounds_check(bounds) == BOUNDS_KEPT &&
		bounds_keeps_cost(bounds, &given->cost) &&
		bounds_keeps_limits(bounds, &excess, &given->cost, NULL, 0)) {
		for (size_t i = 0; i < given->cost.count; i++)
			CHECK(given->cost.sums[i].more <= 0);
	}
	CHECK(!bounds_rests_with_stand_in(bounds) || given->request.swaps);
	bounds_free(&bounds);
}

void fuzz_desk_lines(struct view bytes)
{
	static struct wait_case wait;
	struct plan_case plan;
	char *text = text_of(bytes);

	if (plan_case_read(&plan, text))
		judge_plan(&plan);
	plan_case_free(&plan);
	free(text);

	text = text_of(bytes);
	if (wait_case_read(&wait, text)) {
		struct uncleared_reason reason = uncleared_why(&wait.question);

		CHECK(reason.pad == NULL ||
			(size_t)(reason.pad - reason.port->pads) <
				reason.port->pads_count);
	}
	free(text);
}
