/* contract/ops/report_restore.c -- `report_restore`: a voter reports that it
 * was restored from a backup (booking/restore.h).
 */
#include "contract/booking/restore.h"
#include "gen/operations.h"

enum refusal op_report_restore_apply(
	struct op_context *context, const struct op_report_restore *op)
{
	restore_report(
		context->state, &context->tx->body.wallet, op, &context->cause);
	return REFUSAL_GRANTED;
}
