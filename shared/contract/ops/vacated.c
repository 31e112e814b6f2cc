/* contract/ops/vacated.c -- `vacated`: the pad was measured empty.
 *
 * Only this operation unblocks a pad after an incursion. An overstay ends with
 * `vacated` or `departed`, never by time alone. If a pad has more aircraft on
 * record than a block can release, it stays occupied until the next report.
 */
#include "contract/booking/fact.h"
#include "contract/booking/recall.h"
#include "contract/booking/reservation.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/mark.h"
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

/* True if the pad was measured before this stay began, and the report may have
 * been on its way since. Later, only its sender's clock can be wrong, and that
 * must not keep the pad occupied. The time 0 says nothing. */
static bool is_overtaken(
	const struct state *state, const struct reservation *stay, time_ms time)
{
	if (!rule_active(state, RULE_LOCKS))
		return false;
	return time != 0 && time + MEASURED_MS_MAX < stay->start &&
	       stay->start <= state->time &&
	       state->time < stay->start + TX_VALID_MS_MAX;
}

enum refusal op_vacated_apply(
	struct op_context *context, const struct op_vacated *op)
{
	struct state *state = context->state;
	enum reservation_state became = RESERVATION_NONE;
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));

	const struct pad *pad =
		&state->ports[fact.where.port].pads[fact.where.pad];

	/* A report that frees nothing answers the requests to take off. */
	if (pad->occupants == 0 && !pad->blocked)
		terms_note_empty(state, &fact.where, (time_ms)op->time);

	struct occupant_walk walk =
		occupants_of(state, fact.where.port, fact.where.pad);
	bool is_late = false;
	uint32_t index;
	while (undo_has_room(state) &&
		(index = occupant_next(state, &walk)) != TABLE_NONE) {
		const struct reservation *self = reservation_at(state, index);

		if (is_overtaken(state, self, (time_ms)op->time)) {
			is_late = true;
			continue;
		}

		fact.id = self->id;
		terms_note_gone(state, index, (time_ms)op->time);
		if (recall_is_possible(state, self)) {
			became = RESERVATION_CONTINGENT;
			recall_keep(state, index, &context->cause);
		} else {
			became = RESERVATION_RELEASED;
			reservation_end(state, index, became, &context->cause);
		}
	}
	if (!is_late)
		unblock(state, &fact.where);
	fact_write_details(context, &fact, became);
	return REFUSAL_GRANTED;
}
