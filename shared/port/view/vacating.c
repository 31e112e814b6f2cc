/* port/view/vacating.c -- see vacating.h. */
#include "vacating.h"

#include "port/core/query.h"
#include "port/core/unusable.h"
#include "port_clock.h"

/* Ask the staff in the log to look at a pad: it is free on the ledger but
 * unknown here, or the position of its aircraft is off. Do not ask while the
 * pad has an order, because that would send a person under a moving aircraft.
 */
static void ask_staff(const struct step *step, struct vacating *self,
	size_t pad, bool has_report)
{
	const struct core_pad *p = &step->core->pads[pad];
	bool is_needed =
		!has_report && !p->has_order && p->unknown_since != 0 &&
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

void vacating_on_pad(const struct step *step, struct vacating *self, size_t pad)
{
	time_ms at = step->core->pads[pad].ledger.seen_empty;
	/* A restore can bring an earlier report back, which the driver must not
	 * get again. An earlier time is new only if the last report's time lies
	 * in the future. */
	bool is_new = at > self->passed ||
		      (at != self->passed && self->passed > step->clock->now);

	ask_staff(step, self, pad, is_new);
	if (!is_new || step->clock->now < at + DRIVER_VACATED_MS)
		return;

	struct port_action *action = step_add(step, PORT_PASS_VACATED);
	action->pad = pad;
	action->time = self->passed = at;
	core_on_vouched(step->core, pad);
}
