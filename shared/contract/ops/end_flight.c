/* contract/ops/end_flight.c -- `end_flight`: the aircraft has landed elsewhere.
 *
 * No port sees a landing in a field, so the operator's word counts. It decides
 * only about the operator's own aircraft, and frees no pad on which one stands.
 * The word may be wrong, so the landing remains for an emergency (landing.h).
 */
#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/booking/window.h"
#include "contract/rule_changes.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

static bool is_expected(const struct reservation *self)
{
	return (self->flags & FLAG_AIRBORNE) != 0 ||
	       (self->state == RESERVATION_CLEARED &&
		       self->movement == MOVEMENT_ARRIVAL);
}

/* True if the window is left over after a landing on another pad of its port.
 */
static bool is_left_over(const struct reservation *self)
{
	return self->state == RESERVATION_CONTINGENT &&
	       (self->flags & (FLAG_ON_PAD | FLAG_UNREPORTED)) == 0;
}

/* True if the take-off has a valid clearance. After an emergency or a
 * go-around, it is contingent, and only the landing still names the other half.
 */
static bool may_start(
	const struct state *state, const struct reservation *landing)
{
	uint32_t index = landing->paired
				 ? reservation_find(state, &landing->pair)
				 : TABLE_NONE;

	if (index == TABLE_NONE)
		return false;

	const struct reservation *take_off = reservation_at(state, index);
	return (take_off->flags & FLAG_UNREPORTED) != 0 &&
	       state->time < take_off->until;
}

/* True if the landing must remain for an emergency, because the aircraft may
 * still fly. That holds even if a port has reported the aircraft on the ground
 * (FLAG_DISPUTED), because any port can send such a report. */
static bool may_be_wrong(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_ENDED_LANDING))
		return false;
	return is_expected(self);
}

/* Free the window of an unidentified landing. The reservation itself remains,
 * so that it can still be recalled (recall.h): the sensor and the operator's
 * office can both be wrong. */
static void give_window_back(struct op_context *context, uint32_t index)
{
	struct state *state = context->state;

	if (contingent_blocks(state, reservation_at(state, index)))
		contingent_end_window(state, index, &context->cause);
}

/* Find the signer's landing, and check that it can end. */
static enum refusal find_landing(
	const struct op_context *context, const struct id *id, uint32_t *out)
{
	const struct state *state = context->state;

	*out = reservation_find(state, id);
	if (*out == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;

	const struct reservation *self = reservation_at(state, *out);
	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;
	if (may_start(state, self))
		return REFUSAL_STATE;
	if (!is_expected(self) &&
		(!is_left_over(self) ||
			reservation_half(state, self) != TABLE_NONE))
		return REFUSAL_STATE;
	return REFUSAL_GRANTED;
}

static void end_landing(struct op_context *context, uint32_t index)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);

	context->reservation = self->id;
	context->has_reservation = true;
	if (is_expected(self))
		flight_leave_departure(state, index, &context->cause);

	bool remains = may_be_wrong(state, self);
	if (self->state == RESERVATION_CLEARED)
		flight_withdraw_clearance(state, index, &context->cause);
	if (remains)
		landing_set_ended(state, index, &context->cause);
	else if (self->unidentified)
		give_window_back(context, index);
	else if (!landing_is_ended(self))
		landing_end(
			state, index, RESERVATION_CANCELLED, &context->cause);
}

enum refusal op_end_flight_apply(
	struct op_context *context, const struct op_end_flight *op)
{
	uint32_t index;

	RETURN_IF_REFUSED(find_landing(context, &op->reservation, &index));

	/* A newer version can come from an emergency or a go-around, which
	 * shows that the aircraft still flies. A late `end_flight` must not
	 * take its landing away. */
	if (reservation_at(context->state, index)->version != op->version) {
		window_write_grant(context, index);
		return REFUSAL_VERSION;
	}

	end_landing(context, index);
	return REFUSAL_GRANTED;
}

/* ---- protocol version 2 ---- */

enum refusal op_end_flight_v2_apply(
	struct op_context *context, const struct op_end_flight_v2 *op)
{
	uint32_t index;

	RETURN_IF_REFUSED(find_landing(context, &op->reservation, &index));
	end_landing(context, index);
	return REFUSAL_GRANTED;
}
