/* port/view/step.h -- one step, as the parts of the view share it.
 */
#ifndef PERCH_PORT_VIEW_STEP_H
#define PERCH_PORT_VIEW_STEP_H

#include "event.h"

struct port_view;
struct port_clock;

struct step {
	struct port_view *view;
	struct core *core;
	struct port_clock *clock;
	struct port_actions *out;
	time_ms now; /* monotonic, like all timers of the view */
};

/* Append an action, and return it for its other members. */
struct port_action *step_add(
	const struct step *step, enum port_action_type type);
/* The same, for a line of the log. */
struct port_action *step_log(const struct step *step, enum port_note note);
/* Pass an event to the core, at the port's time. */
void step_to_core(const struct step *step, struct core_event event);

#endif
