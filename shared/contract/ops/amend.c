/* contract/ops/amend.c -- `amend`: move a reservation to another time or pad.
 *
 * If the operation is refused, the reservation stays as it is.
 */
#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/booking/outage.h"
#include "contract/booking/overlap.h"
#include "contract/booking/quota.h"
#include "contract/booking/reservation.h"
#include "contract/booking/window.h"
#include "contract/policy/check.h"
#include "contract/policy/enforce.h"
#include "contract/prices/fees.h"
#include "contract/prices/quote.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/doubt.h"
#include "contract/state/freed.h"
#include "contract/state/itinerary.h"
#include "contract/state/port.h"
#include "contract/state/room.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"
#include "gen/table.h"

/* True if the flight's take-off and landing are a flight apart after the
 * reservation `self` moves to `window`. */
static bool keeps_flight_gap(const struct state *state,
	const struct reservation *self, const struct window *window)
{
	uint32_t index = reservation_half(state, self);

	if (index == TABLE_NONE)
		return true;

	struct window half = window_of(reservation_at(state, index));
	return self->movement == MOVEMENT_ARRIVAL
		       ? flight_times_fit(&half, window->start)
		       : flight_times_fit(window, half.start);
}

/* True if the reservation is held or confirmed, and its flight has no take-off
 * that was cleared and is unreported: that clearance relies on both halves. */
static bool is_amendable(
	const struct state *state, const struct reservation *self)
{
	uint32_t half = reservation_half(state, self);

	return (self->state == RESERVATION_HELD ||
		       self->state == RESERVATION_CONFIRMED) &&
	       (self->flags & FLAG_UNREPORTED) == 0 &&
	       (half == TABLE_NONE || (self->flags & FLAG_AIRBORNE) == 0);
}

/* True if the operation only shortens a window that has begun, or is so near
 * that nobody could book it now. */
static bool gives_rest_back(const struct state *state,
	const struct reservation *self, const struct op_amend *op)
{
	const struct port *port = &state->ports[self->port];

	return view_equal(op->pad, name_view(&port->pads[self->pad].name)) &&
	       (time_ms)op->start == self->start &&
	       (time_ms)op->end < self->end &&
	       self->start < state->time + port->lead;
}

/* True if the last outage could waive the fee of the shortened window, but not
 * that of the present window. An operator could otherwise shorten its window,
 * let it expire, and escape the fee. It can still cancel or use the window. */
static bool seeks_fee_waiver(const struct state *state,
	const struct reservation *self, const struct op_amend *op)
{
	return self->has_terms && self->state == RESERVATION_CONFIRMED &&
	       (self->flags & FLAG_AIRBORNE) == 0 &&
	       (time_ms)op->start == self->start &&
	       outage_may_waive_fee(state, self, (time_ms)op->end) &&
	       !outage_may_waive_fee(state, self, self->end);
}

/* True if the reservation's aircraft is on the pad, and the rest of its window
 * may be given back. That includes a stay that an emergency has made
 * contingent. Its window would otherwise keep the aircraft from booking a
 * take-off. */
static bool is_stay(const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_EMERGENCY_REQUEST))
		return self->state == RESERVATION_OCCUPIED;
	return self->state == RESERVATION_OCCUPIED ||
	       (self->state == RESERVATION_CONTINGENT &&
		       (self->flags & FLAG_ON_PAD) != 0);
}

static enum refusal may_amend(const struct op_context *context,
	const struct reservation *self, const struct op_amend *op)
{
	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;
	if (self->version != op->version)
		return REFUSAL_VERSION;
	if (!is_amendable(context->state, self) &&
		!(is_stay(context->state, self) &&
			gives_rest_back(context->state, self, op)))
		return REFUSAL_STATE;
	if (seeks_fee_waiver(context->state, self, op))
		return REFUSAL_STATE;
	if (self->version == UINT32_MAX)
		return REFUSAL_FULL;
	return REFUSAL_GRANTED;
}

/* Agree on the terms of the new window. Refusals: PORT_RULE, PRICE. */
static enum refusal agree(struct op_context *context, uint32_t index,
	const struct window *window, const struct op_amend *op,
	bool keeps_request)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);
	const struct bid bids[] = {BID_OF(op), ALTERNATE_BID_OF(op)};
	struct deal deal;

	if (!deal_amend(state, index, window, bids, context->now, &deal)) {
		struct booking_request request =
			booking_request_of(state, index, window);
		struct window alternate = {
			self->alternate_port, self->alternate_pad};

		return deal_refuse_unknown(context, &request, &alternate);
	}
	if (deal.is_too_dear)
		return deal_refuse(context, &deal, window);

	if (!keeps_request)
		terms_clear_disputes(&deal.terms);
	if (deal.leaves)
		fees_note_delay(state, index, &deal.left, window);
	deal_close(state, index, &deal, window, self->state, &context->cause);
	deal_report(context, index, deal.price);
	return REFUSAL_GRANTED;
}

/* Giving time back harms nobody, so no rule or closure refuses it. An open
 * request for a clearance stays open. */
static enum refusal end_earlier(
	struct op_context *context, uint32_t index, const struct op_amend *op)
{
	struct state *state = context->state;
	struct reservation *self = reservation_at(state, index);
	struct window window = window_of(self);

	window.end = (time_ms)op->end;
	if (window.end <= context->now)
		return REFUSAL_PAST;
	if (window.end - window.start < WINDOW_MS_MIN)
		return REFUSAL_BAD_WINDOW;
	if (!keeps_flight_gap(state, self, &window))
		return REFUSAL_PAIR_TIME;
	/* Even a shorter window can cost more: an emergency may have moved the
	 * end beyond the time that is paid. */
	RETURN_IF_REFUSED(agree(context, index, &window, op, true));

	reservation_begin_edit(state, index);
	reservation_set_end(state, self, window.end);
	if (self->state == RESERVATION_HELD && self->until > self->end)
		self->until = self->end;
	reservation_end_edit(state, index, self->state, &context->cause);
	waiting_note_pad(state, self->port, self->pad);
	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}

/* Return the window that a later `amend` of this transaction gives the other
 * half, or {0, 0}. The aircraft is then checked for the flight's final times,
 * so two `amend`s can move a whole flight past another flight of that aircraft.
 */
static struct period planned_half(
	const struct op_context *context, const struct reservation *self)
{
	const struct tx *tx = &context->tx->body;
	struct op_amend later;

	if (!self->paired || tx->mode != TX_MODE_ALL)
		return (struct period){0, 0};

	for (size_t i = context->op_index + 1; i < tx->ops_count; i++) {
		if (tx->ops[i].kind == OP_AMEND &&
			op_amend_decode(&later, tx->ops[i].body) == ERR_OK &&
			id_equal(&later.reservation, &self->pair))
			return (struct period){
				(time_ms)later.start, (time_ms)later.end};
	}
	return (struct period){0, 0};
}

/* True if the new window is in the reservation's pad group, or in one that has
 * room for it. */
static bool has_room(const struct state *state, const struct reservation *self,
	const struct window *window)
{
	const struct pad *pads = state->ports[self->port].pads;

	return pads[window->pad].group == pads[self->pad].group ||
	       room_in_group(state, group_of(state, window->port, window->pad),
		       self->party);
}

enum refusal op_amend_apply(
	struct op_context *context, const struct op_amend *op)
{
	struct state *state = context->state;
	uint32_t index = reservation_find(state, &op->reservation);

	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	const struct reservation *self = reservation_at(state, index);
	RETURN_IF_REFUSED(may_amend(context, self, op));
	if (gives_rest_back(state, self, op))
		return end_earlier(context, index, op);

	struct view port = name_view(&state->ports[self->port].name);
	struct window window = {
		.start = (time_ms)op->start, .end = (time_ms)op->end};
	RETURN_IF_REFUSED(window_find_pad(state, port, op->pad, &window));
	RETURN_IF_REFUSED(window_check(state, &window));

	/* The landing of an aircraft in the air must not be put off beyond this
	 * limit. A landing that is only a guess may be: its operator could
	 * cancel it, and book it again anyway. */
	bool is_postponed = !landing_may_end_at(state, self, window.end);
	if (is_postponed && !flight_is_guessed(state, self))
		return REFUSAL_AIRBORNE;

	struct booking_request request =
		booking_request_of(state, index, &window);
	request.pair_time = planned_half(context, self);
	if (!overlap_is_permitted(
		    state, self->party, self->movement, &window, index))
		RETURN_IF_REFUSED(window_check_free(context, &request));
	RETURN_IF_REFUSED(quota_check(context, self, &window));

	/* A postponed landing is checked like any plan. A refusal undoes this.
	 */
	if (is_postponed) {
		doubt_note_end(state, self);
		flight_drop_guess(state, index);
	}
	if ((self->flags & FLAG_AIRBORNE) == 0)
		RETURN_IF_REFUSED(window_check_owner(state, &request));
	RETURN_IF_REFUSED(window_check_aircraft(
		state, &request, flight_may_overlap(state, self)));
	if (!keeps_flight_gap(state, self, &window))
		return REFUSAL_PAIR_TIME;
	if (!has_room(state, self, &window))
		return REFUSAL_FULL;
	RETURN_IF_REFUSED(policy_enforce(context, &request));
	RETURN_IF_REFUSED(agree(context, index, &window, op, false));

	reservation_set_window(
		state, index, &window, self->state, &context->cause);
	flight_adopt(state, index, &context->cause);
	flight_guess_again(state, self, &context->cause);
	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}
