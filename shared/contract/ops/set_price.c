/* contract/ops/set_price.c -- `set_price`: give a port a price.
 *
 * The ledger moves no money. It records the price in the receipt of a
 * reservation, so that the port and the operator can both prove it.
 */
#include "contract/policy/set.h"
#include "gen/operations.h"

enum refusal op_set_price_apply(
	struct op_context *context, const struct op_set_price *op)
{
	struct clause price = {
		.name = op->name,
		.pad = op->pad,
		.expression = op->formula,
		.currency = op->currency,
		.from = op->from,
		.until = op->until,
	};
	return policy_set_clause(context, op->port, EXPRESSION_PRICE, &price);
}
