/* contract/ops/lend_aircraft.c -- `lend_aircraft`: let another operator fly a
 * registered aircraft.
 *
 * The hirer reserves with its own key, so it uses its own quota and pays the
 * ports' prices. The owner can take the aircraft back at any time, but a flight
 * that has begun keeps its landing place.
 */
#include "contract/booking/divert.h"
#include "contract/state/aircraft.h"
#include "contract/state/former.h"
#include "contract/state/party.h"
#include "gen/operations.h"

enum refusal op_lend_aircraft_apply(
	struct op_context *context, const struct op_lend_aircraft *op)
{
	struct state *state = context->state;
	uint32_t owner = aircraft_registrant(state, op->aircraft), hirer;

	RETURN_IF_REFUSED(party_find_operator(state, op->party, &hirer));
	if (owner == TABLE_NONE)
		return REFUSAL_UNREGISTERED;
	if (owner != context->party)
		return REFUSAL_AIRCRAFT_TAKEN;

	uint32_t old = aircraft_hirer(state, op->aircraft);
	if (old != TABLE_NONE)
		FORMER(context, op_lend_aircraft, op->aircraft,
			view_of(&state_party_at(state, old)->key, KEY_SIZE));
	aircraft_lend(state, op->aircraft, hirer == owner ? TABLE_NONE : hirer);
	aircraft_cancel_others(context, op->aircraft);
	return REFUSAL_GRANTED;
}
