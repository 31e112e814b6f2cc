/* contract/ops/withdraw.c -- `withdraw`: take back a key's approval.
 *
 * A proposal waits for a day. Without this operation, other keys could put one
 * in force that its author has corrected since.
 */
#include "contract/governance/approvals.h"

#include "gen/operations.h"

enum refusal op_withdraw_apply(
	struct op_context *context, const struct op_withdraw *op)
{
	if (!approval_withdraw(
		    context->state, &op->proposal, &context->tx->body.wallet))
		return REFUSAL_NO_PROPOSAL;
	return REFUSAL_GRANTED;
}
