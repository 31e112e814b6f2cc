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
#include "replica/reset.h"

#include "replica/replica_state.h"

enum { RESET_TIMEOUTS = 4 /* time without a leader, in election timeouts */ };

/* True if this node could make the block that resets the members. */
static bool may_reset(const struct replica *replica)
{
	const struct engine_ops *engine = replica->host.ops;
	if (engine->is_ordered_outside)
		return replica->host.status.role == ENGINE_LEADER ||
		       (replica->host.status.term != 0 &&
			       !replica->host.status.has_leader);
	return !engine->mines && !replica->host.status.has_leader;
}

void reset_watch(struct replica *replica, struct replica_effects *out)
{
	struct event event = {.type = EVENT_LEAD_ALONE};
	time_ms wait = replica->config.election_ms;

	/* With bft, a round may time out. The node stays alone until it has
	 * decided a block. */
	if (replica->reset.term != 0 &&
		state_epoch(replica->ledger.state).engine == CHAIN_BFT &&
		replica->reset.final == replica->ledger.final)
		replica->reset.term = replica->host.status.term;

	if (!may_reset(replica) || replica->halted) {
		replica->reset.check_at = 0;
		return;
	}

	if (replica->reset.check_at == 0)
		replica->reset.check_at =
			replica->tick.now + RESET_TIMEOUTS * wait;
	if (replica->tick.now < replica->reset.check_at)
		return;

	replica->reset.check_at = replica->tick.now + wait;
	if (!chain_has_reset_nodes(replica->ledger.chain, replica->pool.txs,
		    &replica->config.self->key, replica->tick.wall))
		return;
	replica->reset.final = replica->ledger.final;
	host_step(replica, &event, out);
	replica->reset.term = replica->host.status.term;
}

void reset_clear(struct replica *replica)
{
	replica->reset.term = 0;
}
