/* contract/booking/early.c -- lets a window begin earlier. */
#include "contract/booking/early.h"

#include "contract/booking/divert.h"
#include "contract/booking/overlap.h"
#include "contract/booking/quota.h"
#include "contract/booking/reservation.h"
#include "contract/booking/stay.h"
#include "contract/prices/quote.h"
#include "contract/state/pad.h"
#include "contract/state/timetable.h"

static bool is_available(
	const struct state *state, uint32_t index, const struct window *to)
{
	const struct reservation *self = reservation_at(state, index);

	if (!overlap_is_permitted(
		    state, self->party, self->movement, to, index))
		return can_divert_to(state, index, to, NULL);
	return pad_is_open(&state->ports[to->port].pads[to->pad], to->start,
		       to->end) &&
	       aircraft_is_free_for(state, index, to);
}

bool early_begin(
	struct op_context *context, uint32_t index, time_ms start, time_ms end)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);
	const struct window to = {self->port, self->pad, start, end};
	bool has_quota = quota_check(context, self, &to) == REFUSAL_GRANTED;

	context->details_size = 0; /* no receipt has those of the quota */
	if (self->state != RESERVATION_CONFIRMED || !has_quota ||
		end - start > WINDOW_MS_MAX ||
		!is_available(state, index, &to) ||
		!rules_permit_diversion(state, index, &to, false))
		return false;

	/* A landing keeps its end. */
	uint32_t stay =
		end < self->end
			? stay_find(
				  state, reservation_aircraft(state, self), &to)
			: TABLE_NONE;
	deal_advance(state, index, stay, &to, &context->cause);
	reservation_set_window(
		state, index, &to, RESERVATION_CONFIRMED, &context->cause);
	return true;
}
