/* replica/reset.c -- leading alone when the authority has decided so.
 *
 * When most voters have lost their disks, no leader can be elected, and the
 * members cannot be changed. Then the authority sends the operation
 * `reset_nodes` to the one voter that stays. That node leads alone until it has
 * made a block with the operation. From that block on, its signature alone
 * makes blocks final. An elected leader never puts the operation into a block,
 * because its election shows that enough voters are left.
 *
 * If the blocks are ordered outside of the nodes, there is always a leader, and
 * only one history. Then the node waits until it leads, or rejects the leader.
 */
#include "replica/pool.h"

enum { RESET_TIMEOUTS = 4 /* time without a leader, in election timeouts */ };

/* True if this node could make the block that resets the members. */
static bool may_reset(const struct replica *replica)
{
	const struct engine_ops *engine = replica->ops;
	if (engine->is_ordered_outside)
		return replica->status.role == ENGINE_LEADER ||
		       (replica->status.term != 0 &&
			       !replica->status.has_leader);
	return !engine->mines && !replica->status.has_leader;
}

void replica_watch_reset(struct replica *replica, struct replica_effects *out)
{
	struct event event = {.type = EVENT_LEAD_ALONE};
	time_ms wait = replica->config.election_ms;

	if (!may_reset(replica) || replica->halted) {
		replica->reset_at = 0;
		return;
	}

	if (replica->reset_at == 0)
		replica->reset_at = replica->tick.now + RESET_TIMEOUTS * wait;
	if (replica->tick.now < replica->reset_at)
		return;

	replica->reset_at = replica->tick.now + wait;
	if (!chain_has_reset_nodes(replica->chain, replica->pool,
		    &replica->config.self->key, replica->tick.wall))
		return;
	replica_step(replica, &event, out);
	replica->reset_term = replica->status.term;
}
