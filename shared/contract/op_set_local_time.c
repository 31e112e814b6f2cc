/* contract/op_set_local_time.c -- `set_local_time`: set the clock that a port's
 * rules and prices use.
 */
#include "contract/former.h"
#include "contract/policy_state.h"
#include "contract/window.h"

#include <string.h>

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

static void write_former(struct op_context *context, struct view port,
	const struct local_time *old)
{
	struct op_set_local_time op = {
		port, old->offset, .changes_count = old->count};
	uint8_t body[FORMER_BYTES_MAX];

	memcpy(op.changes, old->changes, sizeof(op.changes));
	former_write(context, view_of(body, op_set_local_time_encode(
						    body, sizeof(body), &op)));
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
	struct local_time old = policy->local;
	arena_touch(state->arena, &policy->local, sizeof(policy->local));
	if (!local_time_set(
		    &policy->local, op->offset, op->changes, op->changes_count))
		return REFUSAL_MALFORMED;

	if (old.is_set)
		write_former(context, op->port, &old);
	return REFUSAL_GRANTED;
}
