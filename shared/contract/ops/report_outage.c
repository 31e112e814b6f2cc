/* contract/ops/report_outage.c -- `report_outage`: a voter reports that a
 * port's controller is down, or that it works again (readiness/outage.h).
 */
#include "contract/policy/clauses.h"
#include "contract/readiness/outage.h"
#include "contract/state/port.h"
#include "gen/operations.h"

enum refusal op_report_outage_apply(
	struct op_context *context, const struct op_report_outage *op)
{
	struct state *state = context->state;
	uint32_t bit = outage_bit(state, &context->tx->body.wallet);
	uint32_t port;

	if (!port_find(state, op->port, &port))
		return REFUSAL_UNKNOWN_PAD;
	if (!state->ports[port].has_policy) /* no policy, so no price */
		return REFUSAL_GRANTED;

	uint32_t *bits = &policy_edit(state, port)->usage.outage;
	set_u32(state, bits, op->down != 0 ? *bits | bit : *bits & ~bit);
	return REFUSAL_GRANTED;
}
