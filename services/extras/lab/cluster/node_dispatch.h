/* lab/cluster/node_dispatch.h -- stepping a replica, and dispatching its
 * effects. */
#ifndef PERCH_LAB_CLUSTER_NODE_DISPATCH_H
#define PERCH_LAB_CLUSTER_NODE_DISPATCH_H

#include "lab/world/world.h"

/* Step the node's replica at the present time, and dispatch its effects. */
enum err node_step(struct sim_world *world, struct sim_node *node,
	const struct replica_event *event);
/* The two halves of node_step, for callers that act in between. */
enum err node_begin_step(struct sim_world *world, struct sim_node *node,
	const struct tick *tick, const struct replica_event *event);
void node_dispatch(struct sim_world *world, struct sim_node *node);
/* Dispatch a REPLICA_EFFECT_SNAPSHOT_PART. */
void node_write_part(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect);
/* Return the result of a snapshot's validation (replica/validation.h). */
enum err node_try_snapshot(struct sim_world *world,
	const struct sim_snapshot *snapshot, struct epoch *epoch);

#endif
