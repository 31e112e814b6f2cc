/* contract/ops/set_hours.c -- `set_hours`: give a port or a pad opening hours.
 *
 * They decide about later requests, as a rule does. Reservations that exist
 * stay.
 *
 * Needs: as `set_port_rule`, and no other hours of the signer for the same
 * requests (`other_hours`). Hours, rules and prices need the location
 * (`no_location`) and holidays (`no_holidays`) that they read; the authority
 * needs its own local time and location (`port_setting`).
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
