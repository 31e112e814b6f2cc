/* monitor/model_update.h -- apply the nodes' reports to the model. */
#ifndef PERCH_MONITOR_MODEL_UPDATE_H
#define PERCH_MONITOR_MODEL_UPDATE_H

#include "monitor/model.h"

/* Store a node's status. This and the next two return false if a final block or
 * its state root contradicts another report: see model->alarm. */
bool model_status(struct model *model, size_t node,
	const struct perch_node_status *status, int64_t now);
/* Apply a node's message that a block was connected, disconnected or became
 * final. */
bool model_chain(struct model *model, size_t node,
	const struct perch_chain_hint *hint, int64_t now);
/* Count a verified final block, also for its proposer, and its granted and
 * refused operations. */
bool model_block(struct model *model, const struct perch_block *block,
	size_t granted, size_t refused);
/* Record that a node came up or went down. */
void model_link(struct model *model, size_t node, bool up, const char *why,
	int64_t now);

#endif
