/* contract/ops/leave_early.c -- `leave_early`: move a take-off forward to now.
 *
 * A delivery lands, unloads, and is ready before its next window. It holds the
 * pad, so it takes nothing from others there. This is an operation of its own,
 * because a mere early request must not start an aircraft: people may work at
 * it until its window.
 */
#include "contract/booking/early.h"
#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/booking/stay.h"
#include "contract/booking/window.h"
#include "contract/rule_changes.h"
#include "contract/state/itinerary.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

/* The most that a take-off moves forward. The added time is paid, so an
 * operator who names the wrong flight must not lose much. */
enum { EARLY_MS = 60 * 60 * 1000 };

/* End the window of a stay as early as a take-off needs. Returns when that can
 * start: now, or after the port's buffers. */
static time_ms end_stay(struct op_context *context, uint32_t stay)
{
	struct state *state = context->state;
	struct reservation *self = reservation_at(state, stay);
	const struct port *port = &state->ports[self->port];
	time_ms gap = port->before + port->after, end = context->now - gap;

	if (end <= self->start)
		end = self->start + 1;
	if (end < self->end) {
		reservation_begin_edit(state, stay);
		reservation_set_end(state, self, end);
		reservation_end_edit(state, stay, self->state, &context->cause);
	}
	return end + gap;
}

/* The starts of a pad group must be unique. A landing that waits for the pad
 * can begin in this very millisecond, and must not keep the aircraft there. */
static time_ms free_start(
	struct state *state, const struct window *window, time_ms start)
{
	if (!rule_active(state, RULE_TAKE_OFF_FIRST))
		return start;
	while (group_has_start(
		state, group_of(state, window->port, window->pad), start))
		start++;
	return start;
}

/* Move the take-off and its landing forward. This shortens the stay before the
 * last checks; a refusal undoes that. */
static enum refusal move_forward(struct op_context *context, uint32_t index)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);
	const struct window planned = window_of(self);
	uint32_t stay =
		stay_find(state, reservation_aircraft(state, self), &planned);
	uint32_t landing = flight_landing(state, index);

	if (stay == TABLE_NONE ||
		reservation_at(state, stay)->party != self->party ||
		itinerary_neighbour(state, self, false) != TABLE_NONE)
		return REFUSAL_TOO_EARLY;

	time_ms ahead = planned.start -
			free_start(state, &planned, end_stay(context, stay));
	if (ahead <= 0 || ahead > EARLY_MS ||
		!early_begin(context, index, planned.start - ahead,
			planned.end - ahead))
		return REFUSAL_TOO_EARLY;
	if (landing == TABLE_NONE)
		return REFUSAL_GRANTED;

	/* The landing begins earlier, too. It keeps its end, because it holds
	 * the pad until the aircraft's next take-off. */
	const struct reservation *arrival = reservation_at(state, landing);
	if (!early_begin(
		    context, landing, arrival->start - ahead, arrival->end))
		return REFUSAL_DESTINATION;
	return REFUSAL_GRANTED;
}

/* Raise the version even though nothing moves. The sender's request follows at
 * once, and names the version that the sender has seen, plus 1. If this
 * operation did not take that version, an abort could, and the request would
 * then start the aircraft after the abort. */
static void raise_version(struct op_context *context, uint32_t index)
{
	if (!rule_active(context->state, RULE_EARLY_RAISES_VERSION))
		return;
	reservation_lapse(
		context->state, index, RESERVATION_CONFIRMED, &context->cause);
}

enum refusal op_leave_early_apply(
	struct op_context *context, const struct op_leave_early *op)
{
	struct state *state = context->state;
	uint32_t index = reservation_find(state, &op->reservation);

	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	const struct reservation *self = reservation_at(state, index);
	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;
	if (self->state != RESERVATION_CONFIRMED ||
		self->movement == MOVEMENT_ARRIVAL ||
		(self->flags & FLAG_AIRBORNE) != 0)
		return REFUSAL_STATE;

	bool has_begun = self->start <= context->now ||
			 (self->flags & FLAG_UNREPORTED) != 0;
	if (has_begun)
		raise_version(context, index);
	else
		RETURN_IF_REFUSED(move_forward(context, index));

	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}
