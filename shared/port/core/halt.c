/* port/core/halt.c -- see halt.h. */
#include "halt.h"

#include <string.h>

#include "query.h"

static void raise_height(uint64_t *height, uint64_t to)
{
	if (to > *height)
		*height = to;
}

static void on_restriction(struct core *core, const struct core_event *event)
{
	const struct perch_op *op = event->op;
	bool is_stop = op->kind == PERCH_OP_STOP_PAD;

	/* A planned closure leaves ten minutes to read the timetable. An
	 * operation with a number only continues an earlier closure. */
	if (strcmp(op->port, core->config.port) != 0 ||
		(!is_stop && (op->from != 0 || op->number != 0)))
		return;

	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct core_pad *p = &core->pads[i];

		if (op->pad[0] == '\0' || strcmp(op->pad, p->ledger.name) == 0)
			raise_height(is_stop ? &p->stopped_height
					     : &p->closed_height,
				event->height);
	}
}

/* An operation about a landing also ends the clearance of its take-off. */
static void withdraw(
	struct core *core, const struct perch_id *id, uint64_t height)
{
	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *one = &core->reservations[i];
		const struct perch_reservation *r = &one->ledger;

		if (core_same_id(&r->id, id) ||
			(r->movement == PERCH_DEPARTURE && r->has_pair &&
				core_same_id(&r->pair, id)))
			raise_height(&one->withdrawn_height, height);
	}
}

/* An operation can name either half of a flight. The receipt of an abort or an
 * emergency names the half that it has changed. */
void core_on_op(struct core *core, const struct core_event *event)
{
	const struct perch_outcome *outcome = event->outcome;

	switch (event->op->kind) {
	case PERCH_OP_STOP_PAD:
	case PERCH_OP_CLOSE_PAD:
		on_restriction(core, event);
		return;
	case PERCH_OP_DECLARE_EMERGENCY:
		/* A landing that stays on its pad keeps its clearance. */
		if (outcome->state != PERCH_CLEARED)
			withdraw(core, &outcome->reservation, event->height);
		return;
	case PERCH_OP_ABORT_TAKE_OFF:
		withdraw(core, &outcome->reservation, event->height);
		return;
	case PERCH_OP_REVOKE:
	case PERCH_OP_GO_AROUND:
	case PERCH_OP_END_EMERGENCY:
	case PERCH_OP_END_FLIGHT:
	case PERCH_OP_TERMINATE:
		withdraw(core, &event->op->reservation, event->height);
		return;
	default:
		return;
	}
}
