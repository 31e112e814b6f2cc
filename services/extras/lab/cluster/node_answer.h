/* lab/cluster/node_answer.h -- the answers of a node to its clients. */
#ifndef PERCH_LAB_CLUSTER_NODE_ANSWER_H
#define PERCH_LAB_CLUSTER_NODE_ANSWER_H

#include "lab/world/world.h"

void node_answer_refused(struct sim_world *world, struct sim_node *node,
	const struct sim_waiter *waiter, enum err err);
/* Answer that the transaction is final. The ledger must keep it for ever. */
void node_answer_result(struct sim_world *world, struct sim_node *node,
	const struct sim_waiter *waiter, const struct sim_block *block,
	uint16_t index);
void node_answer_received(struct sim_world *world, struct sim_node *node,
	const struct sim_tx *tx);
void node_answer_final(struct sim_world *world, struct sim_node *node,
	const struct sim_block *block);
void node_read_done(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect);

#endif
