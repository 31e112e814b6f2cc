/* contract/ops/set_party.c -- `set_party`: set a party's quota and status.
 *
 * A party is active or suspended. A suspended party may send only reported
 * facts (such as `landed`) and go-arounds. The authority is never suspended,
 * because nobody could change that again. A quota below the number of live
 * reservations prevents new ones, but ends no existing one.
 */
#include "contract/state/former.h"
#include "contract/state/mark.h"
#include "contract/state/party.h"
#include "gen/operations.h"

enum { QUOTA_UNCHANGED = 1000001, UP_UNCHANGED = 2 };

enum refusal op_set_party_apply(
	struct op_context *context, const struct op_set_party *op)
{
	struct state *state = context->state;

	uint32_t index = table_find(&state->parties, &op->party);
	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_PARTY;
	struct party *party = state_party_at(state, index);
	if (party->role == ROLE_AUTHORITY && op->up == 0)
		return REFUSAL_ROLE;

	uint32_t quota = op->quota == QUOTA_UNCHANGED ? party->quota
						      : (uint32_t)op->quota;
	bool up = op->up == UP_UNCHANGED ? party->up : op->up != 0;
	if (quota != party->quota || up != party->up)
		FORMER(context, op_set_party, op->party, party->quota,
			party->up);

	table_touch(&state->parties, index);
	party->quota = quota;
	party->up = up;
	mark_party(state, index);
	return REFUSAL_GRANTED;
}
