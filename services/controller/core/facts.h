/* controller/core/facts.h -- detects what happened on a pad, and reports it to
 * the ledger. */
#ifndef PERCH_CONTROLLER_CORE_FACTS_H
#define PERCH_CONTROLLER_CORE_FACTS_H

#include "core.h"

/* Store a pad's measurement. Put a take-off or landing into the journal. */
void core_on_measured(
	struct core *core, size_t pad, const struct pad_state *state);
/* Report take-offs, unused clearances, landings and vacated pads. */
void core_facts(struct core *core, size_t pad, struct core_actions *out);
/* Remove the pad's oldest movement from the journal. */
void core_drop_movement(struct core *core, size_t pad);

#endif
