/* controller/view/freshness.h -- notes and tests that all parts of the view
 * share about its age. */
#ifndef PERCH_CONTROLLER_VIEW_FRESHNESS_H
#define PERCH_CONTROLLER_VIEW_FRESHNESS_H

#include "step.h"

/* Note that something needs attention. An idle controller renews its view. */
void freshness_stir(const struct step *step);
/* Note a certified block. */
void freshness_on_certified(
	const struct step *step, const struct port_block *block);
/* True if the view is current, and nothing is near or in trouble. */
bool freshness_may_rest(const struct port_view *view, const struct core *core);
/* True if a head waits for a timetable of its height. */
bool freshness_lacks_proof(const struct port_view *view);

#endif
