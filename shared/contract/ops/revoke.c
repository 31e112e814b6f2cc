/* contract/ops/revoke.c -- `revoke`: withdraw what the port has permitted.
 *
 * That is a clearance until it is used, the landing of an aircraft that is
 * overdue, or an emergency's right to block the pad. A dispute is not enough:
 * any port can raise one, and a `revoke` that was meant for a clearance may
 * arrive after its end.
 */
#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/prices/settle.h"
#include "contract/prices/terms.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

enum refusal op_revoke_apply(
	struct op_context *context, const struct op_revoke *op)
{
	struct state *state = context->state;
	const struct party *signer = state_party_at(state, context->party);

	uint32_t index = reservation_find(state, &op->reservation);
	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	const struct reservation *self = reservation_at(state, index);
	if (signer->role != ROLE_AUTHORITY &&
		!key_equal(&state->ports[self->port].controller, &signer->key))
		return REFUSAL_NOT_CONTROLLER;

	if (!landing_was_missed(self, context->now))
		terms_note_hindrance(state, index);
	if (self->state == RESERVATION_CLEARED)
		flight_withdraw_clearance(state, index, &context->cause);
	else if (landing_is_overdue(state, self))
		landing_end(state, index, RESERVATION_REVOKED, &context->cause);
	else if (contingent_blocks(state, self))
		contingent_end_window(state, index, &context->cause);
	else
		return REFUSAL_STATE;
	context->reservation = op->reservation;
	context->has_reservation = true;
	return REFUSAL_GRANTED;
}
