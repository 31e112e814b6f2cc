/* contract/state/former.c -- the receipt's record of a setting that was
 * replaced. */
#include "contract/state/former.h"

#include "base/check.h"

void former_write_as(
	struct op_context *context, uint64_t kind, struct view body)
{
	struct detail_former detail = {{kind, body}};

	context->details_size = detail_former_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(body.size > 0 && context->details_size > 0);
}

void former_write(struct op_context *context, struct view body)
{
	const struct op *op = &context->tx->body.ops[context->op_index];

	if (!view_equal(body, op->body))
		former_write_as(context, op->kind, body);
}
