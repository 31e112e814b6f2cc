/* controller/view/vacating.c -- see vacating.h. */
#include "vacating.h"

#include <string.h>

#include "controller/core/query.h"
#include "controller/core/unusable.h"
#include "port_clock.h"

/* True if the controller may have sent this report. A person may use its key,
 * but a report that is no newer than the controller's own says nothing new. */
static bool may_be_own(
	const struct core *core, size_t pad, const struct port_event *event)
{
	return event->op->time <= core->pads[pad].vacated_time &&
	       core_same_key(&event->signer, &core->config.key);
}

void vacating_on_op(const struct step *step, struct vacating *pads,
	const struct port_event *event)
{
	const struct perch_op *op = event->op;

	if (op->kind != PERCH_OP_VACATED || event->outcome->code != 0 ||
		event->is_alone ||
		strcmp(op->port, step->core->config.port) != 0)
		return;

	int pad = core_pad_named(step->core, op->pad);
	time_ms at =
		op->time < event->block.time ? op->time : event->block.time;
	if (pad < 0 || op->time <= pads[pad].since + step->clock->offset ||
		event->block.height <= pads[pad].height ||
		may_be_own(step->core, (size_t)pad, event))
		return;
	pads[pad].staff_at = at;
	pads[pad].height = event->block.height;
}

/* The ledger does not keep a report, so one that this process has not read is
 * lost. Say what to do if a pad is free there, but unknown here, or if the
 * position of its aircraft is off. Nobody is sent to a pad that has an order.
 */
static void ask_staff(
	const struct step *step, struct vacating *self, size_t pad)
{
	const struct core_pad *p = &step->core->pads[pad];
	bool is_needed =
		self->staff_at == 0 && !p->has_order && p->unknown_since != 0 &&
		step->clock->now - p->unknown_since >= CORE_UNKNOWN_MS &&
		(p->state.is_position_off ||
			(p->state.is_silent &&
				core_occupant(step->core, pad) == NULL));

	if (is_needed && !self->has_asked)
		step_log(step, p->state.is_position_off ? NOTE_POSITION_OFF
							: NOTE_SILENT_AIRCRAFT)
			->pad = pad;
	self->has_asked = is_needed;
}

/* The driver gets the report after a timetable that shows its effect. */
void vacating_on_pad(const struct step *step, struct vacating *self, size_t pad)
{
	ask_staff(step, self, pad);
	if (self->staff_at == 0 || step->core->read_height < self->height ||
		step->clock->now < self->staff_at + DRIVER_VACATED_MS)
		return;

	struct port_action *action = step_add(step, PORT_PASS_VACATED);
	action->pad = pad;
	action->time = self->staff_at;
	self->staff_at = 0;
	core_on_vouched(step->core, pad);
}
