/* port/view/step.c -- see step.h. */
#include "step.h"

#include "base/check.h"
#include "port_clock.h"

struct port_action *step_add(
	const struct step *step, enum port_action_type type)
{
	CHECK(step->out->count < PORT_ACTIONS_MAX);
	struct port_action *action = &step->out->items[step->out->count++];

	*action = (struct port_action){.type = type};
	return action;
}

struct port_action *step_log(const struct step *step, enum port_note note)
{
	struct port_action *action = step_add(step, PORT_LOG);

	action->note = note;
	return action;
}

void step_to_core(const struct step *step, struct core_event event)
{
	event.now = step->clock->now;
	core_update(step->core, &event, &step->out->core);
}
