/* contract/ops/set_party.c -- `set_party`: set a party's quota and status.
 *
 * A party is active or suspended. A suspended party may send only reported
 * facts (such as `landed`) and what brings an aircraft down. A suspended key of
 * the authority has lost its seat: it signs nothing, and its pending approvals
 * lapse. A quota below the number of live reservations prevents new ones, but
 * ends no existing one.
 */
#include "contract/governance/approvals.h"
#include "contract/rule_changes.h"
#include "contract/state/former.h"
#include "contract/state/mark.h"
#include "contract/state/party.h"
#include "gen/operations.h"

enum { QUOTA_UNCHANGED = 1000001, UP_UNCHANGED = 2 };

/* Check that a key of the authority may be suspended. If fewer keys remained
 * than must approve an operation, the authority could never act again. */
static enum refusal check_seat_can_end(const struct state *state)
{
	if (!rule_active(state, RULE_SEATS))
		return REFUSAL_ROLE;

	work_add(state, WORK_VISIT * (size_t)state->parties.count);
	return authority_key_count(state) > state->approvals_needed
		       ? REFUSAL_GRANTED
		       : REFUSAL_TOO_FEW_KEYS;
}

enum refusal op_set_party_apply(
	struct op_context *context, const struct op_set_party *op)
{
	struct state *state = context->state;

	uint32_t index = table_find(&state->parties, &op->party);
	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_PARTY;
	struct party *party = state_party_at(state, index);
	if (party_has_seat(party) && op->up == 0)
		RETURN_IF_REFUSED(check_seat_can_end(state));

	uint32_t quota = op->quota == QUOTA_UNCHANGED ? party->quota
						      : (uint32_t)op->quota;
	bool up = op->up == UP_UNCHANGED ? party->up : op->up != 0;
	if (quota != party->quota || up != party->up)
		FORMER(context, op_set_party, op->party, party->quota,
			party->up);
	if (up != party->up) /* servers admit its keys by this */
		mark_key_group(state, index);

	table_touch(&state->parties, index);
	party->quota = quota;
	party->up = up;
	mark_party(state, index);
	return REFUSAL_GRANTED;
}
