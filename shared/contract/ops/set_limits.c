/* contract/ops/set_limits.c -- `set_limits`: let the network hold more.
 *
 * A limit never falls, because operators have planned with it.
 */
#include "contract/state/room.h"
#include "gen/operations.h"

/* Raise a limit, unless `to` is 0. False: it would fall. */
static bool raise_limit(uint64_t *limit, uint64_t to)
{
	if (to == 0)
		return true;
	if (to < *limit)
		return false;
	*limit = to;
	return true;
}

enum refusal op_set_limits_apply(
	struct op_context *context, const struct op_set_limits *op)
{
	struct record_limits limits = context->state->network_limits;

	if (!raise_limit(&limits.reservations, op->reservations) ||
		!raise_limit(&limits.ports, op->ports) ||
		!raise_limit(&limits.operators, op->operators) ||
		state_set_limits(context->state, &limits) != ERR_OK)
		return REFUSAL_BAD_LIMIT;
	return REFUSAL_GRANTED;
}
