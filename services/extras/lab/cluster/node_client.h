/* lab/cluster/node_client.h -- the requests of clients at a node. */
#ifndef PERCH_LAB_CLUSTER_NODE_CLIENT_H
#define PERCH_LAB_CLUSTER_NODE_CLIENT_H

#include "lab/world/world.h"

void node_submit(struct sim_world *world, struct sim_node *node,
	const struct packet *packet);
void node_forwarded(struct sim_world *world, struct sim_node *node,
	const struct packet *packet);
/* Report which engines this node can run, if a change is planned, and a newer
 * protocol version (services/node/io/report.c). */
void node_report_support(struct sim_world *world, struct sim_node *node);
/* After a restart, submit once more the received transactions on disk. */
void node_resubmit(struct sim_world *world, struct sim_node *node);
void node_read(struct sim_world *world, struct sim_node *node,
	const struct packet *packet);

#endif
