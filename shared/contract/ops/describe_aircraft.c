/* contract/ops/describe_aircraft.c -- `describe_aircraft`: say the class and
 * the mass of a registered aircraft.
 *
 * The ledger cannot weigh it. It records what the operator has signed, until
 * the authority signs a description: only the authority changes that one.
 */
#include "contract/state/aircraft.h"
#include "contract/state/former.h"
#include "contract/state/party.h"
#include "gen/operations.h"

enum refusal op_describe_aircraft_apply(
	struct op_context *context, const struct op_describe_aircraft *op)
{
	struct state *state = context->state;
	uint32_t owner = aircraft_registrant(state, op->aircraft);
	bool by_authority =
		state_party_at(state, context->party)->role == ROLE_AUTHORITY;
	struct record_description old;

	if (op->mass == 0)
		return REFUSAL_MALFORMED;
	if (owner == TABLE_NONE)
		return REFUSAL_UNREGISTERED;
	if (owner != context->party && !by_authority)
		return REFUSAL_AIRCRAFT_TAKEN;

	/* The operator may repeat the authority's values, without an effect. */
	bool has_old = state_aircraft_description(state, op->aircraft, &old);
	if (!by_authority && has_old && old.by_authority) {
		if (old.aircraft_class != op->aircraft_class ||
			old.mass != op->mass)
			return REFUSAL_AUTHORITY_MASS;
		return REFUSAL_GRANTED;
	}

	if (has_old)
		FORMER(context, op_describe_aircraft, op->aircraft,
			old.aircraft_class, old.mass);
	aircraft_describe(
		state, &(struct record_description){op->aircraft,
			       op->aircraft_class, op->mass, by_authority});
	return REFUSAL_GRANTED;
}
