/* contract/booking/recall.c -- see recall.h. */
#include "contract/booking/recall.h"

#include "contract/booking/reservation.h"
#include "contract/booking/stay.h"
#include "contract/prices/fees.h"
#include "contract/prices/recalled.h"
#include "contract/rule_changes.h"
#include "contract/state/pad.h"
#include "contract/state/timetable.h"

bool recall_is_possible(
	const struct state *state, const struct reservation *self)
{
	return self->unidentified &&
	       (!reservation_on_pad(self) ||
		       state->time < self->end + RECALL_MS);
}

void recall_landing(
	struct state *state, uint32_t index, const struct cause *cause)
{
	fees_contradict_stay(state, index, cause);
	recalled_open(state, index, cause);

	struct reservation *self = reservation_begin_edit(state, index);
	enum reservation_state from = self->state;

	/* Something is on the pad, and no reservation says so any more. */
	if (reservation_on_pad(self))
		pad_block(state, self->port, self->pad);

	self->state = RESERVATION_CONTINGENT;
	self->flags &= (uint8_t)~FLAG_ON_PAD;
	self->flags |= FLAG_AIRBORNE;
	self->unidentified = false;
	self->until = 0;
	reservation_end_edit(state, index, from, cause);
}

void recall_keep(struct state *state, uint32_t index, const struct cause *cause)
{
	struct reservation *self = reservation_begin_edit(state, index);
	enum reservation_state from = self->state;

	self->state = RESERVATION_CONTINGENT;
	self->flags &= (uint8_t)~FLAG_ON_PAD;
	self->emergency = self->insists = false;
	self->until = state->time;
	reservation_end_edit(state, index, from, cause);
}

void recall_rule_out(struct state *state, const struct reservation *take_off)
{
	const struct window where = window_of(take_off);

	if (!rule_active(state, RULE_LOCKS))
		return;

	uint32_t stay =
		stay_find(state, reservation_aircraft(state, take_off), &where);
	if (stay == TABLE_NONE || !reservation_at(state, stay)->unidentified ||
		reservation_at(state, stay)->party != take_off->party)
		return;

	struct reservation *self = reservation_begin_edit(state, stay);
	self->unidentified = false;
	reservation_end_edit(state, stay, self->state, NULL);
}
