/* contract/ops/describe_party.c -- `describe_party`: set an operator's display
 * name and telephone number.
 */
#include "contract/state/former.h"
#include "contract/state/mark.h"
#include "contract/state/party.h"
#include "contract/state/profile.h"
#include "gen/operations.h"

enum refusal op_describe_party_apply(
	struct op_context *context, const struct op_describe_party *op)
{
	struct state *state = context->state;
	uint32_t party;

	RETURN_IF_REFUSED(party_find_operator(state, op->party, &party));
	if (party == TABLE_NONE)
		party = context->party;
	struct party *self = state_party_at(state, party);
	if (self->role != ROLE_OPERATOR ||
		(party != context->party && !is_by_authority(context)))
		return REFUSAL_ROLE;
	if (!is_telephone(op->telephone))
		return REFUSAL_TELEPHONE;

	struct record_profile old = record_of_profile(&self->profile);
	if (!profile_is_empty(&self->profile))
		FORMER(context, op_describe_party, op->party, old.display_name,
			old.telephone);
	profile_set(state, &self->profile,
		&(struct record_profile){op->display_name, op->telephone});
	mark_fleet(state, party);
	return REFUSAL_GRANTED;
}
