/* port/view/freshness.h -- notes and tests that all parts of the view
 * share about its age. */
#ifndef PERCH_PORT_VIEW_FRESHNESS_H
#define PERCH_PORT_VIEW_FRESHNESS_H

#include "step.h"

/* End the idle pace, so that the heartbeats keep the view current. */
void freshness_wake(const struct step *step);
/* Take the height and the time of a certified block. */
void freshness_on_certified(
	const struct step *step, const struct port_block *block);
/* True if the view is current, and nothing is near or in trouble. */
bool freshness_may_rest(const struct port_view *view, const struct core *core);

#endif
