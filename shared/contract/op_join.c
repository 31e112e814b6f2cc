/* contract/op_join.c -- `join`: make two reservations a flight.
 *
 * Some systems book a take-off and its landing in two calls. Joined, they are
 * what a pair of `reserve` would have made: if one ends, the other ends, too.
 */
#include "contract/flight.h"

#include "gen/operations.h"

static enum refusal may_join(
	const struct op_context *context, const struct reservation *self)
{
	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;
	return self->state == RESERVATION_CONFIRMED && !self->paired &&
			       (self->flags &
				       (FLAG_AIRBORNE | FLAG_UNREPORTED)) == 0
		       ? REFUSAL_GRANTED
		       : REFUSAL_STATE;
}

static enum refusal check_flight(
	const struct reservation *departure, const struct reservation *landing)
{
	struct window leaves = window_of(departure);

	if (departure->aircraft.size == 0 ||
		!view_equal(name_view(&departure->aircraft),
			name_view(&landing->aircraft)))
		return REFUSAL_AIRCRAFT;
	return departure->movement != MOVEMENT_ARRIVAL &&
			       landing->movement != MOVEMENT_DEPARTURE &&
			       departure->tier == landing->tier &&
			       flight_times_fit(&leaves, landing->start)
		       ? REFUSAL_GRANTED
		       : REFUSAL_PAIR_TIME;
}

static void set_movement(
	struct op_context *context, uint32_t index, uint8_t movement)
{
	struct reservation *self =
		reservation_begin_edit(context->state, index);

	self->movement = movement;
	self->flags &= (uint8_t)~FLAG_STRANDED;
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

	enum refusal code = may_join(context, reservation_at(state, first));
	if (code == REFUSAL_GRANTED)
		code = may_join(context, reservation_at(state, second));
	if (code == REFUSAL_GRANTED)
		code = check_flight(reservation_at(state, departure),
			reservation_at(state, landing));
	if (code != REFUSAL_GRANTED)
		return code;

	flight_pair(state, departure, landing);
	set_movement(context, departure, MOVEMENT_DEPARTURE);
	set_movement(context, landing, MOVEMENT_ARRIVAL);
	context->reservation = reservation_at(state, departure)->id;
	context->has_reservation = true;
	return REFUSAL_GRANTED;
}
