/* contract/ops/abort_take_off.c -- `abort_take_off`: the pilot says stop.
 *
 * Before the clearance, this is certain: no clearance can follow. After it, the
 * aircraft may be starting. So the take-off remains unreported, and its landing
 * protected, until the port reports `unused` or `departed`.
 */
#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/booking/window.h"
#include "contract/prices/terms.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

/* Withdraw the take-off's request and clearance. The edit raises the version,
 * so a request that was signed before the abort and arrives after it is
 * refused. */
static void stop(struct op_context *context, uint32_t index)
{
	struct state *state = context->state;

	terms_note_void(state, index);

	struct reservation *self = reservation_begin_edit(state, index);
	enum reservation_state from = self->state;
	if (from == RESERVATION_CLEARED)
		self->state = RESERVATION_CONFIRMED;
	if ((self->flags & FLAG_UNREPORTED) != 0) {
		flight_give_up_take_off(state, index);
		self->until = earlier_of(self->until, context->now);
	}
	self->asked = 0;
	reservation_end_edit(state, index, from, &context->cause);
	context->reservation = self->id;
	context->has_reservation = true;
}

/* True if this leg can still start its aircraft: it has an open request to take
 * off, or a cleared take-off that is unreported. An airborne landing counts,
 * too, if it is contingent or has an emergency. An emergency turns a single
 * take-off into such a landing, and its pad may still obey the order to start.
 */
static bool can_start(const struct reservation *leg)
{
	return (leg->asked != 0 && leg->movement != MOVEMENT_ARRIVAL) ||
	       (leg->flags & FLAG_UNREPORTED) != 0 ||
	       ((leg->state == RESERVATION_CONTINGENT || leg->emergency) &&
		       (leg->flags & FLAG_AIRBORNE) != 0);
}

/* True if neither this take-off nor another leg can start the aircraft. */
static bool stays(const struct state *state, const struct reservation *self)
{
	uint32_t at = aircraft_first(state, reservation_aircraft(state, self));

	for (; at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		if (can_start(reservation_at(state, at)))
			return false;
	}
	return self->state != RESERVATION_CONTINGENT &&
	       (self->flags & FLAG_AIRBORNE) == 0;
}

/* Find the take-off of the signer's reservation, if it can be aborted. */
static enum refusal find_take_off(
	const struct op_context *context, const struct id *id, uint32_t *out)
{
	const struct state *state = context->state;
	uint32_t index = reservation_find(state, id);

	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	const struct reservation *self = reservation_at(state, index);
	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;

	/* After an emergency, only the landing still names its take-off. */
	uint32_t half = self->paired ? reservation_find(state, &self->pair)
				     : TABLE_NONE;
	if (half != TABLE_NONE && self->movement != MOVEMENT_DEPARTURE) {
		index = half;
		self = reservation_at(state, half);
	}
	if ((self->flags & FLAG_AIRBORNE) != 0 &&
		self->movement == MOVEMENT_ARRIVAL)
		return REFUSAL_AIRBORNE;
	if (self->movement == MOVEMENT_ARRIVAL || reservation_on_pad(self) ||
		self->state == RESERVATION_WAITLISTED)
		return REFUSAL_STATE;

	*out = index;
	return REFUSAL_GRANTED;
}

enum refusal op_abort_take_off_apply(
	struct op_context *context, const struct op_abort_take_off *op)
{
	uint32_t index;

	RETURN_IF_REFUSED(find_take_off(context, &op->reservation, &index));
	stop(context, index);

	/* These details prove to the pilot that the aircraft stays. */
	if (stays(context->state, reservation_at(context->state, index)))
		window_write_grant(context, index);
	return REFUSAL_GRANTED;
}

/* ---- protocol version 2 ---- */

/* Clients take their nonces from their clocks. True if the reservation's nonce
 * is ahead of the block's time, or is recent and at least `wanted` - 1.
 * Requests that are on their way may then have counted on from that nonce, and
 * an abort with `wanted` would not refuse them. */
static bool is_ahead_v2(const struct state *state,
	const struct reservation *self, uint64_t wanted)
{
	uint64_t now = (uint64_t)state->time;

	return self->nonce > now ||
	       (self->nonce + 1 >= wanted &&
		       self->nonce + TX_VALID_MS_MAX > now);
}

/* Return the nonce up to which an abort refuses requests. */
static uint64_t nonce_to_stop_v2(const struct state *state,
	const struct reservation *self, uint64_t wanted)
{
	uint64_t most = flight_nonce_max_v2(state, self);
	uint64_t counted = flight_nonce_ahead_v2(self);

	if (is_ahead_v2(state, self, wanted) && wanted < counted)
		return counted;
	return wanted < most ? wanted : most;
}

enum refusal op_abort_take_off_v2_apply(
	struct op_context *context, const struct op_abort_take_off_v2 *op)
{
	struct state *state = context->state;
	uint32_t index;

	RETURN_IF_REFUSED(find_take_off(context, &op->reservation, &index));

	struct reservation *self = reservation_at(state, index);
	uint64_t nonce = nonce_to_stop_v2(state, self, op->nonce);
	table_touch(&state->reservations, index);
	if (self->nonce < nonce)
		self->nonce = nonce;
	stop(context, index);

	if (self->nonce >= op->nonce && stays(state, self))
		window_write_grant(context, index);
	return REFUSAL_GRANTED;
}
