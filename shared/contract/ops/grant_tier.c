/* contract/ops/grant_tier.c -- `grant_tier`: set an operator's highest tier.
 *
 * A tier is a priority: a higher one displaces a lower one. The operator may
 * reserve with tiers up to this one. Its present reservations keep their tier.
 */
#include "contract/state/former.h"
#include "contract/state/mark.h"
#include "contract/state/party.h"
#include "gen/operations.h"

enum refusal op_grant_tier_apply(
	struct op_context *context, const struct op_grant_tier *op)
{
	struct state *state = context->state;

	uint32_t index = table_find(&state->parties, &op->party);
	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_PARTY;
	struct party *party = state_party_at(state, index);

	if (party->tier != 0)
		FORMER(context, op_grant_tier, op->party, party->tier);
	table_touch(&state->parties, index);
	party->tier = (uint8_t)op->tier;
	mark_party(state, index);
	return REFUSAL_GRANTED;
}
