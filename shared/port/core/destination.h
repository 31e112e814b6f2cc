/* port/core/destination.h -- holds a take-off until the nodes have said
 * that its destination, or else its alternate, can land it (safety.md, rule 5).
 */
#ifndef PERCH_PORT_CORE_DESTINATION_H
#define PERCH_PORT_CORE_DESTINATION_H

#include "core.h"

/* Call this when nothing else keeps a request to take off waiting. Return true
 * if it may be cleared now; otherwise ask the nodes when that is due. */
bool core_may_start(struct core *core, const struct core_reservation *take_off,
	struct core_actions *out);
/* Process CORE_DESTINATION. */
void core_on_destination(struct core *core, const struct core_event *event,
	struct core_actions *out);

#endif
