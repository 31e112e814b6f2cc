/* replica/propose.c -- batching transactions into blocks. */
#include "replica/propose.h"

#include "replica/replica_state.h"

enum { BUILD_UNCOMMITTED_MAX = 4 };

static bool should_build(const struct replica *replica)
{
	const struct effect *wanted = &replica->host.job;
	if (wanted->type != EFFECT_PROPOSE || replica->halted ||
		replica->tick.clock_unconfirmed || epoch_ends(replica))
		return false;
	if (!ledger_is_voter(replica, &replica->config.self->key))
		return false; /* this node is no longer a voter */
	if (wanted->job.empty)
		return true;

	uint64_t uncommitted = chain_tip(replica->ledger.chain).height -
			       replica->host.status.commit;
	uint32_t pending = mempool_count(replica->pool.txs);
	bool are_many =
		pending >= BLOCK_TXS_MAX / 4 ||
		mempool_bytes_used(replica->pool.txs) >= BLOCK_BYTES_MAX / 4;

	if (uncommitted == 0)
		return pool_has_txs(replica) ||
		       state_block_due(replica->ledger.state) <=
			       replica->tick.wall;
	return are_many && uncommitted < BUILD_UNCOMMITTED_MAX &&
	       pool_has_txs(replica);
}

/*~ Only one block at a time is uncommitted, until a quarter of a block waits.
 * The transactions that arrive while a majority writes this block to disk make
 * the next block. So batches grow with the load, without a timer, and a single
 * transaction never waits for others to arrive. */
static bool build_block(struct replica *replica, struct engine_block *built,
	struct replica_effects *out)
{
	const struct effect *wanted = &replica->host.job;
	uint64_t height = wanted->job.height;
	struct chain_tip tip = chain_tip(replica->ledger.chain);

	if (!should_build(replica) || tip.height + 1 != height ||
		ledger_halt_outdated(replica, out))
		return false;

	bool due = state_block_due(replica->ledger.state) <= replica->tick.wall;
	struct chain_template template = {
		.now = replica->tick.wall,
		.proposer = replica->config.self,
		.engine = view_of(wanted->job.field, wanted->job.field_size),
		.member_free = wanted->job.member_free,
		.may_reset_nodes =
			replica->reset.term != 0 &&
			replica->reset.term == replica->host.status.term,
		.txs_max = replica->config.limits.block_txs_max,
		.wallet_txs_max = BLOCK_WALLET_TXS_MAX,
	};

	return ledger_build(
		replica, &template, wanted->job.empty || due, built, out);
}

void propose_blocks(struct replica *replica, struct replica_effects *out)
{
	struct engine_block built;

	while (!replica->halted && out->count < REPLICA_EFFECTS_MAX / 2 &&
		replica->saves.block_count < SAVES_BLOCKS_MAX / 2 &&
		build_block(replica, &built, out))
		host_job_done(replica, &built, out);
}
