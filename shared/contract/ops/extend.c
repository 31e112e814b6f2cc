/* contract/ops/extend.c -- `extend`: let a reservation end later.
 *
 * The reservation keeps its pad and its start. So it can be extended after its
 * start, too, and while its aircraft is on the pad. An open request for a
 * clearance stays open.
 */
#include "contract/booking/landing.h"
#include "contract/booking/quota.h"
#include "contract/booking/reservation.h"
#include "contract/booking/window.h"
#include "contract/policy/check.h"
#include "contract/policy/enforce.h"
#include "contract/prices/quote.h"
#include "contract/prices/terms.h"
#include "contract/state/itinerary.h"
#include "contract/state/pad.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

static enum refusal may_extend(
	struct op_context *context, uint32_t index, const struct window *more)
{
	const struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);
	const struct pad *pad = &state->ports[more->port].pads[more->pad];
	const struct window whole = {.start = self->start, .end = more->end};

	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;
	if (self->state != RESERVATION_CONFIRMED &&
		self->state != RESERVATION_OCCUPIED)
		return REFUSAL_STATE;
	if (more->end <= more->start || more->end - self->start > WINDOW_MS_MAX)
		return REFUSAL_BAD_WINDOW;
	if (more->end - context->now > HORIZON_MS)
		return REFUSAL_HORIZON;
	if (!landing_may_end_at(state, self, more->end))
		return REFUSAL_AIRBORNE;
	if (!pad_is_open(pad, more->start, more->end))
		return REFUSAL_PAD_CLOSED;
	struct booking_request request = booking_request_of(state, index, more);
	RETURN_IF_REFUSED(window_check_free(context, &request));
	RETURN_IF_REFUSED(quota_check(context, self, &whole));
	return window_check_aircraft(
		state, &request, flight_may_overlap(state, self));
}

/* The port's rules check the added time, and the new length. The start stays,
 * so rules about its `lead` have decided already. */
static enum refusal admit_extension(
	struct op_context *context, uint32_t index, const struct window *more)
{
	struct booking_request request =
		booking_request_of(context->state, index, more);
	struct window before = window_of(reservation_at(context->state, index));
	request.window.start = before.start;
	request.part = (struct period){more->start, more->end};
	request.skipped = FIELD_BIT(LEAD);
	return policy_enforce(context, &request);
}

/* Price the added time by the reservation's terms. An aircraft in the air gets
 * that time even if the price is above the operation's limit. It then pays at
 * most that limit, or the hourly limit of its booking if that gives more. */
static enum refusal agree(
	struct op_context *context, uint32_t index, const struct op_extend *op)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);
	const struct bid bid = {op->price_max, 0, op->currency};
	struct window whole = window_of(self);
	bool is_in_air = (self->flags & FLAG_AIRBORNE) != 0;
	struct deal deal;

	whole.end = (time_ms)op->end;
	deal_extend(state, index, whole.end, &bid, is_in_air, &deal);
	if (deal.is_too_dear && !is_in_air)
		return deal_refuse(context, &deal, &whole);

	/* Without an open request, forget the reasons to waive or dispute the
	 * fee. Otherwise an operator could extend a window in which the port
	 * has failed once, and escape the fee of the added time, too. */
	if (self->asked == 0 && !terms_count_overstay(state, index))
		terms_clear_disputes(&deal.terms);

	uint64_t before = terms_of(state, index).added;
	deal_close(state, index, &deal, &whole, self->state, &context->cause);
	deal_report(context, index, deal.terms.added - before);
	return REFUSAL_GRANTED;
}

enum refusal op_extend_apply(
	struct op_context *context, const struct op_extend *op)
{
	struct state *state = context->state;
	uint32_t index = reservation_find(state, &op->reservation);

	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	struct reservation *self = reservation_at(state, index);
	const struct window more = {
		.port = self->port,
		.pad = self->pad,
		.start = self->end,
		.end = (time_ms)op->end,
	};

	RETURN_IF_REFUSED(may_extend(context, index, &more));
	RETURN_IF_REFUSED(admit_extension(context, index, &more));
	RETURN_IF_REFUSED(agree(context, index, op));

	self = reservation_begin_edit(state, index);
	reservation_set_end(state, self, more.end);
	reservation_end_edit(state, index, self->state, &context->cause);
	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}
