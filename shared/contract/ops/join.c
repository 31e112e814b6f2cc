/* contract/ops/join.c -- `join`: make two reservations a flight.
 *
 * Some systems book a take-off and its landing in two calls. Joined, they are
 * what a pair of `reserve` would have made: if one ends, the other ends, too.
 */
#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/booking/window.h"
#include "contract/policy/check.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/aircraft.h"
#include "contract/state/doubt.h"
#include "contract/state/itinerary.h"
#include "contract/state/pad.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

static enum refusal may_join(
	const struct op_context *context, const struct reservation *self)
{
	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;

	bool is_flying =
		(self->flags & (FLAG_AIRBORNE | FLAG_UNREPORTED)) != 0 &&
		!flight_is_guessed(context->state, self);
	if (self->state != RESERVATION_CONFIRMED || self->paired || is_flying)
		return REFUSAL_STATE;
	return REFUSAL_GRANTED;
}

/* Check that the reservation `index` can fly with the aircraft of `half`. It
 * may name no aircraft yet, because only so can an operator book two single
 * windows that overlap. It then gets the aircraft of `half`, which must be free
 * in its window. */
static enum refusal check_aircraft(
	const struct state *state, uint32_t index, uint32_t half)
{
	const struct reservation *self = reservation_at(state, index);
	const struct reservation *other = reservation_at(state, half);
	struct view serial = reservation_aircraft(state, other);
	struct window window = window_of(self);

	if (self->aircraft != TABLE_NONE &&
		!view_equal(reservation_aircraft(state, self), serial))
		return REFUSAL_AIRCRAFT;
	if (self->aircraft == TABLE_NONE &&
		!aircraft_is_usable(state, serial, self->party))
		return REFUSAL_AIRCRAFT_TAKEN;

	struct booking_request request =
		booking_request_of(state, index, &window);
	request.aircraft = serial;
	request.pair = &other->id;
	if (self->aircraft == TABLE_NONE)
		return window_check_aircraft(state, &request, &other->id);
	if (window_is_in_other_leg(state, &request))
		return REFUSAL_AIRCRAFT_BUSY;
	return window_check_partner(state, serial, self->party, &window, half);
}

static enum refusal check_flight(
	const struct reservation *departure, const struct reservation *landing)
{
	struct window leaves = window_of(departure);

	if (departure->movement == MOVEMENT_ARRIVAL ||
		landing->movement == MOVEMENT_DEPARTURE ||
		departure->tier != landing->tier ||
		!flight_times_fit(&leaves, landing->start))
		return REFUSAL_PAIR_TIME;
	return REFUSAL_GRANTED;
}

/* True if the reservation lies in a closure, which can leave reservations
 * behind. Such a reservation must not be joined: a flight with a closed half is
 * cancelled without a fee, so its operator could escape the fee of any other
 * reservation. */
static bool is_in_closure(const struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);

	if (!rule_active(state, RULE_FOUR_FEE_RULES))
		return false;
	return !pad_is_open(&state->ports[self->port].pads[self->pad],
		self->start, self->end);
}

static void set_movement(
	struct op_context *context, uint32_t index, uint8_t movement)
{
	doubt_note_end(context->state, reservation_at(context->state, index));

	struct reservation *self =
		reservation_begin_edit(context->state, index);

	self->movement = movement;
	self->flags &= (uint8_t) ~(FLAG_STRANDED | FLAGS_IN_AIR);
	self->seen = false;
	reservation_end_edit(
		context->state, index, RESERVATION_CONFIRMED, &context->cause);
}

enum refusal op_join_apply(struct op_context *context, const struct op_join *op)
{
	struct state *state = context->state;
	uint32_t first = reservation_find(state, &op->first);
	uint32_t second = reservation_find(state, &op->second);

	if (first == TABLE_NONE || second == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	bool in_order = reservation_at(state, first)->start <=
			reservation_at(state, second)->start;
	uint32_t departure = in_order ? first : second;
	uint32_t landing = in_order ? second : first;

	uint32_t named =
		reservation_at(state, departure)->aircraft != TABLE_NONE
			? departure
			: landing;
	uint32_t other = named == departure ? landing : departure;

	RETURN_IF_REFUSED(may_join(context, reservation_at(state, first)));
	RETURN_IF_REFUSED(may_join(context, reservation_at(state, second)));
	RETURN_IF_REFUSED(check_aircraft(state, other, named));
	RETURN_IF_REFUSED(check_flight(reservation_at(state, departure),
		reservation_at(state, landing)));
	if (is_in_closure(state, first) || is_in_closure(state, second))
		return REFUSAL_PAD_CLOSED;

	if (reservation_at(state, other)->aircraft == TABLE_NONE)
		reservation_set_aircraft(state, other,
			reservation_aircraft(
				state, reservation_at(state, named)));
	terms_note_void(state, landing);
	flight_pair(state, departure, landing);
	set_movement(context, departure, MOVEMENT_DEPARTURE);
	set_movement(context, landing, MOVEMENT_ARRIVAL);
	context->reservation = reservation_at(state, departure)->id;
	context->has_reservation = true;
	return REFUSAL_GRANTED;
}
