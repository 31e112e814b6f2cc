/* lab/cluster/node_start.h -- starting a node from its disk. */
#ifndef PERCH_LAB_CLUSTER_NODE_START_H
#define PERCH_LAB_CLUSTER_NODE_START_H

#include "lab/world/world.h"

void node_start(struct sim_world *world, struct sim_node *node);
/* Restart the node with its log up to restart_height, after
 * REPLICA_EFFECT_REPLAY. */
void node_restart(struct sim_world *world, struct sim_node *node);

#endif
