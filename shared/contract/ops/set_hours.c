/* contract/ops/set_hours.c -- `set_hours`: give a port or a pad opening hours.
 *
 * They decide about later requests, as a rule does. Reservations that exist
 * stay.
 */
#include "contract/policy/set.h"
#include "gen/operations.h"

enum refusal op_set_hours_apply(
	struct op_context *context, const struct op_set_hours *op)
{
	struct clause hours = {
		.name = op->name,
		.pad = op->pad,
		.expression = op->hours,
		.text = op->text,
		.text_ja = op->text_ja,
		.from = op->from,
		.until = op->until,
	};
	return policy_set_clause(context, op->port, EXPRESSION_HOURS, &hours);
}
