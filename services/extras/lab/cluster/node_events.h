/* lab/cluster/node_events.h -- the packets and planned events that a node
 * handles. */
#ifndef PERCH_LAB_CLUSTER_NODE_EVENTS_H
#define PERCH_LAB_CLUSTER_NODE_EVENTS_H

#include "lab/world/world.h"

void node_compact(struct sim_world *world, struct sim_node *node);
/* Handle a packet. The caller still owns it. */
void node_packet(
	struct sim_world *world, struct sim_node *node, struct packet *packet);
/* Carry out a planned event of this node, unless the node has crashed since it
 * was planned. */
void node_on_plan(struct sim_world *world, struct sim_node *node,
	const struct sim_plan *plan);
/* Give the certificates on disk to the replica after a restart. */
void node_load_certificates(struct sim_world *world, struct sim_node *node);

#endif
