/* contract/ops/revoke.c -- `revoke`: withdraw what the port has permitted.
 *
 * That is a clearance until it is used, the landing of an aircraft that is
 * overdue, or the window of a contingent reservation. A `revoke` that was meant
 * for a clearance may arrive after its end. So it ends no emergency, and no
 * landing because of a dispute, which any port can raise.
 */
#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/booking/stop.h"
#include "contract/prices/settle.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/account.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

/* A person who withdraws a clearance has seen a danger, so the operator's next
 * request must not bring the clearance back. So stop the pad. A `manage` device
 * belongs to a person: it cannot sign `clear`, so no controller uses it. */
static void stop_if_by_staff(
	struct op_context *context, const struct reservation *self)
{
	const struct pad_range pad = {
		self->port, self->pad, (uint8_t)(self->pad + 1)};

	if (!rule_active(context->state, RULE_STAFF_REVOKE_STOPS))
		return;

	const struct party_key *device =
		account_find_key(context->state, &context->tx->body.wallet);
	if (device != NULL && device->role == DEVICE_MANAGE)
		stop_pads(context, &pad, &context->tx->body.wallet,
			view_text(""));
}

static void withdraw(struct op_context *context, uint32_t index)
{
	struct state *state = context->state;

	if (!rule_active(state, RULE_REVOKE_KEEPS_LANDING)) {
		flight_withdraw_clearance(state, index, &context->cause);
		return;
	}
	flight_stop_movement(state, index, &context->cause);
	stop_if_by_staff(context, reservation_at(state, index));
}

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
		withdraw(context, index);
	else if (landing_is_overdue(state, self))
		landing_end(state, index, RESERVATION_REVOKED, &context->cause);
	else if (contingent_blocks(state, self) && !self->emergency &&
		 !self->unidentified)
		contingent_end_window(state, index, &context->cause);
	else
		return REFUSAL_STATE;
	context->reservation = op->reservation;
	context->has_reservation = true;
	return REFUSAL_GRANTED;
}
