/* monitor/engine.h -- which engine makes the blocks of a chain. */
#ifndef PERCH_MONITOR_ENGINE_H
#define PERCH_MONITOR_ENGINE_H

#include "monitor/model.h"

/* Return the engine that makes a node's next block. */
struct observed_engine observed_chain_engine(
	const struct observed_chain *observed_chain, unsigned chain);
/* Update the engine of a chain after a node's status, if most running nodes
 * report the same as this one. */
void engine_update(
	struct model *model, size_t node, unsigned chain, int64_t now);

#endif
