/* contract/ops/request_clearance.c -- `request_clearance`: ask for a clearance.
 *
 * The reservation's owner asks the port's controller to let its aircraft take
 * off or land. The request is open until it is answered or the aircraft moves.
 * So a clearance never answers a request from before the aircraft's last
 * movement.
 */
#include "contract/booking/early.h"
#include "contract/booking/flight.h"
#include "contract/booking/window.h"
#include "contract/policy/check.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/aircraft.h"
#include "contract/state/former.h"
#include "contract/state/mark.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"
#include "gen/table.h"

/* Check that a reservation without an aircraft can get this one. */
static enum refusal check_free(
	const struct state *state, uint32_t index, struct view aircraft)
{
	const struct reservation *self = reservation_at(state, index);
	struct window window = window_of(self);
	struct booking_request booking =
		booking_request_of(state, index, &window);

	booking.aircraft = aircraft;
	RETURN_IF_REFUSED(window_check_owner(state, &booking));
	return window_check_aircraft(state, &booking, NULL);
}

/* Both halves of a flight have one aircraft. */
static void name_aircraft(
	struct state *state, uint32_t index, struct view aircraft)
{
	uint32_t half = reservation_half(state, reservation_at(state, index));

	reservation_set_aircraft(state, index, aircraft);
	if (half == TABLE_NONE)
		return;
	reservation_set_aircraft(state, half, aircraft);
	mark_reservation(state, reservation_at(state, half));
}

/* After `reassign`, a request without a name may be for the old aircraft, and
 * would start the spare while people put it on the pad. A landing starts
 * nothing, and its aircraft can be in the air without a reported take-off. */
static bool needs_name(const struct reservation *self)
{
	return self->is_reassigned && self->movement != MOVEMENT_ARRIVAL &&
	       !flight_may_be_in_air(self);
}

/* Check the aircraft that the request names. It must be the reservation's own
 * or, if that has none, an aircraft that is not reserved elsewhere at that
 * time. It must belong to the operator, unless it may be in the air. */
static enum refusal check_aircraft(const struct state *state, uint32_t index,
	const struct reservation *self, struct view aircraft)
{
	uint32_t half = reservation_half(state, self);
	struct view own = reservation_aircraft(state, self);

	if (own.size > 0) {
		if ((aircraft.size > 0 || needs_name(self)) &&
			!view_equal(aircraft, own))
			return REFUSAL_AIRCRAFT;
		if (!flight_may_be_in_air(self) &&
			!aircraft_is_usable(state, own, self->party))
			return REFUSAL_AIRCRAFT_TAKEN;
		return REFUSAL_GRANTED;
	}

	if (aircraft.size == 0)
		return REFUSAL_AIRCRAFT;
	RETURN_IF_REFUSED(check_free(state, index, aircraft));
	if (half != TABLE_NONE)
		RETURN_IF_REFUSED(check_free(state, half, aircraft));
	return REFUSAL_GRANTED;
}

/* True if this is a take-off whose landing was taken away. */
static bool has_lost_landing(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_LANDING_LOST))
		return false;
	return self->movement == MOVEMENT_DEPARTURE &&
	       (self->flags & FLAG_STRANDED) != 0;
}

/* True if an aircraft has departed, and asks to land on an empty pad before its
 * window. */
static bool arrives_early(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_EARLY_ARRIVAL))
		return false;
	return state->time < self->start &&
	       (self->flags & (FLAG_AIRBORNE | FLAG_DISPUTED)) ==
		       FLAG_AIRBORNE &&
	       reservation_half(state, self) == TABLE_NONE &&
	       state->ports[self->port].pads[self->pad].occupants == 0 &&
	       pad_is_in_service(state, self->port, self->pad);
}

/* The window then serves only to land: no take-off may come earlier than its
 * pilot expects. */
static void land_early(struct op_context *context, uint32_t index)
{
	struct reservation *self = reservation_at(context->state, index);

	if (early_begin(context, index, context->now, self->end))
		self->movement = MOVEMENT_ARRIVAL;
}

/* A refused request to land learns the reservation's nonce, so that its client
 * can ask again at once. One to take off does not: an abort may have overtaken
 * it. */
static enum refusal refuse_nonce(
	struct op_context *context, const struct reservation *self)
{
	if (!rule_active(context->state, RULE_NONCE_LIMIT))
		return REFUSAL_NONCE;
	if (self->movement != MOVEMENT_ARRIVAL &&
		(self->flags & FLAG_AIRBORNE) == 0)
		return REFUSAL_NONCE;

	struct op_request_clearance last = {self->id, self->nonce};
	uint8_t body[FORMER_BYTES_MAX];
	size_t size = op_request_clearance_encode(body, sizeof(body), &last);
	former_write_as(context, OP_REQUEST_CLEARANCE, view_of(body, size));
	return REFUSAL_NONCE;
}

enum refusal op_request_clearance_apply(
	struct op_context *context, const struct op_request_clearance *op)
{
	struct state *state = context->state;

	uint32_t index = reservation_find(state, &op->reservation);
	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	struct reservation *self = reservation_at(state, index);
	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;
	/* A suspended operator still has to bring its aircraft down. */
	if (!state_party_at(state, self->party)->up &&
		(self->flags & FLAG_AIRBORNE) == 0)
		return REFUSAL_SUSPENDED;
	if (self->state != RESERVATION_CONFIRMED)
		return REFUSAL_STATE;
	if (op->nonce <= self->nonce ||
		op->nonce > flight_nonce_max(state, self))
		return refuse_nonce(context, self);
	RETURN_IF_REFUSED(check_aircraft(state, index, self, op->aircraft));

	if (self->aircraft == TABLE_NONE) {
		name_aircraft(state, index, op->aircraft);
		if (!self->paired)
			flight_strand_new(state, index);
		flight_adopt(state, index, &context->cause);
	}

	if (has_lost_landing(state, self))
		return REFUSAL_LANDING_LOST;
	if (arrives_early(state, self))
		land_early(context, index);

	terms_note_request(state, index);
	table_touch(&state->reservations, index);
	self->nonce = op->nonce;
	self->asked = context->now;
	mark_reservation(state, self);
	context->reservation = op->reservation;
	context->has_reservation = true;
	return REFUSAL_GRANTED;
}
