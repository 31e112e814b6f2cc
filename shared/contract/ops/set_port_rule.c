/* contract/ops/set_port_rule.c -- `set_port_rule`: give a port a rule of its
 * own.
 *
 * The rule decides about later requests. Reservations that exist stay.
 */
#include "contract/policy/set.h"
#include "gen/operations.h"

enum refusal op_set_port_rule_apply(
	struct op_context *context, const struct op_set_port_rule *op)
{
	struct clause rule = {
		.name = op->name,
		.pad = op->pad,
		.expression = op->when,
		.text = op->text,
		.text_ja = op->text_ja,
		.from = op->from,
		.until = op->until,
	};
	return policy_set_clause(context, op->port, EXPRESSION_RULE, &rule);
}
