/* contract/ops/register_aircraft.c -- `register_aircraft`: say whose an
 * aircraft is.
 *
 * Nobody else can reserve for it then, or ask for a clearance. An operator can
 * register a free aircraft for itself. The authority can register any aircraft
 * for any operator, which settles a dispute.
 */
#include "contract/booking/divert.h"
#include "contract/state/aircraft.h"
#include "contract/state/party.h"
#include "gen/operations.h"

enum refusal op_register_aircraft_apply(
	struct op_context *context, const struct op_register_aircraft *op)
{
	struct state *state = context->state;
	const struct party *signer = state_party_at(state, context->party);
	struct record_description kind;
	uint32_t party;

	if (op->aircraft.size == 0)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(party_find_operator(state, op->party, &party));
	if (signer->role == ROLE_OPERATOR) {
		if (party != TABLE_NONE && party != context->party)
			return REFUSAL_ROLE;
		if (!aircraft_is_free(state, op->aircraft, context->party))
			return REFUSAL_AIRCRAFT_TAKEN;
		/* A lent aircraft stays registered. Otherwise its owner and its
		 * hirer could book it for the same time. */
		if (party == TABLE_NONE &&
			aircraft_hirer(state, op->aircraft) != TABLE_NONE)
			return REFUSAL_AIRCRAFT_TAKEN;
		/* An aircraft that the authority has described stays
		 * registered. Otherwise its operator could register it again,
		 * and sign another mass. */
		if (party == TABLE_NONE &&
			state_aircraft_description(
				state, op->aircraft, &kind) &&
			kind.by_authority)
			return REFUSAL_AUTHORITY_MASS;
	}
	if (party != TABLE_NONE &&
		aircraft_registrant(state, op->aircraft) != party &&
		aircraft_count(state, party) == AIRCRAFT_MAX)
		return REFUSAL_TOO_MANY_AIRCRAFT;
	aircraft_register(state, op->aircraft, party);
	if (party != TABLE_NONE && signer->role == ROLE_AUTHORITY)
		aircraft_cancel_others(context, op->aircraft);
	return REFUSAL_GRANTED;
}
