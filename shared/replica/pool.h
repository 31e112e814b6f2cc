/* replica/pool.h -- waiting transactions while another node leads,
 * and the reset to one voter when no leader can be elected.
 */
#ifndef PERCH_REPLICA_POOL_H
#define PERCH_REPLICA_POOL_H

#include "replica/replica_state.h"

/* ---- pool.c ---- */

/* Send a transaction to the leader, or to all members if config.mesh is set or
 * the engine has no leader. */
void replica_forward(
	struct replica *replica, struct view tx, struct replica_effects *out);
/* Drop waiting transactions that are expired or already in a block, and send
 * the rest again from time to time. */
void replica_sweep_pool(struct replica *replica, struct replica_effects *out);
/* Report, and then reject, a leader that leaves out a waiting transaction. */
void replica_watch_leader(struct replica *replica, struct replica_effects *out);

/* ---- reset.c ---- */

/* Lead alone if the authority has decided that this node is the only voter. */
void replica_watch_reset(struct replica *replica, struct replica_effects *out);

#endif
