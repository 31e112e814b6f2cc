/* contract/ops/vacated.c -- `vacated`: the pad was measured empty.
 *
 * Only this operation unblocks a pad after an incursion. An overstay ends with
 * `vacated` or `departed`, never by time alone. If a pad has more aircraft on
 * record than a block can release, it stays occupied until the next report.
 */
#include "contract/booking/fact.h"
#include "contract/booking/recall.h"
#include "contract/booking/reservation.h"
#include "contract/prices/recalled.h"
#include "contract/prices/terms.h"
#include "contract/state/doubt.h"
#include "contract/state/mark.h"
#include "contract/state/standing.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"
#include "gen/operations.h"

static void unblock(struct state *state, const struct window *where)
{
	struct pad *pad = &state->ports[where->port].pads[where->pad];

	if (!pad->blocked)
		return;
	arena_touch(state->arena, pad, sizeof(*pad));
	pad->blocked = false;
	mark_port(state, where->port);
}

/* Release the pad's stays, and unblock it. */
static void vacate(struct op_context *context, struct fact *fact, time_ms time)
{
	struct state *state = context->state;
	const struct window *where = &fact->where;
	const struct pad *pad = &state->ports[where->port].pads[where->pad];
	enum reservation_state became = RESERVATION_NONE;

	/* If the ledger already had the pad as empty, the report answers the
	 * open requests to take off: their aircraft is not there. */
	if (pad->occupants == 0 && !pad->blocked)
		terms_note_empty(state, where, time);

	struct occupant_walk walk =
		occupants_of(state, where->port, where->pad);
	uint32_t index;
	while (undo_has_room(state) &&
		(index = occupant_next(state, &walk)) != TABLE_NONE) {
		const struct reservation *self = reservation_at(state, index);

		fact->id = self->id;
		terms_note_gone(state, index, time);
		if (recall_is_possible(state, self)) {
			became = RESERVATION_CONTINGENT;
			recall_keep(state, index, &context->cause);
		} else {
			became = RESERVATION_RELEASED;
			reservation_end(state, index, became, &context->cause);
		}
	}
	unblock(state, where);
	fact_write_details(context, fact, became);
}

enum refusal op_vacated_apply(
	struct op_context *context, const struct op_vacated *op)
{
	struct state *state = context->state;
	time_ms time = (time_ms)op->time;
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));

	/* A sensor that is frozen at "empty" has missed the landing that the
	 * staff report. Its word would send the next aircraft onto the first.
	 */
	const struct pad *pad =
		&state->ports[fact.where.port].pads[fact.where.pad];
	if (pad->standing.by_person && !op->by_person &&
		(time_ms)op->occupied < pad->standing.time)
		return REFUSAL_PAD_BUSY;

	/* The aircraft has come while this report was on its way. */
	if (standing_is_newer(state, pad, time)) {
		fact_write_details(context, &fact, RESERVATION_NONE);
		return REFUSAL_GRANTED;
	}

	recalled_settle(state, &fact.where, &context->cause);
	standing_end(state, &fact.where);
	if (op->by_person) {
		standing_note_empty(state, &fact.where, time);
		doubts_end(state, &fact.where, time);
	}
	vacate(context, &fact, time);
	return REFUSAL_GRANTED;
}

/* ---- protocol versions 1 and 2 ---- */

enum refusal op_vacated_v2_apply(
	struct op_context *context, const struct op_vacated_v2 *op)
{
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));
	vacate(context, &fact, (time_ms)op->time);
	return REFUSAL_GRANTED;
}
