/* contract/ops/reassign.c -- `reassign`: give a flight to another aircraft.
 *
 * The reservations keep their ids, windows and terms. So nobody can take their
 * slots meanwhile, and nothing is given back that would cost a fee.
 */
#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/booking/window.h"
#include "contract/policy/check.h"
#include "contract/policy/enforce.h"
#include "contract/prices/lines.h"
#include "contract/prices/quote.h"
#include "contract/prices/terms.h"
#include "contract/state/aircraft.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

static enum refusal check_planned(const struct reservation *self)
{
	if ((self->state != RESERVATION_HELD &&
		    self->state != RESERVATION_CONFIRMED) ||
		(self->flags & FLAG_UNREPORTED) != 0 ||
		flight_may_be_in_air(self))
		return REFUSAL_STATE;
	return self->version == UINT32_MAX ? REFUSAL_FULL : REFUSAL_GRANTED;
}

static struct booking_request request_for(
	const struct state *state, uint32_t index, struct view aircraft)
{
	struct window window = window_of(reservation_at(state, index));
	struct booking_request request =
		booking_request_of(state, index, &window);

	request.aircraft = aircraft;
	return request;
}

/* Check that the port and the alternate admit the aircraft on the agreed terms.
 * The window is booked already, so only rules about the aircraft decide. */
static enum refusal check_ports(
	struct op_context *context, uint32_t index, struct view aircraft)
{
	const struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);
	struct record_terms terms = terms_of(state, index);
	struct booking_request request = request_for(state, index, aircraft);
	const struct record_rate *rate =
		terms.rate_count > 0 ? terms.rate : NULL;

	request.needed = FIELD_BIT(CLASS) | FIELD_BIT(MASS);
	request.part = (struct period){self->start, self->end};
	RETURN_IF_REFUSED(policy_enforce(context, &request));
	RETURN_IF_REFUSED(deal_check_aircraft(context, &request, rate));
	if (self->alternate_port == TABLE_NONE)
		return REFUSAL_GRANTED;

	if (terms.alternate_count > 0)
		rate = terms.alternate;
	else if (self->alternate_port != self->port)
		rate = NULL;
	request.window.port = self->alternate_port;
	request.window.pad = self->alternate_pad;
	/* The time and the traffic of a diversion are not known yet. */
	request.skipped = FIELD_BIT(LEAD) | FIELDS_TRAFFIC;
	RETURN_IF_REFUSED(policy_enforce(context, &request));
	return deal_check_aircraft(context, &request, rate);
}

/* Give the aircraft a reservation that has none. Neither a request nor a lapsed
 * clearance carries over. The version rises, so a request that was signed for
 * the old aircraft does not start the spare. */
static enum refusal take_over(
	struct op_context *context, uint32_t index, struct view aircraft)
{
	struct state *state = context->state;
	struct booking_request request = request_for(state, index, aircraft);

	RETURN_IF_REFUSED(window_check_aircraft(state, &request, request.pair));
	reservation_set_aircraft(state, index, aircraft);
	terms_note_void(state, index);

	struct reservation *self = reservation_begin_edit(state, index);
	self->asked = 0;
	if (self->state == RESERVATION_CONFIRMED)
		self->until = 0;
	reservation_end_edit(state, index, self->state, &context->cause);

	/* The open line of the statement names the aircraft. */
	struct record_terms terms = terms_of(state, index);
	terms_list(state, index, &terms, &request.window, DUE_OPEN, self->state,
		&context->cause);
	return REFUSAL_GRANTED;
}

enum refusal op_reassign_apply(
	struct op_context *context, const struct op_reassign *op)
{
	struct state *state = context->state;
	uint32_t index = reservation_find(state, &op->reservation);

	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	const struct reservation before = *reservation_at(state, index);
	if (before.party != context->party)
		return REFUSAL_NOT_OWNER;
	if (before.version != op->version)
		return REFUSAL_VERSION;

	const uint32_t halves[] = {index, reservation_half(state, &before)};
	size_t count = before.paired ? 2 : 1;
	if (halves[count - 1] == TABLE_NONE)
		return REFUSAL_STATE;
	for (size_t i = 0; i < count; i++)
		RETURN_IF_REFUSED(
			check_planned(reservation_at(state, halves[i])));

	if (op->aircraft.size == 0 ||
		view_equal(op->aircraft, reservation_aircraft(state, &before)))
		return REFUSAL_AIRCRAFT;
	if (!aircraft_is_usable(state, op->aircraft, before.party))
		return REFUSAL_AIRCRAFT_TAKEN;
	for (size_t i = 0; i < count; i++)
		RETURN_IF_REFUSED(
			check_ports(context, halves[i], op->aircraft));

	/* The old aircraft loses the flight as by `cancel`, and the new one
	 * gets it as by `reserve`. A refusal undoes both. */
	for (size_t i = 0; i < count; i++)
		reservation_set_aircraft(state, halves[i], view_of(NULL, 0));
	flight_guess_again(state, &before, &context->cause);
	for (size_t i = 0; i < count; i++)
		RETURN_IF_REFUSED(take_over(context, halves[i], op->aircraft));
	if ((before.flags & FLAG_STRANDED) == 0)
		flight_rebook(state, index);
	flight_adopt(state, index, &context->cause);

	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}
