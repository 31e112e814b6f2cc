/* contract/op_set_local_time.c -- `set_local_time`: set the clock that a port's
 * rules and prices use.
 */
#include "contract/policy_state.h"
#include "contract/window.h"

#include "gen/operations.h"

/* A controller could escape a curfew of the authority with another clock. */
static bool has_clause_of_authority(const struct policy *policy, time_ms now)
{
	for (unsigned use = 0; use < CLAUSE_LISTS; use++) {
		for (size_t i = 0; i < policy->lists[use].count; i++) {
			const struct port_clause *clause =
				policy_clause(policy, use, i);

			if (clause->by_authority && now < clause->time.until)
				return true;
		}
	}
	return false;
}

enum refusal op_set_local_time_apply(
	struct op_context *context, const struct op_set_local_time *op)
{
	struct state *state = context->state;
	struct window where = {.pad = 0};

	if (!port_find(state, op->port, &where.port))
		return REFUSAL_UNKNOWN_PAD;
	enum refusal code = window_check_signer(context, &where);
	if (code != REFUSAL_GRANTED)
		return code;

	struct policy *policy = policy_edit(state, where.port);
	if (state_party_at(state, context->party)->role != ROLE_AUTHORITY &&
		has_clause_of_authority(policy, context->now))
		return REFUSAL_AUTHORITY_RULE;

	waiting_note_port(state, where.port);
	arena_touch(state->arena, &policy->local, sizeof(policy->local));
	return local_time_set(&policy->local, op->offset, op->changes,
		       op->changes_count)
		       ? REFUSAL_GRANTED
		       : REFUSAL_MALFORMED;
}
