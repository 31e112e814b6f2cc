/* contract/former.c -- the receipt's record of a setting that was replaced. */
#include "contract/former.h"

#include "base/check.h"

void former_write(struct op_context *context, struct view body)
{
	const struct op *op = &context->tx->body.ops[context->op_index];
	struct detail_former detail = {{op->kind, body}};

	CHECK(body.size > 0);
	if (view_equal(body, op->body))
		return;

	context->details_size = detail_former_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
}
