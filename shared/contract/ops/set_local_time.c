/* contract/ops/set_local_time.c -- `set_local_time`: set the clock that a
 * port's rules and prices use.
 */
#include "contract/policy/clauses.h"
#include "contract/policy/rights.h"
#include "contract/state/freed.h"
#include "contract/state/party.h"
#include "gen/operations.h"

enum refusal op_set_local_time_apply(
	struct op_context *context, const struct op_set_local_time *op)
{
	struct state *state = context->state;
	bool is_own = !is_by_authority(context);
	uint32_t port;

	RETURN_IF_REFUSED(policy_find_port(context, op->port, &port));
	if (is_own && authority_reads(state, &state->ports[port], 0))
		return REFUSAL_AUTHORITY_RULE;

	struct policy *policy = policy_edit(state, port);
	waiting_note_port(state, port);
	arena_touch(state->arena, &policy->own_time, sizeof(policy->own_time));
	policy->own_time = is_own;

	struct local_time old = policy->local;
	arena_touch(state->arena, &policy->local, sizeof(policy->local));
	if (!local_time_set(
		    &policy->local, op->offset, op->changes, op->changes_count))
		return REFUSAL_MALFORMED;

	uint8_t body[FORMER_BYTES_MAX];
	if (old.is_set)
		former_write(context, former_local_time(body, op->port, &old));
	return REFUSAL_GRANTED;
}
